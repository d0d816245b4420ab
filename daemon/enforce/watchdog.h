/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The watchdog layer. The feeder carries out on the device (platform/watchdog.h) what the rules
 * (watchdog_rules.h) decide, and logs the results; it reads the clock right before and after each
 * action. The layer connects the feeder to the loop and the member. If a required device fails, no
 * role can run here.
 *
 * A device may block the loop for some milliseconds in each action; longer delays are logged.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "daemon/enforce/watchdog_rules.h"
#include "daemon/platform/watchdog.h"
#include "proto/explain/decision.h" /* enum log_level */

/* The callback that receives each of the feeder's log lines, without a newline. */
struct watchdog_feeder_hooks {
	void *context;
	void (*log_message)(void *context, enum log_level level, const char *line);
};

struct watchdog_feeder_settings {
	enum config_use use;
	const char *device;  /* the device path; the feeder copies it */
	struct span timeout; /* the wanted timeout; 0 for the longest that fits the lease */
	struct timing timing;
	struct watchdog_feeder_hooks hooks;
	bool was_left_armed; /* an earlier worker has left the device counting */
};

struct watchdog_feeder {
	bool in_use;   /* the watchdog is enabled, and a timeout fits the lease */
	bool required; /* nothing may be started without a working watchdog */
	bool proven;   /* the device has worked at least once */
	enum config_use use;
	uint64_t watched; /* the roles for which the device is armed, a bit each */
	struct span heartbeat;
	struct watchdog_feeder_hooks hooks;
	struct watchdog policy;
	struct watchdog_device device;
	struct watchdog_facts facts;
	struct instant ends[ROLES_MAX]; /* lease ends as last passed to the rules */
	struct span releases[ROLES_MAX];
	uint64_t feedings;
	struct instant slow_logged_at;
	char trouble[ERROR_TEXT_BYTES]; /* why the watchdog does not work; empty if it does */
};

/* Initializes the feeder. Does not open the watchdog device yet. */
void watchdog_feeder_open(struct watchdog_feeder *feeder,
                          const struct watchdog_feeder_settings *settings);
/* Disarms the device if no role is owned. Otherwise the device keeps counting, until the next
 * worker takes it over or it resets this host. Accepts an all-zero feeder. */
void watchdog_feeder_close(struct watchdog_feeder *feeder);

/* Names the roles with a stop command that killing does not replace, and the timeout that fits all
 * of them. With `watchdog = when-needed`, the device is armed only for these. */
void watchdog_feeder_need(struct watchdog_feeder *feeder, uint64_t roles, struct span timeout);

/* Sets the role's lease end and release. A lease end of INSTANT_PAST means that the role is not
 * owned and is fully down. Does not touch the device. */
void watchdog_feeder_update(struct watchdog_feeder *feeder, uint8_t role, struct instant lease_end,
                            struct span release);
/* Arms, feeds or disarms the device, as due. The first call takes over a device that an earlier
 * incarnation left armed, and disarms it if no role is owned. That also tests the device before it
 * is needed. */
void watchdog_feeder_turn(struct watchdog_feeder *feeder);
/* When to call watchdog_feeder_turn again if nothing happens before. */
struct instant watchdog_feeder_deadline(const struct watchdog_feeder *feeder);

/* Whether the last action on the device succeeded. */
bool watchdog_feeder_works(const struct watchdog_feeder *feeder);
/* Whether a hang from now on resets the host in time for the role. */
bool watchdog_feeder_covers(const struct watchdog_feeder *feeder, uint8_t role);
/* Whether the watchdog allows the role to start. */
bool watchdog_feeder_allows(const struct watchdog_feeder *feeder, uint8_t role);
/* Returns why the watchdog keeps every role from running on this node, or NULL if it does not. */
const char *watchdog_feeder_obstacle(const struct watchdog_feeder *feeder);

/* --- the layer */

struct watchdog_layer {
	struct layer_settings settings;
	bool is_open;
	struct watchdog_feeder feeder;
	uv_timer_t timer;
	char reported[ERROR_TEXT_BYTES]; /* the obstacle as last reported; empty if there is none */
	bool reported_works;
};

void watchdog_layer_open(struct watchdog_layer *layer, const struct layer_settings *settings);
/* Passes the leases to the watchdog. Call this after each step of the member, before the step's
 * effects. May block for milliseconds. */
void watchdog_layer_update(struct watchdog_layer *layer);
/* See watchdog_feeder_need. */
void watchdog_layer_need(struct watchdog_layer *layer, uint64_t roles, struct span timeout);
/* Closes the watchdog layer. The timer handle is closed in the next turn of the loop. */
void watchdog_layer_close(struct watchdog_layer *layer);
