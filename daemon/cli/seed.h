/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands that declare one copy of replicated data to be the data.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/cli/base/options.h"

/* The default of --timeout for a command that waits for a driver, or for a copy to catch up. */
enum { COPY_TIMEOUT_MS = 10 * 60 * 1000 };

/* Waits until the role is up and enough of its copies are in sync, and prints how they get on.
 * `node`, unless NULL, has to follow the primary by then, too. */
enum exit_code copies_await(const struct options *options, const char *role, const char *node);
