/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A plan is the reply to a plan-* request: each wanted role, its owner and its next node.
 */
#include "tools/operate/procedure.h"

#include <string.h>

#include "config/text.h"
#include "daemon/io/wait.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/client/turns.h"

enum {
	ASK_AGAIN_MS = 200,
	POLL_EVERY_MS = 50,
	/* A wait continues this long after a role was last seen starting or stopping, to bridge the
	 * gap until the next role begins. */
	GAP_MS = 1000,
	REPORT_MS = 1000,
};

void procedure_add_step(struct procedure *procedure, const char *node)
{
	const size_t used = strlen(procedure->steps);

	text_append_item(procedure->steps, sizeof procedure->steps, ",", node);
	procedure->last = procedure->steps + used + (procedure->steps[used] == ',');
}

void procedure_clear(struct procedure *procedure)
{
	cJSON_Delete(procedure->plan);
	procedure->plan = NULL;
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

	procedure_clear(procedure);
	const enum exit_code result = client_fetch(options, &request, &procedure->plan);

	if (result != EXIT_DONE || caller == NULL || json_is(procedure->plan, "ok"))
		return result;
	command_note_failure(options, json_string(procedure->plan, "error", ""));
	return client_print(caller, procedure->plan);
}

static bool is_any_starting(const cJSON *status)
{
	const cJSON *member;

	cJSON_ArrayForEach(member, json_get(status, "members"))
	{
		if (json_is(member, "abstaining") || json_is(member, "relearning"))
			return true;
	}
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
		cJSON *status = NULL;
		enum exit_code result = client_status(options, &status);
		const bool may_pass = procedure->is_unsettled || is_any_starting(status);

		cJSON_Delete(status);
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
	cJSON *status = NULL;
	const bool is_known = client_status(options, &status) == EXIT_DONE;
	const cJSON *member = json_named(json_get(status, "members"), node);
	const bool cannot = json_is(member, "disk_fails") && !json_is(member, "paused");

	cJSON_Delete(status);
	if (cannot)
		(void)fprintf(stderr,
		              "failoverd: %s: node %s cannot write its state file, so it cannot be "
		              "paused; repair its disk, or use `failoverd move`\n",
		              caller, node);
	return is_known && !cannot;
}

bool procedure_moves(const cJSON *role)
{
	const char *owner = json_string(role, "owner", NULL);

	return owner != NULL && !json_equals(role, "next", owner);
}

bool procedure_follows(const cJSON *roles, const cJSON *role, const char *leader)
{
	for (unsigned depth = 0; role != NULL && depth < ROLES_MAX; depth++) {
		if (json_equals(role, "with", leader))
			return true;
		role = json_named(roles, json_string(role, "with", ""));
	}
	return false;
}

static enum procedure_verdict judge_role(const struct procedure *procedure, const cJSON *role)
{
	const bool is_meant = procedure->role != NULL
	                          ? json_equals(role, "name", procedure->role)
	                          : json_equals(role, "owner", procedure->last) &&
	                                json_string(role, "with", NULL) == NULL;

	if (json_is(role, "uncertain") && (is_meant || procedure_moves(role)))
		return PROCEDURE_UNCERTAIN;
	if (json_is(role, "writes_wait"))
		return PROCEDURE_STOPS;
	if (procedure_moves(role) && json_is(role, "gives_way"))
		return PROCEDURE_GIVES_WAY;
	if (procedure_moves(role))
		return json_string(role, "next", NULL) == NULL ? PROCEDURE_STOPS
		                                               : PROCEDURE_HARMLESS;
	return is_meant && !json_is(procedure->plan, "possible") ? PROCEDURE_REFUSED
	                                                         : PROCEDURE_HARMLESS;
}

enum procedure_verdict procedure_judge(const struct procedure *procedure)
{
	enum procedure_verdict worst = PROCEDURE_HARMLESS;
	const cJSON *role;

	cJSON_ArrayForEach(role, json_get(procedure->plan, "roles"))
	{
		if (judge_role(procedure, role) > worst)
			worst = judge_role(procedure, role);
	}
	return worst == PROCEDURE_UNCERTAIN || json_is(procedure->plan, "possible")
	           ? worst
	           : PROCEDURE_REFUSED;
}

static void print_role(const struct procedure *procedure, const cJSON *role, FILE *out)
{
	static const char *const words[] = {[PROCEDURE_GIVES_WAY] = "stops",
	                                    [PROCEDURE_STOPS] = "stops",
	                                    [PROCEDURE_UNCERTAIN] = "cannot tell",
	                                    [PROCEDURE_REFUSED] = "stays"};
	const enum procedure_verdict verdict = judge_role(procedure, role);
	const char *name = json_string(role, "name", "?"),
		   *reason = json_string(role, "reason", NULL);
	const bool has_target = verdict == PROCEDURE_REFUSED &&
	                        (procedure->target != NULL || (procedure->role && procedure->last));

	if (verdict == PROCEDURE_HARMLESS)
		(void)fprintf(out, "%s: %s\n", name, json_string(role, "next", "?"));
	else if (reason != NULL)
		(void)fprintf(out, "%s: %s: %s\n", name, words[verdict], reason);
	else
		(void)fprintf(out, "%s: %s: %s acquire it; see `failoverd status %s`\n", name,
		              words[verdict],
		              has_target ? "the target node cannot" : "no other node can", name);
	(void)fflush(out);
}

unsigned procedure_print(const struct procedure *procedure, FILE *out)
{
	const bool is_refused = procedure_judge(procedure) == PROCEDURE_REFUSED;
	unsigned count = 0;
	const cJSON *role;

	cJSON_ArrayForEach(role, json_get(procedure->plan, "roles"))
	{
		const bool starts = json_string(role, "owner", NULL) == NULL &&
		                    json_string(role, "next", NULL) != NULL;

		if (judge_role(procedure, role) < PROCEDURE_UNCERTAIN &&
		    (is_refused ||
		     !(starts || procedure_moves(role) || json_is(role, "writes_wait"))))
			continue;
		count++;
		if (out != NULL)
			print_role(procedure, role, out);
	}
	return count;
}

void procedure_explain(const struct procedure *procedure)
{
	const cJSON *role = json_named(json_get(procedure->plan, "roles"), procedure->role);

	if (judge_role(procedure, role) == PROCEDURE_REFUSED &&
	    json_string(role, "reason", NULL) != NULL)
		print_role(procedure, role, stderr);
}

bool procedure_are_all_up(const cJSON *status, const char *except, bool says_why)
{
	const cJSON *member;

	cJSON_ArrayForEach(member, json_get(status, "members"))
	{
		const char *name = json_string(member, "name", "?");

		if (turns_is_up(member) || strcmp(name, except) == 0)
			continue;
		if (says_why)
			(void)fprintf(stderr,
			              "failoverd: roll: all members must be up, but %s is %s\n",
			              name, json_string(member, "state", "?"));
		return false;
	}
	return true;
}

/* --- waiting */

/* Returns whether any role is starting or stopping, since the awaited role may wait for another. A
 * failed stop has no time limit, and does not count. */
static bool is_any_under_way(const cJSON *status)
{
	const cJSON *role, *node;

	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		cJSON_ArrayForEach(node, json_get(role, "nodes"))
		{
			if (!json_is(node, "may_still_run") &&
			    (json_equals(node, "phase", "starting") ||
			     json_equals(node, "phase", "stopping")))
				return true;
		}
	}
	return false;
}

static bool has_failed_on(const cJSON *role, const char *name)
{
	return json_equals(view_node(role, name), "reason", "failed-here");
}

bool procedure_is_disarmed(const struct options *options)
{
	cJSON *status = NULL;
	const bool is = client_status(options, &status) == EXIT_DONE &&
	                cJSON_IsObject(json_get(status, "maintenance"));

	cJSON_Delete(status);
	return is;
}

/* Returns whether all nodes of the role are reachable. An unreachable node may be the owner, and
 * during maintenance its role must not move. */
static bool are_all_heard(const cJSON *status, const cJSON *role)
{
	const cJSON *node;

	cJSON_ArrayForEach(node, json_get(role, "nodes"))
	{
		if (!turns_is_up(
			json_named(json_get(status, "members"), json_string(node, "member", ""))))
			return false;
	}
	return true;
}

void procedure_recover(const struct options *options, const char *role)
{
	const struct instant end = wait_deadline(options->timeout);

	while (procedure_is_disarmed(options)) {
		cJSON *status = NULL, *answer = NULL;
		const bool is_known = client_status(options, &status) == EXIT_DONE;
		const cJSON *seen = json_named(json_get(status, "roles"), role);
		const bool is_over = !is_known || json_equals(seen, "phase", "up") ||
		                     !json_equals(seen, "wanted", "started") ||
		                     !are_all_heard(status, seen);
		const struct control_request start = {
		    .action = "start", .role = role, .limit = options->timeout};

		if (!is_over && json_string(seen, "owner", NULL) == NULL)
			(void)client_fetch(options, &start, &answer);
		cJSON_Delete(answer);
		cJSON_Delete(status);
		if (is_over || !wait_again(end, ASK_AGAIN_MS))
			return;
	}
}

enum exit_code procedure_await(const struct options *options, const char *role, const char *from,
                               const char *to)
{
	const struct instant end = wait_deadline(options->timeout);
	struct instant busy_until = INSTANT_PAST;

	for (;;) {
		cJSON *status = NULL;
		const enum exit_code result = client_status(options, &status);
		const cJSON *seen = json_named(json_get(status, "roles"), role);
		const bool is_up =
		    json_equals(seen, "phase", "up") && !json_equals(seen, "owner", from);
		const bool has_failed = has_failed_on(seen, to);

		if (!options->has_timeout && is_any_under_way(status))
			busy_until = wait_deadline(span_ms(GAP_MS));
		cJSON_Delete(status);
		if (result != EXIT_DONE || is_up)
			return result;
		if (!has_failed && wait_again(instant_later(end, busy_until), POLL_EVERY_MS))
			continue;
		command_complain(options, "move", "role %s %s %s; see `failoverd status %s`", role,
		                 has_failed ? "has failed on" : "is not up on",
		                 to != NULL ? to : "any node", role);
		return EXIT_REFUSED;
	}
}

enum exit_code procedure_await_release(const struct options *options, const char *role,
                                       const char *node)
{
	const struct instant end = wait_deadline(options->timeout);
	struct instant busy_until = INSTANT_PAST;

	do {
		cJSON *status = NULL;
		const enum exit_code result = client_status(options, &status);
		const cJSON *seen = json_named(json_get(status, "roles"), role);
		const bool is_down = json_equals(view_node(seen, node), "phase", "down");

		if (!options->has_timeout && is_any_under_way(status))
			busy_until = wait_deadline(span_ms(GAP_MS));
		cJSON_Delete(status);
		if (result != EXIT_DONE || is_down)
			return result;
	} while (wait_again(instant_later(end, busy_until), POLL_EVERY_MS));
	command_complain(options, "move",
	                 "role %s has not stopped on %s in time; see `failoverd status %s`", role,
	                 node, role);
	return EXIT_REFUSED;
}
