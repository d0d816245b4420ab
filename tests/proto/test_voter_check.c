/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A good vote, in which each rule is broken by hand.
 */
#include "proto/lease/invariants.h"

#include <check.h>

#include "tests/suite.h"

static const struct instant now = {5000};

static struct voter good(void)
{
	return (struct voter){.holder = 11,
	                      .granted = 5,
	                      .by = {1, 7},
	                      .until = {9000},
	                      .renewed_at = {4000},
	                      .top = 6,
	                      .seen = 8};
}

START_TEST(a_vote_as_it_should_be_breaks_no_rule)
{
	struct voter voter = good(), fresh = {0};
	ck_assert_ptr_null(voter_check(&voter, now));
	ck_assert_ptr_null(voter_check(&fresh, now));
}
END_TEST

START_TEST(an_epoch_that_could_be_given_again_is_named)
{
	struct voter voter = good();
	voter.granted = voter.top + 1;
	ck_assert_str_eq(
	    voter_check(&voter, now),
	    "a voter must not have voted for an epoch above its highest recorded epoch");
	voter = good();
	voter.seen = voter.top - 1;
	ck_assert_str_eq(
	    voter_check(&voter, now),
	    "a voter's highest recorded epoch must not exceed the highest epoch that it has seen");
}
END_TEST

START_TEST(a_promise_to_nothing_is_named)
{
	struct voter voter = good();
	voter.granted = 0;
	ck_assert_str_eq(voter_check(&voter, now),
	                 "a promised vote must name its epoch and the heartbeat that requested it");
	voter = good();
	voter.by.incarnation = 0;
	ck_assert_str_eq(voter_check(&voter, now),
	                 "a promised vote must name its epoch and the heartbeat that requested it");
	voter.holder = 0; /* it was freed */
	ck_assert_ptr_null(voter_check(&voter, now));
}
END_TEST

START_TEST(a_promise_that_cannot_be_dated_is_named)
{
	struct voter voter = good();
	voter.until.ns = voter.renewed_at.ns - 1;
	ck_assert_str_eq(voter_check(&voter, now),
	                 "a promised vote must not expire before its last renewal");
	voter = good();
	voter.renewed_at.ns = now.ns + 1;
	ck_assert_str_eq(voter_check(&voter, now),
	                 "the last renewal of a promised vote must not be in the future");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_vote_as_it_should_be_breaks_no_rule,
	    an_epoch_that_could_be_given_again_is_named,
	    a_promise_to_nothing_is_named,
	    a_promise_that_cannot_be_dated_is_named,
	};
	return suite_run(&(struct suite){.name = "voter_check"}, tests);
}
