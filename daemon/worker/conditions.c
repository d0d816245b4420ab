/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the conditions that the parts of the worker raise, logs new bars, and posts the conditions
 * for the other members.
 */
#include <stdio.h>
#include <string.h>

#include "config/replicated.h"
#include "daemon/journal/events.h"
#include "daemon/platform/platform.h"
#include "daemon/readiness/disks/first_probe.h"
#include "daemon/worker/root.h"
#include "proto/policy/fitness.h"

/* --- for the member */

/* Logs a new bar. `before` is what host_role_bar returned before the change. */
static void log_bar(struct daemon *daemon, uint8_t role, const char *before)
{
	const char *after = host_role_bar(&daemon->roles[role], 0);
	const enum condition_effect effect = host_role_effect(&daemon->roles[role]);

	if (effect != ALLOWS && effect != BARS_BRIEFLY && strcmp(before, after) != 0) {
		log_write(daemon->log, LEVEL_WARNING,
		          "%s: running this role is not possible here: %s",
		          daemon->config.setup.roles[role].name, after);
		journal_unable(daemon->journal, &daemon->config, role, after);
	}
}

/* The first report of the resources passes on what was raised before them, so their reports count
 * even without a change. */
bool conditions_store(struct daemon *daemon, uint8_t role, const struct condition *condition)
{
	const struct condition first_probe = condition_make(CONDITION_CHECKING, FIRST_PROBE_TEXT);
	char before[CONDITION_TEXT_BYTES];

	/* The end of a standby command does not end the wait for the disks. */
	if (condition->code == CONDITION_CHECKING && condition->text[0] == '\0' &&
	    first_probe_is_awaited(daemon->disks, role))
		condition = &first_probe;
	(void)snprintf(before, sizeof before, "%s", host_role_bar(&daemon->roles[role], 0));
	const bool is_new = host_role_set(&daemon->roles[role], condition);

	if ((!is_new && condition->code != CONDITION_RESOURCE) || daemon->runner == NULL)
		return false;
	log_bar(daemon, role, before);
	return true;
}

bool conditions_weigh(struct daemon *daemon, uint8_t role)
{
	struct host_role *known = &daemon->roles[role];
	struct role_view view;

	if (!known->stands_back && !host_role_has(known, TRAIT_PREDICTS))
		return false;
	member_view_role(&daemon->member, role, platform_now(), &view);
	if (host_role_must_stand_back(known, &view) == known->stands_back)
		return false;
	const char *before = host_role_bar(known, 0);

	host_role_stand_back(known, !known->stands_back);
	log_bar(daemon, role, before);
	return true;
}

void conditions_learn_disks(void *context, uint8_t role, const struct disk_paths *paths)
{
	struct daemon *daemon = context;

	disk_watcher_learn(daemon->disks, replicated_of(&daemon->config, role), paths);
}

/* --- for the other members */

static void post(struct daemon *daemon, uint64_t role, enum condition_code code, const char *text,
                 struct instant now)
{
	const struct condition condition = condition_make(code, text);

	bulletin_post_condition(&daemon->bulletin, role, &condition, now);
}

/* Posts the conditions that were raised for the role, and those that parts of the worker only
 * answer for when they are asked. */
static void post_role(struct daemon *daemon, uint8_t r, struct instant now)
{
	const struct host_role *role = &daemon->roles[r];
	const uint64_t id = daemon->config.setup.roles[r].id;
	char unfencing[CONDITION_TEXT_BYTES];

	for (unsigned code = 0; role->raised >> code != 0; code++)
		if ((role->raised >> code & 1) != 0)
			bulletin_post_condition(&daemon->bulletin, id, &role->conditions[code],
			                        now);
	(void)unfencer_problem(daemon->unfencer, r, unfencing, sizeof unfencing);
	post(daemon, id, CONDITION_OWNER_FENCED, unfencing, now);
	post(daemon, id, CONDITION_NETWORK,
	     client_path_is_cut_off(&daemon->member, r, now) ? condition_text(CONDITION_NETWORK)
	                                                     : "",
	     now);
	post(daemon, id, CONDITION_UNSTOPPED, runner_unstopped(daemon->runner, r), now);
	if (daemon->copies != NULL)
		post(daemon, id, CONDITION_COPY, copies_text(daemon->copies, r), now);
}

/* Posts the conditions of this member as a whole. A fault says more than a finding. */
static void post_member(struct daemon *daemon, struct instant now)
{
	const struct condition *fault = &daemon->fault;

	post(daemon, 0, CONDITION_PROBLEM, fault->code == CONDITION_PROBLEM ? fault->text : "",
	     now);
	post(daemon, 0, CONDITION_RISK, fault->code == CONDITION_RISK ? fault->text : "", now);
	post(daemon, 0, CONDITION_FINDING,
	     fault->code == CONDITION_NONE ? first_finding_lasting(&daemon->finding, now) : "",
	     now);
}

void conditions_post(struct daemon *daemon, struct instant now)
{
	post_member(daemon, now);
	for (uint8_t r = 0; r < daemon->config.setup.role_count; r++)
		post_role(daemon, r, now);
}
