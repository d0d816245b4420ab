#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: a program without a console, such as a service, gets a standard error to write to by
# freopen(FILE, "w", stderr).
# Actual: in wine freopen returns NULL where the process was started without that handle, and works
# where it had one. The remedy is to open the file again, and _dup2 it onto the number 2.
# Seen with wine 8.0~repack-4 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_wine

cat >try.c <<'TXT'
#include <stdio.h>
#include <string.h>
#include <windows.h>

/* Starts itself with standard handles or without; that one exits with 1 if freopen worked. */
static DWORD run(const char *self, BOOL with)
{
	char line[MAX_PATH + 16];
	DWORD code = 99;
	PROCESS_INFORMATION made;
	STARTUPINFOA info = {.cb = sizeof info, .dwFlags = STARTF_USESTDHANDLES};
	if (with)
		info.hStdInput = info.hStdOutput = info.hStdError =
		    GetStdHandle(STD_OUTPUT_HANDLE);
	snprintf(line, sizeof line, "\"%s\" child", self);
	if (!CreateProcessA(self, line, NULL, NULL, TRUE, DETACHED_PROCESS, NULL, NULL, &info,
	                    &made))
		return code;
	WaitForSingleObject(made.hProcess, INFINITE);
	GetExitCodeProcess(made.hProcess, &code);
	return code;
}

int main(int argc, char **argv)
{
	char self[MAX_PATH];
	if (argc > 1)
		return freopen("NUL", "w", stderr) != NULL;
	GetModuleFileNameA(NULL, self, sizeof self);
	printf("with handles: %lu, without: %lu\n", run(self, TRUE), run(self, FALSE));
	return 0;
}
TXT
compile -o try.exe try.c
wine try.exe </dev/null >out 2>/dev/null
said=$(tr -d '\r' <out)
echo "freopen worked (1) or not (0): $said"
[ "$said" = "with handles: 1, without: 0" ]
