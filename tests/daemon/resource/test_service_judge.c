/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the state of a service means for who wants it up, and for who wants it down.
 */
#include "daemon/resource/kinds/service_action.h"

#include <check.h>

#include "tests/suite.h"

enum { STATES = SERVICE_STOPPING + 1 };

static struct service_view view_of(int state)
{
	return (struct service_view){.state = (enum service_state)state};
}

START_TEST(only_a_running_service_has_been_started)
{
	const struct service_view view = view_of(_i);
	ck_assert_int_eq(service_judge_start(&view) == JUDGED_FINE, _i == SERVICE_UP);
}
END_TEST

/* A manager takes a program for up that is not there. */
START_TEST(a_start_is_awaited_until_its_program_runs)
{
	const struct service_view launched = view_of(SERVICE_LAUNCHED);
	const struct service_view starting = view_of(SERVICE_STARTING);
	ck_assert_int_eq(service_judge_start(&launched), JUDGED_WAIT);
	ck_assert_int_eq(service_judge_start(&starting), JUDGED_WAIT);
}
END_TEST

START_TEST(a_service_that_is_not_up_has_failed_unless_somebody_stopped_it)
{
	struct service_view view = view_of(_i);
	const bool is_up = _i == SERVICE_UP || _i == SERVICE_LAUNCHED;
	ck_assert_int_eq(service_judge_up(&view), is_up ? JUDGED_FINE : JUDGED_FAILED);
	view.is_ordered = true;
	ck_assert_int_eq(service_judge_up(&view), is_up                  ? JUDGED_FINE
	                                          : _i == SERVICE_ABSENT ? JUDGED_FAILED
	                                                                 : JUDGED_WAIT);
}
END_TEST

START_TEST(a_service_that_its_manager_will_restart_is_not_down)
{
	const struct service_view view = view_of(SERVICE_RETURNING);
	ck_assert_int_eq(service_judge_stop(&view), JUDGED_FAILED);
}
END_TEST

START_TEST(nothing_is_down_while_processes_of_it_run)
{
	struct service_view view = view_of(_i);
	const bool is_down = _i == SERVICE_ABSENT || _i == SERVICE_DOWN || _i == SERVICE_FAILED;
	ck_assert_int_eq(service_judge_stop(&view) == JUDGED_FINE, is_down);
	view.has_processes = true;
	ck_assert_int_ne(service_judge_stop(&view), JUDGED_FINE);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_start_is_awaited_until_its_program_runs,
	    a_service_that_its_manager_will_restart_is_not_down,
	};
	const struct suite suite = {
	    .name = "service_judge",
	    .loops = {{only_a_running_service_has_been_started, STATES},
	              {a_service_that_is_not_up_has_failed_unless_somebody_stopped_it, STATES},
	              {nothing_is_down_while_processes_of_it_run, STATES}},
	};
	return suite_run(&suite, tests);
}
