/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The requests that ask what a failure, a move or a drain would do.
 */
#include <cjson/cJSON.h>
#include <stdio.h>
#include <string.h>

#include "daemon/base/json.h"
#include "daemon/control/call.h"
#include "daemon/platform/platform.h"
#include "daemon/status/status.h"
#include "proto/explain/copies_view.h"
#include "proto/policy/rank.h"
#include "proto/policy/read_only.h"

/* A copy that its driver reports as unready is still promoted if no other copy can be, and the
 * promotion may work. Returns the node of such a copy, or NO_MEMBER. */
static uint8_t find_unready_copy(const struct forecast *forecast, uint8_t r)
{
	struct copies_view view;
	if (forecast->roles[r].next != NO_MEMBER || forecast->voters < forecast->needed ||
	    !set_has(forecast->down, forecast->roles[r].owner))
		return NO_MEMBER;
	(void)member_view_copies(forecast->member, r, forecast->now, &view);
	for (uint8_t i = 0; i < view.count; i++) {
		const uint8_t node = view.copies[i].member;

		if (set_has(view.in_sync, node) && !set_has(forecast->down, node) &&
		    view.copies[i].fault == FAULT_NONE &&
		    rank_standing(forecast->member, r, node, forecast->now).condition ==
		        CONDITION_RESOURCE)
			return node;
	}
	return NO_MEMBER;
}

static void add_role(cJSON *list, const struct status_sources *from,
                     const struct forecast *forecast, uint8_t r)
{
	const struct setup *setup = forecast->schedule.setup;
	const struct forecast_role *role = &forecast->roles[r];
	const uint8_t leader = scheduler_leader(setup, r);
	const uint8_t source = read_only_source(setup, r);
	cJSON *json = cJSON_CreateObject();
	char reason[FORECAST_TEXT_BYTES];

	status_forecast_reason(setup, role, reason);
	if (forecast->is_disarmed && role->next == NO_MEMBER && reason[0] == '\0')
		(void)snprintf(
		    reason, sizeof reason,
		    "the cluster is in maintenance until `failoverd maintenance --cluster --end`");
	const uint8_t unready = reason[0] == '\0' ? find_unready_copy(forecast, r) : NO_MEMBER;
	if (unready != NO_MEMBER)
		(void)snprintf(reason, sizeof reason,
		               "%s has a current copy and may take over, but it is not ready",
		               setup->members[unready].name);
	(void)cJSON_AddItemToArray(list, json);
	(void)cJSON_AddStringToObject(json, "name", setup->roles[r].name);
	json_text(json, "with", leader == ROLES_MAX ? "" : setup->roles[leader].name, true);
	json_text(json, "with_replica", source == ROLES_MAX ? "" : setup->roles[source].name, true);
	json_member(json, "owner", setup, role->owner);
	json_member(json, "next", setup, role->is_uncertain ? NO_MEMBER : role->next);
	(void)cJSON_AddBoolToObject(json, "uncertain", role->is_uncertain || unready != NO_MEMBER);
	if (forecast_gives_way(forecast, r))
		(void)cJSON_AddBoolToObject(json, "gives_way", true);
	json_ms(json, "wait_ms", role->wait);
	status_copies_forecast(json, from, forecast, r, reason);
	json_text(json, "reason", reason, true);
}

static void reply_forecast(const struct call *call, const struct forecast *forecast,
                           bool is_possible)
{
	const struct status_sources sources = call_sources(call);
	const struct schedule *schedule = &forecast->schedule;
	cJSON *json = cJSON_CreateObject(), *roles;

	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddBoolToObject(json, "possible", is_possible);
	json_number(json, "voters_heard", forecast->voters);
	json_number(json, "votes_needed", forecast->needed);
	roles = cJSON_AddArrayToObject(json, "roles");
	for (uint8_t i = 0; i < schedule->setup->role_count; i++)
		if (forecast->roles[schedule->order[i]].is_wanted)
			add_role(roles, &sources, forecast, schedule->order[i]);
	control_reply_json(call->client, json);
}

/* Takes the first name off a list that call_members has accepted. */
static uint8_t take_member(const struct setup *setup, const char **list)
{
	const size_t length = strcspn(*list, ",");
	const uint8_t member = call_find_member(setup, *list, length);

	*list += length + ((*list)[length] == ',');
	return member;
}

/*
 * Forecasts:
 *   what-if     `members` fail at once
 *   plan-move   `role` moves to each of `members` in turn; without any, to its best other node
 *   plan-drain  each of `members` in turn is drained, to `node` if that is given, and then resumed
 *   plan-roll   as plan-drain, and then the last of `members` fails
 * The reply is about the last step, or the first that would be refused: then "possible" is false.
 */
static void handle_forecast(const struct call *call)
{
	const struct control_request *request = call->request;
	const struct setup *setup = call->setup;
	const bool moves = strcmp(request->action, "plan-move") == 0;
	const char *list = request->members;
	uint8_t role = ROLES_MAX, target = NO_MEMBER, last = NO_MEMBER;
	uint16_t named = 0;
	struct forecast forecast;
	bool is_possible = true;

	if ((moves && (role = call_role(call)) == ROLES_MAX) ||
	    (request->node[0] != '\0' && (target = call_node(call)) == NO_MEMBER) ||
	    ((!moves || *list != '\0') && (named = call_members(call)) == 0))
		return;
	forecast_begin(call->daemon->member, platform_now(), &forecast);
	if (strcmp(request->action, "what-if") == 0)
		forecast_failure(&forecast, named);
	else if (named == 0)
		is_possible = forecast_move(&forecast, role, target);
	else
		while (is_possible && *list != '\0') {
			last = take_member(setup, &list);
			is_possible = moves ? forecast_move(&forecast, role, last)
			                    : forecast_drain(&forecast, last, target);
		}
	if (is_possible && strcmp(request->action, "plan-roll") == 0)
		forecast_failure(&forecast, member_bit(last));
	reply_forecast(call, &forecast, is_possible);
}

const struct route forecast_routes[] = {
    {.name = "what-if", .handle = handle_forecast},
    {.name = "plan-move", .needs = NEEDS_ROLE, .handle = handle_forecast},
    {.name = "plan-drain", .handle = handle_forecast},
    {.name = "plan-roll", .handle = handle_forecast},
    {},
};
