/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the files open that scanning.c hands over, each until its time has come.
 *
 * `scanner start` starts the scanner in the background, and ends when the scanner is ready.
 */
#include "tests/windows/stand_ins/habits.h"

static const char READY[] = "Global\\lab-scanner-ready";
enum { PATIENCE_MS = 60000 };

static int start(void)
{
	char program[MAX_PATH];
	STARTUPINFOA startup = {.cb = sizeof startup};
	PROCESS_INFORMATION made;
	HANDLE ready = CreateEventA(NULL, TRUE, FALSE, READY);
	GetModuleFileNameA(NULL, program, sizeof program);
	return CreateProcessA(program, NULL, NULL, NULL, FALSE, DETACHED_PROCESS, NULL, "C:\\",
	                      &startup, &made) &&
	               WaitForSingleObject(ready, PATIENCE_MS) == WAIT_OBJECT_0
	           ? 0
	           : 1;
}

static int serve(void)
{
	struct scanned_file file;
	DWORD size;
	HANDLE mailslot = CreateMailslotA(SCANNER_MAILSLOT, 0, MAILSLOT_WAIT_FOREVER, NULL);
	HANDLE memory = CreateFileMappingA(INVALID_HANDLE_VALUE, NULL, PAGE_READWRITE, 0,
	                                   sizeof(DWORD), SCANNER_ID);
	DWORD *id = MapViewOfFile(memory, FILE_MAP_WRITE, 0, 0, sizeof *id);
	if (mailslot == INVALID_HANDLE_VALUE || id == NULL)
		return 1;
	*id = GetCurrentProcessId();
	SetEvent(CreateEventA(NULL, TRUE, FALSE, READY));
	while (ReadFile(mailslot, &file, sizeof file, &size, NULL)) {
		const ULONGLONG now = GetTickCount64();
		if (file.until > now)
			Sleep((DWORD)(file.until - now));
		CloseHandle(file.handle);
	}
	return 1;
}

int main(int count, char **words)
{
	(void)words;
	return count > 1 ? start() : serve();
}
