/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the effects of a step tell the shell, and which log lines give way.
 */
#include "proto/state/step.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { FLOOD = 1000 };

static bool logs_line_about(struct solo *s, uint8_t peer)
{
	step_log_limited(solo_step(s),
	                 (struct decision){.kind = DECISION_PEER_HEARD, .peer = peer});
	return solo_logged(s, DECISION_PEER_HEARD) == 1;
}

START_TEST(log_lines_leave_room_for_every_act)
{
	struct solo *s = solo_new();
	struct step *step = solo_step(s);
	for (unsigned i = 0; i < EFFECTS_MAX; i++)
		step_log(step, (struct decision){.kind = DECISION_ARMED, .peer = NO_MEMBER});
	ck_assert_uint_eq(EFFECTS_MAX - (unsigned)s->out.count, ACTS_MAX);
	free(s);
}
END_TEST

START_TEST(lines_that_no_peer_provokes_are_not_limited)
{
	struct solo *s = solo_new();
	for (unsigned i = 0; i < FLOOD; i++) {
		ck_assert(logs_line_about(s, NO_MEMBER));
		ck_assert(logs_line_about(s, A));
	}
	free(s);
}
END_TEST

START_TEST(lines_that_were_left_out_are_mentioned_once)
{
	struct solo *s = solo_new();
	for (unsigned i = 0; i < FLOOD; i++)
		logs_line_about(s, B);
	ck_assert(!logs_line_about(s, B));
	for (unsigned minute = 1; minute <= 2; minute++) {
		solo_wait(s, 60000);
		ck_assert(logs_line_about(s, B));
		ck_assert_uint_eq(solo_logged(s, DECISION_LEFT_OUT), minute == 1);
	}
	free(s);
}
END_TEST

START_TEST(a_forced_release_has_a_limit_and_the_next_start_has_none)
{
	struct solo *s = solo_new();
	const struct effect *effect = &s->out.items[0];
	s->m.roles[0].claim.forced = true;
	s->m.roles[0].claim.release_limit = span_ms(300);
	step_release(solo_step(s), 0);
	ck_assert(effect->as.resources.forced);
	ck_assert_int_eq(effect->as.resources.limit.ns, span_ms(300).ns);
	step_start(solo_step(s), 1);
	ck_assert(!effect->as.resources.forced);
	ck_assert_int_eq(effect->as.resources.limit.ns, 0);
	free(s);
}
END_TEST

START_TEST(a_restart_or_reload_names_its_role_and_resource)
{
	const struct row {
		struct request request;
		bool reloads;
	} rows[] = {
	    {{.kind = REQUEST_RESTART}, false},
	    {{.kind = REQUEST_RELOAD, .target = 7}, true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const struct effect *effect = &s->out.items[0];
		step_restart(solo_step(s), LAST_ROLE, &row->request);
		ck_assert_int_eq(effect->kind, EFFECT_RESTART);
		ck_assert_uint_eq(effect->as.restart.role, LAST_ROLE);
		ck_assert_uint_eq(effect->as.restart.resource, row->request.target);
		ck_assert_int_eq(effect->as.restart.reloads, row->reloads);
		free(s);
	}
}
END_TEST

START_TEST(clearing_and_fencing_name_their_role)
{
	struct solo *s = solo_new();
	step_clear(solo_step(s), LAST_ROLE);
	step_fence(&s->step, EFFECT_FENCE, E, LAST_ROLE);
	ck_assert_uint_eq(s->out.items[0].as.resources.role, LAST_ROLE);
	ck_assert_uint_eq(s->out.items[1].as.fence.role, LAST_ROLE);
	free(s);
}
END_TEST

START_TEST(a_status_query_says_whether_it_is_a_test)
{
	struct solo *s = solo_new();
	s->m.peers[B].status.is_test = true;
	step_status(solo_step(s), B);
	ck_assert(s->out.items[0].as.status.is_test);
	step_status(solo_step(s), C);
	ck_assert(!s->out.items[0].as.status.is_test);
	free(s);
}
END_TEST

/* The first outputs of the reference implementation for this seed. */
START_TEST(the_jitter_is_splitmix64)
{
	struct solo *s = solo_new();
	const struct span any = {INT64_MAX};
	s->m.random = 1234567;
	ck_assert_int_eq(step_jitter(solo_step(s), any).ns, INT64_C(6457827717110365317));
	ck_assert_int_eq(step_jitter(solo_step(s), any).ns, INT64_C(3203168211198807973));
	free(s);
}
END_TEST

START_TEST(a_limit_of_zero_gives_no_jitter)
{
	struct solo *s = solo_new();
	ck_assert_int_eq(step_jitter(solo_step(s), span_ms(0)).ns, 0);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    log_lines_leave_room_for_every_act,
	    lines_that_no_peer_provokes_are_not_limited,
	    lines_that_were_left_out_are_mentioned_once,
	    a_forced_release_has_a_limit_and_the_next_start_has_none,
	    a_restart_or_reload_names_its_role_and_resource,
	    clearing_and_fencing_name_their_role,
	    a_status_query_says_whether_it_is_a_test,
	    the_jitter_is_splitmix64,
	    a_limit_of_zero_gives_no_jitter,
	};
	return suite_run(&(struct suite){.name = "step"}, tests);
}
