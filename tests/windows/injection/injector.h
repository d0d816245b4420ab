/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Makes calls of Windows fail in a program that was not built for it. The injector replaces entries
 * of the program's import table, and the results of its GetProcAddress.
 */
#pragma once

#include <stdint.h>
#include <winsock2.h>
#include <windows.h>

enum { INJECTOR_ERRORS_MAX = 8 };

/* A function of functions.ini that has errors. */
struct function {
	const char *name;
	enum { RETURNS_ZERO, RETURNS_MINUS_ONE, RETURNS_CODE } returns;
	DWORD errors[INJECTOR_ERRORS_MAX + 1]; /* ends with 0 */
};

/* Replaces the imports of the program of this process. Call it once, before threads start. */
void injector_install(void);

/* The user of the injector defines this. It is asked before each call, on the calling thread.
 * `site` is the return address, counted from the start of the program. It returns the error with
 * which the call fails without being made, or 0. It must leave the last error alone. */
DWORD injector_choose(const struct function *function, uint32_t site);
