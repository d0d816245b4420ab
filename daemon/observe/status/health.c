/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Six lists become the three of the document, each with the causes first.
 */
#include "daemon/observe/status/sections.h"

#include <stdbool.h>

struct status_verdict status_verdict_open(cJSON *document)
{
	struct status_verdict verdict = {.causes = cJSON_CreateArray(),
	                                 .consequences = cJSON_CreateArray(),
	                                 .outages = cJSON_CreateArray()};

	(void)cJSON_AddFalseToObject(document, "healthy");
	(void)cJSON_AddFalseToObject(document, "degraded");
	(void)cJSON_AddFalseToObject(document, "single_point_of_failure");
	verdict.problems = cJSON_AddArrayToObject(document, "problems");
	verdict.risks = cJSON_AddArrayToObject(document, "risks");
	verdict.warnings = cJSON_AddArrayToObject(document, "warnings");
	return verdict;
}

static bool has_any(const cJSON *list)
{
	return list != NULL && list->child != NULL;
}

static void move_all(cJSON *to, cJSON *from)
{
	while (to != NULL && has_any(from))
		(void)cJSON_AddItemToArray(to, cJSON_DetachItemFromArray(from, 0));
}

/* Appends the sentences of `from` to `to`, and frees `from`. */
static void merge(cJSON *to, cJSON *from)
{
	move_all(to, from);
	cJSON_Delete(from);
}

static void set(cJSON *document, const char *name, bool value)
{
	(void)cJSON_ReplaceItemInObject(document, name, cJSON_CreateBool(value));
}

void status_verdict_close(const struct status_verdict *verdict, cJSON *document)
{
	const bool has_outages = has_any(verdict->outages);
	cJSON *effects = has_any(verdict->consequences) ? verdict->problems
	                 : has_outages                  ? verdict->risks
	                                                : verdict->warnings;

	/* Only by appending: see role_order_apply. */
	move_all(verdict->causes, effects);
	merge(effects, verdict->causes);
	merge(verdict->problems, verdict->consequences);
	merge(verdict->risks, verdict->outages);
	set(document, "healthy", !has_any(verdict->problems));
	set(document, "degraded", !has_any(verdict->problems) && has_any(verdict->risks));
	set(document, "single_point_of_failure", has_outages);
}

cJSON *status_verdict_faults(const struct status_verdict *verdict)
{
	return has_any(verdict->consequences) ? verdict->causes : verdict->risks;
}
