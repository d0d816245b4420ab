/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Maintenance mode: a period in which the failures of a resource, or of all resources of a role,
 * have no consequences. A maintenance ends when the role leaves this node, but survives a restart
 * of the worker (history.h).
 */
#pragma once

#include "config/config.h"
#include "proto/base/clock.h"

enum { MAINTENANCE_REASON_BYTES = 128 };

/* The scope of a maintenance is either the index of one resource in its role, or MAINTENANCE_ROLE
 * for the whole role. */
enum { MAINTENANCE_ROLE = CONFIG_ROLE_RESOURCES_MAX, MAINTENANCE_SCOPES };

struct maintenance {
	struct instant until; /* when the maintenance ends; INSTANT_PAST if there is none */
	char reason[MAINTENANCE_REASON_BYTES];
};
