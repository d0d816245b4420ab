/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When an owner tells its neighbours again where its addresses are.
 */
#include "daemon/resource/engine/reannounce.h"

#include <check.h>

#include "tests/suite.h"

static struct instant at_ms(int64_t ms)
{
	return (struct instant){ms * 1000000};
}

static const struct hints PAUSED = {.was_paused = true}, RETURNED = {.has_peer_returned = true};
static const struct hints OTHER = {.silent = 1, .sought = 1};

static struct reannounce begin_with(const struct hints *hints)
{
	struct reannounce reannounce;
	reannounce_init(&reannounce, &(struct reannounce_settings){0});
	reannounce_hear(&reannounce, hints);
	return reannounce;
}

/* Fault 39: neighbours may have missed the owner. */
START_TEST(after_a_long_pause_an_owner_announces_once)
{
	struct reannounce reannounce = begin_with(&PAUSED);
	ck_assert_int_eq(reannounce_due(&reannounce, 3, true, true, at_ms(10)), SENSE_PAUSE);
	ck_assert_int_eq(reannounce_due(&reannounce, 3, true, true, at_ms(60000)), SENSE_NOTHING);
	ck_assert_int_eq(reannounce_due(&reannounce, 4, true, true, at_ms(60000)), SENSE_PAUSE);
}
END_TEST

START_TEST(when_a_member_is_heard_again_an_owner_announces)
{
	struct reannounce reannounce = begin_with(&RETURNED);
	ck_assert_int_eq(reannounce_due(&reannounce, 0, true, true, at_ms(10)), SENSE_RETURN);
}
END_TEST

START_TEST(other_news_are_no_reason)
{
	struct reannounce reannounce = begin_with(&OTHER);
	ck_assert_int_eq(reannounce_due(&reannounce, 0, true, true, at_ms(10)), SENSE_NOTHING);
}
END_TEST

START_TEST(nothing_is_announced_before_a_majority_confirmed_it)
{
	struct reannounce reannounce = begin_with(&PAUSED);
	ck_assert_int_eq(reannounce_due(&reannounce, 0, true, false, at_ms(10)), SENSE_NOTHING);
	ck_assert_int_eq(reannounce_due(&reannounce, 0, true, true, at_ms(20)), SENSE_PAUSE);
}
END_TEST

START_TEST(who_lost_the_role_meanwhile_owes_nothing)
{
	struct reannounce reannounce = begin_with(&PAUSED);
	ck_assert_int_eq(reannounce_due(&reannounce, 0, false, false, at_ms(10)), SENSE_NOTHING);
	ck_assert_int_eq(reannounce_due(&reannounce, 0, true, true, at_ms(20)), SENSE_NOTHING);
}
END_TEST

START_TEST(a_member_that_comes_and_goes_does_not_flood_the_link)
{
	struct reannounce reannounce = begin_with(&RETURNED);
	unsigned announced = 0;
	for (int64_t ms = 0; ms < 60000; ms += 100) {
		reannounce_hear(&reannounce, &RETURNED);
		announced += reannounce_due(&reannounce, 0, true, true, at_ms(ms)) != SENSE_NOTHING;
	}
	ck_assert_uint_eq(announced, 12); /* each five seconds */
	reannounce_hear(&reannounce, &RETURNED);
	ck_assert_int_eq(reannounce_due(&reannounce, 0, true, true, at_ms(60000)), SENSE_RETURN);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    after_a_long_pause_an_owner_announces_once,
	    when_a_member_is_heard_again_an_owner_announces,
	    other_news_are_no_reason,
	    nothing_is_announced_before_a_majority_confirmed_it,
	    who_lost_the_role_meanwhile_owes_nothing,
	    a_member_that_comes_and_goes_does_not_flood_the_link,
	};
	return suite_run(&(struct suite){.name = "reannounce"}, tests);
}
