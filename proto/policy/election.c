/* SPDX-License-Identifier: Apache-2.0 */
/*
 * This member's claim to one role, from seeking to released.
 *
 *     none ----> seeking ----> holding ----> releasing ----> none
 *       ^___________|  (withdrawn)
 *
 * The only assignments to claim.state are in enter(). A lease that ended never comes back, and the
 * claim stays `releasing` until the resources are down, whatever happens to the lease: what a voter
 * hears as `none` frees its promise.
 */
#include "proto/policy/election.h"

#include <assert.h>

#include "proto/lease/ballot.h"
#include "proto/lease/epochs.h"
#include "proto/lease/lease.h"
#include "proto/lease/overdue.h"
#include "proto/lease/record.h"
#include "proto/lease/retract.h"
#include "proto/lease/sharing.h"
#include "proto/lease/superseded.h"
#include "proto/policy/candidacy.h"
#include "proto/policy/cause.h"
#include "proto/policy/client_path.h"
#include "proto/policy/disarm.h"
#include "proto/policy/failback.h"
#include "proto/policy/flapping.h"
#include "proto/policy/maintenance.h"
#include "proto/policy/pace.h"
#include "proto/policy/placement.h"
#include "proto/policy/quarantine.h"
#include "proto/policy/rank.h"
#include "proto/policy/request.h"
#include "proto/policy/retire.h"
#include "proto/policy/retry.h"
#include "proto/policy/split_vote.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"

/* The failures of a role are forgiven after it was up for as long as FORGIVEN. */
enum { FORGIVEN_S = 900, FAILURES_MAX = 100 };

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
	claim->open_since = claim->reserved_since = INSTANT_NEVER;
	claim->may_run = false;
	claim->maintained = MAINTAINED_NOTHING;
	claim->failure_due = claim->deferral_noted = false;
	step_changed(step);
}

static void seek(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	struct claim *claim = &role->claim;
	epochs_jump(step);
	uint64_t used = role->voter.seen > claim->epoch ? role->voter.seen : claim->epoch;
	/* Above everything seen, so that an old grant never counts for this claim. */
	claim->epoch = used + 1;
	sharing_take(claim, &m->setup->roles[r].identities);
	claim->first_seq = m->seq + 1;
	claim->lease_end = INSTANT_PAST;
	claim->confirmed_at = INSTANT_PAST;
	claim->successor = 0;
	claim->placed = role->successor_placed && candidacy_is_successor(step, r) &&
	                !rank_is_home(m, r, step->now);
	claim->forced = false;
	claim->waits_noted = 0;
	claim->is_held = claim->is_gated = false;
	claim->is_repeated = claim->was_split = false;
	claim->candidacy_deadline = instant_plus(step->now, span_times(m->timing.heartbeat, 4));
	enter(step, r, CLAIM_SEEKING);
	step_note(step, (struct note){.kind = NOTE_SEEKING,
	                              .role = role->id,
	                              .epoch = claim->epoch,
	                              .peer = NO_MEMBER,
	                              .count = rank_own(step, r)});
}

static void withdraw(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	step_note(step, (struct note){.kind = NOTE_WITHDRAWN,
	                              .role = role->id,
	                              .epoch = role->claim.epoch,
	                              .peer = NO_MEMBER,
	                              .count = lease_votes(step, r),
	                              .total = m->voters.count});
	enter(step, r, CLAIM_NONE);
	(void)ballot_none(step, r, m->self_id, (struct stamp){m->incarnation, m->seq + 1});
	uint8_t rank = rank_own(step, r);
	struct span backoff = step_jitter(step, span_times(m->timing.heartbeat, 3));
	backoff.ns += m->timing.heartbeat.ns / 2 * rank;
	role->claim.candidacy_after = instant_plus(step->now, backoff);
}

void election_give_way(struct step *step, uint8_t r, bool ends_lease)
{
	struct claim *claim = &step->m->roles[r].claim;
	if (claim->state == CLAIM_SEEKING) {
		withdraw(step, r);
		claim->candidacy_after = step->now; /* it has lost no contest */
	} else if (claim->state != CLAIM_NONE && ends_lease) {
		claim->lease_end = instant_earlier(claim->lease_end, step->now);
	}
}

static void seek_again(struct step *step, uint8_t r)
{
	enter(step, r, CLAIM_NONE);
	seek(step, r);
	step->m->roles[r].claim.is_repeated = true;
	lease_update(step, r);
}

static void take(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	enter(step, r, CLAIM_HOLDING);
	role->claim.won = role->claim.epoch;
	role->better_since = INSTANT_NEVER;
	failback_taken(step, r);
	if (role->successor_placed && candidacy_is_successor(step, r))
		(void)quarantine_clear(step);
	flapping_see_owner(step, r, m->self_id);
	cause_take(m, r);
	step_note(step, (struct note){.kind = NOTE_TAKEN,
	                              .role = role->id,
	                              .peer = NO_MEMBER,
	                              .epoch = role->claim.epoch,
	                              .count = lease_votes(step, r),
	                              .total = m->voters.count,
	                              .span = instant_since(role->claim.lease_end, step->now)});
	record_restamp(step, r);
}

static void seeking_update(struct step *step, uint8_t r)
{
	struct claim *claim = &step->m->roles[r].claim;
	contest_update(step, r);
	if (!instant_before(step->now, claim->lease_end) && contest_has_spent_epoch(step, r) &&
	    candidacy_disk_is_ready(step->m, r))
		seek_again(step, r);
	if (instant_before(step->now, claim->lease_end))
		take(step, r);
	else if (contest_is_lost(step, r) || step_reached(step, claim->candidacy_deadline))
		withdraw(step, r);
}

static void note_releasing(struct step *step, uint8_t r, struct constraint constraint,
                           uint8_t asked_on)
{
	const struct role *role = &step->m->roles[r];
	step_note(step, (struct note){.kind = NOTE_RELEASING,
	                              .role = role->id,
	                              .epoch = role->claim.epoch,
	                              .detail = (uint8_t)role->claim.reason,
	                              .constraint = constraint,
	                              .other = asked_on,
	                              .peer = role->claim.successor == 0
	                                          ? NO_MEMBER
	                                          : member_index(step->m, role->claim.successor)});
}

static void begin_release(struct step *step, uint8_t r, enum release_reason reason,
                          uint64_t successor, uint8_t asked_on)
{
	struct role *role = &step->m->roles[r];
	assert(role->claim.state == CLAIM_HOLDING);
	struct constraint constraint = {CONSTRAINT_NONE, 0};
	if (reason == RELEASE_CONSTRAINT)
		constraint = placement_forbids(step->m, r, step->m->setup->self);
	role->claim.reason = reason;
	role->claim.successor = successor;
	/* Away from a paused node everything goes, wherever that may be. */
	role->claim.placed = reason == RELEASE_MOVE && !step->m->paused;
	role->phase = PHASE_STOPPING;
	role->up_since = INSTANT_NEVER;
	role->operation.active = false;
	enter(step, r, CLAIM_RELEASING);
	note_releasing(step, r, constraint, asked_on);
	role->claim.release_due = placement_is_needed(step->m, r);
	if (!role->claim.release_due)
		step_release(step, r);
}

void election_release(struct step *step, uint8_t r, enum release_reason reason, uint64_t successor)
{
	begin_release(step, r, reason, successor, NO_MEMBER);
}

void election_move(struct step *step, uint8_t r, uint64_t successor, uint8_t asked_on)
{
	begin_release(step, r, RELEASE_MOVE, successor, asked_on);
}

static void release_to_best(struct step *step, uint8_t r, enum release_reason reason)
{
	/* While failover is suspended, only what an operator has done displaces a role. */
	bool hands_over = reason == RELEASE_LEAVE || reason == RELEASE_CONSTRAINT ||
	                  !disarm_is_on(step->m, step->now);
	uint8_t best = hands_over ? rank_best_other(step->m, r, step->now) : NO_MEMBER;
	struct constraint constraint = placement_forbids(step->m, r, step->m->setup->self);
	if (reason == RELEASE_FAILED && retry_is_shared(step->m, r, best))
		best = NO_MEMBER;
	if (constraint.kind == CONSTRAINT_WITH)
		best = member_index(step->m, step->m->roles[constraint.role].claim.successor);
	election_release(step, r, reason, best == NO_MEMBER ? 0 : step->m->setup->members[best].id);
}

static void lease_over(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	struct claim *claim = &role->claim;
	lease_note_over(step, r);
	pace_lease_lost(step, r);
	claim->forced = true;
	claim->forced_at = step->now;
	claim->release_due = false;
	claim->successor = 0;
	claim->placed = false;
	role->phase = PHASE_STOPPING;
	role->up_since = INSTANT_NEVER;
	role->operation.active = false;
	if (claim->state == CLAIM_HOLDING)
		enter(step, r, CLAIM_RELEASING);
	if (retract_is_offered(step->m, r, step->now))
		step_changed(step);
	step_release(step, r);
}

/* What an owner whose resources are down does: start them, or let the role go. */
static void holding_down(struct step *step, uint8_t r)
{
	enum unfit unfit;
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	if (role->operation.active)
		return; /* command.c finishes it when a majority has stored it */
	if (request_is_pending(m, r, REQUEST_STOP, step->now) ||
	    request_is_pending(m, r, REQUEST_START, step->now)) {
		/* Taken to write down what an operator decided: command.c begins that in the next
		 * step, which the write of the confirmed record brings about. */
	} else if (role->record.wanted == WANTED_STOPPED) {
		election_release(step, r, RELEASE_STOP, 0);
	} else if ((unfit = election_unfit(m, r, step->now)) != UNFIT_NOT) {
		release_to_best(step, r,
		                unfit == UNFIT_CONSTRAINT ? RELEASE_CONSTRAINT : RELEASE_UNFIT);
	} else if (member_may_act(m, r, step->now) &&
	           placement_waits_for(step, r).kind == CONSTRAINT_NONE) {
		role->phase = PHASE_STARTING;
		step_changed(step);
		step_start(step, r);
	}
}

static void release_failed(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	if (role->failures < FAILURES_MAX)
		role->failures++;
	role->failed_at = step->now;
	struct span backoff = retry_after(role->failures);
	role->retry_at = instant_plus(step->now, backoff);
	step_persist(step);
	step_note(step, (struct note){.kind = NOTE_FAILED_HERE,
	                              .role = role->id,
	                              .epoch = role->claim.epoch,
	                              .peer = NO_MEMBER,
	                              .count = role->failures,
	                              .span = backoff});
	release_to_best(step, r, RELEASE_FAILED);
}

static void holding_update(struct step *step, uint8_t r)
{
	uint8_t better;
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	if (step_reached(step, role->claim.lease_end)) {
		lease_over(step, r);
		return;
	}
	const enum release_reason lack = role->resources_fit ? RELEASE_NETWORK : RELEASE_UNFIT;
	if (m->leaving)
		release_to_best(step, r, RELEASE_LEAVE);
	else if (m->setup->roles[r].retired || role->claim.crowded)
		retire_update(step, r);
	else if (role->claim.failure_due && !maintenance_defers(step, r, RELEASE_FAILED))
		release_failed(step, r);
	else if (role->phase == PHASE_DOWN)
		holding_down(step, r);
	else if ((!role->resources_fit || hearing_is_cut_off(m, r, step->now)) &&
	         !disarm_is_on(m, step->now) && !maintenance_defers(step, r, lack))
		release_to_best(step, r, lack);
	else if (placement_forbids(m, r, m->setup->self).kind != CONSTRAINT_NONE &&
	         retire_may_begin(step, r) && !maintenance_defers(step, r, RELEASE_CONSTRAINT))
		release_to_best(step, r, RELEASE_CONSTRAINT);
	else if (role->record.wanted == WANTED_STOPPED && !role->operation.active)
		election_release(step, r, RELEASE_STOP, 0);
	else if ((better = failback_target(step, r)) != NO_MEMBER)
		election_release(step, r, RELEASE_FAILBACK, m->setup->members[better].id);
	else if (role->phase == PHASE_UP && role->failures > 0 &&
	         step_reached(step, instant_plus(role->up_since, span_ms(FORGIVEN_S * 1000))))
		role->failures = 0;
}

void election_update(struct step *step, uint8_t r)
{
	struct claim *claim = &step->m->roles[r].claim;
	step->m->roles[r].fence_target = NO_MEMBER;
	if (claim->state == CLAIM_NONE && candidacy_is_due(step, r))
		seek(step, r);
	if (claim->state == CLAIM_NONE)
		return;
	if (claim->state != CLAIM_SEEKING && instant_before(step->now, claim->lease_end))
		superseded_update(step, r);
	lease_update(step, r);
	if (claim->release_due && !placement_is_needed(step->m, r)) {
		claim->release_due = false;
		if (claim->may_run)
			overdue_note(step, r);
		step_release(step, r);
	}
	sharing_update(step, r);
	if (claim->state == CLAIM_SEEKING)
		seeking_update(step, r);
	if (claim->state == CLAIM_HOLDING)
		holding_update(step, r);
	if (claim->state == CLAIM_RELEASING && !claim->forced &&
	    step_reached(step, claim->lease_end))
		lease_over(step, r);
	overdue_update(step, r);
}

/* --- what the resources answer */

void election_started(struct step *step, uint8_t r, uint64_t epoch)
{
	struct role *role = &step->m->roles[r];
	if (role->claim.state != CLAIM_HOLDING || role->claim.epoch != epoch)
		return;
	sharing_settle(step, r);
	role->claim.failure_due = false;
	if (role->phase != PHASE_STARTING)
		return;
	role->phase = PHASE_UP;
	role->up_since = step->now;
	step_changed(step);
	step_note(step, (struct note){.kind = NOTE_UP,
	                              .role = role->id,
	                              .epoch = epoch,
	                              .peer = NO_MEMBER,
	                              .span = instant_since(step->now, role->claim.since)});
}

void election_released(struct step *step, uint8_t r, uint64_t epoch)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	struct claim *claim = &role->claim;
	if (claim->state != CLAIM_RELEASING || claim->epoch != epoch)
		return;
	role->phase = PHASE_DOWN;
	if (claim->forced || claim->reason == RELEASE_FAILED || claim->reason == RELEASE_UNFIT ||
	    claim->reason == RELEASE_NETWORK)
		flapping_lose(role, epoch);
	step_note(step,
	          (struct note){.kind = NOTE_RELEASED,
	                        .role = role->id,
	                        .epoch = epoch,
	                        .span = instant_since(step->now, claim->since),
	                        .peer = claim->successor == 0 ? NO_MEMBER
	                                                      : member_index(m, claim->successor)});
	enter(step, r, CLAIM_NONE);
	(void)ballot_none(step, r, m->self_id, (struct stamp){m->incarnation, m->seq + 1});
	/* Let another one try first. */
	struct span pause = span_times(m->timing.heartbeat, 2);
	pause = span_plus(pause, step_jitter(step, pause));
	claim->candidacy_after = instant_plus(step->now, pause);
	if (claim->successor != 0) {
		role->handed_epoch = epoch;
		role->successor = claim->successor;
		role->successor_placed = claim->placed;
		role->successor_until = instant_plus(step->now, span_times(m->timing.heartbeat, 3));
	}
}

void election_failed(struct step *step, uint8_t r, uint64_t epoch)
{
	struct role *role = &step->m->roles[r];
	if (role->claim.state != CLAIM_HOLDING || role->claim.epoch != epoch)
		return;
	role->claim.failure_due = maintenance_defers(step, r, RELEASE_FAILED);
	if (!role->claim.failure_due)
		release_failed(step, r);
}
