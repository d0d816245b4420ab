/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Maintenance mode: a period in which the failures of a resource, or of all resources of a role,
 * have no consequences. It ends with the ownership, and survives the worker (history.h).
 */
#pragma once

#include "config/config.h"
#include "proto/base/clock.h"

enum { MAINTENANCE_REASON_BYTES = 128 };

/* The scope of a maintenance is the place of one resource in its role, or the whole role. */
enum { MAINTENANCE_ROLE = CONFIG_ROLE_RESOURCES_MAX, MAINTENANCE_SCOPES };

struct maintenance {
	struct instant until; /* INSTANT_PAST: there is no maintenance. */
	char reason[MAINTENANCE_REASON_BYTES];
};
