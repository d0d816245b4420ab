/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd standby`: whether this host could take over, for scripts.
 */
#include <stdio.h>
#include <string.h>

#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/what_if_types.h"

static const char *obstacle(const struct status *status, const struct status_role *role);

/* Returns why this host could not take over a follower, or NULL. A follower can go where its leader
 * goes, if it fits there. */
static const char *obstacle_of_follower(const struct status *status, const struct status_role *role)
{
	const struct status_role *leader = status_role_named(&status->roles, role->with);
	const char *why = obstacle(status, leader);

	if (why == NULL && strcmp(leader->next, status->self) == 0 &&
	    strcmp(role->next, status->self) != 0)
		return "the role could not run on this host together with the role named in its "
		       "`with` key";
	return why;
}

/* Returns why this host could not take the role over, or NULL if it could. */
static const char *obstacle(const struct status *status, const struct status_role *role)
{
	const struct status_role_node *node = view_node(role, status->self);

	if (!node->is_present)
		return "this host is not among the nodes of the role";
	if (strcmp(role->owner, status->self) == 0)
		return role->phase == STATUS_ROLE_PHASE_UP
		           ? NULL
		           : "this host owns the role, but the role is not up";
	if (strcmp(node->reason, "constraint") == 0 && text_is_set(role->with) &&
	    !text_is_set(node->no_takeover))
		return obstacle_of_follower(status, role);
	if (!node->ready && strcmp(node->reason, "last-resort") != 0)
		return text_or(node->detail, text_or(node->reason, "not ready"));
	if (text_is_set(node->no_takeover))
		return node->ready ? text_or(node->detail, node->no_takeover) : node->no_takeover;
	return status->maintenance.is_present
	           ? "the cluster is in maintenance until `failoverd maintenance --cluster --end`"
	           : NULL;
}

/* Returns why the role would stay down on a node that acquires it, or NULL if it would start. The
 * text belongs to *forecast, which the caller frees. */
static const char *delay(const struct options *options, const struct status *status,
                         const struct status_role *role, struct what_if **forecast)
{
	const struct control_request request = {.action = "what-if", .members = role->owner};
	cJSON *answer = nullptr;

	if (!text_is_set(role->owner) || strcmp(role->owner, status->self) == 0)
		return NULL;
	if (client_fetch(options, &request, &answer) != EXIT_DONE)
		return "the daemon did not answer when asked what a takeover would do";
	*forecast = what_if_take(answer);
	const struct what_if_role *then = what_if_role_named(&(*forecast)->roles, role->name);

	return then->wait_ms > 0 ? text_or(then->reason, "it would wait") : NULL;
}

/* Prints and returns whether this host is ready for the role `name` or, if that is NULL, for every
 * role that lists this host. */
static bool print_readiness(const struct options *options, const struct status *status,
                            const char *name)
{
	bool is_listed = false, is_ready = true;

	FOR_EACH (role, status->roles) {
		[[gnu::cleanup(cleanup_what_if)]] struct what_if *forecast = nullptr;
		const char *why = obstacle(status, role);

		if (name != NULL ? strcmp(name, role->name) != 0
		                 : !view_node(role, status->self)->is_present)
			continue;
		if (why == NULL)
			why = delay(options, status, role, &forecast);
		is_listed = true;
		is_ready = is_ready && why == NULL;
		if (why != NULL)
			(void)printf("not ready for %s: %s\n", role->name, why);
	}
	if (is_ready)
		(void)puts(is_listed ? "ready" : "not ready: no role lists this host");
	return is_ready && is_listed;
}

static enum exit_code run_standby(const struct options *options)
{
	const char *name = options->operand_count > 0 ? options->operands[0] : NULL;
	const struct control_request request = {.action = "status"};
	cJSON *answer = nullptr;
	const enum exit_code result = client_fetch(options, &request, &answer);
	[[gnu::cleanup(cleanup_status)]] struct status *status = status_take(answer);

	if (result != EXIT_DONE)
		return result;
	if (name != NULL && !status_role_named(&status->roles, name)->is_present)
		return command_fail(options, "unknown role %s; `failoverd status` lists them",
		                    name);
	return print_readiness(options, status, name) ? EXIT_DONE : EXIT_REFUSED;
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
