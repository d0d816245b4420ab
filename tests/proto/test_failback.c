/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/policy/failback.c: when a role returns to its preferred node.
 */
#include "proto/policy/failback.h"

#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

START_TEST(failback_waits_for_the_time_of_day)
{
	struct cluster *c = cluster_new(false);
	for (int i = 0; i < CLUSTER_MEMBERS; i++) {
		struct setup_role *role = &c->setups[i].roles[0];
		role->fails_back = true;
		role->failback_from = 22 * 60;
		role->failback_to = 4 * 60 + 30;
	}
	c->minute = 12 * 60;
	cluster_run(c, span_ms(6000));
	cluster_step(
	    c, ALPHA,
	    (struct event){.kind = EVENT_FITNESS, .as.fitness = {.role = 0, .effect = BARS}});
	cluster_step(
	    c, ALPHA,
	    (struct event){.kind = EVENT_FITNESS, .as.fitness = {.role = 0, .effect = ALLOWS}});
	static const uint16_t closed[] = {4 * 60 + 30, 21 * 60 + 59};
	for (unsigned i = 0; i < sizeof closed / sizeof *closed; i++) {
		c->minute = closed[i];
		cluster_run(c, span_ms(10000));
		ck_assert_uint_eq(cluster_owner(c), BETA);
	}
	c->minute = 4 * 60 + 29;
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

START_TEST(failback_waits_for_its_time)
{
	struct cluster *c = cluster_new(false);
	for (int i = 0; i < CLUSTER_MEMBERS; i++) {
		c->setups[i].roles[0].fails_back = true;
		c->setups[i].roles[0].failback = span_ms(10000);
	}
	cluster_run(c, span_ms(6000));
	cluster_step(
	    c, ALPHA,
	    (struct event){.kind = EVENT_FITNESS, .as.fitness = {.role = 0, .effect = BARS}});
	cluster_step(
	    c, ALPHA,
	    (struct event){.kind = EVENT_FITNESS, .as.fitness = {.role = 0, .effect = ALLOWS}});
	cluster_run(c, span_ms(9000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_run(c, span_ms(2000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_request(c, ALPHA, REQUEST_MOVE, BETA);
	cluster_run(c, span_ms(60000));
	ck_assert_uint_eq(cluster_owner(c), BETA); /* where an operator wants it */
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    failback_waits_for_the_time_of_day,
	    failback_waits_for_its_time,
	};
	return suite_run(&(struct suite){.name = "failback"}, tests);
}
