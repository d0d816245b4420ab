/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Every type of resource has a whole row: a word of its own, and only keys that there are.
 */
#include <check.h>
#include <string.h>

#include "config/digest.h"
#include "config/resource_type.h"
#include "config/schema.h"
#include "tests/suite.h"

START_TEST(every_type_has_a_word_of_its_own)
{
	ck_assert_ptr_nonnull(type_word((enum resource_type)_i));
	for (int other = 0; other < _i; other++)
		ck_assert_str_ne(type_word((enum resource_type)_i),
		                 type_word((enum resource_type)other));
}
END_TEST

START_TEST(every_type_has_an_identity)
{
	const struct config_resource resource = {.type = (enum resource_type)_i};
	ck_assert(type_at(resource.type)->identity != NULL);
	ck_assert_uint_eq(digest_identity(&resource),
	                  (uint32_t)type_at(resource.type)->identity(&resource));
}
END_TEST

START_TEST(every_type_has_keys_and_defaults_of_rows_that_there_are)
{
	const struct type *type = type_at((enum resource_type)_i);
	ck_assert_ptr_nonnull(type->keys[0].key);
	for (size_t i = 0; i < TYPE_KEYS_MAX && type->keys[i].key != NULL; i++) {
		const struct row *row = row_find(SECTION_RESOURCE, type->keys[i].key);
		ck_assert_msg(row != NULL, "%s has no key %s", type->word, type->keys[i].key);
		ck_assert(!row->required); /* the type says it */
	}
	for (size_t i = 0; i < TYPE_DEFAULTS_MAX && type->defaults[i].key != NULL; i++) {
		const struct row *row = row_find(SECTION_RESOURCE, type->defaults[i].key);
		ck_assert_msg(row != NULL, "%s has no key %s", type->word, type->defaults[i].key);
		ck_assert(row_has_type(row, (enum resource_type)_i));
	}
}
END_TEST

START_TEST(a_row_is_typed_if_a_type_names_it)
{
	const struct row *row = schema_row((size_t)_i);
	bool is_named = false;
	for (enum resource_type type = 0; type < RESOURCE_TYPES; type++)
		is_named = is_named || type_key(type, row->key) != NULL;
	ck_assert_msg(row_is_typed(row) == (is_named && row_is_in(row, SECTION_RESOURCE)), "%s",
	              row->key);
}
END_TEST

/* The look-ups rely on the order of the table. */
START_TEST(every_row_of_a_section_is_found)
{
	const enum section_kind kind = (enum section_kind)_i;
	const struct row *row = NULL;
	for (size_t i = 0; i < schema_count(); i++) {
		if (!row_is_in(schema_row(i), kind))
			continue;
		row = row_next(kind, row);
		ck_assert_msg(row == schema_row(i), "%s is out of order", schema_row(i)->key);
		ck_assert_ptr_eq(row_find(kind, row->key), row);
	}
	ck_assert_ptr_null(row_next(kind, row));
}
END_TEST

int main(void)
{
	const struct suite suite = {
	    .name = "type",
	    .loops = {{every_type_has_a_word_of_its_own, RESOURCE_TYPES},
	              {every_type_has_an_identity, RESOURCE_TYPES},
	              {every_type_has_keys_and_defaults_of_rows_that_there_are, RESOURCE_TYPES},
	              {a_row_is_typed_if_a_type_names_it, (int)schema_count()},
	              {every_row_of_a_section_is_found, SECTIONS}},
	};
	return suite_run(&suite, NULL);
}
