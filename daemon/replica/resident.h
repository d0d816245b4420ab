/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A resident driver is one process that runs verb after verb; see RESIDENT DRIVERS in
 * failoverd-driver(7). It only saves time, so the caller runs any verb that it does not answer as
 * a process of its own. Nothing here blocks.
 */
#pragma once

#include "daemon/resource/task.h"

/* The argument with which the driver is started, and the name of its record. */
#define RESIDENT_VERB   "serve"
#define RESIDENT_RECORD "resident"

/* These are called from the loop, and must not close the resident. */
struct resident_events {
	void *context;
	/* A line of the answer, without its end. */
	void (*line)(void *context, const char *line);
	void (*answered)(void *context, bool has_failed);
	/* The process has failed or is gone, or an abandoned request is over. No answer follows. */
	void (*released)(void *context);
};

enum resident_state {
	RESIDENT_ABSENT,
	RESIDENT_STARTING,
	RESIDENT_IDLE,
	RESIDENT_ASKED, /* it has not acknowledged the request yet */
	RESIDENT_BUSY,
	RESIDENT_ABANDONED, /* nobody wants the answer that it is working on */
	RESIDENT_KILLED,    /* some of its processes are not gone yet */
};

struct resident;

/* Starts no process. `resource` is borrowed until resident_close. Returns NULL if out of memory. */
struct resident *resident_open(const struct resource *resource,
                               const struct resident_events *events);
/* Kills the process. Accepts NULL. */
void resident_close(struct resident *resident);
enum resident_state resident_state(const struct resident *resident);

/* Starts the process, unless there is one or the last one has failed too recently. */
void resident_start(struct resident *resident, const struct task_options *options);
/* Sends a request to an idle process, which is killed if it has not answered after `limit`; 0 means
 * no limit. Returns false if the request cannot be sent, and then no event follows. */
bool resident_request(struct resident *resident, const char *verb,
                      const struct task_environment *variables, struct span limit);
/* Gives the request a moment to end, and then kills the process. `released` follows. */
void resident_abandon(struct resident *resident);
/* Kills the process if there is one. `released` follows when it is gone. */
void resident_kill(struct resident *resident);
