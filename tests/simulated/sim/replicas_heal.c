/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is demanded of replicated data once everything has healed. An operator accepts a loss only
 * where no copy of the newest set is left.
 */
#include "proto/replica/probation.h"
#include "tests/simulated/sim/chaos.h"
#include "tests/simulated/sim/replicas.h"
#include "tests/simulated/sim/takeover.h"

/* Elections, rebuilds and catching up follow each other, each with its writes and statuses. */
enum { ROUNDS = 12, ROUND_WRITES = 4, ROUND_STATUSES = 4 };

static int64_t round_time(const struct world *world)
{
	return world_longest_promise(world).ns + world->plan.start_max + world->plan.stop_max +
	       ROUND_WRITES * world->plan.write_max + ROUND_STATUSES * world->plan.status_interval;
}

static uint8_t nodes_left(const struct world *world)
{
	const struct plan_role *role = &world->plan.roles[DATA_ROLE];
	uint8_t count = 0;
	for (uint8_t i = 0; i < role->node_count; i++)
		count = (uint8_t)(count + !world->hosts[role->nodes[i]].voters.is_held);
	return count;
}

/* The role is up and writes, the set is full on every disk, and all other copies follow. */
static bool is_whole(const struct world *world, int64_t since)
{
	const struct plan_role *role = &world->plan.roles[DATA_ROLE];
	const struct data_check *data = &world->check.data;
	const struct host *primary = &world->hosts[data->primary];
	const uint8_t left = nodes_left(world), copies = role->copies < left ? role->copies : left;
	if (data->acknowledged_at <= since || primary->presence[DATA_ROLE].state != RUN_UP)
		return false;
	for (uint8_t i = 0; i < role->node_count; i++) {
		const uint8_t h = role->nodes[i];
		const struct record record = check_stored_record(world, h);
		const struct host *host = &world->hosts[h];
		if (host->voters.is_held)
			continue;
		const uint8_t count = in_sync_count(&record.in_sync);
		if (record.epoch != data->epoch || count < copies || count > role->copies ||
		    host->state != HOST_RUNNING || host->database.complete_at <= since)
			return false;
	}
	return true;
}

static bool has_current_copy(const struct world *world)
{
	const struct in_sync_set set = check_newest_record(world).in_sync;
	if (set.lineage != succession_lineage(&voters_newest(world)->succession))
		return false;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct host *host = &world->hosts[h];
		if (in_sync_has(&set, world->setup.members[h].id) &&
		    host->database.id == set.data && host->database.log.position >= set.floor &&
		    host->database.log.position >=
		        host->member->roles[DATA_ROLE].replication.highest_durable)
			return true;
	}
	return false;
}

static void attend(struct run *run)
{
	struct world *world = run->world;
	const struct plan_role *role = &world->plan.roles[DATA_ROLE];
	const uint8_t node = role->nodes[rng_below(&run->rng, role->node_count)];
	for (uint8_t i = 0; i < role->node_count; i++) {
		replicas_resume(world, role->nodes[i]);
		replicas_rebuild_spared(world, role->nodes[i]);
	}
	if (has_current_copy(world))
		return;
	assumption_count(world, ASSUMPTION_COPY_SURVIVES);
	world->check.data.may_reseed = true;
	world_request(world, node, run->has_user_data ? REQUEST_RESEED_BLANK : REQUEST_RESEED,
	              DATA_ROLE, node);
}

/* The longest time that a slow replica has to keep up before it may join the set. */
static int64_t probation_time(const struct world *world)
{
	const struct host *host = &world->hosts[world->check.data.primary];
	const struct leadership *lead = &host->member->roles[DATA_ROLE].replication.lead;
	struct span longest = {0};
	for (uint8_t i = 0; i < COPIES_MAX; i++)
		longest = span_longer(longest, probation_left(&lead->probation[i],
		                                              world->plan.roles[DATA_ROLE].max_lag,
		                                              lead->probation[i].steady_since));
	return longest.ns;
}

static bool become_whole(struct run *run, bool is_attended, const char *after)
{
	struct world *world = run->world;
	const int64_t since = world->now, round = round_time(world);
	const int64_t bound = ROUNDS * round + chaos_fence_wait(world) + chaos_disarm_wait(world) +
	                      2 * world->plan.fence_delay.ns;
	int64_t probation = 0;
	for (int64_t attend_at = since; world_run(world, world->now + run->lease / 4);) {
		if (is_whole(world, since + run->lease / 4))
			return true;
		if (probation_time(world) > probation)
			probation = probation_time(world);
		if (world->now - since > bound + probation)
			check_violation(world, "the copies are not whole after %s", after);
		if (is_attended && world->now >= attend_at) {
			attend(run);
			attend_at = world->now + round;
		}
	}
	return false;
}

static uint8_t some_replica(struct run *run)
{
	const struct plan_role *role = &run->world->plan.roles[DATA_ROLE];
	const uint64_t i = rng_below(&run->rng, role->node_count);
	return role->nodes[i] != run->world->check.data.primary
	           ? role->nodes[i]
	           : role->nodes[(i + 1) % role->node_count];
}

/* It loses nothing, even if the target stops receiving at that moment. */
static bool move(struct run *run)
{
	struct world *world = run->world;
	const uint8_t target = some_replica(run);
	world->check.data.loss_max = 0;
	world->hosts[target].database.is_stalled =
	    world->plan.is_async && rng_chance(&run->rng, 500);
	world_request(world, target, REQUEST_MOVE, DATA_ROLE, target);
	if (!world_run(world, world->now + 2 * run->lease))
		return false;
	world->hosts[target].database.is_stalled = false;
	return become_whole(run, false, "a move");
}

static bool may_lose(const struct run *run, uint8_t h)
{
	const struct world *world = run->world;
	const struct plan_role *role = &world->plan.roles[DATA_ROLE];
	for (uint8_t i = 0; i < world->plan.member_count; i++)
		if (world->check.lost[i] ||
		    (host_is_up(&world->hosts[i]) && world->hosts[i].member->abstaining))
			return false;
	return (world->plan.is_pair || heal_is_majority_without(run, h)) &&
	       role->node_count > role->min_copies &&
	       (role->copies > 1 || h != world->check.data.primary);
}

/* The copy that stalls has to leave the set, or too much is lost with the primary. */
static bool lose_after_a_stall(struct run *run, int64_t loss_max)
{
	struct world *world = run->world;
	const uint8_t primary = world->check.data.primary;
	world->hosts[some_replica(run)].database.is_stalled = true;
	if (!world_run(world, world->now + 2 * loss_max))
		return false;
	story_tell(world, primary, "(loses power for good)");
	world->hosts[primary].voters.is_held = true;
	host_crash(world, primary, true, false);
	return world_run(world, world->now + 2 * round_time(world));
}

/* A node that cannot store a set does not keep the role from one that can. */
static bool reboot_beside_a_full_disk(struct run *run)
{
	struct world *world = run->world;
	const uint8_t primary = world->check.data.primary, full = some_replica(run);
	if (!may_lose(run, full) || world->plan.is_pair || world->plan.roles[DATA_ROLE].fences)
		return true;
	disk_fill(world, full, true);
	story_tell(world, primary, "(power off)");
	host_crash(world, primary, true, false);
	world_plan(world, 2 * round_time(world),
	           &(struct happening){.kind = HAPPEN_BOOT, .host = primary});
	world->hosts[full].voters.is_held = true; /* nothing is demanded of it */
	return become_whole(run, false, "a reboot beside a full disk");
}

/* It loses the link that clients and replicas use, and is ahead of all if they do not wait. */
static bool make_primary_unfit(struct run *run)
{
	struct world *world = run->world;
	const uint8_t primary = world->check.data.primary;
	if (!may_lose(run, primary))
		return true;
	story_tell(world, primary, "(unfit for good)");
	world->hosts[primary].unfit[DATA_ROLE] = true;
	world_plan(world, 0, &(struct happening){.kind = HAPPEN_FITNESS, .host = primary});
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		world->hosts[h].database.is_stalled = world->plan.is_async;
	for (int64_t limit = world->now + round_time(world);
	     world->hosts[primary].database.state == COPY_PRIMARY && world->now < limit;)
		if (!world_run(world, world->now + run->lease / 20))
			return false;
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		world->hosts[h].database.is_stalled = false;
	return become_whole(run, false, "the primary became unfit");
}

/* After an ordinary takeover the old primary is rewound, and no operator is needed. */
static bool return_without_a_trace(struct run *run, uint8_t h)
{
	struct world *world = run->world;
	const uint64_t kept = world->check.data.kept;
	world->hosts[h].voters.is_held = false;
	world_plan(world, 0, &(struct happening){.kind = HAPPEN_BOOT, .host = h});
	if (!become_whole(run, false, "the return of a node"))
		return false;
	if (world->check.data.kept != kept)
		check_violation(world, "a copy is kept aside after an ordinary takeover");
	return !world->check.violated;
}

/* Another copy takes over while the disk hangs, and no operator is needed for its return. */
static bool hang_primary(struct run *run)
{
	struct world *world = run->world;
	const uint8_t primary = world->check.data.primary;
	if (!may_lose(run, primary))
		return true;
	database_hang(world, primary, !world->plan.is_async && rng_chance(&run->rng, 500));
	const int64_t limit = world->now + ROUNDS * round_time(world);
	while (world->check.data.primary == primary && world->now < limit)
		if (!world_run(world, world->now + run->lease / 4))
			return false;
	if (world->check.data.primary == primary)
		check_violation(world, "the role stays on a hung disk");
	world->hosts[primary].voters.is_held = true; /* nothing is demanded of it */
	if (!become_whole(run, false, "the primary's disk hung"))
		return false;
	world->hosts[primary].voters.is_held = false;
	database_thaw(world, primary);
	return become_whole(run, false, "the return of a disk");
}

static bool lose_one(struct run *run)
{
	struct world *world = run->world;
	struct data_check *data = &world->check.data;
	const uint8_t h = rng_chance(&run->rng, 700) ? data->primary : some_replica(run);
	data->loss_max = world->plan.roles[DATA_ROLE].max_lag.ns + round_time(world);
	if (run->has_hung_disks)
		return hang_primary(run);
	if (rng_chance(&run->rng, 200))
		return reboot_beside_a_full_disk(run);
	if (rng_chance(&run->rng, 200))
		return make_primary_unfit(run);
	if (!may_lose(run, h))
		return true;
	if (world->plan.is_async && rng_chance(&run->rng, 300))
		return lose_after_a_stall(run, data->loss_max);
	story_tell(world, h, "(loses power for good)");
	world->hosts[h].voters.is_held = true;
	host_crash(world, h, true, false);
	return become_whole(run, false, "the loss of a node") && return_without_a_trace(run, h);
}

bool replicas_heal(struct run *run)
{
	struct world *world = run->world;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		world->hosts[h].database.is_broken = world->hosts[h].database.is_stalled = false;
		database_thaw(world, h);
		run->in_core[h] = true;
	}
	heal_begin(run);
	world->check.data.is_calm = true;
	world->check.data.loss_max = INT64_MAX;
	/* Commands and verbs that are under way may still change something. */
	return become_whole(run, true, "healing") &&
	       world_run(world, world->now + 8 * world->plan.status_interval + 2 * run->lease) &&
	       become_whole(run, true, "healing") && move(run) && lose_one(run) &&
	       replicas_restore(run, round_time(world));
}
