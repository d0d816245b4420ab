/* SPDX-License-Identifier: Apache-2.0 */
/*
 * With `no_quorum = hold`: when an owner renews its lease by itself, and who keeps it from that.
 */
#include "proto/lease/hold.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

/* An owner whose lease ends in a heartbeat. */
static struct solo *about_to_expire(void)
{
	struct solo *s = solo_among(3);
	s->setup.roles[CLAIM_ROLE].holds = true;
	solo_claim(s, CLAIM_HOLDING, 200);
	return s;
}

START_TEST(an_owner_that_is_alone_holds_from_a_heartbeat_before_the_end)
{
	enum { DUE, EARLY, NOT_CONFIGURED, RELEASING, NEEDS_PROOFS, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = about_to_expire();
		const int64_t end = c == EARLY ? 201 : 200;
		solo_claim(s, c == RELEASING ? CLAIM_RELEASING : CLAIM_HOLDING, end);
		s->setup.roles[CLAIM_ROLE].holds = c != NOT_CONFIGURED;
		s->claim->proven_epoch = c == NEEDS_PROOFS ? CLAIM_EPOCH : 0;
		hold_alone(&s->step, CLAIM_ROLE);
		ck_assert_msg(s->claim->is_held == (c == DUE), "case %d", c);
		ck_assert_int_eq(solo_ms(s->claim->lease_end), c == DUE ? 2000 : end);
		free(s);
	}
}
END_TEST

START_TEST(only_a_majority_that_could_vote_keeps_an_owner_from_holding)
{
	enum { VOTES, SILENT, NO_VOTER, OTHER_VOTERS, ABSTAINS, RELEARNS, CASES };
	for (int c = 0; c < CASES; c++) {
		for (uint8_t p = 1; p <= 2; p++) {
			struct solo *s = about_to_expire();
			struct peer *peer = &s->m.peers[p];
			peer->heard_at = solo_at(c == SILENT ? -1000 : -999);
			peer->voters += c == OTHER_VOTERS;
			peer->abstaining = c == ABSTAINS;
			peer->relearning = c == RELEARNS;
			if (c == NO_VOTER)
				solo_remove_voter(s, p);
			hold_alone(&s->step, CLAIM_ROLE);
			ck_assert_msg(s->claim->is_held == (c != VOTES), "case %d", c);
			free(s);
		}
	}
}
END_TEST

START_TEST(a_held_lease_does_not_depend_on_the_gate)
{
	struct solo *s = about_to_expire();
	s->claim->is_gated = true;
	hold_alone(&s->step, CLAIM_ROLE);
	ck_assert_int_eq(solo_ms(member_lease_end(&s->m, CLAIM_ROLE)), 2000);
	ck_assert_int_eq(member_silent_after(&s->m, CLAIM_ROLE).ns, span_ms(500).ns);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_owner_that_is_alone_holds_from_a_heartbeat_before_the_end,
	    only_a_majority_that_could_vote_keeps_an_owner_from_holding,
	    a_held_lease_does_not_depend_on_the_gate,
	};
	return suite_run(&(struct suite){.name = "hold"}, tests);
}
