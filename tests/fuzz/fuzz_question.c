/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as the message of a member with a key. What is understood as a question or a piece must
 * be possible, and must be said again in the same bytes.
 * No message of a witness gets or changes the replication secret.
 */
#include <assert.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "proto/replica/secret.h"
#include "proto/wire/mtu.h"
#include "proto/wire/query.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void draw_zeros(void *bytes, size_t size)
{
	memset(bytes, 0, size);
}

/* The receiver is member 0, member 1 is the other node, and member 2 the witness. */
static void exchange_secret(uint8_t owner, const uint8_t *data, size_t size)
{
	const struct secret_settings settings = {.nodes = 3, .random = draw_zeros};
	const struct replication_secret stored = {.bytes = {1}};
	struct secret_exchange exchange;
	uint8_t sent[MESSAGE_BYTES];

	secret_begin(&exchange, &settings, &stored);
	(void)secret_update(&exchange, (struct secret_source){.node = owner}, (struct instant){0},
	                    sent);
	assert(secret_receive(&exchange, 2, data, size, sent) == 0);
	assert(memcmp(&exchange.secret, &stored, sizeof stored) == 0);
	assert(secret_receive(&exchange, 1, data, size, sent) == 0 || owner == 0);
}

/* The input is padded, because only a message of the greatest length can be a probe. */
static void answer_probe_once(const uint8_t *data, size_t size)
{
	struct message message = {.length = MESSAGE_BYTES};
	struct mtu_path path = {.sent = {0, 2}, .unanswered = 1};
	uint8_t echo[MESSAGE_BYTES];

	if (size > 0)
		memcpy(message.bytes, data, size < MESSAGE_BYTES ? size : MESSAGE_BYTES);
	(void)mtu_receive(&path, &message, 0, echo);
	const bool is_answered_again = mtu_receive(&path, &message, 0, echo);
	assert(!is_answered_again);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t again[MESSAGE_BYTES];
	struct query question;
	struct reply_piece piece;

	answer_probe_once(data, size);
	if (query_read(data, size, &question)) {
		const size_t length = query_write(&question, again);
		assert(length <= size && memcmp(again, data, length) == 0);
	}
	if (reply_read(data, size, &piece)) {
		assert(piece.length <= REPLY_BYTES_MAX);
		assert((size_t)piece.number * REPLY_PIECE_BYTES + piece.size <= piece.length);
		assert(reply_write(&piece, again) == size && memcmp(again, data, size) == 0);
	}
	for (uint8_t owner = 0; owner < 3; owner++)
		exchange_secret(owner, data, size);
	return 0;
}
