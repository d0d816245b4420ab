/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Prints the sections of a config by the rows of the schema, one line at a time, into a buffer, a
 * digest or a redacting filter.
 */
#include "config/print.h"

#include <stdbool.h>
#include <string.h>

#include "config/digest.h"
#include "config/field.h"
#include "config/local.h"
#include "config/option.h"
#include "config/probe.h"
#include "config/redact.h"
#include "config/resource_type.h"
#include "config/schema.h"
#include "config/text.h"

static void write_text(const struct sink *sink, const char *text)
{
	sink->write(sink->context, text, strlen(text));
}

static void write_header(const struct sink *sink, enum section_kind kind, const char *name)
{
	write_text(sink, "[");
	write_text(sink, section_word(kind));
	if (*name != '\0') {
		write_text(sink, " ");
		write_text(sink, name);
	}
	write_text(sink, "]\n");
}

static void write_options(const struct sink *sink, const char *before,
                          const struct agent_options *options)
{
	const char *name = NULL, *value;
	while (option_next(options, &name, &value)) {
		write_text(sink, before);
		write_text(sink, name);
		write_text(sink, " = ");
		write_text(sink, value);
		write_text(sink, "\n");
	}
}

static void write_probes(const struct sink *sink, const struct config *config, uint8_t resource)
{
	const struct config_probe *probe = NULL;
	while ((probe = probe_next(config, resource, probe)) != NULL) {
		struct text line;
		text_clear(&line);
		text_add(&line, "probe = ");
		probe_format(probe, &line);
		text_add(&line, "\n");
		write_text(sink, line.bytes);
	}
}

/* The probe_* keys mean nothing for a resource without probes. */
static bool is_idle(const struct config *config, const struct row *row, uint8_t resource)
{
	return strncmp(row->key, "probe_", strlen("probe_")) == 0 &&
	       probe_next(config, resource, NULL) == NULL;
}

static const char *default_of(const struct config *config, const struct row *row,
                              enum section_kind kind, uint8_t index)
{
	return row_default(row, kind == SECTION_RESOURCE ? config->resources[index].type : 0);
}

static void write_keys(const struct sink *sink, const struct config *config, enum section_kind kind,
                       uint8_t index)
{
	const struct row *row = NULL;
	while ((row = row_next(kind, row)) != NULL) {
		struct text value;
		if (kind == SECTION_RESOURCE && !row_has_type(row, config->resources[index].type))
			continue;
		if (kind == SECTION_RESOURCE && is_idle(config, row, index))
			continue;
		if (row->value == VALUE_PROBE) {
			write_probes(sink, config, index);
			continue;
		}
		if (row->value == VALUE_PARAMETER) {
			write_options(sink, "param.", &config->resources[index].parameters);
			continue;
		}
		text_clear(&value);
		if (!field_format(row, config, index, &value))
			continue;
		const char *usual = default_of(config, row, kind, index);
		if (sink->omits_defaults && usual != NULL && strcmp(value.bytes, usual) == 0)
			continue;
		write_text(sink, row->key);
		write_text(sink, " = ");
		write_text(sink, value.bytes);
		write_text(sink, "\n");
	}
}

static void write_locals(const struct sink *sink, const struct config *config, uint8_t resource)
{
	const struct config_local *local = NULL;
	while ((local = local_next(config, resource, local)) != NULL) {
		write_text(sink, schema_row(local->row)->key);
		write_text(sink, ".");
		write_text(sink, config->setup.members[local->member].name);
		write_text(sink, " = ");
		write_text(sink, config->local_values + local->value);
		write_text(sink, "\n");
	}
}

static void write_section(const struct sink *sink, const struct config *config,
                          enum section_kind kind, uint8_t index, const char *name)
{
	if (kind != SECTION_CLUSTER)
		write_text(sink, "\n");
	write_header(sink, kind, name);
	write_keys(sink, config, kind, index);
	if (kind == SECTION_RESOURCE)
		write_locals(sink, config, index);
	if (kind == SECTION_FENCE)
		write_options(sink, "", &config->fences[index].options);
}

static void write_resource(const struct sink *sink, const struct config *config, uint8_t index)
{
	/* Further addresses of a list are printed with the first. */
	if (config->resources[index].turn == 0)
		write_section(sink, config, SECTION_RESOURCE, index, config->resources[index].name);
}

static void config_write(const struct config *config, const struct sink *sink)
{
	const struct setup *setup = &config->setup;
	write_section(sink, config, SECTION_CLUSTER, 0, "");
	for (uint8_t i = 0; i < setup->member_count; i++)
		write_section(sink, config,
		              setup->members[i].is_node ? SECTION_NODE : SECTION_WITNESS, i,
		              setup->members[i].name);
	for (uint8_t i = 0; i < setup->role_count; i++)
		write_section(sink, config, SECTION_ROLE, i, setup->roles[i].name);
	for (uint8_t i = 0; i < config->resource_count; i++)
		write_resource(sink, config, i);
	for (uint8_t i = 0; i < config->fence_count; i++)
		write_section(sink, config, SECTION_FENCE, i, config->fences[i].name);
	for (uint8_t i = 0; i < config->match_count; i++)
		write_section(sink, config, SECTION_MATCH, i, config->matches[i].name);
}

uint64_t digest_config(const struct config *config)
{
	struct digest hash;
	digest_begin(&hash);
	config_write(config, &(struct sink){digest_write, &hash, .omits_defaults = true});
	return digest_end(&hash);
}

uint32_t digest_role(const struct config *config, uint8_t role)
{
	const struct config_role *parts = &config->roles[role];
	struct digest hash;
	const struct sink sink = {digest_write, &hash, .omits_defaults = true};
	digest_begin(&hash);
	write_section(&sink, config, SECTION_ROLE, role, config->setup.roles[role].name);
	for (uint8_t i = 0; i < parts->resource_count; i++)
		write_resource(&sink, config, parts->resources[i]);
	return (uint32_t)(digest_end(&hash) >> 32);
}

struct buffer {
	char *out;
	size_t size, length; /* length includes what did not fit */
};

static void buffer_write(void *context, const char *text, size_t length)
{
	struct buffer *buffer = context;
	if (buffer->length + length < buffer->size)
		memcpy(buffer->out + buffer->length, text, length);
	buffer->length += length;
}

enum code config_print(const struct config *config, char *out, size_t size, size_t *length,
                       struct error *error)
{
	struct buffer buffer = {.out = out, .size = size};
	config_write(config, &(struct sink){.write = buffer_write, .context = &buffer});
	if (buffer.length >= size)
		return error_set(error, CODE_TOO_LARGE,
		                 "the printed configuration has %zu bytes, %zu are available",
		                 buffer.length, size);
	out[buffer.length] = '\0';
	*length = buffer.length;
	return CODE_OK;
}

/* Redaction. */

/* The key of a parameter and its value. */
enum { LINE_BYTES = 2 * CONFIG_LINE_BYTES };

struct lister {
	void (*take)(void *context, const char *line);
	void *context;
	size_t length;
	char line[LINE_BYTES];
};

/* Takes the next word off *rest, without quotes. NULL at the end. */
static char *next_word(char **rest)
{
	char *word = *rest + strspn(*rest, " \"'");
	const size_t length = strcspn(word, " \"'");

	if (length == 0)
		return NULL;
	*rest = word + length + (word[length] != '\0');
	word[length] = '\0';
	return word;
}

static bool has_secret(const char *value)
{
	char words[LINE_BYTES], *rest = words, *word;
	const char *before = NULL;

	memcpy(words, value, strlen(value) + 1);
	while ((word = next_word(&rest)) != NULL) {
		if (secret_is_word(before, word))
			return true;
		before = word;
	}
	return false;
}

static void end_line(struct lister *lister)
{
	static const char separator[] = " = ", hidden[] = "(hidden: it has a secret)";
	char *value;

	lister->line[lister->length] = '\0';
	value = strstr(lister->line, separator);
	if (value != NULL) {
		*value = '\0';
		const bool is_named = secret_is_name(lister->line);

		*value = separator[0];
		value += strlen(separator);
		if ((is_named || has_secret(value)) &&
		    (size_t)(value - lister->line) + sizeof hidden <= sizeof lister->line)
			memcpy(value, hidden, sizeof hidden);
	}
	lister->take(lister->context, lister->line);
	lister->length = 0;
}

static void write_piece(void *context, const char *text, size_t length)
{
	struct lister *lister = context;

	for (size_t i = 0; i < length; i++) {
		if (text[i] == '\n')
			end_line(lister);
		else if (lister->length < sizeof lister->line - 1)
			lister->line[lister->length++] = text[i];
	}
}

void config_list_redacted(const struct config *config,
                          void (*take)(void *context, const char *line), void *context)
{
	struct lister lister = {.take = take, .context = context};

	config_write(config, &(struct sink){.write = write_piece, .context = &lister});
}
