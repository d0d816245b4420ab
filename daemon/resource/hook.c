/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The role says what it wants, and `proceed` runs what is due whenever nothing runs. The command is
 * a task of a resource that exists only here, and so is recorded, logged and killed like any other.
 */
#include "daemon/resource/hook.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "config/hook.h"
#include "config/print.h"
#include "daemon/resource/account.h"
#include "daemon/resource/hook_debt.h"
#include "daemon/resource/runner_hooks.h"
#include "daemon/resource/task.h"
#include "daemon/resource/timers.h"

/* Without the right to act: it comes back within a round trip, or a release comes instead. */
static const struct span REFUSED_DELAY = {20 * 1000000LL};

enum hook_event { BEFORE_START, AFTER_STOP }; /* index of hook_parts */

struct hook {
	struct hook_options options;
	struct config_resource config; /* has only a name */
	struct resource resource;
	struct user user;
	bool has_user;        /* false: as the daemon */
	struct error no_user; /* CODE_OK, or why no run is possible */

	struct hook_debt debt;
	bool is_due;     /* the role is down since that start */
	uint64_t wanted; /* the epoch of a start that waits for its answer; 0: none */
	bool is_awaited; /* a release waits for its answer */
	bool is_forced;
	struct occasion occasions[AFTER_STOP + 1];

	struct task *task;          /* owned; NULL: nothing is left of the last run */
	enum hook_event event;      /* of that run */
	bool is_over;               /* what is left of it is being killed */
	struct timer *next, *limit; /* owned */
};

static const struct resource_ops ops = {.parts = hook_parts};

static struct span limit_of(const struct hook *hook)
{
	return hook_limit(hook->options.site->config, hook->options.role);
}

static void set_debt(struct hook *hook, struct hook_debt debt)
{
	const struct resource_site *site = hook->options.site;
	struct error error;
	hook->debt = debt;
	hook->is_due = false;
	if (hook_debt_record(debt, site->run_dir, hook->resource.role, &error) != CODE_OK)
		log_write(site->log, LEVEL_WARNING, "%s", error.text);
}

static void answer_start(struct hook *hook, const char *problem)
{
	hook->wanted = 0;
	hook->options.prepared(hook->options.context, problem);
}

/* After each change: answers a release that need not wait any longer, and has `proceed` called. */
static void settle(struct hook *hook)
{
	const bool acts_as_owner = hook->task != NULL && hook->event == BEFORE_START;
	timer_set(hook->next, (struct span){0});
	if (!hook->is_awaited || acts_as_owner || (hook->is_due && !hook->is_forced))
		return;
	hook->is_awaited = false;
	hook->options.released(hook->options.context);
}

/* With all that it has left. */
static void end_run(struct hook *hook)
{
	hook->is_over = true;
	if (hook->task != NULL)
		task_kill(hook->task);
}

static void on_ended(void *context, const char *problem)
{
	struct hook *hook = context;
	if (hook->is_over)
		return;
	end_run(hook);
	if (hook->event == BEFORE_START) {
		set_debt(hook, (struct hook_debt){hook->wanted, problem == NULL});
		answer_start(hook, problem);
		return;
	}
	if (problem != NULL)
		log_write(hook->options.site->log, LEVEL_ERROR, "%s: hook after-stop: %s",
		          hook->resource.role, problem);
	set_debt(hook, (struct hook_debt){0});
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
	char limit[SPAN_TEXT_BYTES], problem[DETAIL_BYTES];
	span_text(limit_of(hook), limit);
	(void)snprintf(problem, sizeof problem, "took longer than %s (notify_wait)", limit);
	timer_set(hook->limit, limit_of(hook));
	if (!hook->is_over)
		on_ended(hook, problem);
	else if (hook->wanted != 0 && !task_is_gone(hook->task))
		answer_start(hook, "the previous run was killed and is still there");
	else if (hook->is_awaited && !task_is_gone(hook->task))
		log_write(hook->options.site->log, LEVEL_ERROR,
		          "%s: hook %s was killed and is still there: the release waits for it; "
		          "does a disk hang?",
		          hook->resource.role, hook_parts[hook->event].what);
}

/* Those that the command gets for all other events. */
static void add_variables(void *context, struct task_environment *environment)
{
	const struct hook *hook = context;
	task_environment_add(environment, "FAILOVERD_CLUSTER=%s",
	                     hook->options.site->config->cluster);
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
	    .command = hook_command(hook->options.site->config, hook->options.role),
	    .user = hook->has_user ? &hook->user : NULL,
	    .add_variables = add_variables,
	    .context = hook,
	};
	const struct task_events events = {.context = hook, .ended = on_ended, .gone = on_gone};
	struct error error = hook->no_user;
	hook->event = event;
	hook->is_over = false;
	hook->resource.epoch = hook->debt.epoch;
	hook->resource.occasion = hook->occasions[event];
	log_write(hook->options.site->log, LEVEL_INFO, "%s: running hook %s", hook->resource.role,
	          options.event);
	if (error.code == CODE_OK && task_start(&hook->task, &options, &events, &error) == CODE_OK)
		timer_set(hook->limit, limit_of(hook));
	else
		on_ended(hook, error.text);
}

static void proceed(void *context)
{
	struct hook *hook = context;
	const struct runner_hooks *daemon = hook->options.site->hooks;
	if (hook->task != NULL || (!hook->is_due && hook->wanted == 0))
		return;
	if (hook->is_due) {
		run(hook, AFTER_STOP);
	} else if (daemon->may_act(daemon->context, hook->options.role)) {
		set_debt(hook, (struct hook_debt){.epoch = hook->wanted});
		run(hook, BEFORE_START);
	} else {
		timer_set(hook->next, REFUSED_DELAY);
	}
}

void hook_start(struct hook *hook, uint64_t epoch, struct occasion occasion)
{
	hook->wanted = epoch;
	hook->occasions[BEFORE_START] = occasion;
	hook->is_awaited = hook->is_forced = false;
	settle(hook);
}

bool hook_adopt(struct hook *hook, uint64_t epoch, struct occasion occasion, bool has_begun)
{
	const bool is_same = hook->debt.epoch == epoch;
	if (has_begun || (is_same && hook->debt.is_prepared)) {
		set_debt(hook, (struct hook_debt){epoch, true});
		return false;
	}
	hook->is_due = hook->is_due && !is_same;
	hook_start(hook, epoch, occasion);
	return true;
}

void hook_release(struct hook *hook, struct occasion occasion, bool forced)
{
	hook->wanted = 0;
	hook->is_forced = hook->is_forced || forced;
	hook->occasions[AFTER_STOP] = occasion;
	if (hook->event == BEFORE_START)
		end_run(hook);
}

void hook_down(struct hook *hook)
{
	hook->is_due = hook->debt.epoch != 0;
	hook->is_awaited = true;
	settle(hook);
}

const char *hook_obstacle(const struct hook *hook)
{
	return hook != NULL && hook->no_user.code != CODE_OK ? hook->no_user.text : NULL;
}

static void make_resource(struct hook *hook)
{
	const struct resource_site *site = hook->options.site;
	const struct setup_role *role = &site->config->setup.roles[hook->options.role];
	char *name = hook->config.name;
	if (snprintf(name, NAME_BYTES, "%s@hook", role->name) >= NAME_BYTES)
		(void)snprintf(name, NAME_BYTES, "%" PRIx64 "@hook", role->id);
	hook->resource = (struct resource){.config = &hook->config,
	                                   .site = site,
	                                   .ops = &ops,
	                                   .role = role->name,
	                                   .role_id = role->id};
	hook->no_user.code = account_become(site->config->notify_user, site->self, &hook->user,
	                                    &hook->has_user, &hook->no_user);
}

enum code hook_open(struct hook **hook, const struct hook_options *options, struct error *error)
{
	const struct resource_site *site = options->site;
	if (hook_limit(site->config, options->role).ns == 0)
		return CODE_OK;
	struct hook *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->options = *options;
	made->next = timer_open(site->loop, proceed, made);
	made->limit = timer_open(site->loop, on_limit, made);
	if (made->next == NULL || made->limit == NULL) {
		hook_close(made);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	make_resource(made);
	made->debt = hook_debt_find(site->run_dir, made->resource.role);
	made->is_due = made->debt.epoch != 0;
	made->occasions[AFTER_STOP] = (struct occasion){"cleanup", ""};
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
	timer_close(hook->next);
	timer_close(hook->limit);
	free(hook);
}
