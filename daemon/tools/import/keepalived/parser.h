/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The parser of keepalived.conf(5). It handles the syntax only, and interprets no keywords.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/config.h"
#include "proto/base/error.h"

/* --- the text as one host reads it: without comments and other hosts' lines, with parameters
 * expanded */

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
	char ids[MEMBERS_MAX][NAME_BYTES]; /* the hosts named by @host, in order */
	unsigned parameter_count;
	struct parameter parameters[PARAMETERS_MAX];
	size_t used;
	char memory[PARAMETER_BYTES];
	size_t work; /* roughly the bytes processed */
	size_t length;
	char text[KEEPALIVED_BYTES]; /* with the zero */
};

/* Fills *expansion, which must be zeroed except for its id. Sequences (~SEQ) are not expanded.
 * Returns false if the result is too large. */
bool expand(struct expansion *expansion, const char *text);

struct block {
	unsigned word_count; /* at least 1 */
	const char *words;   /* consecutive, each NUL-terminated */
	struct block *inner, *next;
};

struct tree {
	struct block *first; /* NULL: there is no line */
	char *words;         /* owned, like the next */
	struct block *blocks;
};

/* Parses expanded text. An error names the unbalanced brace. Free *tree even after an error. */
enum code tree_read(const char *text, struct tree *tree, struct error *error);
void tree_free(struct tree *tree);

/* The word of this index, the keyword being 0; "" if there are fewer. */
const char *block_word(const struct block *block, unsigned index);
/* The first line of a list (which may be NULL) with this keyword, or NULL. */
const struct block *block_find(const struct block *list, const char *keyword);
/* The next one after `block` that has the same keyword. */
const struct block *block_again(const struct block *block);
/* The first line of a list with this keyword and argument. */
const struct block *block_named(const struct block *list, const char *keyword, const char *name);
/* Whether two lines have the same words, whatever is in their braces. */
bool block_is_same(const struct block *one, const struct block *other);
/* The argument of a keyword in a list, or "". */
const char *block_value(const struct block *list, const char *keyword);
