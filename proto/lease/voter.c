/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Why there is no split brain, that is, never two owners: two majorities share a voter. That
 * voter's promise to the first owner runs from the receipt of a page, while the lease that the page
 * supports runs from its earlier sending. The promise outlasts lease and release even with both
 * clocks off by the drift bound, and the voter grants nothing to a second node before the promise
 * is over. Each condition below carries a part of this argument.
 *
 * The argument trusts the first owner's host to bring everything down when its lease ends. Where an
 * operator does not trust the host so far (`fence = before-takeover`), the promise does not expire:
 * time proves nothing about a silent host. Such a promise ends when the claimant says `none`
 * (relay.c passes that on); when the claimant returns in a new incarnation, which before its first
 * page either adopts what it finds, with a claim, or brings it down; or when the claimant was off
 * after the vote was last renewed. Two majorities still share a voter, so no node becomes the owner
 * before one of the three is true of the previous owner.
 */
#include "proto/lease/voter.h"

#include <assert.h>

bool voter_is_free(const struct voter *voter, struct instant now)
{
	return voter->holder == 0 || (!voter->endless && instant_reached(now, voter->until));
}

/* A grant in force is renewed. A seeker's expired grant is not revived: the seeker has not run the
 * role yet, so it can seek again at a new epoch, and another seeker may be waiting. */
static bool renews(const struct voter *voter, const struct bid *bid, struct instant now)
{
	if (voter->holder != bid->claimant || voter->granted != bid->epoch)
		return false;
	return bid->claim != CLAIM_SEEKING || !voter_is_free(voter, now);
}

/* A vote restored from disk does not list the resources that it covered, nor the other members to
 * which those resources were promised. */
static bool is_from_disk(const struct voter *voter, const struct voter_terms *terms,
                         struct instant now)
{
	return terms->abstaining && instant_reached(now, voter->until);
}

/* Returns whether the bid is from an owner at a later epoch than the holder. That owner's majority
 * shares a voter with the holder's, and the voter was free for a reason. So the holder's claim, if
 * it ever owned the role, has ended, and a non-expiring promise may now expire like any other. */
static bool is_succeeded(const struct voter *voter, const struct bid *bid, struct instant now)
{
	return bid->claim == CLAIM_HOLDING && bid->epoch > voter->granted &&
	       instant_reached(now, voter->until);
}

/* An owner keeps its votes when its process is replaced. A seeker starts over, and what was
 * promised to an earlier incarnation may be in use by another machine with the same key. */
static bool is_own(const struct voter *voter, const struct bid *bid)
{
	return voter->holder == bid->claimant &&
	       (bid->claim != CLAIM_SEEKING || stamp_continues(bid->by, voter->by));
}

static bool refuse(enum refusal_reason *reason, enum refusal_reason why)
{
	*reason = why;
	return false;
}

static bool grants(const struct voter *voter, const struct bid *bid,
                   const struct voter_terms *terms, struct instant now, enum refusal_reason *reason)
{
	if (!is_own(voter, bid) && !voter_is_free(voter, now) && !is_succeeded(voter, bid, now))
		return refuse(reason, REFUSED_PROMISED);
	/* An owner that is releasing the role keeps its votes, but gains no new ones. */
	if (bid->claim == CLAIM_RELEASING)
		return refuse(reason, REFUSED_PROMISED);
	/* This member does not know what it promised before it lost its memory. */
	if (terms->abstaining)
		return refuse(reason, REFUSED_ABSTAINING);
	/* A reboot starts from the end of the reserved epochs, so no higher epoch may be
	 * granted. */
	if (bid->epoch > terms->reserved_epoch)
		return refuse(reason, REFUSED_NOT_STORED);
	/* An owner whose vote was forgotten gets the vote back whatever `top` says. An owner whose
	 * lease ended may only say `releasing`, so this cannot bring an old owner back. */
	if (bid->claim == CLAIM_HOLDING)
		return true;
	if (bid->epoch <= voter->top)
		return refuse(reason, REFUSED_OLD_EPOCH);
	/* An acknowledged command is on the disks of a majority, so at least one voter that the
	 * seeker needs has it, and refuses an older record. */
	if (record_newer(&terms->record, &bid->record))
		return refuse(reason, REFUSED_OLD_RECORD);
	return true;
}

enum vote voter_consider(struct voter *voter, const struct bid *bid,
                         const struct voter_terms *terms, struct instant now,
                         enum refusal_reason *reason)
{
	assert(bid->claim != CLAIM_NONE);
	assert(bid->claimant != 0);
	enum vote vote = VOTE_REFUSED;
	struct instant until = bid->is_expired ? now : instant_plus(now, bid->promise);
	if (terms->relearning) {
		/* The vote belongs to a state that this member has lost; see recovery.c. */
		*reason = REFUSED_RELEARNING;
	} else if (bid->promise.ns > terms->longest_promise.ns) {
		/* After a reboot this member abstains only for the longest promise on its disk, so
		 * it must not promise more. */
		*reason = REFUSED_NOT_STORED;
	} else if (renews(voter, bid, now) && !is_from_disk(voter, terms, now)) {
		/* A renewal never shortens the promise, although the holder may have lowered its
		 * lease. */
		voter->until = instant_later(voter->until, until);
		voter->by = bid->by;
		voter->renewed_at = now;
		voter->endless |= bid->fences;
		vote = VOTE_RENEWED;
	} else if (grants(voter, bid, terms, now, reason)) {
		bool same = voter->holder == bid->claimant;
		voter->until = same ? instant_later(voter->until, until) : until;
		voter->endless = bid->fences || (same && voter->endless);
		voter->renewed_at = now;
		voter->holder = bid->claimant;
		voter->granted = bid->epoch;
		voter->by = bid->by;
		vote = VOTE_GRANTED;
	}
	/* A seeker that was refused leaves no mark on `top`: it waits, and may be granted the same
	 * epoch when the promise is over. This voter cannot have granted that epoch to another
	 * node. */
	if (vote != VOTE_REFUSED || bid->claim != CLAIM_SEEKING)
		voter_raise_top(voter, bid->epoch);
	voter_raise_seen(voter, bid->epoch);
	return vote;
}

/*
 * A promise to an earlier incarnation of the claimant ends only by expiring. The new incarnation
 * may be a clone, with the key and address of the host that runs the role; that host is no longer
 * heard, because its numbers are lower. That the clone has no claim says nothing about the
 * original. A host that really starts over has lost its kept memory, so it was usually off for
 * longer than the promise. (Nor can the clone seek earlier: it does not know what it promised
 * itself.)
 */
bool voter_free(struct voter *voter, uint64_t claimant, struct stamp sent)
{
	assert(claimant != 0);
	if (voter->holder != claimant || !stamp_continues(sent, voter->by))
		return false;
	voter->holder = 0;
	return true;
}

static bool shorten(struct voter *voter, struct instant needed)
{
	needed = instant_later(needed, voter->renewed_at);
	if (!instant_before(needed, voter->until))
		return false;
	voter->until = needed;
	return true;
}

bool voter_retract(struct voter *voter, uint64_t claimant, uint64_t epoch, struct stamp sent,
                   struct instant needed)
{
	assert(claimant != 0);
	return voter->holder == claimant && voter->granted == epoch &&
	       stamp_continues(sent, voter->by) && shorten(voter, needed);
}

/*
 * Whatever the claimant ran when it was last heard is gone, because its power was cut after that.
 * The incarnation that was off is the one that got the vote or a later one; a still later
 * incarnation would have had to be heard, which makes `renewed_at` later. Comparing incarnations
 * alone would not do, because a host that lost its disk begins to count again. Comparing times
 * alone would do, but requiring both costs nothing.
 */
bool voter_hear_off(struct voter *voter, uint64_t claimant, uint32_t incarnation,
                    struct instant off_after)
{
	assert(claimant != 0);
	if (voter->holder != claimant || voter->by.incarnation > incarnation ||
	    !instant_before(voter->renewed_at, off_after))
		return false;
	voter->holder = 0;
	return true;
}

/* The vote is not freed at once: this may be the first of several pages, and a later page may
 * report a claim. A machine that lost its disk may have the same incarnation again, or an earlier
 * one. */
void voter_hear_incarnation(struct voter *voter, uint64_t claimant, struct stamp sent,
                            struct instant until)
{
	assert(claimant != 0);
	if (voter->holder != claimant || !voter->endless || stamp_continues(sent, voter->by) ||
	    stamp_continues(voter->by, sent))
		return;
	voter->endless = false;
	voter->until = instant_later(voter->until, until);
}

bool voter_hear_return(struct voter *voter, uint64_t claimant, struct stamp sent,
                       struct instant needed)
{
	assert(claimant != 0);
	return voter->holder == claimant && sent.incarnation > voter->by.incarnation &&
	       shorten(voter, needed);
}

void voter_raise_top(struct voter *voter, uint64_t epoch)
{
	if (epoch > voter->top)
		voter->top = epoch;
	voter_raise_seen(voter, epoch);
}

void voter_raise_seen(struct voter *voter, uint64_t epoch)
{
	if (epoch > voter->seen)
		voter->seen = epoch;
}

void voter_inherit(struct voter *voter, uint64_t self, struct stamp by)
{
	if (voter->holder == self)
		voter->by = by;
}

void voter_expect_off(struct voter *voter, uint64_t claimant)
{
	if (voter->holder == claimant)
		voter->endless = false;
}

void voter_prolong(struct voter *voter, struct span by)
{
	assert(by.ns >= 0);
	voter->until = instant_shift(voter->until, by.ns);
}

void voter_bind(struct voter *voter, struct instant until)
{
	voter->until = instant_later(voter->until, until);
}

void voter_restore(struct voter *voter, const struct voter *kept)
{
	voter->holder = kept->holder;
	voter->granted = kept->granted;
	voter->by = kept->by;
	voter->until = kept->until;
	voter->renewed_at = kept->renewed_at;
	voter->endless = kept->endless;
	voter_raise_top(voter, kept->top);
}
