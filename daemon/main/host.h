/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads the secret key and the configuration of this host, and prints every finding.
 */
#pragma once

#include "config/load.h"
#include "daemon/main/options.h"
#include "proto/wire/auth.h"

struct host {
	struct config config;
	struct findings findings;
	struct error key_error, config_error; /* why a file was not read; CODE_OK: it was */
	struct public_key public;
	struct secret_key *secret; /* owned, in locked memory; NULL: not read */
};

/* Starts libsodium, reads both files, prints findings and failures to stderr. EXIT_DONE: all of
 * *host is set; EXIT_CONFIG: not so, and `config` must not be used. Call host_close in either case.
 */
enum exit_code host_open(struct host **host, const struct options *options);
/* The same with the key alone. */
enum exit_code host_open_key(struct host **host, const struct options *options);
/* The same with the configuration alone, on any machine. It does not matter who may change the
 * file, so nothing that it names may be run. */
enum exit_code host_open_config(struct host **host, const struct options *options);
void host_close(struct host *host); /* wipes the secret; accepts NULL */
