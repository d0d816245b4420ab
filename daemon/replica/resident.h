/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A resident driver is one process that runs verb after verb; see RESIDENT DRIVERS in
 * failoverd-driver(7). It only saves time, so the caller runs any verb that it does not answer as
 * a process of its own. Nothing here blocks.
 */
#pragma once

#include "daemon/resource/task.h"

/* The argument with which a resident driver is started, and the name of its run record. */
#define RESIDENT_VERB   "serve"
#define RESIDENT_RECORD "resident"

/* These callbacks are called from the event loop, and must not close the resident. */
struct resident_events {
	void *context;
	/* Passes on one line of the answer, without the newline. */
	void (*line)(void *context, const char *line);
	void (*answered)(void *context, bool has_failed);
	/* The process has failed or is gone, or an abandoned request is over. No answer follows. */
	void (*released)(void *context);
};

enum resident_state {
	RESIDENT_ABSENT,
	RESIDENT_STARTING,
	RESIDENT_IDLE,
	RESIDENT_ASKED, /* the process has not acknowledged the request yet */
	RESIDENT_BUSY,
	RESIDENT_ABANDONED, /* the process is working on an answer that is no longer wanted */
	RESIDENT_KILLED,    /* the driver was killed, but some of its processes still exist */
};

struct resident;

/* Starts no process. `resource` is borrowed until resident_close. Returns NULL if out of memory. */
struct resident *resident_open(const struct resource *resource,
                               const struct resident_events *events);
/* Kills the resident driver's process and frees `resident`. Accepts NULL. */
void resident_close(struct resident *resident);
enum resident_state resident_state(const struct resident *resident);

/* Starts the resident driver's process, unless one exists or the last one failed too recently. */
void resident_start(struct resident *resident, const struct task_options *options);
/* Sends a request to an idle process, which is killed if it has not answered after `limit`; 0 means
 * no limit. Returns false if the request cannot be sent, and then no event follows. */
bool resident_request(struct resident *resident, const char *verb,
                      const struct task_environment *variables, struct span limit);
/* Gives the current request a moment to finish, and otherwise kills the process. The `released`
 * event follows. */
void resident_abandon(struct resident *resident);
/* Kills the process if there is one. `released` follows when it is gone. */
void resident_kill(struct resident *resident);
