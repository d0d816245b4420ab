/* SPDX-License-Identifier: Apache-2.0 */
/*
 * "Did you mean": suggests the nearest known word for a mistyped one.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

enum { GUESS_WORD_BYTES = 48, GUESS_LIST_BYTES = 176, GUESS_SENTENCE_BYTES = 192 };

struct guess {
	const char *word;     /* borrowed from the caller of guess_of */
	size_t typed, listed; /* the lengths of `word` and `list` */
	uint64_t letters;  /* the letters of `word`, as a set in which some letters share a bit */
	unsigned distance; /* the edit distance from `word` to `best` */
	char best[GUESS_WORD_BYTES]; /* the nearest word so far; "": none is near */
	char list[GUESS_LIST_BYTES]; /* the words offered, as far as they fit */
};

struct guess guess_of(const char *word);
void guess_offer(struct guess *guess, const char *name);

/* Writes a hint for an error message: "did you mean 'address'?", a list of the known words, or
 * "none is defined". */
void guess_sentence(const struct guess *guess, char out[GUESS_SENTENCE_BYTES]);

/* Returns CODE_INVALID, with a message that the word names no section of the kind `what`. */
enum code guess_refuse_section(const struct guess *guess, const char *what, struct error *error);
