/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The steps of `failoverd check-driver` that write and read through the test client.
 */
#include <inttypes.h>
#include <stdio.h>

#include "config/command.h"
#include "tools/check_driver/course.h"

/* How long a write that ought to block is watched. */
constexpr int BLOCKED_MS = 2000;
constexpr unsigned VALUE_BYTES = 32;

static void name_value(const struct course *course, unsigned number, char value[VALUE_BYTES])
{
	(void)snprintf(value, VALUE_BYTES, "v%08" PRIx32 "n%u", course->trial.data, number);
}

/* Starts the client program. `value` is nullptr for an action that takes none. */
static struct trial_run *start_client(struct course *course, uint8_t on, const char *action,
                                      const char *value)
{
	struct command command = {};

	command_add(&command, course->client);
	command_add(&command, action);
	if (value != nullptr)
		command_add(&command, value);
	return trial_start(&course->trial, on, &command, nullptr, "", &course->error);
}

static struct trial_run *start_write(struct course *course, uint8_t on)
{
	char value[VALUE_BYTES];

	name_value(course, ++course->writes, value);
	return start_client(course, on, "write", value);
}

/* Waits for the client, checks its result, and frees `run`, which is nullptr if the client could
 * not be started. */
static enum code finish_client(struct course *course, struct trial_run *run)
{
	enum code code = CODE_OK;

	if (run == nullptr)
		return CODE_SYSTEM;
	if (!trial_wait(&course->trial, run, course->trial.limit))
		code = error_set(&course->error, CODE_TIMEOUT,
		                 "the test client did not finish within --timeout");
	else if (!run->end.exited || run->end.status != 0)
		code = error_set(&course->error, CODE_INVALID, "the test client failed: %s",
		                 run->lines.last);
	else if (run->sought != nullptr && !run->has_sought)
		code = error_set(
		    &course->error, CODE_NOT_FOUND,
		    "the acknowledged write %s is lost: the test client cannot read it back",
		    run->sought);
	(void)trial_finish(&course->trial, run, false);
	return code;
}

enum code course_write(struct course *course, uint8_t on)
{
	return finish_client(course, start_write(course, on));
}

enum code course_blocked(struct course *course, uint8_t on)
{
	course->blocked = start_write(course, on);
	if (course->blocked == nullptr)
		return CODE_SYSTEM;
	if (!trial_wait(&course->trial, course->blocked, span_ms(BLOCKED_MS)))
		return CODE_OK;
	return error_set(
	    &course->error, CODE_INVALID,
	    "the write %s, but should have blocked while the synchronous replica was stopped",
	    course->blocked->end.status == 0 ? "was acknowledged" : "failed");
}

enum code course_released(struct course *course, uint8_t on)
{
	struct trial_run *run = course->blocked;

	(void)on;
	course->blocked = nullptr;
	return finish_client(course, run);
}

enum code course_given_up(struct course *course, uint8_t on)
{
	if (course_released(course, on) == CODE_OK)
		return error_set(&course->error, CODE_INVALID,
		                 "the blocked write was acknowledged, although no replica has it");
	course->given_up = course->writes;
	return CODE_OK;
}

enum code course_refused(struct course *course, uint8_t on)
{
	const enum code code = finish_client(course, start_client(course, on, "write", "refused"));

	if (code == CODE_OK)
		return error_set(&course->error, CODE_INVALID,
		                 "the replica acknowledged the write");
	return code == CODE_INVALID ? CODE_OK : code;
}

/* Returns CODE_NOT_FOUND if the copy can be read, but lacks the write with this number. */
static enum code find_write(struct course *course, uint8_t on, unsigned number)
{
	struct trial_run *run = start_client(course, on, "read", nullptr);
	char value[VALUE_BYTES];

	name_value(course, number, value);
	if (run != nullptr)
		run->sought = value;
	return finish_client(course, run);
}

enum code course_read(struct course *course, uint8_t on)
{
	enum code code = CODE_OK;

	for (unsigned i = 1; i <= course->writes && code == CODE_OK; i++)
		if (i != course->given_up)
			code = find_write(course, on, i);
	return code;
}

/* Makes the replica receive a write without applying it. The success of `pause` proves nothing,
 * because a client may take any unknown action for `read`, so the replica must be seen to lack the
 * write. */
enum code course_unapplied(struct course *course, uint8_t on)
{
	const enum code paused = finish_client(course, start_client(course, on, "pause", nullptr));
	enum code code = course_write(course, other_of(on));

	if (code != CODE_OK)
		return code;
	code = find_write(course, on, course->writes);
	if (paused == CODE_OK && code == CODE_NOT_FOUND)
		return CODE_OK;
	return error_set(
	    &course->error, CODE_UNSUPPORTED, "%s",
	    paused != CODE_OK ? "the test client's `pause` action failed"
	    : code == CODE_OK
		? "the test client's `pause` had no effect: the replica still applied the write"
		: "the test client cannot read from a replica");
}
