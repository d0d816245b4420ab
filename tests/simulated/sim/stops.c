/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The releases are a few leases long, so that a run has time for several takeovers, and for reboots
 * of voters while such a promise stands.
 */
#include "tests/simulated/sim/stops.h"

#include <inttypes.h>

#include "tests/simulated/sim/chaos.h"

enum { RELEASE_LEASES = 6, SCRIPT_PERMILLE = 600, CHANGE_PERMILLE = 80 };

static bool is_everywhere;

void stops_everywhere(void)
{
	is_everywhere = true;
}

static struct span draw_release(struct run *run)
{
	return (struct span){rng_between(&run->rng, run->lease, RELEASE_LEASES * run->lease)};
}

/* A quarter of the profile `scripts` stays with accept_overlap. */
void stops_draw(struct run *run, struct plan *plan)
{
	if (!is_everywhere && (!run->profile->has_scripts || plan->seed % 4 == 0))
		return;
	plan->resets = plan->guard = plan->restarts = true;
	plan->script_max = rng_between(&run->rng, run->lease / 10, RELEASE_LEASES * run->lease);
	for (uint8_t r = 0; r < plan->role_count; r++)
		if (!plan->roles[r].is_gated && (r == 0 || rng_chance(&run->rng, SCRIPT_PERMILLE)))
			plan->roles[r].release = draw_release(run);
	run->gap *= 2;
}

void stops_change(struct run *run)
{
	struct world *world = run->world;
	if (!world->plan.resets || !rng_chance(&run->rng, CHANGE_PERMILLE))
		return;
	const uint8_t h = rng_chance(&run->rng, 600) ? chaos_owner(run) : chaos_host(run);
	const uint8_t r = (uint8_t)rng_below(&run->rng, world->plan.role_count);
	if (world->hosts[h].state != HOST_RUNNING || r >= world->hosts[h].setup.role_count ||
	    world->plan.roles[r].release.ns == 0)
		return;
	const struct span release = draw_release(run);
	story_tell(world, h, "(%s needs %" PRId64 " ms)", story_role(world, r),
	           release.ns / 1000000);
	host_set_release(world, h, r, release);
}
