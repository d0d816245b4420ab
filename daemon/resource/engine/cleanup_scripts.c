/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the reconciler for a cleanup, on an event loop of its own. The recorded scripts are orphans,
 * and no resource is wanted. The script kind stops them as in a release, using the recorded
 * dialect.
 *
 * No lease covers these scripts, so another node may already run them. A script that cannot be
 * stopped therefore keeps its run record, but does not hold up the others.
 */
#include <stdlib.h>
#include <string.h>

#include "config/replicated.h"
#include "daemon/replica/driver.h"
#include "daemon/resource/engine/cleanup.h"
#include "daemon/resource/kinds/script.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/tracking.h"

enum orphan_stage { NOT_BEGUN, UNDER_WAY, ANSWERED, CLOSED };

struct orphan {
	/* must be first, so that a resource pointer can be cast to its orphan */
	struct resource resource;
	struct resource_context context;
	struct config_resource config;
	const struct record_entry *entry;
	enum orphan_stage progress;
	struct error error; /* why the stop failed; CODE_OK if it has not failed */
};

struct run {
	const struct cleaning *cleaning;
	struct table table;
	struct orphan *orphans; /* one for each run record */
	uint16_t count, closed;
	struct user self;
	uv_loop_t loop;
	struct timer *turn;
	struct instant give_up_at; /* A stop that fails before this time is retried. */
};

static void on_report(struct resource *resource, enum kind_report report)
{
	const struct run *run = resource->owner;
	(void)report;
	((struct orphan *)resource)->progress = ANSWERED;
	timer_set(run->turn, (struct span){0});
}

static void on_stop_failed(struct resource *resource)
{
	const struct run *run = resource->owner;
	struct orphan *orphan = (struct orphan *)resource;
	char why[2 * DETAIL_BYTES];
	if (!resource->is_stop_final && instant_before(resource->stop_due, run->give_up_at))
		return;
	script_describe_stop(resource, why, sizeof why);
	(void)error_set(
	    &orphan->error, CODE_SYSTEM, "%s; stop the resource by hand, then delete %s/left.%s.%s",
	    why, resource->context->run_dir, orphan->entry->part->what, resource->config->name);
	on_report(resource, REPORT_FAILED);
}

static void ignore(struct resource *resource)
{
	(void)resource;
}

static const struct resource_listener listener = {.report = on_report,
                                                  .stop_failed = on_stop_failed,
                                                  .fitness = ignore,
                                                  .observed = ignore,
                                                  .retimed = ignore};

/* Starts stopping an orphan. A replicated resource is treated as a script here: the resource's stop
 * command is `demote`, and its copy's stop command is `stop`. */
static enum code begin(struct run *run, struct orphan *orphan, struct error *error)
{
	const struct run_record *record = &orphan->entry->record;
	struct config_resource *config = &orphan->config;
	struct error why;
	orphan->context = run->cleaning->context;
	orphan->context.loop = &run->loop;
	orphan->context.self = platform_self(&run->self, NULL) == CODE_OK ? &run->self : NULL;
	if (orphan->context.node[0] == '\0')
		orphan->context.node = record->node;
	if (script_check_unit(&orphan->context, record, &why) != CODE_OK)
		run->cleaning->asked->report(run->cleaning->asked->context, why.text);
	if (record_define(&(struct record_entry){*record, script_parts, 0}, &orphan->context,
	                  config, error) != CODE_OK)
		return error->code;
	if (orphan->entry->part == driver_parts)
		replicated_command(config, "stop", &config->stop);
	orphan->resource = (struct resource){
	    .config = config,
	    .context = &orphan->context,
	    .ops = resource_kind(config->type),
	    .role = record->role,
	    .epoch = record->epoch,
	    .reason = {config->type == RESOURCE_REPLICATED ? "lease-over" : "cleanup", ""},
	    .recorded = record,
	    .listener = &listener,
	    .owner = run,
	    .is_fit = true};
	return script_clean_up(&orphan->resource, error);
}

/* Executes a reconciler action. Only an orphan's first stop or kill counts, because the script kind
 * times the stop command itself. */
static void execute(struct run *run, const struct reconcile_action *action)
{
	const uint8_t first = run->table.config->resource_count;
	if ((action->kind != ACTION_STOP && action->kind != ACTION_KILL) ||
	    action->instance < first)
		return;
	struct orphan *orphan = &run->orphans[action->instance - first];
	if (orphan->progress != NOT_BEGUN)
		return;
	orphan->progress = UNDER_WAY;
	/* Use a local error for begin(): the stop may fail at once, which sets orphan->error. */
	struct error error;
	if (begin(run, orphan, &error) == CODE_OK)
		return;
	orphan->error = error;
	orphan->resource = (struct resource){.owner = run};
	on_report(&orphan->resource, REPORT_FAILED);
}

static void finish(struct run *run, uint16_t k)
{
	struct orphan *orphan = &run->orphans[k];
	const char *name = orphan->entry->record.resource;
	if (orphan->resource.kind != NULL)
		script_close(&orphan->resource);
	orphan->progress = CLOSED;
	run->closed++;
	table_record(&run->table,
	             (struct reconcile_input){.kind = INPUT_DOWN,
	                                      .instance = run->table.config->resource_count + k});
	if (orphan->error.code != CODE_OK)
		return;
	tracking_remove_part(&run->cleaning->context, orphan->entry->part, name);
	clean_report(run->cleaning, name,
	             orphan->entry->part == driver_parts ? "its copy of the data running: stopped"
	                                                 : "it running: stopped");
}

static void take_turn(void *context)
{
	struct run *run = context;
	struct table *table = &run->table;
	for (uint16_t k = 0; k < run->count; k++)
		if (run->orphans[k].progress == ANSWERED)
			finish(run, k);
	table->actions.count = 0;
	reconcile_step(&table->instances, &(struct reconcile_input){.kind = INPUT_TIME},
	               platform_now(), &table->actions);
	for (size_t a = 0; a < table->actions.count; a++)
		execute(run, &table->actions.items[a]);
	if (run->closed == run->count)
		timer_close(run->turn);
}

static enum code run_loop(struct run *run, struct run_records *scripts, struct error *error)
{
	const struct span force_for = run->cleaning->asked->force_for;
	if (table_open(&run->table, run->cleaning->config, error) != CODE_OK ||
	    table_load(&run->table, &run->cleaning->context, scripts, error) != CODE_OK)
		return error->code;
	run->orphans = calloc(scripts->count, sizeof *run->orphans);
	run->turn = run->orphans != NULL ? timer_open(&run->loop, take_turn, run) : NULL;
	if (run->turn == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	for (; run->count < scripts->count; run->count++)
		run->orphans[run->count].entry = &scripts->all[run->count];
	run->give_up_at = instant_plus(platform_now(), force_for);
	if (force_for.ns > 0)
		table_record(&run->table,
		             (struct reconcile_input){.kind = INPUT_FORCE,
		                                      .role = instances_node(&run->table.instances),
		                                      .limit = force_for});
	timer_set(run->turn, (struct span){0});
	(void)uv_run(&run->loop, UV_RUN_DEFAULT);
	return CODE_OK;
}

enum code cleanup_scripts(struct cleaning *cleaning, struct run_records *scripts,
                          void (*failed)(struct cleaning *cleaning,
                                         const struct record_entry *script, struct error *why),
                          struct error *error)
{
	struct run run = {.cleaning = cleaning};
	const int problem = uv_loop_init(&run.loop);
	if (problem != 0)
		return error_set(error, CODE_SYSTEM, "cannot create an event loop: %s",
		                 uv_strerror(problem));
	const enum code code = run_loop(&run, scripts, error);
	(void)uv_loop_close(&run.loop);
	for (uint16_t k = 0; k < run.count; k++) {
		struct orphan *orphan = &run.orphans[k];
		assert(orphan->progress == CLOSED);
		if (orphan->error.code == CODE_OK)
			continue;
		(void)error_wrap(&orphan->error, "resource %s", orphan->entry->record.resource);
		failed(cleaning, orphan->entry, &orphan->error);
	}
	table_close(&run.table);
	free(run.orphans);
	return code;
}
