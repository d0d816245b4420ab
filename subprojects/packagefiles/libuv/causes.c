/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Makes libuv name the causes of its failures. It translates most shortages of Windows into an
 * "unknown error", after some failed calls it aborts without a word, and it waits for ever for a
 * thread that it could not resume. No caller can mend any of these.
 */
#undef abort /* meson.build renames it for the rest of libuv */
#include "uv.h"

#define uv_translate_sys_error       translate_known
#define uv_translate_write_sys_error translate_known_of_write
#include "src/win/error.c"
#undef uv_translate_sys_error
#undef uv_translate_write_sys_error

static int is_shortage(int number)
{
	return (number >= ERROR_NO_SYSTEM_RESOURCES && number <= ERROR_COMMITMENT_LIMIT) ||
	       number == ERROR_NOT_ENOUGH_QUOTA;
}

int uv_translate_sys_error(int number)
{
	if (number == WSAENETDOWN)
		return UV_ENETDOWN;
	return is_shortage(number) ? UV_ENOMEM : translate_known(number);
}

int uv_translate_write_sys_error(int number)
{
	return is_shortage(number) ? UV_ENOMEM : translate_known_of_write(number);
}

void uv__abort_with_cause(void)
{
	uv_fatal_error((int)GetLastError(), "libuv aborts; the last error of Windows");
}

#define abort                uv__abort_with_cause
#define ResumeThread(thread) (ResumeThread(thread) == (DWORD)-1 ? abort() : (void)0)
#include "src/win/thread.c"
