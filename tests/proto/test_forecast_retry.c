/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tests the forecasts for a role that fails on every node, and so stays with its last owner.
 */
#include <check.h>

#include "proto/explain/forecast.h"
#include "proto/policy/rank.h"
#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, WITNESS };
constexpr int FAILURES = 4;

static uint8_t await_owner(struct cluster *c)
{
	for (int i = 0; i < 600 && cluster_owner(c) == NO_MEMBER; i++)
		cluster_run(c, span_ms(100));
	return cluster_owner(c);
}

/* Returns a cluster in which beta waits to retry the role, and alpha leaves the role to beta
 * although its own wait is over. */
static struct cluster *failing(void)
{
	struct cluster *c = cluster_settled(false);

	for (int i = 0; i <= FAILURES; i++) {
		const uint8_t owner = await_owner(c);

		ck_assert_int_eq(owner, i < FAILURES ? i % 2 : BETA);
		const uint64_t epoch = c->members[owner].roles[0].claim.epoch;
		cluster_run(c, span_ms(500));
		cluster_step(
		    c, owner,
		    (struct event){.kind = EVENT_FAILED, .as.resources = {.epoch = epoch}});
	}
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	ck_assert(rank_is_ready(rank_standing(&c->members[ALPHA], 0, ALPHA, c->now)));
	return c;
}

START_TEST(a_node_that_leaves_the_role_to_its_last_owner_is_not_named)
{
	struct cluster *c = failing();
	struct forecast f;

	forecast_begin(&c->members[_i], c->now, &f);
	forecast_failure(&f, member_bit(WITNESS));
	ck_assert_uint_eq(f.roles[0].next, NO_MEMBER);
	ck_assert_int_eq(f.roles[0].no_takeover, CONDITION_FAILED);
	forecast_begin(&c->members[_i], c->now, &f);
	ck_assert(forecast_drain(&f, ALPHA, NO_MEMBER));
	ck_assert_uint_eq(f.roles[0].owner, NO_MEMBER);
	cluster_kill(c, WITNESS);
	ck_assert_uint_eq(await_owner(c), BETA);
	cluster_free(c);
}
END_TEST

enum occasion { LOSS, DRAIN, CLEAR, START, OCCASIONS };

START_TEST(that_node_is_named_if_it_has_a_reason_to_try)
{
	struct cluster *c = failing();
	struct forecast f;

	forecast_begin(&c->members[WITNESS], c->now, &f);
	if (_i == CLEAR) {
		forecast_assume_clear(&f, 0, ALPHA);
		cluster_request(c, WITNESS, REQUEST_CLEAR, ALPHA);
	} else if (_i == START) {
		forecast_assume_start(&f, 0);
		cluster_request(c, WITNESS, REQUEST_START, NO_MEMBER);
	} else if (_i == DRAIN) {
		ck_assert(forecast_drain(&f, BETA, NO_MEMBER));
		cluster_request(c, WITNESS, REQUEST_PAUSE, BETA);
	} else {
		cluster_kill(c, BETA);
	}
	forecast_failure(&f, _i == LOSS ? member_bit(BETA) : 0);
	ck_assert_uint_eq(f.roles[0].next, ALPHA);
	ck_assert_uint_eq(await_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {};
	const struct suite suite = {
	    .name = "forecast_retry",
	    .loops = {{a_node_that_leaves_the_role_to_its_last_owner_is_not_named, CLUSTER_MEMBERS},
	              {that_node_is_named_if_it_has_a_reason_to_try, OCCASIONS}}};
	return suite_run(&suite, tests);
}
