/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One sentence for each change, for the log and for the journal.
 */
#include "daemon/resource/role_narrate.h"

#include <stdio.h>

#include "daemon/resource/role_acts.h"
#include "daemon/resource/role_record.h"
#include "daemon/resource/shared.h"

/* A reason with the names around it. */
enum { NARRATED_BYTES = DETAIL_BYTES + 4 * NAME_BYTES + 80 };

/* One in the background is restarted for as long as it takes, and others not for long. */
static bool is_news(const struct group_slot *slot, struct resource *resource)
{
	return !slot->options.is_in_background ||
	       refrain_is_due(&resource->failures, resource->detail);
}

static void tell_change(const struct local_role *role, const struct resource *resource,
                        enum resource_change_kind kind, struct span took, const char *reason,
                        const char *text)
{
	const struct group_slot *slot = &role->group.slots[resource->slot];
	const struct instant unready_at = shared_behind(resource)->unready_at;
	struct resource_change change = {.kind = kind,
	                                 .resource = resource->config->name,
	                                 .took = took,
	                                 .is_optional = !slot->options.critical,
	                                 .reason = reason,
	                                 .text = text};
	if (kind == CHANGE_FAILED)
		change.failure = shared_behind(resource)->shared_failures;
	if (kind == CHANGE_UP && unready_at.ns != 0)
		change.unchecked = instant_since(platform_now(), unready_at);
	if (change.unchecked.ns > took.ns) /* a shared one was up before */
		change.unchecked = took;
	role_record(role, change);
}

static void narrate_failure(const struct local_role *role, struct resource *resource,
                            const char *name, bool was_up)
{
	const struct group_slot *slot = &role->group.slots[resource->slot];
	const char *why = resource->detail;
	char text[NARRATED_BYTES];
	enum note_level level = LEVEL_ERROR;
	snprintf(resource->last_failure, sizeof resource->last_failure, "%s", why);
	if (slot->state == SLOT_BROKEN) {
		snprintf(text, sizeof text, "resource %s: %s; role %s fails on this node", name,
		         why, role_name(role));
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
		tell_change(role, resource, CHANGE_FAILED, shared_behind(resource)->silent_for,
		            was_up ? "running" : NULL, text);
}

void role_narrate(const struct local_role *role, struct resource *resource,
                  const struct group_slot *before)
{
	const enum slot_state state = role->group.slots[resource->slot].state;
	const bool is_start = state == SLOT_UP && before->state == SLOT_STARTING;
	const struct span took = instant_since(platform_now(), before->since);
	char name[2 * NAME_BYTES + 8], text[NARRATED_BYTES];
	/* Else the same sentence would be there for each of its roles. */
	snprintf(name, sizeof name, "%s%s%s", resource->config->name,
	         resource->ops == &shared_ops ? " for role " : "",
	         resource->ops == &shared_ops ? resource->role : "");
	snprintf(text, sizeof text, "resource %s: %s", name, is_start ? "up" : "down");
	if (state == SLOT_UP)
		resource->failures = (struct refrain){0};
	if (role->group.slots[resource->slot].is_failed && !before->is_failed)
		narrate_failure(role, resource, name, before->state == SLOT_UP);
	else if (state == SLOT_DOWN)
		tell_change(role, resource, CHANGE_DOWN, took, NULL, text);
	if (!is_start)
		return;
	log_write(role_log(role), LEVEL_INFO, "%s", text);
	tell_change(role, resource, CHANGE_UP, took, NULL, text);
}

void role_narrate_probe(const struct local_role *role, const struct resource *resource,
                        unsigned fall)
{
	char text[NARRATED_BYTES];
	snprintf(text, sizeof text, "resource %s: %s; %u are a failure", resource->config->name,
	         resource->detail, fall);
	log_write(role_log(role), LEVEL_WARNING, "%s", text);
	tell_change(role, resource, CHANGE_PROBE_FAILED, (struct span){0}, NULL, text);
}

void role_narrate_failed_stop(const struct local_role *role, const struct resource *resource)
{
	char text[NARRATED_BYTES];
	snprintf(text, sizeof text, "resource %s: %s", resource->config->name,
	         resource->detail[0] != '\0' ? resource->detail : "may still run");
	tell_change(role, resource, CHANGE_STOP_FAILED, (struct span){0}, NULL, text);
}

void role_narrate_omission(const struct local_role *role, const struct resource *resource)
{
	char text[NARRATED_BYTES];
	if (resource->is_fit) {
		log_write(role_log(role), LEVEL_INFO, "resource %s: possible here again",
		          resource->config->name);
		return;
	}
	snprintf(text, sizeof text, "resource %s: %s; on this node role %s runs without it",
	         resource->config->name, resource->unfit_why, role_name(role));
	log_write(role_log(role), LEVEL_WARNING, "%s", text);
	if (group_is_active(&role->group))
		tell_change(role, resource, CHANGE_FAILED, (struct span){0}, NULL, text);
}
