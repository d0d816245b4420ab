/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the member; changes nothing.
 */
#include "daemon/clusters/view.h"

#include <stdio.h>

#include "daemon/base/json.h"
#include "daemon/clusters/cluster.h"

const char *standing_word(enum standing standing)
{
	static const char *const words[STANDINGS] = {"unhealthy", "degraded", "healthy"};

	return words[standing];
}

/* A role that should be up and has no owner; NULL: there is none. */
static const char *ownerless_role(const struct cluster_sources *from, struct instant now)
{
	for (uint8_t r = 0; r < from->setup->role_count; r++) {
		struct role_view view;

		member_view_role(from->member, r, now, &view);
		if (view.wanted == WANTED_STARTED && view.owner == NO_MEMBER)
			return from->setup->roles[r].name;
	}
	return NULL;
}

/* How many of the others are not heard, and in *others how many could be; `name` is one of them. A
 * passive witness says nothing to anybody. */
static unsigned count_silent(const struct cluster_sources *from, struct instant now,
                             unsigned *others, const char **name)
{
	unsigned silent = 0;

	*others = 0;

	for (uint8_t i = 0; i < from->setup->member_count; i++) {
		struct peer_view view;

		member_view_peer(from->member, i, now, &view);
		if (i == from->setup->self || from->setup->members[i].is_passive)
			continue;
		(*others)++;
		if (view.heard)
			continue;
		*name = from->setup->members[i].name;
		silent++;
	}
	return silent;
}

enum standing view_judge(const struct cluster *cluster, struct instant now,
                         char reason[VIEW_REASON_BYTES])
{
	const struct cluster_sources from = cluster_sources(cluster);
	const char *name = NULL;
	unsigned others;
	const unsigned silent = count_silent(&from, now, &others, &name);
	struct member_view self;

	reason[0] = '\0';
	if (from.trouble != NULL) {
		(void)snprintf(reason, VIEW_REASON_BYTES, "%s", from.trouble);
		return STANDING_BAD;
	}
	if (silent == others) {
		(void)snprintf(reason, VIEW_REASON_BYTES, "no other member is reachable");
		return STANDING_BAD;
	}
	name = silent > 0 ? name : ownerless_role(&from, now);
	if (silent == 0 && name != NULL) {
		(void)snprintf(reason, VIEW_REASON_BYTES, "role %s has no owner", name);
		return STANDING_BAD;
	}
	if (silent > 0) {
		const char *down = ownerless_role(&from, now);

		(void)snprintf(reason, VIEW_REASON_BYTES, "%s%s%s%s is unreachable",
		               down != NULL ? "role " : "", down != NULL ? down : "",
		               down != NULL ? " has no owner, and " : "", name);
		return down != NULL ? STANDING_BAD : STANDING_RISK;
	}
	member_view(from.member, now, &self);
	if (!self.relearning && !self.abstaining)
		return STANDING_GOOD;
	(void)snprintf(reason, VIEW_REASON_BYTES, "this witness does not vote yet: it %s",
	               self.relearning ? "has to learn from the others first"
	                               : "may have made promises before it started");
	return STANDING_RISK;
}

static void add_members(cJSON *json, const struct cluster_sources *from, struct instant now)
{
	cJSON *list = cJSON_AddArrayToObject(json, "members");

	for (uint8_t i = 0; i < from->setup->member_count; i++) {
		const bool is_self = i == from->setup->self;
		struct peer_view view;
		cJSON *member;

		if (from->setup->members[i].is_passive)
			continue;
		member = cJSON_CreateObject();
		member_view_peer(from->member, i, now, &view);
		(void)cJSON_AddStringToObject(member, "name", from->setup->members[i].name);
		(void)cJSON_AddStringToObject(member, "kind",
		                              from->setup->members[i].is_node ? "node" : "witness");
		(void)cJSON_AddStringToObject(member, "state",
		                              is_self      ? "self"
		                              : view.fresh ? "up"
		                              : view.heard ? "one-way"
		                              : view.ever  ? "silent"
		                                           : "never-heard");
		(void)cJSON_AddBoolToObject(
		    member, "votes",
		    voters_contain(&from->member->voters, from->setup->members[i].id));
		if (view.ever && !is_self)
			json_ms(member, "age_ms", view.age);
		else
			(void)cJSON_AddNullToObject(member, "age_ms");
		json_refused(member, from->admission->refused[i]);
		(void)cJSON_AddItemToArray(list, member);
	}
}

static void add_roles(cJSON *json, const struct cluster_sources *from, struct instant now)
{
	cJSON *list = cJSON_AddArrayToObject(json, "roles");

	for (uint8_t r = 0; r < from->setup->role_count; r++) {
		struct role_view view;
		cJSON *role = cJSON_CreateObject();

		member_view_role(from->member, r, now, &view);
		(void)cJSON_AddStringToObject(role, "name", from->setup->roles[r].name);
		(void)cJSON_AddStringToObject(role, "wanted", wanted_word(view.wanted));
		json_member(role, "owner", from->setup, view.owner);
		(void)cJSON_AddStringToObject(role, "phase",
		                              view.owner == NO_MEMBER ? phase_word(PHASE_DOWN)
		                                                      : owner_phase_word(&view));
		json_exact(role, "epoch", view.epoch);
		json_member(role, "promised_to", from->setup, view.holder);
		json_ms(role, "promised_ms", view.promised);
		(void)cJSON_AddItemToArray(list, role);
	}
}

cJSON *view_json(const struct cluster *cluster, struct instant now)
{
	const struct cluster_sources from = cluster_sources(cluster);
	char reason[VIEW_REASON_BYTES];
	const enum standing standing = view_judge(cluster, now, reason);
	cJSON *json = cJSON_CreateObject();

	json_number(json, "schema", VIEW_SCHEMA);
	(void)cJSON_AddStringToObject(json, "cluster", cluster_name(cluster));
	(void)cJSON_AddStringToObject(json, "self", from.setup->members[from.setup->self].name);
	(void)cJSON_AddBoolToObject(json, "healthy", standing != STANDING_BAD);
	(void)cJSON_AddBoolToObject(json, "degraded", standing == STANDING_RISK);
	json_text(json, "reason", reason, true);
	add_members(json, &from, now);
	add_roles(json, &from, now);
	return json;
}
