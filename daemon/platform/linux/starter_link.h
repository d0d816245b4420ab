/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The worker's requests to its starter (starter.h), from the thread of its loop. Each waits for the
 * answer, which takes as long as the system call would have taken here. If none comes, the worker
 * dies, and the guard replaces both. Leases are renewed during the wait: see blocking.h.
 */
#pragma once

#include <sched.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "daemon/platform/child.h"
#include "daemon/platform/linux/spawn.h"

enum { STARTER_ENVIRONMENT_BYTES = 16384 };

enum starter_action { STARTER_RUN, STARTER_SIGNAL, STARTER_STRIKE, STARTER_GUARD, STARTER_MARK };
/* The descriptors of STARTER_RUN; the last only if the child listens. */
enum { STARTER_CHANNEL, STARTER_OUTPUT, STARTER_INPUT, STARTER_FDS };

/* One datagram, which may end early: the rest is zero. No bool, which has invalid values. */
struct starter_request {
	uint32_t action; /* enum starter_action */
	int32_t signal;
	/* RUN: the control group. SIGNAL: as for starter_signal. STRIKE: the unit and its mark.
	 * MARK: the process, and the word in place of the group. */
	struct child_id id;

	struct command command, secret_files;
	char directory[CONFIG_PATH_BYTES];
	uint8_t has_user, keeps_rights;
	struct user user;
	cpu_set_t processors;
	uint64_t processes;
	uint32_t input_length;
	char input[CHILD_INPUT_BYTES];
	char environment[STARTER_ENVIRONMENT_BYTES]; /* words, up to an empty one */
};

/* Makes `socket` the way to the starter `pid`. This process dies when the other end of the pipe
 * `lifeline` is closed. False and errno. */
bool starter_link_open(pid_t pid, int socket, int lifeline);
/* 0: this process has no starter, and acts by itself. */
pid_t starter_pid(void);

/* As fork(2) with launch_run in the child, which is a child of this process. */
pid_t starter_run(const struct child_options *options, const struct launch *launch);
/* Likewise for a guard. */
pid_t starter_run_guard(void);
/* As kill(2), also without a starter. */
int starter_kill(int64_t pid, int signal);
/* As procfs_signal. */
bool starter_signal(int64_t pid, uint64_t started, int signal);
/* As service_strike. */
bool starter_strike(const char *unit, struct service_mark mark);
/* As procfs_has_word, for the mark of a resource in a process that the daemon has started. */
bool starter_has_mark(int64_t pid, const char *mark);
