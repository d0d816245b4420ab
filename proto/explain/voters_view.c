/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The progress of a membership change, for display. Changes nothing.
 */
#include "proto/explain/voters_view.h"

#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/founding.h"
#include "proto/voters/handover.h"
#include "proto/voters/membership.h"
#include "proto/voters/paxos.h"
#include "proto/voters/proposal.h"
#include "proto/voters/two_node.h"

/* Returns true if member `p` has been heard with other voters for more than a lease. A member that
 * returns needs a moment to catch up. */
static bool is_apart(const struct member *m, uint8_t p, struct instant now)
{
	return !peer_same_voters(m, p) && peer_is_heard(m, p, now) &&
	       !membership_is_passing(m, p, now) &&
	       instant_before(m->peers[p].first_heard_at, instant_minus(now, m->timing.lease));
}

static void view_members(const struct member *m, struct instant now, struct membership_view *view)
{
	uint8_t count = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (membership_is_reached(m, p, now)) {
			view->present |= member_bit(p);
			count++;
		}
		if (is_apart(m, p, now))
			view->apart |= member_bit(p);
		if (view->succession->forcing.others_are_off && view->succession->id.number == 0 &&
		    !voters_include(m, p) && !m->setup->members[p].is_passive &&
		    !peer_same_voters(m, p))
			view->left_behind |= member_bit(p);
	}
	view->spare = count > view->needed ? (uint8_t)(count - view->needed) : 0;
}

/* Counts the members that want *change. A member without a vote wants no change of its own, so an
 * empty *change is replaced by the first that a peer wants. */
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

/* Returns true if all voters on hosts have lost their state, counting the voters that result from
 * the `accepted` change. */
static bool have_forgotten(const struct member *m, uint16_t lost, struct change accepted)
{
	const uint8_t w = setup_passive(m->setup);
	struct voters voters = m->voters;
	(void)change_apply(accepted, &voters);
	return voters_among(m, w == NO_MEMBER ? lost : lost | member_bit(w), &voters) ==
	       voters.count;
}

/* Returns a member whose file is known to name other voters, or NO_MEMBER. A member that wants no
 * change yet does not report which voters its file has. */
static uint8_t known_dissenter(const struct member *m, struct instant now)
{
	const uint8_t first = proposal_dissenter(m, now);
	for (uint8_t p = first; first != NO_MEMBER && p < m->setup->member_count; p++) {
		const uint64_t file = m->membership.peers[p].stance.file;
		if (p != m->setup->self && peer_is_fresh(m, p, now) && !m->peers[p].relearning &&
		    !m->setup->members[p].is_passive && file != m->membership.stance.file &&
		    (file != 0 || m->peers[p].config != m->setup->config_digest))
			return p;
	}
	return NO_MEMBER;
}

static void view_change(const struct member *m, struct instant now, struct membership_view *view)
{
	struct change accepted = {0};
	view->accepted = voters_among(m, paxos_accepted(m, &accepted), &m->voters);
	const struct proposal desired = proposal_of(m, accepted, now);
	const uint8_t dissenter = known_dissenter(m, now);
	const uint16_t lost = membership_lost(m, now);
	view->change = desired.change;
	const uint8_t supporters = count_supporters(m, now, &view->change);
	if (supporters == 0 && !m->file_voters_differ && lost == 0 && view->accepted == 0)
		return;
	view->hindrance = supporters > 0 && m->relearning ? HINDRANCE_NONE : desired.hindrance;
	view->who = desired.who;
	if (lost != 0 && view->hindrance == HINDRANCE_NO_QUORUM)
		view->hindrance = HINDRANCE_INCOMPLETE;
	if (have_forgotten(m, lost, accepted) ||
	    (proposal_may_forget(m, now) && membership_doubted(m, now) == 0))
		view->hindrance = HINDRANCE_FORGOTTEN;
	if (view->hindrance != HINDRANCE_NONE)
		return;
	if (dissenter != NO_MEMBER) {
		view->hindrance = HINDRANCE_FILES;
		view->who = dissenter;
	} else if (supporters == 0 && m->setup->members[m->setup->self].votes &&
	           !voters_include(m, m->setup->self)) {
		view->hindrance = HINDRANCE_ABSENT;
		view->who = m->setup->self;
	} else if (supporters < voters_among(m, membership_present(m, now), &m->voters) &&
	           supporters < view->needed) {
		view->hindrance = HINDRANCE_OPINIONS;
	}
}

static uint16_t awaited_by(const struct member *m, const struct membership_view *view,
                           struct instant now)
{
	if (view->hindrance == HINDRANCE_JOINING)
		return founding_awaited(m, now);
	if (view->hindrance == HINDRANCE_INCOMPLETE)
		return view->who != NO_MEMBER
		           ? member_bit(view->who)
		           : membership_absent(m, now) | membership_doubted(m, now);
	if (!view->succession->is_unsettled || m->membership.is_informed)
		return 0;
	uint16_t awaited = handover_awaited(m, now);
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (view->is_closed && !view->is_contested && !voters_include(m, p))
			awaited &= (uint16_t)~member_bit(p);
	return awaited;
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
	    .probation = proposal_probation(m->setup),
	    .has_foreign_store = m->passive.is_foreign,
	    .pair = two_node_state_of(m, now),
	};
	view->is_contested = view->is_closed && handover_is_contested(m);
	view_members(m, now, view);
	if (membership_has_cluster(m))
		view_change(m, now, view);
	else
		view->hindrance = HINDRANCE_JOINING;
	view->awaited = awaited_by(m, view, now);
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (set_has(view->awaited, p) && !peer_is_fresh(m, p, now) &&
		    !passive_answers(m, p, now))
			view->unheard |= member_bit(p);
}

static bool claims_nothing(const struct member *m, uint8_t r, uint8_t p, struct instant now)
{
	if (p == m->setup->self)
		return m->roles[r].claim.state == CLAIM_NONE;
	return peer_is_fresh(m, p, now) && m->peers[p].roles[r].report.claim == CLAIM_NONE;
}

/* Returns true if `voter` seems not to hear `holder`. A passive witness does not report whom it
 * hears, but a node that reaches the witness frees its vote there well within a lease. */
static bool is_cut_off(const struct member *m, uint8_t r, uint8_t voter, uint8_t holder,
                       struct instant now)
{
	if (m->setup->members[voter].is_passive)
		return instant_before(m->roles[r].unowned_since,
		                      instant_minus(now, m->timing.lease));
	return voter != m->setup->self && voter != holder && m->peers[voter].hears[holder] == 0;
}

struct stale_vote member_stale_vote(const struct member *m, uint8_t r, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct role_report *vote = &m->peers[p].roles[r].report;
		const uint8_t holder = member_index(m, vote->holder);
		if (vote->endless && holder != NO_MEMBER && peer_counts(m, p, now) &&
		    claims_nothing(m, r, holder, now) && is_cut_off(m, r, p, holder, now))
			return (struct stale_vote){p, holder};
	}
	return (struct stale_vote){NO_MEMBER, NO_MEMBER};
}
