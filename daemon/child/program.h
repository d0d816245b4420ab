/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a program with a timeout and limited output, and kills whatever it leaves behind. The
 * program has its own session and environment, and does not outlive its struct program. The
 * commands of resources must outlive the worker, so they use resource/task.h instead.
 */
#pragma once

#include <stddef.h>
#include <uv.h>

#include "daemon/child/mask.h"
#include "daemon/child/output_lines.h"
#include "daemon/platform/child.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum {
	PROGRAM_OUTPUT_BYTES = 64 * 1024, /* output beyond this size is discarded */
	PROGRAM_TEXT_BYTES = ERROR_TEXT_BYTES,
};

#define PROGRAM_NO_LIMIT ((struct span){INT64_MAX})

struct program_end {
	char problem[PROGRAM_TEXT_BYTES]; /* why the program could not start; "" if it started */
	struct child_end child;
	struct span limit;
	bool is_late;  /* the program was killed at its timeout, or by program_kill */
	bool is_stuck; /* one of the program's processes was killed but does not exit */
	bool is_cut;   /* the program wrote PROGRAM_OUTPUT_BYTES or more */
	/* The last line that is not blank, and the line that output_lines takes for the reason of a
	 * failure. Neither has a secret, and both are "" if events.output took the output. */
	char last_line[OUTPUT_LINE_BYTES], reason[OUTPUT_LINE_BYTES];
};

/* These callbacks are called from the event loop, never from inside a program_ function. Only
 * `ended` is required, and only `ended` may close the program. */
struct program_events {
	void *context; /* borrowed until program_close */
	/* Takes the raw output, which is then not split into lines. */
	void (*output)(void *context, const char *bytes, size_t length);
	/* Receives each line of output that output_lines passes on, without its secrets. */
	void (*line)(void *context, const char *line);
	/* Called once, when the output reaches PROGRAM_OUTPUT_BYTES. */
	void (*cut)(void *context);
	/* Reports how the program ended. Called once, as the last event. `end` stays valid if the
	 * callback closes the program. */
	void (*ended)(void *context, const struct program_end *end);
};

struct program;

/* Starts the program now, and kills it after `limit`. The options are not needed afterwards. */
enum code program_start(struct program **program, uv_loop_t *loop,
                        const struct child_options *options, struct span limit,
                        const struct program_events *events, struct error *error);
/* Returns the identity of the program's process, borrowed until program_close. */
const struct child_id *program_id(const struct program *program);
/* Kills the program as if it had timed out, unless it has already ended. `ended` follows. */
void program_kill(struct program *program);
/* Frees the program without further events, and kills all its processes that can be found now.
 * Accepts NULL. */
void program_close(struct program *program);

/* Returns the exit status, or -1 if the program never started or did not exit by itself. */
int program_status(const struct program_end *end);
/* Describes how the program ended, in words that follow "the command ": "exited with status 3: LAST
 * LINE". The text is truncated to fit. Secrets in `given` are redacted from the line. */
void program_describe(const struct program_end *end, const struct given *given, char *text,
                      size_t size);

struct program_result {
	/* the caller's buffer for the first `size` bytes of output; not NUL-terminated */
	char *text;
	size_t size, length;
	struct program_end end;
};

/* Runs the program to its end on a private event loop. Blocks for up to `limit`, so the daemon must
 * not call this. Returns CODE_OK with the outcome in result->end, CODE_TIMEOUT if the program was
 * killed, or another error if no process could be created. */
enum code program_run(const struct child_options *options, struct span limit,
                      struct program_result *result, struct error *error);
