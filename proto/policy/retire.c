/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What this member may own, and how it gives up what it may not own any more: its configuration was
 * changed while it owned the role, and names other nodes for it, or the role not at all. The role
 * stands in the setup all the same, as it was (setup_role.retired): its resources are up here and
 * have to be stopped in order, and another node gets it as in a move. Knows no resources.
 */
#include "proto/policy/retire.h"

#include <assert.h>

#include "proto/policy/election.h"
#include "proto/policy/fitness.h"
#include "proto/policy/placement.h"
#include "proto/policy/rank.h"
#include "proto/state/step.h"

/* This member could take another role that has something of this one. */
static bool sharing_has_successor(const struct member *m, uint8_t r, struct instant now)
{
	for (uint8_t o = 0; o < m->setup->role_count; o++)
		if (o != r && election_unfit(m, o, now) == UNFIT_NOT &&
		    m->roles[o].claim.state == CLAIM_NONE &&
		    identities_meet(&m->setup->roles[o].identities, &m->roles[r].claim.covers))
			return true;
	return false;
}

/* Any that could take it now. Its file may say something else of the role: to have it run there is
 * better than not at all, and the file of this member says nothing of it. */
static uint8_t successor_of(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	/* It may have another name in the file. */
	if (sharing_has_successor(m, r, now))
		return m->setup->self;
	uint8_t best = rank_best_other(m, r, now);
	for (uint8_t i = 0; i < role->node_count && best == NO_MEMBER; i++)
		if (role->nodes[i] != m->setup->self &&
		    rank_is_ready(rank_standing(m, r, role->nodes[i], now)))
			best = role->nodes[i];
	return best;
}

/* What voters promised to the process before this one ends by time only (voter.c): the release
 * frees their votes only after a majority has renewed them for this process. */
static bool votes_can_come_free(const struct member *m, uint8_t r)
{
	return !instant_before(m->roles[r].claim.confirmed_at, m->joined_at);
}

/* By then every member that is there was heard, and has answered. */
static bool has_looked_around(struct step *step)
{
	const struct member *m = step->m;
	return m->persisted > 0 && step_reached(step, instant_plus(m->joined_at, m->timing.lease));
}

bool retire_may_begin(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	if (has_looked_around(step))
		return true;
	/* A follower goes when its leader does. */
	return votes_can_come_free(m, r) &&
	       (placement_forbids(m, r, m->setup->self).kind == CONSTRAINT_WITH ||
	        rank_best_other(m, r, step->now) != NO_MEMBER);
}

/* The daemon has just begun: for a lease it waits to hear of a node that can take the role, for
 * nothing is stopped before it is known where it goes. If nobody does, it ends here. */
void retire_update(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	assert(m->setup->roles[r].retired || m->roles[r].claim.crowded);
	uint8_t best = successor_of(m, r, step->now);
	if ((best == NO_MEMBER || !votes_can_come_free(m, r)) && !has_looked_around(step))
		return;
	election_release(step, r, RELEASE_RETIRED,
	                 best == NO_MEMBER ? 0 : m->setup->members[best].id);
}
