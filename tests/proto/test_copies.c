/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The bytes of an in-sync set and of the report on a copy.
 */
#include "proto/wire/copies.h"

#include <check.h>
#include <string.h>

#include "proto/base/bytes.h"
#include "tests/suite.h"

static const struct in_sync_set largest_set = {1, 2, 3, 4, UINT64_MAX, {6, 7, 8, UINT64_MAX}};

static const struct copy_report largest_report = {
    .state = COPY_PRIMARY,
    .is_async = true,
    .counts_transactions = true,
    .is_rolled_back = true,
    .has_kept = true,
    .is_withdrawing = true,
    .rewindable = 9,
    .on_probation = 10,
    .probation_s = 320,
    .data = 1,
    .ticket = 2,
    .position = UINT64_MAX,
    .durable = 4,
    .replicas = {{5, 6, 7, 8}, {9, 0, 0, 0}, {10, 0, 0, 0}, {11, UINT64_MAX, 12, 13}},
};

static bool set_comes_back(struct in_sync_set set, size_t length, struct in_sync_set *got)
{
	uint8_t bytes[IN_SYNC_SET_BYTES];
	struct writer writer = {bytes, sizeof bytes, 0};
	in_sync_put(&writer, &set);
	ck_assert_uint_eq(writer.used, length);
	struct reader reader = {bytes, length, false};
	return in_sync_get(&reader, got) && reader.left == 0 && !reader.truncated;
}

START_TEST(the_largest_and_the_empty_set_come_back)
{
	struct in_sync_set got;
	ck_assert(set_comes_back(largest_set, IN_SYNC_SET_BYTES, &got));
	ck_assert_mem_eq(&got, &largest_set, sizeof got);
	ck_assert(set_comes_back((struct in_sync_set){.version = 5}, EMPTY_SET_BYTES, &got));
	ck_assert_mem_eq(&got, &(struct in_sync_set){.version = 5}, sizeof got);
}
END_TEST

/* The place of a byte in the largest set, and what it must not be. */
static const uint8_t bad_sets[][2] = {
    {3, 0},               /* no version */
    {4, IN_SYNC_MAX + 1}, /* the count */
    {8, 0},               /* no id of the data */
    {32, 0},              /* no member */
    {32, 7},              /* a member twice */
};

START_TEST(an_impossible_set_is_refused)
{
	uint8_t bytes[IN_SYNC_SET_BYTES];
	struct in_sync_set got;
	in_sync_put(&(struct writer){bytes, sizeof bytes, 0}, &largest_set);
	bytes[bad_sets[_i][0]] = bad_sets[_i][1];
	ck_assert(!in_sync_get(&(struct reader){bytes, sizeof bytes, false}, &got));
}
END_TEST

START_TEST(the_largest_report_comes_back)
{
	uint8_t bytes[COPY_REPORT_BYTES];
	struct writer writer = {bytes, sizeof bytes, 0};
	struct copy_report got;
	copy_report_put(&writer, &largest_report);
	ck_assert_uint_eq(writer.used, sizeof bytes);
	ck_assert(copy_report_get(&(struct reader){bytes, sizeof bytes, false}, &got));
	ck_assert(got.state == COPY_PRIMARY && got.is_async && got.is_rolled_back);
	ck_assert(got.has_kept && got.is_withdrawing && got.rewindable == 9);
	ck_assert(got.counts_transactions);
	ck_assert(got.data == 1 && got.ticket == 2 && got.position == UINT64_MAX &&
	          got.durable == 4);
	ck_assert_mem_eq(got.replicas, largest_report.replicas, sizeof got.replicas);
}
END_TEST

START_TEST(a_copy_without_an_id_says_that_it_lacks_user_data)
{
	uint8_t bytes[COPY_REPORT_BYTES];
	struct writer writer = {bytes, sizeof bytes, 0};
	struct copy_report got;
	copy_report_put(&writer,
	                &(struct copy_report){.state = COPY_STOPPED, .lacks_user_data = true});
	ck_assert(copy_report_get(&(struct reader){bytes, writer.used, false}, &got));
	ck_assert(got.lacks_user_data && !got.is_rolled_back);
}
END_TEST

START_TEST(a_report_has_bytes_only_for_the_replicas_that_it_names)
{
	struct copy_report report = {.state = COPY_PRIMARY}, got;

	for (size_t count = 0; count < COPIES_MAX - 1; count++) {
		uint8_t bytes[COPY_REPORT_BYTES];
		struct writer writer = {bytes, sizeof bytes, 0};
		copy_report_put(&writer, &report);
		ck_assert_uint_eq(writer.used, 26 + 24 * count);
		ck_assert(copy_report_get(&(struct reader){bytes, writer.used, false}, &got));
		ck_assert_mem_eq(got.replicas, report.replicas, sizeof got.replicas);
		report.replicas[count] = largest_report.replicas[count];
	}
}
END_TEST

START_TEST(a_replica_too_many_is_refused_even_if_all_its_bytes_are_there)
{
	uint8_t bytes[2 * COPY_REPORT_BYTES];
	struct copy_report got;

	memset(bytes, 1, sizeof bytes);
	copy_report_put(&(struct writer){bytes, sizeof bytes, 0}, &largest_report);
	bytes[1] = COPIES_MAX << 4;
	ck_assert(!copy_report_get(&(struct reader){bytes, sizeof bytes, false}, &got));
}
END_TEST

static const uint8_t bad_reports[][2] = {
    {0, COPY_UNKNOWN},
    {0, COPY_STATES},
    {1, COPIES_MAX << 4}, /* the number of replicas */
    {33, 0},              /* no member */
};

START_TEST(an_impossible_report_is_refused)
{
	uint8_t bytes[COPY_REPORT_BYTES];
	struct copy_report got;
	copy_report_put(&(struct writer){bytes, sizeof bytes, 0}, &largest_report);
	bytes[bad_reports[_i][0]] = bad_reports[_i][1];
	ck_assert(!copy_report_get(&(struct reader){bytes, sizeof bytes, false}, &got));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_largest_and_the_empty_set_come_back,
	    the_largest_report_comes_back,
	    a_copy_without_an_id_says_that_it_lacks_user_data,
	    a_report_has_bytes_only_for_the_replicas_that_it_names,
	    a_replica_too_many_is_refused_even_if_all_its_bytes_are_there,
	};
	const struct suite suite = {
	    .name = "copies",
	    .loops = {{an_impossible_set_is_refused, sizeof bad_sets / sizeof *bad_sets},
	              {an_impossible_report_is_refused, sizeof bad_reports / sizeof *bad_reports}}};
	return suite_run(&suite, tests);
}
