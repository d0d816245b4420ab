/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The settings of services that wine forgets. It stores no recovery actions; here the daemon's
 * service has the one that `service install` sets, unless a test has removed it. And a change of
 * any setting erases the dependencies, unless it repeats them.
 */
#include "tests/windows/stand_ins/habits.h"

/* Wine cannot name the service of a handle. Our programs change the one that they opened last. */
static wchar_t last_key[MAX_PATH + 64];

static SC_HANDLE WINAPI open_service(SC_HANDLE manager, const wchar_t *name, DWORD access)
{
	if ((access & SERVICE_CHANGE_CONFIG) != 0)
		wcsncat(wcscpy(last_key, L"System\\CurrentControlSet\\Services\\"), name, MAX_PATH);
	return OpenServiceW(manager, name, access);
}

static BOOL WINAPI change_service(SC_HANDLE service, DWORD type, DWORD start, DWORD errors,
                                  const wchar_t *line, const wchar_t *group, DWORD *tag,
                                  const wchar_t *needs, const wchar_t *account,
                                  const wchar_t *password, const wchar_t *title)
{
	wchar_t present[1024];
	if (needs == NULL &&
	    RegGetValueW(HKEY_LOCAL_MACHINE, last_key, L"DependOnService", RRF_RT_REG_MULTI_SZ,
	                 NULL, present, &(DWORD){sizeof present}) == ERROR_SUCCESS)
		needs = present;
	return ChangeServiceConfigW(service, type, start, errors, line, group, tag, needs, account,
	                            password, title);
}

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

void services_begin(void)
{
	imports_replace("advapi32.dll", "OpenServiceW", open_service);
	imports_replace("advapi32.dll", "ChangeServiceConfigW", change_service);
	imports_replace("advapi32.dll", "QueryServiceConfig2W", query_setting);
}
