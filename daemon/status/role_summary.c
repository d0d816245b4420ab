/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Gathers the facts about a role from which proto/explain/summary.c decides what screens say of it.
 */
#include "daemon/base/json.h"
#include "daemon/status/sections.h"
#include "daemon/status/status.h"
#include "proto/base/count.h"

uint8_t status_stopping_on(const struct status_sources *from, const struct role_view *view)
{
	for (uint8_t i = 0; i < view->candidate_count; i++) {
		const struct candidate_view *node = &view->candidates[i];
		const bool is_present = node->reachable || node->member == from->config->setup.self;

		if (node->claim == CLAIM_RELEASING && is_present && !node->may_run)
			return node->member;
	}
	return NO_MEMBER;
}

const char *status_stopped_leader(const struct status_sources *from, const struct role_view *view)
{
	struct role_view other = *view;

	while (other.leader != ROLES_MAX) {
		member_view_role(from->member, other.leader, from->member->now, &other);
		if (other.wanted == WANTED_STOPPED)
			return from->config->setup.roles[other.setup_role].name;
	}
	return nullptr;
}

static const char *name_of(const struct setup *setup, uint8_t member)
{
	return member == NO_MEMBER ? "" : setup->members[member].name;
}

static const char *or_empty(const char *text)
{
	return text != nullptr ? text : "";
}

static void note_nodes(struct role_facts *facts, const struct role_scene *scene)
{
	const struct role_view *view = scene->view;

	facts->has_other_node = view->candidate_count > 1;
	facts->has_failed_everywhere = facts->has_other_node;
	for (uint8_t i = 0; i < view->candidate_count; i++) {
		const struct candidate_view *node = &view->candidates[i];
		struct peer_view peer;

		member_view_peer(scene->from->member, node->member, scene->now, &peer);
		facts->may_still_run |= node->may_run;
		facts->has_failed_everywhere &= node->failures > 0;
		facts->has_target |= node->member != view->owner && candidate_is_ready(node);
		facts->has_failure |= node->failures > 0 || peer.quarantine.ns > 0;
	}
}

static void add_blocks(cJSON *to, const struct role_facts *facts)
{
	cJSON *json = cJSON_AddObjectToObject(to, "blocked");

	for (unsigned command = 0; command < ROLE_COMMANDS; command++) {
		char text[SUMMARY_TEXT_BYTES];

		summary_of_block(facts, command, text);
		json_text(json, role_command_word(command), text, true);
	}
}

static void add_resource_blocks(cJSON *role, const struct setup *setup,
                                const struct role_facts *facts)
{
	static const enum role_command commands[] = {ROLE_COMMAND_RESTART,
	                                             ROLE_COMMAND_MAINTENANCE};
	cJSON *resource = nullptr;

	cJSON_ArrayForEach(resource, json_get(role, "resources"))
	{
		const uint8_t same =
		    setup_role_of(setup, name_id(json_string(resource, "name", "")));
		const bool is_hidden = same < setup->role_count && !setup->roles[same].forgotten;
		cJSON *json = cJSON_AddObjectToObject(resource, "blocked");

		for (size_t i = 0; i < COUNT_OF(commands); i++) {
			char of_role[SUMMARY_TEXT_BYTES];

			summary_of_block(facts, commands[i], of_role);
			json_text(json, role_command_word(commands[i]),
			          summary_of_resource_block(is_hidden, of_role), true);
		}
	}
}

void status_role_summary(cJSON *to, const struct role_scene *scene)
{
	const struct status_sources *from = scene->from;
	const struct setup *setup = &from->config->setup;
	const struct role_view *view = scene->view;
	char unready[SUMMARY_TEXT_BYTES];
	const struct resource_survey resources = status_role_resources(to, scene);
	const enum severity nodes = status_nodes(to, scene, unready);
	const struct copy_survey copies = status_copies(to, scene);
	struct role_facts facts = {
	    .owner = name_of(setup, view->owner),
	    .phase = status_phase(from, view, scene->now),
	    .stopping_on = name_of(setup, status_stopping_on(from, view)),
	    .leader = view->leader == ROLES_MAX ? "" : setup->roles[view->leader].name,
	    .stopped_leader = or_empty(status_stopped_leader(from, view)),
	    .failed_resource = or_empty(resources.failed),
	    .unready = unready,
	    .work = scene->work,
	    .has_quorum = scene->has_quorum,
	    .is_joining = scene->health->is_joining,
	    .is_stopped = view->wanted == WANTED_STOPPED,
	    .is_held = view->is_held,
	    .is_in_maintenance = view->maintenance_left.ns > 0 ||
	                         (resources.lacks_maintained && !resources.lacks_other),
	    .writes_wait = copies.writes_wait,
	    .is_wait_planned = copies.is_wait_planned,
	    .gives_way = scene->exposure->gives_way,
	    .has_failure = resources.has_failed || copies.has_kept,
	};

	note_nodes(&facts, scene);
	const struct summary summary = summary_of_role(&facts);
	const enum severity parts =
	    severity_worse(nodes, severity_worse(resources.worst, copies.worst));

	health_add_summary(to, "summary", &summary);
	if (from->is_overview)
		return;
	json_number(to, "urgency", summary_urgency(summary.severity, parts));
	add_blocks(to, &facts);
	add_resource_blocks(to, setup, &facts);
}
