/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rule of proto/explain/reload_order.h, for a status document.
 */
#include "daemon/cli/rollout/order.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/digest.h"
#include "config/load.h"
#include "config/replicated.h"
#include "config/resource_type.h"
#include "daemon/cli/base/document.h"
#include "daemon/io/file.h"
#include "proto/explain/reload_order.h"

/* Of the cluster as it is, by the file in use and by the new one. */
struct order {
	const struct config *before, *after;
	struct order_role had[ROLES_MAX], have[ROLES_MAX];
	uint32_t have_read_another; /* as in struct order_view */
};

/* Why a member has to wait: something that is up there. */
struct delay {
	const char *resource, *role; /* that has it up */
	struct order_wait wait;
};

/* Its definition of the role differs from this daemon's, so it has reloaded first. */
static bool has_read_another(const cJSON *role, const char *member)
{
	return json_is(view_node(role, member), "config_differs");
}

static void look(const struct setup *file, const struct setup *after, const cJSON *status,
                 struct order_role *roles)
{
	for (uint8_t r = 0; r < file->role_count; r++) {
		const cJSON *role = json_named(json_get(status, "roles"), file->roles[r].name);
		const char *owner = json_string(role, "owner", NULL);
		roles[r] = (struct order_role){.owner = NO_MEMBER};
		if (owner == NULL)
			continue;
		/* One that the new file does not name has not read it. */
		roles[r].owner = setup_member_of(after, name_id(owner));
		roles[r].has_read_another = has_read_another(role, owner);
	}
}

static void look_around(struct order *order, const cJSON *status)
{
	const struct setup *after = &order->after->setup;

	look(&order->before->setup, after, status, order->had);
	look(after, after, status, order->have);
	for (uint8_t i = 0; i < after->member_count; i++) {
		const cJSON *member =
		    json_named(json_get(status, "members"), after->members[i].name);

		/* A member that only the new file names can have no other. */
		if (member == NULL || json_is(member, "config_differs"))
			order->have_read_another |= UINT32_C(1) << i;
	}
}

/* A command or a name that two roles have is no identity of either (digest.h). If one of them gives
 * it up, it has not moved to the other. */
static bool waits_for(struct order_view then, struct order_view now, uint8_t role,
                      uint32_t identity, struct delay *delay)
{
	const struct setup_role *from = &then.setup->roles[role];

	return identities_have(&from->identities, identity) &&
	       order_waits_for(then, now, from->id, identity, &delay->wait);
}

/* Whether after->setup.self has to wait. */
static bool has_to_wait(const struct order *order, struct delay *delay)
{
	const struct config *before = order->before;
	const struct order_view then = {&before->setup, order->had, 0};
	const struct order_view now = {&order->after->setup, order->have, order->have_read_another};

	for (uint8_t r = 0; r < before->setup.role_count; r++) {
		delay->role = before->setup.roles[r].name;
		if (order->had[r].owner != order->after->setup.self)
			continue;
		for (uint8_t i = 0; i < before->roles[r].resource_count; i++) {
			const struct config_resource *resource =
			    &before->resources[before->roles[r].resources[i]];
			delay->resource = resource->name;
			if (waits_for(then, now, r, digest_public_identity(before, resource),
			              delay) ||
			    waits_for(then, now, r, digest_name(resource), delay))
				return true;
		}
	}
	return false;
}

static void describe_no_successor(const struct config *after, const struct delay *delay,
                                  char why[RELOAD_WHY_BYTES])
{
	(void)snprintf(why, RELOAD_WHY_BYTES,
	               "resource %s, which is up here in role %s, would stay down until another "
	               "member has the new file: change the file and reload %s first, to avoid an "
	               "outage",
	               delay->resource, delay->role, after->setup.members[delay->wait.owner].name);
}

static void describe_delay(const struct config *after, const struct delay *delay,
                           char why[RELOAD_WHY_BYTES])
{
	const char *gets = delay->wait.gets->name, *moves = delay->wait.moves->name;
	const char *owner = after->setup.members[delay->wait.owner].name;
	const bool is_same = strcmp(gets, moves) == 0;
	(void)snprintf(why, RELOAD_WHY_BYTES,
	               "resource %s, which is up here in role %s, is in role %s of the new file, "
	               "which %s has%s%s: change the file and reload %s first, or `failoverd move "
	               "%s` here, to avoid an outage",
	               delay->resource, delay->role, gets, owner, is_same ? "" : " as ",
	               is_same ? "" : moves, owner, moves);
}

/* The configuration that the daemon runs with; too large for the stack. */
struct running {
	struct config config;
	struct findings findings;
	char text[CONFIG_FILE_BYTES];
};

static bool read_running(const char *run_dir, struct running *running)
{
	char path[FILE_PATH_BYTES];
	size_t length = 0;

	return file_path(path, run_dir, "running.ini", NULL) == CODE_OK &&
	       file_read_own(path, (uint8_t *)running->text, sizeof running->text, &length, NULL) ==
	           CODE_OK &&
	       config_load(running->text, length, NULL, &running->config, &running->findings) ==
	           CODE_OK;
}

bool reload_is_too_early(const char *run_dir, const struct config *after, const cJSON *status,
                         char why[RELOAD_WHY_BYTES])
{
	struct running *running = malloc(sizeof *running);
	struct order order = {.after = after};
	struct delay delay;
	bool early = false;

	if (after->setup.self != NO_MEMBER && running != NULL && read_running(run_dir, running)) {
		order.before = &running->config;
		look_around(&order, status);
		early = has_to_wait(&order, &delay);
	}
	if (early && delay.wait.moves == NULL)
		describe_no_successor(after, &delay, why);
	else if (early)
		describe_delay(after, &delay, why);
	free(running);
	return early;
}

static void note_switch(struct order *order, uint8_t member)
{
	order->have_read_another |= UINT32_C(1) << member;
	for (uint8_t r = 0; r < order->before->setup.role_count; r++)
		order->had[r].has_read_another |= order->had[r].owner == member;
	for (uint8_t r = 0; r < order->after->setup.role_count; r++)
		order->have[r].has_read_another |= order->have[r].owner == member;
}

/* Lets each member switch as soon as it may. Returns a member that never may; NO_MEMBER: there is
 * none. */
static uint8_t find_stuck(struct order *order, struct setup *setup, struct delay *delay)
{
	bool has_switched[MEMBERS_MAX] = {false}, is_any = true;
	uint8_t stuck = NO_MEMBER;

	while (is_any) {
		is_any = false;
		stuck = NO_MEMBER;
		for (uint8_t i = 0; i < setup->member_count; i++) {
			struct delay found;

			setup->self = i;
			if (has_switched[i])
				continue;
			if (has_to_wait(order, &found)) {
				*delay = found;
				stuck = i;
				continue;
			}
			has_switched[i] = is_any = true;
			note_switch(order, i);
		}
	}
	return stuck;
}

bool reload_is_circle(const char *run_dir, struct config *after, const cJSON *status,
                      char why[RELOAD_WHY_BYTES])
{
	struct running *running = malloc(sizeof *running);
	const struct setup_member *members = after->setup.members;
	const uint8_t self = after->setup.self;
	struct order order = {.after = after};
	uint8_t stuck = NO_MEMBER;
	struct delay delay;

	if (running != NULL && read_running(run_dir, running)) {
		order.before = &running->config;
		look_around(&order, status);
		stuck = find_stuck(&order, &after->setup, &delay);
		after->setup.self = self;
	}
	if (stuck != NO_MEMBER && delay.wait.moves == NULL)
		(void)snprintf(
		    why, RELOAD_WHY_BYTES,
		    "role %s goes from %s to %s, and each node would have to switch first: "
		    "list the old and the new nodes in one change, and remove the old ones "
		    "in the next",
		    delay.role, members[stuck].name, members[delay.wait.owner].name);
	else if (stuck != NO_MEMBER)
		(void)snprintf(
		    why, RELOAD_WHY_BYTES,
		    "roles %s on %s and %s on %s exchange resources, and each node would "
		    "have to switch first: `failoverd move %s %s`, so that one node has "
		    "both, and try again",
		    delay.role, members[stuck].name, delay.wait.moves->name,
		    members[delay.wait.owner].name, delay.wait.moves->name, members[stuck].name);
	free(running);
	return stuck != NO_MEMBER;
}

/* Heard by this daemon; the daemon itself counts if it hears any other member. */
static bool is_heard(const cJSON *status, const char *name)
{
	const bool is_self = json_equals(status, "self", name);
	const cJSON *member;

	cJSON_ArrayForEach(member, json_get(status, "members"))
	{
		if ((is_self || json_equals(member, "name", name)) &&
		    json_equals(member, "state", "up"))
			return true;
	}
	return false;
}

static bool owns_role(const cJSON *status, const char *name)
{
	const cJSON *role;

	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		if (json_equals(role, "owner", name))
			return true;
	}
	return false;
}

/* A passive witness cannot be given votes = 0 first: it goes when the others can do without it. */
static bool is_vote_at_stake(const cJSON *status, const struct setup_member *member)
{
	const cJSON *quorum = json_get(status, "quorum");

	return json_is(json_named(json_get(status, "members"), member->name), "votes") &&
	       (!member->is_passive ||
	        json_double(quorum, "voters_heard") <= json_double(quorum, "votes_needed"));
}

static bool is_stray_here(const cJSON *status, const char *name)
{
	const cJSON *self =
	    json_named(json_get(status, "members"), json_string(status, "self", ""));
	const cJSON *stray;

	cJSON_ArrayForEach(stray, json_get(self, "strays"))
	{
		if (cJSON_IsString(stray) && strcmp(stray->valuestring, name) == 0)
			return true;
	}
	return false;
}

/* Whether a role of `after` has the same unit or status command, under any name. */
static bool can_find(const struct config *after, const struct config_resource *stray)
{
	for (uint8_t r = 0; r < after->setup.role_count; r++)
		for (uint8_t i = 0; i < after->roles[r].resource_count; i++) {
			const struct config_resource *resource =
			    &after->resources[after->roles[r].resources[i]];

			if (stray->unit[0] != '\0'
			        ? digest_unit(resource) == digest_unit(stray)
			        : digest_status(resource) == digest_status(stray))
				return true;
		}
	return false;
}

static bool forgets_stray(const struct config *before, const struct config *after,
                          const cJSON *status, char why[RELOAD_WHY_BYTES])
{
	for (uint8_t i = 0; i < before->resource_count; i++) {
		const struct config_resource *resource = &before->resources[i];

		/* The daemon never removes a stray address. */
		if (type_is_address(resource) || !is_stray_here(status, resource->name) ||
		    can_find(after, resource))
			continue;
		(void)snprintf(
		    why, RELOAD_WHY_BYTES,
		    "resource %s runs here as a stray, and the new file changes or removes "
		    "it, so nothing would stop or report it: stop it by hand first, or, if "
		    "its status is wrong, first set only stray = ignore",
		    resource->name);
		return true;
	}
	return false;
}

/* The votes for a node that has left the file expire, as nobody can fence it any more. A vote that
 * has outlasted its promise waits for fencing, whatever the new file says. */
static bool skips_fencing(const struct setup *after, const cJSON *status,
                          char why[RELOAD_WHY_BYTES])
{
	for (uint8_t r = 0; r < after->role_count; r++) {
		const cJSON *vote =
		    json_get(json_named(json_get(status, "roles"), after->roles[r].name), "vote");
		const char *holder = json_string(vote, "holder", NULL);

		if (holder == NULL || setup_member_of(after, name_id(holder)) != NO_MEMBER ||
		    (!after->roles[r].fences && json_double(vote, "promised_ms") > 0))
			continue;
		(void)snprintf(why, RELOAD_WHY_BYTES,
		               "%s may still run %s, and the new file lacks it, so the role would "
		               "start without fencing: make sure that %s is off",
		               holder, after->roles[r].name, holder);
		return true;
	}
	return false;
}

/* The resource of that role which is the same thing as `wanted`; NULL: there is none. */
static const struct config_resource *find_same(const struct config *config, uint64_t role,
                                               const struct config_resource *wanted)
{
	const uint8_t r = setup_role_of(&config->setup, role);

	for (uint8_t i = 0; r < config->setup.role_count && i < config->roles[r].resource_count;
	     i++) {
		const struct config_resource *resource =
		    &config->resources[config->roles[r].resources[i]];

		if (digest_identity(resource) == digest_identity(wanted))
			return resource;
	}
	return NULL;
}

/* Whether it goes to another role under another name. */
static bool moves_unseen(const struct config *before, const struct config *after,
                         const struct setup_role *from, const struct config_resource *resource)
{
	if (find_same(after, from->id, resource) != NULL)
		return false;
	for (uint8_t r = 0; r < after->setup.role_count; r++) {
		const struct setup_role *to = &after->setup.roles[r];
		const struct config_resource *same = find_same(after, to->id, resource);

		if (same != NULL && strcmp(same->name, resource->name) != 0 &&
		    find_same(before, to->id, resource) == NULL)
			return true;
	}
	return false;
}

/* Voters know a command by its keyed digest, so only while the key stays. */
static bool loses_identity(const struct config *before, const struct config *after,
                           char why[RELOAD_WHY_BYTES])
{
	if (strcmp(before->digest_key, after->digest_key) == 0)
		return false;
	for (uint8_t r = 0; r < before->setup.role_count; r++)
		for (uint8_t i = 0; i < before->roles[r].resource_count; i++) {
			const struct config_resource *resource =
			    &before->resources[before->roles[r].resources[i]];

			if (!moves_unseen(before, after, &before->setup.roles[r], resource))
				continue;
			(void)snprintf(
			    why, RELOAD_WHY_BYTES,
			    "resource %s gets another name and another role, and could run twice "
			    "because the digest_key changes too: make one change at a time",
			    resource->name);
			return true;
		}
	return false;
}

/* `role` is of the status. */
static bool drops_current_copies(const struct setup *after, uint8_t r, const cJSON *role,
                                 char why[RELOAD_WHY_BYTES])
{
	const cJSON *copy;
	const char *dropped = NULL;

	cJSON_ArrayForEach(copy, copies_of(role))
	{
		const char *node = json_string(copy, "member", "?");

		if (!copy_is_in_sync(copy))
			continue;
		if (setup_role_lists(&after->roles[r], setup_member_of(after, name_id(node))))
			return false;
		dropped = node;
	}
	if (dropped != NULL)
		(void)snprintf(
		    why, RELOAD_WHY_BYTES,
		    "%s has the newest data of %s, and no node that the new file lists for "
		    "that role is in sync: first add a node, and move the role there",
		    dropped, after->roles[r].name);
	return dropped != NULL;
}

/* The in-sync set belongs to the name of the role. While the members reload, the old role would go
 * from node to node, and nothing would tell on which to seed the new one. */
static bool takes_data_in_use(const struct config *before, const struct config *after, uint8_t r,
                              const cJSON *roles, char why[RELOAD_WHY_BYTES])
{
	const struct config_resource *data = &after->resources[replicated_of(after, r)];

	for (uint8_t old = 0; old < before->setup.role_count; old++) {
		const struct setup_role *from = &before->setup.roles[old];
		const uint8_t had = replicated_of(before, old);
		const cJSON *role = json_named(roles, from->name);

		if (had == CONFIG_RESOURCES_MAX || from->id == after->setup.roles[r].id ||
		    strcmp(before->resources[had].name, data->name) != 0 ||
		    !json_is(json_get(role, "replication"), "seeded") ||
		    json_equals(role, "wanted", "stopped"))
			continue;
		(void)snprintf(why, RELOAD_WHY_BYTES,
		               "%s will not know which copies of %s are current: first `failoverd "
		               "stop %s`, and afterwards seed it on a node that was in sync",
		               after->setup.roles[r].name, data->name, from->name);
		return true;
	}
	return false;
}

/* The primary would restart without its data. And if the members went back, the data in the old
 * place would lack what was written in the new one. */
static bool moves_data_in_use(const struct config *before, const struct config *after, uint8_t r,
                              const cJSON *role, char why[RELOAD_WHY_BYTES])
{
	const struct config_resource *data = &after->resources[replicated_of(after, r)];
	const uint8_t old = setup_role_of(&before->setup, after->setup.roles[r].id);
	const uint8_t had =
	    old < before->setup.role_count ? replicated_of(before, old) : CONFIG_RESOURCES_MAX;

	if (had == CONFIG_RESOURCES_MAX || !json_is(json_get(role, "replication"), "seeded") ||
	    json_equals(role, "wanted", "stopped") ||
	    strcmp(replicated_place(&before->resources[had]), replicated_place(data)) == 0)
		return false;
	(void)snprintf(why, RELOAD_WHY_BYTES,
	               "the new file has another place for the data of %s: if that is intended, "
	               "first `failoverd stop %s`, and move the data",
	               data->name, after->setup.roles[r].name);
	return true;
}

static bool loses_data(const struct config *before, const struct config *after, const cJSON *status,
                       char why[RELOAD_WHY_BYTES])
{
	const cJSON *roles = json_get(status, "roles");

	for (uint8_t r = 0; r < after->setup.role_count; r++) {
		const cJSON *role = json_named(roles, after->setup.roles[r].name);

		if (replicated_of(after, r) != CONFIG_RESOURCES_MAX &&
		    (drops_current_copies(&after->setup, r, role, why) ||
		     takes_data_in_use(before, after, r, roles, why) ||
		     moves_data_in_use(before, after, r, role, why)))
			return true;
	}
	return false;
}

/* A renamed role would stop under its old name, and get no majority under the new one. */
static bool outgrows_witness(const struct setup *before, const struct setup *after,
                             const cJSON *status, char why[RELOAD_WHY_BYTES])
{
	const uint8_t w = setup_passive(before);
	unsigned added = 0;

	if (w == NO_MEMBER || !is_heard(status, before->members[w].name) ||
	    !is_vote_at_stake(status, &before->members[w]))
		return false;
	const cJSON *witness = json_named(json_get(status, "members"), before->members[w].name);
	const double room = json_double(json_get(witness, "witness"), "room_for_roles");

	for (uint8_t r = 0; r < after->role_count; r++) {
		added += setup_role_of(before, after->roles[r].id) == before->role_count;
		if (added <= room)
			continue;
		(void)snprintf(why, RELOAD_WHY_BYTES,
		               "the new role %s would get no owner: it needs the vote of %s, whose "
		               "record was rewritten or is full; bring another voter back first",
		               after->roles[r].name, before->members[w].name);
		return true;
	}
	return false;
}

static bool cuts_off(const struct config *before, const struct config *after, const cJSON *status,
                     char why[RELOAD_WHY_BYTES])
{
	if (cut_off_loses_state(before, after, json_string(status, "self", ""), why))
		return true;
	for (uint8_t i = 0; i < before->setup.member_count; i++) {
		const struct setup_member *member = &before->setup.members[i];
		const struct cut_off_stake stake = {.may_vote = is_vote_at_stake(status, member),
		                                    .owns = owns_role(status, member->name)};

		if (is_heard(status, member->name) &&
		    cut_off_is_dropped(before, after, i, stake, why))
			return true;
	}
	for (uint8_t i = 0; i < after->setup.member_count; i++)
		if (is_heard(status, after->setup.members[i].name) &&
		    cut_off_is(before, after, i, why))
			return true;
	return skips_fencing(&after->setup, status, why) ||
	       outgrows_witness(&before->setup, &after->setup, status, why) ||
	       forgets_stray(before, after, status, why) || loses_identity(before, after, why) ||
	       loses_data(before, after, status, why);
}

bool reload_cuts_off(const char *run_dir, const struct config *after, const cJSON *status,
                     char why[RELOAD_WHY_BYTES])
{
	struct running *running = malloc(sizeof *running);
	/* An answer without a name is no status of a member. */
	const bool is_cut = json_string(status, "self", NULL) != NULL && running != NULL &&
	                    read_running(run_dir, running) &&
	                    cuts_off(&running->config, after, status, why);

	free(running);
	return is_cut;
}
