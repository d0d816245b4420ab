/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The processes of a copy's server, as far as the daemon knows them without the driver, whose verbs
 * may hang on the same disk. proto/replica/silence.c has the rule that rests on them.
 */
#pragma once

#include "daemon/platform/process_group.h"
#include "proto/base/clock.h"
#include "proto/replica/silence.h"

/* Begins as all zero. */
struct copy_server {
	bool is_only_processes;     /* a status of this driver has had the key `process` */
	int64_t pid;                /* the last value of that key; 0 if it is out of date */
	struct process_group group; /* the group of `pid` */
	bool is_stuck;              /* killed processes remained at the last look */
	struct instant stuck_since;
	bool is_gone; /* the group was seen empty, so it needs no further look */
};

/* Takes the key `process` of a status; `pid` is 0 if the key was absent. */
void copy_server_hear(struct copy_server *server, int64_t pid);
/* Forgets the processes. Call this before a verb that may start another server. */
void copy_server_forget(struct copy_server *server);
/* Looks at the processes, and updates `is_stuck`. */
struct server_facts copy_server_look(struct copy_server *server);
/* Returns a line about killed processes that have remained for a while, or nullptr. */
const char *copy_server_text(const struct copy_server *server);
