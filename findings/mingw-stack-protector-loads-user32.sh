#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: the stack protector costs a few instructions in each function, and nothing at the start.
# Behaviour: gcc's library for it draws its random word through CryptAcquireContext before main. In
# wine that loads rsaenh.dll, and with it crypt32.dll and user32.dll, which the program never names;
# a small program takes about twice as long to start. What helps is to fill __stack_chk_guard from
# RtlGenRandom in an earlier constructor: the library then leaves it alone.
# Seen 2026-12-25 with wine 8.0~repack-4 and gcc-mingw-w64-x86-64 12.2.0-14+25.2 of Debian 12.
set -eu

{ command -v wine && command -v x86_64-w64-mingw32-gcc; } >/dev/null ||
	apt-get install -y -qq --no-install-recommends wine=8.0~repack-4 wine64=8.0~repack-4 \
		gcc-mingw-w64-x86-64=12.2.0-14+25.2 >/dev/null

work=$(mktemp -d)
export WINEPREFIX="$work/prefix" WINEARCH=win64 WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml='
unset DISPLAY
trap 'wineserver -k >/dev/null 2>&1 || true; rm -rf "$work"' EXIT

cat >"$work/try.c" <<'TXT'
#include <stdio.h>
#include <windows.h>

int main(void)
{
	puts(GetModuleHandleA("user32.dll") != NULL ? "loaded" : "absent");
	return 0;
}
TXT
wineboot --init </dev/null >/dev/null 2>&1

user32_with() {
	x86_64-w64-mingw32-gcc -static "$1" -o "$work/try.exe" "$work/try.c"
	wine "$work/try.exe" </dev/null >"$work/out" 2>/dev/null
	tr -d '\r' <"$work/out"
}
said="without: $(user32_with -fno-stack-protector), with: $(user32_with -fstack-protector-all)"
echo "$said"
[ "$said" = "without: absent, with: loaded" ]
