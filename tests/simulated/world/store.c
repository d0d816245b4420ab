/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The ring of what was written, and requests on their way.
 */
#include "tests/simulated/world/store.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "tests/simulated/world/world.h"

void store_open(struct store *store)
{
	store->history = calloc(STORE_HISTORY, sizeof *store->history);
	store->requests = calloc(STORE_REQUESTS, sizeof *store->requests);
	assert(store->history != NULL && store->requests != NULL);
}

void store_close(struct store *store)
{
	free(store->history);
	free(store->requests);
}

static struct witness_votes *written(const struct store *store, uint64_t number)
{
	return &store->history[number % STORE_HISTORY];
}

static const struct witness_votes *newest(const struct store *store)
{
	static const struct witness_votes nothing;
	return store->count == 0 ? &nothing : written(store, store->count - 1);
}

void store_reset(struct world *world)
{
	struct store *store = &world->store;
	struct witness_votes *votes = written(store, 0);
	const uint8_t w = setup_passive(&world->setup);
	store->count = store->decided = 0;
	store->refuses = 0;
	store->delay = world->plan.store_delay;
	store->stale_permille = world->plan.store_stale_permille;
	if (w == NO_MEMBER || !world->plan.formed)
		return;
	memset(votes, 0, sizeof *votes);
	votes->mark = (struct witness_mark){.version = 1, .writer = world->setup.members[0].id};
	/* Some roles may be newer than the witness. */
	uint8_t known = world->setup.role_count;
	if (world->plan.store_stale_permille > 0)
		known = (uint8_t)rng_below(&world->rng, known + 1u);
	for (uint8_t r = 0; r < known; r++)
		votes->votes[votes->count++].role = world->setup.roles[r].id;
	store->count = 1;
}

/* --- on the way */

static bool passes(struct world *world, uint8_t from, uint8_t to)
{
	const struct net_link *link = &world->net.links[from][to][0];
	unsigned loss = world->net.plan.loss_permille + link->loss_permille;
	return !link->cut && !link->severed && !(loss > 0 && rng_chance(&world->rng, loss));
}

static void travel(struct world *world, const struct happening *item)
{
	int64_t after = world->store.delay / 2 + rng_tail(&world->rng, world->store.delay / 2 + 1);
	world_plan(world, after, item);
}

void store_ask(struct world *world, uint8_t h)
{
	struct store *store = &world->store;
	const uint8_t w = setup_passive(&world->setup);
	struct store_request *slot = &store->requests[++store->serial % STORE_REQUESTS];
	slot->serial = store->serial;
	member_witness_request(world->hosts[h].member, &slot->request);
	if (passes(world, h, w))
		travel(world, &(struct happening){.kind = HAPPEN_STORE,
		                                  .host = w,
		                                  .role = h,
		                                  .life = world->hosts[h].life,
		                                  .serial = slot->serial});
}

static void replace(struct store *store, const struct witness_votes *votes)
{
	*written(store, store->count++) = *votes;
	for (uint8_t i = 0; i < votes->count; i++)
		store->decided += votes->votes[i].holder != 0;
}

void store_land(struct world *world, const struct happening *item)
{
	struct store *store = &world->store;
	struct store_request *slot = &store->requests[item->serial % STORE_REQUESTS];
	const struct witness_votes *found = newest(store);
	if (slot->serial != item->serial)
		return; /* so late that the ring went round: lost */
	const bool is_refused = slot->request.writes && (store->refuses >> item->role & 1) != 0;
	if (slot->request.writes && !is_refused &&
	    witness_mark_equal(&found->mark, &slot->request.follows))
		replace(store, &slot->request.votes);
	else if (!slot->request.writes && store->count > 4 &&
	         rng_chance(&world->rng, store->stale_permille))
		found = written(store, store->count - 1 - rng_below(&world->rng, 4));
	if (slot->request.writes)
		found = newest(store);
	slot->request.votes = *found;
	slot->answer = found->mark.version == 0 ? WITNESS_NONE : WITNESS_VOTES;
	if (is_refused)
		slot->answer = WITNESS_SILENT;
	if (passes(world, item->host, item->role))
		travel(world, &(struct happening){.kind = HAPPEN_STORED,
		                                  .host = item->role,
		                                  .life = item->life,
		                                  .serial = item->serial});
}

void store_answer(struct world *world, uint8_t h, const struct happening *item)
{
	const struct store_request *slot = &world->store.requests[item->serial % STORE_REQUESTS];
	if (slot->serial != item->serial)
		return;
	host_step(world, h,
	          &(struct event){.kind = EVENT_WITNESS,
	                          .as.witness = {.id = slot->request.id,
	                                         .answer = slot->answer,
	                                         .votes = &slot->request.votes}});
}

/* --- what befalls it */

/* Somebody whose disk was lost, and has not read the store since, knows none. */
static uint64_t known_to_all(const struct world *world)
{
	uint64_t least = UINT64_MAX;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct disk *disk = &world->hosts[h].disk;
		uint64_t known = disk->has ? disk->now.witness_version : 0;
		if (!world->plan.members[h].is_passive && known < least)
			least = known;
	}
	return least;
}

bool store_put_back(struct world *world)
{
	struct store *store = &world->store;
	const uint8_t w = setup_passive(&world->setup);
	const uint64_t known = known_to_all(world);
	if (w != NO_MEMBER && known == 0)
		assumption_count(world, ASSUMPTION_RESTORE_NOTICED);
	if (w == NO_MEMBER || known == 0 || !check_allow_loss(world, w))
		return false;
	uint64_t kept = store->count < STORE_HISTORY ? store->count : STORE_HISTORY;
	const struct witness_votes *old = NULL;
	for (uint64_t back = 2; back <= kept && old == NULL; back++)
		if (written(store, store->count - back)->mark.version < known)
			old = written(store, store->count - back);
	check_disk_lost(world, w);
	if (old == NULL || rng_chance(&world->rng, 300)) {
		story_tell(world, w, "(loses everything)");
		store->count = 0;
		return true;
	}
	story_tell(world, w, "(an old copy is put back)");
	struct witness_votes copy = *old;
	*written(store, 0) = copy;
	store->count = 1;
	return true;
}

bool store_is_whole(const struct world *world)
{
	const struct witness_votes *votes = newest(&world->store);
	uint64_t roles = 0;
	/* All states were lost, so for the new cluster these votes are lost too. */
	if (votes->voters != 0 && votes->cluster_id != voters_newest(world)->succession.cluster_id)
		return false;
	for (uint8_t i = 0; i < votes->count; i++) {
		uint8_t r = setup_role_of(&world->setup, votes->votes[i].role);
		if (r < world->setup.role_count)
			roles |= UINT64_C(1) << r;
	}
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct host *host = &world->hosts[h];
		uint64_t known = host_is_up(host) ? host->member->passive.highest
		                                  : host->disk.now.witness_version;
		if (known > votes->mark.version)
			return false;
	}
	/* Only a store that has lost its votes may lack those of a role, until it is rebuilt. */
	if (votes->mark.version != 0 && votes->mark.version < WITNESS_VERSION_LEAP)
		return true;
	return votes->is_rebuilt || roles == (UINT64_C(1) << world->setup.role_count) - 1;
}
