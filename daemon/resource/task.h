/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One command of one resource as a child process: its environment, its lines in the log, its record
 * for a later incarnation of the daemon, and killing it until nothing is left. Knows neither what
 * the command means nor how long it may take.
 *
 * A task is not a program (run/program.h), whose rules are the opposite ones. What a task started
 * runs on after its end and after task_close; its output has no bound; and it is killed for as long
 * as that takes, because a release waits for the proof that nothing is left.
 */
#pragma once

#include <stdbool.h>

#include "daemon/platform/child.h"
#include "daemon/platform/platform.h"
#include "daemon/resource/resource.h"
#include "daemon/resource/run_record.h"
#include "daemon/run/account.h"

/* --- how a resource's command is called, whether as a task or as a program. Its environment has
 * what the configuration gives it, whose rights it has, and what it is run for; nothing of the
 * daemon's own. */

enum {
	TASK_VARIABLES_OURS = 12, /* of every task */
	TASK_VARIABLES_KIND = 64, /* of the resource's kind */
	TASK_VARIABLES = TASK_VARIABLES_OURS + TASK_VARIABLES_KIND + CONFIG_WORDS_MAX,
	/* Those of every task have at most that much each, those of a kind that much together. */
	TASK_VARIABLE_BYTES = 8 + USER_PATH_BYTES,
	TASK_KIND_BYTES = 4096,
	TASK_TEXT_BYTES = TASK_VARIABLES_OURS * TASK_VARIABLE_BYTES + TASK_KIND_BYTES,
};

struct task_environment {
	const char *words[TASK_VARIABLES + 1]; /* "NAME=value", NULL behind the last */
	unsigned count;
	char texts[TASK_TEXT_BYTES]; /* of those that are not configured, each with its zero */
	size_t length;
};

struct task_call {
	struct task_environment environment;
	struct child_options options; /* in the resource's directory, and under its name */
};

/* `event`: "start", "stop", "status", "probe", or that of a hook. `user` NULL: as the daemon. The
 * options borrow from the arguments and from *call, which must not move. */
void task_call_fill(struct task_call *call, const struct resource *resource, const char *event,
                    const struct command *command, const struct user *user);
/* Adds "NAME=value", unless the name is set already. */
void task_environment_add(struct task_environment *environment, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));

struct task;

/* Called from the loop, never from inside a task_ function. */
struct task_events {
	void *context; /* borrowed until task_close */
	/* The program runs now; NULL: does not matter. */
	void (*began)(void *context);
	/* `problem` NULL: it ended with status 0. Else what happened: could not be started, exited
	 * with another status, was killed. What it started may still run. */
	void (*ended)(void *context, const char *problem);
	/* After task_ask or task_kill: nothing is left of it. NULL: does not matter. */
	void (*gone)(void *context);
	/* It has written something. Empty lines are only that, and not logged. NULL: they are. */
	void (*heard)(void *context);
	/* Sees all output, as it comes. May be NULL. */
	void (*output)(void *context, const char *bytes, size_t length);
	/* Sees each line first. True: it is neither logged nor a reason. May be NULL. */
	bool (*take)(void *context, const char *line);
};

struct task_options {
	const struct resource *resource; /* borrowed until task_close */
	const char *what;                /* "process", "start", ...: one task of each at a time */
	const char *event;               /* as for task_call_fill */
	const struct command *command;
	const struct user *user; /* NULL: as the daemon */
	struct child_limits limits;
	/* Adds what it gets besides what all tasks get. NULL: nothing. Called by task_start. */
	void (*add_variables)(void *context, struct task_environment *environment);
	void *context; /* of add_variables */
	/* Lines that keep repeating are logged less and less often; of the caller, borrowed
	 * until task_close. NULL: each of them is logged. */
	struct log_throttle *throttle;
	/* What an exit status means in words, "" if unknown; NULL for success. The function
	 * itself NULL: 0 is success, and nothing is known of the others. */
	const char *(*meaning)(int status);
	/* What it writes is not for the log: only the last line counts, if it fails. */
	bool is_quiet;
	/* Its record stays until task_ask or task_kill, so the next worker learns of its end. */
	bool keeps_record;
	/* It runs in the root directory, not in that of the resource. */
	bool ignores_directory;
	/* The command does nothing until it reads an empty line, and ends when its input does,
	 * which is with this daemon at the latest. So it has no record before task_begin. */
	bool waits;
	/* The command reads what task_write sends. Its input ends with this daemon. */
	bool listens;
};

/* Looks up the user whose rights the resource's commands have, when it is opened: a name service
 * may let one wait. Without such a user this host is not fit for the resource. */
void task_account(struct resource *resource, struct account *account);

enum code task_start(struct task **task, const struct task_options *options,
                     const struct task_events *events, struct error *error);
/* Records a task that waits and lets it go on, with these events from now on. False: it has
 * ended or is being ended, without having done anything; it has no record, and keeps its events. */
bool task_begin(struct task *task, const struct task_events *events);
/* Adopts the task in `record`, which an earlier incarnation started. `ended` is called from the
 * loop, even if the task has already ended. Only `resource`, `what`, `keeps_record` and `command`,
 * which may be NULL, are used. On failure the task is left alone. */
enum code task_adopt(struct task **task, const struct task_options *options,
                     const struct leftover *record, const struct task_events *events,
                     struct error *error);
/* Sends text to a task that listens, as platform_child_write does. */
bool task_write(struct task *task, const char *text);
int64_t task_pid(const struct task *task);
const char *task_group(const struct task *task); /* as in struct child_id */
bool task_has_ended(const struct task *task);
/* Whether the process is its own, or one that it started. */
bool task_has(const struct task *task, int64_t pid);

/* How a task that has ended did so. */
struct task_end {
	bool never_began;   /* its program could not be started, or not before it was killed */
	bool could_not_run; /* it never began, or the system could not load its libraries */
	bool exited;        /* by itself, with this status */
	int number;
	const char *last_line; /* that was not blank, "" for none; of the task, and not redacted */
};
struct task_end task_end(const struct task *task);
/* Whether nothing is left of it now. Looks at the host. */
bool task_is_gone(const struct task *task);
/* Sends its own process a signal; false: it has ended. */
bool task_signal(struct task *task, const char *signal);
/* Kills it and its process group, but not what has left that, as a daemon does. Only `ended`
 * follows. False: it has ended, or this system has no process groups. */
bool task_kill_foreground(struct task *task);
/* Asks it to end and waits, however long it takes. */
void task_ask(struct task *task);
/* Only waits: it was asked before. */
void task_await(struct task *task);
void task_kill(struct task *task);
/* Accepts NULL. What still runs goes on, and its record stays. */
void task_close(struct task *task);
