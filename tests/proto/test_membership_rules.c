/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/voters/membership.c on a prepared member: who is present, what a page changes, and what
 * ends with a generation.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/explain/voters_view.h"
#include "proto/voters/membership.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

static const struct succession first = {0}, second = {.id.number = 1};
static const struct succession forced = {
    .id = {1, 5, 0}, .forcing.maker = MEMBER_ID + B, .is_unsettled = true};
static const struct succession accepted = {
    .promised = 16, .accepted = 16, .change = {CHANGE_ADD, MEMBER_ID + D, 0}};
static const struct voters four = {
    4, {MEMBER_ID + A, MEMBER_ID + B, MEMBER_ID + C, MEMBER_ID + D}, {0}};

static struct solo *in_generation(struct succession succession, const char *voters,
                                  const char *heard)
{
	struct solo *s = solo_new();
	solo_set_voters(s, voters);
	s->disk = (struct durable){.voters = s->m.voters, .succession = succession};
	solo_boot(s, &s->disk, NULL);
	solo_hear(s, heard);
	return s;
}

static bool is_present(const struct solo *s, uint8_t member)
{
	return set_has(membership_present(&s->m, s->now), member);
}

/* The next page of B, with a section. */
static struct heartbeat page_of(struct solo *s, struct succession succession, struct voters voters)
{
	return (struct heartbeat){.stamp = {1, ++s->m.peers[B].heard.seq},
	                          .voters = generation_digest(&succession, &voters),
	                          .has_generation = true,
	                          .generation = {.voters = voters, .succession = succession}};
}

/* As receive.c does with the newest page. */
static void hear(struct solo *s, const struct heartbeat *page)
{
	membership_hear(solo_step(s), B, page);
	s->m.peers[B].voters = page->voters;
	s->m.peers[B].state_id = page->state_id;
	membership_hear_section(&s->step, B, page, solo_after(s, LEASE_MS));
}

enum section { NO_SECTION, ON_ANOTHER_PAGE, UNSETTLED, SETTLED };

/* B is in the same generation. */
static void hear_section(struct solo *s, enum section section)
{
	struct heartbeat page = page_of(s, s->m.membership.stored, s->m.voters);
	page.has_generation = section != NO_SECTION;
	page.generation.succession.is_unsettled = section == UNSETTLED;
	if (section == NO_SECTION || section == ON_ANOTHER_PAGE)
		page.generation.voters.count = 0;
	hear(s, &page);
}

static void finish_write(struct solo *s)
{
	s->m.persisted = s->m.write_seq;
	membership_persisted(solo_step(s));
}

static void enter(struct solo *s, struct succession succession)
{
	membership_enter(solo_step(s), CLUSTER_ID_LEGACY, succession.id, &succession.forcing,
	                 &four);
	finish_write(s);
}

START_TEST(the_file_names_the_voters_only_until_the_member_has_taken_part)
{
	const struct {
		struct succession succession;
		struct voters stored;
		uint32_t state_id;
		uint8_t count;
	} rows[] = {
	    {first, {0}, STATE_ID_INITIAL, SOLO_MEMBERS},
	    {{.cluster_id = CLUSTER_ID_NONE}, four, STATE_ID_UNKNOWN, SOLO_MEMBERS},
	    {first, four, STATE_ID_UNKNOWN, 4},
	    {first, four, STATE_ID_INITIAL, 4},
	    {second, four, STATE_ID_UNKNOWN, 4},
	    {accepted, {1, {MEMBER_ID + A}, {0}}, STATE_ID_UNKNOWN, 1},
	};
	struct solo *s = solo_new();
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		s->disk = (struct durable){.state_id = rows[i].state_id,
		                           .voters = rows[i].stored,
		                           .succession = rows[i].succession};
		solo_boot(s, &s->disk, NULL);
		ck_assert_msg(s->m.voters.count == rows[i].count, "row %u", i);
	}
	END_TEST
	free(s);
}

START_TEST(a_member_is_not_present_itself_while_it_relearns_or_is_closed)
{
	struct solo *s = in_generation(first, "ABC", "BC");
	s->m.relearning = true;
	ck_assert(!is_present(s, A) && membership_has_quorum(&s->m, s->now));
	s->m.relearning = false;
	ck_assert(is_present(s, A));
	s->m.membership.stored = (struct succession){.id.force = 1, .is_unsettled = true};
	ck_assert(!is_present(s, A) && !membership_has_quorum(&s->m, s->now));
	free(s);
}
END_TEST

START_TEST(a_peer_that_abstains_is_present_only_when_its_section_has_arrived)
{
	struct solo *s = in_generation(first, "ABC", "B");
	hear_section(s, ON_ANOTHER_PAGE);
	ck_assert(is_present(s, B));
	s->m.peers[B].abstaining = true;
	ck_assert(!is_present(s, B));
	hear_section(s, SETTLED);
	ck_assert(is_present(s, B));
	free(s);
}
END_TEST

START_TEST(a_voter_that_has_gone_ahead_is_absent_but_reached_while_it_is_fresh)
{
	struct solo *s = in_generation(first, "ABC", "BCDE");
	const struct heartbeat page = page_of(s, second, four);
	hear(s, &page);
	ck_assert(!is_present(s, B));
	ck_assert_uint_eq(membership_absent(&s->m, s->now), member_bit(B));
	ck_assert(membership_is_reached(&s->m, B, s->now));
	s->m.peers[B].fresh_until = s->now;
	ck_assert(!membership_is_reached(&s->m, B, s->now));
	free(s);
}
END_TEST

START_TEST(a_minority_replaces_no_voter_that_reports_its_loss_from_across_nat)
{
	struct solo *s = in_generation(first, "ABC", "BCDE");
	const uint16_t self = member_bit(s->setup.self);
	s->m.peers[B].relearning = s->m.peers[C].relearning = true;
	s->m.peers[B].state_id = s->m.peers[C].state_id = 7;
	ck_assert(membership_is_quorum(&s->m, self, s->now));
	s->m.peers[B].is_translated = true;
	ck_assert(!membership_is_quorum(&s->m, self, s->now));
	s->m.peers[C].relearning = false;
	ck_assert(membership_is_quorum(&s->m, self | member_bit(C), s->now));
	free(s);
}
END_TEST

START_TEST(the_members_are_complete_only_if_every_voter_is_accounted_for)
{
	enum { NONE, MAY_BE_NEW, VOTER_NOT_IN_FILE, FLAWS };
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct solo *s = in_generation(first, "ABE", "BCDE");
		s->m.peers[B].relearning = true;
		s->m.peers[B].state_id = flaw == MAY_BE_NEW ? STATE_ID_UNKNOWN : 7;
		s->setup.member_count = flaw == VOTER_NOT_IN_FILE ? E : SOLO_MEMBERS;
		ck_assert_msg(membership_is_complete(&s->m, s->now) == (flaw == NONE), "flaw %d",
		              flaw);
		free(s);
	}
	END_TEST
}

START_TEST(there_is_no_quorum_when_every_voter_has_lost_its_state)
{
	struct solo *s = in_generation(first, "B", "BCDE");
	s->m.peers[B].relearning = true;
	s->m.peers[B].state_id = 7;
	ck_assert(!membership_is_quorum(&s->m, membership_present(&s->m, s->now), s->now));
	free(s);
}
END_TEST

START_TEST(of_two_later_generations_with_one_number_the_larger_wins_whoever_tells)
{
	struct solo *s = in_generation(second, "ABC", "B");
	struct voters voters = four;
	voters.state_ids[B] = 7;
	struct heartbeat page = page_of(s, second, voters);
	page.state_id = 7;
	hear(s, &page);
	ck_assert_uint_eq(s->m.membership.next_voters.count, 4);
	free(s);
}
END_TEST

START_TEST(a_section_is_forgotten_when_its_sender_has_another_generation_or_state)
{
	enum { SAME, OTHER_GENERATION, OTHER_STATE, CASES };
	for (int kind = SAME; kind < CASES; kind++) {
		struct solo *s = in_generation(first, "ABC", "B");
		struct heartbeat page = page_of(s, accepted, s->m.voters);
		hear(s, &page);
		page = page_of(s, kind == OTHER_GENERATION ? second : first, s->m.voters);
		page.generation.voters.count = 0;
		page.state_id = kind == OTHER_STATE ? 7 : STATE_ID_INITIAL;
		hear(s, &page);
		ck_assert_uint_eq(s->m.membership.peers[B].accepted, kind == SAME ? 16 : 0);
		free(s);
	}
	END_TEST
}

START_TEST(a_late_section_counts_unless_a_newer_page_has_outdated_it)
{
	enum { NONE, SENDS_NONE, NEWER_SECTION, OTHER_GENERATION, OTHER_STATE, FLAWS };
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct solo *s = in_generation(second, "ABC", "B");
		struct heartbeat late =
		    page_of(s, flaw == OTHER_GENERATION ? first : second, s->m.voters);
		late.generation.succession.promised = 16;
		late.state_id = flaw == OTHER_STATE ? STATE_ID_UNKNOWN : STATE_ID_INITIAL;
		hear_section(s, flaw == SENDS_NONE ? NO_SECTION : ON_ANOTHER_PAGE);
		if (flaw == NEWER_SECTION)
			hear_section(s, SETTLED);
		membership_hear_section(solo_step(s), B, &late, solo_after(s, LEASE_MS));
		ck_assert_msg((s->m.membership.peers[B].promised == 16) == (flaw == NONE),
		              "flaw %d", flaw);
		free(s);
	}
	END_TEST
}

START_TEST(a_peer_that_may_have_settled_is_learned_from_anew)
{
	const struct {
		uint32_t generation;
		enum section before, after;
		bool is_anew;
	} rows[] = {
	    {1, UNSETTLED, SETTLED, true},
	    {1, UNSETTLED, NO_SECTION, true},
	    {1, ON_ANOTHER_PAGE, SETTLED, true},
	    {1, ON_ANOTHER_PAGE, NO_SECTION, true},
	    {1, UNSETTLED, UNSETTLED, false},
	    {1, SETTLED, SETTLED, false},
	    {1, SETTLED, NO_SECTION, false},
	    {1, NO_SECTION, NO_SECTION, false},
	    /* Nobody has to settle in the first. */
	    {0, ON_ANOTHER_PAGE, SETTLED, false},
	    {0, ON_ANOTHER_PAGE, NO_SECTION, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct succession own = {.id.number = rows[i].generation};
		struct solo *s = in_generation(own, "ABC", "B");
		struct peer *peer = &s->m.peers[B];
		hear_section(s, rows[i].before);
		peer->is_learned = true;
		hear_section(s, rows[i].after);
		ck_assert_msg(peer->is_learned != rows[i].is_anew, "row %u", i);
		ck_assert(stamp_equal(s->m.membership.peers[B].since, peer->heard) ==
		          rows[i].is_anew);
		free(s);
	}
	END_TEST
}

START_TEST(a_peer_stirs_no_longer_than_it_sends_a_section)
{
	struct solo *s = in_generation(first, "ABC", "B");
	hear_section(s, SETTLED);
	ck_assert_uint_eq(s->m.membership.stirs, member_bit(B));
	hear_section(s, NO_SECTION);
	ck_assert_uint_eq(s->m.membership.stirs, 0);
	free(s);
}
END_TEST

START_TEST(leases_end_in_a_generation_that_does_not_descend_from_this_one)
{
	const struct {
		struct succession next;
		bool relearns, ends;
	} rows[] = {
	    {second, false, false},
	    {forced, false, true},
	    {first, false, true},
	    /* It is in the first only because its state file was lost. */
	    {forced, true, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		struct solo *s = in_generation(first, "ABC", "");
		const struct instant end = solo_after(s, LEASE_MS);
		s->m.relearning = rows[i].relearns;
		for (unsigned r = 0; r < SOLO_ROLES; r++)
			s->m.roles[r].claim =
			    (struct claim){.state = CLAIM_HOLDING, .lease_end = end};
		membership_enter(solo_step(s), CLUSTER_ID_LEGACY, rows[i].next.id,
		                 &rows[i].next.forcing, &four);
		for (unsigned r = 0; r < SOLO_ROLES; r++)
			ck_assert_int_eq(s->m.roles[r].claim.lease_end.ns,
			                 rows[i].ends ? s->now.ns : end.ns);
		free(s);
	}
	END_TEST
}

START_TEST(a_generation_begins_without_a_successor_and_without_declared_promises)
{
	struct succession own = second;
	own.is_unsettled = true;
	struct solo *s = in_generation(own, "ABC", "B");
	const struct membership *membership = &s->m.membership;
	struct heartbeat page = page_of(s, (struct succession){.id.number = 2}, four);
	page.longest_promise = span_ms(60000);
	hear(s, &page);
	ck_assert(membership->successor == page.voters && membership->longest.ns > 0);
	finish_write(s);
	ck_assert(membership->successor == 0 && membership->longest.ns == 0);
	free(s);
}
END_TEST

START_TEST(the_next_number_of_another_force_is_no_neighbour)
{
	for (int is_forced = 0; is_forced <= 1; is_forced++) {
		struct solo *s = in_generation(first, "ABC", "B");
		const uint64_t before = s->m.voters_id;
		struct succession next = is_forced ? forced : first;
		next.id.number = 1;
		enter(s, next);
		ck_assert_uint_eq(s->m.membership.previous, is_forced ? 0 : before);
		ck_assert(membership_is_passing(&s->m, B, s->now) == !is_forced);
		ck_assert_uint_eq(solo_logged(s, DECISION_GENERATION), 1);
		free(s);
	}
	END_TEST
}

START_TEST(only_a_voter_that_settles_logs_that_a_force_is_open)
{
	enum { NONE, NO_VOTER, OTHER_WRITE, FLAWS };
	for (int flaw = NONE; flaw < FLAWS; flaw++) {
		struct solo *s = in_generation(forced, flaw == NO_VOTER ? "B" : "AB", "");
		s->m.membership.next.is_unsettled = flaw == OTHER_WRITE;
		membership_store(solo_step(s));
		finish_write(s);
		ck_assert_uint_eq(solo_logged(s, DECISION_FORCE_OPEN), flaw == NONE);
		free(s);
	}
	END_TEST
}

static bool speaks(struct solo *s)
{
	membership_update(solo_step(s));
	return s->m.membership.speaks;
}

START_TEST(what_was_accepted_is_said_unasked_but_only_by_an_acceptor)
{
	struct solo *s = in_generation(accepted, "ABC", "");
	ck_assert(speaks(s));
	s->m.relearning = true;
	ck_assert(!speaks(s));
	free(s);
}
END_TEST

START_TEST(a_peer_that_is_behind_is_told_as_long_as_it_is_heard)
{
	struct solo *s = in_generation(second, "ABCDE", "B");
	const struct heartbeat page = page_of(s, first, four);
	hear(s, &page);
	ck_assert(speaks(s));
	solo_wait(s, LEASE_MS);
	ck_assert(!speaks(s));
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_file_names_the_voters_only_until_the_member_has_taken_part,
	    a_member_is_not_present_itself_while_it_relearns_or_is_closed,
	    a_peer_that_abstains_is_present_only_when_its_section_has_arrived,
	    a_voter_that_has_gone_ahead_is_absent_but_reached_while_it_is_fresh,
	    a_minority_replaces_no_voter_that_reports_its_loss_from_across_nat,
	    the_members_are_complete_only_if_every_voter_is_accounted_for,
	    there_is_no_quorum_when_every_voter_has_lost_its_state,
	    of_two_later_generations_with_one_number_the_larger_wins_whoever_tells,
	    a_section_is_forgotten_when_its_sender_has_another_generation_or_state,
	    a_late_section_counts_unless_a_newer_page_has_outdated_it,
	    a_peer_that_may_have_settled_is_learned_from_anew,
	    a_peer_stirs_no_longer_than_it_sends_a_section,
	    leases_end_in_a_generation_that_does_not_descend_from_this_one,
	    a_generation_begins_without_a_successor_and_without_declared_promises,
	    the_next_number_of_another_force_is_no_neighbour,
	    only_a_voter_that_settles_logs_that_a_force_is_open,
	    what_was_accepted_is_said_unasked_but_only_by_an_acceptor,
	    a_peer_that_is_behind_is_told_as_long_as_it_is_heard,
	};
	return suite_run(&(struct suite){.name = "membership_rules"}, tests);
}
