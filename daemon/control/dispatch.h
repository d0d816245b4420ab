/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Dispatches the requests of the control socket. Each gets one reply; `follow` and `watch` get one
 * for each change.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/control/call.h"
#include "daemon/control/verdict_text.h"
#include "daemon/control/waiters.h"
#include "daemon/control/watch.h"

enum {
	/* This is more than the member accepts at once, so that the member itself reports a full
	 * table. */
	PENDING_COMMANDS_MAX = 2 * REQUESTS_MAX,
};

static_assert(PENDING_COMMANDS_MAX + FOLLOWERS_MAX + WATCHERS_MAX + WATCHING_COMMANDS_MAX +
                      WAITERS_MAX + FETCHES_MAX <=
                  CONTROL_KEPT_MAX,
              "clients that wait for the daemon must leave all slots to the others");

/* A command on its way through the cluster. */
struct pending_command {
	uint64_t handle;               /* identifies the request; 0 if the slot is free */
	struct control_client *client; /* borrowed; NULL once the client has disconnected */
	struct answer_about about;
};

struct dispatcher {
	struct dispatcher_settings settings;
	uint64_t last_handle;
	struct pending_command pending[PENDING_COMMANDS_MAX];
	/* withdraws the commands of disconnected clients; owned, may be NULL */
	struct timer *withdrawal;
	struct followers followers; /* the clients of `follow`, which are updated after each step */
	struct watchers watchers;
	struct waiters waiters;
	bool is_reload_refused; /* a SIGHUP has failed to replace this worker */
};

/* Returns the hooks for control_open. */
struct control_hooks dispatcher_open(struct dispatcher *dispatcher,
                                     const struct dispatcher_settings *settings);

/* Returns the route for a verb, or nullptr. */
const struct route *dispatcher_route(const char *name);
/* Carries out EFFECT_ANSWER: sends the answer to the client that gave the command. */
void dispatcher_answer(struct dispatcher *dispatcher, uint64_t handle, const struct answer *answer);

/* Call this after the last client has gone. The dispatcher's memory must remain valid until the
 * loop has ended. */
void dispatcher_close(struct dispatcher *dispatcher);
