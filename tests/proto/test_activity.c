/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/progress/activity.c and its section of the heartbeat.
 */
#include "proto/progress/activity.h"

#include <check.h>

#include "proto/wire/wire.h"
#include "tests/proto/bodies.h"
#include "tests/proto/pages.h"
#include "tests/suite.h"

enum { ACTIVITIES = 24 }; /* the kind of the section */

struct bench {
	struct setup setup;
	struct member member;
	struct own_activity own;
	struct resource_facts app;
};

static struct instant at_s(int64_t seconds)
{
	return (struct instant){span_ms(1000 * seconds).ns};
}

/* The worker has started at 100 s, and holds a role that has been up for long. */
static struct bench *owner(void)
{
	static struct bench bench;

	bench = (struct bench){.setup = {.role_count = 1, .roles = {{.definition = 7}}},
	                       .app = {.name = "app",
	                               .detail = "",
	                               .last_failure = "exited with 2",
	                               .state = RESOURCE_UP}};
	bench.member.setup = &bench.setup;
	bench.member.started_at = at_s(100);
	bench.member.roles[0].claim.state = CLAIM_HOLDING;
	bench.member.roles[0].phase = PHASE_UP;
	return &bench;
}

static struct activity observe(struct bench *bench, int64_t seconds)
{
	activity_observe(&bench->own, &bench->member, 0, &bench->app, 1, at_s(seconds));
	return activity_of_self(&bench->own, &bench->member, 0, at_s(seconds));
}

START_TEST(a_role_settles_in_each_worker_and_after_each_restart)
{
	struct bench *bench = owner();

	ck_assert_int_eq(observe(bench, 104).state, ACTIVITY_SETTLING);
	ck_assert_int_eq(observe(bench, 105).state, ACTIVITY_SETTLED);
	bench->app.state = RESOURCE_STARTING;
	ck_assert_int_eq(observe(bench, 106).state, ACTIVITY_INTERRUPTED);
	bench->app.state = RESOURCE_UP;
	bench->app.since = at_s(107);
	ck_assert_int_eq(observe(bench, 111).state, ACTIVITY_SETTLING);
	ck_assert_int_eq(observe(bench, 112).state, ACTIVITY_SETTLED);
}
END_TEST

START_TEST(only_failures_of_this_worker_are_reported_even_if_they_are_over)
{
	struct bench *bench = owner();

	bench->app.restarts = 3;
	bench->app.is_failure_ignored = true;
	bench->member.roles[0].failed_at = at_s(99);
	struct activity activity = observe(bench, 100);

	ck_assert(activity.has_left_down);
	ck_assert(activity.broke_at.ns == INSTANT_PAST.ns &&
	          activity.failed_at.ns == INSTANT_PAST.ns);
	bench->app.is_failure_ignored = false;
	bench->app.restarts++;
	activity = observe(bench, 101);
	ck_assert_int_eq(activity.broke_at.ns, at_s(101).ns);
	const struct activity failed = observe(bench, 200);
	ck_assert_str_eq(failed.cause.detail, "exited with 2");
	bench->app.state = RESOURCE_FAILED;
	ck_assert_int_eq(observe(bench, 201).broke_at.ns, at_s(201).ns);
	ck_assert_int_eq(observe(bench, 202).broke_at.ns, at_s(201).ns);
}
END_TEST

START_TEST(a_first_check_is_awaited_for_a_limited_time_unless_it_fails)
{
	struct bench *bench = owner();

	bench->app.is_unverified = true;
	ck_assert(observe(bench, 164).state == ACTIVITY_UNVERIFIED && bench->own.now.is_busy);
	ck_assert_int_eq(observe(bench, 165).state, ACTIVITY_SETTLED);
	bench->app.detail = "connection refused";
	ck_assert(observe(bench, 166).state == ACTIVITY_UNVERIFIED && !bench->own.now.is_busy);
	bench->app.check_in = span_ms(ACTIVITY_VERIFY_MS);
	ck_assert_int_eq(observe(bench, 167).state, ACTIVITY_SETTLED);
}
END_TEST

START_TEST(a_standby_reports_only_what_runs_everywhere)
{
	struct bench *bench = owner();

	bench->member.roles[0].claim.state = CLAIM_NONE;
	bench->app.state = RESOURCE_STARTING;
	ck_assert_int_eq(observe(bench, 100).state, ACTIVITY_IDLE);
	bench->app.is_everywhere = true;
	ck_assert_int_eq(observe(bench, 101).state, ACTIVITY_PREPARING);
	bench->app.state = RESOURCE_FAILED;
	ck_assert_int_eq(observe(bench, 102).state, ACTIVITY_BROKEN);
}
END_TEST

START_TEST(an_activity_arrives_with_its_times_in_the_clock_of_the_receiver)
{
	const struct activity sent = {.definition = 7,
	                              .state = ACTIVITY_INTERRUPTED,
	                              .is_busy = true,
	                              .failed_at = INSTANT_PAST,
	                              .broke_at = at_s(8),
	                              .cause = {"app", "oops"}};
	struct heartbeat page = page_plain();
	const size_t bytes = wire_bytes(&page);

	page.activities[page.activity_count++] = activity_to_report(&sent, 1, at_s(10));
	ck_assert_uint_eq(wire_bytes(&page) - bytes,
	                  WIRE_SECTION_BYTES + wire_activity_bytes(page.activities));
	page.activities[page.activity_count++].state = (enum activity_state)ACTIVITY_STATES;
	struct body body = body_of(&page);

	page = body_decoded(&body);
	const struct activity heard = activity_from_report(page.activities, at_s(500));

	ck_assert_uint_eq(page.activity_count, 1);
	ck_assert(heard.definition == 7 && heard.state == sent.state && heard.is_busy &&
	          !heard.has_left_down);
	ck_assert(heard.failed_at.ns == INSTANT_PAST.ns && heard.broke_at.ns == at_s(498).ns);
	ck_assert_mem_eq(&heard.cause, &sent.cause, sizeof sent.cause);
	body_grow_section(&body, body_section(&body, ACTIVITIES), (const uint8_t[]){2, 0, 0}, 3);
	body_refused(&body, "activity 1 in the received heartbeat is truncated");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_role_settles_in_each_worker_and_after_each_restart,
	    only_failures_of_this_worker_are_reported_even_if_they_are_over,
	    a_first_check_is_awaited_for_a_limited_time_unless_it_fails,
	    a_standby_reports_only_what_runs_everywhere,
	    an_activity_arrives_with_its_times_in_the_clock_of_the_receiver,
	};
	return suite_run(&(struct suite){.name = "activity"}, tests);
}
