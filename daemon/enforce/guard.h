/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The guard, the parent process of the worker. It restarts a worker that dies or hangs, and brings
 * a role down when its lease expires, whatever the worker does. Its only input is the ledger
 * (ledger.h), which it checks against the permits (permits.h): it has no votes, sockets,
 * configuration or event loop. It allocates nothing after startup.
 */
#pragma once

#include "daemon/enforce/ledger.h"
#include "daemon/platform/guard_host.h"
#include "proto/base/error.h"

/* The guard kills a worker whose loop has not run for this long. A healthy worker's loop runs with
 * every heartbeat, at least once a second. The limit exceeds any likely stall of the host, because
 * killing costs more than waiting: expired leases are enforced in the meantime. */
enum { GUARD_HANG_LIMIT_S = 10 };

struct guard_settings {
	const char *run_dir;
	const char *state_dir; /* where the reason for a reboot is saved */
	char *const *argv;     /* NULL-terminated arguments of the worker, and of the next guard */
	/* the command to run if the host asks for a reload; may be NULL */
	char *const *reload_argv;
};

/* Runs the guard until the worker exits on request, or exits without ever having been ready.
 * *status is the worker's exit status. Fails only if the guard itself cannot start. */
enum code guard_run(const struct guard_settings *settings, int *status, struct error *error);

/* Cleans up for a program that refuses to start: shuts down an unguarded worker in `run_dir`,
 * blocks until it has exited, and brings down what would otherwise outlive its lease. Does nothing
 * while another guard runs. Returns true if the caller now holds the lock and must stop the
 * scripts. */
bool guard_release(const char *run_dir);
