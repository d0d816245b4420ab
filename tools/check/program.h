/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The resource whose commands are being checked. Each fact gets one row, however many commands
 * depend on it.
 */
#pragma once

#include "daemon/platform/run_as.h"
#include "tools/check/report.h"

enum { REPORTED_BYTES = 4096 };

struct check_subject {
	struct check *check;
	const char *resource;
	const char *user_key;    /* the configuration key that names the user; NULL means "user" */
	const struct user *user; /* the user who runs the commands; NULL means the daemon's user */
	/* the facts that already have a row, each terminated by NUL */
	char reported[REPORTED_BYTES];
	size_t reported_length;
	bool is_wanting;     /* something that the commands need is missing or unknown */
	bool has_privileged; /* a command runs a program whose privilege the sandbox denies */
};

/* Returns whether the file is on a file system that a resource mounts but has not mounted here. If
 * so, `why` explains that. */
bool check_is_unmounted(const struct check *check, const char *path, struct error *why);
/* Reports a file as MISSING, or as unknown if it is on a role's file system that is not mounted
 * here. */
void subject_miss(struct check_subject *on, const char *what, const char *path, const char *why);
/* Reports a refusal by platform_may_use: MISSING, unless the commands may have more rights than
 * this process. */
void subject_refuse(struct check_subject *on, const char *what, const char *path, enum use use,
                    const struct error *error);
/* Reports a usable file or directory, unless the unit hides it from the daemon. */
void subject_place(struct check_subject *on, const char *what, const char *path);

/* Whether this process can run programs as the user that the daemon would run them as. */
bool subject_can_act(const struct check_subject *on);

/* Checks one command, whose configuration key is `what`. A program is reported once, under the
 * first key that runs it. */
void check_command(struct check_subject *on, const char *what, const struct command *command);
/* Looks up the commands' user and sets on->user. Reports an unknown user and returns false. */
bool subject_user(struct check_subject *on, const char *name, struct user *user);
/* Reports a failure of account_find, with the verdict unknown if the name service did not
 * answer. */
void subject_lacks_user(struct check_subject *on, const char *name, const struct error *error);
/* Whether a program of this name is on the PATH of the daemon's commands. */
bool subject_looks_up(const struct check_subject *on, const char *name);
/* Checks the resource's user, directory and commands. `key` is the configuration key of the start
 * command. Afterwards on->user may point to *user. */
void check_commands(struct check_subject *on, const struct config_resource *resource,
                    const char *key, struct user *user);
/* Checks that the daemon can read each secret file. `of` names the section that lists the files. */
void check_secret_files(struct check *check, const char *of, const struct command *files);
