/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member runs a role that its configuration does not let it own any more.
 */
#include "proto/member.h"

#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

static struct cluster *settled(void)
{
	struct cluster *c = cluster_new(true);
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	return c;
}

/* As daemon/worker/retire.c does it, or as a daemon that does not know what the role was. */
static void begin_again(struct cluster *c, bool is_retired)
{
	struct setup *setup = &c->setups[ALPHA];
	struct durable durable;
	struct kept kept;
	member_durable(&c->members[ALPHA], &durable);
	member_keep(&c->members[ALPHA], &kept);
	if (is_retired) {
		setup->roles[0].retired = true;
	} else {
		setup->roles[0].nodes[0] = BETA;
		setup->roles[0].nodes[1] = THIRD;
		setup->roles[0].node_count = 2;
		c->up[ALPHA] = false; /* cleaned up */
	}
	cluster_boot(c, ALPHA, &durable, &kept);
}

/* Fault 56: an owner may not own its role any more. */
START_TEST(a_retired_role_is_handed_over_at_once)
{
	struct cluster *c = settled();
	begin_again(c, true);
	cluster_run(c, span_ms(600));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_int_eq(c->members[ALPHA].roles[0].claim.state, CLAIM_NONE);
	cluster_run(c, span_ms(60000));
	ck_assert_uint_eq(c->starts[ALPHA], 1);
	cluster_free(c);
}
END_TEST

/* Fault 56: an owner may not own its role any more. */
START_TEST(a_retired_role_that_nobody_else_can_take_ends_within_a_lease)
{
	struct cluster *c = settled();
	struct event pause = {
	    .kind = EVENT_REQUEST,
	    .as.request = {
		.kind = REQUEST_PAUSE, .target = BETA, .handle = 1, .limit = span_ms(9000)}};
	cluster_step(c, BETA, pause);
	pause.as.request.target = THIRD;
	cluster_step(c, THIRD, pause);
	cluster_run(c, span_ms(1000));
	begin_again(c, true);
	cluster_run(c, span_ms(1900));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_run(c, span_ms(300));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	ck_assert_int_eq(c->members[ALPHA].roles[0].claim.state, CLAIM_NONE);
	cluster_free(c);
}
END_TEST

/* Fault 56: an owner may not own its role any more. */
START_TEST(a_claim_to_a_role_that_is_not_known_any_more_is_forgotten)
{
	struct cluster *c = settled();
	begin_again(c, false);
	ck_assert_int_eq(c->members[ALPHA].roles[0].claim.state, CLAIM_NONE);
	cluster_run(c, span_ms(4000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_step(c, ALPHA, (struct event){.kind = EVENT_LEAVE});
	ck_assert(c->members[ALPHA].left);
	cluster_free(c);
}
END_TEST

START_TEST(a_retired_role_goes_to_the_best_node_although_that_is_heard_last)
{
	struct cluster *c = settled();
	begin_again(c, true);
	c->mute[BETA] = true;
	cluster_run(c, span_ms(300));
	c->mute[BETA] = false;
	cluster_run(c, span_ms(600));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

/* The witness starts, finds a resource of the role on its host, and cannot stop it. */
static struct cluster *with_leftover_on_witness(void)
{
	struct cluster *c = cluster_settled(false);
	struct setup_role *role = &c->setups[THIRD].roles[0];
	struct durable durable;

	role->nodes[role->node_count++] = THIRD;
	role->retired = true;
	member_durable(&c->members[THIRD], &durable);
	c->unproven[THIRD] = c->disk_full[THIRD] = true; /* this defers the first step */
	cluster_boot(c, THIRD, &durable, NULL);
	member_find_remains(&c->members[THIRD], 0, 1, c->now);
	c->disk_full[THIRD] = false;
	const uint64_t seq = member_durable(&c->members[THIRD], &durable);
	cluster_step(c, THIRD, (struct event){.kind = EVENT_PERSISTED, .as.write_seq = seq});
	return c;
}

static void expect_owner_only_after_the_leftover(struct cluster *c)
{
	cluster_run(c, span_ms(20000));
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	c->unproven[THIRD] = false;
	cluster_step(c, THIRD, (struct event){.kind = EVENT_RELEASED, .as.resources.epoch = 1});
	cluster_run(c, span_ms(20000));
	ck_assert_uint_ne(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}

START_TEST(a_majority_of_nodes_waits_for_a_leftover_on_the_witness)
{
	struct cluster *c = with_leftover_on_witness();
	struct durable durable;

	member_durable(&c->members[ALPHA], &durable);
	cluster_kill(c, ALPHA);
	cluster_boot(c, ALPHA, &durable, NULL);
	expect_owner_only_after_the_leftover(c);
}
END_TEST

static void hide_leftover(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	for (uint8_t i = 0; i < page->role_count; i++)
		page->roles[i].phase = PHASE_DOWN;
}

START_TEST(a_witness_gives_no_vote_to_a_node_that_is_unaware_of_its_leftover)
{
	struct cluster *c = with_leftover_on_witness();

	c->liar = THIRD;
	c->lie = hide_leftover;
	cluster_kill(c, ALPHA);
	expect_owner_only_after_the_leftover(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_retired_role_is_handed_over_at_once,
	    a_retired_role_that_nobody_else_can_take_ends_within_a_lease,
	    a_claim_to_a_role_that_is_not_known_any_more_is_forgotten,
	    a_retired_role_goes_to_the_best_node_although_that_is_heard_last,
	    a_majority_of_nodes_waits_for_a_leftover_on_the_witness,
	    a_witness_gives_no_vote_to_a_node_that_is_unaware_of_its_leftover,
	};
	return suite_run(&(struct suite){.name = "retire"}, tests);
}
