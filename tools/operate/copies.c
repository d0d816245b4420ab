/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shows and waits for the copies of replicated data. The sentences about copies come from the
 * daemon, so that all screens agree.
 */
#include "tools/operate/copies.h"

#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/io/wait.h"
#include "daemon/platform/platform.h"
#include "tools/client/document.h"

enum {
	NAME_WIDTH = 16,
	LINE_BYTES = 512,
	POLL_EVERY_MS = 100,
	/* The interval between progress lines for a copy whose state has not changed. */
	REPEAT_MS = 2000,
	/* How long a request waits for a copy that makes progress, unless --timeout is given. */
	PATIENCE_MS = 10 * 60 * 1000,
	REBUILD_PATIENCE_MS = 24 * 3600 * 1000,
};

bool copy_is_well(const cJSON *copy)
{
	return json_string(copy, "reason", NULL) == NULL &&
	       (copy_is_in_sync(copy) || json_equals(copy, "state", "following"));
}

/* --- showing */

int copies_overview_rows(const cJSON *status)
{
	const cJSON *role;
	int rows = 0;

	cJSON_ArrayForEach(role, json_get(status, "roles")) rows += copies_of(role) != NULL;
	return rows > 0 ? rows + 2 : 0;
}

/* Prints a role's copies in one row. The reasons are left out: the sentences above the tables give
 * them. */
static void print_row(const cJSON *role, const struct paint *paint)
{
	char line[LINE_BYTES] = "";
	bool are_well = true;
	const cJSON *copy;

	cJSON_ArrayForEach(copy, copies_of(role))
	{
		const char *text = json_string(copy, "text", "?"), *end = strstr(text, ": ");

		text_append(line, sizeof line, "%s%s %.*s", line[0] != '\0' ? "; " : "",
		            json_string(copy, "member", "?"),
		            (int)(end != NULL ? (size_t)(end - text) : strlen(text)), text);
		are_well &= copy_is_well(copy);
	}
	paint_cell(paint, PAINT_PLAIN, json_string(role, "name", "?"), NAME_WIDTH);
	paint_rest(paint, are_well ? PAINT_PLAIN : PAINT_WARN, line, NAME_WIDTH + 1);
}

void copies_print_overview(const cJSON *status, const struct paint *paint)
{
	const cJSON *role;

	if (copies_overview_rows(status) == 0)
		return;
	paint_text(paint, "\n");
	paint_cell(paint, PAINT_HEAD, "DATA", NAME_WIDTH);
	paint_rest(paint, PAINT_HEAD, "COPIES", 0);
	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		if (copies_of(role) != NULL)
			print_row(role, paint);
	}
}

void copies_print(const cJSON *role, const struct paint *paint)
{
	const cJSON *replication = json_get(role, "replication"), *copy;

	if (copies_of(role) != NULL)
		paint_text(paint, "\ncopies of its data: %.0f of %.0f %s\n",
		           json_double(replication, "in_sync"), json_double(replication, "wanted"),
		           json_is(replication, "async") ? "within max_lag" : "in sync");
	cJSON_ArrayForEach(copy, copies_of(role))
	{
		paint_text(paint, "  ");
		paint_cell(paint, PAINT_PLAIN, json_string(copy, "member", "?"), NAME_WIDTH);
		paint_rest(paint, copy_is_well(copy) ? PAINT_GOOD : PAINT_WARN,
		           json_string(copy, "text", "?"), NAME_WIDTH + 3);
	}
}

void copies_warn_of_move(const struct options *options, const char *name)
{
	cJSON *status = NULL;

	(void)client_status(options, &status);
	const cJSON *role = json_named(json_get(status, "roles"), name);
	const char *owner = json_string(role, "owner", "");
	const char *detail = json_string(copy_on(role, owner), "detail", NULL);

	if (detail != NULL)
		(void)printf("warning: %s on %s: %s\n", name, owner, detail);
	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		if (json_equals(role, "with_replica", name) &&
		    json_equals(role, "wanted", "started"))
			(void)printf("role %s will then move to a node with a current replica, "
			             "unless it is already on one\n",
			             json_string(role, "name", "?"));
	}
	cJSON_Delete(status);
}

void copies_warn_of_last(const struct options *options, const char *node)
{
	cJSON *status = NULL;
	const cJSON *role;

	(void)client_status(options, &status);
	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		if (copy_is_in_sync(copy_on(role, node)) &&
		    json_double(json_get(role, "replication"), "in_sync") == 1)
			(void)printf("%s has the only current copy of the data of role %s, which "
			             "cannot run without that copy\n",
			             node, json_string(role, "name", "?"));
	}
	cJSON_Delete(status);
}

static void print_progress(const char *before, const cJSON *copy, struct copy_shown *shown)
{
	const char *text = json_string(copy, "text", "?");

	if (json_equals(copy, "state", shown->state) &&
	    (strncmp(text, shown->text, sizeof shown->text - 1) == 0 ||
	     instant_before(platform_now(), instant_plus(shown->at, span_ms(REPEAT_MS)))))
		return;
	(void)snprintf(shown->state, sizeof shown->state, "%s", json_string(copy, "state", ""));
	(void)snprintf(shown->text, sizeof shown->text, "%s", text);
	shown->at = platform_now();
	(void)printf("%s%s: %s\n", before, json_string(copy, "member", "?"), text);
	(void)fflush(stdout);
}

/* --- requests */

void copy_request_make(struct copy_request *request, const struct options *options,
                       const char *action, const char *role, const char *node)
{
	const int patience = strcmp(action, "rebuild") == 0 ? REBUILD_PATIENCE_MS : PATIENCE_MS;

	*request = (struct copy_request){
	    .options = options,
	    .request = {.action = action,
	                .role = role,
	                .node = node,
	                .limit = options->has_timeout ? options->timeout : span_ms(patience)},
	    .stuck_at = wait_deadline(options->timeout)};
}

static enum code inspect_target(struct copy_request *request, struct error *error)
{
	const struct options *options = request->options;
	const struct control_request query = {.action = "status"};
	const char *node = request->request.node;
	cJSON *status = NULL;
	enum code code = client_query(options->run_dir, options->timeout, &query, &status, error);
	const cJSON *copy =
	    copy_on(json_named(json_get(status, "roles"), request->request.role), node);

	if (copy != NULL && !request->options->json)
		print_progress("waiting for ", copy, &request->shown);
	if (json_is(json_get(status, "quorum"), "seen") &&
	    !json_equals(copy, "reason", "unreachable") &&
	    (!json_equals(copy, "reason", "disconnected") ||
	     json_equals(copy, "state", "rebuilding")))
		request->stuck_at = wait_deadline(options->timeout);
	else if (code == CODE_OK && instant_reached(platform_now(), request->stuck_at))
		code = error_set(
		    error, CODE_DENIED, "gave up waiting for %s, whose copy of the data is %s",
		    node != NULL ? node : "another node", json_string(copy, "text", "not known"));
	cJSON_Delete(status);
	return code;
}

enum code copy_request_receive(struct copy_request *request, struct client *client, cJSON **answer,
                               struct error *error)
{
	for (;;) {
		client_extend(client, (struct span){0});
		enum code code = client_receive(client, answer, error);

		if (code != CODE_TIMEOUT || (code = inspect_target(request, error)) != CODE_OK)
			return code;
	}
}

/* Prints the driver's reason for a failure. The answer does not carry the reason, and may arrive
 * before the status report that does, so this function polls the status. */
static void print_driver_failure(const struct options *options, const char *role, const char *node)
{
	const struct instant end = wait_deadline(span_ms(REPEAT_MS));
	const char *detail = NULL;
	cJSON *status = NULL;
	bool is_over = false;

	while (!is_over && wait_again(end, 2 * POLL_EVERY_MS)) {
		cJSON_Delete(status);
		is_over = client_status(options, &status) != EXIT_DONE;
		detail = json_string(copy_on(json_named(json_get(status, "roles"), role), node),
		                     "detail", NULL);
		is_over |= detail != NULL && strstr(detail, " failed: ") != NULL;
	}
	(void)command_fail(options, "%s",
	                   detail != NULL ? detail : "see the log on that node for the reason");
	cJSON_Delete(status);
}

enum exit_code copies_fetch(const struct options *options, const char *action, const char *role,
                            const char *node, cJSON **answer)
{
	struct copy_request request;
	struct client *client = NULL;
	struct error error;
	enum code code = client_open(&client, options->run_dir, options->timeout, &error);

	copy_request_make(&request, options, action, role, node);
	if (code == CODE_OK)
		code = client_send(client, &request.request, &error);
	if (code == CODE_OK)
		code = copy_request_receive(&request, client, answer, &error);
	client_close(client);
	if (code != CODE_OK)
		command_note_failure(options, error.text);
	return code == CODE_OK ? EXIT_DONE : client_failed(options->command->name, &error);
}

enum exit_code copies_print_answer(const struct options *options, const cJSON *answer,
                                   const char *role, const char *node)
{
	const enum exit_code result = client_print(options->command->name, answer);

	(void)fflush(stdout);
	if (json_equals(answer, "verdict", "failed"))
		print_driver_failure(options, role, node);
	return result;
}

enum exit_code copies_command(const struct options *options, const char *action, const char *role,
                              const char *node)
{
	cJSON *answer = NULL;
	enum exit_code result = copies_fetch(options, action, role, node, &answer);

	if (result == EXIT_DONE)
		result = copies_print_answer(options, answer, role, node);
	cJSON_Delete(answer);
	return result;
}

/* --- waiting until the copies are in sync */

static bool is_complete(const cJSON *role, const char *node)
{
	const cJSON *replication = json_get(role, "replication");

	return json_equals(role, "phase", "up") && !json_is(replication, "writes_wait") &&
	       json_double(replication, "in_sync") >= json_double(replication, "wanted") &&
	       (node == NULL || copy_is_well(copy_on(role, node)));
}

/* Returns whether data is still being copied, which may take hours. A failed rebuild does not
 * count, because it is only waiting for its next attempt. */
static bool is_copying(const cJSON *copy)
{
	static const char failure[] = "rebuild failed";

	if (json_equals(copy, "state", "rebuilding"))
		return strncmp(json_string(copy, "detail", ""), failure, strlen(failure)) != 0;
	return json_equals(copy, "state", "catching-up") || json_equals(copy, "reason", "starting");
}

enum exit_code copies_await(const struct options *options, const char *name, const char *node)
{
	struct instant end = wait_deadline(options->timeout);
	struct copy_shown shown[COPIES_MAX] = {0};

	do {
		cJSON *status = NULL;
		const enum exit_code result = client_status(options, &status);
		const cJSON *role = json_named(json_get(status, "roles"), name);
		const bool is_over = result != EXIT_DONE || is_complete(role, node) ||
		                     json_equals(role, "wanted", "stopped");

		for (int i = 0; i < cJSON_GetArraySize(copies_of(role)) && i < COPIES_MAX; i++) {
			const cJSON *copy = cJSON_GetArrayItem(copies_of(role), i);

			print_progress("", copy, &shown[i]);
			if (!options->has_timeout && is_copying(copy))
				end = wait_deadline(options->timeout);
		}
		cJSON_Delete(status);
		if (is_over)
			return result;
	} while (wait_again(end, POLL_EVERY_MS));
	return command_fail(options,
	                    "timed out: the copies of the data of role %s are not in sync; see "
	                    "`failoverd status %s`",
	                    name, name);
}

bool copies_await_node(const struct options *options, const char *node)
{
	cJSON *status = NULL;
	enum exit_code result = client_status(options, &status);
	const cJSON *role;

	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		if (result == EXIT_DONE && copy_on(role, node) != NULL && !is_complete(role, node))
			result = copies_await(options, json_string(role, "name", "?"), node);
	}
	cJSON_Delete(status);
	return result == EXIT_DONE;
}
