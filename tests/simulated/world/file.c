/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What config/reload.c and daemon/worker/retire.c do for a whole configuration.
 */
#include "tests/simulated/world/file.h"

#include <string.h>

#include "tests/simulated/world/world.h"

/* As daemon/enforce/guard_link.c does. */
enum { POLL_EVERY_MS = 20, LOOKS = 250 };

static bool lists(const struct setup_role *role, uint8_t member)
{
	return memchr(role->nodes, member, role->node_count) != NULL;
}

static bool is_kept(const struct host *host, uint64_t id)
{
	const struct kept *kept = &host->layers.kept;
	for (uint8_t i = 0; host->layers.has_kept && i < kept->role_count; i++)
		if (kept->roles[i].role == id)
			return kept->roles[i].claim == CLAIM_HOLDING ||
			       kept->roles[i].claim == CLAIM_RELEASING;
	return false;
}

static void retire(struct setup_role *role, const struct setup_role *was, uint8_t self)
{
	struct setup_role present = *role;
	bool is_known = present.node_count > 0;
	const struct setup_role *others = is_known ? &present : was;
	*role = *was;
	role->node_count = 0;
	for (uint8_t i = 0; i < others->node_count; i++)
		if (others->nodes[i] != self)
			role->nodes[role->node_count++] = others->nodes[i];
	role->nodes[role->node_count++] = self;
	role->fails_back = false;
	role->never_with = present.never_with;
	role->avoid = present.avoid;
	role->with = present.with;
	role->with_replica = present.with_replica;
	role->after = present.after;
	role->retired = true;
	role->forgotten = !is_known;
}

/* A role that the file has dropped stays with its leader, unless that closes a circle. */
static void restore_leader(struct setup *setup, uint8_t r, uint64_t with)
{
	for (uint64_t next = with; next != 0; next = setup->roles[__builtin_ctzll(next)].with)
		if (next == bit_of(r) || setup->roles[__builtin_ctzll(next)].node_count == 0)
			return;
	setup->roles[r].with = with;
}

void file_follow(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	if (!host->has_file)
		return;
	struct setup before = host->setup;
	host->setup = host->file;
	for (uint8_t r = 0; r < before.role_count; r++)
		if (is_kept(host, before.roles[r].id) && !lists(&host->setup.roles[r], h))
			retire(&host->setup.roles[r], &before.roles[r], h);
	for (uint8_t r = 0; r < before.role_count; r++)
		if (host->setup.roles[r].forgotten)
			restore_leader(&host->setup, r, before.roles[r].with);
}

void file_replace(struct world *world, uint8_t h, const struct setup *file)
{
	struct host *host = &world->hosts[h];
	host->file = *file;
	host->has_file = true;
	struct span lease = span_ms(CHANGE_LEASE_MS);
	if (file->timing.lease.ns > lease.ns)
		lease = file->timing.lease;
	if (lease.ns > world->check.grace)
		world->check.grace = lease.ns;
	if (host_is_up(host))
		world_plan(
		    world, 0,
		    &(struct happening){.kind = HAPPEN_CHANGE, .host = h, .life = host->life});
}

static void begin_anew(struct world *world, uint8_t h)
{
	story_tell(world, h, "(reads another file)");
	world->hosts[h].is_changing = true;
	host_crash(world, h, false, false);
	world->hosts[h].is_changing = false;
	world_plan(world, rng_between(&world->rng, 0, world->plan.change_max),
	           &(struct happening){.kind = HAPPEN_BOOT, .host = h});
}

void file_change(struct world *world, uint8_t h, uint64_t looks)
{
	struct host *host = &world->hosts[h];
	bool is_enough = false;
	if (host->state == HOST_RUNNING) {
		member_prolong(host->member, span_ms(CHANGE_LEASE_MS));
		host_step(world, h, &(struct event){.kind = EVENT_DEADLINE});
		is_enough = looks > 0 && member_may_be_replaced(
					     host->member, clock_show(&host->clock, world->now));
	}
	if (host->state == HOST_RUNNING && (is_enough || looks >= LOOKS))
		begin_anew(world, h);
	else if (host_is_up(host))
		world_plan(world, POLL_EVERY_MS * INT64_C(1000000),
		           &(struct happening){.kind = HAPPEN_CHANGE,
		                               .host = h,
		                               .life = host->life,
		                               .as.number = looks + 1});
}
