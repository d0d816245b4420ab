/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What roles have to do with each other, checked from the outside: by what is up where.
 */
#include "tests/simulated/world/check.h"

#include "tests/simulated/world/world.h"

static bool has(uint64_t roles, uint8_t role)
{
	return (roles >> role & 1) != 0;
}

static void remember_up(struct world *world, uint8_t r)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (world->hosts[h].presence[r].state == RUN_UP)
			world->check.up_at[r] = world->now;
}

/* An owner may have heard of it up to a lease ago; the longest promise is longer than any. */
static bool was_up_lately(struct world *world, uint8_t role)
{
	remember_up(world, role);
	return world->now - world->check.up_at[role] <= world_longest_promise(world).ns;
}

void check_constraints(struct world *world, uint8_t h, uint8_t role)
{
	const struct plan_role *plan = &world->plan.roles[role];
	int64_t waited = world->now - world->check.taken_at[role];
	for (uint8_t r = 0; r < world->plan.role_count; r++) {
		if (has(plan->with, r) && world->hosts[h].presence[r].state != RUN_UP)
			check_violation(world, "%s starts on %s without %s",
			                story_role(world, role), story_host(world, h),
			                story_role(world, r));
		/* By a clock that is fast within the bound. */
		if (has(plan->after, r) && !was_up_lately(world, r) &&
		    waited + waited / 50 < plan->after_timeout.ns)
			check_violation(world, "%s starts on %s before %s", story_role(world, role),
			                story_host(world, h), story_role(world, r));
	}
}

void check_stop(struct world *world, uint8_t h, uint8_t role)
{
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (has(world->plan.roles[r].with, role) &&
		    world->hosts[h].presence[r].state != RUN_DOWN)
			check_violation(world, "%s is stopped on %s before %s",
			                story_role(world, role), story_host(world, h),
			                story_role(world, r));
}

static void check_capacity(struct world *world, uint8_t h)
{
	unsigned load = 0, capacity = world->plan.members[h].capacity;
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (world->hosts[h].presence[r].state != RUN_DOWN)
			load += world->plan.roles[r].load;
	if (capacity != 0 && load > capacity)
		check_violation(world, "roles with a load of %u are up on %s, which has %u", load,
		                story_host(world, h), capacity);
}

void check_together(struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		check_capacity(world, h);
	for (uint8_t r = 0; r < world->plan.role_count; r++) {
		if (world->up[r] == 0)
			continue;
		remember_up(world, r);
		for (uint8_t o = 0; o < r; o++)
			if (has(world->plan.roles[r].never_with, o) &&
			    (world->up[r] & world->up[o]) != 0)
				check_violation(world,
				                "%s and %s are up on one host, and never may be",
				                story_role(world, o), story_role(world, r));
	}
}
