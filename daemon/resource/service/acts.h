/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is done with a service of the host's own manager: one act each, in a process of its own. So
 * a manager that hangs holds up nobody else, and an order that did not begin is taken back when the
 * process is killed. Each says in one line of standard output what went wrong. Knows no role; how
 * long an act may take is up to the caller, except as said. Run by the daemon, acts also
 * report the unit's own time-outs to it (report.h).
 */
#pragma once

#include "proto/base/clock.h"

/* As exit codes; the same numbers as in the LSB where it has them. */
enum service_result {
	SERVICE_IS_FINE = 0,       /* done; it is up */
	SERVICE_IS_NOT = 1,        /* not done; it is on its way up or down, or some of it runs */
	SERVICE_IS_DOWN = 3,       /* nothing of it runs */
	SERVICE_CANNOT_RELOAD = 3, /* of service_reload only */
	SERVICE_IS_UNKNOWN = 4,    /* the manager does not tell */
	/* Its stop command failed or was killed, and its manager will not run it again. */
	SERVICE_MAY_RUN = 5,
};

/* How long service_confirm waits. */
enum { SERVICE_CONFIRM_S = 30 };

/* Returns when it is up, or not on its way there any more. */
enum service_result service_start(const char *name);
/* The same, once an empty line has come on standard input. After anything else, or at the end of
 * the input, it orders nothing. */
enum service_result service_await(const char *name);
/* Returns when nothing of it runs: also what its manager leaves alone has to end. */
enum service_result service_stop(const char *name);
/* Returns when it has reread its files, or has failed to. */
enum service_result service_reload(const char *name);
/* After SERVICE_MAY_RUN: waits for the service to be started by hand, and stops it. SERVICE_MAY_RUN
 * again unless that stop succeeds. */
enum service_result service_confirm(const char *name);
/* Has the manager forget a failed stop; then like service_stop. */
enum service_result service_clear(const char *name);
enum service_result service_status(const char *name);
/* Whether this host has it. SERVICE_IS_DOWN: it is missing or masked, or service_start would
 * refuse it because of its name or its dependencies: see managed.h. */
enum service_result service_find(const char *name);
/*
 * Returns as soon as it has failed; else SERVICE_IS_FINE after half a minute, to be called again.
 * Where starting a program is slow (child.h), it prints an empty line instead and keeps watching.
 * If somebody stops or restarts it, that is no failure as long as it is up again within `grace`.
 */
enum service_result service_watch(const char *name, struct span grace);
