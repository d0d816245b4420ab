/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The summary of the status document: merges seven lists of findings into "problems", "risks" and
 * "warnings", causes first, and derives "healthy" and "degraded" from them.
 */
#include "daemon/status/sections.h"

struct status_health health_open(cJSON *document)
{
	struct status_health health = {.causes = cJSON_CreateArray(),
	                               .consequences = cJSON_CreateArray(),
	                               .giving_way = cJSON_CreateArray(),
	                               .outages = cJSON_CreateArray()};

	(void)cJSON_AddFalseToObject(document, "healthy");
	(void)cJSON_AddFalseToObject(document, "degraded");
	(void)cJSON_AddFalseToObject(document, "single_point_of_failure");
	(void)cJSON_AddFalseToObject(document, "only_giving_way");
	health.problems = cJSON_AddArrayToObject(document, "problems");
	health.risks = cJSON_AddArrayToObject(document, "risks");
	health.warnings = cJSON_AddArrayToObject(document, "warnings");
	health.planned = cJSON_AddArrayToObject(document, "planned");
	return health;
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

void health_close(const struct status_health *health, cJSON *document)
{
	const bool has_outages = has_any(health->outages);

	set(document, "only_giving_way",
	    has_any(health->giving_way) && !has_any(health->consequences) &&
	        !has_any(health->problems));
	merge(health->consequences, health->giving_way);
	cJSON *effects = has_any(health->consequences) ? health->problems
	                 : has_outages                 ? health->risks
	                                               : health->warnings;

	/* Append only: cJSON_InsertItemInArray is broken in some releases of cJSON. */
	move_all(health->causes, effects);
	merge(effects, health->causes);
	merge(health->problems, health->consequences);
	merge(health->risks, health->outages);
	set(document, "healthy", !has_any(health->problems));
	set(document, "degraded", !has_any(health->problems) && has_any(health->risks));
	set(document, "single_point_of_failure", has_outages);
}

cJSON *health_faults(const struct status_health *health)
{
	return has_any(health->consequences) ? health->causes : health->risks;
}

void health_plan(const struct status_health *health, const cJSON *list, int first)
{
	for (const cJSON *item = cJSON_GetArrayItem(list, first); item != NULL; item = item->next)
		(void)cJSON_AddItemToArray(health->planned, cJSON_CreateString(item->valuestring));
}

struct health_span health_seconds(struct span span)
{
	struct health_span out;

	span_text(span_ms((span.ns / span_ms(1000).ns + 1) * 1000), out.text);
	return out;
}
