/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The layer for resources that killing does not end (config/overlap.h). It tells the member which
 * release each role needs, and lets such a resource start only when that release is promised and
 * the host can reset itself: by a watchdog, or by a reboot from the guard or the worker.
 */
#pragma once

#include <stdint.h>

#include "config/overlap.h"
#include "daemon/base/timer.h"
#include "daemon/enforce/layer.h"
#include "daemon/enforce/lease_expiry.h"
#include "daemon/enforce/watchdog.h"

enum { SLOW_STOPS_WHY_BYTES = HOST_ROLE_WHY_BYTES };

struct slow_stops {
	struct layer_settings settings;
	struct watchdog_layer *watchdog;           /* borrowed */
	struct span learned[CONFIG_RESOURCES_MAX]; /* see overlap_stop_time */
	struct role_release roles[ROLES_MAX];
	uint64_t slow;       /* the roles of this node that have such a resource, a bit each */
	uint64_t unreported; /* the roles whose release the member does not know yet */
	uint64_t refused;    /* the roles that were reported as unable to run here */
	bool may_reboot;     /* the configuration allows a reboot, and the daemon has the right */
	struct last_resort last_resort;
	struct timer *timer; /* owned; for the reboot */
};

enum code slow_stops_open(struct slow_stops *stops, const struct layer_settings *settings,
                          struct watchdog_layer *watchdog, struct error *error);
/* Takes what the host knows of a resource's stop, as for overlap_stop_time, and returns whether the
 * host has to be reset if that stop is late. Steps no member. */
bool slow_stops_learn(struct slow_stops *stops, const struct config_resource *resource,
                      struct span learned);
/* Passes news on to the member. Call this before the first page, and in every turn of the loop. */
void slow_stops_turn(struct slow_stops *stops);
/* Follows the leases. Call this after each step of the member. */
void slow_stops_update(struct slow_stops *stops);
/* Returns whether the role's resources may be started now. */
bool slow_stops_allow(const struct slow_stops *stops, uint8_t role);
/* Returns false, with the remedies, if the role needs a reset that this host is not capable of. */
bool slow_stops_can_reset(const struct slow_stops *stops, uint8_t role,
                          char why[SLOW_STOPS_WHY_BYTES]);
void slow_stops_close(struct slow_stops *stops);
