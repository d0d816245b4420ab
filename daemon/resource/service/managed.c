/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A unit is on the node of a resource if each role of that resource lists it, or is `with` a role
 * that does.
 */
#include "daemon/resource/service/managed.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/option.h"
#include "config/unit.h"
#include "daemon/platform/service_check.h"

/* FNV-1a. Windows ignores case, and systemctl does not need the suffix. */
static uint32_t digest_of(const char *unit)
{
	const char *suffix = strrchr(unit, '.');
	const char *end =
	    suffix != NULL && strcmp(suffix, ".service") == 0 ? suffix : unit + strlen(unit);
	uint32_t digest = 2166136261U;
	for (; unit < end; unit++)
		digest = (digest ^ (uint32_t)tolower((unsigned char)*unit)) * 16777619U;
	return digest;
}

/* Each role that lists it, as a set. */
static uint64_t roles_of(const struct config *config, uint8_t resource)
{
	uint64_t roles = 0;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (memchr(config->roles[r].resources, resource, config->roles[r].resource_count))
			roles |= 1ULL << r;
	return roles;
}

/* The roles that are on the node of this one whenever it runs, including itself. */
static uint64_t companions_of(const struct setup *setup, uint8_t role)
{
	uint64_t roles = 1ULL << role;
	for (uint64_t before = 0; before != roles;) {
		before = roles;
		for (uint8_t r = 0; r < setup->role_count; r++)
			if ((roles >> r & 1) != 0)
				roles |= setup->roles[r].with;
	}
	return roles;
}

struct listing {
	struct managed *managed;
	const struct config *config;
	uint64_t own_roles;
	uint8_t resource; /* whose units are being added */
};

static void add(void *context, const char *unit)
{
	const struct listing *listing = context;
	const struct setup *setup = &listing->config->setup;
	const uint64_t roles = roles_of(listing->config, listing->resource);
	struct managed_unit made = {.digest = digest_of(unit), .resource = listing->resource};
	for (uint8_t r = 0; r < setup->role_count; r++)
		if ((listing->own_roles >> r & 1) != 0 && (companions_of(setup, r) & roles) == 0)
			made.is_foreign = true;
	if (roles != 0 && listing->managed->count < MANAGED_MAX)
		listing->managed->units[listing->managed->count++] = made;
}

/* The directory that ocf:heartbeat:Filesystem or mount(8) mounts; NULL: it is neither. */
static const char *mount_point(const struct config_resource *resource)
{
	const char *name = NULL, *value, *last = resource->start.words;
	const char *program = strrchr(last, '/');
	if (strcmp(resource->agent, "ocf:heartbeat:Filesystem") == 0)
		while (option_next(&resource->parameters, &name, &value))
			if (strcmp(name, "directory") == 0)
				return value;
	if (resource->start.word_count < 2 || program == NULL || strcmp(program, "/mount") != 0)
		return NULL;
	for (uint8_t i = 1; i < resource->start.word_count; i++)
		last += strlen(last) + 1;
	return last;
}

static void add_indirect(struct listing *listing, const struct config_resource *resource)
{
	const char *directory = mount_point(resource);
	char unit[CONFIG_UNIT_BYTES];
	if (directory != NULL && unit_of_mount(directory, unit))
		add(listing, unit);
	else if (resource->type == RESOURCE_SCRIPT)
		services_named(&resource->start, add, listing);
}

void managed_list(struct managed *managed, const struct config *config,
                  const struct config_resource *from)
{
	struct listing listing = {.managed = managed, .config = config};
	managed->count = 0;
	for (uint8_t i = 0; i < config->resource_count; i++)
		if (strcmp(config->resources[i].name, from->name) == 0)
			listing.own_roles |= roles_of(config, i);
	/* Services first: there is room for all of them. */
	for (listing.resource = 0; listing.resource < config->resource_count; listing.resource++)
		if (config->resources[listing.resource].unit[0] != '\0')
			add(&listing, config->resources[listing.resource].unit);
	for (listing.resource = 0; listing.resource < config->resource_count; listing.resource++)
		add_indirect(&listing, &config->resources[listing.resource]);
}

const struct managed_unit *managed_find(const struct managed *managed, const char *unit)
{
	const uint32_t digest = digest_of(unit);
	const struct managed_unit *found = NULL;
	/* Of several resources that start it, one on this node is enough. */
	for (unsigned i = 0; i < managed->count; i++)
		if (managed->units[i].digest == digest && (found == NULL || found->is_foreign))
			found = &managed->units[i];
	return found;
}

void managed_format(const struct managed *managed, char word[MANAGED_WORD_BYTES])
{
	size_t length = (size_t)snprintf(word, MANAGED_WORD_BYTES, "%s=", MANAGED_VARIABLE);
	for (unsigned i = 0; i < managed->count; i++)
		length += (size_t)snprintf(word + length, MANAGED_WORD_BYTES - length,
		                           "%c%08" PRIx32, managed->units[i].is_foreign ? '-' : '+',
		                           managed->units[i].digest);
}

void managed_parse(struct managed *managed, const char *value)
{
	managed->count = 0;
	while (value != NULL && (*value == '+' || *value == '-') && managed->count < MANAGED_MAX) {
		char *end;
		managed->units[managed->count++] = (struct managed_unit){
		    .digest = (uint32_t)strtoul(value + 1, &end, 16), .is_foreign = *value == '-'};
		value = end;
	}
}
