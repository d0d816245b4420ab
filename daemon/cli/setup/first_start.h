/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The end of `init` and `join`: start the daemon, or print how to.
 */
#pragma once

#include "daemon/main/options.h"

extern const struct cli_option name_option, address_option, start_option, no_wait_option;

#define FIRST_START_OPTIONS                                                                        \
	&name_option, &address_option, &start_option, &no_wait_option, &option_timeout, FILE_OPTIONS

/* Before anything is written. CODE_EXISTS: this host has a configuration. CODE_INVALID: --start
 * with files that the service would not read. */
enum code first_start_is_possible(const struct options *options, struct error *error);

/* Whether the configuration is for a service that can only be a witness. */
bool first_start_is_witness_only(const struct options *options);

/* With --start, runs `check`, starts the service if nothing is missing, and waits as first_quorum
 * does. Without it, prints both commands behind the words `when`. `caller` is for messages. */
enum exit_code first_start(const struct options *options, const char *caller, const char *when);
