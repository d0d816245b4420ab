/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sequencer of a role's resources: what happens when one fails. In virtual time.
 */
#include "daemon/resource/engine/group.h"

#include <check.h>
#include <string.h>

#include "tests/daemon/fixtures/play.h"
#include "tests/suite.h"

START_TEST(a_first_start_that_fails_fails_the_role_without_a_second_try)
{
	struct play play;
	play_begin(&play, (struct group_slot_options[]){play_critical(), play_critical()}, 2);
	play_start(&play);
	play_report(&play, 0, REPORT_UP);
	play_report(&play, 1, REPORT_FAILED);
	play_expect(&play, "start 0, start 1, failed 1");
	play_pass(&play, 100000);
	play_expect(&play, ""); /* it waits for the release */
	play_release(&play, false);
	play_report(&play, 1, REPORT_DOWN);
	play_report(&play, 0, REPORT_DOWN);
	play_expect(&play, "stop 1, stop 0, released");
}
END_TEST

START_TEST(what_was_up_is_restarted_in_place_slower_each_time)
{
	struct play play;
	play_begin(&play, (struct group_slot_options[]){play_critical()}, 1);
	play_start(&play);
	play_report(&play, 0, REPORT_UP);
	play_expect(&play, "start 0, up");
	static const int64_t delays[] = {200, 400, 800};
	for (int i = 0; i < 3; i++) {
		play_report(&play, 0, REPORT_FAILED);
		play_report(&play, 0, REPORT_DOWN);
		play_expect(&play, "stop 0");
		play_pass(&play, delays[i] - 1);
		play_expect(&play, "");
		play_pass(&play, 1);
		play_expect(&play, "start 0");
		play_report(&play, 0,
		            i == 1 ? REPORT_FAILED : REPORT_UP); /* a failed restart counts, too */
		if (i == 1) {
			play_expect(&play, "stop 0");
			play_report(&play, 0, REPORT_DOWN);
			play_pass(&play, 800);
			play_expect(&play, "start 0");
			play_report(&play, 0, REPORT_UP);
			break;
		}
	}
	ck_assert_uint_eq(play.group.slots[0].restarts, 3);
	play_report(&play, 0, REPORT_FAILED);
	play_expect(&play, "failed 0");
}
END_TEST

/* Fault 46: a service fails now and then. */
START_TEST(restarts_are_forgotten_after_their_window)
{
	struct play play;
	struct group_slot_options options = play_critical();
	options.restarts = 1;
	play_begin(&play, &options, 1);
	play_start(&play);
	play_report(&play, 0, REPORT_UP);
	for (int i = 0; i < 5; i++) {
		play_report(&play, 0, REPORT_FAILED);
		play_report(&play, 0, REPORT_DOWN);
		play_pass(&play, 200);
		play_report(&play, 0, REPORT_UP);
		play_pass(&play, 900000);
	}
	ck_assert_uint_eq(play.group.slots[0].restarts, 5);
	ck_assert_int_eq(play.group.phase, GROUP_UP);
}
END_TEST

START_TEST(a_new_start_of_the_role_begins_with_all_restarts)
{
	struct play play;
	struct group_slot_options options = play_critical();
	options.restarts = 1;
	play_begin(&play, &options, 1);
	for (int i = 0; i < 3; i++) {
		play.story[0] = '\0';
		play_start(&play);
		play_report(&play, 0, REPORT_UP);
		play_report(&play, 0, REPORT_FAILED);
		play_report(&play, 0, REPORT_DOWN);
		play_pass(&play, 200);
		play_report(&play, 0, REPORT_UP);
		play_expect(&play, "start 0, up, stop 0, start 0");
		play_release(&play, false);
		play_report(&play, 0, REPORT_DOWN);
	}
}
END_TEST

/* Fault 46: a service fails all the time. */
START_TEST(the_delay_of_restarts_has_an_upper_end)
{
	struct play play;
	struct group_slot_options options = play_critical();
	options.restarts = 20;
	play_begin(&play, &options, 1);
	play_start(&play);
	play_report(&play, 0, REPORT_UP);
	for (int i = 0; i < 20; i++) {
		play_report(&play, 0, REPORT_FAILED);
		play_report(&play, 0, REPORT_DOWN);
		struct span delay = instant_since(group_deadline(&play.group), play.now);
		ck_assert_int_le(delay.ns, 5000 * 1000000LL);
		if (i > 5)
			ck_assert_int_eq(delay.ns, 5000 * 1000000LL);
		play_pass(&play, 5000);
		play_report(&play, 0, REPORT_UP);
	}
	play_report(&play, 0, REPORT_FAILED);
	ck_assert_int_eq(play.group.phase, GROUP_FAILED);
}
END_TEST

START_TEST(a_resource_that_is_not_critical_holds_up_nobody_after_its_first_failure)
{
	struct play play;
	play_begin(&play, (struct group_slot_options[]){play_optional(), play_critical()}, 2);
	play_start(&play);
	play_expect(&play, "start 0"); /* the order counts for it as well */
	play_report(&play, 0, REPORT_FAILED);
	play_expect(&play, "stop 0, start 1");
	play_report(&play, 1, REPORT_UP);
	play_expect(&play, "up");
	play_report(&play, 0, REPORT_DOWN);
	play_pass(&play, 200);
	play_expect(&play, "start 0");
}
END_TEST

START_TEST(a_resource_in_the_background_holds_up_nobody)
{
	struct play play;
	struct group_slot_options options = play_optional();
	options.is_in_background = true;
	play_begin(&play, (struct group_slot_options[]){options, play_critical()}, 2);
	play_start(&play);
	play_expect(&play, "start 0, start 1");
	play_report(&play, 1, REPORT_UP);
	play_expect(&play, "up");
}
END_TEST

START_TEST(a_resource_that_is_not_critical_is_given_up_and_tried_again_after_a_window)
{
	struct play play;
	struct group_slot_options options = play_optional();
	options.restarts = 1;
	play_begin(&play, &options, 1);
	play_start(&play);
	play_expect(&play, "start 0, up"); /* there is nothing critical to wait for */
	play_report(&play, 0, REPORT_FAILED);
	play_report(&play, 0, REPORT_DOWN);
	play_pass(&play, 200);
	play_report(&play, 0, REPORT_FAILED);
	play_report(&play, 0, REPORT_DOWN);
	play_expect(&play, "stop 0, start 0, stop 0");
	ck_assert(play.group.slots[0].given_up);
	play_pass(&play, 899999);
	play_expect(&play, "");
	play_pass(&play, 1);
	play_expect(&play, "start 0");
	play_report(&play, 0, REPORT_UP);
	ck_assert(!play.group.slots[0].given_up);
}
END_TEST

START_TEST(a_resource_that_is_not_critical_and_never_restarts_stays_down)
{
	struct play play;
	struct group_slot_options options = play_optional();
	options.restarts = 0;
	options.window = span_ms(0);
	play_begin(&play, &options, 1);
	play_start(&play);
	play_report(&play, 0, REPORT_FAILED);
	play_report(&play, 0, REPORT_DOWN);
	play_expect(&play, "start 0, up, stop 0");
	play_pass(&play, 10000000);
	play_expect(&play, "");
	play_release(&play, false);
	play_report(&play, 0, REPORT_DOWN);
	play_expect(&play, "stop 0, released");
}
END_TEST

START_TEST(a_restart_whose_stop_takes_too_long_kills_as_well)
{
	struct play play;
	play_begin(&play, (struct group_slot_options[]){play_critical()}, 1);
	play_start(&play);
	play_report(&play, 0, REPORT_UP);
	play_report(&play, 0, REPORT_FAILED);
	play_pass(&play, 1000);
	play_expect(&play, "start 0, up, stop 0, kill 0");
	play_report(&play, 0, REPORT_DOWN);
	play_pass(&play, 200);
	play_expect(&play, "start 0");
}
END_TEST

static void hang_in_a_restart(struct play *play, struct group_slot_options options)
{
	play_begin(play, &options, 1);
	play_start(play);
	play_report(play, 0, REPORT_UP);
	play_report(play, 0, REPORT_FAILED);
	play_pass(play, 1000);
	play->story[0] = '\0';
}

START_TEST(a_restart_whose_stop_never_ends_fails_the_role)
{
	struct play play;
	hang_in_a_restart(&play, play_critical());
	play_pass(&play, 5000);
	play_expect(&play, "stuck 0, failed 0");
	play_release(&play, false);
	play_pass(&play, 5000);
	play_expect(&play, "stuck 0, escalate 0");
	play_report(&play, 0, REPORT_DOWN);
	play_expect(&play, "released");
}
END_TEST

START_TEST(a_role_goes_on_without_a_resource_that_is_stuck_and_not_critical)
{
	struct play play;
	hang_in_a_restart(&play, play_optional());
	play_pass(&play, 10000);
	play_expect(&play, "stuck 0, stuck 0");
}
END_TEST

START_TEST(a_restart_waits_for_what_stands_before_it)
{
	struct play play;
	play_begin(&play, (struct group_slot_options[]){play_critical(), play_critical()}, 2);
	play_start(&play);
	play_report(&play, 0, REPORT_UP);
	play_report(&play, 1, REPORT_UP);
	play_report(&play, 1, REPORT_FAILED);
	play_report(&play, 1, REPORT_DOWN);
	play_report(&play, 0, REPORT_FAILED);
	play.story[0] = '\0';
	play_pass(&play, 900);
	play_expect(&play, "");
	play_report(&play, 0, REPORT_DOWN);
	play_pass(&play, 200);
	play_expect(&play, "start 0");
	play_report(&play, 0, REPORT_UP);
	play_expect(&play, "start 1");
}
END_TEST

/* Each needs all before it; they are up, and the story is empty. */
static void begin_up(struct play *play, const struct group_slot_options *options, uint8_t count)
{
	play_begin(play, options, count);
	play_start(play);
	for (uint8_t i = 0; i < count; i++)
		play_report(play, i, REPORT_UP);
	play->story[0] = '\0';
}

static void begin_three(struct play *play)
{
	begin_up(play,
	         (struct group_slot_options[]){play_critical(), play_critical(), play_critical()},
	         3);
}

/* Each of three stops only when the one after it is down, and starts when the one before is up. */
static void go_down_and_up(struct play *play)
{
	play_expect(play, "stop 2");
	play_report(play, 2, REPORT_DOWN);
	play_pass(play, 500);
	play_expect(play, "stop 1");
	play_report(play, 1, REPORT_DOWN);
	play_pass(play, 500);
	play_expect(play, "stop 0");
	play_report(play, 0, REPORT_DOWN);
	play_pass(play, 500);
	play_expect(play, "start 0");
	play_report(play, 0, REPORT_UP);
	play_expect(play, "start 1");
	play_report(play, 1, REPORT_UP);
	play_expect(play, "start 2");
	play_report(play, 2, REPORT_UP);
}

START_TEST(what_needs_a_failed_resource_stops_before_it_and_starts_after_it)
{
	struct play play;
	begin_three(&play);
	play_report(&play, 0, REPORT_FAILED);
	play_report(&play, 1, REPORT_FAILED); /* it has lost what it needs */
	go_down_and_up(&play);
	play_expect(&play, "");
	ck_assert_uint_eq(play.group.slots[0].restarts, 1);
	ck_assert_uint_eq(play.group.slots[1].restarts + play.group.slots[2].restarts, 0);
}
END_TEST

START_TEST(remains_are_restarted_with_what_needs_them)
{
	struct play play;
	play_begin(&play,
	           (struct group_slot_options[]){play_critical(), play_critical(), play_critical()},
	           3);
	play_adopt(&play, (enum group_found[]){FOUND_REMAINS, FOUND_UP, FOUND_UP});
	go_down_and_up(&play);
	play_expect(&play, "up");
}
END_TEST

START_TEST(a_restart_on_request_is_in_order_and_no_failure)
{
	struct play play;
	for (uint16_t slots = 1; slots < 8; slots += 2) {
		begin_three(&play);
		play_restart(&play, slots);
		go_down_and_up(&play);
		play_expect(&play, "restarted");
		ck_assert(!play.group.slots[0].has_failed);
	}
}
END_TEST

START_TEST(a_restart_on_request_is_answered_when_a_start_fails_or_a_release_comes)
{
	struct play play;
	begin_three(&play);
	play_restart(&play, 1 << 2);
	play_report(&play, 2, REPORT_DOWN);
	play_pass(&play, 200);
	play_report(&play, 2, REPORT_FAILED);
	play_expect(&play, "stop 2, start 2, not restarted 2, stop 2");
	begin_three(&play);
	play_restart(&play, 1 << 0);
	play_release(&play, false);
	play_expect(&play, "stop 2, not restarted");
	play_report(&play, 2, REPORT_DOWN);
	play_expect(&play, "stop 1");
}
END_TEST

START_TEST(a_role_that_failed_and_is_still_here_can_be_restarted)
{
	struct play play;
	struct group_slot_options once = play_critical();
	once.restarts = 0;
	begin_up(&play, (struct group_slot_options[]){once, once, once}, 3);
	play_report(&play, 0, REPORT_FAILED);
	play_expect(&play, "failed 0");
	play_restart(&play, 1 << 1);
	go_down_and_up(&play);
	play_expect(&play, "restarted, up");
}
END_TEST

START_TEST(a_resource_without_dependents_restarts_alone)
{
	struct play play;
	struct group_slot_options address = play_critical();
	address.is_address = true;
	begin_up(&play, (struct group_slot_options[]){address, play_optional(), play_critical()},
	         3);
	play_report(&play, 0, REPORT_FAILED);
	play_report(&play, 1, REPORT_FAILED);
	play_expect(&play, "stop 0, stop 1");
}
END_TEST

START_TEST(what_is_not_critical_holds_up_its_dependents_for_one_start)
{
	struct play play;
	begin_up(&play, (struct group_slot_options[]){play_optional(), play_optional()}, 2);
	play_report(&play, 0, REPORT_FAILED);
	play_report(&play, 1, REPORT_DOWN);
	play_report(&play, 0, REPORT_DOWN);
	play_pass(&play, 1000);
	play_expect(&play, "stop 1, stop 0, start 0");
	play_report(&play, 0, REPORT_FAILED);
	play_report(&play, 1, REPORT_UP);
	play_report(&play, 0, REPORT_DOWN);
	play_pass(&play, 400);
	play_report(&play, 0, REPORT_FAILED);
	play_expect(&play, "stop 0, start 1, start 0, stop 0");
}
END_TEST

START_TEST(a_dependent_that_never_stops_fails_the_role_whose_restart_it_delays)
{
	struct play play;
	begin_up(&play, (struct group_slot_options[]){play_critical(), play_optional()}, 2);
	play_report(&play, 0, REPORT_FAILED);
	play_pass(&play, 6000);
	play_expect(&play, "stop 1, kill 1, stuck 1, failed 1");
}
END_TEST

START_TEST(what_was_given_up_is_retried_on_request_with_all_its_restarts)
{
	struct play play;
	struct group_slot_options options = play_optional();
	options.restarts = 1;
	begin_up(&play, &options, 1);
	ck_assert_uint_eq(group_retry(&play.group, 1, play.now), 0);
	for (int i = 0; i < 2; i++) {
		play_report(&play, 0, REPORT_FAILED);
		play_report(&play, 0, REPORT_DOWN);
		play_pass(&play, 1000);
	}
	play_expect(&play, "stop 0, start 0, stop 0");
	ck_assert_uint_eq(group_retry(&play.group, 1, play.now), 1);
	play_report(&play, 0, REPORT_FAILED);
	play_expect(&play, "start 0, stop 0");
	ck_assert(!play.group.slots[0].given_up);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_first_start_that_fails_fails_the_role_without_a_second_try,
	    what_was_up_is_restarted_in_place_slower_each_time,
	    restarts_are_forgotten_after_their_window,
	    a_new_start_of_the_role_begins_with_all_restarts,
	    the_delay_of_restarts_has_an_upper_end,
	    a_resource_that_is_not_critical_holds_up_nobody_after_its_first_failure,
	    a_resource_in_the_background_holds_up_nobody,
	    a_resource_that_is_not_critical_is_given_up_and_tried_again_after_a_window,
	    a_resource_that_is_not_critical_and_never_restarts_stays_down,
	    a_restart_whose_stop_takes_too_long_kills_as_well,
	    a_restart_whose_stop_never_ends_fails_the_role,
	    a_role_goes_on_without_a_resource_that_is_stuck_and_not_critical,
	    a_restart_waits_for_what_stands_before_it,
	    what_needs_a_failed_resource_stops_before_it_and_starts_after_it,
	    remains_are_restarted_with_what_needs_them,
	    a_restart_on_request_is_in_order_and_no_failure,
	    a_restart_on_request_is_answered_when_a_start_fails_or_a_release_comes,
	    a_role_that_failed_and_is_still_here_can_be_restarted,
	    a_resource_without_dependents_restarts_alone,
	    what_is_not_critical_holds_up_its_dependents_for_one_start,
	    a_dependent_that_never_stops_fails_the_role_whose_restart_it_delays,
	    what_was_given_up_is_retried_on_request_with_all_its_restarts,
	};
	return suite_run(&(struct suite){.name = "group"}, tests);
}
