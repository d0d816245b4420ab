/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Strays in the status document: one that runs is a problem, one that was stopped a warning.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/control/status_sources.h"

/* Adds a sentence for each stray of `member`, which may be this one. */
void status_strays(cJSON *problems, cJSON *warnings, const struct status_sources *from,
                   uint8_t member, struct instant now);
