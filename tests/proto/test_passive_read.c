/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a prepared member concludes from an answer of the passive witness: the conditions of
 * passive.c one at a time.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/witness/passive.h"
#include "tests/proto/witnessed.h"
#include "tests/suite.h"

enum { STRANGER = 50 };

static void read_vote(struct solo *s, uint8_t holder, bool endless)
{
	struct witness_votes votes = witnessed_votes(s, holder, EPOCH);
	votes.votes[ROLE].endless = endless;
	witnessed_answer(s, &votes);
}

static bool is_free_in(const struct solo *s, int64_t ms)
{
	return instant_reached(solo_after(s, ms), s->m.peers[WITNESS].roles[ROLE].vote_free_at);
}

START_TEST(only_the_answer_to_the_open_request_counts)
{
	static const struct row {
		bool is_open;
		uint64_t requests_since;
		bool counts;
	} rows[] = {
	    {true, 0, true},
	    {true, 1, false},
	    {false, 0, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = witnessed_new();
		const struct witness_votes votes = witnessed_votes(s, B, EPOCH);
		const struct event event = {
		    .kind = EVENT_WITNESS,
		    .as.witness = {s->m.passive.requests, WITNESS_VOTES, &votes}};
		s->m.passive.is_asked = row->is_open;
		s->m.passive.requests += row->requests_since;
		passive_hear(solo_step(s), &event);
		ck_assert_msg(s->m.passive.is_known == row->counts, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_vote_that_another_node_renews_shows_the_owner)
{
	static const struct row {
		uint8_t holder;
		int after_ms;
		bool is_silent;
		uint8_t owner;
	} rows[] = {
	    {B, PROMISE_MS - 1, false, B},    {B, PROMISE_MS, false, NO_MEMBER},
	    {B, 0, true, NO_MEMBER},          {A, 0, false, NO_MEMBER},
	    {NO_MEMBER, 0, false, NO_MEMBER},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = witnessed_new();
		read_vote(s, row->holder, false);
		s->m.passive.is_silent = row->is_silent;
		solo_wait(s, row->after_ms);
		ck_assert_msg(passive_owner(&s->m, ROLE, s->now) == row->owner, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(every_change_but_a_renewal_is_stored)
{
	static const struct row {
		uint8_t seq, holder, granted, top, lease, release, counter, set; /* added */
	} rows[] = {
	    {.seq = 1},   {.holder = 1},  {.granted = 1}, {.top = 1},
	    {.lease = 1}, {.release = 1}, {.counter = 1}, {.set = 1},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = witnessed_new();
		struct witness_votes votes = witnessed_votes(s, A, EPOCH);
		struct witness_vote *vote = &votes.votes[ROLE];
		vote->top = EPOCH + 1;
		s->m.roles[ROLE].record.epoch = EPOCH; /* so that no record there is news */
		witnessed_answer(s, &votes);
		const uint64_t before = s->m.write_seq;
		votes.mark.version++;
		vote->by.seq += row->seq;
		vote->holder += row->holder;
		vote->granted += row->granted;
		vote->top += row->top;
		vote->lease.ns += row->lease;
		vote->release.ns += row->release;
		vote->record.counter += row->counter;
		vote->record.in_sync.version += row->set;
		witnessed_answer(s, &votes);
		ck_assert_msg((s->m.write_seq == before) == (row->seq != 0), "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(an_endless_vote_expires_if_its_holder_has_left_the_file)
{
	struct solo *s = witnessed_new();
	read_vote(s, B, true);
	ck_assert(!is_free_in(s, WITNESS_PROMISE_MS));
	read_vote(s, STRANGER, true);
	ck_assert(!is_free_in(s, PROMISE_MS - 1));
	ck_assert(is_free_in(s, PROMISE_MS));
	free(s);
}
END_TEST

START_TEST(a_role_that_appears_without_a_holder_is_free_at_once)
{
	struct solo *s = witnessed_new();
	struct witness_votes votes = witnessed_votes(s, NO_MEMBER, 0);
	witnessed_answer(s, &(struct witness_votes){.mark.version = WITNESS_VERSION_LEAP});
	ck_assert(passive_is_missing(&s->m, ROLE));
	ck_assert(!is_free_in(s, WITNESS_PROMISE_MS));
	votes.mark.version = WITNESS_VERSION_LEAP + 1;
	witnessed_answer(s, &votes);
	ck_assert(!passive_is_missing(&s->m, ROLE));
	ck_assert(is_free_in(s, 0));
	free(s);
}
END_TEST

START_TEST(a_later_none_of_the_holder_frees_the_vote_for_good)
{
	static const struct row {
		unsigned sender;
		struct stamp stamp;
		bool is_free;
	} rows[] = {
	    {B, {1, 2}, true},
	    {B, {1, 0}, false},
	    {B, {2, 2}, false},
	    {E, {1, 2}, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = witnessed_new();
		const struct heartbeat page = {.sender = MEMBER_ID + row->sender,
		                               .stamp = row->stamp};
		read_vote(s, B, true);
		passive_hear_none(solo_step(s), ROLE, &page);
		read_vote(s, B, true);
		ck_assert_msg(is_free_in(s, 0) == row->is_free, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_later_power_off_of_the_holder_frees_the_vote)
{
	static const struct row {
		uint8_t member;
		uint32_t incarnation;
		int after_ms;
		bool is_free;
	} rows[] = {
	    {B, 2, 1, true},
	    {B, 2, 0, false},
	    {B, 1, 1, false},
	    {D, 2, 1, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = witnessed_new();
		struct witness_votes votes = witnessed_votes(s, B, EPOCH);
		votes.votes[ROLE].by.incarnation = 2;
		witnessed_answer(s, &votes);
		solo_wait(s, row->after_ms);
		passive_hear_off(solo_step(s), ROLE,
		                 &(struct fence_news){row->member, E, row->incarnation, s->now});
		ck_assert_msg(is_free_in(s, 0) == row->is_free, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_handover_waits_for_a_longer_promise_that_is_in_force)
{
	static const struct row {
		bool is_unsettled;
		int after_ms;
		bool waits;
	} rows[] = {
	    {true, 0, true},
	    {false, 0, false},
	    {true, 2 * PROMISE_MS, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = witnessed_new();
		struct witness_votes votes = witnessed_votes(s, B, EPOCH);
		votes.votes[ROLE].lease = span_ms(2 * LEASE_MS);
		witnessed_answer(s, &votes);
		solo_wait(s, row->after_ms);
		s->m.membership.stored.is_unsettled = row->is_unsettled;
		witnessed_answer(s, &votes);
		ck_assert_msg((s->m.longest_promise.ns > span_ms(2 * LEASE_MS).ns) == row->waits,
		              "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_member_without_memory_takes_the_epochs_there_for_its_own)
{
	struct solo *s = witnessed_new();
	read_vote(s, B, false);
	ck_assert_uint_eq(s->m.roles[ROLE].voter.top, 0);
	s->m.relearning = true;
	read_vote(s, B, false);
	ck_assert_uint_eq(s->m.roles[ROLE].voter.top, EPOCH);
	free(s);
}
END_TEST

START_TEST(a_witness_that_lacks_a_role_vouches_after_a_minute)
{
	struct solo *s = witnessed_new();
	struct witness_votes votes = witnessed_votes(s, NO_MEMBER, 0);
	votes.mark.version = WITNESS_VERSION_LEAP;
	votes.votes[_i].role = ROLE_ID + SOLO_ROLES;
	witnessed_answer(s, &votes);
	solo_wait(s, WITNESS_PROMISE_MS - 1);
	witnessed_answer(s, &votes);
	ck_assert(!s->m.peers[WITNESS].vouches);
	solo_wait(s, 1);
	witnessed_answer(s, &votes);
	ck_assert(s->m.peers[WITNESS].vouches);
	free(s);
}
END_TEST

START_TEST(only_a_read_after_the_abstention_vouches_for_all_of_it)
{
	struct solo *s = witnessed_new();
	s->m.abstain_until = solo_after(s, 1);
	read_vote(s, B, false);
	ck_assert(!s->m.peers[WITNESS].vouches_late);
	solo_wait(s, 1);
	read_vote(s, B, false);
	ck_assert(s->m.peers[WITNESS].vouches_late);
	free(s);
}
END_TEST

START_TEST(a_witness_abstains_with_a_version_that_is_older_or_too_far_ahead)
{
	static const struct row {
		uint64_t known, version;
		bool abstains;
	} rows[] = {
	    {7, 7, false},
	    {7, 6, true},
	    {7, 7 + (UINT64_C(1) << 40), false},
	    {7, 8 + (UINT64_C(1) << 40), true},
	    {0, UINT64_C(1) << 50, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = witnessed_new();
		passive_begin(&s->m, row->known);
		witnessed_answer(s, &(struct witness_votes){.mark.version = row->version});
		ck_assert_msg(s->m.peers[WITNESS].abstaining == row->abstains, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_witness_of_another_force_shows_other_voters)
{
	struct solo *s = witnessed_new();
	witnessed_answer(s, &(struct witness_votes){.mark.version = 1, .voters = 99});
	ck_assert(s->m.peers[WITNESS].voters_differ);
	ck_assert_uint_eq(s->m.peers[WITNESS].voters, 99);
	free(s);
}
END_TEST

START_TEST(a_later_vote_for_another_node_ends_a_lease_that_needs_the_witness)
{
	static const struct row {
		enum claim_state claim;
		uint8_t holder;
		uint64_t granted;
		bool has_members, ends;
	} rows[] = {
	    {CLAIM_HOLDING, B, EPOCH + 1, false, true},
	    {CLAIM_RELEASING, B, EPOCH + 1, false, true},
	    {CLAIM_HOLDING, B, EPOCH + 1, true, false},
	    {CLAIM_HOLDING, B, EPOCH, false, false},
	    {CLAIM_HOLDING, A, EPOCH + 1, false, false},
	    {CLAIM_HOLDING, NO_MEMBER, EPOCH + 1, false, false},
	    {CLAIM_SEEKING, B, EPOCH + 1, false, false},
	    {CLAIM_NONE, B, EPOCH + 1, false, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = witnessed_new();
		const struct witness_votes votes = witnessed_votes(s, row->holder, row->granted);
		const struct claim *claim = witnessed_claim(s, row->claim);
		if (row->has_members)
			witnessed_support(s);
		witnessed_answer(s, &votes);
		ck_assert_msg(instant_reached(s->now, claim->lease_end) == row->ends, "row %u", i);
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    only_the_answer_to_the_open_request_counts,
	    a_vote_that_another_node_renews_shows_the_owner,
	    every_change_but_a_renewal_is_stored,
	    an_endless_vote_expires_if_its_holder_has_left_the_file,
	    a_role_that_appears_without_a_holder_is_free_at_once,
	    a_later_none_of_the_holder_frees_the_vote_for_good,
	    a_later_power_off_of_the_holder_frees_the_vote,
	    a_handover_waits_for_a_longer_promise_that_is_in_force,
	    a_member_without_memory_takes_the_epochs_there_for_its_own,
	    only_a_read_after_the_abstention_vouches_for_all_of_it,
	    a_witness_abstains_with_a_version_that_is_older_or_too_far_ahead,
	    a_witness_of_another_force_shows_other_voters,
	    a_later_vote_for_another_node_ends_a_lease_that_needs_the_witness,
	};
	const struct suite suite = {
	    .name = "passive_read",
	    .loops = {{a_witness_that_lacks_a_role_vouches_after_a_minute, SOLO_ROLES}},
	};
	return suite_run(&suite, tests);
}
