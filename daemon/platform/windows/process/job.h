/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Job objects, which group a process with all its descendants (Microsoft, "Job Objects"). No
 * process can leave a job that is created here.
 *
 * When the last HANDLE of a job is closed, the system kills its processes and removes its name. The
 * daemon holds one HANDLE, and gives the guard another when the process begins; a new guard gets
 * its HANDLE from the daemon. So the processes survive the death of the daemon or of the guard, but
 * not of both, as nothing would stop them when the lease expires. Without a guard, the processes
 * hold the HANDLE themselves. If no job has the name, all its processes have ended.
 */
#pragma once

#include <stdint.h>
#include <windows.h>
#include <wchar.h>

#include "daemon/platform/child.h"

/* Creates an empty job with a unique name. Returns NULL on failure; see GetLastError. */
HANDLE job_make(const char *whose, const struct child_limits *limits, char name[CHILD_GROUP_BYTES]);
/* Opens the job with this name, or creates it. The name begins with "Global\", but no other user
 * can take it first if this process is an administrator. Returns NULL on failure; see
 * GetLastError. */
HANDLE job_shared(const char *name);
/* Opens an existing job. Returns NULL if the job is gone, or if it cannot be opened; in the latter
 * case *is_denied is set, and GetLastError says why. */
HANDLE job_open(const char *name, bool *is_denied);
/* Works like job_open, for a job of job_shared. */
HANDLE job_open_shared(const char *name, bool *is_denied);
/* Returns whether the job has no processes. If the query fails, returns false and GetLastError says
 * why; otherwise GetLastError is NO_ERROR. */
bool job_is_empty(HANDLE job);
bool job_has(HANDLE job, int64_t pid);
/* The exit status of the processes that job_kill kills. */
#define JOB_KILLED ((DWORD)DBG_TERMINATE_PROCESS)
/* Kills the job's processes. If terminating the job fails, kills them one by one as far as
 * possible, and returns the Windows error code. */
DWORD job_kill(HANDLE job);

enum { JOB_PROCESSES_MAX = 64 };

/* Lists the first JOB_PROCESSES_MAX processes of the job, and returns how many it listed. */
unsigned job_list(HANDLE job, int64_t pids[JOB_PROCESSES_MAX]);
/* Duplicates all job and token handles of `process` into this process. Returns false if some jobs
 * may be missing; see GetLastError. */
bool job_inherit(HANDLE process);
/* Gives `process` a handle that keeps the job open. Returns that handle, which is valid in
 * `process`, or NULL on failure. */
HANDLE job_give(HANDLE job, HANDLE process);
