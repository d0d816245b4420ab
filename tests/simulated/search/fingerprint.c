/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What distinguishes two states. Of a timer only whether it has run out counts, and of numbers that
 * grow without bound only their order. What is left out here makes the search visit less; it cannot
 * make it report a schedule that the code does not take.
 */
#include <assert.h>

#include "proto/state/peers.h"
#include "tests/simulated/search/search.h"

enum scale { EPOCHS, GENERATIONS, COMMANDS, BALLOTS, SCALES };
enum { NUMBERS_MAX = 8 * SEARCH_MEMBERS_MAX };

struct fingerprint {
	uint64_t hash;
	unsigned counts[SCALES];
	uint64_t numbers[SCALES][NUMBERS_MAX];
};

static void add(struct fingerprint *print, uint64_t value)
{
	print->hash = rng_next(&(struct rng){print->hash ^ value});
}

static void add_ordered(struct fingerprint *print, enum scale scale, uint64_t number)
{
	assert(print->counts[scale] < NUMBERS_MAX);
	print->numbers[scale][print->counts[scale]++] = number;
}

static void add_ranks(struct fingerprint *print, enum scale scale)
{
	for (unsigned i = 0; i < print->counts[scale]; i++) {
		uint64_t rank = 0;
		for (unsigned k = 0; k < print->counts[scale]; k++)
			rank += print->numbers[scale][k] < print->numbers[scale][i];
		add(print, rank);
	}
}

static void add_disk(struct fingerprint *print, const struct world *world,
                     const struct durable *disk)
{
	const struct succession *its = &disk->succession;
	const struct durable_role *role = &disk->roles[0];
	add_ordered(print, GENERATIONS, generation_epoch(its->id));
	add_ordered(print, BALLOTS, its->promised);
	add_ordered(print, BALLOTS, its->accepted);
	add_ordered(print, COMMANDS, role->record.counter);
	add(print, its->id.number == 0);
	add(print, its->id.force == 0);
	add(print, its->id.force == world->check.voters.last_force);
	add(print, its->forcing.others_are_off);
	add(print, its->is_unsettled);
	add(print, its->is_contested);
	add(print, its->cluster_id);
	add(print, its->change.member);
	add(print, disk->paused);
	add(print, disk->state_id == STATE_ID_UNKNOWN);
	add(print, role->record.wanted);
	add(print, role->vote.holder);
	for (uint8_t p = 0; p < world->plan.member_count; p++) {
		const uint64_t id = world->setup.members[p].id;
		add(print, voters_contain(&disk->voters, id));
		add(print,
		    voters_have_other_state(&disk->voters, id, world->hosts[p].disk.now.state_id));
	}
}

static void add_member(struct fingerprint *print, const struct member *m, struct instant now)
{
	const struct role *role = &m->roles[0];
	const struct stance *stance = &m->membership.stance;
	add_ordered(print, EPOCHS, role->voter.top);
	add(print, role->claim.state);
	add(print, member_may_act(m, 0, now));
	add(print, voter_is_free(&role->voter, now) ? 0 : role->voter.holder);
	add(print, role->record.wanted);
	add(print, m->abstaining);
	add(print, m->relearning);
	add(print, m->leaving);
	add(print, m->disarm.is_on);
	add(print, m->request_count);
	add(print, m->pair.is_current);
	add(print, m->membership.is_informed);
	add(print, stance->ballot != 0);
	add(print, stance->proposal.member);
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		add(print, peer_is_fresh(m, p, now));
		add(print, m->peers[p].fencing.asked);
	}
}

static void add_host(struct fingerprint *print, const struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	add(print, host->state);
	add(print, host->powered);
	add(print, host->halt.is_on);
	add(print, host->presence[0].state);
	add(print, host->disk.has);
	add(print, host->disk.writing);
	add(print, host->voters.votes);
	add(print, host->voters.is_held);
	add(print, host->voters.joins);
	add(print, world->agents[h].fails);
	add(print, world->check.lost[h]);
	for (uint8_t p = 0; p < h; p++)
		add(print, world->net.links[h][p][0].cut);
	if (host->disk.has && !world->plan.members[h].is_passive)
		add_disk(print, world, &host->disk.now);
	if (host_is_up(host))
		add_member(print, host->member, clock_show(&host->clock, world->now));
}

static void add_store(struct fingerprint *print, const struct store *store)
{
	const struct witness_vote *vote =
	    &store->history[(store->count - 1) % STORE_HISTORY].votes[0];
	add_ordered(print, COMMANDS, vote->record.counter);
	add(print, vote->holder);
	add(print, vote->record.wanted);
}

uint64_t fingerprint_of(const struct world *world)
{
	const struct check *check = &world->check;
	struct fingerprint print = {0};
	add_ordered(&print, EPOCHS, check->taken_epoch[0]);
	add(&print, check->known[0]);
	add(&print, check->voters.must_join);
	add(&print, check->voters.is_split);
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		add_host(&print, world, h);
	if (world->store.count > 0)
		add_store(&print, &world->store);
	for (enum scale scale = 0; scale < SCALES; scale++)
		add_ranks(&print, scale);
	return print.hash;
}
