/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which absences of a node count, for how long, and that all members agree on it.
 */
#include <check.h>

#include "tests/proto/cluster.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

static void drop_out(struct cluster *c, unsigned times)
{
	for (unsigned i = 0; i < times; i++) {
		c->deaf[BETA] = c->mute[BETA] = true;
		cluster_run(c, span_ms(5000));
		c->deaf[BETA] = c->mute[BETA] = false;
		cluster_run(c, span_ms(900));
	}
}

static void reboot(struct cluster *c, uint8_t member)
{
	struct durable durable;
	member_durable(&c->members[member], &durable);
	cluster_kill(c, member);
	cluster_run(c, span_ms(5000));
	cluster_boot(c, member, &durable, NULL);
	cluster_run(c, span_ms(900));
}

/* Of beta's quarantine, rounded up. */
static int64_t seconds_left(const struct cluster *c, uint8_t seen_by)
{
	struct peer_view view;
	member_view_peer(&c->members[seen_by], BETA, c->now, &view);
	return (view.quarantine.ns + 999999999) / 1000000000;
}

START_TEST(it_doubles_from_the_third_return_up_to_half_an_hour)
{
	static const int64_t seconds[] = {0, 0, 30, 60, 120, 240, 480, 960, 1800, 1800};
	struct cluster *c = cluster_settled(true);
	for (size_t i = 0; i < sizeof seconds / sizeof seconds[0]; i++) {
		drop_out(c, 1);
		for (uint8_t member = 0; member < CLUSTER_MEMBERS; member++)
			ck_assert_int_eq(seconds_left(c, member), seconds[i]);
	}
	cluster_free(c);
}
END_TEST

START_TEST(a_calm_hour_resets_the_count)
{
	struct cluster *c = cluster_settled(true);
	drop_out(c, 3);
	cluster_run(c, span_ms(3600 * 1000));
	drop_out(c, 3);
	ck_assert_int_eq(seconds_left(c, ALPHA), 30);
	cluster_free(c);
}
END_TEST

START_TEST(a_member_that_reboots_learns_it_again)
{
	struct cluster *c = cluster_settled(true);
	drop_out(c, 3);
	reboot(c, THIRD);
	ck_assert_int_gt(seconds_left(c, THIRD), 20);
	cluster_free(c);
}
END_TEST

START_TEST(a_paused_node_may_come_and_go)
{
	struct cluster *c = cluster_settled(true);
	cluster_request(c, ALPHA, REQUEST_PAUSE, BETA);
	cluster_run(c, span_ms(1000));
	drop_out(c, 3);
	ck_assert_int_eq(seconds_left(c, ALPHA), 0);
	cluster_free(c);
}
END_TEST

START_TEST(a_disarmed_cluster_counts_nothing)
{
	struct cluster *c = cluster_settled(true);
	cluster_step(c, ALPHA,
	             (struct event){.kind = EVENT_DISARM,
	                            .as.disarm = {.limit = span_ms(60000), .reason = ""}});
	drop_out(c, 3);
	ck_assert_int_eq(seconds_left(c, ALPHA), 0);
	cluster_free(c);
}
END_TEST

START_TEST(with_a_passive_witness_only_crashes_count)
{
	struct cluster *c = cluster_new_with_votes();
	drop_out(c, 3);
	ck_assert_int_eq(seconds_left(c, ALPHA), 0);
	for (unsigned i = 0; i < 3; i++)
		reboot(c, BETA);
	ck_assert_int_eq(seconds_left(c, ALPHA), 30);
	cluster_free(c);
}
END_TEST

static void accuse(struct cluster *c, struct heartbeat *page)
{
	page->dropouts = (struct dropout_report){
	    .member = c->members[BETA].self_id, .counter = (uint32_t)++c->lied, .count = UINT8_MAX};
}

START_TEST(a_liar_neither_floods_the_log_nor_keeps_a_role_down)
{
	struct cluster *c = cluster_settled(false);
	c->liar = THIRD;
	c->lie = accuse;
	c->decision_count = 0;
	cluster_run(c, span_ms(20000));
	ck_assert_int_eq(seconds_left(c, BETA), 1800);
	ck_assert_uint_le(c->decision_count, 8 * CLUSTER_MEMBERS);
	cluster_kill(c, ALPHA);
	cluster_run(c, span_ms(2600));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    it_doubles_from_the_third_return_up_to_half_an_hour,
	    a_calm_hour_resets_the_count,
	    a_member_that_reboots_learns_it_again,
	    a_paused_node_may_come_and_go,
	    a_disarmed_cluster_counts_nothing,
	    with_a_passive_witness_only_crashes_count,
	    a_liar_neither_floods_the_log_nor_keeps_a_role_down,
	};
	return suite_run(&(struct suite){.name = "quarantine"}, tests);
}
