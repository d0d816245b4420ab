/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Asking the fence agent of a silent owner for its status, long before its lease is over. The
 * question switches nothing, so it needs none of the precautions of fence.c.
 *
 * Why "off" may end a promise at once: the agent read the power at some moment after it was asked.
 * That is all that fencing confirms, too, and it is reported in the same words (fence.c).
 * Whatever the node had up before that moment is gone, however long its lease would have lasted.
 * A voter frees only a vote that was last renewed before the question, for that incarnation or an
 * earlier one. So the answer may be of any age, and the node may have power again by now: it then
 * begins without a claim, and what it is granted from there on is later than the question.
 *
 * All of that rests on the agent, and more than in fencing, which begins when the lease is over: a
 * false "off" is believed of an owner that may still run. Agents exit in the same way when they
 * do not understand their options, and some call a machine off that they do not find. So:
 *   - An agent is tested while the owner is heard, in each incarnation of it and now and then, and
 *     is believed only if it said "on" the last time.
 *   - It is asked in earnest only when a majority misses the owner, and its answer is dropped if
 *     the owner was heard after the question.
 *   - One whose "off" was followed by a page of the same incarnation is not asked again.
 * No test finds an agent that calls a suspended machine off, or one that has migrated. That defeats
 * fencing as well, as agents do not switch off what they take to be off. Agents of hypervisors are
 * therefore asked only where the configuration says so.
 *
 * Nothing waits for an answer. Without one the promise expires, or the owner is fenced, exactly
 * when it would have been anyway.
 *
 * The same test shows whether this node could fence the owner at all (readiness.c). For that, every
 * agent that has a status is tested, even one whose "off" is never believed early.
 */
#include "proto/fence/power_status.h"

#include <assert.h>

#include "proto/fence/fence.h"
#include "proto/lease/voter.h"
#include "proto/state/disarm.h"
#include "proto/state/peers.h"

enum {
	/* One or two heartbeats in a row are lost on any network. */
	SILENT_HEARTBEATS = 3,
	/* The interval between successful tests of an agent; long enough to put no real load on its
	 * device. */
	RETEST_S = 600,
	/* The offset between the tests of nodes that are not next in line, because a controller
	 * allows few sessions. */
	STAGGER_S = 10,
};

/* --- who asks */

/* Returns whether this member's vote is bound to `member` as the owner of a role that accepts the
 * status "off" as proof. */
static bool waits_for(const struct member *m, uint8_t r, uint8_t member, struct instant now)
{
	const struct voter *voter = &m->roles[r].voter;
	const enum claim_state claim = m->peers[member].roles[r].report.claim;
	return setup_role_uses_agents(&m->setup->roles[r]) &&
	       voter->holder == m->setup->members[member].id && !voter_is_free(voter, now) &&
	       (claim == CLAIM_HOLDING || claim == CLAIM_RELEASING);
}

static bool lists_any(const struct setup_role *role, uint32_t members)
{
	for (uint8_t i = 0; i < role->node_count; i++)
		if ((members >> role->nodes[i] & 1) != 0)
			return true;
	return false;
}

/* Returns the role for which this member should query the agent, or ROLES_MAX. A controller allows
 * few sessions, so the next owner of the first role queries for all roles in which its report
 * counts. If members disagree about the next owner, two query or none does, which only costs
 * time. */
static uint8_t role_to_ask_for(const struct member *m, uint8_t owner, next_owner_fn *next_owner,
                               struct instant now)
{
	uint32_t askers = 0;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		if (!waits_for(m, r, owner, now) || lists_any(&m->setup->roles[r], askers))
			continue;
		const uint8_t next = next_owner(m, r, owner, now);
		if (next == m->setup->self)
			return r;
		if (next != NO_MEMBER)
			askers |= UINT32_C(1) << next;
	}
	return ROLES_MAX;
}

/* Returns whether this member must test the owner's fence agent now to know its own readiness. The
 * next owner tests at once, and so do the other nodes if the next owner cannot fence; otherwise
 * they wait for their periodic turn. */
static bool readiness_needs_test(const struct member *m, uint8_t owner, next_owner_fn *next_owner,
                                 struct instant now)
{
	const struct setup *setup = m->setup;
	const struct status_query *query = &m->peers[owner].status;
	const struct instant turn =
	    instant_plus(instant_later(m->started_at, query->tested_at),
	                 span_ms((RETEST_S + setup->self * STAGGER_S) * 1000));
	if (setup->is_pair)
		return true;
	for (uint8_t r = 0; r < setup->role_count; r++) {
		if (!setup->roles[r].fences || !waits_for(m, r, owner, now) ||
		    !setup_role_lists(&setup->roles[r], setup->self))
			continue;
		const uint8_t next = next_owner(m, r, owner, now);
		if (next == setup->self || query->failures > 0 || instant_reached(now, turn) ||
		    (next != NO_MEMBER &&
		     m->peers[next].roles[r].report.no_takeover == CONDITION_FENCE))
			return true;
	}
	return false;
}

/* --- when to ask */

/* Returns whether `voter` has sent a page since the owner fell silent, without renewing its vote
 * for the owner meanwhile. A passive witness hears no heartbeats, and has no opinion. */
static bool misses_too(const struct member *m, uint8_t r, uint8_t voter, uint8_t owner)
{
	const struct peer_role_report *heard = &m->peers[voter].roles[r];
	/* The gap is more than one heartbeat, and safely less than the two heartbeats that the
	 * voter has sent by then. */
	const struct span gap = span_divided(span_times(m->peers[owner].timing.heartbeat, 3), 2);
	struct instant since = m->peers[owner].heard_at;
	if (voter == m->setup->self || m->setup->members[voter].is_passive)
		return true;
	if (heard->report.holder == m->setup->members[owner].id)
		since = instant_later(since, heard->same_since);
	return heard->known && instant_reached(heard->at, instant_plus(since, gap));
}

static bool majority_misses(const struct member *m, uint8_t r, uint8_t owner, struct instant now)
{
	unsigned count = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		count += p != owner && peer_counts(m, p, now) && misses_too(m, r, p, owner);
	return count >= quorum_of(m->voters.count);
}

static bool is_trusted(const struct peer *peer)
{
	return peer->status.on_in == peer->heard.incarnation;
}

static bool test_is_due(const struct step *step, uint8_t member)
{
	const struct peer *peer = &step->m->peers[member];
	const struct span pause =
	    is_trusted(peer) ? span_ms(RETEST_S * 1000) : fence_again_after(peer->status.failures);
	return peer_is_fresh(step->m, member, step->now) &&
	       instant_reached(step->now, instant_plus(peer->status.tested_at, pause));
}

/* The agent is queried once per silence of the member, and not for every hiccup of a bad
 * network. */
static bool question_is_due(struct step *step, uint8_t member)
{
	const struct peer *peer = &step->m->peers[member];
	return is_trusted(peer) && instant_before(peer->status.missed_at, peer->heard_at) &&
	       !disarm_is_on(step->m, step->now) &&
	       step_reached(step, instant_plus(peer->status.missed_at, fence_again_after(0)));
}

static void ask(struct step *step, uint8_t member, bool is_test)
{
	struct peer *peer = &step->m->peers[member];
	struct status_query *query = &peer->status;
	query->is_open = true;
	query->is_test = is_test;
	query->number++;
	query->incarnation = peer->heard.incarnation;
	query->asked_at = step->now;
	if (!is_test)
		query->missed_at = step->now;
	step_status(step, member);
}

static void owner_update(struct step *step, uint8_t member, next_owner_fn *next_owner)
{
	struct member *m = step->m;
	struct peer *peer = &m->peers[member];
	/* Fencing has priority: the shell has cancelled the status query for it. */
	if (peer->fencing.asked)
		peer->status.is_open = false;
	if (peer->fencing.asked || peer->status.is_open || peer->heard_at.ns == INSTANT_PAST.ns)
		return;
	const struct span silence = span_times(peer->timing.heartbeat, SILENT_HEARTBEATS);
	const bool is_silent = step_reached(step, instant_plus(peer->heard_at, silence));
	if (is_silent ? !question_is_due(step, member) : !test_is_due(step, member))
		return;
	const struct setup_member *setup = &m->setup->members[member];
	const bool is_early = setup->has_status && !peer->status.is_disproved;
	const uint8_t r = is_early ? role_to_ask_for(m, member, next_owner, step->now) : ROLES_MAX;
	if (r != ROLES_MAX && (!is_silent || majority_misses(m, r, member, step->now)))
		ask(step, member, !is_silent);
	else if (!is_silent && setup->has_test &&
	         readiness_needs_test(m, member, next_owner, step->now))
		ask(step, member, true);
}

void power_status_update(struct step *step, next_owner_fn *next_owner)
{
	const struct setup *setup = step->m->setup;
	for (uint8_t p = 0; p < setup->member_count; p++)
		if ((setup->members[p].has_status || setup->members[p].has_test) &&
		    p != setup->self)
			owner_update(step, p, next_owner);
}

/* --- the answer */

static void tested(struct step *step, uint8_t member, enum power power)
{
	struct status_query *query = &step->m->peers[member].status;
	const bool is_on = power == POWER_ON;
	if (is_on ? query->on_in == 0 : query->failures == 0)
		step_log(step, (struct decision){
				   .kind = is_on ? DECISION_STATUS_WORKS : DECISION_STATUS_FAILS,
				   .peer = member,
				   .count = power == POWER_OFF,
				   .span = instant_since(step->now, query->asked_at)});
	query->tested_at = step->now;
	query->has_fallback = power == POWER_FALLBACK;
	query->on_in = is_on ? query->incarnation : 0;
	if (is_on)
		query->failures = 0;
	else if (query->failures < UINT8_MAX)
		query->failures++;
}

static void found_off(struct step *step, uint8_t member)
{
	struct peer *peer = &step->m->peers[member];
	struct status_query *query = &peer->status;
	/* The member was heard after the query. Either it has lost power since, or the agent is
	 * wrong, which the next test shows. */
	if (!instant_before(peer->heard_at, query->asked_at)) {
		query->on_in = 0;
		return;
	}
	if (disarm_is_on(step->m, step->now))
		return;
	step_log(step, (struct decision){.kind = DECISION_FOUND_OFF,
	                                 .peer = member,
	                                 .other = step->m->setup->self,
	                                 .epoch = query->incarnation,
	                                 .span = instant_since(step->now, peer->heard_at)});
	peer->fencing.was_found = true;
	fence_confirm(step, member, query->incarnation, query->asked_at);
}

void power_status_hear(struct step *step, const struct event *event)
{
	const uint8_t member = event->as.status.member;
	assert(member < step->m->setup->member_count);
	struct status_query *query = &step->m->peers[member].status;
	/* Ignore the answer to an earlier query, which may predate the current query. */
	if (!query->is_open || query->number != event->as.status.number)
		return;
	query->is_open = false;
	if (event->as.status.power == POWER_OFF) {
		query->off_in = query->incarnation;
		query->off_at = step->now;
	}
	if (query->is_test)
		tested(step, member, event->as.status.power);
	else if (event->as.status.power == POWER_OFF)
		found_off(step, member);
}

/* A page that echoes one sent after the answer "off" arrived was itself sent after that answer. */
void power_status_hear_page(struct step *step, uint8_t sender, uint32_t incarnation,
                            struct instant echoed_at)
{
	struct status_query *query = &step->m->peers[sender].status;
	if (incarnation == query->off_in && instant_before(query->off_at, echoed_at))
		query->is_disproved = true;
}
