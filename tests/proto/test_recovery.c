/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member without state: when it draws a state id or takes a new incarnation.
 */
#include "proto/lease/recovery.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

static struct solo *without_state(void)
{
	struct solo *s = solo_new();
	solo_boot(s, NULL, NULL);
	return s;
}

static bool is_outbid(struct solo *s)
{
	const uint32_t remembered = s->m.incarnation + 1;
	recovery_incarnation(solo_step(s), B, (struct stamp){remembered, 1});
	return s->m.incarnation > remembered;
}

START_TEST(a_state_id_is_drawn_once)
{
	struct solo *s = without_state();
	recovery_need_state_id(solo_step(s));
	const uint32_t drawn = s->m.next_state_id;
	ck_assert(drawn != STATE_ID_UNKNOWN && drawn != STATE_ID_INITIAL);
	recovery_need_state_id(solo_step(s));
	ck_assert_uint_eq(s->m.next_state_id, drawn);
	free(s);
}
END_TEST

START_TEST(a_member_without_a_state_id_relearns_even_if_it_has_no_vote)
{
	struct solo *s = without_state();
	solo_set_voters(s, "BCD");
	recovery_refresh(&s->m);
	ck_assert(s->m.relearning);
	free(s);
}
END_TEST

START_TEST(a_claim_to_any_role_keeps_the_incarnation)
{
	struct solo *s = solo_new();
	for (unsigned r = 0; r < SOLO_ROLES; r++) {
		s->m.roles[r].claim.state = CLAIM_SEEKING;
		ck_assert(!is_outbid(s));
		s->m.roles[r].claim.state = CLAIM_NONE;
	}
	ck_assert(is_outbid(s));
	free(s);
}
END_TEST

START_TEST(a_new_incarnation_cancels_the_heartbeat_under_way)
{
	struct solo *s = solo_new();
	s->m.pages_due = true;
	ck_assert(is_outbid(s));
	ck_assert(!s->m.pages_due);
	free(s);
}
END_TEST

START_TEST(incarnations_lost_within_a_minute_of_each_other_count_as_a_row)
{
	struct solo *s = solo_new();
	for (unsigned count = 1; count <= 3; count++) {
		solo_wait(s, 59999);
		ck_assert(is_outbid(s));
		ck_assert_uint_eq(s->m.outbid_count, count);
		ck_assert_uint_eq(solo_logged(s, DECISION_STATE_LOST), count == 1);
	}
	solo_wait(s, 60000);
	ck_assert(is_outbid(s));
	ck_assert_uint_eq(s->m.outbid_count, 1);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_state_id_is_drawn_once,
	    a_member_without_a_state_id_relearns_even_if_it_has_no_vote,
	    a_claim_to_any_role_keeps_the_incarnation,
	    a_new_incarnation_cancels_the_heartbeat_under_way,
	    incarnations_lost_within_a_minute_of_each_other_count_as_a_row,
	};
	return suite_run(&(struct suite){.name = "recovery"}, tests);
}
