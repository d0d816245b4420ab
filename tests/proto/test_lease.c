/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Until when a lease runs: no longer than what each vote in the majority was promised for.
 */
#include "proto/lease/lease.h"

#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

/* The setting was raised and the disk is full: after a reboot this member would not know that it
 * promised itself so much, so its own vote ends when it would be given away. It votes for as much
 * as it did before, and the role stays. */
START_TEST(the_own_vote_lasts_no_longer_than_its_own_promise)
{
	struct cluster *c = cluster_settled(false);
	c->dead[THIRD] = true;
	c->disk_full[ALPHA] = true;
	member_set_timing(&c->members[ALPHA],
	                  (struct timing){span_ms(200), span_ms(10000), span_ms(500)});
	const struct voter *own = &c->members[ALPHA].roles[0].voter;
	for (unsigned i = 0; i < 20; i++) {
		cluster_run(c, span_ms(100));
		struct instant end = member_lease_end(&c->members[ALPHA], 0);
		ck_assert(!instant_before(instant_minus(own->until, span_ms(500)), end));
	}
	cluster_run(c, span_ms(20000));
	ck_assert(!cluster_decided(c, ALPHA, DECISION_LEASE_OVER));
	cluster_free(c);
}
END_TEST

/* As when it is not renewed because the claim has grown by what was promised to another node. */
START_TEST(an_own_vote_that_runs_out_supports_no_lease_beyond_it)
{
	struct cluster *c = cluster_settled(false);
	struct member *m = &c->members[ALPHA];
	const struct step step = {.m = m, .now = c->now, .out = &c->out};
	const struct instant soon = instant_plus(c->now, span_ms(100));
	ck_assert(instant_before(soon, lease_without(&step, 0, BETA)));
	m->roles[0].voter.until = instant_plus(soon, m->timing.release);
	ck_assert_int_eq(lease_without(&step, 0, BETA).ns, soon.ns);
	cluster_free(c);
}
END_TEST

/* Voters promise no more than their disks know of, and a disk may take longer than a lease. */
START_TEST(a_raised_setting_costs_no_lease_while_the_disks_of_others_are_slow)
{
	struct cluster *c = cluster_settled(false);
	c->disk_full[BETA] = c->disk_full[THIRD] = true;
	member_set_timing(&c->members[ALPHA],
	                  (struct timing){span_ms(200), span_ms(10000), span_ms(2000)});
	cluster_run(c, span_ms(20000));
	ck_assert(!cluster_decided(c, ALPHA, DECISION_LEASE_OVER));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

/* The same for the next process, which reads a file with a longer timing: it knows what the leases
 * rest on that it continues. */
START_TEST(a_longer_timing_costs_no_lease_after_a_restart_either)
{
	struct cluster *c = cluster_settled(false);
	struct kept kept;
	struct durable durable;
	c->disk_full[BETA] = c->disk_full[THIRD] = true;
	member_keep(&c->members[ALPHA], &kept);
	member_durable(&c->members[ALPHA], &durable);
	c->setups[ALPHA].timing = (struct timing){span_ms(1000), span_ms(10000), span_ms(2000)};
	cluster_boot(c, ALPHA, &durable, &kept);
	cluster_run(c, span_ms(20000));
	ck_assert(!cluster_decided(c, ALPHA, DECISION_LEASE_OVER));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

/* Before its process ends for the next one. */
START_TEST(a_member_that_asks_for_it_gets_leases_that_outlast_a_change_of_its_program)
{
	struct cluster *c = cluster_settled(false);
	struct member *alpha = &c->members[ALPHA];
	member_prolong(alpha, span_ms(8000));
	ck_assert(!member_may_be_replaced(alpha, c->now));
	cluster_run(c, span_ms(400));
	ck_assert(member_may_be_replaced(alpha, c->now));
	ck_assert_int_gt(instant_since(member_lease_end(alpha, 0), c->now).ns, span_ms(4000).ns);
	/* Who owns nothing waits for nobody. */
	member_prolong(&c->members[BETA], span_ms(8000));
	ck_assert(member_may_be_replaced(&c->members[BETA], c->now));
	cluster_free(c);
}
END_TEST

/* The next process would seek anew, and wait for the long promises that this one was given. */
START_TEST(a_member_that_seeks_is_not_replaced)
{
	struct cluster *c = cluster_settled(false);
	struct member *beta = &c->members[BETA];
	cluster_kill(c, ALPHA);
	while (beta->roles[0].claim.state == CLAIM_NONE)
		cluster_run(c, span_ms(1));
	ck_assert_int_eq(beta->roles[0].claim.state, CLAIM_SEEKING);
	ck_assert(!member_may_be_replaced(beta, c->now));
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert(member_may_be_replaced(beta, c->now));
	cluster_free(c);
}
END_TEST

/* What the file adds may have been promised to another owner in the step in which the claim began
 * to grow. With beta down it takes both other votes. */
START_TEST(the_own_vote_counts_for_no_more_than_it_was_given_for)
{
	struct cluster *c = cluster_settled(false);
	struct member *m = &c->members[ALPHA];
	struct claim *claim = &m->roles[0].claim;
	c->dead[BETA] = true;
	cluster_run(c, span_ms(1000));
	struct step step = {.m = m, .now = c->now, .out = &c->out};
	const uint64_t seq = m->peers[THIRD].roles[0].report.by.seq;
	ck_assert(lease_rests_on(&step, 0, seq));
	claim->grow_seq = seq;
	claim->grown = (struct identities){.count = 1, .ids = {5}};
	ck_assert(!lease_rests_on(&step, 0, seq));
	m->roles[0].promised = claim->grown;
	ck_assert(lease_rests_on(&step, 0, seq));
	cluster_free(c);
}
END_TEST

START_TEST(a_raised_setting_lengthens_the_lease_once_it_is_stored_and_heard)
{
	struct cluster *c = cluster_settled(false);
	member_set_timing(&c->members[ALPHA],
	                  (struct timing){span_ms(200), span_ms(10000), span_ms(500)});
	cluster_run(c, span_ms(1000));
	struct span left = instant_since(member_lease_end(&c->members[ALPHA], 0), c->now);
	ck_assert_int_gt(left.ns, span_ms(9000).ns);
	cluster_free(c);
}
END_TEST

/* It is promised for what was declared, not for what the file says now. */
START_TEST(a_lowered_setting_does_not_lengthen_anything)
{
	struct cluster *c = cluster_settled(false);
	struct instant before = member_lease_end(&c->members[ALPHA], 0);
	member_set_timing(&c->members[ALPHA],
	                  (struct timing){span_ms(20), span_ms(200), span_ms(50)});
	c->deaf[ALPHA] = c->mute[ALPHA] = true;
	cluster_run(c, span_ms(300));
	ck_assert_int_le(member_lease_end(&c->members[ALPHA], 0).ns, before.ns);
	cluster_free(c);
}
END_TEST

/* The others go on promising it their votes while it releases. */
START_TEST(a_lease_that_is_over_does_not_come_back)
{
	struct cluster *c = cluster_settled(false);
	c->slow_stop = c->deaf[ALPHA] = true;
	for (unsigned i = 0; i < 30 && !cluster_decided(c, ALPHA, DECISION_LEASE_OVER); i++)
		cluster_run(c, span_ms(100));
	const struct instant end = member_lease_end(&c->members[ALPHA], 0);
	c->deaf[ALPHA] = false;
	cluster_run(c, span_ms(1000));
	ck_assert_int_eq(c->members[ALPHA].roles[0].claim.state, CLAIM_RELEASING);
	ck_assert_uint_eq(c->members[THIRD].roles[0].voter.holder, c->members[ALPHA].self_id);
	ck_assert_int_eq(member_lease_end(&c->members[ALPHA], 0).ns, end.ns);
	cluster_free(c);
}
END_TEST

/* The others wait for no longer than the pages said for which they promised their votes. The last
 * of the members owns the role here, so that votes for a page come when its setting is an old one.
 */
START_TEST(a_release_takes_no_longer_than_was_declared)
{
	struct cluster *c = cluster_new(true);
	struct member *owner = &c->members[THIRD];
	cluster_run(c, span_ms(6000));
	cluster_request(c, ALPHA, REQUEST_MOVE, THIRD);
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(cluster_owner(c), THIRD);
	const struct instant before = member_lease_end(owner, 0);
	const uint64_t seq = owner->seq;
	member_set_timing(owner, (struct timing){span_ms(200), span_ms(2000), span_ms(2000)});
	while (member_lease_end(owner, 0).ns == before.ns)
		cluster_run(c, span_ms(1));
	ck_assert_uint_eq(c->members[ALPHA].roles[0].voter.by.seq, seq);
	ck_assert_int_eq(member_release_limit(owner, 0).ns, span_ms(500).ns);
	cluster_run(c, span_ms(1000));
	ck_assert_int_eq(member_release_limit(owner, 0).ns, span_ms(2000).ns);
	cluster_free(c);
}
END_TEST

START_TEST(a_member_without_a_vote_renews_no_lease)
{
	struct cluster *c = cluster_new(false);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		c->setups[i].members[THIRD].votes = false;
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		cluster_boot(c, i, NULL, NULL);
	cluster_run(c, span_ms(8000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	c->dead[BETA] = true;
	cluster_run(c, span_ms(3000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

static void prove(struct cluster *c, struct instant at)
{
	const uint64_t epoch = c->members[ALPHA].roles[0].claim.epoch;
	cluster_step(c, ALPHA,
	             (struct event){.kind = EVENT_WORKS,
	                            .as.resources = {.role = 0, .epoch = epoch, .at = at}});
}

/* Heartbeats and votes go on all the time. */
START_TEST(a_lease_that_needs_proofs_lasts_no_longer_than_they_say)
{
	struct cluster *c = cluster_settled(false);
	for (unsigned i = 0; i < 30; i++) {
		prove(c, c->now);
		cluster_run(c, span_ms(500));
	}
	ck_assert(!cluster_decided(c, ALPHA, DECISION_STALLED));
	const struct instant limit =
	    instant_plus(instant_minus(c->now, span_ms(500)), c->members[ALPHA].timing.lease);
	while (instant_before(c->now, limit)) {
		ck_assert(!instant_before(limit, member_lease_end(&c->members[ALPHA], 0)));
		cluster_run(c, span_ms(50));
	}
	cluster_run(c, span_ms(50));
	ck_assert(cluster_decided(c, ALPHA, DECISION_STALLED));
	cluster_run(c, span_ms(5000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

START_TEST(proofs_never_make_a_lease_longer)
{
	struct cluster *c = cluster_settled(false);
	const struct instant end = member_lease_end(&c->members[ALPHA], 0);
	c->deaf[ALPHA] = c->mute[ALPHA] = true;
	for (unsigned i = 0; i < 10; i++) {
		prove(c, instant_plus(c->now, span_ms(60000)));
		ck_assert(!instant_before(end, member_lease_end(&c->members[ALPHA], 0)));
		cluster_run(c, span_ms(100));
	}
	cluster_run(c, span_ms(2000));
	ck_assert(cluster_decided(c, ALPHA, DECISION_LEASE_OVER));
	cluster_free(c);
}
END_TEST

START_TEST(a_claim_whose_proofs_are_not_needed_any_more_is_renewed_as_ever)
{
	struct cluster *c = cluster_settled(false);
	prove(c, c->now);
	cluster_run(c, span_ms(1000));
	prove(c, INSTANT_NEVER);
	cluster_run(c, span_ms(20000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	ck_assert(!cluster_decided(c, ALPHA, DECISION_STALLED));
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_own_vote_lasts_no_longer_than_its_own_promise,
	    an_own_vote_that_runs_out_supports_no_lease_beyond_it,
	    the_own_vote_counts_for_no_more_than_it_was_given_for,
	    a_raised_setting_costs_no_lease_while_the_disks_of_others_are_slow,
	    a_longer_timing_costs_no_lease_after_a_restart_either,
	    a_member_that_asks_for_it_gets_leases_that_outlast_a_change_of_its_program,
	    a_member_that_seeks_is_not_replaced,
	    a_raised_setting_lengthens_the_lease_once_it_is_stored_and_heard,
	    a_lowered_setting_does_not_lengthen_anything,
	    a_lease_that_is_over_does_not_come_back,
	    a_release_takes_no_longer_than_was_declared,
	    a_member_without_a_vote_renews_no_lease,
	    a_lease_that_needs_proofs_lasts_no_longer_than_they_say,
	    proofs_never_make_a_lease_longer,
	    a_claim_whose_proofs_are_not_needed_any_more_is_renewed_as_ever,
	};
	return suite_run(&(struct suite){.name = "lease"}, tests);
}
