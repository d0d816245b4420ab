/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Text that grows on the heap; config/text.h appends to arrays of fixed size. Once memory has run
 * out nothing more is added and the text must not be used, so check has_failed once, at the end.
 */
#pragma once

#include <stdarg.h>
#include <stddef.h>

struct buffer {
	char *text; /* owned; zero-terminated */
	size_t length, size;
	bool has_failed;
};

/* Appends text to the buffer, formatted as by printf. */
void buffer_add(struct buffer *buffer, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));
/* Appends text to the buffer, formatted as by vprintf. */
void buffer_add_list(struct buffer *buffer, const char *format, va_list words)
    __attribute__((format(__printf__, 2, 0)));
/* Appends arbitrary bytes to the buffer, including zero bytes. */
void buffer_add_bytes(struct buffer *buffer, const void *bytes, size_t length);
/* Frees the text and makes the buffer empty. */
void buffer_clear(struct buffer *buffer);
