/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `status --watch` at a terminal: a screen that follows the cluster, with a few keys. Leaves the
 * terminal as it was.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "daemon/main/options.h"

/* Whether the terminal is interactive and supports it. */
bool status_screen_is_possible(void);
/* Until `q` or a signal. Returns the last status, which the caller frees; NULL: there was none. */
cJSON *status_screen_run(const struct options *options);
