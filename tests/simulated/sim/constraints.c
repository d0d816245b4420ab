/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Few roles with many constraints, so that most nodes forbid something.
 */
#include "tests/simulated/sim/constraints.h"

static uint64_t bit(uint8_t r)
{
	return UINT64_C(1) << r;
}

static void draw_pair(struct run *run, struct plan *plan, uint8_t a, uint8_t b)
{
	if (rng_chance(&run->rng, 300)) {
		plan->roles[a].never_with |= bit(b);
		plan->roles[b].never_with |= bit(a);
	} else if (rng_chance(&run->rng, 300)) {
		plan->roles[a].avoid |= bit(b);
		plan->roles[b].avoid |= bit(a);
	}
}

/* `a` follows `b`, as the configuration allows it: no circles, and on some node both can be. */
static void draw_follower(struct run *run, struct plan *plan, uint8_t a, uint8_t b)
{
	struct plan_role *follower = &plan->roles[a], *role = &plan->roles[b];
	follower->with = bit(b);
	if (follower->priority > role->priority)
		follower->priority = role->priority;
	follower->nodes[0] = role->nodes[rng_below(&run->rng, role->node_count)];
	if (rng_chance(&run->rng, 700)) {
		follower->node_count = role->node_count;
		for (uint8_t i = 0; i < role->node_count; i++)
			follower->nodes[i] = role->nodes[i];
	} else {
		follower->node_count = 1;
	}
}

/* Only earlier roles, so that there are no circles. */
static void draw_after(struct run *run, struct plan *plan, uint8_t r)
{
	struct plan_role *role = &plan->roles[r];
	for (uint8_t o = 0; o < r; o++)
		if (role->with == 0 && plan->roles[o].with == 0 && rng_chance(&run->rng, 150))
			role->after |= bit(o);
	role->after_timeout = (struct span){rng_between(&run->rng, 0, 4 * run->lease)};
}

static void draw_loads(struct run *run, struct plan *plan)
{
	struct rng *rng = &run->rng;
	for (uint8_t r = 0; r < plan->role_count; r++)
		plan->roles[r].load = (uint16_t)rng_between(rng, 1, 3);
	for (uint8_t i = 0; i < plan->member_count; i++)
		if (rng_chance(rng, 600))
			plan->members[i].capacity = (uint16_t)rng_between(rng, 3, 8);
}

void constraints_draw(struct run *run, struct plan *plan)
{
	plan->has_constraints = true;
	if (rng_chance(&run->rng, 500))
		draw_loads(run, plan);
	/* None follows one with a lower priority. */
	for (uint8_t r = 0; r < plan->role_count && rng_chance(&run->rng, 900); r++)
		plan->roles[r].priority = (uint16_t)rng_between(&run->rng, 0, 2);
	uint8_t leader = (uint8_t)rng_below(&run->rng, plan->role_count);
	for (uint8_t r = 0; r < plan->role_count; r++)
		if (r != leader && rng_chance(&run->rng, 250))
			draw_follower(run, plan, r, leader);
	for (uint8_t a = 0; a < plan->role_count; a++)
		for (uint8_t b = 0; b < a; b++)
			if (plan->roles[a].with == 0 || plan->roles[b].with == 0)
				draw_pair(run, plan, a, b);
	for (uint8_t r = 0; r < plan->role_count; r++)
		draw_after(run, plan, r);
	/* Where one of the two is, the other is, too. */
	for (uint8_t r = 0; r < plan->role_count; r++)
		if (plan->roles[r].with != 0) {
			plan->roles[r].never_with &= ~bit(leader);
			plan->roles[leader].never_with &= ~bit(r);
		}
}

bool constraints_bar(const struct world *world, uint8_t role, uint8_t h)
{
	const struct plan_role *plan = &world->plan.roles[role];
	unsigned load = plan->load, capacity = world->plan.members[h].capacity;
	const bool has_failed_twice = world->hosts[h].member->roles[role].failures >= 2;
	for (uint8_t r = 0; r < world->plan.role_count; r++) {
		enum run_state state = world->hosts[h].presence[r].state;
		/* A lower priority gives way, but not to a role that has failed twice there. */
		bool stays = r != role && state != RUN_DOWN &&
		             (has_failed_twice || world->plan.roles[r].priority >= plan->priority);
		load += stays ? world->plan.roles[r].load : 0;
		if (((plan->never_with & bit(r)) != 0 && stays) ||
		    ((plan->with & bit(r)) != 0 && state != RUN_UP))
			return true;
	}
	return capacity != 0 && load > capacity;
}

int64_t constraints_wait(const struct world *world)
{
	int64_t wait = 0;
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (world->plan.roles[r].after != 0)
			wait += world->plan.roles[r].after_timeout.ns;
	return wait + wait / 50;
}

unsigned constraints_starts(const struct world *world)
{
	unsigned starts = 0;
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		for (uint8_t r = 0; r < world->plan.role_count; r++)
			starts += world->hosts[h].presence[r].starts;
	return starts;
}

/* A role finds an owner, returns to a preferred node, and makes way for another role. */
enum { STARTS_PER_ROLE = 3 };

bool constraints_check_moves(struct world *world, unsigned before)
{
	const unsigned starts = constraints_starts(world) - before;
	if (starts > STARTS_PER_ROLE * (unsigned)world->plan.role_count)
		check_violation(world, "%u starts of %u roles after the last fault", starts,
		                world->plan.role_count);
	return !world->check.violated;
}
