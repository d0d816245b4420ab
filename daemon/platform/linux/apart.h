/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the programs of the common account apart from each other. Safe between fork and exec; the
 * calls need the daemon's capabilities, and so come before the change of user.
 */
#pragma once

#include <stdbool.h>

/* Changes to the primary group of the programs that belong to `owner`. failoverd's own helpers get
 * another group than the programs of the configuration. Returns false with errno on failure. */
bool apart_take_group(const char *owner, bool is_helper);

/* From now on, this process and its descendants can signal only each other. Does nothing where the
 * kernel cannot enforce that. */
void apart_limit_signals(void);
