/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The part of the status document about who votes, and how that changes.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/control/status_role.h"
#include "proto/member.h"

/* Adds "generation" to the document, and sentences to the verdict. */
void status_voters(cJSON *to, const struct status_verdict *verdict, const struct member *member,
                   struct instant now);
