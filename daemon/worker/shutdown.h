/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How the daemon ends: a first signal asks the member to hand over or release every role; a second
 * one, or too long a wait, releases by force; a third, or a release that does not end, gives up and
 * says what may still run, in the log and to the others. It never says that something is down which
 * may not be.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct config;
struct event;
struct host_role;
struct log;
struct runner;
struct standby;

/* Called from the loop. */
struct shutdown_hooks {
	void *context; /* borrowed until shutdown_close */
	void (*step)(void *context, const struct event *event);
	/* The role is released by force, within `limit`. */
	void (*force)(void *context, uint8_t role, struct span limit);
	/* Whether a guard would pass a terminal's interrupt on. */
	bool (*is_guarded)(void *context);
};

struct shutdown_settings {
	const struct config *config;    /* borrowed until shutdown_close, as are the next five */
	const struct host_role *roles;  /* by index of the configuration */
	struct runner *const *runner;   /* open before the loop runs */
	struct standby *const *standby; /* likewise, if there is one */
	struct log *log;
	uv_loop_t *loop; /* stopped when it is over */
	struct shutdown_hooks hooks;
};

enum leave_stage {
	LEAVE_NOT,      /* running */
	LEAVE_ASKED,    /* handing over, releasing */
	LEAVE_FORCED,   /* forcing release */
	LEAVE_STRAYS,   /* the roles are down; each stray gets one stop */
	LEAVE_DONE,     /* everything is down; the last heartbeats go out */
	LEAVE_GIVEN_UP, /* something may still be up */
};

struct shutdown {
	struct shutdown_settings settings;
	enum leave_stage stage;
	struct host_requests *requests; /* owned */
	struct instant asked_at, left_at;
	uv_timer_t limit;
};

/* To be closed also after a failure. */
enum code shutdown_open(struct shutdown *leave, const struct shutdown_settings *settings,
                        struct error *error);
/* As if asked to end. */
void shutdown_now(struct shutdown *leave);
/* The same for a daemon that has just started: first it hears who could take its roles. */
void shutdown_soon(struct shutdown *leave);
/* EFFECT_LEFT: nothing is owned any more. */
void shutdown_done(struct shutdown *leave);
void shutdown_close(struct shutdown *leave);

/* --- run_directory:
 * Whether what this daemon left in its run directory is still there. Somebody may empty it: a
 * script that cleans up, or one who took it for rubbish. Without it no command reaches the daemon,
 * and a next incarnation would know neither what it promised nor what runs here. Knows nothing of
 * roles, and mends nothing.
 */

enum { RUN_DIRECTORY_FILES = 2 };

struct run_directory_settings {
	uv_loop_t *loop; /* borrowed until run_directory_close */
	const char *path;
	void *context;
	/* The file of this name is not there any more. Called once, from the loop. */
	void (*lost)(void *context, const char *name);
};

struct run_directory {
	struct run_directory_settings settings;
	bool is_open;
	uv_timer_t look;
	struct run_directory_file {
		char path[FILE_PATH_BYTES];
		const char *name;
		uint64_t number; /* of the file itself; 0: it was not there at the beginning */
	} files[RUN_DIRECTORY_FILES];
};

/* After all of them were made. Blocks for looking at them, then and once in a while. */
enum code run_directory_open(struct run_directory *directory,
                             const struct run_directory_settings *settings, struct error *error);
/* Accepts one that is not open; its handle ends with the loop's next turn. */
void run_directory_close(struct run_directory *directory);
