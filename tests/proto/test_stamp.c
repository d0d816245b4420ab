/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/base/stamp.c: the order of pages, and which of them one process can have made.
 */
#include <check.h>

#include "proto/base/stamp.h"
#include "tests/suite.h"

START_TEST(stamps_are_ordered_by_incarnation_and_then_by_number)
{
	const struct stamp order[] = {{0, 0}, {1, 5}, {1, UINT64_MAX}, {2, 0}, {2, 5}};
	for (size_t i = 0; i < sizeof order / sizeof *order; i++)
		for (size_t j = 0; j < sizeof order / sizeof *order; j++) {
			ck_assert(stamp_newer(order[i], order[j]) == (i > j));
			ck_assert(stamp_equal(order[i], order[j]) == (i == j));
		}
	END_TEST
}

START_TEST(a_process_keeps_its_incarnation_and_counts_neither_back_nor_far_ahead)
{
	const struct stamp before = {3, 100};
	const uint64_t furthest = before.seq + UINT32_MAX;
	ck_assert(stamp_continues(before, before));
	ck_assert(stamp_continues((struct stamp){3, furthest}, before));
	ck_assert(!stamp_continues((struct stamp){3, furthest + 1}, before));
	ck_assert(!stamp_continues((struct stamp){3, 99}, before));
	ck_assert(!stamp_continues((struct stamp){4, 101}, before));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    stamps_are_ordered_by_incarnation_and_then_by_number,
	    a_process_keeps_its_incarnation_and_counts_neither_back_nor_far_ahead,
	};
	return suite_run(&(struct suite){.name = "stamp"}, tests);
}
