/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What both ends of the channel between guard and worker share: events that the worker inherits,
 * with their numbers in its environment.
 */
#pragma once

#include <wchar.h>
#include <windows.h>

enum guard_handle {
	GUARD_GO, /* the worker may begin; reset in answer to GUARD_REPLACE */
	/* asks the worker to stop, at once if repeated; stays set until the worker listens */
	GUARD_STOP,
	GUARD_READY,   /* the worker is ready */
	GUARD_REPLACE, /* the worker is exiting so that the installed program can take over */
	GUARD_RECHECK, /* makes the guard recheck which resources are up */
	GUARD_PROCESS, /* the guard process, which holds the jobs: see job.h */
	GUARD_PORTS,   /* the list of UDP ports that the guard holds: see kept_ports.h */
	GUARD_HANDLES
};
enum { GUARD_EVENTS = GUARD_PROCESS, GUARD_VARIABLE_UNITS = 17 * GUARD_HANDLES };

/* One of these words follows the numbers. A guard keeps its program across an upgrade, and one of
 * 0.10.0 neither adds a word nor answers GUARD_REPLACE. */
static const wchar_t GUARD_FOR_WORKER[] = L"worker", GUARD_FOR_DEPUTY[] = L"deputy";

/* Returns whether the guard has started this process with that word. */
bool guard_channel_is_for(const wchar_t *word);

/* Gets the handles that this process inherited from its guard. Returns false if no guard started
 * it. */
bool guard_channel_handles(HANDLE handles[GUARD_HANDLES]);

/* The keepers, namely the worker and its guard, hold the jobs of services (job.h). A service is
 * started by a short-lived child of the worker that runs this same program. The child inherits a
 * HANDLE of each keeper, and uses those to give them the job. When both keepers have died, the
 * system kills the service. */

enum { KEEPERS = 2, KEEPERS_VARIABLE_UNITS = 64 };

struct keepers {
	HANDLE processes[KEEPERS];                /* inheritable handles of worker and guard */
	wchar_t variable[KEEPERS_VARIABLE_UNITS]; /* "NAME=value", for the child's environment */
};

/* Opens the keepers' handles for a child of this worker; there are none if the worker has no guard.
 * Returns false on failure; see GetLastError. */
bool keepers_open(struct keepers *keepers);
void keepers_close(struct keepers *keepers); /* accepts an all-zero struct */

/* Returns the process ID of the guard among this process's keepers, or 0 if it has none. */
DWORD keepers_guard(void);

/* Call this after a keeper failed to receive a job. Returns whether the cause is that the keeper is
 * exiting or has exited. Preserves GetLastError. */
bool keeper_is_gone(HANDLE keeper);

/* Puts a running process into the named job, which is created if missing. Gives the job to the
 * keepers, or to the process itself if there are no keepers. Returns false on failure; see
 * GetLastError. */
bool keepers_join(const char *name, HANDLE process);
