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

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    numbers_return_as_they_were,
	    changes_give_the_new_bytes,
	    what_does_not_fit_is_not_written,
	    any_bytes_can_be_read,
	};
	return suite_run(&(struct suite){.name = "varint"}, tests);
}
