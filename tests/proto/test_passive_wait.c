/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How long a member waits for a passive witness and for its vote, and from when: the margins that
 * random worlds seldom use up.
 */
#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA };

START_TEST(a_write_without_an_answer_renews_nothing)
{
	struct cluster *c = cluster_new_parted();
	const struct witness_request *request = &c->store.requests[ALPHA];
	const struct instant end = member_lease_end(&c->members[ALPHA], 0);
	c->store.silent = true;
	do {
		cluster_run(c, span_ms(100));
		cluster_step(
		    c, ALPHA,
		    (struct event){.kind = EVENT_WITNESS,
		                   .as.witness = {.id = request->id, .answer = WITNESS_SILENT}});
	} while (instant_before(c->now, instant_plus(end, span_ms(500))));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}
END_TEST

START_TEST(the_next_request_waits_two_leases_for_the_answer)
{
	struct cluster *c = cluster_new_with_votes();
	const uint64_t next = c->store.requests[ALPHA].id + 1;
	c->store.silent = true;
	while (c->store.requests[ALPHA].id != next)
		cluster_run(c, span_ms(1));
	cluster_run(c, span_plus(span_times(c->setups[ALPHA].timing.lease, 2), span_ms(-2)));
	ck_assert_uint_eq(c->store.requests[ALPHA].id, next);
	cluster_run(c, span_ms(2));
	ck_assert_uint_eq(c->store.requests[ALPHA].id, next + 1);
	cluster_free(c);
}
END_TEST

/* alpha renews its vote while a read of beta is on its way. */
START_TEST(the_wait_for_a_vote_is_a_whole_promise_from_the_answer)
{
	struct cluster *c = cluster_new_parted();
	c->store.silent = true;
	for (int i = 0; i < 20; i++) {
		cluster_run(c, span_ms(100));
		cluster_store_late(c, ALPHA);
	}
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_kill(c, ALPHA);
	c->store.silent = false;
	cluster_store_late(c, BETA);
	cluster_run(c, span_plus(timing_promise(c->setups[ALPHA].timing), span_ms(-1)));
	ck_assert_uint_eq(c->starts[BETA], 0);
	cluster_run(c, span_ms(2000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

START_TEST(a_backup_is_noticed_by_a_node_that_was_off_when_it_was_put_back)
{
	struct cluster *c = cluster_new_parted();
	const struct witness_votes backup = c->store.votes;
	struct durable disk;
	cluster_run(c, span_ms(3000));
	(void)member_durable(&c->members[BETA], &disk);
	cluster_kill(c, ALPHA);
	cluster_kill(c, BETA);
	c->store.votes = backup;
	cluster_boot(c, BETA, &disk, NULL);
	cluster_run(c, span_ms(2 * WITNESS_PROMISE_MS));
	ck_assert_uint_eq(c->starts[BETA], 0);
	cluster_free(c);
}
END_TEST

/* beta has read versions that alpha missed, and alpha starts the witness anew. */
START_TEST(a_new_start_is_newer_than_what_any_node_has_read)
{
	struct cluster *c = cluster_new_with_votes();
	const uint64_t read_by_beta = c->store.votes.mark.version += 1000000;
	c->store.cached[ALPHA] = true;
	cluster_run(c, span_ms(2000));
	c->store.cached[ALPHA] = false;
	c->store.cached[BETA] = true;
	c->store.votes = (struct witness_votes){0};
	cluster_run(c, span_ms(2 * WITNESS_PROMISE_MS));
	ck_assert_uint_gt(c->store.votes.mark.version, read_by_beta);
	cluster_free(c);
}
END_TEST

START_TEST(no_vote_outlasts_the_wait_for_a_new_start)
{
	struct cluster *c = cluster_new_parted();
	struct timing timing = c->setups[ALPHA].timing;
	timing.lease = span_ms(WITNESS_PROMISE_MS);
	member_set_timing(&c->members[ALPHA], timing);
	cluster_run(c, span_ms(5000));
	ck_assert_int_lt(c->store.votes.votes[0].lease.ns, timing.lease.ns);
	cluster_free(c);
}
END_TEST

/* It is reachable, but abstains. */
START_TEST(an_owner_that_has_rebooted_does_not_delay_the_request_to_the_witness)
{
	struct cluster *c = cluster_new_with_votes();
	struct durable disk;
	member_durable(&c->members[ALPHA], &disk);
	cluster_kill(c, ALPHA);
	cluster_run(c, span_ms(1000));
	cluster_boot(c, ALPHA, &disk, NULL);
	const struct instant end = c->members[BETA].roles[0].voter.until;
	cluster_run(c, instant_since(instant_plus(end, span_ms(10)), c->now));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_write_without_an_answer_renews_nothing,
	    the_next_request_waits_two_leases_for_the_answer,
	    the_wait_for_a_vote_is_a_whole_promise_from_the_answer,
	    a_backup_is_noticed_by_a_node_that_was_off_when_it_was_put_back,
	    a_new_start_is_newer_than_what_any_node_has_read,
	    no_vote_outlasts_the_wait_for_a_new_start,
	    an_owner_that_has_rebooted_does_not_delay_the_request_to_the_witness,
	};
	return suite_run(&(struct suite){.name = "passive wait"}, tests);
}
