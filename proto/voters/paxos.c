/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The voters of a generation choose its successor by single-decree Paxos (Lamport: Paxos made
 * simple, 2001), whose state travels in the heartbeats. A proposer has a ballot promised by a
 * majority, proposes what they may have chosen before or else its own wish, and a change that a
 * majority accepts in one ballot is decided. So a generation has one successor.
 *
 * A voter may always refuse, and does: it takes part only while it wishes for a change itself
 * (proposal.c), and on the word of a single member it accepts only what its file allows.
 */
#include "proto/voters/paxos.h"

#include <stddef.h>

#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/membership.h"
#include "proto/voters/proposal.h"
#include "proto/voters/two_node.h"

enum {
	/* A ballot is a round times this, plus the place of its proposer among the voters. */
	ROUND = MEMBERS_MAX,
	/* A voter goes no further at a time, and only once a heartbeat, so that they cannot be used
	 * up. */
	BALLOT_LEAP = ROUND << 16,
	/* Time for two writes on the slowest disk, and the way there and back. */
	BALLOT_PROMISES = 8,
};

/* What one voter says, this member or another. */
struct acceptor {
	bool is_fresh; /* and it takes part */
	uint64_t promised, accepted;
	struct change change;
	const struct stance *stance;
};

struct acceptors {
	uint8_t count;
	uint8_t own; /* MEMBERS_MAX: this member has no vote */
	struct acceptor of[MEMBERS_MAX];
};

/* In the order of the voters, which is the same for all. */
static void gather(const struct member *m, struct instant now, struct acceptors *acceptors)
{
	const struct succession *own = &m->membership.stored;
	acceptors->count = 0;
	acceptors->own = MEMBERS_MAX;
	for (uint8_t i = 0; i < m->voters.count; i++) {
		const uint8_t p = member_index(m, m->voters.ids[i]);
		if (p == NO_MEMBER || !peer_same_voters(m, p))
			continue;
		const struct membership_peer *said = &m->membership.peers[p];
		struct acceptor acceptor = {peer_is_fresh(m, p, now) && !m->peers[p].relearning &&
		                                instant_before(now, said->fresh_until),
		                            said->promised, said->accepted, said->change,
		                            &said->stance};
		if (p == m->setup->self) {
			acceptors->own = acceptors->count;
			acceptor = (struct acceptor){true, own->promised, own->accepted,
			                             own->change, &m->membership.stance};
		}
		acceptor.is_fresh =
		    acceptor.is_fresh && acceptor.stance->desired.kind != CHANGE_NONE;
		acceptors->of[acceptors->count++] = acceptor;
	}
}

/* --- the decision */

static uint8_t leading(const struct acceptors *acceptors, struct change *change)
{
	uint8_t most = 0;
	for (uint8_t i = 0; i < acceptors->count; i++) {
		const struct acceptor *one = &acceptors->of[i];
		uint8_t count = 0;
		for (uint8_t j = 0; j < acceptors->count && one->accepted != 0; j++)
			if (acceptors->of[j].accepted == one->accepted &&
			    change_equal(acceptors->of[j].change, one->change))
				count++;
		if (count > most) {
			most = count;
			*change = one->change;
		}
	}
	return most;
}

uint8_t paxos_leading(const struct member *m, struct change *change)
{
	struct acceptors acceptors;
	gather(m, m->now, &acceptors);
	return leading(&acceptors, change);
}

static void enter_if_decided(struct step *step, const struct acceptors *acceptors)
{
	const struct member *m = step->m;
	struct generation_id id = m->membership.stored.id;
	struct voters voters = m->voters;
	struct change change = {0};
	const bool is_decided = leading(acceptors, &change) >= quorum_of(m->voters.count);
	if (is_decided && ++id.number != 0 && change_apply(change, &voters))
		membership_enter(step, id, &m->membership.stored.forcing, &voters);
}

/* --- the acceptor */

static bool is_acceptable(const struct member *m, const struct acceptors *acceptors,
                          struct change change)
{
	struct voters voters = m->voters;
	uint8_t others = 0;
	for (uint8_t i = 0; i < acceptors->count; i++)
		if (change_equal(acceptors->of[i].change, change))
			others++;
	if (!change_apply(change, &voters))
		return false;
	/* The second voter that accepted it may be away, or have lost its memory. */
	return change_equal(change, m->membership.stance.desired) || change.kind == CHANGE_RENEW ||
	       change_equal(change, m->membership.stored.change) || others >= 2 ||
	       (others == 1 && proposal_allows(m, &voters));
}

static const struct stance *highest_ballot(const struct acceptors *acceptors)
{
	const struct stance *highest = NULL;
	for (uint8_t i = 0; i < acceptors->count; i++)
		if (acceptors->of[i].is_fresh &&
		    acceptors->of[i].stance->ballot > (highest == NULL ? 0 : highest->ballot))
			highest = acceptors->of[i].stance;
	return highest;
}

static void answer(struct step *step, const struct acceptors *acceptors)
{
	struct member *m = step->m;
	struct membership *membership = &m->membership;
	const struct stance *asks = highest_ballot(acceptors);
	const uint64_t promised = membership->stored.promised;
	if (asks == NULL || asks->ballot < promised)
		return;
	if (asks->ballot > promised) {
		if (!step_reached(step, instant_plus(membership->promised_at, m->timing.heartbeat)))
			return;
		membership->promised_at = step->now;
		membership->next.promised =
		    asks->ballot - promised > BALLOT_LEAP ? promised + BALLOT_LEAP : asks->ballot;
		membership_store(step);
	} else if (membership->stored.accepted != asks->ballot &&
	           is_acceptable(m, acceptors, asks->proposal) &&
	           two_node_allows(step, asks->proposal)) {
		membership->next.accepted = asks->ballot;
		membership->next.change = asks->proposal;
		membership_store(step);
	}
}

/* --- the proposer */

/* The first of a majority with the same wish; so there is one proposer, as a rule. */
static bool is_proposer(const struct member *m, const struct acceptors *acceptors)
{
	uint8_t count = 0;
	for (uint8_t i = 0; i < acceptors->count; i++) {
		if (!acceptors->of[i].is_fresh ||
		    !change_equal(acceptors->of[i].stance->desired, m->membership.stance.desired))
			continue;
		if (i < acceptors->own)
			return false;
		count++;
	}
	return count >= quorum_of(m->voters.count);
}

static uint64_t highest_promised(const struct acceptors *acceptors)
{
	uint64_t highest = 0;
	for (uint8_t i = 0; i < acceptors->count; i++)
		if (acceptors->of[i].is_fresh && acceptors->of[i].promised > highest)
			highest = acceptors->of[i].promised;
	return highest;
}

/* Above its own promise, which is on disk before anything is proposed: none is used twice. */
static void begin_ballot(struct step *step, const struct acceptors *acceptors)
{
	struct member *m = step->m;
	const uint64_t reach = m->membership.stored.promised + BALLOT_LEAP / 2;
	const uint64_t highest = highest_promised(acceptors);
	uint8_t place = 0;
	while (m->voters.ids[place] != m->self_id)
		place++;
	m->membership.stance.ballot =
	    ((highest < reach ? highest : reach) / ROUND + 1) * ROUND + place;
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

/*
 * If a lower ballot decides a change, all later ones propose it. Then it is the change of the
 * highest ballot that the promises report, and each member of its majority either reports it or has
 * not promised. Where those are too few, nothing is decided and the wish is free. A passive witness
 * accepts nothing.
 *
 * It waits for all that take part, not only for a majority. So fewer changes that are no longer
 * wanted have to be adopted, and no voter whose disk is full is left behind.
 */
static void propose(struct step *step, const struct acceptors *acceptors)
{
	struct member *m = step->m;
	const uint8_t quorum = quorum_of(m->voters.count);
	const struct acceptor *last = &acceptors->of[acceptors->own];
	const uint8_t passive = setup_passive(m->setup);
	uint8_t promises = 0, against = passive != NO_MEMBER && voters_include(m, passive);
	for (uint8_t i = 0; i < acceptors->count; i++) {
		const struct acceptor *acceptor = &acceptors->of[i];
		if (!acceptor->is_fresh)
			continue;
		if (acceptor->promised != m->membership.stance.ballot)
			return;
		promises++;
		if (acceptor->accepted > last->accepted)
			last = acceptor;
	}
	for (uint8_t i = 0; i < acceptors->count; i++)
		if (acceptors->of[i].is_fresh &&
		    !change_equal(acceptors->of[i].change, last->change))
			against++;
	if (promises < quorum)
		return;
	const bool may_be_decided = last->accepted != 0 && m->voters.count - against >= quorum;
	m->membership.stance.proposal =
	    may_be_decided ? last->change : m->membership.stance.desired;
	step_changed(step);
}

static void lead(struct step *step, const struct acceptors *acceptors)
{
	const struct member *m = step->m;
	const struct stance *own = &m->membership.stance;
	const bool is_due = step_reached(step, m->membership.ballot_until);
	if (!is_proposer(m, acceptors) || proposal_dissenter(m, step->now) != NO_MEMBER)
		end_ballot(step);
	else if (own->ballot == 0 && is_due)
		begin_ballot(step, acceptors);
	else if (is_due || highest_promised(acceptors) > own->ballot)
		end_ballot(step);
	else if (own->proposal.kind == CHANGE_NONE)
		propose(step, acceptors);
}

void paxos_update(struct step *step)
{
	struct member *m = step->m;
	struct acceptors acceptors;
	const struct change desired = proposal_of(m, step->now).change;
	if (!change_equal(desired, m->membership.stance.desired)) {
		m->membership.stance.desired = desired;
		end_ballot(step);
		step_changed(step);
	}
	if (membership_is_storing(m) || (m->membership.stirs == 0 && desired.kind == CHANGE_NONE))
		return;
	gather(m, step->now, &acceptors);
	enter_if_decided(step, &acceptors);
	if (membership_is_storing(m) || desired.kind == CHANGE_NONE)
		return;
	lead(step, &acceptors);
	answer(step, &acceptors);
}
