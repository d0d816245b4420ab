/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A split vote: two nodes that request votes at the same time may each get some, and a voter grants
 * an epoch only once. So one node gives way as soon as it hears of the other, and the other then
 * asks again at the next epoch, which costs two round trips. If both give way, or neither does,
 * because their knowledge of each other differs, they try again after a random delay. Safety rests
 * on the voters alone.
 *
 * Two nodes that do not hear each other learn of the split from the voters, and know nothing of
 * each other's rank. The node with the lower epoch gives way, since the other node cannot
 * distinguish a vote at that epoch from a vote for a former owner; at the same epoch their ids are
 * the tie-break. A node gives way only if it cannot win this epoch any more, so a voter that lies
 * about its vote gains no more than by refusing the vote.
 */
#include "proto/policy/split_vote.h"

#include <stddef.h>

#include "proto/base/quorum.h"
#include "proto/lease/voter.h"
#include "proto/policy/rank.h"
#include "proto/state/peers.h"

/* Returns the fresh report on the role from `p`, another of the role's nodes, or NULL if there is
 * none. */
static const struct role_report *report_of(const struct step *step, uint8_t r, uint8_t p)
{
	const struct peer_role_report *heard = &step->m->peers[p].roles[r];
	if (p == step->m->setup->self || !heard->known || !heard->report.is_candidate ||
	    !instant_before(step->now, heard->fresh_until))
		return NULL;
	return &heard->report;
}

/* Returns true if node `p` takes precedence over this node. If their definitions of the role
 * differ, each node ranks itself first, so the digests decide, which both nodes know. */
static bool goes_first(const struct step *step, uint8_t r, uint8_t p)
{
	const struct member *m = step->m;
	const struct standing its = rank_standing(m, r, p, step->now);
	const struct standing own = rank_standing(m, r, m->setup->self, step->now);
	if (its.has_other_voters)
		return false;
	if (its.mismatch && rank_is_ready(its) == rank_is_ready(own))
		return m->peers[p].roles[r].report.definition < m->setup->roles[r].definition;
	return rank_is_better(m, r, p, m->setup->self, step->now);
}

/* Returns the id of the node to which `voter` has granted this epoch or a later one, if that is
 * another node and is not heard here. Otherwise returns 0. */
static uint64_t unheard_rival(const struct step *step, uint8_t r, uint8_t voter)
{
	const struct member *m = step->m;
	const struct peer_role_report *heard = &m->peers[voter].roles[r];
	const uint8_t holder = member_index(m, heard->report.holder);
	if (voter == m->setup->self || m->setup->members[voter].is_passive || !heard->known ||
	    holder == NO_MEMBER || holder == m->setup->self ||
	    heard->report.granted < m->roles[r].claim.epoch || report_of(step, r, holder) != NULL)
		return 0;
	return heard->report.holder;
}

/* Whether the votes of unheard rivals leave this member no majority. */
static bool is_split(const struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	bool has_rival = false;
	unsigned left = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (!peer_counts(m, p, step->now))
			continue;
		const uint64_t rival = unheard_rival(step, r, p);
		left += rival == 0 && !m->peers[p].abstaining && !m->peers[p].relearning;
		has_rival |= rival != 0;
	}
	return has_rival && left < quorum_of(m->voters.count);
}

static bool unheard_rival_goes_first(const struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const uint64_t rival = unheard_rival(step, r, p);
		if (rival != 0 && peer_counts(m, p, step->now) &&
		    (m->peers[p].roles[r].report.granted > m->roles[r].claim.epoch ||
		     rival < m->self_id))
			return true;
	}
	return false;
}

void split_vote_update(struct step *step, uint8_t r)
{
	step->m->roles[r].claim.policy.was_split |= is_split(step, r);
}

bool split_vote_is_lost(const struct step *step, uint8_t r)
{
	for (uint8_t p = 0; p < step->m->setup->member_count; p++) {
		const struct role_report *report = report_of(step, r, p);
		if (report != NULL && (report->claim == CLAIM_HOLDING ||
		                       (report->claim == CLAIM_SEEKING && goes_first(step, r, p))))
			return true;
	}
	return is_split(step, r) && unheard_rival_goes_first(step, r);
}

/*
 * Returns true if voter `p` seems to count this member's epoch as used. A voter that settles in a
 * generation (handover.c) counts every epoch that it has seen as used, including the epoch of a
 * request that waits for its vote. Pages do not report that, but the vote is then free and yet not
 * given. While the vote is still promised, the next epoch could be spent in the same way.
 */
static bool is_passed_over_by(const struct step *step, uint8_t r, uint8_t p)
{
	const struct member *m = step->m;
	const struct role *role = &m->roles[r];
	const struct role_report *report = &m->peers[p].roles[r].report;
	if (!peer_counts(m, p, step->now))
		return false;
	if (p == m->setup->self)
		return m->membership.stored.is_unsettled &&
		       voter_is_free(&role->voter, step->now) &&
		       role->voter.top >= role->claim.epoch;
	return m->membership.peers[p].is_unsettled && !m->peers[p].abstaining &&
	       !m->peers[p].relearning && report->holder == 0 && report->top >= role->claim.epoch;
}

/* Returns true if voter `p` has skipped past this member's epoch. A voter that has rebooted may
 * skip its reserved epochs only when it hears the request. */
static bool has_skipped_epoch(const struct step *step, uint8_t r, uint8_t p)
{
	const struct member *m = step->m;
	const struct role_report *report = &m->peers[p].roles[r].report;
	return p != m->setup->self && !m->setup->members[p].is_passive &&
	       peer_counts(m, p, step->now) && report->holder == 0 &&
	       report->top > m->roles[r].claim.epoch && report->top <= m->roles[r].voter.seen;
}

/* Returns true if the voters that have not skipped this member's epoch are too few for a majority.
 * A far higher epoch may have to wait for disks (rejoin.c), so it is the last resort. */
static bool lacks_majority_at_epoch(const struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	unsigned left = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		left += peer_counts(m, p, step->now) && !has_skipped_epoch(step, r, p) &&
		        !m->peers[p].abstaining && !m->peers[p].relearning;
	return left < quorum_of(m->voters.count);
}

static bool has_spent_epoch(const struct step *step, uint8_t r, uint8_t p)
{
	const struct claim *claim = &step->m->roles[r].claim;
	/* The report counts even if it is not fresh: a rival may be deferred (rejoin.c) by the time
	 * that it withdraws. */
	const struct role_report *report = &step->m->peers[p].roles[r].report;
	/* This member's own index stands for the rivals that this member does not hear. */
	if (p == step->m->setup->self && claim->policy.was_split && !is_split(step, r))
		return true;
	return (report->is_candidate && report->claim == CLAIM_NONE &&
	        report->claim_epoch >= claim->epoch) ||
	       is_passed_over_by(step, r, p) ||
	       (has_skipped_epoch(step, r, p) && lacks_majority_at_epoch(step, r));
}

/* Each member counts once in an attempt, or a liar could keep this member from waiting for its
 * votes. */
bool split_vote_spent_epoch(struct step *step, uint8_t r)
{
	struct claim_policy *policy = &step->m->roles[r].claim.policy;
	const uint16_t before = policy->repeated_for;
	for (uint8_t p = 0; p < step->m->setup->member_count; p++)
		if (has_spent_epoch(step, r, p))
			policy->repeated_for |= member_bit(p);
	return policy->repeated_for != before;
}
