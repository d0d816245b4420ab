/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The order in which members must load a file that moves a resource between roles: the owner of the
 * receiving role goes first. Works on a status document; uses no socket.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stddef.h>

#include "config/config.h"
#include "config/reload.h"

enum { RELOAD_WHY_BYTES = CUT_OFF_WHY_BYTES };

/* Whether this node should wait before going from the configuration in `run_dir` to `after`, given
 * this daemon's status; if so, `why` says for what. Missing information is no obstacle: the daemons
 * prevent a second owner in any order. Blocks to read a file. */
bool reload_is_too_early(const char *run_dir, const struct config *after, const cJSON *status,
                         char why[RELOAD_WHY_BYTES]);

/* Whether no order works because each member would wait for another, as when two roles exchange
 * resources; if so, `why` says what to do. Temporarily changes after->setup.self. */
bool reload_is_circle(const char *run_dir, struct config *after, const cJSON *status,
                      char why[RELOAD_WHY_BYTES]);

/* Whether the reload would cut off a member that is heard now, or this one; change a name or vote
 * that cannot change while the cluster runs; skip a fencing; add a role that gets no majority; or
 * lose track of a stray or of a renamed resource. If so, `why` says which, and what to do. */
bool reload_cuts_off(const char *run_dir, const struct config *after, const cJSON *status,
                     char why[RELOAD_WHY_BYTES]);
