/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Goes from tag to tag; texts between them, comments and declarations are skipped.
 */
#include "config/ocf_metadata.h"

#include <stdint.h>
#include <string.h>

/* What is left of the text, or one tag of it. */
struct piece {
	const char *at, *end;
};

static const char blanks[] = " \t\r\n";

static bool is_blank(char c)
{
	return c != '\0' && strchr(blanks, c) != NULL;
}

static void skip_blanks(struct piece *piece)
{
	while (piece->at < piece->end && is_blank(*piece->at))
		piece->at++;
}

static bool begins_with(const struct piece *piece, const char *word)
{
	const size_t length = strlen(word);
	return (size_t)(piece->end - piece->at) >= length && memcmp(piece->at, word, length) == 0;
}

/* Behind the next `word`; false: there is none. */
static bool skip_to(struct piece *piece, const char *word)
{
	for (; piece->at < piece->end; piece->at++)
		if (begins_with(piece, word)) {
			piece->at += strlen(word);
			return true;
		}
	return false;
}

/* The inside of the next tag: "parameter name="device" required="1"". A '>' may stand in quotes. */
static bool next_tag(struct piece *text, struct piece *tag)
{
	while (skip_to(text, "<")) {
		if (begins_with(text, "!--")) {
			if (!skip_to(text, "-->"))
				return false;
			continue;
		}
		char quote = '\0';
		for (tag->at = text->at; text->at < text->end; text->at++) {
			if (quote == '\0' && *text->at == '>')
				break;
			if (quote != '\0' ? *text->at == quote : strchr("'\"", *text->at) != NULL)
				quote = quote == '\0' ? *text->at : '\0';
		}
		tag->end = text->at;
		return text->at < text->end;
	}
	return false;
}

static struct piece take_word(struct piece *tag)
{
	struct piece word = {tag->at, tag->at};
	while (tag->at < tag->end && !is_blank(*tag->at) && strchr("=/'\"", *tag->at) == NULL)
		tag->at++;
	word.end = tag->at;
	return word;
}

static bool is_word(struct piece piece, const char *word)
{
	return (size_t)(piece.end - piece.at) == strlen(word) && begins_with(&piece, word);
}

/* The value of an attribute; empty where the tag has none. */
static struct piece attribute(struct piece tag, const char *name)
{
	(void)take_word(&tag); /* of the element */
	while (tag.at < tag.end) {
		skip_blanks(&tag);
		struct piece word = take_word(&tag), value;
		skip_blanks(&tag);
		if (!begins_with(&tag, "=")) {
			tag.at += word.at == word.end && tag.at < tag.end ? 1 : 0;
			continue;
		}
		tag.at++;
		skip_blanks(&tag);
		if (tag.at == tag.end)
			break;
		const char quote = *tag.at++;
		value.at = value.end = tag.at;
		while (value.end < tag.end && *value.end != quote)
			value.end++;
		if (is_word(word, name))
			return value;
		tag.at = value.end < tag.end ? value.end + 1 : tag.end;
	}
	return (struct piece){tag.end, tag.end};
}

static unsigned take_digits(struct piece *text)
{
	unsigned number = 0;
	for (; text->at < text->end && *text->at >= '0' && *text->at <= '9' && number < 100000;
	     text->at++)
		number = number * 10 + (unsigned)(*text->at - '0');
	return number;
}

/* "20s", "20" and "2min"; what it does not understand is no advice. */
static struct span span_of(struct piece text)
{
	static const struct {
		const char *word;
		int64_t ms;
	} units[] = {{"", 1000},   {"s", 1000},    {"sec", 1000},  {"ms", 1},
	             {"m", 60000}, {"min", 60000}, {"h", 3600000}, {"hr", 3600000}};
	const int64_t number = take_digits(&text);
	for (size_t i = 0; i < sizeof units / sizeof *units; i++)
		if (is_word(text, units[i].word))
			return span_ms(number * units[i].ms);
	return (struct span){0};
}

static void take_parameter(struct ocf_metadata *metadata, struct piece tag)
{
	const struct piece name = attribute(tag, "name"), required = attribute(tag, "required");
	const size_t length = (size_t)(name.end - name.at);
	if (length == 0 || length >= OPTION_NAME_BYTES ||
	    metadata->parameter_count == METADATA_PARAMETERS_MAX)
		return;
	char *place = metadata->parameters[metadata->parameter_count].name;
	memcpy(place, name.at, length);
	place[length] = '\0';
	metadata->parameters[metadata->parameter_count++].is_required =
	    is_word(required, "1") || is_word(required, "true");
}

/* Of the parameter before it. */
static void take_content(struct ocf_metadata *metadata, struct piece tag)
{
	const struct piece value = attribute(tag, "default");
	if (metadata->parameter_count > 0 && value.at < value.end)
		metadata->parameters[metadata->parameter_count - 1].is_required = false;
}

/* Nothing is promoted here. */
static void take_monitor(struct ocf_metadata *metadata, struct piece tag, unsigned wanted)
{
	const struct piece role = attribute(tag, "role");
	struct piece digits = attribute(tag, "depth");
	const unsigned depth = take_digits(&digits);
	if (is_word(role, "Promoted") || is_word(role, "Master") || depth > wanted ||
	    (metadata->advised.status.ns > 0 && depth <= metadata->depth))
		return;
	metadata->depth = depth;
	metadata->advised.status = span_of(attribute(tag, "timeout"));
	metadata->advised.interval = span_of(attribute(tag, "interval"));
}

static void take_action(struct ocf_metadata *metadata, struct piece tag, unsigned depth)
{
	const struct piece name = attribute(tag, "name");
	if (is_word(name, "start"))
		metadata->advised.start = span_of(attribute(tag, "timeout"));
	else if (is_word(name, "stop"))
		metadata->advised.stop = span_of(attribute(tag, "timeout"));
	else if (is_word(name, "monitor"))
		take_monitor(metadata, tag, depth);
	else if (is_word(name, "promote"))
		metadata->is_promotable = true;
}

void ocf_metadata_read(const char *text, size_t length, unsigned depth,
                       struct ocf_metadata *metadata)
{
	struct piece rest = {text, text + strnlen(text, length)}, tag;
	memset(metadata, 0, sizeof *metadata);
	while (next_tag(&rest, &tag)) {
		struct piece name = tag;
		name = take_word(&name);
		if (is_word(name, "parameter"))
			take_parameter(metadata, tag);
		else if (is_word(name, "content"))
			take_content(metadata, tag);
		else if (is_word(name, "action"))
			take_action(metadata, tag, depth);
	}
}
