/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reports changes of a role's resources to the log and the journal, and records outages. Makes no
 * decisions.
 *
 * A role serves its clients while all its critical resources do. That may continue after a release
 * begins, and may end without one.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/resource/engine/role.h"
#include "daemon/resource/engine/shared.h"

/* A reason with the names around it. */
enum { MESSAGE_BYTES = DETAIL_BYTES + 4 * NAME_BYTES + 80 };

void role_journal(const struct local_role *role, struct resource_change change)
{
	const struct runner_callbacks *hooks = role_hooks(role);
	change.role = role->index;
	change.epoch = role->group.epoch;
	if (hooks->changed != NULL)
		hooks->changed(hooks->context, &change);
}

bool role_is_left_alone(const struct local_role *role, uint8_t slot)
{
	const struct resource *resource = shared_instance(&role->resources[slot]);
	return role->group.slots[slot].state == SLOT_UP &&
	       (resource->manual_stop.since.ns != 0 || resource_failed_at(resource).ns != 0);
}

static bool has_failed(const struct local_role *role, uint8_t slot)
{
	const struct group_slot *in = &role->group.slots[slot];
	return in->is_failed || role_is_left_alone(role, slot) ||
	       (role->is_ignored[slot] && in->state != SLOT_UP);
}

/* A resource that awaits its turn to stop still serves. One that a reload adds has never served, so
 * nothing is lost until one that it replaces begins to stop. */
static bool is_lost(const struct local_role *role, uint8_t index)
{
	const struct group_slot *slot = &role->group.slots[index];
	const bool is_new = role->service == SERVICE_ADOPTED && group_is_active(&role->group) &&
	                    !slot->is_restarting &&
	                    (slot->state == SLOT_DOWN || slot->state == SLOT_WAITING ||
	                     slot->state == SLOT_STARTING);
	if (!slot->options.critical || has_failed(role, index))
		return slot->options.critical;
	/* It keeps running for another role. */
	if (role->resources[index].ops == &shared_ops && slot->state == SLOT_DOWN &&
	    role->group.phase == GROUP_STOPPING)
		return false;
	if (is_new)
		return outgoing_interrupts(role->site->outgoing, role->index,
		                           role->resources[index].config->name);
	return slot->state != SLOT_UP && slot->state != SLOT_PENDING;
}

static const char *leader_of(const struct local_role *role)
{
	const struct setup *setup = &role->site->config->setup;
	for (uint8_t r = 0; r < setup->role_count; r++)
		if ((setup->roles[role->index].with >> r & 1) != 0)
			return setup->roles[r].name;
	return "";
}

/* The name of a resource that a reload replaces or drops, and that the role has or had, or needs
 * because it follows another role; NULL: there is none. */
static const char *find_edited(const struct local_role *role)
{
	const struct setup *setup = &role->site->config->setup;
	const struct resource *edited;
	for (size_t at = 0; (edited = outgoing_next_edited(role->site->outgoing, &at)) != NULL;) {
		const uint8_t other = resource_role(edited);
		bool is_needed =
		    other == role->index || transition_follows(setup, role->index, other);
		for (uint8_t i = 0; i < role->group.count; i++)
			is_needed |=
			    strcmp(role->resources[i].config->name, edited->config->name) == 0;
		if (is_needed)
			return edited->config->name;
	}
	return NULL;
}

/* Why a resource that has not failed is stopped: sets the reason, and returns it in words that
 * *name completes. */
static const char *explain_stop(const struct local_role *role, uint8_t slot, const char **reason,
                                const char **name)
{
	const struct group *group = &role->group;
	const char *edited = find_edited(role);
	const struct {
		bool applies;
		const char *reason, *words, *name;
	} stops[] = {
	    {!group_is_active(group), "release", "the release of ", role_name(role)},
	    {edited != NULL, "reload", "a reload that changes ", edited},
	    {group->is_suspended, "leader", "a restart of ", leader_of(role)},
	    {group->awaited != 0, "restart", "a restart of ", role_name(role)},
	    {group->slots[slot].cause == GROUP_NO_SLOT, "shared", "a restart in another role", ""},
	    {true, "reload", "a reload or a restart of the daemon", ""},
	};
	size_t i = 0;
	while (!stops[i].applies)
		i++;
	*reason = stops[i].reason;
	*name = stops[i].name;
	return stops[i].words;
}

static void record_interruption(const struct local_role *role, uint8_t slot)
{
	const uint8_t cause = role->group.slots[slot].cause;
	if (group_is_active(&role->group) && cause != GROUP_NO_SLOT && has_failed(role, cause))
		slot = cause;
	const struct resource *resource = &role->resources[slot];
	const char *name = resource->config->name, *why = resource->detail, *other = "";
	const struct manual_stop *stop = &shared_instance(resource)->manual_stop;
	char text[MESSAGE_BYTES];
	struct resource_change change = {
	    .kind = CHANGE_INTERRUPTED, .resource = name, .reason = "failed", .text = text};
	if (role_is_left_alone(role, slot) && stop->since.ns != 0) {
		change.reason = "stopped";
		why = "stopped by ";
		other = stop->by[0] != '\0' ? stop->by : "hand";
	} else if (has_failed(role, slot)) {
		why = why[0] != '\0' ? why : shared_instance(resource)->detail;
		change.took = shared_instance(resource)->silent_for;
		change.unchecked = shared_instance(resource)->unchecked_for;
	} else {
		why = explain_stop(role, slot, &change.reason, &other);
	}
	snprintf(text, sizeof text, "%s: interrupted: resource %s%s%s%s", role_name(role), name,
	         has_failed(role, slot) ? ": " : " is stopped for ", why, other);
	role_journal(role, change);
}

static bool serves(const struct local_role *role)
{
	for (uint8_t i = 0; i < role->group.count; i++)
		if (role->group.slots[i].options.critical &&
		    (role_is_left_alone(role, i) ||
		     shared_instance(&role->resources[i])->is_found_dead))
			return false;
	return group_is_up(&role->group);
}

void role_track_outage(struct local_role *role)
{
	char text[MESSAGE_BYTES];
	const enum service before = role->service;
	uint8_t lost = GROUP_NO_SLOT;
	if (before != SERVICE_UP && serves(role)) {
		role->service = SERVICE_UP;
		snprintf(text, sizeof text, "%s: %s", role_name(role),
		         before == SERVICE_ADOPTED ? "all its resources are up" : "up again");
		if (before != SERVICE_STARTING)
			role_journal(role,
			             (struct resource_change){
					 .kind = CHANGE_RESTORED,
					 .resource = "",
					 .reason = before == SERVICE_ADOPTED ? "adopted" : NULL,
					 .text = text});
	}
	if (role->service != SERVICE_UP && role->service != SERVICE_ADOPTED)
		return;
	/* Blame a failed resource, or else the first to stop. */
	for (uint8_t i = 0; i < role->group.count; i++)
		if (is_lost(role, i) && (lost == GROUP_NO_SLOT || !has_failed(role, lost)))
			lost = i;
	if (lost == GROUP_NO_SLOT)
		return;
	const struct instant failed_at =
	    resource_failed_at(shared_instance(&role->resources[lost]));
	role->service = SERVICE_INTERRUPTED;
	role->interrupted_at = failed_at.ns != 0 ? failed_at : platform_now();
	record_interruption(role, lost);
}

/* --- one message for each change */

/* Background resources are restarted indefinitely, so their failures are throttled. */
static bool is_news(const struct group_slot *slot, struct resource *resource)
{
	return !slot->options.is_in_background ||
	       log_throttle_is_due(&resource->failures, resource->detail);
}

static void journal_change(const struct local_role *role, const struct resource *resource,
                           enum resource_change_kind kind, struct span took, const char *reason,
                           const char *text)
{
	const struct group_slot *slot = &role->group.slots[resource->slot];
	const struct instant unready_at = shared_instance(resource)->unready_at;
	struct resource_change change = {.kind = kind,
	                                 .resource = resource->config->name,
	                                 .took = took,
	                                 .is_optional = !slot->options.critical,
	                                 .reason = reason,
	                                 .text = text};
	if (kind == CHANGE_FAILED)
		change.failure = shared_instance(resource)->shared_failures;
	if (kind == CHANGE_UP && unready_at.ns != 0)
		change.unchecked = instant_since(platform_now(), unready_at);
	if (change.unchecked.ns > took.ns) /* a shared one was up before */
		change.unchecked = took;
	role_journal(role, change);
}

static void log_failure(const struct local_role *role, struct resource *resource, const char *name,
                        bool was_up)
{
	const struct group_slot *slot = &role->group.slots[resource->slot];
	const char *why = resource->detail;
	char text[MESSAGE_BYTES];
	enum log_level level = LEVEL_ERROR;
	snprintf(resource->last_failure, sizeof resource->last_failure, "%s", why);
	if (slot->state == SLOT_BROKEN) {
		snprintf(text, sizeof text, "resource %s: %s; role %s fails on this node", name,
		         why, role_name(role));
	} else if (slot->given_up && role->is_implicit) {
		snprintf(text, sizeof text, "resource %s: %s; no restarts left, retrying later",
		         name, why);
	} else if (slot->given_up) {
		snprintf(text, sizeof text,
		         "resource %s: %s; no restarts left, role %s continues without it", name,
		         why, role_name(role));
	} else {
		snprintf(text, sizeof text, "resource %s: %s; restart %u, %u allowed", name, why,
		         (unsigned)slot->restarts, (unsigned)slot->options.restarts);
		level = is_news(slot, resource) ? LEVEL_WARNING : LEVEL_DEBUG;
	}
	log_event(role_log(role), EVENT_ID_RESOURCE_FAILED, level, "%s", text);
	if (level != LEVEL_DEBUG)
		journal_change(role, resource, CHANGE_FAILED, shared_instance(resource)->silent_for,
		               was_up ? "running" : NULL, text);
}

void role_log_change(const struct local_role *role, struct resource *resource,
                     const struct group_slot *before)
{
	const enum slot_state state = role->group.slots[resource->slot].state;
	const bool is_start = state == SLOT_UP && before->state == SLOT_STARTING;
	const struct span took = instant_since(platform_now(), before->since);
	char name[2 * NAME_BYTES + 8], text[MESSAGE_BYTES];
	/* Otherwise each role of a shared resource would log the same line. */
	const bool names_role = resource->ops == &shared_ops && !role->is_implicit;
	snprintf(name, sizeof name, "%s%s%s", resource->config->name,
	         names_role ? " for role " : "", names_role ? resource->role : "");
	snprintf(text, sizeof text, "resource %s: %s", name, is_start ? "up" : "down");
	if (state == SLOT_UP)
		resource->failures = (struct log_throttle){0};
	if (role->group.slots[resource->slot].is_failed && !before->is_failed)
		log_failure(role, resource, name, before->state == SLOT_UP);
	else if (state == SLOT_DOWN && !resource->config->everywhere)
		journal_change(role, resource, CHANGE_DOWN, took, NULL, text);
	if (role->is_implicit && state == SLOT_WAITING && set_has(role->unwanted, resource->slot))
		log_write(role_log(role), LEVEL_INFO, "%s, as its role is stopped", text);
	if (!is_start)
		return;
	log_write(role_log(role), LEVEL_INFO, "%s", text);
	journal_change(role, resource, CHANGE_UP, took, NULL, text);
}

void role_log_probe(const struct local_role *role, const struct resource *resource, unsigned fall)
{
	char text[MESSAGE_BYTES];
	snprintf(text, sizeof text, "resource %s: %s; %u are a failure", resource->config->name,
	         resource->detail, fall);
	log_write(role_log(role), LEVEL_WARNING, "%s", text);
	journal_change(role, resource, CHANGE_PROBE_FAILED, (struct span){0}, NULL, text);
}

void role_log_failed_stop(const struct local_role *role, const struct resource *resource)
{
	char text[MESSAGE_BYTES];
	snprintf(text, sizeof text, "resource %s: %s", resource->config->name,
	         resource->detail[0] != '\0' ? resource->detail : "may still run");
	journal_change(role, resource, CHANGE_STOP_FAILED, (struct span){0}, NULL, text);
}

void role_log_omission(const struct local_role *role, const struct resource *resource)
{
	char text[MESSAGE_BYTES];
	if (resource->is_fit) {
		log_write(role_log(role), LEVEL_INFO, "resource %s: possible here again",
		          resource->config->name);
		return;
	}
	snprintf(text, sizeof text, "resource %s: %s; on this node role %s runs without it",
	         resource->config->name, resource->unfit_why, role_name(role));
	log_write(role_log(role), LEVEL_WARNING, "%s", text);
	if (group_is_active(&role->group))
		journal_change(role, resource, CHANGE_FAILED, (struct span){0}, NULL, text);
}
