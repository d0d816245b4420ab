/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One order after the other; none has a limit, as the process that gives them has one.
 */
#include "daemon/platform/windows/service_order.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/service_manager.h"
#include "daemon/platform/windows/dependants.h"
#include "daemon/platform/windows/scm.h"
#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/text.h"

enum { LOOK_MS = 5 };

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
	return error_set(error, CODE_DENIED,
	                 "%s: this user may neither start nor stop it: run failoverd as SYSTEM",
	                 title_of(name).text);
}

static enum code refuse(const wchar_t *name, const char *what, struct error *error)
{
	const DWORD reason = GetLastError();
	if (reason == ERROR_ACCESS_DENIED)
		return service_order_denied(name, error);
	if (reason == ERROR_SERVICE_DISABLED)
		return error_set(error, CODE_DENIED,
		                 "%s: it is disabled: run sc.exe config \"%s\" start= demand",
		                 title_of(name).text, title_of(name).text);
	return system_failure(error, reason, "%s: cannot %s it", title_of(name).text, what);
}

/* A service that is starting or stopping has the time of its wait hint to reach its next
 * checkpoint. */
void service_progress_follow(struct service_progress *progress,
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

/* Until it is in another state, or its process is gone, of which the manager may not know. */
static void wait_while(SC_HANDLE service, DWORD state, struct service_progress *progress)
{
	SERVICE_STATUS_PROCESS status;
	while (scm_query(service, &status) && status.dwCurrentState == state &&
	       !scm_has_died(&status)) {
		service_progress_follow(progress, &status);
		Sleep(LOOK_MS);
	}
}

/* The guard kills the process of a service whose lease is over: nobody else may live in it. */
static enum code check_process(SC_HANDLE service, const wchar_t *name, struct error *error)
{
	SERVICE_STATUS_PROCESS status;
	if (!scm_query(service, &status) ||
	    (status.dwServiceType & SERVICE_WIN32_SHARE_PROCESS) != SERVICE_WIN32_SHARE_PROCESS)
		return CODE_OK;
	return error_set(error, CODE_DENIED,
	                 "%s: it shares its process with other services: run sc.exe config \"%s\" "
	                 "type= own",
	                 title_of(name).text, title_of(name).text);
}

enum code service_order_start(SC_HANDLE manager, const wchar_t *name,
                              struct service_progress *progress, struct error *error)
{
	SC_HANDLE service = OpenServiceW(manager, name, SERVICE_START | SERVICE_QUERY_STATUS);
	if (service == NULL)
		return refuse(name, "start", error);
	/* One that is still stopping counts as running already. */
	wait_while(service, SERVICE_STOP_PENDING, progress);
	enum code code = check_process(service, name, error);
	if (code == CODE_OK && !StartServiceW(service, 0, NULL) &&
	    GetLastError() != ERROR_SERVICE_ALREADY_RUNNING)
		code = refuse(name, "start", error);
	CloseServiceHandle(service);
	return code;
}

/* Nobody has to tell it, or can. */
static bool is_down(SC_HANDLE service)
{
	SERVICE_STATUS_PROCESS status;
	return scm_query(service, &status) &&
	       (status.dwCurrentState == SERVICE_STOPPED ||
	        status.dwCurrentState == SERVICE_STOP_PENDING || scm_has_died(&status));
}

/* A service may take the order and still say that it runs, for as long as it likes. Another process
 * means that somebody has started it again. */
static void wait_for_end(SC_HANDLE service, DWORD pid, struct service_progress *progress)
{
	SERVICE_STATUS_PROCESS status;
	while (scm_query(service, &status) && status.dwCurrentState != SERVICE_STOPPED &&
	       status.dwProcessId == pid && !scm_has_died(&status)) {
		service_progress_follow(progress, &status);
		Sleep(LOOK_MS);
	}
}

static enum code stop_one(SC_HANDLE manager, const wchar_t *name, struct service_progress *progress,
                          struct error *error)
{
	SERVICE_STATUS status;
	SERVICE_STATUS_PROCESS before;
	enum code code = CODE_OK;
	SC_HANDLE service = OpenServiceW(manager, name, SERVICE_STOP | SERVICE_QUERY_STATUS);
	if (service == NULL)
		return refuse(name, "stop", error);
	/* What is starting takes no orders until it runs. */
	wait_while(service, SERVICE_START_PENDING, progress);
	(void)scm_query(service, &before);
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

/* --- what needs it */

struct table {
	ENUM_SERVICE_STATUS_PROCESSW *services; /* owned */
	struct dependants_row rows[DEPENDANTS_ROWS];
	wchar_t *needs[DEPENDANTS_ROWS]; /* owned */
	size_t order[DEPENDANTS_ROWS];
	DWORD count;
};

static bool read_table(SC_HANDLE manager, struct table *table)
{
	DWORD size = 0, more = 0;
	(void)EnumServicesStatusExW(manager, SC_ENUM_PROCESS_INFO, SERVICE_WIN32, SERVICE_ACTIVE,
	                            NULL, 0, &size, &table->count, NULL, NULL);
	size += 4096; /* others may start meanwhile */
	table->services = malloc(size);
	if (table->services == NULL ||
	    !EnumServicesStatusExW(manager, SC_ENUM_PROCESS_INFO, SERVICE_WIN32, SERVICE_ACTIVE,
	                           (BYTE *)table->services, size, &more, &table->count, NULL,
	                           NULL) ||
	    table->count > DEPENDANTS_ROWS)
		return false;
	for (DWORD i = 0; i < table->count; i++) {
		table->needs[i] = scm_copy_needs(table->services[i].lpServiceName);
		if (table->needs[i] == NULL)
			return false;
		table->rows[i] = (struct dependants_row){.name = table->services[i].lpServiceName,
		                                         .needs = table->needs[i]};
	}
	return true;
}

static enum code stop_dependants(SC_HANDLE manager, const wchar_t *name, struct table *table,
                                 struct service_progress *progress, struct error *error)
{
	enum code code = CODE_OK;
	if (!read_table(manager, table))
		return error_set(error, CODE_SYSTEM, "%s: cannot list the services that need it",
		                 title_of(name).text);
	const size_t count = dependants_of(table->rows, table->count, name, table->order);
	for (size_t i = 0; i < count && code == CODE_OK; i++)
		code = stop_one(manager, table->rows[table->order[i]].name, progress, error);
	return code;
}

enum code service_order_stop(SC_HANDLE manager, const wchar_t *name,
                             struct service_progress *progress, struct error *error)
{
	struct table *table = calloc(1, sizeof *table);
	if (table == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	enum code code = stop_dependants(manager, name, table, progress, error);
	for (size_t i = 0; i < DEPENDANTS_ROWS; i++)
		free(table->needs[i]);
	free(table->services);
	free(table);
	return code == CODE_OK ? stop_one(manager, name, progress, error) : code;
}
