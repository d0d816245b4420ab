/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the stored voters allow a member: to vote, to continue as one of two, and to rely on a peer.
 */
#include "proto/state/voter_set.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

static struct solo *current_in_pair(void)
{
	struct solo *s = solo_new();
	s->setup.member_count = 2;
	s->setup.is_pair = true;
	solo_set_voters(s, "AB");
	s->m.pair.is_current = true;
	return s;
}

START_TEST(a_forced_generation_is_closed_only_for_a_voter_that_has_its_state)
{
	struct solo *s = solo_new();
	s->m.membership.stored = (struct succession){.id.force = 1, .is_unsettled = true};
	ck_assert(membership_is_closed(&s->m));
	s->m.relearning = true;
	ck_assert(!membership_is_closed(&s->m));
	free(s);
}
END_TEST

START_TEST(only_a_working_voter_whose_file_has_all_voters_continues_alone)
{
	const struct row {
		const char *voters;
		bool leaving, relearning, is_closed, may;
	} rows[] = {
	    {"AB", .may = true},       {"AB", .leaving = true}, {"AB", .relearning = true},
	    {"AB", .is_closed = true}, {"B", .may = false},     {"AC", .may = false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = current_in_pair();
		solo_set_voters(s, row->voters);
		s->m.leaving = row->leaving;
		s->m.relearning = row->relearning;
		s->m.membership.stored.is_unsettled = row->is_closed;
		ck_assert_msg(two_node_can_be_current(&s->m) == row->may, "row %u", i);
		ck_assert_msg(two_node_may_continue(&s->m) == row->may, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_node_continues_while_it_stores_its_own_generation_but_not_that_of_an_operator)
{
	struct solo *s = current_in_pair();
	s->m.membership.next.id.force = 1;
	ck_assert(two_node_is_mute(&s->m));
	ck_assert(two_node_may_continue(&s->m));
	s->m.membership.next.is_unsettled = true;
	ck_assert(!two_node_is_mute(&s->m));
	ck_assert(!two_node_may_continue(&s->m));
	free(s);
}
END_TEST

START_TEST(only_a_node_of_a_pair_falls_mute)
{
	struct solo *s = solo_new();
	s->m.membership.next.id.force = 1;
	ck_assert(!two_node_is_mute(&s->m));
	free(s);
}
END_TEST

START_TEST(the_first_generation_needs_nobody_to_vouch)
{
	struct solo *s = solo_new();
	ck_assert(handover_is_vouched(&s->m));
	free(s);
}
END_TEST

START_TEST(only_a_settled_peer_of_this_generation_vouches_for_earlier_ones)
{
	const struct row {
		uint8_t peer;
		bool is_unsure, is_unsettled, has_other_voters, is_vouched;
	} rows[] = {
	    {B, .is_vouched = true},   {E, .is_vouched = true},       {E, .is_unsure = true},
	    {E, .is_unsettled = true}, {E, .has_other_voters = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		s->m.membership.stored.id.number = 1;
		solo_hear(s, "BCDE");
		s->m.peers[row->peer].vouches = !row->is_unsure;
		s->m.peers[row->peer].voters += row->has_other_voters;
		s->m.membership.peers[row->peer].is_unsettled = row->is_unsettled;
		ck_assert_msg(handover_is_vouched(&s->m) == row->is_vouched, "row %u", i);
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_forced_generation_is_closed_only_for_a_voter_that_has_its_state,
	    only_a_working_voter_whose_file_has_all_voters_continues_alone,
	    a_node_continues_while_it_stores_its_own_generation_but_not_that_of_an_operator,
	    only_a_node_of_a_pair_falls_mute,
	    the_first_generation_needs_nobody_to_vouch,
	    only_a_settled_peer_of_this_generation_vouches_for_earlier_ones,
	};
	return suite_run(&(struct suite){.name = "voter_set"}, tests);
}
