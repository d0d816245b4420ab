/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a forced quorum would mean, who contests it, when it opens, and how the others return.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "tests/proto/cluster.h"
#include "tests/proto/puppets.h"
#include "tests/suite.h"

/* A is real, and hears only these. */
static struct puppets *maker(unsigned voters, unsigned heard)
{
	struct puppets *p = puppets_running(A, voters, voters);
	puppets_silence(p, SET_ALL & ~heard, true);
	puppets_beat(p, A_PROMISE);
	return p;
}

static struct force_plan plan(const struct puppets *p, uint16_t voters)
{
	return member_plan_force(&p->member, voters, p->now);
}

static bool force(struct puppets *p, uint16_t voters, bool others_are_off)
{
	puppets_step(p, (struct event){.kind = EVENT_FORCE,
	                               .as.force = {voters, others_are_off, "root: fire\n", 0}});
	return p->disk.succession.id.force != 0;
}

static bool grants(struct puppets *p, uint8_t owner)
{
	puppets_claim(p, owner, CLAIM_HOLDING, 3);
	puppets_beat(p, 2);
	return p->page.roles[0].holder == owner + 1u;
}

START_TEST(what_cannot_be_forced)
{
	struct puppets *p = maker(SET_ABC, SET_B | SET_D);
	ck_assert_uint_eq(plan(p, SET_A).verdict, FORCE_HAS_QUORUM);
	ck_assert(!force(p, SET_A, true));
	p->of[B].is_silent = true;
	puppets_beat(p, A_PROMISE);
	ck_assert_uint_eq(plan(p, SET_D).verdict, FORCE_WITHOUT_SELF);
	ck_assert_uint_eq(plan(p, SET_AB).verdict, FORCE_UNREACHABLE);
	p->member.membership.next.id.number = UINT32_MAX;
	ck_assert_uint_eq(plan(p, SET_A).verdict, FORCE_EXHAUSTED);
	free(p);
}
END_TEST

START_TEST(half_of_the_voters_are_safe_by_themselves)
{
	struct puppets *p = maker(SET_ABCD, SET_B);
	ck_assert_uint_eq(plan(p, SET_AB).verdict, FORCE_SAFE);
	ck_assert(force(p, SET_AB, false));
	ck_assert(p->decided[DECISION_FORCED]);
	ck_assert_str_eq(p->disk.succession.forcing.reason, "root: fire?");
	free(p);
}
END_TEST

START_TEST(fewer_need_all_other_members_off_and_leap_over_their_epochs)
{
	struct puppets *p = maker(SET_ABC, SET_W);
	ck_assert(plan(p, SET_A).verdict == FORCE_IF_OFF && plan(p, SET_A).risk == RISK_MAJORITY);
	ck_assert_uint_eq(plan(p, SET_A).others, SET_ALL & ~SET_A);
	ck_assert(!force(p, SET_A, true));
	p->of[W].is_silent = true;
	puppets_beat(p, A_PROMISE);
	ck_assert(!force(p, SET_A, false));
	ck_assert(force(p, SET_A, true));
	puppets_boot(p, true);
	puppets_beat(p, A_PROMISE);
	ck_assert_uint_gt(p->page.roles[0].top, 100000000);
	free(p);
}
END_TEST

START_TEST(it_is_not_safe_while_the_generation_before_may_be_in_force)
{
	struct puppets *p = puppets_new(A, SET_AB, SET_AB);
	p->disk.succession = succession_second();
	puppets_silence(p, SET_ALL, true);
	puppets_boot(p, true);
	puppets_beat(p, 2 * A_PROMISE);
	ck_assert(plan(p, SET_A).verdict == FORCE_IF_OFF && plan(p, SET_A).risk == RISK_UNSETTLED);
	free(p);
}
END_TEST

static const struct succession with_w = {
    .promised = 1, .accepted = 1, .change = {CHANGE_ADD, W + 1, 0}};

START_TEST(it_is_not_safe_if_a_named_voter_has_accepted_or_forgotten)
{
	struct puppets *p = maker(SET_ABCD, SET_B);
	p->of[B].relearning = true;
	p->of[B].state_id = 7;
	puppets_beat(p, 1);
	ck_assert(plan(p, SET_AB).risk == RISK_FORGOTTEN && plan(p, SET_AB).who == B);
	p->of[B].relearning = false;
	puppets_enter(p, SET_B, with_w, SET_ABCD);
	puppets_beat(p, 1);
	ck_assert_uint_eq(plan(p, SET_AB).risk, RISK_PENDING);
	free(p);
}
END_TEST

/* B is real, and A has forced the two of them. With all members it always opens. */
static bool opens_without_the_others(struct succession own, bool is_contested)
{
	struct puppets *p = puppets_new(B, SET_ABCD, SET_ABCD);
	p->disk.succession = own;
	puppets_silence(p, SET_C | SET_D, true);
	puppets_enter(p, SET_ALL, succession_forced(A, false), SET_AB);
	p->of[A].said.succession.is_contested = is_contested;
	puppets_boot(p, true);
	puppets_beat(p, A_MOMENT);
	puppets_boot(p, true);
	puppets_beat(p, 3 * A_PROMISE);
	const bool is_open = p->decided[DECISION_FORCE_OPEN];
	puppets_silence(p, SET_C | SET_D, false);
	puppets_beat(p, 2 * A_PROMISE);
	ck_assert(p->decided[DECISION_FORCE_OPEN]);
	free(p);
	return is_open;
}

START_TEST(such_a_voter_contests_it)
{
	ck_assert(opens_without_the_others((struct succession){0}, false));
	ck_assert(!opens_without_the_others((struct succession){0}, true));
	ck_assert(!opens_without_the_others(with_w, false));
	ck_assert(!opens_without_the_others(succession_second(), false));
}
END_TEST

START_TEST(only_a_node_is_believed_about_a_force)
{
	struct puppets *p = puppets_running(B, SET_AB | SET_W, SET_AB | SET_W);
	puppets_enter(p, SET_W, succession_forced(A, true), SET_A | SET_W);
	puppets_beat(p, A_PROMISE);
	ck_assert_uint_eq(p->disk.succession.id.force, 0);
	puppets_enter(p, SET_A, succession_forced(A, true), SET_A | SET_W);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_ne(p->disk.succession.id.force, 0);
	free(p);
}
END_TEST

START_TEST(it_opens_a_promise_after_all_its_voters_were_heard_whole)
{
	struct puppets *p = maker(SET_ALL, SET_B);
	struct membership_view view;
	p->of[C].is_silent = false;
	p->of[C].said.voters.count--; /* so it is heard, but makes no quorum */
	puppets_beat(p, A_MOMENT);
	ck_assert(force(p, SET_ABC, true));
	puppets_enter(p, SET_B, p->disk.succession, SET_ABC);
	puppets_beat(p, 2 * A_PROMISE);
	member_view_membership(&p->member, p->now, &view);
	ck_assert(view.is_closed && view.awaited == SET_C);
	ck_assert(!grants(p, B));
	puppets_enter(p, SET_C, p->disk.succession, SET_ABC);
	puppets_beat(p, 1);
	ck_assert(!p->member.membership.is_informed);
	puppets_beat(p, A_PROMISE - A_MOMENT);
	ck_assert(!grants(p, B));
	puppets_beat(p, A_MOMENT);
	ck_assert(grants(p, B) && p->decided[DECISION_FORCE_OPEN]);
	free(p);
}
END_TEST

START_TEST(no_vote_is_renewed_before_it_is_open)
{
	struct puppets *p = maker(SET_ABCD, SET_B);
	ck_assert(grants(p, B));
	ck_assert(force(p, SET_AB, false));
	puppets_beat(p, A_PROMISE);
	ck_assert(!grants(p, B));
	free(p);
}
END_TEST

START_TEST(an_owner_that_hears_of_it_gives_up_at_once)
{
	struct puppets *p = puppets_new(A, SET_ABC, SET_ABC);
	p->disk.paused = false;
	p->of[B].grants = true;
	puppets_boot(p, true);
	puppets_beat(p, 2 * A_PROMISE);
	ck_assert(member_may_act(&p->member, 0, p->now));
	puppets_enter(p, SET_C | SET_D, succession_forced(C, true), SET_C | SET_D);
	p->disk_hangs = true;
	puppets_beat(p, 1);
	ck_assert(!member_may_act(&p->member, 0, p->now));
	free(p);
}
END_TEST

START_TEST(an_owner_that_restarts_while_it_gives_up_frees_its_own_vote)
{
	struct puppets *p = puppets_new(A, SET_ABC, SET_ABC);
	struct kept kept;
	p->disk.paused = false;
	p->setup.roles[0].fences = p->of[B].grants = true;
	puppets_boot(p, true);
	puppets_beat(p, 2 * A_PROMISE);
	puppets_enter(p, SET_B | SET_C, succession_forced(C, true), SET_ABC);
	puppets_beat(p, 1);
	ck_assert_uint_eq(p->member.roles[0].claim.state, CLAIM_RELEASING);
	member_keep(&p->member, &kept);
	memset(&p->member, 0, sizeof p->member);
	member_init(&p->member, &p->setup, &p->disk, &kept, 1, p->now);
	puppets_beat(p, 1);
	puppets_step(p, (struct event){.kind = EVENT_RELEASED,
	                               .as.resources.epoch = kept.roles[0].claim_epoch});
	ck_assert_uint_eq(p->member.roles[0].voter.holder, 0);
	free(p);
}
END_TEST

START_TEST(the_word_that_the_others_are_off_ends_promises_without_an_end)
{
	struct puppets *p = puppets_running(A, SET_ABC, SET_ABC);
	p->of[B].role.is_candidate = p->of[B].role.fences = true;
	ck_assert(grants(p, B));
	puppets_silence(p, SET_ALL, true);
	puppets_beat(p, 2 * A_PROMISE);
	ck_assert_uint_eq(p->page.roles[0].holder, B + 1);
	ck_assert(force(p, SET_A, true));
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->page.roles[0].holder, 0);
	free(p);
}
END_TEST

/* It was slower than the others, and could not get that promise while it is closed. */
START_TEST(an_owner_of_the_forced_generation_keeps_no_voter_from_opening_it)
{
	struct puppets *p = puppets_running(C, SET_ALL, SET_ALL);
	puppets_enter(p, SET_AB, succession_forced(A, true), SET_ABC);
	p->of[B].role = (struct role_report){p->of[B].role.role, .holder = A + 1, .granted = 3,
	                                     .by = {1, 1},       .endless = true, .top = 3};
	puppets_beat(p, 2 * A_PROMISE);
	ck_assert(!p->decided[DECISION_FORCE_OPEN]);
	puppets_claim(p, A, CLAIM_HOLDING, 3);
	puppets_beat(p, A_PROMISE + A_MOMENT);
	ck_assert(p->decided[DECISION_FORCE_OPEN]);
	free(p);
}
END_TEST

START_TEST(it_is_not_safe_where_an_owner_may_hold_without_a_majority)
{
	struct puppets *p = maker(SET_AB, 0);
	ck_assert_uint_eq(plan(p, SET_A).verdict, FORCE_SAFE);
	p->setup.roles[0].holds = true;
	ck_assert_uint_eq(plan(p, SET_A).verdict, FORCE_IF_OFF);
	free(p);
}
END_TEST

START_TEST(an_owner_that_renews_at_the_passive_witness_is_not_off)
{
	struct cluster *c = cluster_new_parted();
	ck_assert_uint_eq(member_plan_force(&c->members[B], SET_B, c->now).alive, SET_A);
	cluster_free(c);
}
END_TEST

/* What a thief of the witness can leave behind: the owner has promised a ballot, the standby doubts
 * its state, and the witness is reinstalled. The thief may also have changed the voters. */
static struct cluster *after_theft(uint32_t generation)
{
	struct cluster *c = cluster_settled(false);
	struct durable disks[2];
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		cluster_kill(c, i);
	}
	for (uint8_t i = A; i <= B; i++) {
		(void)member_durable(&c->members[i], &disks[i]);
		disks[i].succession.id.number = generation;
	}
	disks[A].succession.promised = 16;
	disks[B].state_id = STATE_ID_UNKNOWN;
	cluster_boot(c, A, &disks[A], NULL);
	cluster_boot(c, B, &disks[B], NULL);
	cluster_run(c, span_ms(10000));
	cluster_boot(c, C, NULL, NULL);
	cluster_run(c, span_ms(20000));
	return c;
}

START_TEST(one_voter_with_its_state_replaces_all_others_once_it_is_forced)
{
	for (uint32_t generation = 0; generation < 2; generation++) {
		struct cluster *c = after_theft(generation);
		ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
		cluster_force_all(c, A);
		cluster_kill(c, A);
		cluster_run(c, span_ms(10000));
		ck_assert_uint_eq(cluster_owner(c), B);
		cluster_free(c);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    what_cannot_be_forced,
	    half_of_the_voters_are_safe_by_themselves,
	    fewer_need_all_other_members_off_and_leap_over_their_epochs,
	    it_is_not_safe_while_the_generation_before_may_be_in_force,
	    it_is_not_safe_if_a_named_voter_has_accepted_or_forgotten,
	    such_a_voter_contests_it,
	    only_a_node_is_believed_about_a_force,
	    it_opens_a_promise_after_all_its_voters_were_heard_whole,
	    no_vote_is_renewed_before_it_is_open,
	    an_owner_that_hears_of_it_gives_up_at_once,
	    an_owner_that_restarts_while_it_gives_up_frees_its_own_vote,
	    the_word_that_the_others_are_off_ends_promises_without_an_end,
	    an_owner_of_the_forced_generation_keeps_no_voter_from_opening_it,
	    it_is_not_safe_where_an_owner_may_hold_without_a_majority,
	    an_owner_that_renews_at_the_passive_witness_is_not_off,
	    one_voter_with_its_state_replaces_all_others_once_it_is_forced,
	};
	return suite_run(&(struct suite){.name = "force"}, tests);
}
