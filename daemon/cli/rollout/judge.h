/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Gathers the facts for edit_judge (config/edit.h) in a command.
 */
#pragma once

#include <cjson/cJSON.h>

#include "config/edit.h"
#include "daemon/main/host.h"
#include "daemon/main/options.h"

/* The configuration of this host's daemon or, unless that `runs`, the last one that was applied.
 * The caller frees it. NULL: it cannot be read. Blocks on the disk and on the daemon. */
struct config *config_in_use(const struct options *options, bool runs);
/* Loads a configuration for no member. The caller frees it. NULL: it cannot be used. */
struct config *config_of_text(const char *text, size_t length);

/* The default accounts depend on the rights of the process that runs a configuration, and a console
 * may have other rights than the daemon. So a file that is compared with what the daemon runs has
 * to be loaded by one of these functions. */

/* As host_open, except that only the daemon has to be able to read the key. */
enum exit_code host_open_for_daemon(struct host **host, const struct options *options);
/* Loads options->config for the member `self`. The caller frees it. NULL: it cannot be used. */
struct config *config_for_daemon(const struct options *options, uint8_t self);
/* The same for the result of config_of_text, which it returns or frees. Accepts NULL. */
struct config *config_as_member(struct config *config, const struct options *options, uint8_t self);

/* Judges the edit from config_in_use to `after`. `status` is that of this host's daemon; NULL: none
 * runs. Missing information is no obstacle. Blocks likewise. */
struct edit_verdict judge_edit(const struct options *options, const struct config *after,
                               const cJSON *status, unsigned objections);
