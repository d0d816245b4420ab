/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The inside of struct child, and helpers for process handles.
 */
#pragma once

#include <windows.h>

#include "daemon/platform/child.h"
#include "daemon/platform/windows/child_output.h"
#include "daemon/platform/windows/loop.h"

struct child {
	struct child_id id;
	struct child_events events;
	HANDLE job;     /* NULL: nothing is left of it */
	HANDLE process; /* NULL: it ended before it was adopted */
	HANDLE thread;  /* held until platform_child_go; else NULL */
	HANDLE guard;   /* that keeps the job; borrowed */
	HANDLE kept;    /* its HANDLE of the job; NULL: it has none */
	HANDLE input;   /* to a child that keeps reading; else NULL */
	struct watch *end;
	struct output *output; /* NULL: nothing is heard of it */
	DWORD unresumed;       /* why it was killed instead of begun, or NO_ERROR */
	DWORD unkept;          /* why it was killed as soon as it had begun, or NO_ERROR */
	bool may_go;           /* `began` follows, or was called */
	bool is_tied;          /* only this process keeps the job, so the child ends with it */
	bool has_begun;
	bool has_ended;
	bool is_closing;
};

/* With nothing open yet. NULL: out of memory. platform_child_close frees it. */
struct child *child_new(const struct child_events *events);
/* Watches for its end if `process` is set; otherwise reports the end at once. */
enum code child_watch(struct child *child, uv_loop_t *loop, struct error *error);

/* The start time of a process, as in child_id. 0: unknown. */
uint64_t child_time_of(HANDLE process);
/* Whether the process has ended; NULL has. Takes SYNCHRONIZE or the right to query it. */
bool child_has_ended(HANDLE process);
/* Opens the process with this number and start time, for `access`, for waiting and for queries.
 * NULL: see GetLastError, which is NO_ERROR if that process has ended. */
HANDLE child_find(int64_t pid, uint64_t started, DWORD access);
/* How the process ended, which has. */
struct child_end child_end_of(HANDLE process);
/* Kills what an earlier daemon started; neither blocks nor allocates. True: nothing is left.
 * *failed: why Windows does not let this process find out, or NO_ERROR. */
bool child_strike(const struct child_id *id, DWORD *failed);
