/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The scanner goes from tag to tag, and never reads outside its piece.
 */
#include "config/xml.h"

#include <string.h>

static const char blanks[] = " \t\r\n";

static bool is_blank(char c)
{
	return c != '\0' && strchr(blanks, c) != NULL;
}

static void skip_blanks(struct xml_piece *piece)
{
	while (piece->at < piece->end && is_blank(*piece->at))
		piece->at++;
}

static bool begins_with(const struct xml_piece *piece, const char *word)
{
	const size_t length = strlen(word);
	return (size_t)(piece->end - piece->at) >= length && memcmp(piece->at, word, length) == 0;
}

/* Advances past the next occurrence of `word`. Returns false if there is none. */
static bool skip_to(struct xml_piece *piece, const char *word)
{
	for (; piece->at < piece->end; piece->at++)
		if (begins_with(piece, word)) {
			piece->at += strlen(word);
			return true;
		}
	return false;
}

/* Advances to the '>' that ends a tag, and returns whether there is one. A '>' in quotes does not
 * count. No tag contains a '<', not even in quotes, so a stray '<' or quote in a warning cannot
 * swallow the tags that follow. */
static bool find_tag_end(struct xml_piece *text)
{
	for (char quote = '\0'; text->at < text->end && *text->at != '<'; text->at++) {
		if (quote == '\0' && *text->at == '>')
			return true;
		if (quote == '\0' && (*text->at == '"' || *text->at == '\''))
			quote = *text->at;
		else if (*text->at == quote)
			quote = '\0';
	}
	return false;
}

bool xml_next_tag(struct xml_piece *text, struct xml_piece *tag)
{
	while (skip_to(text, "<")) {
		tag->at = text->at;
		if (begins_with(text, "!--")) {
			(void)skip_to(text, "-->");
		} else if (find_tag_end(text)) {
			tag->end = text->at++;
			return true;
		}
	}
	return false;
}

static struct xml_piece take_word(struct xml_piece *tag)
{
	struct xml_piece word = {tag->at, tag->at};
	while (tag->at < tag->end && !is_blank(*tag->at) && strchr("=/'\"", *tag->at) == NULL)
		tag->at++;
	word.end = tag->at;
	return word;
}

struct xml_piece xml_name(struct xml_piece tag)
{
	return take_word(&tag);
}

bool xml_equals(struct xml_piece piece, const char *word)
{
	return (size_t)(piece.end - piece.at) == strlen(word) && begins_with(&piece, word);
}

struct xml_piece xml_attribute(struct xml_piece tag, const char *name)
{
	(void)take_word(&tag); /* skip the element name */
	while (tag.at < tag.end) {
		skip_blanks(&tag);
		struct xml_piece word = take_word(&tag), value;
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
		if (xml_equals(word, name))
			return value;
		tag.at = value.end < tag.end ? value.end + 1 : tag.end;
	}
	return (struct xml_piece){tag.end, tag.end};
}

bool xml_is_true(struct xml_piece value)
{
	return xml_equals(value, "1") || xml_equals(value, "true");
}
