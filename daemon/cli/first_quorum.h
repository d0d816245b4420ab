/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The wait of `init` and `join` for a quorum, after the daemon of this host has started.
 */
#pragma once

#include "daemon/cli/commands.h"

/* Blocks until this member has a quorum and hears all others on every path; with a quorum only
 * briefly, and never longer than --timeout or a minute. Names each port that seems closed.
 * EXIT_DONE: there is a quorum; EXIT_UNHEALTHY: there is none. `verb` is for messages. */
enum exit_code first_quorum(const struct options *options, const char *verb);
