/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Encodes and decodes queries and replies.
 */
#include "proto/wire/query.h"

#include <assert.h>

#include "proto/base/bytes.h"

static_assert(REPLY_BYTES_MAX / REPLY_PIECE_BYTES < UINT16_MAX,
              "the number of pieces of a reply must fit into two bytes");

size_t reply_piece_size(uint32_t length, uint16_t number)
{
	const size_t from = (size_t)number * REPLY_PIECE_BYTES;

	if (from >= length)
		return 0;
	return length - from < REPLY_PIECE_BYTES ? length - from : REPLY_PIECE_BYTES;
}

size_t query_write(const struct query *query, uint8_t message[MESSAGE_BYTES])
{
	struct writer writer = {message, MESSAGE_BYTES, 0};

	writer_put(&writer, MESSAGE_QUERY, 1);
	writer_put(&writer, query->stamp.incarnation, 4);
	writer_put(&writer, query->stamp.seq, 8);
	writer_put(&writer, query->receiver, 4);
	writer_put(&writer, query->document, 1);
	writer_put(&writer, query->edition, 8);
	writer_put(&writer, query->first, 2);
	writer_put(&writer, query->wanted, 2);
	if (query->before != 0)
		writer_put(&writer, query->before, 8);
	return writer.used;
}

size_t reply_write(const struct reply_piece *piece, uint8_t message[MESSAGE_BYTES])
{
	struct writer writer = {message, MESSAGE_BYTES, 0};

	assert(piece->size <= REPLY_PIECE_BYTES);
	writer_put(&writer, MESSAGE_REPLY, 1);
	writer_put(&writer, piece->seq, 8);
	writer_put(&writer, piece->document, 1);
	writer_put(&writer, piece->edition, 8);
	writer_put(&writer, piece->length, 4);
	writer_put(&writer, piece->number, 2);
	writer_put(&writer, piece->utc_us, 8);
	if (piece->size > 0)
		writer_append(&writer, piece->bytes, piece->size);
	return writer.used;
}

bool query_read(const uint8_t *message, size_t length, struct query *query)
{
	struct reader reader = {message, length, false};

	if (reader_take(&reader, 1) != MESSAGE_QUERY)
		return false;
	query->stamp.incarnation = (uint32_t)reader_take(&reader, 4);
	query->stamp.seq = reader_take(&reader, 8);
	query->receiver = (uint32_t)reader_take(&reader, 4);
	query->document = (uint8_t)reader_take(&reader, 1);
	query->edition = reader_take(&reader, 8);
	query->first = (uint16_t)reader_take(&reader, 2);
	query->wanted = (uint16_t)reader_take(&reader, 2);
	query->before = reader.left >= sizeof query->before ? reader_take(&reader, 8) : 0;
	return !reader.truncated;
}

bool reply_read(const uint8_t *message, size_t length, struct reply_piece *piece)
{
	struct reader reader = {message, length, false};

	if (reader_take(&reader, 1) != MESSAGE_REPLY)
		return false;
	piece->seq = reader_take(&reader, 8);
	piece->document = (uint8_t)reader_take(&reader, 1);
	piece->edition = reader_take(&reader, 8);
	piece->length = (uint32_t)reader_take(&reader, 4);
	piece->number = (uint16_t)reader_take(&reader, 2);
	piece->utc_us = reader_take(&reader, 8);
	piece->bytes = reader.bytes;
	piece->size = reader.left;
	/* Only the reply "not available" is empty. */
	return !reader.truncated && piece->length <= REPLY_BYTES_MAX &&
	       piece->utc_us < UINT64_C(1) << 62 &&
	       piece->size == reply_piece_size(piece->length, piece->number) &&
	       (piece->size > 0 || (piece->length == 0 && piece->number == 0));
}
