/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Copies the parts of a world that are in use, and later puts each back at its address. Only the
 * agenda and the table of pages may have moved by then.
 */
#include "tests/simulated/world/checkpoint.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { REGIONS_MAX = 2048, BYTES_MAX = 64 << 20 };

struct checkpoint {
	size_t count, used;
	struct {
		void *address;
		size_t size;
	} regions[REGIONS_MAX];
	unsigned char bytes[BYTES_MAX]; /* of the regions, then of the agenda */
};

struct checkpoint *checkpoint_open(void)
{
	struct checkpoint *checkpoint = calloc(1, sizeof *checkpoint);
	assert(checkpoint != NULL);
	return checkpoint;
}

void checkpoint_close(struct checkpoint *checkpoint)
{
	free(checkpoint);
}

static void append(struct checkpoint *checkpoint, const void *from, size_t size)
{
	assert(size <= BYTES_MAX - checkpoint->used);
	memcpy(checkpoint->bytes + checkpoint->used, from, size);
	checkpoint->used += size;
}

static void save(struct checkpoint *checkpoint, void *from, const void *end)
{
	const size_t size = (size_t)((const char *)end - (char *)from);
	assert(checkpoint->count < REGIONS_MAX);
	checkpoint->regions[checkpoint->count].address = from;
	checkpoint->regions[checkpoint->count++].size = size;
	append(checkpoint, from, size);
}

static void save_engine(struct checkpoint *checkpoint, struct engine *engine)
{
	const struct instances *table = &engine->table;
	save(checkpoint, engine, engine->news + engine->news_count);
	save(checkpoint, engine->lists, engine->lists + table->role_count);
	save(checkpoint, engine->of_role, engine->of_role + table->role_count);
	save(checkpoint, engine->roles, engine->roles + table->role_count + 1);
	save(checkpoint, engine->of_instance, engine->of_instance + table->count);
	save(checkpoint, engine->instances, engine->instances + table->count);
}

static void save_host(struct checkpoint *checkpoint, struct host *host, uint8_t member_count)
{
	save_engine(checkpoint, host->engine);
	if (!host_is_up(host))
		return;
	save(checkpoint, host->member, &host->member->peers[member_count]);
	save(checkpoint, &host->member->peers[MEMBERS_MAX], host->member + 1);
	save(checkpoint, host->inbox, host->inbox + host->inbox_count);
	save(checkpoint, host->parked, host->parked + host->has_parked);
}

static void save_store(struct checkpoint *checkpoint, struct world *world)
{
	struct witness_votes *newest =
	    &world->store.history[(world->store.count - 1) % STORE_HISTORY];
	save(checkpoint, newest, newest + 1);
	for (size_t i = 0; i < world->agenda.count; i++) {
		const struct happening *item = &world->agenda.items[i];
		struct store_request *request =
		    &world->store.requests[item->serial % STORE_REQUESTS];
		if (item->kind == HAPPEN_STORE || item->kind == HAPPEN_STORED)
			save(checkpoint, request, request + 1);
	}
}

void checkpoint_take(struct checkpoint *checkpoint, struct world *world)
{
	checkpoint->count = checkpoint->used = 0;
	save(checkpoint, world, &world->hosts[world->plan.member_count]);
	save(checkpoint, &world->hosts[MEMBERS_MAX], &world->effects);
	for (uint8_t h = 0; h < world->plan.member_count; h++)
		save_host(checkpoint, &world->hosts[h], world->plan.member_count);
	for (uint32_t i = 0; i < world->net.page_count; i++)
		if (world->net.pages[i]->references > 0)
			save(checkpoint, world->net.pages[i], world->net.pages[i] + 1);
	save_store(checkpoint, world);
	append(checkpoint, world->agenda.items, world->agenda.count * sizeof *world->agenda.items);
}

static void restore_pool(struct net *net, const struct net *grown)
{
	net->pages = grown->pages;
	net->page_count = grown->page_count;
	net->page_size = grown->page_size;
	net->first_free = NET_NO_PAGE;
	for (uint32_t i = net->page_count; i-- > 0;)
		if (net->pages[i]->references == 0) {
			net->pages[i]->next_free = net->first_free;
			net->first_free = i;
		}
}

void checkpoint_restore(const struct checkpoint *checkpoint, struct world *world)
{
	const struct agenda agenda = world->agenda;
	const struct net net = world->net;
	size_t at = 0;
	for (uint32_t i = 0; i < net.page_count; i++)
		net.pages[i]->references = 0;
	for (size_t i = 0; i < checkpoint->count; at += checkpoint->regions[i++].size)
		memcpy(checkpoint->regions[i].address, checkpoint->bytes + at,
		       checkpoint->regions[i].size);
	world->agenda.items = agenda.items;
	world->agenda.size = agenda.size;
	memcpy(agenda.items, checkpoint->bytes + at, checkpoint->used - at);
	restore_pool(&world->net, &net);
}
