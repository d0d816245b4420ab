/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rules for an edit of which only the stored state tells, because the applied configuration is
 * missing.
 */
#include "config/edit.h"

#include <stddef.h>

#include "config/replicated.h"
#include "proto/state/snapshot_state.h"

static bool omits(const struct config *before, const struct config *after, uint64_t member,
                  const char *stake, struct edit_verdict *verdict)
{
	const uint8_t was = before != NULL ? setup_member_of(&before->setup, member) : NO_MEMBER;

	if (member == 0 || setup_member_of(&after->setup, member) != NO_MEMBER)
		return false;
	(void)error_set(&verdict->why, CODE_DENIED, "the file no longer lists %s, which %s",
	                was != NO_MEMBER ? before->setup.members[was].name : "a member", stake);
	return true;
}

static bool omits_stored_copies(const struct durable_role *stored, const struct config *after,
                                struct edit_verdict *verdict)
{
	const struct setup *setup = &after->setup;
	const uint8_t r = setup_role_of(setup, stored->role);

	if (r >= setup->role_count || replicated_of(after, r) == CONFIG_RESOURCES_MAX ||
	    in_sync_count(&stored->record.in_sync) == 0)
		return false;
	for (uint8_t i = 0; i < setup->roles[r].node_count; i++)
		if (in_sync_has(&stored->record.in_sync,
		                setup->members[setup->roles[r].nodes[i]].id))
			return false;
	(void)error_set(&verdict->why, CODE_DENIED,
	                "no node that the file lists for role %s has its newest data",
	                setup->roles[r].name);
	return true;
}

struct edit_verdict edit_judge_by_state(const struct durable *state, const struct config *before,
                                        const struct config *after)
{
	struct edit_verdict verdict = {.unplaced = ROLES_MAX};
	bool objects = false;

	for (uint8_t r = 0; !objects && r < state->role_count; r++)
		objects = omits(before, after, state->roles[r].vote.holder,
		                "may still run a role and has not been fenced", &verdict) ||
		          omits_stored_copies(&state->roles[r], after, &verdict);
	for (uint8_t i = 0; !objects && i < state->voters.count; i++)
		objects = omits(before, after, state->voters.ids[i],
		                "is one of the voters that this member has stored", &verdict);
	verdict.objection = objects ? EDIT_UNSAFE : EDIT_ACCEPTED;
	return verdict;
}
