/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whose word takes a member into another generation, and what one liar can make of that.
 */
#include <check.h>
#include <stdlib.h>

#include "tests/proto/puppets.h"
#include "tests/suite.h"

/* C is real. It has no majority, and hears nobody but this one. */
static struct puppets *alone_with(uint8_t other, unsigned file)
{
	struct puppets *p = puppets_running(C, SET_ABC | SET_W, file);
	puppets_silence(p, SET_ALL & ~(1u << other), true);
	puppets_beat(p, A_PROMISE);
	return p;
}

static bool follows(struct puppets *p, uint8_t liar, struct succession to, unsigned voters)
{
	puppets_enter(p, 1u << liar, to, voters);
	puppets_beat(p, 4 * A_PROMISE);
	return !generation_is_first(p->disk.succession.id);
}

START_TEST(two_members_are_followed_over_any_distance)
{
	struct puppets *p = puppets_running(C, SET_ABC, SET_ABC);
	puppets_enter(p, SET_D | SET_W, (struct succession){.id.number = 5000}, SET_D | SET_W);
	puppets_beat(p, 1);
	ck_assert_uint_eq(p->disk.succession.id.number, 5000);
	free(p);
}
END_TEST

START_TEST(nobody_is_followed_alone_by_a_member_with_a_majority)
{
	for (uint8_t liar = A; liar < PUPPETS; liar++) {
		if (liar == C)
			continue;
		struct puppets *p = puppets_running(C, SET_ABC | SET_W, SET_ABC | SET_W);
		ck_assert(!follows(p, liar, succession_second(), SET_ABC | SET_W));
		ck_assert(p->decided[DECISION_GENERATION_DOUBTED]);
		ck_assert(!follows(p, liar, succession_second(), SET_AB | SET_W));
		ck_assert(!follows(p, liar, succession_forced(liar, true), 1u << liar));
		free(p);
	}
}
END_TEST

START_TEST(a_member_without_memory_is_no_second_word)
{
	struct puppets *p = puppets_running(C, SET_ABC, SET_ABC);
	p->of[D].relearning = true;
	puppets_enter(p, SET_D, succession_second(), SET_W);
	ck_assert(!follows(p, W, succession_second(), SET_W));
	free(p);
}
END_TEST

START_TEST(a_voter_completes_what_the_others_have_accepted)
{
	struct puppets *p = puppets_running(C, SET_ABC, SET_ABC);
	const struct succession accepted = {
	    .promised = 1, .accepted = 1, .change = {CHANGE_ADD, D + 1}};
	puppets_enter(p, SET_B, accepted, SET_ABC);
	ck_assert(!follows(p, W, succession_second(), SET_ABCD));
	p->of[W].is_silent = true;
	puppets_beat(p, A_PROMISE);
	ck_assert(follows(p, A, succession_second(), SET_ABCD));
	free(p);
}
END_TEST

START_TEST(a_stranded_member_follows_a_voter_only_where_its_file_would)
{
	struct puppets *p = alone_with(W, SET_B | SET_C | SET_W);
	ck_assert(!follows(p, W, succession_second(), SET_W));
	ck_assert(!follows(p, W, succession_second(), SET_ALL));
	ck_assert(!follows(p, W, (struct succession){.id.number = UINT32_MAX}, SET_ABC | SET_W));
	ck_assert(follows(p, W, succession_second(), SET_B | SET_C | SET_W));
	free(p);
}
END_TEST

START_TEST(a_stranded_member_follows_nobody_without_a_vote)
{
	struct puppets *p = alone_with(D, SET_ABC | SET_W);
	ck_assert(!follows(p, D, succession_second(), SET_ABC | SET_W));
	ck_assert(!follows(p, D, succession_forced(D, true), SET_D));
	free(p);
}
END_TEST

START_TEST(a_witness_forces_nothing)
{
	struct puppets *p = alone_with(W, SET_ABC | SET_W);
	ck_assert(!follows(p, W, succession_forced(A, true), SET_W));
	free(p);
}
END_TEST

/* What failoverd-protocol(7) admits. */
START_TEST(the_key_of_a_voting_node_forces_a_stranded_member_unless_that_is_switched_off)
{
	struct puppets *p = alone_with(A, SET_ABC | SET_W);
	p->setup.may_force = false;
	ck_assert(!follows(p, A, succession_forced(A, true), SET_A));
	p->setup.may_force = true;
	ck_assert(follows(p, A, succession_forced(A, true), SET_A));
	free(p);
}
END_TEST

START_TEST(a_member_that_has_just_started_is_not_stranded)
{
	struct puppets *p = puppets_new(C, SET_ABC, SET_ABC);
	p->of[B].is_silent = true;
	puppets_enter(p, SET_A, succession_forced(A, true), SET_A);
	puppets_boot(p, true);
	puppets_beat(p, A_MOMENT);
	p->of[B].is_silent = false;
	puppets_claim(p, B, CLAIM_HOLDING, 3);
	ck_assert(!follows(p, A, succession_forced(A, true), SET_A));
	free(p);
}
END_TEST

START_TEST(a_member_without_memory_follows_one_only_if_it_is_a_voting_node_and_undisputed)
{
	struct puppets *p = puppets_new(C, SET_ABC, SET_ABC | SET_W);
	puppets_silence(p, SET_AB | SET_D, true);
	puppets_boot(p, false);
	ck_assert(!follows(p, W, succession_second(), SET_W));
	puppets_silence(p, SET_W, true);
	puppets_silence(p, SET_D, false);
	ck_assert(!follows(p, D, succession_second(), SET_D));
	puppets_silence(p, SET_A, false);
	ck_assert(!follows(p, A, succession_second(), SET_A));
	puppets_silence(p, SET_D, true);
	ck_assert(follows(p, A, succession_second(), SET_A));
	free(p);
}
END_TEST

START_TEST(joining_members_lead_nobody_into_a_forced_generation)
{
	struct puppets *p = alone_with(A, SET_ABC | SET_W);
	struct succession replaced = succession_forced(A, true);
	replaced.is_joining = true;
	p->of[D].is_silent = false;
	puppets_enter(p, SET_D, replaced, SET_A);
	ck_assert(!follows(p, A, replaced, SET_A));
	free(p);
}
END_TEST

START_TEST(the_only_voter_leads_nobody_to_the_last_generation)
{
	struct puppets *p = puppets_running(C, SET_A, SET_A);
	ck_assert(!follows(p, A, (struct succession){.id.number = UINT32_MAX}, SET_A));
	ck_assert(follows(p, A, succession_second(), SET_AB));
	free(p);
}
END_TEST

static void make_doubt(struct puppets *p)
{
	p->of[A].echoes_ahead = 5;
	puppets_beat(p, 1);
	p->of[A].echoes_ahead = 0;
	ck_assert(p->member.relearning);
}

START_TEST(a_member_that_is_made_to_doubt_its_memory_keeps_its_voters)
{
	struct puppets *p = alone_with(A, SET_ABC | SET_W);
	make_doubt(p);
	ck_assert(!follows(p, A, succession_second(), SET_A));
	free(p);
}
END_TEST

/* C is real, the voters are A, C and W, and A's key is stolen. */
static struct puppets *beside_thief(void)
{
	const unsigned voters = SET_A | SET_C | SET_W;
	struct puppets *p = puppets_running(C, voters, voters);
	puppets_silence(p, SET_B | SET_D, true);
	return p;
}

START_TEST(a_voter_that_is_made_to_doubt_leaves_nobody_to_be_forced)
{
	struct puppets *p = beside_thief();
	p->of[W].relearning = true;
	ck_assert(!follows(p, A, succession_forced(A, true), SET_A));
	/* Nor does a moment in which it is not heard. */
	p->of[W].is_silent = true;
	puppets_beat(p, A_PROMISE);
	ck_assert(generation_is_first(p->disk.succession.id));
	puppets_beat(p, A_PROMISE);
	ck_assert_uint_eq(p->disk.succession.id.force, 1);
	free(p);
}
END_TEST

START_TEST(a_member_that_is_made_to_doubt_is_not_forced_either)
{
	struct puppets *p = beside_thief();
	puppets_enter(p, SET_A, succession_forced(A, true), SET_A);
	make_doubt(p);
	ck_assert(!follows(p, A, succession_forced(A, true), SET_A));
	free(p);
}
END_TEST

START_TEST(the_abstention_after_a_doubt_is_not_that_of_a_boot)
{
	struct puppets *p = puppets_running(C, SET_ALL, SET_ALL);
	make_doubt(p);
	puppets_beat(p, A_MOMENT);
	ck_assert(!p->member.relearning && p->member.abstaining);
	ck_assert(!follows(p, A, succession_forced(A, true), SET_A));
	free(p);
}
END_TEST

START_TEST(a_voter_that_is_led_ahead_leaves_nobody_to_be_forced)
{
	struct puppets *p = beside_thief();
	p->of[W].relearning = true;
	puppets_enter(p, SET_W, succession_second(), SET_A | SET_C | SET_W);
	ck_assert(!follows(p, A, succession_forced(A, true), SET_A));
	free(p);
}
END_TEST

START_TEST(a_majority_without_memory_is_forced_when_one_of_it_joins)
{
	for (int is_self = 0; is_self < 2; is_self++) {
		struct puppets *p = beside_thief();
		p->of[W].relearning = true;
		p->of[W].said.succession.is_joining = !is_self;
		puppets_enter(p, SET_A, succession_forced(A, true), SET_A);
		p->disk.relearning = true;
		p->disk.succession.id.number = p->of[W].said.succession.id.number = 1;
		puppets_boot(p, true);
		if (is_self)
			member_join(&p->member);
		puppets_beat(p, 2 * A_PROMISE);
		ck_assert_uint_eq(p->disk.succession.id.force, 1);
		free(p);
	}
}
END_TEST

/* C was away, and W has lost its disk: it does not know whom of the two to believe. */
START_TEST(a_voter_without_memory_keeps_nobody_from_a_successor)
{
	struct puppets *p = beside_thief();
	p->of[W].relearning = true;
	ck_assert(follows(p, A, succession_second(), SET_A | SET_C | SET_W));
	free(p);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    two_members_are_followed_over_any_distance,
	    nobody_is_followed_alone_by_a_member_with_a_majority,
	    a_member_without_memory_is_no_second_word,
	    a_voter_completes_what_the_others_have_accepted,
	    a_stranded_member_follows_a_voter_only_where_its_file_would,
	    a_stranded_member_follows_nobody_without_a_vote,
	    a_witness_forces_nothing,
	    the_key_of_a_voting_node_forces_a_stranded_member_unless_that_is_switched_off,
	    a_member_that_has_just_started_is_not_stranded,
	    a_member_without_memory_follows_one_only_if_it_is_a_voting_node_and_undisputed,
	    joining_members_lead_nobody_into_a_forced_generation,
	    the_only_voter_leads_nobody_to_the_last_generation,
	    a_member_that_is_made_to_doubt_its_memory_keeps_its_voters,
	    a_voter_that_is_made_to_doubt_leaves_nobody_to_be_forced,
	    a_member_that_is_made_to_doubt_is_not_forced_either,
	    the_abstention_after_a_doubt_is_not_that_of_a_boot,
	    a_voter_that_is_led_ahead_leaves_nobody_to_be_forced,
	    a_majority_without_memory_is_forced_when_one_of_it_joins,
	    a_voter_without_memory_keeps_nobody_from_a_successor,
	};
	return suite_run(&(struct suite){.name = "catch_up"}, tests);
}
