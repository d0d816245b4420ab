/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a program with a time limit and bounded output, and kills whatever it leaves behind. The
 * program has its own session and environment, and does not outlive its object. The commands of
 * resources must outlive the worker, so they use resource/task.h instead.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

#include "config/redact.h"
#include "daemon/platform/child.h"
#include "daemon/run/output_lines.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum {
	PROGRAM_OUTPUT_BYTES = 64 * 1024, /* further output is discarded */
	PROGRAM_TEXT_BYTES = ERROR_TEXT_BYTES,
};

#define PROGRAM_NO_LIMIT ((struct span){INT64_MAX})

struct program_end {
	char problem[PROGRAM_TEXT_BYTES]; /* why it could not start; "": it started */
	struct child_end child;
	struct span limit;
	bool is_late;  /* it was still running at its limit, or at program_kill */
	bool is_stuck; /* something of it was killed and does not go away */
	bool is_cut;   /* it wrote PROGRAM_OUTPUT_BYTES or more */
	/* The last line that is not blank, and the line that output_lines takes for the reason of a
	 * failure. Both are "" if events.output took the output. */
	char last_line[OUTPUT_LINE_BYTES], reason[OUTPUT_LINE_BYTES];
};

/* Called from the loop, never from inside a program_ function. Only `ended` is required, and only
 * it may close the program. */
struct program_events {
	void *context; /* borrowed until program_close */
	/* Takes the raw output, which is then not split into lines. */
	void (*output)(void *context, const char *bytes, size_t length);
	/* Each line, as output_lines passes it on. */
	void (*line)(void *context, const char *line);
	/* Once, when the output reaches PROGRAM_OUTPUT_BYTES. */
	void (*cut)(void *context);
	/* Once, and last. `end` stays valid if the program is closed. */
	void (*ended)(void *context, const struct program_end *end);
};

struct program;

/* Starts it now and kills it after `limit`. The options are not needed afterwards. */
enum code program_start(struct program **program, uv_loop_t *loop,
                        const struct child_options *options, struct span limit,
                        const struct program_events *events, struct error *error);
/* Borrowed until program_close. */
const struct child_id *program_id(const struct program *program);
/* Acts as if the limit were reached now, unless the program has ended. `ended` follows. */
void program_kill(struct program *program);
/* Stops all events, and kills what can be found of the program now. Accepts NULL. */
void program_close(struct program *program);

/* The exit status; -1 if it never started or did not exit by itself. */
int program_status(const struct program_end *end);
/* How it ended, to follow "the command ": "exited with status 3: LAST LINE". Truncates. The line is
 * redacted by what the program was given. */
void program_describe(const struct program_end *end, const struct given *given, char *text,
                      size_t size);

struct program_result {
	char *text; /* the caller's, for the first `size` bytes of output; not terminated */
	size_t size, length;
	struct program_end end;
};

/* Runs it to its end in a loop of its own. Blocks for at most `limit`, so the daemon must not call
 * it. CODE_OK: see result->end. CODE_TIMEOUT: it was killed. Other: no process could be made. */
enum code program_run(const struct child_options *options, struct span limit,
                      struct program_result *result, struct error *error);
