/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an echo proves about the age of its page, and about the paths.
 */
#include "proto/lease/freshness.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

/* Sends a page now, and returns one that echoes it. */
static struct heartbeat echoing(struct solo *s)
{
	sent_add(&s->m.sent, (struct sent){.seq = ++s->m.seq, .at = s->step.now});
	return (struct heartbeat){
	    .timing = s->setup.timing,
	    .echo_count = 1,
	    .echoes = {{.member = s->m.self_id, .stamp = {s->m.incarnation, s->m.seq}}}};
}

START_TEST(only_an_echo_of_what_this_process_sent_proves_anything)
{
	enum { SENT, OTHER_MEMBER, OTHER_INCARNATION, NOT_SENT_YET, CASES };
	for (int c = 0; c < CASES; c++) {
		struct solo *s = solo_among(3);
		s->role->granted_at_seq = s->m.seq;
		struct heartbeat page = echoing(s);
		page.echoes[0].member += c == OTHER_MEMBER;
		page.echoes[0].stamp.incarnation -= c == OTHER_INCARNATION;
		page.echoes[0].stamp.seq += c == NOT_SENT_YET;
		const struct instant echoed =
		    fresh_echoed_at(solo_step_at(s, 30), &s->m.peers[B], &page);
		ck_assert_int_eq(echoed.ns, c == SENT ? solo_at(0).ns : INSTANT_PAST.ns);
		ck_assert_int_eq(fresh_until_of(&s->step, &page, echoed).ns,
		                 c == SENT ? solo_at(2000).ns : INSTANT_PAST.ns);
		ck_assert_msg(fresh_since_grant(&s->m, CLAIM_ROLE, &page) == (c == SENT), "case %d",
		              c);
		free(s);
	}
}
END_TEST

START_TEST(each_echoed_path_has_its_own_loss_and_round_trip)
{
	struct solo *s = solo_among(3);
	struct peer *peer = &s->m.peers[B];
	(void)echoing(s);
	solo_step_at(s, 200);
	struct heartbeat page = echoing(s);
	page.echoes[0].path_count = 2;
	page.echoes[0].paths[0] = (struct path_echo){.age_us = 20000};
	page.echoes[0].paths[1] =
	    (struct path_echo){.seq_behind = 1, .age_us = 180000, .loss_percent = 25};
	(void)fresh_echoed_at(solo_step_at(s, 230), peer, &page);
	ck_assert_int_eq(peer->paths[0].rtt.ns, span_ms(10).ns);
	ck_assert_int_eq(peer->paths[1].rtt.ns, span_ms(50).ns);
	ck_assert_uint_eq(peer->paths[0].loss_out, 0);
	ck_assert_uint_eq(peer->paths[1].loss_out, 25);
	ck_assert_int_eq(peer->paths[0].delivered_at.ns, solo_at(200).ns);
	ck_assert_int_eq(peer->paths[1].delivered_at.ns, solo_at(0).ns);
	ck_assert(!peer->paths[2].has_rtt);
	free(s);
}
END_TEST

START_TEST(a_path_on_which_nothing_was_heard_has_no_round_trip_even_after_a_long_suspend)
{
	struct solo *s = solo_among(3);
	struct heartbeat page = echoing(s);
	page.echoes[0].path_count = 1;
	page.echoes[0].paths[0].age_us = UINT32_MAX;
	(void)fresh_echoed_at(solo_step_at(s, 2 * 3600 * 1000), &s->m.peers[B], &page);
	ck_assert(!s->m.peers[B].paths[0].has_rtt);
	free(s);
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
