/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When a heartbeat of several pages counts as heard.
 */
#include <check.h>

#include "proto/wire/page_set.h"
#include "tests/suite.h"

enum { PAGES = 8 };

/* Numbers of pages in the order in which they arrive, up to a 0. Every third, as 10 and 13, is the
 * first of its heartbeat. */
static bool hears(const uint64_t seqs[PAGES])
{
	struct page_set whole = {0};
	for (unsigned i = 0; i < PAGES && seqs[i] != 0; i++)
		page_set_add(&whole, (struct stamp){1, seqs[i]}, seqs[i] % 3 == 1);
	return page_set_is_complete(&whole);
}

START_TEST(all_pages_from_one_first_page_to_the_next_are_a_heartbeat)
{
	ck_assert(hears((uint64_t[PAGES]){10, 11, 12, 13}));
	ck_assert(hears((uint64_t[PAGES]){9, 10, 11, 12, 13, 15, 17, 40}));
}
END_TEST

START_TEST(a_heartbeat_with_a_page_missing_is_none)
{
	ck_assert(!hears((uint64_t[PAGES]){10, 11, 12}));
	ck_assert(!hears((uint64_t[PAGES]){10, 12, 13}));
	ck_assert(!hears((uint64_t[PAGES]){10, 11, 13, 14, 16}));
	ck_assert(!hears((uint64_t[PAGES]){11, 12, 13, 14, 15}));
}
END_TEST

START_TEST(pages_may_overtake_each_other)
{
	ck_assert(hears((uint64_t[PAGES]){13, 12, 10, 11}));
	ck_assert(hears((uint64_t[PAGES]){12, 13, 11, 10}));
}
END_TEST

START_TEST(a_page_too_old_for_the_window_does_not_count)
{
	ck_assert(!hears((uint64_t[PAGES]){10, 11, 12, 99, 13}));
	ck_assert(!hears((uint64_t[PAGES]){10, 11, 12, 1000, 13}));
}
END_TEST

START_TEST(another_life_begins_anew)
{
	struct page_set whole = {0};
	page_set_add(&whole, (struct stamp){1, 10}, true);
	page_set_add(&whole, (struct stamp){2, 11}, true);
	ck_assert(!page_set_is_complete(&whole));
	page_set_add(&whole, (struct stamp){2, 12}, true);
	ck_assert(page_set_is_complete(&whole));
}
END_TEST

START_TEST(a_heartbeat_counts_until_its_first_page_leaves_the_window)
{
	ck_assert(hears((uint64_t[PAGES]){10, 11, 12, 13, 10 + LOSS_WINDOW - 1}));
	ck_assert(!hears((uint64_t[PAGES]){10, 11, 12, 13, 10 + LOSS_WINDOW}));
}
END_TEST

/* The heartbeat from 73 to 76 lacks a page each time; 74 is 10 + LOSS_WINDOW. */
START_TEST(a_page_does_not_stand_in_for_the_one_a_window_later)
{
	ck_assert(!hears((uint64_t[PAGES]){10, 11, 12, 76, 73}));
	ck_assert(!hears((uint64_t[PAGES]){10, 74, 75, 76}));
	ck_assert(!hears((uint64_t[PAGES]){74, 10, 75, 76}));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    all_pages_from_one_first_page_to_the_next_are_a_heartbeat,
	    a_heartbeat_with_a_page_missing_is_none,
	    pages_may_overtake_each_other,
	    a_page_too_old_for_the_window_does_not_count,
	    another_life_begins_anew,
	    a_heartbeat_counts_until_its_first_page_leaves_the_window,
	    a_page_does_not_stand_in_for_the_one_a_window_later,
	};
	return suite_run(&(struct suite){.name = "page_set"}, tests);
}
