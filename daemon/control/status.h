/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Everything a member knows, as JSON of schema 1, which failoverd-status(5) documents. Reads, never
 * changes.
 */
#pragma once

#include <cjson/cJSON.h>

#include "proto/base/clock.h"

struct status_sources;

enum { STATUS_SCHEMA = 1 };

/* The caller frees it; NULL without memory. */
cJSON *status_json(const struct status_sources *from, struct instant now);

/* What a request names as its "document" to get status_sources.is_overview. */
#define STATUS_OVERVIEW "overview"
