/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Probes of real resources. `exec` runs commands of the test; for the other kinds a probe runs this
 * very program, which is the test then: main() does what failoverd would.
 */
#include "daemon/resource/engine/runner.h"

#include <check.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "config/probe.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"
#include "tools/commands.h"

enum { INTERVAL_MS = 200, TEXT_BYTES = 256 };

/* Writes "up" a moment after it began. */
static const char SERVER[] = "/bin/sh -c 'rm -f up; sleep 0.3; echo $$ >up; exec sleep 60'";

static void add_probe(struct stage *stage, struct config_resource *resource, const char *text)
{
	struct config *config = &stage->config;
	struct config_probe *probe = &config->probes[config->probe_count++];
	struct error doubt, error;
	ck_assert_msg(probe_parse(text, probe, &doubt, &error) == CODE_OK, "%s", error.text);
	probe->resource = (uint8_t)(resource - config->resources);
	resource->probe_interval = span_ms(INTERVAL_MS);
	resource->probe_timeout = span_ms(60000);
	resource->probe_rise = 1;
	resource->probe_fall = 2;
	/* Without the account for it, which a host has once failoverd is installed there. */
	if (geteuid() == 0)
		snprintf(resource->user, sizeof resource->user, "root");
}

static struct config_resource *web(struct stage *stage, const char *command, const char *probe)
{
	struct config_resource *resource = stage_process(stage, 0, "web", command);
	add_probe(stage, resource, probe);
	return resource;
}

static bool was_restarted(struct stage *stage)
{
	struct resource_view view = stage_view(stage, "web");
	return view.restarts == 1 && view.state == RESOURCE_UP;
}

static bool wrote_pid(struct stage *stage)
{
	char text[32];
	return strchr(stage_file(stage, "pid", text, sizeof text), '\n') != NULL;
}

static int64_t written_pid(struct stage *stage)
{
	char text[32];
	stage_until(stage, wrote_pid, "the probe runs");
	return strtoll(stage_file(stage, "pid", text, sizeof text), NULL, 10);
}

START_TEST(a_start_is_complete_when_the_probe_has_succeeded)
{
	struct stage *stage = stage_new();
	char text[32];
	web(stage, SERVER, "exec /usr/bin/test -s up");
	stage_open(stage);
	stage_start(stage, 0, 1);
	ck_assert_str_ne(stage_file(stage, "up", text, sizeof text), "");
	ck_assert(!stage_logged(stage, "failed"));
	auto view = stage_view(stage, "web");
	ck_assert_str_eq(view.detail, "");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_start_without_an_answer_fails_and_says_what_was_missing)
{
	struct stage *stage = stage_new();
	web(stage, "/bin/sleep 60", "exec /bin/sh -c 'echo no table; exit 4'")->start_timeout =
	    span_ms(3000);
	stage_open(stage);
	stage_start_fails(stage, 0, 1);
	ck_assert_str_eq(
	    stage->now->why,
	    "resource web: did not start within 3s: probe exec "
	    "/bin/sh -c 'echo no table; exit 4' failed: exited with status 4: no table");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_resource_that_does_not_answer_any_more_is_restarted_in_place)
{
	struct stage *stage = stage_new();
	web(stage, SERVER, "exec /usr/bin/test -s up");
	stage_open(stage);
	stage_start(stage, 0, 1);
	const int64_t pid = stage_view(stage, "web").pid;
	stage_write(stage, "up", "");
	stage_until(stage, was_restarted, "it is restarted");
	ck_assert_int_ne(stage_view(stage, "web").pid, pid);
	ck_assert(stage_logged(stage,
	                       "probe exec /usr/bin/test -s up failed: exited with status 1; "
	                       "the resource fails after 2 in a row"));
	ck_assert(stage_logged(stage, "probe exec /usr/bin/test -s up failed 2 times in a row: "
	                              "exited with status 1; restart 1, 3 allowed"));
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

static bool has_recovered(struct stage *stage)
{
	return strstr(stage_view(stage, "web").detail, "succeeds again after 1 failure") != NULL;
}

START_TEST(a_single_failure_is_only_reported)
{
	struct stage *stage = stage_new();
	web(stage, "/bin/sleep 60",
	    "exec /bin/sh -c 'test ! -s broken && exit 0; rm broken; echo LOST | tr A-Z a-z; exit "
	    "1'");
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_write(stage, "broken", "yes");
	stage_until(stage, has_recovered, "it succeeds again");
	ck_assert(
	    stage_logged(stage, "exited with status 1: lost; the resource fails after 2 in a row"));
	ck_assert_uint_eq(stage_view(stage, "web").restarts, 0);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

/* Fault 47: a check hangs. */
START_TEST(a_probe_that_hangs_is_killed_and_has_failed)
{
	struct stage *stage = stage_new();
	web(stage, "/bin/sleep 60",
	    "exec /bin/sh -c 'trap \"\" TERM; test -s up || exit 0; echo $$ >pid; while :; do "
	    "sleep "
	    "1; done'")
	    ->probe_timeout = span_ms(2000);
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_write(stage, "up", "yes");
	const int64_t pid = written_pid(stage);
	stage_until_logged(stage, "no answer within 2s");
	stage_until_exited(stage, pid);
	stage_remove(stage, "up");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

static bool was_asked_twice(struct stage *stage)
{
	char text[TEXT_BYTES];
	return strlen(stage_file(stage, "runs", text, sizeof text)) >= 2;
}

START_TEST(a_run_that_times_out_is_repeated_without_waiting_for_the_interval)
{
	struct stage *stage = stage_new();
	struct config_resource *resource =
	    web(stage, "/bin/sleep 60", "exec /bin/sh -c 'echo >>runs; exec sleep 60'");
	resource->probe_interval = span_ms(3600 * 1000);
	resource->probe_timeout = span_ms(400);
	resource->start_timeout = span_ms(60 * 1000);
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	stage_until(stage, was_asked_twice, "the probe runs again");
	ck_assert_ptr_nonnull(strstr(stage_view(stage, "web").detail, "no answer within 400ms"));
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

/* Fault 47: a check forks. */
START_TEST(what_a_probe_leaves_behind_is_killed)
{
	struct stage *stage = stage_new();
	web(stage, "/bin/sleep 60",
	    "exec /bin/sh -c 'test -e pid && exit 0; sleep 60 & echo $! >pid'");
	stage_open(stage);
	stage_start(stage, 0, 1);
	const int64_t pid = written_pid(stage);
	stage_until_exited(stage, pid);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

static bool shows_the_reason(struct stage *stage)
{
	const struct resource_view view = stage_view(stage, "web");
	return strstr(view.detail, "exited with status 1: the reason") != NULL;
}

/* Fault 47: a check prints without end. */
START_TEST(ten_megabytes_of_output_are_read_and_not_logged)
{
	struct stage *stage = stage_new();
	struct config_resource *resource =
	    web(stage, "/bin/sleep 60",
	        "exec /bin/sh -c 'yes \"much ado\" | head -c 10000000; echo; echo THE REASON | tr "
	        "A-Z a-z; exit 1'");
	resource->start_timeout = resource->probe_interval = span_ms(60000);
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	stage_until(stage, shows_the_reason, "the probe has failed");
	ck_assert(!stage_logged(stage, "resource web: much ado"));
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_stop_waits_until_the_probe_has_gone)
{
	struct stage *stage = stage_new();
	struct config_resource *disk = stage_script(stage, 0, "web", "/bin/true",
	                                            "/bin/sh -c 'test -e pid && kill -0 $(cat pid) "
	                                            "2>/dev/null && echo busy >busy; exit 0'");
	char text[32];
	add_probe(
	    stage, disk,
	    "exec /bin/sh -c 'test -e up || { touch up; exit 0; }; echo $$ >pid; exec sleep 60'");
	stage_open(stage);
	stage_start(stage, 0, 1);
	(void)written_pid(stage);
	stage_release(stage, 0, 1, false);
	ck_assert_str_eq(stage_file(stage, "busy", text, sizeof text), "");
	stage_close(stage);
}
END_TEST

START_TEST(a_resource_that_is_adopted_is_asked_on)
{
	struct stage *stage = stage_new();
	web(stage, SERVER, "exec /usr/bin/test -s up");
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_forget(stage);
	stage_again(stage);
	stage_adopt(stage, 0, 1);
	stage_write(stage, "up", "");
	stage_until(stage, was_restarted, "it is restarted");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_standby_whose_probe_fails_is_not_fit_until_it_succeeds)
{
	struct stage *stage = stage_new();
	web(stage, "/bin/sleep 60", "exec /usr/bin/test -s disk")->probe_standby = true;
	stage->roles[0].may_act = false;
	stage_open(stage);
	stage_until(stage, stage_is_unfit, "it is not fit");
	ck_assert_str_eq(stage->roles[0].unfit_why, "probe exec /usr/bin/test -s disk failed 2 "
	                                            "times in a row: exited with status 1");
	stage_write(stage, "disk", "here");
	stage_until(stage, stage_is_fit, "it is fit");
	stage->roles[0].may_act = true;
	stage_start(stage, 0, 1);
	stage->roles[0].may_act = false;
	stage_write(stage, "disk", "");
	stage_release(stage, 0, 1, false);
	stage_until(stage, stage_is_unfit, "it is not fit after the stop");
	stage_close(stage);
}
END_TEST

static bool is_ignored(struct stage *stage)
{
	return stage_logged(stage, "ignored until the maintenance of role role0 ends");
}

static void maintain(struct stage *stage, unsigned ms)
{
	runner_maintain(stage->runner, 0, MAINTENANCE_ROLE,
	                &(struct maintenance){.until = instant_plus(platform_now(), span_ms(ms))});
}

START_TEST(a_resource_that_answers_again_after_maintenance_is_left_alone_and_asked_on)
{
	struct stage *stage = stage_new();
	web(stage, SERVER, "exec /usr/bin/test -s up");
	stage_open(stage);
	stage_start(stage, 0, 1);
	maintain(stage, 3600 * 1000);
	stage_write(stage, "up", "");
	stage_until(stage, is_ignored, "its probe fails");
	stage_write(stage, "up", "again");
	maintain(stage, 1);
	stage_for(stage, 2 * INTERVAL_MS);
	ck_assert_uint_eq(stage_view(stage, "web").restarts, 0);
	stage_write(stage, "up", "");
	stage_until(stage, was_restarted, "it is restarted");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(the_run_of_an_earlier_life_is_ended_without_a_word)
{
	struct stage *stage = stage_new();
	char report[STAGE_REPORT_BYTES];
	struct error error;
	const uint64_t adopted[STAGE_ROLES] = {1};
	web(stage, "/bin/sleep 60",
	    "exec /bin/sh -c 'test -e up || { touch up; exit 0; }; echo $$ >pid; exec sleep 60'");
	stage_open(stage);
	stage_start(stage, 0, 1);
	const int64_t pid = written_pid(stage);
	stage_forget(stage);
	ck_assert(stage_is_alive(pid));
	ck_assert_msg(stage_clean(stage, adopted, report, &error) == CODE_OK, "%s", error.text);
	ck_assert_str_eq(report, "");
	ck_assert(!stage_is_alive(pid));
	stage_again(stage);
	stage_adopt(stage, 0, 1);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

static bool waits_for_the_port(struct stage *stage)
{
	const struct resource_view view = stage_view(stage, "api");
	return strstr(view.detail, "probe tcp 127.0.0.1:1 failed: connection refused") != NULL;
}

/* By this program in a process of its own. */
START_TEST(a_file_and_a_port_are_asked_without_a_command)
{
	struct stage *stage = stage_new();
	char probe[TEXT_BYTES];
	snprintf(probe, sizeof probe, "file %s/up newer 1h", stage->directory);
	web(stage, SERVER, probe);
	struct config_resource *api = stage_process(stage, 0, "api", "/bin/sleep 60");
	add_probe(stage, api, probe);
	add_probe(stage, api, "tcp 127.0.0.1:1");
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	stage_until(stage, waits_for_the_port, "only the port is missing");
	ck_assert_int_eq(stage_view(stage, "web").state, RESOURCE_UP);
	ck_assert_uint_eq(stage->roles[0].started, 0);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

/* It may be closed to the account that asks, or on a disk that only the owner has. */
START_TEST(a_port_is_asked_without_entering_the_directory_of_the_resource)
{
	struct stage *stage = stage_new();
	struct config_resource *resource = web(stage, "/bin/sleep 60", "tcp 127.0.0.1:1");
	snprintf(resource->directory, sizeof resource->directory, "%s/absent", stage->directory);
	resource->probe_standby = true;
	stage->roles[0].may_act = false;
	stage_open(stage);
	stage_until(stage, stage_is_unfit, "it is not fit");
	ck_assert_str_eq(stage->roles[0].unfit_why,
	                 "probe tcp 127.0.0.1:1 failed 2 times in a row: connection refused");
	stage_close(stage);
}
END_TEST

START_TEST(the_first_run_waits_for_the_delay)
{
	struct stage *stage = stage_new();
	web(stage, "/bin/sleep 60", "exec /bin/sh -c 'echo $$ >pid'")->probe_delay = span_ms(400);
	stage_open(stage);
	const uint64_t began = uv_hrtime();
	runner_start(stage->runner, 0, 1);
	stage_until(stage, wrote_pid, "the probe runs");
	ck_assert_int_ge((int64_t)(uv_hrtime() - began), span_ms(390).ns);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

int main(int argc, char **argv)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_first_run_waits_for_the_delay,
	    a_start_is_complete_when_the_probe_has_succeeded,
	    a_start_without_an_answer_fails_and_says_what_was_missing,
	    a_resource_that_does_not_answer_any_more_is_restarted_in_place,
	    a_single_failure_is_only_reported,
	    a_probe_that_hangs_is_killed_and_has_failed,
	    a_run_that_times_out_is_repeated_without_waiting_for_the_interval,
	    what_a_probe_leaves_behind_is_killed,
	    ten_megabytes_of_output_are_read_and_not_logged,
	    a_stop_waits_until_the_probe_has_gone,
	    a_resource_that_is_adopted_is_asked_on,
	    a_resource_that_answers_again_after_maintenance_is_left_alone_and_asked_on,
	    a_standby_whose_probe_fails_is_not_fit_until_it_succeeds,
	    the_run_of_an_earlier_life_is_ended_without_a_word,
	    a_file_and_a_port_are_asked_without_a_command,
	    a_port_is_asked_without_entering_the_directory_of_the_resource,
	};
	if (argc > 1)
		return commands_main(argc, argv);
	return suite_run(&(struct suite){.name = "probing", .seconds = 60}, tests);
}
