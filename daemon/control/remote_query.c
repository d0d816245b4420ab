/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A table of documents, and answers as they come in.
 */
#include "daemon/control/remote_query.h"

#include <stdio.h>
#include <cjson/cJSON.h>
#include <string.h>

#include "config/config.h"
#include "daemon/control/names.h"

/* By name, as clients know them. Some tell more than those who may only read the status know, and
 * one starts a program. */
static const struct {
	const char *word;
	bool needs_admin;
} table[DOCUMENTS] = {
    [DOCUMENT_STATUS] = {"status", false},  [DOCUMENT_FACTS] = {"facts", false},
    [DOCUMENT_CONFIG] = {"config", true},   [DOCUMENT_JOURNAL] = {"journal", true},
    [DOCUMENT_CHECKED] = {"checked", true},
};

/* 0: there is none of this name. */
static enum question_document find_document(const char *word)
{
	unsigned i = DOCUMENTS - 1;

	while (i > 0 && strcmp(table[i].word, word) != 0)
		i--;
	return (enum question_document)i;
}

/* Prints, sends and frees `json`. */
static void reply(struct control_client *client, cJSON *json)
{
	char *text = cJSON_PrintUnformatted(json);

	cJSON_Delete(json);
	if (text != NULL)
		control_reply(client, text);
	cJSON_free(text);
}

void ask_done(const struct config *config, struct control_client *client,
              const struct fetch_result *result)
{
	cJSON *json = cJSON_CreateObject();

	(void)cJSON_AddBoolToObject(json, "ok", result->text != NULL);
	(void)cJSON_AddStringToObject(json, "member", config->setup.members[result->member].name);
	if (result->text == NULL) {
		(void)cJSON_AddStringToObject(json, "error", result->why);
	} else {
		(void)cJSON_AddNumberToObject(json, "round_trip_us",
		                              (double)(result->round_trip.ns / 1000));
		(void)cJSON_AddNumberToObject(json, "clock_ahead_us", (double)result->ahead_us);
		(void)cJSON_AddStringToObject(json, "text", result->text);
	}
	control_keep(client, false);
	reply(client, json);
}

/* Who is asked. */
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
	reply(client, json);
}

static void ask_one(const struct config *config, struct remote *remote,
                    struct control_client *client, uint8_t member, enum question_document document,
                    struct span limit)
{
	struct fetch_result result = {.member = member, .document = (uint8_t)document};
	struct error error;

	control_keep(client, true);
	if (remote_ask(remote, client, member, document, limit, &error) == CODE_OK)
		return;
	result.why = error.text;
	ask_done(config, client, &result);
}

static void refuse_passive(struct control_client *client, const char *name)
{
	char text[ERROR_TEXT_BYTES];

	(void)snprintf(text, sizeof text,
	               "%s is a passive witness: it has no daemon and no configuration", name);
	control_refuse(client, text);
}

void ask_members(const struct config *config, struct remote *remote, struct control_client *client,
                 const struct control_request *request)
{
	const struct setup *setup = &config->setup;
	const enum question_document document = find_document(request->document);
	const uint8_t passive = setup_passive(setup);
	uint16_t members = UINT16_MAX;

	if (document == 0) {
		control_refuse(client,
		               "ask: \"document\" is missing or unknown; expected status, facts, "
		               "config, journal or checked");
		return;
	}
	if (table[document].needs_admin && !control_is_admin(client)) {
		control_refuse(client, "permission denied: only those who may give commands can "
		                       "read configurations and journals");
		return;
	}
	if (request->members[0] != '\0')
		members = names_members(setup, client, request->members);
	if (members == 0)
		return;
	if (passive != NO_MEMBER && members == 1U << passive) {
		refuse_passive(client, setup->members[passive].name);
		return;
	}
	members |= (uint16_t)(1U << setup->self);
	if (passive != NO_MEMBER)
		members &= (uint16_t) ~(1U << passive);
	announce(setup, config->cluster, client, members);
	for (uint8_t i = 0; i < setup->member_count; i++)
		if ((members & 1U << i) != 0)
			ask_one(config, remote, client, i, document, request->limit);
}
