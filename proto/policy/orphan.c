/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds orphaned resources in the reports of other members. Believing such a report gives its
 * sender neither a vote nor an epoch. A liar can only keep a role down, as it can with `stop`.
 */
#include "proto/policy/orphan.h"

#include "proto/state/peers.h"

/* Returns true if member `p` reports, without a claim, that it is stopping resources of role `r`.
 * peer_limits.c removes the claim of a witness or an unlisted node, and keeps the phase and the
 * resources. Member `p` may know the resources under the name of another role. */
static bool is_stopping_without_claim(struct step *step, uint8_t r, uint8_t p)
{
	const struct member *m = step->m;
	for (uint8_t o = 0; o < m->role_count; o++) {
		const struct peer_role_report *heard = &m->peers[p].roles[o];
		const struct role_report *report = &heard->report;
		if (heard->known && !report->is_candidate && report->phase == PHASE_STOPPING &&
		    (o == r ||
		     identities_meet(&report->identities, &m->setup->roles[r].identities)) &&
		    !step_reached(step, heard->fresh_until))
			return true;
	}
	return false;
}

/* Returns true if member `p` may run an orphan of role `r` that it cannot name. A member without
 * room for the orphan's role can only report that it has a stray. That stray may belong to any role
 * that has had an owner, and that the member's file seems to lack. */
static bool has_unnamed_orphan(struct step *step, uint8_t r, uint8_t p)
{
	const struct member *m = step->m;
	const struct peer *peer = &m->peers[p];
	const struct peer_role_report *heard = &peer->roles[r];
	if (!peer->stray || !peer->config_differs || m->roles[r].voter.seen == 0)
		return false;
	const bool has_role = heard->known && heard->stamp.incarnation == peer->heard.incarnation &&
	                      (heard->report.is_candidate || !member_is_listed(m, r, p));
	return !has_role && !step_reached(step, peer->fresh_until);
}

bool orphan_blocks_start(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const struct role *role = &m->roles[r];
	/* A handover adds no running copy, and waiting would turn a move into an outage. */
	if (role->successor == m->self_id && role->noted_owner_epoch <= role->handed_epoch &&
	    instant_before(step->now, role->successor_until))
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self && !m->peers[p].leaving &&
		    (is_stopping_without_claim(step, r, p) || has_unnamed_orphan(step, r, p)))
			return true;
	return false;
}
