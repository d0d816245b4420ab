/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Formatting and sorting of the status document.
 */
#include "tools/client/document.h"

#include <stdio.h>
#include <string.h>

#include "config/text.h"

enum { SECOND_MS = 1000, TEN_MINUTES_MS = 600 * 1000, MINUTE_MS = 60 * 1000, DAY_MIN = 24 * 60 };

void view_ms(const cJSON *item, char out[VIEW_CELL_BYTES])
{
	const double ms = cJSON_IsNumber(item) ? item->valuedouble : 0;

	if (!cJSON_IsNumber(item))
		(void)snprintf(out, VIEW_CELL_BYTES, "-");
	else if (ms < SECOND_MS)
		(void)snprintf(out, VIEW_CELL_BYTES, "%.0f ms", ms);
	else if (ms < TEN_MINUTES_MS)
		(void)snprintf(out, VIEW_CELL_BYTES, "%.1f s", ms / SECOND_MS);
	else if (ms < 2.0 * DAY_MIN * MINUTE_MS)
		(void)snprintf(out, VIEW_CELL_BYTES, "%.0f min", ms / MINUTE_MS);
	else
		(void)snprintf(out, VIEW_CELL_BYTES, "%.0f days", ms / MINUTE_MS / DAY_MIN);
}

void view_flags(const cJSON *member, char *out, unsigned size)
{
	static const char *const flags[] = {"paused",  "relearning",    "abstaining",
	                                    "leaving", "voters_differ", "config_differs"};

	out[0] = '\0';
	for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++) {
		if (json_is(member, flags[i]))
			text_append_item(out, size, " ", flags[i]);
	}
}

void view_generation(const cJSON *status, char out[VIEW_CELL_BYTES])
{
	const cJSON *generation = json_get(status, "generation");
	const bool is_forced = json_string(generation, "forced_on", NULL) != NULL;

	out[0] = '\0';
	if (json_double(generation, "number") > 0 || is_forced)
		(void)snprintf(out, VIEW_CELL_BYTES, "generation %.0f%s",
		               json_double(generation, "number"), is_forced ? ", forced" : "");
}

bool view_is_passive(const cJSON *member)
{
	return cJSON_IsObject(json_get(member, "witness"));
}

void view_store(const cJSON *member, char *out, unsigned size)
{
	const cJSON *store = json_get(member, "witness");
	const char *health = json_string(store, "health", "unknown");
	const bool is_needed = cJSON_GetArraySize(json_get(store, "needed_by")) > 0;
	const bool votes = json_is(member, "votes") && !json_is(member, "abstaining");
	char took[VIEW_CELL_BYTES];

	view_ms(json_get(store, "took_ms"), took);
	if (strcmp(health, "good") == 0)
		(void)snprintf(out, size, "answers in %s%s", took,
		               !votes      ? "; no vote"
		               : is_needed ? "; needed now"
		                           : "");
	else
		(void)snprintf(out, size, "%s",
		               json_is(member, "votes") ? health : "not read; no vote");
}

const char *view_missing(const cJSON *role)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(role, "resources"))
	{
		if (json_is(resource, "critical") && !json_equals(resource, "state", "up"))
			return json_string(resource, "name", "?");
	}
	return json_string(role, "missing", NULL);
}

const cJSON *view_node(const cJSON *role, const char *member)
{
	return json_find(json_get(role, "nodes"), "member", member);
}

bool view_in_maintenance(const cJSON *role)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(role, "resources"))
	{
		if (json_double(resource, "maintenance_ms") > 0)
			return true;
	}
	return json_double(role, "maintenance_ms") > 0;
}

/* --- the order of roles; every new status document arrives in configuration order */

const char *role_order_name(enum role_order order)
{
	static const char *const names[] = {
	    [ORDER_FILE] = "configuration",
	    [ORDER_TROUBLE] = "not up first",
	    [ORDER_OWNER] = "owner",
	    [ORDER_PRIORITY] = "priority",
	};

	return names[order];
}

static bool is_up(const cJSON *role)
{
	return json_equals(role, "phase", "up");
}

static bool is_before(const cJSON *a, const cJSON *b, enum role_order order)
{
	if (order == ORDER_TROUBLE)
		return !is_up(a) && is_up(b);
	if (order == ORDER_PRIORITY)
		return json_double(a, "priority") > json_double(b, "priority");
	return order == ORDER_OWNER &&
	       strcmp(json_string(a, "owner", ""), json_string(b, "owner", "")) < 0;
}

void role_order_apply(cJSON *status, enum role_order order)
{
	cJSON *roles = cJSON_GetObjectItemCaseSensitive(status, "roles");
	const int count = cJSON_GetArraySize(roles);

	/* A stable selection sort that only appends: cJSON_InsertItemInArray of Debian's
	 * 1.7.15-1+deb12u4 fails for a place in the middle. */
	for (int left = count; left > 0; left--) {
		int first = 0;

		for (int i = 1; i < left; i++)
			if (is_before(cJSON_GetArrayItem(roles, i),
			              cJSON_GetArrayItem(roles, first), order))
				first = i;
		(void)cJSON_AddItemToArray(roles, cJSON_DetachItemFromArray(roles, first));
	}
}

int role_order_place(const cJSON *status, const char *name)
{
	const cJSON *roles = json_get(status, "roles");
	const int count = cJSON_GetArraySize(roles);
	int place = 0;

	while (place < count && !json_equals(cJSON_GetArrayItem(roles, place), "name", name))
		place++;
	return place;
}

void role_order_step(const cJSON *status, char name[NAME_BYTES], int by)
{
	const cJSON *roles = json_get(status, "roles");
	const int count = cJSON_GetArraySize(roles);
	int place = role_order_place(status, name);

	place = place == count ? 0 : place + by;
	if (place >= 0 && place < count)
		(void)snprintf(name, NAME_BYTES, "%s",
		               json_string(cJSON_GetArrayItem(roles, place), "name", ""));
}

const cJSON *copies_of(const cJSON *role)
{
	return json_get(json_get(role, "replication"), "copies");
}

const cJSON *copy_on(const cJSON *role, const char *node)
{
	return json_find(copies_of(role), "member", node);
}

bool copy_is_in_sync(const cJSON *copy)
{
	return json_equals(copy, "state", "primary") || json_equals(copy, "state", "in-sync");
}
