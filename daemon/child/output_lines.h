/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Splits a child's output into lines for the log: limited in length and rate, and free of terminal
 * controls. The last lines explain a failure, so when the rate is exceeded, lines from the middle
 * are dropped. Does no I/O.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"

enum {
	LINES_LENGTH_MAX = 512, /* longer lines are truncated and end in "..." */
	OUTPUT_LINE_BYTES = LINES_LENGTH_MAX + 4,
	/* The rate limit, so that a child with endless output neither fills the log nor keeps the
	 * event loop busy. */
	LINES_PER_SECOND = 50,
	/* Of the lines beyond the rate limit, this many last lines are still shown when the second
	 * is over or the child ends. */
	LINES_TAIL = 10,
};

struct output_lines {
	char text[OUTPUT_LINE_BYTES]; /* the incomplete current line */
	size_t length;
	struct instant second; /* when the current second of the rate limit began */
	uint32_t shown;        /* the number of lines shown in the current second */
	uint64_t left_out;     /* the number of lines dropped since a line was last shown */
	uint64_t held_back; /* the number of lines held back since then; the latest are in `tail` */
	/* A ring buffer: the n-th line that was held back is at n % LINES_TAIL. */
	char tail[LINES_TAIL][OUTPUT_LINE_BYTES];
	char last[OUTPUT_LINE_BYTES]; /* the last line that may explain a failure, or "" */
	bool has_reason;              /* `last` was explicitly marked as the reason for a failure */
	void (*show)(void *context, const char *line, uint64_t left_out);
	/* Sees each line first, and returns true if the line is for the daemon instead of the log.
	 * May be NULL. */
	bool (*take)(void *context, const char *line);
	void *context;
};

/* `show` receives each line, and the number of lines that were dropped before it. */
void output_lines_init(struct output_lines *lines, void (*show)(void *, const char *, uint64_t),
                       void *context);
void output_lines_feed(struct output_lines *lines, const char *bytes, size_t length,
                       struct instant now);
/* Flushes the output at its end, including a last line without a newline. */
void output_lines_end(struct output_lines *lines, struct instant now);
