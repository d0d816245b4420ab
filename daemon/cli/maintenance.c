/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd maintenance`: asks this host's daemon and prints what came of it.
 */
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/base/client.h"
#include "daemon/cli/base/document.h"

/*
 * `failoverd disarm` and `failoverd arm`: suspend and resume failover in the whole cluster. The
 * members learn of it from heartbeats, so the command waits until all of them confirm it.
 */

/* The members confirm with their next heartbeat. The daemon reports no event for that. */
enum { ASK_AGAIN_MS = 50, PATIENCE_MS = 5000 };

static bool is_reachable(const cJSON *member)
{
	const char *state = json_string(member, "state", "");

	return strcmp(state, "up") == 0 || strcmp(state, "self") == 0;
}

/* Of members: those that have not confirmed yet, ... */
static bool is_late(const cJSON *member, bool disarmed)
{
	return is_reachable(member) && json_is(member, "disarmed") != disarmed;
}

/* ... those that cannot, ... */
static bool learns_later(const cJSON *member, bool disarmed)
{
	return !is_reachable(member) && json_is(member, "disarmed") != disarmed;
}

/* ... and those that may own a role without knowing what the others do. */
static bool may_own_alone(const cJSON *member, bool disarmed)
{
	(void)disarmed;
	return !is_reachable(member) && strcmp(json_string(member, "kind", ""), "node") == 0;
}

/* Lists the names; returns how many there are. A passive witness learns of nothing. */
static unsigned list_members(const cJSON *status, bool (*belongs)(const cJSON *, bool),
                             bool disarmed, char *out, size_t size)
{
	const cJSON *member;
	unsigned count = 0;
	size_t used = 0;

	out[0] = '\0';
	cJSON_ArrayForEach(member, json_get(status, "members"))
	{
		if (view_is_passive(member) || !belongs(member, disarmed))
			continue;
		if (used < size)
			used +=
			    (size_t)snprintf(out + used, size - used, "%s%s", count > 0 ? ", " : "",
			                     json_string(member, "name", "?"));
		count++;
	}
	return count;
}

static enum exit_code wait_for_others(const struct options *options, bool disarmed)
{
	const uint64_t end = uv_hrtime() + (uint64_t)PATIENCE_MS * 1000000;
	char names[512];

	for (;;) {
		cJSON *status = NULL;
		const enum exit_code result = client_status(options, &status);
		const unsigned late = list_members(status, is_late, disarmed, names, sizeof names);

		if (result == EXIT_DONE && late > 0 && uv_hrtime() < end) {
			cJSON_Delete(status);
			uv_sleep(ASK_AGAIN_MS);
			continue;
		}
		if (late > 0)
			(void)fprintf(stderr,
			              "failoverd: not confirmed by %s: does an older version run "
			              "there?\n",
			              names);
		else if (result == EXIT_DONE &&
		         list_members(status, learns_later, disarmed, names, sizeof names) > 0)
			(void)printf("not reachable now, will learn of it later: %s%s\n", names,
			             options->holds ? "; until then, an owner that loses quorum "
			                              "releases its roles"
			                            : "");
		cJSON_Delete(status);
		return late > 0 ? EXIT_REFUSED : result;
	}
}

/* A member that was to keep its roles, and is not reachable, would go on with them until it hears
 * that others may take them, too. */
static enum exit_code refuse_second_owners(const struct options *options)
{
	char names[512];
	cJSON *status = NULL;
	enum exit_code result = client_status(options, &status);

	if (result == EXIT_DONE && json_is(json_get(status, "disarmed"), "hold") &&
	    list_members(status, may_own_alone, true, names, sizeof names) > 0) {
		(void)fprintf(
		    stderr,
		    "failoverd: refused: %s cannot be reached and may still run its "
		    "roles. If failover resumed now, other nodes would start them a second "
		    "time. Reconnect it first. If it is off, start each role that is down: "
		    "failoverd start ROLE\n",
		    names);
		result = EXIT_REFUSED;
	}
	cJSON_Delete(status);
	return result;
}

static enum exit_code ask(const struct options *options, const struct client_question *question,
                          bool disarmed)
{
	cJSON *answer = NULL;
	enum exit_code result = refuse_second_owners(options);

	if (result == EXIT_DONE)
		result = client_fetch(options, question, &answer);
	if (result == EXIT_DONE)
		result = client_print(question->verb, answer);
	cJSON_Delete(answer);
	return result == EXIT_DONE ? wait_for_others(options, disarmed) : result;
}

enum exit_code command_disarm(const struct options *options)
{
	const struct client_question question = {.verb = "disarm",
	                                         .limit = options->duration,
	                                         .note = options->note,
	                                         .holds = options->holds};

	if (options->duration.ns == 0)
		return command_arm(options);
	return ask(options, &question, true);
}

enum exit_code command_arm(const struct options *options)
{
	const struct client_question question = {.verb = "arm"};

	return ask(options, &question, false);
}

enum exit_code command_maintenance(const struct options *options)
{
	/* Each one replaces the one before: the shortest ends it. */
	const struct span shortest = span_ms(1);
	const struct client_question question = {
	    .verb = "maintenance",
	    .role = options->operands[0],
	    .limit = options->duration.ns > shortest.ns ? options->duration : shortest,
	    .note = options->note};
	cJSON *answer = NULL;
	enum exit_code result = client_fetch(options, &question, &answer);

	if (result == EXIT_DONE)
		result = client_print("maintenance", answer);
	cJSON_Delete(answer);
	return result;
}
