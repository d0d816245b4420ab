/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each member's part of a push, and the check that keeps retired keys out of a new configuration.
 * Blocks on the disk.
 */
#pragma once

#include "config/config.h"
#include "daemon/main/options.h"

/* CODE_DENIED: the text lists a retired key. One that is no valid configuration passes. */
enum code config_keys_check(const struct options *options, const char *text, size_t length,
                            struct error *error);

/* The same as a rollback, on this host alone. */
enum exit_code config_rollback_here(const struct options *options);

#define RECEIVE_PRIVATE "private" /* see file_is_private */
#define SWITCH_BACK     "back"    /* the switch undoes the last one, and so retires no key */

/* The prefixes of their reply lines; a digest follows. Output of the remote login may precede
 * them. */
#define ANSWER_STAGED    "staged "    /* of receive */
#define ANSWER_SWITCHED  "switched "  /* of switch: the daemon uses it */
#define ANSWER_INSTALLED "installed " /* of switch: no daemon runs */
#define ANSWER_WAITS     "waits: "    /* of switch: why another member has to be first */
