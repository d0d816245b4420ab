/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The service control manager: names, states, dependencies, and the orders to start and stop.
 */
#include "daemon/platform/windows/service/scm.h"

#include <stdlib.h>
#include <string.h>
#include <assert.h>

#include "config/config.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/service_manager.h"
#include "daemon/platform/windows/process/child.h"
#include "daemon/platform/windows/system.h"

enum { NEEDS_BYTES = 4096, NEEDS_DEPTH_MAX = 16 };

struct scm_key scm_key_of(const wchar_t *name)
{
	struct scm_key key;
	(void)wide_format(key.text, sizeof key.text / sizeof *key.text,
	                  L"SYSTEM\\CurrentControlSet\\Services\\%ls", name);
	return key;
}

DWORD scm_read_setting(const wchar_t *name, const wchar_t *value, DWORD type, void *out, DWORD size)
{
	return (DWORD)RegGetValueW(HKEY_LOCAL_MACHINE, scm_key_of(name).text, value, type, NULL,
	                           out, &size);
}

bool scm_set_start_type(SC_HANDLE service, DWORD type)
{
	return ChangeServiceConfigW(service, SERVICE_NO_CHANGE, type, SERVICE_NO_CHANGE, NULL, NULL,
	                            NULL, NULL, NULL, NULL, NULL);
}

/* Reads the service's type. Returns ERROR_FILE_NOT_FOUND if there is no such service. */
static DWORD read_type(const wchar_t *name, DWORD *type)
{
	return scm_read_setting(name, L"Type", RRF_RT_REG_DWORD, type, sizeof *type);
}

bool scm_is_shared(const wchar_t *name)
{
	DWORD type;
	return read_type(name, &type) == NO_ERROR && (type & SERVICE_WIN32_SHARE_PROCESS) != 0;
}

bool scm_is_protected(const wchar_t *name)
{
	DWORD level;
	return scm_read_setting(name, L"LaunchProtected", RRF_RT_REG_DWORD, &level, sizeof level) ==
	           NO_ERROR &&
	       level != 0;
}

bool scm_name_of(const char *unit, wchar_t name[SCM_NAME_UNITS])
{
	DWORD type;
	if (!text_to_wide(unit, name, SCM_NAME_UNITS) || name[0] == L'\0' ||
	    wcspbrk(name, L"/\\") != NULL) {
		SetLastError(ERROR_INVALID_NAME);
		return false;
	}
	wchar_t *ending = wcsrchr(name, L'.');
	if (ending == NULL || ending == name || wcscmp(ending, L".service") != 0)
		return true;
	/* The suffix is part of some real service names, such as com.docker.service. */
	const DWORD whole = read_type(name, &type);
	*ending = L'\0';
	const DWORD bare = whole == ERROR_FILE_NOT_FOUND ? NO_ERROR : read_type(name, &type);
	if (bare == ERROR_FILE_NOT_FOUND)
		*ending = L'.';
	SetLastError(bare);
	return bare == NO_ERROR || bare == ERROR_FILE_NOT_FOUND;
}

bool scm_is_absent(DWORD reason)
{
	return reason == ERROR_SERVICE_DOES_NOT_EXIST || reason == ERROR_INVALID_NAME;
}

bool scm_unit_of(const wchar_t *name, char unit[SERVICE_ID_BYTES])
{
	return text_from_wide(name, unit, SERVICE_ID_BYTES);
}

bool scm_query(SC_HANDLE service, SERVICE_STATUS_PROCESS *status)
{
	DWORD size;
	memset(status, 0, sizeof *status);
	if (!QueryServiceStatusEx(service, SC_STATUS_PROCESS_INFO, (BYTE *)status, sizeof *status,
	                          &size))
		return false;
	/* A stopped service's process ID is never valid (QueryServiceStatusEx), and may have been
	 * reused. */
	if (status->dwCurrentState == SERVICE_STOPPED)
		status->dwProcessId = 0;
	return true;
}

/* Opens a process. Another account's process requires the debug privilege, which only SYSTEM has
 * enabled from the start. */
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
	HANDLE process =
	    open_process(status->dwProcessId, SYNCHRONIZE | PROCESS_QUERY_LIMITED_INFORMATION);
	if (process == NULL)
		return GetLastError() == ERROR_INVALID_PARAMETER;
	const bool has_died = child_has_ended(process);
	CloseHandle(process);
	return has_died;
}

bool scm_may_run(const SERVICE_STATUS_PROCESS *status)
{
	const DWORD state = status->dwCurrentState;
	/* Only a starting or stopping service may lack a process ID. Wine may report a dead service
	 * as running. */
	if (status->dwProcessId == 0)
		return state == SERVICE_START_PENDING || state == SERVICE_STOP_PENDING;
	return state != SERVICE_STOPPED && !scm_has_died(status);
}

enum { PAGE_BYTES = 256 * 1024 }; /* the most that one call of EnumServicesStatusExW returns */

/* Appends a page of services to the list. Returns a Windows error code. */
static DWORD append_page(struct scm_entry **all, DWORD *count,
                         const ENUM_SERVICE_STATUS_PROCESSW *page, DWORD listed)
{
	if (listed > DEPENDANTS_ROWS - *count)
		return ERROR_MORE_DATA;
	/* The spare entry keeps an empty list from being NULL. */
	struct scm_entry *longer = realloc(*all, (*count + listed + 1) * sizeof *longer);
	if (longer == NULL)
		return ERROR_NOT_ENOUGH_MEMORY;
	*all = longer;
	for (DWORD i = 0; i < listed; i++) {
		struct scm_entry *entry = &longer[(*count)++];
		(void)wide_format(entry->name, SCM_NAME_UNITS, L"%ls", page[i].lpServiceName);
		entry->pid = page[i].ServiceStatusProcess.dwProcessId;
	}
	return NO_ERROR;
}

struct scm_entry *scm_list(SC_HANDLE manager, DWORD state, DWORD *count)
{
	ENUM_SERVICE_STATUS_PROCESSW *page = malloc(PAGE_BYTES);
	struct scm_entry *all = NULL;
	DWORD resume = 0, failed = page == NULL ? ERROR_NOT_ENOUGH_MEMORY : NO_ERROR;
	*count = 0;
	for (bool is_last = false; !is_last && failed == NO_ERROR;) {
		DWORD more, listed = 0;
		is_last =
		    EnumServicesStatusExW(manager, SC_ENUM_PROCESS_INFO, SERVICE_WIN32, state,
		                          (BYTE *)page, PAGE_BYTES, &more, &listed, &resume, NULL);
		const bool has_page = is_last || (GetLastError() == ERROR_MORE_DATA && listed > 0);
		failed = has_page ? append_page(&all, count, page, listed) : GetLastError();
	}
	free(page);
	if (failed == NO_ERROR)
		return all;
	free(all);
	SetLastError(failed);
	*count = 0;
	return NULL;
}

/* Returns whether the service may share its process with others. Its configured type may have
 * changed while it ran, and many services that run alone report both types, so the services in the
 * process are counted. */
static bool has_company(const SERVICE_STATUS_PROCESS *status)
{
	DWORD count, same = 0;
	if ((status->dwServiceType & SERVICE_WIN32_SHARE_PROCESS) == 0)
		return false;
	SC_HANDLE manager = OpenSCManagerW(NULL, NULL, SC_MANAGER_ENUMERATE_SERVICE);
	if (manager == NULL)
		return true;
	struct scm_entry *all = scm_list(manager, SERVICE_ACTIVE, &count);
	for (DWORD i = 0; i < count; i++)
		same += all[i].pid == status->dwProcessId;
	free(all);
	CloseServiceHandle(manager);
	return same != 1;
}

/* The process ID may have been reused before the process was opened. The status is therefore
 * queried again: if the manager still reports that ID, it was not reused. */
HANDLE scm_process(SC_HANDLE service, const wchar_t *name, const SERVICE_STATUS_PROCESS *status,
                   DWORD access)
{
	SERVICE_STATUS_PROCESS again;
	if (status->dwProcessId == 0 || scm_is_shared(name) || has_company(status)) {
		SetLastError(NO_ERROR);
		return NULL;
	}
	HANDLE process = open_process(status->dwProcessId, access);
	if (process == NULL)
		return NULL;
	const DWORD reason = scm_query(service, &again) ? NO_ERROR : GetLastError();
	if (again.dwProcessId == status->dwProcessId)
		return process;
	CloseHandle(process);
	SetLastError(reason);
	return NULL;
}

/* Returns the service's dependencies as a double-NUL-terminated list, which the caller frees.
 * Returns NULL on failure; see GetLastError. It reads the registry because of
 * tests/real/assumptions/wine-service-config-lacks-dependencies.sh. */
static wchar_t *scm_copy_needs(const wchar_t *name)
{
	wchar_t *needs = calloc(1, NEEDS_BYTES);
	const DWORD failed = needs == NULL
	                         ? ERROR_NOT_ENOUGH_MEMORY
	                         : scm_read_setting(name, L"DependOnService", RRF_RT_REG_MULTI_SZ,
	                                            needs, NEEDS_BYTES);
	if (failed == NO_ERROR)
		return needs;
	/* Most services lack DependOnService. The manager ignores a value of another type. */
	if (failed == ERROR_FILE_NOT_FOUND || failed == ERROR_UNSUPPORTED_TYPE) {
		needs[0] = L'\0';
		return needs;
	}
	free(needs);
	SetLastError(failed);
	return NULL;
}

/* Finding dependants, by a depth-first walk that lists the services in post-order. */

struct walk {
	const struct dependants_row *rows;
	size_t count;
	bool is_seen[DEPENDANTS_ROWS];
	size_t *order, length;
};

static bool needs(const struct dependants_row *row, const wchar_t *name)
{
	for (const wchar_t *at = row->needs; *at != L'\0'; at += wcslen(at) + 1)
		if (_wcsicmp(at, name) == 0)
			return true;
	return false;
}

/* The recursion is as deep as the longest chain of services; Windows refuses circular
 * dependencies. */
static void descend(struct walk *walk, const wchar_t *name)
{
	for (size_t i = 0; i < walk->count; i++) {
		if (walk->is_seen[i] || !needs(&walk->rows[i], name))
			continue;
		walk->is_seen[i] = true;
		descend(walk, walk->rows[i].name);
		walk->order[walk->length++] = i;
	}
}

size_t dependants_of(const struct dependants_row *rows, size_t count, const wchar_t *name,
                     size_t order[])
{
	struct walk walk = {.rows = rows, .count = count, .order = order};
	assert(count <= DEPENDANTS_ROWS);
	descend(&walk, name);
	return walk.length;
}

/* Windows starts what a service depends on, and stop orders include its dependants. A dependency on
 * a load order group starts no service on demand. */

/* These are the largest buffers that QueryServiceConfigW and EnumDependentServicesW accept. */
enum { CONFIG_BYTES = 8 * 1024, DEPENDANTS_BYTES = 64000 };

static void report(const struct service_link_sink *sink, const wchar_t *name, unsigned effects)
{
	char unit[SERVICE_ID_BYTES];
	if (name[0] != SC_GROUP_IDENTIFIERW && scm_unit_of(name, unit))
		sink->found(sink->context, unit, effects, "DependOnService");
}

/* Reports the service's dependants. Only `check` uses them, so a failure to list them is
 * ignored. */
static void report_dependants(SC_HANDLE service, const struct service_link_sink *sink)
{
	ENUM_SERVICE_STATUSW *all = malloc(DEPENDANTS_BYTES);
	DWORD size, count = 0;
	if (all != NULL && EnumDependentServicesW(service, SERVICE_STATE_ALL, all, DEPENDANTS_BYTES,
	                                          &size, &count))
		for (DWORD i = 0; i < count; i++)
			report(sink, all[i].lpServiceName, LINK_STARTED_BY);
	free(all);
}

enum code service_links_ask(SC_HANDLE manager, const char *unit,
                            const struct service_link_sink *sink, struct service_traits *traits,
                            struct error *error)
{
	union {
		QUERY_SERVICE_CONFIGW config;
		BYTE room[CONFIG_BYTES];
	} answer;
	wchar_t name[SCM_NAME_UNITS];
	DWORD size;
	*traits = (struct service_traits){0};
	wchar_t *needs = scm_name_of(unit, name) ? scm_copy_needs(name) : NULL;
	if (needs == NULL && GetLastError() == ERROR_INVALID_NAME)
		return CODE_OK;
	if (needs == NULL)
		return error_set(error, CODE_SYSTEM,
		                 "%s: cannot read which services it depends on: %s", unit,
		                 text_reason(GetLastError()).text);
	for (const wchar_t *at = needs; *at != L'\0'; at += wcslen(at) + 1)
		report(sink, at, LINK_STARTS | LINK_STOPS_WITH);
	free(needs);
	SC_HANDLE service =
	    OpenServiceW(manager, name, SERVICE_QUERY_CONFIG | SERVICE_ENUMERATE_DEPENDENTS);
	/* Windows hides some of its own services. */
	if (service == NULL)
		return CODE_OK;
	traits->is_automatic = QueryServiceConfigW(service, &answer.config, sizeof answer, &size) &&
	                       answer.config.dwStartType <= SERVICE_AUTO_START;
	/* Skip the dependants of an automatic service: it may have hundreds, and it starts
	 * anyway. */
	if (!traits->is_automatic)
		report_dependants(service, sink);
	CloseServiceHandle(service);
	return CODE_OK;
}

/* Start and stop orders run one after the other, without timeouts: the process that gives them has
 * a timeout of its own. */

enum { POLL_MS = 5, PROCESS_UNKNOWN = 1 /* no process has an odd ID */ };

struct title {
	char text[SCM_NAME_UNITS * 2];
};

static struct title title_of(const wchar_t *name)
{
	struct title title;
	(void)text_from_wide(name, title.text, sizeof title.text);
	return title;
}

enum code service_order_denied(const wchar_t *name, struct error *error)
{
	return error_set(
	    error, CODE_DENIED,
	    "service %s: this user may neither start nor stop it: run failoverd as SYSTEM",
	    title_of(name).text);
}

static enum code refuse(const wchar_t *name, const char *what, struct error *error)
{
	const DWORD reason = GetLastError();
	if (reason == ERROR_ACCESS_DENIED)
		return service_order_denied(name, error);
	if (reason == ERROR_SERVICE_DISABLED)
		return error_set(error, CODE_DENIED,
		                 "%s: the service is disabled: run failoverd service fix",
		                 title_of(name).text);
	return system_failure(error, reason, "%s: cannot %s the service", title_of(name).text,
	                      what);
}

/* A service that is starting or stopping has the time of its wait hint to reach its next
 * checkpoint. */
void service_progress_update(struct service_progress *progress,
                             const SERVICE_STATUS_PROCESS *status)
{
	const struct instant now = platform_now();
	const SERVICE_STATUS_PROCESS *last = &progress->last;
	if (status->dwCheckPoint != last->dwCheckPoint || status->dwWaitHint != last->dwWaitHint ||
	    status->dwCurrentState != last->dwCurrentState ||
	    status->dwProcessId != last->dwProcessId)
		progress->until = instant_plus(now, span_ms(status->dwWaitHint + INT64_C(1)));
	progress->last = *status;
	if (progress->busy == NULL || !instant_before(now, progress->until) ||
	    instant_before(now, progress->next))
		return;
	progress->next = instant_plus(now, span_ms(SERVICE_BUSY_MS));
	progress->busy(progress->context);
}

/* Waits until the service leaves `state` or its process is gone, which the manager may not have
 * noticed. */
static void wait_while(SC_HANDLE service, DWORD state, struct service_progress *progress)
{
	SERVICE_STATUS_PROCESS status;
	while (scm_query(service, &status) && status.dwCurrentState == state &&
	       !scm_has_died(&status)) {
		service_progress_update(progress, &status);
		Sleep(POLL_MS);
	}
}

/* Starts the service with these parameters. The manager prepends the service's name. */
static bool start_with(SC_HANDLE service, const char *const *parameters)
{
	wchar_t room[CONFIG_COMMAND_BYTES];
	const wchar_t *words[CONFIG_WORDS_MAX];
	DWORD count = 0;
	for (size_t used = 0; parameters != NULL && parameters[count] != NULL; count++) {
		if (count == CONFIG_WORDS_MAX || used == CONFIG_COMMAND_BYTES ||
		    !text_to_wide(parameters[count], room + used, CONFIG_COMMAND_BYTES - used)) {
			SetLastError(ERROR_INVALID_PARAMETER);
			return false;
		}
		words[count] = room + used;
		used += wcslen(room + used) + 1;
	}
	return StartServiceW(service, count, count > 0 ? words : NULL);
}

/* The monitor of a standby may bar the service once more while it is being killed. */
static bool lift_bar_and_start(SC_HANDLE manager, SC_HANDLE service, const wchar_t *name,
                               const char *const *parameters)
{
	scm_lift_bar(manager, name);
	if (start_with(service, parameters))
		return true;
	if (GetLastError() != ERROR_SERVICE_DISABLED)
		return false;
	scm_lift_bar(manager, name);
	return start_with(service, parameters);
}

static bool is_in_state(SC_HANDLE service, DWORD state)
{
	SERVICE_STATUS_PROCESS status;
	return scm_query(service, &status) && status.dwCurrentState == state;
}

/* Continues a paused service. The manager considers a paused service to be running, so a start
 * would leave it paused. */
static enum code resume(SC_HANDLE manager, SC_HANDLE service, const wchar_t *name,
                        struct service_progress *progress, struct error *error)
{
	SERVICE_STATUS status;
	wait_while(service, SERVICE_PAUSE_PENDING, progress);
	if (!is_in_state(service, SERVICE_PAUSED))
		return CODE_OK;
	SC_HANDLE paused = OpenServiceW(manager, name, SERVICE_PAUSE_CONTINUE);
	const enum code code =
	    paused != NULL && ControlService(paused, SERVICE_CONTROL_CONTINUE, &status)
		? CODE_OK
		: refuse(name, "continue", error);
	if (paused != NULL)
		CloseServiceHandle(paused);
	if (code == CODE_OK)
		wait_while(service, SERVICE_PAUSED, progress);
	return code;
}

/*
 * Starts the services that `name` depends on, and waits for them. The manager would do that too,
 * but would hold the request for `name` meanwhile, and carry it out even if the lease has expired
 * and this process has been killed by then. Failures are left to the start of `name`.
 */
static void start_needs(SC_HANDLE manager, const wchar_t *name, unsigned depth,
                        struct service_progress *progress)
{
	wchar_t *all = depth < NEEDS_DEPTH_MAX ? scm_copy_needs(name) : NULL;
	for (const wchar_t *at = all; at != NULL && *at != L'\0'; at += wcslen(at) + 1) {
		SC_HANDLE need = OpenServiceW(manager, at, SERVICE_START | SERVICE_QUERY_STATUS);
		if (need == NULL)
			continue;
		if (is_in_state(need, SERVICE_STOPPED)) {
			start_needs(manager, at, depth + 1, progress);
			(void)lift_bar_and_start(manager, need, at, NULL);
		}
		wait_while(need, SERVICE_START_PENDING, progress);
		CloseServiceHandle(need);
	}
	free(all);
}

enum code service_order_start(SC_HANDLE manager, const wchar_t *name, const char *const *parameters,
                              struct service_progress *progress, struct error *error)
{
	SC_HANDLE service = OpenServiceW(manager, name, SERVICE_START | SERVICE_QUERY_STATUS);
	if (service == NULL)
		return refuse(name, "start", error);
	/* Wait first, because the manager counts a stopping service as already running. */
	wait_while(service, SERVICE_STOP_PENDING, progress);
	start_needs(manager, name, 0, progress);
	enum code code = CODE_OK;
	if (!lift_bar_and_start(manager, service, name, parameters))
		code = GetLastError() == ERROR_SERVICE_ALREADY_RUNNING
		           ? resume(manager, service, name, progress, error)
		           : refuse(name, "start", error);
	CloseServiceHandle(service);
	return code;
}

/* Returns whether the service is stopped, stopping or dead, so that a stop order is needless or
 * impossible. */
static bool is_down(SC_HANDLE service)
{
	SERVICE_STATUS_PROCESS status;
	return scm_query(service, &status) &&
	       (status.dwCurrentState == SERVICE_STOPPED ||
	        status.dwCurrentState == SERVICE_STOP_PENDING || scm_has_died(&status));
}

/* Waits until the service has stopped. A service may accept the stop order and still report that it
 * runs, indefinitely. A different process ID means that the service was started again. */
static void wait_for_end(SC_HANDLE service, DWORD pid, struct service_progress *progress)
{
	SERVICE_STATUS_PROCESS status;
	while (scm_query(service, &status) && status.dwCurrentState != SERVICE_STOPPED &&
	       (pid == PROCESS_UNKNOWN || status.dwProcessId == pid) && !scm_has_died(&status)) {
		service_progress_update(progress, &status);
		Sleep(POLL_MS);
	}
}

/* A service may refuse orders while it pauses or continues. */
static void wait_for_pause(SC_HANDLE service, struct service_progress *progress)
{
	SERVICE_STATUS_PROCESS status;
	if (scm_query(service, &status) && (status.dwControlsAccepted & SERVICE_ACCEPT_STOP) == 0 &&
	    (status.dwCurrentState == SERVICE_PAUSE_PENDING ||
	     status.dwCurrentState == SERVICE_CONTINUE_PENDING))
		wait_while(service, status.dwCurrentState, progress);
}

static enum code stop_one(SC_HANDLE manager, const wchar_t *name, void *progress,
                          struct error *error)
{
	SERVICE_STATUS status;
	SERVICE_STATUS_PROCESS before;
	enum code code = CODE_OK;
	SC_HANDLE service = OpenServiceW(manager, name, SERVICE_STOP | SERVICE_QUERY_STATUS);
	if (service == NULL)
		return refuse(name, "stop", error);
	/* A starting service accepts no orders until it is running. */
	wait_while(service, SERVICE_START_PENDING, progress);
	wait_for_pause(service, progress);
	if (!scm_query(service, &before))
		before.dwProcessId = PROCESS_UNKNOWN;
	if (!is_down(service) && !ControlService(service, SERVICE_CONTROL_STOP, &status)) {
		const DWORD reason = GetLastError();
		const bool is_late = is_down(service);
		SetLastError(reason);
		code = is_late ? CODE_OK : refuse(name, "stop", error);
	}
	if (code == CODE_OK)
		wait_for_end(service, before.dwProcessId, progress);
	CloseServiceHandle(service);
	return code;
}

/* The dependants of a service on this host. */

struct table {
	struct scm_entry *services; /* owned */
	struct dependants_row rows[DEPENDANTS_ROWS];
	wchar_t *needs[DEPENDANTS_ROWS]; /* owned */
	size_t order[DEPENDANTS_ROWS];
	DWORD count;
};

static bool read_table(SC_HANDLE manager, DWORD state, struct table *table)
{
	table->services = scm_list(manager, state, &table->count);
	if (table->services == NULL)
		return false;
	for (DWORD i = 0; i < table->count; i++) {
		table->needs[i] = scm_copy_needs(table->services[i].name);
		if (table->needs[i] == NULL)
			return false;
		table->rows[i] = (struct dependants_row){.name = table->services[i].name,
		                                         .needs = table->needs[i]};
	}
	return true;
}

enum code dependants_each(SC_HANDLE manager, const wchar_t *name, DWORD state,
                          enum code (*visit)(SC_HANDLE manager, const wchar_t *name, void *context,
                                             struct error *error),
                          void *context, struct error *error)
{
	struct table *table = calloc(1, sizeof *table);
	enum code code = CODE_OK;
	size_t count = 0;
	if (table == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const DWORD failed = read_table(manager, state, table) ? NO_ERROR : GetLastError();
	if (failed == NO_ERROR)
		count = dependants_of(table->rows, table->count, name, table->order);
	else
		code = error_set(error, CODE_SYSTEM,
		                 "%s: cannot list the services that depend on it: %s",
		                 title_of(name).text, text_reason(failed).text);
	for (size_t i = 0; i < count && code == CODE_OK; i++)
		code = visit(manager, table->rows[table->order[i]].name, context, error);
	for (size_t i = 0; i < DEPENDANTS_ROWS; i++)
		free(table->needs[i]);
	free(table->services);
	free(table);
	return code;
}

/* The stop order is given even if the dependants could not be listed or stopped. Most services have
 * none, and Windows refuses the order while a dependant runs. */
enum code service_order_stop(SC_HANDLE manager, const wchar_t *name,
                             struct service_progress *progress, struct error *error)
{
	struct error first;
	const enum code before =
	    dependants_each(manager, name, SERVICE_ACTIVE, stop_one, progress, &first);
	const enum code code = stop_one(manager, name, progress, error);
	return code == CODE_OK || before == CODE_OK ? code
	                                            : error_set(error, before, "%s", first.text);
}
