/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd check-driver`: takes two copies through the life of a role, and checks every status
 * against failoverd-driver(7). It ends at the first failure, because each step builds on the last.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "config/command.h"
#include "config/replicated.h"
#include "config/value.h"
#include "daemon/cli/tools.h"
#include "daemon/platform/platform.h"
#include "daemon/tools/conformance/trial.h"
#include "daemon/tools/tools.h"
#include "proto/member.h"

enum {
	ASK_AGAIN_MS = 100,
	/* A write that must wait is watched for so long. */
	BLOCKED_MS = 2000,
	VALUE_BYTES = 32,
};

struct course {
	struct driver_trial trial;
	const char *client;                 /* NULL: there is none */
	struct copy_status last[INSTANCES]; /* state 0: there was none */
	uint64_t highest_durable[INSTANCES];
	bool has_run, is_async;
	uint64_t mark;             /* the position that the replica has to reach */
	unsigned writes;           /* so far */
	struct trial_run *blocked; /* owned; a write that waits */
	struct error error;
};

struct step {
	uint8_t on;
	enum copy_verb verb;
	bool with_other; /* as FAILOVERD_PRIMARY or FAILOVERD_WAIT_FOR */
	const char *reason;
	/* In place of a verb. */
	enum code (*check)(struct course *course, uint8_t on);
	const char *title;
	bool needs_sync, needs_client;
};

static uint8_t other_of(uint8_t instance)
{
	return instance == ALPHA ? BETA : ALPHA;
}

static const char *name_of(const struct course *course, uint8_t instance)
{
	return course->trial.setup.members[instance].name;
}

/* --- statuses */

/* What holds for every status. */
static enum code accept_status(struct course *course, uint8_t on,
                               const struct status_reader *reader)
{
	const struct copy_status *status = &reader->status;
	const bool runs = status->state == COPY_REPLICA || status->state == COPY_PRIMARY;
	struct error *error = &course->error;

	course->last[on] = *status;
	if (status->state == COPY_BROKEN)
		return error_set(error, CODE_INVALID, "state=broken: %s", reader->detail);
	if (status->durable > status->position && runs)
		return error_set(error, CODE_INVALID,
		                 "durable=%" PRIu64 " is beyond position=%" PRIu64, status->durable,
		                 status->position);
	if (runs && status->position < course->highest_durable[on])
		return error_set(error, CODE_INVALID,
		                 "position=%" PRIu64 " is below the earlier durable=%" PRIu64
		                 ", so the copy would be taken for a backup",
		                 status->position, course->highest_durable[on]);
	if (runs && course->has_run && status->is_async != course->is_async)
		return error_set(error, CODE_INVALID, "its mode has changed");
	if (status->durable > course->highest_durable[on])
		course->highest_durable[on] = status->durable;
	course->has_run |= runs;
	course->is_async = runs ? status->is_async : course->is_async;
	return CODE_OK;
}

/* CODE_NOT_FOUND: it succeeded, and printed no status. */
static enum code run_verb(struct course *course, const struct step *step, uint32_t data)
{
	struct driver_trial *trial = &course->trial;
	const bool waits = step->verb == VERB_PROMOTE || step->verb == VERB_WAIT_FOR;
	const uint8_t other = step->with_other ? other_of(step->on) : NO_MEMBER;
	const struct copy_order order = {.primary = waits ? NO_MEMBER : other,
	                                 .may_rewind = true,
	                                 .wait_for = waits ? member_bit(other) : 0,
	                                 .data = data};
	const char *verb = verb_word(step->verb);
	struct error *error = &course->error;
	struct command command;

	replicated_command(&trial->instances[step->on], verb, &command);
	struct trial_run *run = trial_start(trial, step->on, &command, &order,
	                                    step->reason != NULL ? step->reason : "", error);
	enum code code;

	if (run == NULL)
		return CODE_SYSTEM;
	if (!trial_wait(trial, run, trial->limit))
		code = error_set(error, CODE_TIMEOUT, "%s has not ended within --timeout", verb);
	else if ((code = status_reader_end(&run->reader, error)) == CODE_OK)
		code = accept_status(course, step->on, &run->reader);
	else if (code == CODE_NOT_FOUND && (!run->end.exited || run->end.status != 0))
		code =
		    error_set(error, CODE_INVALID, "%s failed: %s", verb,
		              run->lines.last[0] != '\0' ? run->lines.last : "it gave no reason");
	if (trial_finish(trial, run, step->verb == VERB_START) && step->verb != VERB_START &&
	    (code == CODE_OK || code == CODE_NOT_FOUND))
		return error_set(error, CODE_INVALID, "%s left a process behind; only start may",
		                 verb);
	return code;
}

static enum code ask_status(struct course *course, uint8_t on, uint32_t data)
{
	const enum code code = run_verb(course, &(struct step){.on = on}, data);

	return code == CODE_NOT_FOUND
	           ? error_set(&course->error, CODE_INVALID, "status printed no state")
	           : code;
}

/* Asks until `judge` accepts the status, for as long as that returns CODE_TIMEOUT. */
static enum code await_status(struct course *course, const struct step *step,
                              enum code (*judge)(struct course *, const struct step *))
{
	const struct instant end = instant_plus(platform_now(), course->trial.limit);

	for (;;) {
		enum code code = ask_status(course, step->on, course->trial.data);

		if (code != CODE_OK || (code = judge(course, step)) != CODE_TIMEOUT ||
		    instant_reached(platform_now(), end))
			return code;
		(void)trial_wait(&course->trial, NULL, span_ms(ASK_AGAIN_MS));
	}
}

/* --- verbs */

static enum code judge_verb(struct course *course, const struct step *step)
{
	enum {
		STOPPED = 1 << COPY_STOPPED | 1 << COPY_STOPPED_PRIMARY,
		REPLICA = 1 << COPY_REPLICA,
		PRIMARY = 1 << COPY_PRIMARY
	};
	static const unsigned results[COPY_VERBS] = {
	    [VERB_CREATE] = STOPPED | REPLICA,
	    [VERB_START] = REPLICA,
	    [VERB_STOP] = STOPPED,
	    [VERB_FOLLOW] = REPLICA,
	    [VERB_REBUILD] = STOPPED | REPLICA,
	    [VERB_PROMOTE] = PRIMARY,
	    [VERB_WAIT_FOR] = PRIMARY,
	    [VERB_CHECKPOINT] = PRIMARY,
	    [VERB_DEMOTE] = STOPPED | REPLICA,
	};
	const struct copy_status *status = &course->last[step->on];
	const unsigned allowed = results[step->verb];
	const uint8_t other = step->with_other ? other_of(step->on) : NO_MEMBER;
	const char *expected = step->with_other ? name_of(course, other) : "nobody";
	struct error *error = &course->error;

	if ((allowed >> status->state & 1) == 0)
		return error_set(error,
		                 status->state == COPY_STARTING ? CODE_TIMEOUT : CODE_INVALID,
		                 "state=%s; expected %s%s", copy_word(status->state),
		                 copy_word((enum copy_state)__builtin_ctz(allowed)),
		                 allowed == (STOPPED | REPLICA) ? " or replica" : "");
	if (status->data != course->trial.data)
		return error_set(error, CODE_INVALID, "its id is not FAILOVERD_DATA_ID, %08" PRIx32,
		                 course->trial.data);
	if (status->state == COPY_REPLICA && step->verb != VERB_REBUILD && status->follows != other)
		return error_set(error, CODE_INVALID, "`follows` has to name %s", expected);
	if (status->state == COPY_PRIMARY && !status->is_async && step->verb != VERB_CHECKPOINT &&
	    status->waits_for != member_bit(other))
		return error_set(error, CODE_INVALID, "`waits-for` has to name %s", expected);
	return CODE_OK;
}

/* The daemon believes a status that the verb prints, so that has to be right, too. */
static enum code try_verb(struct course *course, const struct step *step)
{
	if (step->verb == VERB_REBUILD)
		course->highest_durable[step->on] = 0;
	enum code code = run_verb(course, step, course->trial.data);

	if (code == CODE_OK && judge_verb(course, step) == CODE_INVALID)
		return CODE_INVALID;
	if (code != CODE_OK && code != CODE_NOT_FOUND)
		return code;
	return await_status(course, step, judge_verb);
}

/* --- other checks */

/* Without an id or a secret, so that a driver that does find real data leaves it alone. */
static enum code check_empty(struct course *course, uint8_t on)
{
	const enum code code = ask_status(course, on, 0);

	if (code != CODE_OK || course->last[on].state == COPY_EMPTY)
		return code;
	return error_set(
	    &course->error, CODE_INVALID,
	    "state=%s; do the parameters name only scratch data? No other verb was run",
	    copy_word(course->last[on].state));
}

/* `step` is on the primary. */
static enum code judge_replica(struct course *course, const struct step *step)
{
	const struct copy_status *status = &course->last[step->on];
	const uint8_t replica = other_of(step->on);

	if (!set_has(status->connected, replica))
		return error_set(&course->error, CODE_TIMEOUT, "its status has no replica.%s",
		                 name_of(course, replica));
	if (status->confirmed[replica] < course->mark)
		return error_set(&course->error, CODE_TIMEOUT,
		                 "replica.%s=%" PRIu64 " does not reach position=%" PRIu64,
		                 name_of(course, replica), status->confirmed[replica],
		                 course->mark);
	return CODE_OK;
}

static enum code check_caught_up(struct course *course, uint8_t on)
{
	const enum code code = ask_status(course, on, course->trial.data);

	course->mark = course->last[on].position;
	return code == CODE_OK ? await_status(course, &(struct step){.on = on}, judge_replica)
	                       : code;
}

static enum code judge_absent(struct course *course, const struct step *step)
{
	return course->last[step->on].connected == 0
	           ? CODE_OK
	           : error_set(&course->error, CODE_TIMEOUT, "its status still has replica.%s",
	                       name_of(course, other_of(step->on)));
}

static enum code check_absent(struct course *course, uint8_t on)
{
	return await_status(course, &(struct step){.on = on}, judge_absent);
}

/* --- the client */

static void name_value(const struct course *course, unsigned number, char value[VALUE_BYTES])
{
	(void)snprintf(value, VALUE_BYTES, "v%08" PRIx32 "n%u", course->trial.data, number);
}

/* Writes `value`; NULL: reads. */
static struct trial_run *start_client(struct course *course, uint8_t on, const char *value)
{
	struct command command = {0};

	command_add(&command, course->client);
	command_add(&command, value != NULL ? "write" : "read");
	if (value != NULL)
		command_add(&command, value);
	return trial_start(&course->trial, on, &command, NULL, "", &course->error);
}

static struct trial_run *start_write(struct course *course, uint8_t on)
{
	char value[VALUE_BYTES];

	name_value(course, course->writes++, value);
	return start_client(course, on, value);
}

/* Frees `run`, which may be NULL after a failure to start it. */
static enum code finish_client(struct course *course, struct trial_run *run)
{
	enum code code = CODE_OK;

	if (run == NULL)
		return CODE_SYSTEM;
	if (!trial_wait(&course->trial, run, course->trial.limit))
		code = error_set(&course->error, CODE_TIMEOUT, "the client still waits");
	else if (!run->end.exited || run->end.status != 0)
		code = error_set(&course->error, CODE_INVALID, "the client failed: %s",
		                 run->lines.last);
	else if (run->sought != NULL && !run->has_sought)
		code = error_set(&course->error, CODE_INVALID, "the acknowledged write %s is lost",
		                 run->sought);
	(void)trial_finish(&course->trial, run, false);
	return code;
}

static enum code check_write(struct course *course, uint8_t on)
{
	return finish_client(course, start_write(course, on));
}

static enum code check_blocked(struct course *course, uint8_t on)
{
	course->blocked = start_write(course, on);
	if (course->blocked == NULL)
		return CODE_SYSTEM;
	if (!trial_wait(&course->trial, course->blocked, span_ms(BLOCKED_MS)))
		return CODE_OK;
	return error_set(&course->error, CODE_INVALID,
	                 "it %s while the awaited replica was stopped",
	                 course->blocked->end.status == 0 ? "was acknowledged" : "failed");
}

static enum code check_released(struct course *course, uint8_t on)
{
	struct trial_run *run = course->blocked;

	(void)on;
	course->blocked = NULL;
	return finish_client(course, run);
}

static enum code check_given_up(struct course *course, uint8_t on)
{
	if (check_released(course, on) == CODE_OK)
		return error_set(&course->error, CODE_INVALID, "it was acknowledged");
	return CODE_OK;
}

static enum code check_refused(struct course *course, uint8_t on)
{
	const enum code code = finish_client(course, start_client(course, on, "refused"));

	if (code == CODE_OK)
		return error_set(&course->error, CODE_INVALID, "it was acknowledged");
	return code == CODE_INVALID ? CODE_OK : code;
}

static enum code check_read(struct course *course, uint8_t on)
{
	enum code code = CODE_OK;
	char value[VALUE_BYTES];

	for (unsigned i = 0; i < course->writes && code == CODE_OK; i++) {
		struct trial_run *run = start_client(course, on, NULL);

		name_value(course, i, value);
		if (run != NULL)
			run->sought = value;
		code = finish_client(course, run);
	}
	return code;
}

/* --- the course */

#define WRITE     .check = check_write, .title = "a write", .needs_client = true
#define CAUGHT_UP .check = check_caught_up, .title = "its replica catches up"

static const struct step steps[] = {
    {ALPHA, .check = check_empty, .title = "it is empty"},
    {BETA, .check = check_empty, .title = "it is empty"},
    {ALPHA, .verb = VERB_CREATE},
    {ALPHA, .verb = VERB_START},
    {ALPHA, .verb = VERB_PROMOTE},
    {ALPHA, WRITE},
    {BETA, .verb = VERB_REBUILD, .with_other = true},
    {BETA, .verb = VERB_START},
    {BETA, .verb = VERB_FOLLOW, .with_other = true},
    {ALPHA, CAUGHT_UP},
    {BETA, .check = check_refused, .title = "the replica refuses a write", .needs_sync = true,
     .needs_client = true},
    {ALPHA, .verb = VERB_WAIT_FOR, .with_other = true, .needs_sync = true},
    {ALPHA, WRITE},

    /* The replica is lost, and returns. */
    {BETA, .verb = VERB_STOP},
    {ALPHA, .check = check_absent, .title = "its replica is gone", .needs_sync = true},
    {ALPHA, .check = check_blocked, .title = "a write waits", .needs_sync = true,
     .needs_client = true},
    {ALPHA, .verb = VERB_WAIT_FOR, .needs_sync = true},
    {ALPHA, .check = check_released, .title = "that write continues", .needs_sync = true,
     .needs_client = true},
    {BETA, .verb = VERB_START},
    {BETA, .verb = VERB_FOLLOW, .with_other = true},
    {ALPHA, CAUGHT_UP},
    {ALPHA, .verb = VERB_WAIT_FOR, .with_other = true, .needs_sync = true},

    /* A planned move. */
    {ALPHA, .verb = VERB_CHECKPOINT},
    {ALPHA, WRITE},
    {ALPHA, .verb = VERB_DEMOTE, .reason = "move"},
    {BETA, .verb = VERB_PROMOTE, .with_other = true},
    {ALPHA, .verb = VERB_START},
    {ALPHA, .verb = VERB_FOLLOW, .with_other = true},
    {BETA, CAUGHT_UP},
    {BETA, .check = check_read, .title = "it has every write", .needs_client = true},
    {BETA, WRITE},

    /* A takeover. */
    {BETA, CAUGHT_UP},
    {BETA, .verb = VERB_DEMOTE, .reason = "lease-over"},
    {ALPHA, .verb = VERB_PROMOTE},
    {ALPHA, .check = check_read, .title = "it has every write", .needs_client = true},

    /* A demotion while a write waits. */
    {BETA, .verb = VERB_STOP},
    {ALPHA, .verb = VERB_WAIT_FOR, .with_other = true, .needs_sync = true},
    {ALPHA, .check = check_blocked, .title = "a write waits", .needs_sync = true,
     .needs_client = true},
    {ALPHA, .verb = VERB_DEMOTE, .reason = "shutdown"},
    {ALPHA, .check = check_given_up, .title = "that write is given up", .needs_sync = true,
     .needs_client = true},
    {ALPHA, .verb = VERB_STOP},
};

static bool take_step(struct course *course, const struct step *step)
{
	enum code code =
	    step->check != NULL ? step->check(course, step->on) : try_verb(course, step);
	const bool is_repeated = code == CODE_OK && step->check == NULL;

	if (is_repeated)
		code = try_verb(course, step);
	(void)printf("%-6s %s: %s", code == CODE_OK ? "ok" : "FAILED", name_of(course, step->on),
	             step->check != NULL ? step->title : verb_word(step->verb));
	if (code != CODE_OK)
		(void)printf("%s: %s", is_repeated ? ", when repeated" : "",
		             course->trial.is_interrupted ? "interrupted" : course->error.text);
	(void)putchar('\n');
	(void)fflush(stdout);
	return code == CODE_OK;
}

/* Servers that have detached cannot be killed on every host. */
static void stop_servers(struct course *course)
{
	course->trial.is_interrupted = false;
	(void)trial_finish(&course->trial, course->blocked, false);
	for (uint8_t i = 0; i < INSTANCES && course->trial.server_count > 0; i++)
		(void)run_verb(course, &(struct step){.on = i, .verb = VERB_STOP},
		               course->trial.data);
}

static enum exit_code take_steps(struct course *course, const struct options *options)
{
	for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
		if ((steps[i].needs_sync && course->is_async) ||
		    (steps[i].needs_client && course->client == NULL) ||
		    take_step(course, &steps[i]))
			continue;
		stop_servers(course);
		return EXIT_REFUSED;
	}
	(void)printf("%s passes as %s driver%s; %s can be removed\n", options->operands[0],
	             course->is_async ? "an asynchronous" : "a synchronous",
	             course->client == NULL ? ", but no write was tried without --client" : "",
	             options->operands[1]);
	return EXIT_DONE;
}

enum exit_code tool_check_driver(const struct options *options)
{
	const char *client = option_text(options, &driver_client);
	bool has_scratch = false;

	for (int i = 2; i < options->operand_count; i++)
		has_scratch |= strstr(options->operands[i], "%d") != NULL;
	if (!has_scratch)
		return command_misused(options,
		                       "no parameter has %d, so the driver would use real data");
	if (!value_is_absolute(options->operands[1]) ||
	    (client != NULL && (!value_is_absolute(client) || strlen(client) >= CONFIG_PATH_BYTES)))
		return command_misused(options, "DIRECTORY and --client must be absolute paths");
	struct course *course = calloc(1, sizeof *course);

	if (course == NULL)
		return command_fail(options, "out of memory");
	course->client = client;
	const enum exit_code result = trial_open(&course->trial, options, &course->error) == CODE_OK
	                                  ? take_steps(course, options)
	                                  : command_fail(options, "%s", course->error.text);

	trial_close(&course->trial);
	free(course);
	return result;
}
