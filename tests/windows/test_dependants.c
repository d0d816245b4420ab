/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The order in which services are stopped.
 */
#include "daemon/platform/windows/service/scm.h"

#include <check.h>

#include "tests/suite.h"

static const struct dependants_row rows[] = {
    {L"Web", L"Database\0Cache\0"},
    {L"Database", L"Disk\0+Network\0"},
    {L"Mail", L"Network\0"},
    {L"Cache", L"DATABASE\0"},
    {L"Disk", L""},
};
enum { ROWS = sizeof rows / sizeof *rows };

START_TEST(who_needs_others_is_stopped_first)
{
	size_t order[ROWS];
	ck_assert_uint_eq(dependants_of(rows, ROWS, L"disk", order), 3);
	ck_assert_uint_eq(order[0], 0); /* Web needs both of the others */
	ck_assert_uint_eq(order[1], 3);
	ck_assert_uint_eq(order[2], 1);
}
END_TEST

START_TEST(a_service_that_nobody_needs_has_no_order)
{
	size_t order[ROWS];
	ck_assert_uint_eq(dependants_of(rows, ROWS, L"Web", order), 0);
	ck_assert_uint_eq(dependants_of(rows, ROWS, L"Disk drive", order), 0);
}
END_TEST

/* Windows makes none, and yet it must end. */
START_TEST(a_circle_ends)
{
	static const struct dependants_row circle[] = {{L"a", L"b\0"}, {L"b", L"a\0"}};
	size_t order[2];
	ck_assert_uint_le(dependants_of(circle, 2, L"a", order), 2);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    who_needs_others_is_stopped_first,
	    a_service_that_nobody_needs_has_no_order,
	    a_circle_ends,
	};
	return suite_run(&(struct suite){.name = "dependants"}, tests);
}
