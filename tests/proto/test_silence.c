/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When a primary that cannot be demoted counts as down.
 */
#include "proto/replica/silence.h"

#include <check.h>
#include <stdlib.h>

#include "proto/replica/copy.h"
#include "tests/proto/replicated.h"
#include "tests/suite.h"

static bool is_silent(const struct solo *s, bool is_killed)
{
	return silence_is_proven(
	    &s->m, CLAIM_ROLE,
	    (struct server_facts){.is_only_processes = true, .is_killed = is_killed});
}

static void hear_nothing(struct solo *s)
{
	replicated_hear(s, (struct copy_status){.state = COPY_UNRESPONSIVE,
	                                        .is_async = replicated_status(s).is_async,
	                                        .data = DATA_ID,
	                                        .follows = NO_MEMBER});
}

START_TEST(a_primary_that_waits_for_its_replica_needs_no_kill_and_leaves_it_in_the_set)
{
	struct solo *s = replicated_primary("AB");
	ck_assert(is_silent(s, false));
	hear_nothing(s);
	ck_assert(is_silent(s, false));
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	ck_assert(!copy_is_promotable(&s->m, CLAIM_ROLE));
	free(s);
}
END_TEST

START_TEST(a_primary_that_waits_for_nobody_has_to_be_killed)
{
	struct solo *s = replicated_primary("A");
	ck_assert(!is_silent(s, false));
	hear_nothing(s);
	ck_assert(!is_silent(s, false));
	ck_assert(is_silent(s, true));
	free(s);
}
END_TEST

START_TEST(an_asynchronous_primary_has_to_be_killed)
{
	struct solo *s = replicated_primary("AB");
	struct copy_status status = replicated_status(s);
	status.is_async = true;
	replicated_hear(s, status);
	hear_nothing(s);
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	ck_assert(!is_silent(s, false));
	ck_assert(is_silent(s, true));
	free(s);
}
END_TEST

START_TEST(a_copy_that_is_not_awaited_counts_until_the_set_without_it_is_committed)
{
	struct solo *s = replicated_owner("ABC");
	struct copy_status status = replicated_status(s);
	replicated_store(s, "ABC");
	s->setup.roles[CLAIM_ROLE].copies = 3;
	s->role->phase = PHASE_UP;
	status.state = COPY_PRIMARY;
	status.waits_for = status.connected = letters("B");
	replicated_hear(s, status);
	ck_assert_uint_eq(replicated_set(s), letters("AB"));
	ck_assert(!is_silent(s, false));
	replicated_store(s, "AB");
	ck_assert(is_silent(s, false));
	free(s);
}
END_TEST

START_TEST(a_promotion_that_hangs_waits_for_the_set)
{
	struct solo *s = replicated_owner("AB");
	replicated_store(s, "ABC");
	s->role->phase = PHASE_STARTING;
	hear_nothing(s);
	ck_assert(is_silent(s, false));
	free(s);
}
END_TEST

START_TEST(a_primary_in_the_kernel_is_never_silent)
{
	struct solo *s = replicated_primary("AB");
	ck_assert(!silence_is_proven(&s->m, CLAIM_ROLE, (struct server_facts){.is_killed = true}));
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_primary_that_waits_for_its_replica_needs_no_kill_and_leaves_it_in_the_set,
	    a_primary_that_waits_for_nobody_has_to_be_killed,
	    an_asynchronous_primary_has_to_be_killed,
	    a_copy_that_is_not_awaited_counts_until_the_set_without_it_is_committed,
	    a_promotion_that_hangs_waits_for_the_set,
	    a_primary_in_the_kernel_is_never_silent,
	};
	return suite_run(&(struct suite){.name = "silence"}, tests);
}
