/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each member's part of a push, and the check that keeps retired keys out of a new configuration.
 * Blocks on the disk.
 */
#pragma once

#include "config/config.h"
#include "daemon/main/options.h"
#include "daemon/state/versions.h"

/* Returns CODE_DENIED if the configuration text lists a retired key. Text that is not a valid
 * configuration passes. */
enum code config_keys_check(const struct options *options, const char *text, size_t length,
                            struct error *error);

/* Rolls the configuration back on this host only, and verifies the roles as `reload` does. */
enum exit_code config_rollback_here(const struct options *options);

#define RECEIVE_PRIVATE "private" /* the file is private; see file_is_private */
#define SWITCH_BACK     "back"    /* the switch undoes the previous switch, and so retires no key */

/* The prefixes of the reply lines of `internal receive` and `internal switch`; a digest follows.
 * Output of the remote login may precede a reply. */
#define ANSWER_STAGED    "staged "    /* receive has staged the file */
#define ANSWER_SWITCHED  "switched "  /* the daemon now uses the file */
#define ANSWER_INSTALLED "installed " /* the file is in place, but no daemon runs */
#define ANSWER_WAITS     "waits: "    /* followed by why another member has to switch first */
