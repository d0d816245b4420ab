/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A short queue for each role. The hand-over record has the last state whose command has ended.
 */
#include "daemon/notify/states.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/timer.h"
#include "daemon/child/account.h"
#include "daemon/child/program.h"
#include "daemon/io/handover.h"
#include "daemon/platform/platform.h"
#include "proto/state/event.h"

enum {
	WAITING_MAX = 32,
	/* Commands are deferred by this long: starting a process takes a millisecond, which would
	 * delay a role and the leases. */
	RUN_AFTER_MS = 20,
	/* The role is down while its release is held, so a command that hangs is left behind. */
	HOLD_MS = 5000,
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
	struct account account;
	enum state newest; /* the last state that was queued, or delivered by an earlier worker */
	/* the last state delivered; unknown while a command runs, as it may be interrupted */
	enum state delivered;
	unsigned count;
	struct entry waiting[WAITING_MAX];
	enum state running;
	struct program *program; /* the running command, or NULL; owned */
	uint64_t held_epoch;     /* the epoch of a release that waits for the commands, or 0 */
	struct instant held_until;
	char failure[FAILURE_BYTES]; /* how the last finished command failed; "" if it succeeded */
};

struct states {
	struct states_settings settings;
	struct timer *timer; /* owned */
	unsigned count;
	struct lane lanes[];
};

static const struct setup_role *role_of(const struct lane *lane)
{
	return &lane->states->settings.config->setup.roles[lane->role];
}

/* --- the hand-over record */

static const struct keyvalue_field fields[] = {
    {"state", KEYVALUE_NUMBER, offsetof(struct lane, delivered), sizeof(enum state)},
    {"failure", KEYVALUE_TEXT, offsetof(struct lane, failure), FAILURE_BYTES},
};
static const struct keyvalue_format format = {"failoverd-notify-state 1", fields, 2, 2};

static void set_delivered(struct lane *lane, enum state state)
{
	lane->delivered = state;
	handover_save(lane->states->settings.handover, HANDOVER_NOTIFY_STATE, role_of(lane)->name,
	              &format, lane);
}

static void recall(struct lane *lane)
{
	if (handover_load(lane->states->settings.handover, HANDOVER_NOTIFY_STATE,
	                  role_of(lane)->name, &format, lane) &&
	    (unsigned)lane->delivered < STATES)
		lane->newest = lane->delivered;
}

/* --- the command. Only an operator has it repeated, and then for the present state. */

static void finish(struct lane *lane, const char *problem)
{
	lane->failure[0] = '\0';
	if (problem != NULL) {
		(void)snprintf(lane->failure, sizeof lane->failure, "notify_state for '%s': %.*s",
		               words[lane->running], PROGRAM_TEXT_BYTES - 1, problem);
		log_write(lane->states->settings.log, LEVEL_WARNING, "%s: %s", role_of(lane)->name,
		          lane->failure);
	}
	set_delivered(lane, lane->running);
	timer_set(lane->states->timer, span_ms(RUN_AFTER_MS));
}

static void on_ended(void *context, const struct program_end *end)
{
	struct lane *lane = context;
	char problem[PROGRAM_TEXT_BYTES];
	program_close(lane->program);
	lane->program = NULL;
	program_describe(end, &(struct given){0}, problem, sizeof problem);
	finish(lane, program_status(end) == 0 ? NULL : problem);
}

static enum code start(struct lane *lane, struct entry change, struct error *error)
{
	const struct states *states = lane->states;
	const struct config *config = states->settings.config;
	const bool is_retired = role_of(lane)->retired;
	const struct account *account = &lane->account;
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
	if (account->error.code != CODE_OK) {
		*error = account->error;
		return error->code;
	}
	const struct child_options options = {
	    .command = &config->roles[lane->role].notify_state,
	    .environment = environment,
	    .secret_files = is_retired ? &config->retired_secret_files : &config->secret_files,
	    .directory = "",
	    .user = account_user(account),
	    .name = "notify"};
	const struct program_events events = {.context = lane, .ended = on_ended};
	return program_start(&lane->program, states->settings.loop, &options,
	                     config->notify_timeout, &events, error);
}

static bool is_pending(const struct lane *lane)
{
	return lane->count > 0 || lane->program != NULL;
}

/* Returns whether the lane must wait for the commands of a role that the configuration has dropped.
 * That role may have been renamed: its "standby" must not undo the "owner" of the new name. */
static bool waits_for_dropped(const struct lane *lane)
{
	const struct states *states = lane->states;
	for (unsigned i = 0; i < states->count && !role_of(lane)->forgotten; i++)
		if (role_of(&states->lanes[i])->forgotten && is_pending(&states->lanes[i]))
			return true;
	return false;
}

static void end_holds(struct states *states)
{
	for (struct lane *lane = states->lanes; lane < states->lanes + states->count; lane++) {
		const uint64_t epoch = lane->held_epoch;
		if (epoch == 0)
			continue;
		if (is_pending(lane) && instant_before(platform_now(), lane->held_until)) {
			timer_set(states->timer, span_ms(RUN_AFTER_MS));
			continue;
		}
		lane->held_epoch = 0;
		states->settings.released(states->settings.context, lane->role, epoch);
	}
}

/* Starts the next waiting command, at most one process in each turn of the loop. */
static void on_turn(void *context)
{
	struct states *states = context;
	struct error error;
	end_holds(states);
	for (struct lane *lane = states->lanes; lane < states->lanes + states->count; lane++) {
		if (lane->count == 0 || lane->program != NULL || waits_for_dropped(lane))
			continue;
		const struct entry change = lane->waiting[0];
		memmove(lane->waiting, lane->waiting + 1, --lane->count * sizeof change);
		lane->running = change.state;
		set_delivered(lane, STATE_UNKNOWN);
		handover_flush(states->settings.handover);
		if (start(lane, change, &error) != CODE_OK)
			finish(lane, error.text);
		timer_set(states->timer, span_ms(RUN_AFTER_MS));
		return;
	}
}

/* --- changes */

/* Returns this node's state in the role. While the role starts, stops or is adopted, and until the
 * node's probes have a result, the previous state remains. */
static enum state state_of(const struct host_role *role, enum state before, bool is_leaving)
{
	if (role->active)
		return role->is_up ? STATE_OWNER : before;
	if (is_leaving)
		return STATE_SHUTDOWN;
	if (host_role_effect(role) == BARS_BRIEFLY)
		return before;
	if (host_role_effect(role) != ALLOWS)
		return STATE_UNFIT;
	return role->penalty == PENALTY_UNKNOWN ? before : STATE_STANDBY;
}

static void add(struct lane *lane, struct entry change)
{
	if (lane->count == WAITING_MAX) {
		log_write(lane->states->settings.log, LEVEL_WARNING,
		          "%s: the notify_state command is too slow: dropping the oldest of %d "
		          "queued state changes",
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
		/* A shutdown does not count a held release among the things that it waits for. */
		if (is_leaving)
			lane->held_until = INSTANT_PAST;
	}
}

bool states_hold_release(struct states *states, uint8_t role, uint64_t epoch, bool may_wait)
{
	if (may_wait)
		states_update(states, false);
	for (unsigned i = 0; states != NULL && i < states->count; i++) {
		struct lane *lane = &states->lanes[i];
		if (lane->role != role)
			continue;
		lane->held_epoch = may_wait && is_pending(lane) ? epoch : 0;
		lane->held_until = instant_plus(platform_now(), span_ms(HOLD_MS));
		timer_set(states->timer, span_ms(RUN_AFTER_MS));
		return lane->held_epoch != 0;
	}
	return false;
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

enum code states_open(struct states **states, const struct states_settings *settings,
                      struct error *error)
{
	unsigned count = 0;
	for (uint8_t r = 0; r < settings->config->setup.role_count; r++)
		count += is_wanted(settings->config, r);
	if (count == 0)
		return CODE_OK;
	struct states *made = calloc(1, sizeof *made + count * sizeof *made->lanes);
	if (made == NULL || (made->timer = timer_open(settings->loop, on_turn, made)) == NULL) {
		free(made);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	made->settings = *settings;
	for (uint8_t r = 0; r < settings->config->setup.role_count; r++)
		if (is_wanted(settings->config, r)) {
			struct lane *lane = &made->lanes[made->count++];
			*lane = (struct lane){.states = made, .role = r};
			account_choose(&lane->account,
			               account_of_commands(settings->config, r).text, NULL);
			recall(lane);
		}
	*states = made;
	return CODE_OK;
}

void states_close(struct states *states)
{
	if (states == NULL)
		return;
	timer_close(states->timer);
	for (unsigned i = 0; i < states->count; i++)
		program_close(states->lanes[i].program);
	free(states);
}
