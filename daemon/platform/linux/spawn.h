/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Spawning processes. Between fork and exec only async-signal-safe calls are made, except to read
 * secrets; everything else is prepared before.
 */
#pragma once

#include <sched.h>
#include <stddef.h>

#include "config/config.h"
#include "daemon/platform/platform.h"

/* In /proc/PID/oom_score_adj (proc(5)): the last but those that are never ended. The unit of
 * systemd has the same number. */
#define HOLD_OOM_SCORE "-900"

struct launch {
	const char *words[CONFIG_WORDS_MAX + 1];
	const char *const *environment;
	const struct command *secret_files; /* NULL: none */
	const char *directory;
	const struct user *user; /* NULL: stay */
	const char *group;       /* "": none */
	cpu_set_t processors;    /* where it may run */
	uint64_t processes;      /* its user may have, unless that is root; 0: no limit of ours */
	bool keeps_rights;       /* the capabilities of the daemon */
	bool is_refused;         /* by the starter: it only reports that */
	int input;
	int output;
	int channel; /* "go" comes here, a failure goes here, exec closes it */
	int parents_channel;
};

/* What the child sends through the channel if it cannot exec. */
struct launch_failure {
	int stage;
	int reason;       /* errno */
	struct error why; /* in place of both, unless its code is CODE_OK */
};

void launch_prepare(struct launch *launch, const struct command *command);
/* A descriptor that yields these bytes, which may be NULL, and then ends; or -1 and errno. */
int launch_open_input(const char *bytes, size_t length);
/* Becomes the program. Waits for a byte on the channel before, and ends when there comes none. */
_Noreturn void launch_run(const struct launch *launch);
void launch_failure_text(const struct launch_failure *failure, const char *program, char *out,
                         size_t size);

/*
 * Runs a program and returns its standard output, which the caller frees; NULL: it cannot be run or
 * prints nothing. Blocks, so the daemon must not call it. The program is killed after `patience`
 * seconds of silence. It reads `input`, or nothing if that is -1. If `code` is not NULL, it gets
 * the exit code (-1: none) and the program shares our standard error; otherwise errors are
 * discarded.
 */
char *spawn_for_output(const char *const *words, int input, int patience, int *code);
