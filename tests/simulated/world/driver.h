/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The part of a daemon that runs the verbs for its database, as member_copy_order asks and no more
 * carefully: verbs take time, fail, lie about it, and are killed with the worker.
 */
#pragma once

#include <stdint.h>

#include "proto/state/copy_state.h"
#include "tests/simulated/world/agenda.h"

struct world;

enum driver_state {
	DRIVER_OFF,
	DRIVER_IDLE,
	DRIVER_BUSY, /* the verb has had no effect yet */
	DRIVER_DONE, /* its status is on the way to the daemon */
};

struct driver {
	enum driver_state state;
	uint32_t serial; /* of what is planned */
	int64_t poll_at; /* while it is idle */
	struct copy_order order;
	struct copy_status status;
	uint64_t started_epoch; /* the last at which it saw the role starting, since ... */
	int64_t started_at;
	bool is_restarting;
	bool is_releasing; /* the other resources are down, and the daemon waits for the demotion */
	uint64_t released_epoch;
};

/* A daemon begins, or ends. */
void driver_begin(struct world *world, uint8_t host);
void driver_end(struct world *world, uint8_t host, bool power);
/* After each step of a daemon. */
void driver_attend(struct world *world, uint8_t host);
/* HAPPEN_VERB, on the host; HAPPEN_DRIVER, in its daemon. */
void driver_act(struct world *world, const struct happening *item);
void driver_wake(struct world *world, uint8_t host, const struct happening *item);

/* Whether the start of a role has to wait for the promotion. */
bool driver_holds_start(const struct world *world, uint8_t host, uint8_t role);
/* HAPPEN_DOWN; true: the event is delivered after the demotion. */
bool driver_holds_release(struct world *world, uint8_t host, uint8_t role, uint64_t epoch);
