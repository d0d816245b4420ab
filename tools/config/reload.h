/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd reload` as a step of other commands. Both functions block on the daemon.
 */
#pragma once

#include "daemon/main/options.h"

/* Reloads the daemon, without verifying the roles. Prints the changes, or why the reload is
refused.
 * `objections` has the EDIT_ bits of the objections to test for. */
enum exit_code reload_run(const struct options *options, unsigned objections);
/* Whether the daemon reports a refused file, which it does until the next reload. */
bool reload_was_refused(const struct options *options);
