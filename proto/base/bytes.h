/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Big-endian integers into and out of a bounded run of bytes. Both ends remember the first overrun
 * and continue harmlessly, so that callers check once, at the end.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A writer without room counts what it would have written. */
struct writer {
	uint8_t *bytes; /* borrowed; may be NULL when capacity is 0 */
	size_t capacity;
	size_t used; /* greater than capacity: it did not fit */
};

/* Text of programs and people, by way of another host, without control characters of ASCII. It may
 * still be no UTF-8: see plain_make for what is shown to people. */
static inline char byte_of_text(uint64_t byte)
{
	return byte >= ' ' && byte != 0x7f ? (char)byte : '?';
}

/* The low `width` bytes (1 to 8) of value, most significant first. */
void writer_put(struct writer *writer, uint64_t value, size_t width);
void writer_append(struct writer *writer, const uint8_t *bytes, size_t length);
/* Overwrites the bytes at `offset`, if they were written. */
void writer_patch(struct writer *writer, size_t offset, uint64_t value, size_t width);

struct reader {
	const uint8_t *bytes; /* borrowed; the next to read */
	size_t left;
	bool truncated; /* more was asked for than there was; every value since is 0 */
};

uint64_t reader_take(struct reader *reader, size_t width);
/* The next `length` bytes as a reader of their own, empty and truncated if there are fewer. */
struct reader reader_part(struct reader *reader, size_t length);
