/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tells planned work on a role from a failure, so that screens need not raise an alarm for it.
 * Every member judges by the reports in heartbeats, and in doubt the work is not planned. No rule
 * reads the result.
 */
#pragma once

#include "proto/member.h"

enum planned_work { PLANNED_NONE, PLANNED_MOVE, PLANNED_RESTART, PLANNED_START, PLANNED_STOP };

struct planned_role {
	enum planned_work work; /* a move or a start; the others need no memory */
	bool is_stopped;        /* by an operator: it, or a role that it follows */
	bool is_up;
	bool is_held;  /* `node` has not begun to release it */
	bool is_asked; /* an operator has asked `node` to move it */
	uint8_t node;  /* the last that was seen to hold it; NO_MEMBER: none */
	uint8_t failures_there;
	uint16_t failures;       /* on all nodes, when the work began */
	uint64_t epoch;          /* of `node` */
	uint64_t successor;      /* that `node` has named; 0: none */
	struct instant held_at;  /* when `node` last reported that it holds the role */
	struct instant deadline; /* of work in which nothing is being stopped or started */
	/* Until then the replicas may take to reconnect after the work; zero once they have. */
	struct instant reconnect_by;
};

struct planned {
	struct planned_role roles[ROLES_MAX]; /* by index of the setup */
};

void planned_init(struct planned *planned);
/* Call it after each step. Returns the roles, one bit each, on which planned work is under way or
 * has just ended well, and those that are stopped. */
uint64_t planned_update(struct planned *planned, const struct member *m);
/* The work that keeps the role from being up or, for a stop, from being down. The caller has to
 * know whether a resource has failed. */
enum planned_work planned_view(const struct planned *planned, const struct member *m, uint8_t role,
                               struct instant now);
/* Whether replicas are not connected only because planned work has just replaced or restarted their
 * primary. */
bool planned_is_reconnecting(const struct planned *planned, const struct member *m, uint8_t role,
                             struct instant now);
/* For JSON; "" for PLANNED_NONE. */
const char *planned_word(enum planned_work work);
