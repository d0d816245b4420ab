/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `ocf`: a script whose commands are the actions of a resource agent (config/ocf.h).
 * Environment and exit statuses follow the "Open Clustering Framework Resource Agent API" 1.1.
 * Nothing here is specific to one agent.
 */
#include "daemon/resource/kinds/ocf.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/ocf.h"
#include "daemon/base/buffer.h"
#include "daemon/base/timer.h"
#include "daemon/resource/kinds/script.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/task.h"

/* --- queries */

/* One query of an agent. `call` points into `command`. */
struct query {
	struct command command;
	struct task_call call;
};

static void prepare(struct query *query, const struct config_resource *config, const char *action,
                    const struct user *user)
{
	const struct resource_context context = {.node = ""};
	struct resource resource = {
	    .config = config, .context = &context, .ops = &ocf_ops, .role = ""};
	struct command *command = &query->command;
	*command = (struct command){.word_count = 2};
	command->length = (uint16_t)(snprintf(command->words, sizeof command->words, "%s%c%s",
	                                      config->start.words, '\0', action) +
	                             1);
	script_probe_call(&query->call, &resource, command, user);
}

enum code ocf_ask(const struct config_resource *config, const char *action, const struct user *user,
                  struct ocf_answer *answer, struct error *error)
{
	struct program_result result = {.text = answer->text, .size = sizeof answer->text};
	struct query query;
	memset(answer, 0, sizeof *answer);
	prepare(&query, config, action, user);
	const enum code code =
	    program_run(&query.call.options, span_ms(OCF_ASK_S * 1000), &result, error);
	answer->end = result.end.child;
	answer->length = result.length;
	if (code == CODE_TIMEOUT)
		return error_set(error, CODE_SYSTEM, "the agent's %s action took longer than %d s",
		                 action, OCF_ASK_S);
	if (code == CODE_OK && result.end.problem[0] != '\0')
		return error_set(error, CODE_SYSTEM, "%s %s", action, result.end.problem);
	return code;
}

/* --- The agent is asked once, without blocking, for times that are not configured. */

/* The delay between the queries of two resources: creating many processes at once would delay
 * heartbeats. */
static const struct span STAGGER = {20 * 1000000LL};

struct advice {
	struct resource *resource; /* borrowed, as is `user` */
	const struct user *user;
	void (*done)(struct resource *resource, const char *problem);
	struct timer *timer;     /* owned; starts the first query */
	struct program *program; /* owned; NULL if no query is running */
	struct buffer answer;    /* the output of the running query; otherwise empty */
	struct action_times times;
};

static void on_output(void *context, const char *bytes, size_t length)
{
	struct advice *advice = context;
	buffer_add(&advice->answer, "%.*s", (int)length, bytes);
}

static void take_answer(struct advice *advice)
{
	const struct buffer *answer = &advice->answer;
	struct ocf_metadata metadata;
	ocf_metadata_read(answer->length > 0 ? answer->text : "", answer->length,
	                  advice->resource->config->status_depth, &metadata);
	advice->times = metadata.advised;
	advice->resource->advised = &advice->times;
}

static void on_ended(void *context, const struct program_end *end)
{
	struct advice *advice = context;
	const char *problem = end->problem;
	if (end->is_late) {
		/* Treat an agent that timed out as advising nothing, so that no takeover waits for
		 * it again. */
		advice->resource->advised = &advice->times;
		log_write(advice->resource->context->log, LEVEL_WARNING,
		          "resource %s: the OCF agent's meta-data action took longer than %d s; "
		          "set the resource's timeouts and status_interval in the configuration",
		          advice->resource->config->name, OCF_ASK_S);
	}
	if (problem[0] == '\0' && end->child.exited)
		take_answer(advice);
	timer_stop(advice->timer);
	buffer_clear(&advice->answer);
	program_close(advice->program);
	advice->program = NULL;
	advice->done(advice->resource, problem[0] == '\0' ? NULL : problem);
}

/* Asks the agent for its advised times now, unless it has already answered or timed out. Returns
 * true if `done` will be called, within OCF_ASK_S. Accepts NULL. */
static bool advice_ask(struct advice *advice)
{
	if (advice == NULL || advice->resource->advised != NULL)
		return false;
	if (advice->program != NULL)
		return true;
	const struct resource *resource = advice->resource;
	const struct program_events events = {
	    .context = advice, .output = on_output, .ended = on_ended};
	struct error error; /* ignored: a start hits the same error, and reports it */
	struct query query;
	prepare(&query, resource->config, "meta-data", advice->user);
	return program_start(&advice->program, resource->context->loop, &query.call.options,
	                     span_ms(OCF_ASK_S * 1000), &events, &error) == CODE_OK;
}

static void on_timer(void *context)
{
	(void)advice_ask(context);
}

/* Schedules the query for the agent's advised times, so that a takeover need not wait for it.
 * `done` is called from the event loop after each attempt; resource->advised is set if there was an
 * answer, and `problem` is NULL unless the agent could not be executed. `user` is borrowed; NULL
 * means the daemon's user. Returns NULL if out of memory. */
static struct advice *advice_open(struct resource *resource, const struct user *user,
                                  void (*done)(struct resource *resource, const char *problem))
{
	struct advice *advice = malloc(sizeof *advice);
	if (advice == NULL)
		return NULL;
	*advice = (struct advice){.resource = resource, .user = user, .done = done};
	advice->timer = timer_open(resource->context->loop, on_timer, advice);
	if (advice->timer == NULL) {
		free(advice);
		return NULL;
	}
	timer_set(advice->timer,
	          span_times(STAGGER, resource->config - resource->context->config->resources));
	return advice;
}

/* accepts NULL */
static void advice_close(struct advice *advice)
{
	if (advice == NULL)
		return;
	advice->resource->advised = NULL;
	program_close(advice->program);
	timer_close(advice->timer);
	buffer_clear(&advice->answer);
	free(advice);
}

enum ocf_status {
	OCF_SUCCESS = 0,
	OCF_UNIMPLEMENTED = 3,
	OCF_NOT_INSTALLED = 5,
	OCF_NOT_RUNNING = 7,
	OCF_RUNNING_PROMOTED = 8,
	OCF_FAILED_PROMOTED = 9,
	OCF_DEGRADED = 190,
	OCF_DEGRADED_PROMOTED = 191,
};

static_assert(OCF_PARAMETERS_MAX + 10 <= TASK_VARIABLES_KIND, "all variables have room");
static_assert(CONFIG_OPTIONS_BYTES + OCF_PARAMETERS_MAX * (int)sizeof "OCF_RESKEY_" + 10 * 128 <
                  TASK_KIND_BYTES,
              "and their text");

static const char *meaning(int status)
{
	static const char *const words[] = {
	    [1] = "failed",
	    [2] = "bad parameters",
	    [OCF_UNIMPLEMENTED] = "action not supported",
	    [4] = "insufficient rights",
	    [OCF_NOT_INSTALLED] = "not installed",
	    [6] = "not configured",
	    [OCF_NOT_RUNNING] = "not running",
	    [OCF_RUNNING_PROMOTED] = "running as promoted",
	    [OCF_FAILED_PROMOTED] = "failed as promoted",
	};
	if (status == OCF_SUCCESS)
		return NULL;
	return status > 0 && status < (int)(sizeof words / sizeof *words) ? words[status] : "";
}

/* Returns whether the exit status of `monitor` means "running". That includes "promoted": some
 * agents report that a database is a primary, although failoverd never promotes one. */
static bool is_running(int status)
{
	return status == OCF_SUCCESS || status == OCF_RUNNING_PROMOTED || status == OCF_DEGRADED ||
	       status == OCF_DEGRADED_PROMOTED;
}

static const char *meaning_of_monitor(int status)
{
	return is_running(status) ? NULL : meaning(status);
}

/* Interprets the result of `monitor`. A `monitor` that failed does not prove that the resource is
 * down. */
static enum script_verdict verdict(bool exited, int number, const char *last_line)
{
	(void)last_line;
	if (exited && number == OCF_NOT_RUNNING)
		return STATUS_NOT_RUNNING;
	return exited && (is_running(number) || number == OCF_FAILED_PROMOTED)
	           ? STATUS_RUNNING
	           : STATUS_INCONCLUSIVE;
}

static void add_agent(struct task_environment *environment, const char *path)
{
	const char *slash = strrchr(path, '/'), *name = slash == NULL ? path : slash + 1;
	const char *provider = slash == NULL ? path : slash;
	while (provider > path && provider[-1] != '/')
		provider--;
	task_environment_add(environment, "OCF_RESOURCE_TYPE=%s", name);
	task_environment_add(environment, "OCF_RESOURCE_PROVIDER=%.*s", (int)(name - provider) - 1,
	                     provider);
}

/* Adds the timeout and the interval, from which agents calculate how long they may wait. */
static void add_times(struct task_environment *environment, const struct script_task *task)
{
	const struct config_resource *config = task->resource->config;
	const struct action_times times = resource_times(task->resource);
	const struct span limits[COMMANDS] = {
	    [COMMAND_START] = times.start,
	    [COMMAND_STATUS] = times.status,
	    [COMMAND_STOP] = times.stop,
	};
	bool recurs = task->which == COMMAND_STATUS && !task->is_probe;
	task_environment_add(environment, "OCF_RESKEY_CRM_meta_timeout=%" PRId64,
	                     limits[task->which].ns / span_ms(1).ns);
	task_environment_add(environment, "OCF_RESKEY_CRM_meta_interval=%" PRId64,
	                     recurs ? times.interval.ns / span_ms(1).ns : 0);
	if (recurs && config->status_depth > 0)
		task_environment_add(environment, "OCF_CHECK_LEVEL=%u", config->status_depth);
}

static void add_variables(struct task_environment *environment, const struct script_task *task)
{
	const struct config_resource *config = task->resource->config;
	const char *name = NULL, *value;
	task_environment_add(environment, "OCF_ROOT=" OCF_ROOT);
	task_environment_add(environment, "OCF_RA_VERSION_MAJOR=1");
	task_environment_add(environment, "OCF_RA_VERSION_MINOR=1");
	task_environment_add(environment, "OCF_RESOURCE_INSTANCE=%s", config->name);
	/* The agent's name is taken from the stop command, because a run record has only that
	 * command. */
	add_agent(environment, config->stop.words);
	add_times(environment, task);
	while (option_next(&config->parameters, &name, &value))
		task_environment_add(environment, "OCF_RESKEY_%s=%s", name, value);
}

static const struct dialect dialect = {
    .verdict = verdict,
    .is_stop_confirmed = true, /* some agents exit with 0 without stopping anything */
    .add_variables = add_variables,
    .meanings = {[COMMAND_START] = meaning,
                 [COMMAND_STATUS] = meaning_of_monitor,
                 [COMMAND_STOP] = meaning},
    .not_installed = OCF_NOT_INSTALLED,
    .not_implemented = OCF_UNIMPLEMENTED,
};

/* Fails the start without writing a record. After a crash, a record would make the next worker
 * try to stop an agent that never ran. */
static void fail_unstarted(struct script *script, const char *problem)
{
	script->phase = SCRIPT_STARTING;
	resource_report_problem(script->resource, REPORT_FAILED, "start %s", problem);
}

static void on_advice(struct resource *resource, const char *problem)
{
	struct script *script = resource->kind;
	script_retime(resource);
	resource->listener->retimed(resource);
	if (script->phase == SCRIPT_PREPARING && problem != NULL)
		fail_unstarted(script, problem);
	else if (script->phase == SCRIPT_PREPARING)
		script_start(resource);
	/* An adopted resource is running: update its run record, where `cleanup` finds the
	 * times. */
	else if (script->phase == SCRIPT_RUNNING)
		(void)script_task_record(resource, SCRIPT_IS_UP, NULL);
}

static void ocf_start(struct resource *resource)
{
	struct script *script = resource->kind;
	if (!advice_ask(script->advice)) {
		script_start(resource);
		return;
	}
	script->phase = SCRIPT_PREPARING;
	script->start_effect = START_NEVER_RAN;
}

static enum code ocf_open(struct resource *resource, struct error *error)
{
	enum code code = script_open(resource, error);
	/* Ask the agent for its times only if some are not configured and the resource is fit here.
	 * An unfit resource's user does not exist, so its agent cannot be asked. */
	if (code != CODE_OK || times_are_set(resource->config) || !resource->is_fit)
		return code;
	struct script *script = resource->kind;
	script->advice = advice_open(resource, script->commands[COMMAND_START].user, on_advice);
	if (script->advice != NULL)
		return CODE_OK;
	script_close(resource);
	return error_set(error, CODE_SYSTEM, "out of memory");
}

static void ocf_close(struct resource *resource)
{
	const struct script *script = resource->kind;
	advice_close(script->advice);
	script_close(resource);
}

const struct resource_ops ocf_ops = {
    SCRIPT_OPS_ONCE_STARTED, .open = ocf_open,     .close = ocf_close,  .start = ocf_start,
    .dialect = &dialect,     .basis = BASIS_AGENT, .may_provide = true,
};
