/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One command of one resource as a child process.
 */
#include "daemon/resource/task.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/text.h"
#include "daemon/base/timer.h"
#include "daemon/child/output_lines.h"
#include "daemon/resource/abandon.h"
#include "daemon/resource/tracking.h"
#include "proto/base/backoff.h"

/*
 * The configured variables come first, and are not overridden by later variables.
 */

static bool is_set(const struct task_environment *environment, const char *word)
{
	size_t length = strcspn(word, "=") + 1;
	for (unsigned i = 0; i < environment->count; i++)
		if (strncmp(environment->words[i], word, length) == 0)
			return true;
	return false;
}

void task_environment_add(struct task_environment *environment, const char *format, ...)
{
	char *text = environment->texts + environment->length;
	const size_t room = sizeof environment->texts - environment->length;
	va_list args;
	va_start(args, format);
	const int length = vsnprintf(text, room, format, args);
	va_end(args);
	assert(length > 0 && (size_t)length < room && environment->count < TASK_VARIABLES);
	if (is_set(environment, text))
		return;
	environment->length += (size_t)length + 1;
	environment->words[environment->count++] = text;
}

static void add_configured(struct task_environment *environment, const struct command *list)
{
	const char *word = list->words;
	for (uint8_t i = 0; i < list->word_count; i++, word += strlen(word) + 1)
		environment->words[environment->count++] = word;
}

/* Adds the user's variables as a login would, so that programs find their own files. */
static void add_user(struct task_environment *environment, const struct user *user)
{
	task_environment_add(environment, "USER=%s", user->name);
	task_environment_add(environment, "LOGNAME=%s", user->name);
	task_environment_add(environment, "HOME=%s", user->home);
	task_environment_add(environment, "SHELL=%s", user->shell);
}

/* Builds the environment of a command. `user` is NULL if the user is unknown. */
static void fill_environment(struct task_environment *environment, const struct resource *resource,
                             const char *event, const struct user *user)
{
	const struct resource_reason *reason = &resource->reason;
	char mark[LEDGER_MARK_BYTES];
	memset(environment, 0, sizeof *environment);
	add_configured(environment, &resource->config->environment);
	ledger_mark(mark, resource->config->name);
	task_environment_add(environment, "FAILOVERD_ROLE=%s", resource->role);
	task_environment_add(environment, "FAILOVERD_EPOCH=%" PRIu64, resource->epoch);
	task_environment_add(environment, "FAILOVERD_NODE=%s", resource->context->node);
	task_environment_add(environment, "FAILOVERD_EVENT=%s", event);
	task_environment_add(environment, "FAILOVERD_REASON=%s",
	                     reason->word != NULL ? reason->word : "");
	task_environment_add(environment, "FAILOVERD_PREVIOUS_OWNER=%s",
	                     reason->previous_owner != NULL ? reason->previous_owner : "");
	task_environment_add(environment, "%s", mark);
	task_environment_add(environment, "PATH=%s", CHILD_PATH);
	if (user != NULL && user->name[0] != '\0')
		add_user(environment, user);
}

static struct child_bounds bounds_of(const struct resource *resource, const char *event,
                                     const struct command *command)
{
	const struct config_resource *own = resource->config;
	const bool is_start = strcmp(event, "start") == 0 && own->driver[0] == '\0';
	if (strcmp(command->words, COMMAND_SELF) == 0)
		return (struct child_bounds){.owner = own->name};
	return (struct child_bounds){.owner = own->name,
	                             .stop = is_start ? &own->stop : NULL,
	                             .is_exempt = tracking_is_unbounded(resource)};
}

void task_call_fill(struct task_call *call, const struct resource *resource, const char *event,
                    const struct command *command, const struct user *user)
{
	fill_environment(&call->environment, resource, event,
	                 user != NULL ? user : resource->context->self);
	call->options = (struct child_options){.command = command,
	                                       .environment = call->environment.words,
	                                       .directory = resource->config->directory,
	                                       .user = user,
	                                       .name = resource->config->name,
	                                       .bounds = bounds_of(resource, event, command)};
	if (strcmp(command->words, COMMAND_SELF) != 0)
		call->options.secret_files = &resource->config->secret_files;
}

void task_call_set_input(struct task_call *call, const struct command *words)
{
	call->options.input = words != NULL ? words->words : NULL;
	call->options.input_length = words != NULL ? words->length : 0;
}

enum {
	PROBLEM_BYTES = 192,
	/* How much of the last output line a problem quotes; the log has the whole line. */
	QUOTED_BYTES = 100,
};

/* The polling intervals while waiting for processes to exit, because no event reports on a process
 * that is not our child. A killed process dies at once, while one that was asked takes its time.
 * Each check costs more the more processes the host has, so the interval grows. */
static const struct span RECHECK_FIRST = {1000000};
static const struct span RECHECK_LAST = {50 * 1000000LL};

static_assert((int)LEDGER_MARK_BYTES <= (int)CHILD_MARK_BYTES, "a mark fits into a child");
static_assert((int)TASK_VARIABLES <= (int)CHILD_VARIABLES_MAX, "so do its variables");

enum ending { ENDING_NOT, ENDING_ASKED, ENDING_KILLED };

struct task {
	const struct resource *resource;
	const char *what;
	/* the name of the task's run record, such as "start" */
	const char *(*meaning)(int status);
	bool is_quiet;
	struct log_throttle *throttle;
	struct mask mask;
	struct task_events events;
	struct child *child; /* owned */
	struct timer *alarm; /* owned */
	struct output_lines lines;
	char problem[PROBLEM_BYTES];
	/* waiting for task_begin; a run record of this name belongs to another task */
	bool is_waiting;
	bool keeps_record;
	bool never_began;
	/* The process was killed before it ran, because its run record could not be written. */
	bool is_unrecorded;
	struct child_end end;
	bool has_ended;
	bool is_gone;
	enum ending ending;
	struct span recheck;
};

void task_account(struct resource *resource, struct account *account)
{
	account_choose(account, resource->config->user, resource->context->self);
	struct error why = account->error;
	if (why.code == CODE_OK && !platform_child_knows(resource->config->stop_signal))
		(void)error_set(&why, CODE_UNSUPPORTED,
		                "stop_signal %s does not exist on this host",
		                resource->config->stop_signal);
	resource_set_fit(resource, why.code == CODE_OK, why.text);
}

static void show_line(void *context, const char *line, uint64_t left_out)
{
	struct task *task = context;
	const char *name = task->resource->config->name;
	char masked[OUTPUT_LINE_BYTES];
	if (task->is_quiet || task->resource->context->log == NULL)
		return; /* there is no log yet during the startup cleanup */
	if (task->events.heard != NULL && line[0] == '\0' && left_out == 0)
		return;
	if (left_out > 0)
		log_write(task->resource->context->log, LEVEL_WARNING,
		          "resource %s: %" PRIu64
		          " lines of its output were not logged: the limit is %d lines a second",
		          name, left_out, LINES_PER_SECOND);
	snprintf(masked, sizeof masked, "%s", line);
	mask_apply(&task->mask, masked);
	if (masked[0] == '\0' && line[0] != '\0')
		line =
		    "a line of its output is withheld, because the daemon cannot read secret_files";
	else
		line = masked;
	const bool is_news = task->throttle == NULL || log_throttle_is_due(task->throttle, line);
	log_output(task->resource->context->log, name, is_news ? LEVEL_INFO : LEVEL_DEBUG,
	           "resource %s: %s", name, line);
}

static bool take_line(void *context, const char *line)
{
	const struct task *task = context;
	return task->events.take != NULL && task->events.take(task->events.context, line);
}

static void forget(struct task *task)
{
	task->is_gone = true;
	if (!task->is_waiting)
		tracking_remove(task->resource, task->what);
}

static void forget_if_gone(struct task *task)
{
	if (platform_child_is_gone(task->child) &&
	    (!task->keeps_record || task->ending != ENDING_NOT))
		forget(task);
}

/* Returns whether the killed processes only wait for the hung disk that their role leaves. The last
 * system call of an interrupted `start` may still set something up, so that is waited for. */
static bool is_left_to_disk(const struct task *task)
{
	const struct resource *resource = task->resource;
	if (task->ending != ENDING_KILLED || task->recheck.ns < RECHECK_LAST.ns || task->is_waiting)
		return false;
	const struct child_id *id = platform_child_id(task->child);
	if (resource->config->type == RESOURCE_PROCESS)
		return task->keeps_record && abandon_processes(resource, id, true);
	const bool is_start = strcmp(task->what, "start") == 0;
	return resource->ops != nullptr && resource->ops->dialect != nullptr &&
	       (!is_start || task->has_ended) && abandon_processes(resource, id, is_start);
}

/* Reports `gone` if all the task's processes are gone; otherwise checks again later. */
static void recheck(void *context)
{
	struct task *task = context;
	if (task->ending == ENDING_ASKED && !task->has_ended)
		return; /* on_ended schedules the next check */
	/* Kill even if all processes seem to be gone: the check takes time, during which a
	 * remaining process may start another. */
	bool is_gone = task->ending == ENDING_KILLED || platform_child_is_gone(task->child);
	is_gone = is_gone && platform_child_kill(task->child);
	if ((!is_gone || !task->has_ended) && !is_left_to_disk(task)) {
		timer_set(task->alarm, task->recheck);
		task->recheck = backoff(task->recheck, RECHECK_LAST, 1);
		return;
	}
	task->ending = ENDING_NOT;
	forget(task);
	if (task->events.gone != NULL)
		task->events.gone(task->events.context);
}

static void recheck_soon(struct task *task)
{
	task->recheck = RECHECK_FIRST;
	timer_set(task->alarm, (struct span){0});
}

static void on_began(void *context, const char *problem)
{
	struct task *task = context;
	task->never_began = problem != NULL;
	if (problem != NULL) {
		snprintf(task->problem, sizeof task->problem, "%s", problem);
		return;
	}
	mask_read_files(&task->mask);
	if (task->events.began != NULL)
		task->events.began(task->events.context);
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct task *task = context;
	output_lines_feed(&task->lines, bytes, length, platform_now());
	mask_apply(&task->mask, task->lines.last);
	if (task->events.output != NULL)
		task->events.output(task->events.context, bytes, length);
	if (task->events.heard != NULL)
		task->events.heard(task->events.context);
}

/* Appends the last output line to the problem, because that line usually gives the reason. */
static void quote_last_line(struct task *task)
{
	const char *line = task->lines.last + strspn(task->lines.last, " \t");
	if (task->problem[0] != '\0' && *line != '\0')
		text_append(task->problem, sizeof task->problem, ": %.*s", QUOTED_BYTES, line);
}

static void describe_status(struct task *task, int status)
{
	const char *meaning = status == 0 ? NULL : "";
	if (task->meaning != NULL)
		meaning = task->meaning(status);
	if (meaning != NULL)
		snprintf(task->problem, sizeof task->problem, "exited with status %d%s%s%s", status,
		         *meaning == '\0' ? "" : " (", meaning, *meaning == '\0' ? "" : ")");
}

static void describe_end(struct task *task, struct child_end end)
{
	if (task->problem[0] != '\0')
		return; /* keep the reason why the command was never started */
	bool was_killed = !end.known || end.was_killed;
	if (was_killed && tracking_guard_killed(task->resource))
		snprintf(task->problem, sizeof task->problem,
		         "was killed by the guard process when the role's lease expired");
	else if (!end.known && end.meaning[0] != '\0')
		snprintf(task->problem, sizeof task->problem,
		         "exited, but its exit status cannot be read: %s", end.meaning);
	else if (!end.known)
		snprintf(task->problem, sizeof task->problem,
		         "exited with an unknown status, because an earlier daemon started it");
	else if (!end.exited)
		snprintf(task->problem, sizeof task->problem, "was killed by %s (%s)", end.cause,
		         end.meaning);
	else
		describe_status(task, end.status);
	quote_last_line(task);
}

static void on_ended(void *context, struct child_end end)
{
	struct task *task = context;
	task->has_ended = true;
	task->end = end;
	output_lines_end(&task->lines, platform_now());
	mask_apply(&task->mask, task->lines.last);
	describe_end(task, end);
	forget_if_gone(task);
	if (task->ending != ENDING_NOT)
		recheck_soon(task);
	/* The callback may close the task, so the task must not be touched afterwards. */
	task->events.ended(task->events.context, task->problem[0] == '\0' ? NULL : task->problem);
}

static struct child_events child_events_of(struct task *task)
{
	return (struct child_events){
	    .context = task, .began = on_began, .output = on_output, .ended = on_ended};
}

static enum code spawn(struct task *task, const struct task_options *options, struct error *error)
{
	const struct resource *resource = task->resource;
	char output[FILE_PATH_BYTES];
	struct task_call call;
	task_call_fill(&call, resource, options->event, options->command, options->user);
	task_call_set_input(&call, options->input);
	if (options->add_variables != NULL)
		options->add_variables(options->context, &call.environment);
	if (call.options.bounds.stop != NULL && resource->context->config != NULL &&
	    account_check_secrets(resource->context->config, resource->config, error) != CODE_OK)
		return error->code;
	const enum code code =
	    task->is_waiting ? CODE_OK : tracking_output_path(resource, task->what, output, error);
	if (code != CODE_OK)
		return code;
	if (options->ignores_directory)
		call.options.directory = "";
	call.options.output_path = task->is_waiting ? NULL : output;
	call.options.listens = task->is_waiting || options->listens;
	call.options.limits = options->limits;
	const struct child_events events = child_events_of(task);
	return platform_child_start(&task->child, resource->context->loop, &call.options, &events,
	                            error);
}

/* Writes the run record while the new process is still held back. A daemon that dies in between
 * thus leaves either a process that exits by itself or a process that can be found. A process that
 * cannot be recorded is killed before it runs. */
static bool record_child(struct task *task)
{
	struct run_record run_record;
	struct error error;
	tracking_init_record(task->resource, RECORD_CHILD, &run_record);
	run_record.child = *platform_child_id(task->child);
	if (tracking_add(task->resource, task->what, &run_record, &error) == CODE_OK)
		return true;
	snprintf(task->problem, sizeof task->problem, "%.*s", PROBLEM_BYTES - 1, error.text);
	task->is_unrecorded = true;
	platform_child_kill(task->child); /* `ended` will report the problem */
	return false;
}

static struct task *task_new(const struct task_options *options, const struct task_events *events)
{
	struct task *made = calloc(1, sizeof *made);
	if (made == NULL)
		return NULL;
	made->resource = options->resource;
	made->what = options->what;
	made->meaning = options->meaning;
	made->is_quiet = options->is_quiet;
	made->keeps_record = options->keeps_record;
	made->is_waiting = options->waits;
	made->throttle = options->throttle;
	made->events = *events;
	output_lines_init(&made->lines, show_line, made);
	made->lines.take = take_line;
	made->alarm = timer_open(made->resource->context->loop, recheck, made);
	if (made->alarm == NULL) {
		free(made);
		return NULL;
	}
	mask_open(&made->mask, &(struct given){.resource = made->resource->config,
	                                       .probes_of = made->resource->context->config,
	                                       .command = options->command});
	return made;
}

enum code task_start(struct task **task, const struct task_options *options,
                     const struct task_events *events, struct error *error)
{
	struct task *made = task_new(options, events);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	enum code code = spawn(made, options, error);
	if (code != CODE_OK) {
		task_close(made);
		return code;
	}
	if (made->is_waiting || record_child(made))
		platform_child_go(made->child);
	*task = made;
	return CODE_OK;
}

/* Writes a waiting task's run record, and then sends the empty line that lets the command proceed.
 * Returns false if the task has ended or is being killed. */
bool task_begin(struct task *task, const struct task_events *events)
{
	assert(task->is_waiting);
	if (task->has_ended || task->ending != ENDING_NOT || platform_child_is_gone(task->child))
		return false;
	if (record_child(task) && !platform_child_write(task->child, "\n", 1)) {
		/* The command did not get the line and does nothing, so remove its run record,
		 * whose name another task may take, and kill it. */
		tracking_remove(task->resource, task->what);
		task_kill(task);
		return false;
	}
	task->is_waiting = false;
	task->events = *events;
	return true;
}

static enum code take_over(struct task *task, const struct run_record *record, struct error *error)
{
	const struct resource *resource = task->resource;
	char mark[LEDGER_MARK_BYTES], output[FILE_PATH_BYTES];
	ledger_mark(mark, resource->config->name);
	enum code code = tracking_output_path(resource, task->what, output, error);
	if (code != CODE_OK)
		return code;
	const struct child_before before = {
	    .id = &record->child, .mark = mark, .output_path = output};
	const struct child_events events = child_events_of(task);
	return platform_child_adopt(&task->child, resource->context->loop, &before, &events, error);
}

enum code task_adopt(struct task **task, const struct task_options *options,
                     const struct run_record *record, const struct task_events *events,
                     struct error *error)
{
	struct task *made = task_new(options, events);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	enum code code = take_over(made, record, error);
	if (code == CODE_OK)
		*task = made;
	else
		task_close(made);
	return code;
}

bool task_write(struct task *task, const char *text)
{
	return platform_child_write(task->child, text, strlen(text));
}

int64_t task_pid(const struct task *task)
{
	return platform_child_id(task->child)->pid;
}

const char *task_group(const struct task *task)
{
	return platform_child_id(task->child)->group;
}

bool task_has_ended(const struct task *task)
{
	return task->has_ended;
}

bool task_has(const struct task *task, int64_t pid)
{
	return platform_child_has(task->child, pid);
}

struct task_end task_end(const struct task *task)
{
	/* A program that never began does not count as having exited by itself. */
	bool exited = task->has_ended && task->end.exited;
	const bool never_began = task->never_began || task->end.never_began;
	return (struct task_end){.never_began = never_began,
	                         .could_not_run =
	                             never_began || task->is_unrecorded || task->end.failed_to_load,
	                         .exited = exited && !task->never_began,
	                         .number = task->end.status,
	                         .last_line = task->lines.last};
}

bool task_is_gone(const struct task *task)
{
	return task->is_gone || platform_child_is_gone(task->child);
}

bool task_signal(struct task *task, const char *signal)
{
	return !task->has_ended && platform_child_signal(task->child, signal);
}

bool task_kill_foreground(struct task *task)
{
	if (!task_signal(task, "KILL"))
		return false;
	platform_child_terminate(task->child, "KILL");
	return true;
}

void task_await(struct task *task)
{
	if (task->ending != ENDING_NOT)
		return;
	task->ending = ENDING_ASKED;
	recheck_soon(task);
}

void task_ask(struct task *task)
{
	if (task->ending == ENDING_NOT)
		platform_child_terminate(task->child, task->resource->config->stop_signal);
	task_await(task);
}

void task_kill(struct task *task)
{
	task->ending = ENDING_KILLED;
	platform_child_kill(task->child);
	recheck_soon(task);
}

void task_close(struct task *task)
{
	if (task == NULL)
		return;
	if (task->has_ended && !task->is_gone)
		forget_if_gone(task);
	platform_child_close(task->child);
	timer_close(task->alarm);
	mask_close(&task->mask);
	free(task);
}
