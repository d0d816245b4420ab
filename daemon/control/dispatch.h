/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Dispatches the requests of the control socket. Each gets one reply; `follow` and `watch` get one
 * for each change.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/control/handlers.h"
#include "daemon/control/verdict_text.h"
#include "daemon/control/watch.h"

enum {
	/* More than the member accepts at once, so that it reports a full table itself. */
	PENDING_COMMANDS_MAX = 2 * REQUESTS_MAX,
};

/* A command on its way through the cluster. */
struct pending_command {
	uint64_t handle;               /* 0: this place is free */
	struct control_client *client; /* borrowed until `gone`; NULL: it is gone */
	struct answer_about about;
};

struct dispatcher {
	struct dispatcher_settings settings;
	uint64_t last_handle;
	struct pending_command pending[PENDING_COMMANDS_MAX];
	struct timer *withdrawal;   /* owned; may be NULL */
	struct followers followers; /* updated after each step */
	struct watchers watchers;
	bool is_reload_refused; /* a SIGHUP has failed to replace this worker */
};

/* Returns the hooks for control_open. */
struct control_hooks dispatcher_open(struct dispatcher *dispatcher,
                                     const struct dispatcher_settings *settings);

/* Whether the request changes something, and so needs an administrator. */
bool dispatcher_is_command(const char *action);
/* EFFECT_ANSWER. */
void dispatcher_answer(struct dispatcher *dispatcher, uint64_t handle, const struct answer *answer);

/* After the last client has gone. The memory is needed until the loop has ended. */
void dispatcher_close(struct dispatcher *dispatcher);
