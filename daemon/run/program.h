/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One program from its start until nothing is left of it and of what it started. Its output is
 * bounded. Knows neither what it is run for nor how long it may take.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

#include "daemon/platform/child.h"
#include "proto/base/error.h"

enum {
	/* What it prints beyond this is not even looked at. */
	PROGRAM_OUTPUT_BYTES = 64 * 1024,
	PROGRAM_TEXT_BYTES = ERROR_TEXT_BYTES,
};

struct program_end {
	char problem[PROGRAM_TEXT_BYTES]; /* why it could not begin; "": it did */
	struct child_end child;
	bool is_stuck; /* something of it was killed and does not go away */
};

/* Called from the loop, never from inside a program_ function. */
struct program_events {
	void *context; /* borrowed until program_close */
	void (*output)(void *context, const char *bytes, size_t length);
	/* Once, after the last output: there was more than PROGRAM_OUTPUT_BYTES. May be NULL. */
	void (*cut)(void *context);
	/* Once, and last. May close the program, and start another one. */
	void (*ended)(void *context, const struct program_end *end);
};

struct program;

/* Begins at once. The options are not needed afterwards. */
enum code program_start(struct program **program, uv_loop_t *loop,
                        const struct child_options *options, const struct program_events *events,
                        struct error *error);
/* Borrowed until program_close. */
const struct child_id *program_id(const struct program *program);
/* Answered by `ended`. False: the program has ended by itself, and that is about to be told. */
bool program_kill(struct program *program);
/* No more events; what runs is killed, as far as it can be found now. Accepts NULL. */
void program_close(struct program *program);

struct program_result {
	char *text; /* the caller's, for `size` bytes of its output; more is left out */
	size_t size, length;
	struct program_end end;
};

/* Runs it to its end in a loop of its own, so not for the daemon: blocks for at most `limit`.
 * CODE_OK: result->end says how it ended, or why it could not begin. CODE_TIMEOUT: it was killed.
 * Any other: no process could be made. */
enum code program_run(const struct child_options *options, struct span limit,
                      struct program_result *result, struct error *error);
