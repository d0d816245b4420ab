/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The text format of small state files: a header line, one "key value" line for each member of a
 * struct, and "end". One table describes a struct for both writing and reading. Pure.
 *
 * Keys appear once each, in the order of the table. Another version of the program may write fewer
 * keys or append more, so that its files remain readable across an upgrade.
 *
 * A format without a header is a row: one line with only the values, separated by blanks. A file
 * with a row for each role or resource loses only that row if a line is damaged.
 */
#pragma once

#include <stddef.h>

struct buffer;

enum keyvalue_type {
	KEYVALUE_TEXT,   /* a char array; always terminated when read */
	KEYVALUE_BYTES,  /* any bytes */
	KEYVALUE_NUMBER, /* 1, 2, 4 or 8 bytes; more than INT64_MAX, or negative, cannot be read */
	KEYVALUE_FLAG,   /* bool */
	KEYVALUE_SERIAL, /* 8 bytes with any value, for a counter that wraps around */
	KEYVALUE_HEX,    /* any bytes, always as two digits each */
};

struct keyvalue_field {
	const char *key;
	enum keyvalue_type type;
	size_t offset, size;
};

struct keyvalue_format {
	const char *header; /* names the format and its version; nullptr for a row */
	const struct keyvalue_field *fields;
	size_t count;
	size_t required; /* a text with fewer of the fields is invalid */
};

/* Returns the length of the text. If that is `size` or more, `out` holds only a part. */
size_t keyvalue_write(const struct keyvalue_format *format, const void *object, char *out,
                      size_t size);
/* Appends the text to a buffer. */
void keyvalue_add(const struct keyvalue_format *format, const void *object, struct buffer *out);
/* Parses the string at *text, destroying it, and advances *text to what follows, or to NULL. Struct
 * members without a line are left alone. Returns false if the text is invalid; `object` may then be
 * partly filled. An invalid row is skipped. */
bool keyvalue_read(const struct keyvalue_format *format, char **text, void *object);
