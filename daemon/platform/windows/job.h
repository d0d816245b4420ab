/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Jobs: what keeps a process and all that it starts together (Microsoft, "Job Objects"). Nothing
 * can leave one of ours.
 *
 * When the last HANDLE of a job is closed, the system kills its processes and removes its name. The
 * daemon holds one HANDLE, and gives the guard another when the process begins; a new guard gets
 * its HANDLE from the daemon. So the processes survive the death of the daemon or of the guard, but
 * not of both, as nothing would stop them when the lease expires. Without a guard, the processes
 * hold the HANDLE themselves. If no job has the name, all its processes have ended.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <windows.h>
#include <wchar.h>

#include "daemon/platform/child.h"

/* An empty job with a unique name. NULL: see GetLastError. */
HANDLE job_make(const char *whose, const struct child_limits *limits, char name[CHILD_GROUP_BYTES]);
/* That of this name, which is made if it is missing. NULL: see GetLastError. */
HANDLE job_shared(const char *name);
/* NULL: nothing is left of it; or it cannot be opened, and then *is_denied: see GetLastError. */
HANDLE job_open(const char *name, bool *is_denied);
/* False: GetLastError is NO_ERROR, or says why the job may only be thought to have processes. */
bool job_is_empty(HANDLE job);
bool job_has(HANDLE job, int64_t pid);
/* What it kills ends with this status. */
#define JOB_KILLED ((DWORD)DBG_TERMINATE_PROCESS)
/* Returns an error number of Windows if the job refused. Its processes are then killed one by one,
 * as far as they can be. */
DWORD job_kill(HANDLE job);

enum { JOB_PROCESSES_MAX = 64 };

/* The first of them; returns how many. */
unsigned job_list(HANDLE job, int64_t pids[JOB_PROCESSES_MAX]);
/* This process keeps all jobs and tokens that the other one has. False: it may lack some jobs; see
 * GetLastError. */
bool job_inherit(HANDLE process);
/* The process keeps the job from now on, by the HANDLE that is returned; NULL: it does not. */
HANDLE job_give(HANDLE job, HANDLE process);
