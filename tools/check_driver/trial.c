/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The instances are the nodes alpha and beta, each with a directory and an address of the loopback
 * network. The addresses are random, so that several trials can run at once.
 */
#include "tools/check_driver/trial.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "config/command.h"
#include "config/option.h"
#include "config/replicated.h"
#include "config/text.h"
#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "daemon/replica/environment.h"
#include "daemon/replica/resident.h"
#include "proto/member.h"

enum { TICK_MS = 10, KILLS_MAX = 200, SECRET_BYTES = 16, REQUEST_BYTES = 2048 };

static const char *const names[INSTANCES] = {[ALPHA] = "alpha", [BETA] = "beta"};

/* --- processes */

static void on_line(void *context, const char *line, uint64_t left_out)
{
	(void)context;
	(void)line;
	(void)left_out;
}

static void take_resident_line(struct trial_run *run, const char *line)
{
	if (run->stage == RUN_ASKED && strncmp(line, "verb=", strlen("verb=")) == 0)
		run->stage = RUN_ACKNOWLEDGED;
	if (strncmp(line, "exit=", strlen("exit=")) != 0)
		return;
	if (run->stage == RUN_ACKNOWLEDGED)
		run->stage = RUN_ANSWERED;
	run->has_ended = true;
	run->end = (struct child_end){.exited = true, .status = strcmp(line, "exit=0") != 0};
}

/* Handles a line of output. Returns true for a status line, which is not to be quoted as the reason
 * for a failure. */
static bool take_line(void *context, const char *line)
{
	struct trial_run *run = context;

	if (run->stage != RUN_SINGLE)
		take_resident_line(run, line);
	run->has_sought |= run->sought != NULL && strstr(line, run->sought) != NULL;
	return status_has_line(line);
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct trial_run *run = context;

	status_reader_feed(&run->reader, bytes, length);
	output_lines_feed(&run->lines, bytes, length, platform_now());
}

static void on_began(void *context, const char *problem)
{
	struct trial_run *run = context;

	if (problem != NULL)
		(void)snprintf(run->lines.last, sizeof run->lines.last, "%s", problem);
}

static void on_ended(void *context, struct child_end end)
{
	struct trial_run *run = context;

	output_lines_end(&run->lines, platform_now());
	run->has_ended = true;
	run->end = end;
}

static void begin_reading(struct driver_trial *trial, uint8_t instance, struct trial_run *run)
{
	trial->setup.self = instance;
	run->has_ended = false;
	status_reader_begin(&run->reader, &trial->setup);
	output_lines_init(&run->lines, on_line, run);
	run->lines.take = take_line;
}

static struct trial_run *start_run(struct driver_trial *trial, uint8_t instance,
                                   struct child_options options, const struct copy_order *order,
                                   const char *reason, struct error *error)
{
	struct trial_run *run = calloc(1, sizeof *run);
	struct task_environment environment = {0};
	const struct child_events events = {run, on_began, on_output, on_ended};

	options.environment = environment.words;
	options.directory = "";
	options.name = "trial";
	if (run == NULL) {
		(void)error_set(error, CODE_SYSTEM, "out of memory");
		return NULL;
	}
	task_environment_add(&environment, "PATH=%s", CHILD_PATH);
	task_environment_add(&environment, "FAILOVERD_ROLE=trial");
	task_environment_add(&environment, "FAILOVERD_RESOURCE=trial");
	task_environment_add(&environment, "FAILOVERD_NODE=%s", names[instance]);
	task_environment_add(&environment, "FAILOVERD_ADDRESS=%s", trial->addresses[instance]);
	task_environment_add(&environment, "FAILOVERD_REASON=%s", reason);
	if (order != NULL && order->data == 0)
		task_environment_add(&environment, DRIVER_SECRET_VARIABLE "=");
	driver_add_variables(&environment, &trial->instances[instance], &trial->setup, order);
	begin_reading(trial, instance, run);
	if (platform_child_start(&run->child, &trial->loop, &options, &events, error) != CODE_OK) {
		free(run);
		return NULL;
	}
	run->next = trial->runs;
	trial->runs = run;
	platform_child_go(run->child);
	return run;
}

struct trial_run *trial_start(struct driver_trial *trial, uint8_t instance,
                              const struct command *command, const struct copy_order *order,
                              const char *reason, struct error *error)
{
	return start_run(trial, instance, (struct child_options){.command = command}, order, reason,
	                 error);
}

struct trial_run *trial_serve(struct driver_trial *trial, uint8_t instance, struct error *error)
{
	struct command command;

	replicated_command(&trial->instances[instance], RESIDENT_VERB, &command);
	const struct child_options options = {.command = &command, .listens = true};
	struct trial_run *run = start_run(trial, instance, options, NULL, "", error);

	if (run != NULL)
		run->stage = RUN_ACKNOWLEDGED;
	return run;
}

struct trial_run *trial_request(struct driver_trial *trial, uint8_t instance,
                                struct trial_run *resident, const struct copy_order *order,
                                const char *reason, struct error *error)
{
	struct task_environment variables = {0};
	char request[REQUEST_BYTES] = "";

	task_environment_add(&variables, "FAILOVERD_REASON=%s", reason);
	driver_add_order(&variables, &trial->instances[instance], &trial->setup, order);
	for (unsigned i = 0; i < variables.count; i++)
		text_append(request, sizeof request, "%s\n", variables.words[i]);
	text_append(request, sizeof request, "%s\n", verb_word(order->verb));
	begin_reading(trial, instance, resident);
	resident->stage = RUN_ASKED;
	if (platform_child_write(resident->child, request, strlen(request)))
		return resident;
	(void)error_set(
	    error, CODE_INVALID,
	    "cannot send a request to the resident driver: it no longer reads its input");
	return NULL;
}

bool trial_wait(struct driver_trial *trial, const struct trial_run *run, struct span limit)
{
	const struct instant end = instant_plus(platform_now(), limit);

	while ((run == NULL || !run->has_ended) && !trial->is_interrupted &&
	       instant_before(platform_now(), end))
		(void)uv_run(&trial->loop, UV_RUN_ONCE);
	return run != NULL && run->has_ended;
}

bool trial_finish(struct driver_trial *trial, struct trial_run *run, bool keeps)
{
	if (run == NULL)
		return false;
	const bool has_left = !platform_child_is_gone(run->child);

	if (keeps)
		return has_left;
	for (unsigned i = 0; i < KILLS_MAX && !platform_child_kill(run->child); i++)
		(void)uv_run(&trial->loop, UV_RUN_ONCE);
	platform_child_close(run->child);
	struct trial_run **link = &trial->runs;

	while (*link != run)
		link = &(*link)->next;
	*link = run->next;
	free(run);
	return has_left;
}

void trial_kill_all(struct driver_trial *trial)
{
	for (unsigned i = 0; i < KILLS_MAX && !platform_descendants_kill(); i++)
		(void)uv_run(&trial->loop, UV_RUN_ONCE);
	while (trial->runs != NULL)
		(void)trial_finish(trial, trial->runs, false);
}

/* --- the instances */

/* Adds NAME=VALUE, with %d and %a replaced. */
static enum code add_parameter(struct config_resource *instance, const char *word,
                               const char *directory, const char *address, struct error *error)
{
	const size_t length = strcspn(word, "=");
	char name[OPTION_NAME_BYTES], value[CONFIG_OPTIONS_BYTES] = "";

	if (length == 0 || length >= sizeof name || word[length] != '=')
		return error_set(error, CODE_INVALID, "%s: expected NAME=VALUE", word);
	(void)snprintf(name, sizeof name, "%.*s", (int)length, word);
	for (const char *at = word + length + 1; *at != '\0'; at++) {
		if (at[0] == '%' && (at[1] == 'd' || at[1] == 'a'))
			text_append(value, sizeof value, "%s", *++at == 'd' ? directory : address);
		else
			text_append(value, sizeof value, "%c", *at);
	}
	return option_add(&instance->parameters, name, value, error);
}

static enum code make_directory(const char *path, struct error *error)
{
	const int failure = platform_directory_make(path, 0700);

	return failure == 0
	           ? CODE_OK
	           : error_set(error, CODE_SYSTEM, "cannot make the scratch directory %s: %s", path,
	                       uv_strerror(failure));
}

static enum code make_instance(struct driver_trial *trial, uint8_t index, const char *secret,
                               const struct options *options, struct error *error)
{
	struct config_resource *instance = &trial->instances[index];
	char *directory = trial->directories[index];
	enum code code = replicated_parse_driver(options->operands[0], instance->driver, error);

	(void)snprintf(trial->setup.members[index].name, NAME_BYTES, "%s", names[index]);
	(void)snprintf(instance->peers.secret, sizeof instance->peers.secret, "%s", secret);
	(void)snprintf(instance->peers.nodes, sizeof instance->peers.nodes, "%s=%s %s=%s",
	               names[ALPHA], trial->addresses[ALPHA], names[BETA], trial->addresses[BETA]);
	replicated_add_commands(instance, NULL);
	if (code == CODE_OK)
		code = file_path(directory, options->operands[1], names[index], error);
	for (int i = 2; code == CODE_OK && i < options->operand_count; i++)
		code = add_parameter(instance, options->operands[i], directory,
		                     trial->addresses[index], error);
	if (code == CODE_OK && index == ALPHA)
		code = make_directory(options->operands[1], error);
	return code == CODE_OK ? make_directory(directory, error) : code;
}

static bool is_watched(void *context, int64_t pid)
{
	const struct driver_trial *trial = context;

	for (const struct trial_run *run = trial->runs; run != NULL; run = run->next)
		if (platform_child_id(run->child)->pid == pid)
			return true;
	return false;
}

static void on_tick(uv_timer_t *timer)
{
	platform_descendants_collect(is_watched, timer->data);
}

static void on_request(void *context, enum host_request request)
{
	struct driver_trial *trial = context;

	(void)request;
	trial->is_interrupted = true;
}

enum code trial_open(struct driver_trial *trial, const struct options *options, struct error *error)
{
	uint8_t bytes[SECRET_BYTES];
	char secret[2 * SECRET_BYTES + 1];

	if (sodium_init() < 0 || uv_loop_init(&trial->loop) != 0)
		return error_set(error, CODE_SYSTEM,
		                 "cannot initialize libsodium or the event loop");
	(void)uv_timer_init(&trial->loop, &trial->tick);
	trial->tick.data = trial;
	platform_descendants_track();
	(void)uv_timer_start(&trial->tick, on_tick, TICK_MS, TICK_MS);
	trial->scratch = options->operands[1];
	trial->limit = options->timeout;
	trial->data = 1 + randombytes_uniform(UINT32_MAX);
	trial->setup.member_count = INSTANCES;
	randombytes_buf(bytes, sizeof bytes);
	(void)sodium_bin2hex(secret, sizeof secret, bytes, sizeof bytes);
	const unsigned second = 1 + randombytes_uniform(254), third = randombytes_uniform(256);

	for (unsigned i = 0; i < INSTANCES; i++)
		(void)snprintf(trial->addresses[i], ADDRESS_TEXT_BYTES, "127.%u.%u.%u", second,
		               third, 11 + i);
	enum code code = host_requests_open(&trial->requests, &trial->loop,
	                                    HOST_STOP | HOST_INTERRUPT, on_request, trial, error);

	for (uint8_t i = 0; code == CODE_OK && i < INSTANCES; i++)
		code = make_instance(trial, i, secret, options, error);
	return code;
}

void trial_close(struct driver_trial *trial)
{
	if (trial->tick.loop == NULL)
		return;
	trial_kill_all(trial);
	host_requests_close(trial->requests);
	uv_close((uv_handle_t *)&trial->tick, NULL);
	(void)uv_run(&trial->loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&trial->loop);
}
