/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A node without a claim requests votes when the role is wanted, the node is fit, a majority can be
 * had, no other node claims the role, and its turn has come. This affects availability and speed;
 * safety rests on the voters.
 */
#include "proto/policy/candidacy.h"

#include "proto/fence/fence.h"
#include "proto/lease/claim.h"
#include "proto/lease/long_promise.h"
#include "proto/lease/sharing.h"
#include "proto/policy/fitness.h"
#include "proto/policy/flapping.h"
#include "proto/policy/orphan.h"
#include "proto/policy/penalty.h"
#include "proto/policy/placement.h"
#include "proto/policy/rank.h"
#include "proto/policy/rejoin.h"
#include "proto/policy/request.h"
#include "proto/policy/retry.h"
#include "proto/policy/scheduler.h"
#include "proto/state/disarm.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/voters/two_node.h"
#include "proto/witness/passive.h"

/*
 * Members switch to a new file one at a time. Without a wait, a role that the file adds would start
 * on the node that switched first, and stay there. A role waits only if that interrupts nothing:
 * not if the role has had an owner, or takes resources over from a role of this node.
 */

enum {
	/* The longest wait for the preferred node, because an operator may reload one node only. */
	WAIT_MAX_MS = 30000,
	/* The time beyond a lease that the preferred node gets to restart its daemon and acquire
	 * the role. */
	GRACE_MS = 1000,
};

static bool inherits(const struct member *m, uint8_t r)
{
	for (uint8_t o = 0; o < m->setup->role_count; o++)
		if (m->roles[o].claim.state != CLAIM_NONE &&
		    identities_meet(&m->roles[o].claim.covers, &m->setup->roles[r].identities))
			return true;
	return false;
}

void added_begin(struct member *m)
{
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		const struct setup_role *role = &m->setup->roles[r];
		if (role->nodes[0] != m->setup->self && role->with == 0 &&
		    m->roles[r].voter.holder == 0 && !inherits(m, r))
			m->roles[r].added_until = peers_expected_until(m);
	}
}

static bool preferred_has_other_file(const struct member *m, uint8_t r, struct instant now)
{
	const struct setup_role *role = &m->setup->roles[r];
	for (uint8_t i = 0; i < role->node_count && role->nodes[i] != m->setup->self; i++) {
		const struct standing standing = rank_standing(m, r, role->nodes[i], now);
		if (standing.reachable && !standing.known &&
		    m->peers[role->nodes[i]].config != m->setup->config_digest)
			return true;
	}
	return false;
}

/* Returns true if this node leaves a newly added role to a preferred node for now. Call it in every
 * step without a claim. */
static bool added_holds_back(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	struct role *role = &step->m->roles[r];
	if (!instant_before(step->now, role->added_until) || role->noted_owner_epoch != 0 ||
	    request_wants_owner(m, r, step->now))
		return false;
	if (preferred_has_other_file(m, r, step->now))
		role->added_until = instant_earlier(
		    instant_plus(step->now, span_plus(m->timing.lease, span_ms(GRACE_MS))),
		    instant_plus(m->started_at, span_ms(WAIT_MAX_MS)));
	return !step_reached(step, role->added_until);
}

/* Returns true if this node owns the leader of role `r`. A follower comes along, however its leader
 * got here. */
static bool owns_its_leader(const struct member *m, uint8_t r)
{
	const uint8_t leader = r < m->setup->role_count ? scheduler_leader(m->setup, r) : ROLES_MAX;
	return leader != ROLES_MAX && m->roles[leader].claim.state == CLAIM_HOLDING;
}

/* Returns true if this node was the role's last owner. A host forgets that when it reboots. */
static bool was_last_owner(const struct role *role)
{
	return role->claim.won > 0 && role->claim.won >= role->voter.seen;
}

/* Whether the role has never had an owner, and this node was the last to run its resources under
 * another name. An owner's own vote still says which resources it was for. */
static bool was_renamed_here(const struct member *m, uint8_t r)
{
	for (uint8_t o = 0; m->roles[r].record.epoch == 0 && o < m->role_count; o++)
		if (was_last_owner(&m->roles[o]) &&
		    identities_meet(&m->roles[o].promised, &m->setup->roles[r].identities))
			return true;
	return false;
}

/* While failover is suspended, a role is acquired only by its last owner, or by a successor that
 * the last owner named. */
static bool disarm_holds_back(const struct step *step, uint8_t r)
{
	return disarm_is_on(step->m, step->now) && !was_last_owner(&step->m->roles[r]) &&
	       !fitness_is_successor(step, r) && !owns_its_leader(step->m, r) &&
	       !was_renamed_here(step->m, r);
}

/* Returns true if this node should become the owner: to run the role (*to_run), or to record what
 * an operator decided. */
static bool has_reason(const struct step *step, uint8_t r, bool *to_run)
{
	const struct member *m = step->m;
	*to_run = m->roles[r].record.wanted == WANTED_STARTED &&
	          fitness_effect(m, r, step->now) == ALLOWS && !disarm_holds_back(step, r);
	if (*to_run)
		return true;
	return !m->leaving && !m->setup->roles[r].retired &&
	       (request_wants_owner(m, r, step->now) ||
	        request_is_pending(m, r, REQUEST_STOP, step->now));
}

static enum obstacle why_not(const struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const struct role *role = &m->roles[r];
	if (role->record.wanted != WANTED_STARTED)
		return OBSTACLE_UNWANTED;
	if (disarm_holds_back(step, r))
		return OBSTACLE_DISARMED;
	if (instant_before(step->now, role->fence_retry_at))
		return OBSTACLE_FENCE_FAILED;
	return fitness_effect(m, r, step->now) == BARS_BY_PLACEMENT ? OBSTACLE_CONSTRAINT
	                                                            : OBSTACLE_UNFIT;
}

/* Returns true if this node would acquire the role in order to run it. Only that justifies fencing
 * a node; recording an operator's decision does not. */
static bool runs_it_if_it_can(const struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	return request_seeds_here(m, r, step->now) ||
	       (fitness_effect(m, r, step->now) == ALLOWS &&
	        (m->roles[r].record.wanted == WANTED_STARTED ||
	         request_is_pending(m, r, REQUEST_START, step->now)));
}

/* Returns true if member `p` is the last owner of a fenced role and is still heard. Whatever the
 * time and whatever the voters remember, such a role starts only when its last owner has released
 * it or is off. If that owner falls silent, it is fenced (fence.c). */
static bool is_awaited(const struct member *m, uint8_t r, uint8_t p, struct instant now)
{
	const struct peer_role_report *heard = &m->peers[p].roles[r];
	return fence_is_last_owner(m, r, p) && peer_is_fresh(m, p, now) &&
	       instant_before(now, instant_plus(heard->at, heard->promise));
}

static bool others_claim(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer_role_report *peer_role = &m->peers[p].roles[r];
		if (peer_role->report.claim == CLAIM_NONE)
			continue;
		if (is_awaited(m, r, p, step->now))
			return true;
		if (p == m->setup->self || !peer_role->known || !peer_role->report.is_candidate ||
		    m->peers[p].leaving)
			continue;
		/* A claim that was superseded holds no vote any more, and may be reported for any
		 * length of time. */
		if (peer_role->report.may_run &&
		    peer_role->report.claim_epoch < m->roles[r].voter.seen)
			continue;
		if (!step_reached(step, peer_role->fresh_until))
			return true;
	}
	return false;
}

/* Returns true from half a heartbeat before a vote comes free, which is when the vote is requested.
 * A voter that has heard the candidate by then grants at that instant, and no round trip is
 * lost. */
static bool is_free_soon(struct step *step, struct instant free_at)
{
	return step_reached(step,
	                    instant_minus(free_at, span_divided(step->m->timing.heartbeat, 2)));
}

/* Returns true if voter `p` has been heard neither recently nor since this node's last claim, and
 * so should not be asked. A member with a longer lease counts as reachable for that long. If this
 * node has gone deaf meanwhile, it would get votes of which it never hears, again and again, and
 * block all other nodes. */
static bool may_be_unheard(const struct member *m, uint8_t r, uint8_t p, struct instant now)
{
	const struct instant heard_at = m->peers[p].heard_at;
	return !m->setup->members[p].is_passive &&
	       instant_before(heard_at, m->roles[r].claim.since) &&
	       instant_before(heard_at, instant_minus(now, m->timing.lease));
}

/* Returns an obstacle unless a majority of the votes is free, or soon will be. Asking voters whose
 * votes are promised would only disturb them. */
static enum obstacle votes_of_others(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	uint8_t votes = voters_contain(&m->voters, m->self_id);
	uint8_t reachable = votes;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer *peer = &m->peers[p];
		if (p == m->setup->self || !peer_counts(m, p, step->now))
			continue;
		reachable++;
		if (peer->abstaining || peer->roles[r].report.abstains || peer->relearning ||
		    rejoin_is_deferred(m, r, p, step->now) || may_be_unheard(m, r, p, step->now))
			continue;
		if (!peer->roles[r].known || is_free_soon(step, peer->roles[r].vote_free_at))
			votes++;
	}
	uint8_t needed = quorum_of(m->voters.count);
	if (votes >= needed)
		return OBSTACLE_NONE;
	return reachable >= needed ? OBSTACLE_VOTES : OBSTACLE_QUORUM;
}

static enum obstacle own_vote(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const struct voter *voter = &m->roles[r].voter;
	if (m->abstaining || long_promise_is_forgotten(m, r))
		return OBSTACLE_ABSTAINING;
	if (m->relearning)
		return OBSTACLE_RELEARNING;
	bool free = voter->holder == 0 || (!voter->endless && is_free_soon(step, voter->until));
	return free ? OBSTACLE_NONE : OBSTACLE_PROMISED;
}

/* Returns true while this node holds back for a moment because a release named another node as the
 * successor. */
static bool successor_goes_first(struct step *step, uint8_t r)
{
	const struct role *role = &step->m->roles[r];
	return role->successor != 0 && role->successor != step->m->self_id &&
	       !step_reached(step, role->successor_until);
}

/* Returns this node's rank for fencing `target`. A node that has returned since the target was last
 * heard has to watch the votes for a whole lease before it may ask for fencing. The other nodes do
 * not wait for such a node, which gets its turn back afterwards. */
static uint8_t rank_for(struct step *step, uint8_t r, uint8_t target)
{
	const struct member *m = step->m;
	const struct instant heard_at = m->peers[target].heard_at;
	const struct instant lately =
	    instant_minus(step->now, timing_promise(m->peers[target].timing));
	uint8_t rank = rank_own(step, r);
	for (uint8_t p = 0; heard_at.ns != INSTANT_PAST.ns && p < m->setup->member_count; p++)
		if (p != m->setup->self && member_is_listed(m, r, p) &&
		    peer_is_fresh(m, p, step->now) &&
		    instant_before(heard_at, m->peers[p].link_since) &&
		    instant_before(lately, m->peers[p].link_since) && rank > 0 &&
		    rank_is_better(m, r, p, m->setup->self, step->now))
			rank--;
	return rank;
}

/* Returns true when it is this node's turn to fence. The best node fences once it has been the best
 * for a heartbeat, in which all reachable members have spoken again: a machine that was paused with
 * its clock believes for a moment what was true before. Each further node fences when the previous
 * node must have failed. A node that failed is unfit until it may try again, so the next node moves
 * up. */
static bool is_its_turn(struct step *step, uint8_t r, struct span limit)
{
	struct role *role = &step->m->roles[r];
	uint8_t rank = rank_for(step, r, role->fence_target);
	if (role->fence_since.ns == INSTANT_NEVER.ns || rank != role->fence_rank)
		role->fence_since = step->now;
	role->fence_rank = rank;
	struct span wait = span_plus(step->m->timing.heartbeat, span_times(limit, rank));
	return step_reached(step, instant_plus(role->fence_since, wait));
}

/* Returns the obstacle, including the need to fence, for a role that this member wants to run.
 * Fencing is considered only if `obstacle` is OBSTACLE_NONE or concerns the votes. */
static enum obstacle fence_obstacle(struct step *step, uint8_t r, enum obstacle obstacle)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	if (m->pair.is_stuck)
		return OBSTACLE_DISK;
	if (m->pair.is_missing)
		return two_node_state_of(m, step->now) == PAIR_FENCING ? OBSTACLE_FENCING
		                                                       : OBSTACLE_FENCE_FAILED;
	if (obstacle != OBSTACLE_NONE && obstacle != OBSTACLE_PROMISED &&
	    obstacle != OBSTACLE_VOTES)
		return obstacle;
	const uint8_t target = fence_aim(step, r);
	role->fence_due = false;
	if (target == NO_MEMBER)
		return obstacle;
	struct span limit = m->setup->members[target].fence_limit;
	if (limit.ns == 0)
		return OBSTACLE_NO_FENCE;
	if (m->peers[target].fencing.asked)
		return OBSTACLE_FENCING;
	/* After a power failure everywhere, the last owner may only be slower to boot. */
	if (m->peers[target].heard.incarnation == 0 && !request_wants_owner(m, r, step->now) &&
	    !step_reached(step, instant_plus(m->started_at, m->setup->boot_wait)))
		return OBSTACLE_BOOT;
	role->fence_due = is_its_turn(step, r, limit);
	return role->fence_due ? OBSTACLE_FENCING : OBSTACLE_FENCE_TURN;
}

static bool is_fencing(const struct member *m)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->peers[p].fencing.asked)
			return true;
	return false;
}

static enum obstacle obstacle_of(struct step *step, uint8_t r, bool *to_run)
{
	const struct member *m = step->m;
	if (!has_reason(step, r, to_run))
		return why_not(step, r);
	/* A running fence agent is not cancelled for a disk write, which does not take long. */
	bool disk_is_late = !claim_is_stored(m, r);
	if (disk_is_late && !is_fencing(m))
		return OBSTACLE_DISK;
	if (m->roles[r].phase != PHASE_DOWN)
		return OBSTACLE_RELEASING;
	if (others_claim(step, r))
		return OBSTACLE_CLAIMED;
	if (sharing_hinders(step, r))
		return OBSTACLE_SHARED;
	enum obstacle obstacle = own_vote(step, r);
	if (obstacle == OBSTACLE_NONE && orphan_blocks_start(step, r))
		return OBSTACLE_CLAIMED;
	if (obstacle == OBSTACLE_NONE)
		obstacle = votes_of_others(step, r);
	if (runs_it_if_it_can(step, r))
		obstacle = fence_obstacle(step, r, obstacle);
	if (obstacle == OBSTACLE_NONE && disk_is_late)
		obstacle = OBSTACLE_DISK;
	if (obstacle == OBSTACLE_NONE && flapping_holds_back(step, r))
		obstacle = OBSTACLE_FLAPPING;
	if (obstacle == OBSTACLE_NONE && !fitness_is_successor(step, r) &&
	    !request_wants_owner(m, r, step->now) && retry_holds_back(step, r))
		obstacle = OBSTACLE_RETRIED;
	if (obstacle == OBSTACLE_NONE && successor_goes_first(step, r))
		obstacle = OBSTACLE_SUCCESSOR;
	return obstacle;
}

/* Nothing but the suspension of failover keeps the role from this node. */
static bool would_take_over(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	return m->roles[r].obstacle == OBSTACLE_DISARMED && m->quorum_seen &&
	       fitness_effect(m, r, step->now) == ALLOWS && rank_own(step, r) == 0;
}

/* Logs why a role that should run has no owner: once for each reason, and at a limited rate,
 * because reasons can flicker. */
static void explain(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	bool unowned = role->record.wanted == WANTED_STARTED && role->obstacle != OBSTACLE_NONE &&
	               !m->setup->roles[r].forgotten && !others_claim(step, r) &&
	               passive_owner(m, r, step->now) == NO_MEMBER;
	if (!unowned) {
		role->unowned_since = INSTANT_NEVER;
		role->explained = OBSTACLE_NONE;
		return;
	}
	struct span patience = span_times(timing_promise(m->timing), 2);
	if (role->unowned_since.ns == INSTANT_NEVER.ns) {
		role->unowned_since = step->now;
		role->explain_at = instant_plus(step->now, patience);
	}
	if (role->explained == role->obstacle || !step_reached(step, role->explain_at))
		return;
	role->explained = role->obstacle;
	role->explain_at = instant_plus(step->now, patience);
	struct constraint constraint = {CONSTRAINT_NONE, 0};
	if (role->obstacle == OBSTACLE_CONSTRAINT)
		constraint = placement_forbids(m, r, m->setup->self);
	step_log(step, (struct decision){.kind = DECISION_UNOWNED,
	                                 .role = role->id,
	                                 .peer = NO_MEMBER,
	                                 .detail = (uint8_t)role->obstacle,
	                                 .count = (uint32_t)fitness_of(m, r, step->now),
	                                 .total = would_take_over(step, r),
	                                 .span = instant_since(step->now, role->unowned_since),
	                                 .constraint = constraint});
}

/* Returns how long this node waits before it requests votes. The best node asks at once, and each
 * further node half a heartbeat later, so that usually only one node asks. A command for a role
 * that is not running waits an extra heartbeat for the owner's answer to arrive first. */
static struct span turn(struct step *step, uint8_t r, bool to_run)
{
	const struct member *m = step->m;
	struct span slot = span_divided(m->timing.heartbeat, 2);
	uint8_t rank = fitness_is_successor(step, r) ? 0 : rank_own(step, r);
	struct span delay = span_times(slot, rank);
	if (rank > 0)
		delay = span_plus(delay, step_jitter(step, span_divided(slot, 2)));
	return to_run ? delay : span_plus(delay, m->timing.heartbeat);
}

/* Returns true if a better node may still be starting. At a cold start all members may vote again
 * at about the same moment, and the role should not go to the node that was a millisecond early. */
static bool better_is_still_starting(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const uint16_t starting = rank_starting_nodes(step, r);
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (set_has(starting, p) && rank_is_listed_before(m, r, p, m->setup->self))
			return true;
	return rank_awaits_node(step, r);
}

/* Returns true while the scheduler keeps this node for another role that needs longer to get here.
 * If that role does not come, the nodes disagree on something, so the wait is limited. */
static bool waits_for_other_roles(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	struct claim *claim = &step->m->roles[r].claim;
	struct span fencing = {0};
	if (!rank_must_wait(step, r))
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->setup->members[p].fence_limit.ns > fencing.ns)
			fencing = m->setup->members[p].fence_limit;
	claim->policy.reserved_since = instant_earlier(claim->policy.reserved_since, step->now);
	const struct span patience = span_plus(span_times(timing_promise(m->timing), 2), fencing);
	return !step_reached(step, instant_plus(claim->policy.reserved_since, patience));
}

/* Skips the back-off once the last owner has released its votes. */
void candidacy_hear(struct step *step, uint8_t r, const struct peer_role_report *before,
                    const struct role_report *report)
{
	struct claim *claim = &step->m->roles[r].claim;
	if (before->report.claim == CLAIM_RELEASING && report->claim == CLAIM_NONE)
		claim->policy.seek_after = instant_earlier(claim->policy.seek_after, step->now);
}

bool candidacy_is_unchanged(const struct step *step, uint8_t r)
{
	const struct role *role = &step->m->roles[r];
	return step->is_renewal && step->out->count == 0 && !step->m->changed &&
	       role->obstacle == OBSTACLE_CLAIMED && role->noted_owner_epoch != 0;
}

bool candidacy_is_due(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	struct claim *claim = &role->claim;
	bool to_run = false;
	if (role->record.wanted == WANTED_STARTED)
		(void)(step_reached(step, role->retry_at) && /* wake up when the back-off ends */
		       step_reached(step, role->fence_retry_at) &&
		       step_reached(step, role->lease_retry_at));
	role->obstacle = obstacle_of(step, r, &to_run);
	bool is_successor = fitness_is_successor(step, r);
	bool is_added = added_holds_back(step, r);
	/* Waiting for a better node is of no use to a role that can only come to this node. */
	const bool has_choice = !is_successor && !owns_its_leader(step->m, r);
	if (role->obstacle == OBSTACLE_NONE && has_choice &&
	    (is_added || better_is_still_starting(step, r) || penalty_holds_back(step, r)))
		role->obstacle = OBSTACLE_BOOT;
	if (role->obstacle != OBSTACLE_NONE)
		claim->policy.reserved_since = INSTANT_NEVER;
	else if (to_run && !is_successor && claim->policy.open_since.ns == INSTANT_NEVER.ns &&
	         waits_for_other_roles(step, r))
		role->obstacle = OBSTACLE_RESERVED;
	explain(step, r);
	if (role->obstacle != OBSTACLE_NONE) {
		claim->policy.open_since = INSTANT_NEVER;
		return false;
	}
	if (claim->policy.open_since.ns == INSTANT_NEVER.ns) {
		claim->policy.open_since = step->now;
		claim->policy.turn_delay = turn(step, r, to_run);
	}
	if (!is_successor && !step_reached(step, claim->policy.seek_after))
		return false;
	return step_reached(step, instant_plus(claim->policy.open_since, claim->policy.turn_delay));
}
