/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The voters are changed as the manual says: every member is stopped, gets the new file and stores
 * its voters, and is started again.
 */
#include "proto/base/quorum.h"
#include "tests/sim/chaos.h"

void chaos_voters_begin(struct run *run)
{
	struct world *world = run->world;
	story_tell(world, NO_MEMBER, "(all are stopped to change the voters)");
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (host_is_up(&world->hosts[h]) && !world->hosts[h].leaving)
			world_plan(world, 0, &(struct happening){.kind = HAPPEN_LEAVE, .host = h});
	run->changes_voters = true;
}

static bool has_stopped(const struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (host->stubs[r].state != STUB_DOWN)
			return false;
	return host->state == HOST_OFF && host->layers.guard == GUARD_NONE &&
	       !host->layers.has_kept;
}

static struct record stored(const struct disk *disk, uint64_t role)
{
	for (uint8_t i = 0; disk->has && i < disk->now.role_count; i++)
		if (disk->now.roles[i].role == role)
			return disk->now.roles[i].record;
	return (struct record){0};
}

/* Its disk is not behind: it has the last command for each role, and covers its last epoch. */
static bool is_current(const struct world *world, uint8_t h)
{
	const struct disk *disk = &world->hosts[h].disk;
	for (uint8_t r = 0; r < world->plan.role_count; r++) {
		const uint64_t id = world->setup.roles[r].id;
		const struct record own = stored(disk, id);
		if (disk->now.reserved_epoch < world->check.taken_epoch[r])
			return false;
		for (uint8_t other = 0; other < world->plan.member_count; other++) {
			const struct record its = stored(&world->hosts[other].disk, id);
			if (record_newer(&its, &own))
				return false;
		}
	}
	return disk->has;
}

/* Draws a voter set that contains a node; it need not overlap the old set. Most of its members must
 * be up to date, or stored state could be lost. Returns a bit per host, or 0 if there is none. */
static unsigned draw_voters(struct run *run)
{
	enum { TRIES = 8 };
	const struct world *world = run->world;
	for (unsigned i = 0; i < TRIES; i++) {
		unsigned set = 0;
		uint8_t count = 0, current = 0;
		bool has_node = false;
		for (uint8_t h = 0; h < world->plan.member_count; h++) {
			if (world->plan.members[h].is_node && !rng_chance(&run->rng, 700))
				continue;
			set |= 1u << h;
			count++;
			has_node |= world->plan.members[h].is_node;
			current = (uint8_t)(current + is_current(world, h));
		}
		if (has_node && current >= quorum_of(count))
			return set;
	}
	return 0;
}

static void set_voters(struct world *world, unsigned set)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const bool votes = (set >> h & 1) != 0;
		story_tell(world, h,
		           votes ? "(has a vote from now on)" : "(has no vote from now on)");
		world->plan.members[h].votes = world->setup.members[h].votes = votes;
		for (uint8_t reader = 0; reader < world->plan.member_count; reader++)
			world->hosts[reader].setup.members[h].votes = votes;
	}
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		disk_set_voters(world, h);
}

void chaos_voters_end(struct run *run)
{
	struct world *world = run->world;
	run->changes_voters = false;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		if (!has_stopped(world, h)) {
			story_tell(world, h, "(power off)");
			host_crash(world, h, true, false);
		}
		world_plan(world, rng_between(&run->rng, 0, 2 * run->lease),
		           &(struct happening){.kind = HAPPEN_BOOT, .host = h});
	}
	const unsigned set = draw_voters(run);
	if (set != 0)
		set_voters(world, set);
}
