/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The worker: the process that runs the member and the resources, under the guard. root.h shows its
 * parts.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"
#include "daemon/enforce/ledger.h"
#include "daemon/io/log.h"
#include "daemon/state/applied.h"
#include "proto/base/error.h"

struct guard_channel;

struct daemon_settings {
	const struct config *config;     /* copied */
	const struct secret_key *secret; /* copied; the caller wipes its own */
	const char *state_dir, *run_dir; /* borrowed until daemon_close */
	enum log_level log_level;
	struct shared_memory *memory; /* borrowed until daemon_close; NULL: no guard watches */
	struct guard_channel *guard;  /* owned by the daemon from now on; NULL: none watches */
	bool is_managed;              /* a service manager starts guards */
	char *const *argv;            /* how else to start one; borrowed, NULL at the end */
	struct accepted accepted;     /* the edit that this worker applies, if any */
	/* Why `config` is the applied copy, or NULL; borrowed until daemon_close. */
	const char *refusal;
};

struct daemon;

/* Does everything up to the first heartbeat. Blocks. On failure nothing is left open. */
enum code daemon_open(struct daemon **daemon, const struct daemon_settings *settings,
                      struct error *error);
/* Runs until shutdown or replacement. True: nothing was left up unintentionally. */
bool daemon_run(struct daemon *daemon);
void daemon_close(struct daemon *daemon);
