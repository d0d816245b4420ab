/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One table of fields drives both the parser and the formatter.
 */
#include "daemon/base/control_request.h"

#include <assert.h>
#include <cjson/cJSON.h>
#include <stdint.h>
#include <string.h>

#include "config/text.h"

enum { TIMEOUT_DEFAULT_MS = 30000, TIMEOUT_MAX_MS = 24 * 3600 * 1000 };

enum field_type { FIELD_TEXT, FIELD_PROSE, FIELD_FLAG, FIELD_SPAN, FIELD_NUMBER };

static const char NAME[] = "a name of at most 31 characters", FLAG[] = "true or false",
		  NUMBER[] = "a number from 0 to 4294967295";

static const struct field {
	const char *key;
	enum field_type type; /* prose is text from which control characters are removed */
	size_t offset, bytes;
	const char *expected;
} fields[] = {
    {"verb", FIELD_TEXT, offsetof(struct control_request, action), REQUEST_ACTION_BYTES,
     "a word of at most 15 characters"},
    {"role", FIELD_TEXT, offsetof(struct control_request, role), NAME_BYTES, NAME},
    {"node", FIELD_TEXT, offsetof(struct control_request, node), NAME_BYTES, NAME},
    {"timeout_ms", FIELD_SPAN, offsetof(struct control_request, limit), 0,
     "a number of milliseconds from 1 to 86400000"},
    {"reason", FIELD_PROSE, offsetof(struct control_request, reason), REQUEST_REASON_BYTES,
     "a text of at most 127 bytes"},
    {"members", FIELD_TEXT, offsetof(struct control_request, members), REQUEST_MEMBERS_BYTES,
     "names separated by commas, at most 511 characters"},
    {"reload", FIELD_FLAG, offsetof(struct control_request, reloads), 0, FLAG},
    {"document", FIELD_TEXT, offsetof(struct control_request, document), NAME_BYTES, NAME},
    {"before", FIELD_NUMBER, offsetof(struct control_request, before), 0,
     "the number of a line of the journal"},
    {"end", FIELD_FLAG, offsetof(struct control_request, ends), 0, FLAG},
    {"others_are_off", FIELD_FLAG, offsetof(struct control_request, others_are_off), 0, FLAG},
    {"keep_roles", FIELD_FLAG, offsetof(struct control_request, keeps_roles), 0, FLAG},
    {"returns", FIELD_FLAG, offsetof(struct control_request, returns), 0, FLAG},
    {"vacates", FIELD_FLAG, offsetof(struct control_request, vacates), 0, FLAG},
    {"dry_run", FIELD_FLAG, offsetof(struct control_request, is_dry_run), 0, FLAG},
    {"cluster", FIELD_TEXT, offsetof(struct control_request, cluster), NAME_BYTES, NAME},
    {"wait", FIELD_FLAG, offsetof(struct control_request, waits), 0, FLAG},
    {"goal", FIELD_TEXT, offsetof(struct control_request, goal), NAME_BYTES, NAME},
    {"definition", FIELD_NUMBER, offsetof(struct control_request, definition), 0, NUMBER},
    {"ago_ms", FIELD_NUMBER, offsetof(struct control_request, ago_ms), 0, NUMBER},
    {"settle", FIELD_FLAG, offsetof(struct control_request, must_settle), 0, FLAG},
    {"outlast", FIELD_FLAG, offsetof(struct control_request, outlasts_failures), 0, FLAG},
};
enum { FIELDS = sizeof fields / sizeof fields[0] };

static bool is_valid(const struct field *field, const cJSON *item)
{
	const char *text = cJSON_GetStringValue(item);

	if (field->type == FIELD_FLAG)
		return cJSON_IsBool(item);
	if (field->type == FIELD_NUMBER)
		return cJSON_IsNumber(item) && item->valuedouble >= 0 &&
		       item->valuedouble <= UINT32_MAX;
	if (field->type == FIELD_SPAN)
		return cJSON_IsNumber(item) && item->valuedouble >= 1 &&
		       item->valuedouble <= TIMEOUT_MAX_MS;
	return text != NULL && text[0] != '\0' && strlen(text) < field->bytes;
}

/* Sets items[i] to the value of fields[i]. If a key is repeated, its last value counts. */
static enum code check_items(const cJSON *json, const cJSON *items[FIELDS], struct error *error)
{
	for (const cJSON *item = json->child; item != NULL; item = item->next) {
		size_t i = 0;

		while (i < FIELDS && strcmp(fields[i].key, item->string) != 0)
			i++;
		if (i == FIELDS)
			return error_set(error, CODE_INVALID,
			                 "\"%.32s\" is unknown; expected verb, role, node or "
			                 "another key of a request",
			                 item->string);
		if (!is_valid(&fields[i], item))
			return error_set(error, CODE_INVALID, "\"%s\": expected %s", fields[i].key,
			                 fields[i].expected);
		items[i] = item;
	}
	return items[0] != NULL
	           ? CODE_OK
	           : error_set(error, CODE_INVALID,
	                       "the request names no command: the key \"verb\" is missing");
}

static void store_items(const cJSON *const items[FIELDS], struct control_request *request)
{
	size_t used = 0;

	for (size_t i = 0; i < FIELDS; i++) {
		void *to = (char *)request + fields[i].offset;
		const cJSON *item = items[i];

		if (fields[i].type == FIELD_FLAG) {
			*(bool *)to = cJSON_IsTrue(item);
		} else if (fields[i].type == FIELD_NUMBER) {
			*(uint32_t *)to = item != nullptr ? (uint32_t)item->valuedouble : 0;
		} else if (fields[i].type == FIELD_SPAN) {
			*(struct span *)to =
			    span_ms(item != NULL ? (int64_t)item->valuedouble : TIMEOUT_DEFAULT_MS);
		} else {
			const char *text = item != NULL ? item->valuestring : "";
			char *copy = request->storage + used;

			used += fields[i].bytes;
			assert(used <= sizeof request->storage);
			memcpy(copy, text, strlen(text) + 1);
			if (fields[i].type == FIELD_PROSE)
				plain_make(copy);
			*(const char **)to = copy;
		}
	}
}

static bool is_blank(const char *from, const char *to)
{
	while (from < to && (*from == ' ' || *from == '\t' || *from == '\r'))
		from++;
	return from == to;
}

enum code request_parse(const char *line, size_t length, struct control_request *request,
                        struct error *error)
{
	const cJSON *items[FIELDS] = {NULL};
	const char *end = NULL;
	enum code code;

	if (memchr(line, '\0', length) != NULL)
		return error_set(error, CODE_INVALID,
		                 "the request is not a line of JSON: it has a zero byte");
	cJSON *json = cJSON_ParseWithLengthOpts(line, length, &end, false);

	if (!cJSON_IsObject(json))
		code = error_set(error, CODE_INVALID,
		                 "the request is not a line of JSON; expected an object");
	else if (!is_blank(end, line + length))
		code = error_set(error, CODE_INVALID, "there is extra text after the JSON object");
	else
		code = check_items(json, items, error);
	if (code == CODE_OK)
		store_items(items, request);
	cJSON_Delete(json);
	return code;
}

char *request_format(const struct control_request *request)
{
	cJSON *json = cJSON_CreateObject();

	for (size_t i = 0; i < FIELDS; i++) {
		const void *from = (const char *)request + fields[i].offset;

		if (fields[i].type == FIELD_FLAG) {
			if (*(const bool *)from)
				(void)cJSON_AddTrueToObject(json, fields[i].key);
		} else if (fields[i].type == FIELD_NUMBER) {
			if (*(const uint32_t *)from != 0)
				(void)cJSON_AddNumberToObject(json, fields[i].key,
				                              *(const uint32_t *)from);
		} else if (fields[i].type == FIELD_SPAN) {
			const int64_t ns = ((const struct span *)from)->ns;

			if (ns > 0)
				(void)cJSON_AddNumberToObject(json, fields[i].key,
				                              (double)(ns / 1000000));
		} else if (*(const char *const *)from != NULL) {
			(void)cJSON_AddStringToObject(json, fields[i].key,
			                              *(const char *const *)from);
		}
	}
	char *line = cJSON_PrintUnformatted(json);

	cJSON_Delete(json);
	return line;
}
