/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as a datagram of questions: as a stranger sends them, and encrypted as a member with a
 * key would. What is understood must be possible, and must survive being said again.
 */
#include <assert.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "proto/wire/query.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct symmetric_key key = {{1, 2, 3}};
static const uint8_t nonce[AUTH_NONCE_BYTES] = {4, 5, 6};

static void stranger(const uint8_t *data, size_t size)
{
	uint8_t plain[DATAGRAM_BYTES];
	enum query_kind kind;
	struct query question;
	uint64_t sender;

	if (query_peek(data, size, &kind, &sender))
		assert(!query_read(data, size, &key, plain, &question));
}

static void understood_piece(const struct reply_piece *piece)
{
	uint8_t datagram[DATAGRAM_BYTES], plain[DATAGRAM_BYTES];
	struct reply_piece again;

	assert(piece->length <= REPLY_BYTES_MAX);
	assert((size_t)piece->number * REPLY_PIECE_BYTES + piece->size <= piece->length);
	assert(reply_read(datagram, reply_write(piece, 1, nonce, &key, datagram), &key, plain,
	                  &again));
	assert(again.number == piece->number && again.size == piece->size);
	assert(memcmp(again.bytes, piece->bytes, piece->size) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t plain[DATAGRAM_BYTES];
	struct query question;
	struct reply_piece piece;

	/* In memory that ends where it ends, so that the sanitizer sees the first byte too many. */
	uint8_t *copy = malloc(QUERY_HEAD_BYTES + size + AUTH_TAG_BYTES);
	assert(copy != NULL);
	memcpy(copy, data, size);
	stranger(copy, size);
	if (QUERY_HEAD_BYTES + size + AUTH_TAG_BYTES <= DATAGRAM_BYTES) {
		memset(copy, 0, QUERY_HEAD_BYTES);
		memcpy(copy + QUERY_HEAD_BYTES, data, size);
		const size_t length =
		    auth_encrypt(copy, QUERY_HEAD_BYTES, QUERY_HEAD_BYTES + size, &key);
		(void)query_read(copy, length, &key, plain, &question);
		if (reply_read(copy, length, &key, plain, &piece))
			understood_piece(&piece);
	}
	free(copy);
	return 0;
}
