/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd am-i`: whether this host is the owner of a role, for programs that run on every node
 * and should work on one.
 */
#include <stdio.h>
#include <string.h>

#include "proto/base/limits.h"
#include "tools/client/client.h"
#include "tools/client/document.h"

static const struct cli_option watch_option = {
    .name = "--watch", .help = "keep printing each change until interrupted"};

static bool is_up(const cJSON *role, const char *self)
{
	return json_equals(role, "owner", self) && json_equals(role, "phase", "up") &&
	       view_missing(role) == NULL;
}

static void print_answer(const cJSON *role, const char *self)
{
	const char *owner = json_string(role, "owner", "");

	if (is_up(role, self))
		(void)printf("yes\n");
	else if (strcmp(owner, self) == 0 && view_missing(role) != NULL)
		(void)printf("no: this node owns the role, but %s is not up here\n",
		             view_missing(role));
	else if (strcmp(owner, self) == 0)
		(void)printf("no: this node owns the role, but the role is %s\n",
		             json_string(role, "phase", "not up"));
	else if (json_is(role, "owner_unknown"))
		(void)printf("no: this node has no quorum, so the role's owner is unknown\n");
	else if (owner[0] == '\0')
		(void)printf("no: no node is known to run the role\n");
	else
		(void)printf("no: the owner is %s\n", owner);
	(void)fflush(stdout);
}

/* Prints a line for each change of the role, until the daemon or the reader goes away. */
static enum exit_code watch_role(const struct options *options, const char *self)
{
	const struct control_request request = {.action = "follow", .role = options->operands[0]};
	const struct span for_ever = {INT64_MAX / 4};
	struct client *client = NULL;
	struct error error;
	enum code code = client_open(&client, options->run_dir, for_ever, &error);
	bool was_up = false;

	if (code == CODE_OK)
		code = client_send(client, &request, &error);
	while (code == CODE_OK) {
		cJSON *where = NULL;

		code = client_receive(client, &where, &error);
		if (code == CODE_OK && !(was_up && is_up(where, self)))
			print_answer(where, self);
		was_up = is_up(where, self);
		cJSON_Delete(where);
	}
	client_close(client);
	/* Print "no" when the connection ends: without a daemon, the calling program must stop
	 * working. */
	(void)printf("no: the daemon does not answer\n");
	return client_failed("am-i", &error);
}

static enum exit_code run_am_i(const struct options *options)
{
	const char *name = options->operands[0];
	char self[NAME_BYTES];
	cJSON *status = NULL;
	const struct control_request request = {.action = "status"};
	enum exit_code result = client_fetch(options, &request, &status);
	const cJSON *role = json_named(json_get(status, "roles"), name);

	if (result == EXIT_DONE && role == NULL)
		result =
		    command_fail(options, "unknown role %s; `failoverd status` lists them", name);
	(void)snprintf(self, sizeof self, "%s", json_string(status, "self", ""));
	if (result == EXIT_DONE && !option_is_set(options, &watch_option)) {
		print_answer(role, self);
		result = is_up(role, self) ? EXIT_DONE : EXIT_REFUSED;
	}
	cJSON_Delete(status);
	return result == EXIT_DONE && option_is_set(options, &watch_option)
	           ? watch_role(options, self)
	           : result;
}

const struct subcommand command_am_i = {
    .name = "am-i",
    .operands = "ROLE",
    .least = 1,
    .most = 1,
    .options = {&watch_option, CLIENT_OPTIONS},
    .run = run_am_i,
    .summary = "test whether this host runs a role",
    .details = "Prints yes or no. Exit code 0: the role is up here; 1: it is not.",
};
