/* SPDX-License-Identifier: Apache-2.0 */
/*
 * proto/record/varint.c: what was written is read, and nothing beyond it.
 */
#include "proto/record/varint.h"

#include <check.h>
#include <string.h>

#include "tests/proto/random.h"
#include "tests/suite.h"

enum { VALUES = 200, BYTES = 300, ROUNDS = 2000 };

/* Small numbers are as likely as large ones. */
static uint64_t any_number(struct random *random)
{
	return random_bits(random) >> random_upto(random, 63);
}

START_TEST(numbers_return_as_they_were)
{
	struct random random = random_announced("numbers");
	uint8_t bytes[VALUES * 30];
	uint64_t numbers[VALUES];
	int64_t distances[VALUES];
	struct instant instants[VALUES];
	struct codec writer = varint_writer(bytes, sizeof bytes);

	writer.base.ns = (int64_t)any_number(&random);
	for (unsigned i = 0; i < VALUES; i++) {
		numbers[i] = any_number(&random);
		distances[i] = (int64_t)(any_number(&random) * (i % 2 == 0 ? 1 : UINT64_MAX));
		instants[i] = i % 3 == 0   ? INSTANT_PAST
		              : i % 3 == 1 ? INSTANT_NEVER
		                           : (struct instant){distances[i] / 2};
		varint_u64(&writer, &numbers[i]);
		varint_i64(&writer, &distances[i]);
		varint_instant(&writer, &instants[i]);
	}
	ck_assert(!writer.has_failed);
	struct codec reader = varint_reader(bytes, writer.at);
	reader.base = writer.base;
	for (unsigned i = 0; i < VALUES; i++) {
		uint64_t number;
		int64_t distance;
		struct instant instant = {0};
		varint_u64(&reader, &number);
		varint_i64(&reader, &distance);
		varint_instant(&reader, &instant);
		ck_assert_uint_eq(number, numbers[i]);
		ck_assert_int_eq(distance, distances[i]);
		ck_assert_int_eq(instant.ns, instants[i].ns);
	}
	ck_assert(!reader.has_failed);
	ck_assert_uint_eq(reader.at, reader.size);
}
END_TEST

START_TEST(changes_give_the_new_bytes)
{
	struct random random = random_announced("changes");

	for (unsigned round = 0; round < ROUNDS; round++) {
		uint8_t old[BYTES], new[BYTES], read[BYTES], packed[3 * BYTES];
		const size_t length = (size_t)random_upto(&random, BYTES);
		const uint64_t often = random_upto(&random, 40);

		for (size_t i = 0; i < BYTES; i++) {
			old[i] = (uint8_t)random_bits(&random);
			new[i] = random_upto(&random, often) == 0 ? (uint8_t)random_bits(&random)
			                                          : old[i];
		}
		struct codec writer = varint_writer(packed, sizeof packed);
		varint_delta(&writer, new, old, length);
		ck_assert(!writer.has_failed);
		struct codec reader = varint_reader(packed, writer.at);
		varint_delta(&reader, read, old, length);
		ck_assert(!reader.has_failed);
		ck_assert_uint_eq(reader.at, writer.at);
		ck_assert_int_eq(memcmp(read, new, length), 0);
	}
}
END_TEST

START_TEST(what_does_not_fit_is_not_written)
{
	uint8_t bytes[4] = {0, 0, 0, 7};
	struct codec writer = varint_writer(bytes, 3);
	uint64_t number = 1 << 14; /* three bytes */

	varint_u64(&writer, &number);
	ck_assert(!writer.has_failed);
	varint_u64(&writer, &number);
	ck_assert(writer.has_failed);
	ck_assert_uint_eq(bytes[3], 7);
}
END_TEST

START_TEST(any_bytes_can_be_read)
{
	struct random random = random_announced("bytes");

	for (unsigned round = 0; round < ROUNDS; round++) {
		uint8_t bytes[40], value[BYTES] = {0};
		uint64_t number;

		for (size_t i = 0; i < sizeof bytes; i++)
			bytes[i] = (uint8_t)any_number(&random);
		struct codec reader = varint_reader(bytes, random_upto(&random, sizeof bytes));
		varint_u64(&reader, &number);
		varint_delta(&reader, value, value, (size_t)random_upto(&random, sizeof value));
		varint_u64(&reader, &number);
		ck_assert(reader.at <= reader.size);
		ck_assert(!reader.has_failed || number == 0);
	}
}
END_TEST

START_TEST(after_a_failure_everything_reads_as_zero)
{
	static const uint8_t bytes[] = {1, 2, 3}, zeros[4];
	struct codec reader = varint_reader(bytes, sizeof bytes);

	for (size_t length = sizeof bytes + 1; length > 0; length--) {
		uint8_t read[] = {9, 9, 9, 9};
		varint_bytes(&reader, read, length);
		ck_assert(reader.has_failed);
		ck_assert_mem_eq(read, zeros, length);
	}
}
END_TEST

START_TEST(a_number_has_ten_bytes_at_most)
{
	for (size_t length = 10; length <= 11; length++) {
		uint8_t bytes[11];
		uint64_t number;

		memset(bytes, 0xff, sizeof bytes);
		bytes[length - 1] = 1;
		struct codec reader = varint_reader(bytes, length);
		varint_u64(&reader, &number);
		ck_assert(reader.has_failed == (length == 11));
		ck_assert_uint_eq(number, length == 11 ? 0 : UINT64_MAX);
	}
}
END_TEST

START_TEST(the_past_and_never_take_one_byte_and_do_not_move_with_the_base)
{
	const struct instant instants[] = {INSTANT_PAST, INSTANT_NEVER};

	for (size_t i = 0; i < 2; i++) {
		uint8_t byte = 0;
		struct instant written = instants[i], read = {0};
		struct codec writer = varint_writer(&byte, 1), reader = varint_reader(&byte, 1);

		reader.base.ns = 1000;
		varint_instant(&writer, &written);
		varint_instant(&reader, &read);
		ck_assert(!writer.has_failed);
		ck_assert_int_eq(read.ns, instants[i].ns);
	}
}
END_TEST

/* In turn: how many bytes are the same, how many differ, and those. */
START_TEST(changes_are_written_in_runs_that_bridge_gaps_of_two_bytes)
{
	static const uint8_t base[] = "........";
	static const struct {
		const char *value;
		size_t length;
		uint8_t packed[8];
	} rows[] = {
	    {"........", 1, {8}},
	    {".......a", 3, {7, 1, 'a'}},
	    {".....ab.", 5, {5, 2, 'a', 'b', 1}},
	    {".a..b...", 7, {1, 4, 'a', '.', '.', 'b', 3}},
	    {".a...b..", 7, {1, 1, 'a', 3, 1, 'b', 2}},
	};

	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		uint8_t value[sizeof base - 1], packed[16];
		struct codec writer = varint_writer(packed, sizeof packed);

		memcpy(value, rows[i].value, sizeof value);
		varint_delta(&writer, value, base, sizeof value);
		ck_assert_uint_eq(writer.at, rows[i].length);
		ck_assert_mem_eq(packed, rows[i].packed, rows[i].length);
	}
}
END_TEST

START_TEST(changes_that_are_empty_or_beyond_the_end_are_refused)
{
	static const uint8_t rows[][4] = {{9}, {1, 0, 7}, {7, 2, 'a', 'b'}};

	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		uint8_t value[8] = {0};
		struct codec reader = varint_reader(rows[i], sizeof rows[i]);

		varint_delta(&reader, value, value, sizeof value);
		ck_assert_msg(reader.has_failed, "row %zu", i);
	}
}
END_TEST

START_TEST(after_a_failure_nothing_is_written_even_if_it_fits)
{
	uint8_t byte = 0, two[] = {1, 2};
	struct codec writer = varint_writer(&byte, 1);
	uint64_t number = 7;

	varint_bytes(&writer, two, sizeof two);
	varint_u64(&writer, &number);
	ck_assert_uint_eq(byte, 0);
}
END_TEST

START_TEST(the_second_byte_begins_at_128)
{
	static const uint8_t expected[] = {0x7f, 0x80, 1};
	uint8_t bytes[sizeof expected] = {0};
	struct codec writer = varint_writer(bytes, sizeof bytes);

	for (uint64_t number = 127; number <= 128; number++)
		varint_u64(&writer, &number);
	ck_assert_mem_eq(bytes, expected, sizeof expected);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    numbers_return_as_they_were,
	    changes_give_the_new_bytes,
	    what_does_not_fit_is_not_written,
	    any_bytes_can_be_read,
	    after_a_failure_everything_reads_as_zero,
	    a_number_has_ten_bytes_at_most,
	    the_past_and_never_take_one_byte_and_do_not_move_with_the_base,
	    changes_are_written_in_runs_that_bridge_gaps_of_two_bytes,
	    changes_that_are_empty_or_beyond_the_end_are_refused,
	    after_a_failure_nothing_is_written_even_if_it_fits,
	    the_second_byte_begins_at_128,
	};
	return suite_run(&(struct suite){.name = "varint"}, tests);
}
