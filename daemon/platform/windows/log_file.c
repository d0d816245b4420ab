/* SPDX-License-Identifier: Apache-2.0 */
/*
 * All processes of the daemon append whole lines to one file, which they keep open. So a long file
 * is copied and truncated, not renamed. A line that another process writes between the copy and the
 * truncation, a few microseconds, is lost.
 */
#include "daemon/platform/windows/log_file.h"

#include <winsock2.h>
#include <windows.h>

#include <fcntl.h>
#include <io.h>
#include <stdio.h>
#include <string.h>

#include "daemon/platform/files.h"
#include "daemon/platform/host_log.h"
#include "daemon/platform/windows/text.h"

enum {
	KEPT = 3, /* old ones, besides the one that is written: 16 MiB in all */
	COPY_BYTES = 4096,
};

/* Weeks of an ordinary cluster, or the worst day of one. */
static const LONGLONG LONG_BYTES = 4 << 20;

/* `age` 0: the one that is written. */
static bool find_place(int age, wchar_t path[TEXT_PATH_UNITS])
{
	char text[TEXT_PATH_UNITS], number[8] = "";
	const char *config = platform_places()->config;
	const int head = (int)(strrchr(config, PLATFORM_SEPARATORS[0]) - config);
	if (age > 0)
		(void)snprintf(number, sizeof number, ".%d", age);
	(void)snprintf(text, sizeof text, "%.*s\\failoverd%s.log", head, config, number);
	return text_to_wide(text, path, TEXT_PATH_UNITS);
}

static HANDLE open_place(int age, DWORD access, DWORD how)
{
	wchar_t path[TEXT_PATH_UNITS];
	return find_place(age, path) ? CreateFileW(path, access, FILE_SHARE_READ | FILE_SHARE_WRITE,
	                                           NULL, how, FILE_ATTRIBUTE_NORMAL, NULL)
	                             : INVALID_HANDLE_VALUE;
}

/* The oldest one goes first, which leaves room for the copy on a full disk, too. */
static void make_older(void)
{
	wchar_t path[TEXT_PATH_UNITS], older[TEXT_PATH_UNITS];
	for (int age = KEPT - 1; age > 0; age--)
		if (find_place(age, path) && find_place(age + 1, older))
			(void)MoveFileExW(path, older, MOVEFILE_REPLACE_EXISTING);
}

static void copy(HANDLE from, HANDLE to)
{
	char bytes[COPY_BYTES];
	DWORD length, written;
	while (ReadFile(from, bytes, sizeof bytes, &length, NULL) && length > 0 &&
	       WriteFile(to, bytes, length, &written, NULL) && written == length)
		;
}

/* Some program may keep others from writing to the copy. Then the file grows on, to twice its
 * length; after that, new lines count for more than old ones. */
static void begin_anew(HANDLE file, LONGLONG size)
{
	make_older();
	HANDLE old = open_place(1, GENERIC_WRITE, CREATE_ALWAYS);
	if (old == INVALID_HANDLE_VALUE && size < 2 * LONG_BYTES)
		return;
	if (old != INVALID_HANDLE_VALUE) {
		copy(file, old);
		CloseHandle(old);
	}
	(void)SetFilePointer(file, 0, NULL, FILE_BEGIN);
	(void)SetEndOfFile(file);
}

static bool is_same(HANDLE one, HANDLE other)
{
	BY_HANDLE_FILE_INFORMATION first, second;
	return GetFileInformationByHandle(one, &first) &&
	       GetFileInformationByHandle(other, &second) &&
	       first.dwVolumeSerialNumber == second.dwVolumeSerialNumber &&
	       first.nFileIndexHigh == second.nFileIndexHigh &&
	       first.nFileIndexLow == second.nFileIndexLow;
}

/* Standard error may lead to any other file, whose length is the business of others. */
void host_log_trim(int out)
{
	HANDLE written = (HANDLE)_get_osfhandle(out);
	LARGE_INTEGER size;
	if (GetFileType(written) != FILE_TYPE_DISK || !GetFileSizeEx(written, &size) ||
	    size.QuadPart < LONG_BYTES)
		return;
	HANDLE file = open_place(0, GENERIC_READ | GENERIC_WRITE, OPEN_EXISTING);
	if (file == INVALID_HANDLE_VALUE)
		return;
	if (is_same(file, written))
		begin_anew(file, size.QuadPart);
	CloseHandle(file);
}

int log_file_open(void)
{
	HANDLE file =
	    open_place(0, FILE_APPEND_DATA | FILE_READ_ATTRIBUTES | SYNCHRONIZE, OPEN_ALWAYS);
	const int fd = file == INVALID_HANDLE_VALUE
	                   ? -1
	                   : _open_osfhandle((intptr_t)file, _O_APPEND | _O_BINARY);
	if (fd < 0 && file != INVALID_HANDLE_VALUE)
		CloseHandle(file);
	/* A daemon that refuses to run never opens its log, and is restarted again and again. */
	if (fd >= 0)
		host_log_trim(fd);
	return fd;
}

bool host_log_output(const char *resource, int priority, const char *line)
{
	(void)resource;
	(void)priority;
	(void)line;
	return false;
}
