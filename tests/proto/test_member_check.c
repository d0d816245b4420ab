/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each rule of a member and of its claims, broken by hand in an owner that is as it should be; and
 * each rule of kept memory.
 */
#include "proto/lease/invariants.h"

#include <check.h>

#include "proto/member.h"
#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA };

static struct cluster *c;

static void open_cluster(void)
{
	c = cluster_new(false);
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
}

static void close_cluster(void)
{
	cluster_free(c);
}

static struct member *owner(void)
{
	return &c->members[ALPHA];
}

static struct claim *claim(void)
{
	return &owner()->roles[0].claim;
}

static void expect(const char *rule)
{
	const char *broken = member_check(owner());
	ck_assert_msg(broken != NULL, "not noticed: %s", rule);
	ck_assert_str_eq(broken, rule);
}

START_TEST(members_at_work_break_no_rule)
{
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		ck_assert_ptr_null(member_check(&c->members[i]));
}
END_TEST

START_TEST(a_step_names_the_rule_it_broke)
{
	static struct effects out;
	struct event event = {.kind = EVENT_DEADLINE, .now = owner()->now};
	member_step(owner(), &event, &out);
	ck_assert_ptr_null(out.broken);
	owner()->roles[0].stored.counter = owner()->roles[0].record.counter + 1;
	member_step(owner(), &event, &out);
	ck_assert_str_eq(out.broken,
	                 "the state on disk must not be newer than the state in memory");
}
END_TEST

START_TEST(resources_without_a_claim_are_named)
{
	claim()->state = CLAIM_NONE;
	expect("a role must not be up on a node that does not claim it");
}
END_TEST

START_TEST(a_release_that_stops_nothing_is_named)
{
	claim()->state = CLAIM_RELEASING;
	expect("a node that releases a role must be stopping the role's resources");
}
END_TEST

START_TEST(a_claim_without_an_epoch_of_its_own_is_named)
{
	claim()->epoch = 0;
	expect("a node's claim to a role must have an epoch number");
	claim()->epoch = owner()->roles[0].voter.seen + 1;
	expect("a node must not claim a role at an epoch that its own voter has not seen");
}
END_TEST

START_TEST(an_owner_without_a_lease_is_named)
{
	struct instant end = claim()->lease_end;
	claim()->lease_end = owner()->now;
	expect("the owner of a role must have an unexpired lease");
	claim()->lease_end = end;
	claim()->confirmed_at.ns = owner()->now.ns + 1;
	expect("the last confirmation of a lease must not be in the future");
}
END_TEST

START_TEST(a_seeker_that_does_not_give_up_is_named)
{
	claim()->state = CLAIM_SEEKING;
	owner()->roles[0].phase = PHASE_DOWN;
	claim()->policy.deadline = owner()->now;
	expect("a node that requests votes for a role must give up by its deadline");
}
END_TEST

START_TEST(a_command_without_an_owner_is_named)
{
	owner()->roles[0].operation.active = true;
	ck_assert_ptr_null(member_check(owner()));
	claim()->state = CLAIM_RELEASING;
	owner()->roles[0].phase = PHASE_STOPPING;
	expect("only the owner of a role may carry out operator commands for it");
}
END_TEST

START_TEST(a_disk_that_knows_the_future_is_named)
{
	owner()->roles[0].stored.counter = owner()->roles[0].record.counter + 1;
	expect("the state on disk must not be newer than the state in memory");
	owner()->roles[0].stored = owner()->roles[0].record;
	owner()->persisted = owner()->write_seq + 1;
	expect("the member must not count more writes of its state file as completed than it "
	       "requested");
	owner()->persisted = owner()->write_seq;
	owner()->reserved_on_disk = owner()->reserved_epoch + 1;
	expect("the member must not count more writes of its state file as completed than it "
	       "requested");
}
END_TEST

START_TEST(tables_beyond_their_limits_are_named)
{
	owner()->request_count = REQUESTS_MAX + 1;
	expect("the member's internal tables must stay within their size limits");
	owner()->request_count = 0;
	owner()->voters.count = 0;
	expect("the cluster must have at least one voter");
}
END_TEST

START_TEST(an_abstention_that_is_forgotten_is_named)
{
	owner()->abstain_until = instant_plus(owner()->now, span_ms(1));
	expect("the member must abstain from voting until the votes that it may have promised have "
	       "expired");
}
END_TEST

START_TEST(a_member_that_wakes_too_early_or_too_late_is_named)
{
	struct instant wake = owner()->wake;
	owner()->wake = owner()->now;
	expect("the member's next wake-up time must be in the future");
	owner()->wake = instant_plus(owner()->next_heartbeat, span_ms(1));
	expect("the member must wake up in time to send its next heartbeat");
	owner()->wake = wake;
	owner()->next_heartbeat = owner()->now;
	expect("the member must wake up in time to send its next heartbeat");
}
END_TEST

START_TEST(a_member_that_leaves_with_a_claim_is_named)
{
	owner()->left = owner()->leaving = true;
	expect("a member that has shut down must not claim any role");
}
END_TEST

START_TEST(memory_that_cannot_be_right_is_named)
{
	struct kept kept;
	struct instant now = owner()->now;
	member_keep(owner(), &kept);
	ck_assert_ptr_null(kept_check(&kept, now));
	kept.roles[0].claim = (enum claim_state)CLAIM_STATES;
	ck_assert_str_eq(kept_check(&kept, now),
	                 "the role states saved by the previous worker process must be valid");
	kept.roles[0].claim = CLAIM_NONE;
	ck_assert_str_eq(kept_check(&kept, now), "a role that is up must have an epoch number");
	member_keep(owner(), &kept);
	kept.roles[0].top = kept.roles[0].granted - 1;
	ck_assert_str_eq(
	    kept_check(&kept, now),
	    "a voter must not have voted for an epoch above its highest recorded epoch");
	member_keep(owner(), &kept);
	kept.roles[0].renewed_at.ns = now.ns + 1;
	ck_assert_str_eq(kept_check(&kept, now),
	                 "the last renewal of a promised vote must not be in the future");
	member_keep(owner(), &kept);
	kept.roles[0].role = 0;
	ck_assert_str_eq(kept_check(&kept, now),
	                 "every role saved by the previous worker process must have a name");
	member_keep(owner(), &kept);
	kept.role_count = ROLES_MAX + 1;
	ck_assert_str_eq(
	    kept_check(&kept, now),
	    "the tables saved by the previous worker process must be within their size limits");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    members_at_work_break_no_rule,
	    a_step_names_the_rule_it_broke,
	    resources_without_a_claim_are_named,
	    a_release_that_stops_nothing_is_named,
	    a_claim_without_an_epoch_of_its_own_is_named,
	    an_owner_without_a_lease_is_named,
	    a_seeker_that_does_not_give_up_is_named,
	    a_command_without_an_owner_is_named,
	    a_disk_that_knows_the_future_is_named,
	    tables_beyond_their_limits_are_named,
	    an_abstention_that_is_forgotten_is_named,
	    a_member_that_wakes_too_early_or_too_late_is_named,
	    a_member_that_leaves_with_a_claim_is_named,
	    memory_that_cannot_be_right_is_named,
	};
	const struct suite suite = {
	    .name = "member_check",
	    .setup = open_cluster,
	    .teardown = close_cluster,
	};
	return suite_run(&suite, tests);
}
