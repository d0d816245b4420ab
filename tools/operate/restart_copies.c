/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd restart` for the copies of replicated data. It acts on one copy at a time.
 */
#include "tools/operate/restart_copies.h"

#include "tools/client/document.h"
#include "tools/operate/copies.h"

const cJSON *restart_find_replicated(const cJSON *status, const char *name, bool may_be_role)
{
	const cJSON *role;

	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		if (json_equals(json_get(role, "replication"), "resource", name))
			return role;
	}
	role = json_named(json_get(status, "roles"), name);
	return may_be_role && copies_of(role) != NULL ? role : NULL;
}

static const char *name_of(const cJSON *role)
{
	return json_string(role, "name", "?");
}

static const char *node_of(const cJSON *copy)
{
	return json_string(copy, "member", "?");
}

/* Reloads the data copy on `node`, or all copies if that is NULL. Continues after a failure, so
 * that the other copies still get their new settings. */
enum exit_code reload_copies(const struct options *options, const cJSON *role, const char *node)
{
	enum exit_code result = EXIT_DONE;
	const cJSON *copy;

	if (node != NULL)
		return copies_command(options, "reload-copy", name_of(role), node);
	cJSON_ArrayForEach(copy, copies_of(role))
	{
		if (copies_command(options, "reload-copy", name_of(role), node_of(copy)) !=
		    EXIT_DONE)
			result = EXIT_REFUSED;
	}
	return result;
}

/* Reloads a data copy before it is restarted, and fails if the reload does: a running server can
 * report that it would not start again with its current files. */
static enum exit_code check_settings(const struct options *options, const cJSON *role,
                                     const char *node)
{
	cJSON *answer = NULL;
	enum exit_code result = copies_fetch(options, "reload-copy", name_of(role), node, &answer);

	if (json_equals(answer, "verdict", "failed")) {
		(void)copies_print_answer(options, answer, name_of(role), node);
		result = command_fail(options, "nothing was restarted, because the replicated "
		                               "service failed to reload its settings");
	}
	cJSON_Delete(answer);
	return result;
}

/* Waits for the copy to be in sync, with a short default timeout: the long timeout of a restart
 * does not suit a replica that fails to connect afterwards. */
static enum exit_code await_copy(const struct options *options, const cJSON *role, const char *node)
{
	enum { CONNECT_MS = 30000 };
	struct options own = *options;

	if (!own.has_timeout)
		own.timeout = span_ms(CONNECT_MS);
	return copies_await(&own, name_of(role), node);
}

/* Restarts the primary, and waits for the replicas that were in sync before. */
static enum exit_code restart_primary(const struct options *options, const cJSON *role)
{
	const struct control_request request = {
	    .action = "restart",
	    .role = json_string(json_get(role, "replication"), "resource", "?"),
	    .limit = options->timeout};
	enum exit_code result = client_request(options, &request);
	const cJSON *copy;

	cJSON_ArrayForEach(copy, copies_of(role))
	{
		if (result == EXIT_DONE && copy_is_well(copy) &&
		    !json_equals(copy, "state", "primary"))
			result = await_copy(options, role, node_of(copy));
	}
	return result;
}

/* Restarts one replica. Sets *is_pending if it has kept a setting that the primary must change
 * first. */
static enum exit_code restart_replica(const struct options *options, const cJSON *role,
                                      const char *node, bool *is_pending)
{
	cJSON *answer = NULL;
	enum exit_code result = copies_fetch(options, "restart-copy", name_of(role), node, &answer);

	if (result == EXIT_DONE)
		result = copies_print_answer(options, answer, name_of(role), node);
	*is_pending = json_is(answer, "pending_restart");
	cJSON_Delete(answer);
	return result == EXIT_DONE ? await_copy(options, role, node) : result;
}

enum exit_code restart_copy(const struct options *options, const cJSON *role, const char *node)
{
	const enum exit_code result = check_settings(options, role, node);
	bool is_pending;

	if (result != EXIT_DONE)
		return result;
	return json_equals(role, "owner", node) ? restart_primary(options, role)
	                                        : restart_replica(options, role, node, &is_pending);
}

static enum exit_code check_all(const struct options *options, const cJSON *role)
{
	enum exit_code result = EXIT_DONE;
	const cJSON *copy;

	cJSON_ArrayForEach(copy, copies_of(role))
	{
		if (!copy_is_well(copy))
			return command_fail(options,
			                    "nothing was restarted, because all copies of the data "
			                    "must be healthy: the copy on %s is %s",
			                    node_of(copy), json_string(copy, "text", "?"));
	}
	cJSON_ArrayForEach(copy, copies_of(role))
	{
		if (result == EXIT_DONE)
			result = check_settings(options, role, node_of(copy));
	}
	return result;
}

/* Restarts the replicas that are not yet marked in `is_done`, which has an entry for each copy. */
static enum exit_code restart_replicas(const struct options *options, const cJSON *role,
                                       bool is_done[COPIES_MAX])
{
	enum exit_code result = EXIT_DONE;

	for (int i = 0; i < COPIES_MAX && result == EXIT_DONE; i++) {
		const cJSON *copy = cJSON_GetArrayItem(copies_of(role), i);
		bool is_pending = false;

		if (copy != NULL && !is_done[i] && !json_equals(copy, "state", "primary"))
			result = restart_replica(options, role, node_of(copy), &is_pending);
		is_done[i] = !is_pending;
	}
	return result;
}

/* Restarts the replicas, then the primary, and then again each replica that still has a pending
 * setting. Replicas go first: they need a newer version or a higher limit before the primary has
 * it, and a mistake then costs no outage. A lower limit needs the opposite order, hence the second
 * round. See "Hot Standby" in the PostgreSQL manual. */
enum exit_code restart_all_copies(const struct options *options, const cJSON *role)
{
	bool is_done[COPIES_MAX] = {0};
	enum exit_code result = check_all(options, role);

	if (result == EXIT_DONE)
		result = restart_replicas(options, role, is_done);
	if (result == EXIT_DONE)
		result = restart_primary(options, role);
	return result == EXIT_DONE ? restart_replicas(options, role, is_done) : result;
}
