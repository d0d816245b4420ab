/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How a member finds out that it lost its memory, and when it has learned enough from the others to
 * vote again.
 */
#include "proto/lease/recovery.h"

#include "proto/lease/epochs.h"
#include "proto/lease/peer_limits.h"
#include "proto/lease/record.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/state/voter_set.h"

/* A member that loses the number of its incarnation again within this time loses it to another
 * machine. */
enum { OUTBID_MS = 60000 };

/* What else is stored here is no newer than the number of this incarnation: an old copy was put
 * back, of the disk or of the whole machine. It is as good as lost, and a floor for what is learned
 * again. */
static void distrust_state(struct step *step)
{
	struct member *m = step->m;
	if (m->relearning)
		return;
	m->relearning = m->state_lost = m->membership.has_known = true;
	m->relearned_write_seq = 0;
	m->relearned_at = INSTANT_NEVER;
	/* What was heard before was not taken for more than this member knew itself. */
	epochs_doubt(m);
	m->abstaining = true;
	m->abstain_until =
	    instant_later(m->abstain_until, instant_plus(step->now, m->longest_promise));
	if (m->persisted != 0) /* otherwise logged when this member joins */
		step_log(step, (struct decision){.kind = DECISION_STATE_LOST, .peer = NO_MEMBER});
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

/* A member without memory votes again when so many others were heard that what it promised, granted
 * and stored before is known to one of them; see epochs.c. It has to hear a whole heartbeat of
 * each, as any page may hold what it must learn. */
void recovery_update(struct step *step)
{
	struct member *m = step->m;
	if (!m->relearning || m->relearned_write_seq != 0)
		return;
	uint8_t heard = 0, also_relearning = 0, late = 0, empty = 0;
	bool some_remember = false;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer *peer = &m->peers[p];
		some_remember |= peer_limits_is_ahead(m, p);
		if (p == m->setup->self || !peer->is_learned || !peer_same_voters(m, p) ||
		    !voters_contain(&m->voters, m->setup->members[p].id) ||
		    !handover_is_untouched(m, p))
			continue;
		heard++;
		also_relearning += peer->new_with_us;
		late = (uint8_t)(late + peer->vouches_late);
		empty = (uint8_t)(empty + (peer->relearning && !peer->vouches_late));
	}
	bool self_votes = voters_contain(&m->voters, m->self_id);
	uint8_t others = (uint8_t)(m->voters.count - self_votes);
	uint8_t quorum = quorum_of(m->voters.count);
	/* Another member that lost its disk does not replace an absent one, which may be the last
	 * that knows. Only with all members present is there nothing to wait for. */
	if (heard == others)
		late = (uint8_t)(late + empty);
	/* An acknowledged command is on the disks of a quorum, so of one of as many others. */
	bool is_enough =
	    heard >= (quorum < others ? quorum : others) && epochs_suffice(m, heard, late);
	/* A cluster that starts for the first time has no history, so nothing can be missed unless
	 * a majority lost its disks at once. */
	bool all_new = !some_remember && heard == also_relearning && heard + self_votes >= quorum;
	is_enough = is_enough && (!m->membership.stored.is_unsettled || handover_is_vouched(m));
	all_new = all_new && handover_may_be_new(m, heard == others, step->now);
	if (!is_enough && !all_new)
		return;
	/* What was learned must be on disk before it is relied on: the same snapshot says both. */
	m->relearned_write_seq = step_persist(step);
	step_log(step,
	         (struct decision){.kind = DECISION_RELEARNED, .peer = NO_MEMBER, .count = heard});
}

/*
 * While its memory is lost this member cannot know for how long it promised what. Whomever it
 * promised to, every majority it hears to relearn has a member that knows of a promise as long: the
 * claimant or one that promised the same. So it abstains for the longest it hears of, until it has
 * relearned.
 */
void recovery_promise(struct step *step, struct span longest)
{
	struct member *m = step->m;
	if (!m->state_lost)
		return;
	struct instant before = m->abstain_until;
	longest = promise_capped(longest);
	record_need_promise(step, longest);
	m->abstain_until = instant_later(before, instant_plus(m->started_at, longest));
	if (instant_before(before, m->abstain_until))
		epochs_doubt_late(m);
	m->abstaining = instant_before(step->now, m->abstain_until);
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

void recovery_end_with(struct member *m, uint64_t snapshot)
{
	if (m->relearning)
		m->relearned_write_seq = snapshot;
}
