/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The end of `init` and `join`: start the daemon, or print how to.
 */
#pragma once

#include "daemon/main/options.h"
#include "proto/wire/join.h"

extern const struct cli_option name_option, address_option, listen_option, start_option,
    no_wait_option;

#define FIRST_START_OPTIONS                                                                        \
	&name_option, &address_option, &listen_option, &start_option, &no_wait_option,             \
	    &option_timeout, FILE_OPTIONS

/* Checks the preconditions before anything is written. Returns CODE_EXISTS if this host has a
 * configuration, and CODE_INVALID for --start with files that the service would not read. */
enum code first_start_is_possible(const struct options *options, struct error *error);

/* Adds the addresses of --listen-on to `self`, which already has its public addresses. Returns
 * CODE_INVALID if the two lists do not match. */
enum code first_start_listen(const struct options *options, struct join_guest *self,
                             struct error *error);

/* Whether the configuration is for a service that can only be a witness. */
bool first_start_is_witness_only(const struct options *options);

/* With --start, runs `check`, starts the service if nothing is missing, and waits for a healthy
 * cluster. Without --start, prints the text `when` followed by both commands. `caller` is the
 * command name for messages. */
enum exit_code first_start(const struct options *options, const char *caller, const char *when);
