/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/wire/path.c: the loss and the round trips of one path.
 */
#include "proto/wire/path.h"

#include <check.h>

#include "tests/suite.h"

enum { BATCH = 16 }; /* of round trips: see path_quickest */

static void hear(struct path *path, uint64_t first, uint64_t last)
{
	for (uint64_t seq = first; seq <= last; seq++)
		path_arrival(path, (struct stamp){1, seq}, (struct instant){0});
}

static uint8_t loss_at(const struct path *path, uint64_t seq)
{
	return path_loss(path, (struct stamp){1, seq});
}

static void measure(struct path *path, int times, int64_t ns)
{
	for (int i = 0; i < times; i++)
		path_round_trip(path, (struct span){ns});
}

START_TEST(a_path_that_brought_nothing_of_this_incarnation_loses_everything)
{
	struct path path = {0};
	ck_assert_uint_eq(path_loss(&path, (struct stamp){0, 0}), 100);
	hear(&path, 1, 5);
	ck_assert_uint_eq(path_loss(&path, (struct stamp){2, 5}), 100);
}
END_TEST

START_TEST(loss_is_counted_from_the_first_page_that_arrived)
{
	struct path path = {0};
	hear(&path, 101, 101);
	ck_assert_uint_eq(loss_at(&path, 101), 0);
	hear(&path, 104, 104);
	ck_assert_uint_eq(loss_at(&path, 104), 50);
}
END_TEST

START_TEST(a_late_page_is_not_lost_and_counts_once)
{
	struct path path = {0};
	hear(&path, 1, 1);
	hear(&path, 4, 4);
	hear(&path, 1, 2);
	ck_assert_uint_eq(loss_at(&path, 4), 25);
}
END_TEST

START_TEST(what_only_other_paths_bring_is_lost_on_this_one)
{
	struct path path = {0};
	hear(&path, 1, 300);
	ck_assert_uint_eq(loss_at(&path, 300), 0);
	ck_assert_uint_eq(loss_at(&path, 300 + LOSS_WINDOW / 4), 25);
	ck_assert_uint_eq(loss_at(&path, 300 + LOSS_WINDOW), 100);
}
END_TEST

START_TEST(after_a_window_of_silence_only_new_pages_count)
{
	struct path path = {0};
	const uint64_t back = 100 + LOSS_WINDOW, last = back + LOSS_WINDOW / 4 - 1;
	hear(&path, 1, 100);
	hear(&path, back, last);
	ck_assert_uint_eq(loss_at(&path, last), 75);
}
END_TEST

START_TEST(a_round_trip_may_take_no_time_but_not_less)
{
	struct path path = {0};
	measure(&path, 1, -1);
	ck_assert(!path.has_rtt);
	measure(&path, 1, 0);
	ck_assert(path.has_rtt);
}
END_TEST

START_TEST(the_quickest_round_trip_is_known_after_sixteen)
{
	struct path path = {0};
	measure(&path, BATCH - 2, 500);
	measure(&path, 1, 300);
	ck_assert_int_eq(path_quickest(&path).ns, 0);
	measure(&path, 1, 400);
	ck_assert_int_eq(path_quickest(&path).ns, 300);
}
END_TEST

START_TEST(a_path_is_quicker_at_once_and_slower_only_after_sixteen_round_trips)
{
	struct path path = {0};
	measure(&path, BATCH, 300);
	measure(&path, BATCH - 1, 900);
	ck_assert_int_eq(path_quickest(&path).ns, 300);
	measure(&path, 1, 900);
	ck_assert_int_eq(path_quickest(&path).ns, 900);
	measure(&path, 1, 200);
	ck_assert_int_eq(path_quickest(&path).ns, 200);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_path_that_brought_nothing_of_this_incarnation_loses_everything,
	    loss_is_counted_from_the_first_page_that_arrived,
	    a_late_page_is_not_lost_and_counts_once,
	    what_only_other_paths_bring_is_lost_on_this_one,
	    after_a_window_of_silence_only_new_pages_count,
	    a_round_trip_may_take_no_time_but_not_less,
	    the_quickest_round_trip_is_known_after_sixteen,
	    a_path_is_quicker_at_once_and_slower_only_after_sixteen_round_trips,
	};
	return suite_run(&(struct suite){.name = "path"}, tests);
}
