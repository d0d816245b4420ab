/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contracts of a passive witness's vote: when a claimant may take it, and what it writes.
 */
#include "tests/proofs/contracts/assumed.h"
#include "tests/proofs/contracts/member.h"

/*@
predicate is_this_process(struct member *m, integer incarnation, integer seq) =
	m->incarnation == incarnation && (uint64_t)(m->seq - seq) < 1 << 32;

predicate is_own(struct member *m, struct role_report *report) =
	report->holder == m->self_id && is_this_process(m, report->by.incarnation, report->by.seq);

predicate is_renewal(struct member *m, integer r, struct role_report *report) =
	report->holder == m->self_id && report->granted == m->roles[r].claim.epoch &&
	(m->roles[r].claim.state != CLAIM_SEEKING || is_own(m, report));
*/

/*@
requires \valid_read(m);
assigns \nothing;
ensures \result ==> is_this_process(m, by.incarnation, by.seq);
*/
static bool is_of_this_incarnation(const struct member *m, struct stamp by);

/*@
requires \valid_read(m) && \valid_read(report) && r < ROLES_MAX;
assigns \nothing;
ensures \result ==> is_renewal(m, r, report);
*/
static bool is_for_claim(const struct member *m, uint8_t r, const struct role_report *report);

/*@
requires \valid_read(step) && \valid(step->m) && w < MEMBERS_MAX && r < ROLES_MAX;
requires \let heard = &step->m->peers[w].roles[r];
	is_instant(heard->same_since.ns) && is_span(heard->promise.ns);
assigns step->m->wake.ns;
ensures promise_kept: \result ==> \old(
	\let heard = &step->m->peers[w].roles[r]; \let claim = &step->m->roles[r].claim;
	is_renewal(step->m, r, &heard->report) || is_own(step->m, &heard->report) ||
	step->now.ns >= heard->vote_free_at.ns ||
	(claim->state == CLAIM_HOLDING && claim->epoch > heard->report.granted &&
	 step->now.ns >= heard->same_since.ns + heard->promise.ns));
ensures new_owner: \result ==> \old(
	\let report = &step->m->peers[w].roles[r].report; \let role = &step->m->roles[r];
	is_renewal(step->m, r, report) || role->claim.state == CLAIM_HOLDING ||
	(role->claim.state != CLAIM_RELEASING && role->claim.epoch > report->top &&
	 !is_newer(report->record, role->stored)));
*/
static bool may_take(struct step *step, uint8_t w, uint8_t r);

/*@
assigns \nothing;
ensures \result == \max(a, b);
*/
static uint64_t higher(uint64_t a, uint64_t b);

/*@
assigns \nothing;
ensures \result.ns == \max(a.ns, b.ns);
*/
static struct span longer(struct span a, struct span b);

/*@
requires \valid_read(a) && \valid_read(b);
assigns \nothing;
ensures !is_newer(*a, \result) && !is_newer(*b, \result);
*/
static struct record newer(const struct record *a, const struct record *b);

/*@
requires \valid_read(m) && \valid_read(old) && r < ROLES_MAX;
assigns \nothing;
ensures is_free: \result.role == m->roles[r].id && \result.holder == 0;
ensures remembers: \result.top >= old->top && !is_newer(old->record, \result.record);
ensures learns: !is_newer(m->roles[r].stored, \result.record) &&
	(old->holder != m->self_id ==> \result.top >= m->roles[r].voter.seen);
*/
static struct witness_vote free_vote(const struct member *m, uint8_t r,
                                     const struct witness_vote *old);

/*@
requires \valid_read(m) && \valid_read(m->setup) && \valid_read(old) && r < ROLES_MAX;
requires m->sent.entries[slot(&m->sent, m->seq)].seq == m->seq > 0;
assigns \nothing;
ensures this_claim: \result.role == m->roles[r].id && \result.holder == m->self_id &&
	\result.top >= \result.granted == m->roles[r].claim.epoch &&
	!is_newer(m->roles[r].stored, \result.record);
ensures last_page: \let page = &m->sent.entries[slot(&m->sent, m->seq)];
	\result.by.incarnation == m->incarnation && \result.by.seq == m->seq &&
	\result.lease.ns >= page->lease.ns && \result.release.ns >= page->release.ns;
ensures remembers: old->role == m->roles[r].id ==>
	\result.top >= old->top && !is_newer(old->record, \result.record);
ensures never_shortened: old->role == m->roles[r].id && old->holder == m->self_id ==>
	\result.lease.ns >= old->lease.ns && \result.release.ns >= old->release.ns;
ensures endless: m->setup->roles[r].fences ||
	(old->role == m->roles[r].id && old->holder == m->self_id && old->endless) ==>
	\result.endless;
*/
static struct witness_vote own_vote(const struct member *m, uint8_t r,
                                    const struct witness_vote *old);

#include "proto/witness/passive.c"
