/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The base of all kinds whose resources are scripts: three commands, from the operator or from the
 * type (add_commands in config/resource_type.h), and one way to start and stop. Only those kinds
 * include this header.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/child/poller.h"
#include "daemon/resource/abandon.h"
#include "daemon/resource/kinds/script_command.h"
#include "daemon/resource/orphan.h"
#include "daemon/resource/resource.h"

enum script_phase {
	SCRIPT_STOPPED,
	SCRIPT_PREPARING, /* the resource's kind will call script_start shortly */
	SCRIPT_STARTING,
	SCRIPT_RUNNING,
	SCRIPT_ENDING,    /* running commands are being killed, so that `stop` runs alone */
	SCRIPT_STOPPING,  /* `stop` runs */
	SCRIPT_CLEANING,  /* the processes that the commands left behind are being killed */
	SCRIPT_VERIFYING, /* `stop` has not proved that the resource is down, so `status` runs */
	SCRIPT_RESTING,   /* the resource is not proven down; waiting to repeat `stop` */
};

enum start_progress {
	START_UNFINISHED, /* `start` is running, has failed, or has not begun */
	START_ADOPTED,    /* an earlier worker ran `start`, so its exit status will be lost */
	START_ENDED,      /* `start` has exited with status 0, or `status` is to judge it */
};

/* What `start` may have left for a stop to undo. */
enum start_effect {
	START_MAY_HAVE_ACTED,
	START_NOT_INSTALLED, /* it reported that its software is missing; see struct dialect */
	START_NEVER_RAN,     /* its program has not run, so there is nothing to stop */
	START_PUT_OFF,       /* it has done nothing, and is to be repeated */
};

enum stop_result { STOP_SUCCEEDED, STOP_FAILED, STOP_TIMED_OUT };

enum clearance { NOT_CLEARED, CLEAR_ASKED, CLEAR_CHECKING };

/* The interval between kill attempts: a killed process dies quickly, but may have started
 * others. */
static const struct span KILL_RETRY = {20 * 1000000LL};

struct script {
	struct resource *resource;
	struct script_task commands[COMMANDS];
	struct script_reload reload;
	enum script_phase phase;
	enum start_progress start_progress;
	enum start_effect start_effect;
	/* processes of `start` ran until the stop, so their exit shows that it is down */
	bool left_processes;
	bool has_account; /* the user that the commands run as exists */
	bool was_down; /* the stop is only a precaution: there is no sign that the resource runs */
	/* an earlier worker left the script; it may be running although `phase` is stopped */
	bool is_left_over;
	/* `stop` was run by an earlier worker; it may finish, and is then run again */
	bool is_stop_adopted;
	bool is_forced;
	/* the unit may have left work although it is inactive; see service_sweep.h */
	bool is_sweeping;
	struct poller *status; /* owned; runs `status` or `watch` during SCRIPT_RUNNING */
	bool is_observed; /* the resource has failed, and `status` only watches for its recovery */
	/* when the last successful `status` began, or else when `start` ended */
	struct instant seen_up_at;
	enum stop_result stop_result; /* of the last `stop` command */
	/* the service can be killed, so a release does not depend on how long `stop` takes */
	bool ends_in_time;
	enum clearance clearance; /* the progress of an operator's `clear` after a failed stop */
	/* `status` is polled while the processes that `start` left may still exit by themselves */
	bool is_sparing;
	struct instant grace_end;    /* the time at which `is_sparing` ends at the latest */
	enum script_verdict verdict; /* what the `status` after a stop has shown */
	unsigned not_up;             /* consecutive "not running" answers after a kill */
	unsigned attempts;           /* the number of stop attempts since the resource was up */
	/* the number of kill attempts at a service during the current stop attempt */
	unsigned kill_attempts;
	struct instant stop_began; /* when the last stop attempt began */
	struct span rest;          /* the delay before the next stop attempt */
	struct timer *next;        /* owned; starts the next stop attempt */
	struct timer *limit;       /* owned; the timeout of `stop`, or of the `status` after it */
	/* owned; fires when a forced release must kill the processes of `start` */
	struct timer *sweep;
	/* the service manager has the order of the current `stop`, and so restarts nothing */
	bool is_stop_ordered;
	bool is_abandoned;       /* the resource counts as down by the rule of abandon.h */
	struct remains *remains; /* owned */
	struct account account;
	/* for the kind `service`: the timeouts that its unit has reported */
	struct action_times reported;
	struct advice *advice; /* owned by the kind `ocf`; NULL for other kinds */
};

static inline const struct dialect *dialect_of(const struct script *script)
{
	return script->resource->ops->dialect;
}

/* Returns whether the unit has processes or, without one, a successful `start` has left some. */
bool script_has_processes(const struct resource *resource);
/* Initialises the stop state of a zeroed script. */
void script_stop_init(struct script *script);
/* Begins to stop the script, from any phase. Running commands are killed first, so that `stop` runs
 * alone. Reports REPORT_DOWN once the resource is proven down, however long that takes. */
void script_stop_begin(struct script *script);
/* Makes the next stop attempt, at the end of SCRIPT_RESTING. */
void script_stop_retry(struct script *script);
/* Advances the stop; called when the processes of one of the script's commands are gone. */
void script_stop_proceed(struct script *script);
/* Handles the end of the `stop` command. `problem` is NULL for success, and otherwise describes the
 * failure. */
void script_stop_ended(struct script *script, const char *problem);
/* Kills a `stop` command that has timed out. */
void script_stop_timed_out(struct script *script);
/* Called while the resource's processes are being killed. Ends the stop, and returns true, if they
 * only wait for a hung disk and killing them is enough. */
bool script_stop_abandon(struct script *script);
/* Applies a changed stop timeout to a running `stop` command. */
void script_stop_retime(struct script *script);
/* Writes to `out` why the last stop attempt has not proved that the script is down. */
void script_describe_stop(const struct resource *resource, char *out, size_t size);
/* Applies an operator's `clear` to a script whose stop has failed: the script counts as down unless
 * it is seen running. */
void script_stop_clear(struct script *script);

/* --- script.c and script_record.c */

enum code script_open(struct resource *resource, struct error *error);
void script_close(struct resource *resource);
enum code script_adopt(struct resource *resource, enum found *found, struct error *error);
bool script_continues(const struct resource_context *context, const struct config_resource *config,
                      const struct run_record *record);
void script_start(struct resource *resource);
/* Called after the resource's times have changed: brings the first `status` forward if it is still
 * to come. */
void script_retime(struct resource *resource);
void script_stop(struct resource *resource);
void script_kill(struct resource *resource, struct span limit);
void script_clear(struct resource *resource);
void script_recheck(struct resource *resource);
void script_reload(struct resource *resource, struct reload_answer answer);
/* The parts of a script that have run records. All script kinds share them, because a resource may
 * change its type while it is up. */
extern const struct resource_part script_parts[];

/* Initialisers for struct resource_ops; a kind adds its own members. */
#define SCRIPT_OPS_ONCE_STARTED                                                                    \
	.adopt = script_adopt, .continues = script_continues, .stop = script_stop,                 \
	.kill = script_kill, .clear = script_clear, .recheck = script_recheck,                     \
	.reload = script_reload, .parts = script_parts
#define SCRIPT_OPS                                                                                 \
	.open = script_open, .close = script_close, .start = script_start, SCRIPT_OPS_ONCE_STARTED

/* Fills in as much of *config from a script's run record as is needed to stop the script. Commands
 * that context->config does not confirm get no more rights than the user who can write the
 * record. */
enum code script_define(const struct resource_context *context, const struct run_record *run_record,
                        struct config_resource *config, struct error *error);
/* Checks the service unit that a run record names. Returns CODE_DENIED if the name may be forged,
 * in which case script_define leaves the unit out. */
enum code script_check_unit(const struct resource_context *context,
                            const struct run_record *run_record, struct error *error);
/* Opens a recorded script that no lease covers, and begins to stop it with STOP_CLEANUP. The
 * processes of a unit are killed at once. On success, script_close must be called later. */
enum code script_clean_up(struct resource *resource, struct error *error);
