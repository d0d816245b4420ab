/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as the message of a member with a key. What is understood as a question or a piece must
 * be possible, and must be said again in the same bytes.
 */
#include <assert.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "proto/wire/query.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t again[MESSAGE_BYTES];
	struct query question;
	struct reply_piece piece;

	if (query_read(data, size, &question)) {
		const size_t length = query_write(&question, again);
		assert(length <= size && memcmp(again, data, length) == 0);
	}
	if (reply_read(data, size, &piece)) {
		assert(piece.length <= REPLY_BYTES_MAX);
		assert((size_t)piece.number * REPLY_PIECE_BYTES + piece.size <= piece.length);
		assert(reply_write(&piece, again) == size && memcmp(again, data, size) == 0);
	}
	return 0;
}
