/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Formatting and sorting of the status document.
 */
#include "tools/client/document.h"

#include <stdio.h>
#include <string.h>

enum { SECOND_MS = 1000, TEN_MINUTES_MS = 600 * 1000, MINUTE_MS = 60 * 1000, DAY_MIN = 24 * 60 };

void view_ms(double ms, char out[VIEW_CELL_BYTES])
{
	if (ms < SECOND_MS)
		(void)snprintf(out, VIEW_CELL_BYTES, "%.0f ms", ms);
	else if (ms < TEN_MINUTES_MS)
		(void)snprintf(out, VIEW_CELL_BYTES, "%.1f s", ms / SECOND_MS);
	else if (ms < 2.0 * DAY_MIN * MINUTE_MS)
		(void)snprintf(out, VIEW_CELL_BYTES, "%.0f min", ms / MINUTE_MS);
	else
		(void)snprintf(out, VIEW_CELL_BYTES, "%.0f days", ms / MINUTE_MS / DAY_MIN);
}

void view_optional_ms(struct optional_number ms, char out[VIEW_CELL_BYTES])
{
	if (ms.is_known)
		view_ms(ms.value, out);
	else
		(void)snprintf(out, VIEW_CELL_BYTES, "-");
}

enum paint_colour view_colour(enum status_severity severity)
{
	static const enum paint_colour colours[] = {
	    [STATUS_SEVERITY_GOOD] = PAINT_GOOD,
	    [STATUS_SEVERITY_PLANNED] = PAINT_PLANNED,
	    [STATUS_SEVERITY_RISK] = PAINT_WARN,
	    [STATUS_SEVERITY_PROBLEM] = PAINT_BAD,
	};

	return colours[severity];
}

void view_generation(const struct status_generation *generation, char out[VIEW_CELL_BYTES])
{
	const bool is_forced = text_is_set(generation->forced_on);

	out[0] = '\0';
	if (generation->number > 0 || is_forced)
		(void)snprintf(out, VIEW_CELL_BYTES, "generation %.0f%s", generation->number,
		               is_forced ? ", forced" : "");
}

bool view_is_passive(const struct status_member *member)
{
	return member->witness.is_present;
}

const char *view_missing(const struct status_role *role)
{
	FOR_EACH (resource, role->resources)
		if (resource->critical && strcmp(resource->state, "up") != 0)
			return resource->name;
	return nullptr;
}

const struct status_role_node *view_node(const struct status_role *role, const char *member)
{
	return status_role_node_named(&role->nodes, member);
}

bool view_in_maintenance(const struct status_role *role)
{
	FOR_EACH (resource, role->resources)
		if (resource->maintenance_ms.value > 0)
			return true;
	return role->maintenance_ms.value > 0;
}

/* --- the order of roles; every new status document arrives in configuration order */

const char *role_order_name(enum role_order order)
{
	static const char *const names[] = {
	    [ORDER_FILE] = "configuration",
	    [ORDER_TROUBLE] = "trouble first",
	    [ORDER_OWNER] = "owner",
	    [ORDER_PRIORITY] = "priority",
	};

	return names[order];
}

static bool is_before(const struct status_role *a, const struct status_role *b,
                      enum role_order order)
{
	if (order == ORDER_TROUBLE)
		return a->urgency.value > b->urgency.value;
	if (order == ORDER_PRIORITY)
		return a->priority > b->priority;
	return order == ORDER_OWNER && strcmp(a->owner, b->owner) < 0;
}

/* An insertion sort, because qsort is not stable. */
void role_order_apply(struct status *status, enum role_order order)
{
	struct status_role *roles = status->roles.at;

	for (size_t i = 1; i < status->roles.count; i++) {
		const struct status_role role = roles[i];
		size_t at = i;

		for (; at > 0 && is_before(&role, &roles[at - 1], order); at--)
			roles[at] = roles[at - 1];
		roles[at] = role;
	}
}

int role_order_place(const struct status *status, const char *name)
{
	size_t place = 0;

	while (place < status->roles.count && strcmp(status->roles.at[place].name, name) != 0)
		place++;
	return (int)place;
}

void role_order_step(const struct status *status, char name[NAME_BYTES], int by)
{
	const int count = (int)status->roles.count;
	int place = role_order_place(status, name);

	place = place == count ? 0 : place + by;
	if (place >= 0 && place < count)
		(void)snprintf(name, NAME_BYTES, "%s", status->roles.at[place].name);
}

/* --- replicated data */

const struct status_role_replication_copy *copy_on(const struct status_role *role, const char *node)
{
	return status_role_replication_copy_named(&role->replication.copies, node);
}

bool copy_is_in_sync(const struct status_role_replication_copy *copy)
{
	return copy->state == STATUS_ROLE_REPLICATION_COPY_STATE_PRIMARY ||
	       copy->state == STATUS_ROLE_REPLICATION_COPY_STATE_IN_SYNC;
}
