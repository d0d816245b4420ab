/* SPDX-License-Identifier: Apache-2.0 */
/*
 * CreateProcess reads the program, so it waits while the system's disk is stalled. A frozen file
 * system cannot show that, because it stops only writes.
 */
#include "tests/windows/stand_ins/habits.h"

enum { POLL_MS = 20 };

static BOOL WINAPI create_process(const wchar_t *program, wchar_t *line,
                                  SECURITY_ATTRIBUTES *process_rights,
                                  SECURITY_ATTRIBUTES *thread_rights, BOOL inherits, DWORD flags,
                                  void *environment, const wchar_t *directory,
                                  STARTUPINFOW *startup, PROCESS_INFORMATION *made)
{
	while (GetFileAttributesA("C:\\lab\\stalled") != INVALID_FILE_ATTRIBUTES)
		Sleep(POLL_MS);
	return CreateProcessW(program, line, process_rights, thread_rights, inherits, flags,
	                      environment, directory, startup, made);
}

void stalling_begin(void)
{
	imports_replace("kernel32.dll", "CreateProcessW", create_process);
}
