/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A short queue for each role, and a file in the run directory with the last state of each whose
 * command has ended: the ID of this boot, then a role's ID and a byte for each.
 */
#include "daemon/observe/notify/states.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/timer.h"
#include "daemon/io/writer.h"
#include "daemon/platform/platform.h"
#include "daemon/run/account.h"
#include "daemon/run/program.h"
#include "proto/state/event.h"

enum {
	WAITING_MAX = 32,
	/* Starting a process takes a millisecond, which would delay a role and the leases. */
	RUN_AFTER_MS = 20,
	RECORD_BYTES = sizeof(uint64_t) + 1,
	FAILED_BIT = 0x80, /* in the byte of a record: the command for that state has failed */
	FAILURE_BYTES = PROGRAM_TEXT_BYTES + 32,
	VARIABLES = 7,
	VARIABLE_BYTES = 128,
};

enum state { STATE_UNKNOWN, STATE_OWNER, STATE_STANDBY, STATE_UNFIT, STATE_SHUTDOWN, STATES };
static const char *const words[STATES] = {"", "owner", "standby", "unfit", "shutdown"};

struct entry {
	enum state state;
	uint64_t epoch;
	unsigned penalty;
};

struct lane {
	struct states *states;
	uint8_t role;
	enum state newest;    /* that was queued, or delivered by an earlier worker */
	enum state delivered; /* unknown while a command runs, which may be interrupted */
	unsigned count;
	struct entry waiting[WAITING_MAX];
	enum state running;
	struct program *program; /* owned; NULL: none runs */
	struct given given;
	char failure[FAILURE_BYTES]; /* of the last command that has ended; "": it succeeded */
};

struct states {
	struct states_settings settings;
	struct boot boot;
	struct account account;
	struct timer *timer;   /* owned */
	struct writer *writer; /* owned */
	unsigned count;
	struct lane lanes[];
};

static const struct setup_role *role_of(const struct lane *lane)
{
	return &lane->states->settings.config->setup.roles[lane->role];
}

/* --- the file */

static void encode(void *context, struct buffer *content)
{
	const struct states *states = context;
	buffer_add_bytes(content, &states->boot, sizeof states->boot);
	for (const struct lane *lane = states->lanes; lane < states->lanes + states->count;
	     lane++) {
		const uint8_t state =
		    (uint8_t)(lane->delivered | (lane->failure[0] != '\0' ? FAILED_BIT : 0u));
		buffer_add_bytes(content, &role_of(lane)->id, sizeof(uint64_t));
		buffer_add_bytes(content, &state, 1);
	}
}

static void note_failure(struct lane *lane, enum state state, const char *problem)
{
	(void)snprintf(lane->failure, sizeof lane->failure, "notify_state for '%s': %.*s",
	               words[state], PROGRAM_TEXT_BYTES - 1, problem);
}

static void recall(struct lane *lane, const char *bytes, size_t length)
{
	const struct boot *boot = &lane->states->boot;
	if (length < sizeof *boot || memcmp(bytes, boot, sizeof *boot) != 0)
		return;
	for (size_t at = sizeof *boot; at + RECORD_BYTES <= length; at += RECORD_BYTES) {
		const uint8_t byte = (uint8_t)bytes[at + RECORD_BYTES - 1],
			      state = byte % FAILED_BIT;
		if (memcmp(bytes + at, &role_of(lane)->id, sizeof(uint64_t)) != 0 ||
		    state >= STATES)
			continue;
		lane->newest = lane->delivered = (enum state)state;
		if ((byte & FAILED_BIT) != 0 && state != STATE_UNKNOWN)
			note_failure(lane, lane->delivered,
			             "failed before the last reload, as the log says");
	}
}

/* --- the command. Only an operator has it repeated, and then for the present state. */

static void finish(struct lane *lane, const char *problem)
{
	lane->failure[0] = '\0';
	if (problem != NULL) {
		note_failure(lane, lane->running, problem);
		log_write(lane->states->settings.log, LEVEL_WARNING, "%s: %s", role_of(lane)->name,
		          lane->failure);
	}
	lane->delivered = lane->running;
	writer_save(lane->states->writer);
	timer_set(lane->states->timer, span_ms(RUN_AFTER_MS));
}

static void on_ended(void *context, const struct program_end *end)
{
	struct lane *lane = context;
	char problem[PROGRAM_TEXT_BYTES];
	program_close(lane->program);
	lane->program = NULL;
	program_describe(end, &lane->given, problem, sizeof problem);
	finish(lane, program_status(end) == 0 ? NULL : problem);
}

static enum code start(struct lane *lane, struct entry change, struct error *error)
{
	const struct states *states = lane->states;
	const struct config *config = states->settings.config;
	char text[VARIABLES][VARIABLE_BYTES];
	const char *environment[VARIABLES + 1] = {NULL};
	(void)snprintf(text[0], VARIABLE_BYTES, "PATH=%s", CHILD_PATH);
	(void)snprintf(text[1], VARIABLE_BYTES, "FAILOVERD_EVENT=%s", words[change.state]);
	(void)snprintf(text[2], VARIABLE_BYTES, "FAILOVERD_CLUSTER=%s", config->cluster);
	(void)snprintf(text[3], VARIABLE_BYTES, "FAILOVERD_NODE=%s",
	               config->setup.members[config->setup.self].name);
	(void)snprintf(text[4], VARIABLE_BYTES, "FAILOVERD_ROLE=%s", role_of(lane)->name);
	(void)snprintf(text[5], VARIABLE_BYTES, "FAILOVERD_EPOCH=%" PRIu64, change.epoch);
	(void)snprintf(text[6], VARIABLE_BYTES, "FAILOVERD_PENALTY=%u", change.penalty);
	for (unsigned i = 0; i < VARIABLES; i++)
		environment[i] = text[i];
	if (states->account.error.code != CODE_OK) {
		*error = states->account.error;
		return error->code;
	}
	const struct child_options options = {.command = &config->roles[lane->role].notify_state,
	                                      .environment = environment,
	                                      .secret_files = &config->secret_files,
	                                      .directory = "",
	                                      .user = account_user(&states->account),
	                                      .name = "notify"};
	const struct program_events events = {.context = lane, .ended = on_ended};
	lane->given =
	    (struct given){.command = options.command, .secret_files = options.secret_files};
	return program_start(&lane->program, states->settings.loop, &options,
	                     config->notify_timeout, &events, error);
}

static bool is_pending(const struct lane *lane)
{
	return lane->count > 0 || lane->program != NULL;
}

/* A role that the file has dropped may have been renamed: its "standby" must not undo the "owner"
 * of the new name. */
static bool waits_for_dropped(const struct lane *lane)
{
	const struct states *states = lane->states;
	for (unsigned i = 0; i < states->count && !role_of(lane)->forgotten; i++)
		if (role_of(&states->lanes[i])->forgotten && is_pending(&states->lanes[i]))
			return true;
	return false;
}

/* One process in each turn. */
static void on_turn(void *context)
{
	struct states *states = context;
	struct error error;
	for (struct lane *lane = states->lanes; lane < states->lanes + states->count; lane++) {
		if (lane->count == 0 || lane->program != NULL || waits_for_dropped(lane))
			continue;
		const struct entry change = lane->waiting[0];
		memmove(lane->waiting, lane->waiting + 1, --lane->count * sizeof change);
		lane->running = change.state;
		lane->delivered = STATE_UNKNOWN;
		writer_save(states->writer);
		if (start(lane, change, &error) != CODE_OK)
			finish(lane, error.text);
		timer_set(states->timer, span_ms(RUN_AFTER_MS));
		return;
	}
}

/* --- changes */

/* While the role starts, stops or is adopted, and until the probes of the node have a result, it
 * stays in the state that it had. */
static enum state state_of(const struct host_role *role, enum state before, bool is_leaving)
{
	if (role->active)
		return role->is_up ? STATE_OWNER : before;
	if (is_leaving)
		return STATE_SHUTDOWN;
	if (host_role_lacks_only(role, FIT_CHECKING))
		return before;
	if (host_role_why(role)[0] != '\0')
		return STATE_UNFIT;
	return role->penalty == PENALTY_UNKNOWN ? before : STATE_STANDBY;
}

static void add(struct lane *lane, struct entry change)
{
	if (lane->count == WAITING_MAX) {
		log_write(lane->states->settings.log, LEVEL_WARNING,
		          "%s: notify_state is too slow: dropping the oldest of %d changes",
		          role_of(lane)->name, WAITING_MAX);
		memmove(lane->waiting, lane->waiting + 1, --lane->count * sizeof change);
	}
	lane->waiting[lane->count++] = change;
	lane->newest = change.state;
	timer_set(lane->states->timer, span_ms(RUN_AFTER_MS));
}

void states_update(struct states *states, bool is_leaving)
{
	for (unsigned i = 0; states != NULL && i < states->count; i++) {
		struct lane *lane = &states->lanes[i];
		const struct host_role *role = &states->settings.roles[lane->role];
		const enum state state = state_of(role, lane->newest, is_leaving);
		const unsigned penalty = role->penalty != PENALTY_UNKNOWN ? role->penalty : 0;
		if (state != lane->newest)
			add(lane, (struct entry){state, role->epoch, penalty});
	}
}

const char *states_failure(const struct states *states, uint8_t role)
{
	for (unsigned i = 0; states != NULL && i < states->count; i++)
		if (states->lanes[i].role == role && !role_of(&states->lanes[i])->retired)
			return states->lanes[i].failure;
	return "";
}

void states_retry(struct states *states, uint8_t role)
{
	for (unsigned i = 0; states != NULL && i < states->count; i++) {
		struct lane *lane = &states->lanes[i];
		if (lane->role == role && lane->failure[0] != '\0' && !is_pending(lane))
			lane->newest = STATE_UNKNOWN;
	}
}

bool states_are_pending(const struct states *states)
{
	for (unsigned i = 0; states != NULL && i < states->count; i++)
		if (is_pending(&states->lanes[i]))
			return true;
	return false;
}

/* --- opening */

static bool is_wanted(const struct config *config, uint8_t role)
{
	return config->roles[role].notify_state.word_count > 0 &&
	       setup_role_lists(&config->setup.roles[role], config->setup.self);
}

static enum code fill(struct states *states, struct error *error)
{
	const struct states_settings *settings = &states->settings;
	const struct writer_settings file = {.loop = settings->loop,
	                                     .log = settings->log,
	                                     .topic = "notify_state",
	                                     .consequence = "a reload may repeat it",
	                                     .context = states,
	                                     .encode = encode};
	size_t length = 0;
	enum code code = platform_boot(&states->boot, error);
	if (code == CODE_OK)
		code = writer_open(&states->writer, settings->run_dir, "notified", &file, error);
	if (code != CODE_OK)
		return code;
	states->timer = timer_open(settings->loop, on_turn, states);
	char *bytes =
	    writer_load(states->writer, sizeof states->boot + ROLES_MAX * RECORD_BYTES, &length);
	if (bytes == NULL || states->timer == NULL)
		code = error_set(error, CODE_SYSTEM, "out of memory");
	for (uint8_t r = 0; code == CODE_OK && r < settings->config->setup.role_count; r++)
		if (is_wanted(settings->config, r)) {
			states->lanes[states->count] = (struct lane){.states = states, .role = r};
			recall(&states->lanes[states->count++], bytes, length);
		}
	free(bytes);
	account_choose(&states->account, settings->config->notify_user, NULL);
	return code;
}

enum code states_open(struct states **states, const struct states_settings *settings,
                      struct error *error)
{
	unsigned count = 0;
	for (uint8_t r = 0; r < settings->config->setup.role_count; r++)
		count += is_wanted(settings->config, r);
	if (count == 0)
		return CODE_OK;
	struct states *made = calloc(1, sizeof *made + count * sizeof *made->lanes);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	const enum code code = fill(made, error);
	if (code == CODE_OK)
		*states = made;
	else
		states_close(made);
	return code;
}

void states_close(struct states *states)
{
	if (states == NULL)
		return;
	timer_close(states->timer);
	for (unsigned i = 0; i < states->count; i++)
		program_close(states->lanes[i].program);
	writer_close(states->writer);
	free(states);
}
