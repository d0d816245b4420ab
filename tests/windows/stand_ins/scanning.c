/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A virus scanner, an indexer or a backup opens each file that has just been written. Here the
 * writer opens the file itself and hands the handle to scanner.exe. So the file is always open
 * before the writer's next step, and stays open when the writer ends.
 */
#include "tests/windows/stand_ins/habits.h"

#include <stdlib.h>
#include <string.h>

/* LAB_SCAN_MS in the environment overrides this; 0 switches the scanner off. */
enum { SCAN_MS = 300 };

static ULONGLONG scan_ms(void)
{
	char text[16];
	return GetEnvironmentVariableA("LAB_SCAN_MS", text, sizeof text) > 0
	           ? (ULONGLONG)strtoul(text, NULL, 10)
	           : SCAN_MS;
}

static HANDLE open_scanner(void)
{
	HANDLE memory = OpenFileMappingA(FILE_MAP_READ, FALSE, SCANNER_ID);
	if (memory == NULL)
		return NULL;
	const DWORD *id = MapViewOfFile(memory, FILE_MAP_READ, 0, 0, sizeof *id);
	HANDLE scanner = OpenProcess(PROCESS_DUP_HANDLE, FALSE, *id);
	UnmapViewOfFile(id);
	CloseHandle(memory);
	return scanner;
}

static void hand_to_scanner(HANDLE file)
{
	struct scanned_file message = {.until = GetTickCount64() + scan_ms()};
	HANDLE scanner = open_scanner();
	DWORD written;
	if (scanner == NULL)
		return;
	HANDLE mailslot =
	    CreateFileA(SCANNER_MAILSLOT, GENERIC_WRITE, FILE_SHARE_READ | FILE_SHARE_WRITE, NULL,
	                OPEN_EXISTING, 0, NULL);
	if (DuplicateHandle(GetCurrentProcess(), file, scanner, &message.handle, 0, FALSE,
	                    DUPLICATE_SAME_ACCESS) &&
	    !WriteFile(mailslot, &message, sizeof message, &written, NULL))
		abort();
	CloseHandle(mailslot);
	CloseHandle(scanner);
}

static void scan(const wchar_t *path)
{
	const DWORD error = GetLastError();
	HANDLE file =
	    CreateFileW(path, GENERIC_READ, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE,
	                NULL, OPEN_EXISTING, 0, NULL);
	if (file != INVALID_HANDLE_VALUE) {
		hand_to_scanner(file);
		CloseHandle(file);
	}
	SetLastError(error);
}

static bool is_on_disk(HANDLE file)
{
	const DWORD error = GetLastError();
	const bool is_file = file != INVALID_HANDLE_VALUE && GetFileType(file) == FILE_TYPE_DISK;
	SetLastError(error);
	return is_file;
}

static HANDLE WINAPI create_file(const wchar_t *path, DWORD access, DWORD shares,
                                 SECURITY_ATTRIBUTES *rights, DWORD disposition, DWORD flags,
                                 HANDLE model)
{
	const DWORD writes = GENERIC_WRITE | GENERIC_ALL | FILE_WRITE_DATA | FILE_APPEND_DATA;
	HANDLE file = CreateFileW(path, access, shares, rights, disposition, flags, model);
	if ((access & writes) != 0 && is_on_disk(file))
		scan(path);
	return file;
}

static BOOL WINAPI move_file(const wchar_t *from, const wchar_t *to, DWORD flags)
{
	if (!MoveFileExW(from, to, flags))
		return FALSE;
	if (to != NULL)
		scan(to);
	return TRUE;
}

/* A unit test removes its directory at once, which an open file would prevent. */
static bool is_unit_test(void)
{
	char program[MAX_PATH] = "";
	GetModuleFileNameA(NULL, program, sizeof program);
	const char *name = strrchr(program, '\\');
	return name != NULL && strncmp(name + 1, "test_", strlen("test_")) == 0;
}

void scanning_begin(void)
{
	if (scan_ms() == 0 || is_unit_test())
		return;
	imports_replace("kernel32.dll", "CreateFileW", create_file);
	imports_replace("kernel32.dll", "MoveFileExW", move_file);
}
