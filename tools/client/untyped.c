/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The helpers for commands that still read the status as JSON.
 */
#include "tools/client/untyped.h"

#include <string.h>

#include "tools/client/document.h"
#include "tools/client/settled.h"
#include "tools/client/turns.h"

bool view_is_passive_json(const cJSON *member)
{
	return cJSON_IsObject(json_get(member, "witness"));
}

const char *view_missing_json(const cJSON *role)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(role, "resources"))
	{
		if (json_is(resource, "critical") && !json_equals(resource, "state", "up"))
			return json_string(resource, "name", "?");
	}
	return json_string(role, "missing", NULL);
}

const cJSON *view_node_json(const cJSON *role, const char *member)
{
	return json_find(json_get(role, "nodes"), "member", member);
}

bool view_in_maintenance_json(const cJSON *role)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(role, "resources"))
	{
		if (json_double(resource, "maintenance_ms") > 0)
			return true;
	}
	return json_double(role, "maintenance_ms") > 0;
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

void role_order_apply_json(cJSON *status, enum role_order order)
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

int role_order_place_json(const cJSON *status, const char *name)
{
	const cJSON *roles = json_get(status, "roles");
	const int count = cJSON_GetArraySize(roles);
	int place = 0;

	while (place < count && !json_equals(cJSON_GetArrayItem(roles, place), "name", name))
		place++;
	return place;
}

const cJSON *copies_of(const cJSON *role)
{
	return json_get(json_get(role, "replication"), "copies");
}

const cJSON *copy_on_json(const cJSON *role, const char *node)
{
	return json_find(copies_of(role), "member", node);
}

bool copy_is_in_sync_json(const cJSON *copy)
{
	return json_equals(copy, "state", "primary") || json_equals(copy, "state", "in-sync");
}

bool turns_is_up_json(const cJSON *member)
{
	const char *state = json_string(member, "state", "");

	return strcmp(state, "up") == 0 || strcmp(state, "self") == 0;
}

bool status_is_settled_json(const cJSON *json)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = status_read(json);

	return status_is_settled(status);
}

void turns_add_json(struct turns *turns, const cJSON *json, const char *name, bool is_node)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = status_read(json);

	turns_add(turns, status, name, is_node);
}

bool turns_leave_out_json(struct turns *turns, const cJSON *json, const char *caller,
                          const char *list)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = status_read(json);

	return turns_leave_out(turns, status, caller, list);
}
