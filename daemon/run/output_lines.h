/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Splits a child's output into lines for the log: bounded in length and rate, and free of terminal
 * controls. The last lines explain a failure, so beyond the rate it is the middle that is dropped.
 * Pure.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"

enum {
	LINES_LENGTH_MAX = 512, /* longer lines end in "..." */
	OUTPUT_LINE_BYTES = LINES_LENGTH_MAX + 4,
	/* A child that talks without end fills neither the log nor the loop's time. */
	LINES_PER_SECOND = 50,
	/* Of what is beyond that, the last lines are shown all the same, when the second or the
	 * child is over. */
	LINES_TAIL = 10,
};

struct output_lines {
	char text[OUTPUT_LINE_BYTES]; /* the line so far */
	size_t length;
	struct instant second; /* when the running second began */
	uint32_t shown;        /* in this second */
	uint64_t left_out;     /* since a line was last shown */
	uint64_t held_back;    /* since then, in all; the last of them are in `tail` */
	/* The line held back as n-th in place n % LINES_TAIL. */
	char tail[LINES_TAIL][OUTPUT_LINE_BYTES];
	char last[OUTPUT_LINE_BYTES]; /* the last that may say why; "": there was none */
	bool has_reason;              /* `last` does say why */
	void (*show)(void *context, const char *line, uint64_t left_out);
	/* True: the line is for the daemon, not the log. May be NULL. */
	bool (*take)(void *context, const char *line);
	void *context;
};

/* `show` gets each line, and how many were left out before it. */
void output_lines_init(struct output_lines *lines, void (*show)(void *, const char *, uint64_t),
                       void *context);
void output_lines_feed(struct output_lines *lines, const char *bytes, size_t length,
                       struct instant now);
/* The last line may lack its end. */
void output_lines_end(struct output_lines *lines, struct instant now);
