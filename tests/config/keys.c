/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Prints the rows of the schema, a line for each type that has one, for the test that compares them
 * with the manual: sections, type or "-" for all, key, facts, separated by tabs.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/field.h"
#include "config/resource_type.h"
#include "config/schema.h"

static void print_sections(const struct row *row)
{
	const char *before = "";
	for (unsigned i = 0; i < SECTIONS; i++) {
		if (!row_is_in(row, (enum section_kind)i))
			continue;
		printf("%s%s", before, section_word((enum section_kind)i));
		before = ",";
	}
}

/* ", fast 20ms, ultra 5ms, wan 1s" */
static void add_other_defaults(const struct row *row, struct text *out)
{
	const bool of_type = row_is_in(row, SECTION_RESOURCE);
	for (unsigned i = 0; i < (of_type ? (unsigned)RESOURCE_TYPES : PRESETS); i++) {
		const char *own = row_default(row, i);
		if (strcmp(own, row->defaults[0]) == 0)
			continue;
		text_add(out, ", ");
		text_add(out, of_type ? type_word((enum resource_type)i)
		                      : preset_word((enum timing_preset)i));
		text_add(out, " ");
		text_add(out, own);
	}
}

/* "duration from 100ms to 24h; default 30s, vip 5s". `type` counts for a typed row. */
static void row_add_facts(const struct row *row, enum resource_type type, struct text *out)
{
	const bool is_typed = row_is_typed(row);
	const char *text = is_typed ? row_default(row, type) : row->defaults[0];
	row_add_value(row, out);
	if (row->low != NULL) {
		text_add(out, " from ");
		text_add(out, row->low);
		text_add(out, " to ");
		text_add(out, row->high);
	}
	if (row_is_required(row, type)) {
		text_add(out, "; required");
		return;
	}
	text_add(out, text == NULL ? "; default: " : "; default ");
	text_add(out, text == NULL ? row->otherwise : text);
	if (text != NULL && !is_typed)
		add_other_defaults(row, out);
}

static void print_row(const struct row *row, const char *word, enum resource_type type)
{
	char facts_bytes[CONFIG_LINE_BYTES];
	struct text facts = text_begin(facts_bytes, sizeof facts_bytes);
	text_clear(&facts);
	row_add_facts(row, type, &facts);
	print_sections(row);
	printf("\t%s\t%s\t%s\n", word, row->key, facts.bytes);
}

int main(void)
{
	for (size_t i = 0; i < schema_count(); i++) {
		const struct row *row = schema_row(i);
		if (!row_is_typed(row))
			print_row(row, "-", 0);
		for (enum resource_type t = 0; row_is_typed(row) && t < RESOURCE_TYPES; t++)
			if (row_has_type(row, t))
				print_row(row, type_word(t), t);
	}
	return EXIT_SUCCESS;
}
