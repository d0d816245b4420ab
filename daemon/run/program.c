/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When the child ends, or is to end, everything it started is killed and looked for until nothing
 * is left.
 */
#include "daemon/run/program.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/print.h"
#include "daemon/base/timer.h"

/* Of killing until nothing is left: then it hangs in the kernel, and waiting is vain. */
enum { LOOKS_MAX = 500 };

static const struct span LOOK_AGAIN = {2 * 1000000};

struct program {
	struct program_events events;
	struct child *child; /* owned, as is the next */
	struct timer *look;
	bool has_ended; /* the child, as it says in `end` */
	struct program_end end;
	unsigned looks;
	size_t output_bytes;
};

static void on_began(void *context, const char *problem)
{
	struct program *program = context;
	if (problem != NULL)
		snprintf(program->end.problem, sizeof program->end.problem, "%s", problem);
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct program *program = context;
	size_t room = PROGRAM_OUTPUT_BYTES - program->output_bytes;
	if (room == 0)
		return;
	program->events.output(program->events.context, bytes, length < room ? length : room);
	program->output_bytes += length < room ? length : room;
	if (length >= room && program->events.cut != NULL)
		program->events.cut(program->events.context);
}

static void clear(struct program *program)
{
	program->looks = 0;
	timer_set(program->look, (struct span){0});
}

static void on_ended(void *context, struct child_end end)
{
	struct program *program = context;
	program->has_ended = true;
	program->end.child = end;
	clear(program);
}

static void on_look(void *context)
{
	struct program *program = context;
	bool is_gone = platform_child_kill(program->child) && program->has_ended;
	if (!is_gone && ++program->looks < LOOKS_MAX) {
		timer_set(program->look, LOOK_AGAIN);
		return;
	}
	program->end.is_stuck = !is_gone;
	const struct program_end end = program->end;
	program->events.ended(program->events.context, &end);
}

const struct child_id *program_id(const struct program *program)
{
	return platform_child_id(program->child);
}

bool program_kill(struct program *program)
{
	if (program->has_ended)
		return false;
	clear(program);
	return true;
}

enum code program_start(struct program **program, uv_loop_t *loop,
                        const struct child_options *options, const struct program_events *events,
                        struct error *error)
{
	struct program *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->events = *events;
	made->look = timer_open(loop, on_look, made);
	const struct child_events child_events = {
	    .context = made, .began = on_began, .output = on_output, .ended = on_ended};
	enum code code = made->look != NULL ? platform_child_start(&made->child, loop, options,
	                                                           &child_events, error)
	                                    : error_set(error, CODE_SYSTEM, "out of memory");
	if (code != CODE_OK) {
		program_close(made);
		return code;
	}
	platform_child_go(made->child);
	*program = made;
	return CODE_OK;
}

void program_close(struct program *program)
{
	if (program == NULL)
		return;
	timer_close(program->look);
	if (program->child != NULL) {
		platform_child_kill(program->child);
		platform_child_close(program->child);
	}
	free(program);
}

/* --- in a loop of its own */

struct run {
	struct program *program;
	struct timer *limit;
	struct program_result *result;
	bool is_late;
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
	timer_close(run->limit);
}

static void on_late(void *context)
{
	struct run *run = context;
	run->is_late = program_kill(run->program);
}

enum code program_run(const struct child_options *options, struct span limit,
                      struct program_result *result, struct error *error)
{
	struct run run = {.result = result};
	const struct program_events events = {
	    .context = &run, .output = keep_output, .ended = keep_end};
	char time[SPAN_TEXT_BYTES];
	uv_loop_t loop;
	if (uv_loop_init(&loop) != 0)
		return error_set(error, CODE_SYSTEM, "out of memory");
	run.limit = timer_open(&loop, on_late, &run);
	const enum code code = run.limit == NULL
	                           ? error_set(error, CODE_SYSTEM, "out of memory")
	                           : program_start(&run.program, &loop, options, &events, error);
	if (code == CODE_OK)
		timer_set(run.limit, limit);
	else
		timer_close(run.limit);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&loop);
	span_text(limit, time);
	return run.is_late ? error_set(error, CODE_TIMEOUT, "took longer than %s", time) : code;
}
