/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes and reads big-endian integers in a bounded buffer. Writer and reader remember the first
 * overrun and continue harmlessly, so that callers check once, at the end.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* A writer that runs out of room still counts the bytes that it would have written. */
struct writer {
	uint8_t *bytes; /* borrowed; may be NULL when capacity is 0 */
	size_t capacity;
	size_t used; /* bytes written; greater than `capacity` if the data did not fit */
};

/* Returns a byte of text from another host, with ASCII control characters replaced by '?'. The text
 * may still be invalid UTF-8: see plain_make for text that is shown to users. */
static inline char byte_of_text(uint64_t byte)
{
	return byte >= ' ' && byte != 0x7f ? (char)byte : '?';
}

/* Appends the low `width` bytes (1 to 8) of `value`, most significant first. */
void writer_put(struct writer *writer, uint64_t value, size_t width);
void writer_append(struct writer *writer, const uint8_t *bytes, size_t length);
/* Overwrites the bytes at `offset`, if they were written. */
void writer_patch(struct writer *writer, size_t offset, uint64_t value, size_t width);

struct reader {
	const uint8_t *bytes; /* borrowed; points to the next byte to read */
	size_t left;
	bool truncated; /* a read went past the end; every value read since then is 0 */
};

uint64_t reader_take(struct reader *reader, size_t width);
/* Returns a reader for the next `length` bytes, which is empty and truncated if fewer are left. */
struct reader reader_part(struct reader *reader, size_t length);
