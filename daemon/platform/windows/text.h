/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Text on its way to and from the system: ours is UTF-8, that of Windows UTF-16.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <wchar.h>

enum {
	/* Of what is at most FILE_PATH_BYTES or CONFIG_PATH_BYTES of UTF-8. */
	TEXT_PATH_UNITS = 1024,
	TEXT_REASON_BYTES = 160,
};

/* False: it does not fit into `size` units, or is no UTF-8; then `out` is empty. */
bool text_to_wide(const char *text, wchar_t *out, size_t size);
/* False: it does not fit; then `out` is empty. */
bool text_from_wide(const wchar_t *text, char *out, size_t size);
/* In place of swprintf, which would add 14 KB to the program. The formats are those of msvcrt.dll:
 * %I64x for 64 bits. `size` is at least 1, and what does not fit is cut off. Returns the length. */
int text_format(wchar_t *out, size_t size, const wchar_t *format, ...);

struct reason {
	char text[TEXT_REASON_BYTES];
};

/* The system's words for one of its error numbers (GetLastError), without a full stop. */
struct reason text_reason(unsigned long number);
