/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The lag of a replica, and when it is known to have every acknowledged write.
 */
#include "proto/replica/progress.h"

#include <check.h>

#include "tests/suite.h"

enum { REPLICA = 1, BIT = 1 << REPLICA };

static struct copy_status status_at(int64_t ms, uint64_t position, uint64_t confirmed)
{
	return (struct copy_status){.asked_at = {span_ms(ms).ns},
	                            .position = position,
	                            .waits_for = BIT,
	                            .connected = BIT,
	                            .confirmed = {[REPLICA] = confirmed}};
}

static struct progress begun(struct copy_status status)
{
	struct progress progress = {0};
	progress_begin(&progress, &status, REPLICA);
	progress_hear(&progress, &status, REPLICA);
	return progress;
}

static int64_t lag_ms_after(struct progress *progress, struct copy_status status)
{
	progress_hear(progress, &status, REPLICA);
	return progress_lag(progress, &status).ns / span_ms(1).ns;
}

START_TEST(the_lag_is_the_age_of_the_last_mark_that_was_reached)
{
	struct progress progress = begun(status_at(0, 100, 90));
	ck_assert_int_eq(lag_ms_after(&progress, status_at(10, 200, 100)), 10);
	ck_assert_int_eq(lag_ms_after(&progress, status_at(20, 300, 199)), 20);
	ck_assert_int_eq(lag_ms_after(&progress, status_at(30, 400, 200)), 20);
	ck_assert_int_eq(lag_ms_after(&progress, status_at(40, 500, 500)), 0);
}
END_TEST

START_TEST(a_replica_that_is_not_connected_or_not_awaited_may_lack_writes)
{
	struct progress progress = begun(status_at(0, 100, 100));
	struct copy_status status = status_at(10, 200, 100);
	ck_assert(progress.has_all);
	*(_i == 0 ? &status.connected : &status.waits_for) = 0;
	progress_hear(&progress, &status, REPLICA);
	ck_assert(!progress.has_all);
	lag_ms_after(&progress, status_at(20, 200, 199));
	ck_assert(!progress.has_all);
	lag_ms_after(&progress, status_at(30, 300, 200));
	ck_assert(progress.has_all);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_lag_is_the_age_of_the_last_mark_that_was_reached,
	};
	const struct suite suite = {
	    .name = "progress",
	    .loops = {{a_replica_that_is_not_connected_or_not_awaited_may_lack_writes, 2}}};
	return suite_run(&suite, tests);
}
