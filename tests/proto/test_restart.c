/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A restart that is typed on another member: carried out once, and answered with its result.
 */
#include <check.h>

#include "proto/state/step.h"
#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

static struct cluster *restarting(void)
{
	struct cluster *c = cluster_settled(false);

	cluster_request(c, THIRD, REQUEST_RESTART, NO_MEMBER);
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(c->restarts, 1);
	ck_assert_uint_eq(c->answers, 0);
	ck_assert(cluster_decided(c, ALPHA, DECISION_RESTARTING));
	return c;
}

static void end_with(struct cluster *c, enum verdict verdict)
{
	cluster_step(c, ALPHA,
	             (struct event){.kind = EVENT_RESTARTED, .as.restarted.verdict = verdict});
}

static void expect(struct cluster *c, unsigned ms, enum verdict verdict)
{
	const unsigned before = c->answers;

	cluster_run(c, span_ms(ms));
	ck_assert_uint_le(c->answers, before + 1);
	ck_assert_uint_gt(c->answers, 0);
	ck_assert_int_eq(c->last_answer.verdict, verdict);
	ck_assert_uint_eq(c->restarts, 1);
}

START_TEST(the_answer_waits_for_the_resources_and_is_their_result)
{
	const enum verdict verdicts[] = {VERDICT_ACCEPTED, VERDICT_FAILED};

	for (size_t i = 0; i < sizeof verdicts / sizeof verdicts[0]; i++) {
		struct cluster *c = restarting();

		end_with(c, verdicts[i]);
		expect(c, 1000, verdicts[i]);
		cluster_free(c);
	}
}
END_TEST

START_TEST(a_reload_of_the_daemon_waits_for_it)
{
	struct cluster *c = restarting();

	ck_assert(!member_may_be_replaced(&c->members[ALPHA], c->now));
	end_with(c, VERDICT_ACCEPTED);
	ck_assert(member_may_be_replaced(&c->members[ALPHA], c->now));
	cluster_free(c);
}
END_TEST

START_TEST(a_second_one_is_refused_meanwhile)
{
	struct cluster *c = restarting();

	cluster_request(c, BETA, REQUEST_RESTART, NO_MEMBER);
	expect(c, 500, VERDICT_BUSY);
	cluster_free(c);
}
END_TEST

START_TEST(a_role_that_fails_over_has_not_been_restarted)
{
	struct cluster *c = restarting();

	cluster_step(c, ALPHA,
	             (struct event){.kind = EVENT_FAILED,
	                            .as.resources.epoch = c->members[ALPHA].roles[0].claim.epoch});
	expect(c, 1000, VERDICT_FAILED);
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

START_TEST(the_wait_ends_with_the_owner_and_its_successor_restarts_nothing)
{
	struct cluster *c = restarting();

	cluster_kill(c, ALPHA);
	expect(c, 6000, VERDICT_SUPERSEDED);
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

START_TEST(the_next_worker_of_the_owner_does_not_repeat_it)
{
	struct cluster *c = restarting();
	static struct durable durable;
	static struct kept kept;

	(void)member_durable(&c->members[ALPHA], &durable);
	member_keep(&c->members[ALPHA], &kept);
	cluster_boot(c, ALPHA, &durable, &kept);
	expect(c, 3000, VERDICT_SUPERSEDED);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

START_TEST(a_maintenance_is_carried_out_once_although_its_answer_is_lost)
{
	struct cluster *c = cluster_settled(false);

	c->deaf[THIRD] = true;
	cluster_request(c, THIRD, REQUEST_MAINTAIN, NO_MEMBER);
	ck_assert_uint_eq(c->maintenances, 1);
	c->members[ALPHA].owed_count = 0;
	c->deaf[THIRD] = false;
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(c->answers, 1);
	ck_assert_int_eq(c->last_answer.verdict, VERDICT_ACCEPTED);
	ck_assert_uint_eq(c->maintenances, 1);
	cluster_free(c);
}
END_TEST

START_TEST(the_maintenance_of_a_resource_is_refused_if_the_owner_has_another_file)
{
	struct cluster *c = cluster_settled(false);
	const struct event event = {
	    .kind = EVENT_REQUEST,
	    .as.request = {.kind = REQUEST_MAINTAIN, .resource = 7, .limit = span_ms(5000)}};

	c->setups[THIRD].config_digest++;
	cluster_step(c, THIRD, event);
	cluster_run(c, span_ms(1000));
	ck_assert_int_eq(c->last_answer.verdict, VERDICT_MISMATCH);
	ck_assert_uint_eq(c->maintenances, 0);
	cluster_free(c);
}
END_TEST

START_TEST(a_new_daemon_still_waits_for_the_failover_limit)
{
	struct cluster *c = cluster_settled(true);
	struct durable disk;
	struct kept kept = {0};

	c->setups[THIRD].roles[0].failovers = 1;
	c->setups[THIRD].roles[0].failover_window = span_ms(60000);
	for (uint8_t owner = ALPHA; owner <= BETA; owner++) {
		ck_assert_uint_eq(cluster_owner(c), owner);
		cluster_step(c, owner,
		             (struct event){.kind = EVENT_FITNESS, .as.fitness.effect = BARS});
		cluster_run(c, span_ms(5000));
	}
	(void)member_durable(&c->members[THIRD], &disk);
	member_keep(&c->members[THIRD], &kept);
	cluster_boot(c, THIRD, &disk, &kept);
	cluster_run(c, span_ms(40000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_run(c, span_ms(20000));
	ck_assert_uint_eq(cluster_owner(c), THIRD);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_second_one_is_refused_meanwhile,
	    a_reload_of_the_daemon_waits_for_it,
	    a_role_that_fails_over_has_not_been_restarted,
	    the_wait_ends_with_the_owner_and_its_successor_restarts_nothing,
	    the_next_worker_of_the_owner_does_not_repeat_it,
	    the_answer_waits_for_the_resources_and_is_their_result,
	    a_maintenance_is_carried_out_once_although_its_answer_is_lost,
	    the_maintenance_of_a_resource_is_refused_if_the_owner_has_another_file,
	    a_new_daemon_still_waits_for_the_failover_limit,
	};
	return suite_run(&(struct suite){.name = "restart"}, tests);
}
