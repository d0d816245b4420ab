/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The timer means one thing at a time. No run is there: the next is due. A run has not answered: it
 * takes too long. It was killed and is still there, as on a disk that hangs: one more failure.
 */
#include "daemon/probe/run.h"

#include <stdio.h>
#include <stdlib.h>

#include "config/print.h"
#include "config/probe.h"
#include "daemon/base/timer.h"
#include "daemon/resource/task.h"
#include "daemon/run/account.h"

static const struct span FIRST_PAUSE = {100 * 1000000LL};

enum { REASON_BYTES = 128 };

struct probe_run {
	struct probe_run_options options;
	struct task *task;   /* owned; NULL: nothing is left of the last run */
	struct timer *timer; /* owned */
	struct instant began;
	struct span pause; /* from the start of one run to that of the next */
	bool is_on;
	bool has_answered; /* what is left of it is being killed */
	bool is_due;       /* the next one waits for that */
};

static struct span interval_of(const struct probe_run *run)
{
	return run->options.resource->config->probe_interval;
}

static struct span limit_of(const struct probe_run *run)
{
	return probe_time_limit(run->options.resource->config);
}

/* The last thing that is done about a run: who hears it may end or begin all. */
static void answer(const struct probe_run *run, const char *reason)
{
	run->options.answered(run->options.context, reason);
}

static void set_next(struct probe_run *run, bool has_succeeded)
{
	const struct span interval = interval_of(run);
	if (has_succeeded || run->pause.ns > interval.ns)
		run->pause = interval;
	timer_set(run->timer, instant_since(instant_plus(run->began, run->pause), platform_now()));
	if (run->pause.ns < interval.ns)
		run->pause = span_times(run->pause, 2);
}

static void on_ended(void *context, const char *problem)
{
	struct probe_run *run = context;
	const struct task_end end = task_end(run->task);
	char reason[REASON_BYTES];
	if (run->has_answered)
		return; /* by being too late */
	run->has_answered = true;
	/* What this program says of its own probes is all there is to say. */
	const bool is_plain =
	    run->options.probe->kind != PROBE_EXEC && end.exited && end.last_line[0] != '\0';
	(void)snprintf(reason, sizeof reason, "%s", is_plain ? end.last_line : problem);
	task_kill(run->task); /* and what it left */
	set_next(run, problem == NULL);
	answer(run, problem == NULL ? NULL : reason);
}

static void begin(struct probe_run *run);

static void on_gone(void *context)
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
	const struct probe_rights *rights = run->options.rights;
	struct command command;
	probe_command(run->options.probe, &command);
	const struct task_options options = {
	    .resource = run->options.resource,
	    .what = run->options.what,
	    .event = "probe",
	    .command = &command,
	    .user = rights->is_other ? &rights->user : NULL,
	    .is_quiet = true,
	    /* Built-in probes take absolute paths, and their account may not be allowed there. */
	    .ignores_directory = run->options.probe->kind != PROBE_EXEC,
	};
	const struct task_events events = {.context = run, .ended = on_ended, .gone = on_gone};
	*error = rights->why;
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
	answer(run, error.text);
}

static void on_timer(void *context)
{
	struct probe_run *run = context;
	char limit[SPAN_TEXT_BYTES], reason[REASON_BYTES];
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
	span_text(limit_of(run), limit);
	(void)snprintf(reason, sizeof reason,
	               is_late ? "no answer within %s" : "killed, and still there after %s", limit);
	answer(run, reason);
}

void probe_run_begin(struct probe_run *run, bool is_up)
{
	const struct span delay =
	    is_up ? (struct span){0} : run->options.resource->config->probe_delay;
	if (run->task != NULL && !run->has_answered)
		task_kill(run->task); /* its answer would be about the past */
	run->is_on = run->has_answered = true;
	run->is_due = delay.ns == 0;
	run->pause = is_up ? interval_of(run) : FIRST_PAUSE;
	timer_set(run->timer, run->task != NULL && run->is_due ? interval_of(run) : delay);
}

struct instant probe_run_began(const struct probe_run *run)
{
	return run->began;
}

bool probe_run_end(struct probe_run *run)
{
	run->is_on = false;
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
	run->timer = timer_open(options->resource->site->loop, on_timer, run);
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

/* Who asks over the network needs no rights, and gets answers from anybody. A private key has to be
 * usable by the resource itself. */
const struct probe_rights *probe_rights_of(const struct probe_users *users, enum probe_kind kind)
{
	if (kind == PROBE_EXEC || kind == PROBE_FILE)
		return &users->local;
	return kind == PROBE_KEY || users->common.why.code != CODE_OK ? &users->own
	                                                              : &users->common;
}

/* Leaves `rights` as they are for "". */
static void find_rights(struct probe_rights *rights, const char *name, const struct user *self)
{
	if (name[0] != '\0')
		rights->why.code =
		    account_become(name, self, &rights->user, &rights->is_other, &rights->why);
}

void probe_rights_find(struct probe_users *users, const struct resource *resource)
{
	const struct user *self = resource->site->self;
	/* Without the right to run programs as other users all run as this process. */
	if (platform_check_right(0, RIGHT_USERS, NULL) == CODE_OK)
		find_rights(&users->common, platform_common_account(), self);
	users->own = users->local = users->common;
	find_rights(&users->own, resource->config->user, self);
	find_rights(&users->local, account_of_probe(resource->config), self);
}
