/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shared memory as mapped files. The system refuses to delete a file that somebody has mapped, but
 * renames it: what is forgotten gets another name, and is deleted when the next one is forgotten.
 */
#include "daemon/platform/shared.h"

#include <stdint.h>
#include <stdio.h>
#include <windows.h>

#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/text.h"

/* Forgotten files that somebody may still have; a worker and the guard have one each. */
enum { FORGOTTEN_MAX = 8 };

/* Kept in memory as long as there is room: nobody needs it after a power cut. */
static HANDLE open_file(const char *path, DWORD disposition)
{
	wchar_t wide[TEXT_PATH_UNITS];
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS)) {
		SetLastError(ERROR_FILENAME_EXCED_RANGE);
		return INVALID_HANDLE_VALUE;
	}
	return CreateFileW(wide, GENERIC_READ | GENERIC_WRITE,
	                   FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, NULL,
	                   disposition, FILE_ATTRIBUTE_TEMPORARY | FILE_FLAG_OPEN_REPARSE_POINT,
	                   NULL);
}

static bool is_link(HANDLE file)
{
	BY_HANDLE_FILE_INFORMATION facts;
	return !GetFileInformationByHandle(file, &facts) ||
	       (facts.dwFileAttributes & FILE_ATTRIBUTE_REPARSE_POINT) != 0;
}

static uint64_t size_of(HANDLE file)
{
	LARGE_INTEGER size;
	return GetFileSizeEx(file, &size) ? (uint64_t)size.QuadPart : 0;
}

/* A mapping makes the file as long as itself, with all its space. */
static void *map(HANDLE file, size_t size)
{
	HANDLE section = CreateFileMappingW(file, NULL, PAGE_READWRITE,
	                                    (DWORD)((uint64_t)size >> 32), (DWORD)size, NULL);
	void *mapped = section == NULL ? NULL : MapViewOfFile(section, FILE_MAP_WRITE, 0, 0, size);
	const DWORD reason = GetLastError();
	if (section != NULL)
		CloseHandle(section);
	SetLastError(reason);
	return mapped;
}

enum code platform_shared_open(const char *path, size_t size, void **memory, bool *is_cut,
                               struct error *error)
{
	enum code code = CODE_OK;
	HANDLE file = open_file(path, OPEN_ALWAYS);
	if (file == INVALID_HANDLE_VALUE)
		return system_failure(error, GetLastError(), "%s", path);
	if (is_link(file)) {
		code = error_set(error, CODE_DENIED,
		                 "%s: is a link, which is not followed: remove it", path);
	} else {
		*is_cut = size_of(file) < size;
		*memory = map(file, size);
		code =
		    *memory == NULL ? system_failure(error, GetLastError(), "%s", path) : CODE_OK;
	}
	CloseHandle(file);
	return code;
}

enum code platform_shared_find(const char *path, size_t size, void **memory, struct error *error)
{
	HANDLE file = open_file(path, OPEN_EXISTING);
	void *mapped = NULL;
	if (file == INVALID_HANDLE_VALUE && GetLastError() != ERROR_FILE_NOT_FOUND &&
	    GetLastError() != ERROR_PATH_NOT_FOUND)
		return system_failure(error, GetLastError(), "%s", path);
	if (file != INVALID_HANDLE_VALUE) {
		if (!is_link(file) && size_of(file) == size)
			mapped = map(file, size);
		CloseHandle(file);
	}
	if (mapped == NULL)
		return error_set(error, CODE_NOT_FOUND, "%s: nothing that can be used", path);
	*memory = mapped;
	return CODE_OK;
}

enum code platform_shared_forget(const char *path, struct error *error)
{
	wchar_t wide[TEXT_PATH_UNITS], aside[TEXT_PATH_UNITS + 16];
	bool is_done = false;
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS))
		return error_set(error, CODE_TOO_LARGE, "%s: the path is too long", path);
	for (int i = 0; i < FORGOTTEN_MAX; i++) {
		(void)text_format(aside, TEXT_PATH_UNITS + 16, L"%ls.old%d", wide, i);
		(void)DeleteFileW(aside);
		if (!is_done && MoveFileExW(wide, aside, 0)) {
			is_done = true;
			(void)DeleteFileW(aside);
		}
	}
	return is_done ? CODE_OK : system_failure(error, GetLastError(), "%s: remove", path);
}

void platform_shared_close(void *memory, size_t size)
{
	(void)size;
	if (memory != NULL)
		UnmapViewOfFile(memory);
}
