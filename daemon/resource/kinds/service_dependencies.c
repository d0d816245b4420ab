/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Searches the dependency graph of a unit, loading the graph from the service manager on demand.
 * units[0] is the unit being examined.
 */
#include "daemon/resource/kinds/service_dependencies.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/role.h"
#include "config/service.h"
#include "config/text.h"
#include "daemon/platform/service_check.h"

/* A unit is certain to be on a resource's node if each role of that resource lists the unit, or is
 * `with` a role that does. */

/* Returns the FNV-1a hash of the normalized unit name. Windows ignores case, and systemctl does not
 * need the suffix. Only the host knows whether the suffix is part of the name, as in
 * Ledger.Service. */
static uint32_t digest_of(const char *unit)
{
	const char *suffix = strrchr(unit, '.');
	char whole[SERVICE_ID_BYTES] = "";
	text_append(whole, sizeof whole, "%s%s", unit,
	            suffix != NULL && strcmp(suffix, ".service") == 0 ? "" : ".service");
	const struct service_title title = service_title(whole);
	uint32_t digest = 2166136261U;
	for (const char *at = title.text; *at != '\0';)
		digest = (digest ^ unit_fold(&at)) * 16777619U;
	return digest;
}

/* Returns the roles that are always on the same node as `role` while it runs, including `role`. */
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
	uint8_t resource; /* the resource whose units are being added */
};

static void add(void *context, const char *unit)
{
	const struct listing *listing = context;
	const struct setup *setup = &listing->config->setup;
	const uint64_t roles = roles_listing(listing->config, listing->resource);
	struct managed_unit made = {.digest = digest_of(unit), .resource = listing->resource};
	for (uint8_t r = 0; r < setup->role_count; r++)
		if ((listing->own_roles >> r & 1) != 0 && (companions_of(setup, r) & roles) == 0)
			made.is_foreign = true;
	if (listing->managed->is_everywhere &&
	    !listing->config->resources[listing->resource].everywhere)
		made.is_foreign = true;
	if (roles != 0 && listing->managed->count < MANAGED_MAX)
		listing->managed->units[listing->managed->count++] = made;
}

static void add_indirect(struct listing *listing, const struct config_resource *resource)
{
	char unit[CONFIG_UNIT_BYTES];
	if (unit_mounted_by(resource, unit))
		add(listing, unit);
	else if (resource->type == RESOURCE_SCRIPT)
		services_named(&resource->start, add, listing);
}

void managed_list(struct managed *managed, const struct config *config,
                  const struct config_resource *from)
{
	struct listing listing = {.managed = managed, .config = config};
	managed->is_everywhere = from->everywhere;
	managed->count = 0;
	for (uint8_t i = 0; i < config->resource_count; i++)
		if (strcmp(config->resources[i].name, from->name) == 0)
			listing.own_roles |= roles_listing(config, i);
	/* Services are added first, because there is room for all of them. */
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
	/* If several resources start the unit, one that is on this node is enough. */
	for (unsigned i = 0; i < managed->count; i++)
		if (managed->units[i].digest == digest && (found == NULL || found->is_foreign))
			found = &managed->units[i];
	return found;
}

void managed_format(const struct managed *managed, char word[MANAGED_WORD_BYTES])
{
	(void)snprintf(word, MANAGED_WORD_BYTES, "%s=%s", MANAGED_VARIABLE,
	               managed->is_everywhere ? "@" : "");
	for (unsigned i = 0; i < managed->count; i++)
		text_append(word, MANAGED_WORD_BYTES, "%c%08" PRIx32,
		            managed->units[i].is_foreign ? '-' : '+', managed->units[i].digest);
}

void managed_parse(struct managed *managed, const char *value)
{
	managed->count = 0;
	managed->is_everywhere = value != NULL && *value == '@';
	if (managed->is_everywhere)
		value++;
	while (value != NULL && (*value == '+' || *value == '-') && managed->count < MANAGED_MAX) {
		char *end;
		managed->units[managed->count++] = (struct managed_unit){
		    .digest = (uint32_t)strtoul(value + 1, &end, 16), .is_foreign = *value == '-'};
		value = end;
	}
}

struct link {
	uint16_t from, to;
	unsigned effects;
	const char *word;
};

struct unit {
	char name[SERVICE_ID_BYTES];
	const struct managed_unit *managed;
	struct service_traits traits;
	/* the last link of a shortest path from units[0]; NULL if there is no path */
	const struct link *pulled_by;
	bool is_loaded;
	bool stops; /* the unit stops when the roles on this node have stopped */
};

struct dependencies {
	struct service_manager *manager;
	const struct managed *managed;
	uint16_t loading;
	bool is_full;
	uint16_t unit_count, link_count, pulled_count;
	/* the units that units[0] pulls in, nearest first, beginning with itself */
	uint16_t pulled[DEPENDENCIES_UNITS_MAX];
	struct unit units[DEPENDENCIES_UNITS_MAX];
	struct link links[DEPENDENCIES_LINKS_MAX];
};

/* --- the graph */

/* Returns the index of the named unit, adding it if necessary, or DEPENDENCIES_UNITS_MAX if there
 * is no room. */
static uint16_t place_of(struct dependencies *all, const char *name)
{
	uint16_t place = 0;
	while (place < all->unit_count && strcmp(all->units[place].name, name) != 0)
		place++;
	if (place == all->unit_count && place < DEPENDENCIES_UNITS_MAX) {
		struct unit *unit = &all->units[all->unit_count++];
		(void)snprintf(unit->name, sizeof unit->name, "%s", name);
		unit->managed = managed_find(all->managed, name);
	}
	return place;
}

static void add_link(void *context, const char *name, unsigned effects, const char *word)
{
	struct dependencies *all = context;
	const uint16_t to = place_of(all, name);
	if (to == DEPENDENCIES_UNITS_MAX || all->link_count == DEPENDENCIES_LINKS_MAX)
		all->is_full = true;
	else
		all->links[all->link_count++] = (struct link){all->loading, to, effects, word};
}

static enum code load(struct dependencies *all, uint16_t place, struct error *error)
{
	const struct service_link_sink sink = {.found = add_link, .context = all};
	struct unit *unit = &all->units[place];
	if (unit->is_loaded)
		return CODE_OK;
	unit->is_loaded = true;
	all->loading = place;
	return service_links(all->manager, unit->name, &sink, &unit->traits, error);
}

static bool is_foreign(const struct unit *unit)
{
	return unit->managed != NULL && unit->managed->is_foreign;
}

static enum code find_pulled(struct dependencies *all, struct error *error)
{
	all->pulled_count = 1;
	for (uint16_t next = 0; next < all->pulled_count; next++) {
		const uint16_t place = all->pulled[next];
		if (is_foreign(&all->units[place]))
			continue;
		if (load(all, place, error) != CODE_OK)
			return error->code;
		for (const struct link *link = all->links; link < all->links + all->link_count;
		     link++) {
			if (link->from != place || (link->effects & LINK_STARTS) == 0 ||
			    link->to == 0 || all->units[link->to].pulled_by != NULL)
				continue;
			all->units[link->to].pulled_by = link;
			all->pulled[all->pulled_count++] = link->to;
		}
	}
	if (!all->is_full)
		return CODE_OK;
	return error_set(
	    error, CODE_TOO_LARGE,
	    "unit %s has too many dependencies to verify: more than %d units or %d links",
	    all->units[0].name, DEPENDENCIES_UNITS_MAX, DEPENDENCIES_LINKS_MAX);
}

static void find_stopping(struct dependencies *all)
{
	for (uint16_t i = 0; i < all->unit_count; i++)
		all->units[i].stops =
		    i == 0 || (all->units[i].managed != NULL && !is_foreign(&all->units[i]));
	/* The stop of a timer, socket or path includes the service that it triggers. */
	for (const struct link *link = all->links; link < all->links + all->link_count; link++)
		if ((link->effects & LINK_TRIGGERS) != 0 && all->units[link->from].stops &&
		    (link->from == 0 || all->units[link->from].managed != NULL))
			all->units[link->to].stops = !is_foreign(&all->units[link->to]);
	for (bool has_grown = true; has_grown;) {
		has_grown = false;
		for (const struct link *link = all->links; link < all->links + all->link_count;
		     link++)
			if ((link->effects & LINK_STOPS_WITH) != 0 && all->units[link->to].stops &&
			    !all->units[link->from].stops)
				has_grown = all->units[link->from].stops = true;
	}
}

enum code dependencies_open(struct dependencies **dependencies, struct service_manager *manager,
                            const char *unit, const struct managed *managed, struct error *error)
{
	struct dependencies *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->manager = manager;
	made->managed = managed;
	(void)place_of(made, unit);
	if (find_pulled(made, error) != CODE_OK) {
		free(made);
		return error->code;
	}
	find_stopping(made);
	*dependencies = made;
	return CODE_OK;
}

void dependencies_close(struct dependencies *dependencies)
{
	free(dependencies);
}

/* --- what starts a unit */

/* Returns whether the host starts the unit at `place` without the help of a role's unit. Units that
 * cannot be loaded are skipped. Recurses at most once for each unit. */
static bool is_of_host(struct dependencies *all, uint16_t place, bool seen[], bool *by_role)
{
	if (place == 0 || all->units[place].managed != NULL) {
		*by_role = true;
		return false;
	}
	if (seen[place] || load(all, place, &(struct error){0}) != CODE_OK)
		return false;
	seen[place] = true;
	if (all->units[place].traits.is_automatic)
		return true;
	for (uint16_t i = 0; i < all->link_count; i++)
		if (all->links[i].from == place && all->links[i].effects == LINK_STARTED_BY &&
		    is_of_host(all, all->links[i].to, seen, by_role))
			return true;
	return false;
}

const char *dependencies_starter(struct dependencies *all, bool *by_role)
{
	bool seen[DEPENDENCIES_UNITS_MAX] = {false};
	for (uint16_t i = 0; i < all->link_count; i++)
		if (all->links[i].from == 0 && all->links[i].effects == LINK_STARTED_BY &&
		    is_of_host(all, all->links[i].to, seen, by_role))
			return all->units[all->links[i].to].name;
	return NULL;
}

/* --- what a unit starts */

static bool triggers_managed(const struct dependencies *all, uint16_t place)
{
	for (const struct link *link = all->links; link < all->links + all->link_count; link++)
		if (link->from == place && (link->effects & LINK_TRIGGERS) != 0 &&
		    (link->to == 0 || all->units[link->to].managed != NULL))
			return true;
	return false;
}

static enum dependency_kind kind_of(const struct dependencies *all, uint16_t place)
{
	const struct unit *unit = &all->units[place];
	if (unit->managed != NULL)
		return is_foreign(unit) ? DEPENDENCY_FOREIGN : DEPENDENCY_LOCAL;
	/* Report a mount even if it stops with the unit: nothing waits for the unmount or sees it
	 * fail. */
	if (unit->traits.is_mount && !all->managed->is_everywhere)
		return DEPENDENCY_MOUNT;
	if (unit->stops || unit->traits.ends_by_itself)
		return DEPENDENCY_FOLLOWER;
	return triggers_managed(all, place) ? DEPENDENCY_TRIGGER : DEPENDENCY_LEFT;
}

static struct dependency describe(const struct dependencies *all, const struct link *link,
                                  enum dependency_kind kind)
{
	return (struct dependency){.kind = kind,
	                           .unit = all->units[link->to].name,
	                           .from = all->units[link->from].name,
	                           .word = link->word,
	                           .managed = all->units[link->to].managed};
}

void dependencies_each(struct dependencies *all,
                       void (*found)(void *context, const struct dependency *dependency),
                       void *context)
{
	for (uint16_t i = 1; i < all->pulled_count; i++) {
		const uint16_t place = all->pulled[i];
		const struct dependency dependency =
		    describe(all, all->units[place].pulled_by, kind_of(all, place));
		bool seen[DEPENDENCIES_UNITS_MAX] = {false}, by_role;
		if (dependency.kind == DEPENDENCY_LEFT && all->units[place].traits.runs_nothing)
			continue;
		if (dependency.kind == DEPENDENCY_TRIGGER ||
		    !is_of_host(all, place, seen, &by_role))
			found(context, &dependency);
	}
	for (const struct link *link = all->links; link < all->links + all->link_count; link++) {
		const struct dependency dependency = describe(all, link, DEPENDENCY_BOUND);
		const struct unit *to = &all->units[link->to];
		if ((link->effects & (LINK_STOPS_WITH | LINK_CONFLICTS)) != 0 && is_foreign(to) &&
		    to->pulled_by == NULL &&
		    (link->from == 0 || all->units[link->from].pulled_by != NULL))
			found(context, &dependency);
	}
}

enum code dependencies_verify(struct dependencies *all, struct error *error)
{
	const char *name = all->units[0].name;
	for (uint16_t i = 1; i < all->pulled_count; i++) {
		const struct unit *unit = &all->units[all->pulled[i]];
		const enum dependency_kind kind = kind_of(all, all->pulled[i]);
		bool seen[DEPENDENCIES_UNITS_MAX] = {false}, by_role;
		if (kind == DEPENDENCY_MOUNT && !is_of_host(all, all->pulled[i], seen, &by_role))
			return error_set(error, CODE_DENIED,
			                 "%s pulls in %s, which could stay mounted after a move: "
			                 "see failoverd check",
			                 name, unit->name);
		if (kind == DEPENDENCY_FOREIGN)
			return error_set(error, CODE_DENIED,
			                 "%s pulls in %s of another role, which may run elsewhere: "
			                 "see failoverd check",
			                 name, unit->name);
		if (kind == DEPENDENCY_TRIGGER)
			return error_set(error, CODE_DENIED,
			                 "%s pulls in %s, which could start the role's units after "
			                 "a move: see failoverd check",
			                 name, unit->name);
	}
	return CODE_OK;
}
