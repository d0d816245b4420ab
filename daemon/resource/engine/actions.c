/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Executes the actions of the reconciler, with one function for each, and turns the reports of the
 * kinds and the hooks into its inputs. The reconciler decides when; the kinds know how.
 */
#include <stdio.h>

#include "config/everywhere.h"
#include "daemon/resource/address/stale_flows.h"
#include "daemon/resource/engine/runner_state.h"
#include "daemon/resource/probe/probe.h"
#include "daemon/resource/tracking.h"

enum { PAUSE_MS = 1 };

static uint64_t bit_of(const struct runner *runner, uint8_t role)
{
	return role < runner->table.instances.role_count ? UINT64_C(1) << role : 0;
}

/* --- operations on resources */

void runner_assign(const struct runner *runner, struct resource *resource, uint8_t role)
{
	const bool is_node = role == instances_node(&runner->table.instances);
	resource->role = role_name(runner, role);
	resource->role_id = is_node ? 0 : runner->context.config->setup.roles[role].id;
	resource->epoch = is_node ? EVERYWHERE_EPOCH : role_at(runner, role)->epoch;
	resource->reason = runner->roles[role].reason;
}

static void ask_monitor(const struct runner *runner, uint16_t index, enum monitor_request request)
{
	if (runner->monitors.ask != NULL)
		runner->monitors.ask(runner->monitors.context, (uint8_t)index, request);
}

/* Calls the operation of the kind that is due, unless the probes delay it. */
static void proceed(struct resource *resource)
{
	if (resource->delayed == DELAYED_START && !probing_delays_start(resource)) {
		resource->delayed = DELAYED_NOTHING;
		resource->ops->start(resource);
	} else if (resource->delayed == DELAYED_STOP && !probing_delays_stop(resource)) {
		resource->delayed = DELAYED_NOTHING;
		resource->ops->stop(resource);
	}
}

static void do_start(struct runner *runner, const struct reconcile_action *action)
{
	const struct instance *instance = instance_at(runner, action->instance);
	struct resource *resource = runner->resources[action->instance];
	runner_assign(runner, resource, action->role);
	if (instance_was_up(instance) || instance->now.failure != FAILURE_NONE)
		resource->reason.word = "restart";
	oversight_start(runner->oversight, resource);
	resource->kill_after = (struct span){};
	probing_note_start(resource);
	resource->delayed = DELAYED_START;
	proceed(resource);
}

/* Prepares a stop, and sets the environment of its command. An orphan keeps its recorded epoch. */
static struct resource *explain_stop(struct runner *runner, const struct reconcile_action *action)
{
	const struct instance *instance = instance_at(runner, action->instance);
	struct resource *resource = runner->resources[action->instance];
	if (instance->fate == FATE_KEPT)
		runner_assign(runner, resource, action->role);
	if (instance->stray.state != STRAY_NONE) {
		resource->stop_mode = STOP_STRAY;
		resource->epoch = 0;
		resource->reason = (struct resource_reason){"stray", ""};
		ask_monitor(runner, action->instance, MONITOR_PAUSE);
	} else if (role_is_releasing(runner, action->role)) {
		resource->reason = runner->roles[action->role].reason;
	} else if (instance->fate != FATE_KEPT) {
		resource->reason = (struct resource_reason){
		    instance->fate == FATE_DROPPED ? "reload" : "restart", ""};
	} else if (instance_users(&runner->table.instances, instance) == 0) {
		resource->reason.word = "stop";
	} else {
		resource->reason.word = instance_has_failed(instance) ? "failed" : "restart";
	}
	oversight_stop(runner->oversight, resource);
	return resource;
}

static void do_stop(struct runner *runner, const struct reconcile_action *action)
{
	struct resource *resource = explain_stop(runner, action);
	if (instance_at(runner, action->instance)->stray.state == STRAY_CLEARED) {
		resource->ops->clear(resource);
		return;
	}
	resource->kill_after = probing_kill_after(resource);
	probing_note_stop(resource);
	resource->delayed = DELAYED_STOP;
	proceed(resource);
}

static void do_kill(struct runner *runner, const struct reconcile_action *action)
{
	struct resource *resource = explain_stop(runner, action);
	probing_note_stop(resource);
	resource->delayed = DELAYED_NOTHING;
	resource->ops->kill(resource, action->span);
}

static void report_found(const struct resource *resource, enum found found)
{
	runner_step_soon(resource->owner, (struct reconcile_input){.kind = INPUT_FOUND,
	                                                           .instance = resource->instance,
	                                                           .found = found});
}

static void do_recheck(struct runner *runner, const struct reconcile_action *action)
{
	struct resource *resource = runner->resources[action->instance];
	const enum instance_state state = instance_at(runner, action->instance)->now.state;
	if (state != INSTANCE_UP && state != INSTANCE_STARTING)
		return; /* An earlier action of this step has already begun to stop the resource. */
	const bool needs_kind = probing_needs_kind(resource);
	if (needs_kind && resource->ops->recheck == NULL) {
		runner_listener.probed(resource, REPORT_FAILED);
		return;
	}
	if (state == INSTANCE_UP && resource_failed_at(resource).ns == 0)
		/* Clear the failure text: the resource has recovered. */
		resource->detail[0] = '\0';
	else if (state == INSTANCE_UP)
		/* Report the failure now, so that no dependent starts before the recheck
		 * answers. */
		report_found(resource, FOUND_DEAD);
	probing_recheck(resource);
	if (needs_kind)
		resource->ops->recheck(resource);
}

static void do_confirm(struct runner *runner, const struct reconcile_action *action)
{
	ask_monitor(runner, action->instance, MONITOR_HASTEN);
}

static void do_assign(struct runner *runner, const struct reconcile_action *action)
{
	runner_assign(runner, runner->resources[action->instance], action->role);
	tracking_hand_over(runner->resources[action->instance]);
}

/* --- roles */

static void do_hook(struct runner *runner, const struct reconcile_action *action)
{
	const struct runner_role *role = &runner->roles[action->role];
	if (action->kind == ACTION_BEFORE_START)
		hook_start(role->hook, role_at(runner, action->role)->epoch, role->reason);
	else
		hook_down(role->hook);
}

static void do_news(struct runner *runner, const struct reconcile_action *action)
{
	static const uint8_t news[] = {[ACTION_STARTED] = NEWS_STARTED,
	                               [ACTION_DROPPED] = NEWS_DROPPED,
	                               [ACTION_RELEASED] = NEWS_RELEASED,
	                               [ACTION_STOP_FAILED] = NEWS_STOP_FAILED};
	news_add(runner, bit_of(runner, action->role), news[action->kind]);
}

static void blame(const struct runner *runner, uint16_t index, char why[WHY_BYTES])
{
	const struct instance *instance = instance_at(runner, index);
	const struct resource *resource = runner->resources[index];
	const bool is_omitted = instance->is_unfit && instance->now.failure == FAILURE_NONE;
	if (instance->fate != FATE_KEPT)
		(void)snprintf(why, WHY_BYTES, "resource %s cannot be stopped",
		               resource->config->name);
	else
		(void)snprintf(why, WHY_BYTES, "resource %s: %s", resource->config->name,
		               is_omitted ? resource->unfit_why : resource->detail);
}

static void do_failed(struct runner *runner, const struct reconcile_action *action)
{
	if (action->instance != NO_INSTANCE)
		blame(runner, action->instance, runner->roles[action->role].failure);
	news_add(runner, bit_of(runner, action->role), NEWS_FAILED);
}

static void do_escalate(struct runner *runner, const struct reconcile_action *action)
{
	if (runner->hooks.stuck != NULL && bit_of(runner, action->role) != 0)
		runner->hooks.stuck(runner->hooks.context, action->role);
}

static void do_restarted(struct runner *runner, const struct reconcile_action *action)
{
	char *problem = runner->roles[action->role].restart_problem;
	if (action->kind == ACTION_RESTARTED)
		problem[0] = '\0';
	else if (action->instance != NO_INSTANCE)
		blame(runner, action->instance, problem);
	else
		(void)snprintf(problem, WHY_BYTES, "role %s %s", role_name(runner, action->role),
		               role_is_active(runner, action->role) ? "has failed"
		                                                    : "is being released");
	news_add(runner, bit_of(runner, action->role), NEWS_RESTARTED);
}

static void do_refuse(struct runner *runner, const struct reconcile_action *action)
{
	static const uint8_t verdicts[] = {[ACTION_RESTART_BUSY] = VERDICT_BUSY,
	                                   [ACTION_RESTART_IDLE] = VERDICT_NOT_UP,
	                                   [ACTION_RESTART_HELD] = VERDICT_UNSUPPORTED};
	runner->roles[action->role].verdict = verdicts[action->kind];
	news_add(runner, bit_of(runner, action->role), NEWS_ANSWERED);
}

/* --- maintenance */

/* Handles a change of a resource's health. If the resource is in maintenance, notifies the member,
 * which treats the maintenance of a failed resource as maintenance of the whole role. */
static void do_health_changed(struct runner *runner, const struct reconcile_action *action)
{
	const struct instance *instance = instance_at(runner, action->instance);
	if (instance->now.maintenance_until.ns != INSTANT_PAST.ns)
		news_add(runner, instance->roles & runner->table.instances.active,
		         NEWS_MAINTENANCE);
	if (action->kind == NOTICE_IGNORED)
		tracking_update(runner->resources[action->instance], MARK_UNCHANGED);
}

/* Ends a maintenance. With probe_lease, each resource then has one lease period to prove that it
 * works. */
static void do_maintenance_over(struct runner *runner, const struct reconcile_action *action)
{
	const bool is_role = action->instance == NO_INSTANCE;
	const uint64_t roles =
	    is_role ? bit_of(runner, action->role) : instance_at(runner, action->instance)->roles;
	if (is_role)
		runner->histories.of_role[action->role].until = INSTANT_PAST;
	else
		runner->histories.of_instance[action->instance].until = INSTANT_PAST;
	for (uint8_t i = 0; i < runner->context.config->resource_count; i++)
		if ((is_role ? (instance_at(runner, i)->roles & roles) != 0
		             : i == action->instance) &&
		    runner->resources[i]->proven_at.ns != INSTANT_NEVER.ns)
			runner->resources[i]->proven_at = platform_now();
	news_add(runner, roles & runner->table.instances.present, NEWS_MAINTENANCE);
}

/* --- the step */

static void execute_all(struct runner *runner)
{
	static void (*const executors[ACTION_KINDS])(struct runner *,
	                                             const struct reconcile_action *) = {
	    [ACTION_START] = do_start,
	    [ACTION_STOP] = do_stop,
	    [ACTION_KILL] = do_kill,
	    [ACTION_RECHECK] = do_recheck,
	    [ACTION_CONFIRM] = do_confirm,
	    [ACTION_ASSIGN] = do_assign,
	    [ACTION_BEFORE_START] = do_hook,
	    [ACTION_AFTER_STOP] = do_hook,
	    [ACTION_STARTED] = do_news,
	    [ACTION_FAILED] = do_failed,
	    [ACTION_DROPPED] = do_news,
	    [ACTION_RELEASED] = do_news,
	    [ACTION_STOP_FAILED] = do_news,
	    [ACTION_ESCALATE] = do_escalate,
	    [ACTION_RESTARTED] = do_restarted,
	    [ACTION_NOT_RESTARTED] = do_restarted,
	    [ACTION_RESTART_BUSY] = do_refuse,
	    [ACTION_RESTART_IDLE] = do_refuse,
	    [ACTION_RESTART_HELD] = do_refuse,
	    [NOTICE_UP] = do_health_changed,
	    [NOTICE_DOWN] = do_health_changed,
	    [NOTICE_IGNORED] = do_health_changed,
	    [NOTICE_MAINTENANCE_OVER] = do_maintenance_over,
	};
	struct reconcile_actions *actions = &runner->table.actions;
	for (size_t a = 0; a < actions->count; a++) {
		/* An executor that reports its result at once may append more actions. */
		const struct reconcile_action *action = &actions->items[a];
		journal_action(runner, action);
		if (executors[action->kind] != NULL)
			executors[action->kind](runner, action);
	}
	actions->count = 0;
}

static void update_observation(struct runner *runner, uint16_t index)
{
	const struct instance *instance = instance_at(runner, index);
	const bool is_down = instance->now.state == INSTANCE_UP
	                         ? instance_is_left_alone(runner, index)
	                         : instance->now.failure == FAILURE_IGNORED;
	if (is_down != instance->is_seen_down)
		runner_step_soon(runner, (struct reconcile_input){.kind = INPUT_OBSERVED,
		                                                  .instance = index,
		                                                  .is_so = is_down});
}

static void publish(struct runner *runner)
{
	for (uint8_t r = 0; r < runner->table.instances.role_count; r++)
		if (roles_have(runner->table.listed, r)) {
			journal_track_outage(runner, r);
			news_update(runner, r);
		}
	for (uint8_t i = 0; i < runner->context.config->resource_count; i++)
		if (runner->resources[i] != NULL)
			history_save(&runner->histories, &runner->table, runner->resources[i]);
}

void runner_step(struct runner *runner, struct reconcile_input input)
{
	struct table *table = &runner->table;
	table_record(table, input);
	runner->is_step_due = true;
	if (runner->is_busy)
		return;
	const struct instant until =
	    instant_plus(platform_now(), table->config->setup.timing.heartbeat);
	runner->is_busy = true;
	execute_all(runner);
	while (runner->is_step_due) {
		for (uint8_t i = 0; i < table->config->resource_count; i++)
			update_observation(runner, i);
		runner->is_step_due = false;
		reconcile_step(&table->instances, &(struct reconcile_input){.kind = INPUT_TIME},
		               platform_now(), &table->actions);
		execute_all(runner);
		/* Pause the reconciler after a heartbeat interval of work. Each address is up at
		 * once and starts the next, so dozens of them would block the loop until the lease
		 * expires. */
		if (runner->is_step_due && instant_reached(platform_now(), until))
			table_record(table,
			             (struct reconcile_input){
					 .kind = INPUT_PAUSE,
					 .until = instant_plus(platform_now(), span_ms(PAUSE_MS))});
		if (!runner->is_step_due)
			publish(runner);
	}
	runner->is_busy = false;
	if (instant_before(table->instances.deadline, INSTANT_NEVER))
		timer_set(runner->alarm, instant_since(table->instances.deadline, platform_now()));
	else
		timer_stop(runner->alarm);
}

void runner_step_soon(struct runner *runner, struct reconcile_input input)
{
	table_record(&runner->table, input);
	runner->is_step_due = true;
	if (!runner->is_busy)
		timer_set(runner->alarm, (struct span){0});
}

/* --- the reports of the kinds */

static const struct instance *instance_of(const struct resource *resource)
{
	return instance_at(resource->owner, resource->instance);
}

/* Takes a report that holds for the whole resource, from its kind or from its probes. */
static void take_report(struct resource *resource, enum kind_report report)
{
	static const enum input_kind inputs[] = {[REPORT_UP] = INPUT_UP,
	                                         [REPORT_FAILED] = INPUT_FAILED,
	                                         [REPORT_REFUSED] = INPUT_REFUSED,
	                                         [REPORT_DOWN] = INPUT_DOWN};
	enum input_kind kind = inputs[report];
	const struct runner *runner = resource->owner;
	if (report == REPORT_UP || report == REPORT_DOWN)
		stale_flows_delete(runner->flows,
		                   instance_of(resource)->roles & runner_roles_served(runner));
	if (report == REPORT_DOWN)
		resource->proven_at = INSTANT_NEVER;
	oversight_report(runner->oversight, resource, report);
	if (resource->stop_mode == STOP_STRAY) {
		resource->stop_mode = STOP_RECORDED;
		kind = resource->stray_problem[0] != '\0' ? INPUT_FAILED : INPUT_DOWN;
		ask_monitor(resource->owner, resource->instance, MONITOR_RESUME);
	}
	runner_step(resource->owner,
	            (struct reconcile_input){.kind = kind, .instance = resource->instance});
}

static void on_kind_report(struct resource *resource, enum kind_report report)
{
	if (probing_take_report(resource, report))
		take_report(resource, report);
	if (report == REPORT_DOWN)
		probing_note_down(resource);
}

static void on_stop_failed(struct resource *resource)
{
	journal_stop_failed(resource->owner, resource);
	runner_step(resource->owner, (struct reconcile_input){.kind = INPUT_STOP_FAILED,
	                                                      .instance = resource->instance,
	                                                      .is_so = resource->is_stop_final});
}

static void on_fitness(struct resource *resource)
{
	struct runner *runner = resource->owner;
	if (instance_of(resource)->is_unfit == resource->is_fit)
		journal_fitness(runner, resource);
	runner_step_soon(runner, (struct reconcile_input){.kind = INPUT_FITNESS,
	                                                  .instance = resource->instance,
	                                                  .is_so = resource->is_fit});
	news_add(runner, instance_of(resource)->roles & runner->table.listed, NEWS_FITNESS);
}

static void on_penalty(struct resource *resource)
{
	struct runner *runner = resource->owner;
	news_add(runner, instance_of(resource)->roles & runner->table.listed, NEWS_PENALTY);
}

static void on_retimed(struct resource *resource)
{
	const struct action_times times = resource_times(resource);
	runner_step_soon(resource->owner,
	                 (struct reconcile_input){.kind = INPUT_TIMEOUTS,
	                                          .instance = resource->instance,
	                                          .timeouts = {times.start, times.stop}});
}

/* Clears a suspected failure if the resource is found up, and reports its state to the worker and
 * the journal. */
static void on_observed(struct resource *resource)
{
	struct runner *runner = resource->owner;
	const uint64_t roles = instance_of(resource)->roles & runner->table.listed;
	probing_note_observation(resource);
	if (instance_of(resource)->now.failure == FAILURE_SUSPECTED && !resource->is_found_dead &&
	    resource_failed_at(resource).ns == 0)
		report_found(resource, FOUND_UP);
	update_observation(runner, resource->instance);
	for (uint8_t r = 0; !runner->is_step_due && r < runner->table.instances.role_count; r++)
		if (roles_have(roles, r)) {
			journal_track_outage(runner, r);
			news_update(runner, r);
		}
}

static bool may_act(const struct resource *resource)
{
	const struct runner *runner = resource->owner;
	const struct instance *instance = instance_of(resource);
	return instance->fate == FATE_KEPT &&
	       (instance->is.is_everywhere ||
	        runner->hooks.may_act(runner->hooks.context, instance->role));
}

static uint8_t index_of_role(const struct resource *resource)
{
	return instance_of(resource)->role;
}

const struct resource_listener runner_listener = {.report = on_kind_report,
                                                  .probed = take_report,
                                                  .proceed = proceed,
                                                  .probe_failed = journal_probe_failed,
                                                  .fitness = on_fitness,
                                                  .penalty = on_penalty,
                                                  .observed = on_observed,
                                                  .may_act = may_act,
                                                  .role = index_of_role,
                                                  .retimed = on_retimed,
                                                  .stop_failed = on_stop_failed};

/* --- the reports of the hooks */

static uint8_t index_of(const struct runner_role *role)
{
	return (uint8_t)(role - role->runner->roles);
}

static void on_prepared(void *context, const char *problem)
{
	struct runner_role *role = context;
	if (problem != NULL)
		(void)snprintf(role->failure, WHY_BYTES, "hook before-start: %s", problem);
	runner_step(role->runner, (struct reconcile_input){
				      .kind = problem == NULL ? INPUT_PREPARED : INPUT_NOT_PREPARED,
				      .role = index_of(role)});
}

static void on_finished(void *context)
{
	const struct runner_role *role = context;
	runner_step(role->runner,
	            (struct reconcile_input){.kind = INPUT_FINISHED, .role = index_of(role)});
}

static void on_hook_fitness(void *context)
{
	const struct runner_role *role = context;
	news_add(role->runner, UINT64_C(1) << index_of(role), NEWS_FITNESS);
}

enum code runner_open_hook(struct runner *runner, uint8_t role, struct error *error)
{
	const struct hook_options options = {.context = &runner->context,
	                                     .pending_hooks = runner->pending_hooks,
	                                     .owner = &runner->roles[role],
	                                     .role = role,
	                                     .prepared = on_prepared,
	                                     .released = on_finished,
	                                     .fitness = on_hook_fitness};
	return hook_open(&runner->roles[role].hook, &options, error);
}
