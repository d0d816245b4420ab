/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Turns the heartbeats into the scheduler's input as this member knows it, and into the rank of
 * each node for a role. Every node computes this from the same heartbeats; when two nodes disagree,
 * both request votes and one of them gets the majority. A latecomer (rejoin.c) ranks as if it were
 * not ready.
 */
#include "proto/policy/rank.h"

#include <stddef.h>
#include <string.h>

#include "proto/policy/fitness.h"
#include "proto/policy/flapping.h"
#include "proto/policy/placement.h"
#include "proto/policy/quarantine.h"
#include "proto/policy/read_only.h"
#include "proto/policy/readiness.h"
#include "proto/policy/rejoin.h"
#include "proto/policy/request.h"
#include "proto/policy/scheduler.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/witness/passive.h"

static const struct setup_role *setup_role_at(const struct member *m, uint8_t r)
{
	return r < m->setup->role_count ? &m->setup->roles[r] : NULL;
}

/* Returns the member's position in the role's `nodes`, or node_count if the member is not
 * listed. */
static uint8_t place_of(const struct setup_role *role, uint8_t member)
{
	for (uint8_t i = 0; i < role->node_count; i++)
		if (role->nodes[i] == member)
			return i;
	return role->node_count;
}

bool rank_is_listed_before(const struct member *m, uint8_t r, uint8_t a, uint8_t b)
{
	const struct setup_role *role = &m->setup->roles[r];
	return place_of(role, a) < place_of(role, b);
}

static struct standing with_condition(struct standing standing, enum condition_code code)
{
	standing.condition = code;
	standing.effect = condition_row(code)->effect;
	return standing;
}

static struct standing reported_standing(const struct member *m, uint8_t r, uint8_t member,
                                         struct instant now)
{
	if (member == m->setup->self)
		return with_condition((struct standing){.reachable = true,
		                                        .known = true,
		                                        .failures = m->roles[r].failures,
		                                        .penalty = m->roles[r].penalty},
		                      fitness_of(m, r, now));
	const struct peer_role_report *heard = &m->peers[member].roles[r];
	struct standing standing = {.reachable = peer_is_fresh(m, member, now),
	                            .known = heard->known && heard->report.is_candidate};
	if (!standing.known)
		return with_condition(standing, CONDITION_UNLISTED);
	const struct setup_role *role = setup_role_at(m, r);
	/* A node needs its own vote to own a role, so a role handed to a node that may not vote
	 * would stay down. */
	const struct peer *peer = &m->peers[member];
	bool is_mute = peer->abstaining || heard->report.abstains || peer->relearning;
	standing = with_condition(standing, heard->report.effect == ALLOWS && is_mute
	                                        ? CONDITION_MUTE
	                                        : condition_of_effect(heard->report.effect));
	/* A node that counts with other voters gets no vote from this member's voters: a role
	 * handed to that node would stay down, and come back. */
	standing.has_other_voters = !peer_same_voters(m, member);
	standing.mismatch = (role != NULL && heard->report.definition != role->definition) ||
	                    standing.has_other_voters;
	standing.failures = heard->report.failures;
	standing.penalty = heard->report.penalty;
	return standing;
}

struct standing rank_standing(const struct member *m, uint8_t r, uint8_t member, struct instant now)
{
	struct standing standing = reported_standing(m, r, member, now);
	if (standing.effect != ALLOWS && standing.effect != BARS_BY_PLACEMENT &&
	    standing.effect != YIELDS)
		return standing;
	const enum condition_code bar = readiness_bar(m, r, member);
	return bar != CONDITION_NONE ? with_condition(standing, bar) : standing;
}

bool rank_is_ready(struct standing standing)
{
	return standing.reachable && standing.known && standing.effect == ALLOWS;
}

bool rank_can_take_over(struct standing standing)
{
	return rank_is_ready(standing) && !standing.has_other_voters;
}

/* --- the input of the scheduler */

/* Returns the claim of `member` to the role, or CLAIM_NONE if its report is not fresh. */
static enum claim_state fresh_claim(const struct member *m, uint8_t r, uint8_t member,
                                    struct instant now)
{
	const struct peer_role_report *heard = &m->peers[member].roles[r];
	if (member == m->setup->self)
		return m->roles[r].claim.state;
	return heard->report.claim != CLAIM_NONE && heard->report.is_candidate && heard->known &&
	               instant_before(now, heard->fresh_until)
	           ? heard->report.claim
	           : CLAIM_NONE;
}

/* Returns the successor to which an unclaimed role is being handed over, or NO_MEMBER. */
static uint8_t expected_on(const struct member *m, uint8_t r, struct instant now)
{
	const struct role *role = &m->roles[r];
	if (role->claim.state == CLAIM_RELEASING && role->claim.successor != 0)
		return member_index(m, role->claim.successor);
	if (role->successor != 0 && instant_before(now, role->successor_until) &&
	    role->handed_epoch >= role->noted_owner_epoch)
		return member_index(m, role->successor);
	return NO_MEMBER;
}

/* Records in the schedule which node has role `r`, and adds the nodes that are releasing the role
 * to *releasing. */
static void locate(const struct member *m, uint8_t r, struct instant now, struct schedule *s,
                   uint16_t *releasing)
{
	uint8_t node = NO_MEMBER;
	uint16_t leaving = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const enum claim_state claim = fresh_claim(m, r, p, now);
		if (claim == CLAIM_NONE)
			continue;
		if (p == m->setup->self ? m->roles[r].claim.may_run
		                        : m->peers[p].roles[r].report.may_run)
			s->stickiness.stuck |= role_bit(r);
		if (claim == CLAIM_RELEASING ||
		    (p == m->setup->self ? m->leaving : m->peers[p].leaving))
			leaving |= member_bit(p);
		else if (claim == CLAIM_HOLDING || node == NO_MEMBER)
			node = p;
	}
	*releasing |= leaving;
	if (node == NO_MEMBER && leaving == 0)
		node = passive_owner(m, r, now);
	s->nodes[r] = node != NO_MEMBER ? node : expected_on(m, r, now);
	if (node != NO_MEMBER)
		placement_add_stickiness(m, r, node, &s->stickiness);
}

/* The last owner, if it has fallen silent without handing the role over; else NO_MEMBER. */
static uint8_t lost_owner(const struct member *m, uint8_t r, struct instant now)
{
	const uint8_t owner = member_index(m, m->roles[r].last_owner);
	return owner != NO_MEMBER && !peer_is_fresh(m, owner, now) &&
	               m->peers[owner].roles[r].report.claim != CLAIM_NONE
	           ? owner
	           : NO_MEMBER;
}

/* Whether nothing but a wait keeps the node from the role. */
static bool is_retrying(struct standing standing)
{
	return standing.effect == ALLOWS || standing.effect == BARS_UNTIL_RETRY ||
	       standing.effect == BARS_BRIEFLY;
}

/* Collects what the nodes report about the role. A node that reports a constraint is left to the
 * scheduler, unless the scheduler cannot see the reason: a role that is still stopping there,
 * another configuration, or the state of a copy. */
static struct candidates candidates_of(const struct member *m, uint8_t r, uint16_t opaque,
                                       struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	const uint8_t lost = lost_owner(m, r, now);
	struct candidates candidates = {0};
	for (uint8_t i = 0; i < role->node_count; i++) {
		const uint8_t node = role->nodes[i];
		const uint16_t bit = member_bit(node);
		struct standing standing = rank_standing(m, r, node, now);
		if (standing.effect == BARS_BY_PLACEMENT && role->with_replica == 0 &&
		    (role->with != 0 || (opaque & bit) == 0))
			standing.effect = ALLOWS;
		if (rank_can_take_over(standing) && !rejoin_is_deferred(m, r, node, now))
			candidates.fit |= bit;
		if ((candidates.fit & bit) != 0 && readiness_is_electable(m, r, node, lost, now))
			candidates.ready |= bit;
		if ((candidates.ready & bit) == 0 && is_retrying(standing))
			candidates.retrying |= bit;
		candidates.penalties[node] =
		    penalty_add(standing.penalty, read_only_penalty(m, r, node));
		if (standing.mismatch)
			candidates.mismatch |= bit;
		if (standing.failures > 0)
			candidates.failed |= bit;
		if (standing.failures > 0 && placement_is_broken(m, r, node))
			candidates.broken |= bit;
	}
	return candidates;
}

static bool is_wanted(const struct member *m, uint8_t r, struct instant now)
{
	return !m->setup->roles[r].forgotten && (m->roles[r].record.wanted == WANTED_STARTED ||
	                                         request_is_pending(m, r, REQUEST_START, now));
}

void rank_observe(const struct member *m, uint64_t scope, struct instant now, struct schedule *s)
{
	const struct setup *setup = m->setup;
	uint16_t opaque = 0;
	s->setup = setup;
	s->order = m->order;
	s->scope = scope;
	s->wanted = s->limited = s->forbidden = s->quarantined = s->paused = 0;
	s->stickiness = (struct stickiness){0};
	memset(s->nodes, NO_MEMBER, sizeof s->nodes);
	for (uint8_t p = 0; p < setup->member_count; p++) {
		if (quarantine_left(m, p, now).ns > 0)
			s->quarantined |= member_bit(p);
		if (p == setup->self ? m->paused : m->peers[p].paused)
			s->paused |= member_bit(p);
		if (m->peers[p].config_differs)
			opaque |= member_bit(p);
	}
	for (uint8_t r = 0; r < setup->role_count; r++)
		if ((scope & role_bit(r)) != 0)
			locate(m, r, now, s, &opaque);
	for (uint8_t r = 0; r < setup->role_count; r++) {
		if ((scope & role_bit(r)) == 0)
			continue;
		s->candidates[r] = candidates_of(m, r, opaque, now);
		s->wanted |= is_wanted(m, r, now) ? role_bit(r) : 0;
		s->limited |= flapping_wait(m, r, now).ns > 0 ? role_bit(r) : 0;
	}
}

/* --- nodes that are still starting */

static bool is_cold_start(const struct member *m, uint8_t r, struct instant now)
{
	return m->roles[r].noted_owner_epoch == 0 && !request_wants_owner(m, r, now);
}

/* For how long after its own start this member expects `node` to become ready for the role. */
static struct span patience_with(const struct member *m, uint8_t r, uint8_t node,
                                 struct instant now)
{
	const struct standing standing = rank_standing(m, r, node, now);
	const struct span abstention = span_times(timing_promise(m->timing), 2);
	if (!standing.reachable || !standing.known)
		return m->setup->boot_wait; /* the node may still be booting */
	if (standing.failures > 0 || standing.effect != BARS_BRIEFLY)
		return (struct span){0};
	return abstention.ns > m->setup->boot_wait.ns ? abstention : m->setup->boot_wait;
}

uint16_t rank_starting_nodes(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const struct setup_role *role = &m->setup->roles[r];
	uint16_t nodes = 0;
	if (!is_cold_start(m, r, step->now))
		return 0;
	for (uint8_t i = 0; i < role->node_count; i++) {
		const uint8_t node = role->nodes[i];
		const struct span patience = patience_with(m, r, node, step->now);
		if (node != m->setup->self &&
		    !step_reached(step, instant_plus(m->started_at, patience)))
			nodes |= member_bit(node);
	}
	return nodes;
}

/* Returns the starting nodes that count as ready for role `r`, so that no other role gives up its
 * own best node to `r` meanwhile. A silent node may never come, so it counts only if it is listed
 * before all `ready` nodes. A follower goes with its leader, whichever node the follower lists
 * first. */
static uint16_t expected_nodes(struct step *step, uint8_t r, uint16_t ready)
{
	const struct setup_role *role = &step->m->setup->roles[r];
	const uint16_t starting = rank_starting_nodes(step, r);
	uint16_t expected = 0;
	bool is_preferred = true;
	for (uint8_t i = 0; starting != 0 && i < role->node_count; i++) {
		const uint8_t node = role->nodes[i];
		is_preferred &= role->with != 0 || !set_has(ready, node);
		if (is_preferred || peer_is_fresh(step->m, node, step->now))
			expected |= starting & member_bit(node);
	}
	return expected;
}

/* --- its results */

/* Runs the scheduler as if role `r` had no node, and the nodes in `without` were not ready for
 * it. */
static void schedule_again(const struct member *m, uint8_t r, uint16_t without, struct instant now,
                           struct schedule *s)
{
	rank_observe(m, scheduler_scope(m->setup, r), now, s);
	scheduler_evict(s, r);
	s->candidates[r].ready &= (uint16_t)~without;
	scheduler_run(s);
}

static unsigned cost_of(const struct member *m, const struct schedule *s, uint8_t r, uint8_t member)
{
	return member_is_listed(m, r, member) ? s->costs[r][member] : UINT32_MAX;
}

static uint8_t count_better(const struct member *m, const struct schedule *s, uint8_t r,
                            uint8_t member, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	const unsigned own = cost_of(m, s, r, member);
	uint8_t better = 0;
	for (uint8_t i = 0; i < role->node_count; i++) {
		const uint8_t other = role->nodes[i];
		if (s->costs[r][other] < own &&
		    (other == m->setup->self || peer_is_fresh(m, other, now)))
			better++;
	}
	return better;
}

bool rank_is_better(const struct member *m, uint8_t r, uint8_t a, uint8_t b, struct instant now)
{
	struct schedule s;
	if (setup_role_at(m, r) == NULL)
		return a < b; /* the role is known only from peers: any fixed order will do */
	schedule_again(m, r, 0, now, &s);
	return cost_of(m, &s, r, a) < cost_of(m, &s, r, b);
}

uint8_t rank_best_of(const struct member *m, uint8_t r, uint16_t nodes, struct instant now)
{
	uint8_t best = NO_MEMBER;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (set_has(nodes, p) && (best == NO_MEMBER || rank_is_better(m, r, p, best, now)))
			best = p;
	return best;
}

/* Returns true if the scheduler has given this node to another role, or has given role `r` to a
 * node that another role has to leave first. */
static bool must_wait(const struct member *m, const struct schedule *s, uint8_t r)
{
	const uint8_t node = s->nodes[r], self = m->setup->self;
	if (node == self || m->setup->roles[r].with != 0)
		return false;
	return (cost_of(m, s, r, self) & (COST_NOT_READY | COST_EXCLUDED)) == COST_EXCLUDED ||
	       (node != NO_MEMBER && m->peers[node].roles[r].report.effect == BARS_BY_PLACEMENT);
}

/* Runs the scheduler as if the nodes that are still starting had come. Returns the roles that have
 * to wait for the outcome: the roles that go to a starting node, and the roles that would have to
 * leave this node to another role if the starting node did not come. */
static uint64_t schedule_with_starting_nodes(struct step *step, struct schedule *s)
{
	const struct member *m = step->m;
	uint16_t expected[ROLES_MAX] = {0};
	uint64_t awaiting = 0;
	bool expects_any = false;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		if (set_has(s->scope, r) && s->nodes[r] == NO_MEMBER)
			expected[r] = expected_nodes(step, r, s->candidates[r].ready);
		expects_any |= expected[r] != 0;
	}
	if (!expects_any) {
		scheduler_run(s);
		return 0;
	}
	struct schedule without = *s;
	scheduler_run(&without);
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		if (!set_has(s->scope, r) || s->nodes[r] != NO_MEMBER)
			continue;
		s->candidates[r].fit |= expected[r];
		s->candidates[r].ready |= expected[r];
		if (must_wait(m, &without, r))
			awaiting |= role_bit(r);
	}
	scheduler_run(s);
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		awaiting |= set_has(expected[r], s->nodes[r]) ? role_bit(r) : 0;
	return awaiting;
}

/* One run of the scheduler serves all roles that need a node in this step. */
static void rank_all(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	struct schedule s;
	uint64_t unplaced = 0;
	if ((step->ranked & role_bit(r)) != 0)
		return;
	rank_observe(m, scheduler_scope(m->setup, r), step->now, &s);
	scheduler_evict(&s, r);
	for (uint8_t o = 0; o < m->setup->role_count; o++)
		if ((s.scope & role_bit(o)) != 0 && s.nodes[o] == NO_MEMBER &&
		    m->setup->roles[o].with == 0)
			unplaced |= role_bit(o);
	unplaced |= role_bit(r);
	step->awaiting |= schedule_with_starting_nodes(step, &s) & unplaced & ~step->ranked;
	for (uint8_t o = 0; o < m->setup->role_count; o++) {
		if ((unplaced & ~step->ranked & role_bit(o)) == 0)
			continue;
		step->ranks[o] = count_better(m, &s, o, m->setup->self, step->now);
		step->waiting |= must_wait(m, &s, o) ? role_bit(o) : 0;
	}
	step->ranked |= unplaced;
}

uint8_t rank_own(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const uint8_t leader = scheduler_leader(m->setup, r);
	if (leader != ROLES_MAX && m->roles[leader].claim.state == CLAIM_HOLDING)
		return 0;
	rank_all(step, r);
	return step->ranks[r];
}

bool rank_must_wait(struct step *step, uint8_t r)
{
	if (step->m->setup->roles[r].with != 0)
		return false;
	rank_all(step, r);
	return (step->waiting & role_bit(r)) != 0;
}

bool rank_awaits_node(struct step *step, uint8_t r)
{
	if (!is_cold_start(step->m, r, step->now))
		return false;
	rank_all(step, r);
	return set_has(step->awaiting, r);
}

bool rank_is_home(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	const uint8_t self = m->setup->self;
	if (role->nodes[0] != self || fitness_effect(m, r, now) != ALLOWS ||
	    m->roles[r].failures > 0)
		return false;
	for (uint8_t o = 0; role->avoid != 0 && o < m->setup->role_count; o++)
		if ((role->avoid & role_bit(o)) != 0 && m->roles[o].claim.state != CLAIM_NONE)
			return false;
	return true;
}

uint8_t rank_next(const struct member *m, uint8_t r, uint8_t owner, struct instant now)
{
	struct schedule s;
	r = scheduler_head(m->setup, r);
	schedule_again(m, r, member_bit(owner), now, &s);
	return s.nodes[r];
}

uint16_t rank_targets(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	uint16_t targets = 0;
	for (uint8_t i = 0; i < role->node_count; i++) {
		const struct standing standing = rank_standing(m, r, role->nodes[i], now);
		if (role->nodes[i] != m->setup->self && rank_is_ready(standing) &&
		    !standing.mismatch && !m->peers[role->nodes[i]].readiness.disk_fails)
			targets |= member_bit(role->nodes[i]);
	}
	return targets;
}

uint8_t rank_best_other(const struct member *m, uint8_t r, struct instant now)
{
	struct schedule s;
	if (setup_role_at(m, r) == NULL)
		return NO_MEMBER;
	schedule_again(m, r, member_bit(m->setup->self), now, &s);
	return (rank_targets(m, r, now) & member_bit(s.nodes[r])) != 0 ? s.nodes[r] : NO_MEMBER;
}

uint8_t rank_move(const struct member *m, uint8_t r, uint16_t targets, struct instant now,
                  struct constraint *constraint)
{
	struct schedule s;
	rank_observe(m, scheduler_scope(m->setup, r), now, &s);
	const bool moves = scheduler_move(&s, r, targets);
	*constraint = moves ? (struct constraint){CONSTRAINT_NONE, 0} : s.constraints[r];
	return moves ? s.nodes[r] : NO_MEMBER;
}
