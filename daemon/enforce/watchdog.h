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

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "daemon/enforce/watchdog_rules.h"
#include "daemon/platform/watchdog.h"
#include "proto/explain/decision.h" /* enum log_level */

/* Receives each log line, without a newline. */
struct watchdog_feeder_hooks {
	void *context;
	void (*log_message)(void *context, enum log_level level, const char *line);
};

struct watchdog_feeder_settings {
	enum config_use use;
	const char *device;  /* copied */
	struct span timeout; /* wanted; 0: the longest that fits */
	struct timing timing;
	struct watchdog_feeder_hooks hooks;
};

struct watchdog_feeder {
	bool in_use;   /* it is enabled, and a time-out fits the lease */
	bool required; /* without it nothing may be started */
	bool proven;   /* the device has worked at least once */
	struct span heartbeat;
	struct watchdog_feeder_hooks hooks;
	struct watchdog policy;
	struct watchdog_device device;
	struct watchdog_facts facts;
	struct instant ends[ROLES_MAX]; /* lease ends as last passed to the rules */
	uint64_t feedings;
	struct instant slow_logged_at;
	char trouble[ERROR_TEXT_BYTES]; /* why it does not work; "": it does */
};

/* Does not open the device yet. */
void watchdog_feeder_open(struct watchdog_feeder *feeder,
                          const struct watchdog_feeder_settings *settings);
/* Disarms the device if no role is owned. Otherwise it keeps counting, until the next worker takes
 * it over or it resets this host. Accepts an all-zero feeder. */
void watchdog_feeder_close(struct watchdog_feeder *feeder);

/* Sets the role's lease end and release; INSTANT_PAST: the role is not owned and is fully down.
 * Does not touch the device. */
void watchdog_feeder_update(struct watchdog_feeder *feeder, uint8_t role, struct instant lease_end,
                            struct span release);
/* Does what is due. The first call takes over a device that an earlier incarnation left armed, and
 * disarms it if no role is owned. That also tests the device before it is needed. */
void watchdog_feeder_turn(struct watchdog_feeder *feeder);
/* When to call watchdog_feeder_turn again if nothing happens before. */
struct instant watchdog_feeder_deadline(const struct watchdog_feeder *feeder);

/* Whether the last action on the device succeeded. */
bool watchdog_feeder_works(const struct watchdog_feeder *feeder);
/* Whether the watchdog allows the role to start. */
bool watchdog_feeder_allows(const struct watchdog_feeder *feeder, uint8_t role);
/* Why no role can run on this node; NULL: no obstacle. */
const char *watchdog_feeder_obstacle(const struct watchdog_feeder *feeder);

/* --- the layer */

struct watchdog_layer {
	struct layer_settings settings;
	bool is_open;
	struct watchdog_feeder feeder;
	uv_timer_t timer;
	char reported[ERROR_TEXT_BYTES]; /* the obstacle as last reported; "": none */
	bool reported_works;
};

void watchdog_layer_open(struct watchdog_layer *layer, const struct layer_settings *settings);
/* After each step of the member, before its effects. May block for milliseconds. */
void watchdog_layer_update(struct watchdog_layer *layer);
/* The handle is closed in the next turn of the loop. */
void watchdog_layer_close(struct watchdog_layer *layer);
