/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The goals that concern the copies of replicated data.
 */
#include "proto/explain/copies_view.h"
#include "proto/progress/judge.h"

/* Returns the copy on the goal's node, or nullptr. */
static const struct copy_view *view_copy(const struct judge *judge, struct copies_view *view)
{
	(void)member_view_copies(judge->m, judge->role, judge->now, view);
	return copies_find(view, judge->goal->node);
}

/* No replica is started while its role is stopped or in maintenance. */
static bool is_left_alone(const struct judge *judge)
{
	return judge->view.wanted == WANTED_STOPPED || judge->view.maintenance_left.ns > 0;
}

static bool is_current(const struct judge *judge, uint8_t node)
{
	return node == NO_MEMBER || judge_node(judge, judge->role, node).is_current;
}

static struct goal_progress done(const struct judge *judge)
{
	return judge_say(judge, PROGRESS_DONE, REASON_NONE, judge->goal->node);
}

static struct goal_progress await_copy(const struct judge *judge, uint8_t node, bool is_busy)
{
	struct goal_progress progress = judge_say(judge, PROGRESS_PENDING, REASON_COPY, node);

	progress.is_busy = is_busy;
	return progress;
}

struct goal_progress judge_replica(const struct judge *judge)
{
	struct copies_view view;
	const struct copy_view *copy = view_copy(judge, &view);

	if (copy == nullptr || is_left_alone(judge))
		return done(judge);
	if (!is_current(judge, copy->member))
		return judge_say(judge, PROGRESS_PENDING, REASON_REPORT, copy->member);
	if (copy->state == COPY_REPLICA || copy->state == COPY_DIVERGED ||
	    copy->state == COPY_PRIMARY)
		return done(judge);
	if (copy->sync == SYNC_BROKEN && !judge->goal->outlasts_failures)
		return judge_say(judge, PROGRESS_FAILED, REASON_COPY, copy->member);
	return await_copy(judge, copy->member, copy->state == COPY_STARTING);
}

/* A rebuild may take hours, so it is not waited for. */
struct goal_progress judge_connected(const struct judge *judge)
{
	struct copies_view view;
	const struct copy_view *copy = view_copy(judge, &view);

	if (copy == nullptr || is_left_alone(judge) || copy->sync == SYNC_REBUILDING ||
	    copy->fault == FAULT_UNREACHABLE)
		return done(judge);
	if (copy->state != COPY_PRIMARY && !copy->is_connected)
		return await_copy(judge, copy->member, false);
	return is_current(judge, view.primary)
	           ? done(judge)
	           : judge_say(judge, PROGRESS_PENDING, REASON_REPORT, view.primary);
}

static bool keeps_up(const struct copy_view *copy)
{
	return copy->fault == FAULT_NONE &&
	       (copy->sync == SYNC_PRIMARY || copy->sync == SYNC_CURRENT ||
	        copy->sync == SYNC_FOLLOWING);
}

/* Copying may take hours, and is worth waiting for. */
static bool is_any_copying(const struct judge *judge, const struct copies_view *view)
{
	for (uint8_t i = 0; i < view->count; i++) {
		const struct copy_view *copy = &view->copies[i];

		if (copy->sync == SYNC_REBUILDING
		        ? !set_has(judge->facts->failed_rebuilds, copy->member)
		        : copy->sync == SYNC_CATCHING_UP || copy->fault == FAULT_STARTING)
			return true;
	}
	return false;
}

struct goal_progress judge_in_sync(const struct judge *judge)
{
	struct copies_view view;
	const struct copy_view *copy = view_copy(judge, &view);
	const uint8_t copies = judge->m->setup->roles[judge->role].copies;
	const bool is_busy = is_any_copying(judge, &view);
	struct goal_progress owner = judge_owner(judge);

	if (judge->view.wanted == WANTED_STOPPED)
		return judge_say(judge, PROGRESS_DONE, REASON_STOPPED, NO_MEMBER);
	owner.is_busy |= is_busy;
	if (owner.state != PROGRESS_DONE)
		return owner;
	if (copy != nullptr && !keeps_up(copy))
		return await_copy(judge, copy->member, is_busy);
	if (view.missing != 0 || view.lacks_copies ||
	    set_size(view.in_sync) < (copies < view.count ? copies : view.count))
		return await_copy(judge, NO_MEMBER, is_busy);
	if (copy != nullptr && !is_current(judge, copy->member))
		return judge_say(judge, PROGRESS_PENDING, REASON_REPORT, copy->member);
	return done(judge);
}

/* A driver may work on a command for hours, and a copy may catch up for as long. That is in vain
 * only if the copy is cut off. */
struct goal_progress judge_answer(const struct judge *judge)
{
	struct copies_view view;
	const struct copy_view *copy = view_copy(judge, &view);

	if (copy == nullptr) {
		struct goal_progress progress =
		    judge_say(judge, PROGRESS_PENDING, REASON_ANSWER, NO_MEMBER);

		progress.is_busy = view.has_quorum;
		return progress;
	}
	return await_copy(judge, copy->member,
	                  view.has_quorum && copy->fault != FAULT_UNREACHABLE &&
	                      (copy->fault != FAULT_DISCONNECTED || copy->sync == SYNC_REBUILDING));
}
