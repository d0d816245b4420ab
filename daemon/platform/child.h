/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Child processes that can be held, watched and killed with all their descendants, even by a later
 * worker; the search for programs; and readiness notification. Nothing here logs, and only the
 * functions that say so block.
 */
#pragma once

#include <stdbool.h>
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
	CHILD_INPUT_BYTES = 4096,      /* input that is passed at the start */
	CHILD_QUEUE_BYTES = 52 * 1024, /* input that waits for a child that keeps reading */
};

/* PATH of programs whose configuration does not say otherwise. */
extern const char CHILD_PATH[];
/* Whether a program takes so long to begin that one of a takeover is better started ahead. */
extern const bool CHILD_IS_SLOW;

/* Enough to find the processes of a child again, and never to mistake others for them. */
struct child_id {
	int64_t pid;
	uint64_t started; /* distinguishes it from a later process with the same pid */
	/* The system's name for all its descendants; "": none, so those that detach are not
	 * found. */
	char group[CHILD_GROUP_BYTES];
};

/*
 * Distinguishes the stop commands of a service from its other processes without asking its manager,
 * which starts them after the service was last seen up. Records and the ledger keep the mark in the
 * child_id that has the name of the service. All zero: it has no stop commands, or was not seen up.
 */
struct service_mark {
	struct instant up_at;
	int64_t main_pid; /* at that time; 0: it had none */
	/* The stop time-out of a service that only its stop command ends; 0: killing ends it. */
	struct span stop_limit;
	bool is_stopping; /* its manager has begun to stop it */
};

/* In a child_id, `pid` has the process in 32 bits, then is_stopping, then the limit in ms. */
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

/* Of the child and all that it starts, together; 0: no limit. */
struct child_limits {
	uint64_t memory; /* bytes */
	uint32_t tasks;  /* processes, and threads where the system counts them */
};

struct child_options {
	/* COMMAND_SELF: this program, whatever its file holds now. */
	const struct command *command;
	/* "NAME=value", NULL-terminated. Variables that the system requires are added; a name
	 * without a value takes the system's. */
	const char *const *environment;
	/* Further variables, as for child_environment_make; NULL: none. */
	const struct command *secret_files;
	const char *directory;   /* "": / */
	const struct user *user; /* NULL: as the daemon */
	const char *name;        /* shown in the host's list of process groups */
	const char *output_path; /* NULL: output is lost with this daemon */
	const char *input;       /* what it reads from standard input; NULL: nothing */
	size_t input_length;     /* at most CHILD_INPUT_BYTES */
	bool listens; /* there is no `input`; what platform_child_write gives takes its place, and
	               * ends when this process does */
	struct child_limits limits; /* as far as platform_child_can_limit */
	/* It has the rights of the daemon; only for COMMAND_SELF without a `user`. No later worker
	 * adopts such a child, so the system kills it when this process ends. */
	bool keeps_rights;
};

enum { CHILD_VARIABLES_MAX = 128, CHILD_SECRET_BYTES = 4096 + 2 /* a line, its end and a zero */ };

struct child_environment {
	const char *words[CHILD_VARIABLES_MAX + CONFIG_SECRETS_MAX + 1];
	char secrets[CONFIG_SECRETS_MAX][CONFIG_COMMAND_BYTES + CHILD_SECRET_BYTES];
};

/* For the systems: borrows `variables`, and for each "NAME=/path" of `secret_files`, which may be
 * NULL, sets NAME to the line of that file. Blocks, and fails, as platform_secret_read does. The
 * caller wipes *made. */
enum code child_environment_make(struct child_environment *made, const char *const *variables,
                                 const struct command *secret_files, struct error *error);

struct child_end {
	bool known;          /* false: the rest is invalid, except that `meaning` may say why */
	bool exited;         /* by itself, with `status` */
	bool was_killed;     /* as by platform_child_kill, also by others */
	bool never_began;    /* it is proven that it was killed before its program ran */
	bool failed_to_load; /* the system could not load or initialize a library of its program */
	int status;
	char cause[CHILD_CAUSE_BYTES];   /* otherwise, the name of what ended it */
	char meaning[CHILD_CAUSE_BYTES]; /* the system's words for that: "Killed" */
};

/* All are called from the loop, never from inside a platform_child_ function. */
struct child_events {
	void *context; /* borrowed until platform_child_close */
	/* `problem` NULL: the program runs now. Else why it could not; then `ended` follows. */
	void (*began)(void *context, const char *problem);
	void (*output)(void *context, const char *bytes, size_t length);
	/* The child itself ended; what it started may still run. */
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

/* Whether this host can keep such limits of children of the daemon `by`; 0: of this process. */
enum code platform_child_can_limit(const struct child_limits *limits, int64_t by,
                                   struct error *error);

/* The record of a child that an earlier worker started during this boot. */
struct child_before {
	const struct child_id *id;
	const char *mark;        /* as for platform_child_end, shorter than CHILD_MARK_BYTES */
	const char *output_path; /* as it was started with; NULL: none */
};

/*
 * Watches the child as if it had been started here, without affecting it. `began` is not called;
 * buffered output is delivered. If it has ended or its pid was reused, `ended` is called from the
 * loop, and what it left can be killed. Processes that may not be its own are never killed, and
 * while they exist it does not count as gone. Its end is `known` if it is our child, or the system
 * reports it to other processes too.
 */
enum code platform_child_adopt(struct child **child, uv_loop_t *loop,
                               const struct child_before *before, const struct child_events *events,
                               struct error *error);
const struct child_id *platform_child_id(const struct child *child);
void platform_child_go(struct child *child);

/* Sends input to a child that listens; never blocks. False: the input does not fit beside what is
 * unread (at least CHILD_QUEUE_BYTES do), or there is no reader. The child may then have received a
 * part, and must be ended. */
bool platform_child_write(struct child *child, const void *bytes, size_t length);

/* Whether it is the child, or a process that it started as far as that can be found. */
bool platform_child_has(const struct child *child, int64_t pid);
/* Asks the child and what it started to end, in the way that has this name in the configuration
 * (`stop_signal`, see value_signal); "": as is usual. */
void platform_child_terminate(struct child *child, const char *way);
/* Sends the child alone the signal of that name (value_signal). False: it has ended, or this system
 * has no such signal. */
bool platform_child_signal(struct child *child, const char *signal);
/* Whether a signal has suspended the process. Always false on a system without such signals. */
bool platform_process_is_stopped(int64_t pid);
/* Whether this system has a way of that name. */
bool platform_child_knows(const char *way);
/* True when the child and everything that can be found of it are gone. */
bool platform_child_is_gone(struct child *child);
/* Kills the child and everything that can be found of it; true when nothing is left. Killing takes
 * a moment, and what is killed may start more: call again until true. */
bool platform_child_kill(struct child *child);
/* No more events; the object is freed in the loop. The processes stay as they are. Only
 * Windows kills a child with `keeps_rights` here, and blocks for up to 200 ms until it ends. */
void platform_child_close(struct child *child); /* accepts NULL */

/*
 * Kills what an earlier worker started during this boot. `mark` is a word of the child's
 * environment that identifies its descendants once it is gone. Blocks for at most `limit`. CODE_OK:
 * nothing is left, and *was_there says whether anything was. CODE_TIMEOUT: something does not die.
 * CODE_DENIED: a process may not be the child's; it is named and left alive.
 */
enum code platform_child_end(const struct child_id *id, const char *mark, struct span limit,
                             bool *was_there, struct error *error);

/* Removes the control groups of children that were started more than `age` ago, by this daemon or
 * an earlier one, and of which nothing runs. May block; callable from any thread. */
void platform_child_sweep(struct span age);

/* Whether a record in `run_dir` that names `id` is borne out by the system, so that the owner of
 * that directory gains nothing by forging it: the control group is one of a resource, and the
 * process is in it, has the `mark`, belongs to that owner or to the unprivileged `user` ("": none),
 * or is gone. `mark` NULL: a worker. May block on the name service. */
bool platform_child_is_genuine(const struct child_id *id, const char *mark, const char *user,
                               const char *run_dir);

/* Descendants that have detached, for a program that cannot rely on control groups. */

/* Makes the descendants of all later children findable. The caller then has to collect them. */
void platform_descendants_track(void);
/* Collects the descendants that have ended. `is_watched` says whether a pid belongs to a struct
 * child, which collects its process itself. */
void platform_descendants_collect(bool (*is_watched)(void *context, int64_t pid), void *context);
/* Kills at least the descendants that platform_child_kill would miss. Returns true when all that it
 * kills have been collected; call it again until then. */
bool platform_descendants_kill(void);

/* Finding a program by its name. */

/* Searches only where none but an administrator can write. False: there is none that `user` may
 * run; NULL is the user of this process. May block on the disk; callable from any thread. */
bool platform_find_program(const struct user *user, const char *name, char path[CONFIG_PATH_BYTES]);

/* Readiness notification: a socket on which programs report that they are ready. */

enum {
	READINESS_BYTES = 4096, /* of a message; a longer one is cut */
	READINESS_VARIABLE_BYTES = 128,
};

struct readiness_socket;

/* From the loop, with a text without zeros. `pid`: of the process that sent it, which may have
 * ended; 0: not known. Its sender may wait until this returns. */
typedef void (*readiness_heard)(void *context, int64_t pid, const char *text);

/* Listens in the directory `path`, for those who know the variable. *readiness is NULL, or was
 * stopped; close it even after a failure. `context` is borrowed until closed. */
enum code readiness_open(struct readiness_socket **readiness, uv_loop_t *loop, const char *path,
                         readiness_heard heard, void *context, struct error *error);
/* The variable by which a program finds the place: "NAME=value". */
const char *readiness_variable(const struct readiness_socket *readiness);
/* The program is gone: removes the directory. Also from `heard`. Accepts NULL. */
void readiness_stop(struct readiness_socket *readiness);
/* Unless it was stopped, the next worker listens at the same place. Else as above. */
void readiness_close(struct readiness_socket *readiness);
