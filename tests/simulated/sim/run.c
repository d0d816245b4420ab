/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One seed from beginning to end.
 */
#include "tests/simulated/sim/run.h"

#include "tests/simulated/sim/careless.h"
#include "tests/simulated/sim/changes.h"
#include "tests/simulated/sim/random_policy.h"

/* So many mean gaps of faults make one run. */
enum { RUN_FAULTS = 60 };

/* Otherwise a majority may not be enough, because founding needs every host. */
static bool all_have_joined(const struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (!world->plan.formed && !world->plan.members[h].is_passive &&
		    disk_cluster_id(&world->hosts[h].disk) == CLUSTER_ID_NONE)
			return false;
	return true;
}

bool run_seed(struct run *run, struct world *world, uint64_t seed, const struct profile *profile,
              bool wire)
{
	struct plan plan;
	*run = (struct run){.world = world};
	run_draw(run, seed, profile, &plan);
	plan.wire = wire;
	random_policy_set(run->has_random_policy);
	world_reset(world, &plan);
	world->check.voters.may_change = run->changes != NULL;
	careless_begin(run);
	world->fault = run_fault;
	world->fault_context = run;
	int64_t first = 3 * run->lease;
	world_plan(world, first, &(struct happening){.kind = HAPPEN_FAULT});
	if (!world_run(world, first + RUN_FAULTS * run->gap))
		return false;
	run->is_over = true;
	if (run->has_random_policy)
		return true; /* it promises no owner */
	return world->check.voters.may_change || !all_have_joined(world) ? changes_heal(run)
	                                                                 : run_heal(run);
}
