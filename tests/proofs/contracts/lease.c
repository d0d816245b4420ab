/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contracts of counting a vote: for which claim, and until when.
 */
#include "proto/base/quorum.h"

/* quorum.c defines the predicates; what is proved without the definitions also holds with them.
 * `any` is an arbitrary function, so any(a) == any(b) says a == b, but is easier for the prover. */
/*@
axiomatic Tally {
	predicate sorted(struct tally t);
	predicate inserted(struct tally old, struct tally new, integer ns);
	logic integer any(struct tally t);
}
*/

#include "tests/proofs/contracts/assumed.h"
#include "tests/proofs/contracts/member.h"
#include "tests/proofs/contracts/quorum_shared.h"
#include "tests/proofs/contracts/voter.h"

#include "proto/lease/lease.c"

/*@
// The page by which the peer says that it gave its vote.
logic struct sent *granted_by(struct member *m, integer r, integer peer) =
	&m->sent.entries[slot(&m->sent, m->peers[peer].roles[r].report.by.seq)];
*/

/*@
requires \valid_read(m) && \valid_read(m->setup) && \valid(support);
requires r < ROLES_MAX && peer < MEMBERS_MAX && m->voters.count <= MEMBERS_MAX;
requires support->until.count < MEMBERS_MAX && sorted(support->until);
requires support->asked.count < MEMBERS_MAX && sorted(support->asked);
requires \let page = granted_by(m, r, peer); is_instant(page->at.ns) && is_setting(page->lease.ns);
assigns *support;
ensures from_the_send: any(support->until) == any(\old(support->until)) ||
	\let page = granted_by(m, r, peer);
	inserted(\old(support->until), support->until, page->at.ns + page->lease.ns) &&
	sorted(support->until) && support->of[peer].until.ns == page->at.ns + page->lease.ns;
ensures this_claim: support->until.count != \old(support->until.count) ==>
	\let report = &m->peers[peer].roles[r].report;
	m->peers[peer].roles[r].known && !m->peers[peer].relearning &&
	report->holder == m->self_id && report->granted == m->roles[r].claim.epoch &&
	report->by.incarnation == m->incarnation &&
	granted_by(m, r, peer)->seq == report->by.seq >= first_seq &&
	has_voter(&m->voters, m->setup->members[peer].id) &&
	(peer == m->setup->self || m->peers[peer].voters == m->voters_id ||
	 (m->peers[peer].voters == \old(support->neighbour) &&
	  m->roles[r].claim.state != CLAIM_SEEKING));
*/
static void add_vote(const struct member *m, uint8_t r, uint8_t peer, uint64_t first_seq,
                     struct support *support);

/*@
// The own vote was counted for a lease that ends a release before the promise, at the latest.
predicate counted(struct support old, struct support new, integer now, integer promised,
                  struct timing t) =
	inserted(old.until, new.until, \min(now + t.lease.ns, promised - t.release.ns)) &&
	sorted(new.until);
*/

/*@
requires \valid_read(step) && \valid_read(step->m) && \valid_read(what) && \valid(support);
requires r < ROLES_MAX && step->m->voters.count <= MEMBERS_MAX;
requires \valid_read(step->m->setup) && step->m->setup->self < MEMBERS_MAX;
requires support->until.count < MEMBERS_MAX && sorted(support->until);
requires support->asked.count < MEMBERS_MAX && sorted(support->asked);
requires is_instant(step->now.ns) && is_instant(step->m->roles[r].voter.until.ns);
requires is_setting(step->m->timing.lease.ns) && is_setting(step->m->timing.release.ns);
requires is_setting(step->m->granted.lease.ns) && is_setting(step->m->granted.release.ns);
assigns *support;
ensures this_claim: support->until.count != \old(support->until.count) ==>
	\let m = step->m; \let voter = &m->roles[r].voter;
	has_voter(&m->voters, m->self_id) && !m->relearning && voter->holder == m->self_id &&
	voter->granted == m->roles[r].claim.epoch &&
	(voter->endless || step->now.ns < voter->until.ns);
ensures within_promise: any(support->until) == any(\old(support->until)) ||
	\let promised = step->m->roles[r].voter.until.ns;
	counted(\old(*support), *support, step->now.ns, promised, step->m->timing) ||
	counted(\old(*support), *support, step->now.ns, promised, step->m->granted);
*/
static void add_own_vote(const struct step *step, uint8_t r, const struct identities *what,
                         struct support *support);
