/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Gathers the facts for edit_judge (config/edit.h) in a command.
 */
#pragma once

#include "config/edit.h"
#include "daemon/base/buffer.h"
#include "daemon/main/host.h"
#include "daemon/main/options.h"
#include "tools/status_types.h"

/* Loads the configuration that this host's daemon uses or, if `runs` is false, the last one that
 * was applied. The caller frees the result, which is NULL if it cannot be read. Blocks on the disk
 * and on the daemon. */
struct config *config_in_use(const struct options *options, bool runs);
/* Loads a configuration without selecting a member as this host. The caller frees the result, which
 * is NULL if the text is not usable. */
struct config *config_of_text(const char *text, size_t length);

/* The default accounts depend on the privileges of the process that runs a configuration, and a
 * console may have different privileges from the daemon. So a file that is compared with the
 * daemon's configuration must be loaded by one of the following functions. */

/* Opens the host like host_open, except that only the daemon needs to be able to read the key. */
enum exit_code host_open_for_daemon(struct host **host, const struct options *options);
/* Loads options->config for the member `self`. The caller frees the result, which is NULL if the
 * file is not usable. */
struct config *config_for_daemon(const struct options *options, uint8_t self);
/* Adapts a loaded configuration to the member `self`, as the daemon would load it. Returns the
 * configuration, or frees it and returns NULL on failure. Accepts NULL. */
struct config *config_as_member(struct config *config, const struct options *options, uint8_t self);

/* Judges the edit from config_in_use to `after`. `status` comes from this host's daemon, and is
 * NULL if none runs. Missing information does not block the edit. Blocks on the disk and on the
 * daemon. Returns the first objection. If a daemon runs, each further objection is added as a line
 * to `others`, which may be NULL. */
struct edit_verdict judge_edit(const struct options *options, const struct config *after,
                               const struct status *status, unsigned objections,
                               struct buffer *others);
