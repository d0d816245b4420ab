/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A follower moves a replicated leader only to a current copy, in the simulated world. The world
 * checks that no acknowledged write is lost.
 */
#include <check.h>

#include "tests/simulated/world/world.h"
#include "tests/suite.h"

enum { A, B, C, MEMBERS };
enum { FOLLOWER = DATA_ROLE + 1, MS = 1000000, SETTLE_MS = 20000 };

static void expect(struct world *world, uint8_t leader, uint8_t follower)
{
	ck_assert_msg(world_run(world, world->now + (int64_t)SETTLE_MS * MS), "%s",
	              world->check.violation);
	ck_assert_uint_eq(world_owner(world, DATA_ROLE), leader);
	ck_assert_uint_eq(world_owner(world, FOLLOWER), follower);
}

/* A and B are nodes, C is a witness, and both roles are up on A. */
static struct world *begin(bool is_async)
{
	struct plan plan = {.seed = 5,
	                    .member_count = MEMBERS,
	                    .role_count = 2,
	                    .path_count = 1,
	                    .has_constraints = true,
	                    .formed = true,
	                    .write_max = MS,
	                    .is_async = is_async,
	                    .status_interval = 500 * MS,
	                    .verb_max = 50 * MS,
	                    .network = {.delay = MS / 5}};
	plan.roles[DATA_ROLE] = (struct plan_role){.node_count = 2,
	                                           .nodes = {A, B},
	                                           .copies = 2,
	                                           .min_copies = 1,
	                                           .max_lag = span_ms(3000)};
	plan.roles[FOLLOWER] =
	    (struct plan_role){.node_count = 2, .nodes = {A, B}, .with = role_bit(DATA_ROLE)};
	for (uint8_t h = 0; h < MEMBERS; h++)
		plan.members[h] =
		    (struct plan_member){.is_node = h != C,
		                         .votes = true,
		                         .role_count = 2,
		                         .timing = {span_ms(200), span_ms(2000), span_ms(500)}};
	struct world *world = world_open();
	world_reset(world, &plan);
	world->check.data.is_calm = true;
	expect(world, NO_MEMBER, NO_MEMBER);
	world_request(world, A, REQUEST_SEED, DATA_ROLE, A);
	expect(world, A, A);
	return world;
}

START_TEST(a_replicated_leader_waits_for_a_current_copy)
{
	for (int is_async = 0; is_async < 2; is_async++) {
		struct world *world = begin(is_async);
		world->hosts[B].database.is_stalled = true;
		expect(world, A, A);
		world_plan(
		    world, 0,
		    &(struct happening){
			.kind = HAPPEN_FITNESS, .host = A, .role = FOLLOWER, .as.fit = false});
		expect(world, A, NO_MEMBER);
		world->hosts[B].database.is_stalled = false;
		expect(world, B, B);
		world_close(world);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {a_replicated_leader_waits_for_a_current_copy};
	return suite_run(&(struct suite){.name = "influence", .seconds = 60}, tests);
}
