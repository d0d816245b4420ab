/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Ties the implicit role (config/everywhere.h) to the roles that list its resources: it runs what
 * they want, shares their maintenance, and tells them whether this node is ready.
 *
 * Depends only on the current state of the groups, so it may be called at any time.
 */
#include "daemon/resource/engine/role.h"

#include <stdio.h>

#include "config/everywhere.h"
#include "config/text.h"

uint8_t role_slot_of(const struct local_role *role, const struct config_resource *resource)
{
	for (uint8_t i = 0; role != NULL && i < role->group.count; i++)
		if (role->resources[i].config == resource)
			return i;
	return GROUP_NO_SLOT;
}

/* Nothing starts before the next turn of the loop, when it is known what is wanted. */
enum code role_everywhere_adopt(struct local_role *implicit, struct error *error)
{
	implicit->awaits_turn = true;
	const enum code code = role_adopt(implicit, EVERYWHERE_EPOCH, error);
	implicit->occasion.reason = "start";
	return code;
}

static bool has_any(const struct local_role *role)
{
	for (uint8_t i = 0; i < role->group.count; i++)
		if (role->resources[i].config->everywhere)
			return true;
	return false;
}

/* After a reload, the old resources of a role stop before its new ones start, whichever of them run
 * everywhere. Records do not say which role listed such a one, and a takeover does not wait. */
bool role_everywhere_waits(const struct local_role *roles, const struct local_role *role)
{
	const struct role_site *site = role->site;
	if (site->implicit == NULL || site->outgoing == NULL)
		return false;
	if (!role->is_implicit)
		return role->service != SERVICE_STARTING &&
		       outgoing_holds_role(site->outgoing, site->implicit->index);
	for (uint8_t r = 0; r < role->index; r++)
		if (has_any(&roles[r]) && outgoing_has_role(site->outgoing, r) &&
		    outgoing_failed(site->outgoing, r) == NULL)
			return true;
	return false;
}

/* On an owner it stops after the role. */
static bool is_wanted(const struct local_role *role)
{
	return set_has(role->site->demand.started, role->index) || role->group.phase != GROUP_DOWN;
}

static void follow_demand(const struct local_role *roles, struct local_role *implicit)
{
	struct group *group = &implicit->group;
	const slot_set before = implicit->unwanted;
	implicit->unwanted = slot_bit(group->count) - 1;
	for (uint8_t r = 0; r < implicit->index; r++)
		for (uint8_t i = 0; is_wanted(&roles[r]) && i < roles[r].group.count; i++)
			implicit->unwanted &=
			    ~slot_bit(role_slot_of(implicit, roles[r].resources[i].config));
	if (implicit->unwanted == before)
		return;
	for (uint8_t i = 0; i < group->count; i++) {
		group->slots[i].is_omitted = role_omits(implicit, i);
		if (set_has(before & ~implicit->unwanted, i)) /* as when a role starts */
			group->slots[i].was_up = group->slots[i].has_failed = false;
	}
	group_interrupt_all(group, implicit->unwanted & ~before, platform_now());
	(void)group_retry(group, before & ~implicit->unwanted, platform_now());
	role_run_actions(implicit);
}

static void follow_maintenance(const struct local_role *roles, struct local_role *implicit,
                               uint8_t own)
{
	struct instant until = INSTANT_PAST;
	for (uint8_t r = 0; r < implicit->index; r++) {
		const uint8_t slot = role_slot_of(&roles[r], implicit->resources[own].config);
		if (slot != GROUP_NO_SLOT)
			until = instant_later(
			    until, instant_later(roles[r].maintenance[slot].until,
			                         roles[r].maintenance[MAINTENANCE_ROLE].until));
	}
	/* role_wake ends it. */
	if (until.ns == INSTANT_PAST.ns && role_is_maintained(implicit, own))
		until = platform_now();
	if (until.ns == implicit->maintenance[own].until.ns)
		return;
	implicit->maintenance[own].until = until;
	role_set_alarm(implicit);
}

/*
 * Whether the role can be here although the instance is not up. An owner sits out a restart in
 * place. While a role has no owner, a first start does not count against a node: else the fastest
 * would get the role, and not the preferred one.
 */
static bool can_wait(const struct local_role *role, const struct resource *proxy,
                     const struct group_slot *instance)
{
	const struct role_demand *demand = &role->site->demand;
	if (set_has(demand->claimed, role->index))
		return !instance->given_up;
	return proxy->is_fit && !instance->has_failed && instance->state != SLOT_UP &&
	       !set_has(demand->elsewhere, role->index);
}

static void judge(const struct local_role *role, struct resource *proxy,
                  const struct local_role *implicit, uint8_t own)
{
	const struct resource *instance = &implicit->resources[own];
	const struct group_slot *slot = &implicit->group.slots[own];
	const bool is_up = slot->state == SLOT_UP && !role_is_left_alone(implicit, own);
	const bool has_failed = slot->is_failed || slot->given_up;
	char why[DETAIL_BYTES];
	if (!instance->is_fit) {
		resource_set_fit(proxy, false, instance->unfit_why);
	} else if (is_up || !is_wanted(role) || can_wait(role, proxy, slot)) {
		resource_set_fit(proxy, true, "");
	} else if (has_failed || proxy->is_fit) { /* a failure stays the reason until it is up */
		why[0] = '\0';
		text_append(why, sizeof why, "resource %s %s%s", proxy->config->name,
		            has_failed ? "has failed: " : "is not up",
		            has_failed ? instance->last_failure : "");
		plain_make(why); /* it may end within a character */
		resource_set_fit(proxy, false, why);
	}
}

void role_everywhere_update(struct local_role *roles, struct local_role *implicit)
{
	if (implicit == NULL || !group_is_active(&implicit->group))
		return;
	follow_demand(roles, implicit);
	for (uint8_t own = 0; own < implicit->group.count; own++) {
		follow_maintenance(roles, implicit, own);
		for (uint8_t r = 0; r < implicit->index; r++) {
			const uint8_t slot =
			    role_slot_of(&roles[r], implicit->resources[own].config);
			if (slot != GROUP_NO_SLOT)
				judge(&roles[r], &roles[r].resources[slot], implicit, own);
		}
	}
}

void role_everywhere_clear(const struct local_role *role, struct local_role *implicit)
{
	for (uint8_t i = 0; i < role->group.count; i++) {
		const uint8_t own = role_slot_of(implicit, role->resources[i].config);
		if (own != GROUP_NO_SLOT)
			(void)role_retry(implicit, own);
	}
}
