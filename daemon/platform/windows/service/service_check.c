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
#include "config/text.h"
#include "daemon/platform/service_check.h"
#include "daemon/platform/service_reserve.h"
#include "daemon/platform/service_undo.h"
#include "daemon/platform/windows/service/iis.h"
#include "daemon/platform/windows/service/scm.h"
#include "daemon/platform/windows/system.h"

enum { CONFIG_BYTES = 8 * 1024 /* the limit of QueryServiceConfigW */ };

static const char FIX[] = "failoverd service fix";

/* Settings by which Windows starts a service. */

/* SERVICE_TRIGGER_INFO, which mingw-w64 lacks. */
struct triggers {
	DWORD count;
	void *triggers, *reserved;
};

union answer {
	QUERY_SERVICE_CONFIGW config;
	SERVICE_FAILURE_ACTIONSW actions;
	struct triggers triggers;
	BYTE room[CONFIG_BYTES];
};

enum setting { HAS_RECOVERY, HAS_TRIGGERS, IS_AUTOMATIC, IS_DISABLED, SETTINGS };

/* Reads the settings by which Windows could start the service. Killing a service at the end of a
 * lease triggers its recovery actions, and even a recovery command may start it. A setting that the
 * system does not support counts as unset. Returns false on failure; see GetLastError. */
static bool read_settings(SC_HANDLE handle, bool is_set[SETTINGS])
{
	union answer answer;
	DWORD size;
	memset(is_set, 0, SETTINGS * sizeof *is_set);
	if (!QueryServiceConfigW(handle, &answer.config, sizeof answer, &size))
		return false;
	is_set[IS_AUTOMATIC] = answer.config.dwStartType == SERVICE_AUTO_START;
	is_set[IS_DISABLED] = answer.config.dwStartType == SERVICE_DISABLED;
	const bool has_actions = QueryServiceConfig2W(handle, SERVICE_CONFIG_FAILURE_ACTIONS,
	                                              answer.room, sizeof answer, &size);
	if (!has_actions && GetLastError() != ERROR_INVALID_LEVEL)
		return false;
	for (DWORD i = 0; has_actions && i < answer.actions.cActions; i++)
		is_set[HAS_RECOVERY] |= answer.actions.lpsaActions[i].Type != SC_ACTION_NONE;
	if (QueryServiceConfig2W(handle, SERVICE_CONFIG_TRIGGER_INFO, answer.room, sizeof answer,
	                         &size)) {
		is_set[HAS_TRIGGERS] = answer.triggers.count > 0;
		return true;
	}
	is_set[HAS_TRIGGERS] = GetLastError() == ERROR_INSUFFICIENT_BUFFER;
	return is_set[HAS_TRIGGERS] || GetLastError() == ERROR_INVALID_LEVEL;
}

static bool set_manual(SC_HANDLE handle)
{
	return scm_set_start_type(handle, SERVICE_DEMAND_START);
}

/* Clears the recovery actions. The list must not be NULL, or Windows would leave them unchanged. */
static bool remove_recovery(SC_HANDLE handle)
{
	SERVICE_FAILURE_ACTIONSW none = {.lpsaActions = &(SC_ACTION){SC_ACTION_NONE, 0}};
	return ChangeServiceConfig2W(handle, SERVICE_CONFIG_FAILURE_ACTIONS, &none);
}

static bool remove_triggers(SC_HANDLE handle)
{
	return ChangeServiceConfig2W(handle, SERVICE_CONFIG_TRIGGER_INFO, &(struct triggers){0});
}

static const struct {
	bool (*fix)(SC_HANDLE handle);
	const char *starter, *change;
} settings[SETTINGS] = {
    [HAS_RECOVERY] = {remove_recovery, "recovery actions", "recovery actions removed"},
    [HAS_TRIGGERS] = {remove_triggers, "triggers", "triggers removed"},
    [IS_AUTOMATIC] = {set_manual, "start type", "start type changed from Automatic to Manual"},
    [IS_DISABLED] = {set_manual, NULL, "start type changed from Disabled to Manual"},
};

struct survey {
	bool is_dependant;
	bool spares_disabled; /* enables no service, and skips one that an administrator disabled */
	/* NULL if the survey is to change nothing */
	void (*changed)(const char *service, const char *how);
	void (*planned)(void *context, const struct service_change *change); /* may be NULL */
	void *context;
	char starters[SERVICE_NAME_BYTES];
};

static enum code fix_setting(SC_HANDLE manager, const wchar_t *name, size_t setting,
                             const struct survey *survey, struct error *error)
{
	char title[SERVICE_NAME_BYTES];
	(void)scm_unit_of(name, title);
	SC_HANDLE handle = OpenServiceW(manager, name, SERVICE_CHANGE_CONFIG);
	const bool is_done = handle != NULL && settings[setting].fix(handle);
	const DWORD reason = GetLastError();
	if (handle != NULL)
		CloseServiceHandle(handle);
	if (!is_done)
		return system_failure(error, reason, "%s: cannot change the service's settings",
		                      title);
	survey->changed(title, settings[setting].change);
	return CODE_OK;
}

static enum code survey_one(SC_HANDLE manager, const wchar_t *name, void *context,
                            struct error *error)
{
	struct survey *survey = context;
	char title[SERVICE_NAME_BYTES];
	bool is_set[SETTINGS] = {false};
	enum code code = CODE_OK;
	(void)scm_unit_of(name, title);
	SC_HANDLE handle = OpenServiceW(manager, name, SERVICE_QUERY_CONFIG);
	if (handle == NULL || !read_settings(handle, is_set))
		code = system_failure(error, GetLastError(),
		                      "%s: cannot read the service's settings", title);
	if (handle != NULL)
		CloseServiceHandle(handle);
	if (survey->spares_disabled && scm_was_barred(name))
		is_set[IS_DISABLED] = false;
	const bool matters =
	    !is_set[IS_DISABLED] || !(survey->is_dependant || survey->spares_disabled);
	for (size_t i = 0; matters && code == CODE_OK && i < SETTINGS; i++) {
		if (!is_set[i])
			continue;
		if (survey->changed != NULL)
			code = fix_setting(manager, name, i, survey, error);
		else if (survey->planned != NULL)
			survey->planned(survey->context,
			                &(struct service_change){title, settings[i].change, true});
		else if (settings[i].starter != NULL)
			text_append(survey->starters, sizeof survey->starters, "%s%s%s%s",
			            survey->starters[0] == '\0' ? "" : ", ", settings[i].starter,
			            survey->is_dependant ? " of its dependant " : "",
			            survey->is_dependant ? title : "");
	}
	return code;
}

/* Surveys the service and its dependants, because whatever starts a dependant also starts the
 * service. */
static enum code survey_all(SC_HANDLE manager, const wchar_t *name, struct survey *survey,
                            struct error *error)
{
	const enum code code = survey_one(manager, name, survey, error);
	survey->is_dependant = true;
	return code == CODE_OK
	           ? dependants_each(manager, name, SERVICE_STATE_ALL, survey_one, survey, error)
	           : code;
}

/* Examining one service. */

static void note_silence(struct service *service)
{
	const DWORD reason = GetLastError();
	(void)system_failure(&service->doubt, reason,
	                     "%s: cannot query the service control manager", service->name);
}

static void describe(SC_HANDLE manager, const wchar_t *name, SC_HANDLE handle,
                     struct service *service)
{
	SERVICE_STATUS_PROCESS status;
	struct survey survey = {0};
	if (!scm_query(handle, &status)) {
		note_silence(service);
		return;
	}
	(void)survey_all(manager, name, &survey, &service->doubt);
	service->is_active = status.dwCurrentState != SERVICE_STOPPED;
	service->is_automatic = survey.starters[0] != '\0';
	if (service->is_automatic)
		(void)snprintf(service->wanted_by, sizeof service->wanted_by, "Windows (%.240s)",
		               survey.starters);
	memcpy(service->remedy, FIX, sizeof FIX);
}

/* Returns whether a service's command line runs `program`. The path may be quoted, and arguments
 * may follow. */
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
	const wchar_t *program; /* NULL matches any program */
	void (*found)(void *context, const struct service *service);
	void *context;
};

static void find_real_name(SC_HANDLE manager, const wchar_t *display_name, struct service *service)
{
	wchar_t name[SCM_NAME_UNITS];
	DWORD size = SCM_NAME_UNITS;
	if (GetServiceKeyNameW(manager, display_name, name, &size) &&
	    _wcsicmp(name, display_name) != 0)
		(void)scm_unit_of(name, service->real_name);
}

static void inspect(const struct search *search, const wchar_t *name)
{
	union answer answer;
	DWORD size;
	struct service service = {.is_named = search->program == NULL};
	(void)scm_unit_of(name, service.name);
	SC_HANDLE handle =
	    OpenServiceW(search->manager, name, SERVICE_QUERY_CONFIG | SERVICE_QUERY_STATUS);
	const bool is_known =
	    handle != NULL && QueryServiceConfigW(handle, &answer.config, sizeof answer, &size);
	service.is_absent = !is_known && scm_is_absent(GetLastError());
	if (!is_known && !service.is_absent)
		note_silence(&service);
	if (service.is_absent && service.is_named)
		find_real_name(search->manager, name, &service);
	const bool is_sought = search->program == NULL ||
	                       (is_known && runs(answer.config.lpBinaryPathName, search->program));
	service.is_masked =
	    is_known && answer.config.dwStartType == SERVICE_DISABLED && !scm_was_barred(name);
	if (is_known && is_sought)
		describe(search->manager, name, handle, &service);
	if (handle != NULL)
		CloseServiceHandle(handle);
	if (is_sought)
		search->found(search->context, &service);
}

static void inspect_iis(const struct search *search, const char *unit)
{
	struct service service = {.is_named = true};
	struct service_view view;
	const bool is_known = iis_query(search->manager, unit, &view, &service.doubt) == CODE_OK;
	(void)snprintf(service.name, sizeof service.name, "%s", unit);
	service.is_absent = is_known && view.state == SERVICE_ABSENT;
	if (is_known && !service.is_absent) {
		service.is_active = view.state != SERVICE_DOWN;
		(void)iis_is_automatic(unit, &service.is_automatic, &service.doubt);
	}
	if (service.is_automatic)
		(void)snprintf(service.wanted_by, sizeof service.wanted_by, "IIS");
	memcpy(service.remedy, FIX, sizeof FIX);
	search->found(search->context, &service);
}

/* Searching all services. */

static void report_silence(const struct search *search, const char *name)
{
	const DWORD reason = GetLastError();
	struct service service = {0};
	(void)snprintf(service.name, sizeof service.name, "%s", name);
	SetLastError(reason);
	note_silence(&service);
	search->found(search->context, &service);
}

/* Examines every service. Returns false if they cannot be listed; see GetLastError. */
static bool inspect_all(const struct search *search)
{
	DWORD count;
	struct scm_entry *all = scm_list(search->manager, SERVICE_STATE_ALL, &count);
	if (all == NULL)
		return false;
	for (DWORD i = 0; i < count; i++)
		inspect(search, all[i].name);
	free(all);
	return true;
}

/* Returns NAME if the command is "failoverd internal unit start NAME", "sc.exe start NAME" or
 * "net.exe start NAME", and NULL otherwise. */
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
	if (command->word_count == 0)
		return;
	search.manager =
	    OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT | SC_MANAGER_ENUMERATE_SERVICE);
	if (search.manager == NULL) {
		report_silence(&search, named != NULL ? named : command->words);
		return;
	}
	if (named != NULL && iis_is_unit(named)) {
		inspect_iis(&search, named);
	} else if (named != NULL && scm_name_of(named, name)) {
		inspect(&search, name);
	} else if (named != NULL && GetLastError() != ERROR_INVALID_NAME) {
		report_silence(&search, named);
	} else if (text_to_wide(command->words, program, TEXT_PATH_UNITS)) {
		search.program = program;
		if (!inspect_all(&search))
			report_silence(&search, command->words);
	}
	CloseServiceHandle(search.manager);
}

void services_named(const struct command *command, void (*found)(void *context, const char *name),
                    void *context)
{
	const char *named = name_in(command);
	if (named != NULL)
		found(context, named);
}

/* Processes. */

/* Never finds a process: on Windows not every user can read the command lines of other
 * processes. */
int64_t services_process(const struct command *command)
{
	(void)command;
	return 0;
}

bool services_may_have_title(const char *beginning, const char *end)
{
	(void)beginning;
	(void)end;
	return true;
}

/* Remedies. No remedy contains the service's name, because cmd.exe and PowerShell need different
 * quotes. */

void services_remedy(enum service_fault fault, const char *name, char out[SERVICE_REMEDY_BYTES])
{
	const char *remedy = FIX;
	if (fault == SERVICE_FAULT_RUNS)
		remedy = iis_is_unit(name) ? "stop it in IIS Manager" : "stop it in services.msc";
	else if (fault == SERVICE_FAULT_SILENT)
		remedy = "run this as an administrator";
	else if (fault == SERVICE_FAULT_LEFT)
		remedy = "add that service to the role, or set its startup type to Automatic";
	else if (fault == SERVICE_FAULT_USER)
		remedy =
		    "by default only administrators may start a service: remove the key `user`";
	(void)snprintf(out, SERVICE_REMEDY_BYTES, "%s", remedy);
}

static enum code fix(const char *name, struct survey survey, struct error *error)
{
	wchar_t wide[SCM_NAME_UNITS];
	if (iis_is_unit(name))
		return iis_set_manual(name, survey.changed, error);
	if (!scm_name_of(name, wide))
		return system_failure(error, GetLastError(), "%s: cannot look up the service",
		                      name);
	SC_HANDLE manager =
	    OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT | SC_MANAGER_ENUMERATE_SERVICE);
	if (manager == NULL)
		return system_failure(error, GetLastError(),
		                      "cannot connect to the service control manager");
	const enum code code = survey_all(manager, wide, &survey, error);
	CloseServiceHandle(manager);
	return code;
}

enum code services_fix(const char *name, void (*changed)(const char *service, const char *how),
                       struct error *error)
{
	return fix(name, (struct survey){.changed = changed}, error);
}

static void print_change(const char *service, const char *how)
{
	(void)printf("%s: %s, so that only failoverd starts the role's services\n", service, how);
	(void)fflush(stdout);
}

void service_reserve(const char *name)
{
	(void)fix(name, (struct survey){.changed = print_change, .spares_disabled = true},
	          &(struct error){0});
}

/* Windows has no generators. */

enum code reservations_write(const struct reserving *reserving, const char *directory,
                             struct error *error)
{
	(void)reserving, (void)directory;
	return error_set(error, CODE_UNSUPPORTED, "only systemd has generators");
}

bool reservations_are_current(const struct reserving *reserving)
{
	(void)reserving;
	return true;
}

bool reservations_renew(void)
{
	return false;
}

unsigned reservations_of(const struct config *config, const char *unit)
{
	(void)config, (void)unit;
	return 0;
}

static enum code plan_stop(SC_HANDLE manager, const wchar_t *name, void *context,
                           struct error *error)
{
	const struct survey *survey = context;
	char title[SERVICE_NAME_BYTES];
	(void)manager, (void)error;
	(void)scm_unit_of(name, title);
	survey->planned(
	    survey->context,
	    &(struct service_change){title, "stopped, because it depends on the service", false});
	return CODE_OK;
}

enum code services_plan(const char *name,
                        void (*found)(void *context, const struct service_change *change),
                        void *context, struct error *error)
{
	struct survey survey = {.planned = found, .context = context};
	wchar_t wide[SCM_NAME_UNITS];
	if (iis_is_unit(name) || !scm_name_of(name, wide))
		return error_set(error, CODE_UNSUPPORTED,
		                 "%s is not a Windows service; for IIS, add the role to the "
		                 "configuration file by hand",
		                 name);
	SC_HANDLE manager =
	    OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT | SC_MANAGER_ENUMERATE_SERVICE);
	if (manager == NULL)
		return system_failure(error, GetLastError(),
		                      "cannot connect to the service control manager");
	enum code code = survey_all(manager, wide, &survey, error);
	if (code == CODE_OK)
		code = dependants_each(manager, wide, SERVICE_ACTIVE, plan_stop, &survey, error);
	CloseServiceHandle(manager);
	return code;
}

/* The registry is read in its 64-bit view, in which the 32-bit view appears as another key. */

enum { HIVE_LENGTH = sizeof "HKLM\\" - 1 };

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
	if (!text_to_wide(path + HIVE_LENGTH, key, TEXT_PATH_UNITS))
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
	union answer found;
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
		return error_set(error, CODE_SYSTEM,
		                 "%s: cannot determine the account that the service runs as",
		                 service);
	*length = strlen((char *)bytes);
	return CODE_OK;
}

/* Reads the numeric version rather than the version strings, which depend on the host's
 * language. */
enum code platform_file_version(const char *path, uint32_t version[FILE_VERSION_WORDS],
                                struct error *error)
{
	enum { NEUTRAL = 2 }; /* FILE_VER_GET_NEUTRAL: not from a language pack */
	typedef DWORD(WINAPI * measure_info)(DWORD flags, const wchar_t *path, DWORD *unused);
	typedef BOOL(WINAPI * get_info)(DWORD flags, const wchar_t *path, DWORD unused, DWORD size,
	                                void *info);
	typedef BOOL(WINAPI * query_info)(const void *info, const wchar_t *part, void **found,
	                                  UINT *length);
	const measure_info measure =
	    (measure_info)system_function("version.dll", "GetFileVersionInfoSizeExW");
	const get_info get = (get_info)system_function("version.dll", "GetFileVersionInfoExW");
	const query_info query = (query_info)system_function("version.dll", "VerQueryValueW");
	wchar_t wide[TEXT_PATH_UNITS], full[TEXT_PATH_UNITS];
	DWORD unused = 0;
	UINT length = 0;
	void *found = NULL;

	if (measure == NULL || get == NULL || query == NULL)
		return error_set(error, CODE_UNSUPPORTED, "%s: cannot load version.dll: %s", path,
		                 text_reason(GetLastError()).text);
	/* The loader takes only backslashes. */
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS) ||
	    GetFullPathNameW(wide, TEXT_PATH_UNITS, full, NULL) == 0)
		return error_set(error, CODE_INVALID, "%s: not UTF-8", path);
	const DWORD size = measure(NEUTRAL, full, &unused);
	void *info = size > 0 ? malloc(size) : NULL;
	if (info == NULL || !get(NEUTRAL, full, 0, size, info)) {
		const DWORD reason = size > 0 && info == NULL ? ERROR_OUTOFMEMORY : GetLastError();
		free(info);
		return error_set(error, system_is_shortage(reason) ? CODE_SYSTEM : CODE_INVALID,
		                 "%s: cannot read the file's version information: %s", path,
		                 text_reason(reason).text);
	}
	const bool is_read =
	    query(info, L"\\", &found, &length) && length >= sizeof(VS_FIXEDFILEINFO);
	if (is_read)
		memcpy(version, (char *)found + offsetof(VS_FIXEDFILEINFO, dwFileVersionMS),
		       FILE_VERSION_WORDS * sizeof *version);
	free(info);
	return is_read
	           ? CODE_OK
	           : error_set(error, CODE_INVALID,
	                       "%s: the file's version information has no version number", path);
}
