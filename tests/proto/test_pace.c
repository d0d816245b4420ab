/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How often a member speaks, and when it is too far from the voters. The numbers are of a lease of
 * 2 s with heartbeats of 200 ms.
 */
#include "proto/policy/pace.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { SELF, BETA, GAMMA, MEMBERS };
enum { HEARTBEAT_MS = 200, LEASE_MS = 2000 };

static const struct instant NOW = {1000 * 1000000000LL};

struct lab {
	struct setup setup;
	struct member m;
	struct effects out;
};

static struct instant in_ms(int64_t ms)
{
	return instant_plus(NOW, span_ms(ms));
}

static struct lab *open_lab(void)
{
	struct lab *lab = calloc(1, sizeof *lab);
	struct member *m = &lab->m;
	ck_assert_ptr_nonnull(lab);
	m->setup = &lab->setup;
	m->now = NOW;
	m->page_count = 1;
	m->role_count = lab->setup.role_count = 1;
	m->timing = (struct timing){span_ms(HEARTBEAT_MS), span_ms(LEASE_MS), span_ms(500)};
	lab->setup.timing = m->timing;
	lab->setup.member_count = m->voters.count = MEMBERS;
	for (uint8_t i = 0; i < MEMBERS; i++) {
		lab->setup.members[i].id = m->voters.ids[i] = i + 10u;
		lab->setup.members[i].is_node = true;
		m->peers[i].fresh_until = in_ms(LEASE_MS);
		m->peers[i].voters = m->voters_id;
	}
	m->self_id = lab->setup.members[SELF].id;
	return lab;
}

static int64_t pace_us(const struct lab *lab)
{
	return pace_of(&lab->m, NOW).ns / 1000;
}

static void promise_to(struct lab *lab, uint8_t member, int64_t heartbeat_ms)
{
	struct voter *voter = &lab->m.roles[0].voter;
	voter->holder = lab->setup.members[member].id;
	voter->until = in_ms(LEASE_MS);
	lab->m.peers[member].timing.heartbeat = span_ms(heartbeat_ms);
}

START_TEST(a_member_speaks_as_its_file_says)
{
	struct lab *lab = open_lab();
	ck_assert_int_eq(pace_us(lab), HEARTBEAT_MS * 1000);
	promise_to(lab, SELF, 20);
	ck_assert_int_eq(pace_us(lab), HEARTBEAT_MS * 1000);
	free(lab);
}
END_TEST

START_TEST(who_gives_a_vote_answers_as_often_as_its_holder_speaks)
{
	struct lab *lab = open_lab();
	promise_to(lab, BETA, 20);
	ck_assert_int_eq(pace_us(lab), 20000);
	lab->m.roles[0].voter.until = NOW;
	ck_assert_int_eq(pace_us(lab), HEARTBEAT_MS * 1000);
	promise_to(lab, BETA, 1000);
	ck_assert_int_eq(pace_us(lab), HEARTBEAT_MS * 1000);
	free(lab);
}
END_TEST

/* When the next heartbeat is due after one `ago_ms` ago, if `heard` is heard now. */
static int64_t in_step_us(struct lab *lab, uint8_t heard, int64_t ago_ms)
{
	lab->setup.keeps_step = true;
	lab->m.heartbeat_at = in_ms(-ago_ms);
	for (uint8_t i = 0; i < MEMBERS; i++)
		lab->m.peers[i].heard_at = i == heard ? NOW : in_ms(-1);
	return pace_in_step(&lab->m, NOW).ns / 1000;
}

START_TEST(the_leader_is_answered_at_once_in_the_last_quarter_of_a_heartbeat)
{
	struct lab *lab = open_lab();
	ck_assert_int_eq(in_step_us(lab, BETA, 150), 200000);
	promise_to(lab, BETA, HEARTBEAT_MS);
	ck_assert_int_eq(in_step_us(lab, BETA, 150), 150000);
	ck_assert_int_eq(in_step_us(lab, BETA, 149), 200000);
	ck_assert_int_eq(in_step_us(lab, GAMMA, 150), 200000);
	promise_to(lab, SELF, HEARTBEAT_MS);
	ck_assert_int_eq(in_step_us(lab, BETA, 150), 200000 - 200000 / 64);
	free(lab);
}
END_TEST

START_TEST(nobody_keeps_step_while_votes_stand_for_two_holders)
{
	struct lab *lab = open_lab();
	struct voter *second = &lab->m.roles[1].voter;
	lab->m.role_count = lab->setup.role_count = 2;
	promise_to(lab, BETA, HEARTBEAT_MS);
	*second = lab->m.roles[0].voter;
	ck_assert_int_eq(in_step_us(lab, BETA, 150), 150000);
	second->holder = lab->setup.members[GAMMA].id;
	ck_assert_int_eq(in_step_us(lab, BETA, 150), 200000);
	ck_assert_int_eq(in_step_us(lab, GAMMA, 150), 200000);
	promise_to(lab, SELF, HEARTBEAT_MS);
	ck_assert_int_eq(in_step_us(lab, BETA, 150), 200000);
	second->until = NOW;
	ck_assert_int_eq(in_step_us(lab, BETA, 150), 200000 - 200000 / 64);
	free(lab);
}
END_TEST

START_TEST(nobody_speaks_faster_than_the_least_to_keep_step)
{
	struct lab *lab = open_lab();
	promise_to(lab, BETA, PACE_LEAST_MS);
	ck_assert_int_eq(in_step_us(lab, BETA, PACE_LEAST_MS - 1), PACE_LEAST_MS * 1000);
	free(lab);
}
END_TEST

/* From whatever moment of the leader's heartbeat the others begin. */
START_TEST(within_a_hundred_heartbeats_all_speak_together)
{
	struct cluster *c = cluster_settled(false);
	cluster_run(c, span_ms(_i * 37));
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		c->members[i].changed = true;
		cluster_step(c, i, (struct event){.kind = EVENT_DEADLINE});
		cluster_run(c, span_ms(_i * 23 + 11));
	}
	ck_assert_int_ne(c->members[1].heartbeat_at.ns, c->members[0].heartbeat_at.ns);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		c->setups[i].keeps_step = true;
	cluster_run(c, span_times(c->members[0].timing.heartbeat, 100));
	for (uint8_t i = 1; i < CLUSTER_MEMBERS; i++)
		ck_assert_int_eq(c->members[i].heartbeat_at.ns, c->members[0].heartbeat_at.ns);
	cluster_free(c);
}
END_TEST

/* Of 64 pages a heartbeat each takes a place in the log of 1024: 16 heartbeats of it. */
START_TEST(nobody_speaks_faster_than_the_least_and_than_the_log_remembers)
{
	struct lab *lab = open_lab();
	promise_to(lab, BETA, 1);
	ck_assert_int_eq(pace_us(lab), 2000);
	lab->m.page_count = 64;
	ck_assert_int_eq(pace_us(lab), HEARTBEAT_MS * 1000 * 4 * 64 / SENT_MAX);
	/* What its file says is faster than the least. */
	lab->m.page_count = 5;
	lab->m.timing.heartbeat = span_ms(2);
	ck_assert_int_eq(pace_us(lab), 2000);
	free(lab);
}
END_TEST

START_TEST(a_lease_that_runs_out_is_asked_for_more_often)
{
	struct lab *lab = open_lab();
	struct claim *claim = &lab->m.roles[0].claim;
	claim->state = CLAIM_HOLDING;
	claim->lease_end = in_ms(2 * HEARTBEAT_MS);
	ck_assert_int_eq(pace_us(lab), HEARTBEAT_MS * 1000);
	claim->lease_end = in_ms(100);
	ck_assert_int_eq(pace_us(lab), 25000);
	claim->lease_end = in_ms(1);
	ck_assert_int_eq(pace_us(lab), PACE_LEAST_MS * 1000);
	/* One that is being given up is not asked for. */
	claim->state = CLAIM_RELEASING;
	ck_assert_int_eq(pace_us(lab), HEARTBEAT_MS * 1000);
	free(lab);
}
END_TEST

static void measure(struct lab *lab, uint8_t peer, int64_t round_trip_ms)
{
	for (unsigned i = 0; i < 40; i++)
		path_round_trip(&lab->m.peers[peer].paths[0], span_ms(round_trip_ms));
}

START_TEST(a_majority_within_half_a_lease_is_near_enough)
{
	struct lab *lab = open_lab();
	ck_assert(pace_holds_lease(&lab->m, NOW));
	measure(lab, BETA, LEASE_MS / 2 + 1);
	ck_assert(pace_holds_lease(&lab->m, NOW));
	measure(lab, GAMMA, LEASE_MS / 2 + 1);
	ck_assert(!pace_holds_lease(&lab->m, NOW));
	measure(lab, GAMMA, LEASE_MS / 2);
	ck_assert(pace_holds_lease(&lab->m, NOW));
	free(lab);
}
END_TEST

/* Without a majority something else is wrong, and is told. */
START_TEST(who_reaches_no_majority_is_not_too_far)
{
	struct lab *lab = open_lab();
	measure(lab, BETA, LEASE_MS);
	measure(lab, GAMMA, LEASE_MS);
	ck_assert(!pace_holds_lease(&lab->m, NOW));
	lab->m.peers[BETA].fresh_until = lab->m.peers[GAMMA].fresh_until = NOW;
	ck_assert(pace_holds_lease(&lab->m, NOW));
	free(lab);
}
END_TEST

static int64_t wait_ms(struct lab *lab, int64_t reign_ms)
{
	struct role *role = &lab->m.roles[0];
	struct step step = {.m = &lab->m, .now = NOW, .out = &lab->out};
	role->claim.state = CLAIM_HOLDING;
	role->claim.since = in_ms(-reign_ms);
	role->lease_retry_at = NOW;
	pace_lease_lost(&step, 0);
	return instant_since(role->lease_retry_at, NOW).ns / 1000000;
}

START_TEST(leases_that_end_soon_are_sought_again_ever_later)
{
	struct lab *lab = open_lab();
	struct span promise = timing_promise(lab->m.timing);
	int64_t promise_ms = promise.ns / 1000000;
	static const int64_t times[] = {1, 2, 4, 8, 8};
	for (size_t i = 0; i < sizeof times / sizeof times[0]; i++)
		ck_assert_int_eq(wait_ms(lab, 100), promise.ns * times[i] / 1000000);
	/* One that was kept for long is no sign of anything, and what was before is forgiven. */
	ck_assert_int_eq(wait_ms(lab, 2 * promise_ms + 2), 0);
	ck_assert_int_eq(wait_ms(lab, 100), promise_ms);
	free(lab);
}
END_TEST

START_TEST(no_holder_makes_many_members_or_many_pages_a_flood)
{
	struct lab *lab = open_lab();
	promise_to(lab, BETA, 1);
	lab->m.page_count = 3;
	ck_assert_int_eq(pace_us(lab), 3000);
	lab->m.page_count = 1;
	lab->setup.member_count = MEMBERS_MAX;
	ck_assert_int_eq(pace_us(lab), PACE_LEAST_MS * 1000);
	free(lab);
}
END_TEST

START_TEST(pages_before_the_first_count_too)
{
	struct cluster *c = cluster_settled(false);
	struct member *m = &c->members[SELF];
	struct heartbeat page;
	for (unsigned kinds = 0; kinds < 4; kinds++) {
		unsigned pages = 0;
		m->membership.stored.is_unsettled = (kinds & 1) != 0;
		c->now = instant_plus(c->now, span_ms(HEARTBEAT_MS));
		member_step(m, &(struct event){.kind = EVENT_DEADLINE, .now = c->now}, &c->out);
		m->fenced_page = (kinds & 2) != 0;
		while (member_next_page(m, c->now, &page))
			pages++;
		ck_assert_uint_eq(pages, 1 + (kinds & 1) + (kinds >> 1));
		ck_assert_uint_eq(m->page_count, pages);
	}
	cluster_free(c);
}
END_TEST

static void end_slow_stop(struct cluster *c)
{
	const struct event released = {.kind = EVENT_RELEASED,
	                               .as.resources.epoch = c->members[SELF].roles[0].claim.epoch};
	c->up[SELF] = false;
	cluster_step(c, SELF, released);
}

/* The successor checks each page before it starts. */
START_TEST(in_a_move_a_voter_speaks_only_to_give_its_vote)
{
	struct cluster *c = cluster_settled(false);
	const struct member *witness = &c->members[GAMMA];
	c->slow_stop = true;
	cluster_request(c, SELF, REQUEST_MOVE, BETA);
	c->disk_full[GAMMA] = true; /* or it would confirm the record of the new owner, too */
	const uint64_t before = witness->seq;
	end_slow_stop(c);
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_uint_eq(witness->seq - before, 1);
	cluster_free(c);
}
END_TEST

START_TEST(nobody_hurries_to_take_back_a_move_or_its_answer)
{
	struct cluster *c = cluster_settled(false);
	const struct member *witness = &c->members[GAMMA];
	const uint64_t before = witness->seq;
	c->slow_stop = true;
	cluster_request(c, GAMMA, REQUEST_MOVE, NO_MEMBER);
	ck_assert_int_eq(c->last_answer.verdict, VERDICT_ACCEPTED);
	ck_assert_uint_eq(witness->seq - before, 1);
	const uint64_t answered = c->members[SELF].seq;
	c->members[GAMMA].changed = true;
	cluster_step(c, GAMMA, (struct event){.kind = EVENT_DEADLINE});
	ck_assert_uint_eq(c->members[SELF].owed_count, 0);
	ck_assert_uint_eq(c->members[SELF].seq, answered);
	cluster_free(c);
}
END_TEST

START_TEST(the_successor_does_not_refuse_the_move_that_brought_it_the_role)
{
	struct cluster *c = cluster_settled(false);
	c->slow_stop = true;
	cluster_request(c, GAMMA, REQUEST_MOVE, NO_MEMBER);
	c->mute[GAMMA] = true;
	end_slow_stop(c);
	cluster_run(c, c->members[BETA].timing.heartbeat);
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert(!cluster_decided(c, BETA, DECISION_REQUEST_REFUSED));
	cluster_free(c);
}
END_TEST

/* Or its report would never be brief again. */
START_TEST(a_successor_is_named_for_a_promise_after_the_move)
{
	struct cluster *c = cluster_settled(false);
	const struct role_report *heard = &c->members[GAMMA].peers[SELF].roles[0].report;
	cluster_request(c, SELF, REQUEST_MOVE, BETA);
	cluster_run(c, c->members[SELF].timing.lease);
	ck_assert_uint_eq(heard->successor, c->members[BETA].self_id);
	cluster_run(c, c->members[SELF].timing.lease);
	ck_assert_uint_eq(heard->successor, 0);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_member_speaks_as_its_file_says,
	    who_gives_a_vote_answers_as_often_as_its_holder_speaks,
	    nobody_speaks_faster_than_the_least_and_than_the_log_remembers,
	    no_holder_makes_many_members_or_many_pages_a_flood,
	    the_leader_is_answered_at_once_in_the_last_quarter_of_a_heartbeat,
	    nobody_keeps_step_while_votes_stand_for_two_holders,
	    nobody_speaks_faster_than_the_least_to_keep_step,
	    a_lease_that_runs_out_is_asked_for_more_often,
	    a_majority_within_half_a_lease_is_near_enough,
	    who_reaches_no_majority_is_not_too_far,
	    leases_that_end_soon_are_sought_again_ever_later,
	    pages_before_the_first_count_too,
	    in_a_move_a_voter_speaks_only_to_give_its_vote,
	    nobody_hurries_to_take_back_a_move_or_its_answer,
	    a_successor_is_named_for_a_promise_after_the_move,
	    the_successor_does_not_refuse_the_move_that_brought_it_the_role,
	};
	const struct suite suite = {.name = "pace",
	                            .loops = {{within_a_hundred_heartbeats_all_speak_together, 5}}};
	return suite_run(&suite, tests);
}
