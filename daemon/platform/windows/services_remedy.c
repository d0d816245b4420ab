/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is done against what is wrong with a service: by administrators, and by `install`.
 */
#include <stdio.h>

#include "daemon/platform/services.h"
#include "daemon/platform/windows/scm.h"
#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/text.h"

/* The name of the service stands between the two. Some faults do not exist here. In Windows
 * PowerShell, `sc` without the suffix writes a file. */
static const struct {
	const char *before, *after;
} remedies[SERVICE_FAULTS] = {
    [SERVICE_FAULT_RUNS] = {"sc.exe stop \"", "\""},
    [SERVICE_FAULT_BARRED] = {"sc.exe config \"", "\" start= demand"},
    [SERVICE_FAULT_HOLLOW] = {"see \"", "\""},
    [SERVICE_FAULT_OUTDATED] = {"sc.exe qc \"", "\""},
    [SERVICE_FAULT_RESTARTED] = {"sc.exe failure \"", "\" reset= 0 actions= \"\""},
    [SERVICE_FAULT_SILENT] = {"sc.exe query \"", "\""},
};

void services_remedy(enum service_fault fault, const char *name, char out[SERVICE_REMEDY_BYTES])
{
	wchar_t wide[SCM_NAME_UNITS];
	char title[SERVICE_NAME_BYTES] = "";
	if (scm_name_of(name, wide))
		(void)text_from_wide(wide, title, sizeof title);
	(void)snprintf(out, SERVICE_REMEDY_BYTES, "%s%s%s", remedies[fault].before, title,
	               remedies[fault].after);
}

enum code services_set_manual(const char *name, struct error *error)
{
	const DWORD same = SERVICE_NO_CHANGE;
	wchar_t wide[SCM_NAME_UNITS];
	if (!scm_name_of(name, wide))
		return error_set(error, CODE_INVALID, "%s: no service can have this name", name);
	SC_HANDLE manager = OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT);
	SC_HANDLE service =
	    manager == NULL ? NULL : OpenServiceW(manager, wide, SERVICE_CHANGE_CONFIG);
	const bool is_done =
	    service != NULL && ChangeServiceConfigW(service, same, SERVICE_DEMAND_START, same, NULL,
	                                            NULL, NULL, NULL, NULL, NULL, NULL);
	const DWORD reason = GetLastError();
	if (service != NULL)
		CloseServiceHandle(service);
	if (manager != NULL)
		CloseServiceHandle(manager);
	return is_done ? CODE_OK
	               : system_failure(error, reason, "%s: cannot change its start type", name);
}
