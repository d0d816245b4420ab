/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The timer of the protocol's deadlines.
 */
#include "daemon/platform/loop.h"

#include <check.h>

#include "daemon/platform/platform.h"
#include "tests/daemon/fixtures/loop_fixture.h"
#include "tests/suite.h"

enum { PATIENCE_MS = 15000 };

static struct loop_fixture fixture;
static struct wakeup *wakeup;
static struct instant rang_at[4];
static unsigned count;
static bool is_done;

static void ring(void *context)
{
	const unsigned *wanted = context;
	rang_at[count++] = platform_now();
	is_done = count == *wanted;
}

static void open_wakeup(const unsigned *wanted)
{
	struct error error;
	count = 0;
	is_done = false;
	loop_fixture_open(&fixture);
	ck_assert_msg(
	    wakeup_open(&wakeup, &fixture.loop, ring, (void *)(uintptr_t)wanted, &error) == CODE_OK,
	    "%s", error.text);
}

static void close_wakeup(void)
{
	wakeup_close(wakeup);
	loop_fixture_close(&fixture);
}

static struct instant in_us(int64_t us)
{
	return instant_plus(platform_now(), span_us(us));
}

START_TEST(it_never_rings_before_its_time)
{
	const unsigned once = 1;
	for (int64_t us = 100; us < 20000; us += 1700) {
		open_wakeup(&once);
		const struct instant at = in_us(us);
		wakeup_set(wakeup, at);
		ck_assert(loop_fixture_run(&fixture, &is_done, PATIENCE_MS));
		ck_assert(instant_reached(rang_at[0], at));
		close_wakeup();
	}
}
END_TEST

START_TEST(what_has_passed_rings_at_once_and_once)
{
	const unsigned once = 1, twice = 2;
	open_wakeup(&once);
	wakeup_set(wakeup, in_us(-1000));
	ck_assert(loop_fixture_run(&fixture, &is_done, PATIENCE_MS));
	close_wakeup();
	open_wakeup(&twice);
	wakeup_set(wakeup, INSTANT_PAST);
	ck_assert(!loop_fixture_run(&fixture, &is_done, 20));
	ck_assert_uint_eq(count, 1);
	close_wakeup();
}
END_TEST

START_TEST(the_last_instant_counts)
{
	const unsigned once = 1;
	open_wakeup(&once);
	wakeup_set(wakeup, in_us(1000));
	const struct instant later = in_us(30000);
	wakeup_set(wakeup, later);
	ck_assert(loop_fixture_run(&fixture, &is_done, PATIENCE_MS));
	ck_assert(instant_reached(rang_at[0], later));
	close_wakeup();
	open_wakeup(&once);
	wakeup_set(wakeup, in_us(PATIENCE_MS * 1000));
	const struct instant sooner = in_us(1000);
	wakeup_set(wakeup, sooner);
	ck_assert(loop_fixture_run(&fixture, &is_done, PATIENCE_MS / 2));
	close_wakeup();
}
END_TEST

START_TEST(never_is_never)
{
	const unsigned once = 1;
	open_wakeup(&once);
	wakeup_set(wakeup, in_us(1000));
	wakeup_set(wakeup, INSTANT_NEVER);
	ck_assert(!loop_fixture_run(&fixture, &is_done, 20));
	close_wakeup();
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    it_never_rings_before_its_time,
	    what_has_passed_rings_at_once_and_once,
	    the_last_instant_counts,
	    never_is_never,
	};
	return suite_run(&(struct suite){.name = "wakeup", .seconds = 30}, tests);
}
