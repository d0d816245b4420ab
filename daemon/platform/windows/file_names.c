/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Opens, replaces and removes files that a virus scanner, an indexer or a backup has open.
 *
 * A reader that shares all access is no obstacle, however long it stays. NTFS replaces and removes
 * such a file with POSIX semantics (FILE_RENAME_INFORMATION and FILE_DISPOSITION_INFORMATION_EX in
 * the Windows driver documentation). Where POSIX semantics are missing, as on some shares, the open
 * file is first renamed aside: otherwise it could not be replaced, and a removed file would keep
 * its name until the reader closes it.
 *
 * A reader that excludes writing or deleting can only be waited for. The error is then UV_EBUSY.
 */
#include "daemon/platform/windows/file_names.h"

#include <stddef.h>
#include <string.h>
#include <uv.h>

#include "daemon/platform/blocking.h"
#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/windows/system.h"

enum {
	PAUSE_MS = 5,
	/* Every call waits up to this long for a busy file, which is enough for most scanners. */
	BRIEF_MS = 100,
	/* The limit of platform_file_wait. Several such waits in a row stay below the time after
	 * which the guard considers the worker hung. */
	PATIENCE_MS = 2000,
	SHARE_ALL = FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE,
	ASIDE_UNITS = TEXT_PATH_UNITS + 48,
};

/* The headers of mingw-w64 10 lack these constants. */
enum { DISPOSITION_INFO_EX = 21, RENAME_INFO_EX = 22 };
enum { FLAG_DELETE = 1, FLAG_REPLACE_IF_EXISTS = 1, FLAG_POSIX_SEMANTICS = 2 };

static bool wait_for_reader(int failed, struct instant began, int limit_ms)
{
	if (failed != UV_EBUSY ||
	    instant_reached(platform_now(), instant_plus(began, span_ms(limit_ms))))
		return false;
	blocking_begin("a file that another program has open (resource busy or locked)");
	(void)SleepEx(PAUSE_MS, TRUE);
	blocking_end();
	return true;
}

bool platform_file_wait(int failed, struct instant began)
{
	return wait_for_reader(failed, began, PATIENCE_MS);
}

static int translate(DWORD reason)
{
	return reason == ERROR_SUCCESS ? 0 : system_uv_error(reason);
}

static DWORD reason_of(BOOL is_done)
{
	return is_done ? ERROR_SUCCESS : GetLastError();
}

/* --- opening */

HANDLE file_open_waiting(const wchar_t *path, DWORD access, DWORD sharing,
                         SECURITY_ATTRIBUTES *attributes, DWORD disposition, DWORD flags)
{
	const struct instant began = platform_now();
	for (;;) {
		HANDLE file =
		    CreateFileW(path, access, sharing, attributes, disposition, flags, NULL);
		const DWORD reason = GetLastError();
		if (file != INVALID_HANDLE_VALUE || !platform_file_wait(translate(reason), began)) {
			SetLastError(reason);
			return file;
		}
	}
}

int platform_file_open(const char *path, int flags)
{
	const struct instant began = platform_now();
	uv_fs_t request;
	int result;
	do {
		result = uv_fs_open(NULL, &request, path, flags, 0, NULL);
		uv_fs_req_cleanup(&request);
	} while (wait_for_reader(result, began, BRIEF_MS));
	return result;
}

/* Holding the file open for writing is enough: Windows refuses any later open that would exclude an
 * access which another HANDLE has. */
int platform_file_keep_writable(const char *path)
{
	return platform_file_open(path, UV_FS_O_RDWR);
}

/* --- replacing and removing */

static HANDLE open_name(const wchar_t *path)
{
	return CreateFileW(path, DELETE | SYNCHRONIZE, SHARE_ALL, NULL, OPEN_EXISTING,
	                   FILE_FLAG_OPEN_REPARSE_POINT, NULL);
}

static bool replace_posix(const wchar_t *from, const wchar_t *to)
{
	struct rename_info {
		DWORD flags;
		HANDLE directory;
		DWORD name_bytes;
		wchar_t name[TEXT_PATH_UNITS];
	} info = {.flags = FLAG_REPLACE_IF_EXISTS | FLAG_POSIX_SEMANTICS};
	const DWORD length = GetFullPathNameW(to, TEXT_PATH_UNITS, info.name, NULL);
	HANDLE file =
	    length > 0 && length < TEXT_PATH_UNITS ? open_name(from) : INVALID_HANDLE_VALUE;
	if (file == INVALID_HANDLE_VALUE)
		return false;
	info.name_bytes = (DWORD)(length * sizeof *info.name);
	const bool is_done = SetFileInformationByHandle(
	    file, (FILE_INFO_BY_HANDLE_CLASS)RENAME_INFO_EX, &info, sizeof info);
	CloseHandle(file);
	return is_done;
}

/* Renames the file within its directory, to a name that no part of the daemon searches for. */
static DWORD move_aside(const wchar_t *path, wchar_t aside[ASIDE_UNITS])
{
	size_t head = wcslen(path);
	while (head > 0 && wcschr(L"\\/:", path[head - 1]) == NULL)
		head--;
	memcpy(aside, path, head * sizeof *path);
	(void)wide_format(aside + head, ASIDE_UNITS - head, L"removed-%lx-%I64x",
	                  GetCurrentThreadId(), (unsigned long long)platform_now().ns);
	return reason_of(MoveFileExW(path, aside, 0));
}

static bool is_plain_file(const wchar_t *path)
{
	return (GetFileAttributesW(path) & (FILE_ATTRIBUTE_DIRECTORY | FILE_ATTRIBUTE_READONLY)) ==
	       0;
}

/* MoveFileEx fails with "access denied" for any target that is open. POSIX semantics are tried
 * next, and moving the target aside is the last resort: only then is the name briefly without a
 * file. */
DWORD file_replace_once(const wchar_t *from, const wchar_t *to)
{
	wchar_t aside[ASIDE_UNITS];
	DWORD reason = reason_of(MoveFileExW(from, to, MOVEFILE_REPLACE_EXISTING));
	if (reason != ERROR_ACCESS_DENIED || !is_plain_file(to))
		return reason;
	if (replace_posix(from, to))
		return ERROR_SUCCESS;
	reason = move_aside(to, aside);
	if (reason != ERROR_SUCCESS)
		return reason;
	reason = reason_of(MoveFileExW(from, to, 0));
	if (reason == ERROR_SUCCESS)
		(void)DeleteFileW(aside);
	else
		(void)MoveFileExW(aside, to, 0);
	return reason;
}

static DWORD claim_once(const wchar_t *from, const wchar_t *to)
{
	return reason_of(MoveFileExW(from, to, MOVEFILE_WRITE_THROUGH));
}

/* Retries a rename while a file is busy. Readers might hold source and target in turn, so once the
 * source is free it is kept open, which keeps its readers out until the target is free too. */
static int move(const char *from, const char *to, DWORD (*once)(const wchar_t *, const wchar_t *),
                int limit_ms)
{
	const struct instant began = platform_now();
	wchar_t source[TEXT_PATH_UNITS], target[TEXT_PATH_UNITS];
	int failed;
	if (!text_to_wide(from, source, TEXT_PATH_UNITS) ||
	    !text_to_wide(to, target, TEXT_PATH_UNITS))
		return UV_EINVAL;
	HANDLE kept = INVALID_HANDLE_VALUE;
	do {
		failed = translate(once(source, target));
		if (failed == UV_EBUSY && kept == INVALID_HANDLE_VALUE)
			kept = open_name(source);
	} while (wait_for_reader(failed, began, limit_ms));
	if (kept != INVALID_HANDLE_VALUE)
		CloseHandle(kept);
	return failed;
}

int platform_file_rename(const char *from, const char *to)
{
	return move(from, to, file_replace_once, BRIEF_MS);
}

int file_rename_patiently(const char *from, const char *to)
{
	return move(from, to, file_replace_once, PATIENCE_MS);
}

int platform_file_claim(const char *from, const char *to)
{
	return move(from, to, claim_once, PATIENCE_MS);
}

/* Removes the file through libuv, which can also remove a read-only file. */
static int unlink_file(const char *path)
{
	uv_fs_t request;
	const int result = uv_fs_unlink(NULL, &request, path, NULL);
	uv_fs_req_cleanup(&request);
	return result;
}

static int remove_once(const char *path, const wchar_t *wide)
{
	DWORD flags = FLAG_DELETE | FLAG_POSIX_SEMANTICS;
	wchar_t aside[ASIDE_UNITS];
	HANDLE file = open_name(wide);
	if (file == INVALID_HANDLE_VALUE)
		return GetLastError() == ERROR_ACCESS_DENIED ? unlink_file(path)
		                                             : translate(GetLastError());
	const bool is_done = SetFileInformationByHandle(
	    file, (FILE_INFO_BY_HANDLE_CLASS)DISPOSITION_INFO_EX, &flags, sizeof flags);
	const bool is_aside =
	    !is_done && is_plain_file(wide) && move_aside(wide, aside) == ERROR_SUCCESS;
	/* The open HANDLE has kept out any reader that would prevent the deletion. */
	if (is_aside)
		(void)DeleteFileW(aside);
	CloseHandle(file);
	return is_done || is_aside ? 0 : unlink_file(path);
}

int platform_file_remove(const char *path)
{
	const struct instant began = platform_now();
	wchar_t wide[TEXT_PATH_UNITS];
	int failed;
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS))
		return UV_ENOENT;
	do
		failed = remove_once(path, wide);
	while (wait_for_reader(failed, began, BRIEF_MS));
	return failed;
}
