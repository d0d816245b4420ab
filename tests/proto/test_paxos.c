/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The choice of a successor, by one acceptor or proposer among puppets.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/voters/paxos.h"
#include "tests/proto/puppets.h"
#include "tests/suite.h"

static const struct change add_d = {CHANGE_ADD, D + 1, 0}, add_w = {CHANGE_ADD, W + 1, 0};

static void ask(struct puppets *p, uint8_t proposer, uint64_t ballot, struct change proposal)
{
	p->of[proposer].said.stance.ballot = ballot;
	p->of[proposer].said.stance.proposal = proposal;
	puppets_beat(p, A_MOMENT);
}

static void accept(struct puppets *p, uint8_t voter, uint64_t ballot, struct change change)
{
	struct succession *its = &p->of[voter].said.succession;
	its->promised = its->accepted = ballot;
	its->change = change;
}

/* C is real, and like A and B it wants D to vote. */
static struct puppets *acceptor(void)
{
	struct puppets *p = puppets_running(C, SET_ABC, SET_ABCD);
	puppets_wish(p, SET_AB, add_d);
	return p;
}

/* A is real, and has begun a ballot for the first of those that its file adds. */
static struct puppets *proposer(unsigned voters, unsigned file, struct change desired)
{
	struct puppets *p = puppets_running(A, voters, file);
	puppets_wish(p, voters, desired);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_ne(p->section.stance.ballot, 0);
	return p;
}

static void promise(struct puppets *p, unsigned members)
{
	for (uint8_t i = 0; i < PUPPETS; i++)
		if ((members >> i & 1) != 0)
			p->of[i].said.succession.promised = p->section.stance.ballot;
	puppets_beat(p, A_MOMENT);
}

START_TEST(a_majority_of_accepts_in_one_ballot_decides)
{
	struct puppets *p = acceptor();
	ask(p, A, 16, add_d);
	ck_assert_uint_eq(p->disk.succession.accepted, 16);
	accept(p, B, 1, add_d);
	accept(p, D, 16, add_d);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->disk.succession.id.number, 0);
	accept(p, A, 16, add_d);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->disk.succession.id.number, 1);
	ck_assert_uint_eq(p->disk.voters.count, 4);
	free(p);
}
END_TEST

START_TEST(half_of_the_voters_decide_nothing)
{
	struct puppets *p = puppets_running(W, SET_ABCD, SET_ALL);
	accept(p, A, 16, add_w);
	accept(p, B, 16, add_w);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->disk.succession.id.number, 0);
	free(p);
}
END_TEST

START_TEST(nothing_is_accepted_below_the_promise_even_after_a_reboot)
{
	struct puppets *p = acceptor();
	ask(p, B, 33, (struct change){0});
	p->of[B].is_silent = true;
	puppets_boot(p, true);
	puppets_beat(p, A_PROMISE);
	ask(p, A, 16, add_d);
	ck_assert(change_equal(p->section.stance.desired, add_d));
	ck_assert_uint_eq(p->section.succession.promised, 33);
	ck_assert_uint_eq(p->section.succession.accepted, 0);
	free(p);
}
END_TEST

START_TEST(what_was_accepted_is_said_after_a_reboot)
{
	struct puppets *p = acceptor();
	ask(p, A, 16, add_d);
	p->of[A].is_silent = true;
	puppets_boot(p, true);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->section.succession.accepted, 16);
	ck_assert(change_equal(p->section.succession.change, add_d));
	free(p);
}
END_TEST

START_TEST(nothing_is_said_before_it_is_on_disk)
{
	struct puppets *p = acceptor();
	p->disk_hangs = true;
	ask(p, A, 16, add_d);
	ck_assert_uint_eq(p->section.succession.promised, 0);
	p->disk_hangs = false;
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->section.succession.accepted, 16);
	free(p);
}
END_TEST

START_TEST(a_voter_without_a_wish_promises_nothing)
{
	struct puppets *p = puppets_running(C, SET_ABC, SET_ABC);
	puppets_wish(p, SET_A, add_d);
	ask(p, A, 16, add_d);
	puppets_beat(p, A_PROMISE);
	ck_assert(succession_is_blank(&p->disk.succession));
	free(p);
}
END_TEST

START_TEST(a_proposal_waits_for_the_promises_of_all_that_take_part)
{
	struct puppets *p = proposer(SET_ABC, SET_ABCD, add_d);
	ck_assert_uint_eq(p->section.stance.proposal.kind, CHANGE_NONE);
	promise(p, SET_B);
	ck_assert_uint_eq(p->section.stance.proposal.kind, CHANGE_NONE);
	promise(p, SET_C);
	ck_assert(change_equal(p->section.stance.proposal, add_d));
	free(p);
}
END_TEST

START_TEST(half_of_the_voters_begin_no_ballot)
{
	struct puppets *p = puppets_running(A, SET_ABCD, SET_ALL);
	puppets_wish(p, SET_B, add_w);
	puppets_beat(p, A_PROMISE);
	ck_assert_uint_eq(p->section.stance.ballot, 0);
	free(p);
}
END_TEST

/* C may have accepted it, too. */
START_TEST(what_may_be_decided_is_proposed_again)
{
	struct puppets *p = proposer(SET_ABC, SET_ABCD, add_d);
	p->of[C].said.stance.desired = (struct change){0};
	accept(p, B, 1, add_w);
	puppets_wish(p, SET_B, add_w);
	puppets_beat(p, 2 * A_MOMENT);
	promise(p, SET_B);
	ck_assert(change_equal(p->section.stance.proposal, add_w));
	free(p);
}
END_TEST

START_TEST(of_two_accepted_changes_the_later_counts)
{
	struct puppets *p = proposer(SET_ALL, SET_ABCD, puppets_change(CHANGE_REMOVE, W));
	const struct change remove_d = puppets_change(CHANGE_REMOVE, D);
	puppets_wish(p, SET_D | SET_W, (struct change){0});
	accept(p, B, 2, remove_d);
	accept(p, C, 1, puppets_change(CHANGE_REMOVE, B));
	puppets_wish(p, SET_B | SET_C, remove_d);
	puppets_beat(p, 2 * A_MOMENT);
	promise(p, SET_B | SET_C);
	ck_assert(change_equal(p->section.stance.proposal, remove_d));
	free(p);
}
END_TEST

START_TEST(no_ballot_begins_while_a_file_differs)
{
	struct puppets *p = puppets_running(A, SET_ABC, SET_ABCD);
	struct membership_view view;
	p->of[W].said.stance.file++;
	puppets_beat(p, 1);
	puppets_wish(p, SET_ABC, add_d);
	puppets_beat(p, A_PROMISE);
	member_view_membership(&p->member, p->now, &view);
	ck_assert(view.hindrance == HINDRANCE_FILES && view.who == W);
	ck_assert(succession_is_blank(&p->disk.succession));
	free(p);
}
END_TEST

/* Its vote would be needed at once. */
START_TEST(nobody_is_added_that_cannot_vote_yet)
{
	struct puppets *p = puppets_new(A, SET_A, SET_AB);
	p->of[B].abstaining = true;
	puppets_boot(p, true);
	puppets_beat(p, 3 * A_PROMISE);
	ck_assert_uint_eq(p->disk.voters.count, 1);
	p->of[B].abstaining = false;
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->disk.voters.count, 2);
	free(p);
}
END_TEST

START_TEST(what_a_member_without_its_state_says_it_accepted_does_not_count)
{
	struct puppets *p = acceptor();
	ask(p, A, 16, add_d);
	p->of[B].relearning = true;
	accept(p, B, 16, add_d);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->disk.succession.id.number, 0);
	free(p);
}
END_TEST

START_TEST(only_voters_that_accept_the_same_change_count_together)
{
	struct puppets *p = acceptor();
	struct change change = {0};
	accept(p, A, 16, add_d);
	accept(p, B, 16, add_w);
	accept(p, D, 32, add_w);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(paxos_accepted(&p->member, &change), SET_A);
	ck_assert(change_equal(change, add_d));
	free(p);
}
END_TEST

START_TEST(a_voter_accepts_only_what_it_desires)
{
	struct puppets *p = acceptor();
	ask(p, A, 16, add_w);
	ck_assert(p->disk.succession.promised == 16 && p->disk.succession.accepted == 0);
	free(p);
}
END_TEST

START_TEST(a_ballot_names_the_place_of_its_proposer_among_the_voters)
{
	struct puppets *p = puppets_running(B, SET_ABC, SET_ABCD);
	puppets_wish(p, SET_C, add_d);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->section.stance.ballot % MEMBERS_MAX, B);
	free(p);
}
END_TEST

START_TEST(an_unanswered_proposal_is_given_up_and_the_next_ballot_asks_for_promises_again)
{
	struct puppets *p = proposer(SET_ABC, SET_ABCD, add_d);
	const struct stance *own = &p->member.membership.stance;
	const uint64_t ballot = own->ballot;
	promise(p, SET_B | SET_C);
	ck_assert(change_equal(own->proposal, add_d));
	for (unsigned n = 0; n < 10 * A_PROMISE && own->ballot == ballot; n++)
		puppets_beat(p, 1);
	ck_assert_uint_eq(own->ballot, 0);
	puppets_beat(p, 2 * A_MOMENT);
	ck_assert(own->ballot > ballot && own->proposal.kind == CHANGE_NONE);
	free(p);
}
END_TEST

START_TEST(changes_end_before_the_number_of_the_generation_wraps_around)
{
	for (uint32_t left = 0; left <= 3; left++) {
		struct puppets *p = puppets_new(C, SET_ABC, SET_ABCD);
		p->disk.succession.id.number = UINT32_MAX - left;
		puppets_enter(p, SET_ALL, p->disk.succession, SET_ABC);
		accept(p, A, 16, add_d);
		accept(p, B, 16, add_d);
		puppets_boot(p, true);
		puppets_beat(p, A_MOMENT);
		ck_assert_uint_eq(p->disk.voters.count, left == 3 ? 4 : 3);
		free(p);
	}
	END_TEST
}

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_majority_of_accepts_in_one_ballot_decides,
	    half_of_the_voters_decide_nothing,
	    nothing_is_accepted_below_the_promise_even_after_a_reboot,
	    what_was_accepted_is_said_after_a_reboot,
	    nothing_is_said_before_it_is_on_disk,
	    a_voter_without_a_wish_promises_nothing,
	    a_proposal_waits_for_the_promises_of_all_that_take_part,
	    half_of_the_voters_begin_no_ballot,
	    what_may_be_decided_is_proposed_again,
	    of_two_accepted_changes_the_later_counts,
	    no_ballot_begins_while_a_file_differs,
	    nobody_is_added_that_cannot_vote_yet,
	    what_a_member_without_its_state_says_it_accepted_does_not_count,
	    only_voters_that_accept_the_same_change_count_together,
	    a_voter_accepts_only_what_it_desires,
	    a_ballot_names_the_place_of_its_proposer_among_the_voters,
	    an_unanswered_proposal_is_given_up_and_the_next_ballot_asks_for_promises_again,
	    changes_end_before_the_number_of_the_generation_wraps_around,
	};
	return suite_run(&(struct suite){.name = "paxos"}, tests);
}
