/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd clear`: lets a role be retried at once where it has failed. It acts on one node, or on
 * every node that the status document shows with failures, in quarantine, with a resource that was
 * given up, or with data that was kept aside. The request also confirms that the role
 * is down on the node, so the operator has to name a node where the role may still run.
 */
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/operate/copies.h"
#include "tools/operate/submit.h"

static bool has_given_up(const cJSON *role, const char *node)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(role, "instances"))
	{
		if (json_equals(resource, "member", node) &&
		    json_equals(resource, "state", "failed"))
			return true;
	}
	return json_equals(role, "owner", node) &&
	       json_find(json_get(role, "resources"), "state", "failed") != NULL;
}

/* A stray counts too, because the status does not show whether the stray's stop has failed. */
static bool may_run_on(const cJSON *role, const cJSON *node, const cJSON *member)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(role, "resources"))
	{
		if (json_lists(json_get(member, "strays"), json_string(resource, "name", "")))
			return true;
	}
	return json_is(node, "may_still_run");
}

/* Returns the role called `name`, or else a role that runs a resource called `name`, preferably a
 * role in which that resource has failed. Returns NULL if there is none. */
static const cJSON *find_role(const cJSON *status, const char *name)
{
	const cJSON *found = json_named(json_get(status, "roles"), name), *role;

	if (found != NULL)
		return found;
	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		const cJSON *resource = json_named(json_get(role, "resources"), name);

		if (resource != NULL && (found == NULL || json_equals(resource, "state", "failed")))
			found = role;
	}
	return found;
}

/* Clears the role on one node. `earlier` lists the nodes already cleared, which a dry run has to
 * take into account; it may be NULL. */
static enum exit_code clear_on(const struct options *options, const char *role, const char *node,
                               const char *earlier)
{
	const struct control_request request = {.action = "clear",
	                                        .role = role,
	                                        .node = node,
	                                        .members = options->dry_run ? earlier : NULL,
	                                        .limit = options->timeout};

	return submit_request(options, &request);
}

static enum exit_code clear_everywhere(const struct options *options, const cJSON *status)
{
	const cJSON *role = find_role(status, options->operands[0]), *node;
	const char *name = json_string(role, "name", options->operands[0]);
	enum exit_code result = EXIT_DONE;
	char earlier[REQUEST_MEMBERS_BYTES] = "";
	int count = 0;

	if (role == NULL)
		return command_fail(options, "unknown role %s; `failoverd status` lists them",
		                    name);
	cJSON_ArrayForEach(node, json_get(role, "nodes"))
	{
		const char *node_name = json_string(node, "member", "");
		const cJSON *member = json_named(json_get(status, "members"), node_name);
		enum exit_code code;

		if (may_run_on(role, node, member)) {
			result = command_fail(options,
			                      "%s may still run on %s: make sure that it is down "
			                      "there, then run `failoverd clear %s %s`",
			                      name, node_name, name, node_name);
			continue;
		}
		if (json_double(node, "failures") <= 0 &&
		    json_double(member, "quarantine_ms") <= 0 && !has_given_up(role, node_name) &&
		    !json_is(copy_on(role, node_name), "kept_aside"))
			continue;
		code = clear_on(options, name, node_name, count++ > 0 ? earlier : NULL);
		text_append_item(earlier, sizeof earlier, ",", node_name);
		if (code != EXIT_DONE)
			result = code;
	}
	if (count == 0 && result == EXIT_DONE)
		(void)printf("%s has no failures on any reachable node; nothing to clear\n", name);
	return result;
}

static enum exit_code run_clear(const struct options *options)
{
	cJSON *status = NULL;
	enum exit_code result;

	if (options->operand_count > 1)
		return clear_on(options, options->operands[0], options->operands[1], NULL);
	result = client_status(options, &status);
	if (result == EXIT_DONE)
		result = clear_everywhere(options, status);
	cJSON_Delete(status);
	return result;
}

const struct subcommand command_clear = {
    .name = "clear",
    .operands = "ROLE [NODE]",
    .least = 1,
    .most = 2,
    .options = {&option_dry_run, CLIENT_OPTIONS},
    .run = run_clear,
    .summary = "clear the failures of a role, so that it is retried at once",
    .details =
	"On NODE, or on every node where it has failed. Use it once the cause is fixed: otherwise "
	"a node waits longer after each failure. Also ends a quarantine and the report of data "
	"that was kept aside, and restarts resources "
	"that were given up. Without NODE, a resource may stand for its role. With NODE, the "
	"command also confirms that the role is down there after a failed stop.",
};
