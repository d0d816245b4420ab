/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A plan is the reply to a plan-* request: each wanted role, its owner and its next node.
 */
#include "tools/operate/procedure.h"

#include <string.h>

#include "config/resource_type.h"
#include "config/text.h"
#include "daemon/base/cleanup.h"
#include "daemon/io/wait.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/client/turns.h"

enum {
	ASK_AGAIN_MS = 200,
	REPORT_MS = 1000,
	BRIEFLY_MS = 300,
};

void procedure_add_step(struct procedure *procedure, const char *node)
{
	const size_t used = strlen(procedure->steps);

	text_append_item(procedure->steps, sizeof procedure->steps, ",", node);
	procedure->last = procedure->steps + used + (procedure->steps[used] == ',');
}

void procedure_clear(struct procedure *procedure)
{
	decode_free(procedure->plan);
	procedure->plan = nullptr;
}

enum exit_code procedure_plan(struct procedure *procedure, const struct options *options,
                              const char *caller)
{
	const struct control_request request = {
	    .action = procedure->role != NULL ? "plan-move"
	              : procedure->loses_last ? "plan-roll"
	                                      : "plan-drain",
	    .role = procedure->role,
	    .node = procedure->target,
	    .members = procedure->last != NULL ? procedure->steps : NULL};
	cJSON *answer = nullptr;
	const enum exit_code result = client_fetch(options, &request, &answer);

	procedure_clear(procedure);
	procedure->plan = what_if_take(answer);
	if (result != EXIT_DONE || caller == nullptr || procedure->plan->ok)
		return result;
	command_note_failure(options, procedure->plan->error);
	return client_print(caller, answer);
}

static bool is_any_starting(const struct status *status)
{
	FOR_EACH (member, status->members)
		if (member->abstaining || member->relearning)
			return true;
	return false;
}

enum exit_code procedure_plan_patiently(struct procedure *procedure, const struct options *options,
                                        const char *caller)
{
	const struct instant end = wait_deadline(options->timeout);
	const enum procedure_verdict bad =
	    procedure->loses_last ? PROCEDURE_STOPS : PROCEDURE_UNCERTAIN;
	/* With loses_last, keep retrying for a moment after the members have started: a node
	 * reports a new voter a little later than the voter itself does. */
	const struct span lag = span_ms(procedure->loses_last ? REPORT_MS : 0);
	struct instant settled_at = wait_deadline(lag);

	for (;;) {
		[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
		enum exit_code result = client_status(options, &status);
		const bool may_pass = procedure->is_unsettled || is_any_starting(status);

		if (result == EXIT_DONE)
			result = procedure_plan(procedure, options, caller);
		if (may_pass)
			settled_at = wait_deadline(lag);
		if (result != EXIT_DONE || procedure_judge(procedure) < bad ||
		    !wait_again(may_pass ? end : settled_at, ASK_AGAIN_MS))
			return result;
	}
}

bool procedure_can_pause(const struct options *options, const char *caller, const char *node)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	const bool is_known = client_status(options, &status) == EXIT_DONE;
	const struct status_member *member = status_member_named(&status->members, node);
	const bool cannot = member->disk_fails && !member->paused;

	if (cannot)
		(void)fprintf(stderr,
		              "failoverd: %s: node %s cannot write its state file, so it cannot be "
		              "paused; repair its disk, or use `failoverd move`\n",
		              caller, node);
	return is_known && !cannot;
}

bool procedure_moves(const struct what_if_role *role)
{
	return text_is_set(role->owner) && strcmp(role->next, role->owner) != 0;
}

const struct what_if_role *procedure_role(const struct procedure *procedure)
{
	return what_if_role_named(&procedure->plan->roles, procedure->role);
}

bool procedure_follows(const struct status *status, const struct status_role *role,
                       const char *leader)
{
	for (unsigned depth = 0; text_is_set(role->with) && depth < ROLES_MAX; depth++) {
		if (strcmp(role->with, leader) == 0)
			return true;
		role = status_role_named(&status->roles, role->with);
	}
	return false;
}

static enum procedure_verdict judge_role(const struct procedure *procedure,
                                         const struct what_if_role *role)
{
	const bool is_meant =
	    procedure->role != nullptr
		? strcmp(role->name, procedure->role) == 0
		: strcmp(role->owner, procedure->last) == 0 && !text_is_set(role->with);

	if (role->uncertain && (is_meant || procedure_moves(role)))
		return PROCEDURE_UNCERTAIN;
	if (role->writes_wait)
		return PROCEDURE_STOPS;
	if (procedure_moves(role) && role->gives_way)
		return PROCEDURE_GIVES_WAY;
	if (procedure_moves(role))
		return text_is_set(role->next) ? PROCEDURE_HARMLESS : PROCEDURE_STOPS;
	return is_meant && !procedure->plan->possible ? PROCEDURE_REFUSED : PROCEDURE_HARMLESS;
}

enum procedure_verdict procedure_judge(const struct procedure *procedure)
{
	enum procedure_verdict worst = PROCEDURE_HARMLESS;

	if (procedure->plan == nullptr)
		return PROCEDURE_REFUSED;
	FOR_EACH (role, procedure->plan->roles)
		if (judge_role(procedure, role) > worst)
			worst = judge_role(procedure, role);
	return worst == PROCEDURE_UNCERTAIN || procedure->plan->possible ? worst
	                                                                 : PROCEDURE_REFUSED;
}

static void print_role(const struct procedure *procedure, const struct what_if_role *role,
                       FILE *out)
{
	static const char *const words[] = {[PROCEDURE_GIVES_WAY] = "stops",
	                                    [PROCEDURE_STOPS] = "stops",
	                                    [PROCEDURE_UNCERTAIN] = "cannot tell",
	                                    [PROCEDURE_REFUSED] = "stays"};
	const enum procedure_verdict verdict = judge_role(procedure, role);
	const bool has_target = verdict == PROCEDURE_REFUSED &&
	                        (procedure->target != NULL || (procedure->role && procedure->last));

	if (verdict == PROCEDURE_HARMLESS)
		(void)fprintf(out, "%s: %s\n", role->name, text_or(role->next, "?"));
	else if (text_is_set(role->reason))
		(void)fprintf(out, "%s: %s: %s\n", role->name, words[verdict], role->reason);
	else
		(void)fprintf(out, "%s: %s: %s acquire it; see `failoverd status %s`\n", role->name,
		              words[verdict],
		              has_target ? "the target node cannot" : "no other node can",
		              role->name);
	(void)fflush(out);
}

unsigned procedure_print(const struct procedure *procedure, FILE *out)
{
	const bool is_refused = procedure_judge(procedure) == PROCEDURE_REFUSED;
	unsigned count = 0;

	if (procedure->plan == nullptr)
		return 0;
	FOR_EACH (role, procedure->plan->roles) {
		const bool starts = !text_is_set(role->owner) && text_is_set(role->next);

		if (judge_role(procedure, role) < PROCEDURE_UNCERTAIN &&
		    (is_refused || !(starts || procedure_moves(role) || role->writes_wait)))
			continue;
		count++;
		if (out != NULL)
			print_role(procedure, role, out);
	}
	return count;
}

void procedure_explain(const struct procedure *procedure)
{
	const struct what_if_role *role = procedure_role(procedure);

	if (judge_role(procedure, role) == PROCEDURE_REFUSED && text_is_set(role->reason))
		print_role(procedure, role, stderr);
}

bool procedure_are_all_up(const struct status *status, const char *except, bool says_why)
{
	FOR_EACH (member, status->members) {
		if (turns_is_up(member) || strcmp(member->name, except) == 0)
			continue;
		if (says_why)
			(void)fprintf(stderr,
			              "failoverd: roll: all members must be up, but %s is %s\n",
			              member->name, member->state_text);
		return false;
	}
	return true;
}

/* --- waiting */

struct recovery {
	const struct options *options;
	const char *role;
};

/* Starts the role while it has no owner. An unreachable node may be the owner, and during a
 * maintenance its role must not move. */
static bool recover(void *context, const struct status *status)
{
	const struct recovery *recovery = context;
	const struct status_role *role = status_role_named(&status->roles, recovery->role);
	const struct control_request start = {
	    .action = "start", .role = recovery->role, .limit = recovery->options->timeout};
	[[gnu::cleanup(cleanup_json)]] cJSON *answer = nullptr;

	if (!status->maintenance.is_present || role->wanted != STATUS_ROLE_WANTED_STARTED ||
	    role->progress.state == STATUS_ROLE_PROGRESS_STATE_DONE)
		return true;
	FOR_EACH (node, role->nodes)
		if (!turns_is_up(status_member_named(&status->members, node->member)))
			return true;
	if (!text_is_set(role->owner))
		(void)client_fetch(recovery->options, &start, &answer);
	return false;
}

void procedure_recover(const struct options *options, const char *role)
{
	struct recovery recovery = {options, role};
	struct await await = {.limit = options->timeout, .context = &recovery, .watch = recover};

	(void)await_goals(options, &await, &(struct error){});
}

enum exit_code procedure_await(const struct options *options, struct awaited goal)
{
	struct await await = await_within_timeout(options);
	struct error error;

	await.goals = &goal;
	await.count = 1;
	return await_goals(options, &await, &error) == CODE_OK
	           ? EXIT_DONE
	           : await_complain(options, options->command->name, &await, goal.role, &error);
}

static bool has_program(const struct status_role *role)
{
	FOR_EACH (resource, role->resources)
		if (resource->critical &&
		    (strcmp(resource->type, type_word(RESOURCE_PROCESS)) == 0 ||
		     strcmp(resource->type, type_word(RESOURCE_SERVICE)) == 0))
			return true;
	return false;
}

static bool is_started(const struct procedure_started *started, const struct status *status,
                       const struct status_role *role)
{
	if (role->wanted != STATUS_ROLE_WANTED_STARTED)
		return false;
	if (started->role != nullptr && strcmp(role->name, started->role) == 0)
		return true;
	if (started->has_followers && text_is_set(role->owner) &&
	    procedure_follows(status, role, started->role))
		return true;
	if (started->plan == nullptr)
		return false;
	const struct what_if_role *planned = what_if_role_named(&started->plan->roles, role->name);

	return text_is_set(planned->next) && procedure_moves(planned);
}

/* At the end of the watch, only a resource that is down speaks against its role. */
static const struct awaited *find_failure(const struct await *await)
{
	for (size_t i = 0; i < await->count; i++)
		if (await->goals[i].result.state == PROGRESS_FAILED ||
		    (await->is_expired && await->goals[i].result.reason == REASON_RESOURCE))
			return &await->goals[i];
	return nullptr;
}

enum exit_code procedure_confirm(const struct options *options, struct procedure_started started,
                                 enum procedure_watch watch)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	[[gnu::cleanup(cleanup_memory)]] struct awaited *goals = calloc(ROLES_MAX, sizeof *goals);
	const enum exit_code result = client_status(options, &status);
	struct await await = {.goals = goals,
	                      .limit =
	                          span_ms(watch == WATCH_BRIEFLY ? BRIEFLY_MS : ACTIVITY_SETTLE_MS),
	                      .is_limit_firm = true};
	struct error error;

	if (goals == nullptr)
		return command_fail(options, "out of memory");
	FOR_EACH (role, status->roles)
		if (await.count < ROLES_MAX && has_program(role) &&
		    is_started(&started, status, role))
			goals[await.count++] =
			    (struct awaited){.kind = GOAL_DEFINITION,
			                     .role = role->name,
			                     .node = text_or(role->owner, nullptr),
			                     .since = started.since,
			                     .must_settle = true};
	if (await.count == 0 || await_goals(options, &await, &error) == CODE_OK)
		return result;
	const struct awaited *failed = find_failure(&await);

	if (failed == nullptr)
		return await.is_expired ? EXIT_DONE : client_failed(options->command->name, &error);
	(void)error_set(&error, CODE_INVALID, "%s", failed->result.text);
	return await_complain(options, options->command->name, &await, failed->role, &error);
}
