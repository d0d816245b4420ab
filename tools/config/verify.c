/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Polls the status documents of all members. Only a node itself knows why a role failed on it, and
 * only the owner knows of restarts in place. The daemons enforce the resources' timeouts, so most
 * waits end with a failure that a daemon reports, long before the limits here.
 */
#include "tools/config/verify.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/digest.h"
#include "config/edit.h"
#include "config/load.h"
#include "config/print.h"
#include "config/replicated.h"
#include "daemon/io/wait.h"
#include "daemon/platform/platform.h"
#include "proto/wire/heartbeat.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/client/gather.h"
#include "tools/config/lookup.h"
#include "tools/config/reports.h"

enum {
	/* The interval between status polls; faster polls get a cached document (remote.c). */
	POLL_MS = 600,
	ANSWER_MS = 5000,
	/* How long a changed role must stay up: a process with a wrong argument exits soon. */
	SETTLE_MS = 5000,
	/* The most `clear` commands per node in a rollback: an interrupted start may fail again. */
	CLEARS_MAX = 2,
};

struct node {
	char name[NAME_BYTES];
	double failures; /* the role's known failure count on this node; any more are new */
	unsigned clears;
	double incarnation; /* the daemon's incarnation before the change */
	bool keeps_copy;    /* the new version lists the node for the role */
	bool had_replica;   /* a replica ran on the node before the change */
	/* the node's copy was the primary or received from it */
	bool was_connected;
	bool was_broken; /* the node lacked a resource before the change */
};

struct watched {
	char name[NAME_BYTES];
	bool was_up, is_changed, is_removed;
	/* the role is new, with resources that were up in another role */
	bool is_added;
	bool is_expected;     /* verification_expect has announced the role */
	bool restarts_copies; /* the new version restarts the role's data copies */
	/* the role changes, and has critical resources on all nodes */
	bool changes_instances;
	/* the role's longest takeover; its overall time limit */
	struct span takeover, limit;
	unsigned node_count;
	struct node nodes[MEMBERS_MAX];
	char owner[NAME_BYTES];
	double restarts;         /* the known restart count on `owner`; any more are new */
	struct instant up_since; /* INSTANT_NEVER while the role is not up */
	double incarnation;      /* the incarnation of the owner's daemon, as last seen */
	bool is_switched;        /* the owner or its daemon has been replaced */
	/* The name_id of each unchanged resource that a maintenance had left down before. */
	uint64_t excused[CONFIG_ROLE_RESOURCES_MAX];
	unsigned excused_count;
};

struct verification {
	const struct options *options;
	struct buffer *problems; /* gets a line for each failure of a role */
	struct instant began;
	bool is_restoring;
	bool has_failed; /* verification_wait_member has found a failure */
	unsigned count;
	struct watched roles[2 * ROLES_MAX]; /* the roles of both versions */
	cJSON *found; /* owned; the last answers; NULL if the local daemon gave none */
};

/* The state of a watched role, in order of increasing severity. */
enum outcome { OUTCOME_UP, OUTCOME_PENDING, OUTCOME_FAILED };

/* --- the documents */

static cJSON *ask_all(const struct verification *verification, const char *document)
{
	const struct gather_question question = {"config", document, NULL, span_ms(ANSWER_MS)};
	cJSON *found = NULL;

	(void)gather_quietly(verification->options->run_dir, &question, &found, &(struct error){0});
	return found;
}

static void refresh(struct verification *verification)
{
	cJSON_Delete(verification->found);
	verification->found = ask_all(verification, "status");
}

static const cJSON *status_of(const struct verification *verification, const char *member)
{
	return json_get(json_named(json_get(verification->found, "members"), member), "document");
}

static const cJSON *status_here(const struct verification *verification)
{
	return status_of(verification, json_string(verification->found, "self", ""));
}

/* Returns the status document of the role's owner, or else this member's. */
static const cJSON *best_status(const struct verification *verification, const char *role)
{
	const cJSON *here = status_here(verification);
	const cJSON *there =
	    status_of(verification, json_string(report_role(here, role), "owner", ""));

	return there != NULL ? there : here;
}

static bool is_excused(const struct watched *role, const cJSON *resource)
{
	for (unsigned i = 0; i < role->excused_count; i++)
		if (role->excused[i] == name_id(json_string(resource, "name", "")))
			return true;
	return false;
}

/* Returns a critical resource that failed with the new file and is not being restarted, or NULL. */
static const cJSON *find_left_down(const cJSON *status, const struct watched *role)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(status, "resources"))
	{
		if (role->is_switched && report_is_critical(resource, role->name) &&
		    report_is_left_down(resource) && !is_excused(role, resource))
			return resource;
	}
	return NULL;
}

/* --- failures */

__attribute__((format(__printf__, 2, 3))) static void
complain(const struct verification *verification, const char *format, ...)
{
	char text[2 * ERROR_TEXT_BYTES];
	va_list words;

	va_start(words, format);
	(void)vsnprintf(text, sizeof text, format, words);
	va_end(words);
	(void)fprintf(stderr, "failoverd: config: %s\n", text);
	if (verification->problems != NULL)
		buffer_add(verification->problems, "%s\n", text);
}

static struct node *find_node(struct watched *role, const char *name)
{
	for (unsigned i = 0; i < role->node_count; i++)
		if (strcmp(role->nodes[i].name, name) == 0)
			return &role->nodes[i];
	if (role->node_count == MEMBERS_MAX)
		return NULL;
	struct node *node = &role->nodes[role->node_count++];
	(void)snprintf(node->name, sizeof node->name, "%s", name);
	return node;
}

/* Ends the role's back-off on the node, unless that would confirm a failed stop. */
static void clear(const struct verification *verification, const struct watched *role,
                  struct node *node, const cJSON *report)
{
	if (!json_is(report, "may_still_run"))
		(void)client_command(verification->options, "clear", role->name, node->name);
	node->clears++;
	node->failures = json_double(report, "failures"); /* until a newer document arrives */
}

/* Whether the role has newly failed on the node. Failures of another definition are cleared. */
static bool has_failed_on(const struct verification *verification, struct watched *role,
                          const cJSON *report)
{
	struct node *node = find_node(role, json_string(report, "member", ""));
	const double failures = json_double(report, "failures");

	if (node == NULL)
		return false;
	const bool is_new = failures > node->failures;
	node->failures = is_new ? node->failures : failures;
	if (failures > 0 && node->clears == 0 && role->is_changed &&
	    (verification->is_restoring || !role->was_up ||
	     (role->is_expected && !report_has_failed_since(report, verification->began))))
		clear(verification, role, node, report);
	else if (is_new && verification->is_restoring && node->clears < CLEARS_MAX)
		clear(verification, role, node, report);
	else if (is_new && role->was_up) {
		complain(verification, "role %s failed on %s: %s", role->name, node->name,
		         json_string(report, "detail", "see that node's log"));
		return true;
	}
	return false;
}

static bool has_restarted(const struct verification *verification, struct watched *role)
{
	const cJSON *status = best_status(verification, role->name), *worst;
	const char *owner = json_string(report_role(status, role->name), "owner", "");
	const double restarts = report_restarts(status, role->name, &worst);

	if (!json_equals(status, "self", owner) || status == NULL)
		return false;
	/* Reset the restart count for a new owner or daemon, which counts from 0. */
	if (strcmp(owner, role->owner) != 0 ||
	    json_double(status, "incarnation") != role->incarnation) {
		role->incarnation = json_double(status, "incarnation");
		role->is_switched = true;
		(void)snprintf(role->owner, sizeof role->owner, "%s", owner);
		role->restarts = 0;
		role->up_since = INSTANT_NEVER;
	}
	const bool is_new = restarts > role->restarts;
	role->restarts = restarts;
	if (is_new)
		role->up_since = INSTANT_NEVER;
	const cJSON *failed = is_new ? worst : find_left_down(status, role);
	if (failed == NULL || !role->is_changed || verification->is_restoring)
		return false;
	complain(verification, "role %s failed on %s: resource %s: %s", role->name, owner,
	         json_string(failed, "name", "?"),
	         json_string(failed, is_new ? "last_failure" : "detail", "see that node's log"));
	return true;
}

/* Finds a resource of the role in `state` on a standby where the new file may be the cause. */
static const cJSON *find_on_standby(const struct verification *verification, struct watched *role,
                                    const char *state)
{
	const cJSON *member;

	if (!role->was_up || !role->is_changed || verification->is_restoring)
		return NULL;
	cJSON_ArrayForEach(member, json_get(verification->found, "members"))
	{
		const cJSON *status = json_get(member, "document");
		const cJSON *instance = report_instance(status, role->name, state);
		const char *name = json_string(member, "name", "");

		if (instance == NULL || json_equals(report_role(status, role->name), "owner", name))
			continue;
		const struct node *node = find_node(role, name);
		if (node != NULL && !node->was_broken)
			return instance;
	}
	return NULL;
}

/* Detects by its counter, and reports, a restart in place on a standby, which no state shows. */
static bool has_restarted_on_standby(const struct verification *verification, struct watched *role)
{
	if (!role->changes_instances || verification->is_restoring)
		return false;
	for (unsigned i = 0; i < role->node_count; i++) {
		const struct node *node = &role->nodes[i];
		const cJSON *status = status_of(verification, node->name), *worst;

		if (node->was_broken || json_double(status, "incarnation") == node->incarnation ||
		    json_equals(report_role(status, role->name), "owner", node->name) ||
		    report_restarts(status, role->name, &worst) == 0)
			continue;
		complain(verification, "role %s failed on %s: resource %s: %s", role->name,
		         node->name, json_string(worst, "name", "?"),
		         json_string(worst, "last_failure", "see that node's log"));
		return true;
	}
	return false;
}

static bool has_failed_on_standby(const struct verification *verification, struct watched *role)
{
	const cJSON *failed = find_on_standby(verification, role, "failed");
	if (failed != NULL)
		complain(verification, "role %s failed on %s: resource %s: %s", role->name,
		         json_string(failed, "member", "?"), json_string(failed, "name", "?"),
		         json_string(failed, "detail", "see that node's log"));
	return failed != NULL || has_restarted_on_standby(verification, role);
}

static bool has_failed(const struct verification *verification, struct watched *role)
{
	const cJSON *member;

	cJSON_ArrayForEach(member, json_get(verification->found, "members"))
	{
		const cJSON *report = report_own(json_get(member, "document"), role->name);

		if (report != NULL && has_failed_on(verification, role, report))
			return true;
	}
	return (role->was_up && has_restarted(verification, role)) ||
	       has_failed_on_standby(verification, role);
}

/* --- waiting */

static bool is_wanted(const struct verification *verification, const struct watched *role)
{
	return !(verification->is_restoring ? role->is_added : role->is_removed) &&
	       !json_equals(report_role(status_here(verification), role->name), "wanted",
	                    "stopped");
}

/* Whether a critical resource is not up, unless a maintenance left it down before the change. */
static bool awaits_resource(const struct watched *role, const cJSON *seen)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(seen, "resources"))
	{
		if (json_is(resource, "critical") && !json_equals(resource, "state", "up") &&
		    !(report_is_left_down(resource) &&
		      (!role->is_changed || is_excused(role, resource))))
			return true;
	}
	return false;
}

static enum outcome judge(const struct verification *verification, struct watched *role,
                          struct instant now)
{
	if (role->is_expected && !verification->is_restoring && !is_wanted(verification, role)) {
		/* Start the new role: an earlier role of the same name has left it stopped. */
		(void)client_command(verification->options, "start", role->name, NULL);
		return OUTCOME_PENDING;
	}
	if (!is_wanted(verification, role))
		return OUTCOME_UP;
	if (has_failed(verification, role))
		return OUTCOME_FAILED;
	if (!role->was_up)
		return OUTCOME_UP;
	const cJSON *status = best_status(verification, role->name);
	const cJSON *seen = report_role(status, role->name);
	if (!report_has_come_up(seen) || awaits_resource(role, seen)) {
		role->up_since = INSTANT_NEVER;
		return OUTCOME_PENDING;
	}
	role->up_since = instant_earlier(role->up_since, now);
	if (!role->is_changed || verification->is_restoring)
		return OUTCOME_UP;
	if (find_on_standby(verification, role, "starting") != NULL)
		return OUTCOME_PENDING;
	const int64_t up_ms = instant_since(now, role->up_since).ns / 1000000;
	const cJSON *unverified = report_unverified(status, role->name);
	const bool is_overdue = up_ms >= MONITOR_MS && json_equals(unverified, "detail", "");
	return up_ms >= SETTLE_MS && (unverified == NULL || is_overdue) ? OUTCOME_UP
	                                                                : OUTCOME_PENDING;
}

/* Raises each role's time limits to the longest of any member: agents and units have their own. */
static void read_limits(struct verification *verification)
{
	cJSON *found = ask_all(verification, "facts");
	const cJSON *member;

	cJSON_ArrayForEach(member, json_get(found, "members"))
	{
		for (unsigned i = 0; i < verification->count; i++) {
			struct watched *role = &verification->roles[i];
			const cJSON *facts = report_role(json_get(member, "document"), role->name);

			report_raise_to(&role->takeover, json_double(facts, "takeover_ms"));
			report_raise_to(&role->limit, json_double(facts, "takeover_ms") +
			                                  json_double(facts, "stop_ms") +
			                                  json_double(facts, "start_ms"));
		}
	}
	cJSON_Delete(found);
}

/* Returns the sum of the roles' time limits, since roles may start one after the other. */
static struct span total_limit(const struct verification *verification)
{
	struct span limit = span_plus(verification->options->timeout, span_ms(MONITOR_MS));

	for (unsigned i = 0; i < verification->count; i++)
		if (verification->roles[i].was_up)
			limit = span_plus(limit, verification->roles[i].limit);
	return limit;
}

/* Returns the worst outcome of all roles. `busy_at` is when any role last started or stopped. */
static enum outcome judge_all(struct verification *verification, struct instant busy_at,
                              bool is_late)
{
	const struct instant now = platform_now();
	enum outcome worst = OUTCOME_UP;

	for (unsigned i = 0; i < verification->count; i++) {
		struct watched *role = &verification->roles[i];
		const struct span idle = span_plus(role->takeover, verification->options->timeout);
		enum outcome outcome = judge(verification, role, now);
		const bool is_stuck = role->up_since.ns == INSTANT_NEVER.ns &&
		                      instant_reached(now, instant_plus(busy_at, idle));

		if (outcome == OUTCOME_PENDING && (is_late || is_stuck)) {
			report_print_not_up(best_status(verification, role->name), role->name,
			                    verification->found);
			outcome = OUTCOME_FAILED;
		}
		worst = outcome > worst ? outcome : worst;
	}
	return worst;
}

/* Prints remarks about the roles that do not affect the exit code. */
static void print_rest(const struct verification *verification)
{
	const cJSON *role;

	cJSON_ArrayForEach(role, json_get(status_here(verification), "roles"))
	{
		const char *name = json_string(role, "name", "?");

		report_print_remarks(report_role(best_status(verification, name), name), name);
	}
}

/* Whether the wait has timed out. Rereads the limits first: a starting unit may extend them. */
static bool is_overdue(struct verification *verification, struct instant began)
{
	if (!instant_reached(platform_now(), instant_plus(began, total_limit(verification))))
		return false;
	read_limits(verification);
	return instant_reached(platform_now(), instant_plus(began, total_limit(verification)));
}

/* Returns a copy that the change has disconnected, or NULL. A rebuild may take hours, and no
 * replica is started during a maintenance, so neither is waited for. */
static const cJSON *find_disconnected(const struct verification *verification,
                                      const struct watched *role)
{
	const cJSON *seen = report_role(best_status(verification, role->name), role->name);

	if (!role->was_up || !is_wanted(verification, role) ||
	    json_double(seen, "maintenance_ms") > 0)
		return NULL;
	for (unsigned i = 0; i < role->node_count; i++) {
		const cJSON *copy = copy_on(seen, role->nodes[i].name);

		if (role->nodes[i].was_connected && copy != NULL && !report_is_connected(copy) &&
		    !json_equals(copy, "state", "rebuilding") &&
		    !json_equals(copy, "reason", "unreachable"))
			return copy;
	}
	return NULL;
}

/* Waits until the replicas reach their primary again, now that all members use the same file. */
static bool wait_for_replicas(struct verification *verification)
{
	const struct instant end = wait_deadline(verification->options->timeout);
	const cJSON *copy;

	for (unsigned i = 0; i < verification->count; i++)
		while ((copy = find_disconnected(verification, &verification->roles[i])) != NULL) {
			if (!wait_again(end, POLL_MS)) {
				(void)fprintf(stderr,
				              "failoverd: config: role %s: the replica on %s does "
				              "not reach its primary; it is %s\n",
				              verification->roles[i].name,
				              json_string(copy, "member", "?"),
				              json_string(copy, "text", "not reported"));
				return false;
			}
			refresh(verification);
		}
	return true;
}

bool verification_wait(struct verification *verification)
{
	struct instant busy_at = platform_now();
	enum outcome outcome;

	read_limits(verification);
	const struct instant began = busy_at;
	do {
		refresh(verification);
		if (report_has_transition(status_here(verification)))
			busy_at = platform_now();
		outcome = judge_all(verification, busy_at, is_overdue(verification, began));
	} while (outcome == OUTCOME_PENDING && wait_again(INSTANT_NEVER, POLL_MS));
	if (outcome != OUTCOME_UP ||
	    (!verification->is_restoring && !wait_for_replicas(verification)))
		return false;
	print_rest(verification);
	return true;
}

bool verification_wait_restored(struct verification *verification)
{
	verification->is_restoring = true;
	return verification_wait(verification);
}

bool verification_has_failed(struct verification *verification)
{
	bool is_any = false;

	if (verification->has_failed)
		return true;
	refresh(verification);
	for (unsigned i = 0; i < verification->count; i++) {
		struct watched *role = &verification->roles[i];

		is_any |=
		    role->was_up && is_wanted(verification, role) && has_failed(verification, role);
	}
	return is_any;
}

/* --- between two members */

bool verification_goes_last(const struct verification *verification, const char *member)
{
	for (unsigned i = 0; i < verification->count; i++)
		if ((verification->roles[i].restarts_copies ||
		     verification->roles[i].changes_instances) &&
		    strcmp(verification->roles[i].owner, member) == 0)
			return true;
	return false;
}

void verification_note_ahead(struct verification *verification, const char *member)
{
	for (unsigned i = 0; i < verification->count; i++) {
		struct watched *role = &verification->roles[i];

		for (unsigned n = 0; n < role->node_count; n++) {
			struct node *node = &role->nodes[n];

			if (strcmp(node->name, member) != 0 || strcmp(role->owner, member) == 0)
				continue;
			node->had_replica = node->keeps_copy;
			node->was_broken = false;
		}
	}
}

/* Judges whether the member's replica runs again. It need not follow its primary yet. */
static enum outcome judge_replica(const struct verification *verification,
                                  const struct watched *role, const char *member, bool is_late)
{
	const cJSON *seen = report_role(status_of(verification, member), role->name);
	const cJSON *copy = copy_on(seen, member);

	if (json_equals(copy, "driver_state", "replica") ||
	    json_equals(copy, "driver_state", "diverged") ||
	    json_equals(copy, "driver_state", "primary") || !is_wanted(verification, role) ||
	    json_double(seen, "maintenance_ms") > 0)
		return OUTCOME_UP;
	if (!json_equals(copy, "state", "broken") && !is_late)
		return OUTCOME_PENDING;
	(void)fprintf(stderr, "failoverd: config: role %s: the data copy on %s is %s\n", role->name,
	              member, json_string(copy, "text", "not reported"));
	return OUTCOME_FAILED;
}

/* Judges the member's resources that run everywhere; a slow start is left to verification_wait. */
static enum outcome judge_instances(const struct verification *verification, struct watched *role,
                                    const char *member, bool is_late)
{
	const cJSON *status = status_of(verification, member);

	if (has_failed_on_standby(verification, role))
		return OUTCOME_FAILED;
	return !is_late && (report_instance(status, role->name, "stopping") != NULL ||
	                    report_instance(status, role->name, "starting") != NULL)
	           ? OUTCOME_PENDING
	           : OUTCOME_UP;
}

bool verification_wait_member(struct verification *verification, const char *member)
{
	const struct instant began = platform_now();
	enum outcome outcome = OUTCOME_UP;

	for (unsigned i = 0; i < verification->count && outcome == OUTCOME_UP; i++) {
		struct watched *role = &verification->roles[i];
		const struct node *node = find_node(role, member);
		const struct instant end = instant_plus(began, role->limit);
		const bool has_replica = role->restarts_copies && node != NULL && node->had_replica;
		const bool has_instances = role->changes_instances && node != NULL &&
		                           !node->was_broken && strcmp(role->owner, member) != 0;

		if (!has_replica && !has_instances)
			continue;
		do {
			const bool is_late = !wait_again(end, POLL_MS);

			refresh(verification);
			outcome = has_replica ? judge_replica(verification, role, member, is_late)
			                      : OUTCOME_UP;
			if (has_instances && outcome == OUTCOME_UP)
				outcome = judge_instances(verification, role, member, is_late);
		} while (outcome == OUTCOME_PENDING);
	}
	verification->has_failed = outcome == OUTCOME_FAILED;
	return !verification->has_failed;
}

/* --- before the change */

/* Starts watching a role. A role that is on its first way up, as in a move, counts as up. */
static void add_role(struct verification *verification, const cJSON *seen, bool is_changed)
{
	struct watched *role = &verification->roles[verification->count++];
	const cJSON *report, *worst;
	double failures = 0;

	(void)snprintf(role->name, sizeof role->name, "%s", json_string(seen, "name", "?"));
	(void)snprintf(role->owner, sizeof role->owner, "%s", json_string(seen, "owner", ""));
	cJSON_ArrayForEach(report, json_get(seen, "nodes"))
	{
		struct node *node = find_node(role, json_string(report, "member", ""));

		failures += json_double(report, "failures");
		if (node == NULL)
			continue;
		const cJSON *status = status_of(verification, node->name);
		node->failures = json_double(report, "failures");
		node->incarnation = json_double(status, "incarnation");
		node->had_replica =
		    json_equals(copy_on(seen, node->name), "driver_state", "replica");
		node->was_connected = report_is_connected(copy_on(seen, node->name));
		node->was_broken = json_equals(report, "reason", "resource-unfit") ||
		                   report_instance(status, role->name, "failed") != NULL;
	}
	role->restarts = report_restarts(status_of(verification, role->owner), role->name, &worst);
	role->incarnation = json_double(status_of(verification, role->owner), "incarnation");
	role->was_up =
	    json_equals(seen, "wanted", "started") &&
	    (report_has_come_up(seen) ? role->restarts == 0 || report_missing(seen) == NULL
	                              : json_equals(seen, "phase", "starting") && failures == 0);
	role->is_changed = is_changed;
	role->up_since = INSTANT_NEVER;
}

/* Both configurations, allocated on the heap because they are too large for the stack. */
struct loaded {
	struct config before, after;
	struct findings findings;
};

/* Excuses unchanged resources that a maintenance left down; all of them if `loaded` is NULL. */
static void excuse(struct watched *role, const cJSON *status, const struct loaded *loaded)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(status, "resources"))
	{
		const char *name = json_string(resource, "name", "");

		if (report_is_critical(resource, role->name) && report_is_left_down(resource) &&
		    role->excused_count < CONFIG_ROLE_RESOURCES_MAX &&
		    (loaded == NULL ||
		     lookup_program(&loaded->before, name) == lookup_program(&loaded->after, name)))
			role->excused[role->excused_count++] = name_id(name);
	}
}

/* Notes whether the new version, in which the role has the index `is`, restarts its data copies. */
static void find_restarts(struct watched *role, const struct loaded *loaded, uint8_t is)
{
	const struct setup *setup = &loaded->after.setup;
	const uint8_t index = replicated_of(&loaded->after, is);

	if (index == CONFIG_RESOURCES_MAX || !role->was_up)
		return;
	const struct config_resource *data = &loaded->after.resources[index];
	role->restarts_copies = lookup_program(&loaded->before, data->name) != digest_program(data);
	for (unsigned i = 0; i < role->node_count; i++) {
		const uint8_t member = setup_member_of(setup, name_id(role->nodes[i].name));

		role->nodes[i].keeps_copy =
		    memchr(setup->roles[is].nodes, member, setup->roles[is].node_count) != NULL;
		role->nodes[i].had_replica &= role->nodes[i].keeps_copy;
	}
}

/* Watches a role that receives a running resource, and so has to be up after the change. */
static struct watched *watch_successor(struct verification *verification, const char *name)
{
	struct watched *role = verification->roles, *end = role + verification->count;

	while (role < end && strcmp(role->name, name) != 0)
		role++;
	if (role == end) {
		*role = (struct watched){
		    .is_added = true, .is_changed = true, .up_since = INSTANT_NEVER};
		memcpy(role->name, name, sizeof role->name);
		verification->count++;
	}
	role->was_up = true;
	return role;
}

void verification_expect(struct verification *verification, const char *role,
                         struct buffer *problems)
{
	verification->problems = problems;
	watch_successor(verification, role)->is_expected = true;
}

static void watch_successors(struct verification *verification, const struct loaded *loaded)
{
	uint64_t successors = 0;
	uint8_t was;

	for (unsigned i = 0; i < verification->count; i++)
		if (verification->roles[i].was_up &&
		    lookup_role(&loaded->before, verification->roles[i].name, &was))
			successors |= edit_successors(&loaded->before, was, &loaded->after);
	for (uint8_t r = 0; r < loaded->after.setup.role_count; r++)
		if (set_has(successors, r))
			(void)watch_successor(verification, loaded->after.setup.roles[r].name);
}

static void compare(struct verification *verification, struct loaded *loaded,
                    const struct version *before, const struct version *after)
{
	const bool is_known =
	    before != NULL && config_load(before->text, before->length, NULL, &loaded->before,
	                                  &loaded->findings) == CODE_OK;

	if (config_load(after->text, after->length, NULL, &loaded->after, &loaded->findings) !=
	    CODE_OK)
		return;
	for (unsigned i = 0; i < verification->count; i++) {
		struct watched *role = &verification->roles[i];
		uint8_t was, is;

		role->is_removed = !lookup_role(&loaded->after, role->name, &is);
		excuse(role, status_of(verification, role->owner), is_known ? loaded : NULL);
		if (is_known && !role->is_removed)
			find_restarts(role, loaded, is);
		if (is_known)
			role->is_changed = role->is_removed ||
			                   !lookup_role(&loaded->before, role->name, &was) ||
			                   digest_role(&loaded->before, was, FOR_THIS_HOST) !=
			                       digest_role(&loaded->after, is, FOR_THIS_HOST);
		role->changes_instances = role->was_up && role->is_changed && !role->is_removed &&
		                          lookup_runs_everywhere(&loaded->after, is);
	}
	if (is_known)
		watch_successors(verification, loaded);
}

struct verification *verification_open(const struct options *options, const struct version *before,
                                       const struct version *after, bool is_changed)
{
	struct verification *verification = calloc(1, sizeof *verification);
	struct loaded *loaded = calloc(1, sizeof *loaded);
	cJSON *status = NULL;
	const cJSON *role;

	if (verification == NULL || loaded == NULL)
		(void)fputs("failoverd: config: out of memory\n", stderr);
	if (verification == NULL || loaded == NULL ||
	    client_status(options, &status) != EXIT_DONE) {
		free(verification);
		free(loaded);
		return NULL;
	}
	verification->options = options;
	verification->began = platform_now();
	refresh(verification);
	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		if (json_is(role, "configured") && verification->count < ROLES_MAX)
			add_role(verification, role, is_changed);
	}
	compare(verification, loaded, before, after);
	read_limits(verification);
	cJSON_Delete(status);
	free(loaded);
	return verification;
}

void verification_close(struct verification *verification)
{
	if (verification != NULL)
		cJSON_Delete(verification->found);
	free(verification);
}
