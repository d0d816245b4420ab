/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds rows in the table of schema.c, by the order in which they stand there. Knows no key.
 */
#include <string.h>

#include "config/schema.h"

enum {
	ALL_SECTIONS = (1 << SECTIONS) - 1,
	MEMBER_SECTIONS = 1 << SECTION_NODE | 1 << SECTION_WITNESS,
};

/* The first row of a section of this kind, or of those whose rows are mixed with its own. */
static const struct row *first_near(enum section_kind kind)
{
	const struct row *rows = schema_row(0);
	const unsigned least = 1U << (kind == SECTION_WITNESS ? SECTION_NODE : kind);
	size_t low = 0, high = ROWS;
	while (low < high) {
		const size_t middle = (low + high) / 2;
		if ((rows[middle].sections & ALL_SECTIONS) < least)
			low = middle + 1;
		else
			high = middle;
	}
	return rows + low;
}

static unsigned sections_near(enum section_kind kind)
{
	return (MEMBER_SECTIONS >> kind & 1) != 0 ? MEMBER_SECTIONS : 1U << kind;
}

const struct row *row_next(enum section_kind kind, const struct row *row)
{
	const struct row *end = schema_row(0) + ROWS;
	const unsigned kinds = sections_near(kind);
	for (row = row == NULL ? first_near(kind) : row + 1;
	     row < end && (row->sections & kinds) != 0; row++)
		if (row_is_in(row, kind))
			return row;
	return NULL;
}

const char *row_free_part(const struct row *row, const char *key)
{
	if (row->value != VALUE_PARAMETER)
		return NULL;
	const size_t length = strcspn(row->key, ".") + 1;
	if (strncmp(row->key, key, length) != 0)
		return NULL;
	return key[length] == '\0' ? NULL : key + length;
}

const struct row *row_find(enum section_kind kind, const char *key)
{
	const struct row *row = first_near(kind), *end = schema_row(0) + ROWS;
	const unsigned kinds = sections_near(kind);
	const char first = *key;
	for (; row < end && (row->sections & kinds) != 0; row++)
		if (*row->key == first && row_is_in(row, kind) &&
		    (strcmp(row->key, key) == 0 || row_free_part(row, key) != NULL))
			return row;
	return NULL;
}
