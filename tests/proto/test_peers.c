/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which pages count, and for what; and a member that was put back to an earlier state: of its disk,
 * or of the whole machine with its memory.
 */
#include "proto/member.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/state/peers.h"
#include "tests/proto/cluster.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

/* Since the copy was made it may have promised its vote, and nobody can say what. */
static void expect_abstention(struct cluster *c)
{
	cluster_run(c, span_ms(1500)); /* several whole heartbeats */
	ck_assert(cluster_decided(c, THIRD, DECISION_STATE_LOST));
	ck_assert(!voters_contain(&c->members[BETA].voters, c->members[THIRD].self_id));
	ck_assert(c->members[THIRD].abstaining);
	cluster_run(c, span_ms(3000));
	cluster_kill(c, ALPHA);
	cluster_run(c, span_ms(4000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	cluster_free(c);
}

START_TEST(an_old_state_file_that_is_put_back_gives_no_vote_for_a_promise)
{
	struct cluster *c = cluster_settled(false);
	struct durable old, disk;
	member_durable(&c->members[THIRD], &old);
	for (unsigned i = 0; i < 3; i++) {
		member_durable(&c->members[THIRD], &disk);
		cluster_boot(c, THIRD, &disk, NULL);
		cluster_run(c, span_ms(1000));
	}
	/* It finds out long after it began: nobody told it. */
	c->deaf[THIRD] = c->mute[THIRD] = true;
	cluster_boot(c, THIRD, &old, NULL);
	cluster_run(c, span_ms(5000));
	ck_assert(!c->members[THIRD].abstaining);
	c->deaf[THIRD] = c->mute[THIRD] = false;
	expect_abstention(c);
}
END_TEST

START_TEST(a_machine_that_is_put_back_with_its_memory_gives_no_vote_for_a_promise)
{
	static struct member copy;
	struct cluster *c = cluster_settled(false);
	copy = c->members[THIRD];
	cluster_run(c, span_ms(20000));
	c->missed[THIRD] = span_ms(20000);
	c->members[THIRD] = copy;
	expect_abstention(c);
}
END_TEST

START_TEST(only_later_word_of_this_member_makes_it_doubt_its_state)
{
	struct cluster *c = cluster_settled(false);
	struct durable disk;
	member_durable(&c->members[THIRD], &disk);
	cluster_boot(c, THIRD, &disk, NULL);
	cluster_run(c, span_ms(6000));
	unsigned lost = 0;
	for (unsigned i = 0; i < c->decision_count; i++)
		lost += c->decision_member[i] == THIRD && c->decisions[i] == DECISION_STATE_LOST;
	ck_assert_uint_eq(lost, 1); /* when it was new */
	ck_assert(!c->members[THIRD].abstaining);
	cluster_free(c);
}
END_TEST

/* Fault 57: what a majority is they do not agree on, so together they are none. */
START_TEST(votes_of_members_that_count_with_other_voters_renew_no_lease)
{
	struct cluster *c = cluster_settled(false);
	struct voters *theirs[] = {&c->members[BETA].voters, &c->members[THIRD].voters};
	for (unsigned i = 0; i < 2; i++)
		theirs[i]->count = 2;                    /* the first two */
	c->disk_full[BETA] = c->disk_full[THIRD] = true; /* so they cannot follow */
	c->members[BETA].voters_id = voters_digest(theirs[0]);
	c->members[THIRD].voters_id = voters_digest(theirs[1]);
	cluster_run(c, span_ms(500));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	cluster_run(c, span_ms(2000));
	ck_assert_uint_ne(cluster_owner(c), ALPHA);
	cluster_free(c);
}
END_TEST

/* Alpha says `none` to the third on its page `seq`, which proves that it has heard the third's page
 * `heard`. */
static void hear_none(struct cluster *c, uint64_t seq, uint64_t heard)
{
	static struct heartbeat page;
	const struct member *alpha = &c->members[ALPHA];
	struct member *m = &c->members[THIRD];
	memset(&page, 0, sizeof page);
	page.cluster = m->setup->name_hash;
	page.cluster_id = member_cluster_id(m);
	page.sender = alpha->self_id;
	page.stamp = (struct stamp){alpha->incarnation, seq};
	page.timing = alpha->timing;
	page.longest_promise = alpha->longest_promise;
	page.voters = m->voters_id;
	page.config = m->setup->config_digest;
	page.echo_count = 1;
	page.echoes[0] = (struct echo){.member = m->self_id, .stamp = {m->incarnation, heard}};
	page.role_count = 1;
	page.roles[0] = (struct role_report){
	    .role = m->setup->roles[0].id, .is_candidate = true, .record = m->roles[0].record};
	struct event event = {.kind = EVENT_HEARTBEAT,
	                      .now = c->now,
	                      .as.heartbeat = {.page = &page, .sender = ALPHA}};
	member_step(m, &event, &c->out);
	ck_assert_ptr_null(c->out.broken);
}

START_TEST(a_none_that_was_on_its_way_for_long_frees_a_vote_only_if_it_was_said_after_the_grant)
{
	struct cluster *c = cluster_settled(false);
	const struct role *role = &c->members[THIRD].roles[0];
	ck_assert_uint_eq(role->voter.holder, c->members[ALPHA].self_id);
	hear_none(c, ++c->members[ALPHA].seq, role->granted_at_seq);
	ck_assert_uint_eq(role->voter.holder, c->members[ALPHA].self_id);
	hear_none(c, ++c->members[ALPHA].seq, role->granted_at_seq + 1);
	ck_assert_uint_eq(role->voter.holder, 0);
	cluster_free(c);
}
END_TEST

START_TEST(a_page_that_others_overtook_says_nothing_of_a_role)
{
	struct cluster *c = cluster_settled(false);
	const struct role *role = &c->members[THIRD].roles[0];
	const uint64_t late = ++c->members[ALPHA].seq;
	cluster_run(c, span_ms(500));
	ck_assert_uint_gt(c->members[ALPHA].seq, late);
	hear_none(c, late, c->members[THIRD].seq);
	ck_assert_uint_eq(role->voter.holder, c->members[ALPHA].self_id);
	struct role_view view;
	member_view_role(&c->members[THIRD], 0, c->now, &view);
	ck_assert_uint_eq(view.owner, ALPHA);
	hear_none(c, ++c->members[ALPHA].seq, c->members[THIRD].seq);
	ck_assert_uint_eq(role->voter.holder, 0);
	cluster_free(c);
}
END_TEST

/* Alpha was there all the time: that it alone is heard is not enough to have missed nothing. */
START_TEST(a_lost_disk_is_not_made_up_for_by_one_member_that_has_its_own)
{
	struct cluster *c = cluster_settled(false);
	c->deaf[BETA] = c->mute[BETA] = true;
	cluster_boot(c, THIRD, NULL, NULL);
	cluster_run(c, span_ms(10000));
	ck_assert(c->members[THIRD].relearning);
	c->deaf[BETA] = c->mute[BETA] = false;
	cluster_run(c, span_ms(10000));
	ck_assert(!c->members[THIRD].relearning);
	cluster_free(c);
}
END_TEST

START_TEST(a_passive_witness_counts_while_its_newest_votes_were_read_lately)
{
	const struct row {
		int64_t ago_ms;
		bool is_outdated, is_silent, counts;
	} rows[] = {
	    {WITNESS_READ_MS + WITNESS_PATIENCE_LEASES * LEASE_MS - 1, .counts = true},
	    {WITNESS_READ_MS + WITNESS_PATIENCE_LEASES * LEASE_MS, .counts = false},
	    {.is_outdated = true},
	    {.is_silent = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		solo_hear_passive(s);
		s->m.passive.is_known = !row->is_outdated;
		s->m.passive.is_silent = row->is_silent;
		ck_assert_msg(peer_counts(&s->m, E, solo_after(s, row->ago_ms)) == row->counts,
		              "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_vote_is_known_to_be_lost_only_in_the_same_generation)
{
	struct solo *s = solo_new();
	solo_hear(s, "B");
	s->m.peers[B].relearning = true;
	s->m.peers[B].state_id = 7;
	ck_assert(peer_has_lost_vote(&s->m, B));
	s->m.peers[B].voters++;
	ck_assert(!peer_has_lost_vote(&s->m, B));
	free(s);
}
END_TEST

START_TEST(votes_of_a_holder_that_gave_up_are_free_by_now_except_at_a_passive_witness)
{
	const struct row {
		uint8_t voter;
		int64_t before_ms, after_ms;
	} rows[] = {
	    {D, 100, 0},
	    {D, -100, -100},
	    {E, 100, 100},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const struct role_report vote = {.holder = MEMBER_ID + B};
		struct peer_role_report *heard = solo_hear_role(s, row->voter, 0, vote);
		solo_hear_passive(s);
		heard->vote_free_at = solo_after(s, row->before_ms);
		peers_votes_come_free(solo_step(s), 0, vote.holder, ANY_INCARNATION);
		ck_assert_int_eq(heard->vote_free_at.ns, solo_after(s, row->after_ms).ns);
		free(s);
	}
}
END_TEST

START_TEST(a_link_is_one_way_after_the_longer_of_the_two_leases)
{
	const struct row {
		int64_t peer_lease_ms, one_way_ms;
	} rows[] = {
	    {1000, LEASE_MS},
	    {3000, 3000},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct peer *peer = &s->m.peers[B];
		peer->heard = (struct stamp){1, 1};
		peer->timing.lease = span_ms(row->peer_lease_ms);
		for (int64_t ms = 0; ms <= row->one_way_ms; ms += HEARTBEAT_MS) {
			ck_assert_int_eq(peer->link, PEER_SILENT);
			peer->heard_at = s->now;
			peers_update(solo_step(s));
			solo_wait(s, HEARTBEAT_MS);
		}
		ck_assert_int_eq(peer->link, PEER_ONE_WAY);
		free(s);
	}
}
END_TEST

START_TEST(a_member_is_no_candidate_for_a_role_beyond_its_setup)
{
	struct solo *s = solo_new();
	ck_assert(member_is_candidate(&s->m, LAST_ROLE));
	s->setup.role_count--;
	ck_assert(!member_is_candidate(&s->m, LAST_ROLE));
	free(s);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_old_state_file_that_is_put_back_gives_no_vote_for_a_promise,
	    a_machine_that_is_put_back_with_its_memory_gives_no_vote_for_a_promise,
	    only_later_word_of_this_member_makes_it_doubt_its_state,
	    votes_of_members_that_count_with_other_voters_renew_no_lease,
	    a_page_that_others_overtook_says_nothing_of_a_role,
	    a_lost_disk_is_not_made_up_for_by_one_member_that_has_its_own,
	    a_none_that_was_on_its_way_for_long_frees_a_vote_only_if_it_was_said_after_the_grant,
	    a_passive_witness_counts_while_its_newest_votes_were_read_lately,
	    a_vote_is_known_to_be_lost_only_in_the_same_generation,
	    votes_of_a_holder_that_gave_up_are_free_by_now_except_at_a_passive_witness,
	    a_link_is_one_way_after_the_longer_of_the_two_leases,
	    a_member_is_no_candidate_for_a_role_beyond_its_setup,
	};
	return suite_run(&(struct suite){.name = "peers"}, tests);
}
