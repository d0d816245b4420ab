/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Maintenance in the status document, on every member.
 */
#pragma once

#include <cjson/cJSON.h>

#include "proto/base/clock.h"

struct role_view;
struct status_sources;

/* Adds `maintenance_ms` to the object of a role, and a risk for each maintenance in it. */
void status_maintenance(cJSON *to, cJSON *risks, cJSON *problems, const struct status_sources *from,
                        const struct role_view *view, struct instant now);
