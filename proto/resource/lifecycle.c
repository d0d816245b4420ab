/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The states of one instance: what its reports and timeouts mean, and how often it is restarted.
 * Nothing here considers dependencies.
 */
#include "proto/resource/lifecycle.h"

#include <assert.h>
#include <string.h>

#include "proto/base/backoff.h"

enum {
	/* The delay of a restart doubles, so that a crash loop does not load the host. */
	RESTART_FIRST_MS = 200,
	RESTART_LAST_MS = 5000,
	/* A resource that runs everywhere has nowhere to fail over to, and is retried forever. */
	RETRY_FIRST_MS = 2000,
	RETRY_LAST_MS = 60000,
	/* The first start of a resource that follows an outside system may fail only because that
	 * system is not ready yet. An optional resource is then retried as often as its role would
	 * be (policy/retry.c). */
	FOLLOWING_RETRY_MS = 5000,
	FOLLOWING_RETRIES = 60,
	/* The delay before a start that had no valid lease is retried. A renewal or a release comes
	 * within a round trip. */
	REFUSED_MS = 20,
	/* An instance that survives a kill is reported this often. */
	STUCK_MS = 5000,
};

static void emit(struct reconciler *step, struct reconcile_action action)
{
	assert(step->actions->count < reconcile_actions_max(step->table));
	step->actions->items[step->actions->count++] = action;
}

void emit_for_role(struct reconciler *step, enum action_kind kind, uint8_t role, uint16_t cause)
{
	emit(step, (struct reconcile_action){.kind = kind, .role = role, .instance = cause});
}

void emit_for_instance(struct reconciler *step, enum action_kind kind,
                       const struct instance *instance)
{
	const struct instant since = instance->now.since.ns != 0 ? instance->now.since : step->now;
	emit(step, (struct reconcile_action){kind, instance->role, index_of(step, instance),
	                                     instant_since(step->now, since)});
}

bool reconciler_reached(struct reconciler *step, struct instant at)
{
	if (instant_reached(step->now, at))
		return true;
	step->table->deadline = instant_earlier(step->table->deadline, at);
	return false;
}

void local_role_enter(struct reconciler *step, uint8_t role, enum local_phase phase)
{
	struct instances *table = step->table;
	const uint64_t bit = role < table->role_count ? UINT64_C(1) << role : 0;
	const bool is_active = phase >= LOCAL_STARTING && phase <= LOCAL_FAILED;
	table->roles[role].phase = phase;
	table->active = is_active ? table->active | bit : table->active & ~bit;
	table->present = phase != LOCAL_DOWN ? table->present | bit : table->present & ~bit;
	table->is_order_stale = true;
}

void local_role_answer(struct reconciler *step, uint8_t role, enum action_kind kind, uint16_t cause)
{
	struct instance_set *awaited = &step->table->roles[role].awaited;
	if (instance_sets_meet(awaited, awaited))
		emit_for_role(step, kind, role, cause);
	*awaited = (struct instance_set){0};
}

/* An operator's restart fails if an instance fails that it waits for, or that its role needs. */
static void abandon_restarts(struct reconciler *step, const struct instance *instance,
                             uint64_t blocked_roles)
{
	const uint16_t index = index_of(step, instance);
	for (uint8_t r = 0; r < step->table->role_count; r++)
		if (instance_set_has(&step->table->roles[r].awaited, index) ||
		    roles_have(blocked_roles, r))
			local_role_answer(step, r, ACTION_NOT_RESTARTED, index);
}

static void set_deadline(const struct reconciler *step, struct instance *instance, struct span in)
{
	instance->now.deadline = in.ns > 0 ? instant_plus(step->now, in) : INSTANT_NEVER;
}

void lifecycle_enter(struct reconciler *step, struct instance *instance, enum instance_state state)
{
	if (instance->now.state != state)
		instance->now.since = step->now;
	instance->now.state = state;
	instance->now.deadline = state == INSTANCE_DOWN ? INSTANT_PAST : INSTANT_NEVER;
	if (instance->now.failure < FAILURE_RESTARTS)
		instance->now.failure = FAILURE_NONE;
}

/* --- operations */

void lifecycle_start(struct reconciler *step, struct instance *instance)
{
	assert(instance->now.state == INSTANCE_DOWN && instance->fate == FATE_KEPT);
	if (instant_reached(step->now, instance->now.deadline))
		instance->now.refused_for = 0;
	lifecycle_enter(step, instance, INSTANCE_STARTING);
	set_deadline(step, instance, instance->is.start_timeout);
	emit_for_instance(step, ACTION_START, instance);
}

void lifecycle_stop(struct reconciler *step, struct instance *instance)
{
	lifecycle_enter(step, instance, INSTANCE_STOPPING);
	set_deadline(step, instance, instance->is.stop_timeout);
	emit_for_instance(step, ACTION_STOP, instance);
}

void lifecycle_kill(struct reconciler *step, struct instance *instance, struct span limit)
{
	lifecycle_enter(step, instance, INSTANCE_KILLING);
	set_deadline(step, instance, limit.ns > 0 ? limit : span_ms(STUCK_MS));
	instance->times_stuck = 0;
	emit(step, (struct reconcile_action){ACTION_KILL, instance->role, index_of(step, instance),
	                                     limit});
}

/* --- reports */

static void come_up(struct reconciler *step, struct instance *instance)
{
	lifecycle_enter(step, instance, INSTANCE_UP);
	instance->now.up_at = step->now;
	instance->now.failure = FAILURE_NONE;
	instance->now.is_restarting = false;
}

void lifecycle_up(struct reconciler *step, struct instance *instance)
{
	if (instance->now.state != INSTANCE_STARTING)
		return;
	emit_for_instance(step, NOTICE_UP, instance);
	come_up(step, instance);
}

void lifecycle_refused(struct reconciler *step, struct instance *instance)
{
	if (instance->now.state != INSTANCE_STARTING)
		return;
	lifecycle_enter(step, instance, INSTANCE_DOWN);
	set_deadline(step, instance, span_ms(REFUSED_MS));
	if (!instance->is.is_everywhere)
		instance->now.refused_for |= UINT64_C(1) << instance->role;
}

/* A critical resource that has never been up here, or whose restart has hung, is no better after
 * a second try, and another node may succeed. So a restart is used only if some role can keep
 * waiting for it. */
static void count_failure(const struct reconciler *step, struct instance *instance)
{
	struct instance_history *now = &instance->now;
	const bool has_hung = now->state == INSTANCE_STARTING && now->is_restarting &&
	                      instant_reached(step->now, now->deadline);
	const bool may_help =
	    (instance_was_up(instance) && !has_hung) || instance->is.is_everywhere ||
	    (instance_users(step->table, instance) & ~instance->critical_for) != 0;
	if (now->state == INSTANCE_UP &&
	    instant_since(step->now, now->up_at).ns > span_ms(RETRY_LAST_MS).ns)
		now->retries = 0;
	now->failure = FAILURE_FINAL;
	if (!may_help || instance_recent_restarts(instance, step->now) >= instance->is.restarts)
		return;
	now->failure = FAILURE_RESTARTS;
	if (now->recent_count == RESTARTS_MAX)
		memmove(now->recent, now->recent + 1, --now->recent_count * sizeof now->recent[0]);
	now->recent[now->recent_count++] = step->now;
	now->restarts++;
}

/* Returns whether a maintenance makes this node ignore the instance's failure. A maintenance does
 * not hide that a role cannot start at all; the member defers that failure. */
static bool is_ignored(const struct reconciler *step, const struct instance *instance)
{
	return instant_before(step->now, instance_maintained_until(step->table, instance)) &&
	       (instance_was_up(instance) || instance->now.failure == FAILURE_IGNORED ||
	        (instance->critical_for & step->table->active) == 0);
}

void lifecycle_failed(struct reconciler *step, struct instance *instance)
{
	const bool was_up = instance->now.state == INSTANCE_UP;
	if (is_stopping(instance) && instance->stray.state != STRAY_NONE)
		stray_stopped(step, instance, false);
	if (!is_started(instance))
		return;
	/* A dependent often dies with its dependency. It was due to stop anyway, so the failure is
	 * not counted. */
	if (!instance_set_has(&step->table->wanted, index_of(step, instance))) {
		instance->now.is_restarting = true;
		lifecycle_enter(step, instance, INSTANCE_PENDING);
	} else if (is_ignored(step, instance)) {
		instance->now.failure = FAILURE_IGNORED;
		instance->now.deadline = INSTANT_NEVER;
		instance->now.is_restarting = false;
		emit_for_instance(step, NOTICE_IGNORED, instance);
		if (!was_up)
			abandon_restarts(step, instance, instance->critical_for);
	} else {
		count_failure(step, instance);
		/* After a failed start no dependent restarts: whatever is running has not relied on
		 * that start. */
		instance->now.is_restarting = was_up;
		emit_for_instance(step, was_up ? NOTICE_FAILED : NOTICE_START_FAILED, instance);
		lifecycle_enter(step, instance, INSTANCE_PENDING);
		abandon_restarts(step, instance, 0);
	}
}

/* Enters the state "down" after a stop, and decides when the next start may come. */
static void rest(struct reconciler *step, struct instance *instance)
{
	struct instance_history *now = &instance->now;
	const unsigned restarts =
	    now->failure == FAILURE_RESTARTS ? instance_recent_restarts(instance, step->now) : 0;
	lifecycle_enter(step, instance, INSTANCE_DOWN);
	instance->now.refused_for = 0;
	if (now->failure != FAILURE_FINAL) {
		if (now->is_restarting || now->failure == FAILURE_RESTARTS)
			set_deadline(step, instance,
			             backoff(span_ms(RESTART_FIRST_MS), span_ms(RESTART_LAST_MS),
			                     restarts > 0 ? restarts - 1 : 0));
		return;
	}
	now->is_restarting = false;
	if (instance->is.is_everywhere) {
		set_deadline(
		    step, instance,
		    backoff(span_ms(RETRY_FIRST_MS), span_ms(RETRY_LAST_MS), now->retries));
		if (now->retries < UINT8_MAX)
			now->retries++;
	} else if (instance->is.is_following && instance->is.restarts > 0 &&
	           !instance_was_up(instance) && now->retries < FOLLOWING_RETRIES) {
		set_deadline(step, instance, span_ms(FOLLOWING_RETRY_MS));
		now->retries++;
	} else { /* With `restart = none` the instance is never tried again. */
		set_deadline(step, instance,
		             instance->is.restarts > 0 ? instance->is.window : (struct span){0});
	}
}

void lifecycle_down(struct reconciler *step, struct instance *instance)
{
	if (!is_stopping(instance))
		return;
	if (instance->stray.state != STRAY_NONE) {
		stray_stopped(step, instance, true);
		return;
	}
	emit_for_instance(step, NOTICE_DOWN, instance);
	rest(step, instance);
	instance->stop_trouble = STOP_IS_FINE;
	instance->stray.seen_at = step->now;
	/* Once an orphan is down, its recorded order must no longer overrule the file's order. */
	if (instance->fate != FATE_KEPT) {
		instance->needs = instance->restarts_with = (struct instance_set){0};
		step->table->is_order_stale = true;
	}
	stray_doubt_release(step, instance->role);
}

void lifecycle_stop_failed(struct reconciler *step, struct instance *instance,
                           enum stop_trouble trouble)
{
	if (!is_stopping(instance))
		return;
	if (trouble > instance->stop_trouble)
		instance->stop_trouble = trouble;
	if (step->table->roles[instance->role].phase == LOCAL_STOPPING)
		emit_for_instance(step, ACTION_STOP_FAILED, instance);
	if (trouble == STOP_IS_HOPELESS)
		abandon_restarts(step, instance, 0);
}

/* The history says what the last worker was about to do, and `found` says what is there now. */
void lifecycle_found(struct reconciler *step, struct instance *instance, enum found found)
{
	struct instance_history *now = &instance->now;
	instance_set_add(&step->table->wanted, index_of(step, instance));
	if ((now->state == INSTANCE_PENDING ||
	     (now->state == INSTANCE_STARTING && now->failure == FAILURE_IGNORED)) &&
	    (found != FOUND_NOTHING || !rules_has_conflict(step->table, instance)))
		return;
	if (found == FOUND_NOTHING) {
		if (now->state != INSTANCE_DOWN)
			rest(step, instance);
	} else if (found == FOUND_REMAINS || is_stopping(instance)) {
		now->is_restarting |= !is_stopping(instance);
		lifecycle_enter(step, instance, INSTANCE_PENDING);
	} else if (found == FOUND_STARTING) {
		lifecycle_enter(step, instance, INSTANCE_STARTING);
		set_deadline(step, instance, instance->is.start_timeout);
		/* This worker may have missed a successful start, so a failure does not count
		 * against the node. */
		now->up_at = step->now;
	} else {
		if (now->state != INSTANCE_UP)
			come_up(step, instance);
		if (now->failure != FAILURE_IGNORED)
			now->failure = found == FOUND_DEAD ? FAILURE_SUSPECTED : FAILURE_NONE;
	}
}

void lifecycle_retry(struct instance *instance)
{
	if (instance->now.failure >= FAILURE_RESTARTS)
		instance->now.failure = FAILURE_NONE;
	if (instance->now.state == INSTANCE_DOWN)
		instance->now.deadline = INSTANT_PAST;
}

/* --- time */

/* Reports an instance that has survived a kill. A script whose stop was killed counts as down only
 * after a second stop, which may use up its timeout as well. A resource that never came up is not
 * escalated: it may be misconfigured, and would take down one host after another. Nor is a resource
 * in maintenance. */
static void report_stuck(struct reconciler *step, struct instance *instance)
{
	const struct local_role *role = &step->table->roles[instance->role];
	const bool is_hopeless = span_times(span_ms(STUCK_MS), ++instance->times_stuck).ns >=
	                         span_times(instance->is.stop_timeout, 2).ns;
	const struct instant maintained =
	    instant_later(role->maintenance_until, instance->now.maintenance_until);
	set_deadline(step, instance, span_ms(STUCK_MS));
	emit_for_instance(step, NOTICE_STUCK, instance);
	lifecycle_stop_failed(step, instance, is_hopeless ? STOP_IS_HOPELESS : STOP_HAS_FAILED);
	if (is_hopeless && role->phase == LOCAL_STOPPING && instance_was_up(instance) &&
	    instant_reached(step->now, maintained))
		emit_for_instance(step, ACTION_ESCALATE, instance);
}

void lifecycle_pass_time(struct reconciler *step, struct instance *instance)
{
	struct instance_history *now = &instance->now;
	if (now->maintenance_until.ns != INSTANT_PAST.ns &&
	    reconciler_reached(step, now->maintenance_until)) {
		now->maintenance_until = INSTANT_PAST;
		emit_for_instance(step, NOTICE_MAINTENANCE_OVER, instance);
	}
	/* The operator may have repaired the resource, so the failure must be detected again. */
	if (now->failure == FAILURE_IGNORED &&
	    instant_reached(step->now, instance_maintained_until(step->table, instance))) {
		now->failure = FAILURE_NONE;
		if (now->state == INSTANCE_STARTING)
			set_deadline(step, instance, instance->is.start_timeout);
		emit_for_instance(step, ACTION_RECHECK, instance);
	}
	if (instant_before(step->now, now->deadline))
		return;
	if (now->state == INSTANCE_STARTING) {
		emit_for_instance(step, NOTICE_TIMED_OUT, instance);
		lifecycle_failed(step, instance);
	} else if (now->state == INSTANCE_STOPPING) {
		lifecycle_kill(step, instance, (struct span){0});
	} else if (now->state == INSTANCE_KILLING) {
		report_stuck(step, instance);
	}
}
