/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The exact limits of what a peer is believed. The test_liar files show them at work in a cluster.
 */
#include "proto/lease/peer_limits.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

/* A new member believes epochs up to NEARBY at no cost. */
enum { NEARBY = EPOCH_BLOCK / 2, DISTANT = 100 * EPOCH_BLOCK };
enum { OTHER_FILE = 2, OTHER_ROLE = 999 };

static void spend_credit(struct solo *s)
{
	for (unsigned p = B; p <= E; p++)
		s->m.peers[p].credit_full_at = s->m.peers[p].records_full_at = INSTANT_NEVER;
}

static bool believes(struct solo *s, uint8_t sender, uint64_t epoch)
{
	return peer_limits_need(solo_step(s), sender, epoch) == epoch;
}

/* D, which no role lists, claims one with an unknown resource and this one. */
static bool takes_claim(struct solo *s, uint64_t role, uint32_t resource)
{
	struct role_report report = {.role = role,
	                             .is_candidate = true,
	                             .claim = CLAIM_SEEKING,
	                             .claim_epoch = 1,
	                             .identities = {2, {7, resource}}};
	ck_assert(peer_limits_role(solo_step(s), D, &report));
	return report.claim == CLAIM_SEEKING;
}

START_TEST(every_epoch_in_a_report_has_to_be_plausible)
{
	const struct row {
		struct role_report report;
		bool is_believed;
	} rows[] = {
	    {{.top = NEARBY}, true},
	    {{.top = NEARBY + 1}, false},
	    {{.record.epoch = NEARBY}, true},
	    {{.record.epoch = NEARBY + 1}, false},
	    {{.claim = CLAIM_SEEKING, .claim_epoch = NEARBY}, true},
	    {{.claim = CLAIM_SEEKING, .claim_epoch = NEARBY + 1}, false},
	    {{.claim = CLAIM_SEEKING, .claim_epoch = 1, .top = NEARBY + 1}, false},
	    {{.claim = CLAIM_NONE, .claim_epoch = NEARBY + 1}, true}, /* only for display */
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct role_report report = row->report;
		report.role = ROLE_ID;
		report.is_candidate = true;
		spend_credit(s);
		ck_assert_msg(peer_limits_role(solo_step(s), B, &report) == row->is_believed,
		              "row %u", i);
		ck_assert_uint_eq(s->m.peers[B].highest_reported,
		                  row->is_believed ? 0 : NEARBY + 1);
		free(s);
	}
}
END_TEST

START_TEST(what_is_reserved_with_a_believed_epoch_costs_no_more)
{
	struct solo *s = solo_new();
	ck_assert(believes(s, B, DISTANT));
	spend_credit(s);
	ck_assert(believes(s, B, DISTANT + NEARBY));
	ck_assert(!believes(s, B, DISTANT + NEARBY + 1));
	free(s);
}
END_TEST

START_TEST(a_distant_epoch_within_reach_is_approached_by_one_leap)
{
	const struct row {
		uint64_t ahead;
		bool relearning;
		uint64_t approach;
	} rows[] = {
	    {EPOCH_LEAP + 1, false, EPOCH_LEAP},
	    {1024 * EPOCH_LEAP, false, EPOCH_LEAP},
	    {1024 * EPOCH_LEAP + 1, false, 0},
	    {EPOCH_MAX / 2, true, EPOCH_LEAP},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		s->m.relearning = row->relearning;
		ck_assert_msg(!believes(s, B, NEARBY + row->ahead), "row %u", i);
		spend_credit(s);
		ck_assert_msg(believes(s, B, NEARBY + row->approach), "row %u", i);
		ck_assert_msg(!believes(s, B, NEARBY + row->approach + 1), "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_member_that_has_to_learn_follows_the_least_of_a_majority_at_once)
{
	const struct row {
		const char *voters;
		uint8_t third;
		bool relearning, is_unsettled, follows;
	} rows[] = {
	    {"ABCDE", E, .relearning = true, .follows = true},
	    {"ABCDE", D, .is_unsettled = true, .follows = true},
	    {"ABCDE", E, .follows = false},
	    {"ABCD", E, .relearning = true, .follows = false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		solo_set_voters(s, row->voters);
		s->m.relearning = row->relearning;
		s->m.membership.stored.is_unsettled = row->is_unsettled;
		spend_credit(s);
		ck_assert(!believes(s, B, DISTANT + 20));
		ck_assert(!believes(s, C, DISTANT + 10));
		ck_assert_msg(believes(s, row->third, DISTANT) == row->follows, "row %u", i);
		ck_assert_msg(!believes(s, B, DISTANT + 1), "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_voter_that_lags_does_not_hold_back_a_majority)
{
	struct solo *s = solo_new();
	s->m.relearning = true;
	spend_credit(s);
	ck_assert(!believes(s, E, NEARBY + 1));
	ck_assert(!believes(s, B, DISTANT));
	ck_assert(!believes(s, C, DISTANT));
	ck_assert(believes(s, D, DISTANT));
	free(s);
}
END_TEST

START_TEST(a_disbelieved_top_counts_as_far_as_this_member_has_come)
{
	const struct row {
		uint64_t jump, approached, top;
	} rows[] = {
	    {300, 0, 300},
	    {300, 400, 400},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct role_report report = {.role = ROLE_ID, .top = EPOCH_MAX};
		s->m.epoch_jump = row->jump;
		s->m.epoch_followed = s->m.epoch_approached = row->approached;
		ck_assert(!peer_limits_role(solo_step(s), B, &report));
		ck_assert_uint_eq(report.top, row->top);
		free(s);
	}
}
END_TEST

START_TEST(disbelief_is_logged_once_a_minute)
{
	struct solo *s = solo_new();
	solo_hear(s, "B");
	for (unsigned second = 0; second <= 120; second++) {
		ck_assert(!believes(s, B, EPOCH_MAX));
		ck_assert_uint_eq(solo_logged(s, DECISION_DISBELIEVED), second % 60 == 0);
		solo_wait(s, 1000);
	}
	free(s);
}
END_TEST

START_TEST(of_another_generation_claims_are_logged_but_epochs_are_not)
{
	struct solo *s = solo_new();
	solo_hear(s, "D");
	s->m.peers[D].voters++;
	ck_assert(!believes(s, D, EPOCH_MAX));
	ck_assert_uint_eq(s->out.count, 0);
	ck_assert(!takes_claim(s, ROLE_ID, RESOURCE_ID));
	ck_assert_uint_eq(solo_logged(s, DECISION_UNLISTED), 1);
	free(s);
}
END_TEST

START_TEST(nothing_is_left_of_the_candidacy_of_an_unlisted_node)
{
	const struct row {
		struct role_report report;
	} rows[] = {
	    {{.claim = CLAIM_RELEASING, .claim_epoch = 5, .expired = true, .release = {1}}},
	    {{.claim_epoch = 5, .successor = MEMBER_ID + B, .placed = true, .penalty = 3}},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct role_report report = row->report;
		report.role = ROLE_ID;
		report.is_candidate = true;
		ck_assert(peer_limits_role(solo_step(s), D, &report));
		ck_assert_int_eq(report.claim, CLAIM_NONE);
		ck_assert_uint_eq(report.claim_epoch, 0);
		ck_assert_uint_eq(report.successor, 0);
		ck_assert_uint_eq(report.penalty, 0);
		ck_assert_msg(!report.is_candidate && !report.placed && !report.expired &&
		                  report.release.ns == 0,
		              "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(an_unlisted_node_may_claim_once_a_second_member_has_its_file)
{
	struct solo *s = solo_new();
	s->m.peers[D].config = OTHER_FILE;
	ck_assert(!takes_claim(s, ROLE_ID, RESOURCE_ID));
	ck_assert(!takes_claim(s, OTHER_ROLE, RESOURCE_ID));
	s->m.peers[E].config = OTHER_FILE;
	ck_assert(takes_claim(s, ROLE_ID, RESOURCE_ID));
	ck_assert(takes_claim(s, OTHER_ROLE, RESOURCE_ID));
	free(s);
}
END_TEST

START_TEST(a_forgotten_role_reserves_neither_its_name_nor_its_resources)
{
	struct solo *s = solo_new();
	s->setup.roles[0].retired = s->setup.roles[0].forgotten = true;
	ck_assert(takes_claim(s, ROLE_ID, RESOURCE_ID));
	ck_assert(takes_claim(s, OTHER_ROLE, RESOURCE_ID));
	free(s);
}
END_TEST

START_TEST(an_unlisted_node_that_has_the_vote_keeps_its_role_and_what_was_promised)
{
	struct solo *s = solo_new();
	s->m.roles[0].voter.holder = MEMBER_ID + D;
	s->m.roles[0].promised = s->setup.roles[1].identities;
	ck_assert(takes_claim(s, ROLE_ID, RESOURCE_ID));
	ck_assert(takes_claim(s, ROLE_ID, RESOURCE_ID + 1));
	ck_assert(!takes_claim(s, ROLE_ID, RESOURCE_ID + 2));
	free(s);
}
END_TEST

START_TEST(what_was_promised_to_another_node_entitles_to_nothing)
{
	struct solo *s = solo_new();
	s->setup.roles[0].nodes[2] = D;
	s->m.roles[0].voter.holder = MEMBER_ID + B;
	s->m.roles[0].promised = s->setup.roles[1].identities;
	ck_assert(!takes_claim(s, ROLE_ID, RESOURCE_ID + 1));
	free(s);
}
END_TEST

START_TEST(a_resource_is_reserved_for_the_nodes_of_its_role_under_any_name)
{
	struct solo *s = solo_new();
	for (unsigned r = 0; r < SOLO_ROLES; r++) {
		ck_assert(!takes_claim(s, OTHER_ROLE, RESOURCE_ID + r));
		ck_assert_uint_eq(solo_logged(s, DECISION_UNLISTED), 1);
		ck_assert_uint_eq(s->out.items[0].as.decision.role, ROLE_ID + r);
		s->setup.roles[r].nodes[2] = D;
		ck_assert(takes_claim(s, OTHER_ROLE, RESOURCE_ID + r));
		solo_wait(s, 60000);
	}
	free(s);
}
END_TEST

START_TEST(a_candidate_without_a_claim_intrudes_on_nothing)
{
	struct solo *s = solo_new();
	struct role_report report = {
	    .role = OTHER_ROLE, .is_candidate = true, .identities = {1, {RESOURCE_ID}}};
	ck_assert(peer_limits_role(solo_step(s), D, &report));
	ck_assert(report.is_candidate);
	free(s);
}
END_TEST

START_TEST(one_peer_is_believed_a_hundred_incarnations)
{
	struct solo *s = solo_new();
	ck_assert(peer_limits_incarnation(solo_step(s), B, s->m.incarnation + 100));
	ck_assert(!peer_limits_incarnation(solo_step(s), B, s->m.incarnation + 101));
	free(s);
}
END_TEST

START_TEST(two_peers_that_nearly_agree_are_believed_any_incarnation)
{
	struct solo *s = solo_new();
	ck_assert(!peer_limits_incarnation(solo_step(s), E, 5000));
	ck_assert(!peer_limits_incarnation(solo_step(s), B, 5101));
	ck_assert(peer_limits_incarnation(solo_step(s), B, 5100));
	free(s);
}
END_TEST

START_TEST(the_only_peer_is_believed_any_incarnation)
{
	struct solo *s = solo_new();
	s->setup.member_count = 2;
	solo_set_voters(s, "AB");
	ck_assert(peer_limits_incarnation(solo_step(s), B, 5000));
	free(s);
}
END_TEST

/* The sender has heard a later page of this very incarnation, as a clone would send it. */
static bool restarts_for(struct solo *s, uint8_t sender)
{
	ck_assert(peer_limits_incarnation(solo_step(s), sender, s->m.incarnation));
	return peer_limits_restart(&s->step, sender);
}

START_TEST(a_repeated_lone_word_does_not_count_against_a_majority_that_hears_this_member)
{
	const struct row {
		const char *voters, *heard;
		bool has_passive, restarts;
	} rows[] = {
	    {"ABCDE", "BCE", .restarts = false},
	    {"ABCDE", "BC", .restarts = true},
	    {"ABCD", "BCE", .restarts = true},
	    {"ABCDE", "BC", .has_passive = true, .restarts = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		solo_set_voters(s, row->voters);
		solo_hear(s, row->heard);
		if (row->has_passive)
			solo_hear_passive(s);
		ck_assert(restarts_for(s, B));
		ck_assert_msg(restarts_for(s, B) == row->restarts, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_lone_word_is_logged_after_a_lease_and_counts_once_it_is_seconded)
{
	struct solo *s = solo_new();
	ck_assert(restarts_for(s, B));
	solo_wait(s, LEASE_MS - 1);
	solo_hear(s, "BCDE");
	ck_assert(!restarts_for(s, B));
	ck_assert_uint_eq(s->out.count, 0);
	solo_wait(s, 1);
	ck_assert(!restarts_for(s, B));
	ck_assert_uint_eq(solo_logged(s, DECISION_INCARNATION_DISBELIEVED), 1);
	ck_assert(restarts_for(s, E));
	ck_assert(restarts_for(s, B));
	free(s);
}
END_TEST

START_TEST(only_the_owner_of_a_configured_role_writes_records_without_limit)
{
	const struct row {
		uint8_t sender, role;
		uint64_t epoch;
		bool is_taken;
	} rows[] = {
	    {B, LAST_ROLE, 5, true},
	    {C, LAST_ROLE, 5, false},
	    {B, LAST_ROLE, 6, false},
	    {B, SOLO_ROLES, 5, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const struct record record = {.epoch = row->epoch};
		s->m.roles[s->m.role_count++].id = OTHER_ROLE;
		s->m.roles[row->role].voter = (struct voter){.holder = MEMBER_ID + B, .granted = 5};
		spend_credit(s);
		ck_assert_msg(peer_limits_record(solo_step(s), row->sender, row->role, &record) ==
		                  row->is_taken,
		              "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(the_records_of_one_page_are_paid_for_once)
{
	struct solo *s = solo_new();
	const struct record record = {.epoch = 5};
	ck_assert(peer_limits_record(solo_step(s), B, 0, &record));
	spend_credit(s);
	ck_assert(peer_limits_record(&s->step, B, 1, &record));
	ck_assert(!peer_limits_record(solo_step(s), B, 1, &record));
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    every_epoch_in_a_report_has_to_be_plausible,
	    what_is_reserved_with_a_believed_epoch_costs_no_more,
	    a_distant_epoch_within_reach_is_approached_by_one_leap,
	    a_member_that_has_to_learn_follows_the_least_of_a_majority_at_once,
	    a_voter_that_lags_does_not_hold_back_a_majority,
	    a_disbelieved_top_counts_as_far_as_this_member_has_come,
	    disbelief_is_logged_once_a_minute,
	    of_another_generation_claims_are_logged_but_epochs_are_not,
	    nothing_is_left_of_the_candidacy_of_an_unlisted_node,
	    an_unlisted_node_may_claim_once_a_second_member_has_its_file,
	    a_forgotten_role_reserves_neither_its_name_nor_its_resources,
	    an_unlisted_node_that_has_the_vote_keeps_its_role_and_what_was_promised,
	    what_was_promised_to_another_node_entitles_to_nothing,
	    a_resource_is_reserved_for_the_nodes_of_its_role_under_any_name,
	    a_candidate_without_a_claim_intrudes_on_nothing,
	    one_peer_is_believed_a_hundred_incarnations,
	    two_peers_that_nearly_agree_are_believed_any_incarnation,
	    the_only_peer_is_believed_any_incarnation,
	    a_repeated_lone_word_does_not_count_against_a_majority_that_hears_this_member,
	    a_lone_word_is_logged_after_a_lease_and_counts_once_it_is_seconded,
	    only_the_owner_of_a_configured_role_writes_records_without_limit,
	    the_records_of_one_page_are_paid_for_once,
	};
	return suite_run(&(struct suite){.name = "peer_limits"}, tests);
}
