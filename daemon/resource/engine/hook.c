/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a role's hook. The role states what it wants, and `proceed` runs what is due whenever
 * nothing is running. The command is a task of a pseudo-resource, so it is recorded, logged and
 * killed like any other.
 */
#include "daemon/resource/engine/hook.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "config/config.h"
#include "config/print.h"
#include "daemon/base/timer.h"
#include "daemon/child/account.h"
#include "daemon/io/handover.h"
#include "daemon/io/writer.h"
#include "daemon/resource/callbacks.h"
#include "daemon/resource/orphan.h"
#include "daemon/resource/task.h"
#include "proto/base/backoff.h"

/* Pending hooks. The state directory has one file for all roles, so that the state file, which is
 * written by the same thread, never waits for more than one write. */

enum { LINE_BYTES = 64 };

static_assert(NAME_BYTES + sizeof "18446744073709551615\n" <= LINE_BYTES, "an entry fits");

struct entry {
	char name[NAME_BYTES];
	uint64_t epoch;
	bool is_changed;     /* the entry has changed since the last write began */
	bool is_in_write;    /* the write in progress contains a change of this entry */
	struct timer *timer; /* borrowed; may be NULL */
};

struct pending_hooks {
	struct handover *handover;
	struct writer *writer; /* owned */
	uint8_t count;
	struct entry entries[]; /* one for each role */
};

/* --- pending hooks in the state directory */

static void file_written(void *context, bool has_failed)
{
	struct pending_hooks *pending_hooks = context;
	(void)has_failed; /* the hook runs even if the write failed */
	for (uint8_t r = 0; r < pending_hooks->count; r++) {
		struct entry *entry = &pending_hooks->entries[r];
		if (entry->is_in_write && entry->timer != NULL)
			timer_set(entry->timer, (struct span){0});
		entry->is_in_write = false;
	}
}

static void encode_pending(void *context, struct buffer *content)
{
	struct pending_hooks *pending_hooks = context;
	for (uint8_t r = 0; r < pending_hooks->count; r++) {
		struct entry *entry = &pending_hooks->entries[r];
		entry->is_in_write = entry->is_changed;
		entry->is_changed = false;
		if (entry->epoch != 0)
			buffer_add(content, "%s %" PRIu64 "\n", entry->name, entry->epoch);
	}
}

static void store(struct pending_hooks *pending_hooks, uint8_t role, uint64_t epoch)
{
	struct entry *entry = &pending_hooks->entries[role];
	if (entry->epoch == epoch)
		return;
	entry->epoch = epoch;
	entry->is_changed = true;
	writer_save(pending_hooks->writer);
}

static void take_line(struct pending_hooks *pending_hooks, const char *line)
{
	for (uint8_t r = 0; r < pending_hooks->count; r++) {
		struct entry *entry = &pending_hooks->entries[r];
		const size_t length = strlen(entry->name);
		if (strncmp(line, entry->name, length) == 0 && line[length] == ' ')
			entry->epoch = strtoull(line + length, NULL, 10);
	}
}

static enum code read_file(struct pending_hooks *pending_hooks, struct error *error)
{
	char *text = writer_load(pending_hooks->writer, ROLES_MAX * LINE_BYTES, NULL);
	if (text == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	for (const char *line = text, *end; (end = strchr(line, '\n')) != NULL; line = end + 1)
		take_line(pending_hooks, line);
	free(text);
	return CODE_OK;
}

/* --- pending hooks in the hand-over record */

static const struct keyvalue_field pending_fields[] = {
    {"epoch", KEYVALUE_NUMBER, offsetof(struct pending_hook, epoch), 8},
    {"prepared", KEYVALUE_FLAG, offsetof(struct pending_hook, is_prepared), sizeof(bool)},
};
static const struct keyvalue_format pending_format = {"failoverd-hook 1", pending_fields, 2, 2};

/* Returns the role's pending hook from the hand-over record or, if there is no entry (as after a
 * reboot), from the state directory. */
static struct pending_hook pending_hook_find(struct pending_hooks *pending_hooks, uint8_t role)
{
	struct pending_hook pending = {0};
	if (!handover_load(pending_hooks->handover, HANDOVER_HOOKS,
	                   pending_hooks->entries[role].name, &pending_format, &pending))
		return (struct pending_hook){.epoch = pending_hooks->entries[role].epoch};
	/* Store the pending hook on disk again: the previous worker may have exited before writing
	 * the file. */
	store(pending_hooks, role, pending.epoch);
	return pending;
}

/* Records the role's pending hook in memory and on disk. Does not block; a failed write is
 * logged. */
static void pending_hook_record(struct pending_hooks *pending_hooks, uint8_t role,
                                struct pending_hook pending)
{
	handover_save(pending_hooks->handover, HANDOVER_HOOKS, pending_hooks->entries[role].name,
	              &pending_format, &pending);
	store(pending_hooks, role, pending.epoch);
}

/* Returns whether the role's latest change has yet to reach the disk. */
static bool pending_hook_exists(const struct pending_hooks *pending_hooks, uint8_t role)
{
	return pending_hooks->entries[role].is_changed || pending_hooks->entries[role].is_in_write;
}

/* Makes `timer` fire whenever a write of the role's entry has finished or failed. The timer is
 * borrowed until it is replaced by NULL. */
static void pending_hook_watch(struct pending_hooks *pending_hooks, uint8_t role,
                               struct timer *timer)
{
	pending_hooks->entries[role].timer = timer;
}

static bool has_hooks(const struct config *config)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (hook_limit(config, r).ns > 0)
			return true;
	return false;
}

enum code pending_hooks_open(struct pending_hooks **pending_hooks,
                             const struct resource_context *context, const char *state_dir,
                             struct error *error)
{
	const struct setup *setup = &context->config->setup;
	if (!has_hooks(context->config))
		return CODE_OK;
	struct pending_hooks *made =
	    calloc(1, sizeof *made + setup->role_count * sizeof(struct entry));
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->handover = context->handover;
	made->count = setup->role_count;
	for (uint8_t r = 0; r < made->count; r++)
		memcpy(made->entries[r].name, setup->roles[r].name, NAME_BYTES);
	const struct writer_settings file = {
	    .loop = context->loop,
	    .log = context->log,
	    .topic = "hooks",
	    .consequence = "after a reboot, an after-stop hook may be skipped or run twice",
	    .context = made,
	    .encode = encode_pending,
	    .written = file_written};
	enum code code = writer_open(&made->writer, state_dir, "hooks", &file, error);
	if (code == CODE_OK)
		code = read_file(made, error);
	if (code == CODE_OK)
		*pending_hooks = made;
	else
		pending_hooks_close(made);
	return code;
}

void pending_hooks_close(struct pending_hooks *pending_hooks)
{
	if (pending_hooks == NULL)
		return;
	writer_close(pending_hooks->writer);
	free(pending_hooks);
}

/* The delay before `before-start` is tried again while the lease is not valid. A renewal or a
 * release arrives within a round trip. */
static const struct span REFUSED_DELAY = {20 * 1000000LL};
/* How long a start waits for its pending hook to reach the disk. The wait is limited because the
 * role matters more than its hook. */
static const struct span DISK_LIMIT = {1000 * 1000000LL};
/* The first and the longest delay before a failed `after-stop` is retried. The node is not ready
 * meanwhile, so the limit is short enough for an operator who fixes the cause and waits. */
static const struct span REST_FIRST = {1000 * 1000000LL}, REST_LIMIT = {30000 * 1000000LL};

enum hook_event { BEFORE_START, AFTER_STOP }; /* indexes hook_parts */

struct hook {
	struct hook_options options;
	/* the pseudo-resource's configuration, which has only a name */
	struct config_resource config;
	struct resource resource;
	struct account account;

	struct pending_hook pending;
	bool is_due; /* `after-stop` is due: the role has gone down since `before-start` began */
	uint64_t wanted; /* the epoch of a start that waits for `prepared`; 0 if there is none */
	bool is_awaited; /* a release waits for the `released` callback */
	bool is_forced;
	/* `before-start` still waits for the disk, so no `after-stop` is needed yet */
	bool is_unbegun;
	/* the end of the wait for the disk, or of the back-off after a failure */
	struct instant not_before;
	struct span rest;
	char failure[DETAIL_BYTES]; /* why the pending `after-stop` has failed; "" if it has not */
	struct resource_reason reasons[AFTER_STOP + 1];

	struct task *task;     /* owned; NULL if no process of the last run is left */
	enum hook_event event; /* the event of the last run */
	bool is_over; /* the last run has ended, and its remaining processes are being killed */
	struct timer *next, *limit; /* owned */
};

static const struct resource_ops ops = {.parts = hook_parts};

static struct span limit_of(const struct hook *hook)
{
	return hook_limit(hook->options.context->config, hook->options.role);
}

static void set_pending(struct hook *hook, struct pending_hook pending)
{
	hook->pending = pending;
	hook->is_due = hook->is_unbegun = false;
	pending_hook_record(hook->options.pending_hooks, hook->options.role, pending);
}

static bool has_failed(const struct hook *hook)
{
	return hook->failure[0] != '\0';
}

static void answer_start(struct hook *hook, const char *problem)
{
	hook->wanted = 0;
	hook->options.prepared(hook->options.owner, problem);
}

/* Must be called after each change: answers a release that need not wait any longer, and schedules
 * `proceed`. */
static void settle(struct hook *hook)
{
	const bool acts_as_owner = hook->task != NULL && hook->event == BEFORE_START;
	const bool is_first_run_due = hook->is_due && !has_failed(hook);
	timer_set(hook->next, (struct span){0});
	if (!hook->is_awaited || acts_as_owner || (is_first_run_due && !hook->is_forced))
		return;
	hook->is_awaited = false;
	hook->options.released(hook->options.owner);
}

/* Ends the current run, and kills all its processes. */
static void end_run(struct hook *hook)
{
	hook->is_over = true;
	if (hook->task != NULL)
		task_kill(hook->task);
}

static void after_stop_succeeded(struct hook *hook)
{
	set_pending(hook, (struct pending_hook){0});
	if (!has_failed(hook))
		return;
	log_write(
	    hook->options.context->log, LEVEL_INFO,
	    "%s: hook after-stop has succeeded, and no longer keeps the role from starting here",
	    hook->resource.role);
	hook->failure[0] = '\0';
	hook->options.fitness(hook->options.owner);
}

/* Schedules a retry of `after-stop`. The retry is not queued as a notification, because it could
 * then run after the next `before-start` and undo its effect. */
static void after_stop_failed(struct hook *hook, const char *problem)
{
	char failure[DETAIL_BYTES], refusal[DETAIL_BYTES + 16];
	(void)snprintf(failure, sizeof failure, "hook after-stop: %.140s", problem);
	hook->rest = has_failed(hook) ? backoff(hook->rest, REST_LIMIT, 1) : REST_FIRST;
	hook->not_before = instant_plus(platform_now(), hook->rest);
	if (strcmp(failure, hook->failure) != 0) {
		log_write(hook->options.context->log, LEVEL_ERROR,
		          "%s: %s; the role cannot start here until a retry succeeds",
		          hook->resource.role, failure);
		memcpy(hook->failure, failure, sizeof failure);
		hook->options.fitness(hook->options.owner);
	}
	(void)snprintf(refusal, sizeof refusal, "blocked by %s", failure);
	if (hook->wanted != 0)
		answer_start(hook, refusal);
}

static void on_ended(void *context, const char *problem)
{
	struct hook *hook = context;
	if (hook->is_over)
		return;
	end_run(hook);
	if (hook->event == BEFORE_START) {
		set_pending(hook, (struct pending_hook){hook->wanted, problem == NULL});
		answer_start(hook, problem);
		return;
	}
	if (problem != NULL)
		after_stop_failed(hook, problem);
	else
		after_stop_succeeded(hook);
	settle(hook);
}

static void on_gone(void *context)
{
	struct hook *hook = context;
	task_close(hook->task);
	hook->task = NULL;
	timer_stop(hook->limit);
	settle(hook);
}

static void on_limit(void *context)
{
	struct hook *hook = context;
	char problem[DETAIL_BYTES];
	(void)snprintf(problem, sizeof problem, "took longer than %s (hook_timeout)",
	               span_string(limit_of(hook)).text);
	timer_set(hook->limit, limit_of(hook));
	if (!hook->is_over)
		on_ended(hook, problem);
	else if (hook->wanted != 0 && !task_is_gone(hook->task))
		answer_start(hook, "the previous run of the hook was killed but has not exited");
	else if (hook->is_awaited && !task_is_gone(hook->task))
		log_write(hook->options.context->log, LEVEL_ERROR,
		          "%s: hook %s was killed but has not exited: the role is not released "
		          "until it does; is a disk hung?",
		          hook->resource.role, hook_parts[hook->event].what);
}

/* Adds the environment variables that the command also gets for all other events. */
static void add_variables(void *context, struct task_environment *environment)
{
	const struct hook *hook = context;
	task_environment_add(environment, "FAILOVERD_CLUSTER=%s",
	                     hook->options.context->config->cluster);
	task_environment_add(environment, "FAILOVERD_TIME=%" PRId64, (int64_t)time(NULL));
	task_environment_add(environment, "FAILOVERD_TEXT=%s: %s", hook->resource.role,
	                     hook->event == BEFORE_START ? "about to start" : "stopped");
}

static void run(struct hook *hook, enum hook_event event)
{
	const struct task_options options = {
	    .resource = &hook->resource,
	    .what = hook_parts[event].what,
	    .event = hook_parts[event].what,
	    .command = hook_command(hook->options.context->config, hook->options.role),
	    .user = account_user(&hook->account),
	    .add_variables = add_variables,
	    .context = hook,
	};
	const struct task_events events = {.context = hook, .ended = on_ended, .gone = on_gone};
	struct error error = hook->account.error;
	hook->event = event;
	hook->is_over = hook->is_unbegun = false;
	hook->resource.epoch = hook->pending.epoch;
	hook->resource.reason = hook->reasons[event];
	log_write(hook->options.context->log, LEVEL_INFO, "%s: running hook %s",
	          hook->resource.role, options.event);
	if (error.code == CODE_OK && task_start(&hook->task, &options, &events, &error) == CODE_OK)
		timer_set(hook->limit, limit_of(hook));
	else
		on_ended(hook, error.text);
}

/* Returns true if it is too early to run the hook, and schedules `proceed` for the right time. */
static bool is_too_early(struct hook *hook)
{
	const struct instant now = platform_now();
	if (!instant_before(now, hook->not_before))
		return false;
	timer_set(hook->next, instant_since(hook->not_before, now));
	return true;
}

/* Runs `before-start` once the pending `after-stop` is on disk, so that a power cut does not lose
 * it. */
static void begin(struct hook *hook)
{
	if (hook->pending.epoch != hook->wanted) {
		set_pending(hook, (struct pending_hook){.epoch = hook->wanted});
		hook->is_unbegun = true;
		hook->not_before = instant_plus(platform_now(), DISK_LIMIT);
	}
	if (hook->is_unbegun &&
	    pending_hook_exists(hook->options.pending_hooks, hook->options.role)) {
		if (is_too_early(hook))
			return;
		log_write(hook->options.context->log, LEVEL_WARNING,
		          "%s: the disk is slow: starting the role before its pending after-stop "
		          "hook is saved, so a power cut may skip that hook",
		          hook->resource.role);
	}
	/* Write the hand-over record before the hook runs. After a crash, an older entry there
	 * would override the disk and cancel `after-stop`. */
	handover_flush(hook->options.context->handover);
	run(hook, BEFORE_START);
}

static void proceed(void *context)
{
	struct hook *hook = context;
	const struct runner_callbacks *daemon = hook->options.context->hooks;
	if (hook->task != NULL || (!hook->is_due && hook->wanted == 0))
		return;
	if (hook->is_due) {
		if (!has_failed(hook) || hook->wanted != 0 || !is_too_early(hook))
			run(hook, AFTER_STOP);
	} else if (daemon->may_act(daemon->context, hook->options.role)) {
		begin(hook);
	} else {
		timer_set(hook->next, REFUSED_DELAY);
	}
}

void hook_start(struct hook *hook, uint64_t epoch, struct resource_reason reason)
{
	hook->wanted = epoch;
	hook->reasons[BEFORE_START] = reason;
	hook->is_awaited = hook->is_forced = false;
	settle(hook);
}

bool hook_adopt(struct hook *hook, uint64_t epoch, bool has_begun)
{
	const bool is_same = hook->pending.epoch == epoch;
	if (has_begun || (is_same && hook->pending.is_prepared)) {
		set_pending(hook, (struct pending_hook){epoch, true});
		return true;
	}
	hook->is_due = hook->is_due && !is_same;
	return false;
}

void hook_release(struct hook *hook, struct resource_reason reason, bool forced)
{
	hook->wanted = 0;
	hook->is_forced = hook->is_forced || forced;
	/* an `after-stop` that is already due keeps the earlier release's reason */
	if (!hook->is_due)
		hook->reasons[AFTER_STOP] = reason;
	if (hook->is_unbegun)
		set_pending(hook, (struct pending_hook){0});
	if (hook->event == BEFORE_START)
		end_run(hook);
}

void hook_down(struct hook *hook)
{
	hook->is_due = hook->pending.epoch != 0;
	hook->is_awaited = true;
	settle(hook);
}

const char *hook_obstacle(const struct hook *hook)
{
	if (hook == NULL)
		return NULL;
	if (hook->account.error.code != CODE_OK)
		return hook->account.error.text;
	return has_failed(hook) ? hook->failure : NULL;
}

static void make_resource(struct hook *hook)
{
	const struct resource_context *context = hook->options.context;
	const struct setup_role *role = &context->config->setup.roles[hook->options.role];
	char *name = hook->config.name;
	if (snprintf(name, NAME_BYTES, "%s@hook", role->name) >= NAME_BYTES)
		(void)snprintf(name, NAME_BYTES, "%" PRIx64 "@hook", role->id);
	hook->config.secret_files =
	    role->retired ? context->config->retired_secret_files : context->config->secret_files;
	hook->resource = (struct resource){.config = &hook->config,
	                                   .context = context,
	                                   .ops = &ops,
	                                   .role = role->name,
	                                   .role_id = role->id};
	account_choose(&hook->account,
	               account_of_commands(context->config, hook->options.role).text,
	               context->self);
}

enum code hook_open(struct hook **hook, const struct hook_options *options, struct error *error)
{
	const struct resource_context *context = options->context;
	if (hook_limit(context->config, options->role).ns == 0)
		return CODE_OK;
	struct hook *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->options = *options;
	made->next = timer_open(context->loop, proceed, made);
	made->limit = timer_open(context->loop, on_limit, made);
	if (made->next == NULL || made->limit == NULL) {
		hook_close(made);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	make_resource(made);
	made->pending = pending_hook_find(options->pending_hooks, options->role);
	pending_hook_watch(options->pending_hooks, options->role, made->next);
	made->is_due = made->pending.epoch != 0;
	made->reasons[AFTER_STOP] = (struct resource_reason){"cleanup", ""};
	settle(made);
	*hook = made;
	return CODE_OK;
}

void hook_close(struct hook *hook)
{
	if (hook == NULL)
		return;
	end_run(hook);
	task_close(hook->task);
	pending_hook_watch(hook->options.pending_hooks, hook->options.role, NULL);
	timer_close(hook->next);
	timer_close(hook->limit);
	free(hook);
}
