/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as the files of keepalived of two hosts, with a zero between them. One word, which the
 * bytes choose, is then replaced: that must change the output.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/fuzz/imported.h"
#include "tools/import/keepalived/import.h"
#include "tools/import/keepalived/parser.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const char UNHEARD[] = "unheard";

/* Returns the line inside `block` that has the word, or NULL. */
static const struct block *line_with(const struct block *block, const struct word *word)
{
	for (const struct block *line = block->inner; line != NULL; line = line->next) {
		const bool has_word = word >= line->words && word < line->words + line->word_count;
		const struct block *found = has_word ? line : line_with(line, word);
		if (found != NULL)
			return found;
	}
	return NULL;
}

/* Returns the end of a row of the remarks. A long row continues on lines that are indented more. */
static const char *end_of_row(const char *row)
{
	static const char continued[] = "\n;         ";
	const char *end = row + strcspn(row, "\n");
	while (strncmp(end, continued, sizeof continued - 1) == 0)
		end += 1 + strcspn(end + 1, "\n");
	return end;
}

/* Returns whether the remarks hide a part of this line, because that part may be a secret. */
static bool is_hidden(const struct keepalived *import, unsigned host, const struct block *line)
{
	char place_bytes[CONFIG_LINE_BYTES];
	struct text place = text_begin(place_bytes, sizeof place_bytes);
	keepalived_place(&import->sources[import->hosts[host].source], line->line, &place);
	text_format(&place, ":");
	for (const char *row = import->sheet.remarks; (row = strstr(row, place.bytes)) != NULL;
	     row++) {
		const char *mark = strstr(row, "(hidden)");
		if (mark != NULL && mark < end_of_row(row))
			return true;
	}
	return false;
}

/* Returns false, and replaces nothing, if the output of `first` hides the word's line. */
static bool replace_word(const struct keepalived *first, struct keepalived *import, size_t choice)
{
	const unsigned host = (unsigned)(choice % import->host_count);
	const struct tree *tree = &import->hosts[host].tree;
	struct word *word = &tree->words[choice / import->host_count % tree->word_count];
	const struct block *line = line_with(tree->root, word);
	if (line == NULL)
		abort();
	if (is_hidden(first, host, line))
		return false;
	word->text = UNHEARD;
	return true;
}

static bool is_same(const struct sheet *one, const struct sheet *other)
{
	return memcmp(one->text, other->text, sizeof one->text) == 0 &&
	       memcmp(one->remarks, other->remarks, sizeof one->remarks) == 0;
}

/* Prints the word that made no difference, with the words before it, and ends the run. `host_count`
 * is the number of hosts before the translation, which adds those that have no file. */
static void fail_for_word(const struct keepalived *first, size_t choice, unsigned host_count)
{
	const struct tree *tree = &first->hosts[choice % host_count].tree;
	const size_t index = choice / host_count % tree->word_count;
	(void)fprintf(stderr, "The last of these words of host %zu makes no difference:\n",
	              choice % host_count);
	for (size_t i = index > 20 ? index - 20 : 0; i <= index; i++)
		(void)fprintf(stderr, "%s%c", tree->words[i].text, i < index ? ' ' : '\n');
	abort();
}

static void check_word(const struct keepalived *first, size_t choice)
{
	static struct keepalived import;
	memset(&import, 0, sizeof import);
	if (keepalived_read(&import, first->sources, first->source_count, NULL) != CODE_OK)
		abort();
	const unsigned host_count = import.host_count;
	if (import.hosts[choice % host_count].tree.word_count > 0 &&
	    replace_word(first, &import, choice) &&
	    keepalived_translate(&import, NULL) == CODE_OK && is_same(&import.sheet, &first->sheet))
		fail_for_word(first, choice, host_count);
	keepalived_free(&import);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct keepalived import;
	size_t choice = 0;
	if (size >= KEEPALIVED_BYTES)
		return 0;
	char *text = calloc(1, size + 2);
	if (text == NULL)
		abort();
	memcpy(text, data, size);
	for (size_t i = 0; i < size; i++)
		choice = choice * 31 + data[i];
	const char *other = text + strlen(text) + 1;
	const struct keepalived_source sources[] = {{.path = "one", .text = text},
	                                            {.path = "other", .text = other}};
	memset(&import, 0, sizeof import);
	if (keepalived_read(&import, sources, *other != '\0' ? 2 : 1, NULL) == CODE_OK &&
	    keepalived_translate(&import, NULL) == CODE_OK) {
		imported_check(&import.sheet);
		if (strstr(text, UNHEARD) == NULL && strstr(other, UNHEARD) == NULL)
			check_word(&import, choice);
	}
	keepalived_free(&import);
	free(text);
	return 0;
}
