/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which claims come before the voter, and what is noted of its answer.
 */
#include "proto/lease/voting.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/lease_bench.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

static void ask(struct bench *b, uint8_t peer, enum claim_state state, uint64_t epoch)
{
	bench_report(b, peer, state, epoch);
	voting_hear(&b->step, BENCH_ROLE, peer);
}

START_TEST(a_grant_is_dated_by_the_last_page_before_it)
{
	struct bench *b = bench_new(3);
	ask(b, BETA, CLAIM_SEEKING, 1);
	ck_assert_uint_eq(b->role->granted_at_seq, b->m.seq);
	free(b);
}
END_TEST

START_TEST(a_refusal_is_logged_unless_a_seeker_is_a_moment_early)
{
	enum { A_MOMENT_EARLY, A_HEARTBEAT_EARLY, OWNER, ENDLESS, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = bench_new(3);
		ask(b, BETA, CLAIM_HOLDING, 1);
		b->role->voter.until = bench_at(c == A_HEARTBEAT_EARLY ? 200 : 199);
		b->role->voter.endless = c == ENDLESS;
		ask(b, THIRD, c == OWNER ? CLAIM_HOLDING : CLAIM_SEEKING, 2);
		ck_assert_msg((bench_logged(b, DECISION_REFUSED) > 0) == (c != A_MOMENT_EARLY),
		              "case %d", c);
		free(b);
	}
}
END_TEST

START_TEST(a_member_that_lost_its_vote_can_free_what_its_last_process_promised_itself)
{
	struct bench *b = bench_new(3);
	bench_claim(b, CLAIM_HOLDING, 1000);
	voting_self(&b->step, BENCH_ROLE);
	b->m.incarnation++;
	b->m.relearning = true;
	voting_self(&b->step, BENCH_ROLE);
	ck_assert(voting_none(&b->step, BENCH_ROLE, b->m.self_id,
	                      (struct stamp){b->m.incarnation, b->m.seq + 1}));
	free(b);
}
END_TEST

START_TEST(a_member_that_lost_its_vote_reports_no_renewal_to_another)
{
	struct bench *b = bench_new(3);
	ask(b, BETA, CLAIM_HOLDING, 1);
	const struct stamp granted_by = b->role->voter.by;
	b->m.relearning = true;
	ask(b, BETA, CLAIM_HOLDING, 1);
	ck_assert(stamp_equal(b->role->voter.by, granted_by));
	free(b);
}
END_TEST

START_TEST(a_resource_that_is_promised_in_another_role_is_refused_but_the_epoch_is_noted)
{
	struct bench *b = bench_new(3);
	const struct identities address = {.count = 1, .ids = {7}};
	b->setup.roles[BENCH_ROLE].identities = b->m.roles[0].promised = address;
	b->m.roles[0].voter =
	    (struct voter){.holder = b->setup.members[THIRD].id, .until = bench_at(1000)};
	ask(b, BETA, CLAIM_SEEKING, 5);
	ck_assert_uint_eq(b->role->voter.seen, 5);
	ck_assert_uint_eq(b->role->voter.top, 0);
	ask(b, BETA, CLAIM_HOLDING, 5);
	ck_assert_uint_eq(b->role->voter.top, 5);
	ck_assert_uint_eq(b->role->voter.holder, 0);
	free(b);
}
END_TEST

START_TEST(a_promise_has_no_end_if_either_file_asks_for_fencing)
{
	enum { NEITHER, CLAIMANT, VOTER, ROLE_REMOVED, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = bench_new(3);
		b->setup.roles[BENCH_ROLE].fences = c == VOTER || c == ROLE_REMOVED;
		if (c == ROLE_REMOVED)
			b->setup.role_count--;
		bench_report(b, BETA, CLAIM_SEEKING, 1)->report.fences = c == CLAIMANT;
		voting_hear(&b->step, BENCH_ROLE, BETA);
		ck_assert_msg(b->role->voter.endless == (c == CLAIMANT || c == VOTER), "case %d",
		              c);
		free(b);
	}
}
END_TEST

START_TEST(a_vote_is_offered_to_a_seeker_only_if_it_can_be_given_and_no_owner_needs_it)
{
	enum { AVAILABLE, ABSTAINS, RELEARNS, OWN_VOTE, OWNER_HEARD, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = bench_new(3);
		bench_report(b, BETA, CLAIM_SEEKING, 2);
		bench_report(b, THIRD, c == OWNER_HEARD ? CLAIM_HOLDING : CLAIM_NONE, 1);
		b->m.abstaining = c == ABSTAINS;
		b->m.relearning = c == RELEARNS;
		b->role->voter.holder = c == OWN_VOTE ? b->m.self_id : 0;
		ck_assert_int_eq(voting_update(&b->step, BENCH_ROLE),
		                 c == AVAILABLE ? member_bit(BETA) : 0);
		free(b);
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
