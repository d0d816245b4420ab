/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd seed`.
 */
#include "daemon/cli/seed.h"

#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/base/client.h"
#include "daemon/cli/base/document.h"
#include "daemon/cli/base/turns.h"
#include "daemon/cli/commands.h"
#include "daemon/platform/platform.h"

static const struct cli_option wait_option = {
    .name = "--wait", .help = "wait until the role is up and its copies are in sync"};

enum { LOOK_EVERY_MS = 100, REPEAT_MS = 2000, TEXT_BYTES = 400 };

static const cJSON *copies_of(const cJSON *role)
{
	return json_get(json_get(role, "replication"), "copies");
}

/* --- waiting */

/* What was last printed of a copy. */
struct shown {
	char state[NAME_BYTES], text[TEXT_BYTES];
	struct instant at;
};

static void print_progress(const cJSON *role, struct shown shown[COPIES_MAX])
{
	for (int i = 0; i < cJSON_GetArraySize(copies_of(role)) && i < COPIES_MAX; i++) {
		const cJSON *copy = cJSON_GetArrayItem(copies_of(role), i);
		const char *text = json_string(copy, "text", "?");

		if (json_equals(copy, "state", shown[i].state) &&
		    (strncmp(text, shown[i].text, TEXT_BYTES - 1) == 0 ||
		     instant_before(platform_now(), instant_plus(shown[i].at, span_ms(REPEAT_MS)))))
			continue;
		(void)snprintf(shown[i].state, NAME_BYTES, "%s", json_string(copy, "state", ""));
		(void)snprintf(shown[i].text, TEXT_BYTES, "%s", text);
		shown[i].at = platform_now();
		(void)printf("%s: %s\n", json_string(copy, "member", "?"), text);
		(void)fflush(stdout);
	}
}

static bool is_current(const cJSON *copy)
{
	return json_string(copy, "reason", NULL) == NULL &&
	       (json_equals(copy, "state", "primary") || json_equals(copy, "state", "in-sync") ||
	        json_equals(copy, "state", "following"));
}

static bool is_complete(const cJSON *role, const char *node)
{
	const cJSON *replication = json_get(role, "replication"), *copy;
	bool are_all_current = true;

	cJSON_ArrayForEach(copy, copies_of(role))
	{
		if (json_equals(copy, "member", node) && !is_current(copy))
			return false;
		are_all_current &= is_current(copy) && !json_equals(copy, "state", "following");
	}
	return json_equals(role, "phase", "up") && !json_is(replication, "writes_wait") &&
	       (are_all_current ||
	        json_double(replication, "in_sync") >= json_double(replication, "wanted"));
}

/* A large copy may take hours. */
static bool is_copying(const cJSON *role)
{
	const cJSON *copy;

	cJSON_ArrayForEach(copy, copies_of(role))
	{
		if (json_equals(copy, "state", "rebuilding") ||
		    json_equals(copy, "state", "catching-up"))
			return true;
	}
	return false;
}

enum exit_code copies_await(const struct options *options, const char *name, const char *node)
{
	struct instant end = instant_plus(platform_now(), options->timeout);
	struct shown shown[COPIES_MAX] = {0};

	for (;; uv_sleep(LOOK_EVERY_MS)) {
		cJSON *status = NULL;
		const enum exit_code result = client_status(options, &status);
		const cJSON *role = json_named(json_get(status, "roles"), name);
		const bool is_over = result != EXIT_DONE || is_complete(role, node) ||
		                     json_equals(role, "wanted", "stopped");

		print_progress(role, shown);
		if (!options->has_timeout && is_copying(role))
			end = instant_plus(platform_now(), options->timeout);
		cJSON_Delete(status);
		if (is_over)
			return result;
		if (instant_reached(platform_now(), end))
			return command_fail(options,
			                    "timed out: the copies of %s are not in sync; see "
			                    "`failoverd status %s`",
			                    name, name);
	}
}

/* --- seeding */

/* Only the target can answer, and the request would wait for it for minutes. The daemon refuses
 * unknown names. */
static enum exit_code check_target(const struct options *options, const cJSON *status,
                                   const char *node)
{
	const cJSON *member = json_named(json_get(status, "members"), node);

	if (!json_is(json_get(status, "quorum"), "seen"))
		return command_fail(options, "no quorum here; see `failoverd status`");
	if (member != NULL && !turns_is_up(member))
		return command_fail(options, "%s is unreachable; nothing was changed", node);
	return EXIT_DONE;
}

static void print_fates(const cJSON *role, const char *node)
{
	const cJSON *copy;

	cJSON_ArrayForEach(copy, copies_of(role))
	{
		const char *name = json_string(copy, "member", "?");
		const bool is_empty = json_equals(copy, "reason", "empty");

		if (strcmp(name, node) == 0)
			(void)printf("%s: %s\n", name,
			             is_empty ? "has no data: the role begins with none"
			                      : "its data becomes that of the role");
		else
			(void)printf("%s: gets a copy from %s%s\n", name, node,
			             is_empty ? "" : "; any data that it has is kept aside");
	}
	(void)fflush(stdout);
}

static enum exit_code request_copy(const struct options *options, const char *action)
{
	struct options patient = *options;

	if (!options->has_timeout)
		patient.timeout = span_ms(COPY_TIMEOUT_MS);
	return client_command(&patient, action, options->operands[0], options->operands[1]);
}

static enum exit_code run_seed(const struct options *options)
{
	const char *name = options->operands[0], *node = options->operands[1];
	cJSON *status = NULL;
	enum exit_code result = client_status(options, &status);
	const cJSON *role = json_named(json_get(status, "roles"), name);

	if (result == EXIT_DONE && !json_is(json_get(role, "replication"), "seeded")) {
		result = check_target(options, status, node);
		if (result == EXIT_DONE && view_node(role, node) != NULL)
			print_fates(role, node);
	}
	cJSON_Delete(status);
	if (result == EXIT_DONE)
		result = request_copy(options, "seed");
	if (result == EXIT_DONE && option_is_set(options, &wait_option))
		result = copies_await(options, name, NULL);
	return result;
}

const struct subcommand command_seed = {
    .name = "seed",
    .operands = "ROLE NODE",
    .least = 2,
    .most = 2,
    .options = {&wait_option, CLIENT_OPTIONS},
    .run = run_seed,
    .summary = "name the node that has the first copy of replicated data",
    .details = "Keeps the data on NODE, or initializes it if there is none. The other nodes get a "
	       "copy of it, and keep aside what they had. Does nothing if the role is seeded "
	       "already. Without --timeout, the driver may take ten minutes, and a copy any time.",
};
