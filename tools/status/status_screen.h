/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `status --watch` at a terminal: a screen that follows the cluster, with a few keys. Leaves the
 * terminal as it was.
 */
#pragma once

#include "daemon/main/options.h"
#include "tools/status_types.h"

/* Returns whether the terminal is interactive and supports the full-screen view. */
bool status_screen_is_possible(void);
/* Shows the screen until `q` or a signal. Returns the last status, which the caller frees, or NULL
 * if none arrived. */
struct status *status_screen_run(const struct options *options);
