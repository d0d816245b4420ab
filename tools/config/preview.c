/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads a table as the next worker will, and runs the reconciler on it. Every operation succeeds at
 * once, and is noted instead of being executed.
 */
#include "tools/config/preview.h"

#include "daemon/resource/engine/cleanup.h"
#include "daemon/resource/engine/history.h"

/* How far ahead the preview simulates. This covers the longest delay of a restart in place. */
enum { HORIZON_MS = 10000 };

struct preview {
	struct table table;
	struct histories histories;
	struct run_records records;
	struct instance_set started, stopped;
};

static void pretend(struct preview *preview, struct reconcile_action action, struct instant now)
{
	static const enum input_kind answers[ACTION_KINDS] = {[ACTION_START] = INPUT_UP,
	                                                      [ACTION_STOP] = INPUT_DOWN,
	                                                      [ACTION_BEFORE_START] =
	                                                          INPUT_PREPARED,
	                                                      [ACTION_AFTER_STOP] = INPUT_FINISHED};
	const struct reconcile_input answer = {.kind = answers[action.kind],
	                                       .more_follows = true,
	                                       .role = action.role,
	                                       .instance = action.instance};
	if (action.kind == ACTION_START || action.kind == ACTION_STOP)
		instance_set_add(action.kind == ACTION_START ? &preview->started
		                                             : &preview->stopped,
		                 action.instance);
	reconcile_step(&preview->table.instances, &answer, now, &preview->table.actions);
}

static void converge(struct preview *preview)
{
	struct table *table = &preview->table;
	for (uint8_t i = 0; i < table->config->resource_count; i++)
		table_record(table, (struct reconcile_input){
					.kind = INPUT_FOUND,
					.instance = i,
					.found = table_keeps(table, &preview->records, i)
		                                     ? FOUND_UP
		                                     : FOUND_NOTHING});
	for (uint8_t r = 0; r < table->instances.role_count; r++)
		if (table->instances.roles[r].is_retired)
			table_record(table,
			             (struct reconcile_input){.kind = INPUT_RELEASE, .role = r});
	struct instant now = platform_now();
	for (const struct instant end = instant_plus(now, span_ms(HORIZON_MS));
	     instant_before(now, end);) {
		table->actions.count = 0;
		reconcile_step(&table->instances, &(struct reconcile_input){0}, now,
		               &table->actions);
		for (size_t a = 0; a < table->actions.count; a++)
			pretend(preview, table->actions.items[a], now);
		if (table->actions.count == 0)
			now = table->instances.deadline;
	}
}

static void report(const struct preview *preview, struct preview_listener listener, uint8_t role,
                   uint16_t index)
{
	const struct config *config = preview->table.config;
	bool stops = instance_set_has(&preview->stopped, index);
	for (uint16_t k = 0; k < preview->records.count; k++)
		stops |= preview->records.adopted[k].successor == index &&
		         instance_set_has(&preview->stopped, config->resource_count + k);
	listener.each(listener.context, role, config->resources[index].name,
	              stops                                        ? PREVIEW_RESTARTED
	              : instance_set_has(&preview->started, index) ? PREVIEW_STARTED
	                                                           : PREVIEW_KEPT);
}

static void report_all(const struct preview *preview, struct preview_listener listener)
{
	const struct instances *instances = &preview->table.instances;
	for (uint8_t r = 0; r < instances->role_count; r++)
		for (uint8_t l = 0;
		     roles_have(instances->active, r) && l < instances->roles[r].listing_count; l++)
			report(preview, listener, r, instances->roles[r].listings[l].instance);
	for (uint8_t i = 0; i < preview->table.config->resource_count; i++)
		if (instances->all[i].is.is_everywhere &&
		    instance_users(instances, &instances->all[i]) != 0)
			report(preview, listener, ROLES_MAX, i);
	for (uint16_t k = 0; k < preview->records.count; k++) {
		const struct adopted_record *record = &preview->records.adopted[k];
		if (record->successor == NO_INSTANCE ||
		    (record->is.is_everywhere &&
		     instance_users(instances, &instances->all[record->successor]) == 0))
			listener.each(listener.context,
			              record->is.is_everywhere ? ROLES_MAX : record->role,
			              preview->records.all[k].record.resource, PREVIEW_STOPPED);
	}
}

enum code reload_preview(const struct cleanup_options *asked, uint64_t stopped,
                         struct preview_listener listener, struct error *error)
{
	struct preview preview = {0};
	struct cleaning cleaning;
	enum code code = clean_begin(&cleaning, asked, error);
	cleaning.context.handover = handover_open(asked->run_dir, NULL, NULL);
	for (uint8_t r = 0; r < asked->config->setup.role_count; r++)
		stopped |= (uint64_t)asked->config->setup.roles[r].retired << r;
	if (code == CODE_OK)
		code = table_open(&preview.table, asked->config, error);
	if (code == CODE_OK)
		code = history_open(&preview.histories, &preview.table, error);
	if (code == CODE_OK) {
		table_record(&preview.table,
		             (struct reconcile_input){.kind = INPUT_ENABLE,
		                                      .roles = preview.table.listed & ~stopped});
		code = history_adopt(&preview.histories, &preview.table, &cleaning,
		                     &preview.records, error);
	}
	if (code == CODE_OK) {
		converge(&preview);
		report_all(&preview, listener);
	}
	records_clear(&preview.records);
	history_close(&preview.histories);
	table_close(&preview.table);
	handover_close(cleaning.context.handover);
	clean_end(&cleaning);
	return code;
}
