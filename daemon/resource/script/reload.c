/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A reload that fails is no failure of the resource: `status` decides that. What it leaves
 * running when it exits is not killed, as that may be the new instance of the service.
 */
#include "daemon/resource/script/reload.h"

#include <stdio.h>
#include <string.h>

#include "config/plain.h"
#include "config/print.h"
#include "daemon/resource/run_tracking.h"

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
	plain_make(resource->detail); /* it may end within a character */
	log_write(resource->site->log, LEVEL_WARNING, "resource %s: %s", resource->config->name,
	          resource->detail);
	give(reload, VERDICT_FAILED);
}

static void on_gone(void *context)
{
	struct script_reload *reload = context;
	task_close(reload->task);
	reload->task = NULL;
}

static void forget(struct script_reload *reload)
{
	on_gone(reload);
	run_tracking_forget(reload->resource, "reload");
}

static void on_ended(void *context, const char *problem)
{
	struct script_reload *reload = context;
	struct resource *resource = reload->resource;
	const struct task_end end = task_end(reload->task);
	if (reload->is_late) {
		forget(reload);
		return;
	}
	if (reload->answer.give == NULL)
		return; /* it is being killed */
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

static void add_variables(void *context, struct task_environment *environment)
{
	const struct script_task *start = context;
	const struct dialect *dialect = start->resource->ops->dialect;
	if (dialect->add_variables != NULL)
		dialect->add_variables(environment, start);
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
	const struct task_events events = {.context = reload, .ended = on_ended, .gone = on_gone};
	if (reload->limit == NULL)
		reload->limit = timer_open(resource->site->loop, on_limit, reload);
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
	on_gone(reload);
	timer_close(reload->limit);
}
