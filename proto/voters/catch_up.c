/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An honest member is only ever in a generation that was decided, so it is safe to follow one to a
 * later generation, over any distance. But then one stolen key could declare itself the only voter,
 * permanently. So a generation is believed when
 *
 *   - two members are in it; or
 *   - the only voter is; or
 *   - it is the successor, and a voter that is in it makes a majority with those that accepted.
 *
 * That leaves a member that was away and finds only one other left. It is stranded: it has no
 * majority where it is, and nothing to lose. After a promise in that state it follows one voter,
 * but only to voters that its own file would have agreed to. What no file can confirm, a forced
 * generation or the voters of an unknown cluster, needs a node's word.
 */
#include "proto/voters/catch_up.h"

#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/force.h"
#include "proto/voters/membership.h"
#include "proto/voters/proposal.h"

/* How far one member's word leads, so that the numbers cannot be used up. */
enum { LEAP = 1024, NEWCOMER_LEAP = 1 << 20, LOG_AFTER_PROMISES = 3 };

/* Its voters are only those of its file, which may be newer than the cluster's. */
static bool is_newcomer(const struct member *m)
{
	return m->relearning && m->relearned_write_seq == 0 && !m->membership.has_known &&
	       generation_is_first(m->membership.stored.id);
}

static bool is_witness_of(const struct member *m, uint8_t p, struct instant now)
{
	return p != m->setup->self && peer_is_fresh(m, p, now) && !m->peers[p].relearning;
}

/* All members that remember report the same. */
static bool is_undisputed(const struct member *m, struct instant now)
{
	uint64_t said = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (!is_witness_of(m, p, now))
			continue;
		if (said != 0 && m->peers[p].voters != said)
			return false;
		said = m->peers[p].voters;
	}
	return said != 0;
}

static bool is_stranded(const struct member *m, struct instant now)
{
	return is_newcomer(m) ? is_undisputed(m, now) : !membership_has_quorum(m, now);
}

static bool is_other_chain(const struct member *m, struct generation_id its)
{
	return its.force != m->membership.stored.id.force || its.tag != m->membership.stored.id.tag;
}

/*
 * One stolen key can make any member doubt its memory, and then lead it to another generation of
 * the chain. Neither may be the way to force voters on a majority that hears each other. So here
 * such voters count; where they have really lost their disks, the operator has them join.
 */
static bool has_company(const struct member *m, struct instant now)
{
	uint16_t company = member_bit(m->setup->self);
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct membership_peer *said = &m->membership.peers[p];
		const bool is_in_chain = peer_same_voters(m, p) || (said->stamp.incarnation != 0 &&
		                                                    !is_other_chain(m, said->id));
		if (peer_is_fresh(m, p, now) && is_in_chain && !said->is_joining)
			company |= member_bit(p);
	}
	return !membership_is_closed(m) &&
	       voters_among(m, company, &m->voters) >= quorum_of(m->voters.count);
}

void catch_up_update(struct step *step)
{
	if (has_company(step->m, step->now))
		step->m->membership.company_until =
		    instant_plus(step->now, timing_promise(step->m->timing));
	if (step->m->membership.is_stranded && !is_stranded(step->m, step->now))
		step->m->membership.is_stranded = false;
}

static bool has_been_stranded(struct step *step)
{
	struct membership *membership = &step->m->membership;
	if (!is_stranded(step->m, step->now))
		return false;
	if (!membership->is_stranded)
		membership->stranded_since = step->now;
	membership->is_stranded = true;
	return instant_reached(
	    step->now, instant_plus(membership->stranded_since, timing_promise(step->m->timing)));
}

/* A member that is joining may come from a forced generation that a second force has replaced,
 * whatever their numbers are. */
static uint16_t agreeing_peers(const struct member *m, uint8_t sender, struct instant now)
{
	const bool is_forced = is_other_chain(m, m->membership.peers[sender].id);
	uint16_t members = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct membership_peer *said = &m->membership.peers[p];
		const bool may_be_joining =
		    said->has_section && (said->is_joining || said->stamp.incarnation == 0);
		if (is_witness_of(m, p, now) && m->peers[p].voters == m->peers[sender].voters &&
		    !(is_forced && may_be_joining))
			members |= member_bit(p);
	}
	return members;
}

static bool completes_choice(const struct member *m, uint8_t sender,
                             const struct generation_report *report)
{
	const struct succession *own = &m->membership.stored;
	const struct change change = change_between(&m->voters, &report->voters);
	struct succession next = {.id = own->id, .forcing = own->forcing};
	uint16_t members = member_bit(sender);
	next.id.number++;
	if (!voters_include(m, sender) || change.kind == CHANGE_NONE ||
	    generation_digest(&next, &report->voters) != m->peers[sender].voters)
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (peer_same_voters(m, p) &&
		    change_equal(p == m->setup->self ? own->change : m->membership.peers[p].change,
		                 change))
			members |= member_bit(p);
	return voters_among(m, members, &m->voters) >= quorum_of(m->voters.count);
}

static bool is_in_reach(const struct member *m, struct generation_id its)
{
	const struct generation_id own = m->membership.stored.id;
	const uint32_t leap = is_newcomer(m) ? NEWCOMER_LEAP : LEAP;
	return its.force - own.force <= leap &&
	       its.number - (is_other_chain(m, its) ? 0 : own.number) <= leap;
}

/* It has no majority of members, but one with the passive witness. */
static bool rests_on_witness(const struct member *m, struct instant now)
{
	const uint8_t w = setup_passive(m->setup);
	return w != NO_MEMBER && peer_counts(m, w, now) && !m->relearning &&
	       !membership_is_closed(m) &&
	       voters_among(m, membership_present(m, now), &m->voters) + 1 >=
	           quorum_of(m->voters.count);
}

static bool may_lead(const struct step *step, uint8_t sender,
                     const struct generation_report *report)
{
	const struct member *m = step->m;
	const struct setup_member *who = &m->setup->members[sender];
	if (is_newcomer(m))
		return who->is_node && (who->votes || m->membership.stored.is_joining);
	if (is_other_chain(m, report->succession.id))
		return m->setup->may_force && who->is_node && who->votes &&
		       voters_among(m, UINT16_MAX, &report->voters) == report->voters.count &&
		       !rests_on_witness(m, step->now);
	return (who->votes || voters_include(m, sender)) && proposal_allows(m, &report->voters);
}

/* Hosts that were off for a forced quorum often come back together, and by themselves. They have a
 * majority then, but none of them owns anything before their abstention is over. The abstention of
 * a member that came to doubt its memory does not say that it was off. */
static bool was_off(const struct member *m, const struct forcing *forcing, struct instant now)
{
	if (!forcing->others_are_off || !instant_before(now, m->abstain_until) || m->relearning ||
	    m->membership.has_known ||
	    instant_before(now, instant_plus(m->started_at, m->timing.lease)))
		return false;
	for (uint8_t r = 0; r < m->role_count; r++)
		for (uint8_t p = 0; p < m->setup->member_count; p++) {
			const enum claim_state claim = p == m->setup->self
			                                   ? m->roles[r].claim.state
			                                   : m->peers[p].roles[r].report.claim;
			if (claim == CLAIM_HOLDING && peer_same_voters(m, p))
				return false;
		}
	return true;
}

static bool is_believed(struct step *step, uint8_t sender, const struct generation_report *report)
{
	const struct member *m = step->m;
	const uint16_t members = agreeing_peers(m, sender, step->now);
	if ((members & (members - 1)) != 0 || completes_choice(m, sender, report))
		return true;
	if (members != member_bit(sender) || !is_in_reach(m, report->succession.id))
		return false;
	if (m->voters.count == 1 && voters_include(m, sender) &&
	    !is_other_chain(m, report->succession.id))
		return true;
	if (!may_lead(step, sender, report))
		return false;
	if (!is_other_chain(m, report->succession.id))
		return has_been_stranded(step);
	const bool is_alone =
	    is_newcomer(m) || instant_reached(step->now, m->membership.company_until);
	return (has_been_stranded(step) && is_alone) ||
	       was_off(m, &report->succession.forcing, step->now);
}

static void log_decision(struct step *step, uint8_t sender, enum decision_kind kind)
{
	struct membership_peer *said = &step->m->membership.peers[sender];
	if (!said->is_logged)
		step_log_limited(step, (struct decision){.kind = kind, .peer = sender});
	said->is_logged = true;
}

static void stay_behind(struct step *step, uint8_t sender)
{
	struct membership_peer *said = &step->m->membership.peers[sender];
	const struct span moment = span_times(timing_promise(step->m->timing), LOG_AFTER_PROMISES);
	if (!said->is_ahead)
		said->ahead_since = step->now;
	said->is_ahead = true;
	if (said->is_refused)
		log_decision(step, sender, DECISION_FORCE_REFUSED);
	else if (!said->is_joining &&
	         instant_reached(step->now, instant_plus(said->ahead_since, moment)))
		log_decision(step, sender, DECISION_GENERATION_DOUBTED);
}

void catch_up_hear(struct step *step, uint8_t sender, const struct generation_report *report)
{
	struct member *m = step->m;
	const struct succession *its = &report->succession;
	if (peer_same_voters(m, sender) || m->peers[sender].relearning ||
	    membership_is_storing(m) || generation_newer(m->membership.stored.id, its->id))
		return;
	if (!generation_newer(its->id, m->membership.stored.id) && !is_newcomer(m)) {
		log_decision(step, sender, DECISION_VOTERS_DIFFER);
		return;
	}
	m->membership.peers[sender].is_refused = force_is_refused(m, sender, report);
	if (!m->membership.peers[sender].is_refused && is_believed(step, sender, report))
		membership_enter(step, its->id, &its->forcing, &report->voters);
	else
		stay_behind(step, sender);
}
