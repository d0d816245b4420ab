/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tests when the release of a fenced role by B is passed on, and when a voter acts on that.
 */
#include "proto/fence/relay.h"

#include <check.h>
#include <stdlib.h>

#include "proto/witness/passive.h"
#include "tests/proto/witnessed.h"
#include "tests/suite.h"

START_TEST(only_a_release_that_a_voter_has_missed_for_a_lease_is_passed_on)
{
	static const struct row {
		enum claim_state claim;
		int vote_age_ms, page_age_ms;
		bool is_reported;
	} rows[] = {
	    {CLAIM_NONE, LEASE_MS, 100, true},
	    {CLAIM_RELEASING, LEASE_MS, 100, false},
	    {CLAIM_NONE, LEASE_MS - 1, 100, false},
	    {CLAIM_NONE, LEASE_MS, LEASE_MS, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		const struct role_report vote = {.holder = MEMBER_ID + B, .endless = true};
		struct solo *s = solo_new();
		struct heartbeat page = {0};
		solo_hear_role(s, D, CLAIM_ROLE, vote)->same_since =
		    solo_after(s, -row->vote_age_ms);
		solo_hear_claim(s, B, row->claim, CLAIM_EPOCH)->made_after =
		    solo_after(s, -row->page_age_ms);
		relay_fill_page(&s->m, s->now, &page);
		ck_assert_msg(relay_has_news(&s->m, s->now) == row->is_reported, "row %u", i);
		ck_assert_uint_eq(page.released_count, row->is_reported);
		ck_assert_uint_eq(page.released[0].ago_ms, row->is_reported ? 101 : 0);
		free(s);
	}
}
END_TEST

START_TEST(a_vote_expires_only_if_a_node_of_the_role_reports_a_later_release)
{
	static const struct row {
		uint8_t reporter, holder, released;
		uint32_t ago_ms;
		bool expires;
	} rows[] = {
	    {C, B, B, 900, true},  {C, B, B, 990, false}, /* within the drift */
	    {D, B, B, 900, false}, {C, B, E, 900, false}, {C, A, A, 900, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		const struct heartbeat page = {.released_count = 1,
		                               .released = {{MEMBER_ID + (uint64_t)row->released,
		                                             ROLE_ID + CLAIM_ROLE, row->ago_ms}}};
		struct solo *s = solo_new();
		struct voter *voter = &s->m.roles[CLAIM_ROLE].voter;
		*voter = (struct voter){.holder = MEMBER_ID + (uint64_t)row->holder,
		                        .renewed_at = solo_after(s, -1000),
		                        .until = solo_after(s, 1),
		                        .endless = true};
		solo_hear(s, "CD");
		relay_hear(solo_step(s), row->reporter, &page, s->now);
		ck_assert(!voter_is_free(voter, s->now));
		ck_assert_msg(voter_is_free(voter, voter->until) == row->expires, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(the_vote_of_a_passive_witness_expires_when_its_restarted_holder_has_no_claim)
{
	for (int later_ms = 0; later_ms <= 1; later_ms++) {
		struct solo *s = witnessed_new();
		struct witness_votes votes = witnessed_votes(s, B, EPOCH);
		const struct heartbeat page = {.sender = MEMBER_ID + B, .stamp = {99, 1}};
		const struct instant *free_at = &s->m.peers[WITNESS].roles[ROLE].vote_free_at;
		votes.votes[ROLE].endless = true;
		witnessed_answer(s, &votes);
		s->m.peers[B].roles[ROLE].made_after = solo_after(s, later_ms);
		passive_hear_none(solo_step(s), ROLE, &page);
		ck_assert(!instant_reached(solo_after(s, PROMISE_MS - 1), *free_at));
		ck_assert(instant_reached(solo_after(s, PROMISE_MS), *free_at) == (later_ms > 0));
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    only_a_release_that_a_voter_has_missed_for_a_lease_is_passed_on,
	    a_vote_expires_only_if_a_node_of_the_role_reports_a_later_release,
	    the_vote_of_a_passive_witness_expires_when_its_restarted_holder_has_no_claim,
	};
	return suite_run(&(struct suite){.name = "relay"}, tests);
}
