/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Child processes that can be held, watched and killed with all their descendants, even by a later
 * worker; the search for programs; and readiness notification. Nothing here logs, and only the
 * functions that say so block.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/run_as.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum {
	CHILD_GROUP_BYTES = 256,
	CHILD_MARK_BYTES = 64,
	CHILD_CAUSE_BYTES = 32,
	CHILD_INPUT_BYTES = 4096, /* the most input that can be passed to a child at its start */
	CHILD_QUEUE_BYTES = 52 * 1024, /* unread input that can be queued for a listening child */
};

/* The PATH variable for programs whose configuration sets no other. */
extern const char CHILD_PATH[];
/* Whether starting a program is so slow on this system that the programs of a takeover are better
 * started in advance. */
extern const bool CHILD_IS_SLOW;

/* Identifies a child well enough to find its processes again, and never mistake others for them. */
struct child_id {
	int64_t pid;
	uint64_t started; /* distinguishes the child from a later process with the same pid */
	/* The system's name for the group of all the child's descendants. If it is empty,
	 * descendants that detach are not found. */
	char group[CHILD_GROUP_BYTES];
};

/*
 * Distinguishes the stop commands of a service from its other processes without asking the service
 * manager, which starts those commands after the service was last seen up. Run records and the
 * ledger keep the mark in the child_id that has the name of the service. All zero means that the
 * service has no stop commands, or was not seen up.
 */
struct service_mark {
	struct instant up_at;
	int64_t main_pid; /* the service's main process at `up_at`; 0 if it had none */
	/* The stop timeout of a service that only its stop command stops; 0 if killing stops it. */
	struct span stop_limit;
	bool is_stopping; /* the service manager has begun to stop the service */
};

/* Unpacks a service mark from a child_id, whose `pid` holds the process id in the low 32 bits, then
 * is_stopping, then the stop limit in milliseconds. */
static inline struct service_mark service_mark_of(const struct child_id *id)
{
	const bool is_valid = id->started < (uint64_t)INSTANT_NEVER.ns;
	const uint64_t bits = (uint64_t)id->pid;
	return (struct service_mark){.up_at = {is_valid ? (int64_t)id->started : 0},
	                             .main_pid = (uint32_t)bits,
	                             .stop_limit = span_ms((int64_t)(bits >> 33)),
	                             .is_stopping = (bits >> 32 & 1) != 0};
}

static inline void service_mark_put(struct service_mark mark, struct child_id *id)
{
	id->started = (uint64_t)mark.up_at.ns;
	id->pid = (int64_t)((uint32_t)mark.main_pid | (uint64_t)mark.is_stopping << 32 |
	                    (uint64_t)(mark.stop_limit.ns / 1000000) << 33);
}

/* Whether killing the service now would make its manager skip a stop command that it needs. */
static inline bool service_mark_awaits_stop(struct service_mark mark)
{
	return mark.stop_limit.ns > 0 && !mark.is_stopping;
}

/* Limits for a child and all its descendants together; 0 means no limit. */
struct child_limits {
	uint64_t memory; /* bytes */
	uint32_t tasks;  /* processes, and threads where the system counts them */
};

/* What keeps a child and other programs apart; see failoverd-security(7). */
struct child_bounds {
	/* Of the programs that run as a default account, only those with the same owner can
	 * inspect each other. NULL means the child's `name`. */
	const char *owner;
	/* The command that undoes the child's work, or NULL. If that command would be refused
	 * (platform_check_exposure), the child is refused too. */
	const struct command *stop;
	/* The child serves a resource that was started without these bounds. It gets none either,
	 * or it could not watch and stop that resource. */
	bool is_exempt;
};

struct child_options {
	/* The command to run. COMMAND_SELF runs this program, whatever its file holds now. */
	const struct command *command;
	/* The environment as "NAME=value" strings, NULL-terminated. Variables that the system
	 * requires are added; a name without a value takes the system's value. */
	const char *const *environment;
	/* Further variables, each given as "NAME=/path", whose values are read from those files;
	 * may be NULL. */
	const struct command *secret_files;
	const char *directory;   /* the working directory; empty means / */
	const struct user *user; /* the user to run as; NULL means the daemon's user */
	const char *name;        /* shown in the host's list of process groups */
	/* keeps output across a restart; if NULL, it is lost with this daemon */
	const char *output_path;
	const char *input;   /* the child's standard input; NULL for none */
	size_t input_length; /* at most CHILD_INPUT_BYTES */
	/* The child reads from platform_child_write instead of `input`. That input ends when this
	 * process exits. */
	bool listens;
	struct child_limits limits; /* enforced only as far as platform_child_can_limit says */
	/* The child keeps the daemon's rights; only for COMMAND_SELF without a `user`. No later
	 * worker adopts such a child, so the system kills it when this process exits. */
	bool keeps_rights;
	struct child_bounds bounds;
};

enum { CHILD_VARIABLES_MAX = 128, CHILD_SECRET_BYTES = 4096 + 2 /* line, newline and zero */ };

struct child_environment {
	const char *words[CHILD_VARIABLES_MAX + CONFIG_SECRETS_MAX + 1];
	char secrets[CONFIG_SECRETS_MAX][CONFIG_COMMAND_BYTES + CHILD_SECRET_BYTES];
};

/* Builds a child's environment, for each system's implementation. Borrows `variables`, and for each
 * "NAME=/path" of `secret_files`, which may be NULL, sets NAME to the line of that file. Blocks,
 * and fails, as platform_secret_read does. The caller wipes *made. */
enum code child_environment_make(struct child_environment *made, const char *const *variables,
                                 const struct command *secret_files, struct error *error);

struct child_end {
	bool known;       /* if false, the other fields are invalid, but `meaning` may say why */
	bool exited;      /* the child exited by itself, with `status` */
	bool was_killed;  /* the child was killed outright, by platform_child_kill or by others */
	bool never_began; /* the child provably was killed before its program ran */
	/* the system could not load or initialize one of the program's libraries */
	bool failed_to_load;
	int status;
	/* if the child did not exit, the name of what terminated it */
	char cause[CHILD_CAUSE_BYTES];
	char meaning[CHILD_CAUSE_BYTES]; /* the system's description of `cause`: "Killed" */
};

/* Callbacks for a child. All are called from the loop, never from inside a platform_child_
 * function. */
struct child_events {
	void *context; /* borrowed until platform_child_close */
	/* Reports that the program is running, if `problem` is NULL. Otherwise `problem` says why
	 * it could not start, and `ended` follows. */
	void (*began)(void *context, const char *problem);
	void (*output)(void *context, const char *bytes, size_t length);
	/* The child itself has ended; its descendants may still run. */
	void (*ended)(void *context, struct child_end end);
};

struct child;

/*
 * Creates a process that can be stopped, killed and found again together with its descendants, as
 * far as the system tracks them. It is held: the program starts at platform_child_go, and never if
 * this daemon dies first. Standard input ends after options->input; standard output and error go to
 * events.output. It inherits no open files, and only the rights of its user. The options are not
 * needed afterwards, and no copy of the input is kept.
 *
 * With options->output_path the output survives this daemon: 64 KiB are buffered for the next
 * reader, and beyond that the child blocks until there is one. Any file at that path is replaced;
 * the caller removes it once the child is gone. No other user may have access to its directory.
 *
 * If the program does not exist, some systems return an error here, and others call `began` with
 * the problem.
 *
 * Changing user, and killing another user's processes, needs RIGHT_USERS (platform.h). A child that
 * runs as the administrator has the rights that the host grants that user below this daemon.
 */
enum code platform_child_start(struct child **child, uv_loop_t *loop,
                               const struct child_options *options,
                               const struct child_events *events, struct error *error);

/* Checks whether this host can enforce these limits for children of the daemon with the process id
 * `by`; 0 means this process. */
enum code platform_child_can_limit(const struct child_limits *limits, int64_t by,
                                   struct error *error);

/* The record of a child that an earlier worker started during this boot. */
struct child_before {
	const struct child_id *id;
	const char *mark; /* as `mark` of platform_child_end; shorter than CHILD_MARK_BYTES */
	const char *output_path; /* the output path that the child was started with, or NULL */
};

/*
 * Watches an earlier worker's child as if it had been started here, without affecting it. `began`
 * is not called; buffered output is delivered. If the child has ended or its pid was reused,
 * `ended` is called from the loop, and its remaining descendants can be killed. Processes that may
 * not be the child's are never killed, and while they exist the child does not count as gone. The
 * exit status is `known` if this process is the parent, or the system reports the status to other
 * processes too.
 */
enum code platform_child_adopt(struct child **child, uv_loop_t *loop,
                               const struct child_before *before, const struct child_events *events,
                               struct error *error);
const struct child_id *platform_child_id(const struct child *child);
void platform_child_go(struct child *child);

/* Sends input to a child that listens; never blocks. Returns false if there is no reader, or the
 * input does not fit beside the unread input (at least CHILD_QUEUE_BYTES fit). The child may then
 * have received a part, and must be terminated. */
bool platform_child_write(struct child *child, const void *bytes, size_t length);

/* Returns whether `pid` is the child or, as far as they can be found, one of its descendants. */
bool platform_child_has(const struct child *child, int64_t pid);
/* Asks the child and its descendants to exit. `way` is the configured `stop_signal` (see
 * value_signal), or empty for the system's usual way. */
void platform_child_terminate(struct child *child, const char *way);
/* Sends the named signal (see value_signal) to the child alone. Returns false if the child has
 * ended, or this system has no such signal. */
bool platform_child_signal(struct child *child, const char *signal);
/* Whether a signal has suspended the process. Always false on a system without such signals. */
bool platform_process_is_stopped(int64_t pid);
/* Returns whether this system supports `way` as the name of a `stop_signal`. */
bool platform_child_knows(const char *way);
/* Returns true when the child and all its descendants that can be found are gone. */
bool platform_child_is_gone(struct child *child);
/* Kills the child and all its descendants that can be found, and returns true when none is left.
 * Killing takes a moment, and a process may start others meanwhile: call this again until it
 * returns true. */
bool platform_child_kill(struct child *child);
/* Stops delivering the child's events; the object is freed in the loop. The processes keep running,
 * except that Windows kills a child with `keeps_rights` here, and blocks for up to 200 ms until it
 * is gone. */
void platform_child_close(struct child *child); /* accepts NULL */

/*
 * Kills a child that an earlier worker started during this boot, with its descendants. `mark` is a
 * variable in the child's environment that identifies the descendants once the child is gone.
 * Blocks for at most `limit`. Returns CODE_OK if nothing is left, and *was_there says whether
 * anything was running; CODE_TIMEOUT if a process does not die; and CODE_DENIED if a process may
 * not be the child's, which is then named in the error and left alive.
 */
enum code platform_child_end(const struct child_id *id, const char *mark, struct span limit,
                             bool *was_there, struct error *error);

/* Removes the empty control groups of children that this daemon or an earlier one started more than
 * `age` ago. May block; callable from any thread. */
void platform_child_sweep(struct span age);

/* Returns whether the system confirms a record in `run_dir` that names `id`, so that the
 * directory's owner gains nothing by forging the record. The control group must be a resource's.
 * The process must be in that group, have the `mark`, belong to the directory's owner or to the
 * unprivileged `user` (which may be empty), or be gone. A NULL `mark` means that the record names a
 * worker. May block on the name service. */
bool platform_child_is_genuine(const struct child_id *id, const char *mark, const char *user,
                               const char *run_dir);

/* --- detached descendants, for a program that cannot rely on control groups */

/* Makes the descendants of all later children findable. The caller then has to reap them. */
void platform_descendants_track(void);
/* Reaps the descendants that have ended. `is_watched` says whether a pid belongs to a struct child,
 * which reaps its process itself. */
void platform_descendants_collect(bool (*is_watched)(void *context, int64_t pid), void *context);
/* Kills at least the descendants that platform_child_kill would miss. Returns true when all killed
 * processes have been reaped; call this again until then. */
bool platform_descendants_kill(void);

/* --- finding a program by its name */

/* Finds a program in the directories that only an administrator can write to. Returns false if
 * there is no such program that `user` may run; NULL is the user of this process. May block on the
 * disk; callable from any thread. */
bool platform_find_program(const struct user *user, const char *name, char path[CONFIG_PATH_BYTES]);

/* Readiness notification: a socket on which programs report that they are ready. */

enum {
	READINESS_BYTES = 4096, /* the longest readiness message; longer ones are truncated */
	READINESS_VARIABLE_BYTES = 128,
};

struct readiness_socket;

/* Receives a readiness message, which contains no zero bytes; called from the loop. `pid` is the
 * sending process, which may have ended, or 0 if unknown. The sender may wait until this
 * returns. */
typedef void (*readiness_heard)(void *context, int64_t pid, const char *text);

/* Listens for readiness messages in the directory `path`, which programs find through
 * readiness_variable. *readiness must be NULL or stopped; close it even after a failure. `context`
 * is borrowed until the socket is closed. */
enum code readiness_open(struct readiness_socket **readiness, uv_loop_t *loop, const char *path,
                         readiness_heard heard, void *context, struct error *error);
/* Returns the environment variable, "NAME=value", by which a program finds the socket. */
const char *readiness_variable(const struct readiness_socket *readiness);
/* Removes the socket's directory once the program is gone. May be called from `heard`. Accepts
 * NULL. */
void readiness_stop(struct readiness_socket *readiness);
/* Closes the socket. Unless readiness_stop was called, the next worker listens at the same path.
 * May be called from `heard`. Accepts NULL. */
void readiness_close(struct readiness_socket *readiness);
