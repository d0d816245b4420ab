/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lines of "key value". The kind of each value stands in one table that writes and reads it. Bytes
 * that would break a line or a word are written as %xx.
 */
#include "daemon/resource/run_record.h"

#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/digest.h"
#include "config/needs.h"
#include "config/type.h"
#include "config/value.h"
#include "daemon/io/file.h"
#include "daemon/resource/run_file.h"

static const char FIRST_LINE[] = "failoverd-leftover 1";
static const char LAST_LINE[] = "end";
static const char DIGITS[] = "0123456789abcdef";
enum form { FORM_TEXT, FORM_BYTES, FORM_U8, FORM_U16, FORM_U32, FORM_U64 };

static const struct line {
	const char *key;
	enum form form;
	size_t offset, size;
} fields[] = {
    /* clang-format off */
    {"kind",      FORM_U64,   offsetof(struct leftover, kind), 8},
    {"resource",  FORM_TEXT,  offsetof(struct leftover, resource), NAME_BYTES},
    {"role",      FORM_TEXT,  offsetof(struct leftover, role), NAME_BYTES},
    {"epoch",     FORM_U64,   offsetof(struct leftover, epoch), 8},
    {"boot",      FORM_BYTES, offsetof(struct leftover, boot.bytes), sizeof(struct boot)},
    {"pid",       FORM_U64,   offsetof(struct leftover, child.pid), 8},
    {"started",   FORM_U64,   offsetof(struct leftover, child.started), 8},
    {"group",     FORM_TEXT,  offsetof(struct leftover, child.group), CHILD_GROUP_BYTES},
    {"family",    FORM_U8,    offsetof(struct leftover, address.address.family), 1},
    {"address",   FORM_BYTES, offsetof(struct leftover, address.address.bytes), 16},
    {"prefix",    FORM_U8,    offsetof(struct leftover, address.prefix), 1},
    {"interface", FORM_TEXT,  offsetof(struct leftover, address.interface), CONFIG_INTERFACE_BYTES},
    {"words",     FORM_U8,    offsetof(struct leftover, stop.word_count), 1},
    {"length",    FORM_U16,   offsetof(struct leftover, stop.length), 2},
    {"stop",      FORM_BYTES, offsetof(struct leftover, stop.words), CONFIG_COMMAND_BYTES},
    {"timeout",   FORM_U64,   offsetof(struct leftover, stop_timeout.ns), 8},
    {"user",      FORM_TEXT,  offsetof(struct leftover, user), NAME_BYTES},
    {"directory", FORM_TEXT,  offsetof(struct leftover, directory), CONFIG_PATH_BYTES},
    {"digest",    FORM_U64,   offsetof(struct leftover, digest), 8},
    {"up",        FORM_U64,   offsetof(struct leftover, is_up), 8},
    {"index",     FORM_U32,   offsetof(struct leftover, address.index), 4},
    {"variables", FORM_U8,    offsetof(struct leftover, environment.word_count), 1},
    {"bytes",     FORM_U16,   offsetof(struct leftover, environment.length), 2},
    {"variable",  FORM_BYTES, offsetof(struct leftover, environment.words), CONFIG_COMMAND_BYTES},
    {"type",      FORM_TEXT,  offsetof(struct leftover, type), TYPE_WORD_BYTES},
    {"asks",      FORM_U8,    offsetof(struct leftover, status.word_count), 1},
    {"extent",    FORM_U16,   offsetof(struct leftover, status.length), 2},
    {"status",    FORM_BYTES, offsetof(struct leftover, status.words), CONFIG_COMMAND_BYTES},
    {"patience",  FORM_U64,   offsetof(struct leftover, status_timeout.ns), 8},
    {"size",      FORM_U16,   offsetof(struct leftover, parameters.length), 2},
    {"parameter", FORM_BYTES, offsetof(struct leftover, parameters.bytes), CONFIG_OPTIONS_BYTES},
    {"vlan",      FORM_U16,   offsetof(struct leftover, address.vlan), 2},
    {"station",   FORM_BYTES, offsetof(struct leftover, address.station), STATION_BYTES},
    {"final",     FORM_U64,   offsetof(struct leftover, is_stop_final), 8},
    {"signal",    FORM_TEXT,  offsetof(struct leftover, stop_signal), CONFIG_SIGNAL_BYTES},
    {"stopping",  FORM_U64,   offsetof(struct leftover, is_stopping), 8},
    {"unprobed",  FORM_U64,   offsetof(struct leftover, awaits_probe), 8},
    {"identity",  FORM_U64,   offsetof(struct leftover, place.identity), 8},
    {"shared",    FORM_U64,   offsetof(struct leftover, place.is_shared), 8},
    {"needs",     FORM_TEXT,  offsetof(struct leftover, place.needs), NEEDS_BYTES},
    {"advised",   FORM_U64,   offsetof(struct leftover, is_timeout_advised), 8},
    {"optional",  FORM_U64,   offsetof(struct leftover, place.is_optional), 8},
    {"stopped",   FORM_U64,   offsetof(struct leftover, stopped_at.ns), 8},
    {"grace",     FORM_U64,   offsetof(struct leftover, grace_end.ns), 8},
    {"by",        FORM_TEXT,  offsetof(struct leftover, stopped_by), NAME_BYTES},
    {"node",      FORM_TEXT,  offsetof(struct leftover, node), NAME_BYTES},
    {"failed",    FORM_U64,   offsetof(struct leftover, failed_at.ns), 8},
    {"unproven",  FORM_U64,   offsetof(struct leftover, unproven_at.ns), 8},
    {"failure",   FORM_TEXT,  offsetof(struct leftover, failure), FAILURE_BYTES},
    /* clang-format on */
};

enum {
	FIELDS = sizeof fields / sizeof fields[0],
	FIELDS_FIRST = 18, /* of the first version of this format */
};

struct output {
	char *bytes; /* RECORD_BYTES */
	size_t length;
};

static void put(struct output *text, const char *bytes, size_t length)
{
	if (text->length + length < RECORD_BYTES)
		memcpy(text->bytes + text->length, bytes, length);
	text->length += length; /* beyond the end: seen by the caller */
}

/* Avoids printf, which would take longer than the kernel takes to add an address. */
static void put_escaped(struct output *text, const uint8_t *bytes, size_t length)
{
	for (size_t i = 0; i < length; i++) {
		const char escaped[] = {'%', DIGITS[bytes[i] >> 4], DIGITS[bytes[i] & 0xf]};
		if (bytes[i] > ' ' && bytes[i] < 0x7f && bytes[i] != '%')
			put(text, (const char *)&bytes[i], 1);
		else
			put(text, escaped, sizeof escaped);
	}
}

static void put_number(struct output *text, uint64_t number)
{
	char digits[sizeof "18446744073709551615"];
	size_t first = sizeof digits;
	do {
		digits[--first] = DIGITS[number % 10];
		number /= 10;
	} while (number > 0);
	put(text, digits + first, sizeof digits - first);
}

static uint64_t get_number(const struct line *field, const void *place)
{
	uint8_t u8;
	uint16_t u16;
	uint32_t u32;
	uint64_t u64 = 0;
	switch (field->form) {
	case FORM_U8:
		memcpy(&u8, place, sizeof u8);
		return u8;
	case FORM_U16:
		memcpy(&u16, place, sizeof u16);
		return u16;
	case FORM_U32:
		memcpy(&u32, place, sizeof u32);
		return u32;
	case FORM_U64:
		memcpy(&u64, place, sizeof u64);
		return u64;
	case FORM_TEXT:
	case FORM_BYTES:
		break;
	}
	return u64;
}

/* Zeroes at the end of bytes are not written. */
static size_t used_bytes(const uint8_t *bytes, size_t size)
{
	while (size > 0 && bytes[size - 1] == 0)
		size--;
	return size;
}

static void put_field(struct output *text, const struct line *field,
                      const struct leftover *leftover)
{
	const uint8_t *place = (const uint8_t *)leftover + field->offset;
	put(text, field->key, strlen(field->key));
	put(text, " ", 1);
	if (field->form == FORM_TEXT)
		put_escaped(text, place, strnlen((const char *)place, field->size));
	else if (field->form == FORM_BYTES)
		put_escaped(text, place, used_bytes(place, field->size));
	else
		put_number(text, get_number(field, place));
	put(text, "\n", 1);
}

size_t record_text_write(const struct leftover *leftover, char out[RECORD_BYTES])
{
	struct output text = {.bytes = out};
	put(&text, FIRST_LINE, strlen(FIRST_LINE));
	put(&text, "\n", 1);
	for (size_t i = 0; i < FIELDS; i++)
		put_field(&text, &fields[i], leftover);
	put(&text, LAST_LINE, strlen(LAST_LINE));
	put(&text, "\n", 1);
	return text.length;
}

static int hex_value(char c)
{
	const char *found = c == '\0' ? NULL : strchr(DIGITS, c);
	return found == NULL ? -1 : (int)(found - DIGITS);
}

/* Writes at most `size` bytes, zeroes behind. */
static bool read_escaped(const char *text, uint8_t *out, size_t size)
{
	size_t length = 0;
	memset(out, 0, size);
	for (; *text != '\0'; text++) {
		int value = (unsigned char)*text;
		if (*text == '%') {
			int high = hex_value(text[1]);
			int low = high < 0 ? -1 : hex_value(text[2]);
			if (low < 0)
				return false;
			value = high * 16 + low;
			text += 2;
		}
		if (length == size)
			return false;
		out[length++] = (uint8_t)value;
	}
	return true;
}

static bool read_number(const char *text, uint64_t most, uint64_t *number)
{
	char *end = NULL;
	if (*text < '0' || *text > '9')
		return false;
	*number = strtoull(text, &end, 10);
	return *end == '\0' && *number <= most;
}

static bool read_field(const struct line *field, const char *value, struct leftover *leftover)
{
	static const uint64_t most[] = {[FORM_U8] = UINT8_MAX,
	                                [FORM_U16] = UINT16_MAX,
	                                [FORM_U32] = UINT32_MAX,
	                                [FORM_U64] = INT64_MAX};
	uint8_t *place = (uint8_t *)leftover + field->offset;
	uint64_t number = 0;
	if (field->form == FORM_TEXT || field->form == FORM_BYTES)
		return read_escaped(value, place, field->size - (field->form == FORM_TEXT));
	if (!read_number(value, most[field->form], &number))
		return false;
	if (field->form == FORM_U8)
		memcpy(place, &(uint8_t){(uint8_t)number}, sizeof(uint8_t));
	else if (field->form == FORM_U16)
		memcpy(place, &(uint16_t){(uint16_t)number}, sizeof(uint16_t));
	else if (field->form == FORM_U32)
		memcpy(place, &(uint32_t){(uint32_t)number}, sizeof(uint32_t));
	else
		memcpy(place, &number, sizeof number);
	return true;
}

/* Texts in `bytes`, each with its zero. */
static unsigned count_texts(const char *bytes, size_t length)
{
	unsigned count = 0;
	for (size_t i = 0; i < length; i++)
		count += bytes[i] == '\0';
	return count;
}

static bool is_command(const struct command *command)
{
	if (command->length > sizeof command->words || command->word_count > CONFIG_WORDS_MAX)
		return false;
	return count_texts(command->words, command->length) == command->word_count;
}

/* Pairs of texts, each with its zero. */
static bool are_options(const struct agent_options *options)
{
	if (options->length > sizeof options->bytes)
		return false;
	return count_texts(options->bytes, options->length) % 2 == 0 &&
	       (options->length == 0 || options->bytes[options->length - 1] == '\0');
}

/* Files are named after it: it must not lead out of a directory. */
static bool is_name(const char *text)
{
	char name[NAME_BYTES];
	return value_name(text, name, NULL) == CODE_OK;
}

/* What must hold before anything of a record is believed. */
static bool is_sound(const struct leftover *leftover)
{
	if (leftover->kind >= LEFTOVER_KINDS || !is_name(leftover->resource) ||
	    !is_name(leftover->role) || !is_command(&leftover->stop) ||
	    !is_command(&leftover->status) || !is_command(&leftover->environment) ||
	    !are_options(&leftover->parameters))
		return false;
	if (leftover->kind == LEFTOVER_CHILD)
		return leftover->child.pid > 1;
	if (leftover->kind == LEFTOVER_SCRIPT)
		return leftover->stop.word_count > 0;
	return leftover->kind == LEFTOVER_UNKNOWN ||
	       (leftover->address.interface[0] != '\0' && leftover->address.address.family != 0);
}

/* The next line without its end; NULL: there is none. */
static char *cut_line(char **rest)
{
	char *line = *rest, *end = line == NULL ? NULL : strchr(line, '\n');
	if (end != NULL)
		*end++ = '\0';
	*rest = end;
	return line;
}

/* The lines stand in the order of the table, each once. Another version of this program may know
 * fewer of them or more behind: an upgrade must not have anybody look for processes by hand. */
bool record_text_read(char *text, struct leftover *leftover)
{
	char *rest = text;
	memset(leftover, 0, sizeof *leftover);
	char *line = cut_line(&rest);
	if (strcmp(line, FIRST_LINE) != 0)
		return false;
	line = cut_line(&rest);
	for (size_t i = 0; i < FIELDS; i++) {
		size_t length = strlen(fields[i].key);
		if (i >= FIELDS_FIRST && line != NULL && strcmp(line, LAST_LINE) == 0)
			break;
		if (line == NULL || strncmp(line, fields[i].key, length) != 0 ||
		    line[length] != ' ' || !read_field(&fields[i], line + length + 1, leftover))
			return false;
		line = cut_line(&rest);
	}
	while (line != NULL && strcmp(line, LAST_LINE) != 0)
		line = cut_line(&rest);
	return line != NULL && is_sound(leftover);
}

/*
 * The files of the records.
 */

static const char PREFIX[] = "left.";

static void record_name(char name[LEFTOVER_NAME_BYTES], const char *what, const char *resource)
{
	snprintf(name, LEFTOVER_NAME_BYTES, "%s%s.%s", PREFIX, what, resource);
}

enum code leftover_write(const char *run_dir, const char *what, const struct leftover *leftover,
                         struct error *error)
{
	char name[LEFTOVER_NAME_BYTES], text[RECORD_BYTES];
	const size_t length = record_text_write(leftover, text);
	record_name(name, what, leftover->resource);
	if (length >= sizeof text)
		return error_set(error, CODE_TOO_LARGE, "the record of resource %s needs %zu bytes",
		                 leftover->resource, length);
	return run_file_replace(run_dir, name, text, length, error);
}

bool leftover_draft(const char *run_dir, const char *what, const struct leftover *leftover)
{
	char name[LEFTOVER_NAME_BYTES], text[RECORD_BYTES];
	const size_t length = record_text_write(leftover, text);
	record_name(name, what, leftover->resource);
	return length < sizeof text && run_file_draft(run_dir, name, text, length);
}

bool leftover_commit(const char *run_dir, const char *what, const char *resource)
{
	char name[LEFTOVER_NAME_BYTES];
	record_name(name, what, resource);
	return run_file_commit(run_dir, name);
}

void leftover_discard(const char *run_dir, const char *what, const char *resource)
{
	char name[LEFTOVER_NAME_BYTES];
	record_name(name, what, resource);
	run_file_discard(run_dir, name);
}

void leftover_forget_file(const char *run_dir, const char *name)
{
	char path[FILE_PATH_BYTES];
	if (file_path(path, run_dir, name, NULL) == CODE_OK)
		file_remove(path);
}

bool leftover_is(const char *name, const char *what, const char *resource)
{
	char expected[LEFTOVER_NAME_BYTES];
	record_name(expected, what, resource);
	return strcmp(name, expected) == 0;
}

void leftover_forget(const char *run_dir, const char *what, const char *resource)
{
	char name[LEFTOVER_NAME_BYTES];
	record_name(name, what, resource);
	leftover_forget_file(run_dir, name);
}

/* "left.process.db" is of resource db. */
static const char *resource_of(const char *name)
{
	const char *dot = strchr(name + strlen(PREFIX), '.');
	return dot == NULL ? "?" : dot + 1;
}

static enum code read_record(const char *run_dir, const char *name, struct leftover *leftover,
                             struct error *error)
{
	char path[FILE_PATH_BYTES], text[RECORD_BYTES];
	size_t length = 0;
	enum code code = file_path(path, run_dir, name, error);
	if (code == CODE_OK)
		code = file_read_own(path, (uint8_t *)text, sizeof text - 1, &length, error);
	if (code != CODE_OK)
		return code;
	text[length] = '\0';
	if (strlen(text) != length || !record_text_read(text, leftover))
		return error_set(error, CODE_DAMAGED,
		                 "%s is not valid: stop by hand what resource %s has running on "
		                 "this host, then delete the file",
		                 path, resource_of(name));
	return CODE_OK;
}

enum code leftover_find(const char *run_dir, const char *what, const char *resource,
                        struct leftover *leftover, struct error *error)
{
	char name[LEFTOVER_NAME_BYTES];
	record_name(name, what, resource);
	return read_record(run_dir, name, leftover, error);
}

static bool is_record(const char *name)
{
	size_t length = strlen(name);
	return strncmp(name, PREFIX, strlen(PREFIX)) == 0 && length < LEFTOVER_NAME_BYTES;
}

enum code run_records_read(const char *run_dir,
                           enum code (*each)(void *context, const char *name,
                                             const struct leftover *leftover, struct error *error),
                           void *context, struct error *error)
{
	return run_records_sift(run_dir, each, NULL, context, error);
}

enum code run_records_sift(const char *run_dir,
                           enum code (*each)(void *context, const char *name,
                                             const struct leftover *leftover, struct error *error),
                           enum code (*damaged)(void *context, const char *name,
                                                const char *resource, struct error *error),
                           void *context, struct error *error)
{
	uv_fs_t request;
	uv_dirent_t entry;
	int count = uv_fs_scandir(NULL, &request, run_dir, 0, NULL);
	enum code code = CODE_OK;
	if (count < 0 && count != UV_ENOENT)
		code = error_set(error, CODE_SYSTEM, "%s: %s", run_dir, uv_strerror(count));
	/* Always to the end: libuv keeps the last entry it gave until it is asked for the next. */
	while (count > 0 && uv_fs_scandir_next(&request, &entry) != UV_EOF) {
		struct leftover leftover;
		if (code != CODE_OK || !is_record(entry.name))
			continue;
		code = read_record(run_dir, entry.name, &leftover, error);
		if (code == CODE_OK)
			code = each(context, entry.name, &leftover, error);
		else if (damaged != NULL && (code == CODE_DAMAGED || code == CODE_TOO_LARGE))
			code = damaged(context, entry.name, resource_of(entry.name), error);
	}
	uv_fs_req_cleanup(&request);
	return code;
}

/*
 * Needs are kept as names: indexes mean nothing in another configuration.
 */

/* The position of the sign behind that name; 0: it is not there. */
static size_t find(const struct leftover_place *place, const char *resource)
{
	const size_t length = strlen(resource);
	for (const char *at = place->needs, *end; (end = strpbrk(at, ",!")) != NULL; at = end + 1)
		if ((size_t)(end - at) == length && memcmp(at, resource, length) == 0)
			return (size_t)(end - place->needs);
	return 0;
}

bool place_needs(const struct leftover_place *place, const char *resource)
{
	return find(place, resource) != 0;
}

bool place_restarts_with(const struct leftover_place *place, const char *resource)
{
	const size_t sign = find(place, resource);
	return sign != 0 && place->needs[sign] == '!';
}

static void add_need(struct leftover_place *place, const char *name, bool restarts)
{
	const size_t used = strlen(place->needs), sign = find(place, name);
	if (sign == 0)
		(void)snprintf(place->needs + used, sizeof place->needs - used, "%s%c", name,
		               restarts ? '!' : ',');
	else if (restarts)
		place->needs[sign] = '!';
}

static void add_of_role(struct leftover_place *place, const struct config *config, uint8_t role,
                        uint8_t own)
{
	const struct config_role *of = &config->roles[role];
	const unsigned needs = needs_of(config, role, own);
	for (uint8_t i = 0; i < of->resource_count; i++)
		if ((needs >> i & 1) != 0)
			add_need(place, config->resources[of->resources[i]].name,
			         (needs_dependents(config, role, i) >> own & 1) != 0);
}

/* What it shares with that role has its place in its own. */
static void add_of_leader(struct leftover_place *place, const struct config *config, uint8_t role,
                          uint8_t leader)
{
	const struct config_role *own = &config->roles[role], *of = &config->roles[leader];
	for (uint8_t i = 0; i < of->resource_count; i++) {
		const struct config_resource *needed = &config->resources[of->resources[i]];
		if (memchr(own->resources, of->resources[i], own->resource_count) == NULL)
			add_need(place, needed->name,
			         needed->restart_dependents &&
			             config_is_critical(config, leader, i));
	}
}

/* Whether a role that this one is `with`, directly or not, has the resource, too. */
static bool belongs_to_leader(const struct config *config, uint8_t role, uint8_t resource)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		const struct config_role *of = &config->roles[r];
		if ((config->setup.roles[role].with >> r & 1) != 0)
			return memchr(of->resources, resource, of->resource_count) != NULL ||
			       belongs_to_leader(config, r, resource);
	}
	return false;
}

/* A retired role has copies of its resources, with their earlier definition. */
bool place_is_same(const struct config_resource *a, const struct config_resource *b)
{
	return a == b || (!a->was_alone && !b->was_alone && a->type == b->type &&
	                  strcmp(a->name, b->name) == 0 && digest_program(a) == digest_program(b));
}

bool place_is_shared(const struct config *config, const struct config_resource *resource)
{
	unsigned roles = 0;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++) {
			const struct config_resource *other =
			    &config->resources[config->roles[r].resources[i]];
			roles += place_is_same(other, resource);
		}
	return roles > 1 && !type_is_address(resource);
}

void place_find(const struct config *config, const struct config_resource *resource,
                struct leftover_place *place)
{
	bool is_critical = false;
	memset(place, 0, sizeof *place);
	place->identity = digest_identity(resource);
	place->is_shared = place_is_shared(config, resource);
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++) {
			if (&config->resources[config->roles[r].resources[i]] != resource)
				continue;
			is_critical = is_critical || config_is_critical(config, r, i);
			place->is_optional = !is_critical;
			add_of_role(place, config, r, i);
			/* Else it would need what needs it there. */
			if (belongs_to_leader(config, r, config->roles[r].resources[i]))
				continue;
			for (uint8_t leader = 0; leader < config->setup.role_count; leader++)
				if ((config->setup.roles[r].with >> leader & 1) != 0)
					add_of_leader(place, config, r, leader);
		}
}
