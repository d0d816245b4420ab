/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Rows, and the bounded text that they are written into. The run records test the keyed lines.
 */
#include "daemon/base/keyvalue.h"

#include <check.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/base/buffer.h"
#include "proto/base/count.h"
#include "tests/suite.h"

struct sample {
	char name[6];
	uint16_t number;
	uint8_t digest[2];
};

static const struct keyvalue_field fields[] = {
    {"name", KEYVALUE_TEXT, offsetof(struct sample, name), 6},
    {"number", KEYVALUE_NUMBER, offsetof(struct sample, number), 2},
    {"digest", KEYVALUE_HEX, offsetof(struct sample, digest), 2},
};
static const struct keyvalue_format row = {nullptr, fields, COUNT_OF(fields), COUNT_OF(fields)};

START_TEST(rows_are_read_as_they_were_written)
{
	const struct sample samples[] = {{"a b\n%", 65535, {0xab, 0}}, {"", 0, {0, 1}}};
	struct buffer file = {0};
	for (size_t i = 0; i < COUNT_OF(samples); i++)
		keyvalue_add(&row, &samples[i], &file);
	ck_assert_str_eq(file.text, "a%20b%0a%25 65535 ab00\n 0 0001\n");
	char *rest = file.text;
	for (size_t i = 0; i < COUNT_OF(samples); i++) {
		struct sample found = {0};
		ck_assert(keyvalue_read(&row, &rest, &found));
		ck_assert_int_eq(memcmp(&found, &samples[i], sizeof found), 0);
	}
	ck_assert(!keyvalue_read(&row, &rest, &(struct sample){0}));
	ck_assert_ptr_null(rest);
	buffer_clear(&file);
}
END_TEST

static const char *const damaged[] = {
    "",          "a",         "a 1",          "a 1 ab",        "a 1 ab000",  "a 1 ab0g",
    "a 1 ab00g", "a -1 ab00", "a 65536 ab00", "abcdef 1 ab00", "a%2 1 ab00", "a  1 ab00"};

START_TEST(a_damaged_row_is_skipped_and_one_without_its_newline_is_refused)
{
	char file[64], *rest = file;
	struct sample found;
	(void)snprintf(file, sizeof file, "%s\nb 2 0102\nc 3 0304", damaged[_i]);
	ck_assert(!keyvalue_read(&row, &rest, &found));
	ck_assert(keyvalue_read(&row, &rest, &found));
	ck_assert_str_eq(found.name, "b");
	ck_assert(!keyvalue_read(&row, &rest, &found));
}
END_TEST

START_TEST(a_text_is_cut_at_its_size_and_knows_its_whole_length)
{
	static const char whole[] = "ab, 12c";
	char bytes[] = "################";
	const size_t size = (size_t)_i + 1, length = size < sizeof whole ? size - 1 : strlen(whole);
	struct text text = text_begin(bytes, size);
	text_add(&text, "ab");
	text_format(&text, ", %d", 12);
	text_add_char(&text, 'c');
	ck_assert_uint_eq(text.wanted, strlen(whole));
	ck_assert_uint_eq(text.length, length);
	ck_assert_uint_eq(strlen(bytes), length);
	ck_assert_mem_eq(bytes, whole, length);
	ck_assert(text_is_whole(&text) == (size >= sizeof whole));
	ck_assert_int_eq(bytes[size], '#');
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {rows_are_read_as_they_were_written};
	const struct suite suite = {
	    .name = "keyvalue",
	    .loops = {{a_damaged_row_is_skipped_and_one_without_its_newline_is_refused,
	               COUNT_OF(damaged)},
	              {a_text_is_cut_at_its_size_and_knows_its_whole_length, 10}},
	};
	return suite_run(&suite, tests);
}
