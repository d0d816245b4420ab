/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Derives the dependencies between instances from the lists of the roles, and answers questions
 * about one instance. A role that is `with` another is a dependent of all that role's resources.
 */
#include "proto/resource/instances.h"

#include <assert.h>
#include <string.h>

static bool is_shared(const struct instance *instance)
{
	return (instance->roles & (instance->roles - 1)) != 0;
}

/* Two roles can list the resources that they share in opposite orders, and run records can come
 * from different files. The order that was set first then wins, so some stop can always begin. */
void instances_order(struct instances *table, uint16_t index, const struct instance_set *needs,
                     const struct instance_set *restarts_with)
{
	struct instance *instance = &table->all[index];
	struct instance_set dependents = {0};
	instance_set_add(&dependents, index);
	for (bool has_grown = instance_sets_meet(needs, needs); has_grown;) {
		has_grown = false;
		for (uint16_t i = 0; i < table->count; i++)
			if (!instance_set_has(&dependents, i) &&
			    instance_sets_meet(&table->all[i].needs, &dependents)) {
				instance_set_add(&dependents, i);
				has_grown = true;
			}
	}
	instance_set_unite(&instance->needs, needs);
	instance_set_unite(&instance->restarts_with, restarts_with);
	instance_set_subtract(&instance->needs, &dependents);
	instance_set_subtract(&instance->restarts_with, &dependents);
}

static void order_by_listing(struct instances *table, const struct local_role *role,
                             const struct listing *listing)
{
	const struct instance *instance = &table->all[listing->instance];
	struct instance_set needs = listing->needs;
	for (uint16_t i = 0; role->leaders != 0 && i < table->count; i++)
		if ((table->all[i].roles & role->leaders) != 0 && !instance->is.is_everywhere &&
		    (instance->roles & role->leaders) == 0)
			instance_set_add(&needs, i);
	instances_order(table, listing->instance, &needs, &listing->restarts_with);
}

/* Returns whether role `r` determines the instance's order. A role's order counts for a shared
 * instance until the role is down. A stray has the order of all its roles. An instance that a
 * follower shares with its leader has the leader's order. */
static bool sets_order(const struct instances *table, uint8_t r, const struct instance *instance)
{
	uint64_t roles = instance->roles & table->present;
	if (roles == 0 || instance->is.is_everywhere)
		roles = instance->roles;
	return roles_have(roles, r) && (roles & table->roles[r].leaders) == 0;
}

static void order_all(struct instances *table, bool shared)
{
	for (uint8_t r = 0; r < table->role_count; r++)
		for (uint8_t l = 0; l < table->roles[r].listing_count; l++) {
			const struct listing *listing = &table->roles[r].listings[l];
			const struct instance *instance = &table->all[listing->instance];
			if (is_shared(instance) == shared && sets_order(table, r, instance))
				order_by_listing(table, &table->roles[r], listing);
		}
}

void instances_reorder(struct instances *table)
{
	struct instance_set listed = {0};
	table->is_order_stale = false;
	for (uint16_t i = 0; i < table->count; i++)
		if (instance_is_current(table, &table->all[i]))
			instance_set_add(&listed, i);
	for (uint16_t i = 0; i < table->count; i++)
		if (is_shared(&table->all[i])) {
			instance_set_subtract(&table->all[i].needs, &listed);
			instance_set_subtract(&table->all[i].restarts_with, &listed);
		}
	order_all(table, true);
}

void instances_find_conflicts(struct instances *table, uint16_t index)
{
	struct instance *instance = &table->all[index];
	for (uint16_t i = 0; i < table->count; i++) {
		struct instance *other = &table->all[i];
		if (i != index && (other->is.name == instance->is.name ||
		                   other->is.identity == instance->is.identity)) {
			instance_set_add(&instance->conflicts, i);
			instance_set_add(&other->conflicts, index);
		}
	}
}

/* Makes restarts_with transitive, by Warshall's algorithm: a dependent that restarts takes its own
 * dependents along. */
static void close_restarts(struct local_role *role)
{
	for (uint8_t via = 0; via < role->listing_count; via++)
		for (uint8_t l = 0; l < role->listing_count; l++)
			if (instance_set_has(&role->listings[l].restarts_with,
			                     role->listings[via].instance))
				instance_set_unite(&role->listings[l].restarts_with,
				                   &role->listings[via].restarts_with);
}

/* A follower restarts with the critical resources of its leader. */
static void inherit_restarts(const struct instances *table, struct local_role *follower,
                             const struct local_role *leader)
{
	struct instance_set causes = {0};
	for (uint8_t l = 0; l < leader->listing_count; l++) {
		const struct listing *listing = &leader->listings[l];
		if (listing->is_critical && table->all[listing->instance].is.restarts_dependents) {
			instance_set_add(&causes, listing->instance);
			instance_set_unite(&causes, &listing->restarts_with);
		}
	}
	for (uint8_t l = 0; l < follower->listing_count; l++) {
		struct listing *listing = &follower->listings[l];
		if (!table->all[listing->instance].is.is_everywhere)
			instance_set_unite(&listing->restarts_with, &causes);
	}
}

static void link_role(struct instances *table, uint8_t r)
{
	struct local_role *role = &table->roles[r];
	for (uint8_t l = 0; l < role->listing_count; l++) {
		struct instance *instance = &table->all[role->listings[l].instance];
		if (instance->roles == 0 && !instance->is.is_everywhere)
			instance->role = r;
		instance->roles |= UINT64_C(1) << r;
		instance->critical_for |= (uint64_t)role->listings[l].is_critical << r;
	}
	close_restarts(role);
	for (uint8_t f = 0; f < table->role_count; f++)
		if (roles_have(table->roles[f].leaders, r))
			table->roles[f].leaders |= role->leaders;
}

void instances_link(struct instances *table)
{
	assert(table->count <= INSTANCES_MAX && table->role_count <= ROLES_MAX);
	table->starts_from = INSTANT_PAST;
	table->deadline = INSTANT_NEVER;
	table->roles[instances_node(table)].phase = LOCAL_UP;
	for (uint16_t i = 0; i < table->count; i++) {
		struct instance *instance = &table->all[i];
		instance->role = instances_node(table);
		instance->now.deadline = instance->now.up_at = INSTANT_PAST;
		instance->now.maintenance_until = INSTANT_PAST;
		instance->stray.confirm_by = instance->stray.seen_at = INSTANT_PAST;
	}
	for (uint8_t r = 0; r <= table->role_count; r++)
		table->roles[r].maintenance_until = INSTANT_PAST;
	for (uint8_t r = 0; r < table->role_count; r++) {
		link_role(table, r);
		table->retired |= (uint64_t)table->roles[r].is_retired << r;
	}
	for (uint8_t f = 0; f < table->role_count; f++)
		for (uint8_t r = 0; r < table->role_count; r++)
			if (roles_have(table->roles[f].leaders, r))
				inherit_restarts(table, &table->roles[f], &table->roles[r]);
	/* A retired role has the resources of an earlier file. */
	for (uint16_t i = 0; i < table->count; i++)
		if (table->all[i].roles != 0 && !instance_is_current(table, &table->all[i]))
			instances_find_conflicts(table, i);
	order_all(table, false);
	order_all(table, true);
}

uint64_t instance_users(const struct instances *table, const struct instance *instance)
{
	if (!instance->is.is_everywhere)
		return instance->roles & table->active;
	if (table->roles[instances_node(table)].phase != LOCAL_UP)
		return 0;
	return instance->roles & (table->enabled | table->present);
}

struct instant instance_maintained_until(const struct instances *table,
                                         const struct instance *instance)
{
	struct instant until = instance->now.maintenance_until;
	for (uint8_t r = 0; r < table->role_count; r++)
		if (roles_have(instance->roles, r))
			until = instant_later(until, table->roles[r].maintenance_until);
	return until;
}

bool instance_has_failed(const struct instance *instance)
{
	return instance->now.failure >= FAILURE_RESTARTS &&
	       instance->now.state != INSTANCE_STARTING;
}

bool instance_was_up(const struct instance *instance)
{
	return instance->now.up_at.ns != INSTANT_PAST.ns;
}

uint8_t instance_recent_restarts(const struct instance *instance, struct instant at)
{
	const struct instant begin = instant_minus(at, instance->is.window);
	uint8_t count = 0;
	for (uint8_t i = 0; i < instance->now.recent_count; i++)
		count += instant_before(begin, instance->now.recent[i]);
	return count;
}

bool instance_is_spared_stray(const struct instances *table, const struct instance *instance)
{
	return table->is_drained && !instance->stray.is_left &&
	       instance->stray.spared_until.ns != INSTANT_PAST.ns;
}

/* A drained node spares a stray only until the stray's role comes to the node. */
bool instance_is_pending_stray(const struct instances *table, const struct instance *instance)
{
	if (instance->now.state != INSTANCE_DOWN)
		return instance->stray.state != STRAY_NONE;
	return instance->stray.state == STRAY_FOUND &&
	       (!instance->is.leaves_strays || instance->stray.is_left) &&
	       (!instance_is_spared_stray(table, instance) || !instance->stray.is_on);
}
