/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which timing a member declares after its setting has changed, and when it may be replaced.
 */
#include "proto/lease/timing.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

static void set_timing(struct solo *s, int64_t lease, int64_t release)
{
	member_set_timing(&s->m, (struct timing){span_ms(200), span_ms(lease), span_ms(release)});
}

START_TEST(a_longer_promise_is_not_asked_for_in_the_second_half_of_a_lease)
{
	static const struct {
		enum claim_state state;
		int64_t left, lease, release, declared;
	} rows[] = {
	    {CLAIM_HOLDING, 1000, 4000, 500, 4000},
	    {CLAIM_HOLDING, 999, 4000, 500, 2000},
	    {CLAIM_RELEASING, 999, 4000, 500, 2000},
	    /* No lease to lose. */
	    {CLAIM_SEEKING, 999, 4000, 500, 4000},
	    {CLAIM_RELEASING, 0, 4000, 500, 4000},
	    /* Lease and release count together. */
	    {CLAIM_HOLDING, 999, 2100, 400, 2100},
	    {CLAIM_HOLDING, 999, 2100, 401, 2000},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = solo_among(3);
		solo_claim(s, rows[i].state, rows[i].left);
		set_timing(s, rows[i].lease, rows[i].release);
		ck_assert_int_eq(declared_timing(&s->m, solo_at(0)).lease.ns,
		                 span_ms(rows[i].declared).ns);
		free(s);
	}
}
END_TEST

START_TEST(until_a_timing_is_stored_the_own_vote_is_for_the_shorter_one)
{
	struct solo *s = solo_among(3);
	s->m.longest_on_disk = span_ms(1000);
	set_timing(s, 4000, 500);
	ck_assert_int_eq(declared_to_self(&s->m).lease.ns, span_ms(2000).ns);
	set_timing(s, 1500, 500);
	ck_assert_int_eq(declared_to_self(&s->m).lease.ns, span_ms(1500).ns);
	free(s);
}
END_TEST

START_TEST(a_longer_timing_counts_as_granted_when_every_lease_shows_it)
{
	static const struct {
		int64_t lease, release, left, release_limit;
		bool is_granted;
	} rows[] = {
	    {4000, 500, 2000, 500, false}, {4000, 500, 2001, 500, true},
	    {2000, 900, 1000, 500, false}, {2000, 900, 1000, 900, true},
	    {4000, 500, 0, 500, true},    /* no lease */
	    {1000, 900, 1000, 500, true}, /* not longer */
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = solo_among(3);
		solo_claim(s, CLAIM_HOLDING, rows[i].left);
		s->claim->release_limit = span_ms(rows[i].release_limit);
		set_timing(s, rows[i].lease, rows[i].release);
		declared_update(&s->step);
		const struct timing expected = rows[i].is_granted ? s->m.timing : s->setup.timing;
		ck_assert_int_eq(s->m.granted.lease.ns, expected.lease.ns);
		ck_assert_int_eq(s->m.granted.release.ns, expected.release.ns);
		free(s);
	}
}
END_TEST

START_TEST(a_member_is_not_replaced_while_resources_start_or_stop)
{
	static const struct {
		enum claim_state state;
		enum role_phase phase;
		bool has_failed, may_be_replaced;
	} rows[] = {
	    {CLAIM_HOLDING, PHASE_UP, false, true},
	    {CLAIM_HOLDING, PHASE_STARTING, false, false},
	    {CLAIM_HOLDING, PHASE_STARTING, true, true},
	    {CLAIM_RELEASING, PHASE_STOPPING, false, false},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = solo_among(3);
		solo_claim(s, rows[i].state, 2000);
		s->role->phase = rows[i].phase;
		s->claim->policy.failure_due = rows[i].has_failed;
		ck_assert_int_eq(member_may_be_replaced(&s->m, solo_at(0)),
		                 rows[i].may_be_replaced);
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_longer_promise_is_not_asked_for_in_the_second_half_of_a_lease,
	    until_a_timing_is_stored_the_own_vote_is_for_the_shorter_one,
	    a_longer_timing_counts_as_granted_when_every_lease_shows_it,
	    a_member_is_not_replaced_while_resources_start_or_stop,
	};
	return suite_run(&(struct suite){.name = "timing"}, tests);
}
