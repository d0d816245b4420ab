/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Values to bytes and back.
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

/* The two instants that no clock shows; others follow. */
enum { CODE_PAST, CODE_NEVER, CODE_OTHERS };

struct packer packer_write(uint8_t *bytes, size_t size)
{
	return (struct packer){.bytes = bytes, .size = size};
}

struct packer packer_read(const uint8_t *bytes, size_t size)
{
	return (struct packer){
	    .bytes = (uint8_t *)(uintptr_t)bytes, .size = size, .is_reading = true};
}

static void copy(struct packer *packer, void *bytes, size_t length)
{
	if (packer->has_failed || length > packer->size - packer->at) {
		packer->has_failed = true;
		if (packer->is_reading)
			memset(bytes, 0, length);
		return;
	}
	if (packer->is_reading)
		memcpy(bytes, packer->bytes + packer->at, length);
	else
		memcpy(packer->bytes + packer->at, bytes, length);
	packer->at += length;
}

/* Most calls are for one byte, which needs no call of memcpy. */
static void copy_byte(struct packer *packer, uint8_t *byte)
{
	if (packer->has_failed || packer->at == packer->size)
		copy(packer, byte, 1); /* which fails */
	else if (packer->is_reading)
		*byte = packer->bytes[packer->at++];
	else
		packer->bytes[packer->at++] = *byte;
}

void pack_bytes(struct packer *packer, void *bytes, size_t length)
{
	if (length == 1)
		copy_byte(packer, bytes);
	else
		copy(packer, bytes, length);
}

static void write_number(struct packer *packer, uint64_t value)
{
	do {
		uint8_t byte = (uint8_t)((value & (MORE - 1)) | (value >= MORE ? MORE : 0));

		copy_byte(packer, &byte);
		value >>= 7;
	} while (value > 0);
}

static uint64_t read_number(struct packer *packer)
{
	uint64_t value = 0;
	uint8_t byte = MORE;

	for (unsigned shift = 0; (byte & MORE) != 0; shift += 7) {
		if (shift >= NUMBER_BITS)
			packer->has_failed = true;
		copy_byte(packer, &byte);
		value |= shift < NUMBER_BITS ? (uint64_t)(byte & (MORE - 1)) << shift : 0;
	}
	return packer->has_failed ? 0 : value;
}

void pack_number(struct packer *packer, uint64_t *value)
{
	if (packer->is_reading)
		*value = read_number(packer);
	else
		write_number(packer, *value);
}

static uint64_t folded(uint64_t value)
{
	return value << 1 ^ (value >> 63 == 0 ? 0 : UINT64_MAX);
}

static uint64_t unfolded(uint64_t value)
{
	return value >> 1 ^ ((value & 1) == 0 ? 0 : UINT64_MAX);
}

void pack_signed(struct packer *packer, int64_t *value)
{
	uint64_t number = folded((uint64_t)*value);

	pack_number(packer, &number);
	*value = (int64_t)unfolded(number);
}

void pack_instant(struct packer *packer, struct instant *value)
{
	uint64_t number = CODE_OTHERS + folded((uint64_t)value->ns - (uint64_t)packer->base.ns);

	if (!packer->is_reading && value->ns == INSTANT_PAST.ns)
		number = CODE_PAST;
	if (!packer->is_reading && value->ns == INSTANT_NEVER.ns)
		number = CODE_NEVER;
	pack_number(packer, &number);
	if (number == CODE_PAST)
		*value = INSTANT_PAST;
	else if (number == CODE_NEVER)
		*value = INSTANT_NEVER;
	else
		value->ns = (int64_t)(unfolded(number - CODE_OTHERS) + (uint64_t)packer->base.ns);
}

static uint64_t word_at(const uint8_t *bytes)
{
	uint64_t word;

	memcpy(&word, bytes, sizeof word);
	return word;
}

/* How many bytes from `at` on are the same. */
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

void pack_changes(struct packer *packer, uint8_t *value, const uint8_t *base, size_t length)
{
	size_t at = 0;

	if (packer->is_reading && value != base)
		memcpy(value, base, length);
	while (at < length) {
		uint64_t equal = packer->is_reading ? 0 : same(value, base, at, length);
		uint64_t run;

		pack_number(packer, &equal);
		if (packer->has_failed || equal >= length - at) {
			packer->has_failed |= equal > length - at;
			return;
		}
		at += (size_t)equal;
		run = packer->is_reading ? 0 : run_end(value, base, at, length) - at;
		pack_number(packer, &run);
		if (packer->has_failed || run == 0 || run > length - at) {
			packer->has_failed = true;
			return;
		}
		pack_bytes(packer, value + at, (size_t)run);
		at += (size_t)run;
	}
}
