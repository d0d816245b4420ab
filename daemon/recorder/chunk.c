/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Heads: 8 magic, 4 length, 4 whether it begins with an image, 8 checksum of these two and of the
 * bytes that follow.
 */
#include "daemon/recorder/chunk.h"

#include <sodium.h>
#include <string.h>

#include "proto/base/bytes.h"

enum { MAGIC_BYTES = 8, CHECKED_FROM = MAGIC_BYTES, SUM_AT = 16 };

static const uint8_t MAGIC[MAGIC_BYTES] = {'F', 'O', 'V', 'D', 'R', 'E', 'C', 1};

/* Detects damage, not forgery: there is no secret key. */
static void sum_up(const uint8_t *chunk, size_t length, uint8_t sum[crypto_generichash_BYTES_MIN])
{
	crypto_generichash_state state;

	(void)crypto_generichash_init(&state, NULL, 0, crypto_generichash_BYTES_MIN);
	(void)crypto_generichash_update(&state, chunk + CHECKED_FROM, SUM_AT - CHECKED_FROM);
	(void)crypto_generichash_update(&state, chunk + CHUNK_HEAD_BYTES, length);
	(void)crypto_generichash_final(&state, sum, crypto_generichash_BYTES_MIN);
}

void chunk_seal(uint8_t *chunk, size_t length, bool has_image)
{
	struct writer writer = {chunk + MAGIC_BYTES, SUM_AT - MAGIC_BYTES, 0};
	uint8_t sum[crypto_generichash_BYTES_MIN];

	memcpy(chunk, MAGIC, sizeof MAGIC);
	writer_put(&writer, length, 4);
	writer_put(&writer, has_image, 4);
	sum_up(chunk, length, sum);
	memcpy(chunk + SUM_AT, sum, CHUNK_HEAD_BYTES - SUM_AT);
}

static bool is_whole(const uint8_t *at, size_t left, struct chunk *chunk)
{
	struct reader reader = {at + MAGIC_BYTES, left < SUM_AT ? 0 : SUM_AT - MAGIC_BYTES, false};
	uint8_t sum[crypto_generichash_BYTES_MIN];

	if (left < CHUNK_HEAD_BYTES || memcmp(at, MAGIC, sizeof MAGIC) != 0)
		return false;
	chunk->length = (size_t)reader_take(&reader, 4);
	chunk->has_image = reader_take(&reader, 4) != 0;
	chunk->bytes = at + CHUNK_HEAD_BYTES;
	if (chunk->length > left - CHUNK_HEAD_BYTES)
		return false;
	sum_up(at, chunk->length, sum);
	return memcmp(at + SUM_AT, sum, CHUNK_HEAD_BYTES - SUM_AT) == 0;
}

bool chunk_next(const uint8_t *bytes, size_t length, size_t *at, struct chunk *chunk)
{
	chunk->is_orphan = false;
	for (; *at < length; (*at)++) {
		if (is_whole(bytes + *at, length - *at, chunk)) {
			*at += CHUNK_HEAD_BYTES + chunk->length;
			return true;
		}
		chunk->is_orphan = true;
	}
	return false;
}
