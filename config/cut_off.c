/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A datagram goes to a port and an address that the sender has in its file, and is let in by a key
 * that the receiver has in its own.
 */
#include "config/cut_off.h"

#include <stdio.h>
#include <string.h>

static bool keeps_address(const struct config_member *before, const struct config_member *after)
{
	for (uint8_t i = 0; i < before->address_count; i++)
		for (uint8_t k = 0; k < after->address_count; k++)
			if (memcmp(&before->addresses[i], &after->addresses[k],
			           sizeof before->addresses[i]) == 0)
				return true;
	return false;
}

static bool keeps_key(const struct config_member *before, const struct config_member *after)
{
	for (uint8_t i = 0; i < before->key_count; i++)
		for (uint8_t k = 0; k < after->key_count; k++)
			if (memcmp(&before->keys[i], &after->keys[k], sizeof before->keys[i]) == 0)
				return true;
	return false;
}

bool cut_off_is(const struct config *before, const struct config *after, uint8_t member,
                char why[CUT_OFF_WHY_BYTES])
{
	static const char reason[] = "members with the new file and with the old one would not "
				     "hear each other";
	const char *name = after->setup.members[member].name;
	const uint8_t was = setup_member_of(&before->setup, after->setup.members[member].id);
	const struct config_member *now = &after->members[member];

	/* A passive witness has neither address nor key. */
	if (was == NO_MEMBER ||
	    (before->setup.members[was].is_passive && after->setup.members[member].is_passive))
		return false;
	const struct config_member *then = &before->members[was];
	if (then->port != now->port)
		(void)snprintf(why, CUT_OFF_WHY_BYTES,
		               "%s: its port changes from %u to %u, and %s: stop every member, "
		               "copy the file to each, and start them",
		               name, then->port, now->port, reason);
	else if (!keeps_address(then, now))
		(void)snprintf(why, CUT_OFF_WHY_BYTES,
		               "%s: it keeps none of its addresses, and %s: see CHANGE AN ADDRESS "
		               "in failoverd-cookbook(7)",
		               name, reason);
	else if (!keeps_key(then, now))
		(void)snprintf(why, CUT_OFF_WHY_BYTES,
		               "%s: it keeps none of its keys, and %s: `failoverd key rotate` "
		               "replaces a key in steps",
		               name, reason);
	else
		return false;
	return true;
}

static bool tell_renamed(const char *then, const char *now, char why[CUT_OFF_WHY_BYTES])
{
	(void)snprintf(why, CUT_OFF_WHY_BYTES,
	               "%s is renamed to %s, and a member cannot keep its state or its vote under "
	               "another name: see RENAME THE CLUSTER OR A MEMBER in failoverd-cookbook(7)",
	               then, now);
	return true;
}

bool cut_off_loses_state(const struct config *before, const struct config *after, const char *self,
                         char why[CUT_OFF_WHY_BYTES])
{
	const struct setup *setup = &after->setup;

	if (before->setup.cluster_id != setup->cluster_id) {
		(void)snprintf(
		    why, CUT_OFF_WHY_BYTES,
		    "the cluster is renamed from %s to %s, and its members cannot keep their state "
		    "under another name: see RENAME THE CLUSTER OR A MEMBER in "
		    "failoverd-cookbook(7)",
		    before->cluster, after->cluster);
		return true;
	}
	if (setup->self != NO_MEMBER)
		return setup->members[setup->self].id != name_id(self) &&
		       tell_renamed(self, setup->members[setup->self].name, why);
	if (setup_member_of(setup, name_id(self)) != NO_MEMBER)
		return false;
	(void)snprintf(
	    why, CUT_OFF_WHY_BYTES,
	    "%s: the new file does not have this member: stop its daemon to remove it, or "
	    "see RENAME THE CLUSTER OR A MEMBER in failoverd-cookbook(7)",
	    self);
	return true;
}

bool cut_off_is_dropped(const struct config *before, const struct config *after, uint8_t member,
                        struct cut_off_stake stake, char why[CUT_OFF_WHY_BYTES])
{
	const char *name = before->setup.members[member].name;

	if (setup_member_of(&after->setup, before->setup.members[member].id) != NO_MEMBER)
		return false;
	for (uint8_t i = 0; i < after->setup.member_count; i++)
		if (keeps_key(&before->members[member], &after->members[i]))
			return tell_renamed(name, after->setup.members[i].name, why);
	if (stake.may_vote)
		(void)snprintf(
		    why, CUT_OFF_WHY_BYTES,
		    "%s: the new file does not have this voter, whose vote is in use and "
		    "would be lost: %s",
		    name,
		    before->setup.members[member].is_passive
			? "remove it while a majority is reachable without it"
			: "give it votes = 0 first, on every member");
	else if (stake.owns)
		(void)snprintf(
		    why, CUT_OFF_WHY_BYTES,
		    "%s: the new file does not have this node, whose leases would expire: "
		    "`failoverd drain %s` first",
		    name, name);
	return stake.may_vote || stake.owns;
}
