/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The remote shell is winrs.exe, the client of Windows Remote Management (WinRM). Windows Server
 * listens for it by default, and a domain authenticates the operator on the other host.
 */
#include "daemon/platform/console.h"

#include <io.h>
#include <windows.h>

#include "daemon/platform/windows/system.h"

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
	(void)text_format(program, TEXT_PATH_UNITS, L"%ls\\winrs.exe", directory);
	return GetFileAttributesW(program) != INVALID_FILE_ATTRIBUTES &&
	       text_from_wide(program, path, FILE_PATH_BYTES);
}
