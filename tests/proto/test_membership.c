/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The order of generations, and what becomes of a voter that has lost its state.
 */
#include <check.h>
#include <stdlib.h>

#include "tests/proto/puppets.h"
#include "tests/suite.h"

static struct succession at(uint32_t force, uint32_t tag, uint32_t number)
{
	return (struct succession){.id = {force, tag, number}, .forcing.maker = force != 0};
}

/* C is real, and has a majority with A and B. D alone, which has no vote, is elsewhere. */
static bool follows(struct succession own, struct succession its, unsigned voters,
                    uint32_t state_id)
{
	struct puppets *p = puppets_new(C, SET_ABC, SET_ABC);
	p->disk.succession = own;
	puppets_enter(p, SET_ALL, own, SET_ABC);
	puppets_enter(p, SET_D, its, voters);
	p->of[D].state_id = state_id;
	puppets_boot(p, true);
	puppets_beat(p, A_MOMENT);
	const bool has_followed = voters_contain(&p->disk.voters, D + 1);
	free(p);
	return has_followed;
}

START_TEST(one_member_is_followed_to_any_later_generation_and_to_no_earlier_one)
{
	const struct succession order[] = {at(0, 0, 0), at(0, 0, 1), at(0, 0, 5000), at(1, 7, 0),
	                                   at(1, 7, 9), at(1, 8, 0), at(2, 1, 0)};
	for (size_t i = 0; i < sizeof order / sizeof *order; i++)
		for (size_t j = 0; j < sizeof order / sizeof *order; j++)
			ck_assert(follows(order[i], order[j], SET_D, 0) == (j > i));
}
END_TEST

START_TEST(of_two_first_generations_the_larger_wins_but_not_a_mere_file)
{
	ck_assert(follows(at(0, 0, 0), at(0, 0, 0), SET_ALL, STATE_ID_INITIAL));
	ck_assert(!follows(at(0, 0, 0), at(0, 0, 0), SET_ALL, STATE_ID_UNKNOWN));
	ck_assert(!follows(at(0, 0, 0), at(0, 0, 0), SET_ALL, 7));
}
END_TEST

START_TEST(a_member_that_stays_in_another_generation_is_reported)
{
	struct puppets *p = puppets_running(C, SET_ABC, SET_ABC);
	struct membership_view view;
	puppets_enter(p, SET_ALL & ~SET_D, succession_second(), SET_ABC);
	puppets_beat(p, A_MOMENT);
	member_view_membership(&p->member, p->now, &view);
	ck_assert_uint_eq(view.apart, 0);
	puppets_beat(p, A_PROMISE);
	member_view_membership(&p->member, p->now, &view);
	ck_assert_uint_eq(view.apart, SET_D);
	free(p);
}
END_TEST

START_TEST(without_its_state_a_member_votes_only_when_it_is_added_with_the_new_one)
{
	struct puppets *p = puppets_new(C, SET_ABC, SET_ABC);
	puppets_boot(p, false);
	puppets_claim(p, A, CLAIM_HOLDING, 3);
	puppets_beat(p, 2 * A_PROMISE);
	puppets_enter(p, SET_ALL, at(0, 0, 4), SET_ABC);
	puppets_beat(p, 2 * A_PROMISE);
	ck_assert(p->page.relearning && p->page.roles[0].holder == 0);
	puppets_enter(p, SET_A, at(0, 0, 6), SET_ABC);
	p->of[A].said.voters.state_ids[C] = p->page.state_id;
	puppets_beat(p, A_MOMENT);
	ck_assert(!p->page.relearning && p->page.roles[0].holder == A + 1);
	free(p);
}
END_TEST

static void lose_state(struct puppets *p, uint8_t member)
{
	p->of[member].relearning = true;
	p->of[member].state_id = 7;
}

START_TEST(the_vote_of_a_member_without_its_state_does_not_count)
{
	struct puppets *p = puppets_new(A, SET_ABC, SET_ABC);
	p->disk.paused = false;
	lose_state(p, B);
	p->of[B].grants = true;
	puppets_boot(p, true);
	puppets_beat(p, 3 * A_PROMISE);
	ck_assert(p->decided[DECISION_SEEKING] && !p->decided[DECISION_TAKEN]);
	free(p);
}
END_TEST

enum flaw { FLAW_NONE, FLAW_ABSENT, FLAW_ABSTAINING, FLAW_MAY_BE_NEW, FLAW_THIRD_VOTER, FLAWS };

/* B has lost its state, so A is no majority. */
START_TEST(less_than_a_majority_removes_a_voter_only_while_every_member_is_there)
{
	for (unsigned flaw = 0; flaw < FLAWS; flaw++) {
		const unsigned voters = flaw == FLAW_THIRD_VOTER ? SET_ABC : SET_AB;
		struct puppets *p = puppets_new(A, voters, voters);
		lose_state(p, B);
		p->of[D].is_silent = flaw == FLAW_ABSENT;
		p->of[B].abstaining = flaw == FLAW_ABSTAINING;
		p->of[B].state_id *= flaw != FLAW_MAY_BE_NEW;
		puppets_boot(p, true);
		puppets_beat(p, 2 * A_PROMISE);
		ck_assert_uint_eq(p->disk.succession.id.number, flaw == FLAW_NONE ? 2 : 0);
		free(p);
	}
}
END_TEST

START_TEST(a_member_without_its_state_is_no_part_of_the_majority_that_settles)
{
	struct puppets *p = puppets_running(A, SET_ABCD, SET_ABC);
	lose_state(p, B);
	p->of[C].is_silent = true;
	puppets_enter(p, SET_ALL & ~SET_C, succession_second(), SET_ABC);
	puppets_beat(p, 3 * A_PROMISE);
	ck_assert(p->disk.succession.is_unsettled);
	free(p);
}
END_TEST

START_TEST(a_member_that_is_promised_to_another_owner_is_not_added_yet)
{
	struct puppets *p = puppets_new(A, SET_A, SET_AB);
	p->disk.paused = false;
	p->of[B].is_silent = true;
	puppets_boot(p, true);
	puppets_beat(p, 2 * A_PROMISE);
	p->of[B].is_silent = false;
	p->of[B].role = (struct role_report){p->of[B].role.role, .holder = C + 1, .granted = 1,
	                                     .by = {1, 1}, .top = 1};
	puppets_beat(p, A_PROMISE);
	ck_assert_uint_eq(p->disk.voters.count, 1);
	p->of[B].grants = true;
	puppets_beat(p, A_PROMISE);
	ck_assert(p->disk.voters.count == 2 && member_may_act(&p->member, 0, p->now));
	free(p);
}
END_TEST

/* Puppets echo only the real member: C hears A, and not B. */
START_TEST(a_vote_is_shown_as_stale_only_if_its_voter_does_not_hear_the_holder)
{
	struct puppets *p = puppets_running(A, SET_ABC, SET_ABC);
	struct role_report *vote = &p->of[C].role;
	vote->endless = true;
	vote->granted = vote->top = 1;
	vote->by = (struct stamp){1, 1};
	vote->holder = B + 1;
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(member_stale_vote(&p->member, 0, p->now).voter, C);
	vote->holder = A + 1;
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(member_stale_vote(&p->member, 0, p->now).voter, NO_MEMBER);
	free(p);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    one_member_is_followed_to_any_later_generation_and_to_no_earlier_one,
	    of_two_first_generations_the_larger_wins_but_not_a_mere_file,
	    a_member_that_stays_in_another_generation_is_reported,
	    without_its_state_a_member_votes_only_when_it_is_added_with_the_new_one,
	    the_vote_of_a_member_without_its_state_does_not_count,
	    less_than_a_majority_removes_a_voter_only_while_every_member_is_there,
	    a_member_without_its_state_is_no_part_of_the_majority_that_settles,
	    a_member_that_is_promised_to_another_owner_is_not_added_yet,
	    a_vote_is_shown_as_stale_only_if_its_voter_does_not_hear_the_holder,
	};
	return suite_run(&(struct suite){.name = "membership"}, tests);
}
