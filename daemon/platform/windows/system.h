/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Helpers for the Windows API: text conversion, error messages, optional functions and privileges.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <wchar.h>
#include <stdint.h>

#include "daemon/platform/library.h"
#include "proto/base/error.h"

/* Our text is UTF-8, that of Windows UTF-16. */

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

/* Whether the error says that the host is short of memory, or of the kernel's pools. */
bool system_is_shortage(unsigned long number);
/* libuv's number for the error. libuv itself calls most shortages an "unknown error". */
int system_uv_error(unsigned long number);
/* As error_set, with the code that fits the error number of Windows best, and ": " and its reason
 * behind the text. */
enum code system_failure(struct error *error, uint32_t number, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));

typedef void (*system_any)(void);

/* A function of one of the system's own libraries; NULL: this Windows does not have it. */
system_any system_function(const char *library, const char *name);
/* Finds all the functions in such a library. CODE_UNSUPPORTED names one that is missing. */
enum code system_load(const char *library, const struct library_function *functions, size_t count,
                      struct error *error);

/* An account has privileges, but most are disabled until requested. */

/* Enables a privilege, such as SE_SHUTDOWN_NAME. Returns 0 or an error number of Windows, which is
 * ERROR_PRIVILEGE_NOT_HELD if this process does not have the privilege. */
unsigned long privilege_take(const char *name);
/* The same for SE_SHUTDOWN_NAME. It does not ask the LSA process, which may wait for a disk. */
unsigned long privilege_take_shutdown(void);
