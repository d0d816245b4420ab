/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Failures of a role while somebody works on its services, with real processes.
 */
#include "daemon/resource/engine/maintenance.h"

#include <check.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

static void maintain(struct stage *stage, unsigned ms)
{
	struct maintenance maintenance = {.until = instant_plus(platform_now(), span_ms(ms))};
	(void)snprintf(maintenance.reason, sizeof maintenance.reason, "new disks \033[31m");
	runner_maintain(stage->runner, 0, MAINTENANCE_ROLE, &maintenance);
}

static bool is_ignored(struct stage *stage)
{
	return stage_logged(stage, "ignored until the maintenance of role role0 ends");
}

static bool is_restarted(struct stage *stage)
{
	struct resource_view view = stage_view(stage, "db");
	return view.restarts == 1 && view.state == RESOURCE_UP;
}

START_TEST(a_process_that_ends_is_started_again_when_the_time_is_over)
{
	struct stage *stage = stage_new();
	stage_process(stage, 0, "db", "/bin/sleep 60");
	stage_open(stage);
	stage_start(stage, 0, 1);
	maintain(stage, 3600 * 1000);
	ck_assert_int_eq(kill((pid_t)stage_view(stage, "db").pid, SIGKILL), 0);
	stage_until(stage, is_ignored, "it is noticed");
	ck_assert_uint_eq(stage_view(stage, "db").restarts, 0);
	maintain(stage, 1);
	stage_until(stage, is_restarted, "it is started again");
	stage_release(stage, 0, 9, false);
	stage_close(stage);
}
END_TEST

static bool is_over(struct stage *stage)
{
	return stage_logged(stage, "role role0: the maintenance is over");
}

START_TEST(a_script_that_is_up_again_at_the_end_is_left_alone)
{
	struct stage *stage = stage_new();
	char text[64], flag[128];
	struct config_resource *db = stage_script(
	    stage, 0, "db", "/bin/sh -c 'echo + >>starts; touch up'", "/bin/sh -c 'rm -f up'");
	stage_command(&db->status, "/bin/sh -c 'test -e up'");
	db->status_interval = span_ms(50);
	db->status_timeout = span_ms(5000);
	stage_open(stage);
	stage_start(stage, 0, 1);
	maintain(stage, 3600 * 1000);
	(void)snprintf(flag, sizeof flag, "%s/up", stage->directory);
	ck_assert_int_eq(unlink(flag), 0);
	stage_until(stage, is_ignored, "its status fails");
	FILE *file = fopen(flag, "we");
	ck_assert_ptr_nonnull(file);
	ck_assert_int_eq(fclose(file), 0);
	maintain(stage, 1);
	stage_until(stage, is_over, "the time is over");
	stage_for(stage, 300);
	ck_assert_uint_eq(stage_view(stage, "db").restarts, 0);
	ck_assert_str_eq(stage_file(stage, "starts", text, sizeof text), "+\n");
	/* From now on it counts again. */
	ck_assert_int_eq(unlink(flag), 0);
	stage_until(stage, is_restarted, "it is started again");
	stage_release(stage, 0, 9, false);
	stage_close(stage);
}
END_TEST

static bool is_app_ignored(struct stage *stage)
{
	return stage_logged(stage, "ignored until the maintenance of resource app ends");
}

static bool is_app_restarted(struct stage *stage)
{
	return stage_view(stage, "app").restarts == 1;
}

START_TEST(maintenance_of_a_resource_spares_no_other_and_ends_at_its_own_time)
{
	struct stage *stage = stage_new();
	struct maintenance time = {.until = instant_plus(platform_now(), span_ms(3600 * 1000))};
	stage_process(stage, 0, "db", "/bin/sleep 60")->restart_dependents = false;
	stage_process(stage, 0, "app", "/bin/sleep 61");
	stage_open(stage);
	stage_start(stage, 0, 1);
	runner_maintain(stage->runner, 0, 1, &time);
	stage_forget(stage);
	stage_again(stage);
	stage_adopt(stage, 0, 1);
	ck_assert_int_eq(kill((pid_t)stage_view(stage, "app").pid, SIGKILL), 0);
	ck_assert_int_eq(kill((pid_t)stage_view(stage, "db").pid, SIGKILL), 0);
	stage_until(stage, is_restarted, "db is started again");
	stage_until(stage, is_app_ignored, "app is spared");
	maintain(stage, 1);
	stage_until(stage, is_over, "a maintenance of the role ends");
	ck_assert(!is_app_restarted(stage));
	time.until = platform_now();
	runner_maintain(stage->runner, 0, 1, &time);
	stage_until(stage, is_app_restarted, "app is started again");
	stage_release(stage, 0, 9, false);
	stage_close(stage);
}
END_TEST

START_TEST(the_next_daemon_goes_on_with_it)
{
	struct stage *stage = stage_new();
	stage_process(stage, 0, "db", "/bin/sleep 60");
	stage_open(stage);
	stage_start(stage, 0, 1);
	maintain(stage, 3600 * 1000);
	const struct instant until = runner_maintenance(stage->runner, 0, MAINTENANCE_ROLE)->until;
	stage_forget(stage);
	stage_again(stage);
	stage_adopt(stage, 0, 1);
	const struct maintenance *found = runner_maintenance(stage->runner, 0, MAINTENANCE_ROLE);
	ck_assert_int_eq(found->until.ns, until.ns);
	ck_assert_str_eq(found->reason, "new disks ?[31m");
	stage_release(stage, 0, 9, false);
	stage_close(stage);
}
END_TEST

START_TEST(maintenance_of_another_epoch_is_over)
{
	struct stage *stage = stage_new();
	stage_process(stage, 0, "db", "/bin/sleep 60");
	stage_open(stage);
	stage_start(stage, 0, 1);
	maintain(stage, 3600 * 1000);
	stage_forget(stage);
	stage_again(stage);
	stage_adopt(stage, 0, 2);
	ck_assert_int_eq(runner_maintenance(stage->runner, 0, MAINTENANCE_ROLE)->until.ns,
	                 INSTANT_PAST.ns);
	stage_release(stage, 0, 9, false);
	stage_close(stage);
}
END_TEST

static bool are_both_stuck(struct stage *stage)
{
	return stage->roles[1].stuck > 0 && stage_logged(stage, "resource db: cannot be stopped");
}

START_TEST(a_stop_that_never_ends_is_not_escalated_meanwhile)
{
	struct stage *stage = stage_new();
	stage_script(stage, 0, "db", "/bin/true", "/bin/false")->stop_timeout = span_ms(100);
	stage_script(stage, 1, "web", "/bin/true", "/bin/false")->stop_timeout = span_ms(100);
	stage_open(stage);
	stage_start(stage, 0, 1);
	stage_start(stage, 1, 1);
	maintain(stage, 3600 * 1000);
	runner_release(stage->runner, 0, 1, false, (struct span){0});
	runner_release(stage->runner, 1, 1, false, (struct span){0});
	stage_until(stage, are_both_stuck, "both are stuck");
	ck_assert_uint_eq(stage->roles[0].stuck, 0);
	stage_close(stage);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_process_that_ends_is_started_again_when_the_time_is_over,
	    a_script_that_is_up_again_at_the_end_is_left_alone,
	    maintenance_of_a_resource_spares_no_other_and_ends_at_its_own_time,
	    the_next_daemon_goes_on_with_it,
	    maintenance_of_another_epoch_is_over,
	    a_stop_that_never_ends_is_not_escalated_meanwhile,
	};
	return suite_run(&(struct suite){.name = "maintenance", .seconds = 60}, tests);
}
