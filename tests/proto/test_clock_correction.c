/* SPDX-License-Identifier: Apache-2.0 */
/*
 * By exactly how much leases and promises move when the clock is slewed or was paused, and from
 * which threshold on. test_clock_pause.c shows pauses in a running cluster.
 */
#include "proto/lease/clock_correction.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

/* An owner whose lease ends at 2000, and whose vote is promised to B until 3000. */
static struct solo *with_exact_clock(void)
{
	struct solo *s = solo_among(3);
	solo_claim(s, CLAIM_HOLDING, 2000);
	s->role->voter = (struct voter){
	    .holder = s->setup.members[B].id, .renewed_at = solo_at(0), .until = solo_at(3000)};
	slew_update(&s->step, span_ms(0));
	return s;
}

START_TEST(lost_time_shortens_leases_and_freshness_but_no_promise)
{
	struct solo *s = with_exact_clock();
	const struct peer_role_report *heard = solo_hear_claim(s, C, CLAIM_NONE, 0);
	slew_update(solo_step_at(s, 200), span_ms(10));
	ck_assert_int_eq(solo_ms(s->claim->lease_end), 1990);
	ck_assert_int_eq(solo_ms(s->m.peers[C].fresh_until), 1990);
	ck_assert_int_eq(solo_ms(heard->fresh_until), 1990);
	ck_assert_int_eq(solo_ms(s->role->voter.until), 3000);
	free(s);
}
END_TEST

START_TEST(losses_and_gains_count_from_a_thousandth_of_a_lease_and_do_not_cancel)
{
	static const struct {
		int64_t behind_us[2], lease_end, promise_end;
	} rows[] = {
	    {{1000, 1999}, 2000, 3000},   {{1000, 2000}, 1998, 3000}, {{-1000, -1999}, 2000, 3000},
	    {{-1000, -2000}, 2000, 3002}, {{10000, 0}, 1990, 3010},   {{-10000, 0}, 1990, 3010},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = with_exact_clock();
		slew_update(solo_step_at(s, 200), span_us(rows[i].behind_us[0]));
		slew_update(solo_step_at(s, 400), span_us(rows[i].behind_us[1]));
		ck_assert_int_eq(solo_ms(s->claim->lease_end), rows[i].lease_end);
		ck_assert_int_eq(solo_ms(s->role->voter.until), rows[i].promise_end);
		free(s);
	}
}
END_TEST

START_TEST(a_gain_is_measured_against_the_shortest_lease_of_any_member)
{
	for (unsigned fast = B; fast <= C; fast++) {
		struct solo *s = with_exact_clock();
		s->m.peers[B].timing.lease = s->m.peers[C].timing.lease = span_ms(9000);
		s->m.peers[fast].timing.lease = span_ms(1000);
		slew_update(solo_step_at(s, 200), span_ms(-1));
		ck_assert_int_eq(solo_ms(s->role->voter.until), 3001);
		free(s);
	}
}
END_TEST

START_TEST(gained_time_prolongs_the_waits_for_a_passive_witness)
{
	struct solo *s = with_exact_clock();
	struct peer_role_report *heard = &s->m.peers[C].roles[CLAIM_ROLE];
	s->setup.members[C].is_passive = true;
	s->m.passive.older_since = solo_at(20);
	s->m.passive.missing_since[CLAIM_ROLE] = solo_at(40);
	heard->same_since = solo_at(60);
	heard->vote_free_at = solo_at(2600);
	slew_update(solo_step_at(s, 200), span_ms(-10));
	ck_assert_int_eq(solo_ms(s->m.passive.older_since), 30);
	ck_assert_int_eq(solo_ms(s->m.passive.missing_since[CLAIM_ROLE]), 50);
	ck_assert_int_eq(solo_ms(heard->same_since), 70);
	ck_assert_int_eq(solo_ms(heard->vote_free_at), 2610);
	free(s);
}
END_TEST

START_TEST(gained_time_prolongs_an_abstention_or_a_handover_that_is_under_way)
{
	enum { ABSTAINS, SETTLES, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = with_exact_clock();
		s->m.abstaining = c == ABSTAINS;
		s->m.membership.is_informed = c == SETTLES;
		s->m.abstain_until = s->m.membership.settles_at = solo_at(195);
		slew_update(solo_step_at(s, 200), span_ms(-10));
		ck_assert_int_eq(solo_ms(s->m.abstain_until), c == ABSTAINS ? 205 : 195);
		ck_assert_int_eq(solo_ms(s->m.membership.settles_at), c == SETTLES ? 205 : 195);
		free(s);
	}
}
END_TEST

START_TEST(a_rate_needs_a_heartbeat_a_quarter_of_a_second_and_a_plausible_reading)
{
	static const struct {
		int64_t heartbeat, elapsed, behind_us, ppm;
	} rows[] = {
	    {200, 249, 1000, 0},           {200, 250, 1000, 4000},      {500, 499, 1000, 0},
	    {500, 500, 1000, 2000},        {200, 1000, 200000, 200000}, {200, 1000, 200001, 0},
	    {200, 1000, -200000, -200000}, {200, 1000, -200001, 0},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = with_exact_clock();
		s->m.timing.heartbeat = span_ms(rows[i].heartbeat);
		slew_update(solo_step_at(s, rows[i].elapsed), span_us(rows[i].behind_us));
		ck_assert_int_eq(s->m.slew.ppm, rows[i].ppm);
		free(s);
	}
}
END_TEST

/* Runs the clock slow by `ppm` until something is logged; 0: nothing is, within ten seconds. */
static int seconds_until_logged(struct solo *s, int64_t ppm)
{
	for (int second = 1; second <= 10; second++) {
		slew_update(solo_step_at(s, solo_ms(s->m.now) + 1000),
		            span_plus(s->m.slew.marked, span_us(ppm)));
		if (s->out.count > 0)
			return second;
	}
	return 0;
}

START_TEST(a_slew_is_logged_beyond_the_drift_bound_and_its_end_at_half_of_that)
{
	struct solo *s = with_exact_clock();
	ck_assert_int_eq(seconds_until_logged(s, 10000), 0);
	ck_assert_int_eq(seconds_until_logged(s, 10001), 4);
	ck_assert_uint_eq(solo_logged(s, DECISION_CLOCK_SLEWED), 1);
	ck_assert_int_eq(seconds_until_logged(s, 5001), 0);
	ck_assert_int_eq(seconds_until_logged(s, 5000), 4);
	ck_assert_uint_eq(solo_logged(s, DECISION_CLOCK_STEADY), 1);
	free(s);
}
END_TEST

START_TEST(each_line_takes_four_windows_and_says_whether_the_clock_is_fast)
{
	struct solo *s = with_exact_clock();
	const struct decision *line = &s->out.items[0].as.decision;
	ck_assert_int_eq(seconds_until_logged(s, -20000), 4);
	ck_assert(line->detail && line->count == 20000);
	ck_assert_int_eq(seconds_until_logged(s, 0), 4);
	ck_assert(!line->detail && line->count == 0);
	free(s);
}
END_TEST

START_TEST(the_published_lease_end_allows_for_what_the_clock_will_lose)
{
	static const struct {
		int64_t ppm;
		bool is_gated;
		int64_t end, published;
	} rows[] = {
	    {0, false, 1500, 1500},      {10000, false, 1500, 1480}, /* 1 % of lease and release */
	    {-10000, false, 1500, 1500}, {0, true, 1500, 1350},      /* the worst: a tenth */
	    {10000, false, 0, 0},        {0, true, -100, -100},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = solo_among(3);
		solo_claim(s, CLAIM_HOLDING, rows[i].end);
		s->m.slew.ppm = rows[i].ppm;
		s->claim->is_gated = rows[i].is_gated;
		ck_assert_int_eq(solo_ms(slew_expected(&s->m, s->claim)), rows[i].published);
		free(s);
	}
}
END_TEST

START_TEST(an_owner_wakes_at_the_published_end_and_loses_its_lease_there)
{
	enum { OWNER, SEEKER, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = solo_among(3);
		solo_claim(s, c == OWNER ? CLAIM_HOLDING : CLAIM_SEEKING, 1000);
		s->claim->is_gated = true;
		slew_wake(&s->step);
		ck_assert_int_eq(s->m.wake.ns, c == OWNER ? solo_at(900).ns : INSTANT_NEVER.ns);
		s->step.now = solo_at(900);
		slew_end_leases(&s->step);
		ck_assert_int_eq(solo_ms(s->claim->lease_end), c == OWNER ? 900 : 1000);
		free(s);
	}
}
END_TEST

START_TEST(only_a_gated_promise_in_force_is_kept_a_tenth_longer)
{
	enum { IN_FORCE, OVER, UNGATED, STRANGER, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = with_exact_clock();
		solo_hear_claim(s, B, CLAIM_HOLDING, 1)->report.release =
		    span_ms(c != UNGATED ? GATED_RELEASE_MS : 0);
		if (c == STRANGER)
			s->role->voter.holder = 99;
		solo_step_at(s, c == OVER ? 3000 : 2999);
		ck_assert_int_eq(solo_ms(slew_kept_promise(&s->m, CLAIM_ROLE)),
		                 c == IN_FORCE ? 3300 : 3000);
		free(s);
	}
}
END_TEST

/* A page that arrives `at`, with a clock that is `ahead` of the local one. */
struct reading {
	int64_t at, ahead;
};

static struct heartbeat page_of(struct reading reading)
{
	return (struct heartbeat){
	    .stamp = {1, 1}, .has_clock = true, .clock = solo_at(reading.at + reading.ahead)};
}

static void hear(struct solo *s, uint8_t peer, struct reading reading)
{
	const struct heartbeat page = page_of(reading);
	struct step *step = solo_step_at(s, reading.at);
	solo_hear_claim(s, peer, CLAIM_NONE, 0);
	clock_pause_hear(step, peer, &page);
	clock_pause_update(&s->step);
}

START_TEST(a_pause_is_measured_against_the_quickest_page_of_the_two_leases_before)
{
	static const struct {
		struct reading pages[3];
		int64_t pause;
	} rows[] = {
	    /* More than half a lease, and then more than a sixteenth. */
	    {{{4000, 0}, {4200, 1000}}, 0},
	    {{{4000, 0}, {4200, 1001}}, 1001},
	    {{{4000, 0}, {4200, 1500}, {4201, 1625}}, 1500},
	    {{{4000, 0}, {4200, 1500}, {4201, 1626}}, 1626},
	    /* The comparison is between two and four leases old. */
	    {{{3999, 1500}}, 0},
	    {{{4000, 1500}}, 1500},
	    {{{8000, 1500}}, 1500},
	    {{{8001, 1500}}, 0},
	    /* It follows a clock that drifts. */
	    {{{4000, -40}, {8000, -40}, {8200, 1460}}, 1500},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = solo_among(3);
		hear(s, B, (struct reading){0, 0});
		for (size_t n = 0; n < 3 && rows[i].pages[n].at != 0; n++)
			hear(s, B, rows[i].pages[n]);
		ck_assert_int_eq(s->m.stood.ns, span_ms(rows[i].pause).ns);
		free(s);
	}
}
END_TEST

/* At 4000, after all others have shown the same time as this member for two leases. */
static struct solo *in_step_with_all(uint8_t members)
{
	struct solo *s = solo_among(members);
	for (int64_t at = 0; at <= 4000; at += 4000)
		for (uint8_t p = B; p < members; p++)
			hear(s, p, (struct reading){at, 0});
	return s;
}

START_TEST(only_clocks_of_one_incarnation_are_compared)
{
	enum { SAME, RESTARTED, NO_CLOCK, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = in_step_with_all(2);
		struct heartbeat page = page_of((struct reading){4200, 1500});
		page.stamp.incarnation += c == RESTARTED;
		page.has_clock = c != NO_CLOCK;
		clock_pause_hear(solo_step_at(s, 4200), B, &page);
		clock_pause_update(&s->step);
		ck_assert_msg((s->m.stood.ns > 0) == (c == SAME), "case %d", c);
		free(s);
	}
}
END_TEST

START_TEST(a_member_that_shows_no_notable_pause_does_not_outvote_the_others)
{
	struct solo *s = in_step_with_all(4);
	hear(s, C, (struct reading){4200, 125});
	hear(s, B, (struct reading){4200, 1600});
	hear(s, D, (struct reading){4200, 1500});
	ck_assert_int_eq(s->m.stood.ns, span_ms(1500).ns);
	free(s);
}
END_TEST

START_TEST(what_a_slew_lost_is_not_counted_again_as_a_pause)
{
	enum { SOON, TWO_LEASES_LATER, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = in_step_with_all(2);
		slew_update(&s->step, span_ms(0));
		slew_update(solo_step_at(s, 5000), span_ms(100));
		hear(s, B, (struct reading){c == SOON ? 5200 : 8000, 1600});
		ck_assert_int_eq(s->m.stood.ns, span_ms(1500).ns);
		free(s);
	}
}
END_TEST

START_TEST(a_pause_shortens_leases_and_ends_the_reports_of_fenced_nodes)
{
	struct solo *s = in_step_with_all(3);
	solo_claim(s, CLAIM_HOLDING, 6000);
	s->m.peers[C].fresh_until = INSTANT_PAST;
	s->m.peers[C].fencing.reported_until = solo_at(9000);
	s->m.peers[C].requests_fresh_until = solo_at(9000);
	hear(s, B, (struct reading){4200, 1500});
	ck_assert_int_eq(solo_ms(s->claim->lease_end), 4500);
	ck_assert_int_eq(s->m.peers[C].fencing.reported_until.ns, INSTANT_PAST.ns);
	ck_assert_int_eq(s->m.peers[C].requests_fresh_until.ns, INSTANT_PAST.ns);
	ck_assert_int_eq(s->m.peers[C].fresh_until.ns, INSTANT_PAST.ns);
	free(s);
}
END_TEST

START_TEST(a_step_that_is_more_than_half_a_lease_late_is_a_gap)
{
	struct solo *s = solo_among(3);
	s->m.wake = solo_at(200);
	s->step.now = solo_at(1200);
	clock_notice_gap(&s->step);
	ck_assert(!s->out.hints.was_paused);
	s->step.now = solo_at(1201);
	clock_notice_gap(&s->step);
	ck_assert(s->out.hints.was_paused);
	ck_assert_int_eq(solo_ms(s->m.reconfirm_since), 1201);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    lost_time_shortens_leases_and_freshness_but_no_promise,
	    losses_and_gains_count_from_a_thousandth_of_a_lease_and_do_not_cancel,
	    a_gain_is_measured_against_the_shortest_lease_of_any_member,
	    gained_time_prolongs_the_waits_for_a_passive_witness,
	    gained_time_prolongs_an_abstention_or_a_handover_that_is_under_way,
	    a_rate_needs_a_heartbeat_a_quarter_of_a_second_and_a_plausible_reading,
	    a_slew_is_logged_beyond_the_drift_bound_and_its_end_at_half_of_that,
	    each_line_takes_four_windows_and_says_whether_the_clock_is_fast,
	    the_published_lease_end_allows_for_what_the_clock_will_lose,
	    an_owner_wakes_at_the_published_end_and_loses_its_lease_there,
	    only_a_gated_promise_in_force_is_kept_a_tenth_longer,
	    a_pause_is_measured_against_the_quickest_page_of_the_two_leases_before,
	    only_clocks_of_one_incarnation_are_compared,
	    a_member_that_shows_no_notable_pause_does_not_outvote_the_others,
	    what_a_slew_lost_is_not_counted_again_as_a_pause,
	    a_pause_shortens_leases_and_ends_the_reports_of_fenced_nodes,
	    a_step_that_is_more_than_half_a_lease_late_is_a_gap,
	};
	return suite_run(&(struct suite){.name = "clock_correction"}, tests);
}
