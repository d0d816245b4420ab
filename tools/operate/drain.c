/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd drain` and `failoverd resume`: a node gives up its roles before maintenance, and may
 * get them back after it. Each role is moved as by `failoverd move --wait`, one after the other.
 * A drain is planned as a whole before the node is paused, and undone if a move fails.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/platform/platform.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/client/turns.h"
#include "tools/commands.h"
#include "tools/operate/copies.h"
#include "tools/operate/move.h"
#include "tools/operate/procedure.h"
#include "tools/operate/submit.h"

static const struct cli_option keep_roles_option = {
    .name = "--keep-roles", .help = "only pause the node; do not move its roles"};
static const struct cli_option failback_option = {
    .name = "--failback", .help = "also move back the roles that list this node first"};

/* Returns whether the role is moved by a command. One that runs with another role, or with another
 * role's replica, moves by itself. */
static bool is_independent(const char *with, const char *with_replica)
{
	return !text_is_set(with) && !text_is_set(with_replica);
}

/* --- drain */

/* Sets *is_paused for the node. Prints a message and returns EXIT_REFUSED if the name is not a
 * node's, or if the node is down. */
static enum exit_code look_up(const struct options *options, const char *node, bool *is_paused)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	enum exit_code result = client_status(options, &status);
	const struct status_member *member = status_member_named(&status->members, node);

	*is_paused = member->paused;
	if (result == EXIT_DONE && member->is_present && member->kind != STATUS_MEMBER_KIND_NODE) {
		command_complain(options, "drain",
		                 "%s is a witness, which only votes and runs no roles", node);
		result = EXIT_REFUSED;
	} else if (result == EXIT_DONE && !member->is_present) {
		(void)fprintf(stderr,
		              "failoverd: drain: unknown node %s; `failoverd status` lists them\n",
		              node);
		result = EXIT_REFUSED;
	} else if (result == EXIT_DONE && !turns_is_up(member)) {
		(void)fprintf(stderr,
		              "failoverd: drain: node %s is %s, and cannot be paused from here\n",
		              node, member->state_text);
		result = EXIT_REFUSED;
	}
	return result;
}

static enum exit_code refuse(void)
{
	(void)fflush(stdout); /* flush, so that a pipe gets the plan before the refusal */
	(void)fputs("failoverd: drain: refused; nothing was changed. To move only the roles that "
	            "can move, use `failoverd drain --keep-roles` and `failoverd move`\n",
	            stderr);
	return EXIT_REFUSED;
}

/* Plans the drain again after the pause, since the node may have acquired a role meanwhile. Prints
 * the plan if it has changed, and refuses if the drain is no longer possible. */
static enum exit_code plan_again(struct procedure *procedure, const struct options *options)
{
	[[gnu::cleanup(cleanup_what_if)]] struct what_if *announced = procedure->plan;

	procedure->plan = NULL;
	enum exit_code result = procedure_plan(procedure, options, "drain");
	const bool is_possible = procedure_judge(procedure) < PROCEDURE_UNCERTAIN;

	if (result == EXIT_DONE && !cJSON_Compare(announced->json, procedure->plan->json, true)) {
		(void)puts("the plan has changed since the node was paused; the new plan is:");
		(void)procedure_print(procedure, stdout);
	}
	return result == EXIT_DONE && !is_possible ? refuse() : result;
}

/* Moves a role that runs with a replica. If the drain has just stopped the primary on this node,
 * the role leaves by itself and refuses the move, so only the result counts. */
static enum exit_code move_with_replica(const struct options *options,
                                        const struct move_order *order)
{
	const struct control_request request = {.action = "move",
	                                        .role = order->role,
	                                        .node = order->target,
	                                        .limit = options->timeout};
	const struct awaited goal = {.kind = GOAL_UP,
	                             .role = order->role,
	                             .node = order->target,
	                             .excused = options->operands[0],
	                             .since = platform_now()};
	cJSON *answer = NULL;
	enum exit_code result = client_fetch(options, &request, &answer);

	if (result == EXIT_DONE)
		result = procedure_await(options, goal);
	if (result == EXIT_DONE)
		(void)printf("%s has left %s\n", order->role, options->operands[0]);
	else if (answer != NULL && !json_is(answer, "ok"))
		(void)client_print("drain", answer);
	cJSON_Delete(answer);
	return result;
}

/* Releases a role that has no other node to go to. The role stays down while this node is
 * paused. */
static enum exit_code vacate(const struct options *options, const char *role)
{
	const struct control_request request = {
	    .action = "move", .role = role, .limit = options->timeout, .vacates = true};
	const struct awaited goal = {
	    .kind = GOAL_DOWN, .role = role, .node = options->operands[0], .since = platform_now()};
	cJSON *answer = NULL;
	enum exit_code result = client_fetch(options, &request, &answer);

	if (result == EXIT_DONE && !json_is(answer, "ok"))
		result = client_print("drain", answer);
	cJSON_Delete(answer);
	if (result == EXIT_DONE)
		result = procedure_await(options, goal);
	if (result == EXIT_DONE)
		(void)printf("%s has left %s\n", role, options->operands[0]);
	return result;
}

/* Moves the node's roles one by one until a move fails. Counts in *tried how many roles of the plan
 * were handled. */
static enum exit_code move_all(const struct options *options, const struct what_if *plan,
                               size_t *tried)
{
	enum exit_code result = EXIT_DONE;

	while (result == EXIT_DONE && *tried < plan->roles.count) {
		const struct what_if_role *role = &plan->roles.at[(*tried)++];
		const struct move_order order = {
		    .role = role->name, .target = text_or(role->next, nullptr), .is_step = true};

		if (strcmp(role->owner, options->operands[0]) != 0 || text_is_set(role->with))
			continue;
		(void)printf("%s:\n", order.role);
		if (role->gives_way)
			result = vacate(options, order.role);
		else
			result = (text_is_set(role->with_replica) ? move_with_replica
			                                          : move_and_wait)(options, &order);
	}
	return result;
}

/* Moves a role back to the node that it had in `before`, the status at the start of the drain. */
static void return_role(const struct options *options, const struct what_if_role *role,
                        const struct status *before)
{
	if (!is_independent(role->with, role->with_replica) || !procedure_moves(role))
		return;
	procedure_recover(options, role->name);
	if (procedure_await(options, (struct awaited){.kind = GOAL_UP,
	                                              .role = role->name,
	                                              .outlasts_failures = true}) == EXIT_DONE)
		(void)move_back(options, role->name, role->owner,
		                status_role_named(&before->roles, role->name)->placed);
}

/* Undoes a drain: resumes the node and moves back the roles that left it, in reverse order, and
 * then the roles that had made room for them. */
static void undo(const struct options *options, const struct what_if *plan, size_t tried,
                 const struct status *before)
{
	const char *node = options->operands[0];
	bool is_paused;

	client_await_worker(options); /* wait: a local reload may have caused the failure */
	if (look_up(options, node, &is_paused) == EXIT_DONE && !is_paused)
		return;
	(void)fputs("failoverd: drain: failed; undoing it\n", stderr);
	if (client_command(options, "resume", NULL, node) != EXIT_DONE) {
		(void)fprintf(
		    stderr, "failoverd: drain: %s may still be paused: run `failoverd resume %s`\n",
		    node, node);
		return;
	}
	for (size_t i = tried; i-- > 0;)
		if (strcmp(plan->roles.at[i].owner, node) == 0)
			return_role(options, &plan->roles.at[i], before);
	FOR_EACH (role, plan->roles)
		if (tried > 0 && strcmp(role->owner, node) != 0)
			return_role(options, role, before);
}

static enum exit_code carry_out(struct procedure *procedure, const struct options *options,
                                bool was_paused)
{
	[[gnu::cleanup(cleanup_status)]] struct status *before = nullptr;
	enum exit_code result = client_status(options, &before);
	const struct instant began = platform_now();
	size_t tried = 0;

	if (result == EXIT_DONE)
		result = client_command(options, "pause", NULL, options->operands[0]);
	if (result == EXIT_DONE)
		result = plan_again(procedure, options);
	if (result == EXIT_DONE)
		result = move_all(options, procedure->plan, &tried);
	/* The node is about to be shut down, so its roles have to prove themselves elsewhere. */
	if (result == EXIT_DONE)
		result = procedure_confirm(
		    options, (struct procedure_started){.plan = procedure->plan, .since = began},
		    WATCH_UNTIL_SETTLED);
	if (result != EXIT_DONE && !was_paused)
		undo(options, procedure->plan, tried, before);
	return result;
}

static enum exit_code run_drain(const struct options *options)
{
	const char *node = options->operands[0];
	struct procedure procedure = {.target = options->operands[1]};
	const struct control_request pause = {
	    .action = "pause", .node = node, .limit = options->timeout, .keeps_roles = true};
	bool was_paused;

	if (option_is_set(options, &keep_roles_option))
		return procedure.target != NULL || options->dry_run
		           ? command_misused(options,
		                             "--keep-roles takes neither TARGET nor --dry-run")
		           : client_request(options, &pause);
	if (procedure.target != NULL && strcmp(procedure.target, node) == 0) {
		(void)fprintf(stderr, "failoverd: drain: the target must be a node other than %s\n",
		              node);
		return EXIT_REFUSED;
	}
	enum exit_code result = look_up(options, node, &was_paused);

	if (result == EXIT_DONE && !procedure_can_pause(options, "drain", node))
		result = EXIT_REFUSED;
	procedure_add_step(&procedure, node);
	if (result == EXIT_DONE)
		result = procedure_plan_patiently(&procedure, options, "drain");
	if (result == EXIT_DONE && procedure_print(&procedure, stdout) == 0)
		(void)printf("%s owns no role\n", node);
	if (result == EXIT_DONE)
		copies_warn_of_last(options, node);
	if (result == EXIT_DONE && procedure_judge(&procedure) >= PROCEDURE_UNCERTAIN)
		result = refuse();
	if (result == EXIT_DONE && !options->dry_run)
		result = carry_out(&procedure, options, was_paused);
	procedure_clear(&procedure);
	return result;
}

/* --- resume */

static bool is_away_from_home(const struct status_role *role, const char *node)
{
	return text_is_set(role->owner) && strcmp(role->owner, node) != 0 &&
	       is_independent(role->with, role->with_replica) && role->nodes.count > 0 &&
	       strcmp(role->nodes.at[0].member, node) == 0;
}

/* Returns the role's penalty on the node, including the penalties of the roles that follow it. */
static double penalty_on(const struct status *status, const struct status_role *role,
                         const char *node)
{
	double sum = view_node(role, node)->penalty.value;

	FOR_EACH (other, status->roles) {
		if (strcmp(other->with, role->name) == 0 &&
		    other->wanted != STATUS_ROLE_WANTED_STOPPED)
			sum += penalty_on(status, other, node);
	}
	return sum;
}

static enum exit_code fail_back(const struct options *options, const char *node)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	enum exit_code result = client_status(options, &status);

	role_order_apply(status, ORDER_PRIORITY);
	FOR_EACH (role, status->roles) {
		const char *name = role->name, *owner = role->owner;

		if (!is_away_from_home(role, node))
			continue;
		if (penalty_on(status, role, node) > penalty_on(status, role, owner))
			(void)printf("%s stays on %s, which has a lower penalty for failing probes "
			             "than the resumed node\n",
			             name, owner);
		else if (move_back(options, name, node, true) != EXIT_DONE)
			result = EXIT_REFUSED;
	}
	return result;
}

static enum exit_code run_resume(const struct options *options)
{
	const char *node = options->operands[0];
	const bool fails_back = option_is_set(options, &failback_option);
	const struct control_request request = {.action = "resume",
	                                        .node = node,
	                                        .limit = options->timeout,
	                                        .returns = fails_back && options->dry_run};
	const enum exit_code result = submit_request(options, &request);

	return result == EXIT_DONE && fails_back && !options->dry_run ? fail_back(options, node)
	                                                              : result;
}

const struct subcommand command_drain = {
    .name = "drain",
    .operands = "NODE [TARGET]",
    .least = 1,
    .most = 2,
    .options = {&keep_roles_option, &option_dry_run, CLIENT_OPTIONS},
    .run = run_drain,
    .summary = "pause a node and move its roles away",
    .details = "Moves each role to TARGET or to its best other node, highest priority first; "
	       "--timeout applies to each. A paused node acquires no roles until it is resumed, "
	       "even after a restart, but continues to vote.\nExit code 1: a role cannot move, and "
	       "the drain was refused or undone.",
};

const struct subcommand command_resume = {
    .name = "resume",
    .operands = "NODE",
    .least = 1,
    .most = 1,
    .options = {&failback_option, &option_dry_run, CLIENT_OPTIONS},
    .run = run_resume,
    .summary = "allow a drained node to acquire roles again",
    .details = "Without --failback, only roles that have failback configured move back.",
};
