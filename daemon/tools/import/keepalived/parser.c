/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses keepalived.conf(5) in two passes. The first expands conditions and parameters. An expanded
 * line is read again, since a value can hold conditions, definitions and several lines; depth and
 * work are limited, so recursive parameters end. The second builds a tree.
 */
#include "daemon/tools/import/keepalived/parser.h"

#include <stdlib.h>
#include <string.h>

enum { EXPANSIONS_MAX = 8, WORK_MAX = 16 * KEEPALIVED_BYTES, WORK_EACH = 64 };

static const char BLANKS[] = " \t\r\f\v";
static const char LETTERS[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_0123456789";

/* --- lines */

/* Where the comment of a line begins, or its end. */
static const char *end_of_line(const char *at)
{
	char quote = '\0';
	for (; *at != '\0' && *at != '\n'; at++) {
		if (*at == '\\' && at[1] != '\0' && at[1] != '\n')
			at++;
		else if (quote != '\0')
			quote = *at == quote ? '\0' : quote;
		else if (*at == '"' || *at == '\'')
			quote = *at;
		else if (*at == '#' || *at == '!')
			return at;
	}
	return at;
}

static bool add(struct expansion *to, const char *text, size_t length)
{
	if (length >= sizeof to->text - to->length)
		return false;
	memcpy(to->text + to->length, text, length);
	to->length += length;
	return true;
}

/* --- conditions */

static void note_id(struct expansion *to, const char *id, size_t length)
{
	for (unsigned i = 0; i < to->id_count; i++)
		if (strlen(to->ids[i]) == length && memcmp(to->ids[i], id, length) == 0)
			return;
	if (to->id_count < MEMBERS_MAX && length > 0 && length < NAME_BYTES)
		memcpy(to->ids[to->id_count++], id, length);
}

/* "@host" or "@^host"; *at moves behind it. */
static bool is_for_us(struct expansion *to, const char **at)
{
	const bool is_negative = (*at)[1] == '^';
	const char *id = *at + 1 + is_negative;
	const size_t length = strcspn(id, " \t\r\f\v\n");
	const bool is_same = strlen(to->id) == length && memcmp(to->id, id, length) == 0;
	note_id(to, id, length);
	*at = id + length;
	*at += strspn(*at, BLANKS);
	return is_same != is_negative;
}

/* --- parameters */

static const char *keep(struct expansion *to, const char *text, size_t length)
{
	char *out = to->memory + to->used;
	if (length >= sizeof to->memory - to->used)
		return NULL;
	memcpy(out, text, length);
	to->used += length + 1;
	return out;
}

static struct parameter *find(struct expansion *to, const char *name, size_t length)
{
	for (unsigned i = 0; i < to->parameter_count; i++)
		if (strncmp(to->parameters[i].name, name, length) == 0 &&
		    to->parameters[i].name[length] == '\0')
			return &to->parameters[i];
	return NULL;
}

/* Returns the value of "$NAME=value", or NULL if the line is not a definition. */
static const char *value_in(const char *line)
{
	const size_t length = *line == '$' ? strspn(line + 1, LETTERS) : 0;
	return length > 0 && line[1 + length] == '=' ? line + length + 2 : NULL;
}

static bool define(struct expansion *to, const char *line, const char *value, const char *end)
{
	const size_t length = (size_t)(value - line) - 2;
	struct parameter *parameter = find(to, line + 1, length);
	while (end > value && strchr(BLANKS, end[-1]) != NULL)
		end--;
	if (parameter == NULL) {
		if (to->parameter_count == PARAMETERS_MAX)
			return false;
		parameter = &to->parameters[to->parameter_count];
		parameter->name = keep(to, line + 1, length);
		if (parameter->name == NULL)
			return false;
		to->parameter_count++;
	}
	parameter->value = keep(to, value, (size_t)(end - value));
	return parameter->value != NULL;
}

/* "$NAME" before a blank, or "${NAME}"; *length is that of the reference. */
static const struct parameter *parameter_at(struct expansion *to, const char *at, size_t *length)
{
	const bool is_braced = at[0] == '$' && at[1] == '{';
	const char *name = at + 1 + is_braced;
	const size_t letters = *at == '$' ? strspn(name, LETTERS) : 0;
	const char after = name[letters];
	if (letters == 0 ||
	    (is_braced ? after != '}'
	               : after != '\0' && after != '\n' && strchr(BLANKS, after) == NULL))
		return NULL;
	*length = letters + 1 + 2 * (size_t)is_braced;
	return find(to, name, letters);
}

static bool has_parameter(struct expansion *to, const char *line)
{
	size_t length;
	for (; *line != '\0'; line++)
		if (parameter_at(to, line, &length) != NULL)
			return true;
	return false;
}

/* --- expansion */

static bool expand_text(struct expansion *to, const char *text, unsigned depth);

/* Substitutes the parameters of a line. With `out` NULL, only measures the result. */
static size_t put_values(struct expansion *to, const char *line, char *out)
{
	size_t used = 0, length;
	while (*line != '\0') {
		const struct parameter *parameter = parameter_at(to, line, &length);
		const char *piece = parameter != NULL ? parameter->value : line;
		const size_t size = parameter != NULL ? strlen(piece) : 1;
		if (out != NULL)
			memcpy(out + used, piece, size);
		used += size;
		line += parameter != NULL ? length : 1;
	}
	return used;
}

/* The result is read again. */
static bool replace(struct expansion *to, const char *line, unsigned depth)
{
	const size_t length = put_values(to, line, NULL);
	char *out = length < KEEPALIVED_BYTES ? malloc(length + 1) : NULL;
	if (out == NULL)
		return false;
	(void)put_values(to, line, out);
	out[length] = '\0';
	const bool fits = expand_text(to, out, depth + 1);
	free(out);
	return fits;
}

/* Reads one line, joining those that end in a backslash. */
static bool expand_line(struct expansion *to, char *line, unsigned depth)
{
	const char *at = line + strspn(line, BLANKS);
	while (*at == '@')
		if (!is_for_us(to, &at))
			return true;
	const char *value = value_in(at);
	if (value != NULL)
		return define(to, at, value, at + strlen(at));
	if (depth < EXPANSIONS_MAX && has_parameter(to, at))
		return replace(to, at, depth);
	for (char *end = strchr(line, '\n'); end != NULL; end = strchr(end, '\n'))
		*end = ' ';
	return add(to, at, strlen(at)) && add(to, "\n", 1);
}

static bool expand_text(struct expansion *to, const char *text, unsigned depth)
{
	char *line = malloc(strlen(text) + 1);
	to->work += strlen(text) + WORK_EACH;
	bool fits = line != NULL && to->work < WORK_MAX;
	while (fits && *text != '\0') {
		size_t used = 0;
		for (bool is_continued = true; is_continued && *text != '\0';) {
			const char *end = end_of_line(text);
			is_continued = end > text && end[-1] == '\\' && *end == '\n';
			const size_t length = (size_t)(end - text) - is_continued;
			memcpy(line + used, text, length);
			used += length;
			if (is_continued)
				line[used++] = '\n';
			text = end + strcspn(end, "\n");
			text += *text == '\n';
		}
		line[used] = '\0';
		fits = expand_line(to, line, depth);
	}
	free(line);
	return fits;
}

bool expand(struct expansion *expansion, const char *text)
{
	return expand_text(expansion, text, 0);
}

/* --- the tree: as in keepalived, a brace may open on the next line, and a line may hold several
 * statements */

/* Far more than files have, and few enough to compare each line with each other. */
enum { DEPTH_MAX = 16, LINES_MAX = 16 * 1024, WORDS_MAX = 64 };

/* Where the next line goes, and what is open. */
struct reader {
	struct tree *tree;
	size_t count, used;
	struct block *open[DEPTH_MAX];
	struct block **end[DEPTH_MAX + 1]; /* of the list on each level */
	unsigned depth;
	struct block *line; /* to which more words belong */
	struct block *last; /* to which a brace belongs */
};

/* A backslash before a letter or digit is kept: it has a meaning in scripts. */
static const char *read_word(struct reader *reader, const char *at)
{
	char quote = '\0';
	for (; *at != '\0' && *at != '\n'; at++) {
		if (quote == '\0' && (strchr(BLANKS, *at) != NULL || *at == '{' || *at == '}'))
			break;
		if (*at == '\\' && (at[1] == '"' || at[1] == '\'' || at[1] == '\\'))
			reader->tree->words[reader->used++] = *++at;
		else if (*at == quote || (quote == '\0' && (*at == '"' || *at == '\'')))
			quote = quote == '\0' ? *at : '\0';
		else
			reader->tree->words[reader->used++] = *at;
	}
	reader->tree->words[reader->used++] = '\0';
	return at;
}

static enum code add_word(struct reader *reader, const char **at, struct error *error)
{
	if (reader->line == NULL) {
		if (reader->count == LINES_MAX)
			return error_set(error, CODE_TOO_LARGE, "more than %d lines", LINES_MAX);
		struct block *line = &reader->tree->blocks[reader->count++];
		line->words = reader->tree->words + reader->used;
		*reader->end[reader->depth] = line;
		reader->end[reader->depth] = &line->next;
		reader->line = reader->last = line;
	}
	if (reader->line->word_count++ == WORDS_MAX)
		return error_set(error, CODE_TOO_LARGE,
		                 "more than %d words in the line that begins with '%.60s'",
		                 WORDS_MAX, reader->line->words);
	*at = read_word(reader, *at);
	return CODE_OK;
}

static enum code open_block(struct reader *reader, struct error *error)
{
	struct block *block = reader->last;
	if (block == NULL)
		return error_set(error, CODE_INVALID, "a '{' has no keyword before it");
	if (reader->depth == DEPTH_MAX)
		return error_set(error, CODE_TOO_LARGE, "more than %d nested blocks", DEPTH_MAX);
	reader->open[reader->depth++] = block;
	reader->end[reader->depth] = &block->inner;
	reader->line = reader->last = NULL;
	return CODE_OK;
}

static enum code close_block(struct reader *reader, struct error *error)
{
	if (reader->depth == 0)
		return error_set(error, CODE_INVALID,
		                 "a '}' closes nothing, after the line that begins with '%.60s'",
		                 reader->count > 0 ? reader->tree->blocks[reader->count - 1].words
		                                   : "");
	reader->depth--;
	reader->line = reader->last = NULL;
	return CODE_OK;
}

enum code tree_read(const char *text, struct tree *tree, struct error *error)
{
	const size_t length = strlen(text);
	struct reader reader = {.tree = tree, .end = {&tree->first}};
	enum code code = CODE_OK;
	*tree = (struct tree){.words = malloc(length + 1),
	                      .blocks = calloc(length / 2 + 1, sizeof *tree->blocks)};
	if (tree->words == NULL || tree->blocks == NULL)
		return error_set(error, CODE_SYSTEM, "no memory");
	for (const char *at = text; code == CODE_OK && *at != '\0';) {
		if (*at == '{' || *at == '}')
			code =
			    *at++ == '{' ? open_block(&reader, error) : close_block(&reader, error);
		else if (*at == '\n')
			reader.line = NULL, at++;
		else if (strchr(BLANKS, *at) != NULL)
			at++;
		else
			code = add_word(&reader, &at, error);
	}
	if (code == CODE_OK && reader.depth > 0)
		return error_set(error, CODE_INVALID, "no '}' closes the block '%.60s%s%.60s'",
		                 reader.open[reader.depth - 1]->words,
		                 reader.open[reader.depth - 1]->word_count > 1 ? " " : "",
		                 block_word(reader.open[reader.depth - 1], 1));
	return code;
}

void tree_free(struct tree *tree)
{
	free(tree->words);
	free(tree->blocks);
	*tree = (struct tree){0};
}

const char *block_word(const struct block *block, unsigned index)
{
	const char *word = block->words;
	if (index >= block->word_count)
		return "";
	while (index-- > 0)
		word += strlen(word) + 1;
	return word;
}

const struct block *block_find(const struct block *list, const char *keyword)
{
	while (list != NULL && strcmp(list->words, keyword) != 0)
		list = list->next;
	return list;
}

const struct block *block_again(const struct block *block)
{
	return block_find(block->next, block->words);
}

const struct block *block_named(const struct block *list, const char *keyword, const char *name)
{
	const struct block *at = block_find(list, keyword);
	while (at != NULL && strcmp(block_word(at, 1), name) != 0)
		at = block_again(at);
	return at;
}

const char *block_value(const struct block *list, const char *keyword)
{
	const struct block *found = block_find(list, keyword);
	return found != NULL ? block_word(found, 1) : "";
}

bool block_is_same(const struct block *one, const struct block *other)
{
	bool is_same = one->word_count == other->word_count;
	for (unsigned i = 0; i < one->word_count && is_same; i++)
		is_same = strcmp(block_word(one, i), block_word(other, i)) == 0;
	return is_same;
}
