/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The parser of keepalived.conf(5). It handles the syntax only, and interprets no keywords. Each
 * word has a mark that is set when it is translated; report.c lists the words without one.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/error.h"

/* --- the text as one host reads it: without comments and other hosts' lines, with parameters
 * expanded */

enum {
	KEEPALIVED_BYTES = CONFIG_FILE_BYTES, /* of the text, before and after */
	PARAMETERS_MAX = 256,
	PARAMETER_BYTES = 64 * 1024, /* names and values, all together */
	LINES_MAX = 16 * 1024,       /* far more than files have, and few enough to compare all */
};

/* Of a line of the text. One that is only passed over has no words in any tree. */
enum line_use { LINE_UNSEEN, LINE_PASSED_OVER, LINE_READ };

struct parameter {
	const char *name, *value;
	unsigned line;
};

struct expansion {
	char id[NAME_BYTES]; /* as after `keepalived -i` */
	uint8_t *uses;       /* borrowed: an enum line_use for each line of the text; may be NULL */
	unsigned line;       /* of the text, from 0 */
	unsigned id_count;
	char ids[MEMBERS_MAX][NAME_BYTES]; /* the hosts named by @host, in order */
	unsigned parameter_count;
	struct parameter parameters[PARAMETERS_MAX];
	size_t used;
	char memory[PARAMETER_BYTES];
	size_t work; /* roughly the bytes processed */
	unsigned line_count;
	unsigned lines[LINES_MAX]; /* for each line of the result, that of the text */
	size_t length;
	char text[KEEPALIVED_BYTES]; /* with the zero */
};

/* Fills *expansion, which is zeroed but for `id` and `uses`. Sequences (~SEQ) are not expanded.
 * Returns false if the result is too large. */
bool expand(struct expansion *expansion, const char *text);

struct word {
	const char *text;
	bool is_used; /* the result does what it says */
};

enum { NOTES_MAX = 6 };

/* A line, and those in its braces. */
struct block {
	unsigned word_count; /* at least 1, except in the root */
	struct word *words;
	unsigned line;                /* of the text, from 0 */
	const char *notes[NOTES_MAX]; /* why it is reported; static */
	struct block *outer, *inner, *next;
};

struct tree {
	struct block
	    *root; /* owned, like the others; its `inner` are the lines outside of braces */
	unsigned last_line; /* of the text: where an error is */
	char *text;
	size_t word_count;
	struct word *words;
};

/* An error names the unbalanced brace. Free *tree even after an error. */
enum code tree_read(const struct expansion *expansion, struct tree *tree, struct error *error);
void tree_free(struct tree *tree);

/* --- looking. All accept a NULL `block`, and set no mark. */

/* The word of this index, the keyword being 0; "" if there are fewer. */
const char *block_word(const struct block *block, unsigned index);
bool block_has(const struct block *block, unsigned index, const char *word);
/* The next line in the braces of `block` with this keyword. `before` is NULL for the first. */
struct block *block_next(const struct block *block, const char *keyword,
                         const struct block *before);
/* The first one with this keyword and argument. */
struct block *block_named(const struct block *block, const char *keyword, const char *name);
/* The last one with this keyword, which is the one that counts for most. */
struct block *block_last(const struct block *block, const char *keyword);
/* The next line in the braces of any line with this keyword, such as an address. */
struct block *block_item(const struct block *block, const char *keyword,
                         const struct block *before);
/* Whether this word is a number within the limits. */
bool block_is_number(const struct block *block, unsigned index, double low, double high,
                     double *number);

/* --- using */

/* As block_word. Marks the word, and the keywords of its line and of the blocks around it. */
const char *block_use(struct block *block, unsigned index);
/* The argument of the last line with this keyword, or "". */
const char *block_use_value(const struct block *block, const char *keyword);
/* The same as a number; `otherwise`, and no mark, if it is none within the limits. */
double block_use_number(const struct block *block, const char *keyword, double low, double high,
                        double otherwise);
/* Whether there is a line with this keyword. */
bool block_use_flag(const struct block *block, const char *keyword);
/* Has the line reported with this static text, even if it is used. */
void block_note(struct block *block, const char *why);
/* Likewise, with all that is in its braces. */
void block_note_all(struct block *block, const char *why);
