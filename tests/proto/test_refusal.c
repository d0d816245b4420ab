/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tests that a stop which is refused has no effect, even if the role gets another owner just then.
 */
#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };
enum hindrance { DISK_FAILS, SEED, HOLD, HINDRANCES };

/* Returns a cluster whose owner, alpha, cannot store a command for a long time. */
static struct cluster *hindered(enum hindrance hindrance)
{
	struct cluster *c = cluster_settled(false);
	struct role *role = &c->members[ALPHA].roles[0];

	if (hindrance == HOLD) {
		c->setups[ALPHA].roles[0].holds = true;
		c->deaf[ALPHA] = true;
		while (!role->claim.is_held)
			cluster_run(c, span_ms(10));
		return c;
	}
	c->disk_full[ALPHA] = true;
	c->members[ALPHA].disk_fails = hindrance == DISK_FAILS;
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_ms(6000));
	ck_assert_int_eq(c->last_answer.verdict, VERDICT_TIMEOUT);
	ck_assert(role->operation.active);
	if (hindrance == SEED)
		role->operation.kind = REQUEST_SEED;
	c->answers = 0;
	return c;
}

/* Loses the page that withdraws the request, and all later ones. */
static void lose_withdrawal(struct cluster *c, struct heartbeat *page)
{
	c->mute[c->liar] |= c->lied != 0 && page->request_count == 0;
	c->lied |= page->request_count;
}

static bool was_refused(const struct cluster *c)
{
	return c->answers > 0 &&
	       (c->last_answer.verdict == VERDICT_BUSY || c->last_answer.verdict == VERDICT_HELD);
}

START_TEST(the_next_owner_does_not_carry_out_a_refused_stop)
{
	struct cluster *c = hindered((enum hindrance)_i);

	c->liar = THIRD;
	c->lie = lose_withdrawal;
	cluster_request(c, THIRD, REQUEST_STOP, NO_MEMBER);
	const bool is_refused = was_refused(c);
	cluster_step(c, ALPHA, (struct event){.kind = EVENT_LEAVE});
	cluster_run(c, span_ms(1000));
	ck_assert_int_eq(c->members[BETA].roles[0].record.wanted, WANTED_STOPPED);
	ck_assert(!is_refused);
	cluster_free(c);
}
END_TEST

START_TEST(a_stop_on_the_owner_is_refused_before_any_member_hears_it)
{
	struct cluster *c = hindered((enum hindrance)_i);

	c->liar = ALPHA;
	c->lie = lose_withdrawal;
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	ck_assert_uint_eq(c->answers, 1);
	ck_assert_int_eq(c->last_answer.verdict, _i == HOLD ? VERDICT_HELD : VERDICT_BUSY);
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(c->lied, 0);
	cluster_free(c);
}
END_TEST

START_TEST(a_stop_that_others_have_heard_is_not_refused_later)
{
	struct cluster *c = cluster_settled(false);

	c->disk_full[ALPHA] = true;
	cluster_request(c, THIRD, REQUEST_STOP, NO_MEMBER);
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	c->members[ALPHA].disk_fails = true;
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(c->members[BETA].peers[ALPHA].request_count, 1);
	ck_assert(!was_refused(c));
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_stop_that_others_have_heard_is_not_refused_later,
	};
	const struct suite suite = {
	    .name = "refusal",
	    .loops = {{the_next_owner_does_not_carry_out_a_refused_stop, HOLD},
	              {a_stop_on_the_owner_is_refused_before_any_member_hears_it, HINDRANCES}}};
	return suite_run(&suite, tests);
}
