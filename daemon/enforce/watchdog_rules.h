/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When the watchdog of this host is armed, fed and disarmed. Pure: the inputs are the leases and
 * the time, the output is an action for the device.
 *
 * The arithmetic. An owner's heartbeat, sent at s, is confirmed by a majority. The lease runs until
 * s + lease; each voter of the majority binds itself, from its receipt on, for a promise that by
 * any clock within the bound of drift outlasts s + lease + release. So no other node starts before
 * s + lease + release, and by then a host that hangs must have been reset. A watchdog fed at p
 * resets the host at about p + timeout. Half of `release` is the margin for that:
 *
 *     s              p                   lease end   reset by      others may start
 *     |--------------|-----------------------|-----------|-------------|
 *     |<----------- lease ------------------>|<- release/2 ->|<- release/2 ->|
 *                    |<------- timeout ----------------->|
 *
 * It is fed, and armed, only while p + timeout <= lease end + release/2, with the lease end of
 * every role this node owns: so a late confirmation, or none, never moves the reset behind what the
 * promises leave. A worker that lives but has lost its majority feeds up to that limit and no
 * further, which leaves it the first half of `release` to bring the roles down and to disarm:
 * a host that is cut off but can still release is not reset.
 *
 * watchdog_fit chooses a timeout that leaves room for all this. A release of more than a few
 * seconds is there for a stop command, so its margin is less than half; see watchdog_margin.
 *
 * Not covered: a host that is frozen as a whole, with its watchdog, between the
 * reading of the clock and the feeding; watchdog_done reports that.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"

enum watchdog_action {
	WATCHDOG_NOTHING,
	WATCHDOG_ARM, /* open the device if needed, and set its timeout, which also feeds it */
	WATCHDOG_PET,
	WATCHDOG_DISARM,
};

struct watchdog_order {
	enum watchdog_action action;
	/* How long the device has not been fed. Set once, as a warning, after 60 % of the timeout;
	 * otherwise 0. */
	struct span silent;
};

struct watchdog {
	struct span timeout; /* the timeout to arm the device with */
	struct span armed;   /* the timeout that the device is armed with; 0 if it is not armed */
	bool left_running;   /* the device may be counting, or is untested: arm and disarm it */
	bool has_warned;
	struct instant fed;    /* when the device last began to count */
	struct instant pet_at; /* when to feed next */
	/* earliest next arming, after a failure or if a reset would be late */
	struct instant arm_at;
	struct instant disarm_at;
	bool owns[ROLES_MAX];
	struct instant reset_by[ROLES_MAX]; /* for each owned role, by when the device must fire */
};

/* Initializes the rules. `left_running` means that an earlier incarnation may have left the device
 * counting, or that the device is untested. If no role is owned, such a device is armed and
 * disarmed at once. */
void watchdog_init(struct watchdog *watchdog, struct span timeout, bool left_running);
/* Changes the timeout. A device that is armed with a longer one is armed again. */
void watchdog_set_timeout(struct watchdog *watchdog, struct span timeout);

/* Records that this node owns the role until `lease_end`, as a majority just confirmed, with the
 * `release` that the confirmed heartbeat declared. Call this before the first start, and after each
 * confirmation. */
void watchdog_hold(struct watchdog *watchdog, uint8_t role, struct instant lease_end,
                   struct span release);
/* Records that all of the role is confirmed to be down. */
void watchdog_released(struct watchdog *watchdog, uint8_t role);
/* Returns whether a hang from now on resets the host in time for this role. If the watchdog is
 * required, the role does not start until this returns true. */
bool watchdog_covers(const struct watchdog *watchdog, uint8_t role);

/* Returns the next action for the device. After carrying it out, call watchdog_done or
 * watchdog_failed, and then this function again. */
struct watchdog_order watchdog_next(struct watchdog *watchdog, struct instant now);
/* Records that an action succeeded at the time `after`. For WATCHDOG_ARM, `armed` is the timeout
 * that the device reports. Returns how late the action was; more than 0 should be logged. */
struct span watchdog_done(struct watchdog *watchdog, enum watchdog_action action,
                          struct instant after, struct span armed);
void watchdog_failed(struct watchdog *watchdog, enum watchdog_action action, struct instant now);
/* Returns when to call watchdog_next again if nothing happens before. */
struct instant watchdog_deadline(const struct watchdog *watchdog);
