/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Stops a script, and proves that it is down.
 *
 * `stop` runs to completion even in a forced release: a script seldom sets up only a process (think
 * of a mounted file system or a systemd unit), and only its own commands can confirm that such a
 * thing is gone. The resource is down when `stop` has exited with 0 (in dialects that trust it), or
 * `status` reports that it is not running, or, without a `status`, when all processes left by
 * `start` are gone. A killed command proves nothing. Until then, or until an operator clears it,
 * `stop` is repeated indefinitely; an orderly release keeps the lease meanwhile. In a forced
 * release, other members do not wait beyond `release`: the claim stays `releasing`, which all of
 * them see. Processes that the commands leave behind are killed after `stop`, and in a forced
 * release during it. On a hung disk `stop` may never end; see script_stop_abandon.
 */
#include "daemon/enforce/ledger.h"
#include "daemon/resource/kinds/script.h"

#include <stdio.h>
#include <string.h>

#include "config/command.h"
#include "config/print.h"
#include "daemon/platform/process_group.h"
#include "daemon/platform/service_manager.h"
#include "daemon/resource/tracking.h"
#include "proto/base/backoff.h"

/* The back-off for a failed `stop`. Retries must not load the host, but the limit is short enough
 * for an operator who fixes the cause and waits. */
static const struct span REST_FIRST = {1000000000LL};
static const struct span REST_URGENT = {500 * 1000000LL};
static const struct span REST_LIMIT = {30 * 1000000000LL};
/* How long processes may outlive a successful `stop`: some agents only signal their program, which
 * then needs a moment to undo what it has set up. */
static const struct span GRACE = {5 * 1000000000LL};
/* After a `stop` was killed, `status` must report "not running" in this many stop attempts in a
 * row. The work of the killed stop may continue, and one `status` may miss it. */
enum { NOT_UP_NEEDED_AFTER_KILL = 2 };
/* The most attempts to kill a service's processes. A process that survives this many is stuck in
 * the kernel. */
enum { KILL_ATTEMPTS_MAX = 250 };

static bool has_processes(const struct script *script)
{
	const struct task *start = script->commands[COMMAND_START].task;
	return script->start_progress == START_ENDED && start != NULL && !task_is_gone(start);
}

bool script_has_processes(const struct resource *resource)
{
	const char *unit = resource->config->unit;
	return unit[0] != '\0' ? !service_is_empty(unit) : has_processes(resource->kind);
}

static bool may_spare(const struct script *script)
{
	return !script->is_forced && instant_before(platform_now(), script->grace_end) &&
	       has_processes(script);
}

void script_stop_init(struct script *script)
{
	script->rest = REST_FIRST;
}

void script_stop_retime(struct script *script)
{
	struct span limit = resource_times(script->resource).stop;
	if (script->phase != SCRIPT_STOPPING || script->kill_attempts > 0)
		return;
	if (script->resource->is_stop_final)
		limit = span_plus(limit, dialect_of(script)->final_wait);
	timer_set(script->limit,
	          instant_since(instant_plus(script->stop_began, limit), platform_now()));
}

static enum code run_stop(struct script *script, struct error *error)
{
	struct script_task *stop = &script->commands[COMMAND_STOP];
	struct command instead;
	if (script->resource->is_stop_final) {
		dialect_of(script)->final_stop(script->resource->config,
		                               script->clearance == CLEAR_CHECKING, &instead);
	} else if (script->is_sweeping) {
		command_begin_self(&instead, "unit", "sweep");
		command_add(&instead, script->resource->config->unit);
	} else {
		return script_task_run(stop, error);
	}
	stop->instead = &instead;
	const enum code code = script_task_run(stop, error);
	stop->instead = NULL;
	return code;
}

/* Schedules the kill of a hung service that needs no stop command. */
static void limit_hung_service(const struct script *script)
{
	const struct resource *resource = script->resource;
	if (resource->kill_after.ns > 0 && script->ends_in_time && !script->is_forced &&
	    resource->mark.stop_limit.ns == 0 && resource->unit_stop.ns == 0)
		timer_set(script->sweep, resource->kill_after);
}

static void enter_stop(struct script *script)
{
	const struct config_resource *config = script->resource->config;
	struct error error;
	/* Record that the script is stopping, and so no longer up. If this write fails, the record
	 * still shows it up, and the next `status` finds out. */
	(void)script_task_record(script->resource, SCRIPT_ENDS, NULL);
	script->phase = SCRIPT_STOPPING;
	script->stop_result = STOP_SUCCEEDED;
	script->is_sparing = script->is_stop_ordered = false;
	script->attempts++;
	script->kill_attempts = 0;
	script->ends_in_time = script_task_has_processes(config);
	script->stop_began = platform_now();
	script_stop_retime(script);
	limit_hung_service(script);
	if (run_stop(script, &error) != CODE_OK)
		script_stop_ended(script, error.text);
}

/* Records how long `stop` took. A killed `stop` counts too, because it would have taken even
 * longer. */
static void measure(struct script *script)
{
	struct resource *resource = script->resource;
	if (script->ends_in_time || resource->is_stop_final || resource->stop_mode != STOP_RECORDED)
		return;
	stop_time_add(&resource->stop_time, resource->context->handover, resource->config,
	              instant_since(platform_now(), script->stop_began));
}

static void enter_verifying(struct script *script)
{
	struct error error;
	script->phase = SCRIPT_VERIFYING;
	script->verdict = STATUS_INCONCLUSIVE;
	script->commands[COMMAND_STATUS].is_probe = true;
	if (script_task_run(&script->commands[COMMAND_STATUS], &error) == CODE_OK) {
		timer_set(script->limit, resource_times(script->resource).status);
		return;
	}
	script->grace_end = INSTANT_PAST;
	script_stop_proceed(script);
}

static void finish(struct script *script)
{
	struct resource *resource = script->resource;
	if (script->clearance != NOT_CLEARED)
		log_write(
		    resource->context->log, LEVEL_WARNING,
		    "resource %s: now counts as down, because an operator ran `failoverd clear`",
		    resource->config->name);
	else if (script->attempts > 1)
		log_write(resource->context->log, LEVEL_WARNING,
		          "resource %s: down after %u attempts to stop it", resource->config->name,
		          script->attempts);
	script->phase = SCRIPT_STOPPED;
	script->clearance = NOT_CLEARED;
	resource->may_run = resource->is_stop_final = false;
	resource->mark = (struct service_mark){0};
	script->was_down = script->is_left_over = script->is_stop_adopted = false;
	script->is_abandoned = false;
	script->attempts = script->not_up = 0;
	script->rest = REST_FIRST;
	timer_stop(script->next);
	timer_stop(script->limit);
	timer_stop(script->sweep);
	if (resource->stop_mode == STOP_RECORDED)
		tracking_remove(resource, "script");
	remains_look(script->remains);
	resource_report(resource, REPORT_DOWN);
}

static void rest_for(struct script *script, struct span pause)
{
	struct resource *resource = script->resource;
	script->phase = SCRIPT_RESTING;
	script->clearance = NOT_CLEARED;
	timer_set(script->next, pause);
	resource->stop_due = instant_plus(platform_now(), pause);
	resource->may_run = true;
	resource->listener->stop_failed(resource);
}

static void enter_resting(struct script *script, const char *why)
{
	struct resource *resource = script->resource;
	/* The stop may fail only until another resource is down, and a reset may be due soon. */
	const bool is_urgent =
	    script->is_forced && resource->context->memory != NULL &&
	    ledger_needs_reset(resource->context->memory, resource->config->name);
	const struct span rest = is_urgent ? REST_URGENT : script->rest;
	log_write(resource->context->log, LEVEL_ERROR,
	          "resource %s: may still run here: %s%s%s; repeating the stop in %s",
	          resource->config->name, resource->detail, resource->detail[0] == '\0' ? "" : "; ",
	          why, span_string_rounded(rest).text);
	script->rest = backoff(script->rest, REST_LIMIT, 1);
	rest_for(script, rest);
}

/* Asks the operator for help after a stop that cannot be repeated. The command that replaces `stop`
 * does the waiting. It would miss a manual stop during a pause, so there is a pause only if it
 * exits at once. */
static void await_operator(struct script *script)
{
	const struct resource *resource = script->resource;
	const struct instant again =
	    resource->may_run ? instant_plus(script->stop_began, REST_FIRST) : platform_now();
	log_write(
	    resource->context->log, LEVEL_ERROR,
	    "resource %s: may still run here, and its stop cannot be repeated: start and stop "
	    "%s, or stop its work by hand and run `failoverd clear %s %s`",
	    resource->config->name,
	    resource->config->unit[0] != '\0' ? resource->config->unit : "its unit", resource->role,
	    resource->context->node);
	rest_for(script, instant_since(again, platform_now()));
}

/* Returns whether a stop that the daemon did not order was seen to fail while the resource should
 * have been up. */
static bool has_failed_before(const struct script *script)
{
	return script->resource->is_stop_final && !script->resource->may_run;
}

/* Skips `stop`, and continues later in script_stop_retry, because the listener must not be called
 * from within its own call. */
static void skip_stop(struct script *script)
{
	script->phase = SCRIPT_RESTING;
	(void)snprintf(script->resource->detail, DETAIL_BYTES,
	               "the last attempt to stop it failed");
	timer_set(script->next, (struct span){0});
}

static void enter_cleaning(struct script *script)
{
	script->phase = SCRIPT_CLEANING;
	timer_stop(script->limit);
	script_stop_proceed(script);
}

/* Checks an operator's `clear`. It replaces a missing proof, but does not apply to a resource that
 * is seen running, because `clear` is also typed for other reasons. */
static void check_clearance(struct script *script)
{
	script->clearance = CLEAR_CHECKING;
	if (script->resource->is_stop_final)
		enter_stop(script);
	else if (script->resource->config->status.word_count > 0)
		enter_verifying(script);
	else
		finish(script);
}

/* Ends the stop of a stray without verifying it: the monitor that found the stray also finds out
 * whether the stop has worked. */
static void finish_stray(struct script *script)
{
	struct resource *resource = script->resource;
	(void)snprintf(resource->stray_problem, DETAIL_BYTES, "%s",
	               script->stop_result != STOP_SUCCEEDED ? resource->detail : "");
	resource->detail[0] = '\0';
	script->clearance = NOT_CLEARED;
	finish(script);
}

static void leave_cleaning(struct script *script)
{
	const struct dialect *dialect = dialect_of(script);
	if (script->resource->stop_mode == STOP_STRAY)
		finish_stray(script);
	else if (script->is_abandoned)
		finish(script);
	else if (script->clearance == CLEAR_ASKED)
		check_clearance(script);
	else if (script->stop_result == STOP_SUCCEEDED && !dialect->is_stop_confirmed)
		finish(script);
	else if (script->resource->is_stop_final)
		await_operator(script);
	else if (script->resource->config->status.word_count > 0)
		enter_verifying(script);
	else if (script->left_processes || script->was_down)
		finish(script);
	else
		enter_resting(script, "there is no status command, so only a stop command that "
		                      "exits with 0 can confirm that the resource is down");
}

static void leave_verifying(struct script *script)
{
	struct resource *resource = script->resource;
	bool is_not_up = script->verdict == STATUS_NOT_RUNNING;
	/* While the processes of `start` are spared, go back to cleaning up: the answer of `status`
	 * counts only once no process is left. */
	if (script->is_sparing) {
		script->is_sparing = !is_not_up && may_spare(script);
		enter_cleaning(script);
		return;
	}
	if (script->clearance == CLEAR_CHECKING && script->verdict != STATUS_RUNNING) {
		finish(script);
		return;
	}
	if (script->stop_result == STOP_SUCCEEDED && script->clearance == NOT_CLEARED) {
		snprintf(resource->detail, sizeof resource->detail, "stop exited with status 0");
		measure(script); /* the stop lasts until `status` has confirmed it */
	}
	script->not_up = is_not_up ? script->not_up + 1 : 0;
	script->was_down = script->was_down && script->verdict != STATUS_RUNNING;
	if (script->was_down || (is_not_up && (script->stop_result != STOP_TIMED_OUT ||
	                                       script->not_up >= NOT_UP_NEEDED_AFTER_KILL)))
		finish(script);
	else if (is_not_up)
		enter_resting(script, "the status command reports that it is not running, but work "
		                      "begun by the killed stop command may continue");
	else
		enter_resting(script,
		              script->verdict == STATUS_RUNNING
		                  ? "the status command reports that the resource still runs"
		                  : "the result of the status command is unknown");
}

void script_stop_proceed(struct script *script)
{
	const bool needs_stop = script->start_effect != START_NEVER_RAN &&
	                        script->start_effect != START_PUT_OFF &&
	                        !script->resource->ops->dialect->ends_with_commands;
	bool start_gone, status_gone, stop_gone;
	switch (script->phase) {
	case SCRIPT_STOPPED:
	case SCRIPT_PREPARING:
	case SCRIPT_STARTING:
	case SCRIPT_RUNNING:
	case SCRIPT_STOPPING:
	case SCRIPT_RESTING:
		break;
	case SCRIPT_ENDING:
		/* The processes of a successful `start` are not killed yet: they may be exactly
		 * what `stop` has to stop. */
		start_gone = (script->start_progress == START_ENDED && needs_stop) ||
		             script_task_kill(&script->commands[COMMAND_START]);
		status_gone = script_task_kill(&script->commands[COMMAND_STATUS]);
		if (!start_gone || !status_gone || script->commands[COMMAND_STOP].task != NULL)
			break;
		if (!needs_stop)
			finish(script);
		else if (has_failed_before(script))
			skip_stop(script);
		else
			enter_stop(script);
		break;
	case SCRIPT_CLEANING:
		start_gone =
		    script->is_sparing || script_task_kill(&script->commands[COMMAND_START]);
		status_gone = script_task_kill(&script->commands[COMMAND_STATUS]);
		stop_gone = script_task_kill(&script->commands[COMMAND_STOP]);
		if (start_gone && status_gone && stop_gone)
			leave_cleaning(script);
		break;
	case SCRIPT_VERIFYING:
		if (script->commands[COMMAND_STATUS].task == NULL)
			leave_verifying(script);
		break;
	}
}

static void note_stop_failure(struct script *script, const char *problem)
{
	struct resource *resource = script->resource;
	const struct task *task = script->commands[COMMAND_STOP].task;
	const struct task_end end = task == NULL ? (struct task_end){0} : task_end(task);
	const bool is_final =
	    end.exited && end.number != 0 && end.number == dialect_of(script)->stop_is_final;
	snprintf(resource->detail, sizeof resource->detail, "%s%s", is_final ? "" : "stop ",
	         is_final ? end.last_line : problem);
	if (!is_final) {
		log_write(resource->context->log, LEVEL_ERROR, "resource %s: stop %s",
		          resource->config->name, problem);
		return;
	}
	resource->is_stop_final = true;
	(void)script_task_record(resource, SCRIPT_ENDS, NULL);
}

void script_stop_ended(struct script *script, const char *problem)
{
	if (script->phase != SCRIPT_STOPPING) {
		/* Ignore the result of a `stop` that an earlier worker began, since its exit status
		 * is lost, and kill what it left. */
		script_task_kill(&script->commands[COMMAND_STOP]);
		return;
	}
	script->stop_result = problem == NULL ? STOP_SUCCEEDED : STOP_FAILED;
	script->grace_end = instant_plus(platform_now(), GRACE);
	script->is_sparing = problem == NULL && script->resource->ops->dialect->is_stop_confirmed &&
	                     may_spare(script);
	if (problem == NULL)
		measure(script);
	else
		note_stop_failure(script, problem);
	enter_cleaning(script);
}

/* The stop job stays with the service manager, which finishes it when the disk answers. The unit's
 * stop commands only make its stop graceful, and would wait for the disk too. */
static bool abandon_unit(const struct script *script)
{
	const struct resource *resource = script->resource;
	struct child_id id;
	return script->is_stop_ordered && resource->mark.stop_limit.ns == 0 &&
	       resource->unit_stop.ns == 0 && !resource->is_stop_final &&
	       service_can_be_killed(resource->config->unit) &&
	       !service_try_kill(resource->config->unit, (struct service_mark){}, nullptr) &&
	       process_group_of_service(resource->config->unit, &id) &&
	       abandon_processes(resource, &id, true);
}

bool script_stop_abandon(struct script *script)
{
	const struct config_resource *config = script->resource->config;
	if (script->phase != SCRIPT_STOPPING || !abandon_is_allowed(script->resource))
		return false;
	script->is_abandoned = config->unit[0] != '\0'
	                           ? abandon_unit(script)
	                           : config->kill_suffices == KILL_SUFFICES &&
	                                 script->left_processes &&
	                                 script->commands[COMMAND_START].task == nullptr;
	if (script->is_abandoned)
		enter_cleaning(script);
	return script->is_abandoned;
}

void script_stop_timed_out(struct script *script)
{
	struct resource *resource = script->resource;
	if (script_stop_abandon(script))
		return;
	/* Kill the unit's processes first; `stop` then notices that and exits by itself. */
	if (script->kill_attempts < KILL_ATTEMPTS_MAX && script_kill_unit(resource)) {
		if (script->kill_attempts++ == 0)
			log_write(resource->context->log, LEVEL_WARNING,
			          "resource %s: its processes did not stop in time: killing them",
			          resource->config->name);
		timer_set(script->limit, KILL_RETRY);
		return;
	}
	snprintf(resource->detail, sizeof resource->detail, "stop took longer than %s",
	         span_string_rounded(resource_times(resource).stop).text);
	script->stop_result = STOP_TIMED_OUT;
	script->was_down = false;
	measure(script);
	enter_cleaning(script);
}

void script_stop_begin(struct script *script)
{
	script_reload_cancel(&script->reload);
	/* Note whether the start has left processes, whose exit would show that the resource is
	 * down. An interrupted start does not count, since it may continue elsewhere, as a systemd
	 * job does; nor do processes that have already exited. */
	if (has_processes(script))
		script->left_processes = true;
	script->phase = SCRIPT_ENDING;
	poller_discard(script->status, INSTANT_NEVER);
	timer_stop(script->next);
	timer_stop(script->limit);
	/* Limit a `stop` command that is already running. It is killed at once in a forced release,
	 * or if it replaces a final stop and so only waits for an operator. */
	if (script->commands[COMMAND_STOP].task != NULL)
		timer_set(script->limit, script->is_forced || script->resource->is_stop_final
		                             ? (struct span){0}
		                             : resource_times(script->resource).stop);
	script_stop_proceed(script);
}

void script_describe_stop(const struct resource *resource, char *out, size_t size)
{
	static const char prefix[] = "stop ";
	const struct script *script = resource->kind;
	if (strncmp(resource->detail, prefix, strlen(prefix)) != 0)
		(void)snprintf(out, size, "%s", resource->detail);
	else if (script->stop_result != STOP_SUCCEEDED)
		(void)snprintf(out, size, "its stop command %s", resource->detail + strlen(prefix));
	else
		(void)snprintf(out, size, "its stop command succeeded, but %s",
		               script->verdict == STATUS_RUNNING
		                   ? "it still runs"
		                   : "the resource's status is unknown");
}

void script_stop_retry(struct script *script)
{
	if (has_failed_before(script))
		await_operator(script);
	else
		enter_stop(script);
}

void script_stop_clear(struct script *script)
{
	if (script->resource->stop_mode == STOP_STRAY) {
		script->resource->is_stop_final = true;
		check_clearance(script);
		return;
	}
	if (!script->resource->may_run || script->phase == SCRIPT_RUNNING)
		return;
	/* Ignore a second `clear`: it would kill the check of the first, and repeated requests
	 * would kill every check. */
	if (script->clearance != NOT_CLEARED)
		return;
	script->clearance = CLEAR_ASKED;
	/* Restart the back-off, because the operator may have fixed the stop command. */
	script->rest = REST_FIRST;
	script->is_sparing = false;
	timer_stop(script->next);
	enter_cleaning(script);
}
