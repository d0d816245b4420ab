/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The summary of the status document: merges seven lists of findings into "problems", "risks" and
 * "warnings", causes first, and derives "healthy", "degraded", "findings" and "summary" from them.
 */
#include "daemon/base/json.h"
#include "daemon/status/sections.h"
#include "proto/base/count.h"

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

void health_add_summary(cJSON *to, const char *name, const struct summary *summary)
{
	cJSON *json = cJSON_AddObjectToObject(to, name);

	json_text(json, "state", summary->state, true);
	health_add_severity(json, summary->severity);
	json_text(json, "text", summary->text, true);
}

void health_add_severity(cJSON *to, enum severity severity)
{
	(void)cJSON_AddStringToObject(to, "severity", severity_word(severity));
}

static void add_findings(const struct status_health *health, cJSON *document,
                         struct cluster_facts facts)
{
	/* The planned sentences are taken from the other lists, which have the causes first. */
	const struct {
		const cJSON *list;
		enum severity severity;
	} lists[] = {{health->problems, SEVERITY_PROBLEM}, {health->risks, SEVERITY_RISK},
	             {health->problems, SEVERITY_PLANNED}, {health->risks, SEVERITY_PLANNED},
	             {health->warnings, SEVERITY_PLANNED}, {health->warnings, SEVERITY_NEUTRAL}};
	cJSON *findings = cJSON_AddArrayToObject(document, "findings");
	const cJSON *sentence;

	for (size_t i = 0; i < COUNT_OF(lists); i++) {
		cJSON_ArrayForEach(sentence, lists[i].list)
		{
			if ((lists[i].severity == SEVERITY_PLANNED) !=
			    json_lists(health->planned, sentence->valuestring))
				continue;
			cJSON *json = json_append(findings);

			health_add_severity(json, facts.is_joining ? SEVERITY_NEUTRAL
			                                           : lists[i].severity);
			(void)cJSON_AddStringToObject(json, "text", sentence->valuestring);
			facts.worst = severity_worse(facts.worst, lists[i].severity);
		}
	}
	const struct summary summary = summary_of_cluster(&facts);

	health_add_summary(document, "summary", &summary);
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
	add_findings(health, document,
	             (struct cluster_facts){.is_joining = health->is_joining,
	                                    .has_single_point_of_failure = has_outages});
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
