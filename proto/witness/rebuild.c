/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides when the members know enough to rebuild the record of a passive witness that has lost it.
 *
 * A role without an entry is either new, or its entry was lost. The record is called complete when
 * only the first is possible. Then a missing entry counts as a free vote, so one node and the
 * witness can start a role that was added or renamed. That is safe because every vote is written
 * into an entry: the witness is in the same state as if `witness init` had made a free entry for
 * the role, which no claimant has needed since. A majority that decided without the witness shares
 * a member with every later majority. The promise for a role's old name still protects its
 * resources, because passive.c compares the identities in all entries.
 *
 * The record of `witness init` is complete. A reset makes it incomplete, a minute after the last
 * promise. A node declares it complete again when a majority of the members has just reported on
 * every role that they remember, and enters all those roles in the same write. Each epoch, command
 * or endless vote that the witness has lost is known to one of that majority.
 */
#include "proto/witness/rebuild.h"

#include <stddef.h>

#include "proto/lease/voter.h"
#include "proto/state/peers.h"

/* Returns whether some voter has a non-expiring promise in the role. A node may then run the role
 * until it is fenced; its voters know that, and the witness may have been one of them. */
static bool is_endless(const struct member *m, uint8_t w, uint8_t r, struct instant now)
{
	const struct voter *own = &m->roles[r].voter;
	bool is_found = own->endless && !voter_is_free(own, now);
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer_role_report *heard = &m->peers[p].roles[r];
		is_found |= p != w && heard->known && heard->report.endless &&
		            instant_before(now, heard->vote_free_at);
	}
	return is_found;
}

/* Returns whether enough members are heard to rebuild. Every majority that granted an epoch, or
 * stored a command, has a member among those heard here, and each has reported what it knows. With
 * two voters, neither decides alone. */
static bool hears_majority(const struct member *m, uint8_t w, struct instant now)
{
	uint8_t count = 0, needed = m->voters.count == 2 ? 1 : quorum_of(m->voters.count);
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer *peer = &m->peers[p];
		bool is_self = p == m->setup->self;
		if (p != w && peer_counts(m, p, now) &&
		    (is_self ? !m->relearning && m->epoch_jump == 0
		             : !peer->relearning && peer->unsure_epoch == 0 && peer->vouches))
			count++;
	}
	return count >= needed;
}

bool rebuild_knows_role(const struct member *m, uint8_t w, uint8_t r, struct instant now)
{
	return hears_majority(m, w, now) && !is_endless(m, w, r, now) &&
	       !record_newer(&m->roles[r].record, &m->roles[r].stored);
}

bool rebuild_is_pending(const struct member *m)
{
	return m->passive.is_known && m->passive.votes.count < ROLES_MAX &&
	       !witness_votes_are_complete(&m->passive.votes);
}

/* The table of roles may lack some roles of a member that has another file (role_table.c), or of a
 * member that has returned and not yet sent all pages of a heartbeat. */
static bool has_all_roles(const struct member *m, uint8_t w, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != w && p != m->setup->self && peer_counts(m, p, now) &&
		    (m->peers[p].config_differs || !page_set_is_complete(&m->peers[p].sure)))
			return false;
	return m->role_count < ROLES_MAX;
}

/* Returns whether a free entry would say all that the members know of the role. An owner writes the
 * entry of its role itself. */
static bool may_enter(const struct member *m, uint8_t w, uint8_t r, struct instant now)
{
	return m->roles[r].claim.state == CLAIM_NONE && rebuild_knows_role(m, w, r, now);
}

bool rebuild_can_complete(const struct member *m, uint8_t w, struct instant now, uint64_t *roles)
{
	unsigned entries = m->passive.votes.count;
	uint64_t lacking = 0;
	if (!rebuild_is_pending(m) || !m->setup->members[m->setup->self].is_node ||
	    !peer_counts(m, w, now) || !hears_majority(m, w, now) || !has_all_roles(m, w, now))
		return false;
	for (uint8_t r = 0; r < m->role_count; r++) {
		if (witness_votes_find(&m->passive.votes, m->roles[r].id) != NULL)
			continue;
		if (!may_enter(m, w, r, now) || ++entries == ROLES_MAX)
			return false;
		lacking |= UINT64_C(1) << r;
	}
	*roles = lacking;
	return true;
}
