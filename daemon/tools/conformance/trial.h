/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two instances of a driver on this host, without a daemon: runs their verbs and a client of
 * theirs, and reads their statuses as the daemon does. All functions block.
 */
#pragma once

#include <uv.h>

#include "config/config.h"
#include "daemon/main/options.h"
#include "daemon/platform/child.h"
#include "daemon/platform/loop.h"
#include "daemon/replica/status.h"
#include "daemon/run/output_lines.h"

enum { ALPHA, BETA, INSTANCES };

/* One process of the driver or the client. */
struct trial_run {
	struct child *child; /* owned */
	struct trial_run *next;
	/* Of a resident driver, `has_ended` and `end` also describe its last request. */
	enum { RUN_SINGLE, RUN_ASKED, RUN_ACKNOWLEDGED, RUN_ANSWERED } stage;
	bool has_ended;
	struct child_end end;
	struct status_reader reader;
	struct output_lines lines; /* `last` is its reason for a failure */
	const char *sought;        /* a text to look for in its output; NULL: none */
	bool has_sought;
};

struct driver_trial {
	uv_loop_t loop;
	uv_timer_t tick;
	struct host_requests *requests; /* owned */
	bool is_interrupted;
	struct span limit; /* of each verb and each wait */
	struct setup setup;
	struct config_resource instances[INSTANCES];
	char addresses[INSTANCES][ADDRESS_TEXT_BYTES];
	uint32_t data;
	struct trial_run *runs; /* owned; the list of those that are unfinished or kept */
};

/* Operands: the driver, a directory to make, and parameters. *trial is all zero before, and must be
 * closed even after a failure. */
enum code trial_open(struct driver_trial *trial, const struct options *options,
                     struct error *error);
/* Kills whatever still runs. */
void trial_close(struct driver_trial *trial);

/* Starts a command with the environment of that instance's driver, which has no secret if `order`
 * has no id. NULL: see `error`. */
struct trial_run *trial_start(struct driver_trial *trial, uint8_t instance,
                              const struct command *command, const struct copy_order *order,
                              const char *reason, struct error *error);
/* Starts the resident driver of an instance. trial_wait then waits until it is ready. Returns NULL
 * and sets `error` on failure. */
struct trial_run *trial_serve(struct driver_trial *trial, uint8_t instance, struct error *error);
/* Sends a request to a resident driver, for whose answer trial_wait then waits. Returns `resident`,
 * or NULL and sets `error`. */
struct trial_run *trial_request(struct driver_trial *trial, uint8_t instance,
                                struct trial_run *resident, const struct copy_order *order,
                                const char *reason, struct error *error);
/* Kills all processes of both instances at once, and frees all runs. */
void trial_kill_all(struct driver_trial *trial);
/* Whether it has ended within `limit`. With NULL it only lets that time pass. */
bool trial_wait(struct driver_trial *trial, const struct trial_run *run, struct span limit);
/* Kills what is left of it, and frees it; with `keeps` only at trial_close. Returns whether there
 * was anything. Accepts NULL. */
bool trial_finish(struct driver_trial *trial, struct trial_run *run, bool keeps);
