/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Another machine has the key of an owner, for it is a copy, or was to replace it: none of the two
 * gets the role while the other has it. A second owner aborts: see cluster_owner.
 */
#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, SHARE };

static const struct span MINUTE = {INT64_C(60) * 1000000000};

/* Another machine with the key of alpha, which reaches only the witness. */
static void start_copy_of_alpha(struct cluster *c, const struct durable *disk)
{
	enum { COPY = SHARE }; /* the witness has no process */
	c->setups[COPY] = c->setups[ALPHA];
	c->deaf[COPY] = c->mute[COPY] = true;
	cluster_boot(c, COPY, disk, NULL);
}

START_TEST(a_copy_of_the_owners_machine_does_not_give_its_vote_to_another_node)
{
	struct cluster *c = cluster_new_parted();
	struct durable disk;
	(void)member_durable(&c->members[ALPHA], &disk);
	start_copy_of_alpha(c, &disk);
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	ck_assert_uint_eq(c->starts[ALPHA], 1);
	cluster_free(c);
}
END_TEST

/* It was installed with the key of the old one, which was to be switched off first. Both have
 * started once. */
START_TEST(a_new_machine_does_not_give_away_the_vote_of_the_one_that_it_replaces)
{
	struct cluster *c = cluster_new_parted();
	/* It has joined the cluster, or it would not touch the store at all. */
	const struct durable joined = {.succession = c->members[ALPHA].membership.stored,
	                               .voters = c->members[ALPHA].voters,
	                               .state_id = STATE_ID_UNKNOWN};
	start_copy_of_alpha(c, &joined);
	ck_assert_uint_eq(c->members[SHARE].incarnation, c->members[ALPHA].incarnation);
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	ck_assert_uint_eq(c->starts[ALPHA], 1);
	cluster_free(c);
}
END_TEST

/* It has the address, too: beta hears the new one instead of the old one. */
START_TEST(a_new_machine_does_not_end_the_promises_to_the_one_that_it_replaces)
{
	struct cluster *c = cluster_new_with_votes();
	c->deaf[ALPHA] = c->mute[ALPHA] = true;
	start_copy_of_alpha(c, NULL);
	c->deaf[SHARE] = c->mute[SHARE] = false;
	cluster_run(c, c->setups[ALPHA].timing.lease);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

/* It was on for a while before it got the address. With the witness both would have a majority,
 * as there are two that vote as alpha. */
START_TEST(a_new_machine_does_not_take_the_votes_of_the_one_that_it_replaces)
{
	struct cluster *c = cluster_new_with_votes();
	start_copy_of_alpha(c, NULL);
	cluster_run(c, span_ms(10000));
	c->deaf[ALPHA] = c->mute[ALPHA] = true;
	c->deaf[SHARE] = c->mute[SHARE] = false;
	c->store.silent = true;
	cluster_run(c, span_divided(c->setups[ALPHA].timing.lease, 2));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_kill(c, ALPHA);
	c->store.silent = false;
	cluster_run(c, MINUTE);
	ck_assert_uint_ne(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

/* Its host reads the share from a cache, so that the vote of alpha seems to be an old one. */
START_TEST(a_copy_of_the_owners_machine_does_not_take_its_vote)
{
	struct cluster *c = cluster_new_parted();
	struct durable disk;
	(void)member_durable(&c->members[ALPHA], &disk);
	start_copy_of_alpha(c, &disk);
	cluster_run(c, span_ms(1000));
	c->store.cached[SHARE] = true;
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(c->starts[SHARE], 0);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_copy_of_the_owners_machine_does_not_give_its_vote_to_another_node,
	    a_new_machine_does_not_give_away_the_vote_of_the_one_that_it_replaces,
	    a_new_machine_does_not_end_the_promises_to_the_one_that_it_replaces,
	    a_new_machine_does_not_take_the_votes_of_the_one_that_it_replaces,
	    a_copy_of_the_owners_machine_does_not_take_its_vote,
	};
	return suite_run(&(struct suite){.name = "passive copy"}, tests);
}
