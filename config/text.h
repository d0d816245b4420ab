/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One line under construction. Its size is that of the longest line a file may have, which is more
 * than any value needs; running over is a mistake of ours and asserted.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "config/config.h"

struct text {
	size_t length;
	char bytes[CONFIG_LINE_BYTES]; /* with the zero */
};

void text_clear(struct text *text);
void text_add(struct text *text, const char *piece);
void text_add_part(struct text *text, const char *piece, size_t length);
void text_add_char(struct text *text, char c);
/* ", " before every item but the first of a list that began at `start`. */
void text_add_item(struct text *text, size_t start, const char *item);

/* --- plain:
 * Text of others (programs, files, members) on its way to people. Knows no terminal and no log.
 */

/* Bytes of the UTF-8 character at `at`; 0: there is none before `end`. Overlong forms and
 * surrogates are none: one character has one spelling (RFC 3629). */
size_t plain_character(const uint8_t *at, const uint8_t *end);

/*
 * Replaces in place the ends of lines by blanks, and each byte of what else does more than stand
 * there by '?': control characters, also those of ISO 6429 beyond ASCII, which steer terminals;
 * those that change the direction of text or cannot be seen, which make a line read as another one;
 * and bytes that are no text. A tab stays.
 */
void plain_make(char *text);
