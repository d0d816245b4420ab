/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Starts, stops and watches a service. The manager reports changes, but does not always report the
 * death of a process at once, so the process is watched as well.
 */
#include "daemon/platform/service_manager.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/windows/service/iis.h"
#include "daemon/platform/windows/service/scm.h"
#include "daemon/platform/windows/service/service_group.h"
#include "daemon/platform/windows/system.h"
#include "proto/base/backoff.h"

/* The poll interval for changes that the manager does not report. */
static const struct span RECHECK = {500 * 1000000LL};
static const struct span POLL_AT_START = {5 * 1000000LL};
/* The delay between attempts to put a service into its job. It doubles, since some failures
 * persist. */
static const struct span TAKE_AGAIN_FIRST = {500 * 1000000LL};
static const struct span TAKE_AGAIN_LAST = {32 * 1000000000LL};

/* IIS is polled less often, because each poll starts a program. */
static const struct span POLL_IIS = {5 * 1000000000LL};
enum { IIS_REST_MS = 200 };

/* A .NET service that exits after an exception reports the code 0, as if it had been stopped. */
const struct span SERVICE_DOWN_GRACE = {3 * 1000000000LL};

struct service_manager {
	SC_HANDLE manager;
	SC_HANDLE service; /* NULL if no service had this name, or if it is being deleted */
	wchar_t name[SCM_NAME_UNITS];
	char unit[SERVICE_ID_BYTES];
	HANDLE process; /* the service's process when it was last up, or NULL */
	bool is_taken;  /* `process` and its children are in the job */
	bool is_spared; /* `process` is not to be put into the job */
	DWORD untaken;  /* why `process` could not be put into the job, or NO_ERROR */
	struct instant take_at;
	struct span take_again;
	const char *const *parameters; /* borrowed; may be NULL */
	bool was_ordered;
	struct service_progress progress;
	SERVICE_NOTIFYW notice;
	bool is_notified; /* a status change notification is pending */
};

/* Connecting. */

struct service_title service_title(const char *unit)
{
	struct service_title title;
	wchar_t name[SCM_NAME_UNITS];
	if (iis_is_unit(unit) || !scm_name_of(unit, name) || !scm_unit_of(name, title.text))
		(void)snprintf(title.text, sizeof title.text, "%s", unit);
	return title;
}

/* Opens the service by its name, or else by its display name. Leaves `service` NULL if there is no
 * such service. Returns false if Windows did not answer; see GetLastError. */
static bool open_service(struct service_manager *manager)
{
	wchar_t name[SCM_NAME_UNITS];
	DWORD size = SCM_NAME_UNITS;
	manager->service = OpenServiceW(manager->manager, manager->name, SERVICE_QUERY_STATUS);
	if (manager->service == NULL && scm_is_absent(GetLastError()) &&
	    GetServiceKeyNameW(manager->manager, manager->name, name, &size)) {
		memcpy(manager->name, name, sizeof name);
		manager->service = OpenServiceW(manager->manager, name, SERVICE_QUERY_STATUS);
	}
	return manager->service != NULL || scm_is_absent(GetLastError());
}

enum code service_manager_open(struct service_manager **manager, const char *name,
                               struct error *error)
{
	struct service_manager *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	if (scm_name_of(name, made->name))
		made->manager =
		    OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT | SC_MANAGER_ENUMERATE_SERVICE);
	if (made->manager == NULL || !open_service(made)) {
		const DWORD reason = GetLastError();
		service_manager_close(made);
		return reason == ERROR_INVALID_NAME
		           ? error_set(error, CODE_INVALID, "%s: invalid service name", name)
		           : error_set(error, CODE_SYSTEM,
		                       "%s: cannot query the service control manager: %s", name,
		                       text_reason(reason).text);
	}
	if (iis_is_unit(name) || !scm_unit_of(made->name, made->unit))
		(void)snprintf(made->unit, sizeof made->unit, "%s", name);
	*manager = made;
	return CODE_OK;
}

void service_manager_close(struct service_manager *manager)
{
	if (manager == NULL)
		return;
	/* Closing the service also cancels its notifications. */
	if (manager->service != NULL)
		CloseServiceHandle(manager->service);
	if (manager->manager != NULL)
		CloseServiceHandle(manager->manager);
	if (manager->process != NULL)
		CloseHandle(manager->process);
	/* Leak the memory if a notification is pending, because Wine still writes it there. */
	if (!manager->is_notified)
		free(manager);
}

/* Querying the state. */

static const struct {
	DWORD state;
	enum service_state meaning;
	const char *text;
	bool is_paused;
} states[] = {
    {SERVICE_RUNNING, SERVICE_UP, "running", false},
    {SERVICE_PAUSED, SERVICE_FROZEN, "paused", true},
    {SERVICE_PAUSE_PENDING, SERVICE_FROZEN, "pausing", true},
    {SERVICE_CONTINUE_PENDING, SERVICE_STARTING, "resuming after a pause", true},
    {SERVICE_START_PENDING, SERVICE_STARTING, "starting", false},
    {SERVICE_STOP_PENDING, SERVICE_STOPPING, "stopping", false},
    {SERVICE_STOPPED, SERVICE_DOWN, "stopped", false},
};

static void write_failure(const SERVICE_STATUS_PROCESS *status, struct service_view *view)
{
	const DWORD number = status->dwWin32ExitCode;
	view->state = SERVICE_FAILED;
	if (number == ERROR_SERVICE_SPECIFIC_ERROR)
		(void)snprintf(view->text, sizeof view->text, "stopped: service-specific error %lu",
		               status->dwServiceSpecificExitCode);
	else
		(void)snprintf(view->text, sizeof view->text, "stopped: %s (error %lu)",
		               text_reason(number).text, number);
}

/* Corrects the state if the process is dead: a service that is still reported as running has
 * crashed, and one that was stopping is down. */
static void judge_process(const SERVICE_STATUS_PROCESS *status, struct service_view *view)
{
	if (view->state == SERVICE_DOWN || view->state == SERVICE_FAILED || !scm_has_died(status))
		return;
	view->state = view->state == SERVICE_STOPPING ? SERVICE_DOWN : SERVICE_FAILED;
	view->is_paused = false;
	(void)snprintf(view->text, sizeof view->text, "stopped: the service's process has exited");
}

/* A job that cannot be examined matters only once the main process has ended. */
static enum code search_processes(const struct service_manager *manager,
                                  const SERVICE_STATUS_PROCESS *status, struct service_view *view,
                                  struct error *error)
{
	view->has_processes = scm_may_run(status);
	if (view->has_processes || service_group_is_empty(manager->unit))
		return CODE_OK;
	view->has_processes = true;
	if (GetLastError() == NO_ERROR)
		return CODE_OK;
	return system_failure(error, GetLastError(),
	                      "%s: cannot find out whether the service still has processes",
	                      manager->unit);
}

static void open_process(struct service_manager *manager, const SERVICE_STATUS_PROCESS *status)
{
	if (manager->process != NULL)
		CloseHandle(manager->process);
	manager->process = scm_process(manager->service, manager->name, status,
	                               PROCESS_TERMINATE | PROCESS_QUERY_INFORMATION |
	                                   PROCESS_SET_QUOTA | PROCESS_DUP_HANDLE | SYNCHRONIZE);
	manager->untaken = manager->process == NULL ? GetLastError() : NO_ERROR;
	manager->is_taken = false;
	manager->take_at = INSTANT_PAST;
	manager->take_again = TAKE_AGAIN_FIRST;
}

/* Puts the service's process into its job. Outside the job, the service would outlive guard and
 * worker. */
static void track_process(struct service_manager *manager, const SERVICE_STATUS_PROCESS *status)
{
	const struct instant now = platform_now();
	if (status->dwProcessId == 0 || manager->is_spared)
		return;
	if (manager->process == NULL || GetProcessId(manager->process) != status->dwProcessId)
		open_process(manager, status);
	if (manager->process == NULL || instant_before(now, manager->take_at))
		return;
	manager->is_taken = manager->is_taken ? service_group_keep(manager->unit, manager->process)
	                                      : service_group_take(manager->unit, manager->process);
	manager->untaken = manager->is_taken ? NO_ERROR : GetLastError();
	manager->take_at =
	    instant_plus(now, manager->is_taken ? TAKE_AGAIN_LAST : manager->take_again);
	manager->take_again = backoff(manager->take_again, TAKE_AGAIN_LAST, 1);
}

/*
 * Windows does not report who stopped a service. A service that is paused, is stopping, or has
 * exited without an error counts as stopped on request. A service that exits with an error has
 * failed.
 */
static void track_requests(struct service_manager *manager, const struct service_view *view)
{
	if (view->state == SERVICE_UP || view->state == SERVICE_FAILED)
		manager->was_ordered = false;
	else if (view->state == SERVICE_DOWN || view->state == SERVICE_STOPPING || view->is_paused)
		manager->was_ordered = true;
}

/* Finds no user: the service control manager does not report who requested a stop. */
void service_find_requester(const char *name, char *user, size_t size)
{
	(void)name, (void)size;
	user[0] = '\0';
}

void service_spare(struct service_manager *manager)
{
	manager->is_spared = true;
}

enum code service_query(struct service_manager *manager, struct service_view *view,
                        struct error *error)
{
	SERVICE_STATUS_PROCESS status;
	memset(view, 0, sizeof *view);
	memcpy(view->name, manager->unit, sizeof view->name);
	if (iis_is_unit(manager->unit)) {
		const enum code code = iis_query(manager->manager, manager->unit, view, error);
		track_requests(manager, view);
		view->is_ordered = manager->was_ordered;
		return code;
	}
	if (manager->service == NULL)
		manager->service =
		    OpenServiceW(manager->manager, manager->name, SERVICE_QUERY_STATUS);
	if (manager->service == NULL && scm_is_absent(GetLastError())) {
		view->state = SERVICE_ABSENT;
		(void)snprintf(view->text, sizeof view->text, "%.100s: there is no such service",
		               manager->unit);
		return CODE_OK;
	}
	if (manager->service == NULL || !scm_query(manager->service, &status))
		return system_failure(error, GetLastError(),
		                      "%s: cannot query the service control manager",
		                      manager->unit);
	for (size_t i = 0; i < sizeof states / sizeof *states; i++)
		if (states[i].state == status.dwCurrentState) {
			view->state = states[i].meaning;
			view->is_paused = states[i].is_paused;
			(void)snprintf(view->text, sizeof view->text, "%s", states[i].text);
		}
	if (view->state == SERVICE_DOWN && status.dwWin32ExitCode != NO_ERROR &&
	    status.dwWin32ExitCode != ERROR_SERVICE_NEVER_STARTED)
		write_failure(&status, view);
	track_process(manager, &status);
	judge_process(&status, view);
	if (view->state == SERVICE_UP && manager->untaken != NO_ERROR)
		(void)snprintf(view->warning, sizeof view->warning,
		               "cannot put the service's processes into a job object: %s",
		               text_reason(manager->untaken).text);
	track_requests(manager, view);
	view->is_ordered = manager->was_ordered;
	return search_processes(manager, &status, view, error);
}

static VOID CALLBACK on_notice(void *notice)
{
	struct service_manager *manager = ((SERVICE_NOTIFYW *)notice)->pContext;
	manager->is_notified = false;
}

static bool tells_of_deletion(const SERVICE_NOTIFYW *notice)
{
	return notice->dwNotificationStatus == ERROR_SERVICE_MARKED_FOR_DELETE ||
	       (notice->dwNotificationTriggered & SERVICE_NOTIFY_DELETE_PENDING) != 0;
}

/* Requests one notification, which arrives on this thread during an alertable wait. An installer
 * cannot recreate a deleted service while it is open, so after a deletion the service is opened
 * only for each query. */
static void ask_for_notice(struct service_manager *manager)
{
	const DWORD changes = SERVICE_NOTIFY_STOPPED | SERVICE_NOTIFY_START_PENDING |
	                      SERVICE_NOTIFY_STOP_PENDING | SERVICE_NOTIFY_RUNNING |
	                      SERVICE_NOTIFY_PAUSED | SERVICE_NOTIFY_PAUSE_PENDING |
	                      SERVICE_NOTIFY_CONTINUE_PENDING | SERVICE_NOTIFY_DELETE_PENDING;
	if (manager->is_notified || manager->service == NULL)
		return;
	const bool is_deleted = tells_of_deletion(&manager->notice);
	manager->notice = (SERVICE_NOTIFYW){.dwVersion = SERVICE_NOTIFY_STATUS_CHANGE,
	                                    .pfnNotifyCallback = on_notice,
	                                    .pContext = manager};
	const DWORD failed =
	    is_deleted ? ERROR_SERVICE_MARKED_FOR_DELETE
		       : NotifyServiceStatusChangeW(manager->service, changes, &manager->notice);
	manager->is_notified = failed == NO_ERROR;
	if (failed == ERROR_SERVICE_MARKED_FOR_DELETE) {
		CloseServiceHandle(manager->service);
		manager->service = NULL;
	}
}

void service_wait(struct service_manager *manager, struct span limit)
{
	const bool is_iis = iis_is_unit(manager->unit);
	const struct span most = is_iis ? POLL_IIS : RECHECK;
	const int64_t ns = limit.ns < most.ns ? limit.ns : most.ns;
	const DWORD ms = (DWORD)(ns / 1000000) + (is_iis ? IIS_REST_MS : 0);
	ask_for_notice(manager);
	/* Wait for the process only if it is still alive. */
	if (manager->process != NULL && WaitForSingleObject(manager->process, 0) == WAIT_TIMEOUT)
		(void)WaitForSingleObjectEx(manager->process, ms, TRUE);
	else
		(void)SleepEx(ms, TRUE);
}

/* Starting and stopping. */

/* A start can take minutes. The first query puts the process into the job, so that it dies with
 * guard and worker during that time, too. */
static enum code start(struct service_manager *manager, struct error *error)
{
	struct service_view view;
	manager->is_spared = false;
	const enum code code = service_order_start(manager->manager, manager->name,
	                                           manager->parameters, &manager->progress, error);
	while (code == CODE_OK && service_query(manager, &view, NULL) == CODE_OK &&
	       view.state == SERVICE_STARTING) {
		SERVICE_STATUS_PROCESS status;
		if (scm_query(manager->service, &status))
			service_progress_update(&manager->progress, &status);
		service_wait(manager, POLL_AT_START);
	}
	return code;
}

bool service_set_parameters(struct service_manager *manager, const char *const *parameters)
{
	manager->parameters = parameters;
	return parameters[0] == NULL || !iis_is_unit(manager->unit);
}

void service_watch_jobs(struct service_manager *manager, void (*busy)(void *context), void *context)
{
	manager->progress = (struct service_progress){.busy = busy, .context = context};
}

enum code service_order(struct service_manager *manager, enum service_order order,
                        struct error *error)
{
	if (order == ORDER_RELOAD)
		return error_set(error, CODE_UNSUPPORTED, "%s: Windows services cannot be reloaded",
		                 manager->unit);
	/* A Windows service has neither a failed state nor stop commands. */
	if (order == ORDER_RESET || order == ORDER_STOP_COMMANDS || order == ORDER_SWEEP)
		return CODE_OK;
	if (iis_is_unit(manager->unit))
		return iis_order(manager->manager, manager->unit, order == ORDER_START, error);
	if (manager->service == NULL)
		return error_set(error, CODE_SYSTEM, "%s: there is no such service", manager->unit);
	return order == ORDER_START
	           ? start(manager, error)
	           : service_order_stop(manager->manager, manager->name, &manager->progress, error);
}

enum code service_may_order(struct service_manager *manager, struct error *error)
{
	SC_HANDLE service =
	    OpenServiceW(manager->manager, manager->name, SERVICE_START | SERVICE_STOP);
	if (service == NULL && GetLastError() == ERROR_ACCESS_DENIED)
		return service_order_denied(manager->name, error);
	if (service != NULL)
		CloseServiceHandle(service);
	return CODE_OK;
}

/* Other services. */

enum code service_links(struct service_manager *manager, const char *name,
                        const struct service_link_sink *sink, struct service_traits *traits,
                        struct error *error)
{
	return service_links_ask(manager->manager, name, sink, traits, error);
}

/* Nothing is needed: the daemon hands over during preshutdown, before Windows stops ordinary
 * services. */
enum code service_outlast_daemon(struct service_manager *manager, bool is_trial,
                                 struct error *error)
{
	(void)manager, (void)is_trial, (void)error;
	return CODE_OK;
}
