/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Names, states and processes of services.
 */
#include "daemon/platform/windows/scm.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/unit.h"
#include "daemon/platform/windows/privilege.h"
#include "daemon/platform/windows/text.h"

static const char ENDING[] = ".service";

enum { NEEDS_BYTES = 4096 };

static bool is_escape(const char *at)
{
	static const char digits[] = "0123456789abcdefABCDEF";
	return at[0] == '\\' && at[1] == 'x' && at[2] != '\0' && strchr(digits, at[2]) != NULL &&
	       at[3] != '\0' && strchr(digits, at[3]) != NULL;
}

bool scm_name_of(const char *unit, wchar_t name[SCM_NAME_UNITS])
{
	char text[SERVICE_ID_BYTES];
	size_t length = strlen(unit), used = 0;
	const size_t ending = sizeof ENDING - 1;
	if (length >= SERVICE_ID_BYTES)
		return false;
	if (length > ending && strcmp(unit + length - ending, ENDING) == 0)
		length -= ending;
	for (size_t i = 0; i < length;) {
		const bool is_escaped = is_escape(unit + i);
		const char digits[3] = {unit[i + 2 * is_escaped], unit[i + 3 * is_escaped], '\0'};
		text[used++] = is_escaped ? (char)strtol(digits, NULL, 16) : unit[i];
		i += is_escaped ? 4 : 1;
	}
	text[used] = '\0';
	return text_to_wide(text, name, SCM_NAME_UNITS) && name[0] != L'\0' &&
	       wcspbrk(name, L"/\\") == NULL;
}

bool scm_unit_of(const wchar_t *name, char unit[SERVICE_ID_BYTES])
{
	char text[SERVICE_ID_BYTES];
	unit[0] = '\0';
	return text_from_wide(name, text, sizeof text) && unit_of_service(text, unit);
}

bool scm_query(SC_HANDLE service, SERVICE_STATUS_PROCESS *status)
{
	DWORD size;
	memset(status, 0, sizeof *status);
	return QueryServiceStatusEx(service, SC_STATUS_PROCESS_INFO, (BYTE *)status, sizeof *status,
	                            &size);
}

/* That of another account takes a privilege, which only SYSTEM has switched on from the start. */
static HANDLE open_process(DWORD pid, DWORD access)
{
	HANDLE process = OpenProcess(access, FALSE, pid);
	if (process != NULL || GetLastError() != ERROR_ACCESS_DENIED)
		return process;
	(void)privilege_take(SE_DEBUG_NAME);
	return OpenProcess(access, FALSE, pid);
}

bool scm_has_died(const SERVICE_STATUS_PROCESS *status)
{
	if (status->dwProcessId == 0)
		return false;
	HANDLE process = open_process(status->dwProcessId, SYNCHRONIZE);
	if (process == NULL)
		return GetLastError() == ERROR_INVALID_PARAMETER;
	const bool has_died = WaitForSingleObject(process, 0) == WAIT_OBJECT_0;
	CloseHandle(process);
	return has_died;
}

/* Its number may have gone to another process before it was opened: if the manager still names it,
 * it has not. */
HANDLE scm_process(SC_HANDLE service, const SERVICE_STATUS_PROCESS *status, DWORD access)
{
	SERVICE_STATUS_PROCESS again;
	if (status->dwProcessId == 0 ||
	    (status->dwServiceType & SERVICE_WIN32_SHARE_PROCESS) == SERVICE_WIN32_SHARE_PROCESS)
		return NULL;
	HANDLE process = open_process(status->dwProcessId, access);
	if (process == NULL ||
	    (scm_query(service, &again) && again.dwProcessId == status->dwProcessId))
		return process;
	CloseHandle(process);
	return NULL;
}

/* From where the manager has it: it is asked nothing for each of some hundred services. */
wchar_t *scm_copy_needs(const wchar_t *name)
{
	wchar_t key[SCM_NAME_UNITS + 64], *needs = calloc(1, NEEDS_BYTES);
	DWORD size = NEEDS_BYTES;
	(void)text_format(key, SCM_NAME_UNITS + 64, L"SYSTEM\\CurrentControlSet\\Services\\%ls",
	                  name);
	/* Most need nothing, and have no such value. */
	if (needs != NULL && RegGetValueW(HKEY_LOCAL_MACHINE, key, L"DependOnService",
	                                  RRF_RT_REG_MULTI_SZ, NULL, needs, &size) != NO_ERROR)
		needs[0] = L'\0';
	return needs;
}
