/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a voter takes along into a generation and hands on, and what one without memory may do.
 */
#include <check.h>
#include <stdlib.h>

#include "tests/proto/cluster.h"
#include "tests/proto/puppets.h"
#include "tests/suite.h"

/* C is real; all have just given D a vote, and want one for W. */
static struct puppets *in_second(void)
{
	struct puppets *p = puppets_running(C, SET_ABC, SET_ALL);
	puppets_enter(p, SET_ALL, succession_second(), SET_ABCD);
	puppets_beat(p, 1);
	ck_assert_uint_eq(p->disk.succession.id.number, 1);
	return p;
}

static bool takes_part(const struct puppets *p)
{
	return p->section.stance.desired.kind != CHANGE_NONE;
}

START_TEST(it_takes_no_part_for_the_longest_promise_of_any_voter)
{
	struct puppets *p = in_second();
	p->of[A].longest_promise = span_times(p->of[A].longest_promise, 2);
	puppets_beat(p, A_PROMISE + A_MOMENT);
	ck_assert(!takes_part(p));
	puppets_beat(p, A_PROMISE);
	ck_assert(takes_part(p));
	free(p);
}
END_TEST

START_TEST(a_reboot_begins_the_wait_anew)
{
	struct puppets *p = in_second();
	puppets_beat(p, A_PROMISE / 2);
	puppets_boot(p, true);
	puppets_beat(p, A_PROMISE - 2);
	ck_assert(!takes_part(p));
	puppets_beat(p, 2 * A_PROMISE);
	ck_assert(takes_part(p));
	free(p);
}
END_TEST

START_TEST(it_settles_only_with_a_majority_that_has_entered_and_with_its_commands)
{
	struct puppets *p = in_second();
	puppets_silence(p, SET_B | SET_D, true);
	puppets_beat(p, 3 * A_PROMISE);
	ck_assert(p->disk.succession.is_unsettled);
	p->of[B].is_silent = false;
	p->of[B].role.record = (struct record){3, 1, WANTED_STOPPED, {0}};
	puppets_beat(p, A_PROMISE + A_MOMENT);
	ck_assert(!p->disk.succession.is_unsettled);
	ck_assert_uint_eq(p->disk.roles[0].record.wanted, WANTED_STOPPED);
	free(p);
}
END_TEST

START_TEST(it_grants_no_epoch_that_the_others_know_of)
{
	struct puppets *p = in_second();
	p->of[B].role.top = 9;
	puppets_beat(p, A_PROMISE + A_MOMENT);
	puppets_claim(p, D, CLAIM_SEEKING, 9);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->page.roles[0].holder, 0);
	puppets_claim(p, D, CLAIM_SEEKING, 10);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->page.roles[0].holder, D + 1);
	free(p);
}
END_TEST

START_TEST(it_settles_only_when_it_shares_a_promise_without_an_end)
{
	struct puppets *p = in_second();
	p->of[A].is_silent = true;
	p->of[B].role = (struct role_report){p->of[B].role.role, .holder = A + 1, .granted = 3,
	                                     .by = {1, 1},       .endless = true, .top = 3};
	puppets_beat(p, 3 * A_PROMISE);
	ck_assert(p->disk.succession.is_unsettled);
	p->of[A].is_silent = false;
	p->of[A].role.fences = true;
	puppets_claim(p, A, CLAIM_HOLDING, 3);
	puppets_beat(p, 1);
	p->of[A].is_silent = true;
	puppets_beat(p, A_PROMISE + A_MOMENT);
	ck_assert(!p->disk.succession.is_unsettled);
	free(p);
}
END_TEST

START_TEST(a_promise_binds_in_the_next_generation)
{
	struct puppets *p = puppets_running(C, SET_ABC, SET_ABCD);
	puppets_claim(p, A, CLAIM_HOLDING, 3);
	puppets_beat(p, 1);
	p->of[A].is_silent = true;
	puppets_enter(p, SET_ALL, succession_second(), SET_ABCD);
	puppets_claim(p, B, CLAIM_SEEKING, 4);
	puppets_beat(p, A_MOMENT);
	ck_assert_uint_eq(p->disk.succession.id.number, 1);
	ck_assert_uint_eq(p->page.roles[0].holder, A + 1);
	free(p);
}
END_TEST

static struct puppets *candidate(void)
{
	struct puppets *p = puppets_new(A, SET_ABC, SET_ABC);
	p->disk.paused = false;
	puppets_boot(p, true);
	for (int i = 0; i < 2 * A_PROMISE && p->member.roles[0].claim.state == CLAIM_NONE; i++)
		puppets_beat(p, 1);
	ck_assert_uint_eq(p->member.roles[0].claim.state, CLAIM_SEEKING);
	return p;
}

START_TEST(a_seeker_withdraws_when_it_enters_a_generation)
{
	struct puppets *p = candidate();
	const uint64_t epoch = p->member.roles[0].claim.epoch;
	puppets_enter(p, SET_ALL, succession_second(), SET_ABC);
	p->of[C].grants = true;
	puppets_beat(p, A_PROMISE);
	ck_assert_uint_gt(p->member.roles[0].claim.won, epoch);
	free(p);
}
END_TEST

START_TEST(it_asks_again_without_a_delay)
{
	struct puppets *p = candidate();
	const uint64_t epoch = p->member.roles[0].claim.epoch;
	puppets_enter(p, SET_ALL, succession_second(), SET_ABC);
	puppets_beat(p, 1);
	ck_assert_uint_eq(p->disk.succession.id.number, 1);
	ck_assert_uint_eq(p->member.roles[0].claim.state, CLAIM_SEEKING);
	ck_assert_uint_gt(p->member.roles[0].claim.epoch, epoch);
	free(p);
}
END_TEST

/* B has heard the request while its vote was promised, and has taken that epoch for a used one when
 * it learned from the others. */
START_TEST(a_seeker_asks_again_when_a_voter_that_settles_passes_it_over)
{
	struct puppets *p = candidate();
	const struct claim *claim = &p->member.roles[0].claim;
	puppets_enter(p, SET_ALL, succession_second(), SET_ABC);
	puppets_beat(p, 1);
	for (int i = 0; i < A_PROMISE && claim->state != CLAIM_SEEKING; i++)
		puppets_beat(p, 1);
	const uint64_t epoch = claim->epoch;
	p->of[B].role = (struct role_report){p->of[B].role.role, .holder = C + 1, .granted = 1,
	                                     .by = {1, 1}, .top = epoch};
	puppets_beat(p, 1);
	ck_assert_uint_eq(claim->epoch, epoch);
	p->of[B].role = (struct role_report){p->of[B].role.role, .top = epoch};
	puppets_beat(p, 1);
	ck_assert_uint_eq(claim->state, CLAIM_SEEKING);
	ck_assert_uint_eq(claim->epoch, epoch + 1);
	free(p);
}
END_TEST

START_TEST(an_owner_stays)
{
	struct puppets *p = candidate();
	p->of[B].grants = true;
	puppets_beat(p, A_MOMENT);
	puppets_enter(p, SET_ALL, succession_second(), SET_AB);
	puppets_beat(p, 2 * A_PROMISE);
	ck_assert(member_may_act(&p->member, 0, p->now));
	free(p);
}
END_TEST

START_TEST(a_vote_of_another_generation_does_not_count_even_among_the_same_voters)
{
	struct puppets *p = candidate();
	puppets_enter(p, SET_C, succession_second(), SET_ABC);
	puppets_beat(p, 1);
	p->of[B].grants = true;
	puppets_beat(p, A_PROMISE);
	ck_assert_uint_eq(p->member.roles[0].claim.won, 0);
	free(p);
}
END_TEST

/* It granted 9 with A in the generation before, and A is away. */
START_TEST(after_a_reboot_only_a_settled_member_vouches_for_epochs)
{
	struct puppets *p = puppets_new(C, SET_ABCD, SET_ABCD);
	p->disk.succession = succession_second();
	p->disk.reserved_epoch = EPOCH_BLOCK;
	puppets_enter(p, SET_ALL, succession_second(), SET_ABCD);
	p->of[A].is_silent = true;
	puppets_boot(p, true);
	puppets_beat(p, A_PROMISE + 2 * A_MOMENT);
	ck_assert_uint_eq(p->page.roles[0].top, EPOCH_BLOCK);
	free(p);
}
END_TEST

static struct puppets *without_memory(unsigned voters, unsigned file)
{
	struct puppets *p = puppets_new(C, voters, file);
	puppets_boot(p, false);
	return p;
}

START_TEST(new_members_begin_no_cluster_beside_one_that_runs)
{
	struct puppets *p = without_memory(SET_ABC, SET_ABC);
	puppets_silence(p, SET_D | SET_W, true);
	puppets_enter(p, SET_A, (struct succession){0}, SET_A);
	p->of[B].relearning = true;
	puppets_beat(p, 3 * A_PROMISE);
	ck_assert_uint_eq(p->disk.voters.count, 1);
	ck_assert(!p->page.relearning);
	free(p);
}
END_TEST

/* A was away since C was the only voter. */
START_TEST(without_memory_it_is_not_the_only_voter_again)
{
	struct puppets *p = without_memory(SET_C, SET_ABCD);
	puppets_silence(p, SET_ALL & ~SET_A, true);
	puppets_beat(p, 4 * A_PROMISE);
	ck_assert_uint_eq(p->disk.voters.count, 1);
	ck_assert(p->page.relearning);
	free(p);
}
END_TEST

START_TEST(an_owner_does_not_wait_for_the_disks_of_its_voters)
{
	struct puppets *p = candidate();
	p->of[B].grants = true;
	puppets_beat(p, A_MOMENT);
	puppets_enter(p, SET_D | SET_W, succession_second(), SET_AB);
	puppets_beat(p, 2 * A_PROMISE);
	ck_assert(p->disk.succession.id.number == 1 && member_may_act(&p->member, 0, p->now));
	free(p);
}
END_TEST

/* Nobody has a state. The third voter is absent, and the second has just started. */
static struct cluster *second_starts_late(struct span lease)
{
	struct cluster *c = cluster_new(false);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		c->setups[i].timing.lease = lease;
		cluster_kill(c, i);
	}
	cluster_boot(c, A, NULL, NULL);
	cluster_run(c, span_times(lease, 2));
	cluster_boot(c, B, NULL, NULL);
	return c;
}

static void expect_owner(struct cluster *c)
{
	cluster_run(c, span_times(c->setups[A].timing.lease, 3));
	ck_assert_uint_ne(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}

START_TEST(the_cluster_is_founded_with_its_last_member_although_one_restarts_meanwhile)
{
	for (uint8_t i = A; i <= B; i++) {
		struct cluster *c = second_starts_late(span_ms(2000));
		struct durable disk;
		cluster_run(c, span_ms(1000));
		(void)member_durable(&c->members[i], &disk);
		cluster_kill(c, i);
		cluster_run(c, span_ms(3000));
		cluster_boot(c, i, &disk, NULL);
		cluster_run(c, span_ms(10000));
		ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
		cluster_boot(c, C, NULL, NULL);
		expect_owner(c);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    it_takes_no_part_for_the_longest_promise_of_any_voter,
	    a_reboot_begins_the_wait_anew,
	    it_settles_only_with_a_majority_that_has_entered_and_with_its_commands,
	    it_grants_no_epoch_that_the_others_know_of,
	    it_settles_only_when_it_shares_a_promise_without_an_end,
	    a_promise_binds_in_the_next_generation,
	    a_seeker_withdraws_when_it_enters_a_generation,
	    it_asks_again_without_a_delay,
	    a_seeker_asks_again_when_a_voter_that_settles_passes_it_over,
	    an_owner_stays,
	    a_vote_of_another_generation_does_not_count_even_among_the_same_voters,
	    after_a_reboot_only_a_settled_member_vouches_for_epochs,
	    new_members_begin_no_cluster_beside_one_that_runs,
	    without_memory_it_is_not_the_only_voter_again,
	    an_owner_does_not_wait_for_the_disks_of_its_voters,
	    the_cluster_is_founded_with_its_last_member_although_one_restarts_meanwhile,
	};
	return suite_run(&(struct suite){.name = "handover"}, tests);
}
