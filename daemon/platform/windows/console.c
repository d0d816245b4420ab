/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The remote shell is winrs.exe, the client of Windows Remote Management (WinRM). Windows Server
 * listens for it by default, and a domain authenticates the operator on the other host.
 */
#include "daemon/platform/console.h"

#include <io.h>
#include <windows.h>

#include "daemon/platform/sockets.h"
#include "daemon/platform/windows/process/users.h"
#include "daemon/platform/windows/system.h"

const bool CONSOLE_IS_WINDOWS = true;

FILE *console_reserve_output(void)
{
	const int copy = _dup(_fileno(stdout));
	FILE *stream = copy >= 0 ? _fdopen(copy, "wb") : NULL;

	if (stream != NULL && _dup2(_fileno(stderr), _fileno(stdout)) == 0)
		return stream;
	if (stream != NULL)
		(void)fclose(stream);
	else if (copy >= 0)
		(void)_close(copy);
	return NULL;
}

bool console_remote_shell(char path[FILE_PATH_BYTES])
{
	wchar_t directory[MAX_PATH], program[TEXT_PATH_UNITS];
	const UINT length = GetSystemDirectoryW(directory, MAX_PATH);

	if (length == 0 || length >= MAX_PATH)
		return false;
	(void)wide_format(program, TEXT_PATH_UNITS, L"%ls\\winrs.exe", directory);
	return GetFileAttributesW(program) != INVALID_FILE_ATTRIBUTES &&
	       text_from_wide(program, path, FILE_PATH_BYTES);
}

void console_user(char *user, size_t size)
{
	if (account_of_process(GetCurrentProcessId(), user, size))
		platform_user_name(user, size);
	else
		user[0] = '\0';
}

/* Opens the URL through Explorer, which passes it to the desktop shell, so the browser is not
 * elevated. Only the same user and administrators can read a command line on Windows, so no
 * redirect file is needed. Without the quotes, Explorer would split the URL at "=". */
enum code console_open_browser(uv_loop_t *loop, const char *url, char redirect[FILE_PATH_BYTES],
                               struct error *error)
{
	wchar_t directory[MAX_PATH], program[TEXT_PATH_UNITS], line[TEXT_PATH_UNITS];
	const UINT length = GetSystemWindowsDirectoryW(directory, MAX_PATH);
	STARTUPINFOW start = {.cb = sizeof start};
	PROCESS_INFORMATION made;

	(void)loop;
	redirect[0] = '\0';
	if (length == 0 || length >= MAX_PATH)
		return error_set(error, CODE_SYSTEM,
		                 "cannot open a browser: the Windows directory was not found");
	(void)wide_format(program, TEXT_PATH_UNITS, L"%ls\\explorer.exe", directory);
	(void)wide_format(line, TEXT_PATH_UNITS, L"explorer.exe \"%hs\"", url);
	if (!CreateProcessW(program, line, NULL, NULL, FALSE, 0, NULL, NULL, &start, &made))
		return system_failure(error, GetLastError(), "explorer.exe");
	CloseHandle(made.hThread);
	CloseHandle(made.hProcess);
	return CODE_OK;
}

void console_keep_window(void)
{
	DWORD first;

	if (uv_guess_handle(0) != UV_TTY || GetConsoleProcessList(&first, 1) != 1)
		return;
	(void)fputs("Press Enter to close this window.\n", stderr);
	(void)fflush(stderr);
	(void)getchar();
}
