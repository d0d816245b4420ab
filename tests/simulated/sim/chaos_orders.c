/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What operators type, and what happens to disks, resources and settings.
 */
#include "tests/simulated/sim/chaos.h"

#include <inttypes.h>
#include <stdio.h>

void chaos_request(struct run *run, enum request_kind kind)
{
	struct world *world = run->world;
	uint8_t asked = chaos_host(run);
	bool of_node = kind == REQUEST_PAUSE || kind == REQUEST_RESUME;
	uint8_t role = of_node ? 0 : (uint8_t)rng_below(&run->rng, world->plan.role_count);
	uint8_t target = chaos_host(run);
	if (kind == REQUEST_STOP || kind == REQUEST_START ||
	    (kind == REQUEST_MOVE && rng_chance(&run->rng, 500)))
		target = NO_MEMBER;
	/* Impatience: the same role gets a second command at once. */
	world_request(world, asked, kind, role, target);
	if (kind == REQUEST_STOP && rng_chance(&run->rng, 200))
		world_request(world, chaos_host(run), REQUEST_START, role, NO_MEMBER);
}

void chaos_leave(struct run *run)
{
	struct world *world = run->world;
	uint8_t h = chaos_host(run);
	struct host *host = &world->hosts[h];
	if (!host_is_up(host) || host->leaving)
		return;
	world_plan(world, 0, &(struct happening){.kind = HAPPEN_LEAVE, .host = h});
	for (int64_t i = 1; i < 20; i += 6) /* whenever it is through with it */
		world_plan(world, i * run->lease,
		           &(struct happening){.kind = HAPPEN_BOOT, .host = h});
}

void chaos_disarm(struct run *run)
{
	uint8_t h = chaos_host(run);
	/* Fewer than one: it ends now. */
	int64_t leases = rng_between(&run->rng, -3, 8);
	struct span limit = {leases < 0 ? 0 : leases * run->lease};
	if (run->world->hosts[h].state == HOST_RUNNING)
		world_plan(
		    run->world, 0,
		    &(struct happening){.kind = HAPPEN_DISARM, .host = h, .as.limit = limit});
}

int64_t chaos_disarm_wait(const struct world *world)
{
	int64_t wait = 0;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct host *host = &world->hosts[h];
		struct instant now = clock_show(&host->clock, world->now);
		if (host_is_up(host) && instant_before(now, host->member->disarm.until) &&
		    instant_since(host->member->disarm.until, now).ns > wait)
			wait = instant_since(host->member->disarm.until, now).ns;
	}
	return wait + wait / 50;
}

void chaos_break(struct run *run)
{
	struct world *world = run->world;
	uint8_t role = (uint8_t)rng_below(&run->rng, world->plan.role_count);
	uint8_t h = world_owner(world, role);
	if (h == NO_MEMBER)
		return;
	world->hosts[h].behaviour[role].broken = rng_chance(&run->rng, 300);
	world_plan(world, 0, &(struct happening){.kind = HAPPEN_BREAKS, .host = h, .role = role});
}

void chaos_fitness(struct run *run)
{
	struct world *world = run->world;
	uint8_t role = (uint8_t)rng_below(&run->rng, world->plan.role_count);
	uint8_t h = chaos_host(run);
	struct host *host = &world->hosts[h];
	host->unfit[role] = !host->unfit[role];
	story_tell(world, h, "(%s for %s)", host->unfit[role] ? "unfit" : "fit",
	           story_role(world, role));
	world_plan(
	    world, 0,
	    &(struct happening){
		.kind = HAPPEN_FITNESS, .host = h, .role = role, .as.fit = !host->unfit[role]});
}

void chaos_penalty(struct run *run)
{
	static const uint16_t penalties[] = {0, 0, 10, 10, 20, 300, PENALTY_UNKNOWN};
	const uint8_t role = (uint8_t)rng_below(&run->rng, run->world->plan.role_count);
	const uint8_t h = rng_chance(&run->rng, 500) ? chaos_owner(run) : chaos_host(run);
	host_set_penalty(run->world, h, role,
	                 penalties[rng_below(&run->rng, sizeof penalties / sizeof *penalties)]);
}

void chaos_version(struct run *run)
{
	struct world *world = run->world;
	uint8_t h = chaos_host(run);
	struct host *host = &world->hosts[h];
	(void)snprintf(host->version, sizeof host->version, "0.%u",
	               (unsigned)rng_between(&run->rng, 1, 6));
	story_tell(world, h, "(has version %s)", host->version);
}

/* These faults hit a minority of the voters at a time. The operator in careless.c hits more. */
static bool take_down(struct run *run, uint8_t h)
{
	struct world *world = run->world;
	if (!check_allow_loss(world, h))
		return false;
	if (world->hosts[h].powered)
		host_crash(world, h, true, false);
	world_plan(world, rng_between(&run->rng, 0, 2 * run->lease),
	           &(struct happening){.kind = HAPPEN_BOOT, .host = h});
	return true;
}

void chaos_disk_lost(struct run *run)
{
	uint8_t h = chaos_host(run);
	if (take_down(run, h))
		disk_lose(run->world, h, false);
}

void chaos_disk_damaged(struct run *run)
{
	uint8_t h = chaos_host(run);
	if (take_down(run, h))
		disk_lose(run->world, h, true);
}

void chaos_disk_full(struct run *run)
{
	struct world *world = run->world;
	uint8_t h = chaos_host(run);
	disk_fill(world, h, !world->hosts[h].disk.full);
}

void chaos_disk_copy(struct run *run)
{
	uint8_t h = chaos_host(run);
	if (run->world->hosts[h].disk.has)
		story_tell(run->world, h, "(state file copied)");
	disk_copy(run->world, h);
}

/* Nobody is left who remembers anything later. */
static void put_all_back(struct run *run)
{
	struct world *world = run->world;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		chaos_power(run, h);
		(void)disk_put_back(world, h);
	}
	world->check.is_forgotten = false; /* the planted fault has no excuse */
}

/* The peers notice this restore, so no check is excused. careless.c makes all other restores. */
void chaos_disk_put_back(struct run *run)
{
	struct world *world = run->world;
	uint8_t h = chaos_host(run);
	const struct disk *disk = &world->hosts[h].disk;
	if (run->profile->is_copied_unseen) {
		put_all_back(run);
		return;
	}
	if (!disk->has_copy || !disk->has || disk->now.incarnation < disk->copy.incarnation + 2)
		return;
	/* Not promised either: with a member that was away it could revive an old generation. */
	if (disk->copy.succession.promised != disk->next.succession.promised ||
	    generation_newer(disk->next.succession.id, disk->copy.succession.id))
		return;
	if (take_down(run, h))
		(void)disk_put_back(world, h);
}

static struct timing other_timing(struct run *run)
{
	if (run->fastest != run->slowest)
		return chaos_preset(run);
	const int64_t lease = run->lease * rng_between(&run->rng, 1, 4) / 2;
	const int64_t heartbeat = run->lease / rng_between(&run->rng, 8, 20);
	return (struct timing){{heartbeat}, {lease}, {rng_between(&run->rng, lease / 10, lease)}};
}

void chaos_timing(struct run *run)
{
	struct world *world = run->world;
	uint8_t h = rng_chance(&run->rng, 600) ? chaos_owner(run) : chaos_host(run);
	const struct timing timing = other_timing(run);
	const int64_t lease = timing.lease.ns;
	story_tell(world, h, "(reload: lease %" PRId64 " ms, release %" PRId64 " ms)",
	           timing.lease.ns / 1000000, timing.release.ns / 1000000);
	if (lease > world->check.grace)
		world->check.grace = lease;
	host_set_timing(world, h, timing);
}

void chaos_drift(struct run *run)
{
	enum { PPM_BOUND = DRIFT_PER_MILLE * 1000 };
	struct world *world = run->world;
	const int64_t ppm = rng_between(&run->rng, -PPM_BOUND, PPM_BOUND);
	host_drift(world, chaos_host(run), ppm);
}

/* A third of the time the clock goes as its oscillator. */
void chaos_slew(struct run *run)
{
	struct world *world = run->world;
	uint8_t h = chaos_host(run);
	bool ends = rng_chance(&run->rng, 333);
	int64_t ppm =
	    ends ? 0 : rng_between(&run->rng, -world->plan.slew_max, world->plan.slew_max);
	story_tell(world, h, "(its clock is slewed by %" PRId64 " ppm)", ppm);
	host_slew(world, h, ppm);
}
