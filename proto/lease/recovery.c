/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member that has lost its stored state does not know what it promised, accepted or acknowledged.
 * So it never speaks for that state again: a voter is a member together with a state id, and this
 * member draws a new one. Until the others have removed the old voter it gives no vote; then they
 * add it like any new member (proposal.c). As in etcd, where a wiped member has to be replaced.
 *
 * A state that is damaged, or was restored from a backup, counts as lost in the same way. What is
 * left of it serves as a lower bound for epochs and records, and names the cluster.
 *
 * A member names a state id only when that is on its disk, so others may rely on it.
 */
#include "proto/lease/recovery.h"

#include "proto/lease/long_promise.h"
#include "proto/lease/peer_limits.h"
#include "proto/state/step.h"
#include "proto/state/voter_set.h"

/* If a member's incarnation number is outbid twice within this time, another machine is using the
 * member's identity. */
enum { OUTBID_MS = 60000 };

static void draw_state_id(struct step *step)
{
	const struct span drawn = step_jitter(step, (struct span){STATE_ID_UNKNOWN - 1});
	step->m->next_state_id = 1 + (uint32_t)drawn.ns;
	step->m->state_id_write_seq = step_persist(step);
}

void recovery_need_state_id(struct step *step)
{
	if (step->m->next_state_id == STATE_ID_UNKNOWN)
		draw_state_id(step);
}

void recovery_refresh(struct member *m)
{
	m->relearning = m->state_id == STATE_ID_UNKNOWN || !membership_has_cluster(m) ||
	                voters_have_other_state(&m->voters, m->self_id, m->state_id);
}

/* Treats the stored state as lost. The state is no newer than the outdated incarnation number, so
 * an old copy of the disk or of the whole machine was restored. */
static void distrust_state(struct step *step)
{
	struct member *m = step->m;
	if (m->next_state_id == STATE_ID_UNKNOWN)
		return;
	if (m->persisted != 0 && !m->relearning) /* otherwise logged when this member joins */
		step_log(step, (struct decision){.kind = DECISION_STATE_LOST, .peer = NO_MEMBER});
	m->state_id = STATE_ID_UNKNOWN;
	draw_state_id(step);
	recovery_refresh(m);
	m->abstaining = true;
	m->abstain_until =
	    instant_later(m->abstain_until, instant_plus(step->now, long_promise_longest(m)));
}

/* Peers remember a later incarnation of this member than it does itself: its stored state was lost
 * or rolled back. Without a claim nothing depends on the old number. Two machines that are the same
 * member outbid each other forever, so each is given a lease to be heard. */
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
	m->pages_due = false; /* nothing is sent until the new incarnation is on disk */
	step_changed(step);
	step_log(step, (struct decision){.kind = DECISION_INCARNATION_TAKEN,
	                                 .count = m->outbid_count,
	                                 .peer = NO_MEMBER,
	                                 .epoch = m->incarnation});
	distrust_state(step);
}

static void use_state_id(struct step *step)
{
	struct member *m = step->m;
	m->state_id = m->next_state_id;
	recovery_refresh(m);
	abstention_update(step); /* this member may now be a voter of a forced generation */
	step_changed(step);
}

void recovery_update(struct step *step)
{
	struct member *m = step->m;
	if (m->state_id != m->next_state_id && m->persisted >= m->state_id_write_seq)
		use_state_id(step);
	recovery_need_state_id(step);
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
