/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The request that fetches a document from other members.
 */
#include <cjson/cJSON.h>
#include <string.h>

#include "daemon/control/call.h"

/* The documents, by the names that clients use. The configuration reveals more than the status
 * does, and a check starts a program, so both need an administrator. Readers get the journal, from
 * which the dashboard explains outages. */
static const struct {
	const char *word;
	bool needs_admin;
} documents[QUERY_SUBJECTS] = {
    [QUERY_STATUS] = {"status", false},  [QUERY_FACTS] = {"facts", false},
    [QUERY_CONFIG] = {"config", true},   [QUERY_JOURNAL] = {"journal", false},
    [QUERY_CHECKED] = {"checked", true}, [QUERY_SUMMARY] = {"summary", false},
};

/* Returns the document with this name, or 0 if the name is unknown. */
static enum query_subject find_document(const char *word)
{
	unsigned i = QUERY_SUBJECTS - 1;

	while (i > 0 && (documents[i].word == nullptr || strcmp(documents[i].word, word) != 0))
		i--;
	return (enum query_subject)i;
}

void ask_done(const struct config *config, struct control_client *client,
              const struct fetch_result *result)
{
	cJSON *json = cJSON_CreateObject();

	(void)cJSON_AddBoolToObject(json, "ok", result->text != nullptr);
	(void)cJSON_AddStringToObject(json, "member", config->setup.members[result->member].name);
	if (result->text == nullptr) {
		(void)cJSON_AddStringToObject(json, "error", result->why);
	} else {
		const int64_t round_trip_us = result->round_trip.ns / 1000;

		(void)cJSON_AddNumberToObject(json, "round_trip_us", (double)round_trip_us);
		(void)cJSON_AddNumberToObject(json, "clock_ahead_us", (double)result->ahead_us);
		(void)cJSON_AddStringToObject(json, "text", result->text);
	}
	control_keep(client, false);
	control_reply_json(client, json);
}

/* Tells the client which members will reply. */
static void announce(const struct setup *setup, const char *cluster, struct control_client *client,
                     uint16_t members)
{
	cJSON *json = cJSON_CreateObject(), *list;

	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddStringToObject(json, "cluster", cluster);
	(void)cJSON_AddStringToObject(json, "self", setup->members[setup->self].name);
	list = cJSON_AddArrayToObject(json, "members");
	for (uint8_t i = 0; i < setup->member_count; i++)
		if ((members & 1U << i) != 0)
			(void)cJSON_AddItemToArray(list,
			                           cJSON_CreateString(setup->members[i].name));
	control_reply_json(client, json);
}

static void ask_one(const struct call *call, uint8_t member, enum query_subject document)
{
	struct fetch_result result = {.member = member, .document = document};
	struct error error;

	control_keep(call->client, true);
	if (remote_ask_before(call->daemon->remote, call->client, member, document,
	                      call->request->before, call->request->limit, &error) == CODE_OK)
		return;
	result.why = error.text;
	ask_done(call->daemon->config, call->client, &result);
}

/* Queries the named members, or all, and this one too unless the request has `before`. Replies at
 * once with
 * {"ok": true, "cluster": NAME, "self": NAME, "members": [NAME, ...]}. A line for each of these
 * follows, in any order: {"ok": true, "member": NAME, "text": DOCUMENT, ...} or
 * {"ok": false, "member": NAME, "error": MESSAGE}. */
static void handle_ask(const struct call *call)
{
	const struct setup *setup = call->setup;
	const enum query_subject document = find_document(call->request->document);
	const uint8_t passive = setup_passive(setup);
	uint16_t members = UINT16_MAX;

	if (document == 0) {
		control_refuse(call->client,
		               "ask: \"document\" is missing or unknown; expected status, facts, "
		               "config, journal, summary or checked");
		return;
	}
	if (documents[document].needs_admin && !control_is_admin(call->client)) {
		control_refuse(call->client,
		               "permission denied: only those who may give commands can "
		               "read configurations and start checks");
		return;
	}
	if (call->request->members[0] != '\0')
		members = call_members(call);
	if (members == 0)
		return;
	if (passive != NO_MEMBER && members == 1U << passive) {
		call_refuse(call, "%s is a passive witness: it has no daemon and no configuration",
		            setup->members[passive].name);
		return;
	}
	if (call->request->before == 0) /* the numbers of lines differ between journals */
		members |= (uint16_t)(1U << setup->self);
	if (passive != NO_MEMBER)
		members &= (uint16_t)~(1U << passive);
	control_expect_many(call->client);
	announce(setup, call->daemon->config->cluster, call->client, members);
	for (uint8_t i = 0; i < setup->member_count; i++)
		if ((members & 1U << i) != 0)
			ask_one(call, i, document);
}

const struct route query_routes[] = {
    {.name = "ask", .handle = handle_ask},
    {},
};
