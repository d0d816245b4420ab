/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The careless operator acts on any set of hosts, at any time, in every profile. The operator works
 * in half of the runs: once most states are gone, epochs and commands are no longer checked, and
 * the other half keeps those checks sharp.
 */
#include "tests/simulated/sim/careless.h"

#include "proto/state/voter_set.h"
#include "tests/simulated/sim/chaos.h"

enum { ACT_PERMILLE = 50, BACKUP_PERMILLE = 100 };

void careless_begin(struct run *run)
{
	run->operator_rng = (struct rng){~run->world->plan.seed};
	run->is_careless = rng_chance(&run->operator_rng, 500);
}

/* Returns one host, about half of the hosts, or all of them. */
static uint16_t draw_hosts(struct run *run)
{
	static const unsigned permilles[] = {0, 300, 600, 1000};
	const struct plan *plan = &run->world->plan;
	const unsigned permille = permilles[rng_below(&run->rng, 4)];
	const uint8_t first = chaos_host(run);
	uint16_t hosts = 0;
	for (uint8_t h = 0; h < plan->member_count; h++)
		if (!plan->members[h].is_passive && (h == first || rng_chance(&run->rng, permille)))
			hosts |= member_bit(h);
	return hosts;
}

static void reboot(struct run *run, uint8_t h)
{
	host_crash(run->world, h, true, false);
	world_plan(run->world, rng_between(&run->rng, 0, 2 * run->lease),
	           &(struct happening){.kind = HAPPEN_BOOT, .host = h});
}

static void reinstall(struct run *run, uint8_t h)
{
	reboot(run, h);
	disk_lose(run->world, h, false);
	if (run->has_copies && rng_chance(&run->rng, 500))
		database_empty(run->world, h);
}

static void restart_with_join(struct run *run, uint8_t h)
{
	story_tell(run->world, h, "(is restarted with --join)");
	run->world->hosts[h].voters.joins = true;
	if (rng_chance(&run->rng, 500))
		reboot(run, h);
	else
		chaos_kill(run, h);
}

/* Whether the lease would be unsafe if the backup were believed: it has earlier voters or a shorter
 * promise, or lacks a vote that does not expire. */
static bool revives_votes(const struct world *world, const struct disk *disk)
{
	const struct succession *then = &disk->copy.succession, *now = &disk->now.succession;
	bool fences = false;
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		fences |= world->plan.roles[r].fences;
	return fences || !disk->has || disk->copy.state_id != disk->now.state_id ||
	       disk->copy.longest_promise.ns < disk->now.longest_promise.ns ||
	       then->promised != now->promised || then->accepted != now->accepted ||
	       generation_digest(then, &disk->copy.voters) !=
	           generation_digest(now, &disk->now.voters);
}

void careless_restore(struct world *world, uint8_t h, bool is_noticed)
{
	if (!world->hosts[h].disk.has_copy)
		return;
	if (!is_noticed && revives_votes(world, &world->hosts[h].disk)) {
		assumption_count(world, ASSUMPTION_RESTORE_NOTICED);
		is_noticed = true;
	}
	(void)disk_put_back(world, h);
	if (is_noticed)
		disk_distrust(world, h);
	else
		check_restored_unnoticed(world, h);
}

static void restore(struct run *run, uint8_t h)
{
	reboot(run, h);
	careless_restore(run->world, h, rng_chance(&run->rng, 600));
	if (run->world->hosts[h].database.backup_id != 0 && rng_chance(&run->rng, 500))
		database_restore(run->world, h);
}

/* A playbook installs hosts that are a majority of their new file, and reloads the old hosts last.
 * Until the links heal, old and new hosts lack each other's keys. */
static void start_new_hosts_first(struct run *run, uint16_t hosts)
{
	struct world *world = run->world;
	const uint8_t owner = chaos_owner(run);
	hosts &= (uint16_t)~member_bit(owner);
	story_tell(world, NO_MEMBER, "(the new hosts 0x%x start before the old ones reload)",
	           hosts);
	run->undisturbed_until = world->now + rng_between(&run->rng, 0, 10 * run->lease);
	net_heal(&world->net);
	for (uint8_t a = 0; a < world->plan.member_count; a++) {
		for (uint8_t b = 0; b < world->plan.member_count; b++)
			net_cut(&world->net, a, b, set_has(hosts, a) != set_has(hosts, b));
		if (!set_has(hosts, a))
			continue;
		reinstall(run, a);
		if (world->plan.members[owner].is_node)
			world->hosts[a].voters.votes = hosts | member_bit(owner);
	}
}

/* Forces the quorum where `status` advises that and every host is there. The rest of the run would
 * otherwise have no owner. */
static void accept_lost_states(struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	struct membership_view view;
	uint16_t all = 0;
	if (host->state != HOST_RUNNING)
		return;
	for (uint8_t i = 0; i < world->plan.member_count; i++)
		all |= world->plan.members[i].is_passive ? 0 : member_bit(i);
	member_view_membership(host->member, clock_show(&host->clock, world->now), &view);
	if (view.hindrance == HINDRANCE_FORGOTTEN && !membership_is_storing(host->member))
		(void)voters_force(world, h, all, false);
}

bool careless_fault(struct run *run)
{
	static void (*const acts[])(struct run *, uint8_t) = {reinstall, restore, restore,
	                                                      restart_with_join};
	enum { ACTS = sizeof acts / sizeof *acts };
	struct world *world = run->world;
	if (!run->is_careless)
		return false;
	if (world->now < run->undisturbed_until)
		return true;
	if (world->check.is_forgotten)
		accept_lost_states(world, world->plan.roles[0].nodes[0]);
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (rng_chance(&run->operator_rng, BACKUP_PERMILLE))
			disk_copy(world, h);
	if (!rng_chance(&run->operator_rng, ACT_PERMILLE))
		return false;
	run->careless_acts++;
	world->check.voters.may_change = true;
	const uint16_t hosts = draw_hosts(run);
	const uint64_t act = rng_below(&run->rng, ACTS + 1);
	if (act == ACTS)
		start_new_hosts_first(run, hosts);
	for (uint8_t h = 0; h < world->plan.member_count && act < ACTS; h++)
		if (set_has(hosts, h))
			acts[act](run, h);
	return true;
}
