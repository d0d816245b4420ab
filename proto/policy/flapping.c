/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A service that no node can keep for long goes round and round, and each failover is an outage for
 * its clients. So a role with failover_limit = 10/1h fails over ten times in a row at most, and
 * then once in six minutes: the role moves more slowly, and is never given up.
 *
 * What counts is the loss of an owner: the owner is silent, or it released the role because the
 * role could not run there. An orderly move by an operator or a daemon is neither counted nor
 * delayed, and the last owner may always try again. Each node counts for itself, by what it hears,
 * and starts from zero after a reboot. Safety does not depend on this limit.
 */
#include "proto/policy/flapping.h"

#include "proto/base/rate_limit.h"
#include "proto/policy/fitness.h"
#include "proto/policy/request.h"
#include "proto/state/peers.h"

void flapping_lose(struct role *role, uint64_t epoch)
{
	if (epoch == role->noted_owner_epoch)
		role->lost_epoch = epoch;
}

/* Returns true if the role's last owner was lost. An owner that is silent now counts as lost, even
 * if it is back before another node takes the role. */
static bool is_lost(const struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	const uint8_t owner = member_index(m, role->last_owner);
	if (owner == NO_MEMBER || role->noted_owner_epoch == 0)
		return false;
	if (owner != m->setup->self && !peer_is_fresh(m, owner, step->now) &&
	    !m->peers[owner].leaving && role->handed_epoch < role->noted_owner_epoch)
		flapping_lose(role, role->noted_owner_epoch);
	return role->lost_epoch == role->noted_owner_epoch;
}

static bool is_limited(const struct member *m, uint8_t r)
{
	return r < m->setup->role_count && m->setup->roles[r].failovers > 0;
}

static struct span each(const struct setup_role *setup)
{
	return span_divided(setup->failover_window, setup->failovers);
}

/* Returns the time from which the role may fail over again. */
static struct instant free_at(const struct member *m, uint8_t r)
{
	const struct setup_role *setup = &m->setup->roles[r];
	return instant_minus(m->roles[r].failovers_full_at,
	                     span_times(each(setup), setup->failovers - 1));
}

struct span flapping_wait(const struct member *m, uint8_t r, struct instant now)
{
	if (!is_limited(m, r) || !instant_before(now, free_at(m, r)))
		return (struct span){0};
	return instant_since(free_at(m, r), now);
}

void flapping_see_owner(struct step *step, uint8_t r, uint64_t owner)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	if (!is_limited(m, r) || role->last_owner == owner || !is_lost(step, r))
		return;
	const struct setup_role *setup = &m->setup->roles[r];
	/* The allowance may already be used up, if the new owner knew of fewer failovers. */
	(void)rate_limit_take(&role->failovers_full_at, step->now, each(setup), setup->failovers);
	const struct span wait = flapping_wait(m, r, step->now);
	if (wait.ns > 0 && owner == m->self_id)
		step_log(step, (struct decision){.kind = DECISION_FLAPS,
		                                 .role = role->id,
		                                 .peer = NO_MEMBER,
		                                 .count = setup->failovers,
		                                 .span = wait});
}

bool flapping_holds_back(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const struct role *role = &m->roles[r];
	const bool is_placed = fitness_is_successor(step, r) && role->successor_placed;
	return is_limited(m, r) && role->last_owner != m->self_id && !is_placed &&
	       is_lost(step, r) && !request_is_pending(m, r, REQUEST_START, step->now) &&
	       !step_reached(step, free_at(m, r));
}
