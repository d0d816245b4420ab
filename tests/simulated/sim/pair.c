/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two nodes that fence each other and have no third vote: their worlds, and what is demanded of
 * them once they have healed.
 */
#include "proto/explain/voters_view.h"
#include "tests/simulated/sim/changes.h"
#include "tests/simulated/sim/chaos.h"
#include "tests/simulated/sim/takeover.h"

void pair_draw(struct run *run, struct plan *plan)
{
	struct rng *rng = &run->rng;
	plan->is_pair = true;
	plan->drop_voter_after = (struct span){0};
	plan->fence_max = rng_between(rng, 1, 3 * run->lease);
	/* Mostly too short, so that the two race; and hosts that are back before the agent ends. */
	plan->fence_delay.ns = rng_between(rng, 0, rng_chance(rng, 300) ? plan->fence_max : 1);
	plan->has_long_turns = run->profile->has_long_turns;
	if (plan->has_long_turns)
		plan->fence_delay.ns = 2 * (plan->fence_max + run->lease);
	plan->fenced_return_max = rng_between(rng, 1, run->lease * (rng_chance(rng, 500) ? 1 : 10));
	if (rng_chance(rng, 700))
		run->gap *= 2;
}

/* One that was started in the last moment still switches its node off. */
bool pair_let_agents_end(struct run *run)
{
	struct world *world = run->world;
	return world_run(world, world->now + 2 * world_longest_promise(world).ns +
	                            2 * world->plan.fence_max + 2 * world->plan.write_max);
}

static bool is_ready(const struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	struct membership_view view;
	if (host->state != HOST_RUNNING)
		return false;
	member_view_membership(host->member, clock_show(&host->clock, world->now), &view);
	return view.pair == PAIR_READY && view.present == 3;
}

/* The survivor goes on in time, and what it owned stays up. */
bool pair_lose_one(struct run *run)
{
	struct world *world = run->world;
	const uint8_t lost = chaos_host(run), other = lost == 0 ? 1 : 0;
	const struct member *m = world->hosts[other].member;
	const bool leaves = rng_chance(&run->rng, 300);
	uint64_t epochs[WORLD_ROLES_MAX] = {0};
	if (world->check.lost[0] || world->check.lost[1] || world->check.violated)
		return !world->check.violated;
	if (!is_ready(world, 0) || !is_ready(world, 1))
		check_violation(world, "the pair is not ready after healing");
	bool has_use = false;
	for (uint8_t r = 0; r < world->plan.role_count; r++) {
		has_use |= heal_is_ready(run, other, r);
		if (world_owner(world, r) == other && !world->plan.roles[r].fails_back)
			epochs[r] = m->roles[r].claim.epoch;
	}
	if (!has_use)
		return !world->check.violated;
	const int64_t bound = 2 * world_longest_promise(world).ns + chaos_fence_wait(world) +
	                      2 * world->plan.fence_delay.ns + 4 * world->plan.write_max +
	                      world->plan.stop_max;
	story_tell(world, lost, leaves ? "(is shut down for good)" : "(loses power for good)");
	world->hosts[lost].voters.is_held = true;
	if (leaves)
		world_plan(world, 0, &(struct happening){.kind = HAPPEN_LEAVE, .host = lost});
	else
		host_crash(world, lost, true, false);
	if (!world_run(world, world->now + bound))
		return false;
	if (m->voters.count != 1)
		check_violation(world, "%s has not continued alone", story_host(world, other));
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (epochs[r] != 0 &&
		    (world_owner(world, r) != other || m->roles[r].claim.epoch != epochs[r]))
			check_violation(world, "%s did not stay up", story_role(world, r));
	return !world->check.violated;
}
