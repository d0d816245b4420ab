/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sends one request to the daemon here, and collects the members' answers, which come in any order.
 */
#include "tools/client/gather.h"

#include "tools/client/client.h"
#include "tools/client/document.h"

/* Returns an array with a placeholder for each member that is asked; the member's answer is filled
 * in later. */
static cJSON *make_places(const cJSON *names)
{
	cJSON *places = cJSON_CreateArray();
	const cJSON *name;

	cJSON_ArrayForEach(name, names)
	{
		cJSON *place = cJSON_CreateObject();

		(void)cJSON_AddItemToArray(places, place);
		(void)cJSON_AddStringToObject(place, "name", cJSON_GetStringValue(name));
	}
	return places;
}

static void take(cJSON *places, const cJSON *answer)
{
	static const char *const numbers[] = {"round_trip_us", "clock_ahead_us"};
	cJSON *place = (cJSON *)(uintptr_t)json_named(places, json_string(answer, "member", ""));
	cJSON *document =
	    json_is(answer, "ok") ? client_parse(json_string(answer, "text", "")) : NULL;

	if (place == NULL || json_get(place, "ok") != NULL) {
		cJSON_Delete(document);
		return;
	}
	(void)cJSON_AddBoolToObject(place, "ok", cJSON_IsObject(document));
	if (!cJSON_IsObject(document)) {
		(void)cJSON_AddStringToObject(
		    place, "error",
		    json_string(answer, "error", "the member's answer is not valid JSON"));
		cJSON_Delete(document);
		return;
	}
	for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++)
		(void)cJSON_AddNumberToObject(place, numbers[i], json_double(answer, numbers[i]));
	(void)cJSON_AddItemToObject(place, "document", document);
}

static enum code take_all(struct client *client, cJSON *found, struct error *error)
{
	cJSON *answer = NULL, *places;
	enum code code = client_receive(client, &answer, error);

	if (code != CODE_OK)
		return code;
	if (!json_is(answer, "ok")) {
		code =
		    error_set(error, CODE_INVALID, "%s",
		              json_string(answer, "error", "unexpected response from the daemon"));
		cJSON_Delete(answer);
		return code;
	}
	places = make_places(json_get(answer, "members"));
	(void)cJSON_AddStringToObject(found, "cluster", json_string(answer, "cluster", "?"));
	(void)cJSON_AddStringToObject(found, "self", json_string(answer, "self", "?"));
	(void)cJSON_AddItemToObject(found, "members", places);
	cJSON_Delete(answer);
	for (int left = cJSON_GetArraySize(places); left > 0 && code == CODE_OK; left--) {
		code = client_receive(client, &answer, error);
		if (code == CODE_OK) {
			take(places, answer);
			cJSON_Delete(answer);
		}
	}
	return code;
}

enum code gather_request(const char *run_dir, const struct control_request *ask,
                         struct gathered **found, struct error *error)
{
	struct client *client = NULL;
	cJSON *document = cJSON_CreateObject();
	enum code code = client_open(&client, run_dir, ask->limit, error);

	if (code == CODE_OK)
		code = client_send(client, ask, error);
	if (code == CODE_OK)
		code = take_all(client, document, error);
	client_close(client);
	if (code != CODE_OK) {
		cJSON_Delete(document);
		document = nullptr;
	}
	*found = gathered_take(document);
	return code;
}

enum code gather_quietly(const char *run_dir, const struct gather_question *question,
                         struct gathered **found, struct error *error)
{
	const struct control_request ask = {.action = "ask",
	                                    .document = question->document,
	                                    .members = question->members,
	                                    .limit = question->limit};

	return gather_request(run_dir, &ask, found, error);
}

enum code gather_refresh(const char *run_dir, const char *members, struct span limit,
                         struct error *error)
{
	const struct gather_question question = {"check", "checked", members, limit};
	[[gnu::cleanup(cleanup_gathered)]] struct gathered *found = nullptr;
	const enum code code = gather_quietly(run_dir, &question, &found, error);

	/* CODE_INVALID: the daemon has refused the request */
	return code == CODE_INVALID ? CODE_OK : code;
}

enum exit_code gather(const struct options *options, const struct gather_question *question,
                      struct gathered **found)
{
	struct error error;

	return gather_quietly(options->run_dir, question, found, &error) == CODE_OK
	           ? EXIT_DONE
	           : client_failed(question->action, &error);
}
