/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs `failoverd check` periodically, and whenever a file that the configuration names has
 * changed. Its findings go into the status, and into the reasons why a role cannot run here. So a
 * program that an upgrade removed is noticed before the role has to start.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/io/log.h"
#include "daemon/platform/child.h"
#include "daemon/state/host_role.h"
#include "proto/base/error.h"

/* In the environment of `check`: it writes nothing to the store of a witness, which may keep every
 * write for ever, or charge for it. With --json, `check` then prints one object on a line for each
 * row: "verdict", a "finding" of less than SELF_CHECK_TEXT_BYTES and, if a resource cannot start,
 * "prevents" with its digest_program. After an upgrade, `check` is newer than the daemon. */
#define SELF_CHECK_READS_ONLY "FAILOVERD_CHECK_READS_ONLY"
/* In the finding that this node would not obey fence_sbd. */
#define SELF_CHECK_NO_SBD "no sbd on this node reads its slot"

enum {
	/* Further findings are dropped. */
	SELF_CHECK_FINDINGS = 24,
	SELF_CHECK_TEXT_BYTES = 256,
};

/* One row of what `check` prints. */
struct self_check_finding {
	bool is_lack;  /* its role, or the daemon, cannot run here */
	bool is_shown; /* in the status; `check --all` shows every finding */
	char text[SELF_CHECK_TEXT_BYTES];
};

struct self_check_list {
	unsigned count;
	struct self_check_finding items[SELF_CHECK_FINDINGS];
};

struct self_check_settings {
	const struct config *config; /* this and the others: borrowed until closed */
	const struct host_role *roles;
	void *context;
	fitness_hook *fitness; /* called after each run, with FIT_CHECK */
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
	struct file_watch *files;    /* owned */
	unsigned row_count;          /* of the run under way */
	uint64_t active_roles; /* those that were active here when the run began, a bit each */
	/* The resources that once lacked nothing while their role was elsewhere. */
	bool is_self_contained[CONFIG_RESOURCES_MAX];
	char lacks[CONFIG_RESOURCES_MAX][HOST_ROLE_WHY_BYTES]; /* found by the run under way */
	char line[3 * SELF_CHECK_TEXT_BYTES]; /* escapes can double the length of a finding */
	size_t length;                        /* of the line so far, also beyond what fits */
};

enum code self_check_open(struct self_check *check, const struct self_check_settings *settings,
                          struct error *error);
/* True: a run has ended a moment ago, or there are no runs. Otherwise one is under way now: ask
 * again. However often that is done, there are two seconds between the runs that it starts. */
bool self_check_refresh(struct self_check *check);
/* Starts a run now, or right after the one under way, which may have looked before a repair. */
void self_check_repeat(struct self_check *check);
/* Brings the next run forward if a file has changed. Call it at least every second or so. */
void self_check_turn(struct self_check *check, struct instant now);
bool self_check_is_running(const struct self_check *check);
/* Whether the status shows any finding. */
bool self_check_shows_findings(const struct self_check *check);
/* Adds "config", the path of the file that is checked, and "missing", the texts of the rows of that
 * verdict in the last run. */
void self_check_describe(const struct self_check *check, cJSON *json);
/* No unrequested run begins before `until`: it would delay a takeover. */
void self_check_pause(struct self_check *check, struct instant until);
/* Kills a running command. Does nothing if the check is not open. */
void self_check_close(struct self_check *check);

/* Adds the words of the worker, with `check` for its command. False: they do not fit. */
bool self_check_command(struct command *command, char *const *argv);
/* How that command is run; borrows it. */
struct child_options self_check_options(const struct command *command);
