/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides when an owner hands its role back to a preferred node that can own the role again. A role
 * never fails back from the node to which an operator moved it: a person who works on the preferred
 * node would get the role back in the middle of that work. Failback to a node that does not keep
 * the role, such as a node that reboots over and over, comes later each time: each return is an
 * outage, and so is each loss.
 *
 * An owner hands a role to a node with a lower penalty (penalty.c) in the same way. That move
 * lowers the penalty of the role, and failback never raises it, so the two do not undo each other.
 *
 * An owner also hands a role over when a follower with `influence` can run only elsewhere. The
 * other two moves take every running follower along and avoid nodes on which a follower has failed,
 * so neither undoes this move.
 */
#include "proto/policy/failback.h"

#include "proto/policy/fitness.h"
#include "proto/policy/maintenance.h"
#include "proto/policy/penalty.h"
#include "proto/policy/placement.h"
#include "proto/policy/quarantine.h"
#include "proto/policy/rank.h"
#include "proto/policy/request.h"
#include "proto/policy/scheduler.h"
#include "proto/state/disarm.h"
#include "proto/state/peers.h"

enum {
	/* A return has not lasted if the node loses the role again within this time. */
	LASTING_S = 30 * 60,
	/* The wait before the next failback after a return that did not last. It doubles each time,
	 * up to LASTING_S. */
	FIRST_S = 30,
	RETURNS_MAX = 7,
	/* Within this many heartbeats, every node has reported a fault that hit all nodes at
	 * once. */
	SETTLING_HEARTBEATS = 2,
};

static void count_return(uint8_t *returns, struct instant left_at, struct instant now)
{
	struct instant lasting = instant_plus(left_at, span_ms(LASTING_S * 1000));
	if (left_at.ns == INSTANT_PAST.ns || !instant_before(now, lasting))
		*returns = 0;
	else if (*returns < RETURNS_MAX)
		(*returns)++;
}

/* Returns true if this node got the role through an operator, or by failback from a node with the
 * same penalty. Failback has a back-off of its own. */
static bool is_given_back(const struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const uint8_t from = member_index(m, m->roles[r].last_owner);
	/* A replica that was drained has not failed. */
	if (m->setup->roles[r].with_replica != 0 && from != NO_MEMBER && m->peers[from].paused)
		return true;
	return fitness_is_successor(step, r) &&
	       (m->roles[r].successor_placed ||
	        (from != NO_MEMBER && penalty_of(m, r, from) == penalty_of(m, r, m->setup->self)));
}

void failback_taken(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	count_return(&role->returns, role->returned_at, step->now);
	if (is_given_back(step, r))
		role->ranking.left_at = INSTANT_PAST;
	count_return(&role->ranking.returns, role->ranking.left_at, step->now);
	role->ranking.better = 0;
	if (fitness_is_successor(step, r) && role->successor_placed)
		role->influence.left_at = INSTANT_PAST;
	count_return(&role->influence.returns, role->influence.left_at, step->now);
	role->influence.since = INSTANT_NEVER;
}

static struct span wait_of(struct span wait, uint8_t returns)
{
	int64_t seconds = returns == 0 ? 0 : (int64_t)FIRST_S << (returns - 1);
	struct span least = span_ms((seconds < LASTING_S ? seconds : LASTING_S) * 1000);
	return wait.ns > least.ns ? wait : least;
}

/* Returns how long a preferred node must be ready before the role fails back. That node may look as
 * good as the owner only because it has yet to notice a probe failure that the owner has seen. */
static struct span failback_wait(const struct member *m, uint8_t r)
{
	struct span wait = m->setup->roles[r].failback;
	const struct span skew = span_plus(penalty_waits_of(m, r).longest, m->timing.lease);
	if (penalty_of(m, r, m->setup->self) > 0 && skew.ns > wait.ns)
		wait = skew;
	return wait_of(wait, m->roles[r].returns);
}

static bool may_hand_over(const struct step *step, uint8_t r, enum release_reason reason)
{
	const struct member *m = step->m;
	return m->roles[r].phase == PHASE_UP && !m->paused && !disarm_is_on(m, step->now) &&
	       !maintenance_blocks(m, r, m->setup->self, reason);
}

/* Returns true if `minute` is within failback_between. The window may include midnight, as from
 * 22:00 to 04:00. */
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

/* The followers that are to run and may make the role move. */
static uint64_t influential_followers(const struct member *m, uint8_t r)
{
	uint64_t roles = set_has(m->leaders, r) ? scheduler_influencers(m->setup, r) : 0;
	for (uint8_t o = 0; roles != 0 && o < m->setup->role_count; o++)
		if (o == r || m->roles[o].record.wanted != WANTED_STARTED)
			roles &= ~role_bit(o);
	return roles;
}

/* Returns true if a follower with influence has failed on `node`. With `is_often`, the follower
 * must have failed so often that it counts as broken. */
static bool has_follower_failed(const struct member *m, uint8_t r, uint8_t node, bool is_often)
{
	for (uint64_t left = influential_followers(m, r); left != 0; left &= left - 1) {
		const uint8_t follower = (uint8_t)__builtin_ctzll(left);
		if (is_often ? placement_is_broken(m, follower, node)
		             : m->peers[node].roles[follower].report.failures > 0)
			return true;
	}
	return false;
}

/* Returns the other roles that role `r`, or one of its followers on this node, avoids. */
static uint64_t avoided_roles(const struct member *m, uint8_t r)
{
	const uint64_t family =
	    set_has(m->leaders, r) ? scheduler_family(m->setup, r) : role_bit(r);
	uint64_t roles = 0;
	for (uint64_t left = family; left != 0; left &= left - 1) {
		const uint8_t member = (uint8_t)__builtin_ctzll(left);
		if (placement_is_claimed(m, member, m->setup->self))
			roles |= m->setup->roles[member].avoid;
	}
	return roles & ~family;
}

/* Returns the members of `roles` whose family chooses its node before role `r` does. */
static uint64_t placed_earlier(const struct member *m, uint64_t roles, uint8_t r)
{
	for (uint64_t left = roles; left != 0; left &= left - 1) {
		const uint8_t other = (uint8_t)__builtin_ctzll(left);
		if (!set_has(placement_earlier(m, r), scheduler_head(m->setup, other)))
			roles &= ~role_bit(other);
	}
	return roles;
}

/*
 * Returns the nodes that the role prefers to this node: those that the role lists earlier, and
 * those without a role that it avoids. Of two roles that avoid each other, only the later role
 * moves away. So every role moves only because of earlier roles: the first comes to rest, then the
 * second, and so on. If both roles moved, they would meet on the next node, forever.
 */
static uint16_t preferred_nodes(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	const uint64_t avoided = placed_earlier(m, avoided_roles(m, r), r);
	const bool is_crowded = has_any(m, avoided, m->setup->self);
	const uint16_t own = penalty_of(m, r, m->setup->self);
	bool is_earlier = true;
	uint16_t nodes = 0;
	for (uint8_t i = 0; i < role->node_count && (is_earlier || is_crowded); i++) {
		const uint8_t node = role->nodes[i];
		is_earlier &= node != m->setup->self;
		const bool is_better =
		    has_any(m, avoided, node) ? is_crowded && is_earlier : is_crowded || is_earlier;
		if (is_better && own != PENALTY_UNKNOWN && penalty_of(m, r, node) <= own &&
		    quarantine_left(m, node, now).ns == 0 &&
		    !has_follower_failed(m, r, node, false) &&
		    (m->roles[r].failures > 0 || m->peers[node].roles[r].report.failures == 0))
			nodes |= member_bit(node);
	}
	return nodes == 0 ? 0 : nodes & rank_targets(m, r, now);
}

/* Returns true if a role of the family is being released. A leader stops only after its followers,
 * and the other followers would be down while the leader waits for that one. */
static bool has_stopping_follower(const struct member *m, uint8_t r)
{
	for (uint64_t left = scheduler_family(m->setup, r); left != 0; left &= left - 1)
		if (m->roles[__builtin_ctzll(left)].claim.state == CLAIM_RELEASING)
			return true;
	return false;
}

/* Returns the best of `nodes` for a failback that stops no other role and costs no follower its
 * retries, or NO_MEMBER. */
static uint8_t harmless_target(const struct member *m, uint8_t r, uint16_t nodes,
                               struct instant now)
{
	struct schedule s;
	if (has_stopping_follower(m, r))
		return NO_MEMBER;
	rank_observe(m, scheduler_scope(m->setup, r), now, &s);
	s.forbidden = COST_DISPLACES;
	nodes &= (uint16_t)~scheduler_stranding_nodes(&s, r);
	return scheduler_move(&s, r, nodes) ? s.nodes[r] : NO_MEMBER;
}

/* Whether each of `roles` that is on `node` would fail back to a better node once `r` is there. */
static bool would_make_way(const struct member *m, uint64_t roles, uint8_t r, uint8_t node,
                           struct instant now)
{
	struct schedule s;
	rank_observe(m, scheduler_scope(m->setup, r), now, &s);
	s.forbidden = COST_DISPLACES;
	if (!scheduler_move(&s, r, member_bit(node)))
		return false;
	s.forbidden |= COST_AVOIDED | COST_FAILED | COST_QUARANTINE;
	for (; roles != 0; roles &= roles - 1) {
		const uint8_t other = (uint8_t)__builtin_ctzll(roles);
		const uint8_t head = scheduler_head(m->setup, other);
		if (s.nodes[other] == node &&
		    !(m->setup->roles[head].fails_back && scheduler_move(&s, head, UINT16_MAX) &&
		      s.costs[head][s.nodes[head]] < s.costs[head][node]))
			return false;
	}
	return true;
}

/* Removes from `nodes` the nodes with an avoided role that would stay there. `avoid` counts more
 * than the order of the key `nodes`. So a role that is by itself returns to the node of an avoided
 * role only if that role then leaves, as when the two change places. */
static uint16_t uncrowded_nodes(const struct member *m, uint8_t r, uint16_t nodes,
                                struct instant now)
{
	const uint64_t avoided = avoided_roles(m, r);
	if (has_any(m, avoided, m->setup->self))
		return nodes;
	for (uint8_t node = 0; node < m->setup->member_count; node++)
		if (set_has(nodes, node) && has_any(m, avoided, node) &&
		    !would_make_way(m, avoided, r, node, now))
			nodes &= (uint16_t)~member_bit(node);
	return nodes;
}

uint8_t failback_target(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	const struct setup_role *setup = &m->setup->roles[r];
	uint16_t nodes = 0;
	if (setup->fails_back && !role->claim.policy.placed &&
	    may_hand_over(step, r, RELEASE_FAILBACK))
		nodes = preferred_nodes(m, r, step->now);
	if (nodes == 0)
		role->better_since = INSTANT_NEVER;
	else if (role->better_since.ns == INSTANT_NEVER.ns)
		role->better_since = step->now;
	if (nodes == 0 ||
	    !step_reached(step, instant_plus(role->better_since, failback_wait(m, r))) ||
	    !is_time_for_it(setup, m->minute))
		return NO_MEMBER;
	nodes = uncrowded_nodes(m, r, nodes, step->now);
	const uint8_t target = harmless_target(m, r, nodes, step->now);
	if (target ==
	    NO_MEMBER) /* restart the wait, so that the scheduler does not run in each step */
		role->better_since = instant_plus(step->now, m->timing.lease);
	else
		role->returned_at = step->now;
	return target;
}

/* The nodes to which the role could move now, and that have a lower penalty than this one. */
static uint16_t better_nodes(const struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const struct setup_role *role = &m->setup->roles[r];
	const uint16_t own = penalty_of(m, r, m->setup->self);
	uint16_t nodes = 0;
	if (own == 0 || own == PENALTY_UNKNOWN || role->with != 0 ||
	    !may_hand_over(step, r, RELEASE_PENALTY))
		return 0;
	for (uint8_t i = 0; i < role->node_count; i++) {
		const uint8_t node = role->nodes[i];
		if (penalty_of(m, r, node) < own && quarantine_left(m, node, step->now).ns == 0 &&
		    !placement_is_broken(m, r, node) && !has_follower_failed(m, r, node, true))
			nodes |= member_bit(node);
	}
	return nodes == 0 ? 0 : nodes & rank_targets(m, r, step->now);
}

uint8_t failback_better_node(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct ranking *ranking = &m->roles[r].ranking;
	const uint16_t nodes = penalty_is_ignored(m, r) ? 0 : better_nodes(step, r);
	ranking->better &= nodes;
	if (ranking->better == 0) {
		ranking->better = nodes;
		ranking->better_since = step->now;
	}
	if (nodes == 0 || !step_reached(step, instant_plus(ranking->better_since,
	                                                   wait_of(penalty_waits_of(m, r).shortest,
	                                                           ranking->returns))))
		return NO_MEMBER;
	bool is_confirmed = false;
	for (uint8_t node = 0; node < m->setup->member_count; node++)
		is_confirmed |= set_has(nodes, node) && penalty_is_confirmed(m, r, node, step->now);
	if (!is_confirmed)
		return NO_MEMBER;
	const uint8_t target = harmless_target(m, r, nodes, step->now);
	if (target == NO_MEMBER)
		ranking->better_since = step->now;
	else
		ranking->left_at = step->now;
	return target;
}

/* Returns true if a follower with influence is down here, and no follower is being acquired or
 * released. */
static bool misses_follower(const struct member *m, uint8_t r)
{
	bool misses = false;
	for (uint64_t left = influential_followers(m, r); left != 0; left &= left - 1) {
		const enum claim_state claim = m->roles[__builtin_ctzll(left)].claim.state;
		if (claim != CLAIM_NONE && claim != CLAIM_HOLDING)
			return false;
		misses |= claim == CLAIM_NONE;
	}
	return misses && !has_stopping_follower(m, r);
}

/* Returns the node to which the family should move so that *follower can run, or NO_MEMBER. A
 * follower that is being stopped would gain nothing, and is ignored. */
static uint8_t reuniting_target(const struct member *m, uint8_t r, struct instant now,
                                uint8_t *follower)
{
	const uint16_t targets = rank_targets(m, r, now);
	struct schedule s;
	if (targets == 0)
		return NO_MEMBER;
	rank_observe(m, scheduler_scope(m->setup, r), now, &s);
	for (uint64_t left = influential_followers(m, r); left != 0; left &= left - 1) {
		const uint8_t o = (uint8_t)__builtin_ctzll(left);
		if (s.nodes[o] == NO_MEMBER && request_is_pending(m, o, REQUEST_STOP, now))
			s.wanted &= ~role_bit(o);
	}
	scheduler_run(&s);
	if (s.nodes[r] != m->setup->self)
		return NO_MEMBER;
	*follower = scheduler_reunite(&s, r, targets);
	return *follower == ROLES_MAX ? NO_MEMBER : s.nodes[r];
}

struct instant failback_family_stays_until(const struct member *m, uint8_t r)
{
	const struct role *role = &m->roles[r];
	return instant_plus(role->claim.since, wait_of((struct span){0}, role->influence.returns));
}

uint8_t failback_follower_node(struct step *step, uint8_t r, uint8_t *follower)
{
	const struct member *m = step->m;
	struct influence *influence = &step->m->roles[r].influence;
	uint8_t target = NO_MEMBER;
	if (m->setup->roles[r].with == 0 && misses_follower(m, r) &&
	    may_hand_over(step, r, RELEASE_CONSTRAINT))
		target = reuniting_target(m, r, step->now, follower);
	if (target == NO_MEMBER) {
		influence->since = INSTANT_NEVER;
		return NO_MEMBER;
	}
	influence->since = instant_earlier(influence->since, step->now);
	const struct instant due = instant_later(
	    instant_plus(influence->since, span_times(m->timing.heartbeat, SETTLING_HEARTBEATS)),
	    failback_family_stays_until(m, r));
	if (!step_reached(step, due))
		return NO_MEMBER;
	influence->left_at = step->now;
	return target;
}
