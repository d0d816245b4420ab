/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs two instances of a driver on this host, without a daemon: executes their verbs and a client,
 * and reads their statuses as the daemon does. All functions block.
 */
#pragma once

#include <uv.h>

#include "config/config.h"
#include "daemon/child/output_lines.h"
#include "daemon/main/options.h"
#include "daemon/platform/child.h"
#include "daemon/platform/files.h"
#include "daemon/platform/loop.h"
#include "daemon/replica/status.h"

enum { ALPHA, BETA, INSTANCES };

/* One process of the driver or the client. */
struct trial_run {
	struct child *child; /* owned */
	struct trial_run *next;
	/* For a resident driver, `has_ended` and `end` also describe the last request. */
	enum { RUN_SINGLE, RUN_ASKED, RUN_ACKNOWLEDGED, RUN_ANSWERED } stage;
	bool has_ended;
	struct child_end end;
	struct status_reader reader;
	struct output_lines lines; /* the process's output; `last` is the reason for a failure */
	const char *sought;        /* a text to search for in the output, or NULL */
	bool has_sought;
};

struct driver_trial {
	uv_loop_t loop;
	uv_timer_t tick;
	struct host_requests *requests; /* owned */
	bool is_interrupted;
	struct span limit; /* the timeout of each verb and each wait */
	struct setup setup;
	struct config_resource instances[INSTANCES];
	char addresses[INSTANCES][ADDRESS_TEXT_BYTES];
	const char *scratch;                          /* the directory of the trial; borrowed */
	char directories[INSTANCES][FILE_PATH_BYTES]; /* what %d stands for */
	uint32_t data;
	struct trial_run *runs; /* the list of unfinished or kept runs; owned */
};

/* Sets up a trial from the operands: the driver, a directory to create, and parameters. *trial must
 * be zeroed before, and must be closed even after a failure. */
enum code trial_open(struct driver_trial *trial, const struct options *options,
                     struct error *error);
/* Kills all processes of the trial that are still running. */
void trial_close(struct driver_trial *trial);

/* Starts a command with the environment of that instance's driver, which has no secret if `order`
 * has no id. Returns NULL and sets `error` on failure. */
struct trial_run *trial_start(struct driver_trial *trial, uint8_t instance,
                              const struct command *command, const struct copy_order *order,
                              const char *reason, struct error *error);
/* Starts the resident driver of an instance. trial_wait then waits until it is ready. Returns NULL
 * and sets `error` on failure. */
struct trial_run *trial_serve(struct driver_trial *trial, uint8_t instance, struct error *error);
/* Sends a request to a resident driver; trial_wait then waits for the answer. Returns `resident`,
 * or returns NULL and sets `error`. */
struct trial_run *trial_request(struct driver_trial *trial, uint8_t instance,
                                struct trial_run *resident, const struct copy_order *order,
                                const char *reason, struct error *error);
/* Kills all processes of both instances at once, and frees all runs. */
void trial_kill_all(struct driver_trial *trial);
/* Returns whether `run` ends within `limit`. If `run` is NULL, merely waits for that long. */
bool trial_wait(struct driver_trial *trial, const struct trial_run *run, struct span limit);
/* Kills the remaining processes of `run` and frees it; with `keeps`, both are deferred until
 * trial_close. Returns whether any process remained. Accepts NULL. */
bool trial_finish(struct driver_trial *trial, struct trial_run *run, bool keeps);
