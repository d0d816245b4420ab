/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Probes with a weight rank the nodes of a role without barring any. Each node reports the sum of
 * the weights of those that fail on it, its penalty. The scheduler prefers the lowest, and an owner
 * hands over to a node that is better (failback.c). Safety does not depend on any of this.
 *
 * A node without results yet reports PENALTY_UNKNOWN: it is the last choice for a role that needs a
 * node, and no role moves to it or from it because of penalties.
 */
#include "proto/policy/penalty.h"

#include <string.h>

#include "proto/policy/rank.h"
#include "proto/policy/read_only.h"
#include "proto/policy/scheduler.h"

/* A probe that takes longer to answer at a cold start is likely to fail. */
enum { COLD_START_MS = 2000 };

void penalty_begin(struct member *m, uint8_t r)
{
	struct role *role = &m->roles[r];
	role->penalty = m->setup->roles[r].probes_nodes ? PENALTY_UNKNOWN : 0;
	role->ranking.left_at = INSTANT_PAST;
	role->ranking.awaited_since = INSTANT_NEVER;
}

void penalty_hear(struct step *step, const struct event *event)
{
	struct role *role = &step->m->roles[event->as.penalty.role];
	const uint16_t before = role->penalty, sum = event->as.penalty.sum;
	if (sum == before)
		return;
	role->penalty = sum;
	step_changed(step);
	if (sum == PENALTY_UNKNOWN || (sum == 0 && before == PENALTY_UNKNOWN))
		return;
	step_log(step, (struct decision){.kind = sum > 0 ? DECISION_PENALTY : DECISION_PENALTY_GONE,
	                                 .role = role->id,
	                                 .epoch = role->claim.epoch,
	                                 .peer = NO_MEMBER,
	                                 .count = sum,
	                                 .text = event->as.penalty.why});
}

/* The role, and its followers that are to run and have influence. */
static uint64_t family_of(const struct member *m, uint8_t r)
{
	uint64_t family = set_has(m->leaders, r) ? scheduler_influencers(m->setup, r) : 0;
	for (uint8_t o = 0; family != 0 && o < m->setup->role_count; o++)
		if (m->roles[o].record.wanted != WANTED_STARTED)
			family &= ~role_bit(o);
	return family | role_bit(r);
}

static uint16_t reported(const struct member *m, uint8_t r, uint8_t node)
{
	const struct peer_role_report *heard = &m->peers[node].roles[r];
	if (!m->setup->roles[r].probes_nodes || !setup_role_lists(&m->setup->roles[r], node))
		return 0;
	if (node == m->setup->self)
		return m->roles[r].penalty;
	return heard->known && heard->report.is_candidate ? heard->report.penalty : PENALTY_UNKNOWN;
}

uint16_t penalty_of(const struct member *m, uint8_t r, uint8_t node)
{
	uint16_t sum = read_only_penalty(m, r, node);
	for (uint64_t left = family_of(m, r); left != 0; left &= left - 1)
		sum = penalty_add(sum, reported(m, (uint8_t)__builtin_ctzll(left), node));
	return sum;
}

/* The report of a node that is still reachable may be a lease old. */
struct span penalty_wait(const struct member *m, uint8_t r)
{
	struct span longest = read_only_delay(m->setup, r);
	for (uint64_t left = family_of(m, r); left != 0; left &= left - 1) {
		const struct span wait = m->setup->roles[__builtin_ctzll(left)].penalty_wait;
		longest = wait.ns > longest.ns ? wait : longest;
	}
	return span_plus(longest, m->timing.lease);
}

/* An operator cannot have accepted a penalty that was not known yet. */
void penalty_taken(struct member *m, uint8_t r, bool is_placed)
{
	struct role *role = &m->roles[r];
	role->claim.policy.ignores_penalties =
	    is_placed && penalty_of(m, r, m->setup->self) != PENALTY_UNKNOWN;
	memset(role->ranking.seen, 0, sizeof role->ranking.seen);
}

/* A restart of a daemon is no change, so the last known penalty of each node is remembered. */
bool penalty_is_ignored(struct member *m, uint8_t r)
{
	const struct setup_role *setup = &m->setup->roles[r];
	struct role *role = &m->roles[r];
	const uint8_t self = m->setup->self;
	uint16_t *seen = role->ranking.seen;
	for (uint8_t i = 0; role->claim.policy.ignores_penalties && i < setup->node_count; i++) {
		const uint8_t node = setup->nodes[i];
		const uint16_t penalty = penalty_of(m, r, node), before = seen[node];
		if (penalty == PENALTY_UNKNOWN)
			continue;
		seen[node] = (uint16_t)(penalty + 1);
		if (before != 0 && before != seen[node] &&
		    (node == self || seen[node] < seen[self]))
			role->claim.policy.ignores_penalties = false;
	}
	return role->claim.policy.ignores_penalties;
}

/* Whether a node that is there may turn out to be better, or is and may soon vote again. */
static bool may_be_outranked(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	const uint16_t own = penalty_of(m, r, m->setup->self);
	for (uint8_t i = 0; own != PENALTY_UNKNOWN && i < role->node_count; i++) {
		const uint8_t node = role->nodes[i];
		const struct standing standing = rank_standing(m, r, node, now);
		const uint16_t penalty = penalty_of(m, r, node);
		if (!standing.reachable ||
		    (standing.unfit != UNFIT_NOT && !unfit_is_transient(standing.unfit)))
			continue;
		if (penalty == PENALTY_UNKNOWN
		        ? own > 0 || rank_is_listed_before(m, r, node, m->setup->self)
		        : penalty < own && unfit_is_transient(standing.unfit))
			return true;
	}
	return own == PENALTY_UNKNOWN;
}

/* Only while this member has seen no owner: no takeover waits. */
bool penalty_holds_back(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	if (role->noted_owner_epoch != 0 || !may_be_outranked(step->m, r, step->now))
		return false;
	role->ranking.awaited_since = instant_earlier(role->ranking.awaited_since, step->now);
	return !step_reached(step,
	                     instant_plus(role->ranking.awaited_since, span_ms(COLD_START_MS)));
}
