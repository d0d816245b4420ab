/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Members are ranked by the number of roles that they own.
 */
#include "tools/client/turns.h"

#include <stdio.h>
#include <string.h>

#include "tools/client/document.h"

static unsigned roles_of(const struct status *status, const char *member)
{
	unsigned count = 0;

	FOR_EACH (role, status->roles)
		count += strcmp(role->owner, member) == 0;
	return count;
}

bool turns_is_up(const struct status_member *member)
{
	return member->state == STATUS_MEMBER_STATE_UP || member->state == STATUS_MEMBER_STATE_SELF;
}

static void insert(struct turns *turns, const struct member_turn *turn)
{
	unsigned at = turns->count++;

	for (; at > 0 && turns->items[at - 1].rank > turn->rank; at--)
		turns->items[at] = turns->items[at - 1];
	turns->items[at] = *turn;
}

void turns_add(struct turns *turns, const struct status *status, const char *name, bool is_node)
{
	const struct status_member *member = status_member_named(&status->members, name);
	struct member_turn turn = {
	    .is_node = is_node,
	    .is_self = strcmp(name, status->self) == 0,
	    .is_up = turns_is_up(member),
	    .is_paused = member->paused,
	};

	if (turns->count == MEMBERS_MAX)
		return;
	(void)snprintf(turn.name, sizeof turn.name, "%s", name);
	turn.rank = turn.is_self ? ROLES_MAX + 2 : 1 + roles_of(status, name);
	insert(turns, &turn);
}

void turns_put_first(struct turns *turns, const char *name)
{
	for (unsigned i = 0; i < turns->count; i++) {
		struct member_turn turn = turns->items[i];

		if (strcmp(turn.name, name) != 0)
			continue;
		turns->count--;
		for (unsigned later = i; later < turns->count; later++)
			turns->items[later] = turns->items[later + 1];
		turn.rank = 0;
		insert(turns, &turn);
		return;
	}
}

bool turns_is_listed(const char *list, const char *name)
{
	const size_t length = strlen(name);

	while (list != NULL && *list != '\0') {
		const size_t part = strcspn(list, ",");

		if (part == length && strncmp(list, name, length) == 0)
			return true;
		list += part + (list[part] == ',');
	}
	return false;
}

bool turns_leave_out(struct turns *turns, const struct status *status, const char *caller,
                     const char *list)
{
	unsigned found = 0, listed = list == NULL ? 0 : 1;

	FOR_EACH (member, status->members)
		found += view_is_passive(member) && turns_is_listed(list, member->name);
	for (const char *at = list; at != NULL && *at != '\0'; at++)
		listed += *at == ',';
	for (unsigned i = 0; i < turns->count; i++) {
		turns->items[i].is_left_out = turns_is_listed(list, turns->items[i].name);
		found += turns->items[i].is_left_out;
	}
	if (found != listed)
		(void)fprintf(
		    stderr,
		    "failoverd: %s: --without %s: expected member names, separated by commas\n",
		    caller, list);
	return found == listed;
}
