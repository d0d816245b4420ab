/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contracts of every function that writes a vote.
 */
#include "tests/proofs/contracts/voter.h"

/*@
predicate same_vote(struct voter a, struct voter b) =
	a.holder == b.holder && a.granted == b.granted && a.by == b.by && a.until == b.until &&
	a.renewed_at == b.renewed_at && a.endless == b.endless;

// Never to less than is needed, nor to before the last renewal.
predicate shortened(struct voter old, struct voter new, struct instant needed) =
	new.until.ns == \max(needed.ns, old.renewed_at.ns) < old.until.ns;
*/

/*@
requires \valid(voter) && \valid_read(bid) && \valid_read(terms) && \valid(reason);
requires \separated(voter, bid, terms, reason);
requires bid->claimant != 0 && bid->claim \in {CLAIM_SEEKING, CLAIM_HOLDING, CLAIM_RELEASING};
requires is_instant(now.ns) && is_span(bid->promise.ns);
assigns *voter, *reason;

ensures promise_kept: \old(voter->holder) != 0 && voter->holder != \old(voter->holder) ==>
	now.ns >= \old(voter->until.ns);
ensures endless_kept: \old(voter->holder != 0 && voter->endless) ==>
	(voter->holder == \old(voter->holder)
		? voter->endless != 0
		: bid->claim == CLAIM_HOLDING && bid->epoch > \old(voter->granted));
ensures clone_waits: \result == VOTE_GRANTED && bid->claim == CLAIM_SEEKING ==>
	\old(voter->holder == 0 || continues(bid->by, voter->by) || now.ns >= voter->until.ns);
ensures never_shortened: voter->holder == \old(voter->holder) ==>
	voter->until.ns >= \old(voter->until.ns);

ensures refused: \result == VOTE_REFUSED ==> same_vote(*voter, \old(*voter));
ensures renewed: \result != VOTE_REFUSED && \result != VOTE_GRANTED ==>
	\old(voter->holder == bid->claimant && voter->granted == bid->epoch);
ensures given: \result != VOTE_REFUSED ==>
	voter->holder == bid->claimant && voter->granted == bid->epoch && voter->by == bid->by &&
	voter->renewed_at == now && voter->top >= bid->epoch && (bid->fences ==> voter->endless);
ensures covers: \result != VOTE_REFUSED && !bid->is_expired ==>
	voter->until.ns >= now.ns + bid->promise.ns;
ensures stored: \result != VOTE_REFUSED ==> bid->promise.ns <= terms->longest_promise.ns;

ensures top_grows: voter->top >= \old(voter->top);
ensures reserved: \result == VOTE_GRANTED ==> bid->epoch <= terms->reserved_epoch;
ensures abstains: terms->abstaining || bid->claim == CLAIM_RELEASING ==> \result != VOTE_GRANTED;
ensures not_revived: terms->abstaining && now.ns >= \old(voter->until.ns) ==>
	\result == VOTE_REFUSED;
ensures relearns: terms->relearning ==> \result == VOTE_REFUSED;
ensures new_epoch: \result == VOTE_GRANTED && bid->claim == CLAIM_SEEKING ==>
	bid->epoch > \old(voter->top);
ensures old_record: \result == VOTE_GRANTED && bid->claim == CLAIM_SEEKING ==>
	!\old(is_newer(terms->record, bid->record));
*/
enum vote voter_consider(struct voter *voter, const struct bid *bid,
                         const struct voter_terms *terms, struct instant now,
                         enum refusal_reason *reason);

/*@
requires \valid_read(voter) && \valid_read(bid) && \valid_read(terms) && \valid(reason);
requires \separated(voter, bid, terms, reason);
assigns *reason;
ensures available: \result ==> \old(
	voter->holder == 0 ||
	(voter->holder == bid->claimant &&
	 (bid->claim != CLAIM_SEEKING || continues(bid->by, voter->by))) ||
	(now.ns >= voter->until.ns &&
	 (!voter->endless || (bid->claim == CLAIM_HOLDING && bid->epoch > voter->granted))));
ensures allowed: \result ==> \old(
	!terms->abstaining && bid->claim != CLAIM_RELEASING && bid->epoch <= terms->reserved_epoch);
ensures new_owner: \result ==> \old(bid->claim == CLAIM_SEEKING ==>
	bid->epoch > voter->top && !is_newer(terms->record, bid->record));
*/
static bool grants(const struct voter *voter, const struct bid *bid,
                   const struct voter_terms *terms, struct instant now,
                   enum refusal_reason *reason);

/*@
requires \valid_read(voter) && \valid_read(bid);
assigns \nothing;
ensures \result ==> voter->holder == bid->claimant && voter->granted == bid->epoch;
*/
static bool renews(const struct voter *voter, const struct bid *bid, struct instant now);

/*@
requires \valid_read(voter) && \valid_read(bid);
assigns \nothing;
ensures \result ==> voter->holder == bid->claimant &&
	(bid->claim != CLAIM_SEEKING || continues(bid->by, voter->by));
*/
static bool is_own(const struct voter *voter, const struct bid *bid);

/*@
requires \valid_read(voter) && \valid_read(terms);
assigns \nothing;
ensures \result <==> terms->abstaining && now.ns >= voter->until.ns;
*/
static bool is_from_disk(const struct voter *voter, const struct voter_terms *terms,
                         struct instant now);

/*@
requires \valid_read(voter) && \valid_read(bid);
assigns \nothing;
ensures \result ==>
	bid->claim == CLAIM_HOLDING && bid->epoch > voter->granted && now.ns >= voter->until.ns;
*/
static bool is_succeeded(const struct voter *voter, const struct bid *bid, struct instant now);

/*@
requires \valid(reason);
assigns *reason;
ensures !\result;
*/
static bool refuse(enum refusal_reason *reason, enum refusal_reason why);

/* --- what frees or shortens a vote */

/*@
requires \valid(voter) && claimant != 0;
assigns voter->holder;
ensures by_holder: \result != 0 <==> \old(voter->holder == claimant && continues(sent, voter->by));
ensures voter->holder == (\result ? 0 : \old(voter->holder));
*/
bool voter_free(struct voter *voter, uint64_t claimant, struct stamp sent);

/*@
requires \valid(voter) && claimant != 0;
assigns voter->holder;
ensures off_since: \result != 0 <==> \old(voter->holder) == claimant &&
	voter->by.incarnation <= incarnation && voter->renewed_at.ns < off_after.ns;
ensures voter->holder == (\result ? 0 : \old(voter->holder));
*/
bool voter_hear_off(struct voter *voter, uint64_t claimant, uint32_t incarnation,
                    struct instant off_after);

/*@
requires \valid(voter);
assigns voter->until;
ensures \result ? shortened(\old(*voter), *voter, needed) : voter->until == \old(voter->until);
*/
static bool shorten(struct voter *voter, struct instant needed);

/*@
requires \valid(voter) && claimant != 0;
assigns voter->until;
ensures by_holder: \result ==>
	voter->holder == claimant && voter->granted == epoch && continues(sent, voter->by);
ensures \result ? shortened(\old(*voter), *voter, needed) : voter->until == \old(voter->until);
*/
bool voter_retract(struct voter *voter, uint64_t claimant, uint64_t epoch, struct stamp sent,
                   struct instant needed);

/*@
requires \valid(voter) && claimant != 0;
assigns voter->until;
ensures returned: \result ==> voter->holder == claimant && sent.incarnation > voter->by.incarnation;
ensures \result ? shortened(\old(*voter), *voter, needed) : voter->until == \old(voter->until);
*/
bool voter_hear_return(struct voter *voter, uint64_t claimant, struct stamp sent,
                       struct instant needed);

/*@
requires \valid(voter) && claimant != 0;
assigns voter->endless, voter->until;
ensures never_shortened: voter->until.ns >= \old(voter->until.ns);
ensures new_process: voter->endless != \old(voter->endless) ==>
	voter->holder == claimant &&
	!continues(sent, voter->by) && !continues(voter->by, sent) && voter->until.ns >= until.ns;
*/
void voter_hear_incarnation(struct voter *voter, uint64_t claimant, struct stamp sent,
                            struct instant until);

/*@
requires \valid(voter);
assigns voter->endless;
ensures voter->holder != claimant ==> voter->endless == \old(voter->endless);
*/
void voter_expect_off(struct voter *voter, uint64_t claimant);

/* --- the other writers */

/*@
requires \valid(voter);
assigns voter->by;
ensures voter->holder != self ==> voter->by == \old(voter->by);
*/
void voter_inherit(struct voter *voter, uint64_t self, struct stamp by);

/*@
requires \valid(voter) && is_instant(voter->until.ns) && is_span(by.ns);
assigns voter->until;
ensures never_shortened: voter->until.ns >= \old(voter->until.ns);
*/
void voter_prolong(struct voter *voter, struct span by);

/*@
requires \valid(voter) && \valid_read(kept) && \separated(voter, kept);
assigns *voter;
ensures same_vote(*voter, *kept) && voter->top == \max(\old(voter->top), kept->top);
*/
void voter_restore(struct voter *voter, const struct voter *kept);

#include "proto/lease/voter.c"
