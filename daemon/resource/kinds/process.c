/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `process`: a foreground program that runs while the role is here. It is up once it runs or,
 * if so configured, once it reports readiness. Any exit that was not requested is a failure.
 */
#include "daemon/resource/kinds/table.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/print.h"
#include "config/service.h"
#include "daemon/base/log_throttle.h"
#include "daemon/base/timer.h"
#include "daemon/io/handover.h"
#include "daemon/platform/child.h"
#include "daemon/platform/gate.h"
#include "daemon/resource/abandon.h"
#include "daemon/resource/kinds/health_port.h"
#include "daemon/resource/kinds/sd_notify.h"
#include "daemon/resource/orphan.h"
#include "daemon/resource/task.h"
#include "daemon/resource/tracking.h"

struct process {
	struct resource *resource;
	struct task *task; /* owned; NULL if no process is left */
	struct account account;
	bool is_ready;
	/* owned; delays the change from ready to up; NULL without ready_delay */
	struct timer *delay;
	struct timer *poll;      /* owned; checks whether a signal has stopped the program */
	struct timer *hung;      /* owned; ends the wait for the exit of a hung program */
	struct remains *remains; /* owned */
	bool is_leaving;
	bool was_asked; /* an earlier worker has already asked the program to exit */
	struct readiness_socket *readiness; /* owned; NULL if the socket was never opened */
	struct log_throttle refusals;
	struct sd_notify_state says;
};

/* --- A program that a signal has stopped does no work. It counts as paused by hand, like the main
 * process of a service. The worker is not its parent, so it gets no event and has to poll. */

static const struct span POLL_EVERY = {2 * 1000000000LL};

static void on_poll(void *context)
{
	struct process *process = context;
	struct resource *resource = process->resource;
	struct manual_stop *stop = &resource->manual_stop;
	const struct instant now = platform_now();
	if (process->is_leaving || resource->pid == 0)
		return;
	timer_set(process->poll, POLL_EVERY);
	const bool is_stopped = platform_process_is_stopped(resource->pid);
	if (is_stopped != (stop->since.ns != 0)) {
		*stop = (struct manual_stop){.since = is_stopped ? now : (struct instant){0},
		                             .until = instant_plus(now, UNIT_GRACE),
		                             .is_paused = true};
		log_write(resource->context->log, LEVEL_INFO, "resource %s: its process %s",
		          resource->config->name,
		          is_stopped ? "was suspended by a signal" : "runs again");
		resource->listener->observed(resource);
	} else if (is_stopped && instant_reached(now, stop->until)) {
		timer_stop(process->poll);
		resource_report_problem(
		    resource, REPORT_FAILED,
		    "paused: a signal such as SIGSTOP has suspended its process");
	}
}

/* --- readiness */

/* The readiness messages that are saved for the next worker, because a program sends each message
 * only once. */
struct saved_messages {
	int64_t pid;
	bool is_ready;
	struct sd_notify_state says;
};

static const struct keyvalue_field fields[] = {
    {"pid", KEYVALUE_NUMBER, offsetof(struct saved_messages, pid), 8},
    {"ready", KEYVALUE_FLAG, offsetof(struct saved_messages, is_ready), sizeof(bool)},
    {"phase", KEYVALUE_NUMBER, offsetof(struct saved_messages, says.phase),
     sizeof(enum sd_notify_phase)},
    {"status", KEYVALUE_TEXT, offsetof(struct saved_messages, says.status),
     sizeof((struct sd_notify_state *)0)->status},
};
static const struct keyvalue_format format = {"failoverd-readiness 1", fields, 4, 4};

static void save_messages(const struct process *process)
{
	const struct resource *resource = process->resource;
	if (process->task != NULL && process->readiness != NULL)
		handover_save(
		    resource->context->handover, HANDOVER_READINESS, resource->config->name,
		    &format,
		    &(struct saved_messages){resource->pid, process->is_ready, process->says});
}

static void load_messages(struct process *process)
{
	struct resource *resource = process->resource;
	struct saved_messages saved;
	if (!handover_load(resource->context->handover, HANDOVER_READINESS, resource->config->name,
	                   &format, &saved) ||
	    saved.pid != resource->pid || (unsigned)saved.says.phase > SD_NOTIFY_STOPPING)
		return;
	process->is_ready |= saved.is_ready;
	process->says = saved.says;
}

static bool is_ready_at_once(const struct config_resource *config)
{
	return !config->tells_ready && config->type != RESOURCE_HEALTH_PORT;
}

static void come_up(void *context)
{
	struct process *process = context;
	if (process->is_leaving)
		return;
	timer_set(process->poll, POLL_EVERY);
	tracking_update(process->resource, MARK_UP);
	resource_report(process->resource, REPORT_UP);
}

static void become_ready(struct process *process)
{
	if (process->is_ready || task_has_ended(process->task))
		return;
	process->is_ready = true;
	if (process->delay == NULL) {
		come_up(process);
		return;
	}
	timer_set(process->delay, process->resource->config->ready_delay);
	save_messages(process);
	handover_flush(process->resource->context->handover);
}

static void put_behind_gate(struct process *process)
{
	const struct gate_processes processes = {.group = task_group(process->task)};
	resource_has_processes(process->resource, &processes);
}

/* Called when the program runs. Only now is it put behind the packet gate: while the process joins
 * its control group, the kernel would block the event loop. */
static void on_began(void *context)
{
	struct process *process = context;
	put_behind_gate(process);
	if (is_ready_at_once(process->resource->config))
		become_ready(process);
}

/* Marks a health port as ready when it prints its ready line, and returns true for that line. It
 * reports readiness on its output, since Windows has no NOTIFY_SOCKET. */
static bool take_ready_line(void *context, const char *line)
{
	struct process *process = context;
	if (process->resource->config->type != RESOURCE_HEALTH_PORT ||
	    strcmp(line, HEALTH_PORT_READY) != 0)
		return false;
	become_ready(process);
	return true;
}

static void refuse_message(struct process *process, int64_t pid)
{
	const struct resource *resource = process->resource;
	if (!log_throttle_is_due(&process->refusals, ""))
		return;
	log_write(resource->context->log, LEVEL_WARNING,
	          "resource %s: ignored a message to its NOTIFY_SOCKET from process %" PRId64
	          ", which does not belong to the resource or has exited",
	          resource->config->name, pid);
}

static void on_heard(void *context, int64_t pid, const char *text)
{
	struct process *process = context;
	if (process->task == NULL || !task_has(process->task, pid)) {
		refuse_message(process, pid);
		return;
	}
	sd_notify_parse(&process->says, text);
	redact_output(&(struct given){.resource = process->resource->config}, process->says.status);
	sd_notify_describe(&process->says, process->resource->says);
	if (process->says.phase == SD_NOTIFY_READY)
		become_ready(process);
}

static enum code listen_to(struct process *process, struct error *error)
{
	const struct resource *resource = process->resource;
	char name[NAME_BYTES + 8], path[FILE_PATH_BYTES];
	process->says = (struct sd_notify_state){.phase = SD_NOTIFY_NOTHING};
	if (!resource->config->tells_ready)
		return CODE_OK;
	(void)snprintf(name, sizeof name, "notify.%s", resource->config->name);
	enum code code = file_path(path, resource->context->run_dir, name, error);
	return code == CODE_OK ? readiness_open(&process->readiness, resource->context->loop, path,
	                                        on_heard, process, error)
	                       : code;
}

static void stop_listening(struct process *process)
{
	readiness_stop(process->readiness);
	process->resource->says[0] = '\0';
}

static void add_variables(void *context, struct task_environment *environment)
{
	const struct process *process = context;
	if (process->readiness != NULL)
		task_environment_add(environment, "%s", readiness_variable(process->readiness));
}

/* --- starting and stopping */

static void on_ended(void *context, const char *problem)
{
	struct process *process = context;
	process->resource->pid = 0;
	process->resource->is_found_dead = false;
	if (process->delay != NULL)
		timer_stop(process->delay);
	if (process->is_leaving)
		return;
	/* Keep the failure text if an earlier worker has recorded how the process ended. */
	if (process->resource->failed_at.ns != 0)
		resource_report(process->resource, REPORT_FAILED);
	else
		resource_report_problem(process->resource, REPORT_FAILED, "%s",
		                        problem == NULL ? "exited unexpectedly with status 0"
		                                        : problem);
}

static void on_hung(void *context)
{
	const struct process *process = context;
	const struct resource *resource = process->resource;
	log_write(resource->context->log, LEVEL_WARNING,
	          "resource %s: has failed its probes, and did not exit within %s: killing it",
	          resource->config->name, span_string(resource->kill_after).text);
	task_kill(process->task);
}

static void on_gone(void *context)
{
	struct process *process = context;
	timer_stop(process->hung);
	task_close(process->task);
	process->task = NULL;
	stop_listening(process);
	remains_look(process->remains);
	resource_report(process->resource, REPORT_DOWN);
}

static struct child_limits limits_of(const struct config_resource *config)
{
	return (struct child_limits){.memory = config->memory_max, .tasks = config->tasks_max};
}

static bool has_limits(const struct config_resource *config)
{
	return config->memory_max > 0 || config->tasks_max > 0;
}

/* Warns if the limits cannot be applied. The process still starts, because being down would be
 * worse. */
static void warn_of_limits(const struct resource *resource)
{
	const struct child_limits limits = limits_of(resource->config);
	struct error error;
	if (has_limits(resource->config) && platform_child_can_limit(&limits, 0, &error) != CODE_OK)
		log_write(resource->context->log, LEVEL_WARNING,
		          "resource %s: starts without memory_max and tasks_max, as the limits "
		          "cannot be applied: %s",
		          resource->config->name, error.text);
}

static struct task_options options_of(struct process *process)
{
	return (struct task_options){
	    .resource = process->resource,
	    .what = "process",
	    .event = "start",
	    .keeps_record = true,
	    .command = &process->resource->config->start,
	    .user = account_user(&process->account),
	    .limits = limits_of(process->resource->config),
	    .add_variables = add_variables,
	    .context = process,
	};
}

static struct task_events events_of(struct process *process)
{
	return (struct task_events){.context = process,
	                            .began = on_began,
	                            .ended = on_ended,
	                            .gone = on_gone,
	                            .take = take_ready_line};
}

static enum code run(struct process *process, struct error *error)
{
	const struct task_options options = options_of(process);
	const struct task_events events = events_of(process);
	enum code code = listen_to(process, error);
	warn_of_limits(process->resource);
	if (code == CODE_OK)
		code = task_start(&process->task, &options, &events, error);
	if (code != CODE_OK)
		stop_listening(process);
	return code;
}

static void process_start(struct resource *resource)
{
	struct process *process = resource->kind;
	struct error error;
	process->is_ready = process->is_leaving = process->was_asked = false;
	if (!resource_may_act(resource)) {
		resource_report(resource, REPORT_REFUSED);
	} else if (run(process, &error) != CODE_OK) {
		resource_report_problem(resource, REPORT_FAILED, "%s", error.text);
	} else {
		resource->pid = task_pid(process->task);
		if (process->readiness != NULL)
			sd_notify_describe(&process->says, resource->says);
	}
}

/* Reopens the readiness socket of an adopted process. If that fails, a process that is up only
 * loses its status text. A process that sent READY=1 while no worker was running is restarted after
 * its start_timeout. */
static void listen_again(struct process *process)
{
	struct error error;
	if (listen_to(process, &error) != CODE_OK)
		log_write(process->resource->context->log, LEVEL_WARNING, "resource %s: %s",
		          process->resource->config->name, error.text);
	if (process->readiness == NULL)
		return;
	load_messages(process);
	if (process->is_ready && process->says.phase == SD_NOTIFY_NOTHING)
		process->says.phase = SD_NOTIFY_READY;
	sd_notify_describe(&process->says, process->resource->says);
}

static enum found resume(struct process *process, const struct run_record *record)
{
	const struct config_resource *config = process->resource->config;
	process->was_asked = record->is_stopping;
	process->is_leaving = record->is_stopping ||
	                      !tracking_same_program(process->resource->context, config, record);
	if (process->is_leaving)
		return FOUND_REMAINS;
	process->is_ready = record->is_up || is_ready_at_once(config);
	listen_again(process);
	if (record->is_up || (process->is_ready && process->delay == NULL))
		return FOUND_UP;
	if (process->is_ready)
		timer_set(process->delay, config->ready_delay);
	return FOUND_STARTING;
}

/* Adopts the process in the run record. A process that died unobserved is adopted like a live one;
 * its exit is then reported at once, as an ordinary failure. */
static enum code process_adopt(struct resource *resource, enum found *found, struct error *error)
{
	struct process *process = resource->kind;
	const struct task_options options = options_of(process);
	const struct task_events events = events_of(process);
	struct run_record record;
	enum code code = tracking_find(resource, "process", &record, error);
	*found = FOUND_NOTHING;
	if (code == CODE_NOT_FOUND)
		return CODE_OK;
	if (code == CODE_OK)
		code = task_adopt(&process->task, &options, &record, &events, error);
	if (code != CODE_OK)
		return code;
	resource->pid = task_pid(process->task);
	put_behind_gate(process);
	*found = resume(process, &record);
	if (*found == FOUND_UP) {
		tracking_restore_failure(resource, &record);
		timer_set(process->poll, POLL_EVERY);
	}
	resource->is_found_dead = *found != FOUND_REMAINS && task_is_gone(process->task);
	if (*found != FOUND_REMAINS && !resource->is_found_dead)
		log_write(resource->context->log, LEVEL_INFO,
		          "resource %s: process %lld continues%s under the new daemon",
		          resource->config->name, (long long)resource->pid,
		          *found == FOUND_STARTING ? " to start" : "");
	return CODE_OK;
}

static void process_stop(struct resource *resource)
{
	struct process *process = resource->kind;
	process->is_leaving = true;
	if (process->task == NULL) {
		resource_report(resource, REPORT_DOWN);
	} else if (process->was_asked) {
		/* Do not signal again: many programs take a second signal as an order to exit at
		 * once. */
		task_await(process->task);
	} else if (task_has_ended(process->task) ||
	           resource->config->type == RESOURCE_HEALTH_PORT) {
		/* Kill at once. The children of a crashed program have no parent to stop them in an
		 * orderly way. A health port has nothing to finish, and on Windows no console
		 * through which to ask it. */
		task_kill(process->task);
	} else {
		if (resource->kill_after.ns > 0)
			timer_set(process->hung, resource->kill_after);
		task_ask(process->task);
		tracking_update(resource, MARK_STOPPING);
	}
}

static void process_kill(struct resource *resource, struct span limit)
{
	struct process *process = resource->kind;
	(void)limit; /* a kill gives the process no more time to exit */
	process->is_leaving = true;
	if (process->task == NULL)
		resource_report(resource, REPORT_DOWN);
	else
		task_kill(process->task);
}

/* Sends the reload signal. Success only means that the signal was sent. */
static void process_reload(struct resource *resource, struct reload_answer answer)
{
	struct process *process = resource->kind;
	const char *configured = resource->config->reload_signal;
	const char *signal = configured[0] != '\0' ? configured : "HUP";
	enum verdict verdict = VERDICT_ACCEPTED;
	if (!platform_child_knows(signal))
		verdict = VERDICT_UNSUPPORTED;
	else if (process->task == NULL || !task_signal(process->task, signal))
		verdict = VERDICT_NOT_UP;
	answer.give(answer.context, verdict);
}

static void process_close(struct resource *resource)
{
	struct process *process = resource->kind;
	save_messages(process);
	task_close(process->task);
	readiness_close(process->readiness);
	timer_close(process->delay);
	timer_close(process->poll);
	timer_close(process->hung);
	remains_close(process->remains);
	free(process);
}

static enum code process_open(struct resource *resource, struct error *error)
{
	struct process *process = calloc(1, sizeof *process);
	if (process == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	process->resource = resource;
	resource->kind = process;
	task_account(resource, &process->account);
	const bool has_delay = resource->config->ready_delay.ns != 0;
	process->poll = timer_open(resource->context->loop, on_poll, process);
	process->delay = has_delay ? timer_open(resource->context->loop, come_up, process) : NULL;
	process->hung = timer_open(resource->context->loop, on_hung, process);
	process->remains = remains_open(resource);
	if (process->poll != NULL && process->hung != nullptr && process->remains != nullptr &&
	    (!has_delay || process->delay != NULL))
		return CODE_OK;
	timer_close(process->poll);
	timer_close(process->hung);
	timer_close(process->delay);
	remains_close(process->remains);
	free(process);
	return error_set(error, CODE_SYSTEM, "out of memory");
}

static enum code define(const struct resource_context *context, const struct run_record *record,
                        struct config_resource *config, struct error *error)
{
	(void)context, (void)error;
	config->type = RESOURCE_PROCESS;
	memcpy(config->stop_signal, record->stop_signal, sizeof config->stop_signal);
	return CODE_OK;
}

static const struct resource_part parts[] = {
    {"process", .is_in_ledger = true, .kind = LEDGER_CHILD, .has_output = true, .is_adopted = true,
     .matches = tracking_same_program, .define = define, .end = clean_child},
    {.what = NULL},
};

const struct resource_ops process_ops = {
    .open = process_open,
    .close = process_close,
    .adopt = process_adopt,
    .start = process_start,
    .stop = process_stop,
    .kill = process_kill,
    .reload = process_reload,
    .parts = parts,
};

/* The kind `health_port`: a process that runs failoverd itself. It has the operations of the kind
 * `process`, except for reload. */
const struct resource_ops health_port_ops = {
    .open = process_open,
    .close = process_close,
    .adopt = process_adopt,
    .start = process_start,
    .stop = process_stop,
    .kill = process_kill,
    .parts = parts,
};
