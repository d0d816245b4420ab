/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What `failoverd check --all` compares between members: what only this member knows of itself. The
 * names of its fields are in failoverd-status(5).
 */
#pragma once

#include <cjson/cJSON.h>

#include "config/config.h"
#include "proto/base/clock.h"

struct status_sources;

/* The caller frees them. */
cJSON *facts_json(const struct status_sources *from, struct instant now);
/* {"lines": [...]}: the configuration in use, without secrets. */
cJSON *facts_config(const struct config *config);
