/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When a command is done: a majority of those that vote has it on disk. Other disks do not count,
 * because a later owner is elected without them. And how long a promise is remembered.
 */
#include "proto/member.h"

#include <check.h>
#include <stdlib.h>

#include "proto/lease/record.h"
#include "tests/proto/cluster.h"
#include "tests/proto/solo.h"
#include "tests/suite.h"

enum { ALPHA, BETA, THIRD };

/* Two of the three vote; all begin anew with that. */
static struct cluster *settled_without_vote_of(uint8_t mute)
{
	struct cluster *c = cluster_new(false);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		c->setups[i].members[mute].votes = false;
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		cluster_boot(c, i, NULL, NULL);
	cluster_run(c, span_ms(8000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	return c;
}

static void expect_no_answer_until_written(struct cluster *c, uint8_t full)
{
	c->disk_full[full] = true;
	cluster_request(c, ALPHA, REQUEST_STOP, NO_MEMBER);
	cluster_run(c, span_ms(3000));
	ck_assert_uint_eq(c->answers, 0);
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	c->disk_full[full] = false;
	cluster_step(
	    c, full,
	    (struct event){.kind = EVENT_PERSISTED, .as.write_seq = c->members[full].write_seq});
	cluster_run(c, span_ms(500));
	ck_assert_uint_eq(c->answers, 1);
	ck_assert_int_eq(c->last_answer.verdict, VERDICT_ACCEPTED);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_free(c);
}

START_TEST(the_disk_of_a_member_without_a_vote_acknowledges_nothing)
{
	expect_no_answer_until_written(settled_without_vote_of(THIRD), BETA);
}
END_TEST

START_TEST(the_disk_of_an_owner_without_a_vote_acknowledges_nothing)
{
	expect_no_answer_until_written(settled_without_vote_of(ALPHA), THIRD);
}
END_TEST

/* It counts with other voters, so what it grants and stores is for another cluster. */
static void name_other_voters(struct cluster *c, struct heartbeat *page)
{
	(void)c;
	page->voters++;
}

START_TEST(the_disk_of_a_member_that_counts_with_other_voters_acknowledges_nothing)
{
	struct cluster *c = cluster_settled(false);
	c->lie = name_other_voters;
	c->liar = THIRD;
	cluster_run(c, span_ms(8000));
	ck_assert_uint_eq(cluster_owner(c), ALPHA);
	expect_no_answer_until_written(c, BETA);
}
END_TEST

START_TEST(a_reader_that_was_away_learns_what_was_decided)
{
	struct cluster *c = settled_without_vote_of(THIRD);
	c->dead[THIRD] = true;
	cluster_request(c, BETA, REQUEST_STOP, NO_MEMBER);
	ck_assert_uint_eq(cluster_owner(c), NO_MEMBER);
	cluster_boot(c, THIRD, NULL, NULL);
	cluster_run(c, span_ms(1000));
	ck_assert_int_eq(c->members[THIRD].roles[0].stored.wanted, WANTED_STOPPED);
	cluster_free(c);
}
END_TEST

/* Else a command that an earlier owner wrote to its own disk only might outrank it one day. */
START_TEST(a_new_owner_stamps_what_was_decided_anew)
{
	struct cluster *c = cluster_new(false);
	cluster_run(c, span_ms(6000));
	const struct role *role = &c->members[ALPHA].roles[0];
	ck_assert_uint_gt(role->claim.epoch, 0);
	ck_assert_uint_eq(role->record.epoch, role->claim.epoch);
	c->dead[ALPHA] = true;
	c->up[ALPHA] = false;
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), BETA);
	ck_assert_uint_gt(c->members[BETA].roles[0].record.epoch, role->record.epoch);
	cluster_free(c);
}
END_TEST

/* After a reboot it abstains for the longest promise that its disk knows of. */
START_TEST(a_long_promise_is_remembered_until_it_is_over)
{
	struct cluster *c = cluster_new(false);
	const struct timing usual = c->setups[ALPHA].timing;
	cluster_run(c, span_ms(6000));
	member_set_timing(&c->members[ALPHA],
	                  (struct timing){span_ms(200), span_ms(20000), span_ms(500)});
	cluster_run(c, span_ms(1000));
	member_set_timing(&c->members[ALPHA], usual);
	cluster_run(c, span_ms(1000));
	const struct voter *voter = &c->members[THIRD].roles[0].voter;
	ck_assert_int_gt(instant_since(voter->until, c->now).ns, span_ms(19000).ns);
	while (instant_before(instant_plus(c->now, timing_promise(usual)), voter->until)) {
		ck_assert_int_gt(c->members[THIRD].longest_promise.ns, span_ms(20000).ns);
		cluster_run(c, span_ms(500));
	}
	cluster_run(c, span_ms(60000));
	ck_assert_int_eq(c->members[THIRD].longest_promise.ns, timing_promise(usual).ns);
	cluster_free(c);
}
END_TEST

START_TEST(only_the_start_of_a_stopped_role_forgives_its_failures)
{
	const struct row {
		enum wanted before, after;
		bool forgives;
	} rows[] = {
	    {WANTED_STOPPED, WANTED_STARTED, true},
	    {WANTED_STOPPED, WANTED_STOPPED, false},
	    {WANTED_STARTED, WANTED_STARTED, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct role *role = &s->m.roles[0];
		role->record = (struct record){1, 1, row->before, {0}};
		role->failures = 3;
		role->retry_at = solo_after(s, 1000);
		record_hear(solo_step(s), 0, &(struct record){2, 2, row->after, {0}});
		ck_assert_uint_eq(role->failures, row->forgives ? 0 : 3);
		ck_assert_msg(instant_reached(s->now, role->retry_at) == row->forgives, "row %u",
		              i);
		free(s);
	}
}
END_TEST

START_TEST(an_endless_vote_ends_by_time_once_the_record_of_its_holder_is_succeeded)
{
	const struct row {
		uint64_t known, heard;
		bool stays_endless;
	} rows[] = {
	    {5, 6, false},
	    {5, 5, true},
	    {4, 6, true}, /* the epoch of the vote may be too low */
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct role *role = &s->m.roles[0];
		role->voter =
		    (struct voter){.holder = MEMBER_ID + B, .granted = 5, .endless = true};
		role->record.epoch = row->known;
		record_hear(solo_step(s), 0, &(struct record){.epoch = row->heard, .counter = 1});
		ck_assert_msg(role->voter.endless == row->stays_endless, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_command_follows_a_record_whose_counter_has_only_begun_again)
{
	struct solo *s = solo_new();
	struct role *role = &s->m.roles[0];
	role->claim = (struct claim){.state = CLAIM_HOLDING, .epoch = 5};
	role->record = (struct record){.epoch = 4, .counter = UINT32_MAX};
	record_restamp(solo_step(s), 0);
	ck_assert(record_is_followed(&role->record, UINT32_MAX));
	ck_assert(!record_is_followed(&role->record, UINT32_MAX - 1));
	record_write(solo_step(s), 0, WANTED_STOPPED);
	ck_assert(!record_is_followed(&role->record, UINT32_MAX));
	free(s);
}
END_TEST

START_TEST(a_new_stamp_never_makes_a_record_older)
{
	const struct row {
		struct record record;
	} rows[] = {
	    {{6, 1, WANTED_STOPPED, {0}}},
	    {{5, UINT32_MAX, WANTED_STOPPED, {0}}},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct role *role = &s->m.roles[0];
		role->claim = (struct claim){.state = CLAIM_HOLDING, .epoch = 5};
		role->record = row->record;
		record_restamp(solo_step(s), 0);
		ck_assert_msg(!record_newer(&row->record, &role->record), "row %u", i);
		free(s);
	}
}
END_TEST

/* A set with members needs a version above 0. Without members, 0 keeps it off the pages. */
START_TEST(a_set_keeps_its_version_in_a_new_epoch_unless_that_is_the_last_or_the_set_is_empty)
{
	const struct row {
		uint64_t epoch;
		uint32_t data, before, after;
	} rows[] = {
	    {4, 9, 7, 7},          {4, 9, UINT32_MAX, 1},          {4, 0, 7, 0},
	    {4, 0, UINT32_MAX, 0}, {5, 9, UINT32_MAX, UINT32_MAX}, {5, 0, 7, 7},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct role *role = &s->m.roles[0];
		role->claim = (struct claim){.state = CLAIM_HOLDING, .epoch = 5};
		role->record = (struct record){
		    .epoch = row->epoch, .in_sync = {.version = row->before, .data = row->data}};
		record_restamp(solo_step(s), 0);
		ck_assert_msg(role->record.in_sync.version == row->after, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(the_versions_of_a_set_end_before_they_wrap)
{
	struct solo *s = solo_new();
	struct role *role = &s->m.roles[0];
	const struct in_sync_set set = {.data = 9, .members = {MEMBER_ID + A}};
	role->claim = (struct claim){.state = CLAIM_HOLDING, .epoch = 5};
	role->record = (struct record){.epoch = 5, .in_sync.version = UINT32_MAX - 1};
	ck_assert(!record_is_last(&role->record));
	record_write_set(solo_step(s), 0, &set);
	ck_assert_uint_eq(role->record.in_sync.version, UINT32_MAX);
	ck_assert(record_is_last(&role->record));
	free(s);
}
END_TEST

START_TEST(a_record_is_decided_by_disks_that_have_it_and_have_lost_nothing)
{
	const struct row {
		bool is_unwritten, relearning, peer_relearning, is_decided;
	} rows[] = {
	    {.is_decided = true},
	    {.is_unwritten = true},
	    {.relearning = true},
	    {.peer_relearning = true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const struct role_report report = {.record.epoch = 5};
		solo_hear(s, "BE");
		solo_hear_role(s, B, 0, report);
		solo_hear_role(s, E, 0, report);
		record_hear(solo_step(s), 0, &report.record);
		if (!row->is_unwritten)
			record_persisted(solo_step(s), s->m.write_seq);
		s->m.relearning = row->relearning;
		s->m.peers[E].relearning = row->peer_relearning;
		s->m.peers[E].state_id = row->peer_relearning ? STATE_ID_UNKNOWN : STATE_ID_INITIAL;
		ck_assert_msg(record_is_decided(&s->m, 0, s->now) == row->is_decided, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_peer_that_has_not_spoken_of_a_role_acknowledges_nothing)
{
	struct solo *s = solo_new();
	solo_hear(s, "BCDE");
	ck_assert(!record_is_decided(&s->m, 0, s->now));
	free(s);
}
END_TEST

START_TEST(a_longer_promise_is_on_disk_only_with_its_own_write)
{
	struct solo *s = solo_new();
	const uint64_t earlier = step_persist(solo_step(s));
	record_need_promise(solo_step(s), span_ms(9000));
	record_persisted(solo_step(s), earlier);
	ck_assert_int_eq(s->m.longest_on_disk.ns, timing_promise(s->m.timing).ns);
	record_persisted(solo_step(s), s->m.write_seq);
	ck_assert_int_eq(s->m.longest_on_disk.ns, span_ms(9000).ns);
	free(s);
}
END_TEST

/* A promise of nine seconds is needed once, and then one of five. */
START_TEST(after_a_promise_has_lapsed_no_more_is_granted_than_either_snapshot_allows)
{
	const struct row {
		bool was_written;
	} rows[] = {
	    {true},
	    {false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const struct span allowed = row->was_written ? span_ms(5000) : s->m.longest_on_disk;
		record_need_promise(solo_step(s), span_ms(9000));
		const uint64_t earlier = s->m.write_seq;
		if (row->was_written)
			record_persisted(solo_step(s), earlier);
		for (unsigned round = 0; round < 2; round++) {
			record_need_promise(solo_step(s), span_ms(5000));
			solo_wait(s, 9000);
			record_reserve(solo_step(s));
		}
		ck_assert_int_eq(s->m.longest_on_disk.ns, allowed.ns);
		ck_assert_uint_gt(s->m.write_seq, earlier);
		ck_assert_uint_eq(s->m.longest_write_seq, s->m.write_seq);
		free(s);
	}
}
END_TEST

START_TEST(no_promise_is_stored_ahead_for_a_timing_that_looks_like_a_mistake)
{
	const struct row {
		int64_t lease_ms, release_ms;
		bool is_stored;
	} rows[] = {
	    {LONG_LEASE_MS, LONG_LEASE_MS, true},
	    {LONG_LEASE_MS + 1, RELEASE_MS, false},
	    {LEASE_MS, LONG_LEASE_MS + 1, false},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const struct timing timing = {span_ms(HEARTBEAT_MS), span_ms(row->lease_ms),
		                              span_ms(row->release_ms)};
		record_expect_promise(solo_step(s), timing);
		ck_assert_int_eq(s->m.longest_promise.ns,
		                 timing_promise(row->is_stored ? timing : s->m.timing).ns);
		free(s);
	}
}
END_TEST

/* The disk has the vote of the first row. */
START_TEST(an_endless_vote_waits_for_the_disk_if_the_stored_one_would_mislead)
{
	const struct row {
		struct stored_vote vote;
		uint64_t record_epoch;
		bool is_written, waits;
	} rows[] = {
	    {{MEMBER_ID + B, 5, {1, 1}}, 5, false, false},
	    {{MEMBER_ID + B, 5, {1, 2}}, 5, false, false},
	    {{MEMBER_ID + B, 5, {2, 1}}, 5, true, false},
	    {{MEMBER_ID + B, 6, {1, 2}}, 4, true, false},
	    {{MEMBER_ID + B, 6, {1, 2}}, 5, true, true},
	    {{MEMBER_ID + C, 5, {1, 1}}, 4, true, true},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		struct role *role = &s->m.roles[LAST_ROLE];
		role->stored_vote = rows[0].vote;
		role->record.epoch = row->record_epoch;
		role->voter = (struct voter){.holder = row->vote.holder,
		                             .granted = row->vote.granted,
		                             .by = row->vote.by,
		                             .endless = true};
		record_reserve(solo_step(s));
		ck_assert_msg((s->m.write_seq > s->m.persisted) == row->is_written, "row %u", i);
		ck_assert_msg((role->vote_write_seq != 0) == row->waits, "row %u", i);
		free(s);
	}
}
END_TEST

START_TEST(a_new_block_of_epochs_is_reserved_when_less_than_half_is_left)
{
	const struct row {
		uint64_t seen, forgotten, reserved;
	} rows[] = {
	    {500, 500, 1000},
	    {501, 0, 1501},
	    {0, 501, 1501},
	};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		const struct row *row = &rows[i];
		struct solo *s = solo_new();
		const uint64_t earlier = step_persist(solo_step(s));
		s->m.roles[LAST_ROLE].voter.seen = row->seen;
		s->m.epoch_floor = row->forgotten;
		record_reserve(solo_step(s));
		record_persisted(solo_step(s), earlier);
		ck_assert_uint_eq(s->m.reserved_on_disk, EPOCH_BLOCK);
		record_persisted(solo_step(s), s->m.write_seq);
		ck_assert_uint_eq(s->m.reserved_on_disk, row->reserved);
		free(s);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_disk_of_a_member_without_a_vote_acknowledges_nothing,
	    the_disk_of_an_owner_without_a_vote_acknowledges_nothing,
	    the_disk_of_a_member_that_counts_with_other_voters_acknowledges_nothing,
	    a_reader_that_was_away_learns_what_was_decided,
	    a_new_owner_stamps_what_was_decided_anew,
	    a_long_promise_is_remembered_until_it_is_over,
	    only_the_start_of_a_stopped_role_forgives_its_failures,
	    an_endless_vote_ends_by_time_once_the_record_of_its_holder_is_succeeded,
	    a_command_follows_a_record_whose_counter_has_only_begun_again,
	    a_new_stamp_never_makes_a_record_older,
	    a_set_keeps_its_version_in_a_new_epoch_unless_that_is_the_last_or_the_set_is_empty,
	    the_versions_of_a_set_end_before_they_wrap,
	    a_record_is_decided_by_disks_that_have_it_and_have_lost_nothing,
	    a_peer_that_has_not_spoken_of_a_role_acknowledges_nothing,
	    a_longer_promise_is_on_disk_only_with_its_own_write,
	    after_a_promise_has_lapsed_no_more_is_granted_than_either_snapshot_allows,
	    no_promise_is_stored_ahead_for_a_timing_that_looks_like_a_mistake,
	    an_endless_vote_waits_for_the_disk_if_the_stored_one_would_mislead,
	    a_new_block_of_epochs_is_reserved_when_less_than_half_is_left,
	};
	return suite_run(&(struct suite){.name = "record"}, tests);
}
