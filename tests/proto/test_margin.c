/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How old the newest page gets that a majority has answered, and in which class that counts.
 */
#include "proto/state/margin.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

/* These peers answer a page that is sent now. */
static void answer(struct solo *s, const char *peers)
{
	for (; *peers != '\0'; peers++)
		margin_hear(solo_step(s), (uint8_t)(*peers - 'A'), s->now);
}

static void expect_class(struct solo *s, int64_t age_ns, unsigned class)
{
	const uint32_t before = s->m.margin.classes[class];
	s->now.ns += age_ns;
	answer(s, "BE");
	ck_assert_uint_eq(s->m.margin.classes[class], before + 1);
}

START_TEST(a_class_reaches_from_the_limit_before_it_to_its_own)
{
	struct solo *s = solo_new();
	answer(s, "BE");
	expect_class(s, 1, 0);
	for (unsigned i = 1; i < MARGIN_CLASSES; i++) {
		expect_class(s, margin_limit(i - 1).ns + 1, i);
		expect_class(s, margin_limit(i).ns, i);
	}
	free(s);
}
END_TEST

START_TEST(the_last_class_takes_all_that_is_longer)
{
	struct solo *s = solo_new();
	answer(s, "BE");
	expect_class(s, 10 * margin_limit(MARGIN_CLASSES - 1).ns, MARGIN_CLASSES - 1);
	free(s);
}
END_TEST

START_TEST(each_answer_of_a_majority_after_the_first_is_counted_once)
{
	const struct row {
		const char *voters, *answering;
		uint64_t count;
	} rows[] = {
	    {"ABCDE", "BE", 2}, {"ABCDE", "BCDE", 2}, {"ABCDE", "B", 0},
	    {"ABCD", "BE", 0},  {"BCDE", "BE", 0},    {"BCDE", "BCE", 2},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		solo_set_voters(s, row->voters);
		for (unsigned page = 0; page < 3; page++) {
			answer(s, row->answering);
			solo_wait(s, HEARTBEAT_MS);
		}
		ck_assert_msg(s->m.margin.count == row->count, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_late_or_empty_echo_takes_no_answer_back)
{
	struct solo *s = solo_new();
	answer(s, "B");
	margin_hear(solo_step(s), B, solo_after(s, -HEARTBEAT_MS));
	margin_hear(solo_step(s), B, INSTANT_PAST);
	answer(s, "C");
	ck_assert_int_eq(s->m.margin.majority.ns, s->now.ns);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_class_reaches_from_the_limit_before_it_to_its_own,
	    the_last_class_takes_all_that_is_longer,
	    each_answer_of_a_majority_after_the_first_is_counted_once,
	    a_late_or_empty_echo_takes_no_answer_back,
	};
	return suite_run(&(struct suite){.name = "margin"}, tests);
}
