/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs `failoverd check` periodically and keeps its findings about resources for the status. So a
 * unit that was enabled again, or a program that an upgrade removed, is noticed before the role has
 * to start here.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/io/log.h"
#include "daemon/platform/child.h"
#include "proto/base/error.h"

/* In the environment of `check`: it writes nothing to the store of a witness, which may keep every
 * write for ever, or charge for it. */
#define SELF_CHECK_READS_ONLY "FAILOVERD_CHECK_READS_ONLY"

enum {
	/* Further findings are dropped. */
	SELF_CHECK_FINDINGS = 24,
	SELF_CHECK_TEXT_BYTES = 256,
};

/* One row of what `check` prints. */
struct self_check_finding {
	bool is_lack;        /* its role, or the daemon, cannot run here */
	bool is_of_resource; /* else it is about the daemon, whose status says such things itself */
	char text[SELF_CHECK_TEXT_BYTES];
};

struct self_check_list {
	unsigned count;
	struct self_check_finding items[SELF_CHECK_FINDINGS];
};

struct self_check_settings {
	const struct config *config; /* this and the others: borrowed until closed */
	struct log *log;
	uv_loop_t *loop;
	char *const *argv; /* as the worker was started: failoverd run OPTION VALUE...; NULL: never
	                      check */
};

struct self_check {
	struct self_check_settings settings;
	struct command command;
	struct timer *timer;     /* owned; rings for the next run, and when one takes too long */
	struct program *program; /* owned; NULL: none runs */
	struct self_check_list reported; /* by the last run */
	struct instant began_at;         /* of the last run, or of the one under way */
	bool is_asked;                   /* self_check_refresh has started that one */
	bool is_outdated;                /* another run follows it at once */
	struct instant ended_at;         /* of the last run that ended in time; 0: there was none */
	struct instant tried_at;     /* end of the last run, however it ended; 0: there was none */
	struct instant calm_at;      /* no run begins by itself before */
	struct self_check_list next; /* by the one under way */
	char line[SELF_CHECK_TEXT_BYTES];
	size_t length; /* of the line so far, also beyond what fits */
};

enum code self_check_open(struct self_check *check, const struct self_check_settings *settings,
                          struct error *error);
/* True: a run has ended a moment ago, or there are no runs. Otherwise one is under way now: ask
 * again. However often that is done, there are two seconds between the runs that it starts. */
bool self_check_refresh(struct self_check *check);
/* Starts a run now, or right after the one under way, which may have looked before a repair. */
void self_check_repeat(struct self_check *check);
bool self_check_is_running(const struct self_check *check);
/* Whether the status shows any finding. */
bool self_check_shows_findings(const struct self_check *check);
/* No unrequested run begins before `until`: it would delay a takeover. */
void self_check_pause(struct self_check *check, struct instant until);
/* Kills a running command. Does nothing if the check is not open. */
void self_check_close(struct self_check *check);

/* Adds the words of the worker, with `check` for its command. False: they do not fit. */
bool self_check_command(struct command *command, char *const *argv);
/* How that command is run; borrows it. */
struct child_options self_check_options(const struct command *command);
