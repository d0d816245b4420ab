/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reports changes of roles to the worker (callbacks.h). The callbacks run in the next iteration of
 * the event loop, because most of them step the member, and the runner may have been called from
 * inside a step of the member.
 */
#include <string.h>

#include "config/text.h"
#include "daemon/resource/engine/runner_state.h"
#include "proto/state/event.h"

static void news_deliver(uv_idle_t *idle);

void news_add(struct runner *runner, uint64_t roles, enum news news)
{
	for (uint8_t r = 0; r < runner->table.instances.role_count; r++)
		runner->roles[r].news |= (unsigned)roles_have(roles, r) << news;
	/* Have the event loop deliver the callbacks. An idle handle runs before the loop sleeps
	 * again, so this adds no measurable delay. */
	if (roles != 0)
		uv_idle_start(&runner->idle, news_deliver);
}

bool runner_has_pending(const struct runner *runner)
{
	return runner->has_more || uv_is_active((const uv_handle_t *)&runner->idle) != 0;
}

/* Returns whether the role's lease depends on this resource's probes. With probe_lease, stale
 * probes end the lease only while the resource should work, or while it has failed and may hang.
 * Probes end when a stop begins, and may depend on resources that stop earlier. */
static bool must_prove(const struct runner *runner, uint8_t role, const struct listing *listing)
{
	const struct instances *table = &runner->table.instances;
	const struct instance *instance = instance_at(runner, listing->instance);
	if (!listing->is_critical || !runner->resources[listing->instance]->config->probe_lease ||
	    instance_maintained_until(table, instance).ns != INSTANT_PAST.ns)
		return false;
	if (instance_has_failed(instance))
		return instance->now.state != INSTANCE_DOWN &&
		       (role_is_active(runner, role) || instance->role == role);
	return role_is_active(runner, role) && instance->now.state == INSTANCE_UP &&
	       instance_set_has(&table->wanted, listing->instance);
}

/*
 * Returns whether the state of a resource that runs everywhere allows the role on this node. An
 * owner keeps the role during a restart in place. While a role has no owner, a first start that is
 * still in progress does not count against a node: otherwise the fastest node would get the role
 * instead of the preferred node.
 */
static bool can_do_with(const struct runner *runner, uint8_t role, uint16_t index)
{
	const struct instance *instance = instance_at(runner, index);
	if (instance_serves(runner, index) ||
	    !roles_have(instance_users(&runner->table.instances, instance), role))
		return true;
	if (roles_have(runner->demand.claimed, role))
		return instance->now.failure != FAILURE_FINAL;
	return runner->roles[role].everywhere_problem[0] == '\0' && !instance_was_up(instance) &&
	       instance->now.failure == FAILURE_NONE && !roles_have(runner->demand.elsewhere, role);
}

static void describe_lack(const struct runner *runner, uint16_t index, char why[DETAIL_BYTES])
{
	const struct resource *resource = runner->resources[index];
	const bool has_failed = instance_at(runner, index)->now.failure >= FAILURE_RESTARTS;
	text_append(why, DETAIL_BYTES, "resource %s %s%s", resource->config->name,
	            has_failed ? "has failed: " : "is not up",
	            has_failed ? resource->last_failure : "");
	plain_make(why); /* Clean up a UTF-8 character that the truncation may have split. */
}

void news_update(struct runner *runner, uint8_t r)
{
	const struct local_role *local = role_at(runner, r);
	struct runner_role *role = &runner->roles[r];
	struct instant proven_at = INSTANT_NEVER;
	slot_set stopped = 0;
	char lack[DETAIL_BYTES];
	lack[0] = '\0';
	for (uint8_t l = 0; l < local->listing_count; l++) {
		const uint16_t index = local->listings[l].instance;
		const struct instance *instance = instance_at(runner, index);
		if (must_prove(runner, r, &local->listings[l]))
			proven_at = instant_earlier(proven_at, runner->resources[index]->proven_at);
		if (role_is_releasing(runner, r) &&
		    (instance->now.state == INSTANCE_DOWN || instance->stray.state != STRAY_NONE))
			stopped |= slot_bit(l);
		if (instance->is.is_everywhere && local->listings[l].is_critical &&
		    lack[0] == '\0' && !can_do_with(runner, r, index))
			describe_lack(runner, index, lack);
	}
	if (strcmp(lack, role->everywhere_problem) != 0) {
		memcpy(role->everywhere_problem, lack, strlen(lack) + 1);
		news_add(runner, UINT64_C(1) << r, NEWS_FITNESS);
	}
	if (local->phase == LOCAL_DOWN)
		return;
	if (proven_at.ns != role->proven_at.ns)
		news_add(runner, UINT64_C(1) << r, NEWS_PROVEN);
	role->proven_at = proven_at;
	if (stopped != role->stopped && runner->hooks.stopped != NULL)
		runner->hooks.stopped(runner->hooks.context, r, role->stopped = stopped);
}

/* Returns why the role cannot run on this node, or NULL if it can. */
static const char *find_obstacle(const struct runner *runner, uint8_t r, bool counts_follow)
{
	const struct local_role *local = role_at(runner, r);
	const char *why = hook_obstacle(runner->roles[r].hook);
	for (uint8_t l = 0; why == NULL && l < local->listing_count; l++) {
		const struct resource *resource = runner->resources[local->listings[l].instance];
		if (local->listings[l].is_critical && !resource->is_fit &&
		    (counts_follow || !resource->is_elsewhere))
			why = resource->unfit_why;
	}
	const char *lack = runner->roles[r].everywhere_problem;
	return why == NULL && lack[0] != '\0' ? lack : why;
}

bool runner_only_follows(const struct runner *runner, uint8_t role)
{
	return find_obstacle(runner, role, false) == NULL;
}

static void report_penalty(const struct runner *runner, uint8_t r)
{
	const struct local_role *local = role_at(runner, r);
	char why[PENALTY_WHY_BYTES] = "";
	struct penalty_waits waits = {0};
	uint16_t sum = 0;
	for (uint8_t l = 0; l < local->listing_count; l++) {
		const struct resource *resource = runner->resources[local->listings[l].instance];
		sum = penalty_add(sum, resource->penalty);
		if (resource->penalty_why[0] == '\0')
			continue;
		text_append(why, sizeof why, "%s%s: %s", why[0] != '\0' ? "; " : "",
		            resource->config->name, resource->penalty_why);
		const struct span wait = resource->config->penalty_wait;
		if (waits.shortest.ns == 0 || wait.ns < waits.shortest.ns)
			waits.shortest = wait;
		if (wait.ns > waits.longest.ns)
			waits.longest = wait;
	}
	plain_make(why); /* Clean up a UTF-8 character that the truncation may have split. */
	runner->hooks.penalty(runner->hooks.context, r, sum, sum == PENALTY_UNKNOWN ? "" : why,
	                      waits);
}

/* Clears a pending callback's bit and returns whether it was set. Each bit is read only just before
 * its callback, because an earlier callback may cancel later ones. */
static bool take(struct runner_role *role, enum news news)
{
	const bool is_pending = (role->news >> news & 1) != 0;
	role->news &= ~(1U << news);
	return is_pending;
}

static void deliver(struct runner *runner, uint8_t r)
{
	const struct runner_callbacks *hooks = &runner->hooks;
	struct runner_role *role = &runner->roles[r];
	const struct local_role *local = role_at(runner, r);
	if (take(role, NEWS_MAINTENANCE) && hooks->maintenance != NULL)
		hooks->maintenance(hooks->context, r);
	if (take(role, NEWS_ANSWERED) && hooks->answered != NULL)
		hooks->answered(hooks->context, r, role->verdict);
	if (take(role, NEWS_PROVEN) && hooks->proven != NULL)
		hooks->proven(hooks->context, r, local->epoch, role->proven_at);
	if (take(role, NEWS_FITNESS)) {
		const char *why = find_obstacle(runner, r, true);
		hooks->fitness(hooks->context, r, why == NULL, why == NULL ? "" : why);
	}
	if (take(role, NEWS_PENALTY) && hooks->penalty != NULL)
		report_penalty(runner, r);
	if (take(role, NEWS_DROPPED))
		hooks->dropped(hooks->context, r, local->epoch);
	if (take(role, NEWS_STARTED))
		hooks->started(hooks->context, r, local->epoch);
	if (take(role, NEWS_RESTARTED) && hooks->restarted != NULL)
		hooks->restarted(hooks->context, r,
		                 role->restart_problem[0] != '\0' ? role->restart_problem : NULL);
	if (take(role, NEWS_FAILED))
		hooks->failed(hooks->context, r, local->epoch, role->failure);
	if (take(role, NEWS_STOP_FAILED) && hooks->stop_failed != NULL)
		hooks->stop_failed(hooks->context, r, role->release_epoch);
	if (take(role, NEWS_RELEASED))
		hooks->released(hooks->context, r, role->release_epoch);
}

static void news_deliver(uv_idle_t *idle)
{
	struct runner *runner = idle->data;
	uint8_t last = 0;
	uv_idle_stop(idle); /* Stop first: a callback may start the idle handle again. */
	for (uint8_t r = 0; r < runner->table.instances.role_count; r++)
		last = runner->roles[r].news != 0 ? r : last;
	for (uint8_t r = 0; r < runner->table.instances.role_count; r++) {
		runner->has_more = r < last;
		deliver(runner, r);
	}
}
