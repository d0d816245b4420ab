/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The hook of a role: the command of `notify`, where `notify_wait` has the role wait for it. Knows
 * neither when nor how it runs.
 */
#pragma once

#include "config/rules.h"

/* That of the role, else that of the cluster; it has no words if neither is set. */
const struct command *hook_command(const struct config *config, uint8_t role);
/* How long one run may take. 0: the role has no hook. */
struct span hook_limit(const struct config *config, uint8_t role);

/* Of a role, for the table of rules.c. */
bool hook_is_missing(const struct subject *on, struct evidence *evidence);
