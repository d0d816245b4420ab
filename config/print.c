/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Walks the rows of the schema over the sections of a config. One line is built at a time and goes
 * to a sink: a buffer here, a hash in digest.c. What a value looks like is field.c's business.
 */
#include "config/print.h"

#include <string.h>

#include "config/field.h"
#include "config/local.h"
#include "config/option.h"
#include "config/probe.h"
#include "config/schema.h"
#include "config/text.h"
#include "config/type.h"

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

/* One line each. */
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

/* How its probes are run is left out where there are none: members of before there were any write
 * the same. */
static bool is_idle(const struct config *config, const struct row *row, uint8_t resource)
{
	return strncmp(row->key, "probe_", strlen("probe_")) == 0 &&
	       probe_next(config, resource, NULL) == NULL;
}

static bool format_advised(const struct row *row, const struct config_resource *resource,
                           struct text *out)
{
	const char *text = row_default(row, resource->type);
	if (text == TYPE_OF_UNIT)
		text_add(out, row->defaults[0]);
	else if (text == TYPE_ADVISED)
		text_add(out, strcmp(row->key, "status_interval") == 0 ? "10s" : "1m");
	return text == TYPE_OF_UNIT || text == TYPE_ADVISED;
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
		if (!field_format(row, config, index, &value) &&
		    !(sink->is_digest && kind == SECTION_RESOURCE &&
		      format_advised(row, &config->resources[index], &value)))
			continue;
		if (row->is_newer && strcmp(value.bytes, default_of(config, row, kind, index)) == 0)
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
	/* The later addresses of a list stand in the section of the first. */
	if (config->resources[index].turn == 0)
		write_section(sink, config, SECTION_RESOURCE, index, config->resources[index].name);
}

void config_write(const struct config *config, const struct sink *sink)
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

void config_write_role(const struct config *config, uint8_t role, const struct sink *sink)
{
	const struct config_role *parts = &config->roles[role];
	write_section(sink, config, SECTION_ROLE, role, config->setup.roles[role].name);
	for (uint8_t i = 0; i < parts->resource_count; i++)
		write_resource(sink, config, parts->resources[i]);
}

struct buffer {
	char *out;
	size_t size, length; /* length counts what did not fit, too */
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
		                 "the printed configuration has %zu bytes, %zu are at hand",
		                 buffer.length, size);
	out[buffer.length] = '\0';
	*length = buffer.length;
	return CODE_OK;
}
