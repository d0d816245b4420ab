/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When it is time to end this host, and when it is not.
 */
#include "daemon/enforce/escalation.h"

#include <check.h>

#include "tests/suite.h"

static const struct span RELEASE = {500000000};

static struct instant at_ms(int64_t ms)
{
	return (struct instant){ms * 1000000};
}

START_TEST(a_role_that_is_down_is_no_reason)
{
	struct escalation role = {0};
	escalation_update(&role, INSTANT_PAST, false, at_ms(10000));
	ck_assert_int_eq(escalation_due(&role, RELEASE).ns, INSTANT_NEVER.ns);
}
END_TEST

START_TEST(a_stop_that_takes_long_or_fails_under_a_valid_lease_is_no_reason)
{
	struct escalation role = {0};
	for (int64_t ms = 0; ms < 60000; ms += 200) {
		escalation_update(&role, at_ms(ms + 2000), true, at_ms(ms));
		ck_assert_int_eq(escalation_due(&role, RELEASE).ns, INSTANT_NEVER.ns);
	}
}
END_TEST

START_TEST(what_is_still_up_when_the_others_may_start_is_a_reason)
{
	struct escalation role = {0};
	escalation_update(&role, at_ms(2000), true, at_ms(1999));
	ck_assert_int_eq(escalation_due(&role, RELEASE).ns, INSTANT_NEVER.ns);
	escalation_update(&role, at_ms(2000), true, at_ms(2003));
	ck_assert_int_eq(escalation_due(&role, RELEASE).ns, at_ms(2500).ns);
	escalation_update(&role, at_ms(2000), true, at_ms(2400));
	ck_assert_int_eq(escalation_due(&role, RELEASE).ns, at_ms(2500).ns);
}
END_TEST

START_TEST(what_goes_down_in_time_is_no_reason)
{
	struct escalation role = {0};
	escalation_update(&role, at_ms(2000), true, at_ms(2003));
	escalation_update(&role, INSTANT_PAST, false, at_ms(2499));
	ck_assert_int_eq(escalation_due(&role, RELEASE).ns, INSTANT_NEVER.ns);
}
END_TEST

START_TEST(a_host_that_was_frozen_gets_half_a_release_to_kill)
{
	struct escalation role = {0};
	escalation_update(&role, at_ms(2000), true, at_ms(1000));
	escalation_update(&role, at_ms(2000), true, at_ms(9000));
	ck_assert_int_eq(escalation_due(&role, RELEASE).ns, at_ms(9250).ns);
	escalation_update(&role, at_ms(2000), true, at_ms(9200));
	ck_assert_int_eq(escalation_due(&role, RELEASE).ns, at_ms(9250).ns);
}
END_TEST

START_TEST(another_lease_begins_anew)
{
	struct escalation role = {0};
	escalation_update(&role, at_ms(2000), true, at_ms(2003));
	escalation_update(&role, INSTANT_PAST, false, at_ms(2100));
	escalation_update(&role, at_ms(12000), true, at_ms(10000));
	ck_assert_int_eq(escalation_due(&role, RELEASE).ns, INSTANT_NEVER.ns);
	escalation_update(&role, at_ms(12000), true, at_ms(12000));
	ck_assert_int_eq(escalation_due(&role, RELEASE).ns, at_ms(12500).ns);
}
END_TEST

static struct stuck_role curable(void)
{
	return (struct stuck_role){.is_wanted = true,
	                           .has_other_node = true,
	                           .has_vote_to_spare = true,
	                           .lease_left = span_ms(1201),
	                           .reboot_limit = span_ms(1200)};
}

START_TEST(a_stuck_role_reboots_its_host_only_where_that_helps)
{
	struct stuck_role role = curable();
	bool *const facts[] = {&role.is_disarmed, &role.is_wanted, &role.has_other_node,
	                       &role.has_vote_to_spare, &role.was_rebooted};
	ck_assert_ptr_null(escalation_objection(&role));
	for (size_t i = 0; i < sizeof facts / sizeof facts[0]; i++) {
		role = curable();
		*facts[i] = !*facts[i];
		ck_assert_ptr_nonnull(escalation_objection(&role));
	}
}
END_TEST

START_TEST(a_reboot_that_may_outlast_the_lease_needs_fencing)
{
	struct stuck_role role = curable();
	role.lease_left = role.reboot_limit;
	ck_assert_ptr_nonnull(escalation_objection(&role));
	role.fences = true;
	ck_assert_ptr_null(escalation_objection(&role));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_role_that_is_down_is_no_reason,
	    a_stop_that_takes_long_or_fails_under_a_valid_lease_is_no_reason,
	    what_is_still_up_when_the_others_may_start_is_a_reason,
	    what_goes_down_in_time_is_no_reason,
	    a_host_that_was_frozen_gets_half_a_release_to_kill,
	    another_lease_begins_anew,
	    a_stuck_role_reboots_its_host_only_where_that_helps,
	    a_reboot_that_may_outlast_the_lease_needs_fencing,
	};
	return suite_run(&(struct suite){.name = "escalation"}, tests);
}
