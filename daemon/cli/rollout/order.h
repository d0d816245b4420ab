/* SPDX-License-Identifier: Apache-2.0 */
/*
 * In which order the members take over a file that moves a resource from one role to another: the
 * owner of the role that gets it has to be first. Knows no sockets; what the running cluster looks
 * like is handed in.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stddef.h>

#include "config/config.h"
#include "config/cut_off.h"

enum { RELOAD_WHY_BYTES = CUT_OFF_WHY_BYTES };

/* Whether this node should wait, going from what its daemon left in `run_dir` to `after` while the
 * cluster is as the status document of this host's daemon says; then `why` is a sentence that says
 * for what. Not knowing hinders nothing: the daemons see to it that nothing runs twice, in any
 * order. Blocks for reading a file. */
bool reload_is_too_early(const char *run_dir, const struct config *after, const cJSON *status,
                         char why[RELOAD_WHY_BYTES]);

/* Whether the members could take the file over in no order, because each would have to wait for
 * another, as where two roles exchange resources; then `why` says how to get out of that. Changes
 * after->setup.self meanwhile. */
bool reload_is_circle(const char *run_dir, struct config *after, const cJSON *status,
                      char why[RELOAD_WHY_BYTES]);

/* Whether a member that the daemon here hears now would not be heard any more between the reloads
 * of the two, or this one by nobody, or whether a name or a vote changes that cannot while the
 * cluster runs, or a stray that runs here would no longer be found; then `why` says which, and what
 * to do. */
bool reload_cuts_off(const char *run_dir, const struct config *after, const cJSON *status,
                     char why[RELOAD_WHY_BYTES]);
