/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The status of this host's daemon as it changes. Blocks; knows nothing of what is done with it.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "proto/base/error.h"

enum {
	/* After which a connection that failed is worth another try. */
	WATCH_RETRY_MS = 200,
};

/* Calls `take`, which owns `status` from then on, for each document: one comes at least every
 * second. CODE_OK: `take` returned false, and wants no more. Else there are no more, and why. */
enum code watch_status(const char *run_dir, bool (*take)(void *context, cJSON *status),
                       void *context, struct error *error);
