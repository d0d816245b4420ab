/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd reload` as a step of other commands. Both functions block on the daemon.
 */
#pragma once

#include "daemon/main/options.h"
#include "daemon/state/versions.h"

/* Reloads the daemon, without verifying the roles. Prints the changes, or why the reload is
 * refused. `objections` has the EDIT_ bits of the objections to test for. `why_back` tells the
 * journal why the daemon returns to the previous configuration; otherwise it is nullptr. */
enum exit_code reload_run(const struct options *options, unsigned objections, const char *why_back);
/* Whether the daemon reports a refused file, which it does until the next reload. */
bool reload_was_refused(const struct options *options);

/* Undoes the key retirements of the configuration `undone`, which may be NULL, after a return to
 * `version`. Prints a warning on failure. */
void config_keys_undo(const struct options *options, const struct config *undone,
                      const struct version *version);
