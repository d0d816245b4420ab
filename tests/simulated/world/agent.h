/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fence agents: each run against a host takes its time, does its deed somewhere on the way, and
 * tells the daemon that asked in the end. They never lie; a failure leaves open whether the deed
 * was done. One that is only asked reads the power somewhere on the way; it may be one that says
 * "off" to that question all its life. Knows nothing of roles.
 */
#pragma once

#include <stdint.h>

#include "proto/state/effect.h"
#include "proto/state/event.h"
#include "tests/simulated/world/agenda.h"

struct world;

/* What becomes of the next runs against a host. */
struct agent {
	bool fails;
	int64_t time;        /* of a run; -1: at random up to plan.fence_max */
	int64_t status_time; /* of a question; -1: at random up to plan.status_max */
	bool says_off;
	int64_t off_at; /* when one last took the power of the host */
};

/* A run that a daemon waits for. */
struct agent_run {
	uint32_t serial;
	bool is_on;
	bool is_question;
	uint32_t incarnation;
	uint32_t number;  /* of a question */
	enum power power; /* what it has read */
};

void agent_start(struct world *world, uint8_t host, const struct effect *effect);
/* The agent is killed; its deed may have been done. */
void agent_cancel(struct world *world, uint8_t host, uint8_t target);
/* HAPPEN_OFF: the deed. */
void agent_deed(struct world *world, const struct happening *item);
/* HAPPEN_FENCED: the end of a run of this incarnation of the daemon. */
void agent_ended(struct world *world, uint8_t host, const struct happening *item);

/* EFFECT_STATUS, and HAPPEN_LOOK. The answer is a HAPPEN_FENCED. */
void agent_ask(struct world *world, uint8_t host, const struct effect *effect);
void agent_look(struct world *world, const struct happening *item);
