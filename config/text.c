/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Appending with a bound. Knows nothing of what is written.
 */
#include "config/text.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

void text_clear(struct text *text)
{
	text->length = 0;
	*text->bytes = '\0';
}

void text_add_part(struct text *text, const char *piece, size_t length)
{
	assert(text->length + length < sizeof text->bytes);
	memcpy(text->bytes + text->length, piece, length);
	text->length += length;
	text->bytes[text->length] = '\0';
}

void text_add(struct text *text, const char *piece)
{
	text_add_part(text, piece, strlen(piece));
}

void text_add_char(struct text *text, char c)
{
	text_add_part(text, &c, c != '\0');
}

void text_add_item(struct text *text, size_t start, const char *item)
{
	if (text->length > start)
		text_add(text, ", ");
	text_add(text, item);
}

void text_append(char *out, size_t size, const char *format, ...)
{
	const size_t used = strlen(out);
	va_list arguments;

	assert(used < size);
	va_start(arguments, format);
	(void)vsnprintf(out + used, size - used, format, arguments);
	va_end(arguments);
}

void text_append_item(char *out, size_t size, const char *separator, const char *item)
{
	text_append(out, size, "%s%s", out[0] != '\0' ? separator : "", item);
}
