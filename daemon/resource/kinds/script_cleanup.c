/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Stops scripts that an earlier worker started, using the commands in their run records. Results
 * are interpreted in the recorded dialect, whatever the configuration says now.
 */
#include "daemon/resource/kinds/script.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/digest.h"
#include "config/print.h"
#include "config/replicated.h"
#include "config/resource_type.h"
#include "daemon/base/timer.h"
#include "daemon/enforce/validate.h"
#include "daemon/replica/driver.h"
#include "daemon/resource/leftover.h"
#include "daemon/resource/task.h"

enum { LINE_BYTES = 256 };

/* Between a stop that failed and the next attempt. */
static const struct span STOP_AGAIN = {200 * 1000000LL};

enum stage { STAGE_DUE, STAGE_RUNNING, STAGE_ENDED };

/* One resource: its stop, and then its status if the stop is no proof. */
struct stopping {
	struct resource_site site;
	struct user self;
	struct config_resource config;
	struct resource resource;
	struct user user; /* whose rights the commands have */
	bool has_user;    /* false: those of this process */
	struct script_task command;
	struct command instead; /* of `stop`; no words: none */
	struct span limit;      /* of the command under way */
	struct timer *timer;
	enum stage stage;
	struct instant due;          /* of that command */
	struct instant give_up_at;   /* no attempt begins later */
	struct error error;          /* a command could not be run; CODE_OK: no */
	enum script_verdict verdict; /* of the command that ended last, if it was `status` */
	char problem[LINE_BYTES];    /* with the command that ended last, "" for none */
};

static void on_ended(void *context, enum script_action which, const char *problem)
{
	struct stopping *stopping = context;
	const struct task_end end = task_end(stopping->command.task);
	(void)which;
	stopping->verdict =
	    stopping->resource.ops->dialect->verdict(end.exited, end.number, end.last_line);
	if (stopping->problem[0] == '\0' && problem != NULL)
		snprintf(stopping->problem, sizeof stopping->problem, "%s", problem);
	script_task_kill(&stopping->command); /* and what it left */
}

static void on_gone(void *context)
{
	struct stopping *stopping = context;
	stopping->stage = STAGE_ENDED;
	timer_set(stopping->timer, (struct span){0});
}

/* Another node may have started it: the processes of a service are killed as soon as its manager
 * knows that it is to stop. */
static void watch_limit(struct stopping *stopping)
{
	char limit[SPAN_TEXT_BYTES];
	const struct instant now = platform_now();
	const bool is_struck = script_kill_unit(&stopping->resource);
	if (instant_before(now, stopping->due)) {
		timer_set(stopping->timer,
		          is_struck ? STRIKE_AGAIN : instant_since(stopping->due, now));
		return;
	}
	span_text(stopping->limit, limit);
	snprintf(stopping->problem, sizeof stopping->problem, "took longer than %s", limit);
	script_task_kill(&stopping->command);
}

static void fill_stopping(struct stopping *stopping, const struct cleaning *cleaning,
                          const struct leftover *leftover, uv_loop_t *loop)
{
	memset(stopping, 0, sizeof *stopping);
	stopping->site = cleaning->site;
	stopping->site.loop = loop;
	if (stopping->site.node[0] == '\0')
		stopping->site.node = leftover->node;
	/* Its lease is over, but the guard must not kill a stop command. */
	stopping->site.memory = NULL;
	if (platform_self(&stopping->self, NULL) == CODE_OK)
		stopping->site.self = &stopping->self;
	memcpy(stopping->config.name, leftover->resource, sizeof stopping->config.name);
	stopping->config.stop_timeout = leftover->stop_timeout;
	stopping->resource.config = &stopping->config;
	stopping->resource.site = &stopping->site;
	stopping->resource.role = leftover->role;
	stopping->resource.epoch = leftover->epoch;
	stopping->resource.mark = service_mark_of(&leftover->child);
	stopping->resource.occasion = (struct occasion){"cleanup", ""};
}

/* Whether the configuration has these very commands. Its nodes then replace the recorded ones. */
static bool is_configured(const struct config *config, struct config_resource *recorded)
{
	for (uint8_t i = 0; i < config->resource_count; i++) {
		const struct config_resource *resource = &config->resources[i];
		if (strcmp(resource->name, recorded->name) == 0 &&
		    resource->type == recorded->type &&
		    digest_stop(resource) == digest_stop(recorded) &&
		    (recorded->status.word_count == 0 ||
		     digest_status(resource) == digest_status(recorded))) {
			recorded->peers = resource->peers;
			return true;
		}
	}
	return false;
}

/* The daemon's user writes the records, and must not be able to run commands as root when root
 * cleans up. Commands that the configuration does not confirm run as the user who could write the
 * record, and get no secrets, as it could name any file. CODE_NOT_FOUND: run as the recorded
 * user. */
static enum code find_writer(const struct resource_site *site, struct config_resource *recorded,
                             struct user *user, struct error *error)
{
	const enum code code = is_configured(site->config, recorded)
	                           ? CODE_NOT_FOUND
	                           : platform_lesser_writer(site->run_dir, user, error);
	if (code != CODE_NOT_FOUND)
		recorded->secret_files = (struct command){0};
	return code;
}

/* Without its unit, only the stop command ends a service. Fails if the unit is left out. */
static enum code read_record(const struct resource_site *site, const struct leftover *leftover,
                             struct config_resource *config, struct error *error)
{
	const struct validation validation = {site->run_dir, site->config};
	memcpy(config->directory, leftover->directory, sizeof config->directory);
	memcpy(config->user, leftover->user, sizeof config->user);
	config->stop = leftover->stop;
	config->environment = leftover->environment;
	config->secret_files = leftover->secret_files;
	config->status = leftover->status;
	config->status_timeout = leftover->status_timeout;
	config->parameters = leftover->parameters;
	config->peers = leftover->peers;
	config->type = RESOURCE_SCRIPT;
	(void)type_find(leftover->type, &config->type);
	const enum code code = validate_target(&validation, LEDGER_SCRIPT, leftover->resource,
	                                       &leftover->child, error);
	if (code == CODE_OK)
		memcpy(config->unit, leftover->child.group, sizeof config->unit);
	return code;
}

enum code script_define(const struct resource_site *site, const struct leftover *leftover,
                        struct config_resource *config, struct error *error)
{
	struct user writer;
	struct error why;
	if (read_record(site, leftover, config, &why) != CODE_OK)
		log_write(site->log, LEVEL_WARNING, "%s", why.text);
	/* A unit reports its own time-out while it stops, and may extend it. */
	if (leftover->is_timeout_advised && site->kind_of(config->type)->basis == BASIS_UNIT)
		config->stop_timeout = (struct span){0};
	const enum code code = find_writer(site, config, &writer, error);
	if (code != CODE_OK)
		return code == CODE_NOT_FOUND ? CODE_OK : code;
	/* An empty name would mean this process's user. */
	if (writer.name[0] == '\0' || strlen(writer.name) >= sizeof config->user)
		return error_set(error, CODE_DENIED, "the owner of %s has no usable name",
		                 site->run_dir);
	memcpy(config->user, writer.name, strlen(writer.name) + 1);
	return CODE_OK;
}

/* As whom its commands run. CODE_NOT_FOUND: as this process. */
static enum code find_user(struct stopping *stopping, struct user *user, struct error *error)
{
	struct config_resource *recorded = &stopping->config;
	const enum code code = find_writer(&stopping->site, recorded, user, error);
	if (code != CODE_NOT_FOUND || recorded->user[0] == '\0')
		return code;
	return platform_user(recorded->user, user, error);
}

static void finish(struct stopping *stopping)
{
	timer_close(stopping->timer);
	stopping->timer = NULL;
}

static void run(struct stopping *stopping, enum script_action which, struct span limit)
{
	stopping->problem[0] = '\0';
	stopping->limit = limit;
	stopping->command = (struct script_task){
	    .resource = &stopping->resource,
	    .which = which,
	    .is_probe = which == COMMAND_STATUS,
	    .user = stopping->has_user ? &stopping->user : NULL,
	    .instead = which == COMMAND_STOP && stopping->instead.word_count > 0
	                   ? &stopping->instead
	                   : NULL,
	    .ended = on_ended,
	    .gone = on_gone,
	    .context = stopping,
	};
	stopping->stage = STAGE_RUNNING;
	stopping->due = instant_plus(platform_now(), limit);
	if (script_task_run(&stopping->command, &stopping->error) == CODE_OK)
		timer_set(stopping->timer, stopping->config.unit[0] != '\0' ? STRIKE_AGAIN : limit);
	else
		finish(stopping);
}

static const char *problem_of(enum script_verdict verdict)
{
	if (verdict == STATUS_NOT_RUNNING)
		return "";
	return verdict == STATUS_RUNNING ? "succeeded, but it still runs"
	                                 : "succeeded, but its status is unknown";
}

static void judge(struct stopping *stopping)
{
	const struct dialect *dialect = stopping->resource.ops->dialect;
	if (stopping->command.which == COMMAND_STATUS) {
		snprintf(stopping->problem, sizeof stopping->problem, "%s",
		         problem_of(stopping->verdict));
	} else if (dialect->is_driver ||
	           (stopping->problem[0] == '\0' && dialect->is_stop_confirmed)) {
		run(stopping, COMMAND_STATUS, stopping->config.status_timeout);
		return;
	}
	if (stopping->problem[0] == '\0' || instant_reached(platform_now(), stopping->give_up_at)) {
		finish(stopping);
		return;
	}
	stopping->stage = STAGE_DUE;
	timer_set(stopping->timer, STOP_AGAIN);
}

static void on_timer(void *context)
{
	struct stopping *stopping = context;
	if (stopping->stage == STAGE_DUE)
		run(stopping, COMMAND_STOP, stopping->config.stop_timeout);
	else if (stopping->stage == STAGE_RUNNING)
		watch_limit(stopping);
	else
		judge(stopping);
}

static void begin(struct stopping *stopping, const struct cleaning *cleaning,
                  const struct leftover *leftover, const char *verb, uv_loop_t *loop)
{
	struct error why;
	fill_stopping(stopping, cleaning, leftover, loop);
	if (read_record(&stopping->site, leftover, &stopping->config, &why) != CODE_OK)
		cleaning->asked->report(cleaning->asked->context, why.text);
	stopping->resource.ops = cleaning->site.kind_of(stopping->config.type);
	if (stopping->resource.ops->dialect->is_driver)
		stopping->resource.occasion.reason = "lease-over";
	if (verb != NULL)
		replicated_command(&stopping->config, verb, &stopping->instead);
	stopping->give_up_at = instant_plus(platform_now(), cleaning->asked->force_for);
	const enum code code = find_user(stopping, &stopping->user, &why);
	stopping->has_user = code == CODE_OK;
	if (code != CODE_OK && (code != CODE_NOT_FOUND || stopping->config.user[0] != '\0'))
		error_set(&stopping->error, code, "%s", why.text);
	else if ((stopping->timer = timer_open(loop, on_timer, stopping)) == NULL)
		error_set(&stopping->error, CODE_SYSTEM, "out of memory");
	else
		timer_set(stopping->timer, (struct span){0});
}

static enum code conclude(const struct stopping *stopping, const struct cleaning *cleaning,
                          struct error *error)
{
	const char *name = stopping->config.name;
	const bool is_copy = stopping->instead.word_count > 0;
	if (stopping->error.code != CODE_OK)
		return error_set(error, stopping->error.code, "resource %s: %s", name,
		                 stopping->error.text);
	if (stopping->problem[0] != '\0')
		return error_set(error, CODE_SYSTEM,
		                 "resource %s: its stop command %s; stop it by hand, then delete "
		                 "%s/left.%s.%s",
		                 name, stopping->problem, cleaning->site.run_dir,
		                 is_copy ? DRIVER_RECORD : "script", name);
	clean_report(cleaning, name, is_copy ? "its copy running: stopped" : "it running: stopped");
	return CODE_OK;
}

static enum code stop_all(const struct cleaning *cleaning, const struct leftover *leftovers,
                          size_t count, const char *verb, bool *are_down, struct error *error)
{
	struct stopping *all = calloc(count, sizeof *all);
	uv_loop_t loop;
	const int failed = all == NULL ? UV_ENOMEM : uv_loop_init(&loop);
	if (failed != 0) {
		free(all);
		return error_set(error, CODE_SYSTEM, "cannot create an event loop: %s",
		                 uv_strerror(failed));
	}
	for (size_t i = 0; i < count; i++)
		begin(&all[i], cleaning, &leftovers[i], verb, &loop);
	uv_run(&loop, UV_RUN_DEFAULT);
	uv_loop_close(&loop);
	enum code code = CODE_OK;
	for (size_t i = 0; i < count; i++) {
		struct error why;
		const enum code one = conclude(&all[i], cleaning, &why);
		are_down[i] = one == CODE_OK;
		if (one != CODE_OK && code != CODE_OK)
			cleaning->asked->report(cleaning->asked->context, why.text);
		else if (one != CODE_OK)
			code = error_set(error, one, "%s", why.text);
	}
	free(all);
	return code;
}

enum code script_clean_all(const struct cleaning *cleaning, const struct leftover *leftovers,
                           size_t count, bool *are_down, struct error *error)
{
	return stop_all(cleaning, leftovers, count, NULL, are_down, error);
}

enum code script_clean(const struct cleaning *cleaning, const struct leftover *leftover,
                       struct error *error)
{
	return stop_all(cleaning, leftover, 1, NULL, &(bool){false}, error);
}

enum code script_clean_copy(const struct cleaning *cleaning, const struct leftover *leftover,
                            struct error *error)
{
	return stop_all(cleaning, leftover, 1, "stop", &(bool){false}, error);
}
