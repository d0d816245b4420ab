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
 */
#include "proto/voters/handover.h"

#include "proto/lease/voter.h"
#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/membership.h"

void handover_hear(struct member *m, const struct heartbeat *page)
{
	const struct span longest = promise_capped(page->longest_promise);
	if (m->membership.stored.is_unsettled && longest.ns > m->membership.longest.ns)
		m->membership.longest = longest;
}

/* A closed voter cannot share a promise. It need not where the holder is off by the operator's
 * word, or has won the role in the forced generation. */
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

/* No wait ends such a promise. It is handed on by the renewals of its holder. */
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

/* The operator who names a member without memory answers for what it forgot. */
static bool has_learned_from(const struct member *m, uint8_t p)
{
	const bool is_forced = m->membership.stored.id.number == 0;
	const struct peer *peer = &m->peers[p];
	if (p == m->setup->self)
		return !m->relearning || (is_forced && m->voters.count > 1);
	return !m->setup->members[p].is_passive && peer_same_voters(m, p) &&
	       (is_forced ? peer->is_learned : peer->vouches) && shares_endless_promises(m, p);
}

uint16_t handover_awaited(const struct member *m, struct instant now)
{
	uint16_t awaited = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (voters_include(m, p) && (!has_learned_from(m, p) || !peer_is_fresh(m, p, now)))
			awaited |= member_bit(p);
	return awaited;
}

static bool is_enough(const struct member *m, uint16_t members)
{
	const bool is_forced = m->membership.stored.id.number == 0;
	return voters_among(m, members, &m->voters) >=
	       (is_forced ? m->voters.count : quorum_of(m->voters.count));
}

/* A voter that loses its disk may return to an earlier generation, and renew an owner there after
 * its abstention. If it was here for the whole wait, that owner's lease has ended irrevocably. */
static bool have_stayed(const struct member *m, struct instant now)
{
	uint16_t stayed = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (peer_is_fresh(m, p, now))
			stayed |= member_bit(p);
	return is_enough(m, stayed & m->membership.informed_by);
}

static void inform(struct step *step)
{
	struct member *m = step->m;
	struct membership *membership = &m->membership;
	for (uint8_t r = 0; r < m->role_count; r++)
		voter_raise_top(&m->roles[r].voter, m->roles[r].voter.seen);
	const struct span wait = membership->longest.ns > m->longest_promise.ns
	                             ? membership->longest
	                             : m->longest_promise;
	membership->is_informed = true;
	membership->informed_by = (uint16_t)~handover_awaited(m, step->now);
	membership->settles_at = instant_plus(step->now, wait);
}

/* The snapshot that says so also holds the records and the epochs. Until then a restart starts
 * over. */
void handover_update(struct step *step)
{
	struct member *m = step->m;
	struct membership *membership = &m->membership;
	if (!membership->stored.is_unsettled || membership_is_storing(m))
		return;
	if (membership->is_informed && !have_stayed(m, step->now))
		membership->is_informed = false;
	if (!membership->is_informed && m->epoch_jump == 0 &&
	    is_enough(m, (uint16_t)~handover_awaited(m, step->now)))
		inform(step);
	if (!membership->is_informed || !step_reached(step, membership->settles_at))
		return;
	membership->next.is_unsettled = false;
	membership_store(step);
}
