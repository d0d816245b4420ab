/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The "nodes" and the "standby" of a role in the status document: which nodes could take the role,
 * and why the others could not.
 */
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "config/value.h"
#include "daemon/base/json.h"
#include "daemon/status/sections.h"
#include "daemon/status/status.h"

enum { REASON_BYTES = 48 };

static const char *word_of(const struct role_scene *scene, const struct candidate_view *node)
{
	const char *word = candidate_word(node);

	return strcmp(word, condition_word(CONDITION_STALE)) == 0
	           ? status_copy_word(scene->from, scene->view->setup_role, node->member,
	                              scene->now)
	           : word;
}

/* The words for programs are short phrases with hyphens for blanks. */
static void write_phrase(const char *word, char out[REASON_BYTES])
{
	(void)snprintf(out, REASON_BYTES, "%s", word);
	for (char *hyphen = strchr(out, '-'); hyphen != nullptr; hyphen = strchr(hyphen, '-'))
		*hyphen = ' ';
}

static bool is_backing_off(const struct candidate_view *node)
{
	return node->reachable && node->condition == CONDITION_FAILED;
}

static bool can_take_over(const struct candidate_view *node)
{
	return candidate_is_ready(node) && node->no_takeover == CONDITION_NONE;
}

/* Whether planned work is all that keeps the node from being a standby. */
static bool is_planned(const struct role_scene *scene, const struct candidate_view *node)
{
	const struct status_sources *from = scene->from;

	if (status_is_drained(from->member, node->member, scene->now))
		return node->failures == 0;
	if (candidate_is_ready(node))
		return node->no_takeover == CONDITION_QUORUM && scene->health->lacks_only_drained;
	return node->reachable && node->effect == BARS_UNTIL_SYNC &&
	       (scene->work != PLANNED_NONE ||
	        planned_is_reconnecting(from->planned, from->member, scene->view->setup_role,
	                                scene->now));
}

static bool is_lack_planned(const struct role_scene *scene)
{
	const struct role_view *view = scene->view;

	for (uint8_t i = 0; i < view->candidate_count; i++)
		if (view->candidates[i].member != view->owner &&
		    !is_planned(scene, &view->candidates[i]))
			return false;
	return view->candidate_count > 1;
}

bool status_is_exposed_by_drain(const struct role_scene *scene)
{
	const struct exposure *exposure = scene->exposure;
	const struct member *member = scene->from->member;

	/* A drained node that has restarted takes a moment to hear all the others. */
	if (exposure->result.is_uncertain)
		return exposure->result.deaf != NO_MEMBER &&
		       (status_is_drained(member, exposure->result.deaf, scene->now) ||
		        status_is_drained(member, exposure->result.unheard, scene->now));
	if (!set_has(exposure->fatal, scene->view->owner))
		return scene->health->lacks_only_drained;
	return is_lack_planned(scene) && (exposure->fatal == member_bit(scene->view->owner) ||
	                                  scene->health->lacks_only_drained);
}

/* --- one node */

static void write_detail(const struct role_scene *scene, const struct candidate_view *node,
                         char out[CONDITION_TEXT_BYTES])
{
	const struct status_sources *from = scene->from;
	const uint8_t role = scene->view->setup_role;
	char constraint[CONSTRAINT_TEXT_BYTES];
	const char *text = "";

	constraint_text(&from->config->setup, node->constraint, constraint);
	if (constraint[0] != '\0') {
		text = constraint;
	} else if (node->condition == CONDITION_DISK || node->condition == CONDITION_QUORUM ||
	           (candidate_is_ready(node) && node->no_takeover != CONDITION_NONE)) {
		text = condition_text(node->no_takeover);
	} else if (node->member == from->config->setup.self) {
		status_own_detail(from, role, out);
		return;
	} else if (node->reachable && node->effect != ALLOWS) {
		text = status_bar(from, role, node->member, scene->now);
	}
	(void)snprintf(out, CONDITION_TEXT_BYTES, "%s", text);
}

static struct summary summarize(const struct role_scene *scene, const struct candidate_view *node,
                                const char *detail)
{
	const bool is_placed_elsewhere =
	    node->effect == BARS_BY_PLACEMENT || node->effect == BARS_AS_FOLLOWER;
	char reason[REASON_BYTES], retry[WAIT_TEXT_BYTES] = "";

	write_phrase(word_of(scene, node), reason);
	if (node->retry_in.ns > 0)
		wait_text(node->retry_in, retry);
	return summary_of_node(&(struct node_facts){
	    .reason = reason,
	    .detail = detail,
	    .retry_in = retry,
	    .failures = node->failures,
	    .penalty = status_has_penalty(node) ? node->penalty : 0,
	    .is_owner = node->member == scene->view->owner,
	    .may_still_run = node->may_run,
	    .is_backing_off = is_backing_off(node),
	    .can_take_over = can_take_over(node),
	    .is_by_design =
		node->reachable && (is_placed_elsewhere || node->condition == CONDITION_CHECKING),
	    .is_planned = is_planned(scene, node),
	});
}

bool status_has_penalty(const struct candidate_view *node)
{
	return node->penalty != 0 && node->penalty != PENALTY_UNKNOWN;
}

static enum severity add_node(cJSON *list, const struct role_scene *scene,
                              const struct candidate_view *node)
{
	const struct status_sources *from = scene->from;
	cJSON *json = json_append(list);
	char detail[CONDITION_TEXT_BYTES];

	write_detail(scene, node, detail);
	const struct summary summary = summarize(scene, node, detail);

	json_member(json, "member", &from->config->setup, node->member);
	health_add_summary(json, "summary", &summary);
	json_bool(json, "ready", candidate_is_ready(node));
	json_text(json, "reason", word_of(scene, node), true);
	json_text(json, "no_takeover", condition_word(node->no_takeover),
	          node->no_takeover != CONDITION_NONE);
	json_text(json, "detail", detail, true);
	(void)cJSON_AddStringToObject(json, "claim", claim_word(node->claim));
	(void)cJSON_AddStringToObject(json, "phase", phase_word(node->phase));
	json_number(json, "failures", node->failures);
	json_ms_if(json, "failed_ago_ms", node->failed_ago, node->failed_known);
	json_number_if(json, "penalty", node->penalty, node->penalty != PENALTY_UNKNOWN);
	json_text(json, "penalty_detail",
	          status_condition(from, scene->view->setup_role, node->member, CONDITION_PENALTY,
	                           scene->now),
	          status_has_penalty(node));
	json_bool(json, "may_still_run", node->may_run);
	json_bool(json, "config_differs", node->mismatch);
	return summary.severity;
}

/* --- the standbys */

/* The node that would take over is a standby even if it is not ready for a planned move. While a
 * role should run and no node is about to acquire it, it has none. */
static bool is_standby(const struct role_scene *scene, const struct candidate_view *node)
{
	const struct role_view *view = scene->view;
	const bool is_stuck = view->owner == NO_MEMBER && view->wanted == WANTED_STARTED &&
	                      scene->exposure->next == NO_MEMBER && scene->work == PLANNED_NONE;

	return node->member == scene->exposure->next || (can_take_over(node) && !is_stuck);
}

static void append_unready(const struct role_scene *scene, const struct candidate_view *node,
                           char out[SUMMARY_TEXT_BYTES])
{
	const char *word = word_of(scene, node);
	char reason[REASON_BYTES];

	if (is_backing_off(node) && !node->may_run)
		word = "failed";
	else if (word[0] == '\0')
		word = can_take_over(node) ? "waiting" : condition_word(node->no_takeover);
	write_phrase(word, reason);
	text_append_item(out, SUMMARY_TEXT_BYTES, ", ",
	                 scene->from->config->setup.members[node->member].name);
	text_append(out, SUMMARY_TEXT_BYTES, " %s", reason);
}

enum severity status_nodes(cJSON *to, const struct role_scene *scene,
                           char unready[SUMMARY_TEXT_BYTES])
{
	const struct role_view *view = scene->view;
	cJSON *list = scene->from->is_overview ? nullptr : cJSON_AddArrayToObject(to, "nodes");
	enum severity worst = SEVERITY_NEUTRAL;
	char ready[SUMMARY_TEXT_BYTES] = "";

	unready[0] = '\0';
	for (uint8_t i = 0; i < view->candidate_count; i++) {
		const struct candidate_view *node = &view->candidates[i];

		if (list != nullptr)
			worst = severity_worse(worst, add_node(list, scene, node));
		if (node->member == view->owner)
			continue;
		if (is_standby(scene, node))
			text_append_item(ready, sizeof ready, ", ",
			                 scene->from->config->setup.members[node->member].name);
		else
			append_unready(scene, node, unready);
	}
	const struct summary standby = summary_of_standby(&(struct standby_facts){
	    .ready = ready,
	    .unready = unready,
	    .is_unknown = view->owner == NO_MEMBER && !scene->has_quorum,
	    .is_needed = view->owner != NO_MEMBER && scene->exposure->fatal != 0,
	    .is_lack_planned = scene->work != PLANNED_NONE || is_lack_planned(scene),
	});

	health_add_summary(to, "standby", &standby);
	return severity_worse(worst, standby.severity);
}
