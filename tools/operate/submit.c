/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Derives the phases of a command from the differences between status documents. These are fetched
 * on separate connections, because the journal takes the next line on the command's connection as
 * the command's answer.
 */
#include "tools/operate/submit.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/wait.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/operate/procedure.h"

enum {
	POLL_EVERY_MS = 50,
	STATUS_MS = 1000,
	/* A wait continues this long after a role was last seen starting or stopping, to bridge the
	 * gap until the next role begins. */
	GAP_MS = 1000,
};

enum exit_code submit_request(const struct options *options, const struct control_request *request)
{
	struct control_request trial = *request;
	cJSON *answer = NULL;
	const cJSON *line;

	if (!options->dry_run)
		return client_request(options, request);
	trial.is_dry_run = true;
	/* Fetch the status only for its side effect: client_status waits until a daemon that has
	 * just started has heard the other members. */
	enum exit_code result = client_status(options, &answer);

	cJSON_Delete(answer);
	answer = NULL;
	if (result == EXIT_DONE)
		result = client_fetch(options, &trial, &answer);
	if (result == EXIT_DONE && json_get(answer, "lines") == NULL)
		result = client_print(options->command->name, answer);
	cJSON_ArrayForEach(line, json_get(answer, "lines"))
	{
		if (cJSON_IsString(line))
			(void)puts(line->valuestring);
	}
	cJSON_Delete(answer);
	return result;
}

/* --- phases */

struct phases {
	const struct options *options;
	const char *name; /* the role or resource that the command names */
	uint64_t began;   /* the uv_hrtime when the command began */
	cJSON *status;    /* owned; the last status document */
	bool has_failed;  /* the role has failed on some node since the command was sent */
};

static bool is_named(const cJSON *roles, const cJSON *role, const char *name)
{
	return json_named(roles, name) != NULL
	           ? json_equals(role, "name", name)
	           : json_named(json_get(role, "resources"), name) != NULL;
}

static bool is_affected(const cJSON *roles, const cJSON *role, const char *name)
{
	const cJSON *named;

	cJSON_ArrayForEach(named, roles)
	{
		if (is_named(roles, named, name) &&
		    (named == role ||
		     procedure_follows(roles, role, json_string(named, "name", ""))))
			return true;
	}
	return false;
}

static void print_phase(const struct phases *phases, const char *kind, const char *name,
                        const char *state, const char *node)
{
	const uint64_t us = (uv_hrtime() - phases->began) / 1000;

	(void)printf("%6" PRIu64 ".%" PRIu64 " ms  %s%s: %s on %s\n", us / 1000, us % 1000 / 100,
	             kind, name, state, node);
	(void)fflush(stdout);
}

static void compare_role(struct phases *phases, const cJSON *before, const cJSON *role)
{
	const char *name = json_string(role, "name", "?"),
		   *owner = json_string(role, "owner", NULL);
	const cJSON *item;

	cJSON_ArrayForEach(item, json_get(role, "resources"))
	{
		const char *resource = json_string(item, "name", "?");
		const char *state = json_string(item, "state", NULL);
		const char *was = json_string(json_named(json_get(before, "resources"), resource),
		                              "state", "down");

		if (owner != NULL && state != NULL && strcmp(state, was) != 0)
			print_phase(phases, "resource ", resource, state, owner);
	}
	cJSON_ArrayForEach(item, json_get(role, "nodes"))
	{
		const char *node = json_string(item, "member", "?");
		const char *phase = json_string(item, "phase", NULL);
		const cJSON *earlier = view_node(before, node);

		if (json_double(item, "failures") > json_double(earlier, "failures")) {
			print_phase(phases, "", name, "failed", node);
			phases->has_failed |= strcmp(name, phases->name) == 0;
		}
		if (phase != NULL && strcmp(phase, json_string(earlier, "phase", "down")) != 0)
			print_phase(phases, "", name, phase, node);
	}
}

/* Fetches the status and prints the new phases. A failed fetch is ignored, because the command
 * itself reports a lost daemon. */
static void examine(struct phases *phases)
{
	const struct control_request request = {.action = "status"};
	cJSON *status = NULL;
	const cJSON *role;
	struct error error;

	if (client_query(phases->options->run_dir, span_ms(STATUS_MS), &request, &status, &error) !=
	    CODE_OK)
		return;
	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		const cJSON *before =
		    json_named(json_get(phases->status, "roles"), json_string(role, "name", ""));

		if (before != NULL && is_affected(json_get(status, "roles"), role, phases->name))
			compare_role(phases, before, role);
	}
	cJSON_Delete(phases->status);
	phases->status = status;
}

static enum exit_code send_and_check(struct phases *phases, const struct control_request *request)
{
	const struct options *options = phases->options;
	struct client *client = NULL;
	cJSON *answer = NULL;
	struct error error;
	enum code code = client_open(&client, options->run_dir, options->timeout, &error);

	if (code == CODE_OK)
		examine(phases);
	phases->began = uv_hrtime();
	if (code == CODE_OK)
		code = client_send(client, request, &error);
	while (code == CODE_OK && client_is_waiting(client)) {
		(void)wait_again(INSTANT_NEVER, POLL_EVERY_MS);
		examine(phases);
	}
	if (code == CODE_OK)
		code = client_receive(client, &answer, &error);
	client_close(client);
	const enum exit_code result = code == CODE_OK
	                                  ? client_print(options->command->name, answer)
	                                  : client_failed(options->command->name, &error);
	(void)fflush(stdout);
	cJSON_Delete(answer);
	return result;
}

/* --- waiting for the goal */

struct progress {
	bool is_reached, are_followers_there, is_under_way;
	const char *stuck; /* borrowed; a role that may still run after its stop has failed */
};

static struct progress measure(const struct phases *phases, enum submit_goal goal)
{
	const cJSON *roles = json_get(phases->status, "roles"), *role, *node;
	struct progress progress = {.are_followers_there = true};

	cJSON_ArrayForEach(role, roles)
	{
		bool is_there = goal == GOAL_DOWN || json_equals(role, "phase", "up") ||
		                (json_equals(role, "wanted", "stopped") &&
		                 !json_equals(role, "name", phases->name));

		if (!is_affected(roles, role, phases->name))
			continue;
		cJSON_ArrayForEach(node, json_get(role, "nodes"))
		{
			const char *phase = json_string(node, "phase", "down");

			is_there &= goal != GOAL_DOWN || strcmp(phase, "down") == 0 ||
			            json_equals(node, "reason", "unreachable");
			if (json_is(node, "may_still_run"))
				progress.stuck = json_string(role, "name", "?");
			else if (strcmp(phase, "starting") == 0 || strcmp(phase, "stopping") == 0)
				progress.is_under_way = true;
		}
		if (json_equals(role, "name", phases->name))
			progress.is_reached = is_there;
		else
			progress.are_followers_there &= is_there;
	}
	return progress;
}

static bool has_no_node_left(const struct phases *phases)
{
	const cJSON *role = json_named(json_get(phases->status, "roles"), phases->name), *node;

	cJSON_ArrayForEach(node, json_get(role, "nodes"))
	{
		if (json_is(node, "ready"))
			return false;
	}
	return phases->has_failed && json_string(role, "owner", NULL) == NULL;
}

/* Waits for the goal. A follower that does not start is no failure of the command, so it is awaited
 * only while something happens. Without --timeout, only the resources' own timeouts limit their
 * work. */
static enum exit_code await_goal(struct phases *phases, enum submit_goal goal)
{
	const struct options *options = phases->options;
	const struct instant end = wait_deadline(options->timeout);
	struct instant busy_until = wait_deadline(span_ms(GAP_MS)), until;
	struct progress progress;

	do {
		examine(phases);
		progress = measure(phases, goal);
		if (goal == GOAL_DOWN && progress.stuck != NULL)
			return command_fail(options,
			                    "role %s may still run: a node could not confirm that "
			                    "it has stopped; see `failoverd status %s`",
			                    progress.stuck, progress.stuck);
		if (progress.is_reached && progress.are_followers_there)
			return EXIT_DONE;
		if (progress.is_under_way)
			busy_until = wait_deadline(span_ms(GAP_MS));
		until = goal == GOAL_UP && progress.is_reached ? busy_until
		                                               : instant_later(end, busy_until);
		if (options->has_timeout)
			until = instant_earlier(until, end);
	} while (!(goal == GOAL_UP && has_no_node_left(phases)) &&
	         wait_again(until, POLL_EVERY_MS));
	if (goal == GOAL_UP && progress.is_reached)
		return EXIT_DONE;
	return command_fail(options, "%s %s; see `failoverd status %s`", phases->name,
	                    goal == GOAL_UP ? "is not up" : "has not stopped yet", phases->name);
}

enum exit_code submit_and_watch(const struct options *options,
                                const struct control_request *request, enum submit_goal goal)
{
	struct phases phases = {.options = options, .name = request->role};

	if (options->dry_run)
		return submit_request(options, request);
	enum exit_code result = send_and_check(&phases, request);

	if (result == EXIT_DONE && goal != GOAL_NONE)
		result = await_goal(&phases, goal);
	cJSON_Delete(phases.status);
	return result;
}
