/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/voters/proposal.c: which change of the voters a member desires, and what hinders it.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/voters/membership.h"
#include "proto/voters/proposal.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { MINUTE_MS = 60000, STRANGER_ID = 99 };

/* The member has run for an hour, and has heard `heard` all that time. */
static struct solo *running(const char *voters, const char *file, const char *heard)
{
	struct solo *s = solo_new();
	solo_set_voters(s, voters);
	s->disk.voters = s->m.voters;
	for (int p = A; p <= E; p++)
		s->setup.members[p].votes = strchr(file, 'A' + p) != NULL;
	solo_boot(s, &s->disk, NULL);
	solo_wait(s, 60 * MINUTE_MS);
	s->m.now = s->now;
	s->m.abstaining = false;
	solo_hear(s, heard);
	for (; *heard != '\0'; heard++)
		s->m.peers[*heard - 'A'].link = PEER_UP;
	return s;
}

static bool desires(const struct solo *s, enum change_kind kind, uint8_t member)
{
	const struct proposal proposal = proposal_of(&s->m, (struct change){0}, s->now);
	return change_equal(proposal.change,
	                    (struct change){kind, s->setup.members[member].id, 0}) &&
	       proposal.hindrance == HINDRANCE_NONE && proposal.who == NO_MEMBER;
}

static bool desires_nothing(const struct solo *s, enum hindrance hindrance, uint8_t who)
{
	const struct proposal proposal = proposal_of(&s->m, (struct change){0}, s->now);
	return proposal.change.kind == CHANGE_NONE && proposal.hindrance == hindrance &&
	       proposal.who == who;
}

START_TEST(silence_counts_from_the_end_of_freshness_or_from_a_shutdown)
{
	struct solo *s = running("ABC", "ABC", "BC");
	s->m.peers[C].leaving = true;
	solo_wait(s, LEASE_MS + 5);
	ck_assert_int_eq(member_silence(&s->m, B, s->now).ns, span_ms(5).ns);
	ck_assert_int_eq(member_silence(&s->m, C, s->now).ns, span_ms(LEASE_MS + 5).ns);
	free(s);
}
END_TEST

START_TEST(a_silent_voter_is_dropped_but_not_below_the_least_number_nor_a_passive_one)
{
	struct solo *s = running("ABCDE", "ABCDE", "BCD");
	s->setup.drop_voter_after = span_ms(MINUTE_MS);
	s->setup.min_voters = 5;
	ck_assert(desires_nothing(s, HINDRANCE_NONE, NO_MEMBER));
	s->setup.min_voters = 4;
	ck_assert(desires(s, CHANGE_REMOVE, E));
	solo_hear_passive(s);
	ck_assert(desires_nothing(s, HINDRANCE_NONE, NO_MEMBER));
	free(s);
}
END_TEST

START_TEST(a_voter_that_is_no_member_any_more_is_removed)
{
	struct solo *s = running("ABCDE", "ABCD", "BCD");
	s->setup.member_count = E;
	s->setup.drop_voter_after = span_ms(MINUTE_MS);
	ck_assert(desires(s, CHANGE_REMOVE, E));
	free(s);
}
END_TEST

START_TEST(a_member_that_abstains_does_not_raise_the_quorum)
{
	struct solo *s = running("ABC", "ABCD", "BCD");
	ck_assert(desires(s, CHANGE_ADD, D));
	s->m.peers[D].abstaining = true;
	ck_assert(set_has(membership_present(&s->m, s->now), D));
	ck_assert(desires_nothing(s, HINDRANCE_ABSENT, D));
	free(s);
}
END_TEST

START_TEST(a_voter_stays_while_the_rest_would_need_one_that_abstains)
{
	struct solo *s = running("ABC", "AB", "BC");
	ck_assert(desires(s, CHANGE_REMOVE, C));
	s->m.peers[B].abstaining = true;
	ck_assert(desires_nothing(s, HINDRANCE_TOO_FEW, C));
	free(s);
}
END_TEST

START_TEST(a_vote_is_given_back_after_a_steady_minute)
{
	enum { NONE, TOO_SOON, ONE_WAY, RELEARNING, FLAWS };
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct solo *s = running("ABC", "ABCD", "BCD");
		s->setup.drop_voter_after = span_ms(10 * MINUTE_MS);
		s->m.peers[D].link_since = solo_after(s, (flaw == TOO_SOON) - MINUTE_MS);
		s->m.peers[D].link = flaw == ONE_WAY ? PEER_ONE_WAY : PEER_UP;
		s->m.peers[D].relearning = flaw == RELEARNING;
		ck_assert_msg(flaw == NONE ? desires(s, CHANGE_ADD, D)
		                           : desires_nothing(s, HINDRANCE_ABSENT, D),
		              "flaw %d", flaw);
		free(s);
	}
	END_TEST
}

START_TEST(a_needed_voter_is_not_added_while_it_would_refuse_the_owner_of_any_role)
{
	for (uint8_t r = 0; r < SOLO_ROLES; r++) {
		struct solo *s = running("A", "AB", "B");
		solo_hear_role(s, B, r, (struct role_report){.holder = MEMBER_ID + C});
		ck_assert(desires(s, CHANGE_ADD, B));
		s->m.roles[r].voter =
		    (struct voter){.holder = MEMBER_ID + A, .until = solo_after(s, 1)};
		ck_assert(desires_nothing(s, HINDRANCE_TOO_FEW, B));
		free(s);
	}
	END_TEST
}

START_TEST(the_last_voter_stays_until_its_replacement_is_there)
{
	struct solo *s = running("A", "B", "");
	ck_assert(desires_nothing(s, HINDRANCE_ABSENT, B));
	free(s);
}
END_TEST

START_TEST(only_a_member_that_is_to_get_a_vote_is_named_as_absent)
{
	struct solo *s = running("ABC", "ABCD", "C");
	ck_assert(desires_nothing(s, HINDRANCE_ABSENT, D));
	free(s);
}
END_TEST

START_TEST(an_absent_member_does_not_hinder_the_addition_of_another)
{
	struct solo *s = running("ABC", "ABCDE", "BCE");
	ck_assert(desires(s, CHANGE_ADD, E));
	free(s);
}
END_TEST

START_TEST(a_member_that_waits_for_its_own_vote_sees_no_hindrance)
{
	struct solo *s = running("BC", "ABC", "BC");
	ck_assert(desires_nothing(s, HINDRANCE_NONE, NO_MEMBER));
	free(s);
}
END_TEST

START_TEST(a_closed_member_says_why_it_is_closed_rather_than_that_it_has_no_quorum)
{
	struct solo *s = running("ABC", "ABCD", "");
	ck_assert(desires_nothing(s, HINDRANCE_NO_QUORUM, NO_MEMBER));
	s->m.membership.stored = (struct succession){.id.force = 1, .is_unsettled = true};
	ck_assert(desires_nothing(s, HINDRANCE_UNSETTLED, NO_MEMBER));
	s->m.membership.stored = (struct succession){.cluster_id = CLUSTER_ID_NONE};
	ck_assert(desires_nothing(s, HINDRANCE_JOINING, NO_MEMBER));
	free(s);
}
END_TEST

/* B has lost its state since the change was accepted. */
START_TEST(a_change_that_leaves_no_majority_is_finished_only_if_the_rest_can_mend_that)
{
	const struct {
		const char *voters, *heard;
		struct change accepted;
		bool is_finished;
	} rows[] = {
	    {"ABC", "BCDE", {CHANGE_REMOVE, MEMBER_ID + C, 0}, true},
	    {"ABC", "BCD", {CHANGE_REMOVE, MEMBER_ID + C, 0}, false},
	    {"ABC", "BCDE", {CHANGE_ADD, STRANGER_ID, 0}, false},
	    {"AB", "BCDE", {CHANGE_REMOVE, MEMBER_ID + A, 0}, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct solo *s = running(rows[i].voters, rows[i].voters, rows[i].heard);
		s->m.peers[B].relearning = true;
		s->m.peers[B].state_id = 7;
		const struct proposal proposal = proposal_of(&s->m, rows[i].accepted, s->now);
		ck_assert_msg(change_equal(proposal.change, rows[i].accepted) ==
		                  rows[i].is_finished,
		              "row %u", i);
		free(s);
	}
	END_TEST
}

enum { NEW_STATE = 7, UNCLEAN = NEW_STATE + 1 };
enum third { HOSTS, STORE, EMPTY_STORE, CURRENT_PAIR, REBOOTED_PAIR };

static struct solo *with_lost_states(const char *voters, const char *lost, enum third third)
{
	const bool has_store = third == STORE || third == EMPTY_STORE;
	struct solo *s = running(voters, voters, has_store ? "BCD" : "BCDE");
	if (has_store)
		solo_hear_passive(s);
	s->m.passive.is_known = third == STORE;
	s->m.pair.is_current = third == CURRENT_PAIR;
	s->setup.is_pair = third == CURRENT_PAIR || third == REBOOTED_PAIR;
	for (; *lost != '\0'; lost++) {
		s->m.peers[*lost - 'A'].relearning = true;
		s->m.peers[*lost - 'A'].state_id = NEW_STATE;
	}
	return s;
}

START_TEST(a_removal_is_an_unclean_recovery_unless_the_survivors_know_every_record)
{
	const struct {
		const char *voters, *lost;
		enum third third;
		uint32_t recovery;
	} rows[] = {
	    {"ABC", "B", HOSTS, 0}, {"ABCDE", "BC", HOSTS, 0},    {"ABCD", "BC", HOSTS, UNCLEAN},
	    {"ABE", "B", STORE, 0}, {"AB", "B", CURRENT_PAIR, 0}, {"AB", "B", HOSTS, UNCLEAN},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct solo *s = with_lost_states(rows[i].voters, rows[i].lost, rows[i].third);
		const struct change expected = {CHANGE_REMOVE, MEMBER_ID + B, rows[i].recovery};
		const struct proposal proposal = proposal_of(&s->m, (struct change){0}, s->now);
		ck_assert_msg(change_equal(proposal.change, expected), "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(voters_that_may_have_decided_alone_are_not_replaced)
{
	const struct {
		const char *voters, *lost;
		enum third third;
	} rows[] = {
	    {"ABC", "BC", HOSTS},
	    {"ABCDE", "BCD", HOSTS},
	    {"ABE", "B", EMPTY_STORE},
	    {"AB", "B", REBOOTED_PAIR},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct solo *s = with_lost_states(rows[i].voters, rows[i].lost, rows[i].third);
		ck_assert_msg(desires_nothing(s, HINDRANCE_FORGOTTEN, NO_MEMBER), "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_removal_waits_for_a_silent_store_if_the_survivors_cannot_do_without_it)
{
	const struct {
		const char *voters;
		bool is_known, is_unread, waits;
	} rows[] = {
	    {"ABE", .is_known = true, .waits = true},
	    {"ABE", .is_unread = true, .waits = true},
	    {"ABE", .waits = true},
	    {"ABCE", .waits = false},
	    {"ABCDE", .waits = false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct solo *s = running(rows[i].voters, rows[i].voters, "BCD");
		solo_hear_passive(s);
		s->m.passive.is_known = rows[i].is_known;
		s->m.passive.is_silent = !rows[i].is_unread;
		if (rows[i].is_unread)
			s->m.peers[E].heard_at = INSTANT_PAST;
		s->m.peers[B].relearning = true;
		s->m.peers[B].state_id = 7;
		const bool waits = desires_nothing(s, HINDRANCE_INCOMPLETE, E);
		ck_assert_msg(waits == rows[i].waits, "row %u", i);
		const struct change accepted = {CHANGE_REMOVE, MEMBER_ID + B, 0};
		ck_assert(change_equal(proposal_of(&s->m, accepted, s->now).change, accepted));
		free(s);
	}
}
END_TEST

START_TEST(only_a_member_that_is_being_added_may_have_another_file)
{
	struct solo *s = running("A", "AB", "B");
	s->m.membership.stance.desired = (struct change){CHANGE_ADD, MEMBER_ID + B, 0};
	ck_assert_uint_eq(proposal_dissenter(&s->m, s->now), NO_MEMBER);
	free(s);
	s = running("AB", "A", "B");
	s->m.membership.stance.desired = (struct change){CHANGE_REMOVE, MEMBER_ID + B, 0};
	ck_assert_uint_eq(proposal_dissenter(&s->m, s->now), B);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    silence_counts_from_the_end_of_freshness_or_from_a_shutdown,
	    a_silent_voter_is_dropped_but_not_below_the_least_number_nor_a_passive_one,
	    a_voter_that_is_no_member_any_more_is_removed,
	    a_member_that_abstains_does_not_raise_the_quorum,
	    a_voter_stays_while_the_rest_would_need_one_that_abstains,
	    a_vote_is_given_back_after_a_steady_minute,
	    a_needed_voter_is_not_added_while_it_would_refuse_the_owner_of_any_role,
	    the_last_voter_stays_until_its_replacement_is_there,
	    only_a_member_that_is_to_get_a_vote_is_named_as_absent,
	    an_absent_member_does_not_hinder_the_addition_of_another,
	    a_member_that_waits_for_its_own_vote_sees_no_hindrance,
	    a_closed_member_says_why_it_is_closed_rather_than_that_it_has_no_quorum,
	    a_change_that_leaves_no_majority_is_finished_only_if_the_rest_can_mend_that,
	    a_removal_is_an_unclean_recovery_unless_the_survivors_know_every_record,
	    voters_that_may_have_decided_alone_are_not_replaced,
	    a_removal_waits_for_a_silent_store_if_the_survivors_cannot_do_without_it,
	    only_a_member_that_is_being_added_may_have_another_file,
	};
	return suite_run(&(struct suite){.name = "proposal"}, tests);
}
