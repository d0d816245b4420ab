/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A takeover does not wait for the disks because a member returns in the middle of it.
 */
#include <check.h>
#include <stdlib.h>

#include "tests/proto/cluster.h"
#include "tests/proto/puppets.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };
enum { PROMISE_MS = 2551, HEARTBEAT_MS = 200, ALONE_MS = 1000 };

static uint64_t seen(const struct cluster *c, uint8_t member)
{
	return c->members[member].roles[0].voter.seen;
}

/* It hears nobody who could vouch, so it returns with all that it had reserved counted as used. */
static void return_with_a_leap(struct cluster *c, uint8_t member)
{
	struct durable disk;
	member_durable(&c->members[member], &disk);
	cluster_kill(c, member);
	c->deaf[member] = c->mute[member] = true;
	cluster_boot(c, member, &disk, NULL);
	cluster_run(c, span_ms(ALONE_MS));
	ck_assert_uint_ge(seen(c, member), EPOCH_BLOCK);
	c->deaf[member] = c->mute[member] = false;
}

START_TEST(an_owner_that_reboots_at_once_does_not_make_its_successor_wait_for_disks)
{
	struct cluster *c = cluster_settled(false);
	c->disk_full[BETA] = c->disk_full[THIRD] = true;
	return_with_a_leap(c, ALPHA);
	cluster_run(c, span_ms(PROMISE_MS + HEARTBEAT_MS - ALONE_MS));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

START_TEST(the_others_reserve_at_once_and_follow_the_next_owner)
{
	struct cluster *c = cluster_settled(false);
	return_with_a_leap(c, ALPHA);
	cluster_run(c, span_ms(3 * HEARTBEAT_MS));
	ck_assert_uint_lt(seen(c, THIRD), EPOCH_BLOCK);
	ck_assert_uint_gt(c->members[THIRD].reserved_on_disk, seen(c, ALPHA) + EPOCH_BLOCK / 2);
	cluster_run(c, span_ms(PROMISE_MS - ALONE_MS));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_uint_eq(seen(c, THIRD), seen(c, ALPHA));
	cluster_free(c);
}
END_TEST

START_TEST(a_latecomer_whose_vote_is_needed_is_followed_at_once)
{
	struct cluster *c = cluster_settled(true);
	cluster_kill(c, ALPHA);
	return_with_a_leap(c, THIRD);
	cluster_run(c, span_ms(HEARTBEAT_MS));
	ck_assert_uint_eq(seen(c, BETA), seen(c, THIRD));
	cluster_free(c);
}
END_TEST

START_TEST(so_is_the_only_node_that_can_run_the_role)
{
	struct cluster *c = cluster_settled(false);
	cluster_step(
	    c, BETA,
	    (struct event){.kind = EVENT_FITNESS, .as.fitness = {.role = 0, .effect = BARS}});
	return_with_a_leap(c, ALPHA);
	cluster_run(c, span_ms(PROMISE_MS + HEARTBEAT_MS - ALONE_MS));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

START_TEST(a_latecomer_gets_the_role_if_nobody_else_asks_for_it)
{
	struct cluster *c = cluster_settled(false);
	c->members[BETA].roles[0].claim.policy.seek_after = instant_plus(c->now, span_ms(60000));
	return_with_a_leap(c, ALPHA);
	cluster_run(c, span_ms(PROMISE_MS));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_run(c, span_ms(PROMISE_MS + 4 * HEARTBEAT_MS));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

/* It ranks first, and has waited out the pause that follows a release. */
START_TEST(a_node_that_returns_with_a_longer_lease_does_not_go_first)
{
	struct cluster *c = cluster_settled(false);
	c->disk_full[BETA] = c->disk_full[THIRD] = true;
	c->deaf[ALPHA] = c->mute[ALPHA] = true;
	cluster_run(c, span_ms(2050));
	member_set_timing(&c->members[ALPHA],
	                  (struct timing){span_ms(20), span_ms(8000), span_ms(500)});
	c->members[ALPHA].roles[0].claim.policy.seek_after = c->now;
	c->deaf[ALPHA] = c->mute[ALPHA] = false;
	cluster_run(c, span_ms(2 * HEARTBEAT_MS));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

static void ask_at_a_low_epoch(struct cluster *c, struct heartbeat *page)
{
	page->roles[0].claim = CLAIM_SEEKING;
	page->roles[0].claim_epoch = c->lied;
}

START_TEST(a_request_that_needs_no_disk_is_heeded_whatever_its_sender_has_seen)
{
	struct cluster *c = cluster_settled(false);
	return_with_a_leap(c, ALPHA);
	c->lied = seen(c, THIRD) + 1;
	c->liar = ALPHA;
	c->lie = ask_at_a_low_epoch;
	cluster_run(c, span_ms(PROMISE_MS + HEARTBEAT_MS - ALONE_MS));
	ck_assert_uint_eq(c->members[THIRD].roles[0].voter.granted, c->lied);
	ck_assert_uint_eq(c->members[THIRD].roles[0].voter.holder, c->members[ALPHA].self_id);
	cluster_free(c);
}
END_TEST

/* D owns the role, and W returns with a leap. */
START_TEST(a_voter_that_settles_defers_a_latecomer_too_and_has_not_learned_from_it)
{
	struct puppets *p = puppets_running(A, SET_ALL, SET_ALL);
	const uint64_t leap = generation_epoch(succession_second().id) + EPOCH_BLOCK;
	p->of[B].role.is_candidate = true;
	puppets_claim(p, D, CLAIM_HOLDING, 1);
	puppets_silence(p, SET_W, true);
	puppets_enter(p, SET_ALL, succession_second(), SET_ABCD);
	puppets_beat(p, A_MOMENT);
	p->of[W].role.top = leap;
	puppets_silence(p, SET_W, false);
	puppets_beat(p, A_MOMENT);
	ck_assert(p->member.membership.stored.is_unsettled);
	ck_assert_uint_lt(p->member.roles[0].voter.seen, leap);
	ck_assert(!p->member.peers[W].is_learned);
	p->of[D].role.top = leap;
	puppets_beat(p, A_MOMENT);
	ck_assert(p->member.peers[W].is_learned);
	free(p);
}
END_TEST

/* D owned the role at epoch 1, and C asks beyond the reserved epochs. B has voted for it. */
START_TEST(a_latecomer_is_heeded_if_the_others_lack_a_vote_that_it_has_just_got)
{
	for (uint64_t granted = 1; granted <= 2; granted++) {
		struct puppets *p = puppets_running(A, SET_ALL, SET_ALL);
		p->of[B].role.is_candidate = true;
		puppets_claim(p, D, CLAIM_HOLDING, 1);
		puppets_beat(p, A_MOMENT);
		puppets_silence(p, SET_D, true);
		p->of[B].role.holder = p->setup.members[C].id;
		p->of[B].role.granted = p->of[B].role.top = granted;
		p->of[B].role.by = (struct stamp){1, 1};
		puppets_claim(p, C, CLAIM_SEEKING, EPOCH_BLOCK + 1);
		puppets_beat(p, A_MOMENT);
		ck_assert_int_eq(p->member.peers[C].roles[0].is_put_off, granted == 1);
		free(p);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_owner_that_reboots_at_once_does_not_make_its_successor_wait_for_disks,
	    the_others_reserve_at_once_and_follow_the_next_owner,
	    a_latecomer_whose_vote_is_needed_is_followed_at_once,
	    so_is_the_only_node_that_can_run_the_role,
	    a_latecomer_gets_the_role_if_nobody_else_asks_for_it,
	    a_node_that_returns_with_a_longer_lease_does_not_go_first,
	    a_request_that_needs_no_disk_is_heeded_whatever_its_sender_has_seen,
	    a_voter_that_settles_defers_a_latecomer_too_and_has_not_learned_from_it,
	    a_latecomer_is_heeded_if_the_others_lack_a_vote_that_it_has_just_got,
	};
	return suite_run(&(struct suite){.name = "rejoin"}, tests);
}
