/* SPDX-License-Identifier: Apache-2.0 */
/*
 * By exactly how much leases and promises move when the clock is slewed or was paused, and from
 * which threshold on. test_clock_pause.c shows pauses in a running cluster.
 */
#include "proto/lease/clock_correction.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/lease_bench.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD, FOURTH };

/* An owner whose lease ends at 2000, and whose vote is promised to beta until 3000. */
static struct bench *with_exact_clock(void)
{
	struct bench *b = bench_new(3);
	bench_claim(b, CLAIM_HOLDING, 2000);
	b->role->voter = (struct voter){.holder = b->setup.members[BETA].id,
	                                .renewed_at = bench_at(0),
	                                .until = bench_at(3000)};
	slew_update(&b->step, span_ms(0));
	return b;
}

START_TEST(lost_time_shortens_leases_and_freshness_but_no_promise)
{
	struct bench *b = with_exact_clock();
	const struct peer_role_report *heard = bench_report(b, THIRD, CLAIM_NONE, 0);
	slew_update(bench_step(b, 200), span_ms(10));
	ck_assert_int_eq(bench_ms(b->claim->lease_end), 1990);
	ck_assert_int_eq(bench_ms(b->m.peers[THIRD].fresh_until), 1990);
	ck_assert_int_eq(bench_ms(heard->fresh_until), 1990);
	ck_assert_int_eq(bench_ms(b->role->voter.until), 3000);
	free(b);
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
		struct bench *b = with_exact_clock();
		slew_update(bench_step(b, 200), span_us(rows[i].behind_us[0]));
		slew_update(bench_step(b, 400), span_us(rows[i].behind_us[1]));
		ck_assert_int_eq(bench_ms(b->claim->lease_end), rows[i].lease_end);
		ck_assert_int_eq(bench_ms(b->role->voter.until), rows[i].promise_end);
		free(b);
	}
}
END_TEST

START_TEST(a_gain_is_measured_against_the_shortest_lease_of_any_member)
{
	for (unsigned fast = BETA; fast <= THIRD; fast++) {
		struct bench *b = with_exact_clock();
		b->m.peers[BETA].timing.lease = b->m.peers[THIRD].timing.lease = span_ms(9000);
		b->m.peers[fast].timing.lease = span_ms(1000);
		slew_update(bench_step(b, 200), span_ms(-1));
		ck_assert_int_eq(bench_ms(b->role->voter.until), 3001);
		free(b);
	}
}
END_TEST

START_TEST(gained_time_prolongs_the_waits_for_a_passive_witness)
{
	struct bench *b = with_exact_clock();
	struct peer_role_report *heard = &b->m.peers[THIRD].roles[BENCH_ROLE];
	b->setup.members[THIRD].is_passive = true;
	b->m.passive.older_since = bench_at(20);
	b->m.passive.missing_since[BENCH_ROLE] = bench_at(40);
	heard->same_since = bench_at(60);
	heard->vote_free_at = bench_at(2600);
	slew_update(bench_step(b, 200), span_ms(-10));
	ck_assert_int_eq(bench_ms(b->m.passive.older_since), 30);
	ck_assert_int_eq(bench_ms(b->m.passive.missing_since[BENCH_ROLE]), 50);
	ck_assert_int_eq(bench_ms(heard->same_since), 70);
	ck_assert_int_eq(bench_ms(heard->vote_free_at), 2610);
	free(b);
}
END_TEST

START_TEST(gained_time_prolongs_an_abstention_or_a_handover_that_is_under_way)
{
	enum { ABSTAINS, SETTLES, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = with_exact_clock();
		b->m.abstaining = c == ABSTAINS;
		b->m.membership.is_informed = c == SETTLES;
		b->m.abstain_until = b->m.membership.settles_at = bench_at(195);
		slew_update(bench_step(b, 200), span_ms(-10));
		ck_assert_int_eq(bench_ms(b->m.abstain_until), c == ABSTAINS ? 205 : 195);
		ck_assert_int_eq(bench_ms(b->m.membership.settles_at), c == SETTLES ? 205 : 195);
		free(b);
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
		struct bench *b = with_exact_clock();
		b->m.timing.heartbeat = span_ms(rows[i].heartbeat);
		slew_update(bench_step(b, rows[i].elapsed), span_us(rows[i].behind_us));
		ck_assert_int_eq(b->m.slew.ppm, rows[i].ppm);
		free(b);
	}
}
END_TEST

/* Runs the clock slow by `ppm` until something is logged; 0: nothing is, within ten seconds. */
static int seconds_until_logged(struct bench *b, int64_t ppm)
{
	for (int second = 1; second <= 10; second++) {
		slew_update(bench_step(b, bench_ms(b->m.now) + 1000),
		            span_plus(b->m.slew.marked, span_us(ppm)));
		if (b->out.count > 0)
			return second;
	}
	return 0;
}

START_TEST(a_slew_is_logged_beyond_the_drift_bound_and_its_end_at_half_of_that)
{
	struct bench *b = with_exact_clock();
	ck_assert_int_eq(seconds_until_logged(b, 10000), 0);
	ck_assert_int_eq(seconds_until_logged(b, 10001), 4);
	ck_assert_uint_eq(bench_logged(b, DECISION_CLOCK_SLEWED), 1);
	ck_assert_int_eq(seconds_until_logged(b, 5001), 0);
	ck_assert_int_eq(seconds_until_logged(b, 5000), 4);
	ck_assert_uint_eq(bench_logged(b, DECISION_CLOCK_STEADY), 1);
	free(b);
}
END_TEST

START_TEST(each_line_takes_four_windows_and_says_whether_the_clock_is_fast)
{
	struct bench *b = with_exact_clock();
	const struct decision *line = &b->out.items[0].as.decision;
	ck_assert_int_eq(seconds_until_logged(b, -20000), 4);
	ck_assert(line->detail && line->count == 20000);
	ck_assert_int_eq(seconds_until_logged(b, 0), 4);
	ck_assert(!line->detail && line->count == 0);
	free(b);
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
		struct bench *b = bench_new(3);
		bench_claim(b, CLAIM_HOLDING, rows[i].end);
		b->m.slew.ppm = rows[i].ppm;
		b->claim->is_gated = rows[i].is_gated;
		ck_assert_int_eq(bench_ms(slew_expected(&b->m, b->claim)), rows[i].published);
		free(b);
	}
}
END_TEST

START_TEST(an_owner_wakes_at_the_published_end_and_loses_its_lease_there)
{
	enum { OWNER, SEEKER, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = bench_new(3);
		bench_claim(b, c == OWNER ? CLAIM_HOLDING : CLAIM_SEEKING, 1000);
		b->claim->is_gated = true;
		slew_wake(&b->step);
		ck_assert_int_eq(b->m.wake.ns, c == OWNER ? bench_at(900).ns : INSTANT_NEVER.ns);
		b->step.now = bench_at(900);
		slew_end_leases(&b->step);
		ck_assert_int_eq(bench_ms(b->claim->lease_end), c == OWNER ? 900 : 1000);
		free(b);
	}
}
END_TEST

START_TEST(only_a_gated_promise_in_force_is_kept_a_tenth_longer)
{
	enum { IN_FORCE, OVER, UNGATED, STRANGER, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = with_exact_clock();
		bench_report(b, BETA, CLAIM_HOLDING, 1)->report.gated = c != UNGATED;
		if (c == STRANGER)
			b->role->voter.holder = 99;
		bench_step(b, c == OVER ? 3000 : 2999);
		ck_assert_int_eq(bench_ms(slew_kept_promise(&b->m, BENCH_ROLE)),
		                 c == IN_FORCE ? 3300 : 3000);
		free(b);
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
	    .stamp = {1, 1}, .has_clock = true, .clock = bench_at(reading.at + reading.ahead)};
}

static void hear(struct bench *b, uint8_t peer, struct reading reading)
{
	const struct heartbeat page = page_of(reading);
	clock_pause_hear(bench_step(b, reading.at), peer, &page);
	bench_report(b, peer, CLAIM_NONE, 0);
	clock_pause_update(&b->step);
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
		struct bench *b = bench_new(3);
		hear(b, BETA, (struct reading){0, 0});
		for (size_t n = 0; n < 3 && rows[i].pages[n].at != 0; n++)
			hear(b, BETA, rows[i].pages[n]);
		ck_assert_int_eq(b->m.stood.ns, span_ms(rows[i].pause).ns);
		free(b);
	}
}
END_TEST

/* At 4000, after all others have shown the same time as this member for two leases. */
static struct bench *in_step_with_all(uint8_t members)
{
	struct bench *b = bench_new(members);
	for (int64_t at = 0; at <= 4000; at += 4000)
		for (uint8_t p = BETA; p < members; p++)
			hear(b, p, (struct reading){at, 0});
	return b;
}

START_TEST(only_clocks_of_one_incarnation_are_compared)
{
	enum { SAME, RESTARTED, NO_CLOCK, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = in_step_with_all(2);
		struct heartbeat page = page_of((struct reading){4200, 1500});
		page.stamp.incarnation += c == RESTARTED;
		page.has_clock = c != NO_CLOCK;
		clock_pause_hear(bench_step(b, 4200), BETA, &page);
		clock_pause_update(&b->step);
		ck_assert_msg((b->m.stood.ns > 0) == (c == SAME), "case %d", c);
		free(b);
	}
}
END_TEST

START_TEST(a_member_that_shows_no_notable_pause_does_not_outvote_the_others)
{
	struct bench *b = in_step_with_all(4);
	hear(b, THIRD, (struct reading){4200, 125});
	hear(b, BETA, (struct reading){4200, 1600});
	hear(b, FOURTH, (struct reading){4200, 1500});
	ck_assert_int_eq(b->m.stood.ns, span_ms(1500).ns);
	free(b);
}
END_TEST

START_TEST(what_a_slew_lost_is_not_counted_again_as_a_pause)
{
	enum { SOON, TWO_LEASES_LATER, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = in_step_with_all(2);
		slew_update(&b->step, span_ms(0));
		slew_update(bench_step(b, 5000), span_ms(100));
		hear(b, BETA, (struct reading){c == SOON ? 5200 : 8000, 1600});
		ck_assert_int_eq(b->m.stood.ns, span_ms(1500).ns);
		free(b);
	}
}
END_TEST

START_TEST(a_pause_shortens_leases_and_ends_the_reports_of_fenced_nodes)
{
	struct bench *b = in_step_with_all(3);
	bench_claim(b, CLAIM_HOLDING, 6000);
	b->m.peers[THIRD].fresh_until = INSTANT_PAST;
	b->m.peers[THIRD].fencing.reported_until = bench_at(9000);
	hear(b, BETA, (struct reading){4200, 1500});
	ck_assert_int_eq(bench_ms(b->claim->lease_end), 4500);
	ck_assert_int_eq(b->m.peers[THIRD].fencing.reported_until.ns, INSTANT_PAST.ns);
	ck_assert_int_eq(b->m.peers[THIRD].fresh_until.ns, INSTANT_PAST.ns);
	free(b);
}
END_TEST

START_TEST(a_step_that_is_more_than_half_a_lease_late_is_a_gap)
{
	struct bench *b = bench_new(3);
	b->m.wake = bench_at(200);
	b->step.now = bench_at(1200);
	clock_notice_gap(&b->step);
	ck_assert(!b->out.hints.was_paused);
	b->step.now = bench_at(1201);
	clock_notice_gap(&b->step);
	ck_assert(b->out.hints.was_paused);
	ck_assert_int_eq(bench_ms(b->m.reconfirm_since), 1201);
	free(b);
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
