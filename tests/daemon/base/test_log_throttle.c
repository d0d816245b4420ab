/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How often a repeated sentence is logged.
 */
#include "daemon/base/log_throttle.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"

static unsigned count_told(struct log_throttle *throttle, const char *text, unsigned times)
{
	unsigned told = 0;
	for (unsigned i = 0; i < times; i++)
		told += log_throttle_is_due(throttle, text);
	return told;
}

START_TEST(a_repeated_sentence_is_logged_more_and_more_rarely)
{
	struct log_throttle throttle = {0};
	ck_assert_uint_eq(count_told(&throttle, "no answer", 2), 2);
	ck_assert_uint_eq(count_told(&throttle, "no answer", 17280 - 2), 13); /* a day of them */
}
END_TEST

START_TEST(another_sentence_is_logged_at_once)
{
	struct log_throttle throttle = {0};
	(void)count_told(&throttle, "no answer", 6);
	ck_assert(log_throttle_is_due(&throttle, "refused"));
	ck_assert(log_throttle_is_due(&throttle, "no answer"));
}
END_TEST

START_TEST(a_long_sentence_is_the_same_as_far_as_it_is_kept)
{
	struct log_throttle throttle = {0};
	char text[2 * LOG_THROTTLE_BYTES];
	memset(text, 'a', sizeof text);
	text[sizeof text - 1] = '\0';
	ck_assert_uint_eq(count_told(&throttle, text, 4), 3);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_repeated_sentence_is_logged_more_and_more_rarely,
	    another_sentence_is_logged_at_once,
	    a_long_sentence_is_the_same_as_far_as_it_is_kept,
	};
	return suite_run(&(struct suite){.name = "log_throttle"}, tests);
}
