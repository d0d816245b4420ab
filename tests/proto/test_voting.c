/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which claims come before the voter, and what is noted of its answer.
 */
#include "proto/lease/voting.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

static void ask(struct solo *s, uint8_t peer, enum claim_state state, uint64_t epoch)
{
	solo_hear_claim(s, peer, state, epoch);
	voting_hear(&s->step, CLAIM_ROLE, peer);
}

START_TEST(a_grant_is_dated_by_the_last_page_before_it)
{
	struct solo *s = solo_among(3);
	ask(s, B, CLAIM_SEEKING, 1);
	ck_assert_uint_eq(s->role->granted_at_seq, s->m.seq);
	free(s);
}
END_TEST

START_TEST(a_refusal_is_logged_unless_a_seeker_is_a_moment_early)
{
	enum { A_MOMENT_EARLY, A_HEARTBEAT_EARLY, OWNER, ENDLESS, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = solo_among(3);
		ask(s, B, CLAIM_HOLDING, 1);
		s->role->voter.until = solo_at(c == A_HEARTBEAT_EARLY ? 200 : 199);
		s->role->voter.endless = c == ENDLESS;
		ask(s, C, c == OWNER ? CLAIM_HOLDING : CLAIM_SEEKING, 2);
		ck_assert_msg((solo_logged(s, DECISION_REFUSED) > 0) == (c != A_MOMENT_EARLY),
		              "case %d", c);
		free(s);
	}
}
END_TEST

START_TEST(a_member_that_lost_its_vote_can_free_what_its_last_process_promised_itself)
{
	struct solo *s = solo_among(3);
	solo_claim(s, CLAIM_HOLDING, 1000);
	voting_self(&s->step, CLAIM_ROLE);
	s->m.incarnation++;
	s->m.relearning = true;
	voting_self(&s->step, CLAIM_ROLE);
	ck_assert(voting_none(&s->step, CLAIM_ROLE, s->m.self_id,
	                      (struct stamp){s->m.incarnation, s->m.seq + 1}));
	free(s);
}
END_TEST

START_TEST(a_member_that_lost_its_vote_reports_no_renewal_to_another)
{
	struct solo *s = solo_among(3);
	ask(s, B, CLAIM_HOLDING, 1);
	const struct stamp granted_by = s->role->voter.by;
	s->m.relearning = true;
	ask(s, B, CLAIM_HOLDING, 1);
	ck_assert(stamp_equal(s->role->voter.by, granted_by));
	free(s);
}
END_TEST

START_TEST(a_resource_that_is_promised_in_another_role_is_refused_but_the_epoch_is_noted)
{
	struct solo *s = solo_among(3);
	const struct identities address = {.count = 1, .ids = {7}};
	s->setup.roles[CLAIM_ROLE].identities = s->m.roles[0].promised = address;
	s->m.roles[0].voter =
	    (struct voter){.holder = s->setup.members[C].id, .until = solo_at(1000)};
	ask(s, B, CLAIM_SEEKING, 5);
	ck_assert_uint_eq(s->role->voter.seen, 5);
	ck_assert_uint_eq(s->role->voter.top, 0);
	ask(s, B, CLAIM_HOLDING, 5);
	ck_assert_uint_eq(s->role->voter.top, 5);
	ck_assert_uint_eq(s->role->voter.holder, 0);
	free(s);
}
END_TEST

START_TEST(a_promise_has_no_end_if_either_file_asks_for_fencing)
{
	enum { NEITHER, CLAIMANT, VOTER, ROLE_REMOVED, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = solo_among(3);
		s->setup.roles[CLAIM_ROLE].fences = c == VOTER || c == ROLE_REMOVED;
		if (c == ROLE_REMOVED)
			s->setup.role_count--;
		solo_hear_claim(s, B, CLAIM_SEEKING, 1)->report.fences = c == CLAIMANT;
		voting_hear(&s->step, CLAIM_ROLE, B);
		ck_assert_msg(s->role->voter.endless == (c == CLAIMANT || c == VOTER), "case %d",
		              c);
		free(s);
	}
}
END_TEST

START_TEST(a_vote_is_offered_to_a_seeker_only_if_it_can_be_given_and_no_owner_needs_it)
{
	enum { AVAILABLE, ABSTAINS, RELEARNS, OWN_VOTE, OWNER_HEARD, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = solo_among(3);
		solo_hear_claim(s, B, CLAIM_SEEKING, 2);
		solo_hear_claim(s, C, c == OWNER_HEARD ? CLAIM_HOLDING : CLAIM_NONE, 1);
		s->m.abstaining = c == ABSTAINS;
		s->m.relearning = c == RELEARNS;
		s->role->voter.holder = c == OWN_VOTE ? s->m.self_id : 0;
		ck_assert_int_eq(voting_update(&s->step, CLAIM_ROLE),
		                 c == AVAILABLE ? member_bit(B) : 0);
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_grant_is_dated_by_the_last_page_before_it,
	    a_refusal_is_logged_unless_a_seeker_is_a_moment_early,
	    a_member_that_lost_its_vote_can_free_what_its_last_process_promised_itself,
	    a_member_that_lost_its_vote_reports_no_renewal_to_another,
	    a_resource_that_is_promised_in_another_role_is_refused_but_the_epoch_is_noted,
	    a_promise_has_no_end_if_either_file_asks_for_fencing,
	    a_vote_is_offered_to_a_seeker_only_if_it_can_be_given_and_no_owner_needs_it,
	};
	return suite_run(&(struct suite){.name = "voting"}, tests);
}
