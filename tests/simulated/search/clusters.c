/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The clusters that are searched: one role, and fixed times for links, disks and agents.
 */
#include "tests/simulated/search/search.h"

const struct cluster clusters[] = {
    {"two", 2, NO_WITNESS, false},
    {"pair", 2, NO_WITNESS, true},
    {"witness", 2, ACTIVE_WITNESS, false},
    {"witness-fenced", 2, ACTIVE_WITNESS, true},
    {"passive", 2, PASSIVE_WITNESS, false},
    {"passive-fenced", 2, PASSIVE_WITNESS, true},
    {"three", 3, NO_WITNESS, false},
    {"three-fenced", 3, NO_WITNESS, true},
    {"three-passive", 3, PASSIVE_WITNESS, false},
    {0},
};

static struct plan plan_of(const struct cluster *cluster)
{
	struct plan plan = {
	    .seed = 1,
	    .member_count = (uint8_t)(cluster->nodes + (cluster->witness != NO_WITNESS)),
	    .role_count = 1,
	    .roles = {{.node_count = cluster->nodes,
	               .nodes = {0, 1, 2},
	               .fences = cluster->fences}},
	    .path_count = 1,
	    .network = {.delay = 10 * MS},
	    .formed = true,
	    .guard = true,
	    .keeps = true,
	    .write_min = 10 * MS,
	    .write_max = 10 * MS,
	    .store_delay = 10 * MS,
	    .fence_max = cluster->fences ? HEARTBEAT : 0,
	    .min_voters = 2,
	};
	plan.is_pair = plan.has_long_turns = cluster->fences && plan.member_count == 2;
	plan.fence_delay.ns = plan.is_pair ? 2 * (plan.fence_max + LEASE) : 0;
	for (uint8_t h = 0; h < plan.member_count; h++)
		plan.members[h] = (struct plan_member){
		    .is_node = h < cluster->nodes,
		    .votes = true,
		    .is_passive = h >= cluster->nodes && cluster->witness == PASSIVE_WITNESS,
		    .role_count = 1,
		    .timing = {.heartbeat = {HEARTBEAT}, .lease = {LEASE}, .release = {HEARTBEAT}},
		};
	return plan;
}

void cluster_begin(struct world *world, const struct cluster *cluster)
{
	const struct plan plan = plan_of(cluster);
	world_reset(world, &plan);
	world->check.voters.may_change = true;
	for (uint8_t h = 0; h < plan.member_count; h++) {
		struct behaviour *behaviour = &world->hosts[h].behaviour[0];
		behaviour->start_time = 10 * MS;
		/* Nearly all of the release, so that an early successor meets it. */
		behaviour->stop_time = behaviour->forced_time = HEARTBEAT - 10 * MS;
		world->agents[h].time = HEARTBEAT / 2;
		world->hosts[h].voters.votes = (uint16_t)((1u << plan.member_count) - 1);
	}
}
