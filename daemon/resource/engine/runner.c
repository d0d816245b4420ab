/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The runner: opens the resources of this node, adopts what an earlier worker left running, and
 * turns the worker's requests into inputs of the reconciler.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/platform/fallback.h"
#include "daemon/resource/address/stale_flows.h"
#include "daemon/resource/address/vip.h"
#include "daemon/resource/engine/runner_state.h"
#include "daemon/resource/kinds/script.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/probe/probe.h"
#include "daemon/resource/tracking.h"

/* Returns the role's resource at index `place`, or NULL if the role has no such resource here. */
static struct resource *resource_in(const struct runner *runner, uint8_t role, uint8_t place)
{
	const struct local_role *local = role_at(runner, role);
	assert(role < runner->table.instances.role_count);
	return roles_have(runner->table.listed, role) && place < local->listing_count
	           ? runner->resources[local->listings[place].instance]
	           : NULL;
}

/* --- the member's orders */

void runner_explain(struct runner *runner, uint8_t role, const char *reason,
                    const char *previous_owner)
{
	runner->roles[role].reason = (struct resource_reason){reason, previous_owner};
}

/* Prepares the likely start of a role. Only one of its resources is prepared, because creating a
 * process blocks the event loop. */
void runner_expect(struct runner *runner, uint8_t role, struct span limit)
{
	const struct instant now = platform_now();
	struct resource *resource;
	unsigned others = 0;
	for (uint8_t r = 0; r < runner->table.instances.role_count; r++)
		others += r != role && instant_before(now, runner->roles[r].expected_until);
	for (uint8_t l = 0;
	     others < RUNNER_EXPECTED_MAX && (resource = resource_in(runner, role, l)) != NULL; l++)
		if (resource->ops->expect != NULL && !resource->config->everywhere &&
		    instance_at(runner, resource->instance)->roles == UINT64_C(1) << role) {
			runner->roles[role].expected_until = instant_plus(now, limit);
			resource->ops->expect(resource, limit);
			return;
		}
}

void runner_prepare(struct runner *runner, uint8_t role, uint64_t epoch)
{
	struct resource *resource;
	for (uint8_t l = 0; (resource = resource_in(runner, role, l)) != NULL; l++)
		if (resource->ops->prepare != NULL)
			resource->ops->prepare(resource, epoch);
}

void runner_start(struct runner *runner, uint8_t role, uint64_t epoch)
{
	assert(roles_have(runner->table.listed, role));
	runner->roles[role].news &= ~(1U << NEWS_RELEASED);
	runner->roles[role].was_forced = false;
	runner->roles[role].service = SERVICE_STARTING;
	runner->roles[role].proven_at = INSTANT_NEVER;
	runner_step(runner,
	            (struct reconcile_input){.kind = INPUT_START, .role = role, .epoch = epoch});
}

void runner_release(struct runner *runner, uint8_t r, uint64_t epoch, bool forced,
                    struct span limit)
{
	struct runner_role *role = &runner->roles[r];
	role->news &= ~(1U << NEWS_STARTED | 1U << NEWS_FAILED | 1U << NEWS_DROPPED);
	role->release_epoch = epoch;
	role->was_forced |= forced;
	if (role->hook != NULL)
		hook_release(role->hook, role->reason, forced);
	runner_step(runner, (struct reconcile_input){.kind = forced ? INPUT_FORCE : INPUT_RELEASE,
	                                             .role = r,
	                                             .limit = limit});
}

void runner_demand(struct runner *runner, struct role_demand demand)
{
	if (memcmp(&demand, &runner->demand, sizeof demand) == 0)
		return;
	runner->demand = demand;
	runner_step_soon(runner,
	                 (struct reconcile_input){.kind = INPUT_ENABLE,
	                                          .roles = demand.started & runner->table.listed});
}

struct span runner_leave(struct runner *runner, bool forced, struct span limit)
{
	const uint8_t node = instances_node(&runner->table.instances);
	runner->roles[node].reason.word = "shutdown";
	if (role_is_releasing(runner, node) ? forced : role_at(runner, node)->phase == LOCAL_UP)
		runner_release(runner, node, 0, forced, limit);
	return role_is_releasing(runner, node) ? runner_times(runner, node).stop : (struct span){0};
}

void runner_lease(struct runner *runner, uint8_t role, struct lifetime_lease lease)
{
	const struct resource_context *context = &runner->context;
	struct error error;
	address_lifetime_update(context->lifetime, role, lease);
	if (address_lifetime_trouble(context->lifetime, &error))
		log_write(context->log, error.code == CODE_DAMAGED ? LEVEL_ERROR : LEVEL_WARNING,
		          "address lifetimes: %s", error.text);
}

unsigned runner_announce(struct runner *runner, uint8_t role)
{
	struct resource *resource;
	unsigned count = 0;
	for (uint8_t l = 0; (resource = resource_in(runner, role, l)) != NULL; l++)
		if (resource->ops->announce != NULL)
			count += resource->ops->announce(resource);
	return count;
}

/* --- strays */

void runner_set_monitors(struct runner *runner, struct stray_monitors monitors)
{
	runner->monitors = monitors;
}

void runner_watch(struct runner *runner, uint8_t resource, bool is_on, uint64_t roles)
{
	const struct reconcile_input input = {
	    .kind = INPUT_WATCH, .instance = resource, .is_so = is_on, .roles = roles};
	const struct stray_watch *stray = &instance_at(runner, resource)->stray;
	if (stray->state != STRAY_NONE || stray->confirm_by.ns != INSTANT_PAST.ns)
		runner_step_soon(runner, input);
	/* Only record the input: it has no consequences now, and a takeover should not wait for a
	 * step. */
	else
		table_record(&runner->table, input);
}

void runner_observe(struct runner *runner, uint8_t resource, enum monitor_finding finding)
{
	const struct reconcile_input input = {
	    .kind = INPUT_FINDING, .instance = resource, .finding = finding};
	/* After a boot these come for several resources at once, whose stops have an order. */
	if (finding == FINDING_LEFT)
		runner_step_soon(runner, input);
	else
		runner_step(runner, input);
}

void runner_drain(struct runner *runner, bool is_drained)
{
	if (is_drained != runner->table.instances.is_drained)
		runner_step(runner,
		            (struct reconcile_input){.kind = INPUT_DRAIN, .is_so = is_drained});
}

/* --- an operator's commands */

void runner_clear(struct runner *runner, uint8_t role)
{
	for (uint16_t i = 0; i < runner->table.instances.count; i++) {
		const struct instance *instance = instance_at(runner, i);
		struct resource *resource = runner->resources[i];
		/* Decide whether the instance belongs to the role. An orphan that ran everywhere
		 * belongs to every role, since its run record does not say which roles listed
		 * it. */
		const bool is_own = instance->fate == FATE_KEPT
		                        ? roles_have(instance->roles, role)
		                        : instance->role == role || instance->is.is_everywhere;
		if (is_own && resource->may_run && resource->ops->clear != NULL)
			resource->ops->clear(resource);
		if (is_own)
			oversight_clear(runner->oversight, resource);
	}
	runner_step(runner, (struct reconcile_input){.kind = INPUT_CLEAR, .role = role});
}

void runner_maintain(struct runner *runner, uint8_t role, uint8_t scope,
                     const struct maintenance *maintenance)
{
	const struct resource *resource = resource_in(runner, role, scope);
	const uint16_t index = resource != NULL ? resource->instance : NO_INSTANCE;
	const struct span left = instant_since(maintenance->until, platform_now());
	char span[SPAN_TEXT_BYTES];
	span_text(span_ms((left.ns / span_ms(1000).ns + 1) * 1000), span);
	if (left.ns > span_ms(1).ns)
		log_write(runner->context.log, LEVEL_WARNING,
		          "%s %s: in maintenance for %s: failures are ignored%s%s",
		          resource != NULL ? "resource" : "role",
		          resource != NULL ? resource->config->name : role_name(runner, role), span,
		          maintenance->reason[0] != '\0' ? ": " : "", maintenance->reason);
	if (resource != NULL) {
		runner->histories.of_instance[index] = *maintenance;
	} else {
		runner->histories.of_role[role] = *maintenance;
		history_save_role(&runner->histories, &runner->table, runner->context.handover,
		                  role);
	}
	news_add(runner, UINT64_C(1) << role, NEWS_MAINTENANCE);
	runner_step(runner, (struct reconcile_input){.kind = INPUT_MAINTAIN,
	                                             .role = role,
	                                             .instance = index,
	                                             .until = maintenance->until});
	handover_flush(runner->context.handover);
}

static void answer(void *context, enum verdict verdict)
{
	struct runner_role *role = context;
	role->verdict = verdict;
	news_add(role->runner, UINT64_C(1) << (role - role->runner->roles), NEWS_ANSWERED);
}

/* Restarts the resource `named`, or the whole role if `named` is NULL. A list of addresses has one
 * instance for each address, and all of them are restarted. */
static void restart(struct runner *runner, uint8_t role, const struct resource *named)
{
	struct instance_set instances = {0};
	const struct resource *part;
	for (uint8_t l = 0; named != NULL && (part = resource_in(runner, role, l)) != NULL; l++)
		if (part == named ||
		    (part->config->turn != 0 && part->config->whole == named->instance))
			instance_set_add(&instances, part->instance);
	log_write(runner->context.log, LEVEL_INFO, "%s %s: restarting on request",
	          named != NULL ? "resource" : "role",
	          named != NULL ? named->config->name : role_name(runner, role));
	runner_step(runner,
	            (struct reconcile_input){.kind = INPUT_RESTART,
	                                     .role = role,
	                                     .instances = named != NULL ? &instances : NULL});
	if (role_at(runner, role)->phase != LOCAL_FAILED)
		runner->roles[role].news &= ~(1U << NEWS_FAILED);
}

void runner_command(struct runner *runner, uint8_t r, uint64_t name, bool reloads)
{
	struct runner_role *role = &runner->roles[r];
	struct resource *resource;
	for (uint8_t l = 0; (resource = resource_in(runner, r, l)) != NULL; l++)
		if (name_id(resource->config->name) == name)
			break;
	if (resource == NULL && (name != 0 || reloads)) {
		answer(role, VERDICT_MISMATCH);
	} else if (!reloads) {
		restart(runner, r, resource);
	} else if (resource->ops->reload == NULL) {
		answer(role, VERDICT_UNSUPPORTED);
	} else if (instance_at(runner, resource->instance)->now.state != INSTANCE_UP) {
		answer(role, VERDICT_NOT_UP);
	} else {
		log_write(runner->context.log, LEVEL_INFO, "resource %s: reloading on request",
		          resource->config->name);
		oversight_reload(runner->oversight, resource);
		resource->ops->reload(resource, (struct reload_answer){answer, role});
	}
}

/* --- opening resources */

/* An orphan carries its own definition. `resource` must be first, so that freeing it frees the
 * whole orphan. */
struct orphan {
	struct resource resource;
	struct run_record entry;
	struct config_resource config;
};

/* Opens `resource` as instance `index`, and takes ownership of it. Its `config` and `ops` must be
 * set. */
static enum code open_resource(struct runner *runner, struct resource *resource, uint16_t index,
                               enum code (*open)(struct resource *, struct error *),
                               struct error *error)
{
	resource->context = &runner->context;
	resource->listener = &runner_listener;
	resource->owner = runner;
	resource->instance = index;
	resource->is_fit = true;
	resource->proven_at = INSTANT_NEVER;
	runner_assign(runner, resource, instance_at(runner, index)->role);
	runner->resources[index] = resource;
	if (open(resource, error) == CODE_OK)
		return CODE_OK;
	const enum code code = error_wrap(error, "resource %s", resource->config->name);
	runner->resources[index] = NULL;
	free(resource);
	return code;
}

static void close_resource(struct resource *resource)
{
	resource->ops->close(resource);
	probing_close(resource);
}

static enum code open_with_probes(struct resource *resource, struct error *error)
{
	TRY(resource->ops->open(resource, error));
	const enum code code = probing_open(resource, error);
	if (code != CODE_OK)
		close_resource(resource);
	return code;
}

/* Opens a configured resource that a role lists. A resource that can only be a stray here is opened
 * without its probes and its agent's advice. */
static enum code open_configured(struct runner *runner, uint8_t index, struct error *error)
{
	const uint64_t roles = instance_at(runner, index)->roles;
	struct resource *resource = roles != 0 ? calloc(1, sizeof *resource) : NULL;
	if (resource == NULL)
		return roles == 0 ? CODE_OK : error_set(error, CODE_SYSTEM, "out of memory");
	resource->config = &runner->context.config->resources[index];
	resource->ops = resource_kind(resource->config->type);
	return open_resource(runner, resource, index,
	                     (roles & runner->table.listed) != 0 ? open_with_probes : script_open,
	                     error);
}

/* --- adoption */

/* Defines an orphan by the current configuration, so that an interrupted stop is repeated with the
 * new settings, which may be what fixes it. The stop cannot wait for an OCF agent's advised
 * timeouts, so they are taken from the run record. */
static void define_by_file(struct orphan *orphan, const struct config_resource *file)
{
	const struct action_times times =
	    times_of(file, &(struct action_times){.stop = orphan->entry.stop_timeout,
	                                          .status = orphan->entry.status_timeout});
	orphan->config = *file;
	if (resource_kind(file->type)->basis != BASIS_AGENT)
		return;
	orphan->config.start_timeout = times.start;
	orphan->config.stop_timeout = times.stop;
	orphan->config.status_timeout = times.status;
	orphan->config.status_interval = times.interval;
}

static enum code adopt_orphan(struct runner *runner, const struct record_entry *entry,
                              const struct adopted_record *adopted, uint16_t index,
                              struct error *error)
{
	static const char *const reasons[] = {
	    [FATE_DROPPED] = "it was removed from its role",
	    [FATE_CHANGED] = "its configuration has changed",
	    [FATE_STALE] = "it is left over from an earlier time when this node owned the role",
	    [FATE_STOPPING] = "the previous daemon had begun to stop this resource",
	    [FATE_INTERRUPTED] =
		"the previous daemon was starting this resource, and the result is unknown",
	    [FATE_DEPENDENT] = "it depends on a resource that is being stopped or started",
	};
	struct orphan *orphan = calloc(1, sizeof *orphan);
	if (orphan == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	struct resource *resource = &orphan->resource;
	orphan->entry = entry->record;
	if (adopted->fate == FATE_STOPPING) {
		define_by_file(orphan, &runner->context.config->resources[adopted->successor]);
	} else if (record_define(entry, &runner->context, &orphan->config, error) != CODE_OK) {
		free(orphan);
		return error_wrap(error, "resource %s", entry->record.resource);
	}
	resource->config = &orphan->config;
	resource->recorded = &orphan->entry;
	resource->ops =
	    entry->part == unknown_parts ? &unknown_ops : resource_kind(orphan->config.type);
	if (open_resource(runner, resource, index, resource->ops->open, error) != CODE_OK)
		return error->code;
	if (adopted->role != entry->role)
		tracking_hand_over(resource);
	else
		resource->epoch = orphan->entry.epoch;
	runner_listener.retimed(resource);
	if (entry->part != unknown_parts)
		log_write(runner->context.log, LEVEL_INFO, "resource %s: %s: stopping it",
		          orphan->config.name, reasons[adopted->fate]);
	return resource->ops->adopt(resource, &(enum found){0}, error);
}

static enum code adopt_configured(struct runner *runner, const struct run_records *records,
                                  uint8_t index, struct error *error)
{
	const struct instance *instance = instance_at(runner, index);
	struct resource *resource = runner->resources[index];
	struct reconcile_input input = {.kind = INPUT_FOUND, .instance = index};
	if (resource == NULL)
		return CODE_OK;
	memcpy(resource->last_failure, runner->histories.saved[index].last_failure, DETAIL_BYTES);
	if (instance->now.state != INSTANCE_UP && resource->detail[0] == '\0')
		memcpy(resource->detail, runner->histories.saved[index].detail, DETAIL_BYTES);
	runner_assign(runner, resource, instance->role);
	if (table_keeps(&runner->table, records, index)) {
		for (uint16_t k = 0; k < records->count; k++)
			if (records->adopted[k].successor == index &&
			    records->adopted[k].role != records->all[k].role)
				tracking_hand_over(resource);
		probing_restore(resource);
		if (resource->ops->adopt(resource, &input.found, error) != CODE_OK)
			return error_wrap(error, "adopting resource %s", resource->config->name);
		input.found = probing_adopt(resource, input.found);
		tracking_update(resource, MARK_UNCHANGED);
		const bool is_suspected = instance->now.failure == FAILURE_SUSPECTED &&
		                          resource_failed_at(resource).ns != 0;
		if ((resource->is_found_dead || is_suspected) && input.found == FOUND_UP)
			input.found = FOUND_DEAD;
	}
	table_record(&runner->table, input);
	history_save(&runner->histories, &runner->table, resource);
	return CODE_OK;
}

/* Adopts the role's hook. A shared resource may be up without the role, so it does not prove that
 * `before-start` has run. */
static void adopt_hook(struct runner *runner, const struct run_records *records, uint8_t role)
{
	bool has_begun = false;
	for (uint16_t k = 0; k < records->count; k++)
		has_begun |=
		    records->all[k].role == role &&
		    (!records->adopted[k].is_shared || records->adopted[k].fate != FATE_KEPT);
	if (hook_adopt(runner->roles[role].hook, role_at(runner, role)->epoch, has_begun))
		table_record(&runner->table,
		             (struct reconcile_input){.kind = INPUT_PREPARED, .role = role});
}

enum code runner_adopt(struct runner *runner, const uint64_t *epochs, struct error *error)
{
	const struct config *config = runner->context.config;
	const struct cleaning cleaning = {.asked = &(struct cleanup_options){.adopted = epochs},
	                                  .config = config,
	                                  .context = runner->context};
	struct run_records records = {0};
	assert(runner->table.instances.count == config->resource_count);
	runner->is_busy = true; /* The reconciler must not run on a half-loaded table. */
	enum code code =
	    history_adopt(&runner->histories, &runner->table, &cleaning, &records, error);
	for (uint8_t r = 0; code == CODE_OK && r < config->setup.role_count; r++) {
		if (!role_is_active(runner, r))
			continue;
		/* Set "restart" as the reason for starting the adopted role's missing resources.
		 * The previous owner is no longer known. */
		runner->roles[r].reason = (struct resource_reason){"restart", ""};
		runner->roles[r].service = SERVICE_ADOPTED;
		runner->roles[r].interrupted_at = platform_now();
		if (runner->roles[r].hook != NULL)
			adopt_hook(runner, &records, r);
	}
	for (uint16_t k = 0; code == CODE_OK && k < records.count; k++)
		if (records.adopted[k].fate != FATE_KEPT)
			code = adopt_orphan(runner, &records.all[k], &records.adopted[k],
			                    config->resource_count + k, error);
	/* Clear the saved histories, so that a resource that was removed from the configuration
	 * does not get its old history back if it is added again. */
	if (code == CODE_OK)
		handover_clear(runner->context.handover, HANDOVER_RESOURCES);
	for (uint8_t i = 0; code == CODE_OK && i < config->resource_count; i++)
		code = adopt_configured(runner, &records, i, error);
	records_clear(&records);
	if (code == CODE_OK)
		oversight_adopt(runner->oversight);
	runner->is_busy = code != CODE_OK;
	runner_step_soon(runner, (struct reconcile_input){.kind = INPUT_TIME});
	return code;
}

/* --- opening and closing */

static void on_alarm(void *runner)
{
	runner_step(runner, (struct reconcile_input){.kind = INPUT_TIME});
}

static void on_network(void *context, const struct network_change *change)
{
	struct runner *runner = context;
	if (runner->hooks.network != NULL)
		runner->hooks.network(runner->hooks.context, change);
	if (change->news == NEWS_MISSED ||
	    (change->news == NEWS_LINK &&
	     (change->link.is_part || change->link.state == LINK_ABSENT)))
		stale_flows_delete(runner->flows, runner_roles_served(runner));
	for (uint8_t i = 0; i < runner->context.config->resource_count; i++)
		if (runner->resources[i] != NULL && runner->resources[i]->ops->network != NULL)
			runner->resources[i]->ops->network(runner->resources[i], change);
}

/* Returns whether any resource needs network events. Roles that never run here count as well,
 * because their addresses may be here by mistake. */
static bool follows_network(const struct config *config)
{
	for (uint8_t i = 0; i < config->resource_count; i++)
		if (resource_kind(config->resources[i].type)->network != NULL)
			return true;
	return false;
}

static enum code open_site(struct runner *runner, const struct runner_settings *settings,
                           struct error *error)
{
	struct resource_context *context = &runner->context;
	enum code code = platform_boot(&context->boot, error);
	context->self = platform_self(&runner->self, NULL) == CODE_OK ? &runner->self : NULL;
	if (code == CODE_OK)
		code =
		    pending_hooks_open(&runner->pending_hooks, context, settings->state_dir, error);
	if (code == CODE_OK)
		code = oversight_open(&runner->oversight, runner, settings->state_dir, error);
	if (code == CODE_OK)
		code = network_open(&context->network, error);
	if (code != CODE_OK)
		return code;
	network_share(context->network, settings->guard);
	code = address_lifetime_open(&context->lifetime,
	                             address_lifetime_is_possible(context->config->setup.timing) ||
	                                 fallback_was_measured(context->config),
	                             error);
	if (code == CODE_OK)
		code = network_listen(&runner->listener, context->network, context->loop,
		                      on_network, runner, error);
	if (code == CODE_OK && !follows_network(context->config))
		network_listener_rest(runner->listener);
	return code;
}

static enum code open_all(struct runner *runner, const struct runner_settings *settings,
                          struct error *error)
{
	const struct config *config = settings->config;
	runner->alarm = timer_open(runner->context.loop, on_alarm, runner);
	runner->flows = stale_flows_open(&runner->context);
	runner->roles[config->setup.role_count].reason = (struct resource_reason){"start", ""};
	enum code code = runner->alarm != NULL && runner->flows != NULL
	                     ? table_open(&runner->table, config, error)
	                     : error_set(error, CODE_SYSTEM, "out of memory");
	if (code == CODE_OK)
		code = history_open(&runner->histories, &runner->table, error);
	if (code == CODE_OK)
		code = open_site(runner, settings, error);
	if (code == CODE_OK)
		runner_step_soon(runner, (struct reconcile_input){.kind = INPUT_TIME});
	for (uint8_t i = 0; code == CODE_OK && i < config->resource_count; i++)
		code = open_configured(runner, i, error);
	for (uint8_t r = 0; code == CODE_OK && r < config->setup.role_count; r++) {
		runner->roles[r].runner = runner;
		runner->roles[r].proven_at = INSTANT_NEVER;
		if (role_at(runner, r)->has_hook)
			code = runner_open_hook(runner, r, error);
	}
	news_add(runner, runner->table.listed, NEWS_FITNESS);
	news_add(runner, runner->table.listed, NEWS_PENALTY);
	return code;
}

enum code runner_open(struct runner **runner, uv_loop_t *loop,
                      const struct runner_settings *settings, const struct runner_callbacks *hooks,
                      struct error *error)
{
	const struct setup *setup = &settings->config->setup;
	struct runner *made =
	    calloc(1, sizeof *made + (setup->role_count + 1U) * sizeof made->roles[0]);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->hooks = *hooks;
	made->context = (struct resource_context){.config = settings->config,
	                                          .loop = loop,
	                                          .log = settings->log,
	                                          .hooks = &made->hooks,
	                                          .run_dir = settings->run_dir,
	                                          .node = setup->members[setup->self].name,
	                                          .memory = settings->memory,
	                                          .teardowns = &made->teardowns,
	                                          .handover = settings->handover,
	                                          .copies = settings->copies};
	(void)uv_idle_init(loop, &made->idle); /* cannot fail */
	made->idle.data = made;
	const enum code code = open_all(made, settings, error);
	if (code != CODE_OK)
		runner_close(made, NULL, NULL);
	else
		*runner = made;
	return code;
}

static void on_closed(uv_handle_t *handle)
{
	struct runner *runner = handle->data;
	void (*closed)(void *context) = runner->closed;
	void *context = runner->closed_context;
	address_lifetime_close(runner->context.lifetime);
	network_close(runner->context.network);
	for (uint16_t i = 0; i < INSTANCES_MAX; i++)
		free(runner->resources[i]);
	history_close(&runner->histories);
	table_close(&runner->table);
	free(runner);
	if (closed != NULL)
		closed(context);
}

void runner_close(struct runner *runner, void (*closed)(void *context), void *context)
{
	runner->closed = closed;
	runner->closed_context = context;
	runner->is_busy = true; /* This keeps any further action from being executed. */
	for (uint16_t i = 0; i < INSTANCES_MAX; i++)
		if (runner->resources[i] != NULL)
			close_resource(runner->resources[i]);
	for (uint8_t r = 0; r < runner->context.config->setup.role_count; r++)
		hook_close(runner->roles[r].hook);
	timer_close(runner->alarm);
	stale_flows_close(runner->flows);
	vip_abandon_teardowns(&runner->teardowns);
	pending_hooks_close(runner->pending_hooks);
	oversight_close(runner->oversight);
	runner->oversight = NULL;
	network_listener_close(runner->listener);
	uv_close((uv_handle_t *)&runner->idle, on_closed);
}
