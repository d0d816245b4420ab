#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: QueryServiceConfig returns the dependencies with which a service was created.
# Actual: in wine it succeeds and returns none, although they are stored: the value DependOnService
# in the registry has them. Output: "config: '', registry: 'db'".
# Seen with wine 8.0~repack-4 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_wine

cat >try.c <<'TXT'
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
compile -o try.exe try.c
wine try.exe </dev/null >out 2>/dev/null
said=$(tr -d '\r' <out)
echo "$said"
[ "$said" = "config: '', registry: 'db'" ]
