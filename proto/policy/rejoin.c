/* SPDX-License-Identifier: Apache-2.0 */
/*
 * No vote is given beyond the epochs and the promise that the voter's disk knows of, and both are
 * stored ahead. But a member that returns may need more: it has skipped all the epochs that it had
 * reserved before its host restarted (epochs.c), or it has a longer lease than the members that
 * stayed. If such a latecomer returns after an owner was lost, the takeover would wait for the
 * disks of a majority.
 *
 * So the owner goes first. Until the owner's pages have the latecomer's epoch and promise too, the
 * other members only store those values: they keep their own epochs, rank the latecomer last, and
 * ignore its request for votes. That holds while they are a majority without the latecomer and
 * without the last owner, and have a node that is ready. The deferral ends two promises after the
 * last owner was last heard, in case the ready node does not ask after all.
 *
 * Why that is safe: a voter may refuse any request. Epochs of owners grow because each voter grants
 * only above its own `top`, not because it knows what others have seen. A member that is unsure of
 * its own `top` defers no request, and an owner is never deferred. And a page still says all that
 * its sender has granted or asked for, which is what others rely on in epochs.c.
 */
#include "proto/policy/rejoin.h"

#include "proto/policy/rank.h"
#include "proto/state/peers.h"

enum { PATIENCE_PROMISES = 2 };

/* Returns true if voters would have to write to disk before they could vote for this peer. Every
 * member has reserved at least half a block of epochs beyond what it has seen, and beyond the first
 * epoch of its generation. Only a node that may own the role asks for a promise. A request counts
 * by its own epoch: the sender may have heard of a higher epoch since, and the votes that it
 * already has would be lost to the other nodes. */
static bool needs_disks(const struct member *m, const struct role *role,
                        const struct peer_role_report *heard)
{
	const struct role_report *report = &heard->report;
	const uint64_t epoch = report->claim == CLAIM_SEEKING ? report->claim_epoch : report->top;
	const uint64_t first = generation_epoch(m->membership.stored.id);
	return epoch >= (role->voter.seen > first ? role->voter.seen : first) + EPOCH_BLOCK / 2 ||
	       (report->is_candidate && heard->promise.ns > role->owner_stored.ns);
}

/* Returns true if member `p` has nothing to write before it votes, or requests votes, at the next
 * epoch. */
static bool is_in_step(const struct member *m, uint8_t r, uint8_t p, struct instant now)
{
	const struct role *role = &m->roles[r];
	const struct peer *peer = &m->peers[p];
	if (m->setup->members[p].id == role->last_owner || m->setup->members[p].is_passive)
		return false;
	if (p == m->setup->self)
		return !m->abstaining && !m->relearning && m->epoch_jump == 0 &&
		       (!member_is_candidate(m, r) ||
		        timing_promise(m->timing).ns <= role->owner_stored.ns);
	return peer_is_fresh(m, p, now) && !peer->abstaining && !peer->relearning &&
	       peer->unsure_epoch == 0 && !needs_disks(m, role, &peer->roles[r]);
}

/* Returns true if member `p` has voted for `seeker` in the current election. A node may skip epochs
 * in the middle of an attempt, after a split vote, and then keeps its votes. */
static bool has_voted_for(const struct member *m, uint8_t r, uint8_t p, uint8_t seeker)
{
	const struct role *role = &m->roles[r];
	const struct role_report *report = &m->peers[p].roles[r].report;
	const bool is_self = p == m->setup->self;
	return m->peers[seeker].roles[r].report.claim == CLAIM_SEEKING &&
	       (is_self ? role->voter.holder : report->holder) == m->setup->members[seeker].id &&
	       (is_self ? role->voter.granted : report->granted) > role->noted_owner_epoch;
}

static bool can_do_without(const struct member *m, uint8_t r, uint8_t latecomer, struct instant now)
{
	uint8_t votes = 0;
	bool has_node = false;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (!is_in_step(m, r, p, now) || has_voted_for(m, r, p, latecomer))
			continue;
		votes = (uint8_t)(votes + peer_counts(m, p, now));
		has_node |= rank_can_take_over(rank_standing(m, r, p, now));
	}
	return has_node && votes >= quorum_of(m->voters.count) &&
	       is_in_step(m, r, m->setup->self, now);
}

/* Returns true if the role's owner is lost or may be lost. That does not apply to a role that was
 * stopped or handed over. */
static bool may_be_taken_over(const struct member *m, uint8_t r, struct instant now)
{
	const struct role *role = &m->roles[r];
	const struct span patience = span_times(role->owner_stored, PATIENCE_PROMISES);
	return role->record.wanted == WANTED_STARTED &&
	       role->handed_epoch < role->noted_owner_epoch &&
	       instant_before(now, instant_plus(role->owner_heard_at, patience));
}

bool rejoin_is_deferred(const struct member *m, uint8_t r, uint8_t peer, struct instant now)
{
	return m->peers[peer].roles[r].is_put_off && may_be_taken_over(m, r, now);
}

bool rejoin_hear(struct step *step, uint8_t r, uint8_t peer, const struct heartbeat *page)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	struct peer_role_report *heard = &m->peers[peer].roles[r];
	const enum claim_state claim = heard->report.claim;
	if (claim == CLAIM_HOLDING && instant_before(step->now, heard->fresh_until)) {
		role->owner_heard_at = step->now;
		role->owner_stored = promise_capped(page->longest_promise);
	}
	heard->is_put_off = (claim == CLAIM_NONE || claim == CLAIM_SEEKING) &&
	                    needs_disks(m, role, heard) && may_be_taken_over(m, r, step->now) &&
	                    can_do_without(m, r, peer, step->now);
	if (!heard->is_put_off)
		return false;
	/* Expire the peer's report: a claim that is not fresh is neither waited for nor granted. */
	heard->fresh_until = instant_earlier(heard->fresh_until, step->now);
	if (heard->report.top > m->peers[peer].needed_epoch)
		m->peers[peer].needed_epoch = heard->report.top;
	return true;
}
