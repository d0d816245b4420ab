/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member says would happen if others failed, beside what does happen when they fail: in
 * random worlds with random constraints between roles.
 */
#include <check.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/forecast.h"
#include "tests/sim/constraints.h"
#include "tests/suite.h"
#include "tests/world/world.h"

enum { MS = 1000000, WORLDS = 300, NODES = 5, ROLES_LEAST = 2, QUIET_LEASES = 40 };

static const struct timing TIMING = {{20 * MS}, {200 * MS}, {50 * MS}};

static void draw(struct run *run, struct plan *plan, uint64_t seed)
{
	*plan = (struct plan){.seed = seed,
	                      .member_count = NODES,
	                      .role_count = (uint8_t)rng_between(&run->rng, ROLES_LEAST, 5),
	                      .path_count = 1,
	                      .formed = true,
	                      .guard = true,
	                      .keeps = true,
	                      .write_max = MS,
	                      .network = {.delay = MS / 5}};
	for (uint8_t r = 0; r < plan->role_count; r++) {
		struct plan_role *role = &plan->roles[r];
		uint8_t first = (uint8_t)rng_below(&run->rng, NODES);
		role->node_count = (uint8_t)rng_between(&run->rng, 2, NODES);
		for (uint8_t i = 0; i < role->node_count; i++)
			role->nodes[i] = (uint8_t)((first + i) % NODES);
	}
	for (uint8_t h = 0; h < NODES; h++)
		plan->members[h] = (struct plan_member){.is_node = true,
		                                        .votes = true,
		                                        .role_count = plan->role_count,
		                                        .timing = TIMING};
	constraints_draw(run, plan);
}

static void print_line(void *context, const char *line)
{
	(void)context;
	printf("%s\n", line);
}

/* Prints the constraints, to look into a seed. */
static void print_plan(const struct plan *plan)
{
	for (uint8_t r = 0; r < plan->role_count; r++) {
		const struct plan_role *role = &plan->roles[r];
		printf("r%d on", r + 1);
		for (uint8_t i = 0; i < role->node_count; i++)
			printf(" n%d", role->nodes[i] + 1);
		printf(": never_with %" PRIx64 " avoid %" PRIx64 " with %" PRIx64 " after %" PRIx64
		       " load %u priority %u\n",
		       role->never_with, role->avoid, role->with, role->after, role->load,
		       role->priority);
	}
	for (uint8_t h = 0; h < NODES; h++)
		printf("n%d: capacity %u\n", h + 1, plan->members[h].capacity);
}

static void quiet(struct world *world)
{
	int64_t until = world->now + QUIET_LEASES * TIMING.lease.ns + constraints_wait(world);
	if (!world_run(world, until))
		ck_abort_msg("%s", world->check.violation);
}

static uint16_t choose_down(struct run *run, unsigned count)
{
	uint8_t one = (uint8_t)rng_below(&run->rng, NODES);
	uint8_t other = (uint8_t)((one + rng_between(&run->rng, 1, NODES - 1)) % NODES);
	return (uint16_t)(1u << one | (count == 2 ? 1u << other : 0u));
}

static const struct host *witness_of(const struct world *world, uint16_t down)
{
	for (uint8_t h = 0;; h++)
		if ((down >> h & 1) == 0)
			return &world->hosts[h];
}

/* How many roles went where nobody expected them. */
static unsigned compare(struct world *world, struct run *run, uint64_t seed, unsigned count)
{
	static struct member scratch;
	struct forecast forecast;
	uint16_t down = choose_down(run, count);
	const struct host *host = witness_of(world, down);
	unsigned wrong = 0;
	member_forecast(host->member, down, clock_show(&host->clock, world->now), &scratch,
	                &forecast);
	ck_assert_uint_ge(forecast.voters, forecast.needed);
	for (uint8_t h = 0; h < NODES; h++)
		if ((down >> h & 1) != 0)
			host_crash(world, h, true, false);
	quiet(world);
	for (uint8_t r = 0; r < world->plan.role_count; r++) {
		uint8_t owner = world_owner(world, r);
		if (owner == forecast.roles[r].next)
			continue;
		wrong++;
		printf("seed %" PRIu64 ": r%u: down %x, expected on %d, is on %d\n", seed, r + 1,
		       down, (int8_t)forecast.roles[r].next, (int8_t)owner);
	}
	return wrong;
}

/* The part of them that went elsewhere, in thousandths. FORECAST_SEED plays one seed. */
static unsigned try_worlds(unsigned count)
{
	const char *given = getenv("FORECAST_SEED");
	uint64_t first = given == NULL ? 1 : strtoull(given, NULL, 10);
	uint64_t last = given == NULL ? WORLDS : first;
	unsigned wrong = 0, roles = 0;
	struct world *world = world_open();
	for (uint64_t seed = first; seed <= last; seed++) {
		struct run run = {.rng = {seed}, .lease = TIMING.lease.ns};
		struct plan plan;
		draw(&run, &plan, seed);
		world->story.sink = given == NULL ? NULL : print_line;
		if (given != NULL)
			print_plan(&plan);
		world_reset(world, &plan);
		quiet(world);
		wrong += compare(world, &run, seed, count);
		roles += plan.role_count;
	}
	world_close(world);
	printf("%u of %u roles went elsewhere when %u failed\n", wrong, roles, count);
	return wrong * 1000 / roles;
}

START_TEST(when_a_member_fails_roles_go_where_the_forecast_says)
{
	ck_assert_uint_eq(try_worlds(1), 0);
}
END_TEST

/* Their roles move at about the same moment, and then each sees the others or does not. */
START_TEST(when_two_fail_at_once_nearly_all_roles_go_where_the_forecast_says)
{
	ck_assert_uint_le(try_worlds(2), 50);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    when_a_member_fails_roles_go_where_the_forecast_says,
	    when_two_fail_at_once_nearly_all_roles_go_where_the_forecast_says,
	};
	return suite_run(&(struct suite){.name = "forecast", .seconds = 300}, tests);
}
