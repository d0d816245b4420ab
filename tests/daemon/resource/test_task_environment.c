/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Commands of resources find in their environment why they run.
 */
#include <check.h>
#include <string.h>

#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

#define TELL "echo $FAILOVERD_EVENT $FAILOVERD_REASON $FAILOVERD_PREVIOUS_OWNER "

static bool is_restarted(struct stage *stage)
{
	struct resource_view view = stage_view(stage, "one");
	return view.restarts == 1 && view.state == RESOURCE_UP;
}

START_TEST(a_script_learns_why_it_runs)
{
	struct stage *stage = stage_new();
	char text[512];
	struct config_resource *one = stage_script(stage, 0, "one", "/bin/sh -c '" TELL ">>acts'",
	                                           "/bin/sh -c '" TELL ">>acts; rm -f broken'");
	stage_command(&one->status, "/bin/sh -c '" TELL ">status; test ! -e broken'");
	one->status_interval = span_ms(50);
	stage_open(stage);
	runner_explain(stage->runner, 0, "takeover", "beta");
	stage_start(stage, 0, 1);
	stage_write(stage, "broken", "");
	stage_until(stage, is_restarted, "a restart in place");
	runner_explain(stage->runner, 0, "move", "beta");
	stage_release(stage, 0, 1, false);
	ck_assert_str_eq(
	    stage_file(stage, "acts", text, sizeof text),
	    "start takeover beta\nstop failed beta\nstart restart beta\nstop move beta\n");
	ck_assert_str_eq(stage_file(stage, "status", text, sizeof text), "status takeover beta\n");
	stage_close(stage);
}
END_TEST

static bool has_told(struct stage *stage)
{
	char text[512];
	return strchr(stage_file(stage, "told", text, sizeof text), '\n') != NULL;
}

START_TEST(a_process_learns_why_it_starts_and_nothing_of_an_owner_nobody_knows)
{
	struct stage *stage = stage_new();
	char text[512];
	stage_process(
	    stage, 0, "one",
	    "/bin/sh -c 'env | sort | grep -e EVENT -e REASON -e OWNER >told; exec sleep 60'");
	stage_open(stage);
	runner_explain(stage->runner, 0, "start", "");
	stage_start(stage, 0, 1);
	stage_until(stage, has_told, "its environment");
	ck_assert_str_eq(stage_file(stage, "told", text, sizeof text),
	                 "FAILOVERD_EVENT=start\nFAILOVERD_PREVIOUS_OWNER=\n"
	                 "FAILOVERD_REASON=start\n");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_script_learns_why_it_runs,
	    a_process_learns_why_it_starts_and_nothing_of_an_owner_nobody_knows,
	};
	return suite_run(&(struct suite){.name = "task environment", .seconds = 60}, tests);
}
