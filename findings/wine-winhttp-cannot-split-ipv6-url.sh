#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: WinHttpCrackUrl splits a URL with an IPv6 address in brackets, so that its host and port
# can be given to WinHttpConnect.
# Behaviour: wine ends the host at the first colon. The call succeeds, with "[" as the host and
# without the port. What helps is to split the URL yourself: WinHttpConnect takes "[::1]".
# Seen 2027-01-04 with wine 8.0~repack-4 and gcc-mingw-w64-x86-64 12.2.0-14+25.2 of Debian 12.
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

#include <stdio.h>
#include <winhttp.h>

int main(void)
{
	wchar_t host[64] = L"";
	URL_COMPONENTS parts = {.dwStructSize = sizeof parts, .lpszHostName = host,
	                        .dwHostNameLength = 64};
	const BOOL is_done = WinHttpCrackUrl(L"http://[::1]:8080/health", 0, 0, &parts);
	printf("result %d, host %ls, port %u\n", is_done, host, parts.nPort);
	return 0;
}
TXT
cd "$work"
x86_64-w64-mingw32-gcc -o try.exe try.c -lwinhttp
wineboot --init </dev/null >/dev/null 2>&1
wine try.exe </dev/null >said 2>/dev/null
cat said
grep -q 'result 1, host \[, ' said
