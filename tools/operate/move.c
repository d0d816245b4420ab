/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd move`. With --wait it follows the role until it is up on its target or elsewhere, and
 * subscribes before it sends the request, so that no phase is missed.
 */
#include "tools/operate/move.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/wait.h"
#include "proto/base/limits.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/client/gather.h"
#include "tools/client/outcome.h"
#include "tools/client/turns.h"
#include "tools/operate/copies.h"
#include "tools/operate/procedure.h"

static const struct cli_option home_option = {
    .name = "--home", .help = "move the role to the first node in its list of nodes"};
static const struct cli_option loss_option = {
    .name = "--accept-data-loss",
    .help = "use the data on NODE, although another node may have newer or other data"};

struct where {
	char owner[NAME_BYTES];     /* the role's owner, or "" */
	char releasing[NAME_BYTES]; /* the node that is releasing the role, or "" */
	char phase[NAME_BYTES];
	double epoch;
};

struct move {
	const struct options *options;
	const char *role;
	bool is_quiet, is_step;
	struct procedure procedure;
	struct copy_request request;
	uint64_t began; /* when the move began; a uv_hrtime value, like the times below */
	uint64_t stopping_at, up_at, ends;
	bool waits;    /* the target cannot take the role yet */
	bool is_there; /* the role was already on the target */
	bool accepted, stopping, released, taken;
	char target[NAME_BYTES];
	char giver[NAME_BYTES]; /* the last owner before the move was accepted, or "" */
	/* where the role was when the move was accepted; another move may have come first */
	struct where from;
	struct where now;
};

enum verdict_of_move { MOVE_GOES_ON, MOVE_DONE, MOVE_FAILED, MOVE_LATER };

/* The delay before asking again after a refusal that may be temporary. */
enum { ASK_AGAIN_MS = 200 };
/* The polling interval for a role that takes longer than the default --timeout. */
enum { RECHECK_MS = 5000 };

static enum exit_code fail(const struct options *options, const struct error *error)
{
	command_note_failure(options, error->text);
	return client_failed("move", error);
}

static enum exit_code print_refusal(const struct options *options, const cJSON *answer)
{
	command_note_failure(options, json_string(answer, "error", ""));
	return client_print("move", answer);
}

static void read_where(const cJSON *answer, struct where *where)
{
	(void)snprintf(where->owner, sizeof where->owner, "%s", json_string(answer, "owner", ""));
	(void)snprintf(where->releasing, sizeof where->releasing, "%s",
	               json_string(answer, "releasing", ""));
	(void)snprintf(where->phase, sizeof where->phase, "%s", json_string(answer, "phase", ""));
	where->epoch = json_double(answer, "epoch");
}

static void print_phase(const struct move *move, const char *phase, const char *who)
{
	const uint64_t us = (uv_hrtime() - move->began) / 1000;

	if (move->is_quiet)
		return;
	(void)printf("%6" PRIu64 ".%" PRIu64 " ms  %s%s\n", us / 1000, us % 1000 / 100, phase, who);
	(void)fflush(stdout);
}

static void print_giver(const struct move *move, const char *phase)
{
	if (move->giver[0] != '\0')
		print_phase(move, phase, move->giver);
}

/* Remembers the current owner, which may have released the role by the time its answer arrives. */
static void note_giver(struct move *move)
{
	const char *name = move->now.owner[0] != '\0' ? move->now.owner : move->now.releasing;

	if (name[0] != '\0')
		memcpy(move->giver, name, sizeof move->giver);
}

/* Prints the phases that have passed since the last report. */
static enum verdict_of_move compare(struct move *move)
{
	const bool is_newer = move->now.epoch > move->from.epoch;
	const bool elsewhere = move->now.owner[0] == '\0' || is_newer ||
	                       strcmp(move->now.owner, move->from.owner) != 0;
	const bool on_target = strcmp(move->now.owner, move->target) == 0;

	if (!move->accepted)
		return MOVE_GOES_ON;
	if (elsewhere && !move->stopping) {
		move->stopping = true;
		move->stopping_at = uv_hrtime();
		print_giver(move, "stopping on ");
	}
	if (elsewhere && move->now.releasing[0] == '\0' && !move->released) {
		move->released = true;
		print_giver(move, "released by ");
	}
	if (move->now.owner[0] == '\0' && move->taken &&
	    (move->is_step || procedure_is_disarmed(move->options))) {
		command_complain(move->options, "move",
		                 "role %s did not start on %s: see the log of that node",
		                 move->role, move->target);
		return MOVE_FAILED;
	}
	if (move->now.owner[0] == '\0')
		return MOVE_GOES_ON;
	/* The move has failed if another node owns the role under a new epoch. Under the old epoch,
	 * the earlier owner may merely still be listed. */
	if (is_newer && !on_target) {
		command_complain(
		    move->options, "move",
		    "role %s did not start on %s; node %s owns it now: see the log of %s",
		    move->role, move->target, move->now.owner, move->target);
		return MOVE_FAILED;
	}
	if (elsewhere && on_target && !move->taken) {
		move->taken = true;
		print_phase(move, "acquired by ", move->target);
	}
	if (on_target && strcmp(move->now.phase, "up") == 0) {
		move->up_at = uv_hrtime();
		print_phase(move, "up on ", move->target);
		return MOVE_DONE;
	}
	return MOVE_GOES_ON;
}

static bool is_there_already(const cJSON *answer)
{
	return json_equals(answer, "verdict", verdict_word(VERDICT_ALREADY));
}

static enum verdict_of_move hear(struct move *move, const cJSON *answer)
{
	const bool refused = cJSON_IsFalse(json_get(answer, "ok"));

	if (refused && cJSON_HasObjectItem(answer, "passes")) {
		if (!move->waits)
			print_phase(move, "waiting: ", json_string(answer, "error", ""));
		move->waits = true;
		return MOVE_LATER;
	}
	if (refused) {
		(void)print_refusal(move->options, answer);
		procedure_explain(&move->procedure);
		return MOVE_FAILED;
	}
	if (cJSON_HasObjectItem(answer, "verdict")) {
		move->accepted = true;
		move->is_there = is_there_already(answer);
		read_where(answer, &move->from);
		move->now = move->from;
		note_giver(move);
		(void)snprintf(move->target, sizeof move->target, "%s",
		               json_string(answer, "target", ""));
		print_phase(move, "accepted: ", json_string(answer, "text", ""));
	} else {
		read_where(answer, &move->now);
		if (!move->accepted)
			note_giver(move);
	}
	return compare(move);
}

static void print_expired(const struct move *move)
{
	command_complain(move->options, "move", "timed out waiting for the move: %s is %s%s%s",
	                 move->role,
	                 move->now.owner[0] == '\0' ? "without an owner" : move->now.phase,
	                 move->now.owner[0] == '\0' ? "" : " on ", move->now.owner);
}

/* Returns whether the role is being stopped or started, which the timeouts of its resources limit.
 * A failed stop has no limit, and is reported instead. */
static bool is_under_way(const struct move *move)
{
	cJSON *status = NULL;
	const cJSON *node;
	bool is = move->accepted &&
	          (move->now.releasing[0] != '\0' || strcmp(move->now.phase, "starting") == 0) &&
	          client_status(move->options, &status) == EXIT_DONE;

	cJSON_ArrayForEach(node,
	                   json_get(json_named(json_get(status, "roles"), move->role), "nodes"))
	{
		if (!json_is(node, "may_still_run"))
			continue;
		command_complain(move->options, "move",
		                 "role %s may still run on %s: see `failoverd status`", move->role,
		                 json_string(node, "member", "?"));
		is = false;
	}
	cJSON_Delete(status);
	return is;
}

/* Returns whether the role has replicated data; only then does its plan have "writes_wait". */
static bool has_copies(const struct procedure *procedure)
{
	return json_get(json_named(json_get(procedure->plan, "roles"), procedure->role),
	                "writes_wait") != NULL;
}

/* Prints the plan if it affects other roles. Only the owner can refuse the move. */
static enum exit_code announce(struct procedure *procedure, const struct options *options,
                               bool is_quiet)
{
	const enum exit_code result = procedure_plan(procedure, options, NULL);

	if (!is_quiet && procedure_judge(procedure) != PROCEDURE_REFUSED &&
	    procedure_print(procedure, NULL) > 1)
		(void)procedure_print(procedure, stdout);
	if (!is_quiet && has_copies(procedure))
		copies_warn_of_move(options, procedure->role);
	return result;
}

static bool has_lost_target(const struct move *move)
{
	cJSON *status = NULL;
	const bool has = client_status(move->options, &status) == EXIT_DONE &&
	                 !turns_is_up(json_named(json_get(status, "members"), move->target));

	cJSON_Delete(status);
	if (has)
		command_complain(move->options, "move", "%s is unreachable", move->target);
	return has;
}

/* Waits for the target's data copy. The timeout for the move itself starts when the copy has caught
 * up. */
static enum code await_copy(struct client *client, struct move *move, cJSON **answer,
                            struct error *error)
{
	const enum code code = copy_request_receive(&move->request, client, answer, error);

	client_extend(client, move->options->timeout);
	move->ends = uv_hrtime() + (uint64_t)move->options->timeout.ns;
	return code;
}

/* Receives the next answer, like client_receive. During a drain the old owner is paused and cannot
 * take the role back, so losing the target causes no answer. The function therefore polls for that
 * loss, and returns CODE_DENIED for it. */
static enum code next_answer(struct client *client, struct move *move, cJSON **answer,
                             struct error *error)
{
	if (!move->accepted && !move->waits && has_copies(&move->procedure))
		return await_copy(client, move, answer, error);
	if (!move->is_step || !move->accepted)
		return client_receive(client, answer, error);
	for (;;) {
		client_extend(client, span_ms(ASK_AGAIN_MS));
		const enum code code = client_receive(client, answer, error);

		if (code != CODE_TIMEOUT || uv_hrtime() >= move->ends)
			return code;
		if (has_lost_target(move))
			return error_set(error, CODE_DENIED,
			                 "the target node of the move is unreachable");
	}
}

static enum exit_code watch_move(struct client *client, struct move *move)
{
	enum verdict_of_move verdict = MOVE_GOES_ON;
	bool asked = false;
	struct error error;

	while (verdict == MOVE_GOES_ON) {
		cJSON *answer = NULL;
		enum code code = next_answer(client, move, &answer, &error);

		if (code == CODE_DENIED && move->accepted)
			return EXIT_REFUSED;
		if (code == CODE_TIMEOUT && !move->options->has_timeout && is_under_way(move)) {
			client_extend(client, span_ms(RECHECK_MS));
			move->ends = uv_hrtime() + (uint64_t)span_ms(RECHECK_MS).ns;
			continue;
		}
		if (code == CODE_TIMEOUT && asked) {
			print_expired(move);
			return EXIT_REFUSED;
		}
		if (code != CODE_OK)
			return fail(move->options, &error);
		verdict = hear(move, answer);
		cJSON_Delete(answer);
		if (verdict == MOVE_LATER) {
			(void)wait_again(INSTANT_NEVER, ASK_AGAIN_MS);
			verdict = MOVE_GOES_ON;
		} else if (asked || verdict != MOVE_GOES_ON) {
			continue;
		}
		(void)announce(&move->procedure, move->options, move->is_quiet || move->is_step);
		if (!asked)
			move->began = uv_hrtime();
		asked = true;
		if (move->waits || !has_copies(&move->procedure))
			move->request.request.limit = move->options->timeout;
		if (client_send(client, &move->request.request, &error) != CODE_OK)
			return fail(move->options, &error);
	}
	return verdict == MOVE_DONE ? EXIT_DONE : EXIT_REFUSED;
}

/* Waits for the other roles that the move affects. A follower is waited for even if the plan was
 * uncertain, but not if it was down before. */
static enum exit_code await_others(const struct move *move)
{
	const cJSON *roles = json_get(move->procedure.plan, "roles"), *role;
	enum exit_code result = EXIT_DONE;

	cJSON_ArrayForEach(role, roles)
	{
		const char *name = json_string(role, "name", "?"),
			   *owner = json_string(role, "owner", NULL);
		const char *next = procedure_follows(roles, role, move->role)
		                       ? move->target
		                       : json_string(role, "next", NULL);

		if (result != EXIT_DONE || owner == NULL || next == NULL ||
		    strcmp(owner, next) == 0 || strcmp(name, move->role) == 0)
			continue;
		result = procedure_await(move->options, name, owner, next);
		if (result == EXIT_DONE)
			print_phase(move, "up: ", name);
	}
	return result;
}

/* Reports members with slow disks. A move waits for the target's disk and, with fencing or
 * replicated data, for the voters' disks. */
static void name_slow_disks(const struct options *options)
{
	enum { ANSWER_MS = 500, SLOW_MS = 200 };
	const struct gather_question question = {"move", "facts", NULL, span_ms(ANSWER_MS)};
	cJSON *found = NULL;
	const cJSON *member;
	struct error error;

	if (gather_quietly(options->run_dir, &question, &found, &error) != CODE_OK)
		return;
	cJSON_ArrayForEach(member, json_get(found, "members"))
	{
		const double ms =
		    json_double(json_get(json_get(member, "document"), "disk"), "sync_ms");

		if (ms >= SLOW_MS)
			command_complain(options, "move",
			                 "the disk of %s is slow, which can delay the move: a "
			                 "write of its state file has taken %.1f s",
			                 json_string(member, "name", "?"), ms / 1000);
	}
	cJSON_Delete(found);
}

/* Adds the fields of --json to `report`, which may be NULL. `target` is "" if it is unknown. */
static void report_move(cJSON *report, const struct procedure *procedure, const char *target,
                        bool has_changed)
{
	const cJSON *roles = json_get(procedure->plan, "roles");

	if (report == NULL)
		return;
	json_bool(report, "changed", has_changed);
	json_text(report, "from", json_string(json_named(roles, procedure->role), "owner", ""),
	          true);
	json_text(report, "to", target, true);
	(void)cJSON_AddItemToObject(
	    report, "roles", roles != NULL ? cJSON_Duplicate(roles, true) : cJSON_CreateArray());
}

enum exit_code move_and_wait(const struct options *options, const struct move_order *order)
{
	const struct control_request watch = {.action = "follow", .role = order->role};
	struct move move = {.options = options,
	                    .role = order->role,
	                    .is_quiet = order->outage != NULL || order->report != NULL,
	                    .is_step = order->is_step,
	                    .ends = uv_hrtime() + (uint64_t)options->timeout.ns,
	                    .procedure = {.role = order->role, .target = order->target}};
	struct client *client = NULL;
	struct error error;
	enum exit_code result;

	copy_request_make(&move.request, options, "move", order->role, order->target);
	move.request.request.returns = order->returns;
	if (client_open(&client, options->run_dir, options->timeout, &error) != CODE_OK ||
	    client_send(client, &watch, &error) != CODE_OK)
		result = fail(options, &error);
	else
		result = watch_move(client, &move);
	client_close(client);
	if (result == EXIT_REFUSED && move.accepted)
		name_slow_disks(options);
	if (result == EXIT_DONE)
		result = await_others(&move);
	else if (move.taken && !move.is_step)
		procedure_recover(options, move.role);
	report_move(order->report, &move.procedure, move.target, move.accepted && !move.is_there);
	procedure_clear(&move.procedure);
	if (order->outage != NULL)
		order->outage->ns =
		    move.stopping && move.up_at != 0 ? (int64_t)(move.up_at - move.stopping_at) : 0;
	return result;
}

enum exit_code move_back(const struct options *options, const char *role, const char *node,
                         bool is_placed)
{
	struct procedure procedure = {.role = role, .target = node, .is_unsettled = true};
	enum exit_code result = procedure_plan_patiently(&procedure, options, "move");
	const bool is_there = procedure_print(&procedure, NULL) == 0;

	if (result == EXIT_DONE && procedure_judge(&procedure) != PROCEDURE_HARMLESS) {
		command_complain(
		    options, "move",
		    "role %s is not moved back to %s, since that move might fail or stop a role:",
		    role, node);
		(void)procedure_print(&procedure, stderr);
		result = EXIT_REFUSED;
	}
	procedure_clear(&procedure);
	if (result != EXIT_DONE || is_there)
		return result;
	(void)printf("%s:\n", role);
	return move_and_wait(
	    options, &(struct move_order){.role = role, .target = node, .returns = !is_placed});
}

static void report_plan(const struct options *options, cJSON *report,
                        const struct procedure *procedure, bool is_possible)
{
	const cJSON *role = json_named(json_get(procedure->plan, "roles"), procedure->role);

	report_move(report, procedure, is_possible ? json_string(role, "next", "") : "", false);
	json_bool(report, "would_change", is_possible && procedure_moves(role));
	if (!is_possible)
		command_complain(options, "move", "role %s cannot move: %s", procedure->role,
		                 role == NULL
		                     ? "it is stopped"
		                     : json_string(role, "reason", "see `failoverd status`"));
}

static enum exit_code print_plan(struct procedure *procedure, const struct options *options,
                                 cJSON *report)
{
	const enum exit_code result = option_is_set(options, &option_wait)
	                                  ? procedure_plan_patiently(procedure, options, "move")
	                                  : procedure_plan(procedure, options, "move");
	const bool is_possible = procedure_judge(procedure) < PROCEDURE_UNCERTAIN;

	if (result != EXIT_DONE)
		return result;
	if (report != NULL)
		report_plan(options, report, procedure, is_possible);
	else if (procedure_print(procedure, stdout) == 0)
		(void)printf("%s: stays: it is %s\n", procedure->role,
		             is_possible ? "there already" : "stopped");
	else if (has_copies(procedure))
		copies_warn_of_move(options, procedure->role);
	return is_possible ? EXIT_DONE : EXIT_REFUSED;
}

static enum exit_code begin_move(struct procedure *procedure, const struct options *options)
{
	enum exit_code result = announce(procedure, options, false);

	if (result == EXIT_DONE)
		result = (has_copies(procedure) ? copies_command : client_command)(
		    options, "move", procedure->role, procedure->target);
	if (result == EXIT_REFUSED)
		procedure_explain(procedure);
	return result;
}

static enum exit_code begin_reported_move(struct procedure *procedure,
                                          const struct options *options, cJSON *report)
{
	const struct control_request request = {.action = "move",
	                                        .role = procedure->role,
	                                        .node = procedure->target,
	                                        .limit = options->timeout};
	enum exit_code result = announce(procedure, options, true);
	cJSON *answer = NULL;

	if (result == EXIT_DONE)
		result = has_copies(procedure)
		             ? copies_fetch(options, "move", request.role, request.node, &answer)
		             : client_fetch(options, &request, &answer);
	const bool is_accepted = json_is(answer, "ok");

	if (result == EXIT_DONE && !is_accepted)
		result = print_refusal(options, answer);
	report_move(report, procedure, is_accepted ? json_string(answer, "target", "") : "",
	            is_accepted && !is_there_already(answer));
	cJSON_Delete(answer);
	return result;
}

/* Plans or carries out the move. If `report` is not NULL, it receives the fields of --json. */
static enum exit_code move_to(const struct options *options, const char *role, const char *target,
                              cJSON *report)
{
	struct procedure procedure = {.role = role, .target = target};
	enum exit_code result;

	if (options->dry_run)
		result = print_plan(&procedure, options, report);
	else if (option_is_set(options, &option_wait))
		result = move_and_wait(
		    options,
		    &(struct move_order){.role = role, .target = target, .report = report});
	else if (report != NULL)
		result = begin_reported_move(&procedure, options, report);
	else
		result = begin_move(&procedure, options);
	procedure_clear(&procedure);
	return result;
}

static enum exit_code move_home(const struct options *options, const char *role, cJSON *report)
{
	cJSON *status = NULL;
	enum exit_code result = client_status(options, &status);
	const cJSON *nodes = json_get(json_named(json_get(status, "roles"), role), "nodes");

	/* Move the role to the first node in its list. An unknown role has no nodes, and the daemon
	 * refuses its move. */
	if (result == EXIT_DONE)
		result = move_to(options, role,
		                 json_string(cJSON_GetArrayItem(nodes, 0), "member", NULL), report);
	cJSON_Delete(status);
	return result;
}

static enum exit_code move_with_loss(const struct options *options, const char *role,
                                     const char *target)
{
	cJSON *status = NULL;
	enum exit_code result = client_status(options, &status);
	const cJSON *data = json_get(json_named(json_get(status, "roles"), role), "replication");

	if (json_is(data, "seeded") && json_string(data, "outage", NULL) != NULL)
		result = seed_again(options, status);
	else if (result == EXIT_DONE)
		result = move_to(options, role, target, NULL);
	cJSON_Delete(status);
	return result;
}

static enum exit_code run_move(const struct options *options)
{
	const char *role = options->operands[0], *target = options->operands[1];

	if (option_is_set(options, &home_option) && target != NULL)
		return command_misused(options, "expected NODE or --home, not both");
	if (option_is_set(options, &loss_option) && options->json)
		return command_misused(options, "--accept-data-loss cannot be used with --json");
	if (options->force && !option_is_set(options, &loss_option))
		return command_misused(options, "--force needs --accept-data-loss");
	if (option_is_set(options, &loss_option))
		return target != NULL ? move_with_loss(options, role, target)
		                      : command_misused(options, "--accept-data-loss needs NODE");
	cJSON *report = options->json ? cJSON_CreateObject() : NULL;

	if (options->json && cJSON_AddStringToObject(report, "role", role) == NULL)
		return command_fail(options, "out of memory");
	const enum exit_code result = option_is_set(options, &home_option)
	                                  ? move_home(options, role, report)
	                                  : move_to(options, role, target, report);

	return options->json ? outcome_print(options, report, result) : result;
}

const struct subcommand command_move = {
    .name = "move",
    .operands = "ROLE [NODE]",
    .least = 1,
    .most = 2,
    .options = {&option_wait, &home_option, &loss_option, &option_force, &option_dry_run,
                &option_json, CLIENT_OPTIONS},
    .run = run_move,
    .summary = "move a role to a given node, or to the best other one",
    .details =
	"Refused before anything stops unless the target can take the role and its followers. With "
	"--wait, prints each phase and succeeds when all of them are up; otherwise succeeds as "
	"soon as the owner has begun. A move leaves no location constraint.\nA role with "
	"replicated data moves when the target has caught up; without --timeout that may take ten "
	"minutes.",
};
