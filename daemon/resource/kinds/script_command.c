/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the commands of a script as tasks, and interprets the result of `status`.
 */
#include "daemon/resource/kinds/script_command.h"

#include <assert.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "config/resource_type.h"
#include "config/service.h"
#include "config/text.h"
#include "daemon/platform/service_manager.h"
#include "daemon/resource/tracking.h"

/* The exit statuses of a shell that could not run its command prove nothing. Nor does the exit
 * status of `systemctl is-active` for a stopping unit: it is 3, as for a stopped unit, and only the
 * output differs. */

/* The exit statuses of sh(1) for "not executable" and "not found", and of the LSB for "unknown". */
enum { SHELL_CANNOT_RUN = 126, SHELL_NOT_FOUND = 127, LSB_UNKNOWN = 4 };

/* The start of systemctl's message when it could not query systemd; it then exits with 1. */
static const char COULD_NOT_ASK[] = "Failed to ";

static bool is_on_its_way(const char *line)
{
	static const char *const words[] = {"deactivating", "activating", "reloading", "refreshing",
	                                    "maintenance"};
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++)
		if (strcmp(line, words[i]) == 0)
			return true;
	return false;
}

enum script_verdict script_verdict(bool exited, int number, const char *last_line)
{
	if (!exited || number == SHELL_CANNOT_RUN || number == SHELL_NOT_FOUND ||
	    number == LSB_UNKNOWN)
		return STATUS_INCONCLUSIVE;
	if (number != 0 && strncmp(last_line, COULD_NOT_ASK, sizeof COULD_NOT_ASK - 1) == 0)
		return STATUS_INCONCLUSIVE;
	if (number == 0 || is_on_its_way(last_line))
		return STATUS_RUNNING;
	return STATUS_NOT_RUNNING;
}

bool script_is_constant(const struct command *status)
{
	return status->word_count == 0 || strcmp(status->words, "/bin/true") == 0 ||
	       strcmp(status->words, "/usr/bin/true") == 0;
}

static_assert((int)CONFIG_UNIT_BYTES == (int)CHILD_GROUP_BYTES, "a record has room for a unit");

static const char *const names[COMMANDS] = {
    [COMMAND_START] = "start",
    [COMMAND_STATUS] = "status",
    [COMMAND_STOP] = "stop",
};

/* Returns the name of the command's run record and ledger entry; see script_parts. */
static const char *name_of(const struct script_task *task)
{
	return task->is_probe ? "probe" : names[task->which];
}

static void on_ended(void *context, const char *problem)
{
	struct script_task *task = context;
	/* Reset the throttle, so that the output of the next start is logged even if it is the
	 * same. */
	if (task->which == COMMAND_START && problem == NULL)
		task->throttle = (struct log_throttle){.times = 0};
	task->ended(task->context, task->which, problem);
}

static void on_gone(void *context)
{
	struct script_task *task = context;
	task_close(task->task);
	task->task = NULL;
	task->gone(task->context);
}

static void on_heard(void *context)
{
	struct script_task *task = context;
	task->heard(task->context);
}

static bool on_line(void *context, const char *line)
{
	struct script_task *task = context;
	const struct dialect *dialect = task->resource->ops->dialect;
	return dialect->take != NULL && dialect->take(task->resource, task->which, line);
}

static void add_variables(void *context, struct task_environment *environment)
{
	const struct script_task *task = context;
	const struct dialect *dialect = task->resource->ops->dialect;
	if (dialect->add_variables != NULL)
		dialect->add_variables(environment, task);
}

void script_probe_call(struct task_call *call, struct resource *resource,
                       const struct command *command, const struct user *user)
{
	struct script_task probe = {
	    .resource = resource, .which = COMMAND_STATUS, .is_probe = true};
	task_call_fill(call, resource, names[COMMAND_STATUS], command, user);
	add_variables(&probe, &call->environment);
}

static struct task_options options_of(struct script_task *task)
{
	const struct config_resource *config = task->resource->config;
	const struct command *const words[COMMANDS] = {
	    [COMMAND_START] = &config->start,
	    [COMMAND_STATUS] =
		task->is_probe || config->watch.word_count == 0 ? &config->status : &config->watch,
	    [COMMAND_STOP] = &config->stop,
	};
	return (struct task_options){
	    .resource = task->resource,
	    .what = name_of(task),
	    .event = names[task->which],
	    .command = task->instead != NULL ? task->instead : words[task->which],
	    .user = task->user,
	    .add_variables = add_variables,
	    .context = task,
	    .throttle = type_at(config->type)->is_in_background ? &task->throttle : NULL,
	    .meaning = task->resource->ops->dialect->meanings[task->which],
	};
}

static struct task_events events_of(struct script_task *task)
{
	return (struct task_events){.context = task,
	                            .ended = on_ended,
	                            .gone = on_gone,
	                            .take = on_line,
	                            .heard = task->heard != NULL ? on_heard : NULL};
}

enum code script_task_run(struct script_task *task, struct error *error)
{
	const struct task_options options = options_of(task);
	const struct task_events events = events_of(task);
	/* Refuse to run an orphan's command if the user that the resource was started as has been
	 * removed since. */
	if (task->resource->recorded != NULL && !task->resource->is_fit)
		return error_set(error, CODE_NOT_FOUND, "cannot run: %s",
		                 task->resource->unfit_why);
	if (task->spare == NULL || !task_begin(task->spare, &events))
		return task_start(&task->task, &options, &events, error);
	log_write(task->resource->context->log, LEVEL_DEBUG,
	          "resource %s: starting with a process that was created in advance",
	          task->resource->config->name);
	task->task = task->spare;
	task->spare = NULL;
	return CODE_OK;
}

static void end_spare(void *context)
{
	struct script_task *task = context;
	if (task->spare != NULL)
		task_kill(task->spare);
}

static void on_spare_ended(void *context, const char *problem)
{
	(void)problem;
	end_spare(context);
}

static void on_spare_gone(void *context)
{
	struct script_task *task = context;
	task_close(task->spare);
	task->spare = NULL;
}

void script_task_prepare(struct script_task *task, const struct command *command, struct span limit)
{
	const struct task_events events = {
	    .context = task, .ended = on_spare_ended, .gone = on_spare_gone};
	struct task_options options = options_of(task);
	struct error error;
	options.command = command;
	options.waits = true;
	if (task->spare_limit == NULL)
		task->spare_limit = timer_open(task->resource->context->loop, end_spare, task);
	if (task->spare_limit == NULL)
		return;
	timer_set(task->spare_limit, limit);
	if (task->spare == NULL)
		(void)task_start(&task->spare, &options, &events, &error);
}

enum code script_task_adopt(struct script_task *task, struct error *error)
{
	const struct task_options options = options_of(task);
	const struct task_events events = events_of(task);
	struct run_record record;
	enum code code = tracking_find(task->resource, options.what, &record, error);
	if (code == CODE_NOT_FOUND)
		return CODE_OK;
	return code == CODE_OK ? task_adopt(&task->task, &options, &record, &events, error) : code;
}

bool script_task_kill(struct script_task *task)
{
	if (task->task == NULL)
		return true;
	task_kill(task->task);
	return false;
}

void script_task_close(struct script_task *task)
{
	end_spare(task);
	on_spare_gone(task);
	timer_close(task->spare_limit);
	task->spare_limit = NULL;
	task_close(task->task);
	task->task = NULL;
}

static bool has_killable_unit(const struct config_resource *config)
{
	return config->unit[0] != '\0' && service_can_be_killed(config->unit);
}

/* Returns whether the guard may kill the resource. A service without processes lives in the kernel,
 * like an NFS server: killing would prove nothing, and only its `stop` ends it. */
static bool can_be_killed(const struct config_resource *config, enum script_moment moment)
{
	/* A timer, socket or path may start its service at any moment. */
	const bool may_begin =
	    moment == SCRIPT_BEGINS || unit_type_of(config->unit) == UNIT_TRIGGER;
	return (may_begin && has_killable_unit(config)) || script_task_has_processes(config);
}

enum code script_task_record(const struct resource *resource, enum script_moment moment,
                             struct error *error)
{
	struct run_record run_record;
	const struct config_resource *config = resource->config;
	if (resource->stop_mode != STOP_RECORDED)
		return CODE_OK;
	tracking_init_record(resource, RECORD_SCRIPT, &run_record);
	run_record.is_up = moment == SCRIPT_IS_UP;
	run_record.is_stopping = moment == SCRIPT_ENDS;
	if (can_be_killed(config, moment))
		memcpy(run_record.child.group, config->unit, sizeof run_record.child.group);
	service_mark_put(resource->mark, &run_record.child);
	run_record.is_stop_final = resource->is_stop_final;
	run_record.stopped_at = resource->manual_stop.since;
	run_record.grace_end = resource->manual_stop.until;
	memcpy(run_record.stopped_by, resource->manual_stop.by, sizeof run_record.stopped_by);
	tracking_add_commands(resource, &run_record);
	return tracking_add(resource, "script", &run_record, error);
}

bool script_task_has_processes(const struct config_resource *config)
{
	return has_killable_unit(config) && !service_is_empty(config->unit);
}

/* Kills a service's processes, and returns true if there were any. If the unit needs its stop
 * command, the kill is delayed a moment for the service manager to begin that command, but no
 * longer, because the manager may hang. */
bool script_kill_unit(struct resource *resource)
{
	enum { SPARE_MS = 2000 };
	if (service_mark_awaits_stop(resource->mark)) {
		if (resource->spared_until.ns == 0)
			resource->spared_until = instant_plus(platform_now(), span_ms(SPARE_MS));
		if (instant_before(platform_now(), resource->spared_until))
			return script_task_has_processes(resource->config);
	}
	return has_killable_unit(resource->config) &&
	       !service_try_kill(resource->config->unit, resource->mark, NULL);
}

/* Logs a failed reload and answers the request. That is not a failure of the resource, which only
 * `status` decides. Processes that the reload leaves behind are not killed, as they may be the new
 * instance of the service. */

#define PREFIX "reload "

static void give(struct script_reload *reload, enum verdict verdict)
{
	const struct reload_answer answer = reload->answer;
	reload->answer.give = NULL;
	if (reload->limit != NULL)
		timer_stop(reload->limit);
	if (answer.give != NULL)
		answer.give(answer.context, verdict);
}

static void fail(struct script_reload *reload, const char *problem)
{
	struct resource *resource = reload->resource;
	(void)snprintf(resource->detail, DETAIL_BYTES, PREFIX "%.*s",
	               DETAIL_BYTES - (int)sizeof PREFIX, problem);
	plain_make(resource->detail); /* the truncated text may end within a UTF-8 character */
	log_write(resource->context->log, LEVEL_WARNING, "resource %s: %s", resource->config->name,
	          resource->detail);
	give(reload, VERDICT_FAILED);
}

static void on_reload_gone(void *context)
{
	struct script_reload *reload = context;
	task_close(reload->task);
	reload->task = NULL;
}

static void forget(struct script_reload *reload)
{
	on_reload_gone(reload);
	tracking_remove(reload->resource, "reload");
}

static void on_reload_ended(void *context, const char *problem)
{
	struct script_reload *reload = context;
	struct resource *resource = reload->resource;
	const struct task_end end = task_end(reload->task);
	if (reload->is_late) {
		forget(reload);
		return;
	}
	if (reload->answer.give == NULL)
		return; /* the reload was already answered, and is being killed */
	if (problem == NULL) {
		if (strncmp(resource->detail, PREFIX, strlen(PREFIX)) == 0)
			resource->detail[0] = '\0';
		give(reload, VERDICT_ACCEPTED);
	} else if (end.exited && end.number == resource->ops->dialect->not_implemented) {
		give(reload, VERDICT_UNSUPPORTED);
	} else {
		fail(reload, problem);
	}
	if (problem != NULL && !end.exited) {
		task_kill(reload->task);
		return;
	}
	forget(reload);
}

static void on_limit(void *context)
{
	struct script_reload *reload = context;
	char limit[SPAN_TEXT_BYTES], problem[SPAN_TEXT_BYTES + sizeof "took longer than "];
	span_text(resource_times(reload->resource).start, limit);
	(void)snprintf(problem, sizeof problem, "took longer than %s", limit);
	fail(reload, problem);
	reload->is_late = task_kill_foreground(reload->task);
	if (!reload->is_late)
		task_kill(reload->task);
}

static enum code run(struct script_reload *reload, const struct script_task *start,
                     struct error *error)
{
	struct resource *resource = reload->resource;
	const struct task_options options = {
	    .resource = resource,
	    .what = "reload",
	    .event = "reload",
	    .command = &resource->config->reload,
	    .user = start->user,
	    .add_variables = add_variables,
	    .context = (void *)(uintptr_t)start,
	    .meaning = resource->ops->dialect->meanings[COMMAND_START],
	};
	const struct task_events events = {
	    .context = reload, .ended = on_reload_ended, .gone = on_reload_gone};
	if (reload->limit == NULL)
		reload->limit = timer_open(resource->context->loop, on_limit, reload);
	if (reload->limit == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	timer_set(reload->limit, resource_times(resource).start);
	return task_start(&reload->task, &options, &events, error);
}

void script_reload_begin(struct script_reload *reload, const struct script_task *start,
                         struct reload_answer answer)
{
	struct resource *resource = start->resource;
	struct error error;
	if (reload->task != NULL) {
		answer.give(answer.context, VERDICT_BUSY);
		return;
	}
	reload->resource = resource;
	reload->answer = answer;
	reload->is_late = false;
	if (resource->config->reload.word_count == 0)
		give(reload, VERDICT_UNSUPPORTED);
	else if (!resource_may_act(resource))
		give(reload, VERDICT_NOT_UP);
	else if (run(reload, start, &error) != CODE_OK)
		fail(reload, error.text);
}

void script_reload_cancel(struct script_reload *reload)
{
	if (reload->answer.give == NULL)
		return;
	give(reload, VERDICT_NOT_UP);
	task_kill(reload->task);
}

void script_reload_close(struct script_reload *reload)
{
	on_reload_gone(reload);
	timer_close(reload->limit);
}
