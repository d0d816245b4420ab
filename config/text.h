/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One line under construction. Its size is that of the longest line a file may have, which is more
 * than any value needs; running over is a mistake of ours and asserted.
 */
#pragma once

#include <stddef.h>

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

/* Appends, as printf, to the string in the `size` bytes at `out`. What does not fit is cut off. */
void text_append(char *out, size_t size, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* The same for an item of a list: `separator` goes before it unless the string is empty. */
void text_append_item(char *out, size_t size, const char *separator, const char *item);
