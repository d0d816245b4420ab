/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When a command is done: a majority of those that vote has it on disk. Other disks do not count,
 * because a later owner is elected without them. And how long a promise is remembered.
 */
#include "proto/member.h"

#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

/* Two of the three vote; all begin anew with that. */
static struct cluster *settled_without_vote_of(uint8_t mute)
{
	struct cluster *c = cluster_new(false);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		c->setups[i].members[mute].votes = false;
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		cluster_boot(c, i, NULL, NULL);
	cluster_run(c, span_ms(8000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	return c;
}

static void expect_no_answer_until_written(struct cluster *c, uint8_t full)
{
	c->disk_full[full] = true;
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_ms(3000));
	ck_assert_uint_eq(c->answers, 0);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	c->disk_full[full] = false;
	cluster_step(
	    c, full,
	    (struct event){.kind = EVENT_PERSISTED, .as.write_seq = c->members[full].write_seq});
	cluster_run(c, span_ms(500));
	ck_assert_uint_eq(c->answers, 1);
	ck_assert_int_eq(c->last_answer.verdict, VERDICT_ACCEPTED);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}

START_TEST(the_disk_of_a_member_without_a_vote_acknowledges_nothing)
{
	expect_no_answer_until_written(settled_without_vote_of(THIRD), BETA);
}
END_TEST

START_TEST(the_disk_of_an_owner_without_a_vote_acknowledges_nothing)
{
	expect_no_answer_until_written(settled_without_vote_of(ALPHA), THIRD);
}
END_TEST

/* It counts with other voters, so what it grants and stores is for another cluster. */
static void name_other_voters(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	page->voters++;
}

START_TEST(the_disk_of_a_member_that_counts_with_other_voters_acknowledges_nothing)
{
	struct cluster *c = cluster_settled(false);
	c->lie = name_other_voters;
	c->liar = THIRD;
	cluster_run(c, span_ms(8000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	expect_no_answer_until_written(c, BETA);
}
END_TEST

START_TEST(a_reader_that_was_away_learns_what_was_decided)
{
	struct cluster *c = settled_without_vote_of(THIRD);
	c->dead[THIRD] = true;
	cluster_request(c, BETA, REQUEST_STOP, NO_MEMBER);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_boot(c, THIRD, NULL, NULL);
	cluster_run(c, span_ms(1000));
	ck_assert_int_eq(c->members[THIRD].roles[0].stored.wanted, WANTED_STOPPED);
	cluster_free(c);
}
END_TEST

/* Else a command that an earlier owner wrote to its own disk only might outrank it one day. */
START_TEST(a_new_owner_stamps_what_was_decided_anew)
{
	struct cluster *c = cluster_new(false);
	cluster_run(c, span_ms(6000));
	const struct role *role = &c->members[ALPHA].roles[0];
	ck_assert_uint_gt(role->claim.epoch, 0);
	ck_assert_uint_eq(role->record.epoch, role->claim.epoch);
	c->dead[ALPHA] = true;
	c->up[ALPHA] = false;
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_uint_gt(c->members[BETA].roles[0].record.epoch, role->record.epoch);
	cluster_free(c);
}
END_TEST

/* After a reboot it abstains for the longest promise that its disk knows of. */
START_TEST(a_long_promise_is_remembered_until_it_is_over)
{
	struct cluster *c = cluster_new(false);
	const struct timing usual = c->setups[ALPHA].timing;
	cluster_run(c, span_ms(6000));
	member_set_timing(&c->members[ALPHA],
	                  (struct timing){span_ms(200), span_ms(20000), span_ms(500)});
	cluster_run(c, span_ms(1000));
	member_set_timing(&c->members[ALPHA], usual);
	cluster_run(c, span_ms(1000));
	const struct voter *voter = &c->members[THIRD].roles[0].voter;
	ck_assert_int_gt(instant_since(voter->until, c->now).ns, span_ms(19000).ns);
	while (instant_before(instant_plus(c->now, timing_promise(usual)), voter->until)) {
		ck_assert_int_gt(c->members[THIRD].longest_promise.ns, span_ms(20000).ns);
		cluster_run(c, span_ms(500));
	}
	cluster_run(c, span_ms(60000));
	ck_assert_int_eq(c->members[THIRD].longest_promise.ns, timing_promise(usual).ns);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_disk_of_a_member_without_a_vote_acknowledges_nothing,
	    the_disk_of_an_owner_without_a_vote_acknowledges_nothing,
	    the_disk_of_a_member_that_counts_with_other_voters_acknowledges_nothing,
	    a_reader_that_was_away_learns_what_was_decided,
	    a_new_owner_stamps_what_was_decided_anew,
	    a_long_promise_is_remembered_until_it_is_over,
	};
	return suite_run(&(struct suite){.name = "record"}, tests);
}
