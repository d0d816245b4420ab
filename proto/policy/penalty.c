/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Probes with a weight rank the nodes of a role without barring any. Each node reports the sum of
 * the weights of those that fail on it, its penalty. The scheduler prefers the lowest, and an owner
 * hands over to a node that is better (failback.c). Safety does not depend on any of this.
 *
 * A target that fails for all nodes must move nothing, but the nodes notice that at different
 * moments. Only a probe that fails on the owner can make another node look better for that reason.
 * So each rise of the owner's penalty counts once the others must have noticed the same, by the
 * timing of the probe that caused it. Slower probes do not delay it.
 *
 * A node without results yet reports PENALTY_UNKNOWN: it is the last choice for a role that needs a
 * node, and no role moves to it or from it because of penalties.
 */
#include "proto/policy/penalty.h"

#include <string.h>

#include "proto/policy/rank.h"
#include "proto/policy/read_only.h"
#include "proto/policy/scheduler.h"

/* The longest wait for probe results at a cold start. A probe that takes longer is likely to
 * fail. */
enum { COLD_START_MS = 2000 };

void penalty_begin(struct member *m, uint8_t r)
{
	struct role *role = &m->roles[r];
	role->penalty = m->setup->roles[r].probes_nodes ? PENALTY_UNKNOWN : 0;
	role->ranking.left_at = INSTANT_PAST;
	role->ranking.awaited_since = INSTANT_NEVER;
}

/* Returns `wait`, limited to the penalty_wait of the whole role, which also replaces an unknown
 * wait. */
static struct span bounded(struct span wait, const struct setup_role *role)
{
	return wait.ns > 0 && wait.ns < role->penalty_wait.ns ? wait : role->penalty_wait;
}

/* Records a rise of the penalty, and when other nodes must have noticed it. If all entries are in
 * use, the entry that ends first takes this rise as well. */
static void add_rise(struct ranking *ranking, uint16_t weight, struct span wait, struct instant now)
{
	struct penalty_rise *entry = &ranking->rises[0];
	for (uint8_t i = 1; i < PENALTY_RISES_MAX && entry->weight != 0; i++)
		if (ranking->rises[i].weight == 0 ||
		    instant_before(ranking->rises[i].noticed_by, entry->noticed_by))
			entry = &ranking->rises[i];
	if (entry->weight == 0 || instant_reached(now, entry->noticed_by))
		*entry = (struct penalty_rise){0, now};
	entry->weight = penalty_add(entry->weight, weight);
	entry->noticed_by = instant_later(entry->noticed_by, instant_plus(now, wait));
}

/* Records a change of this node's penalty to `sum`. The probe that has begun to fail is the
 * quickest if only the shortest wait has changed; otherwise it is taken to be the slowest. No rise
 * has to wait longer than the slowest probe that fails. */
static void note_change(struct step *step, uint8_t r, uint16_t sum, struct penalty_waits waits)
{
	const struct setup_role *setup = &step->m->setup->roles[r];
	struct role *role = &step->m->roles[r];
	struct ranking *ranking = &role->ranking;
	const uint16_t before = role->penalty == PENALTY_UNKNOWN ? 0 : role->penalty;
	if (sum == 0 || sum == PENALTY_UNKNOWN) {
		ranking->waits = (struct penalty_waits){0};
		memset(ranking->rises, 0, sizeof ranking->rises);
		return;
	}
	waits =
	    (struct penalty_waits){bounded(waits.shortest, setup), bounded(waits.longest, setup)};
	const bool is_quickest = waits.shortest.ns < ranking->waits.shortest.ns &&
	                         waits.longest.ns == ranking->waits.longest.ns;
	for (uint8_t i = 0; i < PENALTY_RISES_MAX; i++)
		ranking->rises[i].noticed_by = instant_earlier(
		    ranking->rises[i].noticed_by, instant_plus(step->now, waits.longest));
	if (sum > before)
		add_rise(ranking, (uint16_t)(sum - before),
		         is_quickest ? waits.shortest : waits.longest, step->now);
	ranking->waits = waits;
}

void penalty_hear(struct step *step, const struct event *event)
{
	struct role *role = &step->m->roles[event->as.penalty.role];
	const uint16_t before = role->penalty, sum = event->as.penalty.sum;
	note_change(step, event->as.penalty.role, sum, event->as.penalty.waits);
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

struct penalty_waits penalty_waits_of(const struct member *m, uint8_t r)
{
	struct penalty_waits all = {0};
	if (read_only_penalty(m, r, m->setup->self) > 0)
		all.shortest = all.longest =
		    span_plus(read_only_delay(m->setup, r), m->timing.lease);
	for (uint64_t left = family_of(m, r); left != 0; left &= left - 1) {
		const struct penalty_waits own = m->roles[__builtin_ctzll(left)].ranking.waits;
		if (own.shortest.ns != 0 &&
		    (all.shortest.ns == 0 || own.shortest.ns < all.shortest.ns))
			all.shortest = own.shortest;
		all.longest = own.longest.ns > all.longest.ns ? own.longest : all.longest;
	}
	return all;
}

struct instant penalty_fell_at(const struct peer_role_report *before,
                               const struct role_report *report, struct instant now)
{
	return before->known && report->penalty >= before->report.penalty ? before->penalty_fell_at
	                                                                  : now;
}

/* Returns the earliest time at which `node` can have made its report on the role. The report was
 * made after the page that it echoes, and the report of a reachable node is at most a lease old. */
static struct instant reported_at(const struct member *m, uint8_t r, uint8_t node,
                                  struct instant now)
{
	return instant_later(m->peers[node].roles[r].made_after,
	                     instant_minus(now, m->timing.lease));
}

/* A penalty that has fallen on the other node may be about to fall here, too. */
bool penalty_is_confirmed(const struct member *m, uint8_t r, uint8_t node, struct instant now)
{
	uint16_t rival = penalty_of(m, r, node);
	for (uint64_t left = family_of(m, r); left != 0; left &= left - 1) {
		const uint8_t o = (uint8_t)__builtin_ctzll(left);
		const struct ranking *ranking = &m->roles[o].ranking;
		const struct instant at = reported_at(m, o, node, now);
		if (ranking->waits.longest.ns > 0 &&
		    instant_before(at, instant_plus(m->peers[node].roles[o].penalty_fell_at,
		                                    ranking->waits.longest)))
			return false;
		for (uint8_t i = 0; i < PENALTY_RISES_MAX; i++)
			if (instant_before(at, ranking->rises[i].noticed_by))
				rival = penalty_add(rival, ranking->rises[i].weight);
	}
	return rival < penalty_of(m, r, m->setup->self);
}

/* An operator cannot have accepted a penalty that was not known yet. */
void penalty_taken(struct member *m, uint8_t r, bool is_placed)
{
	struct role *role = &m->roles[r];
	role->claim.policy.ignores_penalties =
	    is_placed && penalty_of(m, r, m->setup->self) != PENALTY_UNKNOWN;
	memset(role->ranking.seen, 0, sizeof role->ranking.seen);
}

/* The last known penalty of each node is remembered, so that a daemon restart does not count as a
 * change. */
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

/* Returns true if a reachable node may turn out to have a better rank, or has one and may soon vote
 * again. */
static bool may_be_outranked(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	const uint16_t own = penalty_of(m, r, m->setup->self);
	for (uint8_t i = 0; own != PENALTY_UNKNOWN && i < role->node_count; i++) {
		const uint8_t node = role->nodes[i];
		const struct standing standing = rank_standing(m, r, node, now);
		const uint16_t penalty = penalty_of(m, r, node);
		if (!standing.reachable ||
		    (standing.effect != ALLOWS && standing.effect != BARS_BRIEFLY))
			continue;
		if (penalty == PENALTY_UNKNOWN
		        ? own > 0 || rank_is_listed_before(m, r, node, m->setup->self)
		        : penalty < own && standing.effect == BARS_BRIEFLY)
			return true;
	}
	return own == PENALTY_UNKNOWN;
}

/* A node waits for probe results only while it has seen no owner of the role, so a takeover never
 * waits. */
bool penalty_holds_back(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	if (role->noted_owner_epoch != 0 || !may_be_outranked(step->m, r, step->now))
		return false;
	role->ranking.awaited_since = instant_earlier(role->ranking.awaited_since, step->now);
	return !step_reached(step,
	                     instant_plus(role->ranking.awaited_since, span_ms(COLD_START_MS)));
}
