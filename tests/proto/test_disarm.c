/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The order of the commands that suspend failover, with a counter that wraps around.
 */
#include "proto/state/disarm.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

static const uint64_t HALF = UINT64_C(1) << 63;

static void request(struct solo *s, const char *reason, uint64_t wall_ms)
{
	const struct event event = {.kind = EVENT_DISARM,
	                            .as.disarm = {span_ms(1000), reason, wall_ms}};
	disarm_requested(solo_step(s), &event);
}

START_TEST(a_counter_is_newer_if_it_is_less_than_half_of_all_numbers_ahead)
{
	const struct row {
		uint64_t own, heard;
		bool is_newer;
	} rows[] = {
	    {5, 6, true},          {5, 4, false},
	    {5, HALF + 4, true},   {5, HALF + 5, false},
	    {UINT64_MAX, 1, true}, {UINT64_MAX, 0, false}, /* 0 is no command */
	    {0, UINT64_MAX, true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const struct heartbeat page = {
		    .disarm = {.counter = row->heard, .by = MEMBER_ID + B}};
		s->m.disarm.said.counter = row->own;
		disarm_hear(solo_step(s), &page);
		ck_assert_uint_eq(s->m.disarm.said.counter, row->is_newer ? row->heard : row->own);
		free(s);
	}
}
END_TEST

START_TEST(a_command_is_numbered_by_the_wall_clock_if_that_makes_it_newer)
{
	const struct row {
		uint64_t last, wall_ms, next;
	} rows[] = {
	    {5, 900, 900}, {900, 900, 901}, {900, 5, 901}, {5, HALF + 5, 6}, {UINT64_MAX, 900, 1},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		s->m.disarm.said.counter = row->last;
		request(s, "", row->wall_ms);
		ck_assert_uint_eq(s->m.disarm.said.counter, row->next);
		free(s);
	}
}
END_TEST

START_TEST(of_a_long_reason_what_fits_is_kept)
{
	struct solo *s = solo_new();
	char reason[2 * DISARM_REASON_BYTES] = "";
	memset(reason, 'x', sizeof reason - 1);
	request(s, reason, 1);
	reason[DISARM_REASON_BYTES - 1] = '\0';
	ck_assert_str_eq(s->m.disarm.said.reason, reason);
	free(s);
}
END_TEST

START_TEST(the_time_left_is_rounded_up_but_never_beyond_the_limit)
{
	struct solo *s = solo_new();
	struct heartbeat page = {0};
	s->m.disarm.until = solo_after(s, DISARM_MAX_MS);
	disarm_fill_page(&s->m, s->now, &page);
	ck_assert_uint_eq(page.disarm.left_ms, DISARM_MAX_MS);
	disarm_fill_page(&s->m, instant_shift(s->m.disarm.until, -1), &page);
	ck_assert_uint_eq(page.disarm.left_ms, 1);
	disarm_fill_page(&s->m, s->m.disarm.until, &page);
	ck_assert_uint_eq(page.disarm.left_ms, 0);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_counter_is_newer_if_it_is_less_than_half_of_all_numbers_ahead,
	    a_command_is_numbered_by_the_wall_clock_if_that_makes_it_newer,
	    of_a_long_reason_what_fits_is_kept,
	    the_time_left_is_rounded_up_but_never_beyond_the_limit,
	};
	return suite_run(&(struct suite){.name = "disarm"}, tests);
}
