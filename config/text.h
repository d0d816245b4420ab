/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A line under construction, and the sanitizing of untrusted text. A line holds as much as the
 * longest line of a file, which is more than any value needs; overflow is asserted.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "config/config.h"

struct text {
	size_t length;
	char bytes[CONFIG_LINE_BYTES]; /* the text, with its terminating zero */
};

void text_clear(struct text *text);
void text_add(struct text *text, const char *piece);
void text_add_part(struct text *text, const char *piece, size_t length);
void text_add_char(struct text *text, char c);
/* Appends an item to a list that began at offset `start`, with ", " before every item but the
 * first. */
void text_add_item(struct text *text, size_t start, const char *item);

/* Appends, as printf, to the string in the `size` bytes at `out`. What does not fit is cut off. */
void text_append(char *out, size_t size, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* Appends a list item to the string at `out`, after `separator` unless the string is empty. What
 * does not fit is cut off. */
void text_append_item(char *out, size_t size, const char *separator, const char *item);

/* The length of the UTF-8 character at `at`, or 0 if there is no valid one before `end`. Overlong
 * forms and surrogates are invalid (RFC 3629). */
size_t plain_character(const uint8_t *at, const uint8_t *end);

/*
 * Makes text from programs, files or members safe to show, in place. Line ends become blanks, and
 * tabs stay. These become '?': control characters, including those of ISO 6429 beyond ASCII, which
 * steer terminals; bidirectional and invisible characters, which can disguise a line; and invalid
 * bytes.
 */
void plain_make(char *text);
