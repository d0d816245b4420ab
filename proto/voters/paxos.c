/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The voters of a generation choose its successor by single-decree Paxos (Lamport: Paxos made
 * simple, 2001), whose state travels in the heartbeats. A proposer has a ballot promised by a
 * quorum, proposes the change of the highest ballot that they accepted or else its own, and a
 * change that a quorum accepts in one ballot is decided. So a generation has one successor,
 * whatever the clocks do: an acceptor that lost its disk is no acceptor (recovery.c).
 *
 * A voter may always refuse, and accepts only the change that it desires itself (proposal.c).
 */
#include "proto/voters/paxos.h"

#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/acceptor.h"
#include "proto/voters/membership.h"
#include "proto/voters/proposal.h"
#include "proto/voters/two_node.h"

enum {
	/* A ballot number is the round times this, plus the proposer's position among the
	 * voters. */
	ROUND = MEMBERS_MAX,
	/* A ballot lasts this many promises: time for two writes on the slowest disk and a round
	 * trip. */
	BALLOT_PROMISES = 8,
};

/* Returns the Paxos state of member `p`, which may be this member. The result is all zero unless
 * `p` is a reachable acceptor. */
static struct membership_peer said_by(const struct member *m, uint8_t p)
{
	const struct succession *own = &m->membership.stored;
	if (!peer_counts(m, p, m->now) || peer_is_relearning(m, p))
		return (struct membership_peer){0};
	if (p != m->setup->self)
		return m->membership.peers[p];
	return (struct membership_peer){.promised = own->promised,
	                                .accepted = own->accepted,
	                                .change = own->change,
	                                .stance = m->membership.stance};
}

uint16_t paxos_accepted(const struct member *m, struct change *change)
{
	uint64_t highest = 0;
	uint16_t acceptors = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct membership_peer said = said_by(m, p);
		if (said.accepted > highest) {
			highest = said.accepted;
			*change = said.change;
			acceptors = 0;
		}
		if (highest != 0 && said.accepted == highest && change_equal(said.change, *change))
			acceptors |= member_bit(p);
	}
	return acceptors;
}

/* The last of two voters skips a number: the other may have used it to continue alone (two_node.c),
 * and then have lost its disk. */
static void enter(struct step *step, struct change change)
{
	const struct member *m = step->m;
	struct generation_id id = m->membership.stored.id;
	struct forcing forcing = m->membership.stored.forcing;
	struct voters voters = m->voters;
	if (id.number >= UINT32_MAX - 2 || !change_apply(change, &voters))
		return;
	id.number += voters.count == 1 ? 2 : 1;
	if (change.kind == CHANGE_REMOVE && change.state_id != 0)
		forcing.recovery = change.state_id;
	membership_enter(step, member_cluster_id(m), id, &forcing, &voters);
}

/* The acceptors that desire the same change as this member. */
struct supporters {
	uint16_t all, promising; /* all supporters, and those that promised this member's ballot */
	uint64_t promised;       /* the highest ballot that a supporter has promised */
	struct stance leader;    /* the stance of the supporter with the highest ballot */
	bool is_first; /* this member has the lowest id, so it is normally the only proposer */
};

static struct supporters supporters_of(const struct member *m)
{
	struct supporters found = {.is_first = true};
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct membership_peer said = said_by(m, p);
		if (!change_equal(said.stance.desired, m->membership.stance.desired))
			continue;
		found.all |= member_bit(p);
		found.is_first &= m->setup->members[p].id >= m->self_id;
		if (said.promised == m->membership.stance.ballot)
			found.promising |= member_bit(p);
		if (said.promised > found.promised)
			found.promised = said.promised;
		if (said.stance.ballot > found.leader.ballot)
			found.leader = said.stance;
	}
	return found;
}

/* The new ballot is above this member's own promise, which is on disk before anything is proposed,
 * so no ballot is used twice. */
static void begin_ballot(struct step *step, uint64_t promised)
{
	struct member *m = step->m;
	uint8_t place = 0;
	while (m->voters.ids[place] != m->self_id)
		place++;
	m->membership.stance.ballot = (promised / ROUND + 1) * ROUND + place;
	m->membership.ballot_until =
	    instant_plus(step->now, span_times(timing_promise(m->timing), BALLOT_PROMISES));
	step_changed(step);
}

static void end_ballot(struct step *step)
{
	struct member *m = step->m;
	if (m->membership.stance.ballot == 0)
		return;
	m->membership.stance.ballot = 0;
	m->membership.stance.proposal = (struct change){0};
	const struct span pause = span_times(m->timing.heartbeat, 2);
	m->membership.ballot_until =
	    instant_plus(step->now, span_plus(pause, step_jitter(step, pause)));
}

static void propose(struct step *step)
{
	struct stance *own = &step->m->membership.stance;
	if (paxos_accepted(step->m, &own->proposal) == 0)
		own->proposal = own->desired;
	step_changed(step);
}

/* The proposer waits for all supporters, not only for a quorum, so that no voter with a full disk
 * is left behind. */
static void lead(struct step *step)
{
	const struct member *m = step->m;
	const struct stance *own = &m->membership.stance;
	const struct supporters supporters = supporters_of(m);
	const bool is_due = step_reached(step, m->membership.ballot_until);
	if (!supporters.is_first || !membership_is_quorum(m, supporters.all, step->now) ||
	    proposal_dissenter(m, step->now) != NO_MEMBER)
		end_ballot(step);
	else if (own->ballot == 0 && is_due)
		begin_ballot(step, supporters.promised);
	else if (own->ballot == 0 || is_due || supporters.promised > own->ballot)
		end_ballot(step);
	else if (own->proposal.kind == CHANGE_NONE && supporters.promising == supporters.all)
		propose(step);
}

static void answer(struct step *step)
{
	struct membership *membership = &step->m->membership;
	struct stance asks = supporters_of(step->m).leader;
	if (!change_equal(asks.proposal, membership->stance.desired) ||
	    !two_node_allows(step, asks.proposal))
		asks.proposal = (struct change){0};
	if (acceptor_answer(&membership->next, asks.ballot, asks.proposal))
		membership_store(step);
}

void paxos_update(struct step *step)
{
	struct member *m = step->m;
	struct change accepted = {0};
	const uint16_t acceptors = paxos_accepted(m, &accepted);
	const struct change desired = proposal_of(m, accepted, step->now).change;
	if (!change_equal(desired, m->membership.stance.desired)) {
		m->membership.stance.desired = desired;
		end_ballot(step);
		step_changed(step);
	}
	if (membership_is_storing(m))
		return;
	if (membership_is_quorum(m, acceptors, step->now)) {
		enter(step, accepted);
	} else if (desired.kind != CHANGE_NONE) {
		lead(step);
		answer(step);
	}
}
