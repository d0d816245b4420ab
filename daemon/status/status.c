/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The top level of the status document: this member, its quorum and timing, then each section in
 * turn. Times are in milliseconds unless the key says otherwise; an unknown value is null, never
 * left out.
 */
#include "daemon/status/status.h"

#include <stdio.h>

#include "daemon/base/json.h"
#include "daemon/base/version.h"
#include "daemon/status/sections.h"
#include "proto/policy/pace.h"

/* The histogram is sparse: pairs of an upper limit in milliseconds and a count. */
static void add_classes(cJSON *to, const struct margin *margin)
{
	cJSON *classes = cJSON_AddArrayToObject(to, "classes");

	for (unsigned i = 0; i < MARGIN_CLASSES; i++) {
		cJSON *class;

		if (margin->classes[i] == 0)
			continue;
		class = cJSON_CreateArray();
		(void)cJSON_AddItemToArray(class,
		                           cJSON_CreateNumber((double)margin_limit(i).ns / 1e6));
		(void)cJSON_AddItemToArray(class, cJSON_CreateNumber(margin->classes[i]));
		(void)cJSON_AddItemToArray(classes, class);
	}
}

static void add_timing(cJSON *json, const struct status_sources *from, struct instant now)
{
	const struct timing *timing = &from->config->setup.timing;
	const struct margin *margin = &from->member->margin;
	cJSON *to = cJSON_AddObjectToObject(json, "timing");
	cJSON *renewals;

	json_ms(to, "heartbeat_ms", timing->heartbeat);
	json_ms(to, "lease_ms", timing->lease);
	json_ms(to, "release_ms", timing->release);
	json_ms(to, "promise_ms", timing_promise(*timing));
	json_ms(to, "distance_ms", pace_distance(from->member, now));
	renewals = cJSON_AddObjectToObject(to, "renewals");
	json_number(renewals, "count", margin->count);
	add_classes(renewals, margin);
}

static void judge_quorum(const struct status_health *health, const struct setup *setup,
                         const struct member_view *view)
{
	const bool is_last = view->quorum && view->voters_heard == view->votes_needed;
	const int first = cJSON_GetArraySize(health->outages);

	if (is_last && view->voters_heard < view->voters_total)
		json_sentence(health->outages,
		              "losing one more voter loses quorum: %u of %u reachable, %u needed",
		              view->voters_heard, view->voters_total, view->votes_needed);
	else if (is_last && view->file_voters_differ && view->voters_total == 1)
		json_sentence(
		    health->outages,
		    "the cluster has only one voter, and loses quorum if that voter fails");
	else if (is_last && view->file_voters_differ)
		json_sentence(health->outages,
		              "losing one voter loses quorum: all %u are needed until the change "
		              "to the configured voters is complete",
		              view->votes_needed);
	else if (is_last && view->voters_total == 2 && !setup->is_pair)
		json_sentence(health->outages, "losing either voter loses quorum: add a witness");
	if (health->lacks_only_drained && view->voters_heard < view->voters_total)
		health_plan(health, health->outages, first);
	if (!view->quorum)
		json_sentence(health->consequences,
		              "no quorum: %u of %u voters reachable, %u needed", view->voters_heard,
		              view->voters_total, view->votes_needed);
}

static void add_disarmed(cJSON *to, const struct status_health *health, const struct setup *setup,
                         const struct member_view *view)
{
	cJSON *json;

	if (view->disarmed_for.ns == 0) {
		json_null(to, "maintenance");
		return;
	}
	json = cJSON_AddObjectToObject(to, "maintenance");
	json_ms(json, "left_ms", view->disarmed_for);
	json_member(json, "by", setup, view->disarmed_by);
	json_text(json, "note", view->disarmed_reason, true);
	json_sentence(health->outages,
	              "the cluster is in maintenance for another %s, or until `failoverd "
	              "maintenance --cluster --end`: no failover%s%s",
	              health_seconds(view->disarmed_for).text,
	              view->disarmed_reason[0] != '\0' ? ": " : "", view->disarmed_reason);
	health_plan(health, health->outages, cJSON_GetArraySize(health->outages) - 1);
}

static void add_self(cJSON *json, const struct status_health *health,
                     const struct status_sources *from, struct instant now)
{
	struct member_view view;
	cJSON *quorum;

	member_view(from->member, now, &view);
	json_number(json, "incarnation", view.incarnation);
	quorum = cJSON_AddObjectToObject(json, "quorum");
	json_bool(quorum, "seen", view.quorum);
	json_number(quorum, "voters_heard", view.voters_heard);
	json_number(quorum, "voters_total", view.voters_total);
	json_number(quorum, "votes_needed", view.votes_needed);
	json_bool(json, "relearning", view.relearning);
	json_bool(json, "abstaining", view.abstaining);
	json_ms(json, "abstains_ms", view.abstains_for);
	json_bool(json, "paused", view.paused);
	json_bool(json, "file_voters_differ", view.file_voters_differ);
	json_text(cJSON_AddObjectToObject(json, "blocked"), "add_role",
	          summary_of_addition_block(view.quorum), true);
	add_timing(json, from, now);
	add_disarmed(json, health, &from->config->setup, &view);
	judge_quorum(health, &from->config->setup, &view);
	if (view.relearning && member_cluster_id(from->member) != CLUSTER_ID_NONE)
		json_sentence(health->warnings,
		              "this member's saved cluster state is missing, damaged or restored "
		              "from a backup: it votes once the others have admitted it");
	status_voters(json, health, from->member, now);
}

/* Adds all sections except the faults of faults.c. The caller must pass the result to
 * health_close. */
static struct status_health add_sections(cJSON *json, const struct status_sources *from,
                                         struct instant now)
{
	struct status_health health = health_open(json);
	struct member_view self;

	member_view(from->member, now, &self);
	health.is_joining = !self.quorum && member_is_starting(from->member, now);
	health.lacks_only_drained = status_lacks_only_drained(from->member, now);
	add_self(json, &health, from, now);
	status_members(json, &health, from, now);
	status_roles(json, &health, from, now);
	status_member_faults(&health, from, now);
	status_resources(json, health.warnings, from, now);
	status_host(json, &health, from, now);
	return health;
}

void status_first_finding(const struct status_sources *from, struct instant now,
                          char out[CONDITION_TEXT_BYTES])
{
	struct status_sources overview = *from;
	cJSON *json = cJSON_CreateObject();

	overview.is_overview = true;
	const struct status_health health = add_sections(json, &overview, now);

	health_close(&health, json);
	const cJSON *list =
	    cJSON_GetArraySize(health.problems) > 0 ? health.problems : health.risks;
	const char *first = cJSON_GetStringValue(cJSON_GetArrayItem(list, 0));

	(void)snprintf(out, CONDITION_TEXT_BYTES, "%s", first != NULL ? first : "");
	cJSON_Delete(json);
}

cJSON *status_json(const struct status_sources *from, struct instant now)
{
	const struct setup *setup = &from->config->setup;
	cJSON *json = cJSON_CreateObject();
	struct status_health health;

	json_number(json, "schema", STATUS_SCHEMA);
	(void)cJSON_AddStringToObject(json, "version", failoverd_version);
	(void)cJSON_AddStringToObject(json, "cluster", from->config->cluster);
	(void)cJSON_AddStringToObject(json, "self", setup->members[setup->self].name);
	json_ms(json, "uptime_ms", instant_since(now, from->started));
	json_bool(json, "starting", member_is_starting(from->member, now));
	json_ms(json, "clock_ms", instant_since(now, (struct instant){0}));
	health = add_sections(json, from, now);
	status_journal(json, from);
	status_faults(&health, from, now);
	health_close(&health, json);
	return json;
}
