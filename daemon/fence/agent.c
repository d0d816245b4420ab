/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a fence agent, from reading its secrets to judging its result. Files are read in another
 * thread, because a disk may hang. One timeout covers everything; when it expires, the agent is
 * killed with all its children.
 */
#include "daemon/fence/agent.h"

#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/command.h"
#include "config/fence.h"
#include "config/option.h"
#include "config/print.h"
#include "config/text.h"
#include "config/value.h"
#include "daemon/base/buffer.h"
#include "daemon/base/timer.h"
#include "daemon/child/account.h"
#include "daemon/child/output_lines.h"
#include "daemon/child/program.h"
#include "daemon/fence/redaction.h"
#include "daemon/io/file.h"
#include "daemon/io/run_file.h"
#include "daemon/platform/child.h"
#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"

/* --- standard input; the action comes first, because an agent's default action is a reboot */

enum {
	ACTION_BYTES = 32,
	LINES_BYTES = CHILD_INPUT_BYTES - ACTION_BYTES,
	QUOTES_BYTES = 2, /* the quotes around a secret */
};

static_assert(CONFIG_OPTIONS_BYTES + CONFIG_COMMAND_BYTES + DIALECT_LINES_BYTES +
                      MASK_SECRETS_MAX * (MASK_SECRET_BYTES + QUOTES_BYTES) <=
                  LINES_BYTES,
              "options and secrets always fit");
static_assert(CONFIG_SECRETS_MAX + 1 == MASK_SECRETS_MAX, "each is hidden, and the password");

struct agent_stdin {
	char text[CHILD_INPUT_BYTES]; /* the action line, directly followed by the option lines */
	size_t length;                /* the length of the option lines */
	size_t secret_count;
	char secrets[MASK_SECRETS_MAX][MASK_SECRET_BYTES];
};

static void add(struct agent_stdin *input, const char *text)
{
	size_t length = strlen(text);
	assert(input->length + length <= LINES_BYTES);
	memcpy(input->text + ACTION_BYTES + input->length, text, length);
	input->length += length;
}

/* The fence-agents library strips Unicode white space from both ends of a line, and then one pair
 * of double quotes from the value. A secret that this would change is quoted. Others are not,
 * because an agent without that library may take quotes literally. */
static bool needs_quotes(const char *secret)
{
	const size_t length = strlen(secret);
	const unsigned char last = (unsigned char)secret[length - 1];

	return last == ' ' || last >= 0x80 || (length > 1 && *secret == '"' && last == '"');
}

static void add_line(struct agent_stdin *input, const char *name, const char *value, bool quotes)
{
	add(input, name);
	add(input, quotes ? "=\"" : "=");
	add(input, value);
	add(input, quotes ? "\"\n" : "\n");
}

static enum code add_secret(struct agent_stdin *input, const char *name, const char *path,
                            struct error *error)
{
	assert(input->secret_count < MASK_SECRETS_MAX);
	char *secret = input->secrets[input->secret_count];
	size_t length;
	const enum code code =
	    platform_secret_read(path, secret, MASK_SECRET_BYTES, &length, error);
	if (code != CODE_OK)
		return code;
	input->secret_count++;
	add_line(input, name, secret, needs_quotes(secret));
	return CODE_OK;
}

static enum code add_option(struct agent_stdin *input, const char *name, const char *value,
                            struct error *error)
{
	if (strcmp(name, OPTION_PASSWORD_FILE) != 0)
		add_line(input, option_agent_name(name), value, false);
	else if (add_secret(input, "password", value, error) != CODE_OK)
		return error_wrap(error, "%s", name);
	return CODE_OK;
}

enum code agent_stdin_open(struct agent_stdin **input, const struct config_fence *fence,
                           struct error *error)
{
	/* This memory is locked where the system allows that, and wiped when it is freed. */
	struct agent_stdin *made = sodium_malloc(sizeof *made);
	const char *name = NULL, *value;
	enum code code = CODE_OK;
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	platform_keep_from_children(made, sizeof *made);
	sodium_memzero(made, sizeof *made);
	while (code == CODE_OK && option_next(&fence->options, &name, &value))
		code = add_option(made, name, value, error);
	for (uint8_t i = 0; code == CODE_OK && i < fence->secret_files.word_count; i++) {
		const char *word = command_word(&fence->secret_files, i);
		char option[CONFIG_COMMAND_BYTES];
		(void)snprintf(option, sizeof option, "%.*s", (int)strcspn(word, "="), word);
		if (add_secret(made, option, assignment_value(word), error) != CODE_OK)
			code = error_wrap(error, "secret_files");
	}
	if (code != CODE_OK) {
		agent_stdin_close(made);
		return code;
	}
	*input = made;
	return CODE_OK;
}

void agent_stdin_close(struct agent_stdin *input)
{
	sodium_free(input);
}

/* Returns the agent's input for an action such as "off" or "status". The lines that the method
 * implies come last, because the last line for an option wins. The text is valid until the next
 * call or agent_stdin_close. */
static const char *agent_stdin_text(struct agent_stdin *input, const struct config_fence *fence,
                                    enum fence_method method, const char *action, size_t *length)
{
	char line[ACTION_BYTES + 1], *const implied = input->text + ACTION_BYTES + input->length;
	int line_length =
	    snprintf(line, sizeof line, "action=%s\n", dialect_action(method, action));
	assert(line_length > 0 && line_length <= ACTION_BYTES);
	char *begin = input->text + ACTION_BYTES - line_length;
	memcpy(begin, line, (size_t)line_length);
	dialect_lines(fence, method, implied);
	*length = (size_t)line_length + input->length + strlen(implied);
	return begin;
}

/* Registers the input's secrets with `mask`, which borrows them. */
static void agent_stdin_hide_secrets(const struct agent_stdin *input, struct redact *mask)
{
	for (size_t i = 0; i < input->secret_count; i++)
		redact_hide(mask, input->secrets[i]);
}

/* --- commands */

static bool may_run(const char *path)
{
	return platform_may_use(NULL, path, USE_EXECUTE, NULL) == CODE_OK;
}

static enum code find_agent(const char *name, struct fence_commands *commands, struct error *error)
{
	char found[CONFIG_PATH_BYTES];
	const bool is_path = value_is_absolute(name);
	if (is_path ? !may_run(name) : !platform_find_program(NULL, name, found))
		return error_set(error, CODE_NOT_FOUND,
		                 "no program %s on this host; install it (fence-agents)", name);
	*commands = (struct fence_commands){.says_off = 2, .says_on = 0};
	command_add(&commands->off, is_path ? name : found);
	commands->status = commands->off;
	return CODE_OK;
}

static enum code find_command(const struct config_fence *fence, const char *key,
                              struct command *command, struct error *error)
{
	const char *name = NULL, *value = NULL;
	while (option_next(&fence->options, &name, &value)) {
		if (strcmp(name, key) != 0)
			continue;
		if (value_command(value, command, error) != CODE_OK)
			return error_wrap(error, "%s", key);
		return may_run(command->words)
		           ? CODE_OK
		           : error_set(error, CODE_NOT_FOUND, "%s: no program %s on this host", key,
		                       command->words);
	}
	return error_set(error, CODE_INVALID,
	                 "`%s = COMMAND` is missing in the agent's [fence] section", key);
}

/* An agent reports "off" with exit status 2. Ordinary programs use that for errors, so a command
 * must exit with 0, and must also print "off", because scripts often exit with 0 after an error. */
enum code fence_commands_find(const struct config_fence *fence, enum fence_purpose purpose,
                              struct fence_commands *commands, struct error *error)
{
	if (strcmp(fence->agent, "command") != 0)
		return find_agent(fence->agent, commands, error);
	*commands = (struct fence_commands){.says_off = 0, .says_on = 1, .word = "off"};
	if (purpose == FENCE_TO_IDENTIFY)
		return CODE_OK;
	if (purpose == FENCE_TO_ASK)
		return find_command(fence, "is_off", &commands->status, error);
	const enum code code = find_command(fence, "off", &commands->off, error);
	return code == CODE_OK && fence->verify
	           ? find_command(fence, "is_off", &commands->status, error)
	           : code;
}

/* --- the run */

enum { LAST_LINE_BYTES = 120, ORPHAN_MS = 20 };

static const char METADATA_INPUT[] = "action=metadata\n";
/* The file in the run directory that identifies the process of the last `on` action, and the
 * environment variable that marks that process. */
static const char ON_RECORD[] = "unfencing", ON_MARK[] = "FAILOVERD_UNFENCING=1";

enum stage { STAGE_PREPARING, STAGE_METADATA, STAGE_OFF, STAGE_ON, STAGE_STATUS, STAGE_WAITING };

static const char *const stage_words[] = {
    [STAGE_PREPARING] = "reading its secrets",
    [STAGE_METADATA] = "metadata",
    [STAGE_OFF] = "off",
    [STAGE_ON] = "on",
    [STAGE_STATUS] = "status",
};

struct agent {
	uv_loop_t *loop;
	struct config_fence fence;
	struct agent_order order; /* order.method is set once the method is known */
	struct instant began;
	struct agent_events events;
	enum stage stage;
	struct timer *timeout;   /* owned, as is `program` */
	struct program *program; /* NULL if no program is running */
	bool is_on;              /* the agent has reported that the node is on */
	bool is_missing;
	bool is_over; /* the result was reported */
	/* These fields process the output of the current program. */
	struct redact mask;
	struct output_lines lines;
	char last_line[LAST_LINE_BYTES];
	struct buffer metadata;

	/* The fields below belong to the helper thread while it prepares the run. */
	uv_work_t work;
	bool is_preparing;
	bool is_closed; /* the agent is freed when the helper thread is done */
	enum code prepared;
	struct error why;
	struct agent_stdin *input;
	struct fence_commands commands;
	/* account.user is the daemon's own user by default; its name is "" if unknown */
	struct account account;
};

static enum code find_user(struct agent *agent)
{
	struct user self;
	if (platform_self(&self, NULL) != CODE_OK)
		self.name[0] = '\0';
	account_choose(&agent->account, agent->fence.user, &self);
	if (!agent->account.is_other)
		agent->account.user = self;
	agent->why = agent->account.error;
	return agent->why.code;
}

static void prepare(uv_work_t *work)
{
	struct agent *agent = work->data;
	const enum fence_purpose purpose = agent->order.purpose;
	agent->prepared =
	    fence_commands_find(&agent->fence, purpose, &agent->commands, &agent->why);
	if (agent->prepared == CODE_OK && purpose != FENCE_TO_IDENTIFY)
		agent->prepared = agent_stdin_open(&agent->input, &agent->fence, &agent->why);
	if (agent->prepared == CODE_OK)
		agent->prepared = find_user(agent);
}

static void free_if_idle(struct agent *agent)
{
	if (agent->is_preparing || !agent->is_closed)
		return;
	agent_stdin_close(agent->input);
	buffer_clear(&agent->metadata);
	free(agent);
}

/* Reports the result; must be called from a callback of the event loop. The owner may close the
 * agent, so the agent must not be touched afterwards. */
static void finish(struct agent *agent, bool is_off, const char *text)
{
	struct agent_result result = {.method = agent->order.method,
	                              .is_missing = agent->is_missing,
	                              .is_off = is_off,
	                              .is_on = agent->is_on};
	agent->is_over = true;
	timer_stop(agent->timeout);
	snprintf(result.text, sizeof result.text, "%s", text);
	agent->events.ended(agent->events.context, &result);
}

/* The contents of secret files have already been removed from the line. */
static void show_line(void *context, const char *written, uint64_t left_out)
{
	struct agent *agent = context;
	char line[OUTPUT_LINE_BYTES];
	snprintf(line, sizeof line, "%s", written);
	redact_output(&(struct given){.options = &agent->fence.options}, line);
	if (line[strspn(line, " \t")] != '\0')
		snprintf(agent->last_line, sizeof agent->last_line, "%.*s", LAST_LINE_BYTES - 1,
		         line);
	agent->events.said(agent->events.context, line, left_out);
}

static void take_masked(void *context, const char *bytes, size_t length)
{
	struct agent *agent = context;
	output_lines_feed(&agent->lines, bytes, length, platform_now());
}

static void end_output(struct agent *agent)
{
	redact_end(&agent->mask);
	output_lines_end(&agent->lines, platform_now());
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct agent *agent = context;
	if (agent->stage == STAGE_METADATA)
		buffer_add(&agent->metadata, "%.*s", (int)length, bytes);
	else
		redact_feed(&agent->mask, bytes, length);
}

static void on_cut(void *context)
{
	struct agent *agent = context;
	end_output(agent);
	agent->last_line[0] = '\0'; /* more output followed that line */
	agent->metadata.has_failed |= agent->stage == STAGE_METADATA;
	agent->events.said(agent->events.context, "further output of the fence agent is omitted",
	                   0);
}

enum { ENVIRONMENT_WORDS = 6, ENVIRONMENT_WORD_BYTES = 8 + USER_PATH_BYTES };

struct environment {
	/* has room for two fixed variables and the final NULL */
	const char *words[ENVIRONMENT_WORDS + 3];
	char texts[ENVIRONMENT_WORDS][ENVIRONMENT_WORD_BYTES];
};

/* Agents that use ssh or a cloud API look for keys and settings in the home directory. */
static void fill_environment(struct environment *environment, const struct agent *agent)
{
	const struct user *self = &agent->account.user;
	const struct {
		const char *name, *value;
	} rows[ENVIRONMENT_WORDS] = {
	    {"PATH", CHILD_PATH}, {"LC_ALL", "C"},         {"HOME", self->home},
	    {"USER", self->name}, {"LOGNAME", self->name}, {"SHELL", self->shell},
	};
	size_t count = self->name[0] == '\0' ? 2 : ENVIRONMENT_WORDS;
	memset(environment, 0, sizeof *environment);
	for (size_t i = 0; i < count; i++) {
		(void)snprintf(environment->texts[i], ENVIRONMENT_WORD_BYTES, "%s=%s", rows[i].name,
		               rows[i].value);
		environment->words[i] = environment->texts[i];
	}
	if (agent->stage == STAGE_ON)
		environment->words[count++] = ON_MARK;
	environment->words[count] = dialect_timeout_variable(&agent->fence);
}

static void on_ended(void *context, const struct program_end *end);

static enum code run(struct agent *agent, enum stage stage, struct error *error)
{
	struct environment environment;
	const struct program_events events = {
	    .context = agent, .output = on_output, .cut = on_cut, .ended = on_ended};
	agent->stage = stage;
	agent->last_line[0] = '\0';
	redact_init(&agent->mask, take_masked, agent);
	output_lines_init(&agent->lines, show_line, agent);
	fill_environment(&environment, agent);
	struct child_options options = {
	    .command = stage == STAGE_STATUS ? &agent->commands.status : &agent->commands.off,
	    .environment = environment.words,
	    .directory = "",
	    .user = account_user(&agent->account),
	    .name = "fence",
	    .input = METADATA_INPUT,
	    .input_length = strlen(METADATA_INPUT),
	};
	if (stage != STAGE_METADATA) {
		agent_stdin_hide_secrets(agent->input, &agent->mask);
		options.input = agent_stdin_text(agent->input, &agent->fence, agent->order.method,
		                                 stage_words[stage], &options.input_length);
	}
	const enum code code =
	    program_start(&agent->program, agent->loop, &options, PROGRAM_NO_LIMIT, &events, error);
	if (code != CODE_OK || stage != STAGE_ON)
		return code;
	return run_file_replace(agent->order.run_dir, ON_RECORD,
	                        (const char *)program_id(agent->program), sizeof(struct child_id),
	                        error);
}

static bool has_command(const struct config_fence *fence, enum fence_purpose purpose,
                        const struct command *command)
{
	struct fence_commands found;
	struct error error;
	const struct command *own = purpose == FENCE_TO_ASK ? &found.status : &found.off;
	return fence_commands_find(fence, purpose, &found, &error) == CODE_OK &&
	       own->length == command->length &&
	       memcmp(own->words, command->words, own->length) == 0;
}

static bool has_input(const struct child_options *options, const char *text, size_t length)
{
	return options->input_length == length && sodium_memcmp(options->input, text, length) == 0;
}

bool agent_would_run(const struct config_fence *fence, const struct child_options *options)
{
	struct agent_stdin *input = NULL;
	struct error error;
	size_t length;
	bool is_so = false;
	if (!has_command(fence, FENCE_TO_SWITCH, options->command) &&
	    !has_command(fence, FENCE_TO_ASK, options->command))
		return false;
	if (has_input(options, METADATA_INPUT, strlen(METADATA_INPUT)))
		return true;
	if (agent_stdin_open(&input, fence, &error) != CODE_OK)
		return false;
	/* Only the worker knows the agent's method, so every method is tried. That is safe: the
	 * input that a method implies asks for no more than a wait or a reset. */
	for (int method = FENCE_POWER; method < FENCE_METHODS; method++)
		for (int stage = STAGE_OFF; !is_so && stage <= STAGE_STATUS; stage++) {
			const char *text = agent_stdin_text(input, fence, (enum fence_method)method,
			                                    stage_words[stage], &length);
			is_so = has_input(options, text, length);
		}
	agent_stdin_close(input);
	return is_so;
}

/* Describes how the program ended if it did not exit normally. Otherwise returns NULL and stores
 * the exit status in *status. */
static const char *describe_end(const struct agent *agent, const struct program_end *end,
                                char text[AGENT_TEXT_BYTES], int *status)
{
	if (end->is_late)
		snprintf(text, AGENT_TEXT_BYTES, "%s: timed out after %s, %s",
		         stage_words[agent->stage], span_string(agent->fence.timeout).text,
		         end->is_stuck ? "and the agent cannot be killed" : "killed");
	else if (end->problem[0] != '\0')
		snprintf(text, AGENT_TEXT_BYTES, "%s", end->problem);
	else if (!end->child.known)
		snprintf(text, AGENT_TEXT_BYTES, "%s: the agent ended with an unknown exit status",
		         stage_words[agent->stage]);
	else if (!end->child.exited)
		snprintf(text, AGENT_TEXT_BYTES, "%s: the agent was killed by %s",
		         stage_words[agent->stage], end->child.cause);
	else {
		*status = end->child.status;
		return NULL;
	}
	return text;
}

static void add_last_line(const struct agent *agent, char text[AGENT_TEXT_BYTES])
{
	if (agent->last_line[0] != '\0')
		text_append(text, AGENT_TEXT_BYTES, ": %s", agent->last_line);
}

static void finish_off(struct agent *agent)
{
	finish(agent, true, dialect_success(agent->order.method, agent->fence.verify));
}

/* Finishes after a successful `off`. A node that is only cut off from its storage keeps running,
 * while the votes for all its roles become free. So the result is delayed until its leases have
 * expired and it has had time to release its resources. */
static void switched_off(struct agent *agent)
{
	const struct instant now = platform_now();
	const struct instant released = instant_plus(agent->began, agent->order.release);
	if (agent->order.method != FENCE_FABRIC || instant_reached(now, released)) {
		finish_off(agent);
		return;
	}
	agent->stage = STAGE_WAITING;
	timer_set(agent->timeout, instant_since(released, now));
}

/* A failed `off` is not followed by `status`: agents also exit with 2 for input that they do not
 * understand, and would do so again. */
static void judge_switch(struct agent *agent, int status)
{
	char text[AGENT_TEXT_BYTES];
	struct error error;
	if (status != 0) {
		snprintf(text, sizeof text, "%s: exited with status %d", stage_words[agent->stage],
		         status);
		add_last_line(agent, text);
		finish(agent, false, text);
	} else if (agent->fence.verify && dialect_has_proof(agent->order.method)) {
		if (run(agent, STAGE_STATUS, &error) != CODE_OK)
			finish(agent, false, error.text);
	} else if (agent->stage == STAGE_OFF) {
		switched_off(agent);
	} else {
		agent->is_on = true;
		finish(agent, false, "on, not verified");
	}
}

static void judge_status(struct agent *agent, int status)
{
	char text[AGENT_TEXT_BYTES];
	const char *word = agent->commands.word;
	const bool only_asks = agent->order.purpose != FENCE_TO_SWITCH;
	if (status == agent->commands.says_off && !dialect_has_proof(agent->order.method)) {
		finish(agent, false,
		       "status: off, but this agent's status is not proof that the node is off");
		return;
	}
	if (status == agent->commands.says_off &&
	    (word == NULL || strcmp(agent->last_line, word) == 0)) {
		if (agent->order.purpose == FENCE_TO_UNFENCE)
			finish(
			    agent, true,
			    "on: the agent reported success, but the node's status is still off");
		else if (only_asks)
			finish(agent, true, "status: off");
		else
			switched_off(agent);
		return;
	}
	/* A command may exit with 0 whatever it finds, and say it in words. */
	agent->is_on = status == agent->commands.says_on ||
	               (word != NULL && status == 0 && strcmp(agent->last_line, "on") == 0);
	if (agent->is_on && only_asks)
		snprintf(text, sizeof text, "status: on");
	else if (status == agent->commands.says_on)
		snprintf(text, sizeof text,
		         "off: the agent reported success, but the node's status is still on");
	else if (status == agent->commands.says_off)
		snprintf(text, sizeof text,
		         "status: the last line of the agent's output is not \"%s\"", word);
	else
		snprintf(text, sizeof text, "status: exited with status %d", status);
	add_last_line(agent, text);
	finish(agent, false, text);
}

/* Runs the first action that the order needs. */
static void begin(struct agent *agent)
{
	static const enum stage first[] = {[FENCE_TO_SWITCH] = STAGE_OFF,
	                                   [FENCE_TO_ASK] = STAGE_STATUS,
	                                   [FENCE_TO_UNFENCE] = STAGE_ON};
	const struct agent_order *order = &agent->order;
	struct error error;
	if (order->method != FENCE_UNKNOWN && order->purpose == FENCE_TO_IDENTIFY)
		finish(agent, false, "");
	else if (order->method == FENCE_CONDITION)
		finish(agent, false,
		       "is not used: this agent only tests a condition, and cannot fence a node");
	else if (order->method == FENCE_FABRIC && order->needs_power)
		finish(agent, false,
		       "is not used: this agent needs unfencing and does not power the node off, "
		       "as is required here");
	else if (run(agent, order->method == FENCE_UNKNOWN ? STAGE_METADATA : first[order->purpose],
	             &error) != CODE_OK)
		finish(agent, false, error.text);
}

/* Reads the method from the metadata. The exit status is ignored: an agent without metadata counts
 * as a power switch. */
static void judge_metadata(struct agent *agent)
{
	if (agent->metadata.has_failed) {
		finish(agent, false, "metadata: too long");
		return;
	}
	agent->order.method =
	    metadata_method(agent->metadata.text != NULL ? agent->metadata.text : "");
	timer_set(agent->timeout, agent->fence.timeout);
	begin(agent);
}

static void on_ended(void *context, const struct program_end *end)
{
	struct agent *agent = context;
	char text[AGENT_TEXT_BYTES];
	int status = 0;
	end_output(agent);
	const char *problem = describe_end(agent, end, text, &status);
	program_close(agent->program);
	agent->program = NULL;
	if (problem != NULL)
		finish(agent, false, problem);
	else if (agent->stage == STAGE_METADATA)
		judge_metadata(agent);
	else if (agent->stage == STAGE_STATUS)
		judge_status(agent, status);
	else
		judge_switch(agent, status);
}

static void on_timeout(void *context)
{
	struct agent *agent = context;
	if (agent->stage == STAGE_WAITING) {
		finish_off(agent);
		return;
	}
	if (agent->program == NULL) {
		char text[AGENT_TEXT_BYTES];
		snprintf(text, sizeof text, "%s: timed out after %s", stage_words[agent->stage],
		         span_string(agent->fence.timeout).text);
		finish(agent, false, text);
		return;
	}
	program_kill(agent->program);
}

static void prepare_done(uv_work_t *work, int status)
{
	struct agent *agent = work->data;
	(void)status; /* the work is never cancelled */
	agent->is_preparing = false;
	if (agent->is_closed) {
		free_if_idle(agent);
		return;
	}
	if (agent->is_over)
		return;
	agent->is_missing =
	    agent->commands.off.word_count == 0 && agent->commands.status.word_count == 0;
	if (agent->prepared == CODE_OK)
		begin(agent);
	else
		finish(agent, false, agent->why.text);
}

struct agent *agent_start(uv_loop_t *loop, const struct config_fence *fence,
                          const struct agent_order *order, const struct agent_events *events)
{
	struct agent *agent = calloc(1, sizeof *agent);
	if (agent == NULL)
		return NULL;
	agent->loop = loop;
	agent->fence = *fence;
	agent->order = *order;
	if (order->method == FENCE_UNKNOWN)
		agent->order.method = metadata_assumed(fence);
	agent->began = platform_now();
	agent->events = *events;
	agent->work.data = agent;
	agent->timeout = timer_open(loop, on_timeout, agent);
	if (agent->timeout == NULL) {
		agent_close(agent);
		return NULL;
	}
	timer_set(agent->timeout, fence->timeout);
	agent->is_preparing = true;
	int failed = uv_queue_work(loop, &agent->work, prepare, prepare_done);
	assert(failed == 0);
	return agent;
}

void agent_close(struct agent *agent)
{
	if (agent == NULL)
		return;
	timer_close(agent->timeout);
	if (agent->program != NULL) {
		program_close(agent->program);
		redact_end(&agent->mask);
	}
	agent->is_closed = true;
	free_if_idle(agent);
}

void agent_end_orphan(const char *run_dir)
{
	char path[FILE_PATH_BYTES];
	struct child_id id;
	struct error error;
	size_t length = 0;
	bool was_there = false;
	if (file_path(path, run_dir, ON_RECORD, &error) != CODE_OK ||
	    file_read_own(path, (uint8_t *)&id, sizeof id, &length, &error) != CODE_OK ||
	    length != sizeof id)
		return;
	id.group[sizeof id.group - 1] = '\0';
	if (platform_child_end(&id, ON_MARK, span_ms(ORPHAN_MS), &was_there, &error) == CODE_OK)
		file_remove(path);
}
