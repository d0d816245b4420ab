/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `script`: three commands from the operator, and the base of the kinds that bring their own.
 * The resource is up once `start` has exited with 0; `status`, if set, monitors it; `stop` must
 * exit with 0.
 */
#include "daemon/resource/kinds/script.h"

#include <stdlib.h>
#include <string.h>

#include "config/print.h"
#include "config/text.h"
#include "daemon/platform/gate.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/orphan.h"
#include "daemon/resource/tracking.h"

static const struct span OBSERVE_AGAIN = {1000000000LL};

static enum code run(struct script *script, enum script_action which, struct error *error)
{
	return script_task_run(&script->commands[which], error);
}

/* Reports the service's processes to the packet gate. This is repeated, because a service that was
 * restarted by hand has new processes. Also called before a start, because processes of the last
 * run may have been silenced. */
static void put_behind_gate(struct script *script)
{
	const struct gate_processes processes = {.service = script->resource->config->unit};
	if (processes.service[0] != '\0')
		resource_has_processes(script->resource, &processes);
}

static bool has_status(const struct script *script)
{
	return script->resource->config->status.word_count > 0;
}

/* --- results of commands */

static void enter_running(struct script *script)
{
	struct resource *resource = script->resource;
	const struct instant now = platform_now();
	const struct instant first = instant_plus(now, resource_times(resource).interval);
	script->phase = SCRIPT_RUNNING;
	script->start_progress = START_ENDED;
	/* A watch command does not exit while all is well, so no first status is awaited. */
	if (has_status(script) && resource->config->watch.word_count == 0)
		resource->first_status_at = first;
	script->seen_up_at = now;
	script->is_observed = false;
	put_behind_gate(script);
	poller_begin(script->status, has_status(script) ? first : INSTANT_NEVER, (struct span){0});
}

void script_retime(struct resource *resource)
{
	struct script *script = resource->kind;
	const struct instant due = instant_plus(platform_now(), resource_times(resource).interval);
	if (script->phase != SCRIPT_RUNNING || script->is_observed ||
	    resource->first_status_at.ns == 0 || !instant_before(due, resource->first_status_at))
		return;
	resource->first_status_at = due;
	poller_request(script->status, due);
}

static bool says_not_installed(const struct script *script, const struct task_end *end)
{
	return end->exited && end->number != 0 && end->number == dialect_of(script)->not_installed;
}

/* Records how long the failure may have gone unnoticed: it may have happened at any time since the
 * last successful `status`. A watch command reports a failure at once. */
static void date_failure(const struct script *script)
{
	struct resource *resource = script->resource;
	if (script->phase == SCRIPT_RUNNING && resource->config->watch.word_count == 0)
		resource->silent_for = resource->unchecked_for =
		    instant_since(platform_now(), script->seen_up_at);
}

static void report_failure(struct script *script, enum script_action which, const char *problem)
{
	static const char *const names[] = {[COMMAND_START] = "start", [COMMAND_STATUS] = "status"};
	const struct task *task = script->commands[which].task;
	const struct task_end end = task == NULL ? (struct task_end){0} : task_end(task);
	date_failure(script);
	if (dialect_of(script)->is_plain && end.exited && end.last_line[0] != '\0')
		resource_report_problem(script->resource, REPORT_FAILED, "%s", end.last_line);
	else
		resource_report_problem(script->resource, REPORT_FAILED, "%s %s", names[which],
		                        problem);
}

static void finish_start(struct script *script)
{
	script->start_effect = START_MAY_HAVE_ACTED;
	script->resource->failed_at = (struct instant){0};
	/* Record that the script is up, or a later worker would not know how the start ended. */
	(void)script_task_record(script->resource, SCRIPT_IS_UP, NULL);
	enter_running(script);
	resource_report(script->resource, REPORT_UP);
}

/* Runs `status` to judge a start. The start's timeout also limits this command. */
static void ask_after_start(struct script *script)
{
	struct error error;
	script->start_progress = START_ENDED;
	script->commands[COMMAND_STATUS].is_probe = true;
	if (run(script, COMMAND_STATUS, &error) != CODE_OK)
		resource_report_problem(script->resource, REPORT_FAILED, "%s", error.text);
}

static enum start_effect effect_of(const struct script *script, const struct task_end *end)
{
	if (end->exited && end->number != 0 && end->number == dialect_of(script)->put_off)
		return START_PUT_OFF;
	if (end->never_began)
		return START_NEVER_RAN;
	return says_not_installed(script, end) ? START_NOT_INSTALLED : START_MAY_HAVE_ACTED;
}

static void start_ended(struct script *script, const char *problem)
{
	const struct task_end end = task_end(script->commands[COMMAND_START].task);
	/* The effect is recorded even for an interrupted start, because the stop depends on it. */
	script->start_effect = effect_of(script, &end);
	/* Remove the run record, or a later worker would insist on running `stop`, whose program
	 * may be missing too. */
	if (script->start_effect == START_NEVER_RAN || script->start_effect == START_PUT_OFF)
		tracking_remove(script->resource, "script");
	if (script->phase != SCRIPT_STARTING)
		return;
	if (script->start_effect == START_PUT_OFF)
		script_task_kill(&script->commands[COMMAND_START]); /* see on_command_gone */
	else if (script->start_progress == START_ADOPTED)
		ask_after_start(script);
	else if (problem != NULL)
		report_failure(script, COMMAND_START, problem);
	else
		finish_start(script);
}

/* Keeps watching a failed resource, because a failure may have no consequences for hours, as during
 * maintenance. A unit with a mark is watched at once, because its stop command may fail at any
 * moment. */
static void observe(struct script *script)
{
	if (script->phase != SCRIPT_RUNNING)
		return;
	if (!script->is_observed && script->resource->mark.up_at.ns != 0 &&
	    dialect_of(script)->observer != NULL)
		poller_hasten(script->status);
	script->is_observed = true;
}

/* Handles a `status` command that could not be run. That proves nothing about the resource, so it
 * is reported as unmonitored, and `status` is tried again later. */
static void skip_status(struct script *script, const char *problem)
{
	char why[DETAIL_BYTES] = "";
	text_append(why, sizeof why,
	            "cannot run its status command, so stopping it may fail too: %s", problem);
	resource_set_unmonitored(script->resource, MONITOR_STATUS, why);
}

/* Takes the result of a periodic `status`, unless that has timed out or was discarded. */
static void take_status(struct script *script, const struct task_end *end, const char *problem)
{
	if (!poller_answer(script->status, end->could_not_run ? RUN_MISSED
	                                   : problem == NULL  ? RUN_SUCCEEDED
	                                                      : RUN_FAILED))
		return;
	if (end->could_not_run) {
		skip_status(script, problem);
		return;
	}
	resource_set_unmonitored(script->resource, MONITOR_STATUS, "");
	if (problem == NULL) {
		script->seen_up_at = poller_state(script->status)->began;
		script->is_observed = false;
		put_behind_gate(script);
		tracking_observe(script->resource, true);
		return;
	}
	if (!script->is_observed)
		report_failure(script, COMMAND_STATUS, problem);
	observe(script);
}

static void status_ended(struct script *script, const char *problem)
{
	const struct task_end end = task_end(script->commands[COMMAND_STATUS].task);
	if (script->phase == SCRIPT_VERIFYING) {
		timer_stop(script->limit);
		script->verdict =
		    script->start_effect == START_NOT_INSTALLED && says_not_installed(script, &end)
			? STATUS_NOT_RUNNING
			: dialect_of(script)->verdict(end.exited, end.number, end.last_line);
	}
	/* kills any processes that `status` left behind */
	script_task_kill(&script->commands[COMMAND_STATUS]);
	if (problem == NULL)
		script->resource->first_status_at = (struct instant){0};
	if (script->phase != SCRIPT_STARTING || script->start_progress != START_ENDED)
		take_status(script, &end, problem);
	else if (problem == NULL)
		finish_start(script);
	else
		report_failure(script, COMMAND_STATUS, problem);
}

static void on_command_ended(void *context, enum script_action which, const char *problem)
{
	static void (*const ended[COMMANDS])(struct script *, const char *) = {
	    [COMMAND_START] = start_ended,
	    [COMMAND_STATUS] = status_ended,
	    [COMMAND_STOP] = script_stop_ended,
	};
	ended[which](context, problem);
}

static void on_command_gone(void *context)
{
	struct script *script = context;
	if (script->commands[COMMAND_STATUS].task == NULL)
		poller_gone(script->status);
	if (script->phase == SCRIPT_STARTING && script->start_effect == START_PUT_OFF &&
	    script->commands[COMMAND_START].task == NULL) {
		script->phase = SCRIPT_STOPPED;
		resource_report(script->resource, REPORT_REFUSED);
	} else if (!script_stop_abandon(script)) {
		script_stop_proceed(script);
	}
}

/* --- the periodic `status` */

static struct polling_rules status_rules(const void *context)
{
	const struct script *script = context;
	const struct config_resource *config = script->resource->config;
	const struct action_times times = resource_times(script->resource);
	const bool has_observer = script->is_observed && dialect_of(script)->observer != nullptr;
	return (struct polling_rules){
	    .interval = has_observer ? OBSERVE_AGAIN : times.interval,
	    .timeout = config->watch.word_count > 0 ? config->watch_timeout : times.status};
}

static void on_watch_heard(void *context)
{
	struct script *script = context;
	if (poller_state(script->status)->state != POLLING_RUNNING)
		return;
	resource_set_unmonitored(script->resource, MONITOR_STATUS, "");
	poller_heard(script->status);
}

/* Counts a `status` that timed out, or that cannot be killed, as on a hung disk. A single timeout
 * proves nothing about the resource, because the host may just be busy. */
static void count_late(void *context, bool)
{
	struct script *script = context;
	struct resource *resource = script->resource;
	const unsigned late = poller_state(script->status)->timeouts;
	const unsigned fall = resource->config->status_fall;
	char times[32] = "";
	if (late > 1)
		(void)snprintf(times, sizeof times, " %u times in a row", late);
	(void)snprintf(resource->detail, DETAIL_BYTES, "status took longer than %s%s",
	               span_string(status_rules(script).timeout).text, times);
	if (late < fall) {
		resource->listener->probe_failed(resource, fall);
		resource->detail[0] = '\0';
		put_behind_gate(script);
		return;
	}
	if (!script->is_observed) {
		date_failure(script);
		resource_report(resource, REPORT_FAILED);
	}
	observe(script);
}

static void ask_status(void *context)
{
	struct script *script = context;
	struct script_task *status = &script->commands[COMMAND_STATUS];
	struct command observer;
	struct error error;
	/* Processes may be left of the `status` that has judged the start. */
	if (status->task != nullptr) {
		(void)poller_answer(script->status, RUN_MISSED);
		return;
	}
	if (script->is_observed && dialect_of(script)->observer != nullptr) {
		dialect_of(script)->observer(script->resource, &observer);
		status->instead = &observer;
	}
	status->is_probe = false;
	const enum code code = run(script, COMMAND_STATUS, &error);
	status->instead = nullptr;
	if (code == CODE_OK)
		return;
	poller_finish(script->status, RUN_MISSED);
	skip_status(script, error.text);
}

/* A stop kills `status` itself. */
static void kill_status(void *context)
{
	struct script *script = context;
	if (script->phase == SCRIPT_RUNNING)
		script_task_kill(&script->commands[COMMAND_STATUS]);
}

/* --- the timers of a stop */

static void on_next(void *context)
{
	struct script *script = context;
	if (script->phase == SCRIPT_RESTING)
		script_stop_retry(script);
}

static void on_limit(void *context)
{
	struct script *script = context;
	if (script->phase == SCRIPT_STOPPING) {
		script_stop_timed_out(script);
		return;
	}
	if (script->phase == SCRIPT_ENDING)
		script_task_kill(&script->commands[COMMAND_STOP]);
	script_task_kill(&script->commands[COMMAND_STATUS]);
}

/* Kills the script's processes in a forced release, or those of a hung service, except for `stop`
 * and the `status` that verifies the stop. */
static void on_sweep(void *context)
{
	struct script *script = context;
	script_task_kill(&script->commands[COMMAND_START]);
	if (script->phase != SCRIPT_VERIFYING)
		script_task_kill(&script->commands[COMMAND_STATUS]);
	if (script_kill_unit(script->resource) && !script_stop_abandon(script))
		timer_set(script->sweep, KILL_RETRY);
}

/* --- resource_ops */

void script_start(struct resource *resource)
{
	struct script *script = resource->kind;
	struct error error;
	script->is_forced = script->left_processes = false;
	script->start_progress = START_UNFINISHED;
	script->start_effect = START_MAY_HAVE_ACTED;
	resource->mark = (struct service_mark){0};
	resource->silent_for = resource->unchecked_for = (struct span){0};
	enum code code = script_task_record(resource, SCRIPT_BEGINS, &error);
	if (code == CODE_OK && !resource_may_act(resource)) {
		script->phase = SCRIPT_STOPPED;
		tracking_remove(resource, "script");
		resource_report(resource, REPORT_REFUSED);
		return;
	}
	script->phase = SCRIPT_STARTING;
	put_behind_gate(script);
	if (code == CODE_OK)
		code = run(script, COMMAND_START, &error);
	if (code == CODE_OK)
		return;
	script->start_effect = START_NEVER_RAN;
	tracking_remove(resource, "script");
	resource_report_problem(resource, REPORT_FAILED, "%s", error.text);
}

/* Returns whether a recorded script can be adopted as up or starting. Only the parent learns the
 * exit status of a running `start`, so an adopted start needs a `status` command to judge it. */
bool script_continues(const struct resource_context *context, const struct config_resource *config,
                      const struct run_record *record)
{
	struct run_record start;
	return record->is_up ||
	       (config->status.word_count > 0 &&
	        run_record_find(context->run_dir, "start", config->name, &start, NULL) == CODE_OK);
}

static enum found find_state(const struct resource *resource, const struct run_record *record)
{
	if (record->is_stopping ||
	    !tracking_same_program(resource->context, resource->config, record) ||
	    !script_continues(resource->context, resource->config, record))
		return FOUND_REMAINS;
	return record->is_up ? FOUND_UP : FOUND_STARTING;
}

/* Adopts a script from its run record, with any `start` or `stop` command that still runs.
 * Processes left by `start` are killed after `stop`, as usual. */
enum code script_adopt(struct resource *resource, enum found *found, struct error *error)
{
	struct script *script = resource->kind;
	struct run_record record;
	*found = FOUND_NOTHING;
	enum code code = tracking_find(resource, "script", &record, error);
	if (code == CODE_NOT_FOUND)
		return CODE_OK;
	if (code == CODE_OK)
		code = script_task_adopt(&script->commands[COMMAND_START], error);
	if (code == CODE_OK)
		code = script_task_adopt(&script->commands[COMMAND_STOP], error);
	if (code != CODE_OK)
		return code;
	script->is_stop_adopted = script->commands[COMMAND_STOP].task != NULL;
	resource->mark = service_mark_of(&record.child);
	resource->is_stop_final = record.is_stop_final && dialect_of(script)->final_stop != NULL;
	resource->may_run = resource->is_stop_final && !record.is_up;
	*found = find_state(resource, &record);
	script->is_left_over = *found == FOUND_REMAINS;
	script->start_progress =
	    record.is_up || record.is_stopping ? START_ENDED : START_UNFINISHED;
	/* The message says "last seen" because only the run record was read: the resource may have
	 * stopped while no worker was running. */
	if (*found != FOUND_REMAINS)
		log_write(resource->context->log, LEVEL_INFO,
		          "resource %s: adopted from the previous daemon; last seen %s",
		          resource->config->name, *found == FOUND_STARTING ? "starting" : "up");
	if (*found == FOUND_STARTING) {
		script->phase = SCRIPT_STARTING;
		script->start_progress = START_ADOPTED;
	}
	if (*found != FOUND_UP) {
		put_behind_gate(script);
		return CODE_OK;
	}
	resource->manual_stop =
	    (struct manual_stop){.since = record.stopped_at, .until = record.grace_end};
	memcpy(resource->manual_stop.by, record.stopped_by, sizeof resource->manual_stop.by);
	if (has_status(script))
		tracking_restore_failure(resource, &record);
	enter_running(script);
	/* Move the last sign of life back by one interval: the previous worker's last `status` may
	 * be that old. */
	script->seen_up_at = instant_minus(script->seen_up_at, resource_times(resource).interval);
	/* Rewrite the run record, because the stop command may have changed. */
	return script_task_record(resource, SCRIPT_IS_UP, error);
}

void script_reload(struct resource *resource, struct reload_answer answer)
{
	struct script *script = resource->kind;
	script_reload_begin(&script->reload, &script->commands[COMMAND_START], answer);
}

/* Rechecks a resource whose start failed, because it may have been started by hand since. */
static void check_after_start(struct script *script)
{
	const struct task *start = script->commands[COMMAND_START].task;
	if (!has_status(script) || script->commands[COMMAND_STATUS].task != NULL ||
	    (start != NULL && !task_has_ended(start))) {
		resource_report(script->resource, REPORT_FAILED);
		return;
	}
	/* Let `status` decide whether the resource is up, in the same way as for a start that was
	 * adopted from an earlier worker. */
	script->phase = SCRIPT_STARTING;
	ask_after_start(script);
}

void script_recheck(struct resource *resource)
{
	struct script *script = resource->kind;
	if (script->phase != SCRIPT_RUNNING) {
		check_after_start(script);
		return;
	}
	if (!has_status(script)) {
		if (resource->failed_at.ns != 0)
			resource_report(resource, REPORT_FAILED);
		return;
	}
	/* The exit of the command that observes the failed resource is not a status. */
	if (script->is_observed)
		poller_discard(script->status, INSTANT_PAST);
	script->is_observed = false;
	poller_hasten(script->status);
}

/* Marks the stop of a script that is believed to be down as a precaution: it may have been started
 * by hand. */
static void note_precaution(struct script *script)
{
	if (script->phase != SCRIPT_STOPPED || script->is_left_over)
		return;
	script->was_down = true;
	if (!script->has_account)
		script->start_effect = START_NEVER_RAN;
	else if (script->start_effect != START_NOT_INSTALLED)
		script->start_effect = START_MAY_HAVE_ACTED;
	script->is_forced = script->left_processes = false;
}

void script_stop(struct resource *resource)
{
	note_precaution(resource->kind);
	script_stop_begin(resource->kind);
}

void script_clear(struct resource *resource)
{
	script_stop_clear(resource->kind);
}

void script_kill(struct resource *resource, struct span limit)
{
	struct script *script = resource->kind;
	note_precaution(script);
	bool is_first = !script->is_forced;
	script->is_forced = script->is_forced || limit.ns > 0;
	/* The last quarter of the limit is reserved for killing processes that have not exited by
	 * then. */
	if (limit.ns > 0)
		timer_set(script->sweep, span_divided(span_times(limit, 3), 4));
	switch (script->phase) {
	case SCRIPT_STOPPED:
	case SCRIPT_PREPARING:
	case SCRIPT_STARTING:
	case SCRIPT_RUNNING:
		script_stop_begin(script);
		break;
	case SCRIPT_RESTING:
		if (is_first && script->is_forced)
			script_stop_begin(script);
		break;
	case SCRIPT_STOPPING:
		/* With a limit of 0, the kill means that `stop` has timed out. A final or adopted
		 * `stop` has its own timeout, and is left alone. */
		if (limit.ns == 0 && !resource->is_stop_final && !script->is_stop_adopted)
			script_stop_timed_out(script);
		break;
	case SCRIPT_ENDING:
		script_task_kill(&script->commands[COMMAND_STOP]);
		break;
	case SCRIPT_CLEANING:
	case SCRIPT_VERIFYING:
		break;
	}
}

enum code script_clean_up(struct resource *resource, struct error *error)
{
	if (script_open(resource, error) != CODE_OK)
		return error->code;
	struct script *script = resource->kind;
	script->is_left_over = true;
	resource->stop_mode = STOP_CLEANUP;
	resource->mark = service_mark_of(&resource->recorded->child);
	/* Restore from the run record whether the unit's stop has failed for good: a second stop
	 * would only appear to succeed. */
	resource->is_stop_final =
	    resource->recorded->is_stop_final && dialect_of(script)->final_stop != NULL;
	script_kill(resource, KILL_RETRY);
	return CODE_OK;
}

void script_close(struct resource *resource)
{
	struct script *script = resource->kind;
	for (int i = 0; i < COMMANDS; i++)
		script_task_close(&script->commands[i]);
	script_reload_close(&script->reload);
	poller_close(script->status);
	timer_close(script->next);
	timer_close(script->limit);
	timer_close(script->sweep);
	remains_close(script->remains);
	free(script);
}

enum code script_open(struct resource *resource, struct error *error)
{
	struct script *script = calloc(1, sizeof *script);
	if (script == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	script->resource = resource;
	resource->kind = script;
	resource->stop_time = stop_time_find(resource->context->handover, resource->config);
	script->status = poller_open(resource->context->loop,
	                             &(struct poller_settings){.context = script,
	                                                       .rules = status_rules,
	                                                       .start = ask_status,
	                                                       .kill = kill_status,
	                                                       .timed_out = count_late});
	script->next = timer_open(resource->context->loop, on_next, script);
	script->limit = timer_open(resource->context->loop, on_limit, script);
	script->sweep = timer_open(resource->context->loop, on_sweep, script);
	script_stop_init(script);
	if (script->status == NULL || script->next == NULL || script->limit == NULL ||
	    script->sweep == NULL) {
		script_close(resource);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	task_account(resource, &script->account);
	script->has_account = resource->is_fit;
	script->remains = remains_open(resource);
	if (script->remains == nullptr) {
		script_close(resource);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	for (int i = 0; i < COMMANDS; i++)
		script->commands[i] = (struct script_task){.resource = resource,
		                                           .which = (enum script_action)i,
		                                           .user = account_user(&script->account),
		                                           .ended = on_command_ended,
		                                           .gone = on_command_gone,
		                                           .context = script};
	if (dialect_of(script)->watch_goes_on)
		script->commands[COMMAND_STATUS].heard = on_watch_heard;
	return CODE_OK;
}

/* The parts of a script that have run records. A running `status` is not adopted but run again.
 * `stop` is not in the ledger: the guard would kill it just when nothing else can undo what the
 * script set up. Nor is `probe`, the `status` after a stop, which is the only proof that the stop
 * has worked. */
const struct resource_part script_parts[] = {
    {"script", .is_in_ledger = true, .kind = LEDGER_SCRIPT, .is_adopted = true,
     .matches = tracking_same_program, .define = script_define},
    {"start", .is_in_ledger = true, .kind = LEDGER_CHILD, .has_output = true, .is_adopted = true,
     .end = clean_child},
    {"status", .is_in_ledger = true, .kind = LEDGER_COMMAND, .has_output = true,
     .end = clean_quietly},
    {"reload", .is_in_ledger = true, .kind = LEDGER_COMMAND, .has_output = true,
     .end = clean_quietly},
    {"stop", .has_output = true, .is_adopted = true, .end = clean_child},
    {"probe", .has_output = true, .end = clean_quietly},
    {.what = NULL},
};

static const struct dialect dialect = {.verdict = script_verdict};

const struct resource_ops script_ops = {
    SCRIPT_OPS,
    .may_provide = true,
    .dialect = &dialect,
};
