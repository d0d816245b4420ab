#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: with WINEDEBUG=-all, the output of a program that succeeds under wine is the program's
# own.
# Actual: if a thread is still starting when the program exits, wine now and then adds a line such
# as "wine client error:1a8: sendmsg: Socket operation on non-socket" to standard error. The exit
# code is still 0. A test that compares the output has to leave that line out.
# Seen with wine 8.0~repack-4 of Debian 12, in about 2 of 100 runs.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_wine

cat >try.c <<'TXT'
#include <windows.h>

static DWORD WINAPI rest(void *unused)
{
	Sleep(INFINITE);
	return unused != NULL;
}

int main(void)
{
	for (int i = 0; i < 4; i++)
		CreateThread(NULL, 0, rest, NULL, 0, NULL);
	return 0;
}
TXT
compile -o try.exe try.c
for run in $(seq 3000); do
	setarch -R wine try.exe </dev/null >output 2>&1
	if grep '^wine client error:[0-9a-f]*: sendmsg: ' output; then
		echo "run $run exited with 0 and printed that line"
		exit 0
	fi
done
exit 1
