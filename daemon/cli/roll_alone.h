/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One `failoverd roll` at a time in the cluster, without a member that decides. Each first takes
 * the lock of its host, which the daemon there tells every member that asks, and then asks all: of
 * two that begin at the same time, at least one finds the other. The lock ends with its process,
 * and with its host. Knows nothing of what a roll does.
 */
#pragma once

#include <stdbool.h>

#include "daemon/cli/options.h"

enum { ROLL_PATIENCE_MS = 20000 };

/* Returns true if no roll runs on another host; otherwise prints a message on stderr. The caller
 * holds the lock. `absent` names a member that need not answer, or is ""; nor need those of
 * --without. Set `has_begun` if this roll has already worked on a member: it then does not give way
 * to a new roll.
 * Blocks for a second or two, and for up to ROLL_PATIENCE_MS if another roll runs. */
bool roll_is_alone(const struct options *options, const char *absent, bool has_begun);
