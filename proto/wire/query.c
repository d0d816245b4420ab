/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Encodes and decodes queries and replies. Only what was decrypted with a pair key is parsed.
 */
#include "proto/wire/query.h"

#include <assert.h>
#include <string.h>

#include "proto/base/bytes.h"

enum { PIECE_HEAD_BYTES = 31 };

static const uint8_t magic[4] = {'F', 'O', 'V', 'Q'};

static_assert(QUERY_HEAD_BYTES + PIECE_HEAD_BYTES + REPLY_PIECE_BYTES + AUTH_PROOF_BYTES ==
                  DATAGRAM_BYTES,
              "a full piece fills a datagram");
static_assert(REPLY_BYTES_MAX / REPLY_PIECE_BYTES < UINT16_MAX, "pieces have two bytes");

size_t reply_piece_size(uint32_t length, uint16_t number)
{
	const size_t from = (size_t)number * REPLY_PIECE_BYTES;

	if (from >= length)
		return 0;
	return length - from < REPLY_PIECE_BYTES ? length - from : REPLY_PIECE_BYTES;
}

bool query_peek(const uint8_t *datagram, size_t length, enum query_kind *kind, uint64_t *sender)
{
	struct reader reader = {datagram + sizeof magic, QUERY_HEAD_BYTES - sizeof magic, false};

	if (length < QUERY_HEAD_BYTES + AUTH_PROOF_BYTES || length > DATAGRAM_BYTES ||
	    memcmp(datagram, magic, sizeof magic) != 0)
		return false;
	const uint64_t layout = reader_take(&reader, 1), found = reader_take(&reader, 1);
	*sender = reader_take(&reader, 8);
	*kind = found == DATAGRAM_QUERY ? DATAGRAM_QUERY : DATAGRAM_REPLY;
	return layout == QUERY_LAYOUT && (found == DATAGRAM_QUERY || found == DATAGRAM_REPLY);
}

static struct writer begin(uint8_t *datagram, enum query_kind kind, uint64_t sender,
                           const uint8_t *nonce)
{
	struct writer writer = {datagram, DATAGRAM_BYTES, sizeof magic};

	memcpy(datagram, magic, sizeof magic);
	writer_put(&writer, QUERY_LAYOUT, 1);
	writer_put(&writer, (uint64_t)kind, 1);
	writer_put(&writer, sender, 8);
	memcpy(datagram + writer.used, nonce, AUTH_NONCE_BYTES);
	writer.used += AUTH_NONCE_BYTES;
	assert(writer.used == QUERY_HEAD_BYTES);
	return writer;
}

size_t query_write(const struct query *query, uint64_t sender,
                   const uint8_t nonce[AUTH_NONCE_BYTES], const struct tag_key *key,
                   uint8_t datagram[DATAGRAM_BYTES])
{
	struct writer writer = begin(datagram, DATAGRAM_QUERY, sender, nonce);

	writer_put(&writer, query->stamp.incarnation, 4);
	writer_put(&writer, query->stamp.seq, 8);
	writer_put(&writer, query->receiver, 4);
	writer_put(&writer, query->document, 1);
	writer_put(&writer, query->edition, 8);
	writer_put(&writer, query->first, 2);
	writer_put(&writer, query->wanted, 2);
	return auth_encrypt(datagram, QUERY_HEAD_BYTES, writer.used, key);
}

size_t reply_write(const struct reply_piece *piece, uint64_t sender,
                   const uint8_t nonce[AUTH_NONCE_BYTES], const struct tag_key *key,
                   uint8_t datagram[DATAGRAM_BYTES])
{
	struct writer writer = begin(datagram, DATAGRAM_REPLY, sender, nonce);

	assert(piece->size <= REPLY_PIECE_BYTES);
	writer_put(&writer, piece->seq, 8);
	writer_put(&writer, piece->document, 1);
	writer_put(&writer, piece->edition, 8);
	writer_put(&writer, piece->length, 4);
	writer_put(&writer, piece->number, 2);
	writer_put(&writer, piece->utc_us, 8);
	if (piece->size > 0)
		memcpy(datagram + writer.used, piece->bytes, piece->size);
	return auth_encrypt(datagram, QUERY_HEAD_BYTES, writer.used + piece->size, key);
}

/* The plain text; `truncated` if the key is wrong. */
static struct reader decrypt(const uint8_t *datagram, size_t length, const struct tag_key *key,
                             uint8_t *plain)
{
	const bool is_meant = auth_decrypt(datagram, QUERY_HEAD_BYTES, length, key, plain);

	return (struct reader){plain, is_meant ? length - QUERY_HEAD_BYTES - AUTH_PROOF_BYTES : 0,
	                       !is_meant};
}

bool query_read(const uint8_t *datagram, size_t length, const struct tag_key *key,
                uint8_t plain[DATAGRAM_BYTES], struct query *query)
{
	struct reader reader = decrypt(datagram, length, key, plain);

	query->stamp.incarnation = (uint32_t)reader_take(&reader, 4);
	query->stamp.seq = reader_take(&reader, 8);
	query->receiver = (uint32_t)reader_take(&reader, 4);
	query->document = (uint8_t)reader_take(&reader, 1);
	query->edition = reader_take(&reader, 8);
	query->first = (uint16_t)reader_take(&reader, 2);
	query->wanted = (uint16_t)reader_take(&reader, 2);
	return !reader.truncated;
}

bool reply_read(const uint8_t *datagram, size_t length, const struct tag_key *key,
                uint8_t plain[DATAGRAM_BYTES], struct reply_piece *piece)
{
	struct reader reader = decrypt(datagram, length, key, plain);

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
