/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The forecast takes a copy of what this member knows, lets the others fall silent in it, and gives
 * the roles away in the order in which nodes decide about them. Each one counts for the next, so
 * that two roles do not both get the last free place.
 */
#include "proto/forecast.h"

#include "proto/disarm.h"
#include "proto/pair.h"
#include "proto/peers.h"
#include "proto/placement.h"
#include "proto/rank.h"

static_assert(MEMBERS_MAX <= 16, "a set of members fits 16 bits");

static bool is_down(uint16_t down, uint8_t member)
{
	return (down >> member & 1) != 0;
}

static void take_claim(struct member *m, uint8_t r, uint8_t member, enum claim_state claim)
{
	enum role_phase phase = claim == CLAIM_HOLDING ? PHASE_UP : PHASE_DOWN;
	if (member == m->setup->self) {
		m->roles[r].claim.state = claim;
		m->roles[r].phase = phase;
	} else {
		m->peers[member].roles[r].report.claim = claim;
		m->peers[member].roles[r].report.phase = phase;
	}
}

static void let_fail(struct member *m, uint16_t down)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (!is_down(down, p))
			continue;
		m->peers[p].fresh_until = INSTANT_PAST;
		for (uint8_t r = 0; r < m->setup->role_count; r++)
			take_claim(m, r, p, CLAIM_NONE);
	}
}

static uint8_t count_voters(const struct member *m, uint16_t down, struct instant now)
{
	uint8_t count = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		count = (uint8_t)(count + (!is_down(down, p) && peer_counts(m, p, now)));
	return count;
}

/* Only constraints can change: a role that forbids this one may have moved. */
static bool could_own(const struct member *m, uint8_t r, uint8_t node, struct instant now)
{
	struct standing standing = rank_standing(m, r, node, now);
	if (standing.unfit == UNFIT_CONSTRAINT)
		standing.unfit = UNFIT_NOT;
	return rank_can_take_over(standing);
}

static uint8_t owner_of(const struct member *m, uint8_t r, struct instant now)
{
	struct role_view view;
	member_view_role(m, r, now, &view);
	return view.owner;
}

static void find_next(const struct member *m, uint8_t r, uint16_t down, struct instant now,
                      struct forecast_role *out)
{
	const struct setup_role *role = &m->setup->roles[r];
	for (uint8_t i = 0; i < role->node_count; i++) {
		uint8_t node = role->nodes[i];
		if (is_down(down, node) || !could_own(m, r, node, now))
			continue;
		struct constraint constraint = placement_forbids(m, r, node);
		if (constraint.kind != CONSTRAINT_NONE)
			out->constraint = constraint;
		else if (out->next == NO_MEMBER ||
		         rank_of(m, r, node, now) < rank_of(m, r, out->next, now))
			out->next = node;
	}
}

void member_forecast(const struct member *m, uint16_t down, struct instant now,
                     struct member *scratch, struct forecast *out)
{
	*scratch = *m;
	let_fail(scratch, down);
	*out = (struct forecast){.voters = count_voters(scratch, down, now),
	                         .needed = pair_may_go_on(m) ? 1 : quorum_of(m->voters.count)};
	for (uint8_t i = 0; i < m->setup->role_count; i++) {
		uint8_t r = m->order[i];
		struct forecast_role *role = &out->roles[r];
		*role = (struct forecast_role){.owner = owner_of(m, r, now),
		                               .next = NO_MEMBER,
		                               .is_wanted =
		                                   m->roles[r].record.wanted == WANTED_STARTED};
		if (!role->is_wanted || out->voters < out->needed)
			continue;
		bool stays = role->owner != NO_MEMBER && !is_down(down, role->owner) &&
		             placement_forbids(scratch, r, role->owner).kind == CONSTRAINT_NONE;
		if (stays)
			role->next = role->owner;
		else if (!disarm_is_on(m, now))
			find_next(scratch, r, down, now, role);
		if (role->owner != NO_MEMBER)
			take_claim(scratch, r, role->owner, CLAIM_NONE);
		if (role->next != NO_MEMBER)
			take_claim(scratch, r, role->next, CLAIM_HOLDING);
	}
}
