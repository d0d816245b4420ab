/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The lists of resources that a new worker reads.
 */
#include "tests/simulated/world/catalog.h"

#include <assert.h>

#include "tests/simulated/world/world.h"

bool section_matches(const struct resource_keys *a, const struct resource_keys *b)
{
	return a->name == b->name && a->program == b->program && a->version == b->version;
}

const struct entry *role_list_find(const struct role_list *list, uint8_t name)
{
	for (uint8_t e = 0; e < list->count; e++)
		if (list->entries[e].is.name == name)
			return &list->entries[e];
	return NULL;
}

uint64_t catalog_leaders(const struct role_list *lists, uint8_t r)
{
	const uint64_t with = lists[r].with;
	return with == 0 ? 0 : with | catalog_leaders(lists, (uint8_t)__builtin_ctzll(with));
}

uint8_t catalog_program(struct world *world, uint32_t identity)
{
	struct identities *known = &world->identities;
	for (uint8_t p = 0; p < known->count; p++)
		if (known->ids[p] == identity)
			return p;
	assert(known->count < PROGRAMS_MAX);
	known->ids[known->count] = identity;
	return known->count++;
}

static void list_plainly(struct world *world, const struct setup_role *role, uint8_t r,
                         struct role_list *list)
{
	*list = (struct role_list){.count = world->plan.edits ? role->identities.count : 1};
	assert(list->count <= ENTRIES_MAX);
	for (uint8_t e = 0; e < list->count; e++) {
		const uint8_t p =
		    world->plan.edits ? catalog_program(world, role->identities.ids[e]) : r;
		list->entries[e] =
		    (struct entry){.is = {.name = p, .program = p}, .is_critical = true};
	}
}

void catalog_read(struct world *world, uint8_t h, struct role_list *lists)
{
	const struct host *host = &world->hosts[h];
	for (uint8_t r = 0; r < host->setup.role_count; r++) {
		const struct setup_role *role = &host->setup.roles[r];
		if (host->lists == NULL)
			list_plainly(world, role, r, &lists[r]);
		else
			lists[r] = role->retired ? host->engine->lists[r] : host->lists[r];
		lists[r].with = role->with;
		lists[r].is_retired = role->retired;
	}
}
