/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The member decides; here are the words for it.
 */
#include "daemon/control/force_quorum.h"

#include <stdio.h>
#include <string.h>

#include "daemon/base/json.h"
#include "daemon/base/utc.h"
#include "daemon/control/names.h"
#include "daemon/observe/status/status.h"
#include "daemon/platform/platform.h"
#include "proto/explain/voters_view.h"

enum { USER_BYTES = 64, USER_SHOWN = 12, UTC_MINUTE_BYTES = 16 };

/* Each follows the name of the member that it is about, if there is one. */
static const char *const refusals[FORCE_VERDICTS] = {
    [FORCE_DISABLED] = "this version cannot force quorum: see `failoverd help voters set`",
    [FORCE_NOT_NODE] = "type it on a node that has a vote in the configuration",
    [FORCE_WITHOUT_SELF] = "type it on one of the new voters",
    [FORCE_HAS_QUORUM] = "there is a quorum: change `votes` in the configuration instead",
    [FORCE_PASSIVE] = "is a passive witness, which cannot be forced; it gets its vote back later",
    [FORCE_UNREACHABLE] = "is not reachable: name only members that are",
    [FORCE_OLD_PEER] = "runs a version that cannot follow",
};

static const char *const risks[FORCE_RISKS] = {
    [RISK_NONE] = "",
    [RISK_MAJORITY] = "the others may be a majority, or hold a role without one",
    [RISK_UNSETTLED] = "the others may be a majority of the voters before the last change",
    [RISK_PENDING] = "knows of a change of the voters after which the others may be a majority",
    [RISK_FORGOTTEN] = "has lost its state, or is joining",
};

static void say(const struct setup *setup, uint8_t who, const char *text,
                char out[ERROR_TEXT_BYTES])
{
	const bool is_named = who != NO_MEMBER;

	(void)snprintf(out, ERROR_TEXT_BYTES, "%s%s%s", is_named ? setup->members[who].name : "",
	               is_named ? " " : "", text);
}

static void refuse_living(const struct setup *setup, struct control_client *client, uint16_t alive)
{
	struct buffer text = {0};

	buffer_add(&text, "not off, as far as this member can tell: ");
	names_list(setup, alive, &text);
	buffer_add(&text, "; name each with --voters, or switch it off");
	control_refuse(client, text.has_failed ? "out of memory" : text.text);
	buffer_clear(&text);
}

/* "user 0 at 2026-12-20T14:35Z: reason"; a member that hears of it days later logs these words. The
 * user is not left to the client, and has no name here: a name service may hang. Of a long
 * identifier the end tells users apart. False: the client was refused. */
static bool make_note(struct control_client *client, const char *reason,
                      char note[FORCE_NOTE_BYTES])
{
	char user[USER_BYTES], when[UTC_BYTES], text[ERROR_TEXT_BYTES];
	uv_timeval64_t now = {0};
	size_t used;

	control_user(client, user, sizeof user);
	(void)uv_gettimeofday(&now);
	utc_format(now.tv_sec * 1000, when);
	used = (size_t)snprintf(note, FORCE_NOTE_BYTES, "user %.*s at %.*sZ: ", USER_SHOWN,
	                        user + (strlen(user) > USER_SHOWN ? strlen(user) - USER_SHOWN : 0),
	                        UTC_MINUTE_BYTES, when);
	if (reason[0] != '\0' && used + strlen(reason) < FORCE_NOTE_BYTES) {
		memcpy(note + used, reason, strlen(reason) + 1);
		return true;
	}
	(void)snprintf(text, sizeof text, "the reason has %zu bytes; expected 1 to %zu",
	               strlen(reason), FORCE_NOTE_BYTES - 1 - used);
	control_refuse(client, text);
	return false;
}

/* Returns the voters; 0: the client was told why they cannot be forced. */
static uint16_t make_plan(const struct force_way *way, struct control_client *client,
                          const struct control_request *request, struct force_plan *plan)
{
	const struct setup *setup = way->member->setup;
	const uint16_t voters = names_members(setup, client, request->members);
	char text[ERROR_TEXT_BYTES];

	if (voters == 0)
		return 0;
	*plan = member_plan_force(way->member, voters, platform_now());
	if (plan->alive != 0 && (plan->verdict == FORCE_IF_OFF ||
	                         (plan->verdict == FORCE_SAFE && request->others_are_off))) {
		refuse_living(setup, client, plan->alive);
		return 0;
	}
	if (plan->verdict == FORCE_SAFE || plan->verdict == FORCE_IF_OFF)
		return voters;
	say(setup, plan->verdict >= FORCE_PASSIVE ? plan->who : NO_MEMBER, refusals[plan->verdict],
	    text);
	control_refuse(client, text);
	return 0;
}

/* With `former`, also those of these voters that the file does not have. */
static void add_names(cJSON *to, const char *key, const struct setup *setup, uint16_t members,
                      const struct voters *former)
{
	struct buffer text = {0};
	char spare[NAME_BYTES];

	names_list(setup, members, &text);
	for (uint8_t i = 0; former != NULL && i < former->count; i++)
		if (setup_member_of(setup, former->ids[i]) == NO_MEMBER)
			buffer_add(&text, "%s%s", text.length > 0 ? ", " : "",
			           names_of_id(setup, former->ids[i], spare));
	json_text(to, key, text.length > 0 ? text.text : "", !text.has_failed);
	buffer_clear(&text);
}

void force_plan(const struct force_way *way, struct control_client *client,
                const struct control_request *request)
{
	const struct setup *setup = way->member->setup;
	char risk[ERROR_TEXT_BYTES], note[FORCE_NOTE_BYTES];
	struct force_plan plan;
	const uint16_t voters = make_plan(way, client, request, &plan);
	cJSON *json;

	if (voters == 0 || !make_note(client, request->note, note))
		return;
	json = cJSON_CreateObject();
	say(setup, plan.who, risks[plan.risk], risk);
	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddBoolToObject(json, "safe", plan.verdict == FORCE_SAFE);
	json_text(json, "risk", risk, true);
	add_names(json, "voters", setup, voters, NULL);
	add_names(json, "others", setup, plan.others, &way->member->voters);
	control_reply_json(client, json);
}

void force_quorum(const struct force_way *way, struct control_client *client,
                  const struct control_request *request)
{
	struct event event = {.kind = EVENT_FORCE};
	struct force_plan plan;
	struct chain_view view;
	char note[FORCE_NOTE_BYTES];
	cJSON *json;

	event.as.force.voters = make_plan(way, client, request, &plan);
	if (event.as.force.voters == 0 || !make_note(client, request->note, note))
		return;
	if (plan.verdict == FORCE_IF_OFF && !request->others_are_off) {
		control_refuse(client, "this is safe only if the others are off: --others-are-off");
		return;
	}
	member_view_chain(way->member, platform_now(), &view);
	json = cJSON_CreateObject();
	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddStringToObject(json, "text", "the voters are forced");
	json_number(json, "forced_before", view.succession->id.force);
	event.as.force.others_are_off = request->others_are_off;
	event.as.force.note = note;
	way->step(way->context, &event);
	control_reply_json(client, json);
}
