/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Follows the processes of a copy's server. Their group is looked up while the server runs, because
 * its main process may exit before the others.
 */
#include "daemon/replica/server.h"

#include "daemon/platform/platform.h"

/* Any killed process takes a moment to exit. */
constexpr int USUAL_EXIT_MS = 500;

void copy_server_hear(struct copy_server *server, int64_t pid)
{
	if (pid == 0 || pid == server->pid)
		return;
	*server = (struct copy_server){
	    .is_only_processes = true, .pid = pid, .group = process_group_of(pid)};
}

void copy_server_forget(struct copy_server *server)
{
	*server = (struct copy_server){.is_only_processes = server->is_only_processes};
}

struct server_facts copy_server_look(struct copy_server *server)
{
	const struct group_fate fate =
	    server->is_gone ? (struct group_fate){} : process_group_fate(&server->group);
	server->is_gone = !fate.may_run && !fate.has_killed;
	if (!server->is_stuck)
		server->stuck_since = platform_now();
	server->is_stuck = fate.has_killed;
	return (struct server_facts){.is_only_processes = server->is_only_processes,
	                             .is_killed = !fate.may_run};
}

const char *copy_server_text(const struct copy_server *server)
{
	const struct instant due = instant_plus(server->stuck_since, span_ms(USUAL_EXIT_MS));
	return server->is_stuck && instant_reached(platform_now(), due)
	           ? "its killed server hangs, as on a hung disk; no new one starts until it exits"
	           : nullptr;
}
