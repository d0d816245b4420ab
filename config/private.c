/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds private values by their position, and writes *** in their place.
 */
#include "config/private.h"

#include <string.h>

#include "config/command.h"
#include "config/probe.h"

static const char STARS[] = "***";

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

bool private_omit_from_value(enum value_kind kind, const char *value, struct text *out)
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

bool private_omit_from_probe(const struct config_probe *probe, struct text *out)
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
