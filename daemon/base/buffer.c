/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Growing text. The allocation doubles whenever a piece does not fit.
 */
#include "daemon/base/buffer.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FIRST_BYTES = 4096 };

/* Makes room for `length` more bytes and the terminating zero. */
static bool grow(struct buffer *buffer, size_t length)
{
	size_t size = buffer->size > 0 ? buffer->size : FIRST_BYTES;
	char *text;

	while (size - buffer->length <= length)
		size *= 2;
	if (size == buffer->size)
		return true;
	text = realloc(buffer->text, size);
	if (text == NULL)
		return false;
	buffer->text = text;
	buffer->size = size;
	return true;
}

void buffer_add_list(struct buffer *buffer, const char *format, va_list words)
{
	va_list again;
	int length;

	va_copy(again, words);
	length = vsnprintf(NULL, 0, format, again);
	va_end(again);
	if (length < 0 || buffer->has_failed || !grow(buffer, (size_t)length))
		buffer->has_failed = true;
	else
		buffer->length += (size_t)vsnprintf(buffer->text + buffer->length,
		                                    (size_t)length + 1, format, words);
}

void buffer_add(struct buffer *buffer, const char *format, ...)
{
	va_list words;

	va_start(words, format);
	buffer_add_list(buffer, format, words);
	va_end(words);
}

void buffer_add_bytes(struct buffer *buffer, const void *bytes, size_t length)
{
	if (buffer->has_failed || !grow(buffer, length)) {
		buffer->has_failed = true;
		return;
	}
	memcpy(buffer->text + buffer->length, bytes, length);
	buffer->length += length;
	buffer->text[buffer->length] = '\0';
}

void buffer_clear(struct buffer *buffer)
{
	free(buffer->text);
	*buffer = (struct buffer){0};
}
