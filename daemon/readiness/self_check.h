/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs `failoverd check` periodically, and whenever a file that the configuration names has
 * changed. Its findings go into the status, and into the reasons why a role cannot run here. So a
 * program that an upgrade removed is noticed before the role has to start.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stddef.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/io/log.h"
#include "daemon/platform/child.h"
#include "daemon/readiness/host_role.h"
#include "proto/base/error.h"

/* With this environment variable, `check` writes nothing to the store of a witness, which may keep
 * every write forever, or charge for it. With --json, `check` then prints one object on a line for
 * each row: "verdict", a "finding" of less than SELF_CHECK_TEXT_BYTES and, if a resource cannot
 * start, "prevents" with its digest_program. After an upgrade, `check` is newer than the daemon. */
#define SELF_CHECK_READS_ONLY "FAILOVERD_CHECK_READS_ONLY"
/* The words that identify the finding that this node would not obey fence_sbd. */
#define SELF_CHECK_NO_SBD "no sbd on this node reads its slot"

enum {
	/* The most findings that are kept from one run; the rest are dropped. */
	SELF_CHECK_FINDINGS = 24,
	SELF_CHECK_TEXT_BYTES = 256,
};

/* One row of what `check` prints. */
struct self_check_finding {
	bool is_lack;  /* the finding keeps its role, or the daemon, from running here */
	bool is_shown; /* shown in the status; `check --all` shows every finding */
	char text[SELF_CHECK_TEXT_BYTES];
};

struct self_check_list {
	unsigned count;
	struct self_check_finding items[SELF_CHECK_FINDINGS];
};

struct self_check_settings {
	const struct config *config; /* all pointers are borrowed until closed */
	const struct host_role *roles;
	void *context;
	fitness_hook *fitness; /* called after each run, with CONDITION_CHECK */
	struct log *log;
	uv_loop_t *loop;
	/* The worker's arguments (failoverd run OPTION VALUE...), or NULL to never check. */
	char *const *argv;
};

/* Why a run begins. Only a periodic run waits for `calm_at`. */
enum self_check_reason {
	SELF_CHECK_PERIODIC,
	SELF_CHECK_REFRESHED, /* by self_check_refresh */
	SELF_CHECK_REPEATED,  /* by self_check_repeat */
};

struct self_check {
	struct self_check_settings settings;
	struct command command;
	struct poller *poller;           /* owned; nullptr if checks are disabled */
	struct self_check_list reported; /* the findings of the last run */
	enum self_check_reason reason;   /* of the last or current run */
	enum self_check_reason next_reason;
	struct span interval;        /* from the end of the last run to the next periodic run */
	struct instant ended_at;     /* the end of the last run that finished in time, or 0 */
	struct instant tried_at;     /* the end of the last run, however it ended, or 0 */
	struct instant calm_at;      /* no automatic run begins before this time */
	struct self_check_list next; /* the findings of the current run */
	struct file_watch *files;    /* owned */
	unsigned row_count;          /* the rows that the current run has printed */
	uint64_t active_roles; /* the roles that were active here when the run began, a bit each */
	/* The resources that once lacked nothing while their role was elsewhere. */
	bool is_self_contained[CONFIG_RESOURCES_MAX];
	/* what each resource lacks, as found by the current run */
	char lacks[CONFIG_RESOURCES_MAX][HOST_ROLE_WHY_BYTES];
	char line[3 * SELF_CHECK_TEXT_BYTES]; /* escapes can double the length of a finding */
	size_t length; /* the length of the line so far, including what does not fit */
};

enum code self_check_open(struct self_check *check, const struct self_check_settings *settings,
                          struct error *error);
/* Returns true if a run has just ended, or if checks are disabled. Otherwise a run is now under
 * way, and the caller should ask again. However often this is called, the runs that it starts are
 * two seconds apart. */
bool self_check_refresh(struct self_check *check);
/* Starts a run now, or right after the current run, which may have checked before a repair. */
void self_check_repeat(struct self_check *check);
/* Brings the next run forward if a file has changed. Call it at least every second or so. */
void self_check_turn(struct self_check *check, struct instant now);
bool self_check_is_running(const struct self_check *check);
/* Whether the status shows any finding. */
bool self_check_shows_findings(const struct self_check *check);
/* Adds "config", the path of the checked file, and "missing", the texts of the last run's rows with
 * the verdict "missing". */
void self_check_describe(const struct self_check *check, cJSON *json);
/* Postpones automatic runs until `until`, because a run would delay a takeover. */
void self_check_pause(struct self_check *check, struct instant until);
/* Kills a running command. Does nothing if the check is not open. */
void self_check_close(struct self_check *check);

/* Builds the command line of `check` from the worker's arguments. Returns false if they do not
 * fit. */
bool self_check_command(struct command *command, char *const *argv);
/* Returns the options for running the check command. They borrow `command`. */
struct child_options self_check_options(const struct command *command);
