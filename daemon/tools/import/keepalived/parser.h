/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The lines of keepalived.conf(5) as a tree: words, and the lines in the braces behind them. Knows
 * no keywords.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/config.h"
#include "proto/base/error.h"

/* --- expand:
 * The text of keepalived.conf(5) as one host reads it: without comments and without the lines for
 * other hosts, with the values of its parameters. Knows no keywords.
 */

enum {
	KEEPALIVED_BYTES = CONFIG_FILE_BYTES, /* of the text, before and after */
	PARAMETERS_MAX = 256,
	PARAMETER_BYTES = 64 * 1024, /* names and values, all together */
};

struct parameter {
	const char *name, *value;
};

struct expansion {
	char id[NAME_BYTES]; /* as after `keepalived -i` */
	unsigned id_count;
	char ids[MEMBERS_MAX]
		[NAME_BYTES]; /* the hosts that have lines of their own, as they come */
	unsigned parameter_count;
	struct parameter parameters[PARAMETERS_MAX];
	size_t used;
	char memory[PARAMETER_BYTES];
	size_t work; /* about how many bytes were looked at */
	size_t length;
	char text[KEEPALIVED_BYTES]; /* with the zero */
};

/*
 * Fills *expansion, which is all zero but for its id. `text` ends with a zero. Sequences (~SEQ) are
 * left as they stand. False: the result is too large.
 */
bool expand(struct expansion *expansion, const char *text);

struct block {
	unsigned word_count; /* at least 1 */
	const char *words;   /* one behind the other, each with its zero */
	struct block *inner, *next;
};

struct tree {
	struct block *first; /* NULL: there is no line */
	char *words;         /* owned, like the next */
	struct block *blocks;
};

/* `text` is that of an expansion. The text of an error says which block is not closed, or where a
 * brace is too many. After an error, too, *tree has to be freed. */
enum code tree_read(const char *text, struct tree *tree, struct error *error);
void tree_free(struct tree *tree);

/* The word of this index, the keyword being 0; "" if there are fewer. */
const char *block_word(const struct block *block, unsigned index);
/* The first of a list that has this keyword; NULL: none. So is it for an empty list. */
const struct block *block_find(const struct block *list, const char *keyword);
/* The next one after `block` that has the same keyword. */
const struct block *block_again(const struct block *block);
/* The first of a list with this keyword and this word behind it. */
const struct block *block_named(const struct block *list, const char *keyword, const char *name);
/* Whether two lines have the same words, whatever is in their braces. */
bool block_is_same(const struct block *one, const struct block *other);
/* The word behind a keyword in a list; "" if there is none. */
const char *block_value(const struct block *list, const char *keyword);
