/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of kind service in a real runner: what only Windows makes use of, but any system can
 * show. Scripts stand in for the acts, and this very program for `failoverd internal unit await`.
 */
#include "daemon/resource/engine/runner.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

enum { EXPECTED_MS = 60000, TEXT_BYTES = 64 };

static bool write_number(const char *name, int number)
{
	FILE *file = fopen(name, "we");
	return file != NULL && fprintf(file, "%d\n", number) > 0 && fclose(file) == 0;
}

/* Writes its number to the file `unit` once it waits, and to "begun" when it is let go. */
static int await(const char *unit)
{
	const bool is_deaf = access("deaf", F_OK) == 0;
	if ((is_deaf && close(STDIN_FILENO) != 0) || !write_number(unit, getpid()))
		return 1;
	if (is_deaf)
		(void)pause();
	return getchar() == '\n' && write_number("begun", getpid()) ? 0 : 1;
}

static struct config_resource *add_service(struct stage *stage, uint8_t role, const char *name)
{
	struct config_resource *resource = stage_script(
	    stage, role, name, "/bin/sh -c 'echo $FAILOVERD_RESOURCE >>fresh'", "/bin/true");
	resource->type = RESOURCE_SERVICE;
	resource->restarts = 0;
	snprintf(resource->unit, sizeof resource->unit, "%s.service", name);
	stage_command(&resource->status, "/bin/sh -c 'exit 3'");
	stage_command(&resource->watch, "/bin/sleep 60");
	resource->watch_timeout = span_ms(EXPECTED_MS);
	return resource;
}

static long number_in(struct stage *stage, const char *name)
{
	char text[TEXT_BYTES];
	return strtol(stage_file(stage, name, text, sizeof text), NULL, 10);
}

static bool is_waiting(struct stage *stage)
{
	return number_in(stage, "app.service") > 0;
}

static bool has_ended(struct stage *stage)
{
	return !stage_is_alive(number_in(stage, "app.service"));
}

static void prepare(struct stage *stage)
{
	add_service(stage, 0, "app");
	stage_open(stage);
	runner_expect(stage->runner, 0, span_ms(EXPECTED_MS));
	stage_until(stage, is_waiting, "the start is prepared");
}

START_TEST(a_start_is_made_by_the_process_that_was_prepared)
{
	struct stage *stage = stage_new();
	char text[TEXT_BYTES];
	prepare(stage);
	ck_assert_int_eq(number_in(stage, "begun"), 0);
	stage_start(stage, 0, 1);
	ck_assert_int_eq(number_in(stage, "begun"), number_in(stage, "app.service"));
	ck_assert_str_eq(stage_file(stage, "fresh", text, sizeof text), "");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

/* As one that dies just then. */
START_TEST(a_prepared_process_that_does_not_read_is_replaced)
{
	struct stage *stage = stage_new();
	char text[TEXT_BYTES];
	stage_write(stage, "deaf", "");
	prepare(stage);
	stage_start(stage, 0, 1);
	ck_assert_str_eq(stage_file(stage, "fresh", text, sizeof text), "app\n");
	stage_until(stage, has_ended, "the prepared process is killed");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(only_so_many_starts_are_prepared_at_a_time)
{
	static_assert(STAGE_ROLES == RUNNER_EXPECTED_MAX + 1, "one role is left over");
	static const char *const names[STAGE_ROLES] = {"first", "second", "third"};
	struct stage *stage = stage_new();
	char text[TEXT_BYTES];
	for (uint8_t role = 0; role < STAGE_ROLES; role++) {
		stage->config.setup.roles[role].nodes[0] = 0;
		add_service(stage, role, names[role]);
	}
	stage_open(stage);
	for (uint8_t role = 0; role < STAGE_ROLES; role++)
		runner_expect(stage->runner, role, span_ms(EXPECTED_MS));
	for (uint8_t role = 0; role < STAGE_ROLES; role++) {
		stage_start(stage, role, 1);
		stage_release(stage, role, 1, false);
	}
	ck_assert_str_eq(stage_file(stage, "fresh", text, sizeof text), "third\n");
	stage_close(stage);
}
END_TEST

START_TEST(a_watch_may_go_on_for_as_long_as_it_writes)
{
	struct stage *stage = stage_new();
	struct config_resource *app = add_service(stage, 0, "app");
	stage_command(&app->watch, "/bin/sh -c 'for i in $(seq 32); do echo; sleep 0.1; done; "
	                           "echo $i >lines; exec sleep 60'");
	app->watch_timeout = span_ms(3000);
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_until(stage, stage_has_failed, "the role fails");
	ck_assert_str_eq(stage->now->why, "resource app: status took longer than 3s");
	ck_assert_int_eq(number_in(stage, "lines"), 32);
	ck_assert(!stage_logged(stage, "resource app: \n"));
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

int main(int count, char **words)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_start_is_made_by_the_process_that_was_prepared,
	    a_prepared_process_that_does_not_read_is_replaced,
	    only_so_many_starts_are_prepared_at_a_time,
	    a_watch_may_go_on_for_as_long_as_it_writes,
	};
	if (count == 5 && strcmp(words[3], "await") == 0)
		return await(words[4]);
	return suite_run(&(struct suite){.name = "service", .seconds = 60}, tests);
}
