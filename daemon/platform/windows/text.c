/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Conversions by the system itself.
 */
#include "daemon/platform/windows/text.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <windows.h>

bool text_to_wide(const char *text, wchar_t *out, size_t size)
{
	const int made =
	    MultiByteToWideChar(CP_UTF8, MB_ERR_INVALID_CHARS, text, -1, out, (int)size);
	if (made <= 0)
		out[0] = L'\0';
	return made > 0;
}

bool text_from_wide(const wchar_t *text, char *out, size_t size)
{
	const int made = WideCharToMultiByte(CP_UTF8, 0, text, -1, out, (int)size, NULL, NULL);
	if (made <= 0)
		out[0] = '\0';
	return made > 0;
}

/* In English, as everything that this program says; a host may not have it. */
static bool write_message(unsigned long number, DWORD language, char *out, size_t size)
{
	wchar_t wide[TEXT_REASON_BYTES];
	const DWORD flags = FORMAT_MESSAGE_FROM_SYSTEM | FORMAT_MESSAGE_IGNORE_INSERTS |
	                    FORMAT_MESSAGE_MAX_WIDTH_MASK;
	return FormatMessageW(flags, NULL, number, language, wide, TEXT_REASON_BYTES, NULL) > 0 &&
	       text_from_wide(wide, out, size);
}

int text_format(wchar_t *out, size_t size, const wchar_t *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	const int length = _vsnwprintf(out, size - 1, format, arguments);
	va_end(arguments);
	const int end = length < 0 ? (int)size - 1 : length;
	out[end] = L'\0';
	return end;
}

struct reason text_reason(unsigned long number)
{
	struct reason reason;
	const DWORD english = MAKELANGID(LANG_ENGLISH, SUBLANG_ENGLISH_US);
	if (!write_message(number, english, reason.text, sizeof reason.text) &&
	    !write_message(number, 0, reason.text, sizeof reason.text)) {
		(void)snprintf(reason.text, sizeof reason.text, "error %lu", number);
		return reason;
	}
	size_t length = strlen(reason.text);
	while (length > 0 && strchr(" .\r\n", reason.text[length - 1]) != NULL)
		reason.text[--length] = '\0';
	return reason;
}
