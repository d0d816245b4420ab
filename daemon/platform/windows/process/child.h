/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The definition of struct child, and helpers for process handles.
 */
#pragma once

#include <windows.h>

#include "daemon/platform/child.h"
#include "daemon/platform/windows/loop.h"
#include "daemon/platform/windows/process/child_output.h"

struct child {
	struct child_id id;
	struct child_events events;
	HANDLE job;     /* NULL if the child's job no longer exists */
	HANDLE process; /* NULL if the process ended before it was adopted */
	HANDLE thread;  /* the main thread, suspended until platform_child_go; then NULL */
	HANDLE guard;   /* the guard process that keeps the job open; borrowed */
	HANDLE kept;    /* the job's handle inside the guard process; NULL if the guard has none */
	HANDLE input; /* the pipe to the standard input of a child that keeps reading; else NULL */
	struct watch *end;
	struct output *output; /* NULL if the child's output is not read */
	DWORD unresumed;       /* why the child could not be resumed and was killed, or NO_ERROR */
	/* why the guard did not get the job, so that the child was killed; or NO_ERROR */
	DWORD unkept;
	bool may_go;  /* the `began` callback is due, or has been called */
	bool is_tied; /* only this process holds the job, so the child dies with this process */
	bool has_begun;
	bool has_ended;
	bool is_closing;
};

/* Allocates a child with no handles open; platform_child_close frees it. Returns NULL if out of
 * memory. */
struct child *child_new(const struct child_events *events);
/* Watches for the child's exit if `child->process` is set; otherwise reports the exit at once. */
enum code child_watch(struct child *child, uv_loop_t *loop, struct error *error);

/* Returns the start time of a process, as stored in child_id, or 0 if it is unknown. */
uint64_t child_time_of(HANDLE process);
/* Returns whether the process has ended; true for NULL. The handle needs SYNCHRONIZE or query
 * access. */
bool child_has_ended(HANDLE process);
/* Opens the process with this ID and start time, for `access`, for waiting and for queries. Returns
 * NULL on failure; GetLastError is then NO_ERROR if the process has ended. */
HANDLE child_find(int64_t pid, uint64_t started, DWORD access);
/* Returns how a process ended. The process must have ended already. */
struct child_end child_end_of(HANDLE process);
/* Kills a child that an earlier daemon started, without blocking or allocating. Returns true if
 * none of its processes is left. Sets *failed to the Windows error that prevented the check, or to
 * NO_ERROR. */
bool child_try_kill(const struct child_id *id, DWORD *failed);
