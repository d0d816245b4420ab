/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shutdown. The first signal asks the member to hand over or release every role. A second one, or a
 * time-out, releases by force. A third, or another time-out, gives up and reports what may still
 * run, in the log and to the other members. Nothing is reported as down unless it is.
 */
#pragma once

#include <stdbool.h>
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
struct runner;
struct standby;
struct states;

/* Called from the loop. */
struct shutdown_hooks {
	void *context; /* borrowed until shutdown_close */
	void (*begins)(void *context);
	void (*step)(void *context, const struct event *event);
	/* The role is released by force, within `limit`. */
	void (*force)(void *context, uint8_t role, struct span limit);
	/* Whether a guard would pass a terminal's interrupt on. */
	bool (*is_guarded)(void *context);
};

struct shutdown_settings {
	const struct config *config;    /* borrowed until shutdown_close, as are the next seven */
	const struct host_role *roles;  /* by index of the configuration */
	struct runner *const *runner;   /* open before the loop runs */
	struct standby *const *standby; /* likewise, if there is one */
	struct states *const *states;   /* likewise */
	struct copies *const *copies;   /* likewise */
	struct log *log;
	uv_loop_t *loop; /* stopped when it is over */
	struct shutdown_hooks hooks;
};

enum leave_stage {
	LEAVE_NOT,      /* running */
	LEAVE_ASKED,    /* handing over, releasing */
	LEAVE_FORCED,   /* forcing release */
	LEAVE_STRAYS,   /* the roles are down; the other resources stop, and notify_state runs */
	LEAVE_DONE,     /* everything is down; the last heartbeats go out */
	LEAVE_GIVEN_UP, /* something may still be up */
};

struct shutdown {
	struct shutdown_settings settings;
	enum leave_stage stage;
	bool is_requested; /* by a signal or the service manager */
	bool is_temporary; /* another worker follows, and adopts what runs everywhere */
	struct host_requests *requests; /* owned */
	struct instant asked_at, left_at;
	uv_timer_t limit;
};

/* Must be closed even after a failure. */
enum code shutdown_open(struct shutdown *shutdown, const struct shutdown_settings *settings,
                        struct error *error);
/* Acts like a first signal. */
void shutdown_now(struct shutdown *shutdown);
/* The same for a worker that has just started: it first listens for nodes that can take its
 * roles. */
void shutdown_soon(struct shutdown *shutdown);
/* EFFECT_LEFT: nothing is owned any more. */
void shutdown_done(struct shutdown *shutdown);
void shutdown_close(struct shutdown *shutdown);

/* Watches for the run directory being emptied, for instance by a cleanup script. After that no
 * command reaches the daemon, and the next incarnation would know neither its promises nor what
 * runs here. */

enum { RUN_DIRECTORY_FILES = 2 };

struct run_directory_settings {
	uv_loop_t *loop; /* borrowed until run_directory_close */
	const char *path;
	void *context;
	/* The named file is gone. Called once, from the loop. */
	void (*lost)(void *context, const char *name);
};

struct run_directory {
	struct run_directory_settings settings;
	bool is_open;
	uv_timer_t look;
	struct run_directory_file {
		char path[FILE_PATH_BYTES];
		const char *name;
		uint64_t number; /* inode; 0: it was missing from the start */
	} files[RUN_DIRECTORY_FILES];
};

/* Call after the files were created. Blocks briefly, now and for each periodic check. */
enum code run_directory_open(struct run_directory *directory,
                             const struct run_directory_settings *settings, struct error *error);
/* Accepts one that is not open. */
void run_directory_close(struct run_directory *directory);
