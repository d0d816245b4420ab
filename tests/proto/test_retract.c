/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Voters take back the renewals that an owner has not heard of, and no others.
 */
#include "proto/lease/retract.h"

#include <check.h>
#include <stdlib.h>

#include "proto/lease/clock_correction.h"
#include "tests/proto/cluster.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };
enum { PROMISE_MS = 2551, STEP_MS = 10 };

static struct cluster *with_slow_release(bool has_watchdog)
{
	struct cluster *c = cluster_settled(false);
	c->setups[ALPHA].has_watchdog = has_watchdog;
	c->slow_stop = c->unproven[ALPHA] = true;
	return c;
}

static struct instant promise_end(const struct cluster *c)
{
	return c->members[THIRD].roles[0].voter.until;
}

/* Without beta, the lease rests on the vote of the third. */
static void run_covered(struct cluster *c, int64_t ms)
{
	c->dead[BETA] = true;
	for (; ms > 0; ms -= STEP_MS) {
		cluster_run(c, span_ms(STEP_MS));
		const struct instant end = member_lease_end(&c->members[ALPHA], 0);
		ck_assert(instant_reached(promise_end(c), instant_plus(end, span_ms(RELEASE_MS))));
	}
}

/* Returns when the owner went deaf. */
static struct instant go_deaf(struct cluster *c)
{
	run_covered(c, 1000);
	c->deaf[ALPHA] = true;
	return c->now;
}

static int64_t promised_ms(const struct cluster *c, struct instant since)
{
	return instant_since(promise_end(c), since).ns / 1000000;
}

START_TEST(the_promise_to_a_deaf_owner_runs_from_what_it_heard_last)
{
	struct cluster *c = with_slow_release(true);
	const struct instant cut = go_deaf(c);
	run_covered(c, 2400);
	ck_assert_int_le(promised_ms(c, cut), PROMISE_MS);
	cluster_free(c);
}
END_TEST

START_TEST(an_owner_without_a_watchdog_keeps_every_renewal)
{
	struct cluster *c = with_slow_release(false);
	const struct instant cut = go_deaf(c);
	run_covered(c, 2400);
	ck_assert_int_gt(promised_ms(c, cut), PROMISE_MS + 1000);
	cluster_free(c);
}
END_TEST

START_TEST(a_watchdog_that_is_not_required_counts_while_it_works)
{
	for (int works = 0; works <= 1; works++) {
		struct cluster *c = with_slow_release(false);
		cluster_step(c, ALPHA,
		             (struct event){.kind = EVENT_WATCHDOG, .as.has_watchdog = true});
		cluster_step(c, ALPHA,
		             (struct event){.kind = EVENT_WATCHDOG, .as.has_watchdog = works});
		const struct instant cut = go_deaf(c);
		run_covered(c, 2400);
		ck_assert_int_eq(promised_ms(c, cut) <= PROMISE_MS, works);
		cluster_free(c);
	}
}
END_TEST

/* Returns when it went deaf. */
static struct instant hear_again_too_late(struct cluster *c)
{
	const struct instant cut = go_deaf(c);
	while (!c->members[ALPHA].roles[0].claim.forced)
		cluster_run(c, span_ms(1));
	c->deaf[ALPHA] = false;
	return cut;
}

START_TEST(an_owner_that_hears_again_after_its_lease_gains_no_time)
{
	struct cluster *c = with_slow_release(true);
	const struct instant cut = hear_again_too_late(c);
	run_covered(c, RELEASE_MS - 2 * STEP_MS);
	ck_assert_int_le(promised_ms(c, cut), PROMISE_MS);
	cluster_free(c);
}
END_TEST

START_TEST(unless_its_watchdog_fails_to_reset_it)
{
	struct cluster *c = with_slow_release(true);
	hear_again_too_late(c);
	run_covered(c, 2 * PROMISE_MS);
	ck_assert(instant_before(c->now, promise_end(c)));
	cluster_free(c);
}
END_TEST

/* Even if its last request for votes has just failed. */
START_TEST(the_successor_of_a_deaf_owner_starts_when_the_script_has_stopped)
{
	struct cluster *c = cluster_settled(false);
	c->deaf[ALPHA] = c->unproven[ALPHA] = true;
	cluster_run(c, span_ms(PROMISE_MS + 1000));
	ck_assert_uint_eq(c->starts[BETA], 0);
	c->members[BETA].roles[0].claim.policy.seek_after = instant_plus(c->now, span_ms(600));
	const uint64_t epoch = c->members[ALPHA].roles[0].claim.epoch;
	cluster_step(c, ALPHA, (struct event){.kind = EVENT_RELEASED, .as.resources.epoch = epoch});
	cluster_run(c, span_ms(STEP_MS));
	ck_assert_uint_eq(c->starts[BETA], 1);
	cluster_free(c);
}
END_TEST

START_TEST(an_owner_that_stops_in_order_keeps_every_renewal)
{
	struct cluster *c = with_slow_release(true);
	cluster_request(c, ALPHA, REQUEST_MOVE, BETA);
	cluster_run(c, span_ms(100));
	ck_assert_int_eq(c->members[ALPHA].roles[0].claim.state, CLAIM_RELEASING);
	go_deaf(c);
	run_covered(c, 500);
	c->deaf[ALPHA] = false;
	run_covered(c, 3000);
	ck_assert(instant_before(c->now, member_lease_end(&c->members[ALPHA], 0)));
	cluster_free(c);
}
END_TEST

START_TEST(an_owner_that_was_stopping_reports_the_end_of_its_lease_at_once)
{
	struct cluster *c = with_slow_release(true);
	const struct member *owner = &c->members[ALPHA];
	cluster_request(c, ALPHA, REQUEST_MOVE, BETA);
	cluster_run(c, span_ms(100));
	go_deaf(c);
	member_set_timing(&c->members[ALPHA],
	                  (struct timing){span_ms(330), span_ms(2000), span_ms(RELEASE_MS)});
	while (!owner->roles[0].claim.forced)
		cluster_run(c, span_ms(1));
	ck_assert(c->members[THIRD].peers[ALPHA].roles[0].report.expired);
	cluster_free(c);
}
END_TEST

START_TEST(a_longer_promise_of_before_stands_in_full)
{
	struct cluster *c = with_slow_release(true);
	go_deaf(c);
	member_set_timing(&c->members[ALPHA],
	                  (struct timing){span_ms(20), span_ms(200), span_ms(50)});
	run_covered(c, 2100);
	ck_assert(c->members[THIRD].peers[ALPHA].roles[0].report.expired);
	run_covered(c, 300);
	cluster_free(c);
}
END_TEST

START_TEST(what_was_added_for_a_clock_that_ran_fast_stands)
{
	struct cluster *c = with_slow_release(true);
	const struct instant cut = go_deaf(c);
	struct step step = {.m = &c->members[THIRD], .now = c->now, .out = &c->out};
	slew_update(&step, span_ms(-300));
	step.m->slew.known = false; /* the next steps, with another reading, correct nothing */
	const struct instant lengthened = promise_end(c);
	ck_assert_int_gt(promised_ms(c, cut), PROMISE_MS);
	run_covered(c, 2400);
	ck_assert(instant_reached(promise_end(c), lengthened));
	ck_assert_int_le(promised_ms(c, cut), PROMISE_MS + 300);
	cluster_free(c);
}
END_TEST

START_TEST(an_expiry_is_reported_only_during_the_forced_release)
{
	enum { EXPIRED, RELEASED, NOT_FORCED, BEFORE_THE_END, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = solo_among(3);
		s->setup.has_watchdog = true;
		solo_claim(s, c == RELEASED ? CLAIM_NONE : CLAIM_RELEASING, 1000);
		s->claim->forced = c != NOT_FORCED;
		const struct instant now = solo_at(c == BEFORE_THE_END ? 999 : 1000);
		ck_assert_msg(retract_is_offered(&s->m, CLAIM_ROLE, now) == (c == EXPIRED),
		              "case %d", c);
		free(s);
	}
}
END_TEST

/* At 2000, when it has just renewed a promise of 3000 ms to B. */
static struct solo *promised_to_b(void)
{
	struct solo *s = solo_among(3);
	solo_step_at(s, 2000);
	s->role->voter = (struct voter){.holder = s->setup.members[B].id,
	                                .granted = CLAIM_EPOCH,
	                                .by = {1, 1},
	                                .renewed_at = solo_at(2000),
	                                .until = solo_at(5000)};
	s->role->last_promise = span_ms(3000);
	s->role->firm_until = solo_at(0);
	return s;
}

START_TEST(what_was_promised_to_another_claim_or_process_is_firm)
{
	enum { SAME, OTHER_HOLDER, OTHER_EPOCH, OTHER_PROCESS, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = promised_to_b();
		const struct bid bid = {.claimant = s->setup.members[c == OTHER_HOLDER ? C : B].id,
		                        .epoch = c == OTHER_EPOCH ? CLAIM_EPOCH + 1 : CLAIM_EPOCH,
		                        .by = {c == OTHER_PROCESS ? 2 : 1, 2},
		                        .promise = span_ms(3000)};
		retract_note_vote(s->role, &s->role->voter, &bid);
		ck_assert_int_eq(solo_ms(s->role->firm_until), c == SAME ? 0 : 5000);
		free(s);
	}
}
END_TEST

START_TEST(a_page_without_an_echo_takes_nothing_back)
{
	struct solo *s = promised_to_b();
	solo_hear_claim(s, B, CLAIM_RELEASING, CLAIM_EPOCH)->report.expired = true;
	retract_hear(&s->step, CLAIM_ROLE, B, INSTANT_PAST);
	ck_assert_int_eq(solo_ms(s->role->voter.until), 5000);
	free(s);
}
END_TEST

START_TEST(an_expired_claim_holds_nobody_back_and_the_end_of_its_promise_is_announced)
{
	struct solo *s = promised_to_b();
	struct peer_role_report *heard = solo_hear_claim(s, B, CLAIM_RELEASING, CLAIM_EPOCH);
	heard->report.expired = true;
	retract_hear(&s->step, CLAIM_ROLE, B, solo_at(100));
	ck_assert_int_eq(solo_ms(heard->fresh_until), 2000);
	retract_update(solo_step_at(s, 3099), CLAIM_ROLE);
	ck_assert(!s->m.changed);
	retract_update(solo_step_at(s, 3100), CLAIM_ROLE);
	ck_assert(s->m.changed);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_promise_to_a_deaf_owner_runs_from_what_it_heard_last,
	    an_owner_without_a_watchdog_keeps_every_renewal,
	    a_watchdog_that_is_not_required_counts_while_it_works,
	    an_owner_that_hears_again_after_its_lease_gains_no_time,
	    unless_its_watchdog_fails_to_reset_it,
	    the_successor_of_a_deaf_owner_starts_when_the_script_has_stopped,
	    an_owner_that_stops_in_order_keeps_every_renewal,
	    an_owner_that_was_stopping_reports_the_end_of_its_lease_at_once,
	    a_longer_promise_of_before_stands_in_full,
	    what_was_added_for_a_clock_that_ran_fast_stands,
	    an_expiry_is_reported_only_during_the_forced_release,
	    what_was_promised_to_another_claim_or_process_is_firm,
	    a_page_without_an_echo_takes_nothing_back,
	    an_expired_claim_holds_nobody_back_and_the_end_of_its_promise_is_announced,
	};
	return suite_run(&(struct suite){.name = "retract"}, tests);
}
