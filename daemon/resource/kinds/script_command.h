/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands of one script, each run as one task at a time; the dialects in which their results
 * are read; and the script's run record. script.c decides when each runs.
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/resource/task.h"

/* What the result of `status` proves about a resource that should be down. */

enum script_verdict {
	/* `status` was killed, could not be run, or reported an unknown state */
	STATUS_INCONCLUSIVE,
	STATUS_RUNNING,
	STATUS_NOT_RUNNING,
};

/*
 * Interprets the result of a `status` command. `exited` is false if the command was killed by a
 * signal or never started, `number` is its exit status, and `last_line` is its last line of output,
 * or "".
 */
enum script_verdict script_verdict(bool exited, int number, const char *last_line);

/* Returns whether a `status` command is missing, or always succeeds. */
bool script_is_constant(const struct command *status);

enum script_action { COMMAND_START, COMMAND_STATUS, COMMAND_STOP };
enum { COMMANDS = COMMAND_STOP + 1 };

struct script_task {
	struct resource *resource; /* borrowed */
	enum script_action which;
	/* this is the `status` that follows `stop`, when the resource should be down */
	bool is_probe;
	struct task *task; /* owned; NULL if no process of the command is left */
	/* owned; a prepared process that waits to become the next `task`, or NULL */
	struct task *spare;
	/* owned; limits how long `spare` waits; NULL until first needed */
	struct timer *spare_limit;
	struct log_throttle throttle; /* limits the logging of a background resource's output */
	const struct user *user;      /* borrowed; NULL to run as the daemon's user */
	/* A command to run instead of the configured command, or NULL. Borrowed during
	 * script_task_run. */
	const struct command *instead;
	/* Called from the event loop when the command has ended. `problem` is NULL for success, and
	 * otherwise describes the failure. */
	void (*ended)(void *context, enum script_action which, const char *problem);
	void (*gone)(void *context);
	void (*heard)(void *context); /* called whenever the command writes output; may be NULL */
	void *context;
};

/* The conventions of a kind's commands: their environment, exit statuses and output. */
struct dialect {
	/* Adds the kind's own environment variables to those that all commands get. May be NULL. */
	void (*add_variables)(struct task_environment *environment, const struct script_task *task);
	/* A command's last line of output fully describes its failure. */
	bool is_plain;
	/* `watch` may run forever; its timeout counts from its last output. */
	bool watch_goes_on;
	/* For each command, a function that describes an exit status, or returns NULL for
	 * success. */
	const char *(*meanings[COMMANDS])(int status);
	/* The exit status by which `start` reports that its software is not installed, or 0 if
	 * there is none. If `status` reports the same, the resource is down. */
	int not_installed;
	/* The exit status by which `reload` reports that it is not implemented, or 0 if there is
	 * none. */
	int not_implemented;
	/* The exit status by which `start` reports that it has done nothing and is to be repeated,
	 * or 0 if there is none. */
	int put_off;
	/* Returns what the exit status `number` and the last output line of `status` prove.
	 * `exited` is false if the command was killed or never started. */
	enum script_verdict (*verdict)(bool exited, int number, const char *last_line);
	/* Whether a `stop` that exits with 0 is trusted only when `status` agrees. Such a type
	 * always has a `status` command. */
	bool is_stop_confirmed;
	/* The resource consists only of its commands: it is down once they have ended, without
	 * `stop`. */
	bool ends_with_commands;
	/* The exit status by which `stop` reports that it failed and that a repetition would only
	 * appear to succeed, or 0 if there is none. */
	int stop_is_final;
	/* Builds the command that replaces `stop` after `stop` has exited with stop_is_final. That
	 * command waits up to `final_wait` for a stop that really succeeds, and then exits with 0.
	 * With `is_cleared`, it exits with 0 if nothing is seen running. */
	void (*final_stop)(const struct config_resource *config, bool is_cleared,
	                   struct command *command);
	struct span final_wait;
	/* Builds the command that replaces the watch from a failure until the next stop or recheck,
	 * to see whether the resource returns or a manual stop fails. If NULL, `status` is used. */
	void (*observer)(const struct resource *resource, struct command *command);
	/* Examines each output line of a command. If it returns true, the line is neither logged
	 * nor used as the reason for a failure. May be NULL. */
	bool (*take)(struct resource *resource, enum script_action which, const char *line);
};

enum code script_task_run(struct script_task *task, struct error *error);
/* Starts `command` in advance. It waits (task.h) for a script_task_run within `limit`, and then
 * does the work of the task's own command. This only saves time, so a failure is not reported. */
void script_task_prepare(struct script_task *task, const struct command *command,
                         struct span limit);
/* Adopts the command if an earlier worker left it running. */
enum code script_task_adopt(struct script_task *task, struct error *error);
/* Kills the command's processes. Returns true if none is left; otherwise `gone` is called later. */
bool script_task_kill(struct script_task *task);
void script_task_close(struct script_task *task);

/* Prepares the call of a command that is run without a task: the `status` of a resource that should
 * be down, or a command that replaces it. */
void script_probe_call(struct task_call *call, struct resource *resource,
                       const struct command *command, const struct user *user);

enum script_moment { SCRIPT_BEGINS, SCRIPT_IS_UP, SCRIPT_ENDS };

/* Records for a later worker how to stop the script, and whether its start has completed. Replaces
 * the previous record. */
enum code script_task_record(const struct resource *resource, enum script_moment moment,
                             struct error *error);

/* Returns whether the resource is a service that has processes. For other types it is unknown which
 * processes `start` has caused. */
bool script_task_has_processes(const struct config_resource *config);
/* Kills the processes of a service, except for its unit's stop commands. Returns true if there were
 * any. */
bool script_kill_unit(struct resource *resource);

/* --- the `reload` command */

/* The state of a script's `reload` command. All zero before the first use. */
struct script_reload {
	struct resource *resource;   /* borrowed */
	struct task *task;           /* owned; NULL if no reload is running */
	struct timer *limit;         /* owned; the reload's timeout; NULL until first needed */
	struct reload_answer answer; /* answer.give is NULL once the answer has been given */
	/* the command timed out and was killed, sparing any daemons that it started */
	bool is_late;
};

/* Runs the `reload` command; see resource_ops.reload. The command has the user, the variables and
 * the timeout of `start`. */
void script_reload_begin(struct script_reload *reload, const struct script_task *start,
                         struct reload_answer answer);
/* Kills a running reload and answers its request; called when the resource is being stopped. */
void script_reload_cancel(struct script_reload *reload);
void script_reload_close(struct script_reload *reload);
