/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One object for each role that is to run, in the order in which roles get their nodes.
 */
#include "daemon/control/what_if.h"

#include <stdio.h>
#include <string.h>

#include "daemon/base/json.h"
#include "daemon/control/names.h"
#include "daemon/observe/status/status.h"
#include "proto/policy/readiness.h"

static void add_role(cJSON *list, const struct forecast *forecast, uint8_t r)
{
	const struct setup *setup = forecast->schedule.setup;
	const struct forecast_role *role = &forecast->roles[r];
	const uint8_t leader = scheduler_leader(setup, r);
	cJSON *json = cJSON_CreateObject();
	char reason[FORECAST_TEXT_BYTES];

	status_forecast_reason(setup, role, reason);
	if (forecast->is_disarmed && role->next == NO_MEMBER && reason[0] == '\0')
		(void)snprintf(reason, sizeof reason, "the cluster is disarmed");
	(void)cJSON_AddItemToArray(list, json);
	(void)cJSON_AddStringToObject(json, "name", setup->roles[r].name);
	json_text(json, "with", leader == ROLES_MAX ? "" : setup->roles[leader].name, true);
	json_member(json, "owner", setup, role->owner);
	json_member(json, "next", setup, role->is_uncertain ? NO_MEMBER : role->next);
	(void)cJSON_AddBoolToObject(json, "uncertain", role->is_uncertain);
	json_ms(json, "wait_ms", role->wait);
	json_text(json, "reason", reason, true);
}

static void reply(struct control_client *client, const struct forecast *forecast, bool is_possible)
{
	const struct schedule *schedule = &forecast->schedule;
	cJSON *json = cJSON_CreateObject(), *roles;

	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddBoolToObject(json, "possible", is_possible);
	json_number(json, "voters_heard", forecast->voters);
	json_number(json, "votes_needed", forecast->needed);
	roles = cJSON_AddArrayToObject(json, "roles");
	for (uint8_t i = 0; i < schedule->setup->role_count; i++)
		if (forecast->roles[schedule->order[i]].is_wanted)
			add_role(roles, forecast, schedule->order[i]);
	control_reply_json(client, json);
}

/* Takes the first name off a list that names_members has accepted. */
static uint8_t take_member(const struct setup *setup, const char **list)
{
	const size_t length = strcspn(*list, ",");
	const uint8_t member = names_find_member(setup, *list, length);

	*list += length + ((*list)[length] == ',');
	return member;
}

void what_if_answer(const struct member *member, struct control_client *client,
                    const struct control_request *request, struct instant now)
{
	const struct setup *setup = member->setup;
	const bool moves = strcmp(request->verb, "plan-move") == 0;
	const char *list = request->members;
	uint8_t role = ROLES_MAX, target = NO_MEMBER, last = NO_MEMBER;
	uint16_t named = 0;
	struct forecast forecast;
	bool is_possible = true;

	if ((moves && (role = names_role(setup, client, request->role)) == ROLES_MAX) ||
	    (request->node[0] != '\0' &&
	     (target = names_node(setup, client, request->node)) == NO_MEMBER) ||
	    ((!moves || *list != '\0') && (named = names_members(setup, client, list)) == 0))
		return;
	forecast_begin(member, now, &forecast);
	if (strcmp(request->verb, "what-if") == 0)
		forecast_failure(&forecast, named);
	else if (named == 0)
		is_possible = forecast_move(&forecast, role, target);
	else
		while (is_possible && *list != '\0') {
			last = take_member(setup, &list);
			is_possible = moves ? forecast_move(&forecast, role, last)
			                    : forecast_drain(&forecast, last, target);
		}
	if (is_possible && strcmp(request->verb, "plan-roll") == 0)
		forecast_failure(&forecast, member_bit(last));
	reply(client, &forecast, is_possible);
}
