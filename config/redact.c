/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Hides private values: in the configuration by their position, in other text by searching for
 * them.
 */
#include "config/redact.h"

#include <string.h>

#include "config/command.h"
#include "config/option.h"
#include "config/probe.h"
#include "config/resource_type.h"

static const char STARS[] = "***";

/* --- values */

static bool add_program(const struct command *command, struct text *out)
{
	text_add(out, command->words);
	if (command->word_count <= 1)
		return false;
	text_add(out, " ");
	text_add(out, STARS);
	return true;
}

static void add_names(const struct command *variables, struct text *out)
{
	for (uint8_t i = 0; i < variables->word_count; i++) {
		const char *word = command_word(variables, i);
		text_add(out, i > 0 ? " " : "");
		text_add_part(out, word, strcspn(word, "=") + 1);
		text_add(out, STARS);
	}
}

bool redact_value(enum value_kind kind, const char *value, struct text *out)
{
	struct command words = {0};
	struct error ignored;
	if (kind == VALUE_PARAMETER || kind == VALUE_DIGEST_KEY || kind == VALUE_START_PARAMETERS) {
		text_add(out, STARS);
		return true;
	}
	if (kind != VALUE_COMMAND && kind != VALUE_ENVIRONMENT) {
		text_add(out, value);
		return false;
	}
	(void)value_words(value, &words, &ignored, &ignored);
	if (kind == VALUE_COMMAND)
		return add_program(&words, out);
	add_names(&words, out);
	return true;
}

/* Appends an HTTP probe with its query and expected text hidden, and returns true if it has either.
 * A URL with a user or a password has already been refused. */
static bool add_request(const struct command *words, struct text *out)
{
	const size_t length = strcspn(words->words, "?#");
	bool is_private = words->words[length] != '\0';
	text_add_part(out, words->words, length + is_private);
	text_add(out, is_private ? STARS : "");
	for (uint8_t i = 1; i < words->word_count; i++) {
		const bool is_text =
		    i % 2 == 0 && strcmp(command_word(words, i - 1U), "match") == 0;
		text_add(out, " ");
		text_add(out, is_text ? STARS : command_word(words, i));
		is_private |= is_text;
	}
	return is_private;
}

bool redact_probe(const struct config_probe *probe, struct text *out)
{
	if (probe->kind == PROBE_EXEC) {
		text_add(out, "exec ");
		return add_program(&probe->words, out);
	}
	if (probe->kind == PROBE_HTTP) {
		text_add(out, "http ");
		return add_request(&probe->words, out);
	}
	probe_format(probe, out);
	return false;
}

/* --- other text. All is marked before anything is replaced, because values may overlap. */

enum {
	/* The shortest text that is hidden: text never grows, and shorter matches are in every
	 * sentence. */
	PART_MIN = sizeof STARS,
	INNER_MIN = 8, /* a part shorter than this counts only as a word of its own */
};

struct search {
	char *text; /* the text to redact, which is truncated to the size of `is_marked` */
	bool is_marked[CONFIG_LINE_BYTES];
};

/* Returns true for a character that separates the parts of a value, and for the terminating
 * zero. */
static bool is_separator(char c)
{
	return strchr(" \t=:,;<>|&()'\"@?#", c) != NULL;
}

static bool is_alphanumeric(char c)
{
	return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

static bool begins_part(const char *value, size_t at)
{
	const bool follows_option = at >= 2 && value[at - 2] == '-' &&
	                            is_alphanumeric(value[at - 1]) &&
	                            (at == 2 || is_separator(value[at - 3]));
	return value[at] != ' ' && (at == 0 || is_separator(value[at - 1]) || follows_option);
}

/* Returns how many characters at the start of `text` repeat whole parts of `value`, or the
 * beginning of a part if the text was cut off there. */
static size_t repeated_length(const char *text, const char *value)
{
	size_t length = 0;
	for (size_t n = 1; text[n - 1] != '\0' && text[n - 1] == value[n - 1]; n++)
		if (is_separator(value[n]) || text[n] == '\0' || strncmp(text + n, "...", 3) == 0)
			length = n;
	return length;
}

/* Returns true if a short match is probably chance: it lies inside a word, or is a resource key.
 * Keys such as "stop" and "status" are common arguments, and also words of our own messages. */
static bool is_coincidence(const char *text, size_t at, size_t length)
{
	char word[INNER_MIN] = "";
	if (length >= INNER_MIN)
		return false;
	memcpy(word, text + at, length);
	return (at > 0 && is_alphanumeric(text[at - 1])) || is_alphanumeric(text[at + length]) ||
	       row_find(SECTION_RESOURCE, word) != NULL;
}

static void mark_value(struct search *search, const char *value)
{
	const size_t end = strnlen(search->text, CONFIG_LINE_BYTES);
	for (size_t from = 0; value[from] != '\0'; from++) {
		if (!begins_part(value, from))
			continue;
		for (size_t at = 0; at < end; at++) {
			const size_t length = repeated_length(search->text + at, value + from);
			if (length >= PART_MIN && !is_coincidence(search->text, at, length))
				memset(search->is_marked + at, true,
				       length < end - at ? length : end - at);
		}
	}
}

static void mark_arguments(struct search *search, const struct command *command)
{
	for (uint8_t i = 1; i < command->word_count; i++)
		mark_value(search, command_word(command, i));
}

static void mark_options(struct search *search, const struct agent_options *options)
{
	const char *name = NULL, *value;
	while (option_next(options, &name, &value))
		mark_value(search, value);
}

static void mark_resource(struct search *search, const struct config_resource *resource)
{
	for (uint8_t i = 0; i < resource->environment.word_count; i++)
		mark_value(search, assignment_value(command_word(&resource->environment, i)));
	for (uint8_t i = 0; i < resource->start_parameters.word_count; i++)
		mark_value(search, command_word(&resource->start_parameters, i));
	mark_options(search, &resource->parameters);
	mark_value(search, resource->peers.secret);
	if (type_at(resource->type)->add_commands != NULL)
		return; /* failoverd builds these commands, so their arguments are not private */
	mark_arguments(search, &resource->start);
	mark_arguments(search, &resource->stop);
	mark_arguments(search, &resource->status);
	mark_arguments(search, &resource->reload);
	mark_arguments(search, &resource->standby);
}

static void replace_marked(const struct search *search)
{
	const size_t end = strnlen(search->text, CONFIG_LINE_BYTES - PART_MIN);
	char *out = search->text;
	for (size_t at = 0; at < end; at++) {
		if (!search->is_marked[at]) {
			*out++ = search->text[at];
		} else if (at == 0 || !search->is_marked[at - 1]) {
			memcpy(out, STARS, sizeof STARS - 1);
			out += sizeof STARS - 1;
		}
	}
	*out = '\0';
}

void redact_output(const struct given *given, char *line)
{
	struct search search = {.text = line};
	/* Our own helpers get no secrets, and print nothing private. */
	if (given->command != NULL && strcmp(given->command->words, COMMAND_SELF) == 0)
		return;
	if ((given->secret_files != NULL && given->secret_files->word_count > 0) ||
	    (given->resource != NULL && given->resource->secret_files.word_count > 0))
		line[0] = '\0';
	if (given->resource != NULL)
		mark_resource(&search, given->resource);
	if (given->command != NULL)
		mark_arguments(&search, given->command);
	if (given->options != NULL)
		mark_options(&search, given->options);
	replace_marked(&search);
}

void redact_text(const struct config *config, char *text)
{
	struct search search = {0};
	search.text = text;
	mark_arguments(&search, &config->notify);
	mark_arguments(&search, &config->hook);
	for (uint8_t i = 0; i < config->setup.role_count; i++) {
		mark_arguments(&search, &config->roles[i].notify);
		mark_arguments(&search, &config->roles[i].notify_state);
		mark_arguments(&search, &config->roles[i].hook);
	}
	for (uint8_t i = 0; i < config->resource_count; i++)
		mark_resource(&search, &config->resources[i]);
	for (uint8_t i = 0; i < config->probe_count; i++)
		if (config->probes[i].kind == PROBE_EXEC)
			mark_arguments(&search, &config->probes[i].words);
	for (uint8_t i = 0; i < config->fence_count; i++)
		mark_options(&search, &config->fences[i].options);
	for (uint8_t i = 0; i < config->match_count; i++)
		mark_arguments(&search, &config->matches[i].command);
	replace_marked(&search);
}
