/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Bounded big-endian reading and writing. The bounds checks of the whole wire format are here.
 */
#include "proto/base/bytes.h"

#include <assert.h>
#include <string.h>

/* Unrolled, the four stores compile to one instruction. Most fields of a page have four or eight
 * bytes. */
static void put_four(uint8_t *bytes, uint32_t value)
{
	bytes[0] = (uint8_t)(value >> 24);
	bytes[1] = (uint8_t)(value >> 16);
	bytes[2] = (uint8_t)(value >> 8);
	bytes[3] = (uint8_t)value;
}

static uint32_t take_four(const uint8_t *bytes)
{
	return (uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 | (uint32_t)bytes[2] << 8 |
	       bytes[3];
}

static inline void put_at(struct writer *writer, size_t offset, uint64_t value, size_t width)
{
	assert(width >= 1 && width <= sizeof value);
	if (offset > writer->capacity || width > writer->capacity - offset)
		return;
	uint8_t *bytes = writer->bytes + offset;
	for (; width >= 4; width -= 4, value >>= 32)
		put_four(bytes + width - 4, (uint32_t)value);
	for (; width > 0; width--, value >>= 8)
		bytes[width - 1] = (uint8_t)value;
}

void writer_patch(struct writer *writer, size_t offset, uint64_t value, size_t width)
{
	put_at(writer, offset, value, width);
}

void writer_put(struct writer *writer, uint64_t value, size_t width)
{
	writer->used += width;
	put_at(writer, writer->used - width, value, width);
}

void writer_append(struct writer *writer, const uint8_t *bytes, size_t length)
{
	if (writer->used < writer->capacity && length <= writer->capacity - writer->used)
		memcpy(writer->bytes + writer->used, bytes, length);
	writer->used += length;
}

uint64_t reader_take(struct reader *reader, size_t width)
{
	struct reader part = reader_part(reader, width);
	uint64_t value = 0;
	size_t i = 0;

	assert(width >= 1 && width <= sizeof value);
	for (; i + 4 <= part.left; i += 4)
		value = value << 32 | take_four(part.bytes + i);
	for (; i < part.left; i++)
		value = value << 8 | part.bytes[i];
	return value;
}

struct reader reader_part(struct reader *reader, size_t length)
{
	if (reader->truncated || length > reader->left) {
		reader->truncated = true;
		reader->left = 0;
		return (struct reader){reader->bytes, 0, true};
	}
	struct reader part = {reader->bytes, length, false};
	reader->bytes += length;
	reader->left -= length;
	return part;
}
