/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the nearest word by Damerau-Levenshtein distance: swapping two neighbours is one edit.
 */
#include "config/suggest.h"
#include "config/value.h"

#include <stdio.h>
#include <string.h>

static unsigned least(unsigned a, unsigned b)
{
	return a < b ? a : b;
}

/* Returns the edit distance between `a` and `b`, which are both shorter than GUESS_WORD_BYTES.
 * Keeps three rows of the table. The minimum of a row never decreases, so the search stops once the
 * minimum reaches `enough`. */
static unsigned distance(const char *a, size_t a_length, const char *b, size_t b_length,
                         unsigned enough)
{
	unsigned rows[3][GUESS_WORD_BYTES];
	for (unsigned j = 0; j <= b_length; j++)
		rows[0][j] = j;
	for (unsigned i = 1; i <= a_length; i++) {
		const unsigned *above = rows[(i - 1) % 3];
		unsigned *row = rows[i % 3], smallest = i;
		row[0] = i;
		for (size_t j = 1; j <= b_length; j++) {
			unsigned change = above[j - 1] + (a[i - 1] != b[j - 1]);
			row[j] = least(change, least(above[j], row[j - 1]) + 1);
			if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
				row[j] = least(row[j], rows[(i - 2) % 3][j - 2] + 1);
			smallest = least(smallest, row[j]);
		}
		if (smallest >= enough)
			return enough;
	}
	return rows[a_length % 3][b_length];
}

static uint64_t letter_bit(char letter)
{
	return UINT64_C(1) << ((unsigned char)letter % 64);
}

/* A cheap lower bound of the distance: each letter that the word lacks needs an edit. */
static unsigned strange_letters(const struct guess *guess, const char *name)
{
	const uint64_t letters = guess->letters;
	unsigned count = 0;
	for (; *name != '\0'; name++)
		count += (letters & letter_bit(*name)) == 0;
	return count;
}

struct guess guess_of(const char *word)
{
	size_t length = strlen(word);
	/* Allow one edit in three letters, and none in a single letter. */
	unsigned limit = length <= 3 ? 1 : (unsigned)(length / 3);
	uint64_t letters = 0;
	for (size_t i = 0; i < length; i++)
		letters |= letter_bit(word[i]);
	return (struct guess){.letters = letters,
	                      .word = word,
	                      .typed = length,
	                      .distance = length < 2 ? 0 : limit + 1};
}

static void list_add(struct guess *guess, const char *text, size_t length)
{
	memcpy(guess->list + guess->listed, text, length + 1);
	guess->listed += length;
}

static void list_name(struct guess *guess, const char *name, size_t length)
{
	static const char comma[] = ", ", ending[] = ", ...";
	const size_t used = guess->listed;
	if (used + strlen(comma) + length + sizeof ending <= sizeof guess->list) {
		if (used > 0)
			list_add(guess, comma, strlen(comma));
		list_add(guess, name, length);
	} else if (used > 0 && guess->list[used - 1] != '.') {
		/* Each name has left room for the ellipsis. */
		list_add(guess, ending, strlen(ending));
	}
}

void guess_offer(struct guess *guess, const char *name)
{
	const size_t typed = guess->typed, length = strlen(name);
	if (length == 0)
		return; /* a section whose name was refused */
	list_name(guess, name, length);
	/* The difference in length is also a lower bound of the edit distance. */
	if (typed >= GUESS_WORD_BYTES || length >= GUESS_WORD_BYTES ||
	    (typed > length ? typed - length : length - typed) >= guess->distance ||
	    strange_letters(guess, name) >= guess->distance)
		return;
	unsigned away = distance(guess->word, typed, name, length, guess->distance);
	if (away < guess->distance) {
		guess->distance = away;
		memcpy(guess->best, name, length + 1);
	}
}

void guess_sentence(const struct guess *guess, char out[GUESS_SENTENCE_BYTES])
{
	if (*guess->best != '\0')
		snprintf(out, GUESS_SENTENCE_BYTES, "did you mean '%s'?", guess->best);
	else if (*guess->list != '\0')
		snprintf(out, GUESS_SENTENCE_BYTES, "expected one of %s", guess->list);
	else
		snprintf(out, GUESS_SENTENCE_BYTES, "none is defined");
}

enum code guess_refuse_section(const struct guess *guess, const char *what, struct error *error)
{
	char sentence[GUESS_SENTENCE_BYTES];
	guess_sentence(guess, sentence);
	return error_set(error, CODE_INVALID, "the file has no section [%s %s]; %s", what,
	                 excerpt_of(guess->word).text, sentence);
}
