#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: QueryServiceConfig returns the dependencies with which a service was created.
# Behaviour: in wine it succeeds and returns none, although they are stored: the value
# DependOnService in the registry has them. Output: "config: '', registry: 'db'".
# Seen 2026-12-26 with wine 8.0~repack-4 and gcc-mingw-w64-x86-64 12.2.0-14+25.2 of Debian 12.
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
	static union {
		QUERY_SERVICE_CONFIGA config;
		char room[8192];
	} answer;
	char stored[64] = "";
	DWORD size;
	SC_HANDLE service = CreateServiceA(
	    OpenSCManagerA(NULL, NULL, SC_MANAGER_ALL_ACCESS), "front", NULL, SERVICE_ALL_ACCESS,
	    SERVICE_WIN32_OWN_PROCESS, SERVICE_DEMAND_START, SERVICE_ERROR_NORMAL, "C:\\front.exe",
	    NULL, NULL, "db\0", NULL, NULL);
	if (service == NULL || !QueryServiceConfigA(service, &answer.config, sizeof answer, &size))
		return 1;
	size = sizeof stored;
	RegGetValueA(HKEY_LOCAL_MACHINE, "SYSTEM\\CurrentControlSet\\Services\\front",
	             "DependOnService", RRF_RT_REG_MULTI_SZ, NULL, stored, &size);
	printf("config: '%s', registry: '%s'\n",
	       answer.config.lpDependencies ? answer.config.lpDependencies : "", stored);
	return 0;
}
TXT
x86_64-w64-mingw32-gcc -o "$work/try.exe" "$work/try.c"
wineboot --init </dev/null >/dev/null 2>&1
wine "$work/try.exe" </dev/null >"$work/out" 2>/dev/null
said=$(tr -d '\r' <"$work/out")
echo "$said"
[ "$said" = "config: '', registry: 'db'" ]
