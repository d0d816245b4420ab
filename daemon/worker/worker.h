/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The worker: the process that runs the member and the resources, under the guard. root.h shows its
 * parts.
 */
#pragma once

#include "config/config.h"
#include "daemon/enforce/ledger.h"
#include "daemon/io/log.h"
#include "daemon/state/applied.h"
#include "proto/base/error.h"

struct guard_channel;

struct daemon_settings {
	const struct config *config;     /* copied by daemon_open */
	const struct secret_key *secret; /* copied; the caller wipes its own copy */
	const char *state_dir, *run_dir; /* borrowed until daemon_close */
	enum log_level log_level;
	struct shared_memory *memory; /* borrowed until daemon_close; NULL if there is no guard */
	struct guard_channel *guard;  /* the daemon takes ownership; NULL if there is no guard */
	bool is_managed;              /* a service manager starts a new guard when needed */
	/* the command that starts a new guard otherwise; borrowed, NULL-terminated */
	char *const *argv;
	struct accepted accepted; /* the configuration edit that this worker applies, if any */
	/* Why the edited file was refused, so that `config` is the last applied configuration; NULL
	 * if it was not refused. Borrowed until daemon_close. */
	const char *refusal;
};

struct daemon;

/* Starts the worker, up to just before the first heartbeat. Blocks. On failure nothing is left
 * open. */
enum code daemon_open(struct daemon **daemon, const struct daemon_settings *settings,
                      struct error *error);
/* Runs the worker until it is shut down or replaced. Returns true if no resource was left running
 * unintentionally. */
bool daemon_run(struct daemon *daemon);
void daemon_close(struct daemon *daemon);
