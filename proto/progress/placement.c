/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The goals that concern where a role runs: up, down, and moved.
 */
#include "proto/explain/view.h"
#include "proto/policy/scheduler.h"
#include "proto/progress/judge.h"
#include "proto/state/peers.h"

static bool has_failed_on(const struct judge *judge, uint8_t node)
{
	return node != NO_MEMBER &&
	       instant_reached(judge_node(judge, judge->role, node).failed_at, judge->goal->since);
}

static enum progress_state failure_state(const struct judge *judge)
{
	return judge->goal->outlasts_failures ? PROGRESS_PENDING : PROGRESS_FAILED;
}

/* A role whose owner says "up" is not up while a critical resource is down there. */
static struct goal_progress judge_service(const struct judge *judge)
{
	const struct goal_progress progress = judge_owner(judge);
	const uint8_t owner = judge->view.owner;

	if (owner == NO_MEMBER || !judge->facts->activities[owner].is_known)
		return progress;
	const struct activity *activity = &judge->facts->activities[owner];

	if (activity->has_left_down && judge->view.in_maintenance)
		return judge_quote(judge, failure_state(judge), REASON_FAILED, owner);
	if (progress.state == PROGRESS_DONE &&
	    activity_is_down(activity->state, activity->has_left_down))
		return judge_quote(judge, PROGRESS_PENDING, REASON_RESOURCE, owner);
	return progress;
}

/* Returns whether the role's record says what a start or stop has decided. If not, fills in
 * *progress. A majority has stored the decision before the verdict, so a member with a quorum
 * learns it within a lease, unless a later decision has replaced it. */
static bool is_wanted_so(const struct judge *judge, enum wanted wanted,
                         struct goal_progress *progress)
{
	struct goal *goal = judge->goal;
	const struct instant known_by = instant_plus(goal->answered_at, judge->m->timing.lease);

	if (judge->view.wanted == wanted) {
		if (goal->source == GOAL_OF_DECISION)
			goal->source = GOAL_OF_COMMAND;
		return true;
	}
	if (goal->source == GOAL_OF_DECISION &&
	    (instant_before(judge->now, known_by) || !judge->has_quorum))
		*progress = judge_say(judge, PROGRESS_PENDING, REASON_DECISION, NO_MEMBER);
	else
		*progress = judge_say(judge, PROGRESS_FAILED,
		                      wanted == WANTED_STARTED ? REASON_STOPPED : REASON_STARTED,
		                      NO_MEMBER);
	return false;
}

/* Returns the node on which the role has failed last, if that has left it without any node. */
static uint8_t find_last_failure(const struct judge *judge)
{
	struct instant latest = judge->goal->since;
	uint8_t found = NO_MEMBER;

	for (uint8_t i = 0; i < judge->view.candidate_count; i++) {
		const struct candidate_view *node = &judge->view.candidates[i];
		const struct instant at = judge_node(judge, judge->role, node->member).failed_at;

		if (candidate_is_ready(node) || node->member == judge->view.owner)
			return NO_MEMBER;
		if (instant_reached(at, latest)) {
			latest = at;
			found = node->member;
		}
	}
	return found;
}

struct goal_progress judge_up(const struct judge *judge)
{
	const struct goal *goal = judge->goal;
	struct goal_progress progress;

	if (!is_wanted_so(judge, WANTED_STARTED, &progress))
		return progress;
	/* The start of the leader may be on its way to this member, so the goal stays pending. */
	if (judge_is_stopped(judge))
		return judge_say(judge, PROGRESS_PENDING, REASON_LEADER, NO_MEMBER);
	progress = judge_service(judge);
	if (set_has(goal->excused, judge->view.owner))
		progress = judge_say(judge, PROGRESS_PENDING, REASON_OWNED, judge->view.owner);
	if (progress.state != PROGRESS_PENDING || goal->outlasts_failures)
		return progress;
	const uint8_t failed =
	    has_failed_on(judge, goal->node) ? goal->node : find_last_failure(judge);

	return failed != NO_MEMBER ? judge_quote(judge, PROGRESS_FAILED, REASON_FAILED, failed)
	                           : progress;
}

/* --- down */

static bool follows(const struct setup *setup, uint8_t role, uint8_t leader)
{
	while (role != leader && role < setup->role_count)
		role = scheduler_leader(setup, role);
	return role == leader;
}

/* A follower stops before its leader, so its failed stop holds up the leader as well. */
static bool find_failed_stop(const struct judge *judge, struct goal_progress *progress)
{
	const struct member *m = judge->m;
	const uint8_t meant = judge->goal->node;

	for (uint8_t r = 0; r < m->role_count; r++) {
		if (!follows(m->setup, r, judge->role))
			continue;
		for (uint8_t node = 0; node < m->setup->member_count; node++) {
			if ((meant != NO_MEMBER && node != meant) ||
			    !member_may_still_run(m, r, node, judge->now))
				continue;
			*progress = judge_say(judge, PROGRESS_FAILED, REASON_MAY_RUN, node);
			progress->role = r;
			return true;
		}
	}
	return false;
}

/* Returns whether the lease of a node that is not heard here may still last. It has ended, with the
 * time for the release, once a majority has said since the command that it owes the node no
 * vote. */
static bool may_have_lease(const struct judge *judge, uint8_t node)
{
	const struct member *m = judge->m;
	const uint64_t id = m->setup->members[node].id;
	int free_votes = 0;

	for (uint8_t i = 0; i < m->voters.count; i++) {
		const uint8_t voter = member_index(m, m->voters.ids[i]);

		if (voter == m->setup->self)
			free_votes += judge->view.holder != node;
		else if (voter != NO_MEMBER && m->setup->members[voter].is_passive)
			free_votes +=
			    passive_answers(m, voter, judge->now) && judge->view.owner != node;
		else if (voter != NO_MEMBER && judge_node(judge, judge->role, voter).is_current)
			free_votes += m->peers[voter].roles[judge->role].report.holder != id;
	}
	return free_votes < quorum_of(m->voters.count);
}

/* A node that the file no longer lists counts for as long as it reports a claim. */
static bool may_run_on(const struct judge *judge, uint8_t node)
{
	return (judge->role < judge->m->setup->role_count &&
	        member_is_listed(judge->m, judge->role, node)) ||
	       judge_node(judge, judge->role, node).claim >= CLAIM_HOLDING;
}

/* Returns what keeps the role from counting as down on the node. */
static enum progress_reason judge_down_on(const struct judge *judge, uint8_t node)
{
	const struct member *m = judge->m;
	const struct node_state state = judge_node(judge, judge->role, node);

	if (!may_run_on(judge, node))
		return REASON_NONE;
	if (!state.is_reachable)
		return may_have_lease(judge, node) ? REASON_UNREACHABLE : REASON_NONE;
	if (state.phase != PHASE_DOWN)
		return state.claim == CLAIM_HOLDING ? REASON_OWNED : REASON_STOPPING;
	/* A node whose file lacks the role reports nothing about it. */
	return state.is_current || (!state.is_listed && m->peers[node].config_differs)
	           ? REASON_NONE
	           : REASON_REPORT;
}

struct goal_progress judge_down(const struct judge *judge)
{
	const struct goal *goal = judge->goal;
	const bool is_stop = goal->node == NO_MEMBER &&
	                     (goal->source == GOAL_OF_DECISION || goal->source == GOAL_OF_COMMAND);
	struct goal_progress progress = judge_say(judge, PROGRESS_DONE, REASON_NONE, goal->node);

	if (find_failed_stop(judge, &progress) ||
	    (is_stop && !is_wanted_so(judge, WANTED_STOPPED, &progress)))
		return progress;
	for (uint8_t node = 0; node < judge->m->setup->member_count; node++) {
		if (goal->node != NO_MEMBER && node != goal->node)
			continue;
		const struct node_state state = judge_node(judge, judge->role, node);
		const enum progress_reason reason = judge_down_on(judge, node);

		if (reason != REASON_NONE)
			return judge_say(judge, PROGRESS_PENDING, reason, node);
		if (!state.is_reachable && may_run_on(judge, node))
			progress.unreported |= member_bit(node);
	}
	return progress;
}

/* --- moved */

static enum move_stage stage_of(const struct judge *judge)
{
	const struct goal *goal = judge->goal;
	const struct role_view *view = &judge->view;

	if (view->owner == goal->node)
		return MOVE_ACQUIRED;
	if (goal->origin == NO_MEMBER)
		return MOVE_ASKED;
	const struct node_state origin = judge_node(judge, judge->role, goal->origin);

	if (origin.epoch > goal->epoch || origin.claim < CLAIM_HOLDING)
		return MOVE_RELEASED;
	return origin.claim == CLAIM_RELEASING ? MOVE_STOPPING : MOVE_ASKED;
}

/* A paused node does not take its role back, so nothing else would end the move. */
static bool is_stranded(const struct judge *judge)
{
	const struct goal *goal = judge->goal;
	struct peer_view origin = {};

	if (goal->origin != NO_MEMBER)
		member_view_peer(judge->m, goal->origin, judge->now, &origin);
	return origin.paused && !judge_node(judge, judge->role, goal->node).is_reachable;
}

struct goal_progress judge_move(const struct judge *judge)
{
	struct goal *goal = judge->goal;
	const uint8_t owner = judge->view.owner;
	const enum move_stage stage = stage_of(judge);
	const struct goal_progress progress = judge_service(judge);

	goal->stage = stage > goal->stage ? stage : goal->stage;
	if (owner == goal->node && progress.state == PROGRESS_DONE)
		goal->stage = MOVE_UP;
	if (owner == goal->node)
		return progress;
	if (has_failed_on(judge, goal->node))
		return judge_quote(judge, PROGRESS_FAILED, REASON_FAILED, goal->node);
	if (judge->view.wanted == WANTED_STOPPED && goal->stage >= MOVE_RELEASED)
		return judge_say(judge, PROGRESS_FAILED, REASON_STOPPED, NO_MEMBER);
	if (owner != NO_MEMBER && judge->view.epoch > goal->epoch)
		return judge_say(judge, PROGRESS_FAILED, REASON_ELSEWHERE, owner);
	if (is_stranded(judge))
		return judge_say(judge, PROGRESS_FAILED, REASON_UNREACHABLE, goal->node);
	return owner != NO_MEMBER ? judge_say(judge, PROGRESS_PENDING, REASON_OWNED, owner)
	                          : progress;
}
