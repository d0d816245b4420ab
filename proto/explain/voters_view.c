/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The progress of a membership change, for display. Changes nothing.
 */
#include "proto/explain/voters_view.h"

#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/handover.h"
#include "proto/voters/membership.h"
#include "proto/voters/paxos.h"
#include "proto/voters/proposal.h"
#include "proto/voters/two_node.h"

static void view_members(const struct member *m, struct instant now, struct membership_view *view)
{
	uint8_t count = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct membership_peer *said = &m->membership.peers[p];
		if (membership_is_reached(m, p, now)) {
			view->present |= member_bit(p);
			count++;
		}
		if (said->is_ahead && !peer_same_voters(m, p) && peer_is_heard(m, p, now)) {
			view->ahead |= member_bit(p);
			view->refuses_forced |= said->is_refused;
		}
	}
	view->spare = count > view->needed ? (uint8_t)(count - view->needed) : 0;
}

/* A member without a vote has no wish of its own. */
static uint8_t count_supporters(const struct member *m, struct instant now, struct change *change)
{
	uint8_t count = change->kind != CHANGE_NONE;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct change its = m->membership.peers[p].stance.desired;
		if (its.kind == CHANGE_NONE || !peer_counts(m, p, now))
			continue;
		if (count == 0)
			*change = its;
		if (change_equal(its, *change))
			count++;
	}
	return count;
}

/* Those that may have their state are no majority, even if all that are away come back. */
static bool have_forgotten(const struct member *m, struct instant now)
{
	uint8_t left = m->voters.count;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (peer_counts(m, p, now) &&
		    (p == m->setup->self ? m->relearning : m->peers[p].relearning))
			left--;
	return left < quorum_of(m->voters.count);
}

static void view_change(const struct member *m, struct instant now, struct membership_view *view)
{
	const struct proposal desired = proposal_of(m, now);
	const uint8_t dissenter = proposal_dissenter(m, now);
	view->change = desired.change;
	const uint8_t supporters = count_supporters(m, now, &view->change);
	view->accepted = paxos_leading(m, &view->change);
	const bool is_stuck =
	    desired.hindrance == HINDRANCE_NO_QUORUM &&
	    (m->membership.stored.is_unsettled || m->membership.stored.promised != 0);
	if (!is_stuck && (view->accepted > 0 || (supporters == 0 && !m->file_voters_differ)))
		return;
	view->hindrance =
	    is_stuck && have_forgotten(m, now) ? HINDRANCE_FORGOTTEN : desired.hindrance;
	view->who = desired.who;
	if (view->hindrance != HINDRANCE_NONE)
		return;
	if (dissenter != NO_MEMBER) {
		view->hindrance = HINDRANCE_FILES;
		view->who = dissenter;
	} else if (supporters < view->needed) {
		view->hindrance = HINDRANCE_OPINIONS;
	}
}

void member_view_membership(const struct member *m, struct instant now,
                            struct membership_view *view)
{
	const struct succession *own = &m->membership.stored;
	*view = (struct membership_view){
	    .succession = own,
	    .voters = &m->voters,
	    .is_closed =
		own->is_unsettled && own->id.number == 0 && voters_include(m, m->setup->self),
	    .needed = quorum_of(m->voters.count),
	    .who = NO_MEMBER,
	    .pair = two_node_state_of(m, now),
	};
	if (view->is_closed && !m->membership.is_informed)
		view->awaited = handover_awaited(m, now);
	view_members(m, now, view);
	view_change(m, now, view);
}
