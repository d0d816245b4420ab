/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Encodes and decodes variable-length integers and differences between byte strings.
 */
#include "proto/record/varint.h"

#include <string.h>

enum {
	MORE = 0x80, /* another byte of this number follows */
	NUMBER_BITS = 64,
	/* Fewer equal bytes than this between two differences cost less than a new run. */
	GAP_LEAST = 3,
	WORD = sizeof(uint64_t),
};

/* The codes for INSTANT_PAST and INSTANT_NEVER; the codes of all other instants follow them. */
enum { CODE_PAST, CODE_NEVER, CODE_OTHERS };

struct codec varint_writer(uint8_t *bytes, size_t size)
{
	return (struct codec){.bytes = bytes, .size = size};
}

struct codec varint_reader(const uint8_t *bytes, size_t size)
{
	return (struct codec){
	    .bytes = (uint8_t *)(uintptr_t)bytes, .size = size, .is_reading = true};
}

static void copy(struct codec *codec, void *bytes, size_t length)
{
	if (codec->has_failed || length > codec->size - codec->at) {
		codec->has_failed = true;
		if (codec->is_reading)
			memset(bytes, 0, length);
		return;
	}
	if (codec->is_reading)
		memcpy(bytes, codec->bytes + codec->at, length);
	else
		memcpy(codec->bytes + codec->at, bytes, length);
	codec->at += length;
}

/* Most calls are for one byte, which needs no call of memcpy. */
static void copy_byte(struct codec *codec, uint8_t *byte)
{
	if (codec->has_failed || codec->at == codec->size)
		copy(codec, byte, 1); /* this call marks the codec as failed */
	else if (codec->is_reading)
		*byte = codec->bytes[codec->at++];
	else
		codec->bytes[codec->at++] = *byte;
}

void varint_bytes(struct codec *codec, void *bytes, size_t length)
{
	if (length == 1)
		copy_byte(codec, bytes);
	else
		copy(codec, bytes, length);
}

static void write_number(struct codec *codec, uint64_t value)
{
	do {
		uint8_t byte = (uint8_t)((value & (MORE - 1)) | (value >= MORE ? MORE : 0));

		copy_byte(codec, &byte);
		value >>= 7;
	} while (value > 0);
}

static uint64_t read_number(struct codec *codec)
{
	uint64_t value = 0;
	uint8_t byte = MORE;

	for (unsigned shift = 0; (byte & MORE) != 0; shift += 7) {
		if (shift >= NUMBER_BITS)
			codec->has_failed = true;
		copy_byte(codec, &byte);
		value |= shift < NUMBER_BITS ? (uint64_t)(byte & (MORE - 1)) << shift : 0;
	}
	return codec->has_failed ? 0 : value;
}

void varint_u64(struct codec *codec, uint64_t *value)
{
	if (codec->is_reading)
		*value = read_number(codec);
	else
		write_number(codec, *value);
}

static uint64_t folded(uint64_t value)
{
	return value << 1 ^ (value >> 63 == 0 ? 0 : UINT64_MAX);
}

static uint64_t unfolded(uint64_t value)
{
	return value >> 1 ^ ((value & 1) == 0 ? 0 : UINT64_MAX);
}

void varint_i64(struct codec *codec, int64_t *value)
{
	uint64_t number = folded((uint64_t)*value);

	varint_u64(codec, &number);
	*value = (int64_t)unfolded(number);
}

void varint_instant(struct codec *codec, struct instant *value)
{
	uint64_t number = CODE_OTHERS + folded((uint64_t)value->ns - (uint64_t)codec->base.ns);

	if (!codec->is_reading && value->ns == INSTANT_PAST.ns)
		number = CODE_PAST;
	if (!codec->is_reading && value->ns == INSTANT_NEVER.ns)
		number = CODE_NEVER;
	varint_u64(codec, &number);
	if (number == CODE_PAST)
		*value = INSTANT_PAST;
	else if (number == CODE_NEVER)
		*value = INSTANT_NEVER;
	else
		value->ns = (int64_t)(unfolded(number - CODE_OTHERS) + (uint64_t)codec->base.ns);
}

static uint64_t word_at(const uint8_t *bytes)
{
	uint64_t word;

	memcpy(&word, bytes, sizeof word);
	return word;
}

/* Returns how many bytes of `a` and `b` are equal, starting at `at`. */
static size_t same(const uint8_t *a, const uint8_t *b, size_t at, size_t length)
{
	size_t end = at;

	while (end + WORD <= length && word_at(a + end) == word_at(b + end))
		end += WORD;
	while (end < length && a[end] == b[end])
		end++;
	return end - at;
}

/* The end of a run of differences that begins at `at`. */
static size_t run_end(const uint8_t *a, const uint8_t *b, size_t at, size_t length)
{
	size_t end = at;

	while (end < length) {
		size_t equal = 0;

		if (a[end] == b[end])
			equal = same(a, b, end, length);
		if (equal >= GAP_LEAST || end + equal == length)
			break;
		end += equal + 1;
	}
	return end;
}

void varint_delta(struct codec *codec, uint8_t *value, const uint8_t *base, size_t length)
{
	size_t at = 0;

	if (codec->is_reading && value != base)
		memcpy(value, base, length);
	while (at < length) {
		uint64_t equal = codec->is_reading ? 0 : same(value, base, at, length);
		uint64_t run;

		varint_u64(codec, &equal);
		if (codec->has_failed || equal >= length - at) {
			codec->has_failed |= equal > length - at;
			return;
		}
		at += (size_t)equal;
		run = codec->is_reading ? 0 : run_end(value, base, at, length) - at;
		varint_u64(codec, &run);
		if (codec->has_failed || run == 0 || run > length - at) {
			codec->has_failed = true;
			return;
		}
		varint_bytes(codec, value + at, (size_t)run);
		at += (size_t)run;
	}
}
