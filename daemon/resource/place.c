/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Needs are kept as names: indexes mean nothing in another configuration.
 */
#include "daemon/resource/place.h"

#include <stdio.h>
#include <string.h>

#include "config/digest.h"
#include "config/needs.h"
#include "config/type.h"

/* The position of the sign behind that name; 0: it is not there. */
static size_t find(const struct leftover_place *place, const char *resource)
{
	const size_t length = strlen(resource);
	for (const char *at = place->needs, *end; (end = strpbrk(at, ",!")) != NULL; at = end + 1)
		if ((size_t)(end - at) == length && memcmp(at, resource, length) == 0)
			return (size_t)(end - place->needs);
	return 0;
}

bool place_needs(const struct leftover_place *place, const char *resource)
{
	return find(place, resource) != 0;
}

bool place_restarts_with(const struct leftover_place *place, const char *resource)
{
	const size_t sign = find(place, resource);
	return sign != 0 && place->needs[sign] == '!';
}

static void add_need(struct leftover_place *place, const char *name, bool restarts)
{
	const size_t used = strlen(place->needs), sign = find(place, name);
	if (sign == 0)
		(void)snprintf(place->needs + used, sizeof place->needs - used, "%s%c", name,
		               restarts ? '!' : ',');
	else if (restarts)
		place->needs[sign] = '!';
}

static void add_of_role(struct leftover_place *place, const struct config *config, uint8_t role,
                        uint8_t own)
{
	const struct config_role *of = &config->roles[role];
	const unsigned needs = needs_of(config, role, own);
	for (uint8_t i = 0; i < of->resource_count; i++)
		if ((needs >> i & 1) != 0)
			add_need(place, config->resources[of->resources[i]].name,
			         (needs_dependents(config, role, i) >> own & 1) != 0);
}

/* What it shares with that role has its place in its own. */
static void add_of_leader(struct leftover_place *place, const struct config *config, uint8_t role,
                          uint8_t leader)
{
	const struct config_role *own = &config->roles[role], *of = &config->roles[leader];
	for (uint8_t i = 0; i < of->resource_count; i++) {
		const struct config_resource *needed = &config->resources[of->resources[i]];
		if (memchr(own->resources, of->resources[i], own->resource_count) == NULL)
			add_need(place, needed->name,
			         needed->restart_dependents &&
			             config_is_critical(config, leader, i));
	}
}

/* Whether a role that this one is `with`, directly or not, has the resource, too. */
static bool belongs_to_leader(const struct config *config, uint8_t role, uint8_t resource)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		const struct config_role *of = &config->roles[r];
		if ((config->setup.roles[role].with >> r & 1) != 0)
			return memchr(of->resources, resource, of->resource_count) != NULL ||
			       belongs_to_leader(config, r, resource);
	}
	return false;
}

/* A retired role has copies of its resources, with their earlier definition. */
bool place_is_same(const struct config_resource *a, const struct config_resource *b)
{
	return a == b || (!a->was_alone && !b->was_alone && a->type == b->type &&
	                  strcmp(a->name, b->name) == 0 && digest_program(a) == digest_program(b));
}

bool place_is_shared(const struct config *config, const struct config_resource *resource)
{
	unsigned roles = 0;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++) {
			const struct config_resource *other =
			    &config->resources[config->roles[r].resources[i]];
			roles += place_is_same(other, resource);
		}
	return roles > 1 && !type_is_address(resource);
}

void place_find(const struct config *config, const struct config_resource *resource,
                struct leftover_place *place)
{
	bool is_critical = false;
	memset(place, 0, sizeof *place);
	place->identity = digest_identity(resource);
	place->is_shared = place_is_shared(config, resource);
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++) {
			if (&config->resources[config->roles[r].resources[i]] != resource)
				continue;
			is_critical = is_critical || config_is_critical(config, r, i);
			place->is_optional = !is_critical;
			add_of_role(place, config, r, i);
			/* Else it would need what needs it there. */
			if (belongs_to_leader(config, r, config->roles[r].resources[i]))
				continue;
			for (uint8_t leader = 0; leader < config->setup.role_count; leader++)
				if ((config->setup.roles[r].with >> leader & 1) != 0)
					add_of_leader(place, config, r, leader);
		}
}
