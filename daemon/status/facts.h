/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The facts that each member reports about itself for `failoverd check --all`. The fields are
 * documented in failoverd-status(5).
 */
#pragma once

#include <cjson/cJSON.h>

#include "config/config.h"
#include "proto/base/clock.h"

struct status_sources;

/* Builds this member's facts. The caller frees the result. */
cJSON *facts_json(const struct status_sources *from, struct instant now);
/* Returns the configuration in use, without private values, as {"lines": [...]}. */
cJSON *facts_config(const struct config *config);
