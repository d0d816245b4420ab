/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One function for each thing that a group can ask for. When something is started or stopped is
 * decided in group.c, how in the kinds.
 */
#include "daemon/resource/engine/role.h"

#include <stdio.h>

#include "config/print.h"
#include "daemon/resource/engine/shared.h"

bool role_is_maintained(const struct local_role *role, uint8_t scope)
{
	return role->maintenance[scope].until.ns != INSTANT_PAST.ns;
}

void role_set_spared(struct local_role *role, uint8_t slot, bool is_spared)
{
	if (role->is_spared[slot] == is_spared)
		return;
	role->is_spared[slot] = is_spared;
	role->untold.maintenance = true; /* that of a failed resource covers its role */
	role->site->tell_soon(role->site);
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
	role->untold.proven = true;
	role->site->tell_soon(role->site);
}

static void note_followers(struct local_role *role)
{
	if (!role->group.has_followers && role->site->config->setup.roles[role->index].with == 0)
		return;
	role->site->followers_are_due = true;
	role->site->tell_soon(role->site);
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
	explain(role, resource, is_released ? NULL : is_failed ? "failed" : "restart");
}

static void act_start(struct local_role *role, const struct group_act *act)
{
	struct resource *resource = &role->resources[act->slot];
	const struct group_slot *slot = &role->group.slots[act->slot];
	resource->epoch = act->epoch;
	role_set_spared(role, act->slot, false);
	explain(role, resource, slot->has_failed || slot->was_up ? "restart" : NULL);
	resource->ops->start(resource);
}

static void act_stop(struct local_role *role, const struct group_act *act)
{
	struct resource *resource = &role->resources[act->slot];
	const struct group_slot *slot = &role->group.slots[act->slot];
	if (slot->state == SLOT_MENDING && slot->cause != act->slot && slot->cause != GROUP_NO_SLOT)
		log_write(role_log(role), LEVEL_INFO, "resource %s: stopping it while %s restarts",
		          resource->config->name, role->resources[slot->cause].config->name);
	explain_end(role, resource);
	resource->ops->stop(resource);
}

static void act_kill(struct local_role *role, const struct group_act *act)
{
	struct resource *resource = &role->resources[act->slot];
	if (role->group.phase != GROUP_FORCING) {
		char limit[SPAN_TEXT_BYTES];
		span_text(resource_times(resource).stop, limit);
		log_write(role_log(role), LEVEL_WARNING,
		          "resource %s: did not stop within %s: killing it", resource->config->name,
		          limit);
	}
	explain_end(role, resource);
	resource->ops->kill(resource, act->limit);
}

static void act_stuck(struct local_role *role, const struct group_act *act)
{
	const struct resource *resource = &role->resources[act->slot];
	log_write(role_log(role), LEVEL_ERROR,
	          "resource %s: cannot be stopped, so role %s is not released%s%s",
	          resource->config->name, role_name(role), resource->detail[0] == '\0' ? "" : ": ",
	          resource->detail);
}

/* In a time of maintenance somebody is at work on it. */
static void act_escalate(struct local_role *role, const struct group_act *act)
{
	const struct runner_hooks *hooks = &role->site->hooks;
	if (hooks->stuck != NULL && !role_is_maintained(role, MAINTENANCE_ROLE) &&
	    !role_is_maintained(role, act->slot))
		hooks->stuck(hooks->context, role->index);
}

static void act_started(struct local_role *role, const struct group_act *act)
{
	(void)act;
	role->untold.started = true;
	role->site->tell_soon(role->site);
}

static void act_failed(struct local_role *role, const struct group_act *act)
{
	const struct resource *resource = &role->resources[act->slot];
	snprintf(role->untold.why, sizeof role->untold.why, "resource %s: %s",
	         resource->config->name, resource->detail);
	role->untold.failed = true;
	role->site->tell_soon(role->site);
}

static void act_restarted(struct local_role *role, const struct group_act *act)
{
	char *problem = role->untold.restart_problem;
	if (act->kind == ACT_RESTARTED)
		problem[0] = '\0';
	else if (act->slot == GROUP_NO_SLOT)
		snprintf(problem, WHY_BYTES, "role %s is being released", role_name(role));
	else
		snprintf(
		    problem, WHY_BYTES, "resource %s: %s", role->resources[act->slot].config->name,
		    role->group.slots[act->slot].is_omitted ? role->resources[act->slot].unfit_why
							    : role->resources[act->slot].detail);
	role->awaits_followers = act->kind == ACT_RESTARTED && role->group.has_followers;
	role->untold.restarted = !role->awaits_followers;
	role->site->tell_soon(role->site);
}

static void on_released(void *context)
{
	struct local_role *role = context;
	role->untold.released = true;
	role->is_releasing = false;
	role->site->tell_soon(role->site);
	if (role->is_retiring) {
		role->is_retiring = false;
		role->site->retired(role->site);
	}
}

/* It belongs to the ownership, which ends here. */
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

static void act_released(struct local_role *role, const struct group_act *act)
{
	if (role->is_release_due)
		return; /* role_resume asks again */
	role->untold.epoch = act->epoch;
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
	return (!resource->is_fit || (role->group.slots[slot].state != SLOT_UP &&
	                              outgoing_failed(outgoing, role->index) != NULL &&
	                              outgoing_collides(outgoing, resource->config))) &&
	       role_consequence(role, slot, TROUBLE_UNFIT) == CONSEQUENCE_OMISSION;
}

uint16_t role_pinned(const struct local_role *role)
{
	uint16_t slots = 0;
	for (uint8_t i = 0; role->site->outgoing != NULL && i < role->group.count; i++)
		if (outgoing_restarts_with(role->site->outgoing, role->resources[i].config->name))
			slots |= (uint16_t)(1U << i);
	return slots;
}

void role_hold(struct local_role *role)
{
	for (uint8_t i = 0; role->site->outgoing != NULL && i < role->group.count; i++)
		role->group.slots[i].is_omitted = role_omits(role, i);
	role->group.is_held = role->awaits_hook || role->awaits_leader ||
	                      role->site->is_blocked(role->site, role->index);
	/* Nothing may start on top of it. */
	for (uint8_t i = 0; i < role->group.count; i++)
		role->group.is_held |= role->group.slots[i].state == SLOT_UP &&
		                       shared_behind(&role->resources[i])->is_found_dead;
	role->group.pinned = role_pinned(role);
}

static void on_prepared(void *context, const char *problem)
{
	struct local_role *role = context;
	if (problem != NULL) {
		snprintf(role->untold.why, sizeof role->untold.why, "hook before-start: %s",
		         problem);
		role_record(role, (struct resource_change){.kind = CHANGE_FAILED,
		                                           .resource = "",
		                                           .text = role->untold.why});
		role->untold.failed = true;
		role->site->tell_soon(role->site);
		return;
	}
	role->awaits_hook = false;
	role_hold(role);
	group_tick(&role->group, platform_now());
	role_carry_out(role);
}

static void on_hook_fitness(void *context)
{
	struct local_role *role = context;
	role->untold.fitness = true;
	role->site->tell_soon(role->site);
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

bool role_has_news(const struct local_role *role)
{
	return role->untold.maintenance || role->untold.answered || role->untold.proven ||
	       role->untold.fitness || role->untold.dropped || role->untold.started ||
	       role->untold.failed || role->untold.released || role->untold.restarted ||
	       role->untold.stop_failed;
}

void role_set_alarm(struct local_role *role)
{
	struct instant deadline = group_deadline(&role->group);
	for (uint8_t scope = 0; scope < MAINTENANCE_SCOPES; scope++)
		if (role_is_maintained(role, scope))
			deadline = instant_earlier(deadline, role->maintenance[scope].until);
	if (instant_before(deadline, INSTANT_NEVER))
		timer_set(role->alarm, instant_since(deadline, platform_now()));
	else
		timer_stop(role->alarm);
}

/* Nothing runs for it any more that the file describes otherwise, or not at all. */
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
	role->untold.dropped = true;
	role->site->tell_soon(role->site);
}

static void note_stop_failed(struct local_role *role)
{
	const struct resource *outgoing;
	for (size_t at = 0; role->is_release_due &&
	                    (outgoing = outgoing_next(role->site->outgoing, &at)) != NULL;) {
		if (resource_role(outgoing) != role->index || !outgoing->may_run)
			continue;
		role->untold.stop_failed = true;
		role->site->tell_soon(role->site);
	}
	for (uint8_t i = 0; role->group.phase == GROUP_STOPPING && i < role->group.count; i++) {
		const struct group_slot *slot = &role->group.slots[i];
		const bool may_run = shared_behind(&role->resources[i])->may_run ||
		                     (slot->state == SLOT_KILLING && slot->times_stuck > 0);
		if (slot->state == SLOT_DOWN || !may_run)
			continue;
		role->untold.stop_failed = true;
		role->site->tell_soon(role->site);
	}
}

/* A restart in place cannot get past a stop that cannot be repeated. */
void role_hear_stop_failed(struct resource *resource)
{
	struct local_role *role = resource->owner;
	const struct resource *behind = shared_behind(resource);
	const bool is_wanted = role->group.phase == GROUP_STARTING || role->group.phase == GROUP_UP;
	if (is_wanted && behind->is_stop_final &&
	    role->group.slots[resource->slot].options.critical)
		act_failed(role, &(struct group_act){.kind = ACT_FAILED, .slot = resource->slot});
	note_stop_failed(role);
}

/* The role can start nothing, so it fails; its release then shows every member what may still
 * run. */
void role_hear_outgoing(struct local_role *role, const struct resource *outgoing, bool is_fatal)
{
	if (!role->is_release_due && is_fatal) {
		snprintf(role->untold.why, sizeof role->untold.why, "resource %s cannot be stopped",
		         outgoing->config->name);
		role->untold.failed = true;
		role->site->tell_soon(role->site);
	}
	note_stop_failed(role);
}

void role_note_stopped(const struct local_role *role)
{
	const struct runner_hooks *hooks = &role->site->hooks;
	uint16_t slots = 0;
	for (uint8_t i = 0; role->is_releasing && i < role->group.count; i++)
		slots |= (uint16_t)((role->group.slots[i].state == SLOT_DOWN) << i);
	if (hooks->stopped != NULL)
		hooks->stopped(hooks->context, role->index, slots);
}

/* Carries out what the group asks for. Resources may answer from inside, which adds to the list. */
void role_carry_out(struct local_role *role)
{
	static void (*const acts[])(struct local_role *, const struct group_act *) = {
	    [ACT_START] = act_start,         [ACT_STOP] = act_stop,
	    [ACT_KILL] = act_kill,           [ACT_STUCK] = act_stuck,
	    [ACT_STARTED] = act_started,     [ACT_FAILED] = act_failed,
	    [ACT_RELEASED] = act_released,   [ACT_ESCALATE] = act_escalate,
	    [ACT_RESTARTED] = act_restarted, [ACT_NOT_RESTARTED] = act_restarted,
	};
	struct group_act act;
	if (role->is_busy)
		return;
	role->is_busy = true;
	while (group_next(&role->group, &act))
		acts[act.kind](role, &act);
	role->is_busy = false;
	role_record_service(role);
	if (role->is_releasing)
		role_note_stopped(role);
	note_dropped(role);
	note_stop_failed(role);
	note_proven(role);
	note_followers(role);
	role_set_alarm(role);
}
