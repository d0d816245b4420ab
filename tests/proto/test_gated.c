/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Voters promise less for a claim that the packet gate silences, and its owner never counts on more
 * than they promised.
 */
#include "proto/lease/release.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/cluster.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };
enum { PROMISE_MS = 2550, GATED_MS = 2041, SETTLE_MS = 3000 };

static void tell_gate(struct cluster *c, bool stands)
{
	cluster_step(c, ALPHA, (struct event){.kind = EVENT_GATES, .as.gates = stands});
}

static bool is_declared(const struct member *m, uint8_t role)
{
	return release_is_gated(release_declared(m, role, m->now));
}

static struct cluster *owned(bool is_gated, bool stands)
{
	struct cluster *c = cluster_new(false);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		c->setups[i].roles[0].is_gated = is_gated;
		c->setups[i].roles[0].identities = (struct identities){.count = 2, .ids = {7, 8}};
		cluster_boot(c, i, NULL, NULL);
	}
	tell_gate(c, stands);
	cluster_run(c, span_ms(3 * SETTLE_MS));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	return c;
}

static int64_t promised_ms(const struct cluster *c)
{
	const struct voter *voter = &c->members[THIRD].roles[0].voter;
	return instant_since(voter->until, voter->renewed_at).ns / 1000000;
}

/* Whether the others still wait when a release that begins at the lease end is through. */
static bool has_whole_release(const struct cluster *c)
{
	const struct instant end = member_lease_end(&c->members[ALPHA], 0);
	return instant_reached(c->members[THIRD].roles[0].voter.until,
	                       instant_plus(end, span_ms(RELEASE_MS)));
}

/* The next process reads what the test has made of the setup, and is not heard yet. */
static void restart(struct cluster *c)
{
	static struct kept kept;
	struct durable durable;
	member_keep(&c->members[ALPHA], &kept);
	(void)member_durable(&c->members[ALPHA], &durable);
	c->mute[ALPHA] = true;
	cluster_boot(c, ALPHA, &durable, &kept);
}

static void expect_whole_release_from_now_on(struct cluster *c)
{
	ck_assert(has_whole_release(c));
	c->mute[ALPHA] = false;
	cluster_run(c, span_ms(SETTLE_MS));
	ck_assert_int_eq(promised_ms(c), PROMISE_MS);
	ck_assert_uint_eq(c->starts[ALPHA] + c->starts[BETA], 1);
	cluster_free(c);
}

START_TEST(a_short_promise_takes_both_the_key_and_a_gate)
{
	for (int both = 0; both < 4; both++) {
		struct cluster *c = owned(both & 1, both & 2);
		ck_assert_int_eq(promised_ms(c), both == 3 ? GATED_MS : PROMISE_MS);
		ck_assert_int_eq(member_silent_after(&c->members[ALPHA], 0).ns,
		                 span_ms(both == 3 ? GATED_RELEASE_MS : RELEASE_MS).ns);
		/* Guard, watchdog and escalation go by this. */
		ck_assert_int_eq(member_release_limit(&c->members[ALPHA], 0).ns,
		                 span_ms(RELEASE_MS).ns);
		cluster_free(c);
	}
}
END_TEST

START_TEST(a_lease_that_loses_its_gate_leaves_time_for_a_release)
{
	struct cluster *c = owned(true, true);
	ck_assert(!has_whole_release(c));
	c->mute[ALPHA] = true;
	tell_gate(c, false);
	expect_whole_release_from_now_on(c);
}
END_TEST

START_TEST(a_vote_that_was_on_its_way_does_not_count_without_the_gate)
{
	struct cluster *c = owned(true, true);
	c->deaf[ALPHA] = true;
	cluster_run(c, span_ms(2 * HEARTBEAT_MS));
	c->mute[ALPHA] = true;
	tell_gate(c, false);
	c->deaf[ALPHA] = false;
	cluster_run(c, span_ms(2 * HEARTBEAT_MS));
	expect_whole_release_from_now_on(c);
}
END_TEST

START_TEST(a_new_process_keeps_the_lease_until_it_finds_no_gate)
{
	struct cluster *c = owned(true, true);
	const struct instant end = member_lease_end(&c->members[ALPHA], 0);
	restart(c);
	ck_assert_int_eq(c->members[ALPHA].roles[0].claim.lease_end.ns, end.ns);
	ck_assert(!is_declared(&c->members[ALPHA], 0));
	tell_gate(c, false);
	expect_whole_release_from_now_on(c);
}
END_TEST

START_TEST(a_new_process_whose_file_lacks_the_key_falls_back_at_once)
{
	struct cluster *c = owned(true, true);
	c->setups[ALPHA].roles[0].is_gated = false;
	restart(c);
	expect_whole_release_from_now_on(c);
}
END_TEST

/* What it drops is not behind the gate, and may be anything. */
START_TEST(so_does_one_whose_role_has_other_resources_or_is_retired)
{
	for (uint8_t count = 1; count <= 3; count++) {
		struct cluster *c = owned(true, true);
		struct setup_role *file = &c->setups[ALPHA].roles[0];
		file->identities = (struct identities){.count = count, .ids = {7, 8, 9}};
		file->retired = count == 2;
		restart(c);
		tell_gate(c, true);
		ck_assert(has_whole_release(c));
		ck_assert(!is_declared(&c->members[ALPHA], 0));
		cluster_free(c);
	}
}
END_TEST

START_TEST(a_reload_waits_for_a_lease_that_needs_no_gate)
{
	struct cluster *c = owned(true, true);
	struct member *m = &c->members[ALPHA];
	member_prolong(m, span_ms(CHANGE_LEASE_MS));
	ck_assert(!member_may_be_replaced(m, c->now));
	cluster_run(c, span_ms(2 * HEARTBEAT_MS));
	ck_assert(member_may_be_replaced(m, c->now));
	ck_assert(has_whole_release(c));
	member_set_timing(m, c->setups[ALPHA].timing);
	cluster_run(c, span_ms(SETTLE_MS));
	ck_assert_int_eq(promised_ms(c), GATED_MS);
	cluster_free(c);
}
END_TEST

/* It would be the only one left when its successor is lost. */
START_TEST(an_owner_that_soon_loses_its_lease_waits_for_the_short_promise_only)
{
	struct cluster *c = owned(true, true);
	struct role *role = &c->members[ALPHA].roles[0];
	role->claim.since = c->now;
	c->deaf[ALPHA] = true;
	while (role->claim.state == CLAIM_HOLDING)
		cluster_run(c, span_ms(1));
	ck_assert(instant_before(c->now, role->lease_retry_at));
	ck_assert_int_le(instant_since(role->lease_retry_at, c->now).ns / 1000000, GATED_MS);
	cluster_free(c);
}
END_TEST

/* A brief report has no bit for it: a receiver with the same list takes it from there. */
START_TEST(a_list_with_the_key_is_another_list)
{
	struct cluster *c = cluster_new(false);
	const uint64_t without = roles_digest(&c->setups[ALPHA]);
	c->setups[ALPHA].roles[0].is_gated = true;
	ck_assert_uint_ne(roles_digest(&c->setups[ALPHA]), without);
	cluster_free(c);
}
END_TEST

/* It cannot know what the clock lost since the last step of the process before. */
START_TEST(a_new_process_does_not_outlast_what_the_gate_was_told)
{
	struct cluster *c = owned(true, true);
	const struct member *m = &c->members[ALPHA];
	const struct span left = instant_since(m->roles[0].claim.lease_end, m->now);
	c->now = instant_plus(m->now, span_divided(span_times(left, 9), 10));
	c->now = instant_plus(c->now, span_us(1));
	restart(c);
	ck_assert_int_ne(m->roles[0].claim.state, CLAIM_HOLDING);
	cluster_free(c);
}
END_TEST

START_TEST(a_kept_promise_lasts_although_the_clock_gains_between_two_processes)
{
	static struct kept kept;
	for (int is_gated = 0; is_gated < 2; is_gated++) {
		struct cluster *c = owned(is_gated, true);
		member_keep(&c->members[THIRD], &kept);
		const struct span span =
		    instant_since(kept.roles[0].until, kept.roles[0].renewed_at);
		ck_assert_int_eq(span.ns / 1000000, is_gated ? GATED_MS * 11 / 10 : PROMISE_MS);
		cluster_free(c);
	}
}
END_TEST

START_TEST(a_voter_with_a_long_lease_heeds_a_gain_that_matters_to_the_owner)
{
	enum { GAINED_MS = 100 };
	struct cluster *c = owned(true, true);
	struct member *m = &c->members[THIRD];
	const struct event event = {
	    .kind = EVENT_DEADLINE, .now = c->now, .behind = span_ms(-GAINED_MS)};
	m->timing.lease = span_ms(TIMING_MAX_MS);
	member_step(m, &event, &c->out);
	ck_assert_int_eq(promised_ms(c), GATED_MS + GAINED_MS);
	cluster_free(c);
}
END_TEST

START_TEST(a_takeover_that_needs_a_passive_witness_waits_for_the_whole_promise)
{
	struct cluster *c = cluster_new(false);
	struct setup *setup = &c->setups[ALPHA];
	ck_assert_int_eq(setup_gated_promise(setup).ns / 1000000, GATED_MS);
	setup->members[THIRD].is_passive = true;
	ck_assert_int_eq(setup_gated_promise(setup).ns / 1000000, PROMISE_MS);
	setup->members[3] = setup->members[4] = setup->members[BETA];
	setup->member_count = 5;
	ck_assert_int_eq(setup_gated_promise(setup).ns / 1000000, GATED_MS);
	cluster_free(c);
}
END_TEST

START_TEST(only_a_claim_is_declared_gated_and_its_page_is_noted)
{
	struct solo *s = solo_among(3);
	s->setup.roles[CLAIM_ROLE].is_gated = true;
	gated_hear(&s->m, role_bit(CLAIM_ROLE));
	ck_assert(!is_declared(&s->m, CLAIM_ROLE));
	solo_claim(s, CLAIM_SEEKING, 0);
	ck_assert(is_declared(&s->m, CLAIM_ROLE));
	release_sent(&s->m, CLAIM_ROLE, span_ms(GATED_RELEASE_MS));
	const struct sent page = {.seq = s->m.seq, .release = span_ms(RELEASE_MS)};
	ck_assert(release_is_gated(release_of_page(s->claim, &page)));
	free(s);
}
END_TEST

START_TEST(a_lease_is_shortened_once_and_only_when_its_own_gate_falls)
{
	struct solo *s = solo_among(3);
	s->setup.roles[CLAIM_ROLE].is_gated = true;
	solo_claim(s, CLAIM_HOLDING, 2000);
	gated_resume(&s->m, CLAIM_ROLE, true);
	gated_hear(&s->m, role_bit(CLAIM_ROLE));
	ck_assert_int_eq(solo_ms(s->claim->lease_end), 2000);
	for (int n = 0; n < 2; n++) {
		gated_hear(&s->m, role_bit(0));
		ck_assert_int_eq(solo_ms(s->claim->lease_end),
		                 2000 + GATED_RELEASE_MS - RELEASE_MS);
	}
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_short_promise_takes_both_the_key_and_a_gate,
	    a_lease_that_loses_its_gate_leaves_time_for_a_release,
	    a_vote_that_was_on_its_way_does_not_count_without_the_gate,
	    a_new_process_keeps_the_lease_until_it_finds_no_gate,
	    a_new_process_whose_file_lacks_the_key_falls_back_at_once,
	    so_does_one_whose_role_has_other_resources_or_is_retired,
	    a_reload_waits_for_a_lease_that_needs_no_gate,
	    an_owner_that_soon_loses_its_lease_waits_for_the_short_promise_only,
	    a_list_with_the_key_is_another_list,
	    a_new_process_does_not_outlast_what_the_gate_was_told,
	    a_kept_promise_lasts_although_the_clock_gains_between_two_processes,
	    a_voter_with_a_long_lease_heeds_a_gain_that_matters_to_the_owner,
	    a_takeover_that_needs_a_passive_witness_waits_for_the_whole_promise,
	    only_a_claim_is_declared_gated_and_its_page_is_noted,
	    a_lease_is_shortened_once_and_only_when_its_own_gate_falls,
	};
	return suite_run(&(struct suite){.name = "gated"}, tests);
}
