/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Answers on the control socket that are made of JSON here. Knows nothing of how they are sent.
 */
#include <cjson/cJSON.h>

#include "daemon/control/control.h"

void control_reply_json(struct control_client *client, cJSON *json)
{
	char *text = cJSON_PrintUnformatted(json);

	cJSON_Delete(json);
	if (text == NULL)
		control_refuse(client, "out of memory");
	else
		control_reply(client, text);
	cJSON_free(text);
}

static void answer(struct control_client *client, bool is_done, const char *sentence)
{
	cJSON *reply = cJSON_CreateObject();
	char *text;

	(void)cJSON_AddBoolToObject(reply, "ok", is_done);
	(void)cJSON_AddStringToObject(reply, is_done ? "text" : "error", sentence);
	text = cJSON_PrintUnformatted(reply);
	cJSON_Delete(reply);
	if (text != NULL)
		control_reply(client, text);
	cJSON_free(text);
}

void control_done(struct control_client *client, const char *sentence)
{
	answer(client, true, sentence);
}

void control_refuse(struct control_client *client, const char *sentence)
{
	answer(client, false, sentence);
	control_end(client);
}
