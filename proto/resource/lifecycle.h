/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the files of the reconciler share. reconcile.c records the inputs, lifecycle.c and stray.c
 * move one instance from state to state, and rules.c decides whose turn it is.
 */
#pragma once

#include "proto/resource/reconcile.h"

/* The context of the reconciler step that is in progress. */
struct reconciler {
	struct instances *table;
	struct instant now;
	struct reconcile_actions *actions;
};

static inline uint16_t index_of(const struct reconciler *step, const struct instance *instance)
{
	return (uint16_t)(instance - step->table->all);
}

static inline bool is_started(const struct instance *instance)
{
	return instance->now.state == INSTANCE_STARTING || instance->now.state == INSTANCE_UP;
}

static inline bool is_stopping(const struct instance *instance)
{
	return instance->now.state == INSTANCE_STOPPING || instance->now.state == INSTANCE_KILLING;
}

/* --- lifecycle.c */

/* These append an action. emit_for_instance takes the role and the span from the instance. */
void emit_for_role(struct reconciler *step, enum action_kind kind, uint8_t role, uint16_t cause);
void emit_for_instance(struct reconciler *step, enum action_kind kind,
                       const struct instance *instance);
/* Returns whether the time `at` has come. If not, schedules the next step for `at` at the
 * latest. */
bool reconciler_reached(struct reconciler *step, struct instant at);
void local_role_enter(struct reconciler *step, uint8_t role, enum local_phase phase);
/* Answers the operator's restart of the role, if one is under way. */
void local_role_answer(struct reconciler *step, uint8_t role, enum action_kind kind,
                       uint16_t cause);

void lifecycle_enter(struct reconciler *step, struct instance *instance, enum instance_state state);
void lifecycle_start(struct reconciler *step, struct instance *instance);
void lifecycle_stop(struct reconciler *step, struct instance *instance);
void lifecycle_kill(struct reconciler *step, struct instance *instance, struct span limit);
/* These handle the reconciler inputs of the same names, such as INPUT_UP. */
void lifecycle_up(struct reconciler *step, struct instance *instance);
void lifecycle_failed(struct reconciler *step, struct instance *instance);
void lifecycle_refused(struct reconciler *step, struct instance *instance);
void lifecycle_down(struct reconciler *step, struct instance *instance);
void lifecycle_stop_failed(struct reconciler *step, struct instance *instance,
                           enum stop_trouble trouble);
void lifecycle_found(struct reconciler *step, struct instance *instance, enum found found);
/* Forgets the last failure, so that the instance starts without a delay. */
void lifecycle_retry(struct instance *instance);
/* Acts on the instance's timeouts, and on the end of a maintenance. */
void lifecycle_pass_time(struct reconciler *step, struct instance *instance);

/* --- stray.c */

void stray_observe(struct reconciler *step, struct instance *instance,
                   enum monitor_finding finding);
/* Records the result of a stray's stop. */
void stray_stopped(struct reconciler *step, struct instance *instance, bool has_succeeded);
/* Asks the monitors whether the instances that the role's orderly release stopped a while ago are
 * still down. */
void stray_doubt_release(struct reconciler *step, uint8_t role);
/* Hands a stray over to a role that has come or is leaving, and times out the wait for a
 * monitor. */
void stray_update(struct reconciler *step, struct instance *instance);
/* Returns whether the stray may be stopped once its dependents are down. */
bool stray_is_due(struct reconciler *step, const struct instance *instance);
/* Returns whether the orderly release of the instance's role has to wait, although the instance's
 * state is "down". */
bool stray_holds_release(const struct instances *table, const struct instance *instance);

/* --- rules.c */

/* Returns whether the role has been free to start its resources, and so is responsible for all of
 * them. */
bool rules_has_begun(struct reconciler *step, uint8_t role);
/* Returns whether another version of the instance may be running. */
bool rules_has_conflict(const struct instances *table, const struct instance *instance);
/* Begins every start and stop that is due, and reports the roles that have changed. */
void rules_apply(struct reconciler *step);
