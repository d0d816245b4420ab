/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member that has lost its stored state does not know what it promised, accepted or acknowledged.
 * So it never speaks for that state again: a voter is a member together with a state id, and this
 * member draws a new one. Until the others have removed the old voter it gives no vote; then they
 * add it like any new member (proposal.c). As in etcd, where a wiped member has to be replaced.
 *
 * The exception is the first start: a majority that has no state at the same time forms a cluster,
 * with STATE_ID_INITIAL. A member names an id only when it is on disk, so others may rely on it.
 */
#include "proto/lease/recovery.h"

#include "proto/lease/peer_limits.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/state/voter_set.h"

/* A member that loses the number of its incarnation again within this time loses it to another
 * machine. */
enum { OUTBID_MS = 60000 };

static void store_state_id(struct step *step, uint32_t state_id)
{
	step->m->next_state_id = state_id;
	step->m->state_id_write_seq = step_persist(step);
}

static void draw_state_id(struct step *step)
{
	store_state_id(step,
	               1 + (uint32_t)step_jitter(step, (struct span){STATE_ID_UNKNOWN - 1}).ns);
}

void recovery_need_state_id(struct step *step)
{
	if (step->m->next_state_id == STATE_ID_UNKNOWN)
		draw_state_id(step);
}

void recovery_refresh(struct member *m)
{
	m->relearning = m->state_id == STATE_ID_UNKNOWN ||
	                voters_have_other_state(&m->voters, m->self_id, m->state_id);
}

/* What else is stored here is no newer than the number of this incarnation: an old copy was put
 * back, of the disk or of the whole machine. It is as good as lost. */
static void distrust_state(struct step *step)
{
	struct member *m = step->m;
	if (m->next_state_id == STATE_ID_UNKNOWN)
		return;
	if (m->persisted != 0 && !m->relearning) /* otherwise logged when this member joins */
		step_log(step, (struct decision){.kind = DECISION_STATE_LOST, .peer = NO_MEMBER});
	m->state_id = STATE_ID_UNKNOWN;
	m->relearned_at = INSTANT_NEVER;
	draw_state_id(step);
	recovery_refresh(m);
	m->abstaining = true;
	m->abstain_until =
	    instant_later(m->abstain_until, instant_plus(step->now, m->longest_promise));
}

/* Peers remember a later incarnation of this member than it does itself: its stored state was lost
 * or rolled back. Without a claim nothing depends on the old number. Two machines that are the same
 * member outbid each other for ever, so each is given a lease to be heard. */
void recovery_incarnation(struct step *step, uint8_t sender, struct stamp heard)
{
	struct member *m = step->m;
	struct stamp own = {m->incarnation, m->seq};
	if (!stamp_newer(heard, own) || heard.incarnation >= INCARNATION_MAX ||
	    !peer_limits_incarnation(step, sender, heard.incarnation) ||
	    instant_before(step->now, instant_plus(m->outbid_at, m->timing.lease)))
		return;
	for (uint8_t r = 0; r < m->role_count; r++)
		if (m->roles[r].claim.state != CLAIM_NONE)
			return;
	if (!peer_limits_restart(step, sender))
		return;
	bool again = instant_before(step->now, instant_plus(m->outbid_at, span_ms(OUTBID_MS)));
	m->outbid_count = again ? m->outbid_count + 1 : 1;
	m->outbid_at = step->now;
	m->incarnation = heard.incarnation + 1;
	m->incarnation_write_seq = step_persist(step);
	m->pages_due = false; /* nothing is sent until that is on disk */
	step_changed(step);
	step_log(step, (struct decision){.kind = DECISION_INCARNATION_TAKEN,
	                                 .count = m->outbid_count,
	                                 .peer = NO_MEMBER,
	                                 .epoch = m->incarnation});
	distrust_state(step);
}

/* --- the first start */

/* Some voter had its state before this member lost its own or was first started; or this member has
 * its voters from others. */
static bool cluster_exists(const struct member *m, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self && peer_is_fresh(m, p, now) && peer_same_voters(m, p) &&
		    voters_include(m, p) && !m->peers[p].new_with_us)
			return true;
	return !generation_is_first(m->membership.next.id) || m->file_voters_differ;
}

/* A cluster with other voters, which this member has yet to follow. However long ago it was heard,
 * it may still run behind a partition. */
static bool has_heard_of_cluster(const struct member *m)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (instant_before(INSTANT_PAST, m->peers[p].heard_at) && !peer_same_voters(m, p) &&
		    m->peers[p].state_id != STATE_ID_UNKNOWN)
			return true;
	return m->membership.stored.is_joining || membership_is_storing(m);
}

/*
 * New members that are a majority of their file must not form a cluster beside one that runs. So
 * they listen for the rest while they abstain anyway. They end that wait together: one that went
 * ahead alone would be taken for a cluster by the others after a restart, and be no majority.
 */
static bool may_form_cluster(const struct member *m, struct instant now)
{
	uint16_t heard = member_bit(m->setup->self), done = m->abstaining ? 0 : heard;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer *peer = &m->peers[p];
		const bool is_new = peer->new_with_us && peer->is_learned && peer_same_voters(m, p);
		if (is_new || m->setup->members[p].is_passive)
			heard |= member_bit(p);
		if (is_new && peer_is_fresh(m, p, now) && !peer->abstaining &&
		    !instant_before(peer->heard_at, m->abstain_until))
			done |= member_bit(p);
	}
	const bool has_listened = m->voters.count > 1 || m->setup->member_count == 1;
	return (has_listened && voters_among(m, heard, &m->voters) == m->voters.count) ||
	       voters_among(m, done, &m->voters) >= quorum_of(m->voters.count);
}

static void use_state_id(struct step *step)
{
	struct member *m = step->m;
	m->state_id = m->next_state_id;
	recovery_refresh(m);
	abstention_update(step); /* it may be a voter of a forced generation now */
	step_changed(step);
	if (m->state_id != STATE_ID_INITIAL)
		return;
	m->relearned_at = step->now;
	step_log(step, (struct decision){.kind = DECISION_FORMED, .peer = NO_MEMBER});
}

void recovery_update(struct step *step)
{
	struct member *m = step->m;
	if (m->state_id != m->next_state_id && m->persisted >= m->state_id_write_seq)
		use_state_id(step);
	if (m->next_state_id != STATE_ID_UNKNOWN)
		return;
	if (cluster_exists(m, step->now))
		draw_state_id(step);
	else if (!has_heard_of_cluster(m) && may_form_cluster(m, step->now))
		store_state_id(step, STATE_ID_INITIAL);
}

void abstention_update(struct step *step)
{
	struct member *m = step->m;
	m->abstaining |= membership_is_closed(m);
	if (!m->abstaining || !step_reached(step, m->abstain_until) || membership_is_closed(m))
		return;
	m->abstaining = false;
	step_changed(step);
	step_log(step, (struct decision){.kind = DECISION_ABSTENTION_OVER, .peer = NO_MEMBER});
}
