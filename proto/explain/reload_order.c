/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides which member has to reload first. A resource that this member drops before another member
 * starts it would be up nowhere in between.
 */
#include "proto/explain/reload_order.h"

#include <stddef.h>

/* Returns the index of the role that has the resource `identity`, or role_count if none has. */
static uint8_t role_with(const struct setup *setup, uint32_t identity)
{
	uint8_t role = 0;
	while (role < setup->role_count &&
	       !identities_have(&setup->roles[role].identities, identity))
		role++;
	return role;
}

static bool is_behind(struct order_view view, uint8_t role, uint8_t self, struct order_wait *wait)
{
	uint8_t owner = view.roles[role].owner;
	wait->moves = &view.setup->roles[role];
	wait->owner = owner;
	return owner != NO_MEMBER && owner != self && !view.roles[role].has_read_another;
}

/* Returns true if the whole role `from` leaves this member, for another node that the old file
 * lists for the role. */
static bool is_handed_over(const struct setup *before, const struct setup *after, uint64_t from)
{
	const uint8_t was = setup_role_of(before, from), is = setup_role_of(after, from);
	return before->roles[was].node_count > 1 &&
	       (is == after->role_count || !setup_role_lists(&after->roles[is], after->self));
}

/* Returns true if the old file reserves the role `gets`, or one of its resources, for other nodes.
 * Members with the old file ignore this member's claim until a second member has the new file
 * (peer_limits.c). */
static bool is_for_others(const struct setup *before, const struct setup *after,
                          const struct setup_role *gets)
{
	const uint8_t self = setup_member_of(before, after->members[after->self].id);
	for (uint8_t r = 0; r < before->role_count; r++) {
		const struct setup_role *role = &before->roles[r];
		if (!setup_role_lists(role, self) &&
		    (role->id == gets->id || identities_meet(&role->identities, &gets->identities)))
			return true;
	}
	return false;
}

/* Sets wait->owner to the best other node of the role. Returns false if there is no other node, or
 * if one of them already has the new file. */
static bool waits_for_node(struct order_view after, struct order_wait *wait)
{
	wait->moves = NULL;
	wait->owner = NO_MEMBER;
	for (uint8_t i = 0; i < wait->gets->node_count; i++) {
		const uint8_t node = wait->gets->nodes[i];
		if (node == after.setup->self)
			continue;
		if ((after.have_read_another >> node & 1) != 0)
			return false;
		if (wait->owner == NO_MEMBER)
			wait->owner = node;
	}
	return wait->owner != NO_MEMBER;
}

static bool waits_for_member(struct order_view after, struct order_wait *wait)
{
	if (after.have_read_another != 0)
		return false;
	if (waits_for_node(after, wait))
		return true;
	for (uint8_t i = 0; i < after.setup->member_count && wait->owner == NO_MEMBER; i++)
		if (i != after.setup->self && !after.setup->members[i].is_passive)
			wait->owner = i;
	return wait->owner != NO_MEMBER;
}

static bool waits_for_owners(struct order_view before, uint8_t self, struct order_wait *wait)
{
	for (uint8_t r = 0; r < before.setup->role_count; r++)
		if (identities_meet(&before.setup->roles[r].identities, &wait->gets->identities) &&
		    is_behind(before, r, self, wait))
			return true;
	return false;
}

bool order_waits_for(struct order_view before, struct order_view after, uint64_t from,
                     uint32_t identity, struct order_wait *wait)
{
	uint8_t self = after.setup->self, to = role_with(after.setup, identity);
	if (to == after.setup->role_count)
		return false;
	wait->gets = &after.setup->roles[to];
	if (wait->gets->id != from && after.roles[to].owner != NO_MEMBER &&
	    after.roles[to].owner != self)
		return is_behind(after, to, self, wait);
	if (after.roles[to].owner == NO_MEMBER && waits_for_owners(before, self, wait))
		return true;
	if (!setup_role_lists(wait->gets, self))
		return !is_handed_over(before.setup, after.setup, from) &&
		       waits_for_node(after, wait);
	return after.roles[to].owner == NO_MEMBER &&
	       is_for_others(before.setup, after.setup, wait->gets) &&
	       waits_for_member(after, wait);
}
