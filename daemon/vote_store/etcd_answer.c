/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The gateway writes whole numbers as text, bytes in base64, and leaves out what is zero, false or
 * empty.
 */
#include "daemon/vote_store/etcd_answer.h"

#include <cjson/cJSON.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"

static enum code refuse(struct error *error)
{
	return error_set(error, CODE_DAMAGED,
	                 "unexpected answer from the witness's server; expected etcd 3.4 or newer");
}

/* Reads a revision into `tag`. The revision in which a key was last changed is never 0. */
static bool read_revision(const cJSON *object, const char *name, char tag[CELL_TAG_BYTES])
{
	const char *text = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(object, name));

	if (text == NULL || text[0] < '1' || text[0] > '9' || strlen(text) >= CELL_TAG_BYTES ||
	    text[strspn(text, "0123456789")] != '\0')
		return false;
	memcpy(tag, text, strlen(text) + 1);
	return true;
}

/* The result of a range, which has at most one key. */
static enum code read_result(const cJSON *result, struct cell *cell, struct error *error)
{
	const cJSON *keys = cJSON_GetObjectItemCaseSensitive(result, "kvs");
	const cJSON *key = cJSON_GetArrayItem(keys, 0);
	const char *value = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(key, "value"));
	char tag[CELL_TAG_BYTES];

	if (key == NULL) {
		cell->tag[0] = '\0';
		return CODE_OK;
	}
	if (!read_revision(key, "mod_revision", tag))
		return refuse(error);
	cell->length = 0;
	if (value != NULL &&
	    sodium_base642bin((uint8_t *)cell->bytes, CELL_BYTES, value, strlen(value), NULL,
	                      &cell->length, NULL, sodium_base64_VARIANT_ORIGINAL) != 0)
		return refuse(error);
	cell->bytes[cell->length] = '\0';
	memcpy(cell->tag, tag, sizeof tag);
	return CODE_OK;
}

enum code etcd_read_range(const char *json, struct cell *cell, struct error *error)
{
	cJSON *answer = cJSON_Parse(json);
	const enum code code = cJSON_HasObjectItem(answer, "header")
	                           ? read_result(answer, cell, error)
	                           : refuse(error);

	cJSON_Delete(answer);
	return code;
}

static enum code read_put(const cJSON *answer, const struct cell *put, struct cell *cell,
                          struct error *error)
{
	const cJSON *header = cJSON_GetObjectItemCaseSensitive(answer, "header");
	const cJSON *responses = cJSON_GetObjectItemCaseSensitive(answer, "responses");
	const cJSON *range =
	    cJSON_GetObjectItemCaseSensitive(cJSON_GetArrayItem(responses, 0), "response_range");
	char tag[CELL_TAG_BYTES];

	if (!cJSON_IsTrue(cJSON_GetObjectItemCaseSensitive(answer, "succeeded")))
		return range == NULL ? refuse(error) : read_result(range, cell, error);
	if (!read_revision(header, "revision", tag))
		return refuse(error);
	*cell = *put;
	memcpy(cell->tag, tag, sizeof tag);
	return CODE_OK;
}

enum code etcd_read_put(const char *json, const struct cell *put, struct cell *cell,
                        struct error *error)
{
	cJSON *answer = cJSON_Parse(json);
	const enum code code = read_put(answer, put, cell, error);

	cJSON_Delete(answer);
	return code;
}

enum code etcd_read_token(const char *json, char token[ETCD_TOKEN_BYTES], struct error *error)
{
	cJSON *answer = cJSON_Parse(json);
	const char *text = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(answer, "token"));
	const bool is_good = text != NULL && text[0] != '\0' && strlen(text) < ETCD_TOKEN_BYTES &&
	                     text[strcspn(text, " \t\r\n")] == '\0';

	if (is_good)
		memcpy(token, text, strlen(text) + 1);
	cJSON_Delete(answer);
	return is_good ? CODE_OK : refuse(error);
}

void etcd_read_message(const char *json, char *message, size_t size)
{
	cJSON *answer = cJSON_Parse(json);
	const char *text =
	    cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(answer, "message"));

	(void)snprintf(message, size, "%s", text == NULL ? json : text);
	plain_make(message);
	for (size_t end = strlen(message); end > 0 && message[end - 1] == ' '; end--)
		message[end - 1] = '\0';
	cJSON_Delete(answer);
}
