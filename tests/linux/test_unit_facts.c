/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What follows from the properties of a failed unit: whether its work may still run.
 */
#include "daemon/platform/linux/service/systemd_unit.h"

#include <check.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "config/digest.h"
#include "tests/suite.h"

/* In microseconds. The stop command runs from STOP to STOP_END. */
enum { BEGAN = 1000000, ACTIVE = 2000000, BEFORE = 3000000, STOP = 4000000 };
enum { DURING = 5000000, STOP_END = 6000000, AFTER = 7000000 };

enum outcome { SUCCEEDS, FAILS, IS_KILLED, IS_KILLED_IGNORED, IS_SKIPPED };

static const struct unit_command runs[] = {
    [SUCCEEDS] = {0, 0, STOP, STOP_END, CLD_EXITED, 0, false, false},
    [FAILS] = {0, 0, STOP, STOP_END, CLD_EXITED, 1, false, false},
    [IS_KILLED] = {0, 0, STOP, STOP_END, CLD_KILLED, SIGTERM, false, false},
    [IS_KILLED_IGNORED] = {0, 1, STOP, STOP_END, CLD_KILLED, SIGTERM, false, false},
    [IS_SKIPPED] = {0},
};

struct run {
	const char *path; /* NULL: there is no such command */
	enum outcome outcome;
};

static void add(struct unit_commands *commands, struct run run)
{
	struct unit_command command = runs[run.outcome];
	if (run.path == NULL)
		return;
	command.digest = digest_bytes(run.path, strlen(run.path));
	command.is_kill = unit_program_is_kill(run.path, strlen(run.path));
	unit_commands_add(commands, &command);
}

static const struct story {
	const char *what;
	bool may_still_run, remains, never_active, timed_out, forks, is_mixed, is_reset;
	bool starts_container;
	struct {
		int code, status;
		uint64_t ended;
	} main;
	struct run stop, post;
} stories[] = {
    {"oneshot, stop fails", true, .remains = true, .stop = {"/bin/stop", FAILS}},
    {"oneshot, stop killed in spite of its -", true, .remains = true,
     .stop = {"/bin/stop", IS_KILLED_IGNORED}},
    {"oneshot, ExecStopPost fails", true, .remains = true, .stop = {"/bin/stop", SUCCEEDS},
     .post = {"/bin/post", FAILS}},
    {"oneshot, forgotten by a daemon-reload", true, .remains = true,
     .main = {CLD_EXITED, 0, BEFORE}, .stop = {"/bin/stop", IS_SKIPPED}},
    {"oneshot, a process left over timed out", false, .remains = true, .timed_out = true,
     .stop = {"/bin/stop", SUCCEEDS}},
    {"oneshot, start fails", true, .remains = true, .never_active = true,
     .main = {CLD_EXITED, 1, BEFORE}, .stop = {"/bin/stop", IS_SKIPPED},
     .post = {"/bin/post", FAILS}},
    {"oneshot, nothing could be run", false, .remains = true, .stop = {"/bin/stop", IS_SKIPPED}},
    {"oneshot, ExecStartPost fails", true, .remains = true, .never_active = true,
     .main = {CLD_EXITED, 0, BEFORE}, .stop = {"/bin/stop", IS_SKIPPED}},
    {"oneshot, start killed", true, .remains = true, .never_active = true,
     .main = {CLD_KILLED, SIGKILL, BEFORE}, .stop = {"/bin/stop", IS_SKIPPED}},
    {"oneshot, start killed and cleaned up", false, .remains = true, .never_active = true,
     .main = {CLD_KILLED, SIGKILL, BEFORE}, .stop = {"/bin/stop", IS_SKIPPED},
     .post = {"/bin/stop", SUCCEEDS}},
    {"server crashes", false, .forks = true, .is_mixed = true,
     .main = {CLD_KILLED, SIGKILL, BEFORE}, .stop = {"/bin/stop", IS_SKIPPED}},
    {"server ends, stop finds none", false, .forks = true, .is_mixed = true,
     .main = {CLD_EXITED, 0, BEFORE}, .stop = {"/bin/stop", FAILS}},
    {"server killed while it stops", false, .forks = true, .is_mixed = true,
     .main = {CLD_KILLED, SIGKILL, DURING}, .stop = {"/bin/stop", FAILS}},
    {"server outlives a failing stop", true, .main = {CLD_KILLED, SIGTERM, AFTER},
     .stop = {"/bin/stop", FAILS}},
    {"server and stop time out", true, .timed_out = true,
     .main = {CLD_KILLED, SIGTERM, STOP_END - 1}, .stop = {"/bin/stop", IS_KILLED}},
    {"server and a stop with - time out", false, .forks = true, .is_mixed = true, .timed_out = true,
     .main = {CLD_KILLED, SIGTERM, AFTER}, .stop = {"/bin/stop", IS_KILLED_IGNORED}},
    {"client killed", true, .main = {CLD_KILLED, SIGKILL, BEFORE},
     .stop = {"/usr/bin/docker", IS_SKIPPED}},
    {"client killed, container removed", false, .main = {CLD_KILLED, SIGKILL, BEFORE},
     .stop = {"/usr/bin/podman", IS_SKIPPED}, .post = {"/usr/bin/podman", SUCCEEDS}},
    {"client killed, another command succeeds", true, .main = {CLD_KILLED, SIGKILL, BEFORE},
     .stop = {"/bin/stop", IS_SKIPPED}, .post = {"/bin/rm", SUCCEEDS}},
    {"client killed, the repeated stop fails", true, .main = {CLD_KILLED, SIGKILL, BEFORE},
     .stop = {"/bin/stop", IS_SKIPPED}, .post = {"/bin/stop", FAILS}},
    {"forking client killed", true, .forks = true, .main = {CLD_KILLED, SIGKILL, BEFORE},
     .stop = {"/bin/stop", IS_SKIPPED}},
    {"client with KillMode=mixed killed", true, .is_mixed = true,
     .main = {CLD_KILLED, SIGKILL, BEFORE}, .stop = {"/bin/stop", IS_SKIPPED}},
    {"one signal kills client and stop", true, .main = {CLD_KILLED, SIGKILL, STOP_END},
     .stop = {"/bin/stop", IS_KILLED}},
    {"client killed, unit reset", true, .is_reset = true, .main = {CLD_KILLED, SIGKILL, BEFORE},
     .stop = {"/bin/stop", IS_SKIPPED}},
    {"client stopped, then a daemon-reload", false, .is_reset = true,
     .main = {CLD_EXITED, 143, AFTER}, .stop = {"/bin/stop", IS_SKIPPED}},
    {"client cannot be run", false, .main = {CLD_EXITED, 203, BEFORE},
     .stop = {"/bin/stop", IS_SKIPPED}},
    {"server whose stop is a signal crashes", false, .main = {CLD_KILLED, SIGSEGV, BEFORE},
     .stop = {"/bin/kill", IS_SKIPPED}},
    {"server ends, its signal finds none", false, .main = {CLD_EXITED, 0, BEFORE},
     .stop = {"kill", FAILS}},
    {"container's client killed, ExecStopPost fails", true, .starts_container = true,
     .main = {CLD_KILLED, SIGKILL, BEFORE}, .post = {"/usr/bin/docker", FAILS}},
    {"server without a stop command killed", false, .main = {CLD_KILLED, SIGKILL, BEFORE}},
    {"client exits with an error", true, .main = {CLD_EXITED, 137, BEFORE},
     .stop = {"/usr/bin/docker", IS_SKIPPED}},
};

START_TEST(a_failed_unit_may_still_run_unless_its_work_is_known_to_have_ended)
{
	const struct story *story = &stories[_i];
	struct unit_facts facts = {.load_state = "loaded",
	                           .active_state = "failed",
	                           .sub_state = "failed",
	                           .remains = story->remains,
	                           .run_began = BEGAN,
	                           .left_active = STOP,
	                           .became_active = story->never_active ? 0 : ACTIVE,
	                           .main_code = story->main.code,
	                           .main_status = story->main.status,
	                           .main_ended = story->main.ended};
	struct service_view view;
	(void)snprintf(facts.result, sizeof facts.result, story->timed_out ? "timeout" : "signal");
	(void)snprintf(facts.type, sizeof facts.type, story->forks ? "forking" : "simple");
	(void)snprintf(facts.kill_mode, sizeof facts.kill_mode,
	               story->is_mixed ? "mixed" : "control-group");
	if (story->is_reset)
		(void)snprintf(facts.active_state, sizeof facts.active_state, "inactive");
	facts.start.any_starts_container = story->starts_container;
	add(&facts.stop, story->stop);
	add(&facts.stop_post, story->post);
	unit_view(&facts, &view);
	ck_assert_msg((view.needs_stop_command && view.stop_failure != NULL) ==
	                  story->may_still_run,
	              "%s: %s", story->what, view.text);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {0};
	const struct suite suite = {
	    .name = "unit_facts",
	    .loops = {{a_failed_unit_may_still_run_unless_its_work_is_known_to_have_ended,
	               sizeof stories / sizeof *stories}},
	};
	return suite_run(&suite, tests);
}
