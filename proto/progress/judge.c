/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The questions that several kinds of goal ask.
 */
#include "proto/progress/judge.h"

#include "proto/policy/scheduler.h"
#include "proto/state/peers.h"

struct node_state judge_node(const struct judge *judge, uint8_t r, uint8_t node)
{
	const struct member *m = judge->m;
	const struct role *role = &m->roles[r];
	const struct peer_role_report *heard = &m->peers[node].roles[r];

	if (node == m->setup->self)
		return (struct node_state){
		    .is_reachable = true,
		    .is_current = true,
		    .is_listed = member_is_candidate(m, r),
		    .reports_activity = true,
		    .definition = r < m->setup->role_count ? m->setup->roles[r].definition : 0,
		    .claim = role->claim.state,
		    .phase = role->phase,
		    .epoch = role->claim.epoch,
		    .failed_at = role->failed_at};
	struct node_state state = {
	    .is_reachable = peer_is_fresh(m, node, judge->now),
	    .is_current = heard->known && instant_before(judge->now, heard->fresh_until) &&
	                  instant_reached(heard->made_after, judge->goal->fresh_after),
	    .is_listed = heard->known && heard->report.is_candidate,
	    .reports_activity = m->peers[node].minor >= ACTIVITY_FIRST_MINOR,
	    .failed_at = INSTANT_PAST};

	if (state.is_listed) {
		state.definition = heard->report.definition;
		state.claim = heard->report.claim;
		state.phase = heard->report.phase;
		state.epoch = heard->report.claim_epoch;
		state.failed_at = heard->failed_at;
	}
	return state;
}

struct goal_progress judge_say(const struct judge *judge, enum progress_state state,
                               enum progress_reason reason, uint8_t node)
{
	return (struct goal_progress){
	    .state = state, .reason = reason, .role = judge->role, .node = node};
}

struct goal_progress judge_quote(const struct judge *judge, enum progress_state state,
                                 enum progress_reason reason, uint8_t node)
{
	struct goal_progress progress = judge_say(judge, state, reason, node);
	const struct activity *activity = &judge->facts->activities[node];

	if (activity->is_known) {
		progress.cause = activity->cause;
		progress.is_busy = state == PROGRESS_PENDING && activity->is_busy;
	}
	return progress;
}

bool judge_is_stopped(const struct judge *judge)
{
	const struct member *m = judge->m;

	for (uint8_t r = judge->role; r < m->setup->role_count; r = scheduler_leader(m->setup, r))
		if (m->roles[r].record.wanted == WANTED_STOPPED)
			return true;
	return false;
}

static struct goal_progress explain_no_owner(const struct judge *judge)
{
	const struct role_view *view = &judge->view;

	for (uint8_t i = 0; i < view->candidate_count; i++) {
		const struct candidate_view *node = &view->candidates[i];

		if (node->may_run)
			return judge_say(judge, PROGRESS_PENDING, REASON_MAY_RUN, node->member);
		if (node->reachable && node->claim == CLAIM_RELEASING)
			return judge_say(judge, PROGRESS_PENDING, REASON_STOPPING, node->member);
	}
	if (!judge->has_quorum)
		return judge_say(judge, PROGRESS_PENDING, REASON_QUORUM, NO_MEMBER);
	for (uint8_t i = 0; i < view->candidate_count; i++) {
		const struct candidate_view *node = &view->candidates[i];
		const bool is_new = instant_reached(
		    judge_node(judge, judge->role, node->member).failed_at, judge->goal->since);

		if (node->reachable && node->effect == BARS_UNTIL_RETRY)
			return judge_quote(judge, PROGRESS_PENDING,
			                   is_new ? REASON_FAILED : REASON_BACK_OFF, node->member);
	}
	return judge_say(judge, PROGRESS_PENDING, REASON_NO_OWNER, NO_MEMBER);
}

struct goal_progress judge_owner(const struct judge *judge)
{
	const uint8_t owner = judge->view.owner;

	if (owner == NO_MEMBER)
		return explain_no_owner(judge);
	if (judge->view.is_phase_unknown)
		return judge_say(judge, PROGRESS_PENDING, REASON_UNREACHABLE, owner);
	if (judge->view.owner_phase != PHASE_UP)
		return judge_say(judge, PROGRESS_PENDING, REASON_STARTING, owner);
	if (!judge_node(judge, judge->role, owner).is_current)
		return judge_say(judge, PROGRESS_PENDING, REASON_REPORT, owner);
	return judge_say(judge, PROGRESS_DONE, REASON_NONE, owner);
}
