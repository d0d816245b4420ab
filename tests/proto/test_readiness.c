/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What every member says about a node that could, or could not, take a role over; and that it then
 * happens as they said.
 */
#include <check.h>

#include "proto/policy/rank.h"
#include "proto/policy/readiness.h"
#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

static const struct span SETTLE = {INT64_C(10) * 1000000000};

static void fail_writes(struct cluster *c, uint8_t member, bool disk, bool witness)
{
	c->disk_full[member] = disk;
	cluster_step(c, member,
	             (struct event){.kind = EVENT_WRITES, .as.writes = {disk, witness, false}});
	cluster_run(c, SETTLE);
}

/* On alpha and on beta, about beta. */
static void expect(const struct cluster *c, uint16_t down, enum condition_code expected)
{
	for (uint8_t i = ALPHA; i <= BETA; i++)
		ck_assert_int_eq(readiness_to_acquire(&c->members[i], 0, BETA, ALPHA, down, c->now),
		                 expected);
}

static uint8_t owner_without(struct cluster *c, uint8_t member)
{
	cluster_kill(c, member);
	cluster_run(c, SETTLE);
	return cluster_owner(c);
}

START_TEST(a_node_needs_a_majority_of_the_voters_that_are_left)
{
	struct cluster *c = cluster_settled(false);
	expect(c, 0, CONDITION_NONE);
	expect(c, 1 << ALPHA, CONDITION_NONE);
	expect(c, 1 << ALPHA | 1 << THIRD, CONDITION_QUORUM);
	expect(c, 1 << BETA, CONDITION_UNHEARD);
	ck_assert_int_eq(readiness_to_keep(&c->members[THIRD], 0, ALPHA, 1 << BETA, c->now),
	                 CONDITION_NONE);
	ck_assert_uint_eq(owner_without(c, THIRD), ALPHA);
	expect(c, 0, CONDITION_NONE);
	expect(c, 1 << ALPHA, CONDITION_QUORUM);
	ck_assert_int_eq(readiness_to_keep(&c->members[BETA], 0, ALPHA, 1 << BETA, c->now),
	                 CONDITION_QUORUM);
	cluster_free(c);
}
END_TEST

START_TEST(a_full_disk_that_has_all_that_is_needed_prevents_a_move_but_no_takeover)
{
	struct cluster *c = cluster_settled(false);
	fail_writes(c, BETA, true, false);
	expect(c, 0, CONDITION_DISK);
	expect(c, 1 << ALPHA, CONDITION_NONE);
	ck_assert_uint_eq(owner_without(c, ALPHA), BETA);
	cluster_free(c);
}
END_TEST

START_TEST(a_full_disk_that_has_missed_a_command_prevents_both)
{
	struct cluster *c = cluster_settled(false);
	fail_writes(c, BETA, true, false);
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, SETTLE);
	cluster_request(c, ALPHA, REQUEST_START, NO_MEMBER);
	cluster_run(c, SETTLE);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	expect(c, 1 << ALPHA, CONDITION_DISK);
	ck_assert_int_eq(rank_standing(&c->members[THIRD], 0, BETA, c->now).condition,
	                 CONDITION_DISK);
	ck_assert_uint_eq(owner_without(c, ALPHA), NO_MEMBER);
	cluster_free(c);
}
END_TEST

START_TEST(a_witness_that_a_node_cannot_write_to_is_no_vote_for_that_node)
{
	struct cluster *c = cluster_new_with_votes();
	cluster_run(c, SETTLE);
	expect(c, 1 << ALPHA, CONDITION_NONE);
	fail_writes(c, ALPHA, false, true);
	expect(c, 1 << ALPHA, CONDITION_NONE);
	ck_assert_int_eq(readiness_to_keep(&c->members[BETA], 0, ALPHA, 1 << BETA, c->now),
	                 CONDITION_WITNESS);
	fail_writes(c, BETA, false, true);
	expect(c, 0, CONDITION_NONE);
	expect(c, 1 << ALPHA, CONDITION_WITNESS);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_node_needs_a_majority_of_the_voters_that_are_left,
	    a_full_disk_that_has_all_that_is_needed_prevents_a_move_but_no_takeover,
	    a_full_disk_that_has_missed_a_command_prevents_both,
	    a_witness_that_a_node_cannot_write_to_is_no_vote_for_that_node,
	};
	return suite_run(&(struct suite){.name = "readiness"}, tests);
}
