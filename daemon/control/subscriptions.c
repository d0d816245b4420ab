/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The requests after which a client gets a line for each change.
 */
#include <string.h>

#include "daemon/control/call.h"
#include "daemon/control/dispatch.h"
#include "daemon/platform/platform.h"
#include "daemon/status/status.h"

static void add_follower(const struct call *call)
{
	const uint8_t role = call_role(call);

	if (role != ROLES_MAX)
		followers_add(&call->dispatcher->followers, call_sources(call).runner, call->client,
		              role);
}

static void add_watcher(const struct call *call)
{
	watchers_add(&call->dispatcher->watchers, call->client, call->request->waits);
}

static void add_goal(const struct call *call)
{
	const struct control_request *request = call->request;
	const struct instant now = platform_now();
	struct goal goal = goal_make(GOAL_UP, name_id(request->role), NO_MEMBER, now);

	while ((int)goal.kind < GOAL_KINDS && strcmp(goal_word(goal.kind), request->goal) != 0)
		goal.kind++;
	if ((int)goal.kind == GOAL_KINDS || goal.kind == GOAL_MOVED || goal.kind == GOAL_ANSWER) {
		call_refuse(call, "unknown goal \"%s\"", request->goal);
		return;
	}
	if (request->node[0] != '\0' && (goal.node = call_node(call)) == NO_MEMBER)
		return;
	if (request->members[0] != '\0' && (goal.excused = call_members(call)) == 0)
		return;
	goal.definition = request->definition;
	goal.must_settle = request->must_settle;
	goal.outlasts_failures = request->outlasts_failures;
	goal.since = instant_minus(now, span_ms(request->ago_ms));
	/* A change of the configuration begins long before its members have their new workers. */
	goal.fresh_after = goal.kind == GOAL_UP || goal.kind == GOAL_DOWN ? goal.since : now;
	(void)waiters_add(&call->dispatcher->waiters, call->client, request->role, &goal);
}

const struct route subscription_routes[] = {
    {.name = "watch", .handle = add_watcher},
    {.name = "follow", .needs = NEEDS_ROLE, .handle = add_follower},
    {.name = "await", .needs = NEEDS_ROLE, .handle = add_goal},
    {},
};
