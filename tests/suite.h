/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a test program says of itself, and how it runs with Check. Knows nothing of what is tested.
 */
#pragma once

#include <check.h>
#include <stddef.h>

enum {
	SUITE_TESTS_MAX = 40, /* more are too many for one file */
	SUITE_LOOPS_MAX = 12,
	SUITE_WHY_BYTES = 512,
};

/* A test that runs once for each `_i` below `times`, as a rule the rows of a table. */
struct suite_loop {
	const TTest *test;
	int times;
};

struct suite {
	const char *name;
	int seconds;            /* for each test; 0: the limit of Check */
	void (*setup)(void);    /* before each test; NULL: nothing */
	void (*teardown)(void); /* after each test; NULL: nothing */
	/* Whether this host can run the tests; if not, writes why. NULL: every host can. */
	bool (*is_possible)(char *why, size_t size);
	struct suite_loop loops[SUITE_LOOPS_MAX];
};

/* Runs `tests`, up to the first NULL, and then the loops, and prints what failed. `tests` may be
 * NULL. Returns the exit status of the program, which says "skipped" to meson when this host cannot
 * run them. */
int suite_run(const struct suite *suite, const TTest *const tests[SUITE_TESTS_MAX]);

/* Takes from this process and its children the right to reboot the host; suite_run calls it. */
void suite_disarm(void);
