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
/* How the process ended, which has. */
struct child_end child_end_of(HANDLE process);
/* Kills what an earlier daemon started; neither blocks nor allocates. True: nothing is left.
 * *is_denied: this process may not. */
bool child_strike(const struct child_id *id, bool *is_denied);
