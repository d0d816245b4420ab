/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each driver verb runs in a slot, and waits until no process of the slot's previous verb is left.
 * So processes that hang on a dead disk do not pile up, and prevent neither `demote` nor `status`
 * from running. An idle resident driver runs the verbs that it can.
 */
#include "daemon/replica/driver.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/command.h"
#include "config/replicated.h"
#include "config/text.h"
#include "config/value.h"
#include "daemon/base/timer.h"
#include "daemon/child/output_lines.h"
#include "daemon/replica/environment.h"
#include "daemon/replica/resident.h"
#include "daemon/replica/status.h"
#include "daemon/resource/orphan.h"
#include "daemon/resource/tracking.h"
#include "proto/member.h"

/* A process that still exists this long after it was killed is stuck in the kernel. */
static const struct span KILL_LIMIT = {1000000000LL};

enum slot_name { FOR_SERVER, FOR_STATUS, FOR_DEMOTE, FOR_THE_REST, SLOTS };

enum stage {
	STAGE_IDLE,
	STAGE_WAITING,
	STAGE_RUNNING,
	STAGE_DELEGATED, /* the resident driver runs the verb */
	STAGE_ENDING,
};

struct slot {
	struct driver *driver;
	struct task *task; /* owned; NULL if no process is left in this slot */
};

struct driver {
	struct driver_options options;
	struct config_resource config;
	char role[NAME_BYTES];
	struct resource resource; /* the resource on whose behalf the driver's tasks run */
	struct account account;
	struct slot slots[SLOTS];
	struct resident *resident; /* owned */
	struct timer *timer;       /* owned */
	bool is_adopting;          /* the `start` of an earlier worker may still run */

	enum stage stage;
	enum copy_verb verb;
	struct copy_order order;
	struct slot *slot;
	struct status_reader reader;
	struct output_lines lines;    /* splits the resident driver's answer into lines */
	char kept[OUTPUT_LINE_BYTES]; /* the verb's last line about data set aside, not redacted */
	char progress[DETAIL_BYTES];  /* the value of the verb's last progress= line, redacted */
	struct driver_result result;
};

/* The run records of a driver: the copy itself, then one for each process slot, in the order of the
 * slots. */
const struct resource_part driver_parts[] = {
    {DRIVER_RECORD, .needs_no_lease = true},
    {DRIVER_SERVER, .needs_no_lease = true, .has_output = true, .end = clean_child},
    {"query", .has_output = true, .end = clean_quietly},
    {"demote", .has_output = true, .end = clean_quietly},
    {"verb", .has_output = true, .end = clean_quietly},
    {RESIDENT_RECORD, .has_output = true, .end = clean_quietly},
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
	if (driver->verb == VERB_STATUS || driver->verb == VERB_WAIT_FOR ||
	    driver->verb == VERB_RELOAD)
		return times.status;
	return driver->verb == VERB_STOP || driver->verb == VERB_DEMOTE ? times.stop : times.start;
}

static void publish(const struct driver *driver, const char *line, char text[DETAIL_BYTES])
{
	char copy[OUTPUT_LINE_BYTES];
	(void)snprintf(copy, sizeof copy, "%s", line);
	redact_output(&(struct given){.resource = &driver->config}, copy);
	(void)snprintf(text, DETAIL_BYTES, "%.*s", DETAIL_BYTES - 1, copy);
	plain_make(text); /* the truncated text may end within a UTF-8 character */
}

/* --- the course of a verb */

static bool starts_server(const struct driver *driver)
{
	return driver->slot == &driver->slots[FOR_SERVER];
}

static bool is_clean(const struct driver *driver)
{
	const bool keeps_server = starts_server(driver) && driver->stage == STAGE_ENDING &&
	                          driver->slot->task != NULL && task_has_ended(driver->slot->task);
	if (driver->verb == VERB_STOP && resident_state(driver->resident) != RESIDENT_ABSENT)
		return false;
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
	driver->options.ended(driver->options.owner, &result);
}

static void kill_slot(struct slot *slot)
{
	if (slot->task != NULL)
		task_kill(slot->task);
}

static void clean_up(struct driver *driver)
{
	if (driver->stage == STAGE_DELEGATED || driver->verb == VERB_STOP)
		resident_kill(driver->resident);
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

static void take_result(struct driver *driver, struct task_end end, const char *problem)
{
	struct driver_result *result = &driver->result;
	const struct instant asked_at = result->status.asked_at;
	struct error error;
	const enum code code = status_reader_end(&driver->reader, &error);
	(void)status_reader_limit(&driver->reader, replicated_node_count(&driver->config));
	result->has_failed = problem != NULL;
	result->has_status = end.exited && code == CODE_OK;
	result->status = driver->reader.status;
	result->status.asked_at = asked_at;
	result->process = (int64_t)driver->reader.process;
	result->disks = &driver->reader.disks;
	result->is_unready = driver->reader.is_unready;
	result->is_recovering = driver->reader.is_recovering;
	result->fails_to_archive = driver->reader.fails_to_archive;
	publish(driver, driver->reader.detail, result->detail);
	if (end.exited)
		publish(driver, end.last_line, result->reason);
	if (driver->verb == VERB_STATUS && end.exited && code != CODE_OK &&
	    (code == CODE_INVALID || problem == NULL))
		problem = error.text;
	else if (result->reason[0] != '\0' || problem == NULL)
		return;
	(void)snprintf(result->reason, DETAIL_BYTES, "%.*s", DETAIL_BYTES - 1, problem);
	plain_make(result->reason);
}

static void proceed(struct driver *driver);
static void start_resident(struct driver *driver);

static bool is_running(const struct slot *slot)
{
	return slot->driver->stage == STAGE_RUNNING && slot->driver->slot == slot;
}

static void on_ended(void *context, const char *problem)
{
	struct slot *slot = context;
	struct driver *driver = slot->driver;
	if (is_running(slot)) {
		take_result(driver, task_end(slot->task), problem);
		start_resident(driver);
		if (starts_server(driver))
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

/* Returns whether the line contains the replication secret. Only a prefix is compared, so that a
 * line that was cut off within the secret is dropped too. */
static bool has_secret(const struct driver *driver, const char *line)
{
	char secret[8 + 1];
	(void)snprintf(secret, sizeof secret, "%.8s", driver->config.peers.secret);
	return secret[0] != '\0' && strstr(line, secret) != NULL;
}

/* Returns whether the verb may extend its timeout by reporting progress. The work of these verbs
 * grows with the amount of data, so no fixed timeout suits them. */
static bool may_report_progress(enum copy_verb verb)
{
	return verb == VERB_CREATE || verb == VERB_START || verb == VERB_PROMOTE ||
	       verb == VERB_CHECKPOINT;
}

/* Examines each output line of the running verb. Returns true if the line must not be logged. */
static bool take_line(void *context, const char *line)
{
	static const char key[] = "progress=";
	struct driver *driver = context;
	if (strncmp(line, key, strlen(key)) == 0) {
		if (may_report_progress(driver->verb))
			timer_set(driver->timer, limit_of(driver));
		publish(driver, has_secret(driver, line) ? "" : line + strlen(key),
		        driver->progress);
		driver->options.progressed(driver->options.owner);
	}
	if (has_secret(driver, line) || status_has_line(line))
		return true;
	if (driver->verb != VERB_STATUS && strstr(line, " is kept ") != NULL)
		(void)snprintf(driver->kept, sizeof driver->kept, "%s", line);
	return false;
}

static bool on_line(void *context, const char *line)
{
	const struct slot *slot = context;
	struct driver *driver = slot->driver;
	if (is_running(slot))
		return take_line(driver, line);
	return has_secret(driver, line) ||
	       (status_has_line(line) && slot != &driver->slots[FOR_SERVER]);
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
	driver_add_variables(environment, &driver->config, &driver->options.context->config->setup,
	                     &driver->order);
	if (resident_state(driver->resident) == RESIDENT_IDLE)
		task_environment_add(environment, "FAILOVERD_RESIDENT=yes");
}

/* Copies the current replication secret for the next verb, so that the verb's output is redacted
 * with the secret that it got. */
static void read_secret(struct driver *driver)
{
	memcpy(driver->config.peers.secret, driver->options.secret, DRIVER_SECRET_BYTES);
}

static struct task_options options_for(struct driver *driver, const char *what, const char *verb,
                                       struct command *command)
{
	replicated_command(&driver->config, verb, command);
	return (struct task_options){.resource = &driver->resource,
	                             .what = what,
	                             .event = verb,
	                             .command = command,
	                             .user = account_user(&driver->account),
	                             .add_variables = add_variables,
	                             .context = driver,
	                             .is_quiet = driver->verb == VERB_STATUS};
}

/* --- the resident driver */

/* Returns whether the configuration supplies secrets, which rules out a resident driver: a
 * configured secret differs from the one that a request would carry, and secret_files must be read
 * again for each process. */
static bool sets_own_secrets(const struct config_resource *config)
{
	const char *word = config->environment.words;
	for (uint8_t i = 0; i < config->environment.word_count; i++, word += strlen(word) + 1)
		if (strncmp(word, DRIVER_SECRET_VARIABLE "=", sizeof DRIVER_SECRET_VARIABLE) == 0)
			return true;
	return config->secret_files.word_count > 0;
}

/* Starts the resident driver, but only for a running copy and only after `status`, so that it does
 * not use CPU time during a takeover. */
static void start_resident(struct driver *driver)
{
	const enum copy_state state = driver->result.status.state;
	struct command command;
	if (!driver->result.has_status || !driver->reader.can_reside ||
	    driver->verb != VERB_STATUS || driver->result.status.data == 0 ||
	    (state != COPY_REPLICA && state != COPY_PRIMARY) || sets_own_secrets(&driver->config))
		return;
	struct task_options options = options_for(driver, RESIDENT_RECORD, RESIDENT_VERB, &command);
	options.listens = true;
	resident_start(driver->resident, &options);
}

/* Returns whether this is the `demote` at the end of a lease. That verb must not depend on a
 * resident process, which may have hung since its last answer. */
static bool is_forced(const struct driver *driver)
{
	return driver->verb == VERB_DEMOTE &&
	       strcmp(driver->resource.reason.word, "lease-over") == 0;
}

/* Returns whether the resident driver may run the verb. Verbs that run servers are excluded,
 * because those servers must be found and killed through the verb's slot. */
static bool can_delegate(const struct driver *driver)
{
	return resident_state(driver->resident) == RESIDENT_IDLE && !is_forced(driver) &&
	       !starts_server(driver) && driver->verb != VERB_CREATE &&
	       driver->verb != VERB_REBUILD && driver->verb != VERB_STOP;
}

static void show_line(void *context, const char *line, uint64_t left_out)
{
	const struct driver *driver = context;
	char masked[OUTPUT_LINE_BYTES];
	(void)left_out;
	if (driver->verb == VERB_STATUS)
		return;
	(void)snprintf(masked, sizeof masked, "%s", line);
	redact_output(&(struct given){.resource = &driver->config}, masked);
	log_output(driver->options.context->log, driver->config.name, LEVEL_INFO, "resource %s: %s",
	           driver->config.name, masked);
}

/* Sends the verb to the resident driver. `status` gets only half of its timeout, so that a new
 * process has the other half if the resident driver hangs. */
static bool delegate(struct driver *driver)
{
	const struct span limit =
	    driver->verb == VERB_STATUS ? span_divided(limit_of(driver), 2) : (struct span){0};
	struct task_environment variables = {0};
	task_environment_add(&variables, "FAILOVERD_EPOCH=%" PRIu64, driver->order.epoch);
	task_environment_add(&variables, "FAILOVERD_REASON=%s", driver->resource.reason.word);
	driver_add_order(&variables, &driver->config, &driver->options.context->config->setup,
	                 &driver->order);
	output_lines_init(&driver->lines, show_line, driver);
	driver->lines.take = take_line;
	return resident_request(driver->resident, verb_word(driver->verb), &variables, limit);
}

static void on_resident_line(void *context, const char *line)
{
	struct driver *driver = context;
	char whole[OUTPUT_LINE_BYTES + 1];
	(void)snprintf(whole, sizeof whole, "%s\n", line);
	output_lines_feed(&driver->lines, whole, strlen(whole), platform_now());
	status_reader_feed(&driver->reader, whole, strlen(whole));
}

static void on_resident_answered(void *context, bool has_failed)
{
	struct driver *driver = context;
	assert(driver->stage == STAGE_DELEGATED);
	output_lines_end(&driver->lines, platform_now());
	take_result(driver, (struct task_end){.exited = true, .last_line = driver->lines.last},
	            has_failed ? "gave no reason" : NULL);
	finish(driver);
}

/* Called when the resident driver is done or gone without an answer. Runs a delegated verb again,
 * which is safe because every verb is idempotent. */
static void on_resident_released(void *context)
{
	struct driver *driver = context;
	if (driver->stage == STAGE_DELEGATED)
		driver->stage = STAGE_WAITING;
	proceed(driver);
}

/* --- running a verb */

static void begin(struct driver *driver)
{
	const struct task_events events = events_of(driver->slot);
	struct error error = driver->account.error;
	struct command command;
	const struct task_options options =
	    options_for(driver, name_of(driver->slot), verb_word(driver->verb), &command);
	read_secret(driver);
	status_reader_begin(&driver->reader, &driver->options.context->config->setup);
	driver->result.status.asked_at = platform_now();
	driver->stage = can_delegate(driver) && delegate(driver) ? STAGE_DELEGATED : STAGE_RUNNING;
	if (driver->stage == STAGE_DELEGATED)
		return;
	if (error.code != CODE_OK ||
	    task_start(&driver->slot->task, &options, &events, &error) != CODE_OK)
		fail(driver, error.text);
}

static void proceed(struct driver *driver)
{
	if (driver->stage == STAGE_ENDING && is_clean(driver))
		finish(driver);
	else if (driver->stage != STAGE_WAITING || driver->is_adopting ||
	         resident_state(driver->resident) == RESIDENT_ABANDONED)
		return;
	else if (driver->slot->task == NULL)
		begin(driver);
	else
		task_kill(driver->slot->task);
}

static void on_timer(void *context)
{
	struct driver *driver = context;
	char reason[DETAIL_BYTES];
	if (driver->stage == STAGE_ENDING) {
		finish(driver);
		return;
	}
	(void)snprintf(reason, sizeof reason, "%s %s",
	               driver->stage == STAGE_WAITING
	                   ? "an earlier run of the driver has not exited after"
	               : driver->verb == VERB_REBUILD ? "printed nothing for"
	                                              : "took longer than",
	               span_string_rounded(limit_of(driver)).text);
	driver->is_adopting = false;
	fail(driver, reason);
}

bool driver_verb_starts_server(enum copy_verb verb, const struct copy_order *order)
{
	return verb == VERB_START || (verb == VERB_PROMOTE && order->position != 0);
}

static enum slot_name slot_for(enum copy_verb verb, const struct copy_order *order)
{
	if (driver_verb_starts_server(verb, order))
		return FOR_SERVER;
	return verb == VERB_STATUS ? FOR_STATUS : verb == VERB_DEMOTE ? FOR_DEMOTE : FOR_THE_REST;
}

void driver_run(struct driver *driver, enum copy_verb verb, const struct copy_order *order,
                struct resource_reason reason)
{
	assert(driver->stage == STAGE_IDLE);
	driver->stage = STAGE_WAITING;
	driver->verb = verb;
	driver->order = *order;
	driver->progress[0] = '\0';
	driver->slot = &driver->slots[slot_for(verb, order)];
	driver->result = (struct driver_result){.status.asked_at = platform_now()};
	driver->resource.epoch = order->epoch;
	driver->resource.reason = reason;
	if (reason.word == NULL)
		driver->resource.reason.word = "";
	if (is_forced(driver))
		resident_kill(driver->resident);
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
	if (driver->stage == STAGE_DELEGATED)
		resident_abandon(driver->resident);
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
	if (driver->verb == VERB_REBUILD && driver->stage == STAGE_RUNNING)
		publish(driver, task_end(driver->slot->task).last_line, text);
	else
		memcpy(text, driver->progress, DETAIL_BYTES);
}

/* --- records */

void driver_record(const struct driver *driver)
{
	struct run_record record;
	struct error error;
	tracking_init_record(&driver->resource, RECORD_SCRIPT, &record);
	tracking_add_commands(&driver->resource, &record);
	if (tracking_add(&driver->resource, DRIVER_RECORD, &record, &error) != CODE_OK)
		log_write(driver->options.context->log, LEVEL_WARNING, "%s", error.text);
}

void driver_forget(const struct driver *driver)
{
	tracking_remove(&driver->resource, DRIVER_RECORD);
}

enum code driver_adopt(struct driver *driver, struct error *error)
{
	const struct resource_context *context = driver->options.context;
	struct slot *slot = &driver->slots[FOR_SERVER];
	const struct task_options options = {.resource = &driver->resource, .what = name_of(slot)};
	const struct task_events events = events_of(slot);
	struct run_record record;
	enum code code =
	    run_record_find(context->run_dir, options.what, driver->config.name, &record, error);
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
	                                     .context = options->context,
	                                     .ops = &driver_ops,
	                                     .role = driver->role};
	for (unsigned i = 0; i < SLOTS; i++)
		driver->slots[i].driver = driver;
	account_choose(&driver->account, driver->config.user, options->context->self);
	driver->timer = timer_open(options->context->loop, on_timer, driver);
	driver->resident =
	    resident_open(&driver->resource,
	                  &(struct resident_events){driver, on_resident_line, on_resident_answered,
	                                            on_resident_released});
	if (driver->timer != NULL && driver->resident != NULL)
		return driver;
	driver_close(driver);
	return NULL;
}

/* Kills every verb except `start`. A verb that survives the kill is found later by its run
 * record. */
void driver_close(struct driver *driver)
{
	if (driver == NULL)
		return;
	for (unsigned i = 0; i < SLOTS; i++) {
		if (i != FOR_SERVER)
			kill_slot(&driver->slots[i]);
		task_close(driver->slots[i].task);
	}
	resident_close(driver->resident);
	timer_close(driver->timer);
	free(driver);
}

const struct config_resource *driver_config(const struct driver *driver)
{
	return &driver->config;
}
