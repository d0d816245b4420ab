/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Helpers for the Windows API: text conversion, error messages, optional functions and privileges.
 */
#include "daemon/platform/windows/system.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>
#include <windows.h>
#include <winsock2.h>
#include <stddef.h>
#include <stdint.h>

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

/* The buffer is large because FormatMessageW fails rather than truncates. */
enum { MESSAGE_UNITS = 1024, MESSAGE_BYTES = 3 * MESSAGE_UNITS };

/* Gets an error's message in `language`. Callers try English first, as for all our messages, but a
 * host may lack that language. */
static bool write_message(unsigned long number, DWORD language, char out[MESSAGE_BYTES])
{
	wchar_t wide[MESSAGE_UNITS];
	const DWORD flags = FORMAT_MESSAGE_FROM_SYSTEM | FORMAT_MESSAGE_IGNORE_INSERTS |
	                    FORMAT_MESSAGE_MAX_WIDTH_MASK;
	return FormatMessageW(flags, NULL, number, language, wide, MESSAGE_UNITS, NULL) > 0 &&
	       text_from_wide(wide, out, MESSAGE_BYTES);
}

int wide_format(wchar_t *out, size_t size, const wchar_t *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	const int length = _vsnwprintf(out, size - 1, format, arguments);
	va_end(arguments);
	const int end = length < 0 ? (int)size - 1 : length;
	out[end] = L'\0';
	return end;
}

/* Fits a message into a struct reason. A truncated message ends with the error number, so that the
 * operator can look up the rest. */
static struct reason fit_message(const char *message, unsigned long number)
{
	struct reason reason;
	char end[sizeof "... (error 4294967295)"] = "";
	size_t length = strlen(message);
	while (length > 0 && strchr(" .\r\n", message[length - 1]) != NULL)
		length--;
	if (length >= sizeof reason.text) {
		(void)snprintf(end, sizeof end, "... (error %lu)", number);
		length = sizeof reason.text - sizeof end;
		while ((message[length] & 0xc0) == 0x80) /* inside a UTF-8 character */
			length--;
	}
	memcpy(reason.text, message, length);
	memcpy(reason.text + length, end, strlen(end) + 1);
	return reason;
}

struct reason text_reason(unsigned long number)
{
	struct reason reason;
	char message[MESSAGE_BYTES];
	const DWORD english = MAKELANGID(LANG_ENGLISH, SUBLANG_ENGLISH_US);
	if (write_message(number, english, message) || write_message(number, 0, message))
		return fit_message(message, number);
	const int known = uv_translate_sys_error((int)number);
	if (known == UV_UNKNOWN)
		(void)snprintf(reason.text, sizeof reason.text, "error %lu", number);
	else
		(void)snprintf(reason.text, sizeof reason.text, "%s (error %lu)",
		               uv_strerror(known), number);
	return reason;
}

bool system_is_shortage(unsigned long number)
{
	return number == ERROR_NO_SYSTEM_RESOURCES || number == ERROR_NOT_ENOUGH_MEMORY ||
	       number == ERROR_NOT_ENOUGH_QUOTA || number == ERROR_COMMITMENT_LIMIT ||
	       number == ERROR_OUTOFMEMORY || number == (DWORD)E_OUTOFMEMORY ||
	       number == (DWORD)SEC_E_INSUFFICIENT_MEMORY;
}

int system_uv_error(unsigned long number)
{
	return system_is_shortage(number) ? UV_ENOMEM : uv_translate_sys_error((int)number);
}

static enum code code_of(uint32_t number)
{
	static const struct {
		uint32_t number;
		enum code code;
	} codes[] = {
	    {ERROR_FILE_NOT_FOUND, CODE_NOT_FOUND},  {ERROR_PATH_NOT_FOUND, CODE_NOT_FOUND},
	    {ERROR_NOT_FOUND, CODE_NOT_FOUND},       {ERROR_SERVICE_DOES_NOT_EXIST, CODE_NOT_FOUND},
	    {ERROR_ACCESS_DENIED, CODE_DENIED},      {ERROR_PRIVILEGE_NOT_HELD, CODE_DENIED},
	    {ERROR_WRITE_PROTECT, CODE_DENIED},      {ERROR_ALREADY_EXISTS, CODE_EXISTS},
	    {ERROR_FILE_EXISTS, CODE_EXISTS},        {ERROR_SERVICE_EXISTS, CODE_EXISTS},
	    {ERROR_NOT_SUPPORTED, CODE_UNSUPPORTED}, {ERROR_CALL_NOT_IMPLEMENTED, CODE_UNSUPPORTED},
	    {ERROR_TIMEOUT, CODE_TIMEOUT},
	};
	for (size_t i = 0; i < sizeof codes / sizeof *codes; i++)
		if (codes[i].number == number)
			return codes[i].code;
	return CODE_SYSTEM;
}

enum code system_failure(struct error *error, uint32_t number, const char *format, ...)
{
	char text[ERROR_TEXT_BYTES];
	va_list arguments;
	va_start(arguments, format);
	(void)vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	return error_set(error, code_of(number), "%s: %s", text, text_reason(number).text);
}

/* Limits the search path for DLLs that libraries load by name at run time. Children do not inherit
 * the setting. */
__attribute__((constructor)) static void search_only_the_system(void)
{
	(void)SetDefaultDllDirectories(LOAD_LIBRARY_SEARCH_SYSTEM32);
}

system_any system_function(const char *library, const char *name)
{
	/* Load from System32 only, never from the directory of this program or its parent. The
	 * library stays loaded. */
	HMODULE module = LoadLibraryExA(library, NULL, LOAD_LIBRARY_SEARCH_SYSTEM32);
	const DWORD reason = GetLastError();
	/* Callers cache a missing function, so a lack of memory must not hide a library that is
	 * already loaded. */
	if (module == NULL)
		module = GetModuleHandleA(library);
	SetLastError(reason);
	return module == NULL ? NULL : (system_any)GetProcAddress(module, name);
}

enum code system_load(const char *library, const struct library_function *functions, size_t count,
                      struct error *error)
{
	for (size_t i = 0; i < count; i++) {
		const system_any found = system_function(library, functions[i].name);

		if (found == NULL)
			return error_set(error, CODE_UNSUPPORTED, "cannot load %s from %s: %s",
			                 functions[i].name, library,
			                 text_reason(GetLastError()).text);
		memcpy(functions[i].at, &found, sizeof found);
	}
	return CODE_OK;
}

/* Privileges, through process tokens. */

static DWORD enable(LUID privilege)
{
	TOKEN_PRIVILEGES wanted = {.PrivilegeCount = 1,
	                           .Privileges = {{privilege, SE_PRIVILEGE_ENABLED}}};
	HANDLE token = NULL;
	if (!OpenProcessToken(GetCurrentProcess(), TOKEN_ADJUST_PRIVILEGES | TOKEN_QUERY, &token))
		return GetLastError();
	/* AdjustTokenPrivileges succeeds even if it enabled nothing, and always sets the last
	 * error. */
	(void)AdjustTokenPrivileges(token, FALSE, &wanted, 0, NULL, NULL);
	const DWORD reason = GetLastError();
	CloseHandle(token);
	return reason == ERROR_NOT_ALL_ASSIGNED ? ERROR_PRIVILEGE_NOT_HELD : reason;
}

unsigned long privilege_take(const char *name)
{
	LUID privilege;
	return LookupPrivilegeValueA(NULL, name, &privilege) ? enable(privilege) : GetLastError();
}

unsigned long privilege_take_shutdown(void)
{
	enum { SHUTDOWN = 19 }; /* a fixed number: [MS-LSAD], section 3.1.1.2.1 */
	return enable((LUID){.LowPart = SHUTDOWN});
}
