/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Gathers the facts for edit_judge (config/edit.h) in a command.
 */
#pragma once

#include <cjson/cJSON.h>

#include "config/edit.h"
#include "daemon/main/options.h"

/* The configuration of this host's daemon or, unless that `runs`, the last one that was applied.
 * The caller frees it. NULL: it cannot be read. Blocks on the disk and on the daemon. */
struct config *config_in_use(const struct options *options, bool runs);
/* Loads a configuration for no member. The caller frees it. NULL: it cannot be used. */
struct config *config_of_text(const char *text, size_t length);

/* Judges the edit from config_in_use to `after`. `status` is that of this host's daemon; NULL: none
 * runs. Missing information is no obstacle. Blocks likewise. */
struct edit_verdict judge_edit(const struct options *options, const struct config *after,
                               const cJSON *status, unsigned objections);
