#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: WinHttpCrackUrl splits a URL with an IPv6 address in brackets, so that its host and port
# can be given to WinHttpConnect.
# Actual: wine ends the host at the first colon. The call succeeds, with "[" as the host and without
# the port. The remedy is to split the URL yourself: WinHttpConnect takes "[::1]".
# Seen with wine 8.0~repack-4 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_wine

cat >try.c <<'TXT'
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
compile -o try.exe try.c -lwinhttp
wine try.exe </dev/null >said 2>/dev/null
cat said
grep -q 'result 1, host \[, ' said
