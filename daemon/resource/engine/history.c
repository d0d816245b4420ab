/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Saves and restores histories. A maintenance is saved as text, so it survives an upgrade of the
 * program. The rest of a history is saved in its in-memory layout, and is lost if its size changes.
 */
#include "daemon/resource/engine/history.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/digest.h"
#include "config/everywhere.h"
#include "config/print.h"
#include "config/text.h"
#include "daemon/resource/engine/cleanup.h"

struct saved_maintenance {
	struct ownership ownership;
	struct maintenance maintenance;
};

static const struct keyvalue_field fields[] = {
    {"role", KEYVALUE_BYTES, offsetof(struct saved_maintenance, ownership.role), 8},
    {"epoch", KEYVALUE_NUMBER, offsetof(struct saved_maintenance, ownership.epoch), 8},
    {"until", KEYVALUE_NUMBER, offsetof(struct saved_maintenance, maintenance.until.ns), 8},
    {"note", KEYVALUE_TEXT, offsetof(struct saved_maintenance, maintenance.reason),
     MAINTENANCE_REASON_BYTES},
};
static const struct keyvalue_format format = {"failoverd-maintenance 2", fields, 4, 4};

/* Returns the ownership of any one of `roles` that is present on this node, preferring a role that
 * is not being released. */
static struct ownership ownership_of(const struct table *table, uint64_t roles)
{
	const struct instances *instances = &table->instances;
	roles &= (roles & instances->active) != 0 ? instances->active : instances->present;
	for (uint8_t r = 0; roles != 0; r++)
		if (roles_have(roles, r))
			return (struct ownership){table->config->setup.roles[r].id,
			                          instances->roles[r].epoch};
	return (struct ownership){0};
}

static bool lasts(const struct table *table, struct ownership ownership)
{
	const uint8_t r = setup_role_of(&table->config->setup, ownership.role);
	return roles_have(table->instances.active, r) &&
	       table->instances.roles[r].epoch == ownership.epoch;
}

static void save_maintenance(struct handover *record, const char *kind, const char *name,
                             const struct saved_maintenance *saved)
{
	char key[HANDOVER_KEY_BYTES];
	(void)snprintf(key, sizeof key, "%s.%s", kind, name);
	if (saved->maintenance.until.ns == INSTANT_PAST.ns)
		handover_remove(record, HANDOVER_MAINTENANCE, key);
	else
		handover_save(record, HANDOVER_MAINTENANCE, key, &format, saved);
}

static struct maintenance find_maintenance(const struct table *table, struct handover *record,
                                           const char *kind, const char *name)
{
	struct saved_maintenance saved;
	char key[HANDOVER_KEY_BYTES];
	(void)snprintf(key, sizeof key, "%s.%s", kind, name);
	if (!handover_load(record, HANDOVER_MAINTENANCE, key, &format, &saved) ||
	    !lasts(table, saved.ownership) ||
	    instant_reached(platform_now(), saved.maintenance.until))
		return (struct maintenance){.until = INSTANT_PAST};
	plain_make(saved.maintenance.reason);
	return saved.maintenance;
}

void history_save_role(const struct histories *histories, const struct table *table,
                       struct handover *record, uint8_t role)
{
	save_maintenance(record, "role", table->config->setup.roles[role].name,
	                 &(struct saved_maintenance){ownership_of(table, UINT64_C(1) << role),
	                                             histories->of_role[role]});
}

void history_save(struct histories *histories, const struct table *table,
                  const struct resource *resource)
{
	const struct instance *instance = &table->instances.all[resource->instance];
	struct saved_history *saved = &histories->saved[resource->instance];
	struct handover *record = resource->context->handover;
	struct ownership ownership = ownership_of(table, instance->roles);
	if (ownership.epoch == 0 && instance_users(&table->instances, instance) != 0)
		ownership.epoch = EVERYWHERE_EPOCH;
	if (memcmp(&saved->history, &instance->now, sizeof saved->history) == 0 &&
	    memcmp(&saved->ownership, &ownership, sizeof ownership) == 0)
		return;
	if (instant_later(saved->history.maintenance_until, instance->now.maintenance_until).ns > 0)
		save_maintenance(record, "resource", resource->config->name,
		                 &(struct saved_maintenance){
				     ownership, histories->of_instance[resource->instance]});
	saved->ownership = ownership;
	memcpy(&saved->history, &instance->now, sizeof saved->history);
	memcpy(saved->detail, resource->detail, DETAIL_BYTES);
	memcpy(saved->last_failure, resource->last_failure, DETAIL_BYTES);
	handover_put(record, HANDOVER_RESOURCES, resource->config->name, saved, sizeof *saved);
}

static bool is_instant(struct instant at)
{
	return at.ns >= INSTANT_PAST.ns && at.ns <= INSTANT_NEVER.ns;
}

static bool is_valid(const struct instance_history *history)
{
	return (unsigned)history->state < INSTANCE_STATES &&
	       (unsigned)history->failure <= FAILURE_FINAL &&
	       *(const uint8_t *)&history->is_restarting <= 1 &&
	       history->recent_count <= RESTARTS_MAX && is_instant(history->since) &&
	       is_instant(history->deadline) && is_instant(history->up_at);
}

/* Returns whether a saved history is still valid. The history of an instance without a role on this
 * node is only used for the status. */
static bool applies(const struct table *table, const struct instance *instance,
                    const struct saved_history *found)
{
	if (instance_users(&table->instances, instance) == 0)
		return found->history.state == INSTANCE_DOWN;
	return instance->is.is_everywhere ? found->ownership.epoch != 0
	                                  : lasts(table, found->ownership);
}

static void restore(struct histories *histories, struct table *table, struct handover *record,
                    uint8_t index)
{
	const struct instance *instance = &table->instances.all[index];
	const char *name = table->config->resources[index].name;
	struct saved_history found, *saved = &histories->saved[index];
	if (handover_get(record, HANDOVER_RESOURCES, name, &found, sizeof found) &&
	    found.program == saved->program && is_valid(&found.history) &&
	    applies(table, instance, &found)) {
		table_record(table,
		             (struct reconcile_input){.kind = INPUT_HISTORY,
		                                      .instance = index,
		                                      .history = &found.history,
		                                      .is_so = found.edition != saved->edition});
		memcpy(saved->detail, found.detail, DETAIL_BYTES - 1);
		memcpy(saved->last_failure, found.last_failure, DETAIL_BYTES - 1);
		plain_make(saved->detail);
		plain_make(saved->last_failure);
	}
	if ((instance->roles & table->instances.active) != 0)
		histories->of_instance[index] = find_maintenance(table, record, "resource", name);
	table_record(table, (struct reconcile_input){.kind = INPUT_MAINTAIN,
	                                             .instance = index,
	                                             .until = histories->of_instance[index].until});
}

struct search {
	const struct cleaning *cleaning;
	struct run_records *records;
};

static enum code add_if_adopted(void *context, const char *name,
                                const struct run_record *run_record, struct error *error)
{
	const struct search *search = context;
	const struct resource_part *part = clean_part_of(name, run_record);
	const uint8_t role = clean_adopting_role(search->cleaning, run_record);
	return part == NULL || part->matches == NULL || role == NOT_ADOPTED
	           ? CODE_OK
	           : records_add(search->records, run_record, part, role, error);
}

enum code history_adopt(struct histories *histories, struct table *table,
                        const struct cleaning *cleaning, struct run_records *records,
                        struct error *error)
{
	const struct config *config = table->config;
	const uint64_t *epochs = cleaning->asked->adopted;
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		if (epochs[r] == 0 || !roles_have(table->listed, r))
			continue;
		table_record(table, (struct reconcile_input){
					.kind = INPUT_ADOPT, .role = r, .epoch = epochs[r]});
		histories->of_role[r] = find_maintenance(table, cleaning->context.handover, "role",
		                                         config->setup.roles[r].name);
		table_record(table, (struct reconcile_input){.kind = INPUT_MAINTAIN,
		                                             .role = r,
		                                             .instance = NO_INSTANCE,
		                                             .until = histories->of_role[r].until});
	}
	for (uint8_t i = 0; i < config->resource_count; i++)
		if ((table->instances.all[i].roles & table->listed) != 0)
			restore(histories, table, cleaning->context.handover, i);
	const enum code code = run_records_read(cleaning->context.run_dir, add_if_adopted,
	                                        &(struct search){cleaning, records}, error);
	return code == CODE_OK ? table_load(table, &cleaning->context, records, error) : code;
}

enum code history_open(struct histories *histories, const struct table *table, struct error *error)
{
	const struct config *config = table->config;
	histories->saved = calloc(config->resource_count + 1U, sizeof *histories->saved);
	histories->of_instance = calloc(config->resource_count + 1U, sizeof(struct maintenance));
	histories->of_role = calloc(config->setup.role_count + 1U, sizeof(struct maintenance));
	if (histories->saved == NULL || histories->of_instance == NULL ||
	    histories->of_role == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	for (uint8_t i = 0; i < config->resource_count; i++) {
		const struct instance *instance = &table->instances.all[i];
		histories->of_instance[i].until = INSTANT_PAST;
		histories->saved[i].program =
		    digest_program(&config->resources[i]) + instance->is.identity;
		memcpy(&histories->saved[i].history, &instance->now, sizeof instance->now);
	}
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		const struct local_role *role = &table->instances.roles[r];
		const uint32_t digest = roles_have(table->listed, r) && !role->is_retired
		                            ? digest_role(config, r, FOR_THIS_HOST)
		                            : 0;
		histories->of_role[r].until = INSTANT_PAST;
		for (uint8_t l = 0; l < role->listing_count; l++)
			histories->saved[role->listings[l].instance].edition += digest;
	}
	return CODE_OK;
}

void history_close(struct histories *histories)
{
	free(histories->saved);
	free(histories->of_instance);
	free(histories->of_role);
}
