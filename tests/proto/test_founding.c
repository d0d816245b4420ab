/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When a cluster is founded, which cluster a member joins, and that it ignores every other one.
 */
#include "proto/voters/founding.h"

#include <check.h>
#include <stdlib.h>

#include "proto/lease/recovery.h"
#include "proto/receive.h"
#include "proto/voters/membership.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { OUR_CLUSTER = 700, OTHER_CLUSTER = 800, FIRST_STATE_ID = 50 };

static void finish_write(struct solo *s)
{
	s->m.persisted = s->m.write_seq;
	membership_persisted(solo_step(s));
	recovery_update(solo_step(s));
}

/* The member A has the lowest id, so it is the founder. */
static struct solo *without_state(void)
{
	struct solo *s = solo_new();
	solo_boot(s, NULL, NULL);
	recovery_update(solo_step(s));
	finish_write(s);
	return s;
}

static void hear_without_state(struct solo *s, const char *members)
{
	solo_hear(s, members);
	for (; *members != '\0'; members++) {
		struct peer *peer = &s->m.peers[*members - 'A'];
		peer->cluster_id = CLUSTER_ID_NONE;
		peer->state_id = FIRST_STATE_ID + (uint32_t)(*members - 'A');
	}
}

static bool founds(struct solo *s)
{
	founding_update(solo_step(s));
	return member_cluster_id(&s->m) != CLUSTER_ID_NONE;
}

/* B sends a fresh page of the first generation, in which A has the state id `own_state_id`. The
 * page also says that the first role is stopped. */
static void hear_cluster(struct solo *s, uint64_t cluster_id, uint32_t own_state_id)
{
	sent_add(&s->m.sent, (struct sent){.seq = ++s->m.seq, .at = s->now});
	struct heartbeat page = {
	    .cluster_id = cluster_id,
	    .sender = MEMBER_ID + B,
	    .stamp = {1, s->m.seq},
	    .timing = s->setup.timing,
	    .state_id = FIRST_STATE_ID,
	    .echo_count = 1,
	    .echoes = {{.member = s->m.self_id, .stamp = {s->m.incarnation, s->m.seq}}},
	    .role_count = 1,
	    .roles = {{.role = ROLE_ID, .top = 1, .record = {1, 1, WANTED_STOPPED, {0}}}},
	    .has_generation = true,
	    .generation = {.voters = {2,
	                              {MEMBER_ID + A, MEMBER_ID + B},
	                              {own_state_id, FIRST_STATE_ID}},
	                   .succession.cluster_id = cluster_id},
	};
	page.voters = generation_digest(&page.generation.succession, &page.generation.voters);
	peers_receive(solo_step(s), B, 0, &page);
}

START_TEST(the_founder_stores_each_voter_with_the_state_id_that_it_reported)
{
	struct solo *s = without_state();
	hear_without_state(s, "BCDE");
	ck_assert(founds(s) && s->m.relearning);
	finish_write(s);
	ck_assert(!s->m.relearning && member_cluster_id(&s->m) != CLUSTER_ID_LEGACY);
	ck_assert_uint_eq(s->m.voters.state_ids[E], FIRST_STATE_ID + E);
	free(s);
}
END_TEST

START_TEST(one_missing_member_prevents_the_founding_even_if_it_has_no_vote)
{
	enum { SILENT, OTHER_VOTERS, NO_STATE_ID, FLAWS };
	for (int flaw = SILENT; flaw < FLAWS; flaw++) {
		struct solo *s = without_state();
		solo_set_voters(s, "ABC");
		solo_wait(s, 100 * LEASE_MS);
		hear_without_state(s, "BCDE");
		s->m.peers[E].voters += flaw == OTHER_VOTERS;
		if (flaw == SILENT)
			s->m.peers[E].fresh_until = s->now;
		if (flaw == NO_STATE_ID)
			s->m.peers[E].state_id = STATE_ID_UNKNOWN;
		ck_assert_msg(!founds(s), "flaw %d", flaw);
		ck_assert_uint_eq(founding_awaited(&s->m, s->now), member_bit(E));
		free(s);
	}
}
END_TEST

START_TEST(the_other_members_wait_for_the_first_voting_node)
{
	struct solo *s = without_state();
	s->setup.members[A].is_node = s->setup.members[B].votes = false;
	hear_without_state(s, "BCDE");
	ck_assert(!founds(s));
	ck_assert_uint_eq(founding_awaited(&s->m, s->now), member_bit(C));
	free(s);
}
END_TEST

START_TEST(the_store_of_a_passive_witness_must_answer_and_be_unused)
{
	struct solo *s = without_state();
	s->setup.members[E].is_passive = true;
	hear_without_state(s, "BCD");
	ck_assert(!founds(s));
	s->m.peers[E].heard_at = s->now;
	s->m.passive.is_foreign = true;
	ck_assert(!founds(s));
	s->m.passive.is_foreign = false;
	ck_assert(founds(s));
	free(s);
}
END_TEST

START_TEST(a_member_is_a_first_voter_only_with_the_state_id_that_the_founder_heard)
{
	for (uint32_t off_by = 0; off_by < 2; off_by++) {
		struct solo *s = without_state();
		hear_cluster(s, OUR_CLUSTER, s->m.state_id + off_by);
		finish_write(s);
		ck_assert_uint_eq(member_cluster_id(&s->m), OUR_CLUSTER);
		ck_assert(s->m.relearning == (off_by != 0));
		free(s);
	}
}
END_TEST

START_TEST(commands_are_learned_only_from_the_cluster_that_was_joined)
{
	struct solo *s = without_state();
	hear_cluster(s, OUR_CLUSTER, s->m.state_id);
	ck_assert_int_eq(s->m.roles[0].record.wanted, WANTED_STARTED);
	finish_write(s);
	hear_cluster(s, OTHER_CLUSTER, s->m.state_id);
	hear_cluster(s, CLUSTER_ID_LEGACY, s->m.state_id);
	ck_assert_int_eq(s->m.roles[0].record.wanted, WANTED_STARTED);
	hear_cluster(s, OUR_CLUSTER, s->m.state_id);
	ck_assert_int_eq(s->m.roles[0].record.wanted, WANTED_STOPPED);
	free(s);
}
END_TEST

START_TEST(a_state_id_from_before_the_founding_does_not_outlast_a_reboot)
{
	static struct durable image;
	struct solo *s = without_state();
	(void)member_durable(&s->m, &image);
	solo_boot(s, &image, NULL);
	ck_assert_uint_eq(s->m.state_id, STATE_ID_UNKNOWN);
	free(s);
}
END_TEST

START_TEST(only_an_owner_stays_in_its_cluster_if_the_state_file_was_deleted)
{
	static struct kept kept;
	struct solo *s = without_state();
	hear_cluster(s, OUR_CLUSTER, s->m.state_id);
	finish_write(s);
	member_keep(&s->m, &kept);
	solo_boot(s, NULL, &kept);
	ck_assert_uint_eq(member_cluster_id(&s->m), CLUSTER_ID_NONE);
	kept.roles[0].claim = CLAIM_HOLDING;
	kept.roles[0].claim_epoch = 1;
	solo_boot(s, NULL, &kept);
	s->m.seq += LOSS_WINDOW; /* which also numbers the pages of B */
	ck_assert_uint_eq(member_cluster_id(&s->m), OUR_CLUSTER);
	hear_cluster(s, OUR_CLUSTER, kept.state_id);
	finish_write(s);
	ck_assert(s->m.voters.count == 2 && s->m.relearning);
	free(s);
}
END_TEST

START_TEST(a_force_continues_a_cluster_that_was_heard_of)
{
	struct solo *s = without_state();
	hear_without_state(s, "BC");
	const uint64_t drawn = founding_cluster_id(solo_step(s));
	ck_assert(drawn != CLUSTER_ID_NONE && drawn != CLUSTER_ID_LEGACY);
	s->m.peers[B].cluster_id = OUR_CLUSTER;
	ck_assert_uint_eq(founding_cluster_id(solo_step(s)), OUR_CLUSTER);
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_founder_stores_each_voter_with_the_state_id_that_it_reported,
	    one_missing_member_prevents_the_founding_even_if_it_has_no_vote,
	    the_other_members_wait_for_the_first_voting_node,
	    the_store_of_a_passive_witness_must_answer_and_be_unused,
	    a_member_is_a_first_voter_only_with_the_state_id_that_the_founder_heard,
	    commands_are_learned_only_from_the_cluster_that_was_joined,
	    a_state_id_from_before_the_founding_does_not_outlast_a_reboot,
	    only_an_owner_stays_in_its_cluster_if_the_state_file_was_deleted,
	    a_force_continues_a_cluster_that_was_heard_of,
	};
	return suite_run(&(struct suite){.name = "founding"}, tests);
}
