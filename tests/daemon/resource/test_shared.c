/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One resource in two roles of this node, with real processes.
 */
#include "daemon/resource/engine/runner.h"

#include <check.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "tests/daemon/fixtures/shared_memory_fixture.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

enum { SQL_ONE, SQL_TWO, ROLES_HERE };

/* The service is the last of both roles. */
static struct stage *open_lab(const char *command)
{
	struct stage *stage = stage_new();
	struct config *config = &stage->config;
	config->setup.roles[SQL_ONE].id = 1;
	config->setup.roles[SQL_TWO].id = 2;
	stage_process(stage, SQL_ONE, "one", "/bin/sleep 60");
	stage_process(stage, SQL_TWO, "two", "/bin/sleep 60");
	stage_process(stage, SQL_ONE, "ssis", command);
	config->roles[SQL_TWO].resources[config->roles[SQL_TWO].resource_count++] =
	    (uint8_t)(config->resource_count - 1);
	return stage;
}

static struct stage *start_both(const char *command)
{
	struct stage *stage = open_lab(command);
	stage_open(stage);
	stage_start(stage, SQL_ONE, 1);
	stage_start(stage, SQL_TWO, 7);
	return stage;
}

/* Nothing of them runs on. */
static void end_both(struct stage *stage)
{
	stage_release(stage, SQL_ONE, 9, true);
	stage_release(stage, SQL_TWO, 9, true);
	stage_close(stage);
}

static int64_t pid_of(const struct stage *stage, const char *resource)
{
	return stage_view(stage, resource).pid;
}

static bool ssis_said_ready(struct stage *stage)
{
	return stage_logged(stage, "resource ssis: ready");
}

static bool ssis_said_ready_twice(struct stage *stage)
{
	return stage_logged(stage, "resource ssis: ready 2");
}

START_TEST(it_starts_with_the_first_role_and_stops_with_the_last)
{
	struct stage *stage = open_lab("/bin/sh -c 'echo + >>starts; echo ready; exec sleep 60'");
	char text[64];
	stage_open(stage);
	stage_start(stage, SQL_ONE, 1);
	stage_until(stage, ssis_said_ready, "it has begun");
	int64_t pid = pid_of(stage, "ssis");
	stage_start(stage, SQL_TWO, 7);
	ck_assert_int_eq(pid_of(stage, "ssis"), pid);
	stage_release(stage, (uint8_t)_i, 9, false);
	ck_assert(stage_is_alive(pid));
	ck_assert_int_eq(stage_view(stage, "ssis").state, RESOURCE_UP);
	stage_release(stage, (uint8_t)(ROLES_HERE - 1 - _i), 9, false);
	ck_assert(!stage_is_alive(pid));
	ck_assert_int_eq(stage_view(stage, "ssis").state, RESOURCE_DOWN);
	ck_assert_str_eq(stage_file(stage, "starts", text, sizeof text), "+\n");
	stage_close(stage);
}
END_TEST

START_TEST(a_forced_release_of_one_role_leaves_it_to_the_other)
{
	struct stage *stage = start_both("/bin/sleep 60");
	int64_t pid = pid_of(stage, "ssis"), one = pid_of(stage, "one");
	stage_release(stage, SQL_ONE, 9, true);
	ck_assert(!stage_is_alive(one));
	ck_assert(stage_is_alive(pid));
	stage_release(stage, SQL_TWO, 9, true);
	ck_assert(!stage_is_alive(pid));
	stage_close(stage);
}
END_TEST

static bool ssis_is_up_again(struct stage *stage)
{
	struct resource_view view = stage_view(stage, "ssis");
	return view.restarts == 1 && view.state == RESOURCE_UP && view.has_pid;
}

START_TEST(its_death_is_mended_once_for_both_roles)
{
	struct stage *stage =
	    start_both("/bin/sh -c 'echo + >>starts; echo ready $(wc -l <starts); exec sleep 60'");
	char text[64];
	stage_until(stage, ssis_said_ready, "it has begun");
	ck_assert_int_eq(kill((pid_t)pid_of(stage, "ssis"), SIGKILL), 0);
	stage_until(stage, ssis_is_up_again, "it was started again");
	stage_until(stage, ssis_said_ready_twice, "it has begun again");
	ck_assert_str_eq(stage_file(stage, "starts", text, sizeof text), "+\n+\n");
	ck_assert_uint_eq(stage->roles[SQL_ONE].failed + stage->roles[SQL_TWO].failed, 0);
	ck_assert(stage_logged(stage, "resource ssis for role role1: was killed by signal 9"));
	end_both(stage);
}
END_TEST

static bool is_restarted(struct stage *stage)
{
	return stage->roles[SQL_ONE].restarted > 0;
}

START_TEST(a_restart_on_request_in_one_role_restarts_it_for_both)
{
	struct stage *stage = start_both("/bin/sleep 60");
	const int64_t pid = pid_of(stage, "ssis"), two = pid_of(stage, "two");
	runner_command(stage->runner, SQL_ONE, name_id("ssis"), false);
	runner_command(stage->runner, SQL_ONE, name_id("ssis"), false);
	stage_until(stage, is_restarted, "the restart is answered");
	ck_assert_int_eq(stage->roles[SQL_ONE].verdict, VERDICT_BUSY);
	ck_assert(!stage_is_alive(pid) && stage_is_alive(pid_of(stage, "ssis")) &&
	          stage_is_alive(two));
	ck_assert_uint_eq(stage_view(stage, "ssis").restarts, 0);
	end_both(stage);
}
END_TEST

/* As the worker does at its start. */
static void clean(struct stage *stage, uint64_t one, uint64_t two)
{
	const uint64_t adopted[STAGE_ROLES] = {one, two};
	struct error error;
	char report[STAGE_REPORT_BYTES];
	ck_assert_msg(stage_clean(stage, adopted, report, &error) == CODE_OK, "%s", error.text);
}

static bool both_are_up_again(struct stage *stage)
{
	return stage->roles[SQL_ONE].started == 2 && stage->roles[SQL_TWO].started == 2;
}

START_TEST(the_next_worker_goes_on_with_it_for_both_roles)
{
	struct stage *stage = start_both("/bin/sleep 60");
	int64_t pid = pid_of(stage, "ssis");
	stage_forget(stage);
	clean(stage, 1, 7);
	stage_again(stage);
	ck_assert_int_eq(runner_adopt(stage->runner, (uint64_t[STAGE_ROLES]){1, 7}, NULL), CODE_OK);
	stage_until(stage, both_are_up_again, "both roles are adopted");
	ck_assert_int_eq(pid_of(stage, "ssis"), pid);
	stage_release(stage, SQL_TWO, 9, false);
	ck_assert(stage_is_alive(pid));
	stage_release(stage, SQL_ONE, 9, false);
	ck_assert(!stage_is_alive(pid));
	stage_close(stage);
}
END_TEST

START_TEST(it_belongs_to_the_role_that_is_left)
{
	struct stage *stage = open_lab("/bin/sleep 60");
	bool is_fresh;
	struct error error;
	ck_assert_int_eq(shared_memory_open(&stage->memory, stage->directory, &is_fresh, &error),
	                 CODE_OK);
	stage_open(stage);
	stage_start(stage, SQL_ONE, 1);
	stage_start(stage, SQL_TWO, 7);
	int64_t pid = pid_of(stage, "ssis");
	ck_assert_uint_eq(ledger_find(stage->memory, LEDGER_CHILD, "ssis")->role, 1);
	stage_release(stage, SQL_ONE, 9, false);
	ck_assert_uint_eq(ledger_find(stage->memory, LEDGER_CHILD, "ssis")->role, 2);
	stage_forget(stage);
	clean(stage, 0, 7);
	stage_again(stage);
	stage_adopt(stage, SQL_TWO, 7);
	ck_assert_int_eq(pid_of(stage, "ssis"), pid);
	end_both(stage);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_forced_release_of_one_role_leaves_it_to_the_other,
	    its_death_is_mended_once_for_both_roles,
	    a_restart_on_request_in_one_role_restarts_it_for_both,
	    the_next_worker_goes_on_with_it_for_both_roles,
	    it_belongs_to_the_role_that_is_left,
	};
	const struct suite suite = {
	    .name = "shared",
	    .loops = {{it_starts_with_the_first_role_and_stops_with_the_last, ROLES_HERE}},
	};
	return suite_run(&suite, tests);
}
