/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Members switch to a new file one at a time. Without a wait, a role that the file adds would start
 * on the node that switched first, and stay there. Only a role that interrupts nothing waits: not
 * one that has had an owner, and not one that takes resources over from a role of this node.
 */
#include "proto/policy/added.h"

#include "proto/policy/rank.h"
#include "proto/policy/request.h"
#include "proto/state/peers.h"

enum {
	/* An operator may reload one node only. */
	WAIT_MAX_MS = 30000,
	/* Beyond a lease, for the preferred node to restart its daemon and acquire the role. */
	GRACE_MS = 1000,
};

static bool inherits(const struct member *m, uint8_t r)
{
	for (uint8_t o = 0; o < m->setup->role_count; o++)
		if (m->roles[o].claim.state != CLAIM_NONE &&
		    identities_meet(&m->roles[o].claim.covers, &m->setup->roles[r].identities))
			return true;
	return false;
}

void added_begin(struct member *m)
{
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		const struct setup_role *role = &m->setup->roles[r];
		if (role->nodes[0] != m->setup->self && role->with == 0 &&
		    m->roles[r].voter.holder == 0 && !inherits(m, r))
			m->roles[r].added_until = peers_expected_until(m);
	}
}

static bool preferred_has_other_file(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	for (uint8_t i = 0; i < role->node_count && role->nodes[i] != m->setup->self; i++) {
		const struct standing standing = rank_standing(m, r, role->nodes[i], now);
		if (standing.reachable && !standing.known &&
		    m->peers[role->nodes[i]].config != m->setup->config_digest)
			return true;
	}
	return false;
}

bool added_holds_back(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	struct role *role = &step->m->roles[r];
	if (!instant_before(step->now, role->added_until) || role->noted_owner_epoch != 0 ||
	    request_is_pending(m, r, REQUEST_START, step->now))
		return false;
	if (preferred_has_other_file(m, r, step->now))
		role->added_until = instant_earlier(
		    instant_plus(step->now, span_plus(m->timing.lease, span_ms(GRACE_MS))),
		    instant_plus(m->started_at, span_ms(WAIT_MAX_MS)));
	return !step_reached(step, role->added_until);
}
