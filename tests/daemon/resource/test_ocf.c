/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of kind ocf in a real runner, with agents that are a few lines long.
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "config/command.h"
#include "config/option.h"
#include "config/resource_type.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

/* Behaves; what is up is the file $d/up. */
#define HONEST                                                                                     \
	"case $1 in\n"                                                                             \
	"start) touch $d/up ;;\n"                                                                  \
	"stop) echo x >>$d/stops; rm -f $d/up ;;\n"                                                \
	"monitor) test -e $d/up || exit 7 ;;\n"                                                    \
	"*) exit 3 ;;\n"                                                                           \
	"esac"

/* A stage with one agent that is up. */
static struct stage *stage_with(const char *body)
{
	struct stage *stage = stage_new();
	stage_ocf(stage, 0, "data", body);
	stage_open(stage);
	stage_start(stage, 0, 1);
	return stage;
}

static bool is_answered(struct stage *stage)
{
	return stage->roles[0].answers > 0;
}

static enum verdict reload(struct stage *stage)
{
	stage->roles[0].answers = 0;
	runner_command(stage->runner, 0, name_id("data"), true);
	stage_until(stage, is_answered, "the reload has a result");
	return stage->roles[0].verdict;
}

START_TEST(an_agent_reloads_if_it_has_that_action)
{
	char text[64];
	struct stage *stage =
	    stage_with("if test $1 = reload && ! test -e $d/once; then\n"
	               "echo $OCF_RESOURCE_INSTANCE >$d/once; exit 0; fi\n" HONEST);
	ck_assert_int_eq(reload(stage), VERDICT_ACCEPTED);
	ck_assert_str_eq(stage_file(stage, "once", text, sizeof text), "data\n");
	ck_assert_int_eq(reload(stage), VERDICT_UNSUPPORTED);
	ck_assert_int_eq(stage_view(stage, "data").state, RESOURCE_UP);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

static bool was_monitored(struct stage *stage)
{
	static char text[1 << 16];
	return strstr(stage_file(stage, "seen", text, sizeof text), "monitor OCF_ROOT") != NULL;
}

START_TEST(an_agent_gets_what_it_needs)
{
	static const char *const told[] = {
	    "start OCF_RA_VERSION_MAJOR=1",
	    "start OCF_RESKEY_CRM_meta_interval=0",
	    "start OCF_RESKEY_CRM_meta_timeout=6000",
	    "start OCF_RESKEY_device=/dev/a b",
	    "start OCF_RESOURCE_INSTANCE=data",
	    "start OCF_RESOURCE_TYPE=agent-data",
	    "start OCF_ROOT=/usr/lib/ocf",
	    "monitor OCF_CHECK_LEVEL=10",
	    "monitor OCF_RESKEY_CRM_meta_interval=50",
	    "monitor OCF_RESKEY_CRM_meta_timeout=4000",
	    "stop OCF_RESKEY_CRM_meta_timeout=5000",
	    "monitor OCF_RESKEY_CRM_meta_interval=0", /* after stop: a probe */
	};
	struct stage *stage = stage_new();
	static char text[1 << 16];
	struct error error;
	struct config_resource *data = stage_ocf(
	    stage, 0, "data", "env | grep ^OCF_ | sort | sed \"s/^/$1 /\" >>$d/seen\n" HONEST);
	ck_assert_int_eq(option_add(&data->parameters, "device", "/dev/a b", &error), CODE_OK);
	command_add(&data->environment, "OCF_CHECK_LEVEL=10");
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_until(stage, was_monitored, "it is monitored");
	stage_release(stage, 0, 1, false);
	stage_file(stage, "seen", text, sizeof text);
	const char *rest = text;
	for (size_t i = 0; i < sizeof told / sizeof *told; i++) {
		rest = strstr(rest, told[i]);
		ck_assert_msg(rest != NULL, "not found, or not in this order: %s", told[i]);
	}
	stage_close(stage);
}
END_TEST

static const struct {
	int status;
	const char *says;
} failures[] = {
    {1, "start exited with status 1 (failed): no luck"},
    {2, "start exited with status 2 (bad parameters): no luck"},
    {3, "start exited with status 3 (action not supported): no luck"},
    {4, "start exited with status 4 (insufficient rights): no luck"},
    {5, "start exited with status 5 (not installed): no luck"},
    {6, "start exited with status 6 (not configured): no luck"},
    {7, "start exited with status 7 (not running): no luck"},
    {8, "start exited with status 8 (running as promoted): no luck"},
    {9, "start exited with status 9 (failed as promoted): no luck"},
    {77, "start exited with status 77: no luck"},
};

START_TEST(an_exit_status_is_explained)
{
	struct stage *stage = stage_new();
	char body[256];
	snprintf(body, sizeof body,
	         "[ $1 = start ] && { echo ocf-exit-reason:no luck; echo ERROR; exit %d; }\n[ $1 = "
	         "monitor ] && exit 7\nexit 0",
	         failures[_i].status);
	stage_ocf(stage, 0, "data", body)->restarts = 0;
	stage_open(stage);
	stage_start_fails(stage, 0, 1);
	ck_assert_ptr_nonnull(strstr(stage->now->why, failures[_i].says));
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

static bool is_restarted(struct stage *stage)
{
	return stage_view(stage, "data").restarts == 1 &&
	       stage_view(stage, "data").state == RESOURCE_UP;
}

START_TEST(a_resource_that_is_not_running_is_restarted)
{
	struct stage *stage = stage_with(HONEST);
	stage_for(stage, 150);
	ck_assert_uint_eq(stage_view(stage, "data").restarts, 0);
	stage_remove(stage, "up");
	stage_until(stage, is_restarted, "it is restarted");
	ck_assert(stage_logged(stage, "data: status exited with status 7 (not running)"));
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

/* A database that is a primary although nobody promoted it. */
START_TEST(what_runs_as_promoted_is_up)
{
	struct stage *stage = stage_with("case $1 in start) touch $d/up;; stop) rm $d/up;;\n"
	                                 "monitor) [ -e $d/up ] && exit 8; exit 7;; esac");
	stage_for(stage, 300);
	ck_assert_uint_eq(stage_view(stage, "data").restarts, 0);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_stop_that_lies_is_repeated_until_monitor_agrees)
{
	struct stage *stage =
	    stage_with("case $1 in\n"
	               "start) touch $d/up ;;\n"
	               "stop) echo x >>$d/stops; [ $(wc -l <$d/stops) -lt 2 ] || rm -f $d/up ;;\n"
	               "monitor) test -e $d/up || exit 7 ;;\n"
	               "esac");
	char text[64];
	stage_release(stage, 0, 1, false);
	ck_assert_str_eq(stage_file(stage, "stops", text, sizeof text), "x\nx\n");
	ck_assert_str_eq(stage_file(stage, "up", text, sizeof text), "");
	ck_assert(stage_logged(stage, "data: may still run here: stop exited with status 0; the "
	                              "status command reports that the resource still runs"));
	stage_close(stage);
}
END_TEST

START_TEST(a_monitor_that_fails_does_not_prove_it_down)
{
	struct stage *stage = stage_with(
	    "case $1 in\n"
	    "stop) echo x >>$d/stops ;;\n"
	    "monitor) [ -e $d/stops ] || exit 0; [ $(wc -l <$d/stops) -lt 2 ] && exit 1; "
	    "exit 7 ;;\n"
	    "esac");
	char text[64];
	stage_release(stage, 0, 1, false);
	ck_assert_str_eq(stage_file(stage, "stops", text, sizeof text), "x\nx\n");
	stage_close(stage);
}
END_TEST

START_TEST(the_time_until_it_is_down_includes_monitor)
{
	struct stage *stage = stage_with("case $1 in\n"
	                                 "stop) touch $d/down ;;\n"
	                                 "monitor) [ -e $d/down ] || exit 0; sleep 0.3; exit 7 ;;\n"
	                                 "esac");
	stage_release(stage, 0, 1, false);
	ck_assert_int_ge(stage_view(stage, "data").stop_time.longest.ns, span_ms(300).ns);
	stage_close(stage);
}
END_TEST

/* Else a role could never leave a host where its program is missing. */
START_TEST(what_is_not_installed_is_down_when_start_and_monitor_say_so)
{
	struct stage *stage = stage_new();
	stage_ocf(stage, 0, "data", "exit 5")->restarts = 0;
	stage_open(stage);
	stage_start_fails(stage, 0, 1);
	stage_release(stage, 0, 1, false);
	ck_assert(!stage_logged(stage, "may still run here"));
	stage_close(stage);
}
END_TEST

static bool has_doubts(struct stage *stage)
{
	return stage_logged(stage, "may still run here");
}

/* Its program was removed while it ran. */
START_TEST(what_was_up_is_not_down_because_it_is_not_installed)
{
	struct stage *stage = stage_new();
	stage_ocf(stage, 0, "data", "[ -e $d/gone ] && exit 7; [ $1 = start ] && exit 0; exit 5")
	    ->status_interval = span_ms(60000);
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage->now = &stage->roles[0];
	runner_release(stage->runner, 0, 1, false, span_ms(0));
	stage_until(stage, has_doubts, "it says that it may still run");
	ck_assert_uint_eq(stage->roles[0].released, 0);
	stage_write(stage, "gone", "");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(an_agent_that_hangs_or_talks_without_end_is_a_failure_and_leaves_nothing)
{
	struct stage *stage = stage_new();
	char text[64];
	struct config_resource *data =
	    stage_ocf(stage, 0, "data",
	              "case $1 in\n"
	              "start) touch $d/up; sleep 60 & echo $! >$d/pid ;;\n"
	              "stop) rm -f $d/up ;;\n"
	              "monitor) [ -e $d/up ] || exit 7; yes | head -c 10000000; sleep 60 ;;\n"
	              "esac");
	data->restarts = 0;
	data->status_timeout = span_ms(2000);
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage->now = &stage->roles[0];
	stage_until(stage, stage_has_failed, "the role fails");
	ck_assert_str_eq(stage->now->why, "resource data: status took longer than 2s");
	long pid = strtol(stage_file(stage, "pid", text, sizeof text), NULL, 10);
	ck_assert(stage_is_alive(pid));
	stage_release(stage, 0, 1, false);
	ck_assert(!stage_is_alive(pid));
	stage_close(stage);
}
END_TEST

/* The release finds the child before, in or after its attempt to execute the agent. */
START_TEST(a_release_during_the_start_of_a_missing_agent_needs_no_stop)
{
	struct stage *stage = stage_new();
	stage_ocf(stage, 0, "data", HONEST);
	stage_remove(stage, "agent-data");
	stage_open(stage);
	for (uint64_t epoch = 1; epoch <= 20; epoch++) {
		runner_start(stage->runner, 0, epoch);
		if (epoch > 10)
			uv_sleep((unsigned)epoch);
		stage_release(stage, 0, epoch, epoch % 2 == 0);
	}
	ck_assert(!has_doubts(stage));
	stage_close(stage);
}
END_TEST

/* The worker dies, and the next one cleans up, or adopts the role and releases it. */
static void replace_worker(struct stage *stage, uint64_t adopted_epoch)
{
	const uint64_t adopted[STAGE_ROLES] = {adopted_epoch};
	char report[STAGE_REPORT_BYTES];
	struct error error;
	stage_forget(stage);
	ck_assert_msg(stage_clean(stage, adopted, report, &error) == CODE_OK, "%s", error.text);
	stage_again(stage);
	if (adopted_epoch == 0)
		return;
	ck_assert_int_eq(
	    runner_adopt(stage->runner, (uint64_t[STAGE_ROLES]){adopted_epoch}, &error), CODE_OK);
	stage_release(stage, 0, adopted_epoch, false);
	ck_assert(!has_doubts(stage));
}

START_TEST(the_next_worker_does_not_stop_what_could_not_be_executed)
{
	struct stage *stage = stage_new();
	stage_ocf(stage, 0, "data", HONEST)->restarts = 0;
	stage_remove(stage, "agent-data");
	stage_open(stage);
	stage_start_fails(stage, 0, 1);
	replace_worker(stage, 0);
	stage_start_fails(stage, 0, 2);
	replace_worker(stage, 2);
	stage_close(stage);
}
END_TEST

/* Without a record there is no moment at which the death of the worker leaves one. */
START_TEST(an_agent_that_cannot_be_asked_for_its_times_fails_without_a_record)
{
	struct stage *stage = stage_new();
	struct config_resource *data = stage_ocf(stage, 0, "data", HONEST);
	char path[128], away[128];
	data->restarts = 0;
	data->start_timeout = (struct span){0};
	snprintf(away, sizeof away, "%s/away", stage->directory);
	ck_assert_int_eq(rename(data->start.words, away), 0);
	snprintf(path, sizeof path, "%s/new-left", stage->directory);
	ck_assert_int_eq(mkdir(path, 0700), 0); /* to write a record is another failure */
	stage_open(stage);
	stage_start_fails(stage, 0, 1);
	ck_assert_int_eq(rmdir(path), 0);
	ck_assert_msg(strstr(stage->now->why, "start cannot run") != NULL, "%s", stage->now->why);
	stage_release(stage, 0, 1, false);
	ck_assert_int_eq(rename(away, data->start.words), 0);
	stage_start(stage, 0, 2);
	stage_release(stage, 0, 2, false);
	stage_close(stage);
}
END_TEST

static bool has_begun(struct stage *stage)
{
	char text[8];
	return *stage_file(stage, "begun", text, sizeof text) != '\0';
}

START_TEST(an_agent_that_is_removed_during_its_start_is_not_taken_for_down)
{
	struct stage *stage = stage_new();
	stage_ocf(stage, 0, "data", "rm $0; echo >$d/begun; sleep 60");
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	stage_until(stage, has_begun, "the start runs");
	runner_release(stage->runner, 0, 1, false, span_ms(0));
	stage_until(stage, has_doubts, "it says that it may still run");
	ck_assert_uint_eq(stage->roles[0].released, 0);
	stage_close(stage);
}
END_TEST

/* An agent with these actions in its meta-data, and no times in the configuration. */
static struct config_resource *advising(struct stage *stage, const char *actions, const char *body)
{
	char text[512];
	stage_write(stage, "meta", actions);
	snprintf(text, sizeof text, "[ $1 = meta-data ] && exec cat $d/meta\n%s", body);
	struct config_resource *data = stage_ocf(stage, 0, "data", text);
	data->start_timeout = data->stop_timeout = span_ms(0);
	data->status_timeout = data->status_interval = span_ms(0);
	return data;
}

START_TEST(times_that_are_not_set_come_from_the_meta_data)
{
	struct stage *stage = stage_new();
	struct config_resource *data = advising(
	    stage,
	    "<action name='start' timeout='2min'/><action name='stop' timeout='9s'/>"
	    "<action name='monitor' timeout='5s' interval='1h'/>"
	    "<action name='monitor' timeout='6s' interval='1h' depth='10' role='Promoted'/>"
	    "<action name='monitor' timeout='7s' interval='100ms' depth='10'/>"
	    "<action name='monitor' timeout='8s' interval='1h' depth='20'/>",
	    "echo $1 $OCF_RESKEY_CRM_meta_timeout level=$OCF_CHECK_LEVEL.\n"
	    "[ $1 = monitor ] && echo >$d/begun\n" HONEST);
	data->stop_timeout = span_ms(4000);
	data->status_depth = 10;
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_until(stage, has_begun, "it is monitored");
	stage_release(stage, 0, 1, false);
	ck_assert(stage_logged(stage, "start 120000 level=."));
	ck_assert(stage_logged(stage, "monitor 7000 level=10."));
	ck_assert(stage_logged(stage, "stop 4000 level=."));
	ck_assert(stage_logged(stage, "monitor 7000 level=."));
	ck_assert_int_eq(runner_times(stage->runner, 0).start.ns, span_ms(120000).ns);
	stage_close(stage);
}
END_TEST

START_TEST(a_start_has_the_time_that_the_agent_advises)
{
	struct stage *stage = stage_new();
	advising(stage, "<action name='start' timeout='300ms'/>",
	         "[ $1 = start ] && sleep 60\n" HONEST);
	stage_open(stage);
	stage_start_fails(stage, 0, 1);
	ck_assert_str_eq(stage->now->why, "resource data: did not start within 300ms");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(probes_get_their_time_on_top_of_the_advice)
{
	const struct config_resource resource = {
	    .probe_delay = span_ms(30000), .probe_interval = span_ms(5000), .probe_rise = 3};
	const struct action_times advised = {.start = span_ms(20000)};
	ck_assert_int_eq(times_of(&resource, &advised).start.ns, span_ms(60000).ns);
}
END_TEST

START_TEST(a_release_does_not_wait_for_meta_data)
{
	struct stage *stage = stage_new();
	stage_ocf(stage, 0, "data", "exec sleep 60")->start_timeout = span_ms(0);
	stage_open(stage);
	runner_start(stage->runner, 0, 1);
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_program_that_is_still_ending_after_its_stop_is_not_killed)
{
	struct stage *stage = stage_with(
	    "case $1 in\n"
	    "start) touch $d/up\n"
	    "(until [ -e $d/asked ]; do sleep 0.05; done; sleep 0.2; rm $d/up; sleep 60) &\n"
	    "echo $! >$d/pid ;;\n"
	    "stop) touch $d/asked ;;\n"
	    "monitor) test -e $d/up || exit 7 ;;\n"
	    "esac");
	char text[64];
	stage_release(stage, 0, 1, false);
	ck_assert(!has_doubts(stage));
	ck_assert(!stage_is_alive(strtol(stage_file(stage, "pid", text, sizeof text), NULL, 10)));
	stage_close(stage);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_program_that_is_still_ending_after_its_stop_is_not_killed,
	    times_that_are_not_set_come_from_the_meta_data,
	    a_start_has_the_time_that_the_agent_advises,
	    probes_get_their_time_on_top_of_the_advice,
	    a_release_does_not_wait_for_meta_data,
	    a_release_during_the_start_of_a_missing_agent_needs_no_stop,
	    the_next_worker_does_not_stop_what_could_not_be_executed,
	    an_agent_that_cannot_be_asked_for_its_times_fails_without_a_record,
	    an_agent_that_is_removed_during_its_start_is_not_taken_for_down,
	    an_agent_gets_what_it_needs,
	    an_agent_reloads_if_it_has_that_action,
	    a_resource_that_is_not_running_is_restarted,
	    what_runs_as_promoted_is_up,
	    a_stop_that_lies_is_repeated_until_monitor_agrees,
	    a_monitor_that_fails_does_not_prove_it_down,
	    the_time_until_it_is_down_includes_monitor,
	    what_is_not_installed_is_down_when_start_and_monitor_say_so,
	    what_was_up_is_not_down_because_it_is_not_installed,
	    an_agent_that_hangs_or_talks_without_end_is_a_failure_and_leaves_nothing,
	};
	const struct suite suite = {
	    .name = "ocf",
	    .seconds = 60,
	    .loops = {{an_exit_status_is_explained, sizeof failures / sizeof *failures}},
	};
	return suite_run(&suite, tests);
}
