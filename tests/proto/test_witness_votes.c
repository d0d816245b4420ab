/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/record/witness_votes.c: votes return as they were written; impossible ones are refused.
 */
#include "proto/record/witness_votes.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"

static struct witness_votes votes_of(uint8_t roles, uint8_t identities)
{
	struct witness_votes votes = {.mark = {1, 2, {3, 4}}, .voters = 5, .count = roles};

	for (uint8_t i = 0; i < roles; i++) {
		votes.votes[i] = (struct witness_vote){
		    .role = 100u + i,
		    .holder = 6,
		    .granted = 7,
		    .by = {8, 9},
		    .lease = {10},
		    .release = {11},
		    .endless = i % 2 == 0,
		    .top = 12,
		    .record = {13,
		               UINT32_MAX - i,
		               i % 2 == 0 ? WANTED_STOPPED : WANTED_STARTED,
		               {0}},
		    .identities = {.count = identities},
		};
		for (uint8_t id = 0; id < identities; id++)
			votes.votes[i].identities.ids[id] = 1000u + id;
	}
	return votes;
}

static size_t write_votes(struct witness_votes votes, uint8_t bytes[WITNESS_VOTES_BYTES])
{
	struct codec writer = varint_writer(bytes, WITNESS_VOTES_BYTES);
	witness_votes_pack(&writer, &votes);
	ck_assert(!writer.has_failed);
	return writer.at;
}

static bool read_votes(const uint8_t *bytes, size_t length, struct witness_votes *votes)
{
	struct codec reader = varint_reader(bytes, length);
	*votes = (struct witness_votes){0};
	witness_votes_pack(&reader, votes);
	return !reader.has_failed;
}

static bool is_readable(struct witness_votes votes)
{
	uint8_t bytes[WITNESS_VOTES_BYTES];
	const size_t length = write_votes(votes, bytes);
	return read_votes(bytes, length, &votes);
}

static void check_same(const struct witness_vote *a, const struct witness_vote *b)
{
	ck_assert(a->role == b->role && a->top == b->top);
	ck_assert(a->holder == b->holder && a->granted == b->granted && stamp_equal(a->by, b->by));
	ck_assert(a->lease.ns == b->lease.ns && a->release.ns == b->release.ns);
	ck_assert(a->endless == b->endless);
	ck_assert(a->record.epoch == b->record.epoch && a->record.counter == b->record.counter);
	ck_assert(a->record.wanted == b->record.wanted);
	ck_assert_uint_eq(a->identities.count, b->identities.count);
	ck_assert_mem_eq(a->identities.ids, b->identities.ids, sizeof a->identities.ids);
}

START_TEST(all_roles_with_all_identities_return_as_they_were)
{
	const struct witness_votes votes = votes_of(ROLES_MAX, IDENTITIES_MAX);
	uint8_t bytes[WITNESS_VOTES_BYTES];
	struct witness_votes read;

	ck_assert(read_votes(bytes, write_votes(votes, bytes), &read));
	ck_assert(witness_mark_equal(&read.mark, &votes.mark));
	ck_assert_uint_eq(read.voters, votes.voters);
	ck_assert_uint_eq(read.count, ROLES_MAX);
	for (size_t i = 0; i < ROLES_MAX; i++)
		check_same(&read.votes[i], &votes.votes[i]);
}
END_TEST

START_TEST(votes_cut_at_any_length_are_refused)
{
	uint8_t bytes[WITNESS_VOTES_BYTES];
	const size_t whole = write_votes(votes_of(2, 2), bytes);
	struct witness_votes read;

	for (size_t length = 0; length < whole; length++)
		ck_assert(!read_votes(bytes, length, &read));
}
END_TEST

START_TEST(a_count_above_its_limit_is_refused_and_not_used)
{
	uint8_t bytes[WITNESS_VOTES_BYTES];
	struct witness_votes read;

	/* An empty list ends with its count. */
	size_t length = write_votes(votes_of(0, 0), bytes);
	bytes[length - 1] = ROLES_MAX + 1;
	ck_assert(!read_votes(bytes, length, &read));
	ck_assert_uint_eq(read.count, 0);
	length = write_votes(votes_of(1, 0), bytes);
	bytes[length - 1] = IDENTITIES_MAX + 1;
	ck_assert(!read_votes(bytes, length, &read));
	ck_assert_uint_eq(read.votes[0].identities.count, 0);
}
END_TEST

START_TEST(an_in_sync_set_returns_as_it_was)
{
	static const struct in_sync_set sets[] = {
	    {1, 2, 3, 4, 5, {6, 7, 8, 9}}, {0}, {.version = 1}};
	struct witness_votes votes = votes_of(3, 1), read;
	uint8_t bytes[WITNESS_VOTES_BYTES];

	for (size_t i = 0; i < votes.count; i++)
		votes.votes[i].record.in_sync = sets[i];
	ck_assert(read_votes(bytes, write_votes(votes, bytes), &read));
	for (size_t i = 0; i < votes.count; i++) {
		ck_assert_mem_eq(&read.votes[i].record.in_sync, &sets[i], sizeof *sets);
		check_same(&read.votes[i], &votes.votes[i]);
	}
}
END_TEST

START_TEST(an_impossible_in_sync_set_is_refused_by_its_reader)
{
	struct witness_votes votes = votes_of(1, 0);

	votes.votes[0].record.in_sync = (struct in_sync_set){.version = 1, .members = {6}};
	ck_assert(!is_readable(votes));
	votes.votes[0].record.in_sync.data = 2;
	ck_assert(is_readable(votes));
}
END_TEST

START_TEST(an_in_sync_set_has_exactly_the_length_that_stands_before_it)
{
	/* How a vote ends: that length, the set, and the count of the identities. */
	static const struct {
		size_t length;
		uint8_t bytes[8];
		bool is_possible;
	} rows[] = {
	    {7, {EMPTY_SET_BYTES, 0, 0, 0, 1, 0, 0}, true},
	    {6, {EMPTY_SET_BYTES - 1, 0, 0, 0, 1, 0}, false},
	    {8, {EMPTY_SET_BYTES + 1, 0, 0, 0, 1, 0, 0, 0}, false},
	    {2, {EMPTY_SET_BYTES, 0}, false},
	};
	uint8_t bytes[WITNESS_VOTES_BYTES];
	const size_t at = write_votes(votes_of(1, 0), bytes) - 2;
	struct witness_votes read;

	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		memcpy(bytes + at, rows[i].bytes, rows[i].length);
		ck_assert_msg(read_votes(bytes, at + rows[i].length, &read) == rows[i].is_possible,
		              "row %zu", i);
	}
}
END_TEST

START_TEST(a_vote_that_no_member_can_have_written_spoils_all)
{
	const int64_t longest = span_ms(TIMING_MAX_MS).ns;
	const struct {
		struct witness_vote vote;
		bool is_possible;
	} rows[] = {
	    {{.role = 1}, true},
	    {{.role = 0}, false},
	    {{.role = 1, .top = EPOCH_MAX, .record = {.epoch = EPOCH_MAX}}, true},
	    {{.role = 1, .top = EPOCH_MAX + 1}, false},
	    {{.role = 1, .record = {.epoch = EPOCH_MAX + 1}}, false},
	    {{.role = 1, .lease = {longest}, .release = {longest}}, true},
	    {{.role = 1, .lease = {longest + 1}}, false},
	    {{.role = 1, .lease = {-1}}, false},
	    {{.role = 1, .release = {longest + 1}}, false},
	    {{.role = 1, .release = {-1}}, false},
	    {{.role = 1, .by = {INCARNATION_MAX, 1}}, true},
	    {{.role = 1, .by = {INCARNATION_MAX + 1, 1}}, false},
	    {{.role = 1, .holder = 2, .granted = 1, .by = {1, 1}, .top = 1}, true},
	    {{.role = 1, .holder = 2, .granted = 2, .by = {1, 1}, .top = 1}, false},
	    {{.role = 1, .holder = 2, .granted = 0, .by = {1, 1}, .top = 1}, false},
	    {{.role = 1, .holder = 2, .granted = 1, .by = {0, 1}, .top = 1}, false},
	};

	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		for (size_t place = 0; place < 2; place++) {
			struct witness_votes votes = votes_of(2, 0);
			votes.votes[place] = rows[i].vote;
			ck_assert_msg(is_readable(votes) == rows[i].is_possible, "row %zu", i);
		}
	}
}
END_TEST

START_TEST(a_role_has_one_vote)
{
	for (size_t first = 0; first < 2; first++) {
		struct witness_votes votes = votes_of(3, 0);
		votes.votes[2].role = votes.votes[first].role;
		ck_assert(!is_readable(votes));
	}
}
END_TEST

START_TEST(a_version_is_above_zero_and_far_from_wrapping_around)
{
	struct witness_votes votes = votes_of(1, 0);

	votes.mark.version = 0;
	ck_assert(!is_readable(votes));
	votes.mark.version = UINT64_C(1) << 62;
	ck_assert(is_readable(votes));
	votes.mark.version++;
	ck_assert(!is_readable(votes));
}
END_TEST

START_TEST(marks_differ_if_any_part_does)
{
	static const struct witness_mark marks[] = {
	    {1, 2, {3, 4}}, {9, 2, {3, 4}}, {1, 9, {3, 4}}, {1, 2, {9, 4}}, {1, 2, {3, 9}},
	};

	for (size_t i = 0; i < sizeof marks / sizeof *marks; i++)
		ck_assert(witness_mark_equal(&marks[0], &marks[i]) == (i == 0));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    all_roles_with_all_identities_return_as_they_were,
	    votes_cut_at_any_length_are_refused,
	    a_count_above_its_limit_is_refused_and_not_used,
	    an_in_sync_set_returns_as_it_was,
	    an_impossible_in_sync_set_is_refused_by_its_reader,
	    an_in_sync_set_has_exactly_the_length_that_stands_before_it,
	    a_vote_that_no_member_can_have_written_spoils_all,
	    a_role_has_one_vote,
	    a_version_is_above_zero_and_far_from_wrapping_around,
	    marks_differ_if_any_part_does,
	};
	return suite_run(&(struct suite){.name = "witness_votes"}, tests);
}
