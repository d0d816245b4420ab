/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands that the local console runs, and their output as lines of JSON. Only a dry run is
 * ever ended: half a move or half a new role is worse than either a whole one or none.
 */
#pragma once

#include <microhttpd.h>
#include <uv.h>

#include "daemon/main/options.h"
#include "daemon/tools/web/words.h"

enum { JOBS_MAX = 8 };

struct jobs;

/* It lives as long as the process, and borrows `loop` and `options`, whose paths the commands get.
 * CODE_NOT_FOUND: failoverd is not beside this program. */
enum code jobs_open(struct jobs **jobs, uv_loop_t *loop, const struct options *options,
                    struct error *error);
/* Has the loop start a command, and returns the response that streams its output. NULL: too many
 * are under way. From any thread. */
struct MHD_Response *jobs_start(struct jobs *jobs, const struct words *words,
                                struct MHD_Connection *connection);
/* Has the loop end the dry runs that are under way. From any thread. */
void jobs_abandon_dry_runs(struct jobs *jobs);
/* Whether a command runs, or its output is still being sent. From any thread. */
bool jobs_are_busy(struct jobs *jobs);
/* Says on standard error which commands the console waits for. From the loop. */
void jobs_report(struct jobs *jobs);
