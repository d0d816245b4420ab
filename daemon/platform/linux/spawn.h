/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What happens in a new process between fork and exec: only calls that are safe there, everything
 * else was prepared before.
 */
#pragma once

#include <sched.h>
#include <stddef.h>

#include "config/config.h"
#include "daemon/platform/platform.h"

/* --- hold:
 * What process.c takes for the daemon and spawn.c gives back.
 */

/* In /proc/PID/oom_score_adj (proc(5)): the last but those that are never ended. The unit of
 * systemd has the same number. */
#define HOLD_OOM_SCORE "-900"

struct launch {
	const char *words[CONFIG_WORDS_MAX + 1];
	const char *const *environment;
	const char *directory;
	const struct user *user; /* NULL: stay */
	const char *group;       /* "": none */
	cpu_set_t processors;    /* where it may run */
	uint64_t processes;      /* its user may have, unless that is root; 0: no limit of ours */
	bool keeps_rights;       /* the capabilities of the daemon */
	int input;
	int output;
	int channel; /* "go" comes here, a failure goes here, exec closes it */
	int parents_channel;
};

/* What the child says through the channel when it cannot exec. */
struct launch_failure {
	int stage;
	int reason; /* errno */
};

void launch_prepare(struct launch *launch, const struct command *command);
/* Becomes the program. Waits for a byte on the channel before, and ends when there comes none. */
_Noreturn void launch_run(const struct launch *launch);
void launch_failure_text(const struct launch_failure *failure, const char *program, char *out,
                         size_t size);

/* --- ask:
 * A program that is run for what it says, by commands that may wait. The daemon never does.
 */

/*
 * What the program writes to its standard output, as text, once it has closed that or nothing came
 * for `patience` seconds; then it is killed. It reads `input`, or nothing where that is -1. Its
 * errors go to this process's own, if `code` is not NULL, and nowhere else. NULL: it cannot be run,
 * or says nothing. *code: its exit code, -1 where it has none. The caller frees the text.
 */
char *spawn_for_output(const char *const *words, int input, int patience, int *code);
