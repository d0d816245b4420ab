#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: GetProcessHandleCount tells how many handles a process has open, so a walk through its
# handles by number can end when that many were found.
# Actual: in wine it succeeds and says 0, of this process and of others. The remedy is to end the
# walk behind a long row of numbers that are free.
# Seen with wine 8.0~repack-4 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_wine

cat >try.c <<'TXT'
#include <stdio.h>
#include <windows.h>

int main(void)
{
	DWORD before = 1, after = 1;
	BOOL works = GetProcessHandleCount(GetCurrentProcess(), &before);
	for (int i = 0; i < 10; i++)
		works = CreateEventA(NULL, FALSE, FALSE, NULL) != NULL && works;
	works = GetProcessHandleCount(GetCurrentProcess(), &after) && works;
	printf("works: %d, handles: %lu, with ten more: %lu\n", works, before, after);
	return 0;
}
TXT
compile -o try.exe try.c
wine try.exe </dev/null >out 2>/dev/null
said=$(tr -d '\r' <out)
echo "$said"
[ "$said" = "works: 1, handles: 0, with ten more: 0" ]
