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

static bool is_failed(const char *state)
{
	return strcmp(state, "failed") == 0;
}

static bool has_given_up(const struct status_role *role, const char *node)
{
	FOR_EACH (instance, role->instances)
		if (strcmp(instance->member, node) == 0 && is_failed(instance->state))
			return true;
	FOR_EACH (resource, role->resources)
		if (strcmp(role->owner, node) == 0 && is_failed(resource->state))
			return true;
	return false;
}

/* A stray counts too, because the status does not show whether the stray's stop has failed. */
static bool may_run_on(const struct status_role *role, const struct status_role_node *node,
                       const struct status_member *member)
{
	FOR_EACH (resource, role->resources)
		if (text_list_has(&member->strays, resource->name))
			return true;
	return node->may_still_run;
}

/* Returns the role called `name`, or else a role that runs a resource called `name`, preferably a
 * role in which that resource has failed. The result is not present if there is none. */
static const struct status_role *find_role(const struct status *status, const char *name)
{
	const struct status_role *found = status_role_named(&status->roles, name);

	if (found->is_present)
		return found;
	FOR_EACH (role, status->roles) {
		const struct status_role_resource *resource =
		    status_role_resource_named(&role->resources, name);

		if (resource->is_present && (!found->is_present || is_failed(resource->state)))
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

static enum exit_code clear_everywhere(const struct options *options, const struct status *status)
{
	const struct status_role *role = find_role(status, options->operands[0]);
	const char *name = text_or(role->name, options->operands[0]);
	enum exit_code result = EXIT_DONE;
	char earlier[REQUEST_MEMBERS_BYTES] = "";
	int count = 0;

	if (!role->is_present)
		return command_fail(options, "unknown role %s; `failoverd status` lists them",
		                    name);
	FOR_EACH (node, role->nodes) {
		const char *node_name = node->member;
		const struct status_member *member =
		    status_member_named(&status->members, node_name);
		enum exit_code code;

		if (may_run_on(role, node, member)) {
			result = command_fail(options,
			                      "%s may still run on %s: make sure that it is down "
			                      "there, then run `failoverd clear %s %s`",
			                      name, node_name, name, node_name);
			continue;
		}
		if (node->failures <= 0 && member->quarantine_ms <= 0 &&
		    !has_given_up(role, node_name) && !copy_on(role, node_name)->kept_aside)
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
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	enum exit_code result;

	if (options->operand_count > 1)
		return clear_on(options, options->operands[0], options->operands[1], NULL);
	result = client_status(options, &status);
	if (result == EXIT_DONE)
		result = clear_everywhere(options, status);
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
