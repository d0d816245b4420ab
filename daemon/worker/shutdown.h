/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shutdown of the worker. The first signal asks the member to hand over or release every role. A
 * second signal, or a timeout, releases the roles by force. A third signal, or another timeout,
 * gives up and reports what may still run, in the log and to the other members. Nothing is reported
 * as down unless it is.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct config;
struct copies;
struct event;
struct host_role;
struct log;
struct member;
struct runner;
struct standby;
struct states;

/* These callbacks are called from the event loop. */
struct shutdown_hooks {
	void *context; /* borrowed until shutdown_close */
	void (*begins)(void *context);
	void (*step)(void *context, const struct event *event);
	/* Releases the role by force, within `limit`. */
	void (*force)(void *context, uint8_t role, struct span limit);
	/* Returns whether there is a guard, which forwards a terminal's interrupt to this
	 * worker. */
	bool (*is_guarded)(void *context);
};

struct shutdown_settings {
	const struct config *config; /* borrowed until shutdown_close, like all these pointers */
	const struct member *member;
	const struct host_role *roles;  /* indexed like the configuration's roles */
	struct runner *const *runner;   /* *runner is set before the event loop runs */
	struct standby *const *standby; /* *standby is set before the loop runs, or stays NULL */
	struct states *const *states;   /* *states is set before the loop runs, or stays NULL */
	struct copies *const *copies;   /* *copies is set before the loop runs, or stays NULL */
	struct log *log;
	uv_loop_t *loop; /* stopped when the shutdown is over */
	struct shutdown_hooks hooks;
};

enum leave_stage {
	LEAVE_NOT,      /* no shutdown has begun */
	LEAVE_ASKED,    /* the roles are being handed over or released */
	LEAVE_FORCED,   /* the roles are being released by force */
	LEAVE_STRAYS,   /* the roles are down; the other resources stop, and notify_state runs */
	LEAVE_DONE,     /* everything is down; the last heartbeats are being sent */
	LEAVE_GIVEN_UP, /* the shutdown gave up; resources may still be running */
};

struct shutdown {
	struct shutdown_settings settings;
	enum leave_stage stage;
	bool is_requested; /* a signal or the service manager has requested the shutdown */
	/* another worker follows, and adopts the resources that run everywhere */
	bool is_temporary;
	struct host_requests *requests; /* owned */
	struct instant asked_at, left_at;
	uv_timer_t limit;
};

/* Starts listening for shutdown requests. shutdown_close must be called even after a failure. */
enum code shutdown_open(struct shutdown *shutdown, const struct shutdown_settings *settings,
                        struct error *error);
/* Begins an orderly shutdown, as the first signal does. */
void shutdown_now(struct shutdown *shutdown);
/* Begins an orderly shutdown in a worker that has just started, after first listening for nodes
 * that can take over its roles. */
void shutdown_soon(struct shutdown *shutdown);
/* Continues the shutdown after EFFECT_LEFT, when this node no longer owns any role. */
void shutdown_done(struct shutdown *shutdown);
void shutdown_close(struct shutdown *shutdown);

/* Watches for the run directory being emptied, for instance by a cleanup script. After that no
 * command reaches the daemon, and the next worker would know neither this member's promises nor
 * what runs here. */

enum { RUN_DIRECTORY_FILES = 2 };

struct run_directory_settings {
	uv_loop_t *loop; /* borrowed until run_directory_close */
	const char *path;
	void *context;
	/* Reports that the named file is gone. Called once, from the event loop. */
	void (*lost)(void *context, const char *name);
};

struct run_directory {
	struct run_directory_settings settings;
	bool is_open;
	uv_timer_t recheck;
	struct run_directory_file {
		char path[FILE_PATH_BYTES];
		const char *name;
		/* the file's inode number; 0 if the file was missing from the start */
		uint64_t number;
	} files[RUN_DIRECTORY_FILES];
};

/* Starts watching the run directory; call it after its files were created. Blocks briefly, now and
 * for each periodic check. */
enum code run_directory_open(struct run_directory *directory,
                             const struct run_directory_settings *settings, struct error *error);
/* Stops watching. Accepts a run_directory that is not open. */
void run_directory_close(struct run_directory *directory);
