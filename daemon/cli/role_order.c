/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The document comes in the order of the configuration, so that is restored by the next one.
 */
#include "daemon/cli/role_order.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "daemon/cli/view_values.h"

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
	return strcmp(view_text(role, "phase", ""), "up") == 0;
}

static bool is_before(const cJSON *a, const cJSON *b, enum role_order order)
{
	if (order == ORDER_TROUBLE)
		return !is_up(a) && is_up(b);
	if (order == ORDER_PRIORITY)
		return view_number(a, "priority") > view_number(b, "priority");
	return order == ORDER_OWNER &&
	       strcmp(view_text(a, "owner", ""), view_text(b, "owner", "")) < 0;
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
	const cJSON *roles = view_get(status, "roles");
	const int count = cJSON_GetArraySize(roles);
	int place = 0;

	while (place < count &&
	       strcmp(view_text(cJSON_GetArrayItem(roles, place), "name", ""), name) != 0)
		place++;
	return place;
}

void role_order_step(const cJSON *status, char name[NAME_BYTES], int by)
{
	const cJSON *roles = view_get(status, "roles");
	const int count = cJSON_GetArraySize(roles);
	int place = role_order_place(status, name);

	place = place == count ? 0 : place + by;
	if (place >= 0 && place < count)
		(void)snprintf(name, NAME_BYTES, "%s",
		               view_text(cJSON_GetArrayItem(roles, place), "name", ""));
}
