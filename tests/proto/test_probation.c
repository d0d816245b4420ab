/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A slow replica returns to the in-sync set with a growing delay.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/replica/in_sync.h"
#include "tests/proto/replicated.h"
#include "tests/suite.h"

constexpr int TICK_MS = MAX_LAG_MS / 10;
/* A return needs a status that shows the replica close, and one after `wait-for`. */
constexpr int AT_ONCE_MS = 3 * TICK_MS;

/* The primary writes, obeys its order, and reports. The voters store each set at once. */
static void tick(struct solo *s, bool b_keeps_up)
{
	struct copy_status status = replicated_status(s);
	solo_wait(s, TICK_MS);
	solo_hear(s, "BC");
	s->claim->confirmed_at = s->now;
	s->claim->lease_end = instant_plus(s->now, span_ms(LEASE_MS));
	if (replicated_order(s).verb == VERB_WAIT_FOR)
		status.waits_for = replicated_order(s).wait_for;
	status.position++;
	if (b_keeps_up)
		status.confirmed[B] = status.position;
	replicated_hear(s, status);
	replicated_store(s, "ABC");
}

static bool is_in(const struct solo *s)
{
	return replicated_set(s) == letters("AB");
}

static void pass(struct solo *s, int ms, bool b_keeps_up)
{
	for (; ms > 0; ms -= TICK_MS)
		tick(s, b_keeps_up);
}

static void stall(struct solo *s)
{
	pass(s, 2 * MAX_LAG_MS, false);
	ck_assert(!is_in(s));
}

static int ms_to_return(struct solo *s)
{
	int ms = 0;
	for (; !is_in(s) && ms < 100 * MAX_LAG_MS; ms += TICK_MS)
		tick(s, true);
	return ms;
}

static unsigned reported_seconds(const struct solo *s)
{
	struct copy_report report = {};
	in_sync_fill_report(&s->m, CLAIM_ROLE, s->now, &report);
	ck_assert_uint_eq(report.on_probation, report.probation_s != 0);
	return report.probation_s;
}

/* B has stalled twice, and is outside the set. */
static struct solo *on_probation(void)
{
	struct solo *s = replicated_primary("AB");
	stall(s);
	ck_assert_int_le(ms_to_return(s), AT_ONCE_MS);
	stall(s);
	return s;
}

START_TEST(the_wait_doubles_from_the_second_stall_up_to_a_limit)
{
	static const int waits[] = {0, 2, 4, 8, 16, 32, 64, 64};
	struct solo *s = replicated_primary("AB");
	for (unsigned i = 0; i < sizeof waits / sizeof *waits; i++) {
		stall(s);
		ck_assert_int_eq(reported_seconds(s), waits[i] * MAX_LAG_MS / 1000);
		const int ms = ms_to_return(s);
		ck_assert_int_ge(ms, (int64_t)waits[i] * MAX_LAG_MS);
		ck_assert_int_le(ms, waits[i] * MAX_LAG_MS + AT_ONCE_MS);
		ck_assert_uint_eq(reported_seconds(s), 0);
	}
	free(s);
}
END_TEST

START_TEST(a_replica_that_keeps_stalling_is_never_awaited_again)
{
	struct solo *s = on_probation();
	for (int i = 0; i < 2000; i++) {
		tick(s, i % 20 < 4);
		ck_assert_uint_eq(replicated_order(s).wait_for, 0);
	}
	free(s);
}
END_TEST

START_TEST(a_stall_while_it_joins_counts_too)
{
	struct solo *s = replicated_primary("AB");
	stall(s);
	while (replicated_order(s).wait_for == 0)
		tick(s, true);
	ck_assert(!is_in(s));
	stall(s);
	ck_assert_int_ge(ms_to_return(s), 2 * MAX_LAG_MS);
	free(s);
}
END_TEST

START_TEST(a_good_period_ends_the_memory)
{
	struct solo *s = on_probation();
	pass(s, (_i == 0 ? 126 : 129) * MAX_LAG_MS, true);
	stall(s);
	ck_assert_int_eq(ms_to_return(s) <= AT_ONCE_MS, _i == 1);
	free(s);
}
END_TEST

START_TEST(a_restart_by_an_operator_is_followed_by_no_wait)
{
	struct solo *s = on_probation();
	if (_i == 1)
		(void)ms_to_return(s);
	replicated_report(s, B)->copy.is_withdrawing = true;
	stall(s);
	replicated_report(s, B)->copy.is_withdrawing = false;
	ck_assert_int_le(ms_to_return(s), AT_ONCE_MS);
	free(s);
}
END_TEST

START_TEST(a_move_does_not_wait_for_the_probation)
{
	struct solo *s = on_probation();
	for (int ms = 0; ms < AT_ONCE_MS; ms += TICK_MS) {
		struct copy_status status = replicated_status(s);
		ck_assert_int_eq(in_sync_prepare_move(solo_step(s), CLAIM_ROLE, B, 1, 1),
		                 MOVE_WAIT);
		status.waits_for = replicated_order(s).wait_for;
		status.confirmed[B] = status.position;
		replicated_hear(s, status);
	}
	ck_assert(is_in(s));
	free(s);
}
END_TEST

START_TEST(there_is_no_wait_where_it_would_spare_no_write)
{
	struct solo *s = replicated_primary("AB");
	s->setup.roles[CLAIM_ROLE].min_copies = _i == 0 ? 2 : 1;
	s->role->replication.status.is_async = _i == 1;
	for (int i = 0; i < 4; i++) {
		stall(s);
		ck_assert_int_le(ms_to_return(s), AT_ONCE_MS);
	}
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_wait_doubles_from_the_second_stall_up_to_a_limit,
	    a_replica_that_keeps_stalling_is_never_awaited_again,
	    a_stall_while_it_joins_counts_too,
	    a_move_does_not_wait_for_the_probation,
	};
	return suite_run(
	    &(struct suite){.name = "probation",
	                    .loops = {{a_good_period_ends_the_memory, 2},
	                              {a_restart_by_an_operator_is_followed_by_no_wait, 2},
	                              {there_is_no_wait_where_it_would_spare_no_write, 2}}},
	    tests);
}
