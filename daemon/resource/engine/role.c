/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The resources of one role on this node: passes their reports to the group, and handles starts,
 * releases, restarts and maintenance. role_actions.c performs what the group decides.
 */
#include "daemon/resource/engine/role.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "config/everywhere.h"
#include "config/print.h"
#include "config/resource_type.h"
#include "config/role.h"
#include "config/text.h"
#include "daemon/resource/engine/shared.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/probe/probe.h"
#include "daemon/resource/tracking.h"
#include "proto/state/event.h"

/* --- reports from resources */

static bool is_covered(const struct local_role *role, uint8_t slot)
{
	return role_is_maintained(role, MAINTENANCE_ROLE) || role_is_maintained(role, slot);
}

static const char *scope_kind(uint8_t scope)
{
	return scope == MAINTENANCE_ROLE ? "role" : "resource";
}

static const char *scope_name(const struct local_role *role, uint8_t scope)
{
	return scope == MAINTENANCE_ROLE ? role_name(role) : role->resources[scope].config->name;
}

/* The name of its record. Roles that share a resource have an epoch each. */
static void subject_of(const struct local_role *role, uint8_t scope,
                       char subject[MAINTENANCE_SUBJECT_BYTES])
{
	const bool is_role = scope == MAINTENANCE_ROLE;
	(void)snprintf(subject, MAINTENANCE_SUBJECT_BYTES, "%s%s%s", role_name(role),
	               is_role ? "" : ".", is_role ? "" : scope_name(role, scope));
}

static void record(const struct local_role *role, uint8_t scope)
{
	const struct resource_site *site = &role->site->resources;
	char subject[MAINTENANCE_SUBJECT_BYTES];
	struct error error;
	subject_of(role, scope, subject);
	if (maintenance_record(&role->maintenance[scope], site->run_dir, &site->boot, subject,
	                       &error) != CODE_OK)
		log_write(site->log, LEVEL_WARNING, "%s", error.text);
}

static struct maintenance recorded(const struct local_role *role, uint8_t scope)
{
	const struct resource_site *site = &role->site->resources;
	char subject[MAINTENANCE_SUBJECT_BYTES];
	subject_of(role, scope, subject);
	return maintenance_find(site->run_dir, &site->boot, subject);
}

/* A failure during a maintenance has no consequences before its end. A role that is not up yet
 * fails as usual, and the member defers that. */
static bool spare(struct local_role *role, const struct resource *resource)
{
	const enum slot_state state = role->group.slots[resource->slot].state;
	const bool is_restart = state == SLOT_STARTING && role->group.phase == GROUP_UP;
	if ((state != SLOT_UP && !is_restart) ||
	    role_consequence(role, resource->slot, TROUBLE_FAILED) != CONSEQUENCE_DEFERRED)
		return false;
	const uint8_t scope =
	    role_is_maintained(role, resource->slot) ? resource->slot : MAINTENANCE_ROLE;
	log_write(role_log(role), LEVEL_WARNING,
	          "resource %s: %s; ignored until the maintenance of %s %s ends",
	          resource->config->name, resource->detail, scope_kind(scope),
	          scope_name(role, scope));
	role_set_ignored(role, resource->slot, true);
	tracking_update(shared_instance(resource), MARK_UNCHANGED); /* for the next worker */
	if (is_restart)
		group_defer(&role->group, resource->slot, platform_now());
	return true;
}

static void on_report(struct resource *resource, enum group_report report)
{
	struct local_role *role = resource->owner;
	const struct group_slot before = role->group.slots[resource->slot];
	if (role->group.is_held)
		role_hold(role);
	if (report == REPORT_FAILED && spare(role, resource)) {
		role_wake(role);
		return;
	}
	if (report == REPORT_UP && before.state == SLOT_STARTING)
		role_set_ignored(role, resource->slot, false);
	if (report == REPORT_DOWN)
		resource->proven_at = INSTANT_NEVER;
	group_report(&role->group, resource->slot, report, platform_now());
	if (role->group.slots[resource->slot].state != before.state)
		role_log_change(role, resource, &before);
	role_run_actions(role);
}

static void on_fitness(struct resource *resource)
{
	struct local_role *role = resource->owner;
	struct group_slot *slot = &role->group.slots[resource->slot];
	const bool was_omitted = slot->is_omitted;
	slot->is_omitted = role_omits(role, resource->slot);
	if (slot->is_omitted != was_omitted && !role->is_implicit)
		role_log_omission(role, resource);
	role->pending.fitness = true;
	role->site->schedule_callbacks(role->site);
}

static void on_penalty(struct resource *resource)
{
	struct local_role *role = resource->owner;
	role->pending.penalty = true;
	role->site->schedule_callbacks(role->site);
}

static uint8_t index_of_role(const struct resource *resource)
{
	const struct local_role *role = resource->owner;
	return role->index;
}

static bool may_act(const struct resource *resource)
{
	const struct local_role *role = resource->owner;
	const struct runner_callbacks *hooks = &role->site->hooks;
	return role->is_implicit || hooks->may_act(hooks->context, role->index);
}

static void on_observation(struct resource *resource)
{
	struct local_role *role = resource->owner;
	role_track_outage(role);
	if (role->is_implicit)
		role->site->schedule_callbacks(role->site);
}

static void on_proven(struct resource *resource)
{
	struct local_role *role = resource->owner;
	role->pending.proven = true;
	role->site->schedule_callbacks(role->site);
}

static void on_times(struct resource *resource)
{
	struct local_role *role = resource->owner;
	const struct action_times times = resource_times(resource);
	group_slot_retime(&role->group.slots[resource->slot], times.start, times.stop);
	role_set_alarm(role);
}

static void on_probe_failed(struct resource *resource, unsigned fall)
{
	role_log_probe(resource->owner, resource, fall);
}

static void on_stop_failed(struct resource *resource)
{
	role_log_failed_stop(resource->owner, resource);
	role_on_stop_failed(resource);
}

static void on_interruption(struct resource *resource)
{
	struct local_role *role = resource->owner;
	group_interrupt(&role->group, resource->slot, platform_now());
	role_run_actions(role);
}

static const struct resource_listener listener = {.report = on_report,
                                                  .interrupted = on_interruption,
                                                  .probe_failed = on_probe_failed,
                                                  .fitness = on_fitness,
                                                  .penalty = on_penalty,
                                                  .observed = on_observation,
                                                  .may_act = may_act,
                                                  .role = index_of_role,
                                                  .retimed = on_times,
                                                  .stop_failed = on_stop_failed,
                                                  .proven = on_proven};

static void end_maintenance(struct local_role *role, uint8_t scope)
{
	role->maintenance[scope].until = INSTANT_PAST;
	role->pending.proven = role->pending.maintenance = true;
	role->site->schedule_callbacks(role->site);
	log_write(role_log(role), LEVEL_INFO, "%s %s: the maintenance is over", scope_kind(scope),
	          scope_name(role, scope));
	for (uint8_t i = 0; i < role->group.count; i++) {
		struct resource *resource = &role->resources[i];
		if (is_covered(role, i) || (scope != MAINTENANCE_ROLE && scope != i))
			continue;
		if (resource->proven_at.ns != INSTANT_NEVER.ns)
			resource->proven_at = platform_now(); /* it has a lease to prove itself */
		const enum slot_state state = role->group.slots[i].state;
		const bool was_ignored =
		    role->is_ignored[i] && (state == SLOT_UP || state == SLOT_STARTING);
		role_set_ignored(role, i, false);
		if (was_ignored && state == SLOT_STARTING)
			group_resume(&role->group, i, platform_now());
		/* It has recovered, so the status must not show the failure again. */
		if (was_ignored && state == SLOT_UP && resource->ops->look != NULL &&
		    resource_failed_at(resource).ns == 0)
			resource->detail[0] = '\0';
		if (was_ignored && resource->ops->look != NULL)
			resource->ops->look(resource);
		else if (was_ignored)
			on_report(resource, REPORT_FAILED);
	}
}

/* Continues what the previous worker recorded for this epoch. */
static void find_maintenance(struct local_role *role, uint8_t scope, uint64_t epoch)
{
	const struct maintenance found = recorded(role, scope);
	if (found.epoch == epoch && instant_before(platform_now(), found.until))
		role->maintenance[scope] = found;
}

void role_maintain(struct local_role *role, uint8_t scope, const struct maintenance *maintenance)
{
	const struct resource_site *site = &role->site->resources;
	const struct span left = instant_since(maintenance->until, platform_now());
	char span[SPAN_TEXT_BYTES];
	span_text(span_ms((left.ns / span_ms(1000).ns + 1) * 1000), span);
	if (left.ns > span_ms(1).ns)
		log_write(site->log, LEVEL_WARNING,
		          "%s %s: in maintenance for %s: failures are ignored%s%s",
		          scope_kind(scope), scope_name(role, scope), span,
		          maintenance->reason[0] != '\0' ? ": " : "", maintenance->reason);
	role->maintenance[scope] = *maintenance;
	role->maintenance[scope].epoch = role->group.epoch;
	role->pending.proven = role->pending.maintenance = true;
	role->site->schedule_callbacks(role->site);
	record(role, scope);
	role_set_alarm(role);
}

static void explain_late(struct resource *resource)
{
	const char *says = shared_instance(resource)->says, *problem = probing_give_up(resource);
	char limit[SPAN_TEXT_BYTES];
	span_text(resource_times(resource).start, limit);
	(void)snprintf(resource->detail, DETAIL_BYTES, "did not start within %s%s%s%.*s", limit,
	               problem, says[0] != '\0' ? ": " : "", DETAIL_BYTES - 64, says);
	plain_make(resource->detail); /* it may end within a character */
}

static void take_turn(struct local_role *role)
{
	if (!role->awaits_turn)
		return;
	role->awaits_turn = false;
	role_hold(role);
}

void role_wake(struct local_role *role)
{
	struct instant now = platform_now();
	take_turn(role);
	for (uint8_t scope = 0; scope < MAINTENANCE_SCOPES; scope++)
		if (role_is_maintained(role, scope) &&
		    instant_reached(now, role->maintenance[scope].until))
			end_maintenance(role, scope);
	struct group_slot before[GROUP_SLOTS_MAX];
	for (uint8_t i = 0; i < role->group.count; i++) {
		const struct group_slot *slot = &role->group.slots[i];
		before[i] = *slot;
		if (slot->state != SLOT_STARTING || !instant_reached(now, slot->until))
			continue;
		explain_late(&role->resources[i]);
		(void)spare(role, &role->resources[i]);
	}
	group_tick(&role->group, now);
	for (uint8_t i = 0; i < role->group.count; i++)
		if (before[i].state == SLOT_STARTING && role->group.slots[i].state != SLOT_STARTING)
			role_log_change(role, &role->resources[i], &before[i]);
	role_run_actions(role);
}

static void on_alarm(void *role)
{
	role_wake(role);
}

unsigned role_announce(struct local_role *role)
{
	unsigned count = 0;
	for (uint8_t i = 0; i < role->group.count; i++)
		if (role->resources[i].ops->announce != NULL)
			count += role->resources[i].ops->announce(&role->resources[i]);
	return count;
}

void role_network_changed(struct local_role *role, const struct network_change *change)
{
	for (uint8_t i = 0; i < role->group.count; i++)
		if (role->resources[i].ops->network != NULL)
			role->resources[i].ops->network(&role->resources[i], change);
}

/* A flag is cleared before its callback runs, because the callback may call into the role and
 * cancel later ones. */
static bool take(bool *flag)
{
	bool was_set = *flag;
	*flag = false;
	return was_set;
}

/* In a maintenance the node is unfit nevertheless, and the member defers the move. */
static void report_fitness(struct local_role *role)
{
	const struct runner_callbacks *hooks = &role->site->hooks;
	const char *unfit = hook_obstacle(role->hook);
	if (group_is_active(&role->group))
		role_wake(role); /* for what is omitted now, or no longer */
	if (role->is_implicit)
		return;
	for (uint8_t i = 0; i < role->group.count && unfit == NULL; i++)
		if (!role->resources[i].is_fit && !role->group.slots[i].is_omitted)
			unfit = role->resources[i].unfit_why;
	hooks->fitness(hooks->context, role->index, unfit == NULL, unfit == NULL ? "" : unfit);
}

static void report_penalty(const struct local_role *role)
{
	const struct runner_callbacks *hooks = &role->site->hooks;
	char why[PENALTY_WHY_BYTES] = "";
	uint16_t sum = 0;
	for (uint8_t i = 0; i < role->group.count; i++) {
		const struct resource *resource = shared_instance(&role->resources[i]);
		sum = penalty_add(sum, resource->penalty);
		if (resource->penalty_why[0] != '\0')
			text_append(why, sizeof why, "%s%s: %s", why[0] != '\0' ? "; " : "",
			            resource->config->name, resource->penalty_why);
	}
	plain_make(why); /* it may end within a character */
	hooks->penalty(hooks->context, role->index, sum, sum == PENALTY_UNKNOWN ? "" : why);
}

static void report_proven(struct local_role *role)
{
	const struct runner_callbacks *hooks = &role->site->hooks;
	role->proven_at = role_proven_at(role);
	if (hooks->proven != NULL)
		hooks->proven(hooks->context, role->index, role->group.epoch, role->proven_at);
}

void role_run_callbacks(struct local_role *role)
{
	const struct runner_callbacks *hooks = &role->site->hooks;
	if (role->is_implicit)
		role->pending = (struct pending){.fitness = role->pending.fitness};
	if (take(&role->pending.maintenance) && hooks->maintenance != NULL)
		hooks->maintenance(hooks->context, role->index);
	if (take(&role->pending.answered) && hooks->answered != NULL)
		hooks->answered(hooks->context, role->index, role->pending.verdict);
	if (take(&role->pending.proven))
		report_proven(role);
	if (take(&role->pending.fitness))
		report_fitness(role);
	if (take(&role->pending.penalty) && hooks->penalty != NULL)
		report_penalty(role);
	if (take(&role->pending.dropped))
		hooks->dropped(hooks->context, role->index, role->group.epoch);
	if (take(&role->pending.started))
		hooks->started(hooks->context, role->index, role->group.epoch);
	if (take(&role->pending.restarted) && hooks->restarted != NULL)
		hooks->restarted(hooks->context, role->index,
		                 role->pending.restart_problem[0] != '\0'
		                     ? role->pending.restart_problem
		                     : NULL);
	if (take(&role->pending.failed))
		hooks->failed(hooks->context, role->index, role->group.epoch, role->pending.why);
	if (take(&role->pending.stop_failed) && hooks->stop_failed != NULL)
		hooks->stop_failed(hooks->context, role->index, role->group.release_epoch);
	if (take(&role->pending.released))
		hooks->released(hooks->context, role->index, role->pending.epoch);
}

void role_start(struct local_role *role, uint64_t epoch)
{
	assert(role->is_listed);
	role->pending.released = role->is_releasing = false;
	role->service = SERVICE_STARTING;
	role_note_stopped(role);
	role->proven_at = INSTANT_NEVER;
	memset(role->is_ignored, 0, sizeof role->is_ignored);
	for (uint8_t i = 0; i < role->group.count; i++)
		role->resources[i].proven_at = INSTANT_NEVER;
	role->awaits_hook = role->hook != NULL;
	role->awaits_leader = role->site->config->setup.roles[role->index].with != 0;
	role_hold(role);
	if (role->hook != NULL)
		hook_start(role->hook, epoch, role->occasion);
	group_start(&role->group, epoch, platform_now());
	role_run_actions(role);
}

static bool lacks_any(const enum group_found *found, uint8_t count)
{
	for (uint8_t i = 0; i < count; i++)
		if (found[i] == FOUND_NOTHING)
			return true;
	return false;
}

/* A role that no longer lists this node has nothing to adopt, and is up until it is released. */
enum code role_adopt(struct local_role *role, uint64_t epoch, struct error *error)
{
	enum group_found found[GROUP_SLOTS_MAX] = {FOUND_NOTHING};
	bool has_begun = outgoing_has_role(role->site->outgoing, role->index);
	/* Missing resources are restarted; the previous owner is no longer known. */
	role->occasion = (struct occasion){"restart", ""};
	role->service = SERVICE_ADOPTED;
	role->interrupted_at = platform_now();
	find_maintenance(role, MAINTENANCE_ROLE, epoch);
	for (uint8_t i = 0; i < role->group.count; i++) {
		struct resource *resource = &role->resources[i];
		resource->epoch = epoch;
		find_maintenance(role, i, epoch);
		resource->occasion = role->occasion;
		resource->proven_at = INSTANT_NEVER;
		if (outgoing_find(role->site->outgoing, resource->config->name) != NULL)
			continue;
		enum code code = resource->ops->adopt(resource, &found[i], error);
		if (code != CODE_OK)
			return error_wrap(error, "continuing with resource %s",
			                  resource->config->name);
		tracking_update(shared_instance(resource), MARK_UNCHANGED);
		/* Shared and `follow` resources have no parts, and may be up without the role. */
		has_begun |= found[i] != FOUND_NOTHING && resource->ops->parts->what != NULL;
	}
	role->awaits_hook =
	    role->hook != NULL && hook_adopt(role->hook, epoch, role->occasion, has_begun);
	role->awaits_leader = role->site->config->setup.roles[role->index].with != 0 &&
	                      lacks_any(found, role->group.count);
	role_hold(role);
	role->group.is_held = true; /* what blocks it depends on what was found */
	group_adopt(&role->group, epoch, found, platform_now());
	role_hold(role);
	group_tick(&role->group, platform_now());
	role->is_dropping = true;
	role_run_actions(role);
	return CODE_OK;
}

/* The member releases followers before their leader, but those of a retired one may name another
 * leader by now. */
static bool awaits_outgoing(const struct local_role *role)
{
	return outgoing_has_role(role->site->outgoing, role->index) ||
	       (role->site->config->setup.roles[role->index].retired && role_pinned(role) != 0);
}

void role_release(struct local_role *role, uint64_t epoch, bool forced, struct span limit)
{
	take_turn(role);
	role->pending.started = role->pending.failed = role->pending.dropped = false;
	role->is_dropping = false;
	role->is_releasing = true;
	if (role->hook != NULL)
		hook_release(role->hook, role->occasion, forced);
	/* Kept resources never need outgoing ones, so the outgoing ones stop first. */
	outgoing_release(role->site->outgoing, role->index, role->occasion, forced, limit);
	role->is_release_due = awaits_outgoing(role);
	role->group.release_epoch = epoch;
	if (forced || !role->is_release_due)
		group_release(&role->group, epoch, forced, limit, platform_now());
	role_run_actions(role);
}

static bool omits_any(const struct local_role *role)
{
	for (uint8_t i = 0; i < role->group.count; i++)
		if (role->group.slots[i].is_omitted)
			return true;
	return false;
}

void role_resume(struct local_role *role)
{
	if (role->is_release_due && !awaits_outgoing(role)) {
		role->is_release_due = false;
		group_release(&role->group, role->group.release_epoch, false, (struct span){0},
		              platform_now());
	} else if (role->group.is_held || role->group.pinned != 0 || omits_any(role)) {
		role_hold(role);
		role_wake(role);
	}
	role_run_actions(role);
}

/* A list of addresses has a slot for each. */
static slot_set slots_in(const struct local_role *role, uint8_t scope)
{
	const struct config_resource *all = role->site->config->resources;
	slot_set slots = 0;
	for (uint8_t i = 0; i < role->group.count; i++) {
		const struct config_resource *config = role->resources[i].config;
		if (scope == MAINTENANCE_ROLE || scope == i ||
		    (config->turn != 0 && &all[config->whole] == role->resources[scope].config))
			slots |= slot_bit(i);
	}
	return slots;
}

enum code role_restart(struct local_role *role, uint8_t scope, struct error *error)
{
	slot_set slots = slots_in(role, scope);
	if (!group_is_active(&role->group) || slots == 0)
		return error_set(error, CODE_NOT_FOUND, "role %s does not run on this node",
		                 role_name(role));
	if (role->group.awaited != 0 || role->awaits_followers || role->pending.restarted)
		return error_set(error, CODE_EXISTS,
		                 "a restart in role %s is under way; wait for it to finish",
		                 role_name(role));
	log_write(role_log(role), LEVEL_INFO, "%s %s: restarting on request", scope_kind(scope),
	          scope_name(role, scope));
	role->pending.failed = false;
	/* The others might wait for a start that has failed. */
	for (uint8_t i = 0; i < role->group.count; i++)
		if (role->is_ignored[i] && role->group.slots[i].state == SLOT_STARTING &&
		    role->group.slots[i].options.critical)
			slots |= slot_bit(i);
	group_restart(&role->group, slots, platform_now());
	if (scope != MAINTENANCE_ROLE) /* the restart of one role does not disturb another */
		shared_restart(&role->resources[scope]);
	role_run_actions(role);
	return CODE_OK;
}

unsigned role_retry(struct local_role *role, uint8_t scope)
{
	const slot_set retried = group_retry(&role->group, slots_in(role, scope), platform_now());
	unsigned count = 0;
	for (uint8_t i = 0; i < role->group.count; i++) {
		if ((retried >> i & 1) == 0)
			continue;
		log_write(role_log(role), LEVEL_INFO, "resource %s: retrying on request",
		          scope_name(role, i));
		count++;
	}
	role_run_actions(role);
	return count;
}

static void fill_options(const struct config *all, uint8_t role, uint8_t slot,
                         struct group_slot_options *options)
{
	const struct config_resource *config = &all->resources[all->roles[role].resources[slot]];
	options->critical = config_is_critical(all, role, slot);
	options->is_address = type_is_address(config);
	options->needs = needs_of(all, role, slot);
	options->dependents = needs_dependents(all, role, slot);
	options->restarts_followers = options->critical && config->restart_dependents;
	options->is_in_background = type_at(config->type)->is_in_background;
	options->is_persistent = everywhere_is_role(all->setup.roles[role].name);
	options->start_timeout = times_of(config, NULL).start;
	options->stop_timeout = times_of(config, NULL).stop;
	options->restarts = config->restarts;
	options->window = config->restart_window;
}

static bool has_followers(const struct setup *setup, uint8_t role)
{
	for (uint8_t r = 0; r < setup->role_count; r++)
		if ((setup->roles[r].with >> role & 1) != 0)
			return true;
	return false;
}

static enum code open_resource(struct local_role *role, uint8_t slot, struct error *error)
{
	struct resource *resource = &role->resources[slot];
	const struct config *config = role->site->config;
	resource->config = &config->resources[config->roles[role->index].resources[slot]];
	resource->site = &role->site->resources;
	const bool is_shared = place_is_shared(config, resource->config);
	resource->ops = is_shared ? &shared_ops : resource_kind(resource->config->type);
	resource->role = role_name(role);
	resource->role_id = config->setup.roles[role->index].id;
	resource->listener = &listener;
	resource->owner = role;
	resource->slot = slot;
	resource->is_fit = true;
	enum code code = (is_shared ? shared_ops.open : probing_open)(resource, error);
	return code == CODE_OK ? CODE_OK : error_wrap(error, "resource %s", resource->config->name);
}

enum code role_open(struct local_role *role, struct role_site *site, uint8_t index,
                    struct error *error)
{
	const struct config_role *config = &site->config->roles[index];
	struct group_slot_options options[CONFIG_ROLE_RESOURCES_MAX];
	role->site = site;
	role->index = index;
	role->is_implicit = everywhere_is_role(role_name(role));
	role->proven_at = INSTANT_NEVER;
	for (uint8_t scope = 0; scope < MAINTENANCE_SCOPES; scope++)
		role->maintenance[scope].until = INSTANT_PAST;
	role->is_listed =
	    setup_role_lists(&site->config->setup.roles[index], site->config->setup.self);
	role->alarm = timer_open(site->resources.loop, on_alarm, role);
	if (role->alarm == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	if (!role->is_listed)
		return CODE_OK;
	role->pending.fitness = role->pending.penalty = true;
	for (uint8_t i = 0; i < config->resource_count; i++)
		fill_options(site->config, index, i, &options[i]);
	group_init(&role->group, options, config->resource_count);
	role->group.has_followers = has_followers(&site->config->setup, index);
	for (uint8_t i = 0; i < config->resource_count; i++) {
		enum code code = open_resource(role, i, error);
		if (code != CODE_OK) {
			role->group.count = i; /* the rest is not open */
			role_close(role);
			return code;
		}
	}
	enum code code = role->is_implicit ? CODE_OK : role_open_hook(role, error);
	if (code != CODE_OK)
		role_close(role);
	return code;
}

void role_close(struct local_role *role)
{
	for (uint8_t i = 0; i < role->group.count; i++)
		role->resources[i].ops->close(&role->resources[i]);
	hook_close(role->hook);
	timer_close(role->alarm);
}

/* --- An operator's restart or reload. What cannot be done is refused before anything stops. */

static void answer(void *context, enum verdict verdict)
{
	struct local_role *role = context;
	role->pending.verdict = verdict;
	role->pending.answered = true;
	role->site->schedule_callbacks(role->site);
}

/* group.count: the role has no such resource. */
static uint8_t find_slot(const struct local_role *role, uint64_t resource)
{
	uint8_t slot = 0;
	while (slot < role->group.count && name_id(role->resources[slot].config->name) != resource)
		slot++;
	return slot;
}

/* Whether a restart of the role would neither stop nor start anything. */
static bool is_all_held(const struct local_role *role)
{
	for (uint8_t i = 0; i < role->group.count; i++)
		if (role->group.slots[i].state != SLOT_UP || !shared_is_held(&role->resources[i]))
			return false;
	return role->group.count > 0;
}

static void restart(struct local_role *role, uint8_t scope)
{
	struct error error;
	const enum code code = role_restart(role, scope, &error);
	if (code != CODE_OK)
		answer(role, code == CODE_EXISTS ? VERDICT_BUSY : VERDICT_NOT_UP);
}

static void reload(struct local_role *role, uint8_t slot)
{
	struct resource *resource = &role->resources[slot];
	if (resource->ops->reload == NULL) {
		answer(role, VERDICT_UNSUPPORTED);
	} else if (role->group.slots[slot].state != SLOT_UP) {
		answer(role, VERDICT_NOT_UP);
	} else {
		log_write(role_log(role), LEVEL_INFO, "resource %s: reloading on request",
		          resource->config->name);
		resource->ops->reload(resource, (struct reload_answer){answer, role});
	}
}

void role_command(struct local_role *role, uint64_t resource, bool reloads)
{
	const uint8_t slot = find_slot(role, resource);
	if (resource == 0 && !reloads && is_all_held(role))
		answer(role, VERDICT_UNSUPPORTED);
	else if (resource == 0 && !reloads)
		restart(role, MAINTENANCE_ROLE);
	else if (slot == role->group.count)
		answer(role, VERDICT_MISMATCH);
	else if (reloads)
		reload(role, slot);
	else
		restart(role, slot);
}
