/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When an owner hands its role back to a preferred node that can own it again. Never where an
 * operator moved the role to: a person who works on the preferred node would get it back in the
 * midst of that. And later each time to a node that does not keep it, such as one that reboots over
 * and over: each return is an outage, and so is each loss.
 */
#include "proto/policy/failback.h"

#include "proto/policy/maintenance.h"
#include "proto/policy/placement.h"
#include "proto/policy/quarantine.h"
#include "proto/policy/rank.h"
#include "proto/policy/scheduler.h"
#include "proto/state/disarm.h"

enum {
	/* A node that loses the role again so soon after it got it back ... */
	LASTING_S = 30 * 60,
	/* ... gets it back only after this time, twice as long each time, up to LASTING. */
	FIRST_S = 30,
	RETURNS_MAX = 7,
};

void failback_taken(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	struct instant lasting = instant_plus(role->returned_at, span_ms(LASTING_S * 1000));
	if (role->returned_at.ns == INSTANT_PAST.ns || !instant_before(step->now, lasting))
		role->returns = 0;
	else if (role->returns < RETURNS_MAX)
		role->returns++;
}

static struct span wait_of(const struct member *m, uint8_t r)
{
	struct span wait = m->setup->roles[r].failback;
	uint8_t returns = m->roles[r].returns;
	int64_t seconds = returns == 0 ? 0 : (int64_t)FIRST_S << (returns - 1);
	struct span least = span_ms((seconds < LASTING_S ? seconds : LASTING_S) * 1000);
	return wait.ns > least.ns ? wait : least;
}

/* The time may include midnight, as from 22:00 to 04:00. */
static bool is_time_for_it(const struct setup_role *role, uint16_t minute)
{
	uint16_t from = role->failback_from, to = role->failback_to;
	if (from == to)
		return true;
	return from < to ? minute >= from && minute < to : minute >= from || minute < to;
}

static bool has_any(const struct member *m, uint64_t roles, uint8_t node)
{
	for (uint8_t r = 0; roles != 0 && r < m->setup->role_count; r++)
		if ((roles & role_bit(r)) != 0 && placement_is_claimed(m, r, node))
			return true;
	return false;
}

/*
 * The nodes that the role prefers to this one: those that it lists earlier, and those without a
 * role that it avoids. Of two roles that avoid each other only the later one moves away. So every
 * role moves because of earlier ones alone: the first comes to rest, then the second, and so on. If
 * both moved, they would meet on the next node, for ever.
 */
static uint16_t preferred_nodes(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	const uint64_t avoided = role->avoid == 0 ? 0 : role->avoid & placement_earlier(m, r);
	const bool is_crowded = has_any(m, avoided, m->setup->self);
	bool is_earlier = true;
	uint16_t nodes = 0;
	for (uint8_t i = 0; i < role->node_count && (is_earlier || is_crowded); i++) {
		const uint8_t node = role->nodes[i];
		is_earlier &= node != m->setup->self;
		const bool is_better =
		    has_any(m, avoided, node) ? is_crowded && is_earlier : is_crowded || is_earlier;
		if (is_better && quarantine_left(m, node, now).ns == 0 &&
		    (m->roles[r].failures > 0 || m->peers[node].roles[r].report.failures == 0))
			nodes |= member_bit(node);
	}
	return nodes == 0 ? 0 : nodes & rank_targets(m, r, now);
}

/* No other role is stopped for a failback. */
static uint8_t harmless_target(const struct member *m, uint8_t r, uint16_t nodes,
                               struct instant now)
{
	struct schedule s;
	rank_observe(m, scheduler_scope(m->setup, r), now, &s);
	s.forbidden = COST_DISPLACES;
	return scheduler_move(&s, r, nodes) ? s.nodes[r] : NO_MEMBER;
}

uint8_t failback_target(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	const struct setup_role *setup = &m->setup->roles[r];
	uint16_t nodes = 0;
	if (setup->fails_back && !role->claim.policy.placed && role->phase == PHASE_UP &&
	    !m->paused && !disarm_is_on(m, step->now) &&
	    !maintenance_blocks(m, r, m->setup->self, RELEASE_FAILBACK))
		nodes = preferred_nodes(m, r, step->now);
	if (nodes == 0)
		role->better_since = INSTANT_NEVER;
	else if (role->better_since.ns == INSTANT_NEVER.ns)
		role->better_since = step->now;
	if (nodes == 0 || !step_reached(step, instant_plus(role->better_since, wait_of(m, r))) ||
	    !is_time_for_it(setup, m->minute))
		return NO_MEMBER;
	const uint8_t target = harmless_target(m, r, nodes, step->now);
	if (target ==
	    NO_MEMBER) /* the wait begins again, so the scheduler does not run each step */
		role->better_since = instant_plus(step->now, m->timing.lease);
	else
		role->returned_at = step->now;
	return target;
}
