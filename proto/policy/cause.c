/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The words, and what the pages of the last owner tell of its end.
 */
#include "proto/policy/cause.h"

#include "proto/explain/note_word.h"
#include "proto/state/peers.h"

void cause_see_owner(struct role *role, uint64_t member, uint64_t epoch)
{
	role->noted_owner_epoch = epoch;
	role->last_owner = member;
}

/* Its resources are down there, as it says itself. */
static bool has_released(const struct member *m, uint8_t r, uint8_t peer)
{
	const struct peer_role_report *heard = &m->peers[peer].roles[r];
	return heard->known && !heard->was_off &&
	       heard->report.claim_epoch >= m->roles[r].noted_owner_epoch &&
	       (heard->report.claim == CLAIM_NONE || heard->report.claim == CLAIM_SEEKING);
}

static enum start_cause start_cause(const struct member *m, uint8_t r)
{
	const struct role *role = &m->roles[r];
	const uint8_t owner = member_index(m, role->last_owner);
	if (owner == NO_MEMBER || owner == m->setup->self)
		return CAUSE_START;
	if (role->handed_epoch >= role->noted_owner_epoch)
		return CAUSE_MOVE;
	return has_released(m, r, owner) ? CAUSE_START : CAUSE_TAKEOVER;
}

void cause_take(struct member *m, uint8_t r)
{
	struct role *role = &m->roles[r];
	role->claim.cause = start_cause(m, r);
	role->claim.previous = role->last_owner;
	cause_see_owner(role, m->self_id, role->claim.epoch);
}

const char *cause_of_start(const struct claim *claim)
{
	static const char *const words[] = {
	    [CAUSE_START] = "start",
	    [CAUSE_MOVE] = "move",
	    [CAUSE_TAKEOVER] = "takeover",
	};
	return words[claim->cause];
}

const char *cause_of_release(const struct claim *claim)
{
	return release_word(claim->forced ? RELEASE_RESTARTED : claim->reason);
}
