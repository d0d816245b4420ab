/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Strays: instances that a monitor finds running although no role of this node asks for them.
 * rules.c stops them in the same order as any other instance. But only a status command says that
 * a stray runs, and that command may be wrong. So a stray holds up its role and its needs for one
 * stop, and no longer. Only an orderly release, which still has the lease, insists on the stop.
 */
#include "proto/base/backoff.h"
#include "proto/resource/lifecycle.h"

enum {
	/* Cancelling the start of a unit would fail the command that asked for it, such as the
	 * upgrade of a package. */
	STARTING_MS = 5000,
	/* The upgrade of a package on a drained node may need the service that it has started.
	 * But the stray is a second copy, and the node may stay drained for days. */
	DRAINED_MS = 5 * 60 * 1000,
	/* How long a stray's stop waits for the monitors of its dependents. A stray unit is found
	 * the moment that it starts, and is to be stopped within a second. */
	CONFIRM_MS = 60000,
	CONFIRM_UNIT_MS = 500,
	/* How long a release waits for a monitor. */
	CONFIRM_RELEASE_MS = 5000,
	/* How long a release trusts a successful stop, so that a quick release asks no monitor. */
	SEEN_DOWN_MS = 100,
	RETRY_FIRST_MS = 1000,
	RETRY_LAST_MS = 60000,
};

static bool is_watched(const struct instances *table, const struct instance *instance)
{
	return instance->stray.is_on && instance_users(table, instance) == 0;
}

static bool is_doubtful(const struct instance *instance)
{
	return instance->stray.state == STRAY_DOUBTFUL || instance->stray.state == STRAY_CLEARED;
}

static void ask_monitor(struct reconciler *step, struct instance *instance, int64_t wait_ms)
{
	if (!is_watched(step->table, instance) || instance->now.state != INSTANCE_DOWN ||
	    instance->stray.confirm_by.ns != INSTANT_PAST.ns)
		return;
	instance->stray.confirm_by = instant_plus(step->now, span_ms(wait_ms));
	emit_for_instance(step, ACTION_CONFIRM, instance);
}

void stray_doubt_release(struct reconciler *step, uint8_t r)
{
	const struct local_role *role = &step->table->roles[r];
	for (uint8_t l = 0; role->phase == LOCAL_STOPPING && l < role->listing_count; l++) {
		struct instance *instance = &step->table->all[role->listings[l].instance];
		if (instant_since(step->now, instance->stray.seen_at).ns > span_ms(SEEN_DOWN_MS).ns)
			ask_monitor(step, instance, CONFIRM_RELEASE_MS);
	}
}

/* Records a new stray. The user or program that started it may have started its dependents, too. */
static void open_stray(struct reconciler *step, struct instance *instance)
{
	instance->stray.state = STRAY_FOUND;
	instance->stray.count++;
	instance->stray.attempts = 0;
	instance->stray.is_left = false;
	instance->stray.stop_at = instant_plus(step->now, span_ms(STARTING_MS));
	instance->stray.spared_until = instant_plus(step->now, span_ms(DRAINED_MS));
	for (uint16_t i = 0; i < step->table->count; i++)
		if (instance_set_has(&step->table->all[i].needs, index_of(step, instance)))
			ask_monitor(step, &step->table->all[i],
			            instance->is.stop_proof == STOP_IS_PROOF ? CONFIRM_UNIT_MS
			                                                     : CONFIRM_MS);
}

static void close_stray(struct instance *instance, enum stray_outcome outcome)
{
	instance->stray.state = STRAY_NONE;
	instance->stray.outcome = outcome;
}

/* Handles the monitor's first answer after a stray's stop, if that answer is not "down". */
static void judge_stop(const struct reconciler *step, struct instance *instance,
                       enum monitor_finding finding)
{
	struct stray_watch *stray = &instance->stray;
	if (finding == FINDING_UNKNOWN && stray->state == STRAY_STOPPED &&
	    instance->is.stop_proof == STOP_IS_BELIEVED) {
		close_stray(instance, OUTCOME_STOPPED);
		return;
	}
	stray->state = STRAY_PERSISTS;
	stray->is_left = finding == FINDING_LEFT;
	stray->stop_at =
	    instant_plus(step->now, backoff(span_ms(RETRY_FIRST_MS), span_ms(RETRY_LAST_MS),
	                                    stray->attempts - 1));
}

void stray_observe(struct reconciler *step, struct instance *instance, enum monitor_finding finding)
{
	struct stray_watch *stray = &instance->stray;
	stray->confirm_by = INSTANT_PAST;
	stray->seen_at = step->now;
	/* The monitor cannot tell the instance from another version that this node is stopping. */
	if (!is_watched(step->table, instance) || instance->now.state != INSTANCE_DOWN ||
	    rules_has_conflict(step->table, instance))
		return;
	if (finding == FINDING_DOWN) {
		stray->is_always_up = false;
		/* systemd forgets a failed stop when the unit is reset, so a doubtful stray stays
		 * doubtful. */
		if (stray->state != STRAY_NONE && !is_doubtful(instance))
			close_stray(instance,
			            stray->attempts > 0 ? OUTCOME_STOPPED : OUTCOME_ENDED);
	} else if (finding == FINDING_DOUBTFUL) {
		if (stray->state == STRAY_NONE)
			open_stray(step, instance);
		if (!is_doubtful(instance))
			stray->state = STRAY_DOUBTFUL;
	} else if (stray->state == STRAY_STOPPED || stray->state == STRAY_STOP_FAILED) {
		judge_stop(step, instance, finding);
	} else if (finding != FINDING_UNKNOWN) {
		if (stray->state == STRAY_NONE || is_doubtful(instance))
			open_stray(step, instance);
		stray->is_left |= finding == FINDING_LEFT;
		if (finding != FINDING_STARTING && stray->state == STRAY_FOUND)
			stray->stop_at = step->now;
	}
}

void stray_stopped(struct reconciler *step, struct instance *instance, bool has_succeeded)
{
	struct stray_watch *stray = &instance->stray;
	lifecycle_enter(step, instance, INSTANCE_DOWN);
	instance->stop_trouble = STOP_IS_FINE;
	stray->attempts++;
	if (!has_succeeded)
		stray->state = is_doubtful(instance) ? STRAY_DOUBTFUL : STRAY_STOP_FAILED;
	else if (instance->is.stop_proof == STOP_IS_PROOF || !is_watched(step->table, instance))
		close_stray(instance, is_doubtful(instance) ? OUTCOME_CLEARED : OUTCOME_STOPPED);
	else
		stray->state = STRAY_STOPPED;
}

static bool is_left_to_release(const struct instances *table, const struct instance *instance)
{
	return table->roles[instance->role].phase == LOCAL_STOPPING &&
	       instance->stray.state != STRAY_NONE && !instance->stray.is_always_up;
}

bool stray_holds_release(const struct instances *table, const struct instance *instance)
{
	return is_left_to_release(table, instance) ||
	       instance->stray.confirm_by.ns != INSTANT_PAST.ns;
}

void stray_update(struct reconciler *step, struct instance *instance)
{
	struct stray_watch *stray = &instance->stray;
	if (stray->confirm_by.ns != INSTANT_PAST.ns &&
	    (!is_watched(step->table, instance) || reconciler_reached(step, stray->confirm_by))) {
		stray->confirm_by = INSTANT_PAST;
		stray->seen_at = step->now;
	}
	if (stray->state == STRAY_NONE || instance->now.state != INSTANCE_DOWN)
		return;
	if (instance_is_spared_stray(step->table, instance) &&
	    reconciler_reached(step, stray->spared_until))
		stray->spared_until = INSTANT_PAST;
	if (is_left_to_release(step->table, instance) && !is_doubtful(instance)) {
		/* The release still has the lease, so it insists on this stop as it did on the
		 * first. */
		if (!reconciler_reached(step, stray->stop_at))
			return;
		stray->is_always_up = instance->is.stop_proof == STOP_IS_BELIEVED;
		close_stray(instance, OUTCOME_RELEASED);
		lifecycle_enter(step, instance, INSTANCE_UNKNOWN);
	} else if (!is_watched(step->table, instance) &&
	           !instance_is_pending_stray(step->table, instance)) {
		close_stray(instance, OUTCOME_ENDED); /* The resource now belongs to its role. */
	}
}

bool stray_is_due(struct reconciler *step, const struct instance *instance)
{
	const struct stray_watch *stray = &instance->stray;
	if (stray->state == STRAY_CLEARED)
		return true;
	if (is_left_to_release(step->table, instance))
		return false;
	if (instance_is_pending_stray(step->table, instance))
		return !is_watched(step->table, instance) ||
		       reconciler_reached(step, stray->stop_at);
	return stray->state == STRAY_PERSISTS && (!instance->is.leaves_strays || stray->is_left) &&
	       !instance_is_spared_stray(step->table, instance) &&
	       reconciler_reached(step, stray->stop_at);
}
