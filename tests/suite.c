/* SPDX-License-Identifier: Apache-2.0 */
/*
 * All tests of a program are one case of Check; see suite.h.
 */
#include "tests/suite.h"

#include <stdio.h>
#include <stdlib.h>

enum { EXIT_SKIPPED = 77 }; /* for meson */

enum { MARKS_MAX = 1000 };

void __real__mark_point(const char *file, int line);
void __wrap__mark_point(const char *file, int line);

/* Check writes the place of each passed assertion to a file, to report where a test has crashed.
 * That takes most of the time of a test with millions of assertions, so the marks are limited. */
void __wrap__mark_point(const char *file, int line)
{
	static thread_local unsigned marks;
	if (marks < MARKS_MAX) {
		marks++;
		__real__mark_point(file, line);
	}
}

static TCase *create_case(const struct suite *suite, const TTest *const tests[SUITE_TESTS_MAX])
{
	TCase *all = tcase_create("all");
	if (suite->seconds > 0)
		tcase_set_timeout(all, suite->seconds);
	tcase_add_checked_fixture(all, suite->setup, suite->teardown);
	for (size_t i = 0; tests != NULL && i < SUITE_TESTS_MAX && tests[i] != NULL; i++)
		tcase_add_test(all, tests[i]);
	for (size_t i = 0; i < SUITE_LOOPS_MAX && suite->loops[i].test != NULL; i++)
		tcase_add_loop_test(all, suite->loops[i].test, 0, suite->loops[i].times);
	return all;
}

int suite_run(const struct suite *suite, const TTest *const tests[SUITE_TESTS_MAX])
{
	char why[SUITE_WHY_BYTES];
	suite_disarm();
	if (suite->is_possible != NULL && !suite->is_possible(why, sizeof why)) {
		printf("skipped: %s\n", why);
		return EXIT_SKIPPED;
	}
	Suite *whole = suite_create(suite->name);
	suite_add_tcase(whole, create_case(suite, tests));
	SRunner *runner = srunner_create(whole);
	srunner_run_all(runner, CK_ENV);
	const int failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
