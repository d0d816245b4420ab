/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What this member's stored set of voters allows. Only reads; proto/voters/ changes the set.
 */
#include "proto/state/voter_set.h"

#include "proto/state/peers.h"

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
	return own->is_unsettled && own->id.number == 0 && voters_include(m, m->setup->self) &&
	       !m->relearning;
}

bool membership_has_cluster(const struct member *m)
{
	return m->membership.stored.cluster_id != CLUSTER_ID_NONE;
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
	const struct membership *membership = &m->membership;
	if (!m->pair.is_current || m->voters.count != 2 || !two_node_can_be_current(m))
		return false;
	struct voters next = membership->next_voters;
	(void)change_apply(membership->next.change, &next);
	return next.count <= 2 && voters_contain(&next, m->self_id) &&
	       (generation_same_force(membership->next.id, membership->stored.id) ||
	        two_node_is_mute(m));
}

/* Only a generation in which a node continues alone is settled from its beginning. */
bool two_node_is_mute(const struct member *m)
{
	return m->setup->is_pair && !m->membership.next.is_unsettled &&
	       generation_newer(m->membership.next.id, m->membership.stored.id);
}

bool membership_knows(const struct member *m, uint8_t peer)
{
	const struct membership_peer *said = &m->membership.peers[peer];
	return peer_same_voters(m, peer) && (!said->has_section || said->stamp.incarnation != 0);
}

/* Voters of this generation vouch for what was granted in it (epochs.c), but need not know what
 * this member granted before. */
bool handover_is_vouched(const struct member *m)
{
	if (generation_is_first(m->membership.stored.id))
		return true;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self && membership_knows(m, p) && m->peers[p].vouches &&
		    !m->membership.peers[p].is_unsettled)
			return true;
	return false;
}
