/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The requests that plan a forced quorum, and force it.
 */
#include <cjson/cJSON.h>
#include <stdio.h>
#include <string.h>

#include "daemon/base/json.h"
#include "daemon/base/utc.h"
#include "daemon/base/wall_clock.h"
#include "daemon/control/call.h"
#include "daemon/platform/platform.h"
#include "daemon/status/status.h"
#include "proto/explain/voters_view.h"

enum { USER_BYTES = 64, USER_SHOWN = 12, UTC_MINUTE_BYTES = 16 };

/* Why a quorum cannot be forced. A reason that concerns a member follows the member's name. */
static const char *const refusals[FORCE_VERDICTS] = {
    [FORCE_EXHAUSTED] =
	"the generations of the voter set are used up: see A STOLEN KEY in failoverd-protocol(7)",
    [FORCE_NOT_NODE] = "run force-quorum on a node that has a vote in the configuration",
    [FORCE_WITHOUT_SELF] = "run force-quorum on one of the new voters",
    [FORCE_HAS_QUORUM] = "there is a quorum: change `votes` in the configuration instead",
    [FORCE_PASSIVE] = "is a passive witness: leave it out of --voters; it gets its vote back later",
    [FORCE_UNREACHABLE] = "is not reachable: name only reachable members in --voters",
};

static const char *const risks[FORCE_RISKS] = {
    [RISK_NONE] = "",
    [RISK_MAJORITY] = "the members left out may be a majority, or hold a role without one",
    [RISK_UNSETTLED] = "the members left out may be a majority of the previous set of voters",
    [RISK_PENDING] = "knows of a change of voters that may give a majority to those left out",
    [RISK_FORGOTTEN] = "has no saved voting state, or has lost it",
};

static void describe_member(const struct setup *setup, uint8_t who, const char *text,
                            char out[ERROR_TEXT_BYTES])
{
	const bool is_named = who != NO_MEMBER;

	(void)snprintf(out, ERROR_TEXT_BYTES, "%s%s%s", is_named ? setup->members[who].name : "",
	               is_named ? " " : "", text);
}

static void refuse_living(const struct setup *setup, struct control_client *client, uint16_t alive)
{
	struct buffer text = {0};

	buffer_add(&text, "these members still seem to be running: ");
	names_list(setup, alive, &text);
	buffer_add(&text, "; name each with --voters, or switch it off");
	control_refuse(client, text.has_failed ? "out of memory" : text.text);
	buffer_clear(&text);
}

/* Builds the text "user 0 at 2026-12-20T14:35Z: reason", which a member logs whenever it learns of
 * the change. The user comes from the socket, not the client, and is numeric because a name service
 * may hang. A long user ID is cut to its end, which is the distinctive part. Returns false after
 * refusing the client. */
static bool make_reason(struct control_client *client, const char *given,
                        char reason[FORCE_REASON_BYTES])
{
	char user[USER_BYTES], when[UTC_BYTES], text[ERROR_TEXT_BYTES];
	size_t used;

	control_user(client, user, sizeof user);
	utc_format(wall_clock_s() * 1000, when);
	used = (size_t)snprintf(reason, FORCE_REASON_BYTES, "user %.*s at %.*sZ: ", USER_SHOWN,
	                        user + (strlen(user) > USER_SHOWN ? strlen(user) - USER_SHOWN : 0),
	                        UTC_MINUTE_BYTES, when);
	if (given[0] != '\0' && used + strlen(given) < FORCE_REASON_BYTES) {
		memcpy(reason + used, given, strlen(given) + 1);
		return true;
	}
	(void)snprintf(text, sizeof text, "--reason has %zu bytes; expected 1 to %zu",
	               strlen(given), FORCE_REASON_BYTES - 1 - used);
	control_refuse(client, text);
	return false;
}

/* Plans the forced quorum. Returns the new voters, or 0 after refusing the client. */
static uint16_t make_plan(const struct call *call, struct force_plan *plan)
{
	const struct setup *setup = call->setup;
	const uint16_t voters = call_members(call);
	char text[ERROR_TEXT_BYTES];

	if (voters == 0)
		return 0;
	*plan = member_plan_force(call->daemon->member, voters, platform_now());
	if (plan->alive != 0 && (plan->verdict == FORCE_IF_OFF ||
	                         (plan->verdict == FORCE_SAFE && call->request->others_are_off))) {
		refuse_living(setup, call->client, plan->alive);
		return 0;
	}
	if (plan->verdict == FORCE_SAFE || plan->verdict == FORCE_IF_OFF)
		return voters;
	describe_member(setup, plan->verdict >= FORCE_PASSIVE ? plan->who : NO_MEMBER,
	                refusals[plan->verdict], text);
	control_refuse(call->client, text);
	return 0;
}

static void add_list(cJSON *to, const char *key, struct buffer *text)
{
	json_text(to, key, text->length > 0 ? text->text : "", !text->has_failed);
	buffer_clear(text);
}

/* Lists the other hosts, including known voters that this member's configuration lacks. */
static void list_others(const struct member *local, const struct force_plan *plan,
                        struct buffer *text)
{
	const struct setup *setup = local->setup;
	char spare[NAME_BYTES];

	names_list(setup, plan->others, text);
	for (uint8_t i = 0; i < local->voters.count; i++)
		if (setup_member_of(setup, local->voters.ids[i]) == NO_MEMBER)
			buffer_add(text, "%s%s", text->length > 0 ? ", " : "",
			           names_of_id(setup, local->voters.ids[i], spare));
	if (plan->may_share_store)
		buffer_add(text, "%severy other host that uses %s", text->length > 0 ? ", " : "",
		           setup->members[setup_passive(setup)].name);
}

static void handle_plan_force(const struct call *call)
{
	const struct setup *setup = call->setup;
	char risk[ERROR_TEXT_BYTES], reason[FORCE_REASON_BYTES];
	struct force_plan plan;
	const uint16_t voters = make_plan(call, &plan);
	cJSON *json;

	if (voters == 0 || !make_reason(call->client, call->request->reason, reason))
		return;
	json = cJSON_CreateObject();
	describe_member(setup, plan.who, risks[plan.risk], risk);
	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddBoolToObject(json, "safe", plan.verdict == FORCE_SAFE);
	json_text(json, "risk", risk, true);
	struct buffer named = {0}, others = {0};

	names_list(setup, voters, &named);
	add_list(json, "voters", &named);
	list_others(call->daemon->member, &plan, &others);
	add_list(json, "others", &others);
	control_reply_json(call->client, json);
}

/* Replies at once. The status shows when the new voters have been stored, and when they take
 * effect. */
static void handle_force_quorum(const struct call *call)
{
	struct event event = {.kind = EVENT_FORCE};
	struct force_plan plan;
	struct membership_view view;
	char reason[FORCE_REASON_BYTES];
	cJSON *json;

	event.as.force.voters = make_plan(call, &plan);
	if (event.as.force.voters == 0 || !make_reason(call->client, call->request->reason, reason))
		return;
	if (plan.verdict == FORCE_IF_OFF && !call->request->others_are_off) {
		control_refuse(call->client, "forcing this quorum is safe only if the other "
		                             "members are off; if they are, add --others-are-off");
		return;
	}
	member_view_membership(call->daemon->member, platform_now(), &view);
	json = cJSON_CreateObject();
	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddStringToObject(json, "text", "quorum is forced with the new set of voters");
	json_number(json, "forced_before", view.succession->id.force);
	event.as.force.others_are_off = call->request->others_are_off;
	event.as.force.reason = reason;
	event.as.force.wall_ms = (uint64_t)wall_clock_ms();
	call->daemon->hooks.step(call->daemon->hooks.context, &event);
	control_reply_json(call->client, json);
}

const struct route force_routes[] = {
    {.name = "plan-force", .handle = handle_plan_force},
    {.name = "force-quorum", .needs = NEEDS_ADMIN, .handle = handle_force_quorum},
    {},
};
