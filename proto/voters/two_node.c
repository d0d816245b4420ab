/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two nodes with fence agents and no third vote. A node that misses its partner has it switched
 * off, and then stores the next generation, in which it is the only voter. That is no force, so any
 * force by an operator outranks it. The partner follows it there when it returns, and gets its vote
 * back (proposal.c).
 *
 * The two must never both store such a generation. Three rules see to that:
 *
 *   1. A node continues alone only if it is current: since its host booted it has been the only
 *      voter, or has had an answer from its partner in its own generation.
 *   2. It does so only after its agents confirm "off", and only if it has heard no new process of
 *      the partner since it asked them.
 *   3. It sends nothing from that decision until the generation is on its disk.
 *
 * Let A continue alone. By 2 and 3, nothing that starts on B after the power-off gets an answer
 * from A in the old generation, so by 1 it is not current. If B continued alone too, it did so
 * before its power-off, and so before A. The same holds with A and B exchanged, and both cannot be
 * first.
 *
 * A node that shuts down stops being current before it says so. Once it has released its roles,
 * that is as good as a power-off.
 *
 * Each majority of two voters has the vote of this node, so its own promises, epochs and records
 * are all that the new generation has to know: it is open at once, and leases continue. For the
 * same reason an owner may renew its lease by its own vote while the partner is silent (lease.c).
 * Neither holds after this node has accepted voters that could be a majority without it.
 *
 * What a node does alone is on its disk only. See paxos.c for when that disk is lost.
 */
#include "proto/voters/two_node.h"

#include "proto/lease/long_promise.h"
#include "proto/replica/copy.h"
#include "proto/state/disarm.h"
#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/membership.h"

static uint8_t partner_of(const struct member *m)
{
	return m->setup->self == 0 ? 1 : 0;
}

/* The previous process may have renewed leases by this node's vote alone. */
void two_node_begin(struct member *m, const struct kept *kept)
{
	const bool was_current = kept != NULL && kept->is_current;
	m->pair.contact_until = was_current ? kept->contact_until : m->now;
	m->pair.is_current = was_current && m->setup->is_pair;
	m->pair.own_until =
	    was_current ? instant_plus(m->now, long_promise_longest(m)) : INSTANT_PAST;
	m->pair.spared_since = m->now;
	m->pair.stuck_at = INSTANT_NEVER;
}

/* --- which node may continue */

static bool is_confirmed(const struct member *m, struct instant now)
{
	const uint8_t p = partner_of(m);
	return !m->membership.stored.is_unsettled && membership_has_quorum(m, now) &&
	       (m->voters.count == 1 || m->peers[p].vouches);
}

/* Other voters know nothing of a lease that rests on this node's vote alone. */
bool two_node_allows(struct step *step, struct change change)
{
	return (change.kind == CHANGE_REMOVE && change.member != step->m->self_id) ||
	       step->m->voters.count != 2 || step_reached(step, step->m->pair.own_until);
}

/* A node that is not current cannot know whether its partner continued alone, nor can a partner
 * without its state. */
static void log_if_forgotten(struct step *step)
{
	struct member *m = step->m;
	const uint8_t p = partner_of(m);
	if (m->pair.is_current || m->pair.has_warned || !peer_has_lost_vote(m, p))
		return;
	m->pair.has_warned = true;
	step_log(step, (struct decision){.kind = DECISION_PARTNER_FORGOT, .peer = p});
}

/* --- the disk */

/* Rule 3 silences a node for as long as its disk takes no write, and its partner cannot start
 * without an answer. So an ordinary write has to succeed before the node fences, and again before
 * it continues alone. Safety does not depend on this. */
static bool disk_works(struct step *step)
{
	struct member *m = step->m;
	if (m->pair.trial == 0)
		m->pair.trial = step_persist(step);
	return m->persisted >= m->pair.trial;
}

static void log_if_stuck(struct step *step)
{
	struct member *m = step->m;
	struct pair *pair = &m->pair;
	if (!two_node_is_mute(m) && m->persisted >= pair->trial)
		pair->stuck_at = INSTANT_NEVER;
	else if (pair->stuck_at.ns == INSTANT_NEVER.ns)
		pair->stuck_at = instant_plus(step->now, m->timing.lease);
	const bool is_stuck = step_reached(step, pair->stuck_at);
	if (is_stuck && !pair->is_stuck)
		step_log(step, (struct decision){.kind = DECISION_ALONE_NOT_STORED,
		                                 .peer = partner_of(m),
		                                 .detail = two_node_is_mute(m)});
	pair->is_stuck = is_stuck;
}

/* --- fencing */

/* Returns whether a wanted role would stay down without the partner's copy of the data. */
static bool needs_partner(const struct member *m, struct instant now)
{
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		if (m->roles[r].record.wanted == WANTED_STARTED && copy_is_unfit(m, r, now) &&
		    set_has(copy_set_members(m, r), partner_of(m)))
			return true;
	return false;
}

/* Returns whether this node is worth more than its partner, as far as it can tell alone: it runs a
 * role, or the partner is not known to serve one. */
static bool deserves_first_turn(const struct member *m, struct instant now)
{
	bool partner_serves = false;
	if (needs_partner(m, now))
		return false;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		const struct peer_role_report *heard = &m->peers[partner_of(m)].roles[r];
		if (m->roles[r].claim.state == CLAIM_HOLDING && m->roles[r].host_effect == ALLOWS)
			return true;
		partner_serves |= heard->known && heard->report.claim == CLAIM_HOLDING;
	}
	return !partner_serves || m->pair.side == SIDE_WORKS_ALONE;
}

/*
 * Returns when this node may next fence. Two nodes that fence at the same time may both end up off.
 * So they take turns of `fence_delay`, counted from their last contact, beginning with the first
 * node of the file; and an agent is started only early in a turn. Roles, fitness and earlier
 * attempts play no part in whose turn it is, because the nodes may see those differently. But a
 * node lets turns pass, so that the healthier one fences first: one if it may be cut off from the
 * clients, and the first node one more unless it deserves the first turn.
 */
static struct instant next_turn(const struct member *m, struct instant now)
{
	const struct span turn = m->setup->fence_delay, round = span_times(turn, 2);
	const struct span early = span_plus(span_divided(turn, 10), m->timing.heartbeat);
	const int passed =
	    (m->pair.side == SIDE_DOUBTED) + (m->setup->self == 0 && !deserves_first_turn(m, now));
	const int before = m->setup->self + 2 * passed;
	const struct instant first = instant_plus(
	    m->pair.contact_until, span_plus(m->timing.heartbeat, span_times(turn, before)));
	if (instant_before(now, first) || round.ns == 0)
		return instant_later(now, first);
	const int64_t into = instant_since(now, first).ns % round.ns;
	return into <= early.ns ? now : instant_plus(now, (struct span){round.ns - into});
}

/* Returns the longer lease of the two nodes. Until the partner is heard, only the stored longest
 * promise bounds the partner's lease. */
static struct span patience_of(const struct member *m)
{
	const struct peer *peer = &m->peers[partner_of(m)];
	if (peer->heard_at.ns == INSTANT_PAST.ns)
		return long_promise_longest(m);
	return peer->timing.lease.ns > m->timing.lease.ns ? peer->timing.lease : m->timing.lease;
}

/* After a start or a pause of either node, the two get time to find each other before the partner
 * counts as lost. */
static bool is_lost(struct step *step)
{
	const struct member *m = step->m;
	const struct instant since = instant_later(m->pair.spared_since, m->reconfirm_since);
	return step_reached(step, m->peers[partner_of(m)].fresh_until) &&
	       step_reached(step, instant_plus(since, patience_of(m)));
}

static void miss(struct step *step)
{
	struct member *m = step->m;
	struct pair *pair = &m->pair;
	const uint8_t p = partner_of(m);
	const struct fencing *fencing = &m->peers[p].fencing;
	const struct instant turn = next_turn(m, step->now);
	const struct span delay = instant_since(turn, step->now);
	if (!pair->is_missing && delay.ns > m->timing.heartbeat.ns)
		step_log(step, (struct decision){
				   .kind = DECISION_FENCE_DELAYED, .peer = p, .span = delay});
	pair->is_missing = true;
	/* The trial write runs during the fence delay. Each fencing request has its own trial
	 * write. */
	pair->is_due = !fencing->asked && step_reached(step, fencing->not_before) &&
	               disk_works(step) && step_reached(step, turn);
	if (pair->is_due)
		pair->trial = 0;
}

/* --- continuing alone */

/* A page says `leaving` only when its sender has no claim left. */
static bool has_left(const struct member *m)
{
	const uint8_t p = partner_of(m);
	const struct peer *peer = &m->peers[p];
	return peer->leaving && instant_before(peer->heard_at, peer->fresh_until) &&
	       (peer_same_voters(m, p) || peer->voters == m->membership.previous);
}

bool two_node_is_taking_over(const struct member *m)
{
	return two_node_may_continue(m) && has_left(m) && !m->pair.is_stuck;
}

/* Continues without the partner. The partner runs nothing now, and by rules 1 and 3 no later
 * process of it can acquire a role before the generation is stored. So the partner's last reports
 * do not count then (force.c). */
static void go_on(struct step *step)
{
	struct member *m = step->m;
	struct generation_id id = m->membership.stored.id;
	if (!disk_works(step) || membership_is_storing(m) || ++id.number == 0)
		return;
	m->pair.is_gone = true;
	membership_continue_alone(step, id, &m->membership.stored.forcing);
}

static void hear_process(struct step *step)
{
	struct pair *pair = &step->m->pair;
	const struct stamp heard = step->m->peers[partner_of(step->m)].heard;
	if (!stamp_continues(heard, pair->heard)) {
		pair->spared_since = step->now;
		pair->is_off = false;
	}
	pair->heard = heard;
	pair->contact_until =
	    instant_later(pair->contact_until, step->m->peers[partner_of(step->m)].fresh_until);
}

static void log_if_barred(struct step *step)
{
	struct member *m = step->m;
	const bool is_barred = two_node_state_of(m, step->now) == PAIR_BARRED && is_lost(step);
	if (is_barred && !m->pair.is_logged)
		step_log(step,
		         (struct decision){.kind = DECISION_FENCE_BARRED, .peer = partner_of(m)});
	m->pair.is_logged = is_barred;
}

void two_node_update(struct step *step, bool has_use)
{
	struct member *m = step->m;
	struct pair *pair = &m->pair;
	if (!m->setup->is_pair)
		return;
	pair->is_current =
	    two_node_can_be_current(m) && (pair->is_current || is_confirmed(m, step->now));
	pair->is_gone = pair->is_gone && two_node_is_mute(m);
	hear_process(step);
	log_if_forgotten(step);
	log_if_barred(step);
	log_if_stuck(step);
	const bool may =
	    two_node_may_continue(m) && !two_node_is_mute(m) && pair->heard.incarnation != 0;
	if (may && (pair->is_off || has_left(m))) {
		go_on(step);
	} else if (may && is_lost(step) && !disarm_is_on(m, step->now) &&
	           (m->peers[partner_of(m)].fencing.asked || has_use)) {
		miss(step);
		return;
	} else {
		pair->trial = 0;
	}
	pair->is_missing = pair->is_due = false;
	pair->is_off = pair->is_off && may;
}

enum pair_state two_node_state_of(const struct member *m, struct instant now)
{
	if (!m->setup->is_pair)
		return PAIR_NONE;
	const struct peer *peer = &m->peers[partner_of(m)];
	if (m->pair.is_missing)
		return peer->fencing.failures > 0 && !peer->fencing.asked ? PAIR_FENCE_FAILED
		                                                          : PAIR_FENCING;
	if (two_node_may_continue(m))
		return PAIR_READY;
	if (m->voters.count == 1 && voters_include(m, m->setup->self))
		return PAIR_ALONE;
	return m->leaving || peer_is_fresh(m, partner_of(m), now) ? PAIR_FORMING : PAIR_BARRED;
}
