/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The resources are appended: what they are called may be a name that the present configuration
 * uses for another.
 */
#include "config/retire.h"

#include <assert.h>
#include <string.h>

/* The nodes of before that are members still. */
static void translate_nodes(const struct setup *setup, const struct setup *before,
                            struct setup_role *role)
{
	struct setup_role as_it_was = *role;
	role->node_count = 0;
	for (uint8_t i = 0; i < as_it_was.node_count; i++) {
		uint64_t id = before->members[as_it_was.nodes[i]].id;
		uint8_t member = setup_member_of(setup, id);
		if (member != NO_MEMBER && member != setup->self)
			role->nodes[role->node_count++] = member;
	}
}

/* They are resources of the same role, which stand together from `first` on. */
static void translate_needs(struct config_resource *resource, const struct config_role *from,
                            uint8_t first)
{
	for (uint8_t i = 0; i < resource->need_count; i++) {
		uint8_t place = 0;
		while (from->resources[place] != resource->needs[i])
			place++;
		assert(place < from->resource_count); /* needs.c sees to that */
		resource->needs[i] = (uint8_t)(first + place);
	}
}

static unsigned count_roles(const struct config *config, uint8_t resource)
{
	unsigned count = 0;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		count += memchr(config->roles[r].resources, resource,
		                config->roles[r].resource_count) != NULL;
	return count;
}

static void take_resources(struct config *config, const struct config *before,
                           const struct config_role *from, struct config_role *to)
{
	const uint8_t first = config->resource_count;
	to->resource_count = 0;
	to->optional = from->optional;
	to->notify = from->notify;
	to->notify_wait = from->notify_wait;
	if (first + from->resource_count > CONFIG_RESOURCES_MAX)
		return;
	for (uint8_t i = 0; i < from->resource_count; i++) {
		struct config_resource *resource = &config->resources[config->resource_count];
		*resource = before->resources[from->resources[i]];
		resource->was_alone = count_roles(before, from->resources[i]) == 1;
		translate_needs(resource, from, first);
		to->resources[to->resource_count++] = config->resource_count++;
	}
}

/* Whether `role` is `other`, or is with it, directly or not. */
static bool leads_to(const struct setup *setup, uint8_t role, uint8_t other)
{
	for (uint8_t r = 0; role != other && r < setup->role_count; r++)
		if ((setup->roles[role].with >> r & 1) != 0)
			return leads_to(setup, r, other);
	return role == other;
}

/* A role that the file has dropped still stops before the role that it was with. The two may come
 * from different files, which must not result in a circle. */
static void restore_leaders(struct setup *setup, const struct setup *before)
{
	for (uint8_t f = 0; f < before->role_count; f++)
		for (uint8_t l = 0; l < before->role_count; l++) {
			if ((before->roles[f].with >> l & 1) == 0)
				continue;
			const uint8_t follower = setup_role_of(setup, before->roles[f].id);
			const uint8_t leader = setup_role_of(setup, before->roles[l].id);
			if (follower < setup->role_count && leader < setup->role_count &&
			    setup->roles[follower].forgotten && !leads_to(setup, leader, follower))
				setup->roles[follower].with = UINT64_C(1) << leader;
		}
}

bool config_retire(struct config *config, const struct config *before, uint8_t index)
{
	struct setup *setup = &config->setup;
	const struct setup_role *was = &before->setup.roles[index];
	uint8_t at = setup_role_of(setup, was->id);
	bool is_known = at < setup->role_count;
	if (is_known && setup_role_lists(&setup->roles[at], setup->self))
		return true;
	if (at == ROLES_MAX)
		return false;
	struct setup_role *role = &setup->roles[at];
	struct setup_role present = *role;
	*role = *was;
	if (is_known) {
		memcpy(role->nodes, present.nodes, sizeof role->nodes);
		role->node_count = present.node_count;
	} else {
		translate_nodes(setup, &before->setup, role);
		setup->role_count++;
	}
	/* Last, and each member once, so there is room. */
	role->nodes[role->node_count++] = setup->self;
	role->fails_back = false;
	/* Indexes of another setup. What others have against it stands with them. */
	role->never_with = present.never_with;
	role->avoid = present.avoid;
	role->with = present.with;
	role->after = present.after;
	role->retired = true;
	role->forgotten = !is_known;
	take_resources(config, before, &before->roles[index], &config->roles[at]);
	restore_leaders(setup, &before->setup);
	return true;
}
