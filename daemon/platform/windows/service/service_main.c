/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs this process as a service. The manager's thread (StartServiceCtrlDispatcherW) only sets an
 * event. The service's own thread reports each state, because SetServiceStatus waits for the
 * manager, and the manager may wait for a disk.
 */
#include "daemon/platform/windows/service/service_main.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#include "daemon/platform/installation.h"
#include "daemon/platform/windows/system.h"

enum {
	/* While a service starts or stops, the manager expects progress reports, or else gives up
	 * on the service. */
	PROGRESS_MS = 2000,
	PROGRESS_LIMIT_MS = 20000,
	CLOSE_MS = 1000,
	REPORT_AGAIN_MS = 500,
};

struct manager {
	HANDLE asked;    /* borrowed */
	HANDLE answered; /* set after `has_answered` */
	atomic_bool has_answered;
	HANDLE thread;
	SERVICE_STATUS_HANDLE handle; /* NULL if this process is not a service */
	SERVICE_STATUS status;        /* used by the service's thread */
	_Atomic DWORD state;          /* the state to be reported next */
	HANDLE state_due, stopped;
	DWORD failure; /* why `handle` is NULL */
};

/* This pointer is global because the manager's callbacks get no context. */
static struct manager *the_manager;

/* Reports a state to the manager. Returns 0 or a Windows error code. */
static DWORD report(struct manager *manager, DWORD state)
{
	const bool is_pending = state == SERVICE_START_PENDING || state == SERVICE_STOP_PENDING;
	SERVICE_STATUS *status = &manager->status;
	status->dwServiceType = SERVICE_WIN32_OWN_PROCESS;
	status->dwCheckPoint =
	    is_pending && status->dwCurrentState == state ? status->dwCheckPoint + 1 : 0;
	status->dwCurrentState = state;
	status->dwWaitHint = is_pending ? PROGRESS_LIMIT_MS : 0;
	/* Preshutdown is announced before other services and the network stop. */
	status->dwControlsAccepted =
	    state == SERVICE_RUNNING ? SERVICE_ACCEPT_STOP | SERVICE_ACCEPT_PRESHUTDOWN : 0;
	return SetServiceStatus(manager->handle, status) ? NO_ERROR : GetLastError();
}

static DWORD WINAPI on_control(DWORD control, DWORD type, void *data, void *context)
{
	const struct manager *manager = context;
	(void)type;
	(void)data;
	if (control == SERVICE_CONTROL_INTERROGATE)
		return NO_ERROR;
	if (control != SERVICE_CONTROL_STOP && control != SERVICE_CONTROL_PRESHUTDOWN)
		return ERROR_CALL_NOT_IMPLEMENTED;
	(void)SetEvent(manager->asked);
	return NO_ERROR;
}

/* A report that has failed is repeated, because the manager accepts no stop for a service that it
 * believes to be starting. */
static void report_until_stopped(struct manager *manager)
{
	DWORD failure = NO_ERROR;
	for (DWORD state = SERVICE_START_PENDING; state != SERVICE_STOPPED;) {
		const DWORD before = failure;
		if (WaitForSingleObject(manager->state_due,
		                        failure == NO_ERROR ? INFINITE : REPORT_AGAIN_MS) ==
		    WAIT_FAILED)
			Sleep(REPORT_AGAIN_MS);
		state = manager->state;
		failure = report(manager, state);
		if (failure != NO_ERROR && before == NO_ERROR)
			(void)fprintf(
			    stderr, "failoverd: cannot report to the service control manager: %s\n",
			    text_reason(failure).text);
	}
}

/* Tells connect_to_manager that it is now known whether this process is a service. */
static void answer(struct manager *manager)
{
	manager->has_answered = true;
	(void)SetEvent(manager->answered);
}

static void WINAPI serve(DWORD count, LPWSTR *words)
{
	struct manager *manager = the_manager;
	(void)count;
	(void)words;
	manager->handle = RegisterServiceCtrlHandlerExW(L"failoverd", on_control, manager);
	if (manager->handle == NULL) {
		manager->failure = GetLastError();
		answer(manager);
		return;
	}
	(void)report(manager, SERVICE_START_PENDING);
	answer(manager);
	report_until_stopped(manager);
	(void)SetEvent(manager->stopped);
}

/* Runs the service dispatcher. Returns at once if the manager did not start this process, and
 * otherwise when the service has stopped. */
static DWORD WINAPI dispatch(void *context)
{
	struct manager *manager = context;
	wchar_t name[] = L"";
	const SERVICE_TABLE_ENTRYW table[] = {{name, serve}, {NULL, NULL}};
	if (!StartServiceCtrlDispatcherW(table))
		manager->failure = GetLastError();
	answer(manager);
	return 0;
}

static void free_manager(struct manager *manager)
{
	if (manager->thread != NULL)
		CloseHandle(manager->thread);
	if (manager->answered != NULL)
		CloseHandle(manager->answered);
	if (manager->state_due != NULL)
		CloseHandle(manager->state_due);
	if (manager->stopped != NULL)
		CloseHandle(manager->stopped);
	free(manager);
	the_manager = NULL;
}

enum parent { PARENT_UNKNOWN, PARENT_MANAGER, PARENT_OTHER };

static enum parent find_parent(void)
{
	typedef LONG(NTAPI * query_process)(HANDLE, int what, void *facts, ULONG size,
	                                    ULONG *length);
	struct {
		ULONG_PTR status, peb, affinity, priority, pid, parent;
	} facts; /* ProcessBasicInformation */
	wchar_t program[TEXT_PATH_UNITS];
	DWORD size = TEXT_PATH_UNITS;
	const query_process query =
	    (query_process)system_function("ntdll.dll", "NtQueryInformationProcess");
	if (query == NULL || query(GetCurrentProcess(), 0, &facts, sizeof facts, NULL) != 0)
		return PARENT_UNKNOWN;
	HANDLE parent = OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, FALSE, (DWORD)facts.parent);
	if (parent == NULL) /* the parent may have exited */
		return GetLastError() == ERROR_INVALID_PARAMETER ? PARENT_OTHER : PARENT_UNKNOWN;
	const bool is_known = QueryFullProcessImageNameW(parent, 0, program, &size);
	const wchar_t *name = is_known ? wcsrchr(program, L'\\') : NULL;
	CloseHandle(parent);
	if (name == NULL)
		return PARENT_UNKNOWN;
	return _wcsicmp(name, L"\\services.exe") == 0 ? PARENT_MANAGER : PARENT_OTHER;
}

bool manager_is_parent(void)
{
	return find_parent() == PARENT_MANAGER;
}

/* Returns 0 if the manager has started this process, and otherwise a Windows error code. */
static DWORD connect_to_manager(struct manager *made)
{
	if ((made->answered = CreateEventW(NULL, TRUE, FALSE, NULL)) == NULL ||
	    (made->state_due = CreateEventW(NULL, FALSE, FALSE, NULL)) == NULL ||
	    (made->stopped = CreateEventW(NULL, TRUE, FALSE, NULL)) == NULL ||
	    (made->thread = CreateThread(NULL, 0, dispatch, made, 0, NULL)) == NULL)
		return GetLastError();
	/* A failed wait is no reason to exit: the dispatcher may already have reported the start,
	 * and nobody would report the stop. */
	while (!made->has_answered)
		if (WaitForSingleObject(made->answered, INFINITE) == WAIT_FAILED)
			Sleep(REPORT_AGAIN_MS);
	return made->failure;
}

enum code manager_open(struct manager **manager, HANDLE asked, struct error *error)
{
	*manager = NULL;
	/* Check the parent first: some systems take 10 s to tell a process that it is not a
	 * service. */
	if (find_parent() == PARENT_OTHER)
		return CODE_OK;
	struct manager *made = the_manager = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->asked = asked;
	made->state = SERVICE_START_PENDING;
	const DWORD failure = connect_to_manager(made);
	if (failure == NO_ERROR) {
		*manager = made;
		return CODE_OK;
	}
	if (made->thread == NULL || WaitForSingleObject(made->thread, CLOSE_MS) == WAIT_OBJECT_0)
		free_manager(made); /* otherwise the thread still uses the memory */
	return failure == ERROR_FAILED_SERVICE_CONTROLLER_CONNECT
	           ? CODE_OK
	           : system_failure(error, failure,
	                            "cannot connect to the service control manager");
}

static void set_state(struct manager *manager, DWORD state)
{
	manager->state = state;
	(void)SetEvent(manager->state_due);
}

void manager_notify(struct manager *manager, enum manager_word word)
{
	if (manager == NULL)
		return;
	/* A new worker can become ready while the service is stopping. */
	if (word == MANAGER_READY && manager->state != SERVICE_STOP_PENDING)
		set_state(manager, SERVICE_RUNNING);
	else if (word == MANAGER_STOPPING)
		set_state(manager, SERVICE_STOP_PENDING);
	else if (word == MANAGER_ALIVE && manager->state != SERVICE_RUNNING)
		set_state(manager, manager->state);
}

struct span manager_interval(const struct manager *manager)
{
	return span_ms(manager == NULL ? 0 : PROGRESS_MS);
}

void manager_close(struct manager *manager)
{
	if (manager == NULL)
		return;
	/* This exit was not requested. Report an error, or the manager would not restart the
	 * service. */
	if (manager->state != SERVICE_STOP_PENDING) {
		manager->status.dwWin32ExitCode = ERROR_SERVICE_SPECIFIC_ERROR;
		manager->status.dwServiceSpecificExitCode = EXIT_FAILURE;
	}
	set_state(manager, SERVICE_STOPPED);
	if (WaitForSingleObject(manager->stopped, INFINITE) == WAIT_FAILED)
		Sleep(CLOSE_MS);
	if (WaitForSingleObject(manager->thread, CLOSE_MS) == WAIT_OBJECT_0)
		free_manager(manager); /* otherwise the thread still uses the memory */
}

void platform_report_failed_start(void)
{
	/* The event stays open, because the manager's thread may use it until the process exits. */
	HANDLE asked = CreateEventW(NULL, TRUE, FALSE, NULL);
	struct manager *manager = NULL;
	if (asked != NULL && manager_open(&manager, asked, NULL) == CODE_OK)
		manager_close(manager);
}

static void CALLBACK end_process(void *manager, BOOLEAN is_late)
{
	(void)is_late;
	manager_notify(manager, MANAGER_STOPPING);
	manager_close(manager);
	ExitProcess(EXIT_SUCCESS);
}

void platform_run_as_service(void)
{
	HANDLE asked = CreateEventW(NULL, TRUE, FALSE, NULL), wait = NULL;
	struct manager *manager = NULL;
	if (asked == NULL || manager_open(&manager, asked, NULL) != CODE_OK)
		ExitProcess(EXIT_FAILURE);
	manager_notify(manager, MANAGER_READY);
	if (manager != NULL && !RegisterWaitForSingleObject(&wait, asked, end_process, manager,
	                                                    INFINITE, WT_EXECUTEONLYONCE))
		ExitProcess(EXIT_FAILURE);
}
