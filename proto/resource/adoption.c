/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares each run record with the file. Then the resources that restart with an orphan become
 * orphans, too, until nothing changes. Both the recorded dependencies and the new ones count.
 */
#include "proto/resource/adoption.h"

#include <assert.h>
#include <stddef.h>

struct adoption {
	struct instances *table;
	struct adopted_record *records;
	uint16_t count;
	/* the records sorted by identity, so that no name breaks a tie */
	uint16_t order[INSTANCES_MAX];
	/* The instances of the configuration file that have a run record of the same name. */
	struct instance_set recorded;
	struct instance_set replaced;   /* the `recorded` instances whose record is not kept */
	struct instance_set restarting; /* the instances that restart with their dependents */
};

/* Finds the record's successor, and returns whether it is defined as recorded. A shared resource
 * stays while any role here lists it, and stops if any role defines it differently. */
static bool find_successor(const struct instances *table, struct adopted_record *record)
{
	bool is_same = true;
	record->successor = NO_INSTANCE;
	for (uint16_t i = 0; i < table->count; i++) {
		const struct instance *instance = &table->all[i];
		const bool is_own = record->is.is_everywhere
		                        ? instance->is.is_everywhere && instance->roles != 0
		                        : roles_have(instance->roles, record->role);
		const bool is_sharer =
		    record->is.is_everywhere
			? instance_is_current(table, instance)
			: record->is_shared && (instance->roles & table->active) != 0;
		if (instance->is.name != record->is.name || (!is_own && !is_sharer))
			continue;
		/* The guard and the packet gate know only what runs under a lease. */
		const bool matches = instance_set_has(&record->matches, i) &&
		                     instance->is.is_everywhere == record->is.is_everywhere;
		if (!matches && !instance_is_current(table, instance))
			continue; /* This instance's definition is from an earlier file. */
		if (record->is.is_everywhere && !instance->is.is_everywhere) {
			record->successor =
			    NO_INSTANCE; /* The node drops the resource, and a role starts it. */
			break;
		}
		is_same &= matches;
		if (is_own || record->successor == NO_INSTANCE)
			record->successor = i;
	}
	return is_same;
}

static enum fate judge(const struct instances *table, struct adopted_record *record)
{
	const bool is_same = find_successor(table, record);
	if (!record->is.is_everywhere && record->epoch != table->roles[record->role].epoch)
		return FATE_STALE;
	if (record->successor == NO_INSTANCE)
		return FATE_DROPPED;
	if (!is_same)
		return FATE_CHANGED;
	const struct instance *successor = &table->all[record->successor];
	if (record->state == RECORD_STOPPING)
		return FATE_STOPPING;
	/* A start that was interrupted is kept if the previous worker has handed over its result
	 * in `successor->now`: the instance waits for its stop, or a maintenance defers the
	 * reaction to its failure. */
	return record->state == RECORD_CONTINUES || successor->now.state == INSTANCE_PENDING ||
	               successor->now.failure == FAILURE_IGNORED
	           ? FATE_KEPT
	           : FATE_INTERRUPTED;
}

/* Returns whether the dependents of a recorded resource have to stop with it. An optional resource
 * whose start has failed, or is being retried, has let its dependents continue without it. */
static bool takes_dependents(const struct instances *table, const struct adopted_record *record)
{
	if (record->fate != FATE_STOPPING && record->fate != FATE_INTERRUPTED)
		return record->fate != FATE_KEPT;
	const struct instance_history *history = &table->all[record->successor].now;
	return !record->is_optional || history->is_restarting || history->state == INSTANCE_DOWN;
}

static void set_fate(struct adoption *adoption, struct adopted_record *record, enum fate fate)
{
	record->fate = fate;
	for (uint16_t i = 0; i < adoption->table->count; i++)
		if (adoption->table->all[i].is.name == record->is.name) {
			instance_set_add(&adoption->recorded, i);
			if (fate != FATE_KEPT)
				instance_set_add(&adoption->replaced, i);
			if (takes_dependents(adoption->table, record) ||
			    (adoption->table->roles[record->role].is_retired &&
			     i != record->successor))
				instance_set_add(&adoption->restarting, i);
		}
}

/* Returns whether the resource loses a dependency in role `r` that it has relied on so far. A
 * retired role is about to be released, and the file no longer says which roles followed it. */
static bool loses_need(const struct adoption *adoption, const struct adopted_record *record,
                       uint8_t r, const struct listing *listing)
{
	const struct instances *table = adoption->table;
	for (uint16_t k = 0; k < adoption->count; k++) {
		const struct adopted_record *need = &adoption->records[k];
		const bool leaves = table->roles[need->role].is_retired && need->role != r &&
		                    !need->is_shared &&
		                    !(table->roles[r].is_retired &&
		                      roles_have(table->roles[r].leaders, need->role));
		/* The record of a shared resource has the needs of all its roles. */
		const bool is_of_role =
		    !record->is_shared || need->role == r ||
		    roles_have(table->roles[r].leaders, need->role) ||
		    (need->successor == NO_INSTANCE && (need->is_shared || need->is.is_everywhere));
		if ((takes_dependents(table, need) || leaves) && is_of_role &&
		    instance_set_has(&record->restarts_with, table->count + k))
			return true;
	}
	return instance_sets_meet(&listing->restarts_with, &adoption->restarting);
}

/* Returns whether the new file puts a new dependency beneath a running resource. For example, a
 * file system that is added before a running database must not be mounted over the database's
 * files. */
static bool gains_need(const struct adoption *adoption, const struct adopted_record *record,
                       const struct listing *listing)
{
	for (uint16_t i = 0; i < adoption->table->count; i++)
		if (instance_set_has(&listing->restarts_with, i) &&
		    instance_set_has(&listing->needs, i) && !instance_set_has(&record->needs, i) &&
		    !adoption->table->all[i].is.is_stateless &&
		    !instance_set_has(&adoption->recorded, i))
			return true;
	return false;
}

/* As in a restart in place, a shared resource keeps running while one of its roles is undisturbed.
 * A second record of the same name is a part of the resource that cannot be stopped from here. */
static bool can_stay(const struct adoption *adoption, const struct adopted_record *record)
{
	const struct instances *table = adoption->table;
	const uint64_t users = instance_users(table, &table->all[record->successor]);
	if (instance_set_has(&adoption->replaced, record->successor))
		return false;
	for (uint8_t r = 0; r < table->role_count; r++)
		for (uint8_t l = 0; roles_have(users, r) && l < table->roles[r].listing_count;
		     l++) {
			const struct listing *listing = &table->roles[r].listings[l];
			if (listing->instance == record->successor &&
			    !loses_need(adoption, record, r, listing) &&
			    !gains_need(adoption, record, listing))
				return true;
		}
	return false;
}

static void keep(const struct adoption *adoption, struct adopted_record *record)
{
	struct instances *table = adoption->table;
	struct instance *successor = &table->all[record->successor];
	for (uint8_t r = 0; !record->is.is_everywhere && r < table->role_count; r++)
		if (!roles_have(successor->roles, record->role) &&
		    roles_have(successor->roles & table->active, r))
			record->role = r;
	successor->role = record->role;
	/* A critical resource that has crashed may have no record, and the last worker may not have
	 * stopped all its dependents. */
	for (uint16_t i = 0; i < table->count; i++)
		if (instance_set_has(&record->restarts_with, i) && !record->is_shared &&
		    !instance_set_has(&adoption->recorded, i) && !table->all[i].is.is_stateless &&
		    table->all[i].now.failure == FAILURE_NONE &&
		    (!table->all[i].has_history || table->all[i].now.state != INSTANCE_DOWN) &&
		    (table->all[i].critical_for & table->active &
		     (successor->roles | table->roles[record->role].leaders)) != 0)
			table->all[i].now.is_restarting = true;
}

static struct instance instance_from(const struct instances *table,
                                     const struct adopted_record *record, struct instant now)
{
	struct instance instance = {
	    .is = record->is,
	    .role = record->fate == FATE_KEPT ? instances_node(table) : record->role,
	    .fate = record->fate,
	    .was_shared = record->is_shared,
	    .now = {.state = record->fate == FATE_KEPT ? INSTANCE_DOWN : INSTANCE_PENDING,
	            .since = now,
	            .deadline = INSTANT_NEVER,
	            .up_at = now,
	            .maintenance_until = INSTANT_PAST},
	    .stray.confirm_by = INSTANT_PAST};
	if (!record->is.is_everywhere &&
	    (!record->is_optional ||
	     (record->successor != NO_INSTANCE && table->all[record->successor].critical_for != 0)))
		instance.critical_for = UINT64_C(1) << record->role;
	return instance;
}

/* Sets the stop order of an orphan. A shared orphan may belong to the leader, whichever role it is
 * recorded for. */
static void order_orphan(struct instances *table, uint16_t index,
                         const struct adopted_record *record, bool by_leaders)
{
	const uint64_t leaders = record->is_shared ? 0 : table->roles[record->role].leaders;
	struct instance_set needs = record->needs;
	for (uint16_t i = 0; by_leaders && i < table->count; i++)
		if ((table->all[i].roles & leaders) != 0 || roles_have(leaders, table->all[i].role))
			instance_set_add(&needs, i);
	instances_order(table, index, &needs, &record->restarts_with);
}

/* If a kept resource has to stop too, it stops before the old versions of its dependencies. */
static void order_kept(struct instances *table, const struct adopted_record *record)
{
	struct instance_set orphans = {0};
	for (uint16_t i = 0; i < table->count; i++)
		if (!instance_is_current(table, &table->all[i]) &&
		    instance_set_has(&record->needs, i))
			instance_set_add(&orphans, i);
	instances_order(table, record->successor, &orphans, &(struct instance_set){0});
}

/* To its dependents, the replacement of a resource is a restart. That matters to a shared
 * dependent, which has to stop if its undisturbed role leaves meanwhile. */
static void begin_replacement(struct instance_history *successor)
{
	if (successor->is_restarting || successor->failure >= FAILURE_RESTARTS)
		return;
	successor->state = INSTANCE_DOWN;
	successor->failure = FAILURE_NONE;
	successor->deadline = INSTANT_PAST;
	successor->is_restarting = true;
}

/* Adds the orphans to the table. Where the recorded orders contradict each other, the records of
 * shared resources give way. */
static void add_orphans(const struct adoption *adoption, struct instant now)
{
	struct instances *table = adoption->table;
	const uint16_t first = table->count;
	for (uint16_t k = 0; k < adoption->count; k++)
		table->all[table->count++] = instance_from(table, &adoption->records[k], now);
	for (unsigned pass = 0; pass < 3; pass++)
		for (uint16_t n = 0; n < adoption->count; n++) {
			const uint16_t k = adoption->order[n];
			const struct adopted_record *record = &adoption->records[k];
			if (record->fate != FATE_KEPT && (pass > 0 || !record->is_shared))
				order_orphan(table, first + k, record, pass > 1);
			if (record->fate == FATE_KEPT && pass == 2)
				order_kept(table, record);
		}
	for (uint16_t i = first; i < table->count; i++)
		if (table->all[i].fate != FATE_KEPT)
			instances_find_conflicts(table, i);
	for (uint16_t i = 0; i < first; i++)
		if (instance_set_has(&adoption->restarting, i))
			begin_replacement(&table->all[i].now);
}

/* The record of a shared resource also has the needs of roles that are not here. Where two records
 * need each other, the order of the roles that are here decides. */
static void resolve_contradictions(const struct adoption *adoption, uint16_t k)
{
	const struct instances *table = adoption->table;
	struct adopted_record *record = &adoption->records[k];
	for (uint16_t o = 0; o < adoption->count && record->successor != NO_INSTANCE; o++) {
		const struct adopted_record *other = &adoption->records[o];
		if (other->successor == NO_INSTANCE ||
		    !instance_set_has(&other->needs, table->count + k) ||
		    !instance_set_has(&table->all[other->successor].needs, record->successor))
			continue;
		instance_set_remove(&record->needs, table->count + o);
		instance_set_remove(&record->needs, other->successor);
		instance_set_remove(&record->restarts_with, table->count + o);
		instance_set_remove(&record->restarts_with, other->successor);
	}
}

void adoption_load(struct instances *table, struct adopted_record *records, uint16_t count,
                   struct instant now)
{
	struct adoption adoption = {.table = table, .records = records, .count = count};
	assert(table->count + count <= INSTANCES_MAX);
	instances_reorder(table);
	for (uint16_t k = 0; k < count; k++) {
		uint16_t at = k;
		for (;
		     at > 0 && records[adoption.order[at - 1]].is.identity > records[k].is.identity;
		     at--)
			adoption.order[at] = adoption.order[at - 1];
		adoption.order[at] = k;
		set_fate(&adoption, &records[k], judge(table, &records[k]));
	}
	for (uint16_t k = 0; k < count; k++)
		resolve_contradictions(&adoption, k);
	for (bool has_grown = true; has_grown;) {
		has_grown = false;
		for (uint16_t k = 0; k < count; k++)
			if (records[k].fate == FATE_KEPT && !can_stay(&adoption, &records[k])) {
				set_fate(&adoption, &records[k], FATE_DEPENDENT);
				has_grown = true;
			}
	}
	for (uint16_t k = 0; k < count; k++)
		if (records[k].fate == FATE_KEPT)
			keep(&adoption, &records[k]);
	add_orphans(&adoption, now);
}
