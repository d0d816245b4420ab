/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Questions and pieces: what two members say to each other, and what nobody else can read or make.
 */
#include "proto/wire/query.h"

#include <check.h>
#include <string.h>

#include "tests/proto/sealed.h"
#include "tests/suite.h"

static const uint8_t NONCE[AUTH_NONCE_BYTES] = {1, 2, 3};

static const struct query ASKED = {
    .stamp = {.incarnation = 7, .seq = UINT64_C(0x0102030405060708)},
    .receiver = 9,
    .document = QUERY_CONFIG,
    .edition = 4,
    .first = 300,
    .wanted = 0xa005,
};

/* For what member `from` sends to member `to`; the same for both. */
static struct symmetric_key key_of(uint8_t from, uint8_t to)
{
	const struct keys own = sealed_keys(from), other = sealed_keys(to);
	struct symmetric_key out, in;

	auth_pair_keys("test", &own.secret, &other.public, &out, &in);
	return auth_query_key(&out);
}

START_TEST(a_question_arrives_as_it_was_asked)
{
	const struct symmetric_key key = key_of(0, 1);
	uint8_t datagram[DATAGRAM_BYTES], plain[DATAGRAM_BYTES];
	const size_t length = query_write(&ASKED, 10, NONCE, &key, datagram);
	enum query_kind kind;
	struct query read;
	uint64_t sender;

	ck_assert(query_peek(datagram, length, &kind, &sender));
	ck_assert(kind == DATAGRAM_QUERY);
	ck_assert_uint_eq(sender, 10);
	ck_assert(query_read(datagram, length, &key, plain, &read));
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
	const struct symmetric_key key = key_of(1, 0);
	uint8_t bytes[REPLY_PIECE_BYTES], datagram[DATAGRAM_BYTES], plain[DATAGRAM_BYTES];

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
		const size_t size = reply_write(&sent, 11, NONCE, &key, datagram);
		struct reply_piece read;

		ck_assert_uint_le(size, DATAGRAM_BYTES);
		ck_assert(reply_read(datagram, size, &key, plain, &read));
		ck_assert_uint_eq(read.number, i);
		ck_assert_uint_eq(read.utc_us, sent.utc_us);
		ck_assert_uint_eq(read.size, sent.size);
		ck_assert_mem_eq(read.bytes, bytes, read.size);
	}
}
END_TEST

START_TEST(only_the_receiver_can_read_or_make_it)
{
	const struct symmetric_key key = key_of(0, 1);
	const struct symmetric_key others[] = {key_of(1, 0), key_of(0, 2), key_of(2, 1)};
	uint8_t datagram[DATAGRAM_BYTES], plain[DATAGRAM_BYTES];
	const size_t length = query_write(&ASKED, 10, NONCE, &key, datagram);
	struct query read;
	struct reply_piece piece;

	for (size_t i = 0; i < sizeof others / sizeof *others; i++)
		ck_assert(!query_read(datagram, length, &others[i], plain, &read));
	/* Any bit, also of the head. */
	for (size_t i = 0; i < length; i++) {
		datagram[i] ^= 0x10;
		ck_assert(!query_read(datagram, length, &key, plain, &read));
		datagram[i] ^= 0x10;
	}
	ck_assert(query_read(datagram, length, &key, plain, &read));
	/* A question is no piece. */
	ck_assert(!reply_read(datagram, length, &key, plain, &piece));
}
END_TEST

START_TEST(what_is_no_question_is_not_decrypted)
{
	const struct symmetric_key key = key_of(0, 1);
	uint8_t datagram[DATAGRAM_BYTES + 1] = {0};
	const size_t length = query_write(&ASKED, 10, NONCE, &key, datagram);
	enum query_kind kind;
	uint64_t sender;

	ck_assert(query_peek(datagram, QUERY_HEAD_BYTES + AUTH_TAG_BYTES, &kind, &sender));
	ck_assert(!query_peek(datagram, QUERY_HEAD_BYTES + AUTH_TAG_BYTES - 1, &kind, &sender));
	ck_assert(!query_peek(datagram, sizeof datagram, &kind, &sender));
	datagram[3] = 'D';
	ck_assert(!query_peek(datagram, length, &kind, &sender));
	datagram[3] = 'Q';
	datagram[4]++;
	ck_assert(!query_peek(datagram, length, &kind, &sender));
	datagram[4]--;
	datagram[5] = 3;
	ck_assert(!query_peek(datagram, length, &kind, &sender));
}
END_TEST

START_TEST(a_member_that_lies_about_lengths_is_not_believed)
{
	static const uint8_t bytes[REPLY_PIECE_BYTES];
	const struct symmetric_key key = key_of(0, 1);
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
	uint8_t datagram[DATAGRAM_BYTES], plain[DATAGRAM_BYTES];

	for (size_t i = 0; i < sizeof lies / sizeof *lies; i++) {
		const size_t length = reply_write(&lies[i], 10, NONCE, &key, datagram);
		struct reply_piece read;

		ck_assert_msg(!reply_read(datagram, length, &key, plain, &read), "lie %zu", i);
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
	const struct symmetric_key key = key_of(0, 1);
	uint8_t datagram[DATAGRAM_BYTES], plain[DATAGRAM_BYTES];

	for (size_t i = 0; i < sizeof pieces / sizeof *pieces; i++) {
		const size_t length = reply_write(&pieces[i], 10, NONCE, &key, datagram);
		struct reply_piece read = {0};
		enum query_kind kind;
		uint64_t sender;

		ck_assert(query_peek(datagram, length, &kind, &sender));
		ck_assert(kind == DATAGRAM_REPLY);
		ck_assert(reply_read(datagram, length, &key, plain, &read));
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
	    only_the_receiver_can_read_or_make_it,
	    what_is_no_question_is_not_decrypted,
	    a_member_that_lies_about_lengths_is_not_believed,
	    a_piece_says_what_it_answers_from_no_document_to_the_largest,
	};
	return suite_run(&(struct suite){.name = "query"}, tests);
}
