/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Questions and pieces: what two members say to each other, inside the envelope.
 */
#include "proto/wire/query.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"

static const struct query ASKED = {
    .stamp = {.incarnation = 7, .seq = UINT64_C(0x0102030405060708)},
    .receiver = 9,
    .document = QUERY_CONFIG,
    .edition = 4,
    .first = 300,
    .wanted = 0xa005,
};

START_TEST(a_question_arrives_as_it_was_asked)
{
	uint8_t message[MESSAGE_BYTES];
	const size_t length = query_write(&ASKED, message);
	struct query read;

	ck_assert(query_read(message, length, &read));
	ck_assert(stamp_equal(read.stamp, ASKED.stamp));
	ck_assert_uint_eq(read.receiver, ASKED.receiver);
	ck_assert_uint_eq(read.document, ASKED.document);
	ck_assert_uint_eq(read.edition, ASKED.edition);
	ck_assert_uint_eq(read.first, ASKED.first);
	ck_assert_uint_eq(read.wanted, ASKED.wanted);
}
END_TEST

START_TEST(a_document_is_cut_into_pieces_that_fill_datagrams)
{
	const uint32_t length = 2 * REPLY_PIECE_BYTES + 5;
	uint8_t bytes[REPLY_PIECE_BYTES], message[MESSAGE_BYTES];

	memset(bytes, 'x', sizeof bytes);
	ck_assert_uint_eq(reply_piece_size(length, 1), REPLY_PIECE_BYTES);
	ck_assert_uint_eq(reply_piece_size(length, 2), 5);
	ck_assert_uint_eq(reply_piece_size(length, 3), 0);
	ck_assert_uint_eq(reply_piece_size(0, 0), 0);
	for (uint16_t i = 0; i < 3; i++) {
		const struct reply_piece sent = {.seq = 5,
		                                 .document = QUERY_STATUS,
		                                 .edition = 2,
		                                 .length = length,
		                                 .number = i,
		                                 .utc_us = 1234567890123456,
		                                 .bytes = bytes,
		                                 .size = reply_piece_size(length, i)};
		const size_t size = reply_write(&sent, message);
		struct reply_piece read;

		ck_assert_uint_le(size, MESSAGE_BYTES);
		ck_assert(reply_read(message, size, &read));
		ck_assert_uint_eq(read.number, i);
		ck_assert_uint_eq(read.utc_us, sent.utc_us);
		ck_assert_uint_eq(read.size, sent.size);
		ck_assert_mem_eq(read.bytes, bytes, read.size);
	}
}
END_TEST

START_TEST(a_message_of_another_kind_or_cut_short_is_refused)
{
	uint8_t asked[MESSAGE_BYTES] = {0}, replied[MESSAGE_BYTES];
	const size_t query_bytes = query_write(&ASKED, asked);
	const size_t reply_bytes = reply_write(&(struct reply_piece){0}, replied);
	struct query query;
	struct reply_piece piece;

	for (size_t length = 0; length <= reply_bytes; length++) {
		ck_assert(query_read(asked, length, &query) == (length >= query_bytes));
		ck_assert(reply_read(replied, length, &piece) == (length == reply_bytes));
	}
	ck_assert(!query_read(replied, reply_bytes, &query));
	replied[0] = MESSAGE_QUERY;
	ck_assert(!reply_read(replied, reply_bytes, &piece));
}
END_TEST

START_TEST(a_member_that_lies_about_lengths_is_not_believed)
{
	static const uint8_t bytes[REPLY_PIECE_BYTES];
	const struct reply_piece lies[] = {
	    {.length = REPLY_BYTES_MAX + 1, .bytes = bytes, .size = REPLY_PIECE_BYTES},
	    {.length = 10, .bytes = bytes, .size = 9},
	    {.length = 10, .bytes = bytes, .size = 11},
	    {.length = 10, .number = 1, .bytes = bytes, .size = 10},
	    {.length = 0, .bytes = bytes, .size = 1},
	    {.length = 0, .number = 1, .bytes = bytes, .size = 0},
	    {.length = 10, .number = 60000, .bytes = bytes, .size = 0},
	    {.length = 10, .utc_us = UINT64_C(1) << 62, .bytes = bytes, .size = 10},
	    {.length = 10, .utc_us = UINT64_MAX, .bytes = bytes, .size = 10},
	};
	uint8_t message[MESSAGE_BYTES];

	for (size_t i = 0; i < sizeof lies / sizeof *lies; i++) {
		const size_t length = reply_write(&lies[i], message);
		struct reply_piece read;

		ck_assert_msg(!reply_read(message, length, &read), "lie %zu", i);
	}
}
END_TEST

START_TEST(a_piece_says_what_it_answers_from_no_document_to_the_largest)
{
	static const uint8_t bytes[REPLY_PIECE_BYTES];
	const struct reply_piece pieces[] = {
	    {.seq = 5, .document = QUERY_FACTS, .edition = 7},
	    {.length = REPLY_BYTES_MAX, .bytes = bytes, .size = sizeof bytes},
	};
	uint8_t message[MESSAGE_BYTES];

	for (size_t i = 0; i < sizeof pieces / sizeof *pieces; i++) {
		const size_t length = reply_write(&pieces[i], message);
		struct reply_piece read = {0};

		ck_assert(reply_read(message, length, &read));
		ck_assert_uint_eq(read.seq, pieces[i].seq);
		ck_assert_uint_eq(read.document, pieces[i].document);
		ck_assert_uint_eq(read.edition, pieces[i].edition);
		ck_assert_uint_eq(read.length, pieces[i].length);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_question_arrives_as_it_was_asked,
	    a_document_is_cut_into_pieces_that_fill_datagrams,
	    a_message_of_another_kind_or_cut_short_is_refused,
	    a_member_that_lies_about_lengths_is_not_believed,
	    a_piece_says_what_it_answers_from_no_document_to_the_largest,
	};
	return suite_run(&(struct suite){.name = "query"}, tests);
}
