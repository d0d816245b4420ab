/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Helpers for the Windows API: text conversion, error messages, optional functions and privileges.
 */
#pragma once

#include <stddef.h>
#include <wchar.h>
#include <stdint.h>

#include "daemon/platform/library.h"
#include "proto/base/error.h"

/* failoverd's text is UTF-8, and Windows uses UTF-16. */

enum {
	/* Enough UTF-16 units for FILE_PATH_BYTES or CONFIG_PATH_BYTES of UTF-8. */
	TEXT_PATH_UNITS = 1024,
	TEXT_REASON_BYTES = 160,
};

/* Converts UTF-8 to UTF-16. Returns false and leaves `out` empty if the text is not UTF-8, or does
 * not fit into `size` units. */
bool text_to_wide(const char *text, wchar_t *out, size_t size);
/* Converts UTF-16 to UTF-8. Returns false and leaves `out` empty if the text does not fit. */
bool text_from_wide(const wchar_t *text, char *out, size_t size);
/* Replaces swprintf, which would add 14 KB to the program. The formats are those of msvcrt.dll,
 * such as %I64x for 64 bits. `size` is at least 1, and longer text is truncated. Returns the
 * length. */
int wide_format(wchar_t *out, size_t size, const wchar_t *format, ...);

struct reason {
	char text[TEXT_REASON_BYTES];
};

/* Returns the system's message for a GetLastError code, without the final full stop. */
struct reason text_reason(unsigned long number);

/* Returns whether the error means that the host is short of memory, including kernel pool
 * memory. */
bool system_is_shortage(unsigned long number);
/* Translates a Windows error to a libuv error. libuv's own translation makes most memory shortages
 * an "unknown error". */
int system_uv_error(unsigned long number);
/* Works like error_set, but picks the code that best fits the Windows error `number`, and appends
 * ": " and the error's message to the text. */
enum code system_failure(struct error *error, uint32_t number, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));

typedef void (*system_any)(void);

/* Looks up a function in a system library. Returns NULL if this version of Windows lacks it. */
system_any system_function(const char *library, const char *name);
/* Looks up all `functions` in a system library. If one is missing, returns CODE_UNSUPPORTED with
 * its name in the message. */
enum code system_load(const char *library, const struct library_function *functions, size_t count,
                      struct error *error);

/* An account has privileges, but most are disabled until requested. */

/* Enables a privilege, such as SE_SHUTDOWN_NAME. Returns 0 or a Windows error code, which is
 * ERROR_PRIVILEGE_NOT_HELD if this process does not have the privilege. */
unsigned long privilege_take(const char *name);
/* Enables SE_SHUTDOWN_NAME like privilege_take, but without asking the LSA process, which may wait
 * for a disk. */
unsigned long privilege_take_shutdown(void);
