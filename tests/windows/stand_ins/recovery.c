/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Wine stores no recovery actions. Here the daemon's service has the one that `service install`
 * sets, unless a test has removed it. Nothing carries it out.
 */
#include "tests/windows/stand_ins/habits.h"

static bool is_daemon(SC_HANDLE service)
{
	union {
		QUERY_SERVICE_CONFIGW config;
		BYTE bytes[8192];
	} found;
	DWORD size;
	return QueryServiceConfigW(service, &found.config, sizeof found, &size) &&
	       wcscmp(found.config.lpDisplayName, L"failoverd") == 0;
}

static BOOL WINAPI query_setting(SC_HANDLE service, DWORD level, BYTE *out, DWORD size,
                                 DWORD *needed)
{
	static SC_ACTION restart = {SC_ACTION_RESTART, 1000};
	if (level != SERVICE_CONFIG_FAILURE_ACTIONS || !is_daemon(service))
		return QueryServiceConfig2W(service, level, out, size, needed);
	*(SERVICE_FAILURE_ACTIONSW *)out = (SERVICE_FAILURE_ACTIONSW){
	    .cActions = GetFileAttributesA("C:\\lab\\no-recovery") == INVALID_FILE_ATTRIBUTES,
	    .lpsaActions = &restart};
	return TRUE;
}

void recovery_begin(void)
{
	imports_replace("advapi32.dll", "QueryServiceConfig2W", query_setting);
}
