/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member whose host restarted: whether it knows which epochs it used before.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/lease/epochs.h"
#include "proto/state/step.h"
#include "tests/proto/cluster.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

static void reboot(struct cluster *c, uint8_t member)
{
	struct durable disk;
	member_durable(&c->members[member], &disk);
	cluster_boot(c, member, &disk, NULL);
}

static uint64_t top(const struct cluster *c, uint8_t member)
{
	return c->members[member].roles[0].voter.top;
}

START_TEST(a_voter_that_restarts_learns_which_epochs_were_used)
{
	struct cluster *c = cluster_settled(false);
	const uint64_t used = top(c, ALPHA);
	for (unsigned i = 0; i < 3; i++) {
		reboot(c, THIRD);
		ck_assert_uint_ne(c->members[THIRD].epoch_jump, 0);
		ck_assert_uint_lt(top(c, THIRD), used);
		cluster_run(c, span_ms(900));
		ck_assert_uint_eq(c->members[THIRD].epoch_jump, 0);
		ck_assert_uint_eq(top(c, THIRD), used);
		ck_assert_uint_eq(c->members[THIRD].reserved_epoch, used + EPOCH_BLOCK);
	}
	cluster_free(c);
}
END_TEST

START_TEST(two_that_restart_do_not_vouch_for_each_other)
{
	struct cluster *c = cluster_settled(false);
	reboot(c, BETA);
	reboot(c, THIRD);
	cluster_run(c, span_ms(600));
	ck_assert_uint_ne(c->members[BETA].epoch_jump, 0);
	ck_assert_uint_ne(c->members[THIRD].epoch_jump, 0);
	cluster_run(c, span_ms(400));
	ck_assert_uint_ge(top(c, BETA), EPOCH_BLOCK);
	ck_assert_uint_ge(top(c, THIRD), EPOCH_BLOCK);
	cluster_free(c);
}
END_TEST

START_TEST(who_is_asked_for_a_vote_at_an_epoch_it_may_have_used_says_so_at_once)
{
	struct cluster *c = cluster_settled(false);
	struct role_report report = {
	    .role = c->members[THIRD].roles[0].id, .is_candidate = true, .claim = CLAIM_SEEKING};
	reboot(c, THIRD);
	struct step step = {.m = &c->members[THIRD], .now = c->now, .out = &c->out};
	report.claim_epoch = c->members[THIRD].epoch_jump + 1;
	epochs_hear_role(&step, &report, true);
	ck_assert_uint_lt(top(c, THIRD), EPOCH_BLOCK);
	report.claim_epoch--;
	epochs_hear_role(&step, &report, false);
	ck_assert_uint_lt(top(c, THIRD), EPOCH_BLOCK);
	epochs_hear_role(&step, &report, true);
	ck_assert_uint_ge(top(c, THIRD), EPOCH_BLOCK);
	cluster_free(c);
}
END_TEST

START_TEST(others_reserve_ahead_what_a_restarted_member_would_jump_to)
{
	struct cluster *c = cluster_settled(false);
	c->dead[ALPHA] = true;
	c->up[ALPHA] = false;
	reboot(c, THIRD);
	cluster_run(c, span_ms(600));
	ck_assert_uint_gt(c->members[BETA].reserved_on_disk, c->members[THIRD].epoch_jump);
	cluster_free(c);
}
END_TEST

START_TEST(only_what_is_said_after_the_abstention_counts_for_some_of_the_others)
{
	struct cluster *c = cluster_settled(false);
	reboot(c, THIRD);
	cluster_run(c, span_ms(1500));
	ck_assert(c->members[THIRD].peers[ALPHA].vouches);
	ck_assert(!c->members[THIRD].peers[ALPHA].vouches_late);
	cluster_run(c, span_ms(3000));
	ck_assert(c->members[THIRD].peers[ALPHA].vouches_late);
	cluster_free(c);
}
END_TEST

/* Of five voters any three others include one of a majority that this one was part of. */
START_TEST(so_many_others_have_to_vouch_that_one_of_every_majority_is_among_them)
{
	struct setup setup = {.self = 0, .member_count = 5};
	struct member *m = calloc(1, sizeof *m);
	ck_assert_ptr_nonnull(m);
	m->setup = &setup;
	m->self_id = 1;
	for (uint8_t i = 0; i < 5; i++) {
		setup.members[i] = (struct setup_member){.id = i + 1u, .is_node = true};
		m->voters.ids[m->voters.count++] = i + 1u;
	}
	ck_assert(!epochs_suffice(m, 3, 2));
	ck_assert(epochs_suffice(m, 3, 3));
	ck_assert(epochs_suffice(m, 4, 0));
	/* A node without a vote may be the claimant, and be none of those that vouch. */
	m->voters.count--;
	setup.members[4].id = 99;
	ck_assert(!epochs_suffice(m, 3, 1));
	ck_assert(epochs_suffice(m, 3, 2));
	free(m);
}
END_TEST

enum { JUMP = 4000 };

/* It may have used any epoch up to JUMP, and abstains until 3000. */
static struct solo *rebooted(uint8_t members)
{
	struct solo *s = solo_among(members);
	epochs_begin(&s->m, JUMP);
	s->m.reserved_epoch = s->m.reserved_on_disk = JUMP + EPOCH_BLOCK;
	s->m.abstaining = true;
	s->m.abstain_until = solo_at(3000);
	return s;
}

START_TEST(a_jump_covers_unknown_roles_too_and_is_announced_once)
{
	struct solo *s = rebooted(3);
	epochs_jump(&s->step);
	ck_assert_uint_eq(s->role->voter.top, JUMP);
	ck_assert_uint_eq(s->m.epoch_floor, JUMP);
	ck_assert(s->m.changed);
	epochs_jump(solo_step_at(s, 1));
	ck_assert(!s->m.changed);
	free(s);
}
END_TEST

START_TEST(a_member_that_was_vouched_for_keeps_one_block_beyond_what_was_used)
{
	static const struct {
		uint64_t seen, floor, used;
	} rows[] = {
	    {30, 7, 30},
	    {7, 30, 30},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = rebooted(3);
		s->role->voter.seen = rows[i].seen;
		s->m.epoch_floor = rows[i].floor;
		s->m.peers[B].vouches = s->m.peers[C].vouches = true;
		epochs_update(&s->step);
		ck_assert_uint_eq(s->role->voter.top, rows[i].seen);
		ck_assert_uint_eq(s->m.reserved_epoch, rows[i].used + EPOCH_BLOCK);
		ck_assert_uint_gt(s->m.write_seq, s->m.persisted);
		ck_assert_uint_eq(s->m.reserved_write_seq, s->m.write_seq);
		free(s);
	}
}
END_TEST

START_TEST(a_heartbeat_vouches_only_if_it_is_understood_and_of_this_generation)
{
	enum { UNDERSTOOD, UNKNOWN_LIST, EARLIER_GENERATION, DOUBTED, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = rebooted(3);
		struct heartbeat page = {
		    .has_requests = true, .role_count = 1, .roles = {{.number = 1}}};
		page.roles_id = s->m.roles_id + (c == UNKNOWN_LIST);
		s->m.membership.peers[B].since = (struct stamp){1, c == EARLIER_GENERATION ? 2 : 1};
		for (page.stamp = (struct stamp){1, 1}; page.stamp.seq <= 2; page.stamp.seq++)
			epochs_hear(&s->step, B, &page, solo_at(0));
		if (c == DOUBTED)
			epochs_doubt(&s->m);
		ck_assert_msg(s->m.peers[B].vouches == (c == UNDERSTOOD), "case %d", c);
		free(s);
	}
}
END_TEST

START_TEST(the_epochs_of_unknown_roles_are_learned_as_one_number)
{
	static const struct {
		bool is_known;
		uint64_t jump, top, floor;
	} rows[] = {
	    {false, JUMP, 30, 30}, {false, JUMP, 10, 20}, {false, JUMP, JUMP + 5, JUMP},
	    {true, JUMP, 30, 20},  {false, 0, 30, 20},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct solo *s = solo_among(3);
		const struct role_report report = {.role = rows[i].is_known ? s->role->id : 99,
		                                   .top = rows[i].top};
		epochs_begin(&s->m, rows[i].jump);
		s->m.epoch_floor = 20;
		epochs_hear_role(&s->step, &report, true);
		ck_assert_uint_eq(s->m.epoch_floor, rows[i].floor);
		free(s);
	}
}
END_TEST

START_TEST(so_are_those_of_a_role_for_which_the_table_has_no_room)
{
	struct solo *s = rebooted(3);
	s->m.role_count = ROLES_MAX;
	epochs_hear_role(&s->step, &(struct role_report){.role = 99, .top = 30}, true);
	ck_assert_uint_eq(s->m.epoch_floor, 30);
	free(s);
}
END_TEST

START_TEST(all_other_voters_suffice_early_unless_a_node_has_no_vote)
{
	struct solo *s = solo_among(3);
	solo_remove_voter(s, C);
	ck_assert(!epochs_suffice(&s->m, 1, 0));
	s->setup.members[C].is_node = false;
	ck_assert(epochs_suffice(&s->m, 1, 0));
	free(s);
}
END_TEST

START_TEST(nobody_vouches_for_the_only_voter)
{
	struct solo *s = solo_among(1);
	ck_assert(!epochs_suffice(&s->m, 0, 0));
	free(s);
}
END_TEST

START_TEST(after_the_abstention_two_of_four_vouch_if_they_are_of_the_same_voters)
{
	enum { VOTER, NO_VOTER, OTHER_VOTERS, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = rebooted(4);
		for (unsigned p = B; p <= C; p++)
			s->m.peers[p].vouches = s->m.peers[p].vouches_late = true;
		s->m.peers[B].voters += c == OTHER_VOTERS;
		if (c == NO_VOTER)
			solo_remove_voter(s, B);
		epochs_update(solo_step_at(s, 3400));
		ck_assert_uint_eq(s->m.epoch_jump, 0);
		ck_assert_uint_eq(s->role->voter.top, c == VOTER ? 0 : JUMP);
		free(s);
	}
}
END_TEST

START_TEST(a_member_waits_beyond_four_heartbeats_only_for_others_that_could_vouch)
{
	enum { COULD, SILENT, RELEARNS, UNSURE, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = rebooted(3);
		solo_hear_claim(s, C, CLAIM_NONE, 0);
		if (c != SILENT)
			solo_hear_claim(s, B, CLAIM_NONE, 0);
		s->m.peers[B].relearning = c == RELEARNS;
		s->m.peers[B].state_id = c == RELEARNS ? STATE_ID_UNKNOWN : STATE_ID_INITIAL;
		s->m.peers[B].unsure_epoch = c == UNSURE ? JUMP : 0;
		epochs_update(solo_step_at(s, 799));
		ck_assert_uint_eq(s->role->voter.top, 0);
		epochs_update(solo_step_at(s, 800));
		ck_assert_uint_eq(s->role->voter.top, c == COULD ? 0 : JUMP);
		free(s);
	}
}
END_TEST

START_TEST(the_furthest_jump_of_any_member_is_to_be_reserved)
{
	struct solo *s = rebooted(3);
	ck_assert_uint_eq(epochs_to_reserve(&s->m), JUMP);
	s->m.peers[C].needed_epoch = JUMP + 5;
	ck_assert_uint_eq(epochs_to_reserve(&s->m), JUMP + 5);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_voter_that_restarts_learns_which_epochs_were_used,
	    two_that_restart_do_not_vouch_for_each_other,
	    who_is_asked_for_a_vote_at_an_epoch_it_may_have_used_says_so_at_once,
	    others_reserve_ahead_what_a_restarted_member_would_jump_to,
	    only_what_is_said_after_the_abstention_counts_for_some_of_the_others,
	    so_many_others_have_to_vouch_that_one_of_every_majority_is_among_them,
	    a_jump_covers_unknown_roles_too_and_is_announced_once,
	    a_member_that_was_vouched_for_keeps_one_block_beyond_what_was_used,
	    a_heartbeat_vouches_only_if_it_is_understood_and_of_this_generation,
	    the_epochs_of_unknown_roles_are_learned_as_one_number,
	    so_are_those_of_a_role_for_which_the_table_has_no_room,
	    all_other_voters_suffice_early_unless_a_node_has_no_vote,
	    nobody_vouches_for_the_only_voter,
	    after_the_abstention_two_of_four_vouch_if_they_are_of_the_same_voters,
	    a_member_waits_beyond_four_heartbeats_only_for_others_that_could_vouch,
	    the_furthest_jump_of_any_member_is_to_be_reserved,
	};
	return suite_run(&(struct suite){.name = "epochs"}, tests);
}
