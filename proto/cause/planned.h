/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Distinguishes planned work on a role from a failure, so that screens need not raise an alarm for
 * planned work. Every member judges by the recorded causes and the heartbeats, and in doubt the
 * work is not planned. No protocol rule reads the result.
 */
#pragma once

#include "proto/cause/causes.h"
#include "proto/member.h"

enum planned_work { PLANNED_NONE, PLANNED_MOVE, PLANNED_RESTART, PLANNED_START, PLANNED_STOP };

struct planned_role {
	enum planned_work work; /* a move or start in progress; other work is not tracked here */
	bool is_stopped;        /* an operator has stopped the role, or a role that it follows */
	bool is_up;
	bool is_held; /* `node` has not begun to release the role */
	/* `node` has released a role that had not failed, and has not said why yet */
	bool may_be_moved;
	uint8_t node;            /* the last node seen to hold the role; NO_MEMBER: none */
	uint16_t failures;       /* the role's failures on all nodes when the work began */
	uint64_t epoch;          /* the epoch at which `node` held the role */
	uint64_t successor;      /* the id of the successor that `node` has named; 0: none */
	struct instant deadline; /* when idle work, with no stop or start, ceases to be planned */
	/* The time by which the replicas should reconnect after the work; zero once they have. */
	struct instant reconnect_by;
};

struct planned {
	struct planned_role roles[ROLES_MAX]; /* the state of each role, by index in the setup */
};

void planned_init(struct planned *planned);
/* Updates the tracking; call it after each step. Returns the roles, one bit each, that are stopped,
 * or on which planned work is under way or has just succeeded. */
uint64_t planned_update(struct planned *planned, const struct causes *causes);
/* Returns the planned work that keeps the role from being up or, for a stop, from being down. The
 * caller has to check separately whether a resource has failed. */
enum planned_work planned_view(const struct planned *planned, const struct member *m, uint8_t role,
                               struct instant now);
/* Whether replicas are not connected only because planned work has just replaced or restarted their
 * primary. */
bool planned_is_reconnecting(const struct planned *planned, const struct member *m, uint8_t role,
                             struct instant now);
/* Returns the word for JSON output; "" for PLANNED_NONE. */
static inline const char *planned_word(enum planned_work work)
{
	static const char *const words[] = {
	    [PLANNED_NONE] = "",       [PLANNED_MOVE] = "move", [PLANNED_RESTART] = "restart",
	    [PLANNED_START] = "start", [PLANNED_STOP] = "stop",
	};
	return words[work];
}
