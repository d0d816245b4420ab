/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What this member's stored set of voters allows. Only reads; proto/voters/ changes the set.
 */
#include "proto/state/voter_set.h"

#include "proto/state/peers.h"
#include "proto/state/step.h"

bool voters_include(const struct member *m, uint8_t member)
{
	return voters_contain(&m->voters, m->setup->members[member].id);
}

uint8_t voters_among(const struct member *m, uint16_t members, const struct voters *voters)
{
	uint8_t count = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if ((members & member_bit(p)) != 0 &&
		    voters_contain(voters, m->setup->members[p].id))
			count++;
	return count;
}

bool membership_is_closed(const struct member *m)
{
	const struct succession *own = &m->membership.stored;
	return own->is_joining ||
	       (own->is_unsettled && own->id.number == 0 && voters_include(m, m->setup->self));
}

/*
 * An owner does not wait for the disks of its voters. Its votes are a majority of its own set, so
 * they meet those of both neighbours; the generation before those is over, as this one was decided;
 * and a voter that has gone further than this one does not count, as handover.c needs it.
 */
bool membership_renews(const struct member *m, uint8_t peer)
{
	return m->membership.previous != 0 && m->peers[peer].voters == m->membership.previous;
}

bool membership_is_storing(const struct member *m)
{
	return m->membership.next_write_seq != 0;
}

bool two_node_can_be_current(const struct member *m)
{
	return !m->leaving && !m->relearning && !membership_is_closed(m) &&
	       voters_include(m, m->setup->self) &&
	       voters_among(m, UINT16_MAX, &m->voters) == m->voters.count;
}

bool two_node_may_continue(const struct member *m)
{
	const struct change accepted = m->membership.next.change;
	return m->pair.is_current && two_node_can_be_current(m) && m->voters.count == 2 &&
	       (accepted.kind == CHANGE_NONE || accepted.kind == CHANGE_RENEW) &&
	       (m->membership.next_voters.count == 2 || two_node_is_mute(m));
}

bool two_node_is_mute(const struct member *m)
{
	return m->setup->is_pair && m->membership.next.id.force != m->membership.stored.id.force &&
	       m->membership.next.forcing.maker == m->self_id;
}

/* --- what a member that has lost its memory may rely on */

/* Whether what is known of the peer's section is as new as its last first page. */
static bool is_current(const struct member *m, uint8_t p)
{
	const struct membership_peer *said = &m->membership.peers[p];
	const struct stamp first = m->peers[p].requests_from;
	/* A page of those that were fenced may be between the two. */
	return !said->has_section ||
	       (said->stamp.incarnation == first.incarnation && said->stamp.seq + 2 >= first.seq);
}

/* Voters of this generation vouch for what was granted in it (epochs.c), but need not know what
 * this member granted before. */
bool handover_is_vouched(const struct member *m)
{
	if (generation_is_first(m->membership.stored.id))
		return true;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self && peer_same_voters(m, p) && m->peers[p].vouches &&
		    is_current(m, p) && !m->membership.peers[p].is_unsettled)
			return true;
	return false;
}

/*
 * A member without memory does not know which ballots it promised or accepted, nor whether it was
 * in a later generation. But neither an accept nor a successor exists before a majority has
 * promised, and those that it learns from (recovery.c) include one of every majority. So it counts
 * only peers that have promised nothing. A mere promise that it forgot is no longer fresh for any
 * proposer when its abstention is over. Where ballots were promised, the others renew the
 * generation (proposal.c), and it learns in the new one. Peers that are joining may have been left
 * behind by a forced generation.
 */
bool handover_is_untouched(const struct member *m, uint8_t peer)
{
	const struct membership_peer *said = &m->membership.peers[peer];
	return is_current(m, peer) && said->promised == 0 && !said->is_joining;
}

/* A member that went ahead alone would have a state that the other, after a restart, cannot
 * distinguish from an old one; and one is too few to learn from. So a majority ends its wait
 * together. */
static bool have_listened(const struct member *m, struct instant now)
{
	uint16_t done = member_bit(m->setup->self);
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (peer_counts(m, p, now) && !m->peers[p].abstaining &&
		    !instant_before(m->peers[p].heard_at, m->abstain_until))
			done |= member_bit(p);
	return !m->abstaining && voters_among(m, done, &m->voters) >= quorum_of(m->voters.count);
}

/*
 * New members that are a majority of their file must not begin a cluster beside one that runs. So
 * they listen for the rest while they abstain anyway. Voters that were learned from others are not
 * those of a new cluster. A sole voter that was merely made to doubt has no other to learn from.
 */
bool handover_may_be_new(const struct member *m, bool has_heard_all, struct instant now)
{
	const struct succession *own = &m->membership.stored;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self && !m->setup->members[p].is_passive &&
		    m->setup->members[p].votes && peer_is_heard(m, p, now) &&
		    !m->peers[p].relearning && !peer_same_voters(m, p))
			return false;
	if (own->is_joining || own->is_unsettled)
		return false;
	if (m->membership.has_known && m->voters.count == 1)
		return true;
	return generation_is_first(own->id) && !m->file_voters_differ &&
	       (has_heard_all || have_listened(m, now));
}
