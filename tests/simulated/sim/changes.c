/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Careless operators edit the voters in the files, host by host, and upgrade their programs; and
 * faults are aimed at those that are choosing a successor.
 */
#include "tests/simulated/sim/changes.h"

#include "proto/state/peers.h"
#include "tests/simulated/sim/chaos.h"
#include "tests/simulated/sim/replicas.h"
#include "tests/simulated/sim/takeover.h"

/* Of the longest promise: for one change, and for what follows a ballot that fails. */
enum { CHANGE_PROMISES = 4, RETRY_PROMISES = 20 };

void changes_draw(struct run *run, struct plan *plan)
{
	if (run->changes == NULL)
		return;
	plan->min_voters = rng_chance(&run->rng, 750) ? 2 : 3;
	if (rng_chance(&run->rng, 500))
		plan->drop_voter_after =
		    (struct span){rng_between(&run->rng, run->lease, 4 * run->lease)};
	/* A change takes some promises of calm. */
	if (run->gap < run->lease && rng_chance(&run->rng, 700))
		run->gap *= 4;
}

/* With a node, and with a majority among those that have a process. */
static uint16_t draw_votes(struct run *run)
{
	const struct plan *plan = &run->world->plan;
	for (;;) {
		uint16_t votes = 0;
		unsigned count = 0, passive = 0;
		bool has_node = false;
		for (uint8_t h = 0; h < plan->member_count; h++) {
			if (!rng_chance(&run->rng, 650))
				continue;
			votes |= (uint16_t)(1u << h);
			count++;
			passive += plan->members[h].is_passive;
			has_node |= plan->members[h].is_node;
		}
		if (has_node && count > 2 * passive)
			return votes;
	}
}

static void reload(struct run *run, uint8_t h)
{
	const int64_t release = run->world->hosts[h].setup.timing.release.ns;
	if (run->world->hosts[h].state == HOST_RUNNING)
		voters_reload(run->world, h, rng_between(&run->rng, 0, release / 20));
}

static void edit(struct run *run)
{
	struct world *world = run->world;
	const uint16_t votes = draw_votes(run);
	const unsigned care = rng_chance(&run->rng, 800) ? 1000 : 700;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		if (world->plan.members[h].is_passive || !rng_chance(&run->rng, care))
			continue;
		story_tell(world, h, "(its file gives the vote to the hosts 0x%x)", votes);
		world->hosts[h].voters.votes = votes;
		reload(run, h);
	}
}

static uint8_t find_deciding(struct run *run)
{
	const struct world *world = run->world;
	const uint8_t first = chaos_host(run);
	for (uint8_t i = 0; i < world->plan.member_count; i++) {
		const uint8_t h = (uint8_t)((first + i) % world->plan.member_count);
		const struct host *host = &world->hosts[h];
		if (host->state == HOST_RUNNING && host->member->membership.next.promised != 0)
			return h;
	}
	return NO_MEMBER;
}

static bool is_about_to_decide(const struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct host *host = &world->hosts[h];
		if (host->state == HOST_RUNNING && host->member->membership.stance.ballot != 0)
			return true;
	}
	return false;
}

/* Looks often, so as to be there when a ballot is. */
int64_t changes_gap(struct run *run, int64_t gap)
{
	const int64_t look = run->lease / 40;
	if (run->fault_at <= run->world->now)
		run->fault_at = run->world->now + gap;
	const int64_t left = run->fault_at - run->world->now;
	return left < look ? left : look;
}

static void hit_a_ballot(struct run *run)
{
	struct world *world = run->world;
	const uint8_t h = find_deciding(run);
	if (h == NO_MEMBER || !is_about_to_decide(world) || world->now < run->spared_until)
		return;
	run->spared_until = world->now + rng_between(&run->rng, 0, run->lease);
	const uint64_t how = rng_below(&run->rng, 12);
	if (how < 2)
		chaos_isolate(run, h);
	if (how == 2)
		chaos_power(run, h);
	if (how == 3)
		edit(run);
	if (how == 4 && run->profile->faults[FAULT_DISK_LOST] > 0 && check_allow_loss(world, h)) {
		chaos_power(run, h);
		disk_lose(world, h, false);
	}
}

bool changes_fault(struct run *run)
{
	struct world *world = run->world;
	changes_force_go_on(run);
	if (world->now < run->fault_at) {
		hit_a_ballot(run);
		return true;
	}
	if (rng_chance(&run->rng, run->changes->force_permille))
		changes_force(run);
	if (!rng_chance(&run->rng, run->changes->edit_permille))
		return false;
	edit(run);
	return true;
}

/* --- healing */

static bool has_arrived(const struct world *world, uint8_t h, uint64_t digest)
{
	const struct host *host = &world->hosts[h];
	struct membership_view view;
	if (host->state != HOST_RUNNING || host->member->voters_id != digest ||
	    host->member->relearning || host->member->membership.speaks)
		return false;
	member_view_membership(host->member, clock_show(&host->clock, world->now), &view);
	return view.hindrance == HINDRANCE_NONE;
}

static bool all_have_arrived(const struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (!world->plan.members[h].is_passive &&
		    (world->hosts[0].state != HOST_RUNNING ||
		     !has_arrived(world, h, world->hosts[0].member->voters_id)))
			return false;
	return true;
}

/* Then the record of a passive witness is not rebuilt at once, and a role waits a second time. */
static bool files_differ(const struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (!world->plan.members[h].is_passive &&
		    world->hosts[h].setup.config_digest != world->hosts[0].setup.config_digest)
			return true;
	return false;
}

/* A member that lost its disk waits so long for a passive witness that has no vote for some role
 * (passive.c), and no change begins before. */
static int64_t wait_for_store(const struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (world->plan.members[h].is_passive && world->check.has_lost)
			return (files_differ(world) ? 2 : 1) * span_ms(WITNESS_PROMISE_MS).ns;
	return 0;
}

static bool arrive(struct run *run)
{
	struct world *world = run->world;
	const int64_t since = world->now;
	const int64_t promises = RETRY_PROMISES + CHANGE_PROMISES * world->plan.member_count;
	const int64_t beside = 8 * world->plan.write_max + world->plan.drop_voter_after.ns +
	                       4 * heal_longest_heartbeat(world);
	int64_t promise = 0;
	while (world_run(world, world->now + run->lease / 2)) {
		if (world_longest_promise(world).ns > promise)
			promise = world_longest_promise(world).ns;
		if (all_have_arrived(world))
			return true;
		if (world->now - since > promises * (promise + beside) + wait_for_store(world))
			break;
	}
	return false;
}

/* A passive witness without votes and a member without its state are a majority of three voters.
 * That matters until the last change is handed over, which may have added a fourth. */
static bool has_lost_witness_too(const struct member *m, struct instant now)
{
	const uint8_t w = setup_passive(m->setup);
	struct peer_view witness;
	if (w == NO_MEMBER || m->voters.count > 4 || !m->membership.stored.is_unsettled)
		return false;
	member_view_peer(m, w, now, &witness);
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (witness.abstaining && peer_has_lost_vote(m, p))
			return true;
	return false;
}

/* What `status` advises there and where most voters have lost their state, and nowhere else. */
static bool rescue(struct run *run)
{
	struct world *world = run->world;
	uint16_t all = 0;
	uint8_t maker = NO_MEMBER;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct host *host = &world->hosts[h];
		struct membership_view view;
		if (host->state != HOST_RUNNING)
			continue;
		all |= member_bit(h);
		member_view_membership(host->member, clock_show(&host->clock, world->now), &view);
		const bool is_advised = view.hindrance == HINDRANCE_FORGOTTEN ||
		                        view.has_foreign_store ||
		                        has_lost_witness_too(host->member, host->member->now);
		if (is_advised && world->plan.members[h].is_node && host->setup.members[h].votes)
			maker = h;
	}
	/* A first voter that reboots before it has joined is like one that lost its state. */
	const bool has_lost = world->check.has_lost || !world->plan.formed;
	return maker != NO_MEMBER && has_lost && run->rescues++ == 0 &&
	       voters_force(world, maker, all,
	                    voters_plan_force(world, maker, all).may_share_store);
}

static void roll_out(struct run *run, uint16_t votes)
{
	struct world *world = run->world;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		struct voters_file *file = &world->hosts[h].voters;
		world->plan.members[h].votes = world->setup.members[h].votes =
		    (votes >> h & 1) != 0;
		file->votes = votes;
		host_thaw(world, h);
		reload(run, h);
	}
}

static uint16_t planned_votes(const struct plan *plan)
{
	uint16_t votes = 0;
	for (uint8_t h = 0; h < plan->member_count; h++)
		if (plan->members[h].votes)
			votes |= member_bit(h);
	return votes;
}

bool changes_heal(struct run *run)
{
	struct world *world = run->world;
	const uint16_t votes = world->plan.is_pair || run->changes == NULL
	                           ? planned_votes(&world->plan)
	                           : draw_votes(run);
	story_tell(world, NO_MEMBER, "(all heal, and give the vote to the hosts 0x%x)", votes);
	changes_let_return(run, run->forcing.is_typed);
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		run->in_core[h] = true;
	heal_begin(run);
	roll_out(run, votes);
	if (world->plan.is_pair && !pair_let_agents_end(run))
		return false;
	while (!arrive(run) && !world->check.violated)
		if (!voters_drop_other_clusters(world) && !rescue(run))
			check_violation(world,
			                "the voters are not those of the file after healing");
	if (world->check.violated)
		return false;
	if (run->has_copies)
		return replicas_heal(run);
	if (world->plan.is_pair)
		return heal_core(run) && pair_lose_one(run);
	/* That cuts a minority off for good, and counts on the voters of the file. */
	return world->plan.drop_voter_after.ns == 0 ? run_heal(run) : heal_core(run);
}
