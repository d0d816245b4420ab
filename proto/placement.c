/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which roles may be on a node beside each other. No leader decides this: each node knows its own
 * claims, and does not seek what they forbid. So a hard constraint needs no word from anybody else:
 *
 *   - A role is not sought while this node has a claim to one that it never runs with, from the
 *     first request for votes until the resources are down.
 *   - Two such claims can meet all the same: the file was changed while both were up, one was won
 *     only to write down what an operator decided, or it has a higher priority than what is there.
 *     Then one of them outranks the other, in an order without ties, so exactly one of them goes.
 *     Nothing is stopped for a role before this node owns that and would start it.
 *   - No resource starts before those of the other role are down.
 *
 * What does not fit into the capacity of a node is handled as roles that never share one.
 *
 * A role that is only with another one is sought by the owner of that, in the same step in which it
 * became the owner, and starts after it. When the other goes, for whatever reason, this one cannot
 * be here any more, and its resources are down before those of the other are asked to stop.
 *
 * What a node cannot have it says with its heartbeats, as any other reason for which it cannot own
 * a role, and somebody else takes it.
 */
#include "proto/placement.h"

#include "proto/maintenance.h"
#include "proto/rank.h"
#include "proto/request.h"
#include "proto/retire.h"

static uint64_t bit(uint8_t r)
{
	return UINT64_C(1) << r;
}

uint8_t placement_leader(const struct setup *setup, uint8_t r)
{
	for (uint8_t o = 0; setup->roles[r].with != 0 && o < setup->role_count; o++)
		if ((setup->roles[r].with & bit(o)) != 0)
			return o;
	return ROLES_MAX;
}

/* How many roles it follows, one after the other. */
static unsigned depth_of(const struct setup *setup, uint8_t r)
{
	unsigned depth = 0;
	for (uint8_t o = placement_leader(setup, r); o != ROLES_MAX && depth < ROLES_MAX; depth++)
		o = placement_leader(setup, o);
	return depth;
}

static bool decides_before(const struct setup *setup, uint8_t r, uint8_t other)
{
	uint16_t own = setup->roles[r].priority, its = setup->roles[other].priority;
	return own != its ? own > its : depth_of(setup, r) < depth_of(setup, other);
}

void placement_begin(struct member *m)
{
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		uint8_t at = r;
		for (; at > 0 && decides_before(m->setup, r, m->order[at - 1]); at--)
			m->order[at] = m->order[at - 1];
		m->order[at] = r;
		m->leaders |= m->setup->roles[r].with;
	}
}

uint64_t placement_earlier(const struct member *m, uint8_t r)
{
	uint64_t earlier = 0;
	for (uint8_t i = 0; m->order[i] != r; i++)
		earlier |= bit(m->order[i]);
	return earlier;
}

static enum claim_state claim_at(const struct member *m, uint8_t r, uint8_t member)
{
	const struct peer_role_report *heard = &m->peers[member].roles[r];
	if (member == m->setup->self)
		return m->roles[r].claim.state;
	return heard->known && heard->report.is_candidate ? heard->report.claim : CLAIM_NONE;
}

static bool is_up_at(const struct member *m, uint8_t r, uint8_t member)
{
	if (claim_at(m, r, member) == CLAIM_NONE)
		return false;
	return PHASE_DOWN != (member == m->setup->self ? m->roles[r].phase
	                                               : m->peers[member].roles[r].report.phase);
}

/* 0: no claim, 1: a claim, 2: up. */
static unsigned presence_at(const struct member *m, uint8_t r, uint8_t member)
{
	return is_up_at(m, r, member) ? 2 : claim_at(m, r, member) != CLAIM_NONE;
}

/* Of two roles on one node the one in maintenance stays, then the one with the higher priority,
 * then the one that is up, then the one with a claim, then the first in the file. */
static bool outranks(const struct member *m, uint8_t other, uint8_t r, uint8_t member)
{
	const struct setup_role *roles = m->setup->roles;
	unsigned its = presence_at(m, other, member), own = presence_at(m, r, member);
	const bool stays = maintenance_blocks(m, other, member, RELEASE_CONSTRAINT);
	if (stays != maintenance_blocks(m, r, member, RELEASE_CONSTRAINT))
		return stays;
	if (roles[other].priority != roles[r].priority)
		return roles[other].priority > roles[r].priority;
	return its != own ? its > own : other < r;
}

static bool has_waited(const struct member *m, uint8_t r)
{
	return instant_reached(
	    m->now, instant_plus(m->roles[r].claim.since, m->setup->roles[r].after_timeout));
}

/* An owner that is to start it, and not only to write something down or to let it go. */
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

/* Whether `r` has to give way to `other`. An owner does so to another owner; a node without a
 * claim, to any claim. */
static bool gives_way(const struct member *m, uint8_t r, uint8_t other, uint8_t member)
{
	enum claim_state claim = claim_at(m, other, member);
	if (other == r || claim == CLAIM_NONE || !outranks(m, other, r, member))
		return false;
	return claim_at(m, r, member) != CLAIM_HOLDING ||
	       (claim == CLAIM_HOLDING && is_to_run(m, other, member));
}

/* The first of `roles` that `is_so`; ROLES_MAX: none. */
static uint8_t first_of(const struct member *m, uint64_t roles, uint8_t r, uint8_t member,
                        bool (*is_so)(const struct member *m, uint8_t r, uint8_t other,
                                      uint8_t member))
{
	for (uint8_t o = 0; roles != 0 && o < m->setup->role_count; o++)
		if ((roles & bit(o)) != 0 && is_so(m, r, o, member))
			return o;
	return ROLES_MAX;
}

static bool is_owned_elsewhere(const struct member *m, uint8_t r, uint8_t other, uint8_t member)
{
	(void)r;
	return claim_at(m, other, member) != CLAIM_HOLDING;
}

static unsigned load_of(const struct setup_role *role)
{
	return role->load == 0 ? 1 : role->load;
}

/* Whether the node has room for `r` beside all others that `count`. */
static struct constraint compare_load(const struct member *m, uint8_t r, uint8_t member,
                                      bool (*counts)(const struct member *m, uint8_t r,
                                                     uint8_t other, uint8_t member))
{
	const struct setup *setup = m->setup;
	unsigned capacity = setup->members[member].capacity, load = load_of(&setup->roles[r]);
	if (capacity == 0)
		return (struct constraint){CONSTRAINT_NONE, 0};
	if (load > capacity)
		return (struct constraint){CONSTRAINT_LOAD, r};
	uint8_t cause = r;
	for (uint8_t i = 0; i < setup->role_count; i++) {
		uint8_t other = m->order[i];
		if (other == r || !counts(m, r, other, member))
			continue;
		load += load_of(&setup->roles[other]);
		/* The newcomer, or else the most important of them. */
		if (cause == r || (is_up_at(m, cause, member) && !is_up_at(m, other, member)))
			cause = other;
	}
	return (struct constraint){load > capacity ? CONSTRAINT_CAPACITY : CONSTRAINT_NONE, cause};
}

struct constraint placement_forbids(const struct member *m, uint8_t r, uint8_t member)
{
	const struct setup_role *role = &m->setup->roles[r];
	uint8_t other = first_of(m, role->with, r, member, is_owned_elsewhere);
	if (other != ROLES_MAX)
		return (struct constraint){CONSTRAINT_WITH, other};
	other = first_of(m, role->never_with, r, member, gives_way);
	if (other != ROLES_MAX)
		return (struct constraint){CONSTRAINT_NEVER_WITH, other};
	return compare_load(m, r, member, gives_way);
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

/* For a role that is down for good this one does not wait for ever, and to lose the other later is
 * no reason to stop it. */
static struct constraint waits_for_others(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	struct span patience = m->setup->roles[r].after_timeout;
	struct claim *claim = &step->m->roles[r].claim;
	struct constraint after = placement_starts_after(m, r);
	if (after.kind == CONSTRAINT_NONE)
		return after;
	bool is_over = step_reached(step, instant_plus(claim->since, patience));
	if (claim->waits_noted <= is_over)
		step_note(step, (struct note){.kind = is_over ? NOTE_WAITED : NOTE_WAITS,
		                              .role = m->roles[r].id,
		                              .peer = NO_MEMBER,
		                              .span = patience,
		                              .constraint = after});
	claim->waits_noted = (uint8_t)(is_over + 1);
	return is_over ? (struct constraint){CONSTRAINT_NONE, 0} : after;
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
	return compare_load(m, r, self, is_still_up);
}

bool placement_is_needed(const struct member *m, uint8_t r)
{
	for (uint8_t o = 0; (m->leaders & bit(r)) != 0 && o < m->setup->role_count; o++)
		if ((m->setup->roles[o].with & bit(r)) != 0 && m->roles[o].phase != PHASE_DOWN)
			return true;
	return false;
}

/* The role that it is with would be there, too. */
static bool would_be_beside(const struct member *m, uint8_t r, uint8_t other, uint8_t member)
{
	return (m->setup->roles[r].with & bit(other)) != 0 || gives_way(m, r, other, member);
}

/* If the role that it is with were there. */
static bool could_run(const struct member *m, uint8_t r, uint8_t member, struct instant now)
{
	const struct peer_role_report *heard = &m->peers[member].roles[r];
	enum unfit unfit =
	    member == m->setup->self ? election_unfit(m, r, now) : heard->report.unfit;
	return rank_lists(m, r, member) && (unfit == UNFIT_NOT || unfit == UNFIT_CONSTRAINT) &&
	       first_of(m, m->setup->roles[r].never_with, r, member, gives_way) == ROLES_MAX &&
	       compare_load(m, r, member, would_be_beside).kind == CONSTRAINT_NONE;
}

uint8_t placement_leaves_behind(const struct member *m, uint8_t r, uint8_t member,
                                struct instant now)
{
	for (uint8_t o = 0; (m->leaders & bit(r)) != 0 && o < m->setup->role_count; o++)
		if ((m->setup->roles[o].with & bit(r)) != 0 && !m->setup->roles[o].forgotten &&
		    m->roles[o].record.wanted == WANTED_STARTED && !could_run(m, o, member, now))
			return o;
	return ROLES_MAX;
}

static bool has_claim(const struct member *m, uint8_t r, uint8_t other, uint8_t member)
{
	(void)r;
	return claim_at(m, other, member) != CLAIM_NONE;
}

bool placement_displaces(const struct member *m, uint8_t r, uint8_t member)
{
	if (m->setup->roles[r].priority == 0 || claim_at(m, r, member) != CLAIM_NONE)
		return false;
	return first_of(m, m->setup->roles[r].never_with, r, member, has_claim) != ROLES_MAX ||
	       compare_load(m, r, member, has_claim).kind != CONSTRAINT_NONE;
}

bool placement_has_any(const struct member *m, uint64_t roles, uint8_t member)
{
	for (uint8_t r = 0; roles != 0 && r < m->setup->role_count; r++)
		if ((roles & bit(r)) != 0 && claim_at(m, r, member) != CLAIM_NONE)
			return true;
	return false;
}
