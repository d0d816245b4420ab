/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the service control manager knows about the programs that roles start; remedies; and the
 * registry.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <windows.h>
#include <wchar.h>

#include "config/command.h"
#include "config/service.h"
#include "daemon/platform/service_check.h"
#include "daemon/platform/windows/scm.h"
#include "daemon/platform/windows/system.h"

enum { CONFIG_BYTES = 8 * 1024 /* the limit of QueryServiceConfigW */ };

/* One service. */

static bool is_restarted(SC_HANDLE handle)
{
	union {
		SERVICE_FAILURE_ACTIONSW actions;
		BYTE room[CONFIG_BYTES];
	} answer;
	DWORD size;
	if (!QueryServiceConfig2W(handle, SERVICE_CONFIG_FAILURE_ACTIONS, answer.room,
	                          sizeof answer, &size))
		return false;
	for (DWORD i = 0; i < answer.actions.cActions; i++)
		if (answer.actions.lpsaActions[i].Type == SC_ACTION_RESTART)
			return true;
	return false;
}

static void describe(const wchar_t *name, SC_HANDLE handle, const QUERY_SERVICE_CONFIGW *config,
                     struct service *service)
{
	SERVICE_STATUS_PROCESS status;
	char title[SERVICE_NAME_BYTES];
	(void)scm_unit_of(name, service->name);
	(void)text_from_wide(name, title, sizeof title);
	service->is_active = scm_query(handle, &status) && status.dwCurrentState != SERVICE_STOPPED;
	service->is_masked = config->dwStartType == SERVICE_DISABLED;
	service->is_restarted = is_restarted(handle);
	service->is_automatic = config->dwStartType == SERVICE_AUTO_START;
	if (service->is_automatic)
		(void)snprintf(service->wanted_by, sizeof service->wanted_by, "Windows");
	(void)snprintf(service->remedy, sizeof service->remedy,
	               "sc.exe config \"%s\" start= demand", title);
}

/* The path may be in quotation marks, and arguments may follow. */
static bool runs(const wchar_t *line, const wchar_t *program)
{
	const size_t length = wcslen(program);
	const bool is_quoted = *line == L'"';
	line += is_quoted;
	return _wcsnicmp(line, program, length) == 0 &&
	       (line[length] == L'\0' || line[length] == (is_quoted ? L'"' : L' '));
}

struct search {
	SC_HANDLE manager;
	const wchar_t *program; /* NULL: whatever it runs */
	void (*found)(void *context, const struct service *service);
	void *context;
};

static void look_at(const struct search *search, const wchar_t *name)
{
	union {
		QUERY_SERVICE_CONFIGW config;
		BYTE room[CONFIG_BYTES];
	} answer;
	DWORD size;
	struct service service = {.is_named = search->program == NULL};
	SC_HANDLE handle =
	    OpenServiceW(search->manager, name, SERVICE_QUERY_CONFIG | SERVICE_QUERY_STATUS);
	const bool is_known =
	    handle != NULL && QueryServiceConfigW(handle, &answer.config, sizeof answer, &size);
	if (is_known)
		describe(name, handle, &answer.config, &service);
	else
		(void)scm_unit_of(name, service.name);
	service.is_absent = !is_known;
	if (handle != NULL)
		CloseServiceHandle(handle);
	if (search->program == NULL ||
	    (is_known && runs(answer.config.lpBinaryPathName, search->program)))
		search->found(search->context, &service);
}

/* All of them. */

static void look_at_all(const struct search *search)
{
	DWORD size = 0, more, count = 0;
	(void)EnumServicesStatusExW(search->manager, SC_ENUM_PROCESS_INFO, SERVICE_WIN32,
	                            SERVICE_STATE_ALL, NULL, 0, &size, &count, NULL, NULL);
	ENUM_SERVICE_STATUS_PROCESSW *all = malloc(size);
	if (all != NULL &&
	    EnumServicesStatusExW(search->manager, SC_ENUM_PROCESS_INFO, SERVICE_WIN32,
	                          SERVICE_STATE_ALL, (BYTE *)all, size, &more, &count, NULL, NULL))
		for (DWORD i = 0; i < count; i++)
			look_at(search, all[i].lpServiceName);
	free(all);
}

/* "failoverd internal unit start NAME", "sc.exe start NAME", "net.exe start NAME". */
static const char *name_in(const struct command *command)
{
	static const char *const programs[] = {COMMAND_SELF, "sc.exe", "net.exe"};
	const char *program = command->words;
	const char *last = strrchr(program, '\\');
	const unsigned verb = strcmp(program, COMMAND_SELF) == 0 ? 3 : 1;
	program = last == NULL ? program : last + 1;
	if (command->word_count < verb + 2 || strcmp(command_word(command, verb), "start") != 0)
		return NULL;
	for (size_t i = 0; i < sizeof programs / sizeof *programs; i++)
		if (_stricmp(program, programs[i]) == 0)
			return command_word(command, verb + 1);
	return NULL;
}

void services_of(const struct command *command,
                 void (*found)(void *context, const struct service *service), void *context)
{
	wchar_t name[SCM_NAME_UNITS], program[TEXT_PATH_UNITS];
	const char *named = name_in(command);
	struct search search = {.found = found, .context = context};
	if (command->word_count > 0)
		search.manager =
		    OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT | SC_MANAGER_ENUMERATE_SERVICE);
	if (search.manager == NULL)
		return;
	if (named != NULL && scm_name_of(named, name)) {
		look_at(&search, name);
	} else if (text_to_wide(command->words, program, TEXT_PATH_UNITS)) {
		search.program = program;
		look_at_all(&search);
	}
	CloseServiceHandle(search.manager);
}

void services_named(const struct command *command, void (*found)(void *context, const char *name),
                    void *context)
{
	char unit[CONFIG_UNIT_BYTES];
	const char *named = name_in(command);
	if (named != NULL && unit_of_service(named, unit))
		found(context, unit);
}

/* Processes. */

/* The command lines of other processes are not readable by all users here. */
int64_t services_process(const struct command *command)
{
	(void)command;
	return 0;
}

/* Remedies, for administrators and for `install`. */

/* The name of the service goes between the two. Some faults do not exist here. In Windows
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
		return error_set(error, CODE_INVALID, "%s: invalid service name", name);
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

/* The registry in its 64-bit view; the view for older programs is another key there. */

static const char HIVE[] = "HKLM\\";

bool platform_has_registry(void)
{
	return true;
}

static enum code explain(LSTATUS failed, const char *what, struct error *error)
{
	const enum code code =
	    failed == ERROR_FILE_NOT_FOUND || failed == ERROR_SERVICE_DOES_NOT_EXIST
		? CODE_NOT_FOUND
	    : failed == ERROR_ACCESS_DENIED ? CODE_DENIED
	    : failed == ERROR_MORE_DATA     ? CODE_TOO_LARGE
					    : CODE_SYSTEM;
	return error_set(error, code, "%s: %s", what, text_reason((DWORD)failed).text);
}

enum code platform_registry_read(const char *path, uint8_t *bytes, size_t size, size_t *length,
                                 struct error *error)
{
	wchar_t key[TEXT_PATH_UNITS];
	DWORD type = 0, used = (DWORD)(size - sizeof type);

	*length = 0;
	if (!text_to_wide(path + sizeof HIVE - 1, key, TEXT_PATH_UNITS))
		return error_set(error, CODE_INVALID, "%s: not UTF-8", path);
	wchar_t *name = wcsrchr(key, L'\\');
	*name++ = L'\0';
	const LSTATUS failed =
	    RegGetValueW(HKEY_LOCAL_MACHINE, key, name, RRF_RT_ANY | RRF_NOEXPAND, &type,
	                 bytes + sizeof type, &used);
	if (failed != ERROR_SUCCESS)
		return explain(failed, path, error);
	memcpy(bytes, &type, sizeof type);
	*length = sizeof type + used;
	return CODE_OK;
}

enum code platform_service_account(const char *service, uint8_t *bytes, size_t size, size_t *length,
                                   struct error *error)
{
	union {
		QUERY_SERVICE_CONFIGW config;
		BYTE room[CONFIG_BYTES];
	} found;
	wchar_t name[TEXT_PATH_UNITS];
	DWORD used = 0;

	*length = 0;
	if (!text_to_wide(service, name, TEXT_PATH_UNITS))
		return error_set(error, CODE_INVALID, "%s: not UTF-8", service);
	SC_HANDLE manager = OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT);
	SC_HANDLE handle =
	    manager == NULL ? NULL : OpenServiceW(manager, name, SERVICE_QUERY_CONFIG);
	const bool is_known =
	    handle != NULL && QueryServiceConfigW(handle, &found.config, sizeof found, &used) != 0;
	const DWORD failed = is_known ? ERROR_SUCCESS : GetLastError();
	if (handle != NULL)
		CloseServiceHandle(handle);
	if (manager != NULL)
		CloseServiceHandle(manager);
	if (!is_known)
		return explain((LSTATUS)failed, service, error);
	wchar_t *account = found.config.lpServiceStartName;
	if (account == NULL || !text_from_wide(_wcslwr(account), (char *)bytes, size))
		return error_set(error, CODE_SYSTEM, "%s: it has no account", service);
	*length = strlen((char *)bytes);
	return CODE_OK;
}
