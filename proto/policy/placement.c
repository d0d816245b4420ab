/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How a node enforces the constraints between roles. The scheduler (scheduler.c) says which node
 * should have a role, but nodes may disagree on that. Each node knows its own claims, and does not
 * seek a role that those claims forbid. So a hard constraint needs no agreement:
 *
 *   - A node does not seek a role while it claims another role that never runs with the first. A
 *     claim lasts from the first request for votes until the resources are down.
 *   - Two such claims can still meet: the file was changed while both roles were up, one role was
 *     acquired only to record an operator's decision, or the new role has a higher priority. Then
 *     one role outranks the other, in an order without ties, so exactly one of them leaves.
 *     Nothing is stopped for a role before this node owns that role and would start it.
 *   - No resource of a role starts before the resources of the conflicting role are down.
 *
 * Roles that together exceed the capacity of a node are handled as roles that never share a node.
 *
 * A follower (`with`) is sought by the owner of its leader, in the same step in which that node
 * became the owner, and starts after the leader. When the leader leaves, for whatever reason, the
 * follower cannot stay, and its resources are down before the leader's are asked to stop.
 *
 * A node reports a constraint in its heartbeats like any other reason why it cannot own a role, and
 * another node takes the role.
 */
#include "proto/policy/placement.h"

#include "proto/policy/maintenance.h"
#include "proto/policy/read_only.h"
#include "proto/policy/request.h"
#include "proto/policy/scheduler.h"

/* After this many failures on a node, a role is broken there. So a role gets one retry at the
 * expense of other roles. */
enum { BROKEN_FAILURES = 2 };

void placement_begin(struct member *m)
{
	scheduler_order(m->setup, m->order);
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		m->leaders |= m->setup->roles[r].with;
}

uint64_t placement_earlier(const struct member *m, uint8_t r)
{
	uint64_t earlier = 0;
	for (uint8_t i = 0; m->order[i] != r; i++)
		earlier |= role_bit(m->order[i]);
	return earlier;
}

static inline enum claim_state claim_at(const struct member *m, uint8_t r, uint8_t member)
{
	const struct peer_role_report *heard = &m->peers[member].roles[r];
	if (member == m->setup->self)
		return m->roles[r].claim.state;
	return heard->known && heard->report.is_candidate ? heard->report.claim : CLAIM_NONE;
}

bool placement_is_claimed(const struct member *m, uint8_t r, uint8_t member)
{
	return claim_at(m, r, member) != CLAIM_NONE;
}

static bool is_up_at(const struct member *m, uint8_t r, uint8_t member)
{
	if (claim_at(m, r, member) == CLAIM_NONE)
		return false;
	return PHASE_DOWN != (member == m->setup->self ? m->roles[r].phase
	                                               : m->peers[member].roles[r].report.phase);
}

void placement_add_stickiness(const struct member *m, uint8_t r, uint8_t member,
                              struct stickiness *to)
{
	if (maintenance_blocks(m, r, member, RELEASE_CONSTRAINT))
		to->pinned |= role_bit(r);
	if (is_up_at(m, r, member))
		to->up |= role_bit(r);
	else if (placement_starts_after(m, r).kind == CONSTRAINT_NONE)
		to->claimed |= role_bit(r);
}

static bool has_waited(const struct member *m, uint8_t r)
{
	return instant_reached(
	    m->now, instant_plus(m->roles[r].claim.since, m->setup->roles[r].after_timeout));
}

/* Returns true if the owner `member` is going to start the role, and does not own it only to record
 * a command or to release it. */
static bool is_to_run(const struct member *m, uint8_t r, uint8_t member)
{
	if (member != m->setup->self)
		return true;
	const struct role *role = &m->roles[r];
	return role->phase != PHASE_DOWN ||
	       (role->record.wanted == WANTED_STARTED && !role->operation.active &&
	        !request_is_pending(m, r, REQUEST_STOP, m->now) &&
	        (placement_starts_after(m, r).kind == CONSTRAINT_NONE || has_waited(m, r)));
}

/* Returns the first of `roles` for which the predicate `is_so` holds, or ROLES_MAX. */
static uint8_t first_of(const struct member *m, uint64_t roles, uint8_t r, uint8_t member,
                        bool (*is_so)(const struct member *m, uint8_t r, uint8_t other,
                                      uint8_t member))
{
	for (uint8_t o = 0; roles != 0 && o < m->setup->role_count; o++)
		if ((roles & role_bit(o)) != 0 && is_so(m, r, o, member))
			return o;
	return ROLES_MAX;
}

static bool is_owned_elsewhere(const struct member *m, uint8_t r, uint8_t other, uint8_t member)
{
	(void)r;
	return claim_at(m, other, member) != CLAIM_HOLDING;
}

/* Returns true if role `other` competes with role `r` for the node `member`. An owned role gives
 * way only to another owned role; a role without a claim gives way to any claim. */
static bool competes(const struct member *m, uint8_t r, uint8_t other, uint8_t member)
{
	const enum claim_state claim = claim_at(m, other, member);
	if (claim == CLAIM_NONE)
		return false;
	return other == r || claim_at(m, r, member) != CLAIM_HOLDING ||
	       (claim == CLAIM_HOLDING && (is_to_run(m, other, member) ||
	                                   (scheduler_family(m->setup, other) & role_bit(r)) != 0));
}

bool placement_is_broken(const struct member *m, uint8_t r, uint8_t member)
{
	const uint8_t failures = member == m->setup->self
	                             ? m->roles[r].failures
	                             : m->peers[member].roles[r].report.failures;
	return failures >= BROKEN_FAILURES;
}

/* What keeps `r` from a node on which all of `others` stay, whatever their priority. */
static struct constraint conflict_with_all(const struct member *m, uint8_t r, uint8_t member,
                                           uint64_t others, struct stickiness stickiness)
{
	stickiness.pinned = others & ~scheduler_family(m->setup, r);
	return scheduler_conflict(m->setup, m->order, &stickiness, member, others, r);
}

static struct constraint conflict_of_claims(const struct member *m, uint8_t r, uint8_t member)
{
	const struct setup *setup = m->setup;
	const struct setup_role *role = &setup->roles[r];
	const uint8_t leader = first_of(m, role->with, r, member, is_owned_elsewhere);
	if (leader != ROLES_MAX)
		return (struct constraint){CONSTRAINT_WITH, leader};
	if (setup->members[member].capacity == 0 &&
	    first_of(m, role->never_with, r, member, competes) == ROLES_MAX)
		return (struct constraint){CONSTRAINT_NONE, 0};
	struct stickiness stickiness = {0};
	uint64_t rivals = 0;
	for (uint8_t o = 0; o < setup->role_count; o++)
		if (claim_at(m, o, member) != CLAIM_NONE && competes(m, r, o, member))
			rivals |= role_bit(o);
	if (scheduler_all_fit(setup, member, rivals | role_bit(r)))
		return (struct constraint){CONSTRAINT_NONE, 0};
	for (uint64_t left = rivals; left != 0; left &= left - 1)
		placement_add_stickiness(m, (uint8_t)__builtin_ctzll(left), member, &stickiness);
	if ((rivals & role_bit(r)) == 0 && placement_is_broken(m, r, member))
		return conflict_with_all(m, r, member, rivals, stickiness);
	return scheduler_conflict(setup, m->order, &stickiness, member, rivals, r);
}

/* Only a node itself judges its copy. So a constraint that a peer reports, and that its claims do
 * not explain, must be the state of its copy. */
struct constraint placement_forbids(const struct member *m, uint8_t r, uint8_t member)
{
	const struct constraint conflict = conflict_of_claims(m, r, member);
	if (conflict.kind != CONSTRAINT_NONE || m->setup->roles[r].with_replica == 0)
		return conflict;
	const bool is_barred = member == m->setup->self
	                           ? read_only_is_barred(m, r)
	                           : m->peers[member].roles[r].report.effect == BARS_BY_PLACEMENT;
	return is_barred ? (struct constraint){CONSTRAINT_REPLICA, read_only_source(m->setup, r)}
	                 : conflict;
}

static bool is_not_ready(const struct member *m, uint8_t r, uint8_t other, uint8_t member)
{
	(void)r, (void)member;
	return m->roles[other].phase != PHASE_UP;
}

static bool is_still_up(const struct member *m, uint8_t r, uint8_t other, uint8_t member)
{
	(void)r;
	return is_up_at(m, other, member);
}

static bool is_up_nowhere(const struct member *m, uint8_t r, uint8_t other, uint8_t member)
{
	(void)r, (void)member;
	if (m->roles[other].phase == PHASE_UP)
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer_role_report *heard = &m->peers[p].roles[other];
		if (p != m->setup->self && claim_at(m, other, p) == CLAIM_HOLDING &&
		    heard->report.phase == PHASE_UP && instant_before(m->now, heard->fresh_until))
			return false;
	}
	return true;
}

struct constraint placement_starts_after(const struct member *m, uint8_t r)
{
	uint8_t other = first_of(m, m->setup->roles[r].after, r, m->setup->self, is_up_nowhere);
	return other == ROLES_MAX ? (struct constraint){CONSTRAINT_NONE, 0}
	                          : (struct constraint){CONSTRAINT_AFTER, other};
}

/* Returns the `after` constraint that the role's start still waits for. The role does not wait
 * forever for a role that stays down, and losing that role later is no reason to stop. */
static struct constraint waits_for_others(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	struct span patience = m->setup->roles[r].after_timeout;
	struct claim *claim = &step->m->roles[r].claim;
	struct constraint after = placement_starts_after(m, r);
	if (after.kind == CONSTRAINT_NONE)
		return after;
	bool is_over = step_reached(step, instant_plus(claim->since, patience));
	if (claim->policy.waits_noted <= is_over)
		step_log(step, (struct decision){.kind = is_over ? DECISION_WAITED : DECISION_WAITS,
		                                 .role = m->roles[r].id,
		                                 .peer = NO_MEMBER,
		                                 .span = patience,
		                                 .constraint = after});
	claim->policy.waits_noted = (uint8_t)(is_over + 1);
	return is_over ? (struct constraint){CONSTRAINT_NONE, 0} : after;
}

/* Returns a constraint if this node lacks the capacity to start role `r`. Counts every role that is
 * not down yet, including roles that are stopping. */
static struct constraint lacks_capacity(const struct member *m, uint8_t r)
{
	const struct setup *setup = m->setup;
	const unsigned capacity = setup->members[setup->self].capacity;
	unsigned load = setup_role_load(&setup->roles[r]);
	for (uint8_t i = 0; capacity != 0 && i < setup->role_count; i++) {
		const uint8_t other = m->order[i];
		if (other != r && is_up_at(m, other, setup->self))
			load += setup_role_load(&setup->roles[other]);
		if (load > capacity)
			return (struct constraint){CONSTRAINT_CAPACITY, other};
	}
	return (struct constraint){CONSTRAINT_NONE, 0};
}

struct constraint placement_waits_for(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const struct setup_role *role = &m->setup->roles[r];
	uint8_t self = m->setup->self, other = first_of(m, role->with, r, self, is_not_ready);
	if (other != ROLES_MAX)
		return (struct constraint){CONSTRAINT_WITH, other};
	struct constraint after = waits_for_others(step, r);
	if (after.kind != CONSTRAINT_NONE)
		return after;
	other = first_of(m, role->never_with, r, self, is_still_up);
	if (other != ROLES_MAX)
		return (struct constraint){CONSTRAINT_NEVER_WITH, other};
	return lacks_capacity(m, r);
}

bool placement_is_needed(const struct member *m, uint8_t r)
{
	for (uint8_t o = 0; (m->leaders & role_bit(r)) != 0 && o < m->setup->role_count; o++)
		if ((m->setup->roles[o].with & role_bit(r)) != 0 && m->roles[o].phase != PHASE_DOWN)
			return true;
	return false;
}
