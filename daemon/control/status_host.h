/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the status document says of this host and this process: guard, watchdog, pauses, conflicts,
 * disk, log, strangers. Knows no roles.
 */
#pragma once

#include <cjson/cJSON.h>

#include "proto/base/clock.h"

struct status_sources;
struct status_verdict;

void status_host(cJSON *json, const struct status_verdict *verdict,
                 const struct status_sources *from, struct instant now);
