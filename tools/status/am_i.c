/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd am-i`: whether this host is the owner of a role, for programs that run on every node
 * and should work on one. Only the daemon's answer gives the exit code for "no".
 */
#include <stdio.h>
#include <string.h>

#include "daemon/base/cleanup.h"
#include "tools/client/client.h"
#include "tools/client/document.h"

static const struct cli_option watch_option = {
    .name = "--watch", .help = "keep printing each change until interrupted"};

/* `missing` names a critical resource that is not up, or is nullptr. */
static bool is_up(const struct status_role *role, const char *missing, const char *self)
{
	return strcmp(role->owner, self) == 0 && role->phase == STATUS_ROLE_PHASE_UP &&
	       missing == nullptr;
}

static void print_answer(const struct status_role *role, const char *missing, const char *self)
{
	if (is_up(role, missing, self))
		(void)printf("yes\n");
	else if (strcmp(role->owner, self) == 0 && missing != nullptr)
		(void)printf("no: this node owns the role, but %s is not up here\n", missing);
	else if (strcmp(role->owner, self) == 0)
		(void)printf("no: this node owns the role, but the role is %s\n",
		             text_or(role->phase_text, "not up"));
	else if (role->owner_unknown)
		(void)printf("no: this node has no quorum, so the role's owner is unknown\n");
	else if (!text_is_set(role->owner))
		(void)printf("no: no node is known to run the role\n");
	else
		(void)printf("no: the owner is %s\n", role->owner);
	(void)fflush(stdout);
}

static enum exit_code cannot_tell(const struct error *error)
{
	(void)client_failed("am-i", error);
	return EXIT_NOT_RUNNING;
}

/* Prints the next line of a `follow` request, which has a role's owner and phase as in the
 * status. */
static enum code print_next(struct client *client, const char *self, bool *was_up,
                            struct error *error)
{
	[[gnu::cleanup(cleanup_json)]] cJSON *line = nullptr;

	TRY(client_receive(client, &line, error));
	if (!json_is(line, "ok"))
		return error_set(error, CODE_DENIED, "%s", json_string(line, "error", "refused"));
	struct status_role *role = decode_read(&status_role_type, line);
	const char *missing = json_string(line, "missing", nullptr);

	if (!*was_up || !is_up(role, missing, self))
		print_answer(role, missing, self);
	*was_up = is_up(role, missing, self);
	decode_free(role);
	return CODE_OK;
}

/* Prints a line for each change of the role, until the daemon or the reader goes away. */
static enum exit_code watch_role(const struct options *options, const char *self)
{
	const struct control_request request = {.action = "follow", .role = options->operands[0]};
	const struct span for_ever = {INT64_MAX / 4};
	struct client *client = nullptr;
	struct error error;
	enum code code = client_open(&client, options->run_dir, for_ever, &error);
	bool was_up = false;

	if (code == CODE_OK)
		code = client_send(client, &request, &error);
	while (code == CODE_OK)
		code = print_next(client, self, &was_up, &error);
	client_close(client);
	/* Print "no" when the connection ends: without a daemon, the calling program must stop
	 * working. */
	(void)printf("no: the daemon does not answer\n");
	return cannot_tell(&error);
}

static enum exit_code run_am_i(const struct options *options)
{
	const char *name = options->operands[0];
	const struct control_request request = {.action = "status"};
	cJSON *document = nullptr;
	struct error error;
	const enum code code =
	    client_query(options->run_dir, options->timeout, &request, &document, &error);
	[[gnu::cleanup(cleanup_status)]] struct status *status = status_take(document);
	const struct status_role *role = status_role_named(&status->roles, name);

	if (code != CODE_OK)
		return cannot_tell(&error);
	if (!text_is_set(status->self)) {
		(void)client_print("am-i", document);
		return EXIT_NOT_RUNNING;
	}
	if (!role->is_present)
		return command_fail(options, "unknown role %s; `failoverd status` lists them",
		                    name);
	if (option_is_set(options, &watch_option))
		return watch_role(options, status->self);
	print_answer(role, view_missing(role), status->self);
	return is_up(role, view_missing(role), status->self) ? EXIT_DONE : EXIT_REFUSED;
}

const struct subcommand command_am_i = {
    .name = "am-i",
    .operands = "ROLE",
    .least = 1,
    .most = 1,
    .options = {&watch_option, CLIENT_OPTIONS},
    .run = run_am_i,
    .summary = "test whether this host runs a role",
    .details = "Prints yes or no. Exit code 0: the role is up here; 1: it is not; 4: the daemon "
	       "cannot be asked.",
};
