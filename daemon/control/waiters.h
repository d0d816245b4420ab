/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Clients that wait for goals (proto/progress/progress.h). The goals of a connection are numbered
 * from 0 in the order of their requests. For each goal the client gets a line at each change, and
 * at least about once a second:
 *
 *	{"goal": NUMBER, "busy": BOOLEAN, "progress": {...as in the status...}}
 *
 * The line of a move also has "stage" and "origin", and at the end "outage_ms". A goal ends with
 * its connection, so its lines cannot be mistaken for those of another command.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/control/control.h"
#include "proto/progress/progress.h"

enum {
	WAITERS_MAX = 32,
	/* A role has a goal of its own, and two for each of its data copies. */
	WAITER_GOALS_MAX = ROLES_MAX * (1 + 2 * COPIES_MAX),
};

struct status_sources;
struct waiter_goal;

struct waiter {
	struct control_client
	    *client;               /* borrowed until waiters_forget; nullptr if the slot is free */
	struct waiter_goal *goals; /* owned */
	size_t count;
};

struct waiters {
	void *context; /* borrowed */
	struct status_sources (*sources)(void *context);
	struct timer *timer; /* owned; may be nullptr */
	bool is_timer_set;
	unsigned count;
	struct waiter waiters[WAITERS_MAX];
};

void waiters_open(struct waiters *waiters, uv_loop_t *loop,
                  struct status_sources (*sources)(void *context), void *context);
/* Adds a goal for the role with this name. Returns false after refusing the client. */
bool waiters_add(struct waiters *waiters, struct control_client *client, const char *role,
                 const struct goal *goal);
/* Passes on the answer that has accepted the client's command. Does nothing for a client that does
 * not wait. */
void waiters_accept(struct waiters *waiters, const struct control_client *client,
                    const struct answer *answer);
/* Judges the goals of commands now, and the others soon. */
void waiters_after_step(struct waiters *waiters);
/* Ends the client's goals, so that the client is no longer used. */
void waiters_forget(struct waiters *waiters, const struct control_client *client);
/* Call this after the last client has gone. */
void waiters_close(struct waiters *waiters);
