/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The one exception to "never two owners", made on purpose: `no_quorum = hold`.
 *
 * An owner that hears no majority cannot know whether the others are dead or have another owner. It
 * assumes that they are dead, and renews its lease by itself a heartbeat before the end. As soon as
 * it hears a majority, only that can renew the lease, and a later owner ends it at once (claim.c).
 * Guard, gate and watchdog follow this lease like any other, so an owner that hangs still loses it.
 */
#include "proto/lease/hold.h"

#include "proto/lease/lease.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"

/* Returns whether voter `p` is heard and could have voted for another owner. The voter need not
 * hear this member. */
static bool is_alive(const struct member *m, uint8_t p, struct instant now)
{
	const struct peer *peer = &m->peers[p];
	struct instant lately = instant_minus(now, span_divided(m->timing.lease, 2));
	return voters_contain(&m->voters, m->setup->members[p].id) &&
	       (p == m->setup->self ||
	        (peer_same_voters(m, p) && !peer->abstaining && !peer->relearning &&
	         instant_before(lately, peer->heard_at)));
}

static bool hears_majority(const struct member *m, struct instant now)
{
	uint8_t alive = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		alive = (uint8_t)(alive + is_alive(m, p, now));
	return alive >= quorum_of(m->voters.count);
}

static bool is_to_hold(const struct member *m, uint8_t r)
{
	return r < m->setup->role_count && m->setup->roles[r].holds;
}

void hold_alone(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	struct claim *claim = &step->m->roles[r].claim;
	bool was_held = claim->is_held;
	claim->is_held =
	    is_to_hold(m, r) && claim->state == CLAIM_HOLDING && !lease_needs_proofs(claim) &&
	    !hears_majority(m, step->now) &&
	    (was_held ||
	     instant_reached(step->now, instant_minus(claim->lease_end, m->timing.heartbeat)));
	if (!claim->is_held)
		return;
	lease_extend_alone(claim, instant_plus(step->now, m->timing.lease));
	if (!was_held)
		step_log(step, (struct decision){.kind = DECISION_HELD,
		                                 .role = m->roles[r].id,
		                                 .epoch = claim->epoch,
		                                 .peer = NO_MEMBER});
}
