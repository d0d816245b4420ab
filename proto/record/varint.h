/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Variable-length encoding, for files and brief reports. The same calls write or read, depending on
 * the codec, so one function describes both directions and they cannot diverge.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"

struct codec {
	uint8_t *bytes; /* borrowed; not written to while reading */
	size_t size, at;
	bool is_reading;
	/* Set when writing runs out of room, or reading meets the end or an invalid value. After
	 * that nothing is written, and every value reads as 0. */
	bool has_failed;
	struct instant base; /* instants are written as their distance from this one */
};

struct codec varint_writer(uint8_t *bytes, size_t size);
struct codec varint_reader(const uint8_t *bytes, size_t size);

/* Writes or reads a number as LEB128: seven bits in each byte, the lowest first. */
void varint_u64(struct codec *codec, uint64_t *value);
/* Writes or reads a signed number in zigzag form: LEB128 with the sign in the lowest bit. */
void varint_i64(struct codec *codec, int64_t *value);
void varint_instant(struct codec *codec, struct instant *value);
void varint_bytes(struct codec *codec, void *bytes, size_t length);
/* Writes or reads only the bytes in which `value` differs from `base`, which has the same length.
 * Reading takes the rest from `base`; the two may be the same buffer. */
void varint_delta(struct codec *codec, uint8_t *value, const uint8_t *base, size_t length);
