/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands of one script, each run as one task at a time; the dialects in which their results
 * are read; and the script's run record. script.c decides when each runs.
 */
#pragma once

#include <stdbool.h>

#include "daemon/base/timer.h"
#include "daemon/resource/task.h"

/* What the result of `status` proves about a resource that should be down. */

enum script_verdict {
	STATUS_INCONCLUSIVE, /* it was killed, could not be run, or reported an unknown state */
	STATUS_RUNNING,
	STATUS_NOT_RUNNING,
};

/*
 *   exited     it ended by itself; false: killed by a signal, or never started
 *   number     its exit status
 *   last_line  the last line of what it wrote, "" for none
 */
enum script_verdict script_verdict(bool exited, int number, const char *last_line);

enum script_action { COMMAND_START, COMMAND_STATUS, COMMAND_STOP };
enum { COMMANDS = COMMAND_STOP + 1 };

struct script_task {
	struct resource *resource; /* borrowed */
	enum script_action which;
	bool is_probe;                /* a `status` after `stop`, when it should be down */
	struct task *task;            /* owned; NULL: nothing is left of it */
	struct task *spare;           /* owned: waits to be the next `task`; NULL: none does */
	struct timer *spare_limit;    /* owned; NULL: there never was one */
	struct log_throttle throttle; /* of what it writes, in the background */
	const struct user *user;      /* borrowed; NULL: as the daemon */
	/* Runs instead of the configured command; borrowed for script_task_run. NULL: none does. */
	const struct command *instead;
	/* From the loop. `problem` as in struct task_events. */
	void (*ended)(void *context, enum script_action which, const char *problem);
	void (*gone)(void *context);
	void (*heard)(void *context); /* as in struct task_events */
	void *context;
};

/* How the commands of a kind speak. */
struct dialect {
	/* Adds what they get besides what all commands get; NULL: nothing. */
	void (*add_variables)(struct task_environment *environment, const struct script_task *task);
	/* Their last line of output fully describes a failure. */
	bool is_plain;
	/* `watch` need not end: its time-out counts from what it wrote last. */
	bool watch_goes_on;
	/* What their exit statuses mean: see struct task_options. */
	const char *(*meanings[COMMANDS])(int status);
	/* The status by which `start` reports that its software is not installed. If `status`
	 * agrees, nothing is up. 0: none. */
	int not_installed;
	/* The status by which `reload` reports that it is not implemented. 0: none. */
	int not_implemented;
	/* What the end of `status` proves; the arguments are those of script_verdict. */
	enum script_verdict (*verdict)(bool exited, int number, const char *last_line);
	/* Whether a `stop` that exits with 0 is believed only when `status` agrees; the type has a
	 * `status` then. */
	bool is_stop_confirmed;
	/* Its commands are all that runs of it: it is down when they have ended, without `stop`. */
	bool ends_with_commands;
	/* The status by which `stop` reports that it failed and that a repetition would only appear
	 * to succeed. 0: none. */
	int stop_is_final;
	/* Replaces `stop` from then on. It exits with 0 when a stop has really succeeded, and waits
	 * up to `final_wait` for one; or, if `is_cleared`, when nothing is seen to run. */
	void (*final_stop)(const struct config_resource *config, bool is_cleared,
	                   struct command *command);
	struct span final_wait;
	/* Replaces the watch from a failure until the next stop or `look`, to see it return, or a
	 * stop by hand fail. NULL: `status` does. */
	void (*observer)(const struct resource *resource, struct command *command);
	/* As `take` in struct task_events. May be NULL. */
	bool (*take)(struct resource *resource, enum script_action which, const char *line);
};

enum code script_task_run(struct script_task *task, struct error *error);
/* Starts `command`, which waits (task.h) and then does what the task's own command does, for a
 * script_task_run within `limit`. Only saves time: a failure is not reported. */
void script_task_prepare(struct script_task *task, const struct command *command,
                         struct span limit);
/* Adopts the command if an earlier worker left it running. */
enum code script_task_adopt(struct script_task *task, struct error *error);
/* True when nothing of it is left; otherwise `gone` is called. */
bool script_task_kill(struct script_task *task);
void script_task_close(struct script_task *task);

/* As task_call_fill, for a `status` of a resource that should be down, or a command in its place,
 * that is run without a task. */
void script_probe_call(struct task_call *call, struct resource *resource,
                       const struct command *command, const struct user *user);

enum script_moment { SCRIPT_BEGINS, SCRIPT_IS_UP, SCRIPT_ENDS };

/* Records for a later worker how to stop the script, and whether its start has completed. Replaces
 * the previous record. */
enum code script_task_record(const struct resource *resource, enum script_moment moment,
                             struct error *error);

/* Whether a service has processes. For other types, what `start` left to others is unknown. */
bool script_task_has_processes(const struct config_resource *config);
/* Kills them, except for the stop commands of its unit. True: something was there. */
bool script_kill_unit(struct resource *resource);

/* --- the `reload` command */

/* All zero before the first use. */
struct script_reload {
	struct resource *resource;   /* borrowed */
	struct task *task;           /* owned; NULL: none runs */
	struct timer *limit;         /* owned; NULL: there never was one */
	struct reload_answer answer; /* `give` NULL: it was given */
	bool is_late;                /* it was killed for that, without its daemons */
};

/* As resource_ops.reload. Runs with the user, the variables and the time-out of `start`. */
void script_reload_begin(struct script_reload *reload, const struct script_task *start,
                         struct reload_answer answer);
/* The resource is being stopped: kills a reload that is under way, and answers it. */
void script_reload_cancel(struct script_reload *reload);
void script_reload_close(struct script_reload *reload);
