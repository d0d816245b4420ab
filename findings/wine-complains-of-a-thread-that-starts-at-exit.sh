#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: with WINEDEBUG=-all, the output of a program that succeeds under wine is the program's own.
# Behaviour: if a thread is still starting when the program exits, wine now and then adds a line
# such as "wine client error:1a8: sendmsg: Socket operation on non-socket" to standard error. The
# exit code is still 0. A test that compares the output has to leave that line out.
# Seen 2027-01-08 with wine 8.0~repack-4 and gcc-mingw-w64-x86-64 12.2.0-14+25.2 of Debian 12, in
# about 2 of 100 runs.
set -eu

{ command -v wine && command -v x86_64-w64-mingw32-gcc; } >/dev/null ||
	apt-get install -y -qq --no-install-recommends wine=8.0~repack-4 wine64=8.0~repack-4 \
		gcc-mingw-w64-x86-64=12.2.0-14+25.2 >/dev/null

work=$(mktemp -d)
export WINEPREFIX="$work/prefix" WINEARCH=win64 WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml='
unset DISPLAY
trap 'wineserver -k >/dev/null 2>&1 || true; rm -rf "$work"' EXIT

cat >"$work/try.c" <<'TXT'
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
cd "$work"
x86_64-w64-mingw32-gcc -o try.exe try.c
wineboot --init </dev/null >/dev/null 2>&1
for run in $(seq 3000); do
	setarch -R wine try.exe </dev/null >output 2>&1
	if grep '^wine client error:[0-9a-f]*: sendmsg: ' output; then
		echo "run $run exited with 0 and printed that line"
		exit 0
	fi
done
exit 1
