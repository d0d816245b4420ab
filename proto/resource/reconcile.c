/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The step of the reconciler. It records the input in the table, with one function for each kind
 * of input, and then applies the rules. No input starts or stops anything by itself.
 */
#include "proto/resource/reconcile.h"

#include <assert.h>

#include "proto/resource/lifecycle.h"

static struct instance *instance_of(const struct reconciler *step,
                                    const struct reconcile_input *input)
{
	assert(input->instance < step->table->count);
	return &step->table->all[input->instance];
}

static void restart_in_place(struct reconciler *step, struct instance *instance)
{
	if (!is_started(instance))
		return;
	instance->now.is_restarting = true;
	lifecycle_enter(step, instance, INSTANCE_PENDING);
}

/* --- the member's orders */

/* Resets the restart counts of an instance that no role has wanted so far. */
static void begin_afresh(const struct instances *table, struct instance *instance)
{
	if (instance_users(table, instance) != 0)
		return;
	lifecycle_retry(instance);
	instance->now.restarts = instance->now.recent_count = instance->now.retries = 0;
	instance->now.is_restarting &= instance->now.state == INSTANCE_PENDING;
	if (instance->now.state != INSTANCE_UP)
		instance->now.up_at = INSTANT_PAST;
}

static void take_start(struct reconciler *step, const struct reconcile_input *input)
{
	struct local_role *role = &step->table->roles[input->role];
	assert(role->phase == LOCAL_DOWN || role->phase == LOCAL_FINISHING);
	for (uint8_t l = 0; l < role->listing_count; l++) {
		struct instance *instance = &step->table->all[role->listings[l].instance];
		begin_afresh(step->table, instance);
		/* The role gets its own attempt at a critical resource that another role has given
		 * up. */
		if (role->listings[l].is_critical &&
		    (instance->now.failure == FAILURE_FINAL || !instance_was_up(instance)))
			lifecycle_retry(instance);
		/* The role must not start on top of what a maintenance has left down. */
		if (role->listings[l].is_critical && instance->is_seen_down)
			restart_in_place(step, instance);
	}
	role->epoch = input->epoch;
	role->is_adopted = role->has_orphans = input->kind == INPUT_ADOPT;
	role->before_start = role->has_hook ? BEFORE_START_DUE : BEFORE_START_DONE;
	local_role_enter(step, input->role, LOCAL_STARTING);
}

/* An instance that is believed to be down may have been started by hand, so the release of its
 * last role stops it, too. A role that has only waited does not own what it has not started. */
static void distrust_down(struct reconciler *step, uint8_t r, bool has_begun)
{
	const struct instances *table = step->table;
	for (uint16_t i = 0; i < table->count; i++) {
		struct instance *instance = &table->all[i];
		const bool is_own = instance->is.is_everywhere
		                        ? r == instances_node(table) && instance->roles != 0
		                        : roles_have(instance->roles, r);
		if (is_own && instance->now.state == INSTANCE_DOWN &&
		    instance->stray.state == STRAY_NONE && instance_users(table, instance) == 0 &&
		    (has_begun || instance->now.failure != FAILURE_NONE ||
		     (instance_was_up(instance) && !table->roles[r].is_retired)) &&
		    !rules_has_conflict(table, instance))
			lifecycle_enter(step, instance, INSTANCE_UNKNOWN);
	}
}

static void take_release(struct reconciler *step, const struct reconcile_input *input)
{
	struct instances *table = step->table;
	struct local_role *role = &table->roles[input->role];
	const bool was_active = role->phase >= LOCAL_STARTING && role->phase <= LOCAL_FAILED;
	const bool has_begun = was_active && rules_has_begun(step, input->role);
	local_role_answer(step, input->role, ACTION_NOT_RESTARTED, NO_INSTANCE);
	if (input->kind == INPUT_FORCE) {
		role->limit = input->limit;
		role->is_kill_due = true;
		local_role_enter(step, input->role, LOCAL_FORCING);
	} else if (role->phase != LOCAL_FORCING) {
		local_role_enter(step, input->role, LOCAL_STOPPING);
	}
	if (was_active)
		distrust_down(step, input->role, has_begun);
	for (uint16_t i = 0; was_active && i < table->count; i++)
		if (table->all[i].role == input->role && table->all[i].stop_trouble != STOP_IS_FINE)
			lifecycle_stop_failed(step, &table->all[i], STOP_HAS_FAILED);
}

static void take_hook(struct reconciler *step, const struct reconcile_input *input)
{
	struct local_role *role = &step->table->roles[input->role];
	if (input->kind == INPUT_PREPARED) {
		role->before_start = BEFORE_START_DONE;
	} else if (input->kind == INPUT_NOT_PREPARED &&
	           roles_have(step->table->active, input->role)) {
		role->before_start = BEFORE_START_DUE;
		local_role_enter(step, input->role, LOCAL_FAILED);
		emit_for_role(step, ACTION_FAILED, input->role, NO_INSTANCE);
		local_role_answer(step, input->role, ACTION_NOT_RESTARTED, NO_INSTANCE);
	} else if (input->kind == INPUT_FINISHED && role->phase == LOCAL_FINISHING) {
		local_role_enter(step, input->role, LOCAL_DOWN);
		emit_for_role(step, ACTION_RELEASED, input->role, NO_INSTANCE);
	}
}

/* --- an operator's commands */

/* Restores the full number of restarts of an instance that was given up. */
static void forgive(struct instance *instance)
{
	if (instance->now.failure == FAILURE_FINAL)
		instance->now.recent_count = instance->now.retries = 0;
	lifecycle_retry(instance);
}

/* Returns the role `leader` and its active followers, which restart with it. */
static uint64_t family_of(const struct instances *table, uint8_t leader)
{
	uint64_t family = UINT64_C(1) << leader;
	for (uint8_t r = 0; r < table->role_count; r++)
		if (roles_have(table->roles[r].leaders, leader) &&
		    table->roles[r].phase != LOCAL_FAILED)
			family |= UINT64_C(1) << r;
	return family & table->active;
}

/* The restart of a whole role does not disturb other roles. Any restart includes the critical
 * resources that wait after a failure, or the restart could never finish. It leaves out a resource
 * that broke during a maintenance, because the operator is working on that resource. */
static bool is_to_restart(const struct instances *table, const struct reconcile_input *input,
                          const struct listing *listing)
{
	const struct instance *instance = &table->all[listing->instance];
	if (listing->is_critical &&
	    (instance_has_failed(instance) ||
	     (instance->now.failure == FAILURE_IGNORED && instance->now.state != INSTANCE_UP)))
		return true;
	if (input->instances != NULL)
		return instance_set_has(input->instances, listing->instance);
	return !is_started(instance) || instance->now.failure == FAILURE_IGNORED ||
	       (!instance->is.is_everywhere &&
	        (instance_users(table, instance) & ~family_of(table, input->role)) == 0);
}

/* The answer to an operator's restart also waits for the dependents that the restart stops. */
static void await_dependents(struct instances *table, uint8_t leader)
{
	const struct instance_set restarted = table->roles[leader].awaited;
	const uint64_t family = family_of(table, leader);
	for (uint8_t r = 0; r < table->role_count; r++)
		for (uint8_t l = 0; roles_have(family, r) && l < table->roles[r].listing_count;
		     l++) {
			const struct listing *listing = &table->roles[r].listings[l];
			if (instance_sets_meet(&listing->restarts_with, &restarted) &&
			    (listing->is_critical ||
			     (r == leader && is_started(&table->all[listing->instance]))))
				instance_set_add(&table->roles[leader].awaited, listing->instance);
		}
}

/* Returns whether the restarts keep the instance down. As in rules.c, an instance stops once it
 * depends on a restarting instance in every one of its roles. */
static bool is_held_down(const struct instances *table, uint16_t index,
                         const struct instance_set *restarting)
{
	const uint64_t users = instance_users(table, &table->all[index]);
	for (uint8_t r = 0; r < table->role_count; r++)
		for (uint8_t l = 0; roles_have(users, r) && l < table->roles[r].listing_count;
		     l++) {
			const struct listing *listing = &table->roles[r].listings[l];
			if (listing->instance == index &&
			    !instance_sets_meet(&listing->restarts_with, restarting))
				return false;
		}
	return users != 0;
}

struct instance_set reconcile_foresee_restart(const struct instances *table, uint8_t r,
                                              const struct instance_set *named)
{
	const struct reconcile_input input = {.role = r, .instances = named};
	struct instance_set restarting = {0};
	for (uint8_t l = 0; l < table->roles[r].listing_count; l++)
		if (is_to_restart(table, &input, &table->roles[r].listings[l]))
			instance_set_add(&restarting, table->roles[r].listings[l].instance);
	struct instance_set all = restarting;
	for (uint16_t i = 0; i < table->count; i++)
		if (is_started(&table->all[i]) && is_held_down(table, i, &restarting))
			instance_set_add(&all, i);
	return all;
}

static void take_restart(struct reconciler *step, const struct reconcile_input *input)
{
	struct local_role *role = &step->table->roles[input->role];
	const bool is_busy = instance_sets_meet(&role->awaited, &role->awaited);
	if (is_busy || !roles_have(step->table->active, input->role) || role->is_retired) {
		emit_for_role(step, is_busy ? ACTION_RESTART_BUSY : ACTION_RESTART_IDLE,
		              input->role, NO_INSTANCE);
		return;
	}
	for (uint8_t l = 0; l < role->listing_count; l++) {
		struct instance *instance = &step->table->all[role->listings[l].instance];
		if (!is_to_restart(step->table, input, &role->listings[l]))
			continue;
		instance_set_add(&role->awaited, role->listings[l].instance);
		forgive(instance);
		restart_in_place(step, instance);
	}
	await_dependents(step->table, input->role);
	if (!instance_sets_meet(&role->awaited, &role->awaited))
		emit_for_role(step, ACTION_RESTART_HELD, input->role, NO_INSTANCE);
	else if (role->phase == LOCAL_FAILED)
		role->phase = LOCAL_STARTING;
}

static void take_clear(struct reconciler *step, const struct reconcile_input *input)
{
	const bool has_failed = step->table->roles[input->role].phase == LOCAL_FAILED;
	for (uint16_t i = 0; i < step->table->count; i++) {
		struct instance *instance = &step->table->all[i];
		if (instance->stray.state == STRAY_DOUBTFUL &&
		    roles_have(instance->roles | instance->stray.roles, input->role))
			instance->stray.state = STRAY_CLEARED;
		if (instance->now.failure == FAILURE_FINAL && !has_failed &&
		    roles_have(instance_users(step->table, instance), input->role)) {
			forgive(instance);
			emit_for_instance(step, NOTICE_RETRIED, instance);
		}
	}
}

static void take_maintain(struct reconciler *step, const struct reconcile_input *input)
{
	if (input->instance == NO_INSTANCE)
		step->table->roles[input->role].maintenance_until = input->until;
	else
		instance_of(step, input)->now.maintenance_until = input->until;
}

static void take_enable(struct reconciler *step, const struct reconcile_input *input)
{
	for (uint16_t i = 0; i < step->table->count; i++) {
		struct instance *instance = &step->table->all[i];
		if (instance->is.is_everywhere && (instance->roles & input->roles) != 0)
			begin_afresh(step->table, instance);
	}
	step->table->enabled = input->roles;
}

static void take_drain(struct reconciler *step, const struct reconcile_input *input)
{
	step->table->is_drained = input->is_so;
}

static void take_pause(struct reconciler *step, const struct reconcile_input *input)
{
	step->table->starts_from = input->until;
}

/* --- reports about one instance */

static void take_report(struct reconciler *step, const struct reconcile_input *input)
{
	static void (*const takers[])(struct reconciler *, struct instance *) = {
	    [INPUT_UP] = lifecycle_up,
	    [INPUT_FAILED] = lifecycle_failed,
	    [INPUT_REFUSED] = lifecycle_refused,
	    [INPUT_DOWN] = lifecycle_down,
	};
	takers[input->kind](step, instance_of(step, input));
}

static void take_stop_failed(struct reconciler *step, const struct reconcile_input *input)
{
	lifecycle_stop_failed(step, instance_of(step, input),
	                      input->is_so ? STOP_IS_HOPELESS : STOP_HAS_FAILED);
}

static void take_fitness(struct reconciler *step, const struct reconcile_input *input)
{
	instance_of(step, input)->is_unfit = !input->is_so;
}

static void take_observed(struct reconciler *step, const struct reconcile_input *input)
{
	instance_of(step, input)->is_seen_down = input->is_so;
}

static void take_timeouts(struct reconciler *step, const struct reconcile_input *input)
{
	struct instance *instance = instance_of(step, input);
	struct instance_history *now = &instance->now;
	if (now->state == INSTANCE_STARTING)
		now->deadline = instant_shift(now->deadline, input->timeouts.start.ns -
		                                                 instance->is.start_timeout.ns);
	else if (now->state == INSTANCE_STOPPING)
		now->deadline = instant_plus(now->since, input->timeouts.stop);
	instance->is.start_timeout = input->timeouts.start;
	instance->is.stop_timeout = input->timeouts.stop;
}

/* An edit may have repaired a resource that was given up, so the resource gets one more try. The
 * restart count in the status then shows how the new file fares; the restart limit still counts all
 * restarts. */
static void take_history(struct reconciler *step, const struct reconcile_input *input)
{
	struct instance *instance = instance_of(step, input);
	instance->now = *input->history;
	instance->has_history = true;
	if (!input->is_so)
		return;
	instance->now.restarts = 0;
	if (instance->now.failure == FAILURE_FINAL)
		lifecycle_retry(instance);
}

static void take_found(struct reconciler *step, const struct reconcile_input *input)
{
	lifecycle_found(step, instance_of(step, input), input->found);
}

static void take_watch(struct reconciler *step, const struct reconcile_input *input)
{
	instance_of(step, input)->stray.is_on = input->is_so;
	instance_of(step, input)->stray.roles = input->roles;
}

static void take_finding(struct reconciler *step, const struct reconcile_input *input)
{
	stray_observe(step, instance_of(step, input), input->finding);
}

void reconcile_step(struct instances *table, const struct reconcile_input *input,
                    struct instant now, struct reconcile_actions *actions)
{
	static void (*const takers[INPUT_KINDS])(struct reconciler *,
	                                         const struct reconcile_input *) = {
	    [INPUT_START] = take_start,       [INPUT_ADOPT] = take_start,
	    [INPUT_RELEASE] = take_release,   [INPUT_FORCE] = take_release,
	    [INPUT_PREPARED] = take_hook,     [INPUT_NOT_PREPARED] = take_hook,
	    [INPUT_FINISHED] = take_hook,     [INPUT_RESTART] = take_restart,
	    [INPUT_CLEAR] = take_clear,       [INPUT_MAINTAIN] = take_maintain,
	    [INPUT_ENABLE] = take_enable,     [INPUT_DRAIN] = take_drain,
	    [INPUT_PAUSE] = take_pause,       [INPUT_UP] = take_report,
	    [INPUT_FAILED] = take_report,     [INPUT_REFUSED] = take_report,
	    [INPUT_DOWN] = take_report,       [INPUT_STOP_FAILED] = take_stop_failed,
	    [INPUT_FITNESS] = take_fitness,   [INPUT_OBSERVED] = take_observed,
	    [INPUT_TIMEOUTS] = take_timeouts, [INPUT_HISTORY] = take_history,
	    [INPUT_FOUND] = take_found,       [INPUT_WATCH] = take_watch,
	    [INPUT_FINDING] = take_finding,
	};
	struct reconciler step = {table, now, actions};
	assert(input->role <= table->role_count);
	if (input->kind != INPUT_TIME)
		takers[input->kind](&step, input);
	if (!input->more_follows)
		rules_apply(&step);
}
