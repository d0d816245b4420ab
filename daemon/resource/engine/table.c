/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Translates the configuration and the run records into the plain data of the reconciler. Makes no
 * decisions.
 */
#include "daemon/resource/engine/table.h"

#include <stdlib.h>
#include <string.h>

#include "config/digest.h"
#include "config/everywhere.h"
#include "config/role.h"
#include "daemon/resource/kinds/script_command.h"
#include "daemon/resource/kinds/table.h"

static_assert((int)CONFIG_TIMES_MAX <= (int)RESTARTS_MAX, "the history has every restart");
static_assert(3 * CONFIG_RESOURCES_MAX <= INSTANCES_MAX, "there is room for two files' records");

static struct instance_definition definition_of(const struct config_resource *config)
{
	const struct resource_ops *kind = resource_kind(config->type);
	const bool needs_status = kind->dialect != NULL && kind->dialect->is_stop_confirmed;
	return (struct instance_definition){.name = name_id(config->name),
	                                    .identity = digest_identity(config),
	                                    .start_timeout = times_of(config, NULL).start,
	                                    .stop_timeout = times_of(config, NULL).stop,
	                                    .restarts = config->restarts,
	                                    .window = config->restart_window,
	                                    .stop_proof = kind->basis == BASIS_UNIT ? STOP_IS_PROOF
	                                                  : needs_status ? STOP_NEEDS_STATUS
	                                                                 : STOP_IS_BELIEVED,
	                                    .is_address = type_is_address(config),
	                                    .is_in_background =
	                                        type_at(config->type)->is_in_background,
	                                    .is_everywhere = config->everywhere,
	                                    .is_stateless = kind->parts->what == NULL,
	                                    .restarts_dependents = config->restart_dependents,
	                                    .leaves_strays = config->stray == STRAY_REPORT};
}

static bool is_same(const struct config_resource *a, const struct config_resource *b)
{
	if (a->everywhere || b->everywhere)
		return a->everywhere == b->everywhere && strcmp(a->name, b->name) == 0;
	return !type_is_address(a) && place_is_same(a, b);
}

static void define_instances(struct table *table)
{
	const struct config *config = table->config;
	bool is_own[CONFIG_RESOURCES_MAX] = {false};
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		if (!setup_role_lists(&config->setup.roles[r], config->setup.self))
			continue;
		table->listed |= UINT64_C(1) << r;
		for (uint8_t l = 0; l < config->roles[r].resource_count; l++)
			is_own[config->roles[r].resources[l]] = true;
	}
	for (uint8_t i = 0; i < config->resource_count; i++) {
		uint8_t first = is_own[i] ? 0 : i;
		while (first < i && !(is_own[first] &&
		                      is_same(&config->resources[first], &config->resources[i])))
			first++;
		table->instance_of[i] = first;
		table->instances.all[i].is = definition_of(&config->resources[i]);
	}
}

static struct instance_set instances_in(const struct table *table, uint8_t role, slot_set slots)
{
	const struct config_role *of = &table->config->roles[role];
	struct instance_set set = {0};
	for (uint8_t l = 0; l < of->resource_count; l++)
		if (set_has(slots, l))
			instance_set_add(&set, table->instance_of[of->resources[l]]);
	return set;
}

/* Fills in role `r` of the table. A role that this node may not own lists only the resources that
 * could be strays here. */
static bool define_role(struct table *table, uint8_t r)
{
	const struct config *config = table->config;
	const bool is_listed = roles_have(table->listed, r);
	struct local_role *role = &table->instances.roles[r];
	role->leaders = config->setup.roles[r].with;
	role->is_retired = config->setup.roles[r].retired;
	role->has_hook = is_listed && hook_limit(config, r).ns > 0;
	role->listings = calloc(config->roles[r].resource_count + 1U, sizeof *role->listings);
	for (uint8_t l = 0; role->listings != NULL && l < config->roles[r].resource_count; l++) {
		const uint8_t index = table->instance_of[config->roles[r].resources[l]];
		const struct config_resource *resource = &config->resources[index];
		table->instances.all[index].is.is_following |=
		    is_listed && config->setup.roles[r].follows;
		if (is_listed ||
		    (type_key(resource->type, "stray") != NULL && !resource->everywhere &&
		     config->setup.members[config->setup.self].is_node))
			role->listings[role->listing_count++] = (struct listing){
			    .instance = index,
			    .is_critical = is_listed && config_is_critical(config, r, l),
			    .needs = instances_in(table, r, needs_of(config, r, l)),
			    .restarts_with =
				instances_in(table, r, needs_restarted_by(config, r, l))};
	}
	return role->listings != NULL;
}

/* Makes room for `more` instances, and for their actions. */
static bool grow(struct table *table, uint16_t more)
{
	struct instances grown = table->instances;
	grown.count += more;
	struct instance *all = realloc(grown.all, (grown.count + 1U) * sizeof *all);
	if (all == NULL)
		return false;
	memset(all + table->instances.count, 0, more * sizeof *all);
	table->instances.all = all;
	struct reconcile_action *items =
	    realloc(table->actions.items, reconcile_actions_max(&grown) * sizeof *items);
	if (items != NULL)
		table->actions.items = items;
	return items != NULL;
}

enum code table_open(struct table *table, const struct config *config, struct error *error)
{
	struct instances *instances = &table->instances;
	*table = (struct table){.config = config, .instances.role_count = config->setup.role_count};
	instances->roles = calloc(instances->role_count + 1U, sizeof *instances->roles);
	if (instances->roles == NULL || !grow(table, config->resource_count))
		return error_set(error, CODE_SYSTEM, "out of memory");
	instances->count = config->resource_count;
	define_instances(table);
	for (uint8_t r = 0; r < instances->role_count; r++)
		if (!define_role(table, r))
			return error_set(error, CODE_SYSTEM, "out of memory");
	instances_link(instances);
	return CODE_OK;
}

void table_close(struct table *table)
{
	for (uint8_t r = 0; table->instances.roles != NULL && r < table->instances.role_count; r++)
		free(table->instances.roles[r].listings);
	free(table->instances.roles);
	free(table->instances.all);
	free(table->actions.items);
}

void table_record(struct table *table, struct reconcile_input input)
{
	input.more_follows = true;
	reconcile_step(&table->instances, &input, platform_now(), &table->actions);
}

/* --- run records */

enum code records_add(struct run_records *records, const struct run_record *record,
                      const struct resource_part *part, uint8_t role, struct error *error)
{
	if (records->count == INSTANCES_MAX - CONFIG_RESOURCES_MAX)
		return error_set(
		    error, CODE_TOO_LARGE,
		    "too many resources: the run directory has records of more than %u",
		    records->count);
	struct record_entry *all = realloc(records->all, (records->count + 1U) * sizeof *all);
	if (all == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	records->all = all;
	all[records->count++] = (struct record_entry){*record, part, role};
	return CODE_OK;
}

void records_clear(struct run_records *records)
{
	free(records->all);
	free(records->adopted);
	*records = (struct run_records){0};
}

static void compare_with_file(const struct config *config, const struct resource_context *context,
                              const struct record_entry *entry, struct adopted_record *adopted)
{
	for (uint8_t i = 0; i < config->resource_count; i++) {
		const struct config_resource *resource = &config->resources[i];
		const struct resource_ops *kind = resource_kind(resource->type);
		if (strcmp(resource->name, entry->record.resource) != 0 ||
		    kind->parts != entry->part ||
		    !entry->part->matches(context, resource, &entry->record))
			continue;
		instance_set_add(&adopted->matches, i);
		if (adopted->state == RECORD_CONTINUES && kind->continues != NULL &&
		    !kind->continues(context, resource, &entry->record))
			adopted->state = RECORD_INTERRUPTED;
	}
}

static struct adopted_record translate(const struct table *table, const struct run_records *records,
                                       const struct record_entry *entry)
{
	const struct run_record *record = &entry->record;
	const uint16_t first = table->instances.count;
	const bool is_everywhere = entry->role == instances_node(&table->instances);
	struct adopted_record adopted = {
	    .is = {.name = name_id(record->resource),
	           .identity = (uint32_t)record->place.identity,
	           .stop_timeout = record->stop_timeout,
	           .is_address = record->kind == RECORD_ADDRESS,
	           .is_everywhere = is_everywhere},
	    .role = entry->role,
	    .epoch = record->epoch,
	    .state = record->is_stopping ? RECORD_STOPPING : RECORD_CONTINUES,
	    .is_shared = record->place.is_shared || everywhere_is_role(record->role),
	    .is_optional = record->place.is_optional};
	for (uint16_t i = 0; record->place.needs[0] != '\0' && i < first + records->count; i++) {
		const char *name = i < first ? table->config->resources[i].name
		                             : records->all[i - first].record.resource;
		if (place_needs(&record->place, name))
			instance_set_add(&adopted.needs, i);
		if (place_restarts_with(&record->place, name))
			instance_set_add(&adopted.restarts_with, i);
	}
	return adopted;
}

enum code table_load(struct table *table, const struct resource_context *context,
                     struct run_records *records, struct error *error)
{
	records->adopted = calloc(records->count + 1U, sizeof *records->adopted);
	if (records->adopted == NULL || !grow(table, records->count))
		return error_set(error, CODE_SYSTEM, "out of memory");
	for (uint16_t k = 0; k < records->count; k++) {
		records->adopted[k] = translate(table, records, &records->all[k]);
		compare_with_file(table->config, context, &records->all[k], &records->adopted[k]);
	}
	adoption_load(&table->instances, records->adopted, records->count, platform_now());
	return CODE_OK;
}

bool table_keeps(const struct table *table, const struct run_records *records, uint16_t index)
{
	const struct instance *instance = &table->instances.all[index];
	for (uint16_t k = 0; k < records->count; k++)
		if (records->adopted[k].successor == index)
			return records->adopted[k].fate == FATE_KEPT;
	return instance->is.is_stateless && instance_users(&table->instances, instance) != 0;
}

enum code record_define(const struct record_entry *entry, const struct resource_context *context,
                        struct config_resource *config, struct error *error)
{
	memcpy(config->name, entry->record.resource, sizeof config->name);
	config->stop_timeout = entry->record.stop_timeout;
	/* Set the start timeout and the status interval to dummy values. They are not used, but if
	 * they were unset, an OCF agent would be asked for its advised times. */
	config->start_timeout = config->status_interval = times_of(config, NULL).stop;
	return entry->part->define(context, &entry->record, config, error);
}
