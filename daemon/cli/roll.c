/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd roll`: a command for each member, one at a time, while the others keep the roles: for
 * upgrades and reboots. Those without a role come first, this host last. The command runs on this
 * host and has to reach the others by itself. After an interruption the same command line continues
 * with the member whose turn it was.
 */
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/client.h"
#include "daemon/cli/gather.h"
#include "daemon/cli/procedure.h"
#include "daemon/cli/roll_alone.h"
#include "daemon/cli/roll_progress.h"
#include "daemon/cli/transport.h"
#include "daemon/cli/turns.h"
#include "daemon/cli/view_values.h"
#include "daemon/state/roll_lock.h"

enum {
	ASK_AGAIN_MS = 500,
	/* All members have to be well for this long. */
	SETTLED_MS = 5000,
	FACTS_MS = 2000,
	/* A daemon ends the check of its host after a minute; an older one does not answer. */
	CHECK_MS = 65000,
	LACK_BYTES = 256,
};

struct roll {
	const struct options *options;
	struct turns turns;
	struct roll_progress progress;
};

/* Whether all members are well, `except` one whose turn was interrupted ("": none): it is to be
 * repaired. If not, and `says_why` is set, prints the first reason. */
static bool is_well(const cJSON *status, const char *except, bool says_why)
{
	const cJSON *problem = cJSON_GetArrayItem(view_get(status, "problems"), 0);
	const cJSON *member;

	if (except[0] == '\0' && !view_is(status, "healthy")) {
		if (says_why)
			(void)fprintf(stderr, "failoverd: roll: %s\n",
			              problem == NULL ? "not healthy"
			                              : cJSON_GetStringValue(problem));
		return false;
	}
	cJSON_ArrayForEach(member, view_get(status, "members"))
	{
		const char *name = view_text(member, "name", "?");

		if (turns_is_up(member) || strcmp(name, except) == 0)
			continue;
		if (says_why)
			(void)fprintf(stderr, "failoverd: roll: %s is %s\n", name,
			              view_text(member, "state", "?"));
		return false;
	}
	return true;
}

static enum exit_code fail(const struct error *error)
{
	(void)fprintf(stderr, "failoverd: roll: %s\n", error->text);
	if (error->code != CODE_EXISTS)
		(void)fputs("failoverd: roll: it records its progress there: run it as root, with "
		            "the --state-dir of the daemon\n",
		            stderr);
	return EXIT_REFUSED;
}

static enum exit_code read_progress(struct roll *roll, const cJSON *status)
{
	char names[MEMBERS_MAX][NAME_BYTES];
	unsigned count = 0;
	const cJSON *member;
	struct error error;

	cJSON_ArrayForEach(member, view_get(status, "members"))
	{
		if (count < MEMBERS_MAX)
			(void)snprintf(names[count++], NAME_BYTES, "%s",
			               view_text(member, "name", "?"));
	}
	/* Not every user can read it, but all may see the order. */
	if (roll_progress_read(&roll->progress, roll->options, names, count, &error) == CODE_OK ||
	    roll->options->dry_run)
		return EXIT_DONE;
	return fail(&error);
}

static enum exit_code plan(struct roll *roll)
{
	cJSON *status = NULL;
	enum exit_code result = client_status(roll->options, &status);
	const cJSON *member;

	if (result == EXIT_DONE)
		result = read_progress(roll, status);
	if (result == EXIT_DONE && !is_well(status, roll->progress.turn, true))
		result = EXIT_REFUSED;
	cJSON_ArrayForEach(member, view_get(status, "members"))
	{
		const char *name = view_text(member, "name", "?");

		if (!view_is_passive(member))
			turns_add(&roll->turns, status, name,
			          strcmp(view_text(member, "kind", ""), "node") == 0);
	}
	if (result == EXIT_DONE &&
	    !turns_leave_out(&roll->turns, status, "roll", roll->options->without))
		result = EXIT_USAGE;
	turns_put_first(&roll->turns, roll->progress.turn);
	cJSON_Delete(status);
	return result;
}

/* --- the command */

static bool run(const struct options *options, const char *member)
{
	const struct transport transport = {"roll", options->operands, options->operand_count};
	const int code = transport_run(&transport, member, NULL, NULL, (struct span){0});

	if (code > 0)
		(void)fprintf(stderr,
		              "failoverd: roll: the command for %s ended with exit code %d\n",
		              member, code);
	return code == 0;
}

/* --- one member */

/* Waits until all members have been well for SETTLED_MS. The daemon of this host may restart
 * meanwhile. */
static bool wait_until_well(const struct options *options, const char *member)
{
	const uint64_t end = uv_hrtime() + (uint64_t)options->timeout.ns;
	uint64_t since = 0;

	while (uv_hrtime() < end) {
		struct client *client = NULL;
		const struct client_question question = {.verb = "status"};
		cJSON *status = NULL;
		struct error error;
		const bool well = client_open(&client, options->run_dir, span_ms(ASK_AGAIN_MS),
		                              &error) == CODE_OK &&
		                  client_ask(client, &question, &error) == CODE_OK &&
		                  client_next(client, &status, &error) == CODE_OK &&
		                  is_well(status, "", false);

		cJSON_Delete(status);
		client_close(client);
		since = !well ? 0 : since == 0 ? uv_hrtime() : since;
		if (since != 0 && uv_hrtime() - since >= SETTLED_MS * UINT64_C(1000000))
			return true;
		uv_sleep(ASK_AGAIN_MS);
	}
	(void)fprintf(stderr,
	              "failoverd: roll: not all members are well again after %s; see "
	              "`failoverd status`\n",
	              member);
	return false;
}

/* The first reason why the member could not run one of its roles, as it finds now; "": none. */
static void find_lack(const struct options *options, const char *member, char out[LACK_BYTES])
{
	const struct gather_question question = {"roll", "facts", member, span_ms(FACTS_MS)};
	const struct span limit =
	    options->timeout.ns < span_ms(CHECK_MS).ns ? options->timeout : span_ms(CHECK_MS);
	cJSON *found = NULL;
	struct error error;

	if (gather_refresh(options->run_dir, member, limit, &error) != CODE_OK ||
	    gather_quietly(options->run_dir, &question, &found, &error) != CODE_OK) {
		(void)snprintf(out, LACK_BYTES, "%.*s", LACK_BYTES - 1, error.text);
		return;
	}
	const cJSON *answer = view_named(view_get(found, "members"), member);
	const cJSON *facts = view_get(answer, "document");
	const cJSON *lack = cJSON_GetArrayItem(view_get(view_get(facts, "check"), "missing"), 0);

	if (lack == NULL)
		lack = cJSON_GetArrayItem(view_get(facts, "unfit"), 0);
	(void)snprintf(out, LACK_BYTES, "%s",
	               cJSON_IsString(lack) ? lack->valuestring : view_text(answer, "error", ""));
	cJSON_Delete(found);
}

/* A command that breaks what a standby does not run disturbs nothing in the status, and would go on
 * to break every other node. */
static bool wait_until_ready(const struct options *options, const char *member)
{
	const uint64_t end = uv_hrtime() + (uint64_t)options->timeout.ns;
	char lack[LACK_BYTES];

	for (;;) {
		find_lack(options, member, lack);
		if (lack[0] == '\0')
			return true;
		if (uv_hrtime() >= end)
			break;
		uv_sleep(ASK_AGAIN_MS);
	}
	(void)fprintf(stderr, "failoverd: roll: %s is not ready: %s\n", member, lack);
	return false;
}

/* Whether an earlier roll already ran the command for this member. It may have rebooted this host,
 * and the roll ended with it. */
static bool has_run(const struct roll *roll, const struct member_turn *turn)
{
	const struct roll_progress *progress = &roll->progress;

	if (strcmp(progress->turn, turn->name) != 0)
		return false;
	if (!turn->is_self || progress->step != ROLL_COMMAND || !progress->has_rebooted)
		return progress->step == ROLL_SETTLE;
	(void)puts("this host was rebooted while the command ran: it counts as done");
	return true;
}

static bool record(struct roll *roll, const struct member_turn *turn, enum roll_step step)
{
	struct error error;

	if (roll_progress_begin(&roll->progress, turn->name, step, &error) == CODE_OK)
		return true;
	(void)fail(&error);
	return false;
}

/* One whose turn was interrupted may be down: then it has no role to give away. */
static bool drain(const struct member_turn *turn, const struct options *one)
{
	return !turn->is_node || !turn->is_up || command_drain(one) == EXIT_DONE;
}

/* The command may take this member down, so no other may be missing then: one may have failed
 * during the drain, or somebody works on it. */
static bool are_others_there(const struct roll *roll, const struct member_turn *turn)
{
	cJSON *status = NULL;
	const cJSON *member;
	bool is_so =
	    client_status(roll->options, &status) == EXIT_DONE && is_well(status, turn->name, true);

	cJSON_ArrayForEach(member, view_get(status, "members"))
	{
		const char *name = view_text(member, "name", "?");

		if (!is_so || !view_is(member, "paused") || strcmp(name, turn->name) == 0)
			continue;
		(void)fprintf(stderr,
		              "failoverd: roll: %s is paused: does somebody work on it? If not, "
		              "`failoverd resume %s` first\n",
		              name, name);
		is_so = false;
	}
	cJSON_Delete(status);
	return is_so;
}

/* Whether all roles would keep running through the last step. If not, prints why. */
static bool is_harmless(struct procedure *procedure, const struct options *options, bool loses_last)
{
	procedure->loses_last = loses_last;
	if (procedure_plan_patiently(procedure, options, "roll") != EXIT_DONE)
		return false;
	if (procedure_judge(procedure) == PROCEDURE_HARMLESS)
		return true;
	(void)fprintf(stderr, "failoverd: roll: refused, since %s %s:\n", procedure->last,
	              loses_last ? "must not go down" : "could not be drained");
	(void)procedure_print(procedure, stderr);
	return false;
}

/* A member that answers may still be unable to vote for the owner of a role. */
static bool may_go_down(const struct roll *roll, const struct member_turn *turn)
{
	struct procedure procedure = {0};

	procedure_add_step(&procedure, turn->name);
	const bool may = !turn->is_up || is_harmless(&procedure, roll->options, true);

	procedure_clear(&procedure);
	return may;
}

/* Up to the command. If that is not reached, the node is left as it was found. */
static bool prepare(struct roll *roll, const struct member_turn *turn, const struct options *one)
{
	const bool is_continued = strcmp(roll->progress.turn, turn->name) == 0;
	const enum roll_step step = is_continued ? roll->progress.step : ROLL_DRAIN;
	struct error error;

	if (!are_others_there(roll, turn) || !record(roll, turn, step))
		return false;
	const bool is_drained = drain(turn, one);

	if (is_drained && roll_is_alone(roll->options, turn->name, true) &&
	    are_others_there(roll, turn) && may_go_down(roll, turn) &&
	    record(roll, turn, ROLL_COMMAND))
		return true;
	if (step != ROLL_DRAIN || (turn->is_paused && !is_continued))
		return false;
	/* A drain that fails undoes its own pause, but not that of an interrupted roll. */
	if (turn->is_node && (is_drained || turn->is_paused) && command_resume(one) != EXIT_DONE)
		return false;
	if (roll_progress_abandon(&roll->progress, &error) != CODE_OK)
		(void)fail(&error);
	return false;
}

static enum exit_code take_turn(struct roll *roll, const struct member_turn *turn)
{
	struct options one = *roll->options;
	struct error error;

	one.operands[0] = turn->name;
	one.operands[1] = NULL;
	one.operand_count = 1;
	(void)printf("== %s\n", turn->name);
	if (turn->is_self)
		(void)puts("if the command reboots this host, type the same `failoverd roll` again "
		           "when it is up");
	(void)fflush(stdout); /* before the command prints, and before this process may be lost */
	const bool is_ready =
	    has_run(roll, turn) || (prepare(roll, turn, &one) && run(roll->options, turn->name));

	if (!is_ready || !record(roll, turn, ROLL_SETTLE) ||
	    !wait_until_well(roll->options, turn->name) ||
	    !wait_until_ready(roll->options, turn->name)) {
		/* The command may have left the host half changed: no role may return to it. */
		if (turn->is_node && strcmp(roll->progress.turn, turn->name) == 0)
			(void)fprintf(
			    stderr,
			    "failoverd: roll: %s stays paused; `failoverd resume %s` when it "
			    "is well, or type the same command to continue\n",
			    turn->name, turn->name);
		return EXIT_REFUSED;
	}
	const enum exit_code resumed = turn->is_node ? command_resume(&one) : EXIT_DONE;

	if (resumed != EXIT_DONE)
		return resumed;
	return roll_progress_finish(&roll->progress, &error) == CODE_OK ? EXIT_DONE : fail(&error);
}

static void tell_progress(const struct roll_progress *progress)
{
	if (progress->done_count == 0 && progress->turn[0] == '\0')
		return;
	(void)printf("continuing:");
	for (unsigned i = 0; i < progress->done_count; i++)
		(void)printf("%s %s", i == 0 ? "" : ",", progress->done[i]);
	(void)printf("%s (to start over, remove %s)\n",
	             progress->done_count == 0   ? " no member is done"
	             : progress->done_count == 1 ? " is done"
	                                         : " are done",
	             progress->path);
}

static bool is_due(const struct roll *roll, const struct member_turn *turn)
{
	return !turn->is_left_out && !roll_progress_is_done(&roll->progress, turn->name);
}

/* Plans the drain and the loss of each member, from where the turn before leaves the roles. A role
 * that stops for good would keep the roll waiting for a healthy cluster. */
static enum exit_code check_turns(const struct roll *roll, bool is_after_turn)
{
	struct procedure procedure = {.is_unsettled = is_after_turn};
	enum exit_code result = EXIT_DONE;
	bool is_first = true;

	for (unsigned i = 0; i < roll->turns.count && result == EXIT_DONE; i++) {
		const struct member_turn *turn = &roll->turns.items[i];
		const bool is_continued = strcmp(roll->progress.turn, turn->name) == 0;

		if (!is_due(roll, turn))
			continue;
		if (is_first && !is_continued && !are_others_there(roll, turn))
			return EXIT_REFUSED;
		is_first = false;
		/* What the interrupted node can take is known only after its turn. */
		if (is_continued)
			break;
		procedure_add_step(&procedure, turn->name);
		if (turn->is_node && (!procedure_can_pause(roll->options, "roll", turn->name) ||
		                      !is_harmless(&procedure, roll->options, false)))
			result = EXIT_REFUSED;
		else if (!is_harmless(&procedure, roll->options, true))
			result = EXIT_REFUSED;
	}
	procedure_clear(&procedure);
	return result;
}

enum exit_code command_roll(const struct options *options)
{
	struct roll roll = {.options = options};
	struct error error;

	if (!options->dry_run && roll_lock_take(options->state_dir, &error) != CODE_OK)
		return fail(&error);
	enum exit_code result = plan(&roll);

	if (result == EXIT_DONE && !options->dry_run &&
	    !roll_is_alone(options, roll.progress.turn, false))
		result = EXIT_REFUSED;
	if (result == EXIT_DONE)
		tell_progress(&roll.progress);
	if (result == EXIT_DONE)
		result = check_turns(&roll, false);
	for (unsigned i = 0; i < roll.turns.count && result == EXIT_DONE; i++) {
		const struct member_turn *turn = &roll.turns.items[i];

		if (!is_due(&roll, turn))
			continue;
		if (options->dry_run)
			(void)printf("%s\n", turn->name);
		else if ((result = take_turn(&roll, turn)) == EXIT_DONE)
			result = check_turns(&roll, true);
	}
	if (result == EXIT_DONE && !options->dry_run)
		roll_progress_end(&roll.progress);
	return result;
}
