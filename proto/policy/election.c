/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Leader election for one role: when this member requests votes for a role, when it starts the
 * role, and when it hands the role over. This file only makes requests; lease/claim.c decides what
 * is allowed. So the choices here affect availability, not safety.
 */
#include "proto/policy/election.h"

#include <assert.h>

#include "proto/base/backoff.h"
#include "proto/lease/claim.h"
#include "proto/policy/candidacy.h"
#include "proto/policy/disk_health.h"
#include "proto/policy/failback.h"
#include "proto/policy/fitness.h"
#include "proto/policy/flapping.h"
#include "proto/policy/maintenance.h"
#include "proto/policy/penalty.h"
#include "proto/policy/placement.h"
#include "proto/policy/quarantine.h"
#include "proto/policy/rank.h"
#include "proto/policy/read_only.h"
#include "proto/policy/request.h"
#include "proto/policy/retry.h"
#include "proto/policy/split_vote.h"
#include "proto/replica/copy.h"
#include "proto/replica/in_sync.h"
#include "proto/state/disarm.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"

/* --- a role that a reload has taken from this node (setup_role.retired): it is still up here, and
 * is handed over as in a move */

/* Returns true if this member could acquire another role that shares a resource with role `r`. */
static bool sharing_has_successor(const struct member *m, uint8_t r, struct instant now)
{
	for (uint8_t o = 0; o < m->setup->role_count; o++)
		if (o != r && fitness_effect(m, o, now) == ALLOWS &&
		    m->roles[o].claim.state == CLAIM_NONE &&
		    identities_meet(&m->setup->roles[o].identities, &m->roles[r].claim.covers))
			return true;
	return false;
}

/* Returns a node that could take the retired role now, or NO_MEMBER. That node's file may define
 * the role differently, but running the role there is better than not running it, and this member's
 * file no longer defines the role. */
static uint8_t successor_of(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	/* The role may have another name in the new file. */
	if (sharing_has_successor(m, r, now))
		return m->setup->self;
	/* The other nodes have the new definition, so rank_best_other names none of them. */
	uint8_t best =
	    role->with == 0 ? rank_next(m, r, m->setup->self, now) : rank_best_other(m, r, now);
	for (uint8_t i = 0; i < role->node_count && best == NO_MEMBER; i++)
		if (role->nodes[i] != m->setup->self &&
		    rank_is_ready(rank_standing(m, r, role->nodes[i], now)))
			best = role->nodes[i];
	return best;
}

/* Returns true if a release would free the votes. What voters promised to the previous daemon
 * process ends only by expiry (voter.c), so a release frees their votes only after a majority has
 * renewed them for this process. */
static bool votes_can_come_free(const struct member *m, uint8_t r)
{
	return !instant_before(m->roles[r].claim.confirmed_at, m->joined_at);
}

/* Returns true once all nodes of the role have been heard, or the wait for them is over. The first
 * node that is heard after a reload need not be the one that the plan named. */
static bool knows_nodes(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self && member_is_listed(m, r, p) &&
		    !(peer_is_fresh(m, p, step->now) && m->peers[p].roles[r].known))
			return step_reached(step, peers_expected_until(m));
	return true;
}

/* Returns true a lease after this member joined. By then every running member has been heard, and
 * has answered. */
static bool has_looked_around(struct step *step)
{
	const struct member *m = step->m;
	return m->persisted > 0 && step_reached(step, instant_plus(m->joined_at, m->timing.lease));
}

/* Returns true if a role that was up before this daemon started can be released to a known
 * successor that can acquire it at once. After a lease, the role is released in any case. */
static bool retire_may_begin(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	if (has_looked_around(step))
		return true;
	/* A follower goes when its leader does. */
	return votes_can_come_free(m, r) &&
	       (placement_forbids(m, r, m->setup->self).kind == CONSTRAINT_WITH ||
	        (knows_nodes(step, r) && rank_best_other(m, r, step->now) != NO_MEMBER));
}

/* Begins to release the role to `successor`, and logs why. The resources are stopped now unless a
 * follower of the role has to stop first. */
static void begin_release(struct step *step, uint8_t r, enum release_reason reason,
                          uint64_t successor, uint8_t asked_on, struct constraint constraint)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	if (!claim_release(step, r, reason, successor))
		return;
	role->claim.policy.placed = false;
	role->claim.policy.kills = disk_health_kills(m, r);
	step_log(step, (struct decision){.kind = DECISION_RELEASING,
	                                 .role = role->id,
	                                 .epoch = role->claim.epoch,
	                                 .detail = (uint8_t)reason,
	                                 .constraint = constraint,
	                                 .other = asked_on,
	                                 .peer = member_index(m, successor)});
	if (!placement_is_needed(m, r))
		claim_stop(step, r);
}

/* Begins to release the role for `reason`. `successor` is a member id, or 0 for none. */
static void election_release(struct step *step, uint8_t r, enum release_reason reason,
                             uint64_t successor)
{
	const struct member *m = step->m;
	struct constraint constraint = {CONSTRAINT_NONE, 0};
	if (reason == RELEASE_CONSTRAINT)
		constraint = placement_forbids(m, r, m->setup->self);
	if (reason == RELEASE_PENALTY && read_only_penalty(m, r, m->setup->self) > 0) {
		reason = RELEASE_CONSTRAINT;
		constraint = (struct constraint){CONSTRAINT_PRIMARY, read_only_source(m->setup, r)};
	}
	begin_release(step, r, reason, successor, NO_MEMBER, constraint);
}

/* Releases a retired role that this member holds under a lease, as soon as the successor is known.
 * The daemon has just started, and waits up to a lease to hear of a node that can take the role, so
 * that nothing stops before it has a place to go. Without such a node, the role stops. */
static void retire_update(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	assert(m->setup->roles[r].retired || m->roles[r].claim.crowded);
	uint8_t best = successor_of(m, r, step->now);
	const bool is_known = best == m->setup->self || (best != NO_MEMBER && knows_nodes(step, r));
	if ((!is_known || !votes_can_come_free(m, r)) && !has_looked_around(step))
		return;
	election_release(step, r, RELEASE_RETIRED,
	                 best == NO_MEMBER ? 0 : m->setup->members[best].id);
}

/* The failures of a role are forgotten after the role has been up for FORGIVEN_S seconds. */
enum { FORGIVEN_S = 900, FAILURES_MAX = 100 };

/* --- seeking */

/* Returns true if a majority may still be writing its votes for this node to disk. A vote for a
 * fenced role looks free until it is on disk (record.c). */
static bool votes_may_be_storing(const struct member *m, uint8_t r, struct instant now)
{
	uint8_t votes = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer *peer = &m->peers[p];
		const struct role_report *report = &peer->roles[r].report;
		const bool is_storing = report->holder == 0 &&
		                        report->top == m->roles[r].claim.epoch &&
		                        !peer->abstaining && !peer->readiness.disk_fails &&
		                        !m->setup->members[p].is_passive;
		if (peer_counts(m, p, now) &&
		    (p == m->setup->self || report->holder == m->self_id || is_storing))
			votes++;
	}
	return m->setup->roles[r].fences && votes >= quorum_of(m->voters.count);
}

/* Returns true if the election has timed out. A candidate waits for the voters' disks as long as
 * for a passive witness. Otherwise two nodes would take turns forever, each giving up before its
 * votes are written. */
static bool is_out_of_time(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	struct claim *claim = &step->m->roles[r].claim;
	const struct span patience = span_times(m->timing.lease, WITNESS_PATIENCE_LEASES);
	if (instant_reached(step->now, claim->policy.deadline) &&
	    votes_may_be_storing(m, r, step->now))
		claim->policy.deadline =
		    instant_earlier(instant_plus(step->now, m->timing.heartbeat),
		                    instant_plus(claim->since, patience));
	return step_reached(step, claim->policy.deadline);
}

static void seek(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	struct claim *claim = &role->claim;
	const bool is_repeated = claim->state == CLAIM_SEEKING;
	if (!claim_seek(step, r))
		return;
	claim->policy.placed = role->successor_placed && fitness_is_successor(step, r) &&
	                       !rank_is_home(m, r, step->now);
	claim->policy.waits_noted = 0;
	if (!is_repeated)
		claim->policy.repeated_for = 0;
	claim->policy.was_split = false;
	claim->policy.deadline = instant_plus(step->now, span_times(m->timing.heartbeat, 4));
	step->out->hints.sought |= UINT64_C(1) << r;
	step->out->hints.sought_epoch[r] = claim->epoch;
	step_log(step, (struct decision){.kind = DECISION_SEEKING,
	                                 .role = role->id,
	                                 .epoch = claim->epoch,
	                                 .peer = NO_MEMBER,
	                                 .count = rank_own(step, r)});
	if (is_repeated)
		claim_renew(step, r);
}

void election_seek(struct step *step, uint8_t r)
{
	if (step->m->roles[r].claim.state == CLAIM_NONE && candidacy_is_due(step, r))
		seek(step, r);
}

/* Withdraws from the election, and sets a randomized delay before the next attempt. */
static void withdraw(struct step *step, uint8_t r)
{
	const struct span heartbeat = step->m->timing.heartbeat;
	claim_withdraw(step, r);
	const uint8_t rank = rank_own(step, r);
	struct span backoff = step_jitter(step, span_times(heartbeat, 3));
	backoff.ns += heartbeat.ns / 2 * rank;
	step->m->roles[r].claim.policy.seek_after = instant_plus(step->now, backoff);
}

/* Returns true if `peer` itself reports that the role's resources are down there. */
static bool has_released(const struct member *m, uint8_t r, uint8_t peer)
{
	const struct peer_role_report *heard = &m->peers[peer].roles[r];
	return heard->known && !heard->was_off &&
	       heard->report.claim_epoch >= m->roles[r].noted_owner_epoch &&
	       (heard->report.claim == CLAIM_NONE || heard->report.claim == CLAIM_SEEKING);
}

static enum start_cause start_cause(const struct member *m, uint8_t r)
{
	const struct role *role = &m->roles[r];
	const uint8_t owner = member_index(m, role->last_owner);
	if (owner == NO_MEMBER || owner == m->setup->self)
		return START_FIRST;
	if (role->handed_epoch >= role->noted_owner_epoch)
		return START_MOVE;
	return has_released(m, r, owner) ? START_FIRST : START_TAKEOVER;
}

static void take(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	role->better_since = INSTANT_NEVER;
	failback_taken(step, r);
	penalty_taken(m, r, role->successor_placed && fitness_is_successor(step, r));
	if (role->successor_placed && fitness_is_successor(step, r))
		(void)quarantine_clear(step);
	flapping_see_owner(step, r, m->self_id);
	role->claim.policy.cause = start_cause(m, r);
	role->claim.policy.previous = role->last_owner;
	role->claim.policy.kills = false;
	claim_acquire(step, r);
}

static void seeking_update(struct step *step, uint8_t r)
{
	const struct claim *claim = &step->m->roles[r].claim;
	split_vote_update(step, r);
	if (!instant_before(step->now, claim->lease_end) && split_vote_spent_epoch(step, r))
		seek(step, r);
	if (instant_before(step->now, claim->lease_end))
		take(step, r);
	else if (split_vote_is_lost(step, r) || is_out_of_time(step, r))
		withdraw(step, r);
}

/* --- owning */

void election_move(struct step *step, uint8_t r, uint64_t successor, uint8_t asked_on,
                   enum move_purpose purpose)
{
	begin_release(step, r, RELEASE_MOVE, successor, asked_on,
	              (struct constraint){CONSTRAINT_NONE, 0});
	/* Roles leave a paused node for any other, and need not stay there. */
	step->m->roles[r].claim.policy.placed = purpose == MOVE_PLACES && !step->m->paused;
}

/* Returns the node that would win the role's election although its file defines the role
 * differently, as between the reloads of two members; else NO_MEMBER. */
static uint8_t next_with_other_definition(const struct member *m, uint8_t r, struct instant now)
{
	const uint8_t next =
	    m->setup->roles[r].with == 0 ? rank_next(m, r, m->setup->self, now) : NO_MEMBER;
	if (next == NO_MEMBER)
		return NO_MEMBER;
	const struct standing standing = rank_standing(m, r, next, now);
	return standing.mismatch && rank_can_take_over(standing) ? next : NO_MEMBER;
}

static void release_to_best(struct step *step, uint8_t r, enum release_reason reason)
{
	/* While failover is suspended, a role goes to another node only as the result of an
	 * operator's action. */
	bool hands_over = reason == RELEASE_LEAVE || reason == RELEASE_CONSTRAINT ||
	                  !disarm_is_on(step->m, step->now);
	uint8_t best = hands_over ? rank_best_other(step->m, r, step->now) : NO_MEMBER;
	/* No election follows while failover is suspended, so the role needs a named successor. */
	if (hands_over && best == NO_MEMBER && disarm_is_on(step->m, step->now))
		best = next_with_other_definition(step->m, r, step->now);
	struct constraint constraint = placement_forbids(step->m, r, step->m->setup->self);
	if (reason == RELEASE_FAILED && retry_is_shared(step->m, r, best))
		best = NO_MEMBER;
	if (constraint.kind == CONSTRAINT_WITH)
		best = member_index(step->m, step->m->roles[constraint.role].claim.successor);
	election_release(step, r, reason, best == NO_MEMBER ? 0 : step->m->setup->members[best].id);
}

/* Decides what an owner does while the role's resources are down: start them, or release the
 * role. */
static void holding_down(struct step *step, uint8_t r)
{
	enum condition_effect effect;
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	if (in_sync_cannot_commit(m, r)) {
		release_to_best(step, r, RELEASE_UNFIT);
	} else if (role->operation.active) {
		/* command.c finishes the operation when a majority has stored it. */
	} else if (request_is_pending(m, r, REQUEST_STOP, step->now) ||
	           request_wants_owner(m, r, step->now)) {
		/* The role was acquired to record an operator's decision. command.c begins that in
		 * the next step, which the write of the confirmed record triggers. */
	} else if (role->record.wanted == WANTED_STOPPED) {
		election_release(step, r, RELEASE_STOP, 0);
	} else if ((effect = fitness_effect(m, r, step->now)) != ALLOWS) {
		release_to_best(step, r,
		                effect == BARS_BY_PLACEMENT ? RELEASE_CONSTRAINT : RELEASE_UNFIT);
	} else if (member_may_act(m, r, step->now) && in_sync_allows_start(m, r, step->now) &&
	           placement_waits_for(step, r).kind == CONSTRAINT_NONE) {
		claim_start(step, r);
	}
}

static void release_failed(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	if (role->failures < FAILURES_MAX)
		role->failures++;
	role->failed_at = step->now;
	struct span backoff = retry_after(&step->m->setup->roles[r], role->failures);
	role->retry_at = instant_plus(step->now, backoff);
	step_persist(step);
	step_log(step, (struct decision){.kind = DECISION_FAILED_HERE,
	                                 .role = role->id,
	                                 .epoch = role->claim.epoch,
	                                 .peer = NO_MEMBER,
	                                 .count = role->failures,
	                                 .span = backoff});
	release_to_best(step, r, RELEASE_FAILED);
}

/* Returns true if a constraint forces the role off this node. A copy that falls behind counts as a
 * failure, which moves nothing while failover is suspended. */
static bool is_displaced(const struct member *m, uint8_t r, struct instant now)
{
	const enum constraint_kind kind = placement_forbids(m, r, m->setup->self).kind;
	return kind != CONSTRAINT_NONE && (kind != CONSTRAINT_REPLICA || !disarm_is_on(m, now));
}

static void holding_update(struct step *step, uint8_t r)
{
	uint8_t better, follower = 0;
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	const enum release_reason lack =
	    role->host_effect == ALLOWS ? RELEASE_NETWORK : RELEASE_UNFIT;
	if (m->leaving)
		release_to_best(step, r, RELEASE_LEAVE);
	else if (m->setup->roles[r].retired || role->claim.crowded)
		retire_update(step, r);
	else if (role->claim.policy.failure_due && !maintenance_defers(step, r, RELEASE_FAILED))
		release_failed(step, r);
	else if (role->phase == PHASE_DOWN)
		holding_down(step, r);
	/* A reload has added replicated data to the role. */
	else if (copy_is_unfit(m, r, step->now))
		release_to_best(step, r, RELEASE_UNFIT);
	else if ((role->host_effect != ALLOWS || client_path_is_cut_off(m, r, step->now)) &&
	         !disarm_is_on(m, step->now) && !maintenance_defers(step, r, lack))
		release_to_best(step, r, lack);
	else if (is_displaced(m, r, step->now) && retire_may_begin(step, r) &&
	         !maintenance_defers(step, r, RELEASE_CONSTRAINT))
		release_to_best(step, r, RELEASE_CONSTRAINT);
	else if (role->record.wanted == WANTED_STOPPED && !role->operation.active)
		election_release(step, r, RELEASE_STOP, 0);
	else if ((better = disk_health_target(step, r)) != NO_MEMBER)
		election_release(step, r, RELEASE_DISK, m->setup->members[better].id);
	else if ((better = failback_follower_node(step, r, &follower)) != NO_MEMBER)
		begin_release(step, r, RELEASE_CONSTRAINT, m->setup->members[better].id, NO_MEMBER,
		              (struct constraint){CONSTRAINT_INFLUENCE, follower});
	else if ((better = failback_better_node(step, r)) != NO_MEMBER)
		election_release(step, r, RELEASE_PENALTY, m->setup->members[better].id);
	else if ((better = failback_target(step, r)) != NO_MEMBER)
		election_release(step, r, RELEASE_FAILBACK, m->setup->members[better].id);
	else if (role->phase == PHASE_UP && role->failures > 0 &&
	         step_reached(step, instant_plus(role->up_since, span_ms(FORGIVEN_S * 1000))))
		role->failures = 0;
}

void election_update(struct step *step, uint8_t r)
{
	const struct claim *claim = &step->m->roles[r].claim;
	if (claim->release_due && !placement_is_needed(step->m, r))
		claim_stop(step, r);
	if (claim->state == CLAIM_SEEKING)
		seeking_update(step, r);
	if (claim->state == CLAIM_HOLDING && instant_before(step->now, claim->lease_end))
		holding_update(step, r);
}

/* --- what the resources answer */

void election_released(struct step *step, uint8_t r)
{
	const struct span heartbeat = step->m->timing.heartbeat;
	struct role *role = &step->m->roles[r];
	struct claim *claim = &role->claim;
	if (claim->forced || claim->reason == RELEASE_FAILED || claim->reason == RELEASE_UNFIT ||
	    claim->reason == RELEASE_NETWORK)
		flapping_lose(role, claim->epoch);
	/* After a release, another node tries first. An operator's stop says nothing against this
	 * node, so the next start goes to the best node, however soon that start comes. */
	struct span pause = span_times(heartbeat, 2);
	pause = span_plus(pause, step_jitter(step, pause));
	const bool was_stopped = claim->reason == RELEASE_STOP && !claim->forced;
	claim->policy.seek_after = was_stopped ? step->now : instant_plus(step->now, pause);
	if (claim->successor != 0) {
		role->handed_epoch = claim->epoch;
		role->successor = claim->successor;
		role->successor_placed = claim->policy.placed;
		role->successor_until = instant_plus(step->now, span_times(heartbeat, 3));
	}
}

void election_failed(struct step *step, uint8_t r, uint64_t epoch)
{
	struct role *role = &step->m->roles[r];
	if (role->claim.state != CLAIM_HOLDING || role->claim.epoch != epoch)
		return;
	role->claim.policy.failure_due = maintenance_defers(step, r, RELEASE_FAILED);
	if (!role->claim.policy.failure_due)
		release_failed(step, r);
}
