/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A role serves its clients while all its critical resources do. That ends later than its release
 * begins, and also without a release.
 */
#include "daemon/resource/role_record.h"

#include <stdio.h>
#include <string.h>

#include "daemon/resource/shared.h"

enum { TEXT_BYTES = DETAIL_BYTES + 4 * NAME_BYTES + 80 };

void role_record(const struct local_role *role, struct resource_change change)
{
	const struct runner_hooks *hooks = &role->site->hooks;
	change.role = role->index;
	change.epoch = role->group.epoch;
	if (hooks->changed != NULL)
		hooks->changed(hooks->context, &change);
}

static const char *name_of(const struct local_role *role)
{
	return role->site->config->setup.roles[role->index].name;
}

bool role_is_left_alone(const struct local_role *role, uint8_t slot)
{
	const struct resource *resource = shared_behind(&role->resources[slot]);
	return role->group.slots[slot].state == SLOT_UP &&
	       (resource->manual_stop.since.ns != 0 || resource_failed_at(resource).ns != 0);
}

static bool has_failed(const struct local_role *role, uint8_t slot)
{
	const struct group_slot *in = &role->group.slots[slot];
	return in->is_failed || role_is_left_alone(role, slot) ||
	       (role->is_spared[slot] && in->state != SLOT_UP);
}

/* One that waits for its turn to stop still serves. One that a reload adds has never served, so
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
	/* It runs on for another role. */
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
	    {!group_is_active(group), "release", "the release of ", name_of(role)},
	    {edited != NULL, "reload", "a reload that changes ", edited},
	    {group->is_suspended, "leader", "a restart of ", leader_of(role)},
	    {group->awaited != 0, "restart", "a restart of ", name_of(role)},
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
	const struct manual_stop *stop = &shared_behind(resource)->manual_stop;
	char text[TEXT_BYTES];
	struct resource_change change = {
	    .kind = CHANGE_INTERRUPTED, .resource = name, .reason = "failed", .text = text};
	if (role_is_left_alone(role, slot) && stop->since.ns != 0) {
		change.reason = "stopped";
		why = "stopped by ";
		other = stop->by[0] != '\0' ? stop->by : "hand";
	} else if (has_failed(role, slot)) {
		why = why[0] != '\0' ? why : shared_behind(resource)->detail;
		change.took = shared_behind(resource)->silent_for;
		change.unchecked = shared_behind(resource)->unchecked_for;
	} else {
		why = explain_stop(role, slot, &change.reason, &other);
	}
	snprintf(text, sizeof text, "%s: interrupted: resource %s%s%s%s", name_of(role), name,
	         has_failed(role, slot) ? ": " : " is stopped for ", why, other);
	role_record(role, change);
}

static bool serves(const struct local_role *role)
{
	for (uint8_t i = 0; i < role->group.count; i++)
		if (role->group.slots[i].options.critical &&
		    (role_is_left_alone(role, i) ||
		     shared_behind(&role->resources[i])->is_found_dead))
			return false;
	return group_is_up(&role->group);
}

void role_record_service(struct local_role *role)
{
	char text[TEXT_BYTES];
	const enum service before = role->service;
	uint8_t lost = GROUP_NO_SLOT;
	if (before != SERVICE_UP && serves(role)) {
		role->service = SERVICE_UP;
		snprintf(text, sizeof text, "%s: %s", name_of(role),
		         before == SERVICE_ADOPTED ? "all its resources are up" : "up again");
		if (before != SERVICE_STARTING)
			role_record(role,
			            (struct resource_change){
					.kind = CHANGE_RESTORED,
					.resource = "",
					.reason = before == SERVICE_ADOPTED ? "adopted" : NULL,
					.text = text});
	}
	if (role->service != SERVICE_UP && role->service != SERVICE_ADOPTED)
		return;
	/* One that has failed, else the one that stops first. */
	for (uint8_t i = 0; i < role->group.count; i++)
		if (is_lost(role, i) && (lost == GROUP_NO_SLOT || !has_failed(role, lost)))
			lost = i;
	if (lost == GROUP_NO_SLOT)
		return;
	const struct instant failed_at = resource_failed_at(shared_behind(&role->resources[lost]));
	role->service = SERVICE_INTERRUPTED;
	role->interrupted_at = failed_at.ns != 0 ? failed_at : platform_now();
	record_interruption(role, lost);
}
