/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A verb runs in a slot, and waits until nothing is left there of the one before. So processes that
 * hang in a dead disk do not pile up, and keep neither `demote` nor `status` from running.
 */
#include "daemon/replica/driver.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/redact.h"
#include "config/replicated.h"
#include "config/text.h"
#include "config/value.h"
#include "daemon/base/timer.h"
#include "daemon/replica/environment.h"
#include "daemon/replica/status.h"
#include "daemon/resource/leftover.h"
#include "daemon/resource/tracking.h"
#include "daemon/run/output_lines.h"
#include "proto/member.h"

/* What is still there so long after it was killed hangs in the kernel. */
static const struct span KILL_LIMIT = {1000000000LL};

enum slot_name { FOR_SERVER, FOR_STATUS, FOR_DEMOTE, FOR_THE_REST, SLOTS };

enum stage { STAGE_IDLE, STAGE_WAITING, STAGE_RUNNING, STAGE_ENDING };

struct slot {
	struct driver *driver;
	struct task *task; /* owned; NULL: nothing is left there */
};

struct driver {
	struct driver_options options;
	struct config_resource config;
	char role[NAME_BYTES];
	struct resource resource; /* for its tasks */
	struct account account;
	struct slot slots[SLOTS];
	struct timer *timer; /* owned */
	bool is_adopting;    /* the `start` of an earlier worker may still run */

	enum stage stage;
	enum copy_verb verb;
	struct copy_order order;
	struct slot *slot;
	struct status_reader reader;
	char kept[OUTPUT_LINE_BYTES]; /* as in the result, but not redacted */
	struct driver_result result;
};

static enum code clean_copy(const struct cleaning *cleaning, const struct leftover *leftover,
                            struct error *error)
{
	return cleaning->site.kind_of(RESOURCE_REPLICATED)->end_copy(cleaning, leftover, error);
}

/* After the first, in the order of the slots. */
const struct resource_part driver_parts[] = {
    {DRIVER_RECORD, .needs_no_lease = true, .end = clean_copy},
    {DRIVER_SERVER, .needs_no_lease = true, .has_output = true, .end = clean_child},
    {"query", .has_output = true, .end = clean_quietly},
    {"demote", .has_output = true, .end = clean_quietly},
    {"verb", .has_output = true, .end = clean_quietly},
    {.what = NULL},
};

static const struct resource_ops driver_ops = {.parts = driver_parts};

static const char *name_of(const struct slot *slot)
{
	return driver_parts[1 + (slot - slot->driver->slots)].what;
}

static struct span limit_of(const struct driver *driver)
{
	const struct action_times times = times_of(&driver->config, NULL);
	if (driver->verb == VERB_STATUS || driver->verb == VERB_WAIT_FOR)
		return times.status;
	return driver->verb == VERB_STOP || driver->verb == VERB_DEMOTE ? times.stop : times.start;
}

static void publish(const struct driver *driver, const char *line, char text[DETAIL_BYTES])
{
	char copy[OUTPUT_LINE_BYTES];
	(void)snprintf(copy, sizeof copy, "%s", line);
	redact_output(&(struct given){.resource = &driver->config}, copy);
	(void)snprintf(text, DETAIL_BYTES, "%.*s", DETAIL_BYTES - 1, copy);
	plain_make(text); /* it may end within a character */
}

/* --- the course of a verb */

static bool is_clean(const struct driver *driver)
{
	const bool keeps_server = driver->verb == VERB_START && driver->stage == STAGE_ENDING &&
	                          driver->slot->task != NULL && task_has_ended(driver->slot->task);
	return keeps_server ||
	       (driver->slot->task == NULL &&
	        (driver->verb != VERB_STOP || driver->slots[FOR_SERVER].task == NULL));
}

static void finish(struct driver *driver)
{
	struct driver_result result = driver->result;
	publish(driver, driver->kept, result.kept);
	driver->kept[0] = '\0';
	timer_stop(driver->timer);
	driver->stage = STAGE_IDLE;
	driver->options.ended(driver->options.context, &result);
}

static void kill_slot(struct slot *slot)
{
	if (slot->task != NULL)
		task_kill(slot->task);
}

static void clean_up(struct driver *driver)
{
	driver->stage = STAGE_ENDING;
	kill_slot(driver->slot);
	if (driver->verb == VERB_STOP) {
		kill_slot(&driver->slots[FOR_SERVER]);
		driver->result.has_status = false;
	}
	timer_set(driver->timer, is_clean(driver) ? (struct span){0} : KILL_LIMIT);
}

static void fail(struct driver *driver, const char *reason)
{
	driver->result.has_failed = true;
	(void)snprintf(driver->result.reason, DETAIL_BYTES, "%.*s", DETAIL_BYTES - 1, reason);
	plain_make(driver->result.reason);
	clean_up(driver);
}

static void take_result(struct driver *driver, const char *problem)
{
	struct driver_result *result = &driver->result;
	const struct task_end end = task_end(driver->slot->task);
	const struct instant asked_at = result->status.asked_at;
	struct error error;
	const enum code code = status_reader_end(&driver->reader, &error);
	result->has_failed = problem != NULL;
	result->has_status = end.exited && code == CODE_OK;
	result->status = driver->reader.status;
	result->status.asked_at = asked_at;
	result->is_unready = driver->reader.is_unready;
	publish(driver, driver->reader.detail, result->detail);
	if (end.exited)
		publish(driver, end.last_line, result->reason);
	if (driver->verb == VERB_STATUS && end.exited && code != CODE_OK &&
	    (code == CODE_INVALID || problem == NULL))
		problem = error.text;
	else if (result->reason[0] != '\0' || problem == NULL)
		return;
	/* With secret_files, what the driver has printed is not quoted. */
	const bool is_hidden = end.exited && end.last_line[0] != '\0' && result->reason[0] == '\0';
	result->reason[0] = '\0';
	text_append(result->reason, DETAIL_BYTES, "%s%s", problem,
	            is_hidden ? "; see the log there" : "");
	plain_make(result->reason);
}

static void proceed(struct driver *driver);

static bool is_running(const struct slot *slot)
{
	return slot->driver->stage == STAGE_RUNNING && slot->driver->slot == slot;
}

static void on_ended(void *context, const char *problem)
{
	struct slot *slot = context;
	struct driver *driver = slot->driver;
	if (is_running(slot)) {
		take_result(driver, problem);
		if (driver->verb == VERB_START)
			finish(driver);
		else
			clean_up(driver);
	} else if (driver->is_adopting && slot == &driver->slots[FOR_SERVER]) {
		driver->is_adopting = false;
		proceed(driver);
	}
}

static void on_gone(void *context)
{
	struct slot *slot = context;
	task_close(slot->task);
	slot->task = NULL;
	proceed(slot->driver);
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct slot *slot = context;
	struct driver *driver = slot->driver;
	if (!is_running(slot))
		return;
	status_reader_feed(&driver->reader, bytes, length);
	if (driver->verb == VERB_REBUILD)
		timer_set(driver->timer, limit_of(driver));
}

/* A line with the secret is dropped, even if it was cut off there. */
static bool on_line(void *context, const char *line)
{
	const struct slot *slot = context;
	struct driver *driver = slot->driver;
	char secret[8 + 1];
	(void)snprintf(secret, sizeof secret, "%.8s", driver->config.peers.secret);
	if (secret[0] != '\0' && strstr(line, secret) != NULL)
		return true;
	if (status_has_line(line))
		return is_running(slot) || slot != &driver->slots[FOR_SERVER];
	if (is_running(slot) && driver->verb != VERB_STATUS && strstr(line, " is kept ") != NULL)
		(void)snprintf(driver->kept, sizeof driver->kept, "%s", line);
	return false;
}

static struct task_events events_of(struct slot *slot)
{
	return (struct task_events){.context = slot,
	                            .ended = on_ended,
	                            .gone = on_gone,
	                            .output = on_output,
	                            .take = on_line};
}

static void add_variables(void *context, struct task_environment *environment)
{
	const struct driver *driver = context;
	driver_add_variables(environment, &driver->config, &driver->options.site->config->setup,
	                     &driver->order);
}

/* The driver keeps a copy, so that a verb's output is redacted with the secret that it got. */
static void read_secret(struct driver *driver)
{
	memcpy(driver->config.peers.secret, driver->options.secret, DRIVER_SECRET_BYTES);
}

static void begin(struct driver *driver)
{
	const struct task_events events = events_of(driver->slot);
	struct error error = driver->account.error;
	struct command command;
	const struct task_options options = {.resource = &driver->resource,
	                                     .what = name_of(driver->slot),
	                                     .event = verb_word(driver->verb),
	                                     .command = &command,
	                                     .user = account_user(&driver->account),
	                                     .add_variables = add_variables,
	                                     .context = driver,
	                                     .is_quiet = driver->verb == VERB_STATUS};
	read_secret(driver);
	replicated_command(&driver->config, options.event, &command);
	status_reader_begin(&driver->reader, &driver->options.site->config->setup);
	driver->result.status.asked_at = platform_now();
	driver->stage = STAGE_RUNNING;
	if (error.code != CODE_OK ||
	    task_start(&driver->slot->task, &options, &events, &error) != CODE_OK)
		fail(driver, error.text);
}

static void proceed(struct driver *driver)
{
	if (driver->stage == STAGE_ENDING && is_clean(driver))
		finish(driver);
	else if (driver->stage != STAGE_WAITING || driver->is_adopting)
		return;
	else if (driver->slot->task == NULL)
		begin(driver);
	else
		task_kill(driver->slot->task);
}

static void on_timer(void *context)
{
	struct driver *driver = context;
	char limit[SPAN_TEXT_BYTES], reason[DETAIL_BYTES];
	if (driver->stage == STAGE_ENDING) {
		finish(driver);
		return;
	}
	span_text(limit_of(driver), limit);
	(void)snprintf(reason, sizeof reason, "%s %s",
	               driver->stage == STAGE_WAITING ? "waited for an earlier run to die for"
	               : driver->verb == VERB_REBUILD ? "printed nothing for"
	                                              : "took longer than",
	               limit);
	driver->is_adopting = false;
	fail(driver, reason);
}

void driver_run(struct driver *driver, enum copy_verb verb, const struct copy_order *order,
                struct occasion occasion)
{
	assert(driver->stage == STAGE_IDLE);
	driver->stage = STAGE_WAITING;
	driver->verb = verb;
	driver->order = *order;
	driver->slot = &driver->slots[verb == VERB_START    ? FOR_SERVER
	                              : verb == VERB_STATUS ? FOR_STATUS
	                              : verb == VERB_DEMOTE ? FOR_DEMOTE
	                                                    : FOR_THE_REST];
	driver->result = (struct driver_result){.status.asked_at = platform_now()};
	driver->resource.epoch = order->epoch;
	driver->resource.occasion = occasion;
	timer_set(driver->timer, limit_of(driver));
	proceed(driver);
}

bool driver_cancel(struct driver *driver)
{
	if (driver->verb != VERB_STATUS) {
		if (driver->stage != STAGE_ENDING)
			fail(driver, "was cancelled");
		return false;
	}
	kill_slot(driver->slot);
	timer_stop(driver->timer);
	driver->stage = STAGE_IDLE;
	return true;
}

bool driver_kill_server(struct driver *driver)
{
	struct slot *slot = &driver->slots[FOR_SERVER];
	const bool runs = slot->task != NULL && !task_is_gone(slot->task);
	kill_slot(slot);
	return runs;
}

void driver_progress(const struct driver *driver, char text[DETAIL_BYTES])
{
	publish(driver,
	        driver->stage == STAGE_RUNNING ? task_end(driver->slot->task).last_line : "", text);
}

/* --- records */

void driver_record(const struct driver *driver)
{
	struct leftover record;
	struct error error;
	tracking_init_record(&driver->resource, LEFTOVER_SCRIPT, &record);
	tracking_add_commands(&driver->resource, &record);
	if (tracking_add(&driver->resource, DRIVER_RECORD, &record, &error) != CODE_OK)
		log_write(driver->options.site->log, LEVEL_WARNING, "%s", error.text);
}

void driver_forget(const struct driver *driver)
{
	tracking_remove(&driver->resource, DRIVER_RECORD);
}

enum code driver_adopt(struct driver *driver, struct error *error)
{
	const struct resource_site *site = driver->options.site;
	struct slot *slot = &driver->slots[FOR_SERVER];
	const struct task_options options = {.resource = &driver->resource, .what = name_of(slot)};
	const struct task_events events = events_of(slot);
	struct leftover record;
	enum code code =
	    run_record_find(site->run_dir, options.what, driver->config.name, &record, error);
	if (code != CODE_OK)
		return code == CODE_NOT_FOUND ? CODE_OK : code;
	code = task_adopt(&slot->task, &options, &record, &events, error);
	driver->is_adopting = code == CODE_OK;
	if (code == CODE_OK)
		(void)task_kill_foreground(slot->task);
	return code;
}

struct driver *driver_open(const struct driver_options *options)
{
	struct driver *driver = calloc(1, sizeof *driver);
	if (driver == NULL)
		return NULL;
	driver->options = *options;
	driver->config = *options->config;
	read_secret(driver);
	(void)snprintf(driver->role, sizeof driver->role, "%s", options->role);
	driver->resource = (struct resource){.config = &driver->config,
	                                     .site = options->site,
	                                     .ops = &driver_ops,
	                                     .role = driver->role};
	for (unsigned i = 0; i < SLOTS; i++)
		driver->slots[i].driver = driver;
	account_choose(&driver->account, driver->config.user, options->site->self);
	driver->timer = timer_open(options->site->loop, on_timer, driver);
	if (driver->timer != NULL)
		return driver;
	free(driver);
	return NULL;
}

/* A verb other than `start` is found by its record, should it outlast this. */
void driver_close(struct driver *driver)
{
	if (driver == NULL)
		return;
	for (unsigned i = 0; i < SLOTS; i++) {
		if (i != FOR_SERVER)
			kill_slot(&driver->slots[i]);
		task_close(driver->slots[i].task);
	}
	timer_close(driver->timer);
	free(driver);
}

const struct config_resource *driver_config(const struct driver *driver)
{
	return &driver->config;
}
