/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Performs the actions of a role's group, one function for each. group.c decides when to start or
 * stop a resource; its kind knows how.
 */
#include "daemon/resource/engine/role.h"

#include <stdio.h>

#include "config/print.h"
#include "daemon/resource/engine/shared.h"

bool role_is_maintained(const struct local_role *role, uint8_t scope)
{
	return role->maintenance[scope].until.ns != INSTANT_PAST.ns;
}

void role_set_ignored(struct local_role *role, uint8_t slot, bool is_ignored)
{
	if (role->is_ignored[slot] == is_ignored)
		return;
	role->is_ignored[slot] = is_ignored;
	role->pending.maintenance = true; /* that of a failed resource covers its role */
	role->site->schedule_callbacks(role->site);
}

enum consequence role_consequence(const struct local_role *role, uint8_t slot, enum trouble trouble)
{
	const struct circumstances circumstances = {
	    .now = platform_now(),
	    .is_maintained =
		role_is_maintained(role, MAINTENANCE_ROLE) || role_is_maintained(role, slot),
	    .is_released = !group_is_active(&role->group)};
	return consequence_of(trouble, &role->group.slots[slot], circumstances);
}

struct instant role_proven_at(const struct local_role *role)
{
	struct instant at = INSTANT_NEVER;
	for (uint8_t i = 0; i < role->group.count; i++)
		if (role->resources[i].config->probe_lease &&
		    role_consequence(role, i, TROUBLE_STALE) == CONSEQUENCE_FAILOVER)
			at = instant_earlier(at, role->resources[i].proven_at);
	return at;
}

/* Which resources count depends on their states. */
static void note_proven(struct local_role *role)
{
	if (role->group.phase == GROUP_DOWN || role_proven_at(role).ns == role->proven_at.ns)
		return;
	role->pending.proven = true;
	role->site->schedule_callbacks(role->site);
}

static void note_followers(struct local_role *role)
{
	if (!role->group.has_followers && role->site->config->setup.roles[role->index].with == 0)
		return;
	role->site->followers_are_due = true;
	role->site->schedule_callbacks(role->site);
}

/* The word of those that start or stop although their role does not. */
static void explain(const struct local_role *role, struct resource *resource, const char *alone)
{
	resource->occasion = role->occasion;
	if (alone != NULL)
		resource->occasion.reason = alone;
}

static void explain_end(const struct local_role *role, struct resource *resource)
{
	const bool is_released =
	    role->group.phase == GROUP_STOPPING || role->group.phase == GROUP_FORCING;
	const bool is_failed = role->group.slots[resource->slot].is_failed;
	resource->epoch = role->group.epoch; /* it may never have been started */
	if (set_has(role->unwanted, resource->slot) && !is_released)
		explain(role, resource, "stop");
	else
		explain(role, resource, is_released ? NULL : is_failed ? "failed" : "restart");
}

static void do_start(struct local_role *role, const struct group_action *action)
{
	struct resource *resource = &role->resources[action->slot];
	const struct group_slot *slot = &role->group.slots[action->slot];
	resource->epoch = action->epoch;
	role_set_ignored(role, action->slot, false);
	explain(role, resource, slot->has_failed || slot->was_up ? "restart" : NULL);
	resource->ops->start(resource);
}

static void do_stop(struct local_role *role, const struct group_action *action)
{
	struct resource *resource = &role->resources[action->slot];
	const struct group_slot *slot = &role->group.slots[action->slot];
	if (slot->state == SLOT_RESTARTING && slot->cause != action->slot &&
	    slot->cause != GROUP_NO_SLOT)
		log_write(role_log(role), LEVEL_INFO, "resource %s: stopping it while %s restarts",
		          resource->config->name, role->resources[slot->cause].config->name);
	explain_end(role, resource);
	resource->ops->stop(resource);
}

static void do_kill(struct local_role *role, const struct group_action *action)
{
	struct resource *resource = &role->resources[action->slot];
	if (role->group.phase != GROUP_FORCING) {
		char limit[SPAN_TEXT_BYTES];
		span_text(resource_times(resource).stop, limit);
		log_write(role_log(role), LEVEL_WARNING,
		          "resource %s: did not stop within %s: killing it", resource->config->name,
		          limit);
	}
	explain_end(role, resource);
	resource->ops->kill(resource, action->limit);
}

static void do_stuck(struct local_role *role, const struct group_action *action)
{
	const struct resource *resource = &role->resources[action->slot];
	if (role->is_implicit)
		log_write(role_log(role), LEVEL_ERROR, "resource %s: cannot be stopped%s%s",
		          resource->config->name, resource->detail[0] == '\0' ? "" : ": ",
		          resource->detail);
	else
		log_write(role_log(role), LEVEL_ERROR,
		          "resource %s: cannot be stopped, so role %s is not released%s%s",
		          resource->config->name, role_name(role),
		          resource->detail[0] == '\0' ? "" : ": ", resource->detail);
}

/* Not during a maintenance: an operator is working on it. */
static void do_escalate(struct local_role *role, const struct group_action *action)
{
	const struct runner_callbacks *hooks = role_hooks(role);
	if (hooks->stuck != NULL && !role_is_maintained(role, MAINTENANCE_ROLE) &&
	    !role_is_maintained(role, action->slot))
		hooks->stuck(hooks->context, role->index);
}

static void do_started(struct local_role *role, const struct group_action *action)
{
	(void)action;
	role->pending.started = true;
	role->site->schedule_callbacks(role->site);
}

static void do_failed(struct local_role *role, const struct group_action *action)
{
	const struct resource *resource = &role->resources[action->slot];
	snprintf(role->pending.why, sizeof role->pending.why, "resource %s: %s",
	         resource->config->name, resource->detail);
	role->pending.failed = true;
	role->site->schedule_callbacks(role->site);
}

static void do_restarted(struct local_role *role, const struct group_action *action)
{
	char *problem = role->pending.restart_problem;
	if (action->kind == ACTION_RESTARTED)
		problem[0] = '\0';
	else if (action->slot == GROUP_NO_SLOT)
		snprintf(problem, WHY_BYTES, "role %s is being released", role_name(role));
	else
		snprintf(problem, WHY_BYTES, "resource %s: %s",
		         role->resources[action->slot].config->name,
		         role->group.slots[action->slot].is_omitted
		             ? role->resources[action->slot].unfit_why
		             : role->resources[action->slot].detail);
	role->awaits_followers = action->kind == ACTION_RESTARTED && role->group.has_followers;
	role->pending.restarted = !role->awaits_followers;
	role->site->schedule_callbacks(role->site);
}

static void on_released(void *context)
{
	struct local_role *role = context;
	role->pending.released = true;
	role->is_releasing = false;
	role->site->schedule_callbacks(role->site);
	if (role->is_retiring) {
		role->is_retiring = false;
		role->site->retired(role->site);
	}
}

/* A maintenance ends with the ownership. */
static void drop_maintenance(struct local_role *role)
{
	bool had_any = false;
	for (uint8_t scope = 0; scope < MAINTENANCE_SCOPES; scope++) {
		had_any |= role_is_maintained(role, scope);
		role->maintenance[scope].until = INSTANT_PAST;
	}
	if (had_any)
		log_write(role_log(role), LEVEL_INFO,
		          "role %s: its maintenance ends, as it leaves this node", role_name(role));
}

static void do_released(struct local_role *role, const struct group_action *action)
{
	if (role->is_release_due)
		return; /* role_resume asks again */
	role->pending.epoch = action->epoch;
	drop_maintenance(role);
	if (role->hook != NULL)
		hook_down(role->hook);
	else
		on_released(role);
}

bool role_omits(const struct local_role *role, uint8_t slot)
{
	const struct resource *resource = &role->resources[slot];
	struct outgoing *outgoing = role->site->outgoing;
	if (set_has(role->unwanted, slot))
		return true;
	return (!resource->is_fit || (role->group.slots[slot].state != SLOT_UP &&
	                              outgoing_failed(outgoing, role->index) != NULL &&
	                              outgoing_collides(outgoing, resource->config))) &&
	       role_consequence(role, slot, TROUBLE_UNFIT) == CONSEQUENCE_OMISSION;
}

slot_set role_pinned(const struct local_role *role)
{
	slot_set slots = 0;
	for (uint8_t i = 0; role->site->outgoing != NULL && i < role->group.count; i++)
		if (outgoing_restarts_with(role->site->outgoing, role->resources[i].config->name))
			slots |= slot_bit(i);
	return slots;
}

void role_hold(struct local_role *role)
{
	for (uint8_t i = 0; role->site->outgoing != NULL && i < role->group.count; i++)
		role->group.slots[i].is_omitted = role_omits(role, i);
	role->group.is_held = role->awaits_hook || role->awaits_leader || role->awaits_turn ||
	                      role->site->is_blocked(role->site, role->index);
	/* Nothing may start on top of it. */
	for (uint8_t i = 0; i < role->group.count; i++)
		role->group.is_held |= role->group.slots[i].state == SLOT_UP &&
		                       shared_instance(&role->resources[i])->is_found_dead;
	role->group.pinned = role_pinned(role);
}

static void on_prepared(void *context, const char *problem)
{
	struct local_role *role = context;
	if (problem != NULL) {
		snprintf(role->pending.why, sizeof role->pending.why, "hook before-start: %s",
		         problem);
		role_journal(role, (struct resource_change){.kind = CHANGE_FAILED,
		                                            .resource = "",
		                                            .text = role->pending.why});
		role->pending.failed = true;
		role->site->schedule_callbacks(role->site);
		return;
	}
	role->awaits_hook = false;
	role_hold(role);
	group_tick(&role->group, platform_now());
	role_run_actions(role);
}

static void on_hook_fitness(void *context)
{
	struct local_role *role = context;
	role->pending.fitness = true;
	role->site->schedule_callbacks(role->site);
}

enum code role_open_hook(struct local_role *role, struct error *error)
{
	const struct hook_options options = {.site = &role->site->resources,
	                                     .debts = role->site->debts,
	                                     .context = role,
	                                     .role = role->index,
	                                     .prepared = on_prepared,
	                                     .released = on_released,
	                                     .fitness = on_hook_fitness};
	return hook_open(&role->hook, &options, error);
}

bool role_has_pending(const struct local_role *role)
{
	return role->pending.maintenance || role->pending.answered || role->pending.proven ||
	       role->pending.fitness || role->pending.dropped || role->pending.started ||
	       role->pending.failed || role->pending.released || role->pending.restarted ||
	       role->pending.stop_failed || role->pending.penalty;
}

void role_set_alarm(struct local_role *role)
{
	struct instant deadline = group_deadline(&role->group);
	for (uint8_t scope = 0; scope < MAINTENANCE_SCOPES; scope++)
		if (role_is_maintained(role, scope))
			deadline = instant_earlier(deadline, role->maintenance[scope].until);
	if (role->awaits_turn)
		timer_set(role->alarm, span_ms(1));
	else if (instant_before(deadline, INSTANT_NEVER))
		timer_set(role->alarm, instant_since(deadline, platform_now()));
	else
		timer_stop(role->alarm);
}

/* Detects that nothing runs any more which the configuration has changed or dropped. */
static void note_dropped(struct local_role *role)
{
	if (outgoing_has_role(role->site->outgoing, role->index))
		return;
	for (uint8_t i = 0; role->is_dropping && i < role->group.count; i++) {
		enum slot_state state = role->group.slots[i].state;
		if (state != SLOT_DOWN && state != SLOT_WAITING && state != SLOT_UP)
			return;
	}
	if (!role->is_dropping)
		return;
	role->is_dropping = false;
	role->pending.dropped = true;
	role->site->schedule_callbacks(role->site);
}

static void note_stop_failed(struct local_role *role)
{
	const struct resource *outgoing;
	for (size_t at = 0; role->is_release_due &&
	                    (outgoing = outgoing_next(role->site->outgoing, &at)) != NULL;) {
		if (resource_role(outgoing) != role->index || !outgoing->may_run)
			continue;
		role->pending.stop_failed = true;
		role->site->schedule_callbacks(role->site);
	}
	for (uint8_t i = 0; role->group.phase == GROUP_STOPPING && i < role->group.count; i++) {
		const struct group_slot *slot = &role->group.slots[i];
		const bool may_run = shared_instance(&role->resources[i])->may_run ||
		                     (slot->state == SLOT_KILLING && slot->times_stuck > 0);
		if (slot->state == SLOT_DOWN || !may_run)
			continue;
		role->pending.stop_failed = true;
		role->site->schedule_callbacks(role->site);
	}
}

/* A restart in place cannot get past a stop that cannot be repeated. */
void role_on_stop_failed(struct resource *resource)
{
	struct local_role *role = resource->owner;
	const struct resource *instance = shared_instance(resource);
	const bool is_wanted = role->group.phase == GROUP_STARTING || role->group.phase == GROUP_UP;
	if (is_wanted && instance->is_stop_final &&
	    role->group.slots[resource->slot].options.critical)
		do_failed(role,
		          &(struct group_action){.kind = ACTION_FAILED, .slot = resource->slot});
	note_stop_failed(role);
}

/* The role can start nothing, so it fails; its release then shows every member what may still
 * run. */
void role_on_outgoing_failed(struct local_role *role, const struct resource *outgoing,
                             bool is_fatal)
{
	if (!role->is_release_due && is_fatal) {
		snprintf(role->pending.why, sizeof role->pending.why,
		         "resource %s cannot be stopped", outgoing->config->name);
		role->pending.failed = true;
		role->site->schedule_callbacks(role->site);
	}
	note_stop_failed(role);
}

void role_note_stopped(const struct local_role *role)
{
	const struct runner_callbacks *hooks = role_hooks(role);
	slot_set slots = 0;
	for (uint8_t i = 0; role->is_releasing && i < role->group.count; i++)
		slots |= (slot_set)(role->group.slots[i].state == SLOT_DOWN) << i;
	if (hooks->stopped != NULL)
		hooks->stopped(hooks->context, role->index, slots);
}

/* Carries out what the group asks for. Resources may answer from inside, which adds to the list. */
void role_run_actions(struct local_role *role)
{
	static void (*const actions[])(struct local_role *, const struct group_action *) = {
	    [ACTION_START] = do_start,         [ACTION_STOP] = do_stop,
	    [ACTION_KILL] = do_kill,           [ACTION_STUCK] = do_stuck,
	    [ACTION_STARTED] = do_started,     [ACTION_FAILED] = do_failed,
	    [ACTION_RELEASED] = do_released,   [ACTION_ESCALATE] = do_escalate,
	    [ACTION_RESTARTED] = do_restarted, [ACTION_NOT_RESTARTED] = do_restarted,
	};
	struct group_action action;
	if (role->is_busy)
		return;
	role->is_busy = true;
	const struct instant until =
	    instant_plus(platform_now(), role->site->config->setup.timing.heartbeat);
	while (group_next(&role->group, &action)) {
		/* An address is up at once, which starts the next: dozens would cost the lease. */
		if (action.kind == ACTION_START && role->group.phase == GROUP_STARTING &&
		    instant_reached(platform_now(), until))
			role->awaits_turn = role->group.is_held = true;
		actions[action.kind](role, &action);
	}
	role->is_busy = false;
	role_track_outage(role);
	if (role->is_releasing)
		role_note_stopped(role);
	note_dropped(role);
	note_stop_failed(role);
	note_proven(role);
	note_followers(role);
	if (role->site->implicit != NULL)
		role->site->schedule_callbacks(role->site); /* for role_everywhere_update */
	role_set_alarm(role);
}
