/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd restart` for the copies of replicated data. It acts on one copy at a time.
 */
#include "tools/operate/restart_copies.h"

#include <string.h>

#include "tools/client/document.h"
#include "tools/operate/copies.h"

const struct status_role *restart_find_replicated(const struct status *status, const char *name,
                                                  bool may_be_role)
{
	FOR_EACH (role, status->roles)
		if (role->replication.is_present && strcmp(role->replication.resource, name) == 0)
			return role;
	const struct status_role *named = status_role_named(&status->roles, name);

	return may_be_role && named->replication.is_present ? named : nullptr;
}

/* Reloads the data copy on `node`, or all copies if that is NULL. Continues after a failure, so
 * that the other copies still get their new settings. */
enum exit_code reload_copies(const struct options *options, const struct status_role *role,
                             const char *node)
{
	enum exit_code result = EXIT_DONE;

	if (node != NULL)
		return copies_command(options, "reload-copy", role->name, node);
	FOR_EACH (copy, role->replication.copies) {
		if (copies_command(options, "reload-copy", role->name, copy->member) != EXIT_DONE)
			result = EXIT_REFUSED;
	}
	return result;
}

/* Reloads a data copy before it is restarted, and fails if the reload does: a running server can
 * report that it would not start again with its current files. */
static enum exit_code check_settings(const struct options *options, const struct status_role *role,
                                     const char *node)
{
	cJSON *answer = NULL;
	enum exit_code result = copies_fetch(options, "reload-copy", role->name, node, &answer);

	if (json_equals(answer, "verdict", "failed")) {
		(void)copies_print_answer(options, answer, role->name, node);
		result = command_fail(options, "nothing was restarted, because the replicated "
		                               "service failed to reload its settings");
	}
	cJSON_Delete(answer);
	return result;
}

/* Waits for the copy to be in sync, with a short default timeout: the long timeout of a restart
 * does not suit a replica that fails to connect afterwards. */
static enum exit_code await_copy(const struct options *options, const struct status_role *role,
                                 const char *node)
{
	enum { CONNECT_MS = 30000 };
	struct options own = *options;

	if (!own.has_timeout)
		own.timeout = span_ms(CONNECT_MS);
	return copies_await(&own, role->name, node);
}

/* Restarts the primary, and waits for the replicas that were in sync before. */
static enum exit_code restart_primary(const struct options *options, const struct status_role *role)
{
	const struct control_request request = {
	    .action = "restart", .role = role->replication.resource, .limit = options->timeout};
	enum exit_code result = client_request(options, &request);

	FOR_EACH (copy, role->replication.copies) {
		if (result == EXIT_DONE && copy_is_well(copy) &&
		    copy->state != STATUS_ROLE_REPLICATION_COPY_STATE_PRIMARY)
			result = await_copy(options, role, copy->member);
	}
	return result;
}

/* Restarts one replica. Sets *is_pending if it has kept a setting that the primary must change
 * first. */
static enum exit_code restart_replica(const struct options *options, const struct status_role *role,
                                      const char *node, bool *is_pending)
{
	cJSON *answer = NULL;
	enum exit_code result = copies_fetch(options, "restart-copy", role->name, node, &answer);

	if (result == EXIT_DONE)
		result = copies_print_answer(options, answer, role->name, node);
	*is_pending = json_is(answer, "pending_restart");
	cJSON_Delete(answer);
	return result == EXIT_DONE ? await_copy(options, role, node) : result;
}

enum exit_code restart_copy(const struct options *options, const struct status_role *role,
                            const char *node)
{
	const enum exit_code result = check_settings(options, role, node);
	bool is_pending;

	if (result != EXIT_DONE)
		return result;
	return strcmp(role->owner, node) == 0 ? restart_primary(options, role)
	                                      : restart_replica(options, role, node, &is_pending);
}

static enum exit_code check_all(const struct options *options, const struct status_role *role)
{
	enum exit_code result = EXIT_DONE;

	FOR_EACH (copy, role->replication.copies) {
		if (!copy_is_well(copy))
			return command_fail(options,
			                    "nothing was restarted, because all copies of the data "
			                    "must be healthy: the copy on %s is %s",
			                    copy->member, copy->text);
	}
	FOR_EACH (copy, role->replication.copies) {
		if (result == EXIT_DONE)
			result = check_settings(options, role, copy->member);
	}
	return result;
}

/* Restarts the replicas that are not yet marked in `is_done`, which has an entry for each copy. */
static enum exit_code restart_replicas(const struct options *options,
                                       const struct status_role *role, bool is_done[COPIES_MAX])
{
	enum exit_code result = EXIT_DONE;

	for (size_t i = 0;
	     i < role->replication.copies.count && i < COPIES_MAX && result == EXIT_DONE; i++) {
		const struct status_role_replication_copy *copy = &role->replication.copies.at[i];
		bool is_pending = false;

		if (!is_done[i] && copy->state != STATUS_ROLE_REPLICATION_COPY_STATE_PRIMARY)
			result = restart_replica(options, role, copy->member, &is_pending);
		is_done[i] = !is_pending;
	}
	return result;
}

/* Restarts the replicas, then the primary, and then again each replica that still has a pending
 * setting. Replicas go first: they need a newer version or a higher limit before the primary has
 * it, and a mistake then costs no outage. A lower limit needs the opposite order, hence the second
 * round. See "Hot Standby" in the PostgreSQL manual. */
enum exit_code restart_all_copies(const struct options *options, const struct status_role *role)
{
	bool is_done[COPIES_MAX] = {0};
	enum exit_code result = check_all(options, role);

	if (result == EXIT_DONE)
		result = restart_replicas(options, role, is_done);
	if (result == EXIT_DONE)
		result = restart_primary(options, role);
	return result == EXIT_DONE ? restart_replicas(options, role, is_done) : result;
}
