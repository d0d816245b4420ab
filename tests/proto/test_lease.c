/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Until when a lease runs: no longer than what each vote in the majority was promised for.
 */
#include "proto/lease/lease.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/cluster.h"
#include "tests/proto/solo.h"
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

/* The next process would renew nothing until that write and its own are done. */
START_TEST(an_owner_is_not_replaced_while_it_waits_for_its_disk)
{
	struct cluster *c = cluster_settled(false);
	struct member *alpha = &c->members[ALPHA];
	c->disk_full[ALPHA] = true;
	member_prolong(alpha, span_ms(8000));
	cluster_run(c, span_ms(400));
	ck_assert_int_gt(instant_since(member_lease_end(alpha, 0), c->now).ns, span_ms(4000).ns);
	ck_assert(!member_may_be_replaced(alpha, c->now));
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

/* An owner with its own vote, whose lease ends at 100. */
static struct solo *owner_among(uint8_t members)
{
	struct solo *s = solo_among(members);
	solo_claim(s, CLAIM_HOLDING, 100);
	ck_assert(lease_update(&s->step, CLAIM_ROLE));
	return s;
}

/* `peer` has voted for the next page, which was sent at `sent` and declared this release. */
static struct role_report *vote(struct solo *s, uint8_t peer, int64_t sent, int64_t release)
{
	struct role_report *report = &solo_hear_claim(s, peer, CLAIM_NONE, 0)->report;
	sent_add(&s->m.sent,
	         (struct sent){++s->m.seq, solo_at(sent), s->setup.timing.lease, span_ms(release)});
	report->holder = s->m.self_id;
	report->granted = CLAIM_EPOCH;
	report->by = (struct stamp){s->m.incarnation, s->m.seq};
	return report;
}

START_TEST(a_vote_counts_only_for_this_claim_of_this_process)
{
	enum { VALID, OTHER_HOLDER, OTHER_EPOCH, OTHER_INCARNATION, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = owner_among(3);
		struct role_report *report = vote(s, B, 0, 500);
		report->holder += c == OTHER_HOLDER;
		report->granted -= c == OTHER_EPOCH;
		report->by.incarnation -= c == OTHER_INCARNATION;
		ck_assert_uint_eq(lease_votes(&s->step, CLAIM_ROLE), c == VALID ? 2 : 1);
		free(s);
	}
}
END_TEST

START_TEST(the_own_vote_counts_only_while_it_is_promised_to_this_claim)
{
	enum { VALID, OTHER_HOLDER, OTHER_EPOCH, OVER, RELEARNS, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = owner_among(3);
		s->role->voter.holder += c == OTHER_HOLDER;
		s->role->voter.granted -= c == OTHER_EPOCH;
		s->role->voter.until = solo_at(c == OVER ? 0 : 1000);
		s->m.relearning = c == RELEARNS;
		ck_assert_uint_eq(lease_votes(&s->step, CLAIM_ROLE), c == VALID);
		free(s);
	}
}
END_TEST

START_TEST(of_other_generations_only_a_known_neighbour_counts)
{
	static const struct {
		uint64_t previous, of_voter;
		uint32_t votes;
	} rows[] = {
	    {55, 55, 2},
	    {55, 66, 1},
	    {0, 0, 1},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = owner_among(3);
		vote(s, B, 0, 500);
		s->m.membership.previous = rows[i].previous;
		s->m.peers[B].voters = rows[i].of_voter;
		ck_assert_uint_eq(lease_votes(&s->step, CLAIM_ROLE), rows[i].votes);
		free(s);
	}
}
END_TEST

START_TEST(only_an_owner_counts_a_majority_of_the_next_generation)
{
	enum { OWNER, SEEKER, REMOVED_VOTER, NO_SUCCESSOR, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = owner_among(4);
		s->claim->state = c == SEEKER ? CLAIM_SEEKING : CLAIM_HOLDING;
		s->setup.members[C].votes = false;
		s->m.membership.successor_voters = setup_voters(&s->setup);
		s->m.membership.successor = c == NO_SUCCESSOR ? 0 : 55;
		vote(s, c == REMOVED_VOTER ? C : D, 0, 500);
		ck_assert(lease_update(&s->step, CLAIM_ROLE));
		ck_assert_int_eq(solo_ms(s->claim->lease_end), c == OWNER ? 2000 : 100);
		free(s);
	}
}
END_TEST

START_TEST(the_release_is_what_a_majority_has_promised)
{
	static const struct {
		int64_t of_peer, limit;
	} rows[] = {
	    {300, 300},
	    {900, 550}, /* the owner's promise, as 900 is not stored yet */
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = owner_among(3);
		s->m.timing.release = span_ms(900);
		vote(s, B, 0, rows[i].of_peer);
		ck_assert(lease_update(&s->step, CLAIM_ROLE));
		ck_assert_int_eq(member_release_limit(&s->m, CLAIM_ROLE).ns / 1000000,
		                 rows[i].limit);
		free(s);
	}
}
END_TEST

START_TEST(a_lease_needs_the_gate_until_votes_cover_it_and_a_release)
{
	static const struct {
		int64_t sent, release;
		bool was_gated, is_gated;
	} rows[] = {
	    {0, 500, true, false},
	    {-1, 500, true, true},
	    {0, 499, true, false},
	    {-1, 500, false, false},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = owner_among(3);
		solo_claim(s, CLAIM_HOLDING, 2000);
		s->claim->is_gated = rows[i].was_gated;
		vote(s, B, rows[i].sent, rows[i].release);
		ck_assert(lease_update(&s->step, CLAIM_ROLE));
		ck_assert_int_eq(s->claim->is_gated, rows[i].is_gated);
		ck_assert_int_le(member_silent_after(&s->m, CLAIM_ROLE).ns,
		                 span_ms(rows[i].release).ns);
		free(s);
	}
}
END_TEST

START_TEST(one_of_two_nodes_relies_on_its_own_vote_when_the_partner_is_half_a_lease_late)
{
	struct solo *s = owner_among(2);
	s->setup.is_pair = s->m.pair.is_current = true;
	vote(s, B, -1000, 300);
	ck_assert(lease_update(&s->step, CLAIM_ROLE));
	ck_assert_int_eq(solo_ms(s->claim->lease_end), 1000);
	ck_assert_int_eq(s->m.pair.own_until.ns, INSTANT_PAST.ns);
	ck_assert(lease_update(solo_step_at(s, 1), CLAIM_ROLE));
	ck_assert_int_eq(solo_ms(s->claim->lease_end), 2001);
	ck_assert_int_eq(member_release_limit(&s->m, CLAIM_ROLE).ns, span_ms(500).ns);
	ck_assert_int_eq(s->m.pair.own_until.ns, s->role->voter.until.ns);
	free(s);
}
END_TEST

START_TEST(a_lease_rests_on_a_page_once_a_majority_has_voted_for_that_page)
{
	enum { VOTED, EARLIER_PAGE, EARLIER_PROCESS, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = owner_among(3);
		vote(s, C, 0, 500);
		const struct stamp page = vote(s, B, 0, 500)->by;
		s->role->voter.by = page;
		s->role->voter.by.seq -= c == EARLIER_PAGE;
		s->role->voter.by.incarnation -= c == EARLIER_PROCESS;
		ck_assert_msg(lease_rests_on(&s->step, CLAIM_ROLE, page.seq) == (c == VOTED),
		              "case %d", c);
		/* From then on the earlier vote of the third does not count. */
		ck_assert_uint_eq(lease_votes(&s->step, CLAIM_ROLE), c == VOTED ? 2 : 3);
		free(s);
	}
}
END_TEST

START_TEST(a_proof_concerns_one_ownership_including_its_release)
{
	for (enum claim_state state = CLAIM_NONE; state <= CLAIM_RELEASING; state++) {
		struct solo *s = solo_among(3);
		ck_assert(!lease_needs_proofs(s->claim));
		solo_claim(s, state, 1000);
		lease_prove(&s->step, CLAIM_ROLE, CLAIM_EPOCH, solo_at(0));
		lease_prove(&s->step, CLAIM_ROLE, CLAIM_EPOCH - 1, INSTANT_NEVER);
		ck_assert_int_eq(lease_needs_proofs(s->claim), state >= CLAIM_HOLDING);
		s->claim->epoch++;
		ck_assert(!lease_needs_proofs(s->claim));
		free(s);
	}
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
	    an_owner_is_not_replaced_while_it_waits_for_its_disk,
	    a_member_that_seeks_is_not_replaced,
	    a_raised_setting_lengthens_the_lease_once_it_is_stored_and_heard,
	    a_lowered_setting_does_not_lengthen_anything,
	    a_lease_that_is_over_does_not_come_back,
	    a_release_takes_no_longer_than_was_declared,
	    a_member_without_a_vote_renews_no_lease,
	    a_lease_that_needs_proofs_lasts_no_longer_than_they_say,
	    proofs_never_make_a_lease_longer,
	    a_claim_whose_proofs_are_not_needed_any_more_is_renewed_as_ever,
	    a_vote_counts_only_for_this_claim_of_this_process,
	    the_own_vote_counts_only_while_it_is_promised_to_this_claim,
	    of_other_generations_only_a_known_neighbour_counts,
	    only_an_owner_counts_a_majority_of_the_next_generation,
	    the_release_is_what_a_majority_has_promised,
	    a_lease_needs_the_gate_until_votes_cover_it_and_a_release,
	    one_of_two_nodes_relies_on_its_own_vote_when_the_partner_is_half_a_lease_late,
	    a_lease_rests_on_a_page_once_a_majority_has_voted_for_that_page,
	    a_proof_concerns_one_ownership_including_its_release,
	};
	return suite_run(&(struct suite){.name = "lease"}, tests);
}
