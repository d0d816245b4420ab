/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Field by field, in the order of the tables in the header. Only what was decrypted with a key of
 * the pair is parsed.
 */
#include "proto/wire/query.h"

#include <assert.h>
#include <string.h>

#include "proto/base/bytes.h"

enum { QUESTION_BYTES = 29, PIECE_HEAD_BYTES = 31 };

static const uint8_t magic[4] = {'F', 'O', 'V', 'Q'};

static_assert(QUESTION_HEAD_BYTES + PIECE_HEAD_BYTES + QUESTION_PIECE_BYTES + AUTH_PROOF_BYTES ==
                  DATAGRAM_BYTES,
              "a full piece fills a datagram");
static_assert(DOCUMENT_BYTES_MAX / QUESTION_PIECE_BYTES < UINT16_MAX, "pieces have two bytes");

size_t question_piece_size(uint32_t length, uint16_t number)
{
	const size_t from = (size_t)number * QUESTION_PIECE_BYTES;

	if (from >= length)
		return 0;
	return length - from < QUESTION_PIECE_BYTES ? length - from : QUESTION_PIECE_BYTES;
}

bool question_peek(const uint8_t *datagram, size_t length, enum question_kind *kind,
                   uint64_t *sender)
{
	struct reader reader = {datagram + sizeof magic, QUESTION_HEAD_BYTES - sizeof magic, false};

	if (length < QUESTION_HEAD_BYTES + AUTH_PROOF_BYTES || length > DATAGRAM_BYTES ||
	    memcmp(datagram, magic, sizeof magic) != 0)
		return false;
	const uint64_t layout = reader_take(&reader, 1), found = reader_take(&reader, 1);
	*sender = reader_take(&reader, 8);
	*kind = found == QUESTION_ASKS ? QUESTION_ASKS : QUESTION_ANSWERS;
	return layout == QUESTION_LAYOUT && (found == QUESTION_ASKS || found == QUESTION_ANSWERS);
}

static struct writer begin(uint8_t *datagram, enum question_kind kind, uint64_t sender,
                           const uint8_t *nonce)
{
	struct writer writer = {datagram, DATAGRAM_BYTES, sizeof magic};

	memcpy(datagram, magic, sizeof magic);
	writer_put(&writer, QUESTION_LAYOUT, 1);
	writer_put(&writer, (uint64_t)kind, 1);
	writer_put(&writer, sender, 8);
	memcpy(datagram + writer.used, nonce, AUTH_NONCE_BYTES);
	writer.used += AUTH_NONCE_BYTES;
	assert(writer.used == QUESTION_HEAD_BYTES);
	return writer;
}

size_t question_write(const struct question *question, uint64_t sender,
                      const uint8_t nonce[AUTH_NONCE_BYTES], const struct tag_key *key,
                      uint8_t datagram[DATAGRAM_BYTES])
{
	struct writer writer = begin(datagram, QUESTION_ASKS, sender, nonce);

	writer_put(&writer, question->stamp.incarnation, 4);
	writer_put(&writer, question->stamp.seq, 8);
	writer_put(&writer, question->receiver, 4);
	writer_put(&writer, question->document, 1);
	writer_put(&writer, question->edition, 8);
	writer_put(&writer, question->first, 2);
	writer_put(&writer, question->wanted, 2);
	return auth_encrypt(datagram, QUESTION_HEAD_BYTES, writer.used, key);
}

size_t question_write_piece(const struct piece *piece, uint64_t sender,
                            const uint8_t nonce[AUTH_NONCE_BYTES], const struct tag_key *key,
                            uint8_t datagram[DATAGRAM_BYTES])
{
	struct writer writer = begin(datagram, QUESTION_ANSWERS, sender, nonce);

	assert(piece->size <= QUESTION_PIECE_BYTES);
	writer_put(&writer, piece->seq, 8);
	writer_put(&writer, piece->document, 1);
	writer_put(&writer, piece->edition, 8);
	writer_put(&writer, piece->length, 4);
	writer_put(&writer, piece->number, 2);
	writer_put(&writer, piece->utc_us, 8);
	if (piece->size > 0)
		memcpy(datagram + writer.used, piece->bytes, piece->size);
	return auth_encrypt(datagram, QUESTION_HEAD_BYTES, writer.used + piece->size, key);
}

/* What was encrypted; truncated: `key` is another one. */
static struct reader decrypt(const uint8_t *datagram, size_t length, const struct tag_key *key,
                             uint8_t *plain)
{
	const bool is_meant = auth_decrypt(datagram, QUESTION_HEAD_BYTES, length, key, plain);

	return (struct reader){
	    plain, is_meant ? length - QUESTION_HEAD_BYTES - AUTH_PROOF_BYTES : 0, !is_meant};
}

bool question_read(const uint8_t *datagram, size_t length, const struct tag_key *key,
                   uint8_t plain[DATAGRAM_BYTES], struct question *question)
{
	struct reader reader = decrypt(datagram, length, key, plain);

	question->stamp.incarnation = (uint32_t)reader_take(&reader, 4);
	question->stamp.seq = reader_take(&reader, 8);
	question->receiver = (uint32_t)reader_take(&reader, 4);
	question->document = (uint8_t)reader_take(&reader, 1);
	question->edition = reader_take(&reader, 8);
	question->first = (uint16_t)reader_take(&reader, 2);
	question->wanted = (uint16_t)reader_take(&reader, 2);
	return !reader.truncated;
}

bool question_read_piece(const uint8_t *datagram, size_t length, const struct tag_key *key,
                         uint8_t plain[DATAGRAM_BYTES], struct piece *piece)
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
	/* A number behind the end has no bytes, and nor has what a member does not have. */
	return !reader.truncated && piece->length <= DOCUMENT_BYTES_MAX &&
	       piece->utc_us < UINT64_C(1) << 62 &&
	       piece->size == question_piece_size(piece->length, piece->number) &&
	       (piece->size > 0 || (piece->length == 0 && piece->number == 0));
}
