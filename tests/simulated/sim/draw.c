/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A random world for a seed.
 */
#include "tests/simulated/sim/changes.h"
#include "tests/simulated/sim/chaos.h"
#include "tests/simulated/sim/constraints.h"
#include "tests/simulated/sim/replicas.h"
#include "tests/simulated/sim/stops.h"

/* From so many roles on a heartbeat of older members has several pages. */
enum { MS = 1000000, PPM_BOUND = DRIFT_PER_MILLE * 1000, PRESETS = 4 };
enum { MANY_ROLES = 12, MOST_ROLES = 32 };
enum { SLEW_MAX = 83000 }; /* the default limit of chrony */

static const struct profile *draw_profile(struct rng *rng)
{
	unsigned total = 0;
	for (unsigned i = 0; i < run_profile_count; i++)
		total += run_profiles[i].weight;
	uint64_t pick = rng_below(rng, total);
	for (unsigned i = 0; i < run_profile_count; i++) {
		if (pick < run_profiles[i].weight)
			return &run_profiles[i];
		pick -= run_profiles[i].weight;
	}
	return &run_profiles[0];
}

static uint8_t draw_count(struct rng *rng)
{
	static const uint8_t counts[] = {3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 2, 6, 7};
	if (rng_chance(rng, 5))
		return (uint8_t)rng_between(rng, 8, MEMBERS_MAX);
	return counts[rng_below(rng, sizeof counts)];
}

/* Even the shortest lease that a reload may bring holds four of these heartbeats. */
static struct timing draw_timing(struct rng *rng, int64_t lease, int64_t shortest)
{
	int64_t heartbeat = shortest / rng_between(rng, 4, 10);
	int64_t release = rng_between(rng, lease / 10, lease);
	return (struct timing){{heartbeat}, {lease}, {release}};
}

static int64_t draw_ppm(struct rng *rng, int64_t most)
{
	switch (rng_below(rng, 4)) {
	case 0:
		return most;
	case 1:
		return -most;
	case 2:
		return 0;
	}
	return rng_between(rng, -most, most);
}

static void draw_members(struct run *run, struct plan *plan)
{
	struct rng *rng = &run->rng;
	static const int64_t leases[] = {200 * MS, 500 * MS, 500 * MS, 2000 * MS};
	int64_t lease = leases[rng_below(rng, 4)];
	bool reloads = run->profile->faults[FAULT_TIMING] + run->profile->faults[FAULT_PLOT] > 0;
	struct timing timing = draw_timing(rng, lease, reloads ? lease / 2 : lease);
	bool mixed = run->profile->has_mixed_timing || (reloads && rng_chance(rng, 150));
	int64_t ppm = run->profile->ppm_max > 0 ? run->profile->ppm_max : PPM_BOUND;
	bool drifts = run->profile->ppm_max > 0 || rng_chance(rng, 700);
	plan->member_count = run->profile->is_pair ? 2 : draw_count(rng);
	if (run->is_hunted && plan->member_count > 3)
		plan->member_count = rng_chance(rng, 700) ? 3 : (uint8_t)rng_between(rng, 4, 5);
	/* Usually an odd cluster has a witness, as people build it. */
	bool has_witness = plan->member_count % 2 == 1 && rng_chance(rng, 500);
	for (uint8_t i = 0; i < plan->member_count; i++)
		plan->members[i] = (struct plan_member){
		    .is_node = !(has_witness && i + 1 == plan->member_count),
		    .votes = true,
		    .other_votes = true,
		    .timing = mixed
		                  ? draw_timing(rng, lease * rng_between(rng, 1, 4) / 2, lease / 2)
		                  : timing,
		    .ppm = drifts ? draw_ppm(rng, ppm) : 0,
		};
	run->lease = lease;
}

struct timing chaos_preset(struct run *run)
{
	static const struct timing presets[PRESETS] = {
	    {{5 * MS}, {36 * MS}, {8 * MS}},
	    {{20 * MS}, {200 * MS}, {50 * MS}},
	    {{200 * MS}, {2000 * MS}, {500 * MS}},
	    {{1000 * MS}, {INT64_C(10000) * MS}, {2000 * MS}},
	};
	return presets[rng_between(&run->rng, run->fastest, run->slowest)];
}

/* Each member has one of ultra, fast, lan and wan. A world lasts some of its longest promises and
 * costs a step for each of its shortest heartbeats, so those far apart are rare. */
static void draw_presets(struct run *run, struct plan *plan)
{
	const uint8_t apart = !rng_chance(&run->rng, 150) ? 1 : !rng_chance(&run->rng, 200) ? 2 : 3;
	const uint8_t fastest = (uint8_t)rng_below(&run->rng, PRESETS - (unsigned)apart);
	run->fastest = run->slowest = fastest;
	run->lease = chaos_preset(run).lease.ns;
	run->slowest = (uint8_t)(fastest + apart);
	for (uint8_t i = 0; i < plan->member_count; i++)
		plan->members[i].timing = chaos_preset(run);
}

/* In the place of the last member, mostly of two nodes. */
static void draw_passive(struct run *run, struct plan *plan)
{
	static const uint8_t counts[] = {3, 3, 3, 3, 4, 5};
	static const int64_t parts[] = {500, 100, 20, 4}; /* of a lease */
	plan->member_count = counts[rng_below(&run->rng, sizeof counts)];
	for (uint8_t i = 0; i < plan->member_count; i++) {
		struct plan_member *member = &plan->members[i];
		if (member->timing.lease.ns == 0)
			*member = plan->members[0];
		member->is_passive = i + 1 == plan->member_count;
		member->is_node = !member->is_passive;
	}
	plan->store_delay = run->lease / parts[rng_below(&run->rng, 4)];
	plan->store_stale_permille = rng_chance(&run->rng, 300) ? 200 : 0;
	plan->formed = rng_chance(&run->rng, 900);
}

/* Some members of larger clusters have no vote. */
static void draw_votes(struct run *run, struct plan *plan)
{
	bool other = run->profile->has_other_voters;
	if (plan->member_count < 4 || !(other || rng_chance(&run->rng, 250)))
		return;
	uint8_t without = (uint8_t)rng_between(&run->rng, 1, (plan->member_count - 1) / 2);
	for (uint8_t i = 0; i < without; i++)
		plan->members[plan->member_count - 1 - i].votes = false;
}

/*
 * The other file gives every member a vote, or takes one. So few read it that they are no majority
 * of it: two clusters that really exist beside each other are beyond any rule.
 */
static void draw_other_file(struct run *run, struct plan *plan)
{
	uint8_t readers = 1;
	if (run->profile->splits) {
		plan->members[0].has_other_file = true;
		for (uint8_t i = 1; i < plan->member_count; i++)
			plan->members[i].other_votes = false;
		return;
	}
	if (plan->member_count >= 5 && rng_chance(&run->rng, 300))
		readers = 2;
	bool all_vote = true;
	for (uint8_t i = 0; i < plan->member_count; i++)
		all_vote &= plan->members[i].votes;
	if (all_vote && plan->member_count > 2)
		plan->members[plan->member_count - 1].other_votes = false;
	for (uint8_t i = 0; i < readers; i++)
		plan->members[rng_below(&run->rng, plan->member_count)].has_other_file = true;
}

static void draw_role(struct run *run, struct plan *plan, struct plan_role *role)
{
	struct rng *rng = &run->rng;
	uint8_t nodes[MEMBERS_MAX], count = 0;
	for (uint8_t i = 0; i < plan->member_count; i++)
		if (plan->members[i].is_node)
			nodes[count++] = i;
	uint8_t listed = count;
	if (count > 2 && rng_chance(rng, 300))
		listed = (uint8_t)rng_between(rng, 2, count);
	for (uint8_t i = 0; i < listed; i++) {
		uint8_t pick = (uint8_t)rng_between(rng, i, count - 1);
		uint8_t node = nodes[pick];
		nodes[pick] = nodes[i];
		role->nodes[i] = nodes[i] = node;
	}
	role->node_count = listed;
	role->fails_back = rng_chance(rng, 100);
	role->failback = (struct span){rng_between(rng, 0, run->lease)};
	if (run->profile->faults[FAULT_PENALTY] > 0 && rng_chance(rng, 800))
		role->penalty_wait = (struct span){rng_between(rng, 1, run->lease)};
}

static void draw_roles(struct run *run, struct plan *plan)
{
	static const uint8_t counts[] = {1, 1, 2, 3, 4, 6, 8};
	plan->role_count = counts[rng_below(&run->rng, sizeof counts)];
	if (run->profile->has_many_roles || rng_chance(&run->rng, 10))
		plan->role_count = (uint8_t)rng_between(&run->rng, MANY_ROLES, MOST_ROLES);
	if (run->profile->has_constraints)
		plan->role_count = (uint8_t)rng_between(&run->rng, 2, 6);
	for (uint8_t r = 0; r < plan->role_count; r++)
		draw_role(run, plan, &plan->roles[r]);
	if (run->profile->has_constraints)
		constraints_draw(run, plan);
	for (uint8_t i = 0; i < plan->member_count; i++) {
		plan->members[i].role_count = plan->role_count;
		/* A witness need not know every role. */
		if (!plan->members[i].is_node && rng_chance(&run->rng, 300))
			plan->members[i].role_count =
			    (uint8_t)rng_between(&run->rng, 0, plan->role_count);
		plan->members[i].other_definition = rng_chance(&run->rng, 10);
	}
}

static void draw_network(struct run *run, struct plan_network *network)
{
	struct rng *rng = &run->rng;
	static const unsigned losses[] = {0, 0, 0, 20, 100, 400};
	static const int64_t tails[] = {1, 1, 5, 20, 100}; /* hundredths of a lease */
	*network = (struct plan_network){
	    .loss_permille = losses[rng_below(rng, 6)],
	    .twin_permille = rng_chance(rng, 300) ? 50 : 0,
	    .late_permille = run->profile->is_late || rng_chance(rng, 100) ? 10 : 0,
	    .delay = 50000,
	    .delay_tail = run->lease / 100 * tails[rng_below(rng, 5)] / 4,
	    .late = 3 * run->lease,
	    .reorders = rng_chance(rng, 500),
	    .record_permille = 100,
	};
}

/* A cable, a rule of a firewall: down in one direction for as long as nobody looks. */
static void draw_severed(struct run *run, const struct plan *plan, struct plan_network *network)
{
	struct rng *rng = &run->rng;
	if (run->profile->severed_permille == 0 || !rng_chance(rng, run->profile->severed_permille))
		return;
	network->severed_count = (uint8_t)rng_between(rng, 1, WORLD_SEVERED_MAX);
	for (uint8_t i = 0; i < network->severed_count; i++) {
		network->severed[i].from = (uint8_t)rng_below(rng, plan->member_count);
		network->severed[i].to = (uint8_t)rng_below(rng, plan->member_count);
	}
}

/* Of gate and lifetime one is always there: without, an address answers while nobody can remove it.
 */
static void draw_layers(struct run *run, struct plan *plan)
{
	struct rng *rng = &run->rng;
	bool bare = run->profile->is_bare;
	plan->guard = !bare;
	plan->services_too = bare;
	plan->keeps = !bare && rng_chance(rng, 800);
	plan->restarts = !bare && rng_chance(rng, 700);
	plan->restart_max = run->lease / 20;
	plan->too_often_permille = 30;
	plan->gate = !bare && rng_chance(rng, 500);
	plan->lifetime = !bare && (!plan->gate || rng_chance(rng, 500));
	plan->watchdog = run->profile->has_watchdog;
	plan->watchdog_is_auto = plan->seed % 4 < 2;
	plan->keeps = plan->keeps || run->profile->keeps;
	if (run->profile->has_scripts) {
		plan->restarts = true; /* nobody else can end it */
		plan->script_max = rng_between(rng, run->lease / 10, 4 * run->lease);
	}
	if (run->profile->lack == LACKS_GUARD)
		plan->guard = false;
	if (run->profile->lack == LACKS_KERNEL)
		plan->gate = plan->lifetime = false;
	if (run->profile->lack == LACKS_WATCHDOG || run->profile->lack == LACKS_GUARD)
		plan->services_too = true;
	plan->keeps_late = run->profile->lack == LACKS_MEMORY_FIRST;
}

static void choose_profile(struct run *run, const struct profile *profile)
{
	struct rng *rng = &run->rng;
	run->profile = profile != NULL ? profile : draw_profile(rng);
	run->has_copies = run->profile->has_copies;
	run->commands_copies = run->profile->commands_copies;
	run->has_user_data = run->profile->has_user_data;
	run->has_hung_disks = run->profile->has_hung_disks;
	if (run->has_copies)
		replicas_borrow(run);
	run->changes =
	    run->profile->edit_permille > 0 || run->profile->is_pair ? run->profile : NULL;
	if (run->has_copies && run->profile->borrows) {
		run->has_random_policy = run->profile->has_random_policy;
		run->profile = run_profile("mixed");
		return;
	}
	/* Constraints between roles are promises of policy. */
	run->has_random_policy = run->profile->has_random_policy;
	while (run->has_random_policy && (run->profile->borrows || run->profile->has_constraints))
		run->profile = draw_profile(rng);
	while (run->changes != NULL && (run->profile->borrows || run->profile->has_other_voters))
		run->profile = draw_profile(rng);
}

void run_draw(struct run *run, uint64_t seed, const struct profile *profile, struct plan *plan)
{
	run->rng = (struct rng){seed};
	struct rng *rng = &run->rng;
	choose_profile(run, profile);
	*plan = (struct plan){
	    .seed = rng_next(rng),
	    .path_count = rng_chance(rng, 150) ? 2 : 1,
	    .formed = rng_chance(rng, 700),
	    .wire = true,
	    .edgy = rng_chance(rng, 500),
	};
	draw_members(run, plan);
	if (run->profile->has_mixed_timing && rng_chance(rng, 500))
		draw_presets(run, plan);
	if (run->profile->has_passive)
		draw_passive(run, plan);
	draw_layers(run, plan);
	if (!run->profile->has_passive)
		draw_votes(run, plan);
	if (run->profile->has_other_voters || run->profile->splits)
		draw_other_file(run, plan);
	draw_roles(run, plan);
	draw_network(run, &plan->network);
	draw_severed(run, plan, &plan->network);
	plan->start_max = rng_between(rng, 0, run->lease);
	plan->stop_max =
	    rng_between(rng, 0, rng_chance(rng, 300) ? 3 * run->lease : run->lease / 2);
	plan->write_max = rng_between(rng, MS / 10, rng_chance(rng, 200) ? run->lease : 5 * MS);
	if (run->profile->is_slow_to_write)
		plan->write_max = rng_between(rng, run->lease, 3 * run->lease);
	plan->slew_max = run->profile->faults[FAULT_SLEW] > 0 ? SLEW_MAX : 0;
	plan->tells_early = run->profile->tells_early;
	plan->timer_late_max = rng_between(rng, 0, MS);
	chaos_draw_fencing(run, plan);
	chaos_draw_gates(run, plan);
	/* Where it takes no further number of the seed. */
	plan->uses_reserve = run->profile->uses_reserve;
	plan->older = plan->role_count >= MANY_ROLES && plan->seed % 2 == 0;
	plan->keeps_step = plan->seed % 5 == 0;
	run->gap = run->lease / 10 * rng_between(rng, 2, 20);
	/* Or the slow ones would abstain from the first fault to the last. */
	run->gap <<= run->slowest - run->fastest;
	changes_draw(run, plan);
	if (run->profile->is_pair)
		pair_draw(run, plan);
	if (run->has_copies)
		replicas_draw(run, plan);
	stops_draw(run, plan);
}
