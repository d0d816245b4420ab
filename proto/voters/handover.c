/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member settles in a generation when it has learned from a majority of the voters, each of which
 * was in that generation already, and has then waited for the longest promise that any of them may
 * have given. That majority shares a voter with every majority of the generation before, so then
 *
 *   - no lease of that generation is left, and none can begin;
 *   - this member knows every epoch that was owned there, and grants none of them again;
 *   - it has stored every command that was acknowledged there;
 *   - an owner that has to be fenced first has this member's promise, too.
 *
 * Only a settled voter accepts a successor. So a majority of each generation takes all of this into
 * the next, where it meets every majority again; and by induction nothing of a generation is lost,
 * or still in force, two generations later. A passive witness never counts here: a majority of
 * members alone meets every other majority in a member.
 *
 * A forced generation has no majority in common with anything. There a voter has to learn from all
 * voters, and has no vote until it has settled: it opens the generation. See force.c.
 *
 * To learn from every member, voter or not, is always enough: nothing else is left to know. A
 * passive witness then has to be in the generation like the others; see claimants.c.
 */
#include "proto/voters/handover.h"

#include "proto/lease/long_promise.h"
#include "proto/lease/voter.h"
#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/membership.h"
#include "proto/witness/claimants.h"

void handover_hear(struct member *m, const struct heartbeat *page)
{
	const struct span longest = promise_capped(page->longest_promise);
	if (m->membership.stored.is_unsettled && longest.ns > m->membership.longest.ns)
		m->membership.longest = longest;
}

/* A closed voter cannot share a promise. It need not if the operator has declared the holder off,
 * or if the holder has won the role in the forced generation. */
static bool is_no_threat(const struct member *m, uint8_t r, uint64_t id)
{
	const struct succession *own = &m->membership.stored;
	const uint8_t holder = member_index(m, id);
	if (own->id.number > 0)
		return false;
	return (own->forcing.others_are_off && !voters_contain(&m->voters, id)) ||
	       (holder != NO_MEMBER && peer_same_voters(m, holder) &&
	        m->peers[holder].roles[r].report.claim == CLAIM_HOLDING &&
	        !stamp_newer(m->membership.peers[holder].since, m->peers[holder].roles[r].stamp));
}

/* Returns whether this member has made every non-expiring promise that peer `p` has. No wait ends
 * such a promise; the renewals of its holder hand it on. */
static bool shares_endless_promises(const struct member *m, uint8_t p)
{
	for (uint8_t r = 0; r < m->role_count; r++) {
		const struct role_report *its = &m->peers[p].roles[r].report;
		const struct voter *voter = &m->roles[r].voter;
		if (its->endless && (!voter->endless || voter->holder != its->holder) &&
		    !is_no_threat(m, r, its->holder))
			return false;
	}
	return true;
}

/* A passive witness gives no vote after a force until a majority of the members has claimed it (see
 * passive.c), and a lost disk may leave too few members for that. */
static bool has_nothing_to_tell(const struct member *m, uint8_t witness, struct instant now)
{
	return !voters_include(m, witness) ||
	       (passive_answers(m, witness, now) && m->peers[witness].is_learned &&
	        !peer_same_voters(m, witness));
}

static bool has_learned_from(const struct member *m, uint8_t p, struct instant now)
{
	if (m->setup->members[p].is_passive && has_nothing_to_tell(m, p, now))
		return true;
	if (m->setup->members[p].is_passive && claimants_are_outdated(m))
		return false;
	return p == m->setup->self ||
	       ((peer_is_fresh(m, p, now) || passive_answers(m, p, now)) &&
	        membership_knows(m, p) && m->peers[p].is_learned && shares_endless_promises(m, p));
}

uint16_t handover_awaited(const struct member *m, struct instant now)
{
	uint16_t awaited = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (!has_learned_from(m, p, now))
			awaited |= member_bit(p);
	return awaited;
}

bool handover_is_contested(const struct member *m)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (peer_same_voters(m, p) && voters_include(m, p) &&
		    (m->membership.peers[p].is_contested || peer_is_relearning(m, p)))
			return true;
	return m->membership.stored.is_contested;
}

static bool has_learned_enough(const struct member *m, struct instant now)
{
	uint16_t missing = handover_awaited(m, now);
	if (missing == 0 && membership_is_complete(m, now))
		return true;
	if (m->membership.stored.id.number == 0)
		return !handover_is_contested(m) &&
		       voters_among(m, (uint16_t)~missing, &m->voters) == m->voters.count;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->setup->members[p].is_passive || peer_is_relearning(m, p))
			missing |= member_bit(p);
	return voters_among(m, (uint16_t)~missing, &m->voters) >= quorum_of(m->voters.count);
}

static void inform(struct step *step)
{
	struct member *m = step->m;
	struct membership *membership = &m->membership;
	for (uint8_t r = 0; r < m->role_count; r++)
		voter_raise_top(&m->roles[r].voter, m->roles[r].voter.seen);
	const struct span wait = span_longer(membership->longest, long_promise_longest(m));
	membership->is_informed = true;
	membership->settles_at = instant_plus(step->now, wait);
}

/* The snapshot that marks the generation as settled also holds the records and the epochs. Until it
 * is written, a restart begins the handover again. */
void handover_update(struct step *step)
{
	struct member *m = step->m;
	struct membership *membership = &m->membership;
	if (!membership->stored.is_unsettled || membership_is_storing(m))
		return;
	if (!membership->is_informed && m->epoch_jump == 0 && has_learned_enough(m, step->now))
		inform(step);
	if (!membership->is_informed || !step_reached(step, membership->settles_at))
		return;
	membership->next.is_unsettled = membership->next.is_contested = false;
	membership_store(step);
}
