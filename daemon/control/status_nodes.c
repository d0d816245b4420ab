/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One entry for each node of a role. Draws no conclusion about the role.
 */
#include "daemon/control/status_nodes.h"

#include <stdio.h>

#include "config/print.h"
#include "daemon/base/json.h"
#include "daemon/control/status_resource.h"
#include "daemon/control/status_sources.h"

enum { SENTENCE_BYTES = 2 * NAME_BYTES + HOST_ROLE_WHY_BYTES + 32 };

static void add_detail(cJSON *json, const struct status_sources *from, uint8_t role,
                       const struct candidate_view *view, struct instant now)
{
	char constraint[CONSTRAINT_TEXT_BYTES];

	constraint_text(&from->config->setup, view->constraint, constraint);
	if (constraint[0] != '\0')
		json_text(json, "detail", constraint, true);
	else if (view->unfit == UNFIT_DISK || view->unfit == UNFIT_QUORUM ||
	         (candidate_is_ready(view) && view->readiness != READY))
		json_text(json, "detail", readiness_text(view->readiness), true);
	else if (view->member == from->config->setup.self)
		status_own_detail(json, from, role);
	else
		json_text(json, "detail",
		          resource_news_why(from->resource_news, role, view->member, now),
		          view->reachable && view->unfit != UNFIT_NOT);
}

static void add_candidate(cJSON *list, const struct status_sources *from, uint8_t role,
                          const struct candidate_view *view, struct instant now)
{
	cJSON *json = cJSON_CreateObject();

	(void)cJSON_AddItemToArray(list, json);
	json_member(json, "member", &from->config->setup, view->member);
	(void)cJSON_AddBoolToObject(json, "ready", candidate_is_ready(view));
	json_text(json, "reason", candidate_word(view), true);
	json_text(json, "no_takeover", readiness_word(view->readiness), true);
	add_detail(json, from, role, view, now);
	(void)cJSON_AddStringToObject(json, "claim", claim_word(view->claim));
	(void)cJSON_AddStringToObject(json, "phase", phase_word(view->phase));
	json_number(json, "failures", view->failures);
	if (view->failed_known)
		json_ms(json, "failed_ago_ms", view->failed_ago);
	else
		(void)cJSON_AddNullToObject(json, "failed_ago_ms");
	(void)cJSON_AddBoolToObject(json, "may_still_run", view->may_run);
	(void)cJSON_AddBoolToObject(json, "config_differs", view->mismatch);
}

void status_nodes(cJSON *to, const struct status_sources *from, const struct role_view *view,
                  struct instant now)
{
	cJSON *list = cJSON_AddArrayToObject(to, "nodes");

	for (uint8_t i = 0; i < view->candidate_count; i++) {
		const struct candidate_view *node = &view->candidates[i];
		const char *name = from->config->setup.members[node->member].name;

		if (from->is_overview && candidate_word(node)[0] == '\0' &&
		    node->readiness == READY)
			(void)cJSON_AddItemToArray(list, cJSON_CreateString(name));
		else
			add_candidate(list, from, view->setup_role, node, now);
	}
}

void status_nodes_risks(cJSON *risks, const struct status_sources *from,
                        const struct role_view *view, struct instant now)
{
	const struct setup *setup = &from->config->setup;
	char sentence[SENTENCE_BYTES];

	for (uint8_t i = 0; i < view->candidate_count; i++) {
		const struct candidate_view *node = &view->candidates[i];

		if (!node->reachable || node->unfit != UNFIT_RESOURCE ||
		    node->member == view->owner)
			continue;
		const char *why = node->member == setup->self
		                      ? host_role_why(&from->roles[view->setup_role])
		                      : resource_news_why(from->resource_news, view->setup_role,
		                                          node->member, now);

		(void)snprintf(sentence, sizeof sentence, "%s cannot run on %s%s%.160s",
		               setup->roles[view->setup_role].name,
		               setup->members[node->member].name, why[0] != '\0' ? ": " : "", why);
		json_sentence(risks, sentence);
	}
}
