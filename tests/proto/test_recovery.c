/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member without state: when it forms a cluster, draws a state id, or takes a new incarnation.
 */
#include "proto/lease/recovery.h"

#include <check.h>
#include <stdlib.h>

#include "tests/proto/solo.h"
#include "tests/suite.h"

static struct solo *without_state(void)
{
	struct solo *s = solo_new();
	solo_boot(s, NULL, NULL);
	return s;
}

static struct solo *after_abstention(void)
{
	struct solo *s = without_state();
	s->now = s->m.abstain_until;
	abstention_update(solo_step(s));
	return s;
}

/* Whole heartbeats of members that have no state either. */
static void hear_new(struct solo *s, const char *members)
{
	solo_hear(s, members);
	for (; *members != '\0'; members++) {
		struct peer *peer = &s->m.peers[*members - 'A'];
		peer->new_with_us = peer->is_learned = peer->relearning = true;
		peer->state_id = STATE_ID_UNKNOWN;
	}
}

static bool forms_cluster(struct solo *s)
{
	recovery_update(solo_step(s));
	return s->m.next_state_id == STATE_ID_INITIAL;
}

static bool is_outbid(struct solo *s)
{
	const uint32_t remembered = s->m.incarnation + 1;
	recovery_incarnation(solo_step(s), B, (struct stamp){remembered, 1});
	return s->m.incarnation > remembered;
}

START_TEST(a_state_id_is_drawn_once)
{
	struct solo *s = without_state();
	recovery_need_state_id(solo_step(s));
	const uint32_t drawn = s->m.next_state_id;
	ck_assert(drawn != STATE_ID_UNKNOWN && drawn != STATE_ID_INITIAL);
	recovery_need_state_id(solo_step(s));
	ck_assert_uint_eq(s->m.next_state_id, drawn);
	free(s);
}
END_TEST

START_TEST(a_member_without_a_state_id_relearns_even_if_it_has_no_vote)
{
	struct solo *s = without_state();
	solo_set_voters(s, "BCD");
	recovery_refresh(&s->m);
	ck_assert(s->m.relearning);
	free(s);
}
END_TEST

START_TEST(a_claim_to_any_role_keeps_the_incarnation)
{
	struct solo *s = solo_new();
	for (unsigned r = 0; r < SOLO_ROLES; r++) {
		s->m.roles[r].claim.state = CLAIM_SEEKING;
		ck_assert(!is_outbid(s));
		s->m.roles[r].claim.state = CLAIM_NONE;
	}
	ck_assert(is_outbid(s));
	free(s);
}
END_TEST

START_TEST(a_new_incarnation_cancels_the_heartbeat_under_way)
{
	struct solo *s = solo_new();
	s->m.pages_due = true;
	ck_assert(is_outbid(s));
	ck_assert(!s->m.pages_due);
	free(s);
}
END_TEST

START_TEST(incarnations_lost_within_a_minute_of_each_other_count_as_a_row)
{
	struct solo *s = solo_new();
	for (unsigned count = 1; count <= 3; count++) {
		solo_wait(s, 59999);
		ck_assert(is_outbid(s));
		ck_assert_uint_eq(s->m.outbid_count, count);
		ck_assert_uint_eq(solo_logged(s, DECISION_STATE_LOST), count == 1);
	}
	solo_wait(s, 60000);
	ck_assert(is_outbid(s));
	ck_assert_uint_eq(s->m.outbid_count, 1);
	free(s);
}
END_TEST

START_TEST(a_member_knows_when_it_formed_the_cluster_until_it_distrusts_its_state)
{
	struct solo *s = without_state();
	hear_new(s, "BCDE");
	ck_assert(forms_cluster(s));
	ck_assert_int_eq(s->m.relearned_at.ns, INSTANT_NEVER.ns);
	s->m.persisted = s->m.write_seq;
	recovery_update(solo_step(s));
	ck_assert_int_eq(s->m.relearned_at.ns, s->now.ns);
	ck_assert(is_outbid(s));
	ck_assert_int_eq(s->m.relearned_at.ns, INSTANT_NEVER.ns);
	free(s);
}
END_TEST

START_TEST(only_a_voter_with_state_proves_that_the_cluster_exists)
{
	struct solo *s = without_state();
	solo_set_voters(s, "ABC");
	solo_hear(s, "DE");
	recovery_update(solo_step(s));
	ck_assert_uint_eq(s->m.next_state_id, STATE_ID_UNKNOWN);
	solo_hear(s, "B");
	ck_assert(!forms_cluster(s));
	ck_assert_uint_ne(s->m.next_state_id, STATE_ID_UNKNOWN);
	free(s);
}
END_TEST

START_TEST(no_cluster_is_formed_beside_one_that_this_member_is_about_to_learn_of)
{
	const struct row {
		uint8_t stranger; /* has other voters */
		bool has_state, is_joining, is_storing, forms;
	} rows[] = {
	    {E, .forms = true},      {E, .has_state = true},  {D, .has_state = true},
	    {E, .is_joining = true}, {E, .is_storing = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = after_abstention();
		hear_new(s, "BCDE");
		s->m.peers[row->stranger].voters++;
		if (row->has_state)
			s->m.peers[row->stranger].state_id = STATE_ID_INITIAL;
		s->m.membership.stored.is_joining = row->is_joining;
		if (row->is_storing)
			s->m.membership.next_write_seq = step_persist(solo_step(s));
		ck_assert_msg(forms_cluster(s) == row->forms, "row %u", i);
		free(s);
	}
}
END_TEST

/* As over a link that works one way only: no page was fresh, so none was followed. */
START_TEST(no_cluster_is_formed_beside_one_that_has_fallen_silent)
{
	struct solo *s = after_abstention();
	solo_hear(s, "E");
	s->m.peers[E].voters++;
	s->m.peers[E].state_id = STATE_ID_INITIAL;
	s->now = instant_plus(s->now, span_times(s->m.timing.lease, 10));
	hear_new(s, "BCD");
	ck_assert(!forms_cluster(s));
	hear_new(s, "E"); /* its state was removed, too */
	ck_assert(forms_cluster(s));
	free(s);
}
END_TEST

START_TEST(a_majority_forms_a_cluster_when_all_of_it_has_waited_for_the_rest)
{
	const struct row {
		bool abstains, peer_abstains, is_stale, is_unlearned, has_other_voters, forms;
	} rows[] = {
	    {.forms = true},    {.abstains = true},     {.peer_abstains = true},
	    {.is_stale = true}, {.is_unlearned = true}, {.has_other_voters = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = after_abstention();
		struct peer *peer = &s->m.peers[E];
		hear_new(s, "BE");
		s->m.abstaining = row->abstains;
		peer->abstaining = row->peer_abstains;
		peer->is_learned = !row->is_unlearned;
		peer->voters += row->has_other_voters;
		if (row->is_stale)
			peer->fresh_until = s->now;
		ck_assert_msg(forms_cluster(s) == row->forms, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_silent_voter_that_had_state_is_no_founder)
{
	struct solo *s = without_state();
	hear_new(s, "BCDE");
	s->m.peers[E].new_with_us = false;
	solo_wait(s, LEASE_MS);
	ck_assert(!forms_cluster(s));
	free(s);
}
END_TEST

START_TEST(founders_do_not_wait_for_a_passive_witness)
{
	struct solo *s = without_state();
	hear_new(s, "BCD");
	ck_assert(!forms_cluster(s));
	s->setup.members[E].is_passive = true;
	ck_assert(forms_cluster(s));
	free(s);
}
END_TEST

START_TEST(the_only_voter_listens_first_unless_it_is_the_only_member)
{
	struct solo *s = without_state();
	solo_set_voters(s, "A");
	ck_assert(!forms_cluster(s));
	s->setup.member_count = 1;
	ck_assert(forms_cluster(s));
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_state_id_is_drawn_once,
	    a_member_without_a_state_id_relearns_even_if_it_has_no_vote,
	    a_claim_to_any_role_keeps_the_incarnation,
	    a_new_incarnation_cancels_the_heartbeat_under_way,
	    incarnations_lost_within_a_minute_of_each_other_count_as_a_row,
	    a_member_knows_when_it_formed_the_cluster_until_it_distrusts_its_state,
	    only_a_voter_with_state_proves_that_the_cluster_exists,
	    no_cluster_is_formed_beside_one_that_this_member_is_about_to_learn_of,
	    no_cluster_is_formed_beside_one_that_has_fallen_silent,
	    a_majority_forms_a_cluster_when_all_of_it_has_waited_for_the_rest,
	    a_silent_voter_that_had_state_is_no_founder,
	    founders_do_not_wait_for_a_passive_witness,
	    the_only_voter_listens_first_unless_it_is_the_only_member,
	};
	return suite_run(&(struct suite){.name = "recovery"}, tests);
}
