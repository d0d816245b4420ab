/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two nodes and a passive witness: when they ask it, what they may ask for, and what happens when
 * it has lost its votes.
 */
#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, SHARE };

static const struct span MINUTE = {INT64_C(60) * 1000000000};

/* A member that was off for a while comes back with an empty disk. */
static void replace_disk(struct cluster *c, uint8_t member)
{
	cluster_kill(c, member);
	cluster_run(c, span_ms(10000));
	cluster_boot(c, member, NULL, NULL);
	cluster_run(c, span_ms(10000));
}

START_TEST(it_has_no_vote_until_a_role_was_owned_for_a_minute)
{
	struct cluster *c = cluster_new_passive();
	cluster_run(c, span_ms(30000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	ck_assert_uint_eq(c->store.writes, 0);
	cluster_kill(c, BETA);
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

START_TEST(one_node_alone_cannot_begin)
{
	struct cluster *c = cluster_new_passive();
	cluster_kill(c, BETA);
	cluster_run(c, span_times(MINUTE, 3));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

START_TEST(the_owner_keeps_its_role_when_the_other_node_dies)
{
	struct cluster *c = cluster_new_with_votes();
	cluster_kill(c, BETA);
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	ck_assert_uint_eq(c->starts[ALPHA], 1);
	ck_assert(cluster_decided(c, ALPHA, DECISION_WITNESS_NEEDED));
	cluster_free(c);
}
END_TEST

START_TEST(the_other_node_takes_over_after_one_promise)
{
	struct cluster *c = cluster_new_with_votes();
	cluster_kill(c, ALPHA);
	cluster_run(c, span_plus(timing_promise(c->setups[BETA].timing), span_ms(200)));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

/* Both reach the store, and the owner keeps the role. */
START_TEST(nodes_that_do_not_hear_each_other_have_one_owner)
{
	struct cluster *c = cluster_new_with_votes();
	c->deaf[ALPHA] = c->mute[ALPHA] = true;
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	ck_assert_uint_eq(c->starts[BETA], 0);
	cluster_free(c);
}
END_TEST

START_TEST(it_is_only_read_while_the_nodes_hear_each_other)
{
	struct cluster *c = cluster_new_with_votes();
	unsigned writes = c->store.writes, reads = c->store.reads;
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(c->store.writes, writes);
	ck_assert_uint_le(c->store.reads - reads, 2 * 61);
	c->store.silent = true;
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(c->starts[ALPHA], 1);
	cluster_free(c);
}
END_TEST

/* Whoever had the role. */
START_TEST(after_a_power_cut_one_node_is_enough)
{
	for (uint8_t returns = ALPHA; returns <= BETA; returns++) {
		struct cluster *c = cluster_new_parted();
		struct durable disk;
		(void)member_durable(&c->members[returns], &disk);
		cluster_kill(c, ALPHA);
		cluster_kill(c, BETA);
		cluster_run(c, span_ms(10000));
		cluster_boot(c, returns, &disk, NULL);
		cluster_run(c, span_plus(timing_promise(c->setups[returns].timing), span_ms(1000)));
		ck_assert_uint_eq(cluster_owner(c), returns);
		cluster_free(c);
	}
}
END_TEST

START_TEST(without_it_a_node_alone_owns_nothing)
{
	struct cluster *c = cluster_new_with_votes();
	c->store.silent = true;
	cluster_kill(c, BETA);
	cluster_run(c, span_ms(3000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	c->store.silent = false;
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

/* A backup, or an empty disk: the next owner could get a vote that another still counts on. */
START_TEST(a_witness_that_forgot_does_not_vote_until_it_was_started_anew)
{
	for (unsigned empty = 0; empty < 2; empty++) {
		struct cluster *c = cluster_new_with_votes();
		struct witness_votes old = c->store.votes;
		replace_disk(c, BETA);
		c->store.votes = empty ? (struct witness_votes){0} : old;
		cluster_run(c, span_ms(10000));
		ck_assert(cluster_decided(c, ALPHA, DECISION_WITNESS_EMPTY));
		uint64_t highest = c->members[ALPHA].passive.highest;
		cluster_run(c, MINUTE);
		ck_assert_uint_gt(c->store.votes.mark.version, highest);
		cluster_kill(c, ALPHA);
		cluster_run(c, span_ms(6000));
		ck_assert_uint_eq(cluster_owner(c), BETA);
		cluster_free(c);
	}
}
END_TEST

START_TEST(while_it_does_not_vote_nobody_takes_over)
{
	struct cluster *c = cluster_new_with_votes();
	replace_disk(c, BETA);
	c->store.votes = (struct witness_votes){0};
	cluster_kill(c, ALPHA);
	cluster_run(c, span_times(MINUTE, 3));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

START_TEST(a_vote_is_given_back_when_the_resources_are_down)
{
	struct cluster *c = cluster_new_with_votes();
	cluster_kill(c, BETA);
	cluster_run(c, span_ms(10000));
	c->slow_stop = true;
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_ms(1500));
	ck_assert_int_eq(c->members[ALPHA].roles[0].claim.state, CLAIM_RELEASING);
	ck_assert_uint_eq(c->store.votes.votes[0].holder, c->members[ALPHA].self_id);
	const struct event down = {
	    .kind = EVENT_RELEASED,
	    .as.resources = {.epoch = c->members[ALPHA].roles[0].claim.epoch}};
	c->up[ALPHA] = false;
	cluster_step(c, ALPHA, down);
	cluster_run(c, span_ms(1500));
	ck_assert_uint_eq(c->store.votes.votes[0].holder, 0);
	cluster_free(c);
}
END_TEST

/* What an operator decided while one node was off is known to the witness alone. */
START_TEST(a_stopped_role_stays_stopped_for_a_node_that_was_off)
{
	struct cluster *c = cluster_new_with_votes();
	struct durable disk;
	(void)member_durable(&c->members[BETA], &disk);
	cluster_kill(c, BETA);
	cluster_run(c, span_ms(6000));
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_ms(3000));
	ck_assert_uint_eq(c->last_answer.verdict, VERDICT_ACCEPTED);
	cluster_kill(c, ALPHA);
	cluster_boot(c, BETA, &disk, NULL);
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(c->starts[BETA], 0);
	cluster_free(c);
}
END_TEST

/* An earlier write may still count, with what it declared. */
START_TEST(a_shorter_lease_does_not_shorten_the_wait_of_others)
{
	struct cluster *c = cluster_new_with_votes();
	cluster_kill(c, BETA);
	cluster_run(c, span_ms(10000));
	member_set_timing(&c->members[ALPHA],
	                  (struct timing){span_ms(50), span_ms(500), span_ms(100)});
	cluster_run(c, span_ms(10000));
	const struct timing before = c->setups[ALPHA].timing;
	ck_assert_int_eq(c->store.votes.votes[0].lease.ns, before.lease.ns);
	ck_assert_int_eq(c->store.votes.votes[0].release.ns, before.release.ns);
	cluster_free(c);
}
END_TEST

/* A stopped role has no owner that could give the witness a vote for it. */
START_TEST(a_role_without_an_owner_gets_its_vote_and_a_new_disk_learns)
{
	struct cluster *c = cluster_new_passive();
	cluster_run(c, span_ms(6000));
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_plus(MINUTE, span_ms(3000)));
	ck_assert_uint_eq(c->store.votes.count, 1);
	ck_assert_uint_eq(c->store.votes.votes[0].holder, 0);
	ck_assert_uint_gt(c->store.votes.votes[0].top, 0);
	cluster_kill(c, ALPHA);
	cluster_boot(c, ALPHA, NULL, NULL);
	cluster_run(c, span_ms(10000));
	ck_assert(!c->members[ALPHA].relearning);
	ck_assert_int_eq(c->members[ALPHA].roles[0].record.wanted, WANTED_STOPPED);
	cluster_free(c);
}
END_TEST

/* Somebody with a stolen key wants it to come to its last version. */
START_TEST(a_version_far_ahead_is_not_believed)
{
	struct cluster *c = cluster_new_with_votes();
	const uint64_t highest = c->members[BETA].passive.highest;
	c->store.votes.mark.version = UINT64_C(1) << 61;
	cluster_run(c, span_ms(3000));
	ck_assert_uint_eq(c->members[BETA].passive.highest, highest);
	cluster_run(c, MINUTE);
	ck_assert_uint_lt(c->store.votes.mark.version, UINT64_C(1) << 61);
	cluster_kill(c, ALPHA);
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

START_TEST(a_daemon_that_is_restarted_goes_on_with_its_vote)
{
	struct cluster *c = cluster_new_with_votes();
	cluster_kill(c, BETA);
	cluster_run(c, span_ms(10000));
	struct durable disk;
	struct kept kept = {0};
	(void)member_durable(&c->members[ALPHA], &disk);
	member_keep(&c->members[ALPHA], &kept);
	cluster_boot(c, ALPHA, &disk, &kept);
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	ck_assert_uint_eq(c->starts[ALPHA], 1);
	cluster_free(c);
}
END_TEST

/* It was killed while it took over, and its last write was still on the way. */
START_TEST(a_vote_for_a_process_that_ended_delays_the_next_by_one_promise)
{
	struct cluster *c = cluster_new_with_votes();
	const struct passive *passive = &c->members[BETA].passive;
	struct durable disk;
	struct kept kept = {0};
	cluster_kill(c, ALPHA);
	c->store.silent = true;
	while (!passive->is_asked || passive->writes == 0) {
		if (passive->is_asked)
			cluster_store_late(c, BETA);
		cluster_run(c, span_ms(1));
	}
	const struct witness_request written = c->store.requests[BETA];
	(void)member_durable(&c->members[BETA], &disk);
	member_keep(&c->members[BETA], &kept);
	c->store.silent = false;
	cluster_boot(c, BETA, &disk, &kept);
	c->store.requests[BETA] = written;
	cluster_store_late(c, BETA);
	ck_assert_uint_eq(c->store.votes.votes[0].holder, c->members[BETA].self_id);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_run(c, span_plus(timing_promise(c->setups[BETA].timing), span_ms(1500)));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

static uint8_t bytes[WITNESS_VOTES_BYTES];

START_TEST(its_votes_as_bytes)
{
	struct cluster *c = cluster_new_with_votes();
	struct witness_votes votes = c->store.votes, read = {0};
	struct codec out = varint_writer(bytes, sizeof bytes);
	witness_votes_pack(&out, &votes);
	ck_assert(!out.has_failed);
	struct codec in = varint_reader(bytes, out.at);
	witness_votes_pack(&in, &read);
	ck_assert(!in.has_failed);
	ck_assert(witness_mark_equal(&read.mark, &votes.mark));
	ck_assert_uint_eq(read.votes[0].holder, votes.votes[0].holder);
	/* An epoch that was never granted. */
	votes.votes[0].granted = votes.votes[0].top + 1;
	out = varint_writer(bytes, sizeof bytes);
	witness_votes_pack(&out, &votes);
	in = varint_reader(bytes, out.at);
	witness_votes_pack(&in, &read);
	ck_assert(in.has_failed);
	cluster_free(c);
}
END_TEST

START_TEST(a_witness_that_forced_voters_have_claimed_gives_no_other_node_its_vote)
{
	struct cluster *c = cluster_new_with_votes();
	cluster_kill(c, ALPHA);
	cluster_run(c, c->setups[ALPHA].timing.lease);
	c->store.votes.voters = UINT64_C(1) << 40;
	c->store.votes.mark.version++;
	cluster_run(c, MINUTE);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_witness_that_forced_voters_have_claimed_gives_no_other_node_its_vote,
	    it_has_no_vote_until_a_role_was_owned_for_a_minute,
	    one_node_alone_cannot_begin,
	    the_owner_keeps_its_role_when_the_other_node_dies,
	    the_other_node_takes_over_after_one_promise,
	    nodes_that_do_not_hear_each_other_have_one_owner,
	    it_is_only_read_while_the_nodes_hear_each_other,
	    after_a_power_cut_one_node_is_enough,
	    without_it_a_node_alone_owns_nothing,
	    a_witness_that_forgot_does_not_vote_until_it_was_started_anew,
	    while_it_does_not_vote_nobody_takes_over,
	    a_vote_is_given_back_when_the_resources_are_down,
	    a_stopped_role_stays_stopped_for_a_node_that_was_off,
	    a_shorter_lease_does_not_shorten_the_wait_of_others,
	    a_role_without_an_owner_gets_its_vote_and_a_new_disk_learns,
	    a_version_far_ahead_is_not_believed,
	    a_daemon_that_is_restarted_goes_on_with_its_vote,
	    a_vote_for_a_process_that_ended_delays_the_next_by_one_promise,
	    its_votes_as_bytes,
	};
	return suite_run(&(struct suite){.name = "passive"}, tests);
}
