/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The worker's requests to its starter (starter.h), made from the thread of its loop. Each request
 * waits for the reply, which takes as long as the system call would have taken here. If no reply
 * comes, the worker dies, and the guard replaces both processes. Leases are renewed during the
 * wait: see blocking.h.
 */
#pragma once

#include <sched.h>
#include <stdint.h>
#include <sys/types.h>

#include "daemon/platform/child.h"
#include "daemon/platform/linux/process/spawn.h"

enum { STARTER_ENVIRONMENT_BYTES = 16384 };

enum starter_action { STARTER_RUN, STARTER_SIGNAL, STARTER_TRY_KILL, STARTER_GUARD, STARTER_MARK };
/* The descriptors sent with STARTER_RUN; the input is sent only if the child listens. */
enum { STARTER_CHANNEL, STARTER_OUTPUT, STARTER_INPUT, STARTER_FDS };

/* A request to the starter: one datagram, which may end early; the rest is then zero. It has no
 * bool fields, because a bool can have invalid values. */
struct starter_request {
	uint32_t action; /* enum starter_action */
	int32_t signal;
	/* The target of the request. For RUN it has the control group; for SIGNAL, the arguments of
	 * starter_signal; for TRY_KILL, the unit and its mark; and for MARK, the process, with the
	 * environment word in place of the group. */
	struct child_id id;

	struct command command, secret_files, stop;
	char owner[NAME_BYTES];
	char directory[CONFIG_PATH_BYTES];
	uint8_t has_user, keeps_rights, is_exempt;
	struct user user;
	cpu_set_t processors;
	uint64_t processes;
	uint32_t input_length;
	char input[CHILD_INPUT_BYTES];
	char environment[STARTER_ENVIRONMENT_BYTES]; /* strings, ended by an empty string */
};

/* Makes `socket` the connection to the starter `pid`. This process dies when the other end of the
 * pipe `lifeline` is closed. Returns false with errno on failure. */
bool starter_link_open(pid_t pid, int socket, int lifeline);
/* Returns the starter's pid, or 0 if this process has no starter and acts by itself. */
pid_t starter_pid(void);

/* Asks the starter to fork a process that calls launch_run and is a child of this process. Returns
 * as fork(2) does. */
pid_t starter_run(const struct child_options *options, const struct launch *launch);
/* Asks the starter to start a new guard as a child of this process. Returns as fork(2) does. */
pid_t starter_run_guard(void);
/* Works like kill(2), through the starter if there is one. */
int starter_kill(int64_t pid, int signal);
/* Asks the starter to signal a process, as procfs_signal does. */
bool starter_signal(int64_t pid, uint64_t started, int signal);
/* Asks the starter to kill a unit's processes, as service_try_kill does. */
bool starter_try_kill(const char *unit, struct service_mark mark);
/* Asks the starter whether a process that the daemon started has a resource's mark in its
 * environment, as procfs_has_word does. */
bool starter_has_mark(int64_t pid, const char *mark);
