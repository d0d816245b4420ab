/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Errors as values: a code for the program and a sentence for the user. The lowest function says
 * what failed; each caller may prefix the text with what it was doing.
 */
#pragma once

#include <stddef.h>

enum [[nodiscard]] code {
	CODE_OK = 0,
	CODE_INVALID,   /* the input breaks a rule, which the error text names */
	CODE_TOO_LARGE, /* a limit of limits.h is exceeded */
	CODE_NOT_FOUND,
	CODE_EXISTS,
	CODE_DENIED,  /* the operating system or a rule forbids the operation */
	CODE_DAMAGED, /* a stored file or a frame does not match its checksum */
	CODE_TIMEOUT,
	CODE_UNSUPPORTED, /* this system does not support the operation */
	CODE_SYSTEM,      /* a system call failed; the error text gives the reason */
};

enum { ERROR_TEXT_BYTES = 512 };

struct error {
	enum code code;
	char text[ERROR_TEXT_BYTES];
};

/* Sets the code and text of an error and returns the code, so that a failing function can return
 * the result. `error` may be NULL if the caller does not need the text. */
enum code error_set(struct error *error, enum code code, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));

/* Prefixes the error's text with "<format>: ". Returns the error's code, which is unchanged. */
enum code error_wrap(struct error *error, const char *format, ...)
    __attribute__((format(__printf__, 2, 3)));

/* Returns from the calling function if `call` fails. Locals that own something need a cleanup
 * attribute; see daemon/base/cleanup.h. */
#define TRY(call)                                                                                  \
	do {                                                                                       \
		const enum code tried = (call);                                                    \
		if (tried != CODE_OK)                                                              \
			return tried;                                                              \
	} while (false)
