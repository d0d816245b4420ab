/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs one probe in a process of its own, one run at a time.
 */
#include "daemon/resource/probe/run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/print.h"
#include "config/probe.h"
#include "config/redact.h"
#include "config/text.h"
#include "daemon/base/timer.h"
#include "daemon/resource/probe/builtin.h"
#include "daemon/resource/task.h"
#include "proto/base/backoff.h"

/* --- rise and fall */

enum probe_change probe_count_add(struct probe_count *count, bool has_succeeded)
{
	if (has_succeeded == count->is_up) {
		count->in_row = 0;
		return PROBE_SAME;
	}
	count->in_row++;
	if (count->in_row < (count->is_up ? count->fall : count->rise))
		return PROBE_SAME;
	count->is_up = has_succeeded;
	count->in_row = 0;
	return has_succeeded ? PROBE_ROSE : PROBE_FELL;
}

/* The state of one probe. The timer's meaning depends on that state. With no run, the next run is
 * due. Before a run has answered, the run has timed out. After a killed run has failed to die, as
 * on a hung disk, one more failure is counted. */

static const struct span FIRST_PAUSE = {100 * 1000000LL};

enum { REASON_BYTES = 192 };

struct probe_run {
	struct probe_run_options options;
	struct task *task;   /* owned; NULL if no process of the last run is left */
	struct timer *timer; /* owned */
	struct instant began;
	struct span pause; /* the time from the start of one run to the start of the next */
	char obstacle[DETAIL_BYTES]; /* why the last run could not be executed, or "" */
	bool is_on;
	bool has_answered; /* the run has a result, and its remaining processes are being killed */
	bool is_due;       /* the next run starts as soon as the last run's processes are gone */
};

static struct span interval_of(const struct probe_run *run)
{
	return run->options.resource->config->probe_interval;
}

static struct span limit_of(const struct probe_run *run)
{
	return probe_time_limit(run->options.resource->config);
}

/* Reports the result of a run to the owner. Call this last: the callback may stop or start all
 * probes. */
static void answer(struct probe_run *run, enum probe_result result, const char *reason)
{
	run->obstacle[0] = '\0';
	if (result == PROBE_CANNOT_RUN)
		text_append(run->obstacle, sizeof run->obstacle, "a probe cannot run: %s", reason);
	run->options.answered(run->options.context, result, reason);
}

static void set_next(struct probe_run *run, bool has_succeeded)
{
	const struct span interval = interval_of(run);
	if (has_succeeded || run->pause.ns > interval.ns)
		run->pause = interval;
	timer_set(run->timer, instant_since(instant_plus(run->began, run->pause), platform_now()));
	run->pause = backoff(run->pause, interval, 1);
}

/* Returns whether the probe could not be carried out. A built-in probe has a verdict only if it
 * exits with 0, 1 or PROBE_EXIT_UNTRUSTED. It exits with PROBE_EXIT_CANNOT_RUN if it could not ask,
 * and on Windows with other numbers if it aborts or cannot be loaded. */
static bool could_not_ask(const struct probe_run *run, struct task_end end)
{
	return end.could_not_run ||
	       (run->options.probe->kind != PROBE_EXEC && end.exited && end.number != 0 &&
	        end.number != 1 && end.number != PROBE_EXIT_UNTRUSTED);
}

/* An inherited probe used to accept any certificate, and the file cannot get a key for it until all
 * members are upgraded. Its server has answered the handshake, so the role may stay and move. But
 * no request was sent, so the resource is reported as not monitored. */
static bool excuse_if_inherited(struct probe_run *run, struct task_end end)
{
	if (!run->options.probe->is_inherited || !probe_takes_input(run->options.probe) ||
	    !end.exited || end.number != PROBE_EXIT_UNTRUSTED)
		return false;
	run->obstacle[0] = '\0';
	text_append(run->obstacle, sizeof run->obstacle, "%s", end.last_line);
	task_kill(run->task);
	set_next(run, true);
	run->options.answered(run->options.context, PROBE_SUCCEEDED, NULL);
	return true;
}

static void on_ended(void *context, const char *problem)
{
	struct probe_run *run = context;
	const struct task_end end = task_end(run->task);
	char reason[REASON_BYTES];
	if (run->has_answered)
		return; /* the run has already timed out */
	run->has_answered = true;
	if (excuse_if_inherited(run, end))
		return;
	/* The output of a built-in probe is the complete reason. */
	const bool is_plain =
	    run->options.probe->kind != PROBE_EXEC && end.exited && end.last_line[0] != '\0';
	(void)snprintf(reason, sizeof reason, "%s", is_plain ? end.last_line : problem);
	task_kill(run->task); /* kills any processes that the probe left behind */
	set_next(run, problem == NULL);
	if (problem == NULL)
		answer(run, PROBE_SUCCEEDED, NULL);
	else
		answer(run, could_not_ask(run, end) ? PROBE_CANNOT_RUN : PROBE_FAILED, reason);
}

static void begin(struct probe_run *run);

static void on_task_gone(void *context)
{
	struct probe_run *run = context;
	task_close(run->task);
	run->task = NULL;
	if (!run->is_on)
		run->options.gone(run->options.context);
	else if (run->is_due)
		begin(run);
}

static enum code start(struct probe_run *run, struct error *error)
{
	struct command command;
	const struct config_probe *probe = run->options.probe;
	probe_command_for(run->options.resource->context->config, probe, &command);
	const struct task_options options = {
	    .resource = run->options.resource,
	    .what = run->options.what,
	    .event = "probe",
	    .command = &command,
	    .input = probe_takes_input(probe) ? &probe->words : NULL,
	    .user = account_user(run->options.account),
	    .is_quiet = true,
	    /* Built-in probes take absolute paths, and their account may have no access to the
	     * resource's directory. */
	    .ignores_directory = probe->kind != PROBE_EXEC,
	};
	const struct task_events events = {.context = run, .ended = on_ended, .gone = on_task_gone};
	*error = run->options.account->error;
	return error->code == CODE_OK ? task_start(&run->task, &options, &events, error)
	                              : error->code;
}

static void begin(struct probe_run *run)
{
	struct error error;
	run->has_answered = run->is_due = false;
	run->began = platform_now();
	timer_set(run->timer, limit_of(run));
	if (start(run, &error) == CODE_OK)
		return;
	set_next(run, false);
	answer(run, PROBE_CANNOT_RUN, error.text);
}

static void on_timer(void *context)
{
	struct probe_run *run = context;
	char reason[REASON_BYTES];
	if (run->task == NULL) {
		begin(run);
		return;
	}
	const bool is_late = !run->has_answered, was_due = run->is_due;
	run->has_answered = run->is_due = true;
	timer_set(run->timer, limit_of(run));
	if (is_late)
		task_kill(run->task);
	if (!is_late && !was_due)
		return;
	(void)snprintf(reason, sizeof reason,
	               is_late ? "no answer within %s" : "killed, but still running after %s",
	               span_string(limit_of(run)).text);
	answer(run, PROBE_FAILED, reason);
}

void probe_run_begin(struct probe_run *run, bool is_up)
{
	const struct span delay =
	    is_up ? (struct span){0} : run->options.resource->config->probe_delay;
	if (run->task != NULL && !run->has_answered)
		task_kill(run->task); /* the old run's result would be out of date */
	run->is_on = run->has_answered = true;
	run->is_due = delay.ns == 0;
	run->pause = is_up ? interval_of(run) : FIRST_PAUSE;
	timer_set(run->timer, run->task != NULL && run->is_due ? interval_of(run) : delay);
}

const char *probe_run_obstacle(const struct probe_run *run)
{
	return run->obstacle;
}

struct instant probe_run_began(const struct probe_run *run)
{
	return run->began;
}

bool probe_run_end(struct probe_run *run)
{
	run->is_on = false;
	run->obstacle[0] = '\0';
	run->has_answered = true;
	timer_stop(run->timer);
	if (run->task != NULL)
		task_kill(run->task);
	return run->task != NULL;
}

struct probe_run *probe_run_open(const struct probe_run_options *options)
{
	struct probe_run *run = calloc(1, sizeof *run);
	if (run == NULL)
		return NULL;
	run->options = *options;
	run->timer = timer_open(options->resource->context->loop, on_timer, run);
	if (run->timer != NULL)
		return run;
	free(run);
	return NULL;
}

void probe_run_close(struct probe_run *run)
{
	if (run == NULL)
		return;
	task_close(run->task);
	timer_close(run->timer);
	free(run);
}

static bool asks_network(enum probe_kind kind)
{
	return kind != PROBE_EXEC && kind != PROBE_FILE && kind != PROBE_KEY;
}

bool probe_has_spare_account(enum probe_kind kind)
{
	return asks_network(kind) && platform_spare_account()[0] != '\0';
}

/* Returns the account that runs a probe. Network probes get the unprivileged common account, since
 * they read untrusted input. A key probe runs as the resource's user, who must be able to use the
 * private key. */
const char *probe_user(const struct config_resource *resource, enum probe_kind kind,
                       bool has_common)
{
	const char *name = kind == PROBE_KEY                    ? resource->user
	                   : !asks_network(kind) || !has_common ? account_of_probe(resource)
	                                                        : "";
	return name[0] != '\0' ? name : account_common();
}

const struct account *probe_account(struct account *account, const struct resource *resource,
                                    enum probe_kind kind)
{
	const struct user *self = resource->context->self;
	account_choose(account, probe_user(resource->config, kind, true), self);
	if (account_can_run(account))
		return account;
	if (probe_has_spare_account(kind))
		account_choose(account, platform_spare_account(), self);
	else
		account_choose(account, probe_user(resource->config, kind, false), self);
	return account;
}

struct excerpt probe_name(const struct config_probe *probe)
{
	struct text text;
	text_clear(&text);
	(void)redact_probe(probe, &text);
	return excerpt_of(text.bytes);
}
