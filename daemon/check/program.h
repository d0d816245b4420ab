/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One resource while `check` asks for what its commands need: as whom, and what was told already. A
 * fact has one row, however many commands depend on it.
 */
#pragma once

#include "daemon/check/report.h"
#include "daemon/platform/run_as.h"

enum { TOLD_BYTES = 4096 };

struct check_subject {
	struct check *check;
	const char *resource;
	const struct user *user; /* NULL: that of the daemon */
	char told[TOLD_BYTES];   /* each with its zero */
	size_t told_length;
	bool is_wanting;     /* something that its commands need is missing, or unknown */
	bool has_privileged; /* one of them runs a program whose privilege the sandbox denies */
};

/* A lack, unless the file is on a file system that comes with a role and is not mounted here. */
void subject_miss(struct check_subject *on, const char *what, const char *path, const char *why);
/* Reports why platform_may_use has refused this use: a lack, unless the commands may be allowed
 * what this process is not. */
void subject_refuse(struct check_subject *on, const char *what, const char *path, enum use use,
                    const struct error *error);
/* A file or directory that can be used here: also by the daemon? */
void subject_place(struct check_subject *on, const char *what, const char *path);

/* Whether this process can run programs as the user that the daemon would run them as. */
bool subject_can_act(const struct check_subject *on);

/* Whether the command can be run. `what`: its key. A program is reported once, under the first key
 * that runs it. */
void check_command(struct check_subject *on, const char *what, const struct command *command);
/* Looks up the user that the commands run as, and points on->user to it. False: there is no such
 * user, and that was reported. */
bool subject_user(struct check_subject *on, const char *name, struct user *user);
/* Reports why account_find has failed. A name service that does not answer is no lack. */
void subject_lacks_user(struct check_subject *on, const char *name, const struct error *error);
/* What a file that a command runs, or has an interpreter read, runs in turn. */
void check_contents(struct check_subject *on, const char *path, bool is_program);
/* Runs a command of the resource that changes nothing, as the daemon would, and reports a failure
 * that a stopped resource does not explain. `event`: "probe" or "status". Blocks for `limit` at
 * most. */
void subject_try(struct check_subject *on, const struct config_resource *resource,
                 const char *event, const struct command *command, struct span limit);
/* Whether commands of the daemon find a program of this name. */
bool subject_looks_up(const struct check_subject *on, const char *name);
