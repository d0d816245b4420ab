/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether this member could run a role now, and if not, why. Its heartbeats carry the answer.
 */
#include "proto/policy/fitness.h"

#include "proto/policy/placement.h"
#include "proto/replica/copy.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"

bool client_path_is_cut_off(const struct member *m, uint8_t r, struct instant now)
{
	struct instant since = m->roles[r].unheard_since;
	struct span doubt = span_times(m->timing.heartbeat, DOUBT_HEARTBEATS);
	return since.ns != INSTANT_NEVER.ns && instant_reached(now, instant_plus(since, doubt));
}

static enum condition_code trouble_of(const struct member *m, uint8_t r, struct instant now)
{
	const struct role *role = &m->roles[r];
	if (client_path_is_cut_off(m, r, now))
		return CONDITION_NETWORK;
	/* A node on which the role may still run is unfit, so the role is not handed to that node
	 * either. */
	if (role->claim.may_run)
		return CONDITION_FAILED;
	bool backs_off =
	    instant_before(now, role->retry_at) || instant_before(now, role->fence_retry_at);
	if (backs_off)
		return CONDITION_FAILED;
	bool lost = instant_before(now, role->lease_retry_at);
	if (lost || m->is_too_far)
		return CONDITION_LEASE;
	return copy_is_unfit(m, r, now) ? CONDITION_STALE : CONDITION_NONE;
}

enum condition_code fitness_of(const struct member *m, uint8_t r, struct instant now)
{
	const enum condition_effect host = m->roles[r].host_effect;
	if (!member_is_candidate(m, r) || m->setup->roles[r].retired)
		return CONDITION_UNLISTED;
	if (m->leaving)
		return CONDITION_LEAVING;
	if (m->paused)
		return CONDITION_PAUSED;
	const enum condition_code trouble = trouble_of(m, r, now);
	/* Together, two lasting conditions are a plain bar: the end of one does not end it. */
	if (trouble != CONDITION_NONE)
		return host == ALLOWS || host == BARS_BRIEFLY ? trouble : CONDITION_RESOURCE;
	if (host != ALLOWS)
		return condition_of_effect(host);
	/* Constraints are checked last, so a peer that hears BARS_BY_PLACEMENT knows that nothing
	 * else is in the way. */
	bool is_free = placement_forbids(m, r, m->setup->self).kind == CONSTRAINT_NONE;
	return is_free ? CONDITION_NONE : CONDITION_CONSTRAINT;
}

enum condition_effect fitness_effect(const struct member *m, uint8_t r, struct instant now)
{
	return condition_row(fitness_of(m, r, now))->effect;
}

/* Roles with with_replica do not count: no primary is fenced for the sake of a role that reads from
 * its replica. */
bool fitness_has_use(const struct member *m, struct instant now)
{
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		if (m->setup->roles[r].with_replica == 0 &&
		    (m->roles[r].claim.state == CLAIM_HOLDING ||
		     fitness_effect(m, r, now) == ALLOWS))
			return true;
	return false;
}

bool fitness_is_successor(const struct step *step, uint8_t r)
{
	const struct role *role = &step->m->roles[r];
	return role->successor == step->m->self_id &&
	       instant_before(step->now, role->successor_until);
}
