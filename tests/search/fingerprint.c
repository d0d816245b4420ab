/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What distinguishes two states. Of a timer only whether it has run out counts, and of numbers that
 * grow without bound only their order. What is left out here makes the search visit less; it cannot
 * make it report a schedule that the code does not take.
 */
#include <assert.h>

#include "proto/state/peers.h"
#include "tests/search/search.h"

enum scale { EPOCHS, GENERATIONS, COMMANDS, BALLOTS, SCALES };
enum { NUMBERS_MAX = 8 * SEARCH_MEMBERS_MAX };

struct fingerprint {
	uint64_t hash;
	unsigned counts[SCALES];
	uint64_t numbers[SCALES][NUMBERS_MAX];
};

static void add_all(struct fingerprint *print, const uint64_t *values, size_t count)
{
	for (size_t i = 0; i < count; i++)
		print->hash = rng_next(&(struct rng){print->hash ^ values[i]});
}

#define ADD(print, ...)                                                                            \
	add_all(print, (const uint64_t[]){__VA_ARGS__},                                            \
	        sizeof(uint64_t[]){__VA_ARGS__} / sizeof(uint64_t))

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
		ADD(print, rank);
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
	ADD(print, its->id.number == 0, its->id.force == 0,
	    its->id.force == world->check.voters.last_force, its->forcing.others_are_off,
	    its->is_unsettled, its->is_contested, its->is_joining, its->change.member, disk->paused,
	    disk->state_id == STATE_ID_UNKNOWN, role->record.wanted, role->vote.holder);
	for (uint8_t p = 0; p < world->plan.member_count; p++) {
		const uint64_t id = world->setup.members[p].id;
		ADD(print, voters_contain(&disk->voters, id),
		    voters_have_other_state(&disk->voters, id, world->hosts[p].disk.now.state_id));
	}
}

static void add_member(struct fingerprint *print, const struct member *m, struct instant now)
{
	const struct role *role = &m->roles[0];
	const struct stance *stance = &m->membership.stance;
	add_ordered(print, EPOCHS, role->voter.top);
	ADD(print, role->claim.state, member_may_act(m, 0, now),
	    voter_is_free(&role->voter, now) ? 0 : role->voter.holder, role->record.wanted,
	    m->abstaining, m->relearning, m->leaving, m->disarm.is_on, m->request_count,
	    m->pair.is_current, m->membership.is_informed, stance->ballot != 0,
	    stance->proposal.member);
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		ADD(print, peer_is_fresh(m, p, now), m->peers[p].fencing.asked);
}

static void add_host(struct fingerprint *print, const struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	ADD(print, host->state, host->powered, host->halt.is_on, host->stubs[0].state,
	    host->disk.has, host->disk.writing, host->voters.votes, host->voters.is_held,
	    host->voters.joins, world->agents[h].fails, world->check.lost[h]);
	for (uint8_t p = 0; p < h; p++)
		ADD(print, world->net.links[h][p][0].cut);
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
	ADD(print, vote->holder, vote->record.wanted);
}

uint64_t fingerprint_of(const struct world *world)
{
	const struct check *check = &world->check;
	struct fingerprint print = {0};
	add_ordered(&print, EPOCHS, check->taken_epoch[0]);
	ADD(&print, check->known[0], check->voters.must_join, check->voters.is_split);
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		add_host(&print, world, h);
	if (world->store.count > 0)
		add_store(&print, &world->store);
	for (enum scale scale = 0; scale < SCALES; scale++)
		add_ranks(&print, scale);
	return print.hash;
}
