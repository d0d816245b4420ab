/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the status document says of time: the leases as configured, and how long they have to be
 * here.
 */
#pragma once

#include <cjson/cJSON.h>

#include "proto/base/setup.h"
#include "proto/state/margin.h"

void status_timing(cJSON *json, const struct timing *timing, const struct margin *margin);
