/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What both ends of the channel between guard and worker share: events that the worker inherits,
 * with their numbers in its environment.
 */
#pragma once

#include <wchar.h>
#include <stdbool.h>
#include <windows.h>

enum guard_handle {
	GUARD_GO,      /* the worker begins */
	GUARD_STOP,    /* it is to end in order; set until it listens; again: at once */
	GUARD_READY,   /* it works */
	GUARD_REPLACE, /* it ends for the program in the file to take over */
	GUARD_LOOK,    /* the guard looks again at what is up */
	GUARD_PROCESS, /* the guard itself, which keeps jobs: job.h */
	GUARD_PORTS,   /* the list of the UDP ports that it keeps: kept_ports.h */
	GUARD_HANDLES
};
enum { GUARD_EVENTS = GUARD_PROCESS, GUARD_VARIABLE_UNITS = 17 * GUARD_HANDLES };

/* Those of this process. False: no guard started it. */
bool guard_channel_handles(HANDLE handles[GUARD_HANDLES]);

/* The worker and its guard keep the jobs of services (job.h). A service is started by a child of
 * the worker that runs this very program and ends soon; from the worker it has a HANDLE of each of
 * the two, and by that it gives them the job. When both have died, the system kills the service. */

enum { KEEPERS = 2, KEEPERS_VARIABLE_UNITS = 64 };

struct keepers {
	HANDLE processes[KEEPERS];                /* to be inherited */
	wchar_t variable[KEEPERS_VARIABLE_UNITS]; /* "NAME=value", for the child */
};

/* For a child of this worker; there are none if no guard watches over it. False: see
 * GetLastError. */
bool keepers_open(struct keepers *keepers);
void keepers_close(struct keepers *keepers); /* accepts an all-zero struct */

/* After a keeper has not taken a job: whether that is because it is ending or has ended. Leaves the
 * last error as it is. */
bool keeper_is_gone(HANDLE keeper);

/* Puts a running process into the named job, creating that if missing, and hands the job to the
 * keepers, or to the process itself if there are none. False: see GetLastError. */
bool keepers_join(const char *name, HANDLE process);
