/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tests which mixtures of new and old pages are taken for a clone.
 */
#include "proto/wire/clone.h"
#include "tests/suite.h"

enum { HEARTBEAT_MS = 250, NO_PATH = 7 };

struct scene {
	struct clone_evidence evidence;
	struct instant now;
};

/* Each heartbeat brings a new page on one path and a burst of old ones on another. */
static bool is_suspected_after(struct scene *scene, int ms, uint8_t new_on, uint8_t old_on)
{
	for (; ms > 0; ms -= HEARTBEAT_MS) {
		scene->now = instant_plus(scene->now, span_ms(HEARTBEAT_MS));
		if (new_on != NO_PATH)
			clone_note_admitted(&scene->evidence, new_on, span_ms(HEARTBEAT_MS));
		for (int i = 0; i < 10 && old_on != NO_PATH; i++)
			clone_note_refused(&scene->evidence, old_on, scene->now);
	}
	return clone_is_suspected(&scene->evidence, scene->now);
}

START_TEST(a_clone_is_suspected_while_new_and_old_pages_alternate)
{
	struct scene scene = {0};

	ck_assert(!is_suspected_after(&scene, 2000, 0, 0));
	ck_assert(is_suspected_after(&scene, 250, 0, 0));
	ck_assert(is_suspected_after(&scene, 3000, 0, NO_PATH));
	ck_assert(!is_suspected_after(&scene, 1000, 0, NO_PATH));
	ck_assert(!is_suspected_after(&scene, 1000, 0, 0));
}
END_TEST

START_TEST(a_slow_path_and_a_member_that_lost_its_state_are_no_clones)
{
	struct scene scene = {0};

	ck_assert(!is_suspected_after(&scene, 60000, 0, 1));
	ck_assert(!is_suspected_after(&scene, 3000, NO_PATH, 0));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_clone_is_suspected_while_new_and_old_pages_alternate,
	    a_slow_path_and_a_member_that_lost_its_state_are_no_clones,
	};
	return suite_run(&(struct suite){.name = "clone"}, tests);
}
