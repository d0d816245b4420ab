/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One cluster as its witness sees it: in one sentence, and as JSON, which failoverd-witness(7)
 * documents.
 */
#pragma once

#include <cjson/cJSON.h>

#include "proto/base/clock.h"

struct cluster;

enum { VIEW_SCHEMA = 1, VIEW_REASON_BYTES = 336 };

/* The worst first. */
enum standing { STANDING_BAD, STANDING_RISK, STANDING_GOOD };
enum { STANDINGS = STANDING_GOOD + 1 };

/* "unhealthy", "degraded" or "healthy". */
const char *standing_word(enum standing standing);

/* `reason` says what is worst; "" for STANDING_GOOD. */
enum standing view_judge(const struct cluster *cluster, struct instant now,
                         char reason[VIEW_REASON_BYTES]);

/* The caller frees it. */
cJSON *view_json(const struct cluster *cluster, struct instant now);
