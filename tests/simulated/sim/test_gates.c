/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Roles with `release_mode = gate`: a takeover waits for little more than the lease, and no two
 * hosts answer, although gates come and go among all other faults.
 */
#include <check.h>
#include <inttypes.h>
#include <stdlib.h>

#include "tests/simulated/sim/run.h"
#include "tests/suite.h"

enum { MS = 1000000, SEEDS = 10, GATE_WEIGHT = 12, CRASHES = 20 };
enum { HEARTBEAT_MS = 2, LEASE_MS = 10, RELEASE_MS = 500, SLEW_PPM = 100000 };

static struct world *owned_world(uint64_t seed, bool has_gate, int64_t times)
{
	const struct timing timing = {span_ms(times * HEARTBEAT_MS), span_ms(times * LEASE_MS),
	                              span_ms(RELEASE_MS)};
	struct plan plan = {.seed = seed,
	                    .member_count = 3,
	                    .role_count = 1,
	                    .path_count = 1,
	                    .formed = true,
	                    .wire = true,
	                    .guard = true,
	                    .gate = has_gate,
	                    .lifetime = true,
	                    .write_max = MS,
	                    .network = {.delay = MS / 10}};
	plan.roles[0] = (struct plan_role){.node_count = 2, .nodes = {0, 1}, .is_gated = true};
	for (uint8_t h = 0; h < 3; h++)
		plan.members[h] = (struct plan_member){
		    .is_node = h < 2, .votes = true, .role_count = 1, .timing = timing};
	struct world *world = world_open();
	world_reset(world, &plan);
	ck_assert(world_run(world, times * (2 * RELEASE_MS * MS + (int64_t)seed * MS / 10)));
	ck_assert_uint_eq(world_owner(world, 0), 0);
	return world;
}

static int64_t takeover_ns(uint64_t seed, bool has_gate)
{
	struct world *world = owned_world(seed, has_gate, 1);
	const int64_t crashed = world->now;
	host_crash(world, 0, true, false);
	ck_assert_msg(world_run(world, crashed + 2 * RELEASE_MS * MS), "%s",
	              world->check.violation);
	ck_assert_uint_eq(world_owner(world, 0), 1);
	const int64_t took = world->check.taken_at[0] - crashed;
	world_close(world);
	return took;
}

START_TEST(a_lease_of_10_ms_is_taken_over_within_12)
{
	for (uint64_t seed = 1; seed <= CRASHES; seed++)
		ck_assert_int_le(takeover_ns(seed, true), 12 * MS);
}
END_TEST

START_TEST(an_owner_without_a_gate_is_waited_for_a_whole_release)
{
	ck_assert_int_ge(takeover_ns(1, false), RELEASE_MS * MS);
}
END_TEST

static const char *const profiles[] = {"mixed", "watchdogs", "pauses", "slewed", "passive"};
enum { PROFILES = sizeof profiles / sizeof profiles[0] };

/* FAILOVERD_SEEDS asks for a longer search. */
START_TEST(gates_come_and_go_among_other_faults)
{
	const char *asked = getenv("FAILOVERD_SEEDS");
	const uint64_t seeds = asked != NULL ? strtoull(asked, NULL, 10) : SEEDS;
	struct world *world = world_open();
	for (unsigned i = 0; i < PROFILES; i++) {
		struct profile profile = *run_profile(profiles[i]);
		profile.faults[FAULT_GATE] = GATE_WEIGHT;
		for (uint64_t seed = 1; seed <= seeds; seed++) {
			struct run run = {0};
			ck_assert_msg(run_seed(&run, world, seed, &profile, true),
			              "%s, seed %" PRIu64 ": %s", profile.name, seed,
			              world->check.violation);
		}
	}
	world_close(world);
}
END_TEST

START_TEST(a_slew_that_begins_while_the_owner_hangs_makes_no_second_owner)
{
	struct world *world = owned_world(1, true, 20);
	host_freeze(world, 0, 4 * RELEASE_MS * MS);
	host_slew(world, 0, -SLEW_PPM);
	host_slew(world, 1, SLEW_PPM);
	host_slew(world, 2, SLEW_PPM);
	ck_assert_msg(world_run(world, world->now + RELEASE_MS * MS), "%s", world->check.violation);
	ck_assert(layers_answer(world, 1, 0) && !layers_answer(world, 0, 0));
	world_close(world);
}
END_TEST

START_TEST(a_slew_does_not_cost_a_lease_that_is_far_shorter_than_the_release)
{
	struct world *world = owned_world(1, true, 1);
	const int64_t taken = world->check.taken_at[0];
	host_slew(world, 0, -SLEW_PPM);
	ck_assert(world_run(world, world->now + 2 * RELEASE_MS * MS));
	ck_assert_uint_eq(world_owner(world, 0), 0);
	ck_assert_int_eq(world->check.taken_at[0], taken);
	world_close(world);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_lease_of_10_ms_is_taken_over_within_12,
	    an_owner_without_a_gate_is_waited_for_a_whole_release,
	    a_slew_that_begins_while_the_owner_hangs_makes_no_second_owner,
	    a_slew_does_not_cost_a_lease_that_is_far_shorter_than_the_release,
	    gates_come_and_go_among_other_faults,
	};
	return suite_run(&(struct suite){.name = "gates", .seconds = 300}, tests);
}
