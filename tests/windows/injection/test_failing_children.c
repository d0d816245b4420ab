/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contracts of child.h and guard_host.h while calls of Windows fail.
 */
#include "daemon/platform/child.h"

#include <check.h>
#include <stdio.h>
#include <string.h>

#include "config/command.h"
#include "daemon/platform/guard_host.h"
#include "daemon/platform/platform.h"
#include "tests/daemon/fixtures/loop_fixture.h"
#include "tests/suite.h"
#include "tests/windows/injection/injector.h"
#include "tests/windows/injection/sweep.h"

#include "daemon/platform/windows/process/child.h"
#include "daemon/platform/windows/process/job.h"

#include <sddl.h>

enum { PATIENCE_MS = 10000, WORDS_BYTES = 1024 };

struct act {
	struct child *child;
	bool has_ended, has_news;
	char words[WORDS_BYTES]; /* its output, and why it did not begin */
};

static struct loop_fixture loop;

static void on_output(void *context, const char *bytes, size_t length)
{
	struct act *act = context;
	const size_t used = strlen(act->words);
	(void)snprintf(act->words + used, WORDS_BYTES - used, "%.*s", (int)length, bytes);
	act->has_news = true;
}

static void on_began(void *context, const char *problem)
{
	if (problem != NULL)
		on_output(context, problem, strlen(problem));
}

static void on_ended(void *context, struct child_end end)
{
	struct act *act = context;
	(void)end;
	act->has_ended = act->has_news = true;
}

static struct child_events events_of(struct act *act)
{
	return (struct child_events){
	    .context = act, .began = on_began, .output = on_output, .ended = on_ended};
}

static enum code start(struct act *act, const char *what, struct error *error)
{
	struct command command = {0};
	char path[MAX_PATH + 16];
	(void)GetModuleFileNameA(NULL, path, MAX_PATH);
	(void)snprintf(strrchr(path, '\\'), 16, "\\..\\actor.exe");
	command_add(&command, path);
	command_add(&command, what);
	const struct child_options options = {.command = &command,
	                                      .environment = (const char *const[]){NULL},
	                                      .directory = "",
	                                      .name = "test"};
	const struct child_events events = events_of(act);
	*act = (struct act){0};
	const enum code code =
	    platform_child_start(&act->child, &loop.loop, &options, &events, error);
	if (code == CODE_OK)
		platform_child_go(act->child);
	return code;
}

static void run(struct act *act, const char *what)
{
	ck_assert_int_eq(start(act, what, NULL), CODE_OK);
	ck_assert(loop_fixture_run(&loop, &act->has_news, PATIENCE_MS));
}

static void finish(struct act *act)
{
	if (act->child != NULL)
		(void)platform_child_kill(act->child);
	platform_child_close(act->child);
}

static void open_loop(void)
{
	loop_fixture_open(&loop);
}

static void close_loop(void)
{
	loop_fixture_close(&loop);
	sweep_judge();
}

START_TEST(a_child_runs_and_is_heard_or_the_cause_is_named)
{
	struct act act;
	struct error error;
	while (sweep_next()) {
		sweep_begin();
		const enum code code = start(&act, "sleep", &error);
		if (code == CODE_OK)
			(void)loop_fixture_run(&loop, &act.has_news, PATIENCE_MS);
		sweep_end();
		const char *words = code == CODE_OK ? act.words : error.text;
		sweep_expect(strstr(words, "asleep") != NULL || sweep_is_named(words), words);
		sweep_expect(code != CODE_OK || platform_child_id(act.child)->started != 0,
		             "the next worker will not recognize the child");
		finish(&act);
	}
}
END_TEST

START_TEST(a_child_is_adopted_or_the_cause_is_named)
{
	struct act first, act;
	struct error error;
	run(&first, "sleep");
	const struct child_before before = {.id = platform_child_id(first.child)};
	const struct child_events events = events_of(&act);
	while (sweep_next()) {
		act = (struct act){0};
		sweep_begin();
		const enum code code =
		    platform_child_adopt(&act.child, &loop.loop, &before, &events, &error);
		loop_fixture_turn(&loop);
		sweep_end();
		sweep_expect(code == CODE_OK ? !act.has_ended : sweep_is_named(error.text),
		             code == CODE_OK ? "the child counts as ended" : error.text);
		platform_child_close(act.child);
	}
	finish(&first);
}
END_TEST

START_TEST(what_a_child_left_is_never_gone)
{
	struct act act;
	run(&act, "leave");
	ck_assert(loop_fixture_run(&loop, &act.has_ended, PATIENCE_MS));
	while (sweep_next()) {
		sweep_begin();
		const bool is_gone = platform_child_is_gone(act.child);
		sweep_end();
		sweep_expect(!is_gone, "its descendant counts as gone");
	}
	finish(&act);
}
END_TEST

START_TEST(a_child_is_killed_whichever_call_fails)
{
	struct act act;
	while (sweep_next()) {
		run(&act, "sleep");
		sweep_begin();
		(void)platform_child_kill(act.child);
		(void)loop_fixture_run(&loop, &act.has_ended, PATIENCE_MS);
		sweep_end();
		sweep_expect(act.has_ended, "the child lives, or its end was not noticed");
		finish(&act);
	}
}
END_TEST

/* Windows reuses the number of a process within moments, also for a protected one. */
START_TEST(a_protected_process_with_the_number_of_a_child_is_not_that_child)
{
	struct act act;
	PSECURITY_DESCRIPTOR rights = NULL;
	run(&act, "sleep");
	struct child_id earlier = *platform_child_id(act.child);
	earlier.started--;
	(void)snprintf(earlier.group, sizeof earlier.group, "Global\\failoverd.gone");
	/* SYNCHRONIZE and PROCESS_QUERY_LIMITED_INFORMATION, and then nothing, as csrss.exe has. */
	ck_assert(ConvertStringSecurityDescriptorToSecurityDescriptorA(
	    _i == 0 ? "D:(A;;0x101000;;;WD)" : "D:(D;;0x1fffff;;;WD)", SDDL_REVISION_1, &rights,
	    NULL));
	ck_assert(SetKernelObjectSecurity(act.child->process, DACL_SECURITY_INFORMATION, rights));
	ck_assert(guard_host_try_kill(&earlier, NULL));
	LocalFree(rights);
	finish(&act);
}
END_TEST

/* Two workers must not write the same ledger. */
START_TEST(a_worker_that_lives_never_counts_as_ended)
{
	const struct worker_id self = {GetCurrentProcessId(), child_time_of(GetCurrentProcess())};
	while (sweep_next()) {
		sweep_begin();
		const bool lives = guard_host_worker_lives(&self);
		sweep_end();
		sweep_expect(lives, "the worker counts as ended");
	}
}
END_TEST

/* The worker of a dead guard is the last keeper of its jobs. */
START_TEST(an_orphan_is_not_killed_before_its_jobs_are_taken_over)
{
	struct act orphan;
	char name[CHILD_GROUP_BYTES];
	while (sweep_next()) {
		run(&orphan, "sleep");
		const struct child_id *id = platform_child_id(orphan.child);
		HANDLE job = job_make("kept", &(struct child_limits){0}, name);
		ck_assert_ptr_nonnull(job_give(job, orphan.child->process));
		CloseHandle(job);
		sweep_begin();
		const bool is_gone =
		    guard_host_end_orphan(&(struct worker_id){id->pid, id->started}, NULL);
		sweep_end();
		sweep_expect(!is_gone, "the orphan counts as gone");
		if (child_end_of(orphan.child->process).status != STILL_ACTIVE ||
		    loop_fixture_run(&loop, &orphan.has_ended, 100)) {
			ck_assert(loop_fixture_run(&loop, &orphan.has_ended, PATIENCE_MS));
			job = OpenJobObjectA(JOB_OBJECT_QUERY, FALSE, name);
			sweep_expect(job != NULL, "the job has ended with the orphan");
			CloseHandle(job);
		}
		finish(&orphan);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_child_runs_and_is_heard_or_the_cause_is_named,
	    a_child_is_adopted_or_the_cause_is_named,
	    what_a_child_left_is_never_gone,
	    a_child_is_killed_whichever_call_fails,
	    a_worker_that_lives_never_counts_as_ended,
	    an_orphan_is_not_killed_before_its_jobs_are_taken_over,
	};
	const struct suite suite = {
	    .name = "failing children",
	    .setup = open_loop,
	    .teardown = close_loop,
	    .loops = {{a_protected_process_with_the_number_of_a_child_is_not_that_child, 2}}};
	injector_install();
	return suite_run(&suite, tests);
}
