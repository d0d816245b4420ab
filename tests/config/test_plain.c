/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Text of others cannot steer a terminal.
 */
#include "config/text.h"

#include <check.h>
#include <stdio.h>
#include <string.h>

#include "tests/proto/random.h"
#include "tests/suite.h"

static const struct {
	const char *text, *plain;
} rows[] = {
    {"", ""},
    {"ready\tin 3 s", "ready\tin 3 s"},
    {"M\xc3\xbcller \xe2\x82\xac \xf0\x9f\x98\x80", "M\xc3\xbcller \xe2\x82\xac \xf0\x9f\x98\x80"},
    {"\x1b[2J", "?[2J"},
    {"one\r\ntwo\x7f", "one  two?"},
    {"\xc2\x9b"
     "2J",
     "??2J"},
    {"\x9b"
     "2J",
     "?2J"},
    {"a\xe2\x80\xae"
     "b",
     "a???b"},
    {"a\xe2\x80\x8b\xef\xbb\xbf", "a??????"},
    {"\xc0\xaf \xed\xa0\x80", "?? ???"},
    {"cut \xe2\x82", "cut ??"},
};

START_TEST(text_of_others_steers_no_terminal_and_reads_as_it_stands)
{
	char text[64];
	(void)snprintf(text, sizeof text, "%s", rows[_i].text);
	plain_make(text);
	ck_assert_str_eq(text, rows[_i].plain);
}
END_TEST

/* Of any bytes: as long as before, and nothing is left to be replaced. */
START_TEST(any_bytes_become_text)
{
	struct random random = random_announced("plain text");
	unsigned wrong = 0;
	for (unsigned i = 0; i < 100000; i++) {
		char text[24], again[24];
		size_t length = random_upto(&random, sizeof text - 1);
		for (size_t at = 0; at < length; at++)
			text[at] = (char)(1 + random_upto(&random, 254));
		text[length] = '\0';
		plain_make(text);
		memcpy(again, text, length + 1);
		plain_make(again);
		wrong += strlen(text) != length || strcmp(text, again) != 0;
		for (size_t at = 0; at < length; at++)
			wrong += (unsigned char)text[at] < ' ' && text[at] != '\t';
	}
	ck_assert_uint_eq(wrong, 0);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    any_bytes_become_text,
	};
	const struct suite suite = {
	    .name = "plain",
	    .loops = {{text_of_others_steers_no_terminal_and_reads_as_it_stands,
	               sizeof rows / sizeof *rows}},
	};
	return suite_run(&suite, tests);
}
