/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd drain` and `failoverd resume`: a node gives up its roles before maintenance, and may
 * get them back after it. Each role is moved as by `failoverd move --wait`, one after the other,
 * highest priority first.
 */
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/client.h"
#include "daemon/cli/move.h"
#include "daemon/cli/role_order.h"
#include "daemon/cli/view_values.h"
#include "proto/limits.h"

/* A node that was just resumed or started is not ready for roles yet; no event says when. */
enum { ASK_AGAIN_MS = 200 };

/* Roles that were tried: each is moved once, whatever came of it. */
struct tried {
	unsigned count;
	char names[ROLES_MAX][NAME_BYTES];
};

static bool was_tried(const struct tried *tried, const char *role)
{
	for (unsigned i = 0; i < tried->count; i++)
		if (strcmp(tried->names[i], role) == 0)
			return true;
	return false;
}

static bool is_on(const cJSON *role, const char *node)
{
	return strcmp(view_text(role, "owner", ""), node) == 0;
}

/* One that is with another goes where that goes. */
static bool leaves(const cJSON *role, const char *node)
{
	return is_on(role, node) && view_text(role, "with", NULL) == NULL;
}

/* Whether the role prefers the node, has another one, and could be moved there now. */
static bool may_go_home(const cJSON *role, const char *node)
{
	const cJSON *best = cJSON_GetArrayItem(view_get(role, "nodes"), 0);

	return view_text(role, "owner", NULL) != NULL && !is_on(role, node) &&
	       view_text(role, "with", NULL) == NULL && best != NULL &&
	       strcmp(view_text(best, "member", ""), node) == 0;
}

/* Looked for anew each time: a move may take other roles with it. *name NULL: none is left. */
static enum exit_code find_next(const struct options *options,
                                bool (*wanted)(const cJSON *role, const char *node),
                                struct tried *tried, const char **name)
{
	cJSON *status = NULL;
	const cJSON *role;
	enum exit_code result = client_status(options, &status);

	*name = NULL;
	role_order_apply(status, ORDER_PRIORITY);
	cJSON_ArrayForEach(role, view_get(status, "roles"))
	{
		const char *found = view_text(role, "name", "");

		if (tried->count == ROLES_MAX || was_tried(tried, found) ||
		    !wanted(role, options->operands[0]))
			continue;
		(void)snprintf(tried->names[tried->count], NAME_BYTES, "%s", found);
		*name = tried->names[tried->count++];
		break;
	}
	cJSON_Delete(status);
	return result;
}

static bool is_ready(const struct options *options, const char *role, const char *node)
{
	cJSON *status = NULL;
	const cJSON *candidate;
	bool ready =
	    client_status(options, &status) != EXIT_DONE; /* the move will say what is wrong */

	cJSON_ArrayForEach(
	    candidate, view_get(view_named(view_get(status, "roles"), role),
	                        "nodes")) if (strcmp(view_text(candidate, "member", ""), node) == 0)
	    ready = view_is(candidate, "ready");
	cJSON_Delete(status);
	return ready;
}

static enum exit_code move_role(const struct options *options, const char *role, const char *target)
{
	const uint64_t end = uv_hrtime() + (uint64_t)options->timeout.ns;

	while (target != NULL && uv_hrtime() < end && !is_ready(options, role, target))
		uv_sleep(ASK_AGAIN_MS);
	return move_and_wait(options, role, target, NULL);
}

/* `target` NULL: the best other node of each. */
static enum exit_code move_all(const struct options *options,
                               bool (*wanted)(const cJSON *role, const char *node),
                               const char *target)
{
	struct tried tried = {0};
	const char *role = NULL;
	enum exit_code result = find_next(options, wanted, &tried, &role), worst = result;

	while (result == EXIT_DONE && role != NULL) {
		(void)printf("%s:\n", role);
		(void)fflush(stdout);
		if (move_role(options, role, target) != EXIT_DONE)
			worst = EXIT_REFUSED;
		result = find_next(options, wanted, &tried, &role);
	}
	return result != EXIT_DONE ? result : worst;
}

static bool is_node(const cJSON *status, const char *name)
{
	const cJSON *member = view_named(view_get(status, "members"), name);

	if (member != NULL && strcmp(view_text(member, "kind", ""), "node") == 0)
		return true;
	(void)fprintf(
	    stderr, "failoverd: drain: there is no node %s; `failoverd status` lists them\n", name);
	return false;
}

/* Where the role would go; NULL: nowhere. `target` NULL: to its best other node. */
static const char *next_node(const cJSON *role, const char *target)
{
	const cJSON *candidate;

	if (target == NULL)
		return view_text(role, "next", NULL);
	cJSON_ArrayForEach(candidate, view_get(role, "nodes"))
	{
		if (strcmp(view_text(candidate, "member", ""), target) == 0 &&
		    view_is(candidate, "ready"))
			return target;
	}
	return NULL;
}

static enum exit_code print_moves(const cJSON *status, const char *node, const char *target)
{
	enum exit_code result = EXIT_DONE;
	bool is_any = false;
	const cJSON *role;

	cJSON_ArrayForEach(role, view_get(status, "roles"))
	{
		const char *next = next_node(role, target), *name = view_text(role, "name", "?");

		if (!is_on(role, node))
			continue;
		is_any = true;
		if (next != NULL) {
			(void)printf("%s: %s\n", name, next);
			continue;
		}
		(void)printf("%s: stays: %s acquire it; see `failoverd status %s`\n", name,
		             target != NULL ? "the target cannot" : "no other node can", name);
		result = EXIT_REFUSED;
	}
	if (!is_any)
		(void)printf("%s owns no role\n", node);
	return result;
}

static enum exit_code print_plan(const struct options *options)
{
	const char *node = options->operands[0], *target = options->operands[1];
	cJSON *status = NULL;
	enum exit_code result = client_status(options, &status);

	role_order_apply(status, ORDER_PRIORITY);
	if (result == EXIT_DONE)
		result = is_node(status, node) && (target == NULL || is_node(status, target))
		             ? print_moves(status, node, target)
		             : EXIT_REFUSED;
	cJSON_Delete(status);
	return result;
}

enum exit_code command_drain(const struct options *options)
{
	const char *node = options->operands[0], *target = options->operands[1];

	if (options->dry_run)
		return print_plan(options);
	const enum exit_code result = client_command(options, "pause", NULL, node);

	return result == EXIT_DONE ? move_all(options, leaves, target) : result;
}

enum exit_code command_resume(const struct options *options)
{
	const char *node = options->operands[0];
	const enum exit_code result = client_command(options, "resume", NULL, node);

	return result == EXIT_DONE && options->failback ? move_all(options, may_go_home, node)
	                                                : result;
}
