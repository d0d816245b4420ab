/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Strays in the status document: one that runs is a problem, one that was stopped a warning.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/control/status_sources.h"
#include "daemon/control/status_verdict.h"

/* Adds "strays" to the object of `member`, which may be this one, and a sentence for each. */
void status_strays(cJSON *to, const struct status_verdict *verdict,
                   const struct status_sources *from, uint8_t member, struct instant now);
