/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Describes the state of a role's resources for the status. Changes nothing.
 */
#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "config/text.h"
#include "daemon/resource/engine/role.h"
#include "daemon/resource/engine/runner.h"
#include "daemon/resource/engine/shared.h"
#include "daemon/resource/probe/probe.h"

void role_describe_maintenance(const struct local_role *role, uint8_t slot,
                               struct resource_view *view)
{
	const uint8_t scope = role_is_maintained(role, slot) ? slot : MAINTENANCE_ROLE;
	const struct maintenance *maintenance = &role->maintenance[scope];
	view->maintenance_s = 0;
	view->reason[0] = '\0';
	if (!role_is_maintained(role, scope))
		return;
	memcpy(view->reason, maintenance->reason, sizeof view->reason);
	const struct span left = instant_since(maintenance->until, platform_now());
	if (scope == slot && left.ns > 0)
		view->maintenance_s = (uint32_t)(left.ns / span_ms(1000).ns + 1);
}

static void view_verification(const struct resource *resource, struct resource_view *view)
{
	const struct instant now = platform_now();
	const bool awaits_probe = probing_is_pending(resource);
	view->is_unverified = view->state == RESOURCE_UP && !view->is_failure_ignored &&
	                      (awaits_probe || resource->first_status_at.ns != 0);
	if (view->is_unverified && !awaits_probe)
		view->unverified_for =
		    instant_since(instant_later(resource->first_status_at, now), now);
}

static void view_left_alone(const struct resource *resource, struct resource_view *view)
{
	const struct manual_stop *stop = &resource->manual_stop;
	view->is_left_alone = true;
	view->state = stop->since.ns != 0 ? RESOURCE_STOPPED : RESOURCE_FAILED;
	view->since = stop->since.ns != 0 ? stop->since : resource_failed_at(resource);
	view->since_known = view->since.ns != 0;
	view->is_gated = view->is_unverified = false;
	if (view->state == RESOURCE_STOPPED)
		(void)snprintf(view->detail, sizeof view->detail, "stopped by %s",
		               stop->by[0] != '\0' ? stop->by : "hand");
}

/* When a failure of it has consequences, at the earliest at `at`. */
static struct instant after_maintenance(const struct local_role *role, uint8_t slot,
                                        struct instant at)
{
	return instant_later(at, instant_later(role->maintenance[slot].until,
	                                       role->maintenance[MAINTENANCE_ROLE].until));
}

static void view_action(const struct local_role *role, uint8_t slot, struct resource_view *view)
{
	static const char *const actions[CONSEQUENCE_FAILOVER + 1] = {
	    [CONSEQUENCE_RESTART] = "restart", [CONSEQUENCE_FAILOVER] = "failover"};
	const struct group_slot *in = &role->group.slots[slot];
	const struct resource *resource = shared_instance(&role->resources[slot]);
	const struct instant now = platform_now();
	struct instant at = INSTANT_NEVER;
	if (view->is_left_alone) {
		const bool has_grace = view->state == RESOURCE_STOPPED;
		at = after_maintenance(
		    role, slot, has_grace ? instant_later(resource->manual_stop.until, now) : now);
		view->action =
		    actions[consequence_of(TROUBLE_FAILED, in, (struct circumstances){.now = at})];
	} else if (in->state == SLOT_WAITING && in->is_failed && !in->is_omitted &&
	           group_is_active(&role->group)) {
		at = in->until;
		view->action = "restart";
	} else if (resource->may_run) {
		at = resource->stop_due;
		view->action = "stop";
	}
	if (at.ns == INSTANT_NEVER.ns || !instant_before(now, at))
		view->action = NULL;
	else
		view->action_in = instant_since(at, now);
}

void resource_view_text(const struct resource_view *view, char *out, size_t size)
{
	char action[WAIT_TEXT_BYTES + 16] = "", wait[WAIT_TEXT_BYTES];
	wait_text(view->action_in, wait);
	if (view->action != NULL)
		(void)snprintf(action, sizeof action, "%s%.8s in %s",
		               view->detail[0] != '\0' ? ", " : "", view->action, wait);
	assert(size > sizeof action);
	const size_t length = strnlen(view->detail, size - 1 - strlen(action));
	memcpy(out, view->detail, length);
	if (view->detail[length] != '\0')
		memset(out + length - 3, '.', 3);
	memcpy(out + length, action, strlen(action) + 1);
	plain_make(out); /* the detail may end within a character */
}

void role_describe(const struct local_role *role, uint8_t slot, struct resource_view *view)
{
	static const enum resource_state states[SLOT_STATES] = {
	    [SLOT_DOWN] = RESOURCE_DOWN,           [SLOT_WAITING] = RESOURCE_STARTING,
	    [SLOT_STARTING] = RESOURCE_STARTING,   [SLOT_UP] = RESOURCE_UP,
	    [SLOT_RESTARTING] = RESOURCE_STARTING, [SLOT_CLEARING] = RESOURCE_STARTING,
	    [SLOT_BROKEN] = RESOURCE_FAILED,       [SLOT_STOPPING] = RESOURCE_STOPPING,
	    [SLOT_KILLING] = RESOURCE_STOPPING,    [SLOT_PENDING] = RESOURCE_STARTING,
	};
	const struct group_slot *in = &role->group.slots[slot];
	const struct resource *resource = shared_instance(&role->resources[slot]);
	const bool cannot_restart = resource->may_run && states[in->state] == RESOURCE_STARTING;
	view->state = in->given_up || cannot_restart ? RESOURCE_FAILED : states[in->state];
	if (in->state == SLOT_WAITING && !group_is_active(&role->group))
		view->state = RESOURCE_DOWN;
	if (in->is_omitted && group_is_active(&role->group))
		view->state = RESOURCE_FAILED;
	if (set_has(role->unwanted, slot))
		view->state = in->state == SLOT_DOWN || in->state == SLOT_WAITING
		                  ? RESOURCE_DOWN
		                  : RESOURCE_STOPPING;
	if (in->state == SLOT_STARTING && role->is_ignored[slot])
		view->state = RESOURCE_FAILED;
	view->since_known = in->since.ns != 0 && !in->is_start_adopted;
	/* A start may be refused or repeated many times. */
	const bool is_outage =
	    view->state == RESOURCE_STARTING && in->options.critical &&
	    (role->service == SERVICE_INTERRUPTED || role->service == SERVICE_ADOPTED);
	view->since = is_outage ? role->interrupted_at : in->since;
	view->restarts = in->restarts;
	if (in->restarts > 0)
		memcpy(view->last_failure, role->resources[slot].last_failure,
		       sizeof view->last_failure);
	view->has_pid = resource->pid != 0;
	view->is_unfit = !role->resources[slot].is_fit;
	view->pid = resource->pid;
	view->is_gated = resource->is_gated && view->state == RESOURCE_UP;
	view->is_failure_ignored = role->is_ignored[slot] && group_is_active(&role->group);
	view_verification(resource, view);
	view->conflict = resource->conflict;
	view->stop_time = resource->stop_time;
	view->repairs = resource->repairs;
	role_describe_maintenance(role, slot, view);
	const bool is_starting = view->state == RESOURCE_STARTING;
	const bool is_said =
	    resource->says[0] != '\0' && (is_starting || resource->detail[0] == '\0');
	memcpy(view->detail, is_said ? resource->says : resource->detail, sizeof view->detail);
	if (in->is_omitted && !set_has(role->unwanted, slot))
		memcpy(view->detail, resource->unfit_why, sizeof view->detail);
	view->is_left_alone = false;
	if (role_is_left_alone(role, slot))
		view_left_alone(resource, view);
	else if (view->state == RESOURCE_UP && role->is_ignored[slot])
		view->detail[0] = '\0'; /* it has recovered */
	if (view->detail[0] == '\0')
		memcpy(view->detail, resource->penalty_why, sizeof view->detail);
	if (view->state == RESOURCE_UP && view->detail[0] == '\0')
		repairs_text(&resource->repairs, platform_now(), view->detail);
	view_action(role, slot, view);
}
