/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Spawning processes. Between fork and exec only async-signal-safe calls are made, except to read
 * secrets; everything else is prepared before.
 */
#pragma once

#include <sched.h>
#include <stddef.h>

#include "config/config.h"
#include "daemon/platform/child.h"
#include "daemon/platform/platform.h"

/* The daemon's value for /proc/PID/oom_score_adj (proc(5)): it is killed last, except for processes
 * that are never killed. The systemd unit has the same number. */
#define HOLD_OOM_SCORE "-900"

struct launch {
	const struct command *command;
	const char *words[CONFIG_WORDS_MAX + 1];
	struct child_bounds bounds; /* `owner` is not NULL */
	const char *const *environment;
	const struct command *secret_files; /* variables to read from files; may be NULL */
	const char *directory;
	const struct user *user; /* the user to run as; NULL keeps the current user */
	const char *group;       /* the control group to join; empty for none */
	cpu_set_t processors;    /* the processors that the child may run on */
	/* the process limit for the child's user, unless that is root; 0 for none */
	uint64_t processes;
	bool keeps_rights; /* the child keeps the daemon's capabilities */
	bool is_refused;   /* the starter refused the command; the child only reports that */
	int input;
	int output;
	int channel; /* carries "go" to the child and a failure back; exec closes it */
	int parents_channel;
};

/* What the child sends through the channel if it cannot exec. */
struct launch_failure {
	int stage;
	int reason;       /* the errno of the failure */
	struct error why; /* replaces `stage` and `reason`, unless its code is CODE_OK */
};

/* Takes the command and the bounds from the options, which the launch then borrows. */
void launch_prepare(struct launch *launch, const struct child_options *options);
/* Returns a descriptor that yields these bytes, which may be NULL, and then end of file; or -1 with
 * errno. */
int launch_open_input(const char *bytes, size_t length);
/* Executes the program in the forked child. First waits for a byte on the channel, and exits if
 * none comes. */
[[noreturn]] void launch_run(const struct launch *launch);
void launch_failure_text(const struct launch_failure *failure, const char *program, char *out,
                         size_t size);

/*
 * Runs a program and returns its standard output, which the caller frees, or NULL if the program
 * cannot be run or prints nothing. Blocks, so the daemon must not call this. The program is killed
 * after `patience` seconds of silence. It reads `input`, or nothing if that is -1. If `code` is not
 * NULL, *code gets the exit code (-1 if there is none) and the program shares our standard error;
 * otherwise its errors are discarded.
 */
char *spawn_for_output(const char *const *words, int input, int patience, int *code);
