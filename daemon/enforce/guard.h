/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The guard: the parent of the worker. It starts the worker again when it dies or hangs, and brings
 * down what a role has up here when the role's lease is over, whatever the worker does. It knows
 * lease ends and what is up (ledger.h), and no votes, sockets, configuration or loop. After
 * guard_run has begun it allocates nothing.
 */
#pragma once

#include "daemon/enforce/ledger.h"
#include "daemon/platform/guard_host.h"
#include "proto/base/error.h"

/* The loop of a worker that works turns with every heartbeat, at the least once a second. Longer
 * than a host is likely to stall, for its death costs more than waiting: by then the guard has long
 * ended every lease that ran out. */
enum { GUARD_HANG_LIMIT_S = 10 };

struct guard_settings {
	const char *run_dir;
	const char *state_dir; /* where a reboot is explained */
	char *const *argv; /* of the worker, and of the program that takes over; NULL at the end */
	char *const *reload_argv; /* what is run if the host asks for a reload; NULL: nothing */
};

/* Runs until the worker ended because it was asked to, or never worked; the result is its exit
 * status. CODE_OK unless the guard itself could not begin. */
enum code guard_run(const struct guard_settings *settings, int *status, struct error *error);

/* For a program that refuses to run: shuts down a worker without a guard in `run_dir`, blocks
 * until it has ended, and brings down what is left, which would outlive its lease. Nothing happens
 * while another guard lives. True: the caller has the lock now, and has to stop the scripts. */
bool guard_release(const char *run_dir);
