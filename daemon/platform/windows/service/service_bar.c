/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows refuses every start of a disabled service: by hand, at boot, or for a dependant. A value
 * in the service's registry key tells the daemon's bar from an administrator's. The value stays
 * while the bar is lifted, since a monitor may be about to disable the service again.
 */
#include <windows.h>

#include "daemon/platform/service_reserve.h"
#include "daemon/platform/windows/service/iis.h"
#include "daemon/platform/windows/service/scm.h"
#include "daemon/platform/windows/system.h"

static const wchar_t MARK[] = L"DisabledByFailoverd";

static bool has_number(const wchar_t *name, const wchar_t *value, DWORD wanted)
{
	DWORD found;
	return scm_read_setting(name, value, RRF_RT_REG_DWORD, &found, sizeof found) == NO_ERROR &&
	       found == wanted;
}

static bool set_mark(const wchar_t *name, DWORD is_set)
{
	return RegSetKeyValueW(HKEY_LOCAL_MACHINE, scm_key_of(name).text, MARK, REG_DWORD, &is_set,
	                       sizeof is_set) == NO_ERROR;
}

static void set_start_type(SC_HANDLE manager, const wchar_t *name, DWORD type)
{
	SC_HANDLE service = OpenServiceW(manager, name, SERVICE_CHANGE_CONFIG);
	if (service == NULL)
		return;
	(void)scm_set_start_type(service, type);
	CloseServiceHandle(service);
}

bool scm_was_barred(const wchar_t *name)
{
	return has_number(name, MARK, true);
}

void scm_lift_bar(SC_HANDLE manager, const wchar_t *name)
{
	if (scm_was_barred(name) && has_number(name, L"Start", SERVICE_DISABLED))
		set_start_type(manager, name, SERVICE_DEMAND_START);
}

static void give_back(SC_HANDLE manager, const wchar_t *name)
{
	scm_lift_bar(manager, name);
	if (scm_was_barred(name) && !has_number(name, L"Start", SERVICE_DISABLED))
		(void)set_mark(name, false);
}

/* Only a service that is set to Manual is barred, so lifting the bar restores its start type. */
void service_bar(const char *name, bool is_barred)
{
	wchar_t wide[SCM_NAME_UNITS];
	if (iis_is_unit(name) || !scm_name_of(name, wide))
		return;
	SC_HANDLE manager = OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT);
	if (manager == NULL)
		return;
	if (!is_barred)
		give_back(manager, wide);
	else if (has_number(wide, L"Start", SERVICE_DEMAND_START) && set_mark(wide, true))
		set_start_type(manager, wide, SERVICE_DISABLED);
	CloseServiceHandle(manager);
}
