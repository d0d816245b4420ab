/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an echo proves about the age of its page, and about the paths.
 */
#include "proto/lease/freshness.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/lease_bench.h"
#include "tests/suite.h"

enum { ALPHA, BETA };

/* Sends a page now, and returns one that echoes it. */
static struct heartbeat echoing(struct bench *b)
{
	sent_add(&b->m.sent, (struct sent){.seq = ++b->m.seq, .at = b->step.now});
	return (struct heartbeat){
	    .timing = b->setup.timing,
	    .echo_count = 1,
	    .echoes = {{.member = b->m.self_id, .stamp = {b->m.incarnation, b->m.seq}}}};
}

START_TEST(only_an_echo_of_what_this_process_sent_proves_anything)
{
	enum { SENT, OTHER_MEMBER, OTHER_INCARNATION, NOT_SENT_YET, CASES };
	for (int c = 0; c < CASES; c++) {
		struct bench *b = bench_new(3);
		b->role->granted_at_seq = b->m.seq;
		struct heartbeat page = echoing(b);
		page.echoes[0].member += c == OTHER_MEMBER;
		page.echoes[0].stamp.incarnation -= c == OTHER_INCARNATION;
		page.echoes[0].stamp.seq += c == NOT_SENT_YET;
		const struct instant echoed =
		    fresh_echoed_at(bench_step(b, 30), &b->m.peers[BETA], &page);
		ck_assert_int_eq(echoed.ns, c == SENT ? bench_at(0).ns : INSTANT_PAST.ns);
		ck_assert_int_eq(fresh_until_of(&b->step, &page, echoed).ns,
		                 c == SENT ? bench_at(2000).ns : INSTANT_PAST.ns);
		ck_assert_msg(fresh_since_grant(&b->m, BENCH_ROLE, &page) == (c == SENT), "case %d",
		              c);
		free(b);
	}
}
END_TEST

START_TEST(each_echoed_path_has_its_own_loss_and_round_trip)
{
	struct bench *b = bench_new(3);
	struct peer *peer = &b->m.peers[BETA];
	(void)echoing(b);
	bench_step(b, 200);
	struct heartbeat page = echoing(b);
	page.echoes[0].path_count = 2;
	page.echoes[0].paths[0] = (struct path_echo){.age_us = 20000};
	page.echoes[0].paths[1] =
	    (struct path_echo){.seq_behind = 1, .age_us = 180000, .loss_percent = 25};
	(void)fresh_echoed_at(bench_step(b, 230), peer, &page);
	ck_assert_int_eq(peer->paths[0].rtt.ns, span_ms(10).ns);
	ck_assert_int_eq(peer->paths[1].rtt.ns, span_ms(50).ns);
	ck_assert_uint_eq(peer->paths[0].loss_out, 0);
	ck_assert_uint_eq(peer->paths[1].loss_out, 25);
	ck_assert(!peer->paths[2].has_rtt);
	free(b);
}
END_TEST

START_TEST(a_path_on_which_nothing_was_heard_has_no_round_trip_even_after_a_long_suspend)
{
	struct bench *b = bench_new(3);
	struct heartbeat page = echoing(b);
	page.echoes[0].path_count = 1;
	page.echoes[0].paths[0].age_us = UINT32_MAX;
	(void)fresh_echoed_at(bench_step(b, 2 * 3600 * 1000), &b->m.peers[BETA], &page);
	ck_assert(!b->m.peers[BETA].paths[0].has_rtt);
	free(b);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    only_an_echo_of_what_this_process_sent_proves_anything,
	    each_echoed_path_has_its_own_loss_and_round_trip,
	    a_path_on_which_nothing_was_heard_has_no_round_trip_even_after_a_long_suspend,
	};
	return suite_run(&(struct suite){.name = "freshness"}, tests);
}
