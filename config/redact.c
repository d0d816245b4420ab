/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Prints the values of a configuration without their secrets.
 */
#include "config/redact.h"

#include <string.h>

#include "config/command.h"
#include "config/probe.h"

static const char STARS[] = "***";

/* Appends `length` characters of the text from `at` on. Returns true if any is marked. */
static bool add_unmarked(const struct redaction *redaction, size_t at, size_t length,
                         struct text *out)
{
	bool has_secret = false;
	for (size_t i = at; i < at + length; i++) {
		if (!redaction->is_marked[i])
			text_add_char(out, redaction->text[i]);
		else if (i == at || !redaction->is_marked[i - 1])
			text_add(out, STARS);
		has_secret |= redaction->is_marked[i];
	}
	return has_secret;
}

static bool add_words(const struct command *words,
                      void (*search)(const struct command *, struct secret_finder),
                      struct text *out)
{
	struct command copy = *words;
	struct redaction redaction = {.text = copy.words};
	bool has_secret = false;
	search(&copy, (struct secret_finder){redaction_mark, &redaction});
	for (size_t at = 0; at < copy.length; at += strlen(copy.words + at) + 1) {
		char word_bytes[CONFIG_LINE_BYTES];
		struct text word = text_begin(word_bytes, sizeof word_bytes);
		const bool hides = add_unmarked(&redaction, at, strlen(copy.words + at), &word);
		text_add(out, at > 0 ? " " : "");
		if (hides && strpbrk(word.bytes, " \t") == NULL)
			text_add(out, word.bytes);
		else
			command_format_word(word.bytes, out);
		has_secret |= hides;
	}
	return has_secret;
}

static bool add_parameter(const char *name, const char *value, struct text *out)
{
	char copy_bytes[CONFIG_LINE_BYTES];
	struct text copy = text_begin(copy_bytes, sizeof copy_bytes);
	struct redaction redaction = {.text = copy.bytes};
	text_add(&copy, value);
	secrets_in_value(name, strlen(name), copy.bytes,
	                 (struct secret_finder){redaction_mark, &redaction});
	return add_unmarked(&redaction, 0, copy.length, out);
}

bool redact_value(enum value_kind kind, const char *name, const char *value, struct text *out)
{
	struct command words = {0};
	struct error ignored;
	if (kind == VALUE_PARAMETER)
		return add_parameter(name, value, out);
	if (kind != VALUE_COMMAND && kind != VALUE_START_PARAMETERS && kind != VALUE_ENVIRONMENT) {
		text_add(out, kind == VALUE_DIGEST_KEY ? STARS : value);
		return kind == VALUE_DIGEST_KEY;
	}
	(void)value_words(value, &words, &ignored, &ignored);
	return add_words(
	    &words, kind == VALUE_ENVIRONMENT ? secrets_in_variables : secrets_in_command, out);
}

bool redact_probe(const struct config_probe *probe, struct text *out)
{
	text_add(out, probe_word(probe->kind));
	text_add(out, " ");
	return add_words(&probe->words, secrets_in_command, out);
}

void redact_text(const struct config *config, char *text)
{
	struct redaction redaction;
	secrets_in_config(config, redaction_begin(&redaction, text));
	redaction_end(&redaction);
}
