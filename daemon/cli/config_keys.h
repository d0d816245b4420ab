/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps retired keys (daemon/known_keys.h) out of a configuration that is about to replace the one
 * in use on this host. Blocks on the disk.
 */
#pragma once

#include "config/config.h"
#include "daemon/cli/options.h"

/* The configuration of the daemon, or that of the file if none runs; the caller frees it. NULL:
 * neither can be read. */
struct config *config_keys_in_use(const struct options *options);

/* CODE_DENIED: the text lists a retired key. One that is no valid configuration passes. */
enum code config_keys_check(const struct options *options, const char *text, size_t length,
                            struct error *error);

/* After a return from `undone`, which may be NULL, to the file that is in place now. Prints a
 * warning if it fails. */
void config_keys_undo(const struct options *options, const struct config *undone);
