/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The goal of a configuration. An activity counts only if it names the goal's definition. A node
 * whose release reports no activity is judged by its claim, its phase and its count of failures.
 */
#include "proto/explain/copies_view.h"
#include "proto/progress/judge.h"

/* A member that has given a role up keeps the definition with which it ran the role, and so does
 * not know the one in its file. */
static bool knows_definition(const struct judge *judge)
{
	return !judge->m->setup->roles[judge->role].retired;
}

static uint32_t definition_of(const struct judge *judge)
{
	if (judge->goal->definition != 0)
		return judge->goal->definition;
	return knows_definition(judge) || judge->view.owner == NO_MEMBER
	           ? judge->m->setup->roles[judge->role].definition
	           : judge_node(judge, judge->role, judge->view.owner).definition;
}

static bool is_meant(const struct judge *judge, uint8_t node)
{
	return judge->goal->node == NO_MEMBER || judge->goal->node == node;
}

/* Returns the node's activity for the goal's definition, or nullptr. */
static const struct activity *activity_on(const struct judge *judge, uint8_t node)
{
	const struct activity *activity = &judge->facts->activities[node];

	return activity->is_known && activity->definition == definition_of(judge) ? activity
	                                                                          : nullptr;
}

static bool must_settle_on(const struct judge *judge, uint8_t node)
{
	return judge->goal->must_settle &&
	       (node == judge->view.owner || !set_has(judge->goal->excused, node));
}

static bool has_failed_on(const struct judge *judge, uint8_t node)
{
	const struct goal *goal = judge->goal;
	const struct node_state state = judge_node(judge, judge->role, node);
	const struct activity *activity = activity_on(judge, node);

	if (!state.reports_activity)
		return state.definition == definition_of(judge) &&
		       instant_reached(state.failed_at, goal->since);
	if (activity == nullptr)
		return false;
	if (instant_reached(activity->failed_at, goal->since))
		return true;
	if (goal->source == GOAL_OF_STATUS)
		return node == judge->view.owner && activity->has_left_down;
	return must_settle_on(judge, node) && (activity->state == ACTIVITY_BROKEN ||
	                                       instant_reached(activity->broke_at, goal->since));
}

static enum progress_reason reason_of(const struct judge *judge, uint8_t node,
                                      enum activity_state state)
{
	const bool must_settle = must_settle_on(judge, node);

	if (state == ACTIVITY_INTERRUPTED || (state == ACTIVITY_PREPARING && must_settle))
		return REASON_RESOURCE;
	if (node != judge->view.owner)
		return REASON_NONE;
	if (state < ACTIVITY_INTERRUPTED)
		return judge->goal->source == GOAL_OF_STATUS ? REASON_NONE : REASON_REPORT;
	if (state == ACTIVITY_SETTLED || !must_settle)
		return REASON_NONE;
	return state == ACTIVITY_SETTLING ? REASON_SETTLING : REASON_UNVERIFIED;
}

/* A standby that is away or keeps another definition does not hold up the whole cluster. */
static struct goal_progress judge_on(const struct judge *judge, uint8_t node)
{
	const struct node_state state = judge_node(judge, judge->role, node);
	const struct activity *activity = activity_on(judge, node);
	const bool is_needed = node == judge->view.owner || node == judge->goal->node;
	struct goal_progress progress = judge_say(judge, PROGRESS_DONE, REASON_NONE, node);

	if (!state.is_reachable)
		return is_needed ? judge_say(judge, PROGRESS_PENDING, REASON_UNREACHABLE, node)
		                 : progress;
	if (!state.is_listed || (!is_needed && !must_settle_on(judge, node)))
		return progress;
	if (!state.is_current)
		return judge_say(judge, PROGRESS_PENDING, REASON_REPORT, node);
	if (state.definition != definition_of(judge))
		return is_needed ? judge_say(judge, PROGRESS_PENDING, REASON_DEFINITION, node)
		                 : progress;
	if (!state.reports_activity) {
		progress.unreported = member_bit(node);
		return progress;
	}
	if (activity == nullptr)
		return judge->goal->source == GOAL_OF_STATUS
		           ? progress
		           : judge_say(judge, PROGRESS_PENDING, REASON_REPORT, node);
	const enum progress_reason reason = reason_of(judge, node, activity->state);

	return reason == REASON_NONE ? progress
	                             : judge_quote(judge, PROGRESS_PENDING, reason, node);
}

static bool is_unseeded(const struct judge *judge)
{
	struct copies_view copies;

	return member_view_copies(judge->m, judge->role, judge->now, &copies) &&
	       copies.has_quorum && copies.data == 0;
}

struct goal_progress judge_definition(const struct judge *judge)
{
	const struct setup *setup = judge->m->setup;

	if (judge->goal->node == NO_MEMBER && knows_definition(judge) &&
	    definition_of(judge) != setup->roles[judge->role].definition)
		return judge_say(judge, PROGRESS_PENDING, REASON_DEFINITION, setup->self);
	if (judge_is_stopped(judge))
		return judge_say(judge, PROGRESS_DONE, REASON_STOPPED, NO_MEMBER);
	if (is_unseeded(judge))
		return judge_say(judge, PROGRESS_DONE, REASON_UNSEEDED, NO_MEMBER);
	for (uint8_t node = 0; node < setup->member_count; node++)
		if (is_meant(judge, node) && !judge->goal->outlasts_failures &&
		    has_failed_on(judge, node))
			return judge_quote(judge, PROGRESS_FAILED, REASON_FAILED, node);
	struct goal_progress whole = judge_owner(judge);

	for (uint8_t node = 0; node < setup->member_count && whole.state == PROGRESS_DONE; node++) {
		if (!is_meant(judge, node))
			continue;
		const struct goal_progress part = judge_on(judge, node);

		if (part.state != PROGRESS_DONE)
			return part;
		whole.unreported |= part.unreported;
	}
	return whole;
}
