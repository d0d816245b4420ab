/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state machine of this member's claim to one role.
 *
 *     none ----> seeking ----> holding ----> releasing ----> none
 *      ^___________|  (withdrawn)
 *
 * Policy decides when to seek, start and release; every function here checks for itself whether
 * that is allowed. So no policy can start a role without a lease, keep it past the end of the
 * lease, or say `none` while it is up. An expired lease never comes back.
 */
#include "proto/lease/claim.h"

#include <assert.h>

#include "proto/lease/epochs.h"
#include "proto/lease/hold.h"
#include "proto/lease/lease.h"
#include "proto/lease/long_promise.h"
#include "proto/lease/record.h"
#include "proto/lease/release.h"
#include "proto/lease/retract.h"
#include "proto/lease/sharing.h"
#include "proto/lease/voter.h"
#include "proto/lease/voting.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"

/* --- a later owner */

/*
 * Returns another node that owns the role at a later epoch, or NO_MEMBER. With clocks within the
 * drift bound, no majority grants a later epoch while this lease runs. So this machine's clock has
 * stopped, as when a hypervisor pauses it, and the lease really ended long ago.
 */
static uint8_t superseded_by(const struct member *m, uint8_t r)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer_role_report *heard = &m->peers[p].roles[r];
		const struct role_report *report = &heard->report;
		if (p == m->setup->self || !heard->known || !report->is_candidate ||
		    report->claim_epoch <= m->roles[r].claim.epoch)
			continue;
		if (report->claim == CLAIM_HOLDING || report->claim == CLAIM_RELEASING)
			return p;
	}
	return NO_MEMBER;
}

/* Ends the lease of a claim when a later owner is known. */
static void superseded_update(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	uint8_t owner = superseded_by(step->m, r);
	/* Only an owner writes a record, so a record of a later epoch proves a later owner. And
	 * after the last record of an epoch, this owner could carry out no command. */
	if (role->record.epoch > role->claim.epoch || record_is_last(&role->record))
		lease_shorten(&role->claim, step->now);
	if (owner == NO_MEMBER)
		return;
	uint64_t epoch = step->m->peers[owner].roles[r].report.claim_epoch;
	if (epoch > role->noted_owner_epoch)
		step_log(step, (struct decision){.kind = DECISION_OWNER_SEEN,
		                                 .role = role->id,
		                                 .peer = owner,
		                                 .epoch = epoch});
	role_set_owner(role, step->m->setup->members[owner].id, epoch);
	lease_shorten(&role->claim, step->now);
}

/* --- a release that fails or is late: reported here and by the others; moves no vote */

/* Logs that the role may still be running on this node. */
static void log_overdue(struct step *step, uint8_t r)
{
	const struct role *role = &step->m->roles[r];
	step_log(step, (struct decision){.kind = DECISION_MAY_RUN,
	                                 .role = role->id,
	                                 .epoch = role->claim.epoch,
	                                 .peer = NO_MEMBER,
	                                 .span = instant_since(step->now, role->claim.lease_end)});
}

/* Detects an overdue release: the other members have waited for `release` and may start the role
 * now. A resource that was not proven down by then, such as a script whose `stop` takes longer, may
 * run twice from now on. Every member reports this, and the claim stays until the resource is
 * proven down. A host that was frozen notices the expiry late; it gets another half of `release`,
 * after which usually nothing is left. */
void overdue_update(struct step *step, uint8_t r)
{
	struct claim *claim = &step->m->roles[r].claim;
	if (claim->state != CLAIM_RELEASING || !claim->forced || claim->may_run)
		return;
	struct span half = span_divided(claim->release_limit, 2);
	if (!step_reached(step, instant_later(instant_plus(claim->lease_end, claim->release_limit),
	                                      instant_plus(claim->forced_at, half))))
		return;
	claim->may_run = true;
	step_changed(step);
	log_overdue(step, r);
}

/* After a failed stop the lease is still renewed, so no other node starts the role. A forced
 * release may repeat the stop until overdue_update finds it overdue. */
void overdue_stop_failed(struct step *step, uint8_t r, uint64_t epoch)
{
	struct claim *claim = &step->m->roles[r].claim;
	if (claim->state != CLAIM_RELEASING || claim->epoch != epoch || claim->forced ||
	    claim->may_run)
		return;
	overdue_give_up(step, r);
	log_overdue(step, r);
}

void overdue_give_up(struct step *step, uint8_t r)
{
	struct claim *claim = &step->m->roles[r].claim;
	if (claim->state != CLAIM_RELEASING || claim->may_run)
		return;
	claim->may_run = true;
	step_changed(step);
}

void overdue_hear(struct step *step, uint8_t sender, const struct peer_role_report *before,
                  const struct role_report *report)
{
	bool might = before->known && before->report.may_run;
	if (might == report->may_run)
		return;
	step_log(step, (struct decision){.kind = might ? DECISION_PROVEN_DOWN : DECISION_MAY_RUN,
	                                 .role = report->role,
	                                 .epoch = report->claim_epoch,
	                                 .peer = sender});
}

/* --- the states */

static void enter(struct step *step, uint8_t r, enum claim_state state)
{
	static const unsigned allowed[CLAIM_STATES] = {
	    [CLAIM_NONE] = 1u << CLAIM_SEEKING,
	    [CLAIM_SEEKING] = 1u << CLAIM_HOLDING | 1u << CLAIM_NONE,
	    [CLAIM_HOLDING] = 1u << CLAIM_RELEASING,
	    [CLAIM_RELEASING] = 1u << CLAIM_NONE,
	};
	struct claim *claim = &step->m->roles[r].claim;
	assert(allowed[claim->state] & 1u << state);
	claim->state = state;
	claim->since = step->now;
	claim->may_run = false;
	/* Reset the policy's fields, which belong to the claim state that is ending. */
	claim->policy.open_since = claim->policy.reserved_since = INSTANT_NEVER;
	claim->policy.maintained = MAINTAINED_NOTHING;
	claim->policy.failure_due = claim->policy.deferral_noted = claim->policy.is_resumed = false;
	step_changed(step);
}

/* Returns the epoch that a new claim must exceed. It covers every epoch seen, so that an old grant
 * never counts for a new claim, and all earlier generations, whose voters may be off or have lost
 * their disks. */
static uint64_t used_epoch(const struct member *m, const struct role *role)
{
	const uint64_t first = generation_epoch(m->membership.stored.id);
	const uint64_t used =
	    role->voter.seen > role->claim.epoch ? role->voter.seen : role->claim.epoch;
	return used > first ? used : first;
}

bool claim_is_stored(const struct member *m, uint8_t r)
{
	const struct role *role = &m->roles[r];
	uint64_t used = used_epoch(m, role);
	if (m->epoch_jump > used)
		used = m->epoch_jump;
	return m->persisted >= m->incarnation_write_seq && used < m->reserved_on_disk &&
	       !record_newer(&role->record, &role->stored) &&
	       timing_promise(m->timing).ns <= m->longest_on_disk.ns &&
	       long_promise_is_stored(m, r, release_whole(m, r));
}

void claim_begin(struct role *role, struct instant now)
{
	lease_shorten(&role->claim, INSTANT_PAST);
	role->claim.confirmed_at = INSTANT_PAST;
	role->claim.since = now;
}

void claim_restore(struct role *role, bool holds, enum role_phase phase, struct instant now)
{
	assert(role->claim.state == CLAIM_NONE);
	role->claim.state = holds ? CLAIM_HOLDING : CLAIM_RELEASING;
	role->claim.since = now;
	role->phase = holds ? phase : PHASE_STOPPING;
	role->up_since = role->phase == PHASE_UP ? now : INSTANT_NEVER;
}

/* --- what policy may ask for */

bool claim_seek(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	struct claim *claim = &role->claim;
	if (claim->state > CLAIM_SEEKING || m->left || !claim_is_stored(m, r))
		return false;
	if (claim->state == CLAIM_SEEKING)
		enter(step, r, CLAIM_NONE);
	epochs_jump(step);
	claim->epoch = used_epoch(m, role) + 1;
	voter_raise_seen(&role->voter, claim->epoch);
	sharing_take(claim, &m->setup->roles[r].identities);
	claim->first_seq = m->seq + 1;
	lease_shorten(claim, INSTANT_PAST);
	claim->confirmed_at = INSTANT_PAST;
	claim->successor = 0;
	claim->forced = false;
	claim->is_held = claim->is_gated = false;
	enter(step, r, CLAIM_SEEKING);
	release_begin(m, r);
	return true;
}

static void end_claim(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	enter(step, r, CLAIM_NONE);
	(void)voting_none(step, r, m->self_id, (struct stamp){m->incarnation, m->seq + 1});
}

bool claim_withdraw(struct step *step, uint8_t r)
{
	const struct role *role = &step->m->roles[r];
	if (role->claim.state != CLAIM_SEEKING)
		return false;
	step_log(step, (struct decision){.kind = DECISION_WITHDRAWN,
	                                 .role = role->id,
	                                 .epoch = role->claim.epoch,
	                                 .peer = NO_MEMBER,
	                                 .count = lease_votes(step, r),
	                                 .total = step->m->voters.count});
	end_claim(step, r);
	return true;
}

bool claim_acquire(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	if (role->claim.state != CLAIM_SEEKING || !instant_before(step->now, role->claim.lease_end))
		return false;
	enter(step, r, CLAIM_HOLDING);
	role->claim.won = role->claim.epoch;
	role_set_owner(role, m->self_id, role->claim.epoch);
	step_log(step, (struct decision){.kind = DECISION_TAKEN,
	                                 .role = role->id,
	                                 .peer = NO_MEMBER,
	                                 .epoch = role->claim.epoch,
	                                 .count = lease_votes(step, r),
	                                 .total = m->voters.count,
	                                 .span = instant_since(role->claim.lease_end, step->now)});
	record_restamp(step, r);
	return true;
}

bool member_may_act(const struct member *m, uint8_t role, struct instant now)
{
	assert(role < m->setup->role_count);
	const struct claim *claim = &m->roles[role].claim;
	return claim->state == CLAIM_HOLDING && instant_before(now, claim->lease_end) &&
	       !instant_before(claim->confirmed_at, m->reconfirm_since) && !claim->grows;
}

bool claim_start(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	const bool is_wanted = role->record.wanted == WANTED_STARTED && !role->operation.active &&
	                       !step->m->paused && !step->m->leaving;
	if (role->phase != PHASE_DOWN || !is_wanted || !member_may_act(step->m, r, step->now))
		return false;
	role->phase = PHASE_STARTING;
	step_changed(step);
	step->started |= role_bit(r);
	step_start(step, r);
	return true;
}

static void begin_release(struct step *step, uint8_t r, uint64_t successor)
{
	struct role *role = &step->m->roles[r];
	role->claim.successor = successor;
	role->phase = PHASE_STOPPING;
	role->up_since = INSTANT_NEVER;
	role->operation.active = false;
	if (role->claim.state == CLAIM_HOLDING)
		enter(step, r, CLAIM_RELEASING);
}

bool claim_release(struct step *step, uint8_t r, enum release_reason reason, uint64_t successor)
{
	struct claim *claim = &step->m->roles[r].claim;
	/* The effects of a step have no order, so a start could overtake this release. */
	if (claim->state != CLAIM_HOLDING || set_has(step->started, r))
		return false;
	claim->reason = reason;
	claim->release_due = true;
	begin_release(step, r, successor);
	return true;
}

bool claim_stop(struct step *step, uint8_t r)
{
	struct claim *claim = &step->m->roles[r].claim;
	if (!claim->release_due)
		return false;
	claim->release_due = false;
	if (claim->may_run)
		log_overdue(step, r);
	step_release(step, r);
	return true;
}

/* --- what happens whatever policy asks */

void claim_renew(struct step *step, uint8_t r)
{
	const struct claim *claim = &step->m->roles[r].claim;
	if (claim->state != CLAIM_SEEKING && instant_before(step->now, claim->lease_end))
		superseded_update(step, r);
	if (lease_update(step, r))
		hold_alone(step, r);
	sharing_update(step, r);
}

bool claim_is_expiring(struct step *step, uint8_t r)
{
	const struct claim *claim = &step->m->roles[r].claim;
	return (claim->state == CLAIM_HOLDING ||
	        (claim->state == CLAIM_RELEASING && !claim->forced)) &&
	       step_reached(step, claim->lease_end);
}

void claim_expire(struct step *step, uint8_t r)
{
	struct claim *claim = &step->m->roles[r].claim;
	claim->forced = true;
	claim->forced_at = step->now;
	claim->release_due = false;
	claim->policy.placed = false;
	begin_release(step, r, 0);
	if (retract_is_offered(step->m, r, step->now))
		step_changed(step);
	step_release(step, r);
}

void claim_give_way(struct step *step, uint8_t r, bool ends_lease)
{
	struct claim *claim = &step->m->roles[r].claim;
	if (claim_withdraw(step, r)) {
		/* no back-off, as the seeker has lost no election */
		claim->policy.seek_after = step->now;
	} else if (claim->state != CLAIM_NONE && ends_lease) {
		lease_shorten(claim, step->now);
	}
}

/* --- what the resources answer */

void claim_started(struct step *step, uint8_t r, uint64_t epoch)
{
	struct role *role = &step->m->roles[r];
	if (role->claim.state != CLAIM_HOLDING || role->claim.epoch != epoch)
		return;
	role->claim.policy.failure_due = false;
	if (role->phase != PHASE_STARTING)
		return;
	role->phase = PHASE_UP;
	role->up_since = step->now;
	step_changed(step);
	step_log(step, (struct decision){.kind = DECISION_UP,
	                                 .role = role->id,
	                                 .epoch = epoch,
	                                 .peer = NO_MEMBER,
	                                 .span = instant_since(step->now, role->claim.since)});
}

bool claim_released(struct step *step, uint8_t r, uint64_t epoch)
{
	struct role *role = &step->m->roles[r];
	const struct claim *claim = &role->claim;
	if (claim->state != CLAIM_RELEASING || claim->epoch != epoch)
		return false;
	role->phase = PHASE_DOWN;
	step_log(step, (struct decision){.kind = DECISION_RELEASED,
	                                 .role = role->id,
	                                 .epoch = epoch,
	                                 .span = instant_since(step->now, claim->since),
	                                 .peer = member_index(step->m, claim->successor)});
	end_claim(step, r);
	return true;
}
