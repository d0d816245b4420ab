/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands that the local console runs, and their output as lines of JSON. Only a dry run is
 * ever killed: half a move or half a new role is worse than either a whole one or none.
 */
#pragma once

#include <microhttpd.h>
#include <uv.h>

#include "daemon/main/options.h"
#include "tools/web/words.h"

enum { JOBS_MAX = 8 };

struct jobs;

/* Creates the job table, which lives as long as the process. Borrows `loop` and `options`, whose
 * paths are passed to the commands. Returns CODE_NOT_FOUND if failoverd is not in this program's
 * directory. */
enum code jobs_open(struct jobs **jobs, uv_loop_t *loop, const struct options *options,
                    struct error *error);
/* Has the loop start a command, and returns the response that streams its output, or NULL if too
 * many commands are running. May be called from any thread. */
struct MHD_Response *jobs_start(struct jobs *jobs, const struct words *words,
                                struct MHD_Connection *connection);
/* Has the loop kill the dry runs that are in progress. May be called from any thread. */
void jobs_abandon_dry_runs(struct jobs *jobs);
/* Returns whether a command is running, or its output is still being sent. May be called from any
 * thread. */
bool jobs_are_busy(struct jobs *jobs);
/* Prints on standard error which commands the console is waiting for. Call it from the loop's
 * thread. */
void jobs_report(struct jobs *jobs);
