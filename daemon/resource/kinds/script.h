/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The base of all kinds whose resources are scripts: three commands, from the operator or from the
 * type (add_commands in config/resource_type.h), and one way to start and stop. Only those kinds
 * include it.
 */
#pragma once

#include <stdbool.h>

#include "daemon/base/timer.h"
#include "daemon/resource/kinds/script_command.h"
#include "daemon/resource/leftover.h"
#include "daemon/resource/resource.h"

enum script_phase {
	SCRIPT_STOPPED,
	SCRIPT_PREPARING, /* its kind calls script_start in a moment */
	SCRIPT_STARTING,
	SCRIPT_RUNNING,
	SCRIPT_ENDING, /* commands that were under way are being killed, for `stop` to run alone */
	SCRIPT_STOPPING,  /* `stop` runs */
	SCRIPT_CLEANING,  /* what the commands left is being killed */
	SCRIPT_VERIFYING, /* `stop` alone proves nothing; `status` runs */
	SCRIPT_RESTING,   /* not proven to be down; `stop` will be repeated */
};

enum clearance { NOT_CLEARED, CLEAR_ASKED, CLEAR_CHECKING };

/* A killed process dies quickly, but may have started others. */
static const struct span STRIKE_AGAIN = {20 * 1000000LL};

struct script {
	struct resource *resource;
	struct script_task commands[COMMANDS];
	struct script_reload reload;
	enum script_phase phase;
	bool start_ended;      /* by itself, with 0 */
	bool never_started;    /* the program of `start` has not run: there is nothing to stop */
	bool not_installed;    /* according to `start`; see struct dialect */
	bool left_processes;   /* `start` did, and they ran until now: their end proves something */
	bool has_account;      /* the user of its commands exists */
	bool was_down;         /* it is stopped as a precaution: there is no sign that it runs */
	bool is_left_over;     /* by an earlier worker: it may run, although its phase is away */
	bool is_start_adopted; /* from an earlier worker: its exit status is lost */
	bool is_stop_adopted;  /* An earlier worker's `stop` may finish, and is then run again. */
	bool is_forced;
	bool is_status_late; /* the last `status` was killed for that, and its end means nothing */
	bool is_observed;    /* it has failed, and `status` only observes it */
	unsigned late;       /* how often in a row it was late while it is up */
	struct instant asked_at;   /* when the last `status` began */
	struct instant seen_up_at; /* the same of the last that succeeded, or the end of `start` */
	bool stop_failed;
	bool ends_in_time; /* whatever `stop` takes: what is up can be killed */
	bool stop_was_killed;
	enum clearance clearance; /* by an operator, after a failed stop */
	bool is_sparing; /* `status` is asked while what `start` left may still end by itself */
	struct instant grace_end;    /* not beyond this */
	enum script_verdict verdict; /* after a stop */
	unsigned not_up;             /* consecutive "not running" answers after a kill */
	unsigned attempts;           /* to stop it, since it was up */
	unsigned strikes;            /* at a service, since the last of them began */
	struct instant stop_began;   /* the last of them */
	struct span rest;            /* before the next one */
	struct timer *next;          /* owned: the next status, or the next stop */
	struct timer *limit;         /* owned: for the status or the stop under way */
	struct timer *sweep; /* owned: when a forced release kills the processes of `start` */
	struct account account;
	struct action_times reported; /* of the kind `service`: the time-outs of its unit */
	struct advice *advice;        /* owned by the kind `ocf`; else NULL */
};

static inline const struct dialect *dialect_of(const struct script *script)
{
	return script->resource->ops->dialect;
}

/* Initialises the stop state of a zeroed script. */
void script_stop_init(struct script *script);
/* Begins, from any phase: what is under way is ended, for `stop` to run alone. Answers REPORT_DOWN
 * when it is proven, however long that takes. */
void script_stop_begin(struct script *script);
/* The next attempt, when SCRIPT_RESTING is over. */
void script_stop_retry(struct script *script);
/* Something of a command is gone. */
void script_stop_proceed(struct script *script);
/* `problem` as in struct task_events. */
void script_stop_ended(struct script *script, const char *problem);
/* Kills a `stop` that has had its time. */
void script_stop_timed_out(struct script *script);
/* The stop time-out has changed: applies it to a `stop` under way. */
void script_stop_retime(struct script *script);
/* Says why the last attempt has not proved that the script is down. */
void script_describe_stop(const struct resource *resource, char *out, size_t size);
/* See `clear` in struct resource_ops. */
void script_stop_clear(struct script *script);

/* --- script.c and script_record.c */

enum code script_open(struct resource *resource, struct error *error);
void script_close(struct resource *resource);
enum code script_adopt(struct resource *resource, enum found *found, struct error *error);
bool script_continues(const struct resource_site *site, const struct config_resource *config,
                      const struct leftover *record);
void script_start(struct resource *resource);
/* After its times have changed: brings the first `status` forward, if that is still to come. */
void script_retime(struct resource *resource);
void script_stop(struct resource *resource);
void script_kill(struct resource *resource, struct span limit);
void script_clear(struct resource *resource);
void script_recheck(struct resource *resource);
void script_reload(struct resource *resource, struct reload_answer answer);
/* Shared by all script kinds, because a resource may change its type while it is up. */
extern const struct resource_part script_parts[];

/* Initialisers for struct resource_ops; a kind adds its own members. */
#define SCRIPT_OPS_ONCE_STARTED                                                                    \
	.adopt = script_adopt, .continues = script_continues, .stop = script_stop,                 \
	.kill = script_kill, .clear = script_clear, .look = script_recheck,                        \
	.reload = script_reload, .parts = script_parts
#define SCRIPT_OPS                                                                                 \
	.open = script_open, .close = script_close, .start = script_start, SCRIPT_OPS_ONCE_STARTED

/* As `define` of struct resource_part. What site->config does not confirm gets no more rights than
 * the user who can write the record has. */
enum code script_define(const struct resource_site *site, const struct leftover *leftover,
                        struct config_resource *config, struct error *error);
/* CODE_DENIED: the recorded unit may be forged, so script_define leaves it out. */
enum code script_check_unit(const struct resource_site *site, const struct leftover *leftover,
                            struct error *error);
/* Opens a recorded script that no lease covers, and begins to stop it with STOP_CLEANUP. The
 * processes of a unit are killed at once. On success script_close has to follow. */
enum code script_clean_up(struct resource *resource, struct error *error);
