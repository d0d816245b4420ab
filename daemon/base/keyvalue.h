/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The text format of small state files: a header line, one "key value" line for each member of a
 * struct, and "end". One table describes a struct for both writing and reading. Pure.
 *
 * Keys appear once each, in the order of the table. Another version of the program may write fewer
 * keys or append more, so that its files remain readable across an upgrade.
 */
#pragma once

#include <stddef.h>

enum keyvalue_type {
	KEYVALUE_TEXT,   /* a char array; always terminated when read */
	KEYVALUE_BYTES,  /* any bytes */
	KEYVALUE_NUMBER, /* 1, 2, 4 or 8 bytes; more than INT64_MAX, or negative, cannot be read */
	KEYVALUE_FLAG,   /* bool */
};

struct keyvalue_field {
	const char *key;
	enum keyvalue_type type;
	size_t offset, size;
};

struct keyvalue_format {
	const char *header; /* names the format and its version */
	const struct keyvalue_field *fields;
	size_t count;
	size_t required; /* a text with fewer of the fields is invalid */
};

/* Returns the length of the text, which is not terminated. If that is `size` or more, `out` holds
 * only a part. */
size_t keyvalue_write(const struct keyvalue_format *format, const void *object, char *out,
                      size_t size);
/* Parses the string at *text, destroying it, and advances *text to what follows, or to NULL. Struct
 * members without a line are left alone. Returns false if the text is invalid; `object` may then be
 * partly filled. */
bool keyvalue_read(const struct keyvalue_format *format, char **text, void *object);
