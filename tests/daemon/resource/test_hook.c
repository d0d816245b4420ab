/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The hook of a role in a real runner: what waits for it, and what never does.
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/io/handover.h"
#include "tests/daemon/fixtures/stage.h"
#include "tests/suite.h"

enum { LONG_MS = 60000, TEXT_BYTES = 256, THREADS = 4 };

/* Fails while the file fail-EVENT exists, and hangs while hang-EVENT does. */
static const char HOOK[] = "cd ${0%/*}; trap '' TERM; e=$FAILOVERD_EVENT\n"
			   "[ -e fail-$e ] && { echo no checkpoint; exit 3; }\n"
			   "[ -e hang-$e ] && { sleep 60 & echo $! >pid; }\n"
			   "while [ -e hang-$e ]; do sleep 0.02; done\n"
			   "echo $e $FAILOVERD_EPOCH >>order\n";
static const char ONE_LIFE[] = "before-start 1\nstart\nstop\nafter-stop 1\n";

/* `file`: one of those; NULL: none. */
static struct stage *hooked(int64_t wait_ms, const char *file)
{
	struct stage *stage = stage_new();
	char command[TEXT_BYTES];
	stage_write(stage, "script", HOOK);
	if (file != NULL)
		stage_write(stage, file, "");
	snprintf(command, sizeof command, "/bin/sh %s/script", stage->directory);
	stage_command(&stage->config.hook, command);
	stage->config.roles[0].hook_timeout = span_ms(wait_ms);
	stage_script(stage, 0, "app", "/bin/sh -c 'echo start >>order'",
	             "/bin/sh -c 'echo stop >>order'");
	stage_open(stage);
	return stage;
}

static const char *text_of(struct stage *stage, const char *name)
{
	static char text[TEXT_BYTES];
	return stage_file(stage, name, text, sizeof text);
}

static bool hangs(struct stage *stage)
{
	return strchr(text_of(stage, "pid"), '\n') != NULL;
}

static bool has_left_nothing(struct stage *stage)
{
	return !stage_is_alive(strtoll(text_of(stage, "pid"), NULL, 10));
}

static bool has_lived_once(struct stage *stage)
{
	return strcmp(text_of(stage, "order"), ONE_LIFE) == 0;
}

static bool has_started_again(struct stage *stage)
{
	return stage->roles[0].started == 2;
}

/* `epoch` 0: the next daemon does not adopt the role. */
static void restart(struct stage *stage, uint64_t epoch)
{
	char report[STAGE_REPORT_BYTES];
	const uint64_t adopted[STAGE_ROLES] = {epoch};
	struct error error;
	stage_forget(stage);
	ck_assert_msg(stage_clean(stage, adopted, report, &error) == CODE_OK, "%s", error.text);
	stage_again(stage);
}

START_TEST(it_runs_around_the_resources_and_not_at_an_adoption)
{
	struct stage *stage = hooked(LONG_MS, NULL);
	stage_start(stage, 0, 1);
	restart(stage, 1);
	stage_adopt(stage, 0, 1);
	stage_release(stage, 0, 1, false);
	ck_assert_str_eq(text_of(stage, "order"), ONE_LIFE);
	stage_close(stage);
}
END_TEST

START_TEST(a_failure_before_the_start_fails_the_role)
{
	struct stage *stage = hooked(LONG_MS, "fail-before-start");
	stage_start_fails(stage, 0, 1);
	ck_assert_str_eq(stage->now->why, "hook before-start: exited with status 3: no checkpoint");
	stage_release(stage, 0, 1, false);
	ck_assert_str_eq(text_of(stage, "order"), "after-stop 1\n");
	stage_close(stage);
}
END_TEST

START_TEST(a_hook_that_hangs_before_the_start_is_killed_and_fails_the_role)
{
	struct stage *stage = hooked(1000, "hang-before-start");
	stage_start_fails(stage, 0, 1);
	ck_assert_str_eq(stage->now->why, "hook before-start: took longer than 1s (hook_timeout)");
	stage_until(stage, has_left_nothing, "it is killed");
	stage_release(stage, 0, 1, false);
	stage_close(stage);
}
END_TEST

START_TEST(a_hook_that_hangs_after_the_stop_is_killed_and_the_role_released)
{
	struct stage *stage = hooked(3000, "hang-after-stop");
	stage_start(stage, 0, 1);
	stage_release(stage, 0, 1, false);
	ck_assert(stage_logged(stage, "role0: hook after-stop: took longer than"));
	stage_until(stage, has_left_nothing, "it is killed");
	stage_close(stage);
}
END_TEST

START_TEST(a_role_is_released_only_when_before_start_is_gone)
{
	struct stage *stage = hooked(LONG_MS, "hang-before-start");
	runner_start(stage->runner, 0, 1);
	stage_until(stage, hangs, "the hook hangs");
	stage_release(stage, 0, 1, true);
	ck_assert(has_left_nothing(stage));
	ck_assert_uint_eq(stage->roles[0].started + stage->roles[0].failed, 0);
	stage_close(stage);
}
END_TEST

START_TEST(a_forced_release_does_not_wait_but_the_next_start_does)
{
	struct stage *stage = hooked(LONG_MS, "hang-after-stop");
	stage_start(stage, 0, 1);
	runner_release(stage->runner, 0, 1, false, span_ms(0));
	stage_until(stage, hangs, "the hook hangs");
	ck_assert_uint_eq(stage->roles[0].released, 0);
	stage_release(stage, 0, 1, true);
	runner_start(stage->runner, 0, 2);
	stage_for(stage, 100);
	stage_remove(stage, "hang-after-stop");
	stage_until(stage, has_started_again, "it starts again");
	ck_assert_str_eq(text_of(stage, "order"),
	                 "before-start 1\nstart\nstop\nafter-stop 1\nbefore-start 2\nstart\n");
	stage_release(stage, 0, 2, false);
	stage_close(stage);
}
END_TEST

START_TEST(nothing_runs_without_the_right_to_act)
{
	struct stage *stage = hooked(LONG_MS, NULL);
	stage->roles[0].may_act = false;
	runner_start(stage->runner, 0, 1);
	stage_for(stage, 100);
	stage_release(stage, 0, 1, false);
	ck_assert_str_eq(text_of(stage, "order"), "");
	stage_close(stage);
}
END_TEST

START_TEST(the_next_daemon_repeats_a_run_that_was_interrupted)
{
	struct stage *stage = hooked(LONG_MS, "hang-before-start");
	runner_start(stage->runner, 0, 1);
	stage_until(stage, hangs, "the hook hangs");
	restart(stage, 1);
	stage_remove(stage, "hang-before-start");
	stage_adopt(stage, 0, 1);
	stage_release(stage, 0, 1, false);
	ck_assert_str_eq(text_of(stage, "order"), ONE_LIFE);
	stage_close(stage);
}
END_TEST

START_TEST(the_next_daemon_runs_after_stop_for_a_role_that_it_cleaned_up)
{
	struct stage *stage = hooked(LONG_MS, NULL);
	stage_start(stage, 0, 1);
	restart(stage, 0);
	stage_until(stage, has_lived_once, "the hook has run");
	stage_close(stage);
}
END_TEST

/* The run directory is in memory. */
static void reboot(struct stage *stage)
{
	handover_remove(stage->handover, HANDOVER_HOOKS, "role0");
	restart(stage, 0);
}

START_TEST(after_stop_is_owed_over_a_reboot_until_it_has_run)
{
	struct stage *stage = hooked(LONG_MS, NULL);
	stage_start(stage, 0, 1);
	reboot(stage);
	stage_until(stage, has_lived_once, "the hook has run");
	stage_start(stage, 0, 2);
	stage_release(stage, 0, 2, false);
	stage_write(stage, "order", "");
	reboot(stage);
	stage_start(stage, 0, 3);
	ck_assert_str_eq(text_of(stage, "order"), "before-start 3\nstart\n");
	stage_release(stage, 0, 3, false);
	stage_close(stage);
}
END_TEST

START_TEST(an_after_stop_that_failed_is_repeated_until_it_succeeds)
{
	struct stage *stage = hooked(LONG_MS, "fail-after-stop");
	stage_start(stage, 0, 1);
	stage_release(stage, 0, 1, false);
	stage_until(stage, stage_is_unfit, "it is not ready");
	reboot(stage);
	stage->roles[0].is_fit = true;
	stage_until(stage, stage_is_unfit, "it has failed again");
	ck_assert_str_eq(stage->roles[0].unfit_why,
	                 "hook after-stop: exited with status 3: no checkpoint");
	stage_remove(stage, "fail-after-stop");
	stage_until(stage, stage_is_fit, "it is ready");
	ck_assert_str_eq(text_of(stage, "order"), ONE_LIFE);
	stage_close(stage);
}
END_TEST

START_TEST(no_start_overtakes_an_after_stop_that_failed)
{
	struct stage *stage = hooked(LONG_MS, "fail-after-stop");
	stage_start(stage, 0, 1);
	stage_release(stage, 0, 1, false);
	stage_start_fails(stage, 0, 2);
	ck_assert_ptr_nonnull(strstr(stage->now->why, "hook after-stop: exited with status 3"));
	stage_release(stage, 0, 2, false);
	stage_remove(stage, "fail-after-stop");
	stage_start(stage, 0, 3);
	ck_assert_str_eq(text_of(stage, "order"),
	                 "before-start 1\nstart\nstop\nafter-stop 1\nbefore-start 3\nstart\n");
	stage_release(stage, 0, 3, false);
	stage_close(stage);
}
END_TEST

static uv_sem_t disk;

static void wait_for_disk(uv_work_t *work)
{
	(void)work;
	uv_sem_wait(&disk);
}

/* No file is written while all threads of libuv are taken. */
static void hang_disk(struct stage *stage)
{
	static uv_work_t works[THREADS];
	ck_assert_int_eq(uv_sem_init(&disk, 0), 0);
	for (int i = 0; i < THREADS; i++)
		ck_assert_int_eq(uv_queue_work(&stage->loop, &works[i], wait_for_disk, NULL), 0);
}

static void mend_disk(void)
{
	for (int i = 0; i < THREADS; i++)
		uv_sem_post(&disk);
}

START_TEST(a_disk_that_hangs_delays_a_start_but_does_not_prevent_it)
{
	struct stage *stage = hooked(LONG_MS, NULL);
	hang_disk(stage);
	stage_start(stage, 0, 1);
	ck_assert(stage_logged(stage, "role0: the disk is slow"));
	stage_release(stage, 0, 1, false);
	ck_assert_str_eq(text_of(stage, "order"), ONE_LIFE);
	mend_disk();
	stage_close(stage);
}
END_TEST

static bool has_a_record(struct stage *stage)
{
	return handover_find(stage->handover, HANDOVER_HOOKS, "role0", &(size_t){0}) != NULL;
}

START_TEST(nothing_is_owed_for_a_start_that_only_waited_for_the_disk)
{
	struct stage *stage = hooked(LONG_MS, NULL);
	hang_disk(stage);
	runner_start(stage->runner, 0, 1);
	stage_until(stage, has_a_record, "the start waits");
	stage_release(stage, 0, 1, false);
	ck_assert_str_eq(text_of(stage, "order"), "");
	mend_disk();
	stage_close(stage);
}
END_TEST

START_TEST(a_node_without_its_user_is_not_ready)
{
	struct stage *stage = hooked(LONG_MS, NULL);
	stage_until(stage, stage_is_fit, "it is ready");
	snprintf(stage->config.notify_user, NAME_BYTES, "no-such-user");
	restart(stage, 0);
	stage_until(stage, stage_is_unfit, "it is not ready");
	ck_assert_ptr_nonnull(strstr(stage->roles[0].unfit_why, "no-such-user"));
	stage_close(stage);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    it_runs_around_the_resources_and_not_at_an_adoption,
	    a_failure_before_the_start_fails_the_role,
	    a_hook_that_hangs_before_the_start_is_killed_and_fails_the_role,
	    a_hook_that_hangs_after_the_stop_is_killed_and_the_role_released,
	    a_role_is_released_only_when_before_start_is_gone,
	    a_forced_release_does_not_wait_but_the_next_start_does,
	    nothing_runs_without_the_right_to_act,
	    a_node_without_its_user_is_not_ready,
	    the_next_daemon_repeats_a_run_that_was_interrupted,
	    the_next_daemon_runs_after_stop_for_a_role_that_it_cleaned_up,
	    after_stop_is_owed_over_a_reboot_until_it_has_run,
	    an_after_stop_that_failed_is_repeated_until_it_succeeds,
	    no_start_overtakes_an_after_stop_that_failed,
	    a_disk_that_hangs_delays_a_start_but_does_not_prevent_it,
	    nothing_is_owed_for_a_start_that_only_waited_for_the_disk,
	};
	return suite_run(&(struct suite){.name = "hook", .seconds = 60}, tests);
}
