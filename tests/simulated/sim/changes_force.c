/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An operator who forces the quorum whenever the command allows it, and knows only what the node
 * shows and what was typed before. The others are off until it is open; they return with --join, or
 * by themselves without.
 */
#include "tests/simulated/sim/changes.h"

#include "tests/simulated/sim/chaos.h"

/* Leases for which the operator waits: for the others to fall silent, and for it to open. */
enum { SILENT_LEASES = 6, OPEN_LEASES = 25 };

/* Otherwise another side was forced, and has to be off. */
static bool shows_last_force(const struct world *world, uint8_t h)
{
	return world->hosts[h].member->membership.stored.id.force == world->check.voters.last_force;
}

static uint16_t draw_named(struct run *run, uint8_t h)
{
	const struct host *host = &run->world->hosts[h];
	uint16_t named = (uint16_t)(1u << h);
	for (uint8_t i = 0; i < run->world->plan.member_count; i++) {
		struct peer_view view;
		member_view_peer(host->member, i, clock_show(&host->clock, run->world->now), &view);
		if (view.fresh && !run->world->plan.members[i].is_passive &&
		    rng_chance(&run->rng, 850))
			named |= (uint16_t)(1u << i);
	}
	return named;
}

static void switch_off(struct run *run, uint16_t others)
{
	struct world *world = run->world;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		if ((others >> h & 1) == 0)
			continue;
		story_tell(world, h, "(is kept switched off)");
		host_crash(world, h, true, false);
		world->hosts[h].voters.is_held = true;
	}
}

void changes_force(struct run *run)
{
	struct world *world = run->world;
	const uint8_t h = chaos_host(run);
	if (run->forcing.is_on || world->hosts[h].state != HOST_RUNNING)
		return;
	const uint16_t named = draw_named(run, h);
	const struct force_plan plan = voters_plan_force(world, h, named);
	if (plan.verdict == FORCE_SAFE && !shows_last_force(world, h))
		assumption_count(world, ASSUMPTION_FORCE);
	if (plan.verdict == FORCE_SAFE && shows_last_force(world, h)) {
		story_tell(world, h, "(force-quorum with the hosts 0x%x)", named);
		(void)voters_force(world, h, named, false);
	} else if (plan.verdict <= FORCE_IF_OFF && rng_chance(&run->rng, 400)) {
		switch_off(run, plan.others);
		run->forcing =
		    (struct operator_force){.is_on = true,
		                            .host = h,
		                            .named = named,
		                            .until = world->now + SILENT_LEASES * run->lease};
	}
}

void changes_let_return(struct run *run, bool joins)
{
	struct world *world = run->world;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		struct voters_file *file = &world->hosts[h].voters;
		if (!file->is_held)
			continue;
		file->is_held = false;
		file->joins = file->joins || joins;
		world_plan(world, rng_between(&run->rng, 0, run->lease),
		           &(struct happening){.kind = HAPPEN_BOOT, .host = h});
	}
	run->forcing = (struct operator_force){0};
}

/* On all of its voters. */
static bool is_open(const struct run *run)
{
	for (uint8_t h = 0; h < run->world->plan.member_count; h++) {
		const struct succession *its = &run->world->hosts[h].disk.now.succession;
		if ((run->forcing.named >> h & 1) != 0 &&
		    (its->id.force < run->forcing.force ||
		     (its->is_unsettled && its->id.number == 0)))
			return false;
	}
	return true;
}

static void type(struct run *run)
{
	struct world *world = run->world;
	struct operator_force *forcing = &run->forcing;
	const struct host *host = &world->hosts[forcing->host];
	if (host->state != HOST_RUNNING)
		return;
	const struct force_plan plan = voters_plan_force(world, forcing->host, forcing->named);
	if (plan.verdict > FORCE_IF_OFF || plan.alive != 0)
		return;
	story_tell(world, forcing->host, "(force-quorum with the hosts 0x%x, others are off)",
	           forcing->named);
	forcing->is_typed |= voters_force(world, forcing->host, forcing->named, true);
	forcing->force = host->member->membership.next.id.force;
	forcing->until = world->now + OPEN_LEASES * run->lease;
}

/* Sometimes the others hear nothing of the forced side when they are back. */
static void part(struct run *run)
{
	struct world *world = run->world;
	for (uint8_t a = 0; a < world->plan.member_count; a++)
		for (uint8_t b = 0; b < world->plan.member_count; b++)
			net_cut(&world->net, a, b,
			        ((run->forcing.named >> a ^ run->forcing.named >> b) & 1) != 0);
}

void changes_force_go_on(struct run *run)
{
	const struct operator_force *forcing = &run->forcing;
	const bool is_late = run->world->now >= forcing->until;
	if (!forcing->is_on)
		return;
	if (forcing->is_typed && is_open(run)) {
		if (rng_chance(&run->rng, 500))
			part(run);
		changes_let_return(run, rng_chance(&run->rng, 600));
	} else if (!forcing->is_typed && is_late) {
		changes_let_return(run, false);
	} else if (!forcing->is_typed || is_late) {
		type(run);
	}
}
