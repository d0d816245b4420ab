/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Why the commands of a role run, and who owned the role before.
 */
#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

static void check_cause(const struct cluster *c, uint8_t member, const char *word, uint8_t previous)
{
	ck_assert_str_eq(c->causes[member].word, word);
	ck_assert_uint_eq(c->causes[member].previous, previous);
}

static struct cluster *up_on_alpha(void)
{
	struct cluster *c = cluster_new(false);
	cluster_run(c, span_ms(20000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	return c;
}

START_TEST(the_first_owner_knows_of_none_before)
{
	struct cluster *c = up_on_alpha();
	check_cause(c, ALPHA, "start", NO_MEMBER);
	cluster_free(c);
}
END_TEST

START_TEST(who_takes_over_from_a_lost_owner_knows_that)
{
	struct cluster *c = up_on_alpha();
	c->dead[ALPHA] = true;
	c->up[ALPHA] = false;
	cluster_run(c, span_ms(20000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	check_cause(c, BETA, "takeover", ALPHA);
	cluster_free(c);
}
END_TEST

START_TEST(both_ends_of_a_move_say_so)
{
	struct cluster *c = up_on_alpha();
	cluster_request(c, THIRD, REQUEST_MOVE, BETA);
	cluster_run(c, span_ms(500));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	check_cause(c, ALPHA, "move", NO_MEMBER);
	check_cause(c, BETA, "move", ALPHA);
	cluster_free(c);
}
END_TEST

START_TEST(what_was_stopped_is_no_takeover)
{
	struct cluster *c = up_on_alpha();
	cluster_request(c, THIRD, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_ms(1000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	check_cause(c, ALPHA, "stop", NO_MEMBER);
	cluster_step(
	    c, ALPHA,
	    (struct event){.kind = EVENT_FITNESS, .as.fitness = {.role = 0, .effect = BARS}});
	cluster_request(c, THIRD, REQUEST_START, NO_MEMBER);
	cluster_run(c, span_ms(5000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	check_cause(c, BETA, "start", ALPHA);
	cluster_free(c);
}
END_TEST

START_TEST(an_owner_without_majority_stops_because_its_lease_is_over)
{
	struct cluster *c = up_on_alpha();
	c->deaf[ALPHA] = c->mute[ALPHA] = true;
	cluster_run(c, span_ms(20000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	check_cause(c, ALPHA, "lease-over", NO_MEMBER);
	check_cause(c, BETA, "takeover", ALPHA);
	cluster_free(c);
}
END_TEST

START_TEST(a_role_that_failed_comes_to_the_next_node_by_a_move)
{
	struct cluster *c = up_on_alpha();
	cluster_step(
	    c, ALPHA,
	    (struct event){
		.kind = EVENT_FAILED,
		.as.resources = {.role = 0, .epoch = c->members[ALPHA].roles[0].claim.epoch}});
	cluster_run(c, span_ms(500));
	check_cause(c, ALPHA, "failed", NO_MEMBER);
	check_cause(c, BETA, "move", ALPHA);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_first_owner_knows_of_none_before,
	    who_takes_over_from_a_lost_owner_knows_that,
	    both_ends_of_a_move_say_so,
	    what_was_stopped_is_no_takeover,
	    an_owner_without_majority_stops_because_its_lease_is_over,
	    a_role_that_failed_comes_to_the_next_node_by_a_move,
	};
	return suite_run(&(struct suite){.name = "cause"}, tests);
}
