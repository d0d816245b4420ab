/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an earlier life had up and the file does not have any more: when it is said to be down.
 */
#include "daemon/resource/engine/runner.h"

#include <check.h>

#include "tests/daemon/fixtures/net_fixture.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

static struct stage *open_lab(void)
{
	net_fixture_enter();
	return stage_new();
}

static bool db_said_ready(struct stage *stage)
{
	return stage_logged(stage, "resource db: ready");
}

static bool was_dropped(struct stage *stage)
{
	return stage->roles[0].dropped > 0;
}

START_TEST(what_goes_on_as_it_was_leaves_nothing_to_wait_for)
{
	struct stage *stage = open_lab();
	stage_process(stage, 0, "db", "/bin/sleep 100");
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_forget(stage);
	ck_assert_uint_eq(stage->roles[0].dropped, 0);
	stage_again(stage);
	ck_assert_int_eq(runner_adopt(stage->runner, (uint64_t[STAGE_ROLES]){1}, NULL), CODE_OK);
	stage_until(stage, was_dropped, "all that is up is in the file");
	stage_release(stage, 0, 1, false);
	ck_assert_uint_eq(stage->roles[0].dropped, 1);
	stage_close(stage);
}
END_TEST

START_TEST(what_left_the_file_is_reported_down_once_it_is)
{
	struct stage *stage = open_lab();
	struct config_resource *db = stage_process(
	    stage, 0, "db",
	    "/bin/sh -c 'trap \"while [ ! -e may ]; do sleep 0.01; done; exit\" TERM; echo ready; "
	    "while :; do sleep 0.02; done'");
	db->stop_timeout = span_ms(20000);
	stage_open(stage);
	stage_start(stage, 0, 1);
	int64_t pid = stage_view(stage, "db").pid;
	stage_until(stage, db_said_ready, "db has begun");
	stage_forget(stage);
	stage_command(&db->start, "/bin/sleep 100");
	/* Nothing may be started, as when the file adds what is up elsewhere still. */
	stage->roles[0].may_act = false;
	stage_again(stage);
	ck_assert_int_eq(runner_adopt(stage->runner, (uint64_t[STAGE_ROLES]){1}, NULL), CODE_OK);
	stage_for(stage, 200);
	ck_assert_uint_eq(stage->roles[0].dropped, 0);
	ck_assert(stage_is_alive(pid));
	stage_write(stage, "may", "");
	stage_until(stage, was_dropped, "the process of the file before is gone");
	ck_assert(!stage_is_alive(pid));
	ck_assert_uint_eq(stage->roles[0].dropped, 1);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    what_goes_on_as_it_was_leaves_nothing_to_wait_for,
	    what_left_the_file_is_reported_down_once_it_is,
	};
	const struct suite suite = {
	    .name = "dropped",
	    .seconds = 60,
	    .is_possible = net_fixture_is_possible,
	};
	return suite_run(&suite, tests);
}
