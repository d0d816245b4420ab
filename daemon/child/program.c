/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a program. Once the child has ended or is late, everything it started is killed repeatedly
 * until nothing is left; only then is its end reported.
 */
#include "daemon/child/program.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/print.h"
#include "config/text.h"
#include "daemon/base/timer.h"

/* A process that survives this many kills is stuck in the kernel, and waiting longer is useless. */
enum { KILLS_MAX = 500 };

static const struct span KILL_INTERVAL = {2 * 1000000};

struct program {
	struct program_events events;
	struct child *child; /* owned, as is the timer */
	struct timer *timer; /* first the program's timeout, then the interval between kills */
	bool is_killing;
	bool has_ended; /* the direct child has ended; its descendants may not have */
	unsigned kills;
	size_t output_bytes;
	struct output_lines lines;
	struct mask mask; /* empty if events.output takes the output */
	struct program_end end;
};

static void on_began(void *context, const char *problem)
{
	struct program *program = context;
	if (problem != NULL)
		snprintf(program->end.problem, sizeof program->end.problem, "%s", problem);
}

static void on_line(void *context, const char *written, uint64_t left_out)
{
	struct program *program = context;
	char line[OUTPUT_LINE_BYTES];
	(void)left_out;
	snprintf(line, sizeof line, "%s", written);
	mask_apply(&program->mask, line);
	if (line[strspn(line, " \t")] != '\0')
		snprintf(program->end.last_line, sizeof program->end.last_line, "%s", line);
	if (program->events.line != NULL)
		program->events.line(program->events.context, line);
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct program *program = context;
	const size_t room = PROGRAM_OUTPUT_BYTES - program->output_bytes;
	const size_t taken = length < room ? length : room;
	if (room == 0)
		return;
	if (program->events.output != NULL)
		program->events.output(program->events.context, bytes, taken);
	else
		output_lines_feed(&program->lines, bytes, taken, platform_now());
	program->output_bytes += taken;
	program->end.is_cut = taken == room;
	if (program->end.is_cut && program->events.cut != NULL)
		program->events.cut(program->events.context);
}

static void begin_killing(struct program *program)
{
	program->is_killing = true;
	program->kills = 0;
	timer_set(program->timer, (struct span){0});
}

static void on_ended(void *context, struct child_end end)
{
	struct program *program = context;
	program->has_ended = true;
	program->end.child = end;
	begin_killing(program);
}

void program_kill(struct program *program)
{
	if (program->has_ended)
		return;
	program->end.is_late = true;
	begin_killing(program);
}

static void on_timer(void *context)
{
	struct program *program = context;
	if (!program->is_killing) {
		program_kill(program);
		return;
	}
	const bool is_gone = platform_child_kill(program->child) && program->has_ended;
	if (!is_gone && ++program->kills < KILLS_MAX) {
		timer_set(program->timer, KILL_INTERVAL);
		return;
	}
	output_lines_end(&program->lines, platform_now());
	/* copied, because the callback may free the program */
	struct program_end end = program->end;
	end.is_stuck = !is_gone;
	memcpy(end.reason, program->lines.last, sizeof end.reason);
	mask_apply(&program->mask, end.reason);
	program->events.ended(program->events.context, &end);
}

enum code program_start(struct program **program, uv_loop_t *loop,
                        const struct child_options *options, struct span limit,
                        const struct program_events *events, struct error *error)
{
	struct program *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->events = *events;
	made->end.limit = limit;
	made->timer = timer_open(loop, on_timer, made);
	output_lines_init(&made->lines, on_line, made);
	if (events->output == NULL)
		mask_open(&made->mask, &(struct given){.command = options->command,
		                                       .environment = options->environment,
		                                       .secret_files = options->secret_files});
	const struct child_events child_events = {
	    .context = made, .began = on_began, .output = on_output, .ended = on_ended};
	const enum code code =
	    made->timer == NULL
		? error_set(error, CODE_SYSTEM, "out of memory")
		: platform_child_start(&made->child, loop, options, &child_events, error);
	if (code != CODE_OK) {
		program_close(made);
		return code;
	}
	platform_child_go(made->child);
	if (limit.ns != PROGRAM_NO_LIMIT.ns)
		timer_set(made->timer, limit);
	*program = made;
	return CODE_OK;
}

const struct child_id *program_id(const struct program *program)
{
	return platform_child_id(program->child);
}

void program_close(struct program *program)
{
	if (program == NULL)
		return;
	timer_close(program->timer);
	if (program->child != NULL) {
		platform_child_kill(program->child);
		platform_child_close(program->child);
	}
	mask_close(&program->mask);
	free(program);
}

int program_status(const struct program_end *end)
{
	return end->problem[0] == '\0' && end->child.exited ? end->child.status : -1;
}

void program_describe(const struct program_end *end, const struct given *given, char *text,
                      size_t size)
{
	char line[OUTPUT_LINE_BYTES];
	const char *detail = end->problem[0] != '\0' ? end->problem : line;
	memcpy(line, end->last_line, sizeof line);
	redact_output(given, line);
	text[0] = '\0';
	if (end->problem[0] != '\0')
		text_append(text, size, "could not be run");
	else if (end->is_late)
		text_append(text, size, "was killed after %s",
		            span_string_rounded(end->limit).text);
	else if (end->child.exited)
		text_append(text, size, "exited with status %d", end->child.status);
	else
		text_append(text, size, "was killed by %s", end->child.cause);
	if (detail[0] != '\0')
		text_append(text, size, ": %s", detail);
}

/* The blocking variant, program_run. */

struct run {
	struct program *program;
	struct program_result *result;
};

static void keep_output(void *context, const char *bytes, size_t length)
{
	struct program_result *result = ((struct run *)context)->result;
	if (length > result->size - result->length)
		length = result->size - result->length;
	memcpy(result->text + result->length, bytes, length);
	result->length += length;
}

static void keep_end(void *context, const struct program_end *end)
{
	struct run *run = context;
	run->result->end = *end;
	program_close(run->program);
}

enum code program_run(const struct child_options *options, struct span limit,
                      struct program_result *result, struct error *error)
{
	struct run run = {.result = result};
	const struct program_events events = {
	    .context = &run, .output = keep_output, .ended = keep_end};
	uv_loop_t loop;
	if (uv_loop_init(&loop) != 0)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const enum code code = program_start(&run.program, &loop, options, limit, &events, error);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&loop);
	if (code != CODE_OK || !result->end.is_late)
		return code;
	return error_set(error, CODE_TIMEOUT, "took longer than %s",
	                 span_string_rounded(limit).text);
}
