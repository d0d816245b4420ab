/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The scheduler on plain sets: the order of its costs, families, and what holds for any input.
 * tests/simulated/sim/test_forecast.c compares its results with what members then do.
 */
#include <check.h>
#include <string.h>

#include "proto/policy/scheduler.h"
#include "tests/proto/random.h"
#include "tests/suite.h"

enum { A, B, C, NODES };
enum { R0, R1, R2, RANDOM_ROLES = 8, RANDOM_INPUTS = 5000, ALL = (1 << NODES) - 1 };

struct input {
	struct setup setup;
	uint8_t order[ROLES_MAX];
	struct schedule s;
};

/* Roles that list A, B and C, are ready everywhere, and have no node. */
static struct input *input_of(uint8_t roles)
{
	static struct input in;
	memset(&in, 0, sizeof in);
	in.setup.member_count = NODES;
	in.setup.role_count = roles;
	in.s.setup = &in.setup;
	in.s.order = in.order;
	in.s.scope = in.s.wanted = role_bit(roles) - 1;
	memset(in.s.nodes, NO_MEMBER, sizeof in.s.nodes);
	for (uint8_t r = 0; r < roles; r++) {
		in.setup.roles[r].node_count = NODES;
		for (uint8_t node = 0; node < NODES; node++)
			in.setup.roles[r].nodes[node] = node;
		in.s.candidates[r] = (struct candidates){.fit = ALL, .ready = ALL};
	}
	return &in;
}

static void up(struct input *in, uint8_t r, uint8_t node)
{
	in->s.nodes[r] = node;
	in->s.stickiness.up |= role_bit(r);
}

static void separate(struct input *in, uint8_t a, uint8_t b)
{
	in->setup.roles[a].never_with |= role_bit(b);
	in->setup.roles[b].never_with |= role_bit(a);
}

static void run(struct input *in)
{
	scheduler_order(&in->setup, in->order);
	scheduler_run(&in->s);
}

static bool move(struct input *in, uint8_t r, uint16_t targets)
{
	scheduler_order(&in->setup, in->order);
	return scheduler_move(&in->s, r, targets);
}

START_TEST(only_a_follower_with_a_higher_priority_displaces_a_role_to_join_its_leader)
{
	for (uint16_t priority = 0; priority < 3; priority++) {
		struct input *in = input_of(3);
		in->setup.roles[R0].priority = 5;
		in->setup.roles[R1].priority = priority;
		in->setup.roles[R2].priority = 1;
		in->setup.roles[R1].with = role_bit(R0);
		in->s.candidates[R1].ready = member_bit(B);
		separate(in, R0, R2);
		up(in, R0, A);
		up(in, R2, B);
		run(in);
		scheduler_reunite_all(&in->s);
		ck_assert_uint_eq(in->s.nodes[R0], priority > 1 ? B : A);
		ck_assert_uint_eq(in->s.nodes[R1], priority > 1 ? B : NO_MEMBER);
		ck_assert_uint_eq(in->s.nodes[R2], priority > 1 ? A : B);
	}
}
END_TEST

START_TEST(no_family_moves_while_the_stop_of_a_follower_has_not_succeeded)
{
	struct input *in = input_of(3);
	in->setup.roles[R1].with = in->setup.roles[R2].with = role_bit(R0);
	in->s.candidates[R1].ready = member_bit(B);
	in->s.wanted &= ~role_bit(R2);
	in->s.stickiness.stuck = role_bit(R2);
	up(in, R0, A);
	run(in);
	ck_assert_uint_eq(scheduler_reunite(&in->s, R0, ALL), ROLES_MAX);
	ck_assert(!move(in, R0, ALL));
	ck_assert_int_eq(in->s.constraints[R0].kind, CONSTRAINT_STUCK);
	ck_assert_uint_eq(in->s.constraints[R0].role, R2);
}
END_TEST

START_TEST(a_role_gives_way_only_to_a_higher_priority)
{
	for (uint16_t priority = 0; priority < 2; priority++) {
		struct input *in = input_of(3);
		in->setup.roles[R0].priority = priority;
		in->setup.roles[R2].with = role_bit(R1);
		in->s.candidates[R1].ready = member_bit(A);
		separate(in, R0, R1);
		up(in, R0, A);
		run(in);
		ck_assert(!scheduler_gives_way(&in->s, R0));
		ck_assert(scheduler_gives_way(&in->s, R1) == (priority > 0));
		ck_assert(scheduler_gives_way(&in->s, R2) == (priority > 0));
	}
}
END_TEST

START_TEST(later_families_count_what_earlier_ones_took)
{
	struct input *in = input_of(3);
	for (uint8_t node = 0; node < NODES; node++)
		in->setup.members[node].capacity = 1;
	in->setup.roles[R2].priority = 1;
	run(in);
	ck_assert_uint_eq(in->s.nodes[R2], A);
	ck_assert_uint_eq(in->s.nodes[R0], B);
	ck_assert_uint_eq(in->s.nodes[R1], C);
}
END_TEST

START_TEST(a_move_needs_room_for_the_followers_of_followers)
{
	struct input *in = input_of(3);
	in->setup.roles[R1].with = role_bit(R0);
	in->setup.roles[R2].with = role_bit(R1);
	in->setup.members[B].capacity = 2;
	for (uint8_t r = 0; r < 3; r++)
		up(in, r, A);
	ck_assert(!move(in, R0, member_bit(B)));
	ck_assert_int_eq(in->s.constraints[R0].kind, CONSTRAINT_FOLLOWER);
	ck_assert_uint_eq(in->s.constraints[R0].role, R2);
	ck_assert_uint_eq(in->s.nodes[R2], A);
	ck_assert(move(in, R0, ALL));
	ck_assert_uint_eq(in->s.nodes[R2], C);
}
END_TEST

START_TEST(a_follower_that_is_down_does_not_prevent_a_move)
{
	struct input *in = input_of(3);
	in->setup.roles[R1].with = in->setup.roles[R2].with = role_bit(R0);
	in->s.candidates[R1].ready = 0;
	in->s.candidates[R2].ready = member_bit(C);
	up(in, R0, A);
	ck_assert(move(in, R0, ALL));
	ck_assert_uint_eq(in->s.nodes[R2], C);
}
END_TEST

START_TEST(a_takeover_leaves_a_follower_down_only_if_it_must)
{
	struct input *in = input_of(2);
	in->setup.roles[R1].with = role_bit(R0);
	in->s.candidates[R1].ready = member_bit(C);
	in->s.candidates[R1].failed = member_bit(C);
	run(in);
	ck_assert_uint_eq(in->s.nodes[R1], C);

	scheduler_evict(&in->s, R0);
	in->s.candidates[R0].ready = member_bit(B);
	run(in);
	ck_assert_uint_eq(in->s.nodes[R0], B);
	ck_assert_uint_eq(in->s.nodes[R1], NO_MEMBER);
}
END_TEST

static void penalize(struct input *in, uint8_t r, uint16_t a, uint16_t b, uint16_t c)
{
	memcpy(in->s.candidates[r].penalties, (uint16_t[]){a, b, c}, NODES * sizeof a);
}

START_TEST(the_lowest_penalty_wins_and_ties_follow_the_list)
{
	static const struct {
		uint16_t a, b, c;
		uint8_t node;
	} rows[] = {
	    {1, 0, 0, B},
	    {7, 7, 7, A},
	    {9000, 8999, 8998, C},
	    {PENALTY_UNKNOWN, 255, 255, B},
	    {PENALTY_UNKNOWN, PENALTY_UNKNOWN, PENALTY_UNKNOWN, A},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct input *in = input_of(1);
		penalize(in, R0, rows[i].a, rows[i].b, rows[i].c);
		run(in);
		ck_assert_msg(in->s.nodes[R0] == rows[i].node, "row %zu", i);
	}
}
END_TEST

START_TEST(the_penalties_of_a_family_add_up)
{
	struct input *in = input_of(3);
	in->setup.roles[R1].with = in->setup.roles[R2].with = role_bit(R0);
	in->s.wanted &= ~role_bit(R2);
	penalize(in, R0, 0, 5, 3);
	penalize(in, R1, 5, 0, 1);
	penalize(in, R2, 0, 0, 9);
	run(in);
	ck_assert_uint_eq(in->s.nodes[R0], C);
}
END_TEST

START_TEST(a_penalty_outweighs_avoid_but_stops_no_role)
{
	struct input *in = input_of(3);
	in->setup.roles[R0].priority = 1;
	in->setup.roles[R0].avoid = role_bit(R1);
	separate(in, R0, R2);
	up(in, R1, B);
	up(in, R2, C);
	penalize(in, R0, 2, 1, 0);
	run(in);
	ck_assert_uint_eq(in->s.nodes[R0], B);
	ck_assert_uint_eq(in->s.nodes[R2], C);
}
END_TEST

START_TEST(the_last_node_of_another_role_is_spared)
{
	struct input *in = input_of(2);
	separate(in, R0, R1);
	in->s.candidates[R1].ready = member_bit(A);
	run(in);
	ck_assert_uint_eq(in->s.nodes[R0], B);
	ck_assert_uint_eq(in->s.nodes[R1], A);
}
END_TEST

START_TEST(a_broken_role_displaces_nothing)
{
	struct input *in = input_of(2);
	separate(in, R0, R1);
	in->setup.roles[R0].priority = 1;
	in->s.candidates[R0].ready = in->s.candidates[R0].broken = member_bit(A);
	up(in, R1, A);
	run(in);
	ck_assert_uint_eq(in->s.nodes[R0], NO_MEMBER);
	ck_assert_uint_eq(in->s.nodes[R1], A);

	in->s.candidates[R0].broken = 0;
	run(in);
	ck_assert_uint_eq(in->s.nodes[R0], A);
	ck_assert_uint_eq(in->s.nodes[R1], B);
}
END_TEST

static struct input *random_input(struct random *random)
{
	struct input *in = input_of(RANDOM_ROLES);
	for (uint8_t node = 0; node < NODES; node++)
		in->setup.members[node].capacity = (uint16_t)random_upto(random, 5);
	for (uint8_t r = 0; r < RANDOM_ROLES; r++) {
		struct setup_role *role = &in->setup.roles[r];
		const uint8_t other = (uint8_t)random_upto(random, r);
		role->load = (uint16_t)(1 + random_upto(random, 1));
		role->priority = (uint16_t)random_upto(random, 2);
		if (other != r && random_upto(random, 2) == 0) {
			role->with = role_bit(other);
			role->priority = in->setup.roles[other].priority;
		} else if (other != r && random_upto(random, 1) == 0) {
			separate(in, r, other);
		}
		in->s.candidates[r].ready = (uint16_t)random_upto(random, ALL);
	}
	return in;
}

static void assert_allowed(const struct input *in)
{
	unsigned loads[NODES] = {0};
	bool is_allowed = true;
	for (uint8_t r = 0; r < RANDOM_ROLES; r++) {
		const struct setup_role *role = &in->setup.roles[r];
		const uint8_t node = in->s.nodes[r];
		if (node == NO_MEMBER)
			continue;
		const unsigned capacity = in->setup.members[node].capacity;
		loads[node] += role->load;
		is_allowed &= (in->s.candidates[r].ready & member_bit(node)) != 0;
		is_allowed &= capacity == 0 || loads[node] <= capacity;
		for (uint8_t o = 0; o < RANDOM_ROLES; o++)
			is_allowed &= in->s.nodes[o] == node ? (role->never_with & role_bit(o)) == 0
			                                     : (role->with & role_bit(o)) == 0;
	}
	ck_assert_msg(is_allowed, "a constraint is broken");
}

START_TEST(every_result_keeps_the_constraints_and_is_at_rest)
{
	struct random random = random_announced("scheduler");
	for (unsigned i = 0; i < RANDOM_INPUTS; i++) {
		struct input *in = random_input(&random);
		uint8_t before[ROLES_MAX];
		run(in);
		assert_allowed(in);
		memcpy(before, in->s.nodes, sizeof before);
		for (uint8_t r = 0; r < RANDOM_ROLES; r++)
			if (before[r] != NO_MEMBER)
				up(in, r, before[r]);
		run(in);
		ck_assert_msg(memcmp(before, in->s.nodes, sizeof before) == 0,
		              "a second run moves a role");
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    only_a_follower_with_a_higher_priority_displaces_a_role_to_join_its_leader,
	    no_family_moves_while_the_stop_of_a_follower_has_not_succeeded,
	    a_role_gives_way_only_to_a_higher_priority,
	    later_families_count_what_earlier_ones_took,
	    a_move_needs_room_for_the_followers_of_followers,
	    a_follower_that_is_down_does_not_prevent_a_move,
	    a_takeover_leaves_a_follower_down_only_if_it_must,
	    the_lowest_penalty_wins_and_ties_follow_the_list,
	    the_penalties_of_a_family_add_up,
	    a_penalty_outweighs_avoid_but_stops_no_role,
	    the_last_node_of_another_role_is_spared,
	    a_broken_role_displaces_nothing,
	    every_result_keeps_the_constraints_and_is_at_rest,
	};
	return suite_run(&(struct suite){.name = "scheduler"}, tests);
}
