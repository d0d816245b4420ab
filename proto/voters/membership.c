/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reconfiguration: voters that change while the cluster runs form a chain of generations. The
 * voters of one choose the next (paxos.c), which has one voter more or less; an operator can begin
 * a new chain (force.c); and a member that hears of a later generation enters it.
 *
 * Every page names its generation by a digest, and votes count only between members that name the
 * same. But promises and epochs belong to the voter, and entering a generation changes none of
 * them. Majorities of two neighbouring generations share a voter, so that voter keeps two owners
 * apart as in voter.c. Generations that are further apart may share no voter: handover.c ensures
 * that nothing of the earlier one matters when the later one begins.
 *
 * A member votes in a generation, and says what it promised or accepted there, only when that is on
 * its disk. So no restart takes it back.
 */
#include "proto/voters/membership.h"

#include "proto/explain/voters_view.h"
#include "proto/lease/claim.h"
#include "proto/lease/epochs.h"
#include "proto/lease/recovery.h"
#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/force.h"
#include "proto/voters/handover.h"
#include "proto/voters/paxos.h"
#include "proto/voters/two_node.h"

static void name_voters(struct member *m)
{
	const struct voters file = setup_voters(m->setup);
	m->voters_id = generation_digest(&m->membership.stored, &m->voters);
	m->membership.stance.file = voters_digest(&file);
	m->file_voters_differ = m->membership.stance.file != voters_digest(&m->voters);
}

/* A member that runs a role stays in its cluster, whatever has happened to its state file. Any
 * other member leaves the cluster with its state, although the run directory outlasts a stop. */
static bool runs_a_role(const struct kept *kept)
{
	for (uint8_t r = 0; kept != NULL && r < kept->role_count; r++)
		if (kept->roles[r].claim >= CLAIM_HOLDING)
			return true;
	return false;
}

/* Until a member has learned the voters of its cluster, the voters in its file stand in for them.
 * The stand-ins have STATE_ID_INITIAL, which no member draws, so they give this member no vote. */
void membership_begin(struct member *m, const struct durable *durable, const struct kept *kept)
{
	struct succession *stored = &m->membership.stored;
	stored->cluster_id = CLUSTER_ID_NONE;
	if (durable != NULL)
		*stored = durable->succession;
	const bool was_replaced = runs_a_role(kept) && kept->cluster_id != CLUSTER_ID_NONE &&
	                          kept->cluster_id != stored->cluster_id;
	if (was_replaced)
		*stored = (struct succession){.cluster_id = kept->cluster_id};
	if (was_replaced || m->voters.count == 0 || !membership_has_cluster(m))
		m->voters = setup_voters(m->setup);
	m->membership.next = *stored;
	m->membership.next_voters = m->voters;
	m->membership.ballot_until = INSTANT_PAST;
	name_voters(m);
}

uint64_t member_cluster_id(const struct member *m)
{
	return m->membership.next.cluster_id;
}

/* --- which members are present */

bool membership_is_passing(const struct member *m, uint8_t peer, struct instant now)
{
	const struct membership_peer *said = &m->membership.peers[peer];
	return said->has_parted &&
	       instant_before(now, instant_plus(said->parted_at, m->timing.lease));
}

static bool is_closed(const struct member *m, uint8_t p)
{
	const struct membership_peer *said = &m->membership.peers[p];
	if (p == m->setup->self)
		return membership_is_closed(m);
	return said->is_unsettled && m->membership.stored.id.number == 0 &&
	       peer_same_voters(m, p) && voters_include(m, p);
}

bool membership_is_reached(const struct member *m, uint8_t member, struct instant now)
{
	if (is_closed(m, member) || peer_is_relearning(m, member))
		return false;
	return peer_counts(m, member, now) ||
	       (membership_is_passing(m, member, now) && peer_is_fresh(m, member, now) &&
	        voters_include(m, member));
}

static bool is_present(const struct member *m, uint8_t p, struct instant now)
{
	const struct membership_peer *said = &m->membership.peers[p];
	if (p == m->setup->self)
		return !m->relearning && !membership_is_closed(m);
	if (said->has_section && said->stamp.incarnation == 0 && m->peers[p].abstaining)
		return false; /* the peer may be closed */
	return peer_is_fresh(m, p, now) && peer_same_voters(m, p) && !m->peers[p].relearning &&
	       !is_closed(m, p);
}

uint16_t membership_present(const struct member *m, struct instant now)
{
	uint16_t present = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (is_present(m, p, now))
			present |= member_bit(p);
	return present;
}

bool membership_has_quorum(const struct member *m, struct instant now)
{
	return !membership_is_closed(m) && voters_among(m, membership_present(m, now),
	                                                &m->voters) >= quorum_of(m->voters.count);
}

uint16_t membership_absent(const struct member *m, struct instant now)
{
	uint16_t absent = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (!m->setup->members[p].is_passive &&
		    (!peer_is_fresh(m, p, now) || !peer_same_voters(m, p)))
			absent |= member_bit(p);
	return absent;
}

/* While a member without its state abstains, a lease may still rest on the vote that it had. */
bool membership_is_complete(const struct member *m, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->peers[p].relearning && (!peer_has_lost_vote(m, p) || m->peers[p].abstaining))
			return false;
	return membership_absent(m, now) == 0 &&
	       voters_among(m, UINT16_MAX, &m->voters) == m->voters.count;
}

uint16_t membership_lost(const struct member *m, struct instant now)
{
	uint16_t lost = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (peer_is_fresh(m, p, now) && peer_has_lost_vote(m, p))
			lost |= member_bit(p);
	return lost;
}

uint16_t membership_doubted(const struct member *m, struct instant now)
{
	uint16_t translated = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->peers[p].is_translated)
			translated |= member_bit(p);
	return translated & membership_lost(m, now);
}

/*
 * Two nodes have no majority of acceptors once one disk is lost, with or without a passive witness.
 * But a lost state never answers again, so all voters that are left meet every later quorum, and
 * every earlier one unless a majority of the disks is gone. Even then no other generation is in use
 * while every member is in this one. Across NAT nothing shows that a state is lost: backups that
 * were restored in a test network say the same, while the originals still are a majority.
 */
bool membership_is_quorum(const struct member *m, uint16_t members, struct instant now)
{
	const uint8_t count = voters_among(m, members, &m->voters);
	if (count >= quorum_of(m->voters.count))
		return true;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (voters_include(m, p) && !set_has(members, p) && !peer_has_lost_vote(m, p) &&
		    !m->setup->members[p].is_passive)
			return false;
	return count > 0 && membership_is_complete(m, now) && membership_doubted(m, now) == 0;
}

/* --- receiving and reporting generations */

static bool have_drawn_ids(const struct voters *voters)
{
	for (uint8_t i = 0; i < voters->count; i++)
		if (voters->state_ids[i] != STATE_ID_INITIAL)
			return true;
	return false;
}

/*
 * Returns whether the page is from a later generation. A member is only ever in a generation that
 * was decided or forced, so one report is enough to follow it there, over any distance. The order
 * is total, so voter sets of one cluster that hear each other merge. In the first generation, the
 * voters that the founder stored replace those from a file. In a cluster that 0.9.0 founded the two
 * look alike, so only its first voters are believed.
 */
static bool is_later(const struct member *m, const struct heartbeat *page)
{
	const struct generation_id its = page->generation.succession.id,
				   own = m->membership.stored.id;
	const uint8_t count = page->generation.voters.count;
	if (page->cluster_id == CLUSTER_ID_NONE || !membership_has_cluster(m))
		return page->cluster_id != CLUSTER_ID_NONE;
	if (generation_newer(its, own) || generation_newer(own, its))
		return generation_newer(its, own);
	if (generation_is_first(own) && page->cluster_id != CLUSTER_ID_LEGACY)
		return have_drawn_ids(&page->generation.voters) && !have_drawn_ids(&m->voters);
	if (generation_is_first(own) &&
	    (page->state_id != STATE_ID_INITIAL || m->next_state_id != STATE_ID_INITIAL))
		return page->state_id == STATE_ID_INITIAL && page->voters != m->voters_id;
	return count != m->voters.count ? count > m->voters.count : page->voters > m->voters_id;
}

/* Only a node forces a quorum, which voids every in-sync set and overrules the voters. So only a
 * node is believed about a force that is new here. Ignoring a witness is like not hearing it. */
static bool may_lead(const struct member *m, uint8_t sender, struct generation_id its)
{
	return m->setup->members[sender].is_node || !membership_has_cluster(m) ||
	       generation_same_force(its, m->membership.stored.id);
}

static void follow(struct step *step, const struct generation_report *report)
{
	membership_enter(step, report->succession.cluster_id, report->succession.id,
	                 &report->succession.forcing, &report->voters);
	step->m->membership.next.is_contested = force_is_contested(step->m, report);
}

static bool is_successor(struct generation_id id, struct generation_id of)
{
	return generation_same_force(id, of) && id.number == of.number + 1;
}

/* Discards what was learned from the peer before the page `since`. */
static void restart_learning(struct member *m, uint8_t sender, struct stamp since)
{
	epochs_doubt_peer(&m->peers[sender]);
	m->membership.peers[sender].since = since;
}

/* Records that the peer or this member is about to be in another generation. */
static void part(struct step *step, uint8_t peer)
{
	struct membership_peer *said = &step->m->membership.peers[peer];
	if (!peer_same_voters(step->m, peer))
		return;
	said->has_parted = true;
	said->parted_at = step->now;
}

void membership_hear(struct step *step, uint8_t sender, const struct heartbeat *page)
{
	struct member *m = step->m;
	struct membership_peer *said = &m->membership.peers[sender];
	const bool has_moved = page->voters != m->peers[sender].voters;
	const bool is_other = has_moved || page->state_id != m->peers[sender].state_id;
	const bool may_have_settled = said->has_section && !page->has_generation &&
	                              (said->is_unsettled || said->stamp.incarnation == 0);
	if (is_other || page->has_generation != said->has_section)
		*said = (struct membership_peer){.has_section = page->has_generation,
		                                 .since = said->since,
		                                 .has_parted = said->has_parted,
		                                 .parted_at = said->parted_at};
	if (has_moved)
		part(step, sender);
	if (has_moved || (may_have_settled && !generation_is_first(m->membership.stored.id)))
		restart_learning(m, sender, page->stamp);
	m->membership.stirs &= (uint16_t)~member_bit(sender);
	if (page->has_generation || page->relearning || page->voters != m->voters_id)
		m->membership.stirs |= member_bit(sender);
	handover_hear(m, page);
}

void membership_hear_section(struct step *step, uint8_t sender, const struct heartbeat *page,
                             struct instant fresh_until)
{
	struct member *m = step->m;
	struct membership_peer *said = &m->membership.peers[sender];
	const struct succession *its = &page->generation.succession;
	if (page->generation.voters.count == 0 || !said->has_section ||
	    page->voters != m->peers[sender].voters ||
	    page->state_id != m->peers[sender].state_id || !stamp_newer(page->stamp, said->stamp) ||
	    !instant_before(step->now, fresh_until))
		return;
	if (!its->is_unsettled && !generation_is_first(its->id) &&
	    (said->is_unsettled || said->stamp.incarnation == 0))
		restart_learning(m, sender, page->stamp);
	said->stamp = page->stamp;
	said->is_unsettled = its->is_unsettled;
	said->is_contested = its->is_contested;
	said->promised = its->promised;
	said->accepted = its->accepted;
	said->change = its->change;
	said->stance = page->generation.stance;
	if (is_successor(its->id, m->membership.stored.id)) {
		m->membership.successor = page->voters;
		m->membership.successor_voters = page->generation.voters;
	}
	if (!membership_is_storing(m) && is_later(m, page) && may_lead(m, sender, its->id))
		follow(step, &page->generation);
}

void membership_fill_report(const struct member *m, struct generation_report *report)
{
	*report = (struct generation_report){.voters = m->voters,
	                                     .succession = m->membership.stored,
	                                     .stance = m->membership.stance};
}

/* --- the disk */

void membership_store(struct step *step)
{
	step->m->membership.next_write_seq = step_persist(step);
}

/*
 * An attempt to own a role ends with the generation that it began in, because its epoch may be
 * below what the new generation's voters have learned since they granted it. An owner stays and
 * asks the new majority, unless the generation was forced: a forced majority may not intersect the
 * old one.
 */
static void give_way(struct step *step, bool is_forced)
{
	/* An owner whose state file was lost comes from the first generation only in name. */
	is_forced = is_forced && !step->m->relearning;
	for (uint8_t r = 0; r < step->m->setup->role_count; r++)
		claim_give_way(step, r, is_forced);
}

void membership_enter(struct step *step, uint64_t cluster_id, struct generation_id id,
                      const struct forcing *forcing, const struct voters *voters)
{
	struct membership *membership = &step->m->membership;
	membership->next = (struct succession){.cluster_id = cluster_id,
	                                       .id = id,
	                                       .forcing = *forcing,
	                                       .is_unsettled = !generation_is_first(id)};
	membership->next_voters = *voters;
	membership_store(step);
	if (!generation_same_force(id, membership->stored.id) ||
	    !generation_newer(id, membership->stored.id))
		give_way(step, true);
}

void membership_continue_alone(struct step *step, struct generation_id id,
                               const struct forcing *forcing)
{
	struct member *m = step->m;
	m->membership.next =
	    (struct succession){.cluster_id = member_cluster_id(m), .id = id, .forcing = *forcing};
	m->membership.next_voters = (struct voters){1, {m->self_id}, {m->state_id}};
	membership_store(step);
}

static void note_entered(struct step *step, struct change change)
{
	const struct member *m = step->m;
	const uint8_t who = member_index(m, change.member);
	step_log(step,
	         (struct decision){.kind = DECISION_GENERATION,
	                           .epoch = m->membership.stored.id.number,
	                           .detail = (uint8_t)change.kind,
	                           .peer = who,
	                           .count = m->voters.count,
	                           .total = who != NO_MEMBER && m->setup->members[who].votes});
}

static void entered(struct step *step, struct generation_id before)
{
	struct member *m = step->m;
	struct membership *membership = &m->membership;
	const bool is_forced = !generation_same_force(membership->stored.id, before);
	const struct change change = change_between(&m->voters, &membership->next_voters);
	for (uint8_t p = 0; p < m->setup->member_count && !is_forced; p++)
		part(step, p);
	membership->previous = is_successor(membership->stored.id, before) ? m->voters_id : 0;
	membership->successor = 0;
	m->voters = membership->next_voters;
	membership->stance = (struct stance){0};
	membership->ballot_until = INSTANT_PAST;
	membership->is_informed = false;
	membership->longest = (struct span){0};
	const uint8_t w = setup_passive(m->setup);
	const bool has_witness = !is_forced && w != NO_MEMBER && peer_same_voters(m, w);
	name_voters(m);
	if (has_witness)
		/* the witness's vote stays valid; see passive.c */
		m->peers[w].voters = m->voters_id;
	recovery_refresh(m);
	epochs_doubt(m);
	/* Only a node of a pair enters a forced generation that is open at once; see two_node.c. */
	give_way(step, is_forced && membership->stored.is_unsettled);
	force_entered(step, is_forced);
	if (generation_is_first(membership->stored.id) && !m->relearning &&
	    voters_include(m, m->setup->self))
		step_log(step, (struct decision){.kind = DECISION_FORMED, .peer = NO_MEMBER});
	else if (!is_forced || membership->stored.id.number > 0)
		note_entered(step, change);
}

void membership_persisted(struct step *step)
{
	struct member *m = step->m;
	struct membership *membership = &m->membership;
	if (!membership_is_storing(m) || m->persisted < membership->next_write_seq)
		return;
	const struct succession before = membership->stored;
	membership->stored = membership->next;
	membership->next_write_seq = 0;
	step_changed(step);
	if (generation_digest(&membership->stored, &membership->next_voters) != m->voters_id)
		entered(step, before.id);
	else if (before.is_unsettled && !membership->stored.is_unsettled && before.id.number == 0 &&
	         voters_include(m, m->setup->self))
		step_log(step, (struct decision){.kind = DECISION_FORCE_OPEN, .peer = NO_MEMBER});
}

/* --- each step */

static bool has_own_news(const struct member *m)
{
	const struct succession *own = &m->membership.stored;
	return own->is_unsettled || (own->accepted != 0 && !m->relearning);
}

/* Returns whether a peer has to learn of this generation, or which voters this member's file
 * names. */
static bool is_asked(const struct member *m, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if ((m->membership.stirs & member_bit(p)) != 0 && peer_is_heard(m, p, now) &&
		    (!peer_same_voters(m, p) ||
		     m->membership.peers[p].stance.desired.kind != CHANGE_NONE))
			return true;
	return false;
}

static bool is_calm(const struct member *m)
{
	return !m->membership.speaks && m->membership.stirs == 0 && !has_own_news(m) &&
	       !m->file_voters_differ && m->setup->drop_voter_after.ns == 0;
}

void membership_update(struct step *step)
{
	struct member *m = step->m;
	struct membership *membership = &m->membership;
	if (is_calm(m))
		return;
	force_update(step);
	handover_update(step);
	paxos_update(step);
	const bool speaks = has_own_news(m) || membership->stance.desired.kind != CHANGE_NONE ||
	                    is_asked(m, step->now);
	if (speaks && !membership->speaks)
		step_changed(step);
	membership->speaks = speaks;
}

void membership_count_reached(struct step *step)
{
	struct member *m = step->m;
	uint8_t heard = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		heard = (uint8_t)(heard + membership_is_reached(m, p, step->now));
	bool seen = heard >= quorum_of(m->voters.count);
	if (seen == m->quorum_seen || (!seen && two_node_is_taking_over(m)))
		return;
	m->quorum_seen = seen;
	step_log(step, (struct decision){.kind = seen ? DECISION_QUORUM_SEEN : DECISION_QUORUM_LOST,
	                                 .peer = NO_MEMBER,
	                                 .count = heard,
	                                 .total = m->voters.count});
}
