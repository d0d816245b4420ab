/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd standby`: whether this host could take over, for scripts.
 */
#include <stdio.h>
#include <string.h>

#include "tools/client/client.h"
#include "tools/client/document.h"

static const char *obstacle(const cJSON *status, const cJSON *role, const cJSON *node);

/* Returns why this host could not take over a follower, or NULL. A follower can go where its leader
 * goes, if it fits there. */
static const char *obstacle_of_follower(const cJSON *status, const cJSON *role, const char *self)
{
	const cJSON *leader = json_named(json_get(status, "roles"), json_string(role, "with", ""));
	const char *why = obstacle(status, leader, view_node(leader, self));

	if (why == NULL && json_equals(leader, "next", self) && !json_equals(role, "next", self))
		return "the role could not run on this host together with the role named in its "
		       "`with` key";
	return why;
}

/* Returns why this host could not take the role over, or NULL if it could. */
static const char *obstacle(const cJSON *status, const cJSON *role, const cJSON *node)
{
	const char *reason = json_string(node, "reason", "not ready");
	const char *no_takeover = json_string(node, "no_takeover", NULL);

	if (node == NULL)
		return "this host is not among the nodes of the role";
	if (json_equals(role, "owner", json_string(node, "member", "?")))
		return json_equals(role, "phase", "up")
		           ? NULL
		           : "this host owns the role, but the role is not up";
	if (strcmp(reason, "constraint") == 0 && json_string(role, "with", NULL) != NULL &&
	    no_takeover == NULL)
		return obstacle_of_follower(status, role, json_string(node, "member", "?"));
	if (!json_is(node, "ready") && strcmp(reason, "last-resort") != 0)
		return json_string(node, "detail", reason);
	if (no_takeover != NULL)
		return json_is(node, "ready") ? json_string(node, "detail", no_takeover)
		                              : no_takeover;
	return cJSON_IsObject(json_get(status, "maintenance"))
	           ? "the cluster is in maintenance until `failoverd maintenance --cluster --end`"
	           : NULL;
}

/* Returns why the role would stay down on a node that acquires it, or NULL if it would start. The
 * text belongs to *forecast, which the caller deletes. */
static const char *delay(const struct options *options, const cJSON *status, const cJSON *role,
                         cJSON **forecast)
{
	const struct control_request request = {.action = "what-if",
	                                        .members = json_string(role, "owner", NULL)};

	if (request.members == NULL || json_equals(status, "self", request.members))
		return NULL;
	if (client_fetch(options, &request, forecast) != EXIT_DONE)
		return "the daemon did not answer when asked what a takeover would do";
	role = json_named(json_get(*forecast, "roles"), json_string(role, "name", ""));
	return json_double(role, "wait_ms") > 0 ? json_string(role, "reason", "it would wait")
	                                        : NULL;
}

/* Prints and returns whether this host is ready for the role `name` or, if that is NULL, for every
 * role that lists this host. */
static bool print_readiness(const struct options *options, const cJSON *status, const char *name)
{
	const cJSON *role;
	bool is_listed = false, is_ready = true;

	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		const char *its_name = json_string(role, "name", "?");
		const cJSON *node = view_node(role, json_string(status, "self", ""));
		const char *why = obstacle(status, role, node);
		cJSON *forecast = NULL;

		if (name != NULL ? strcmp(name, its_name) != 0 : node == NULL)
			continue;
		if (why == NULL)
			why = delay(options, status, role, &forecast);
		is_listed = true;
		is_ready = is_ready && why == NULL;
		if (why != NULL)
			(void)printf("not ready for %s: %s\n", its_name, why);
		cJSON_Delete(forecast);
	}
	if (is_ready)
		(void)puts(is_listed ? "ready" : "not ready: no role lists this host");
	return is_ready && is_listed;
}

static enum exit_code run_standby(const struct options *options)
{
	const char *name = options->operand_count > 0 ? options->operands[0] : NULL;
	const struct control_request request = {.action = "status"};
	cJSON *status = NULL;
	enum exit_code result = client_fetch(options, &request, &status);

	if (result == EXIT_DONE && name != NULL &&
	    json_named(json_get(status, "roles"), name) == NULL)
		result =
		    command_fail(options, "unknown role %s; `failoverd status` lists them", name);
	if (result == EXIT_DONE && !print_readiness(options, status, name))
		result = EXIT_REFUSED;
	cJSON_Delete(status);
	return result;
}

const struct subcommand command_standby = {
    .name = "standby",
    .operands = "[ROLE]",
    .most = 1,
    .options = {CLIENT_OPTIONS},
    .run = run_standby,
    .summary = "test whether this host could take over",
    .details = "Exit code 0: it could take over ROLE now, or every role that lists it; 1: it could "
	       "not, and the last line says why. Changes nothing: to take a node out of service, "
	       "use `failoverd drain`.",
};
