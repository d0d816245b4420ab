/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Answers of Windows that wine never gives, or gives only in a race. Each test replaces the
 * function that gives them. The service of the tests is never started.
 */
#include "daemon/platform/service_manager.h"

#include <check.h>
#include <string.h>

#include "tests/suite.h"
#include "tests/windows/stand_ins/habits.h"

#include "daemon/platform/sockets.h"
#include "daemon/platform/windows/loop.h"
#include "daemon/platform/windows/process/job.h"
#include "daemon/platform/windows/service/scm.h"

static const char UNIT[] = "failoverd-scm";
static const struct span NO_TIME = {0};

static struct system {
	SC_HANDLE manager, service; /* the service is NULL once a test has deleted it */
	const char *library, *replaced;
	void *original;
	DWORD state, pid;
	SERVICE_NOTIFYW *notice;
	DWORD wanted; /* by that notice */
	bool refuses; /* to give notices */
} windows;

static SC_HANDLE create_service(void)
{
	return CreateServiceA(windows.manager, UNIT, NULL, SERVICE_ALL_ACCESS,
	                      SERVICE_WIN32_OWN_PROCESS, SERVICE_DEMAND_START, SERVICE_ERROR_NORMAL,
	                      "C:\\none.exe", NULL, NULL, NULL, NULL, NULL);
}

static void delete_service(void)
{
	ck_assert(DeleteService(windows.service));
	CloseServiceHandle(windows.service);
	windows.service = NULL;
}

static void install(void)
{
	windows = (struct system){.manager = OpenSCManagerA(NULL, NULL, SC_MANAGER_ALL_ACCESS)};
	windows.service = OpenServiceA(windows.manager, UNIT, SERVICE_ALL_ACCESS);
	if (windows.service == NULL)
		windows.service = create_service();
	ck_assert_ptr_nonnull(windows.service);
}

static void replace(const char *library, const char *name, void (*ours)(void))
{
	windows.library = library;
	windows.replaced = name;
	windows.original = imports_replace(library, name, (void *)(uintptr_t)ours);
}

static void uninstall(void)
{
	if (windows.replaced != NULL)
		(void)imports_replace(windows.library, windows.replaced, windows.original);
	if (windows.service != NULL)
		delete_service();
	CloseServiceHandle(windows.manager);
}

static struct service_view look(struct service_manager *manager)
{
	struct service_view view;
	struct error error;
	ck_assert_msg(service_query(manager, &view, &error) == CODE_OK, "%s", error.text);
	return view;
}

static struct service_manager *open_manager(void)
{
	struct service_manager *manager = NULL;
	ck_assert_int_eq(service_manager_open(&manager, UNIT, NULL), CODE_OK);
	service_spare(manager);
	return manager;
}

static bool has_processes(void)
{
	struct service_manager *manager = open_manager();
	const bool has = look(manager).has_processes;
	service_manager_close(manager);
	return has;
}

/* --- long lists */

enum { PAGES = 3 };

/* Each page has one service. The last one is that of the tests. */
static BOOL WINAPI list_in_pages(SC_HANDLE manager, SC_ENUM_TYPE level, DWORD type, DWORD state,
                                 BYTE *bytes, DWORD size, DWORD *more, DWORD *count, DWORD *resume,
                                 const wchar_t *group)
{
	static const wchar_t *const names[PAGES] = {L"first", L"second", L"failoverd-scm"};
	ENUM_SERVICE_STATUS_PROCESSW *entry = (void *)bytes;
	const DWORD page = resume != NULL ? *resume : 0;
	(void)manager, (void)level, (void)type, (void)state, (void)group;
	*entry = (ENUM_SERVICE_STATUS_PROCESSW){.lpServiceName = (void *)(entry + 1)};
	(void)wcscpy(entry->lpServiceName, names[page]);
	*count = 1;
	*more = (PAGES - 1 - page) * size;
	if (resume != NULL)
		*resume = (page + 1) % PAGES;
	SetLastError(ERROR_MORE_DATA);
	return *more == 0;
}

static enum code note_dependant(SC_HANDLE manager, const wchar_t *name, void *found,
                                struct error *error)
{
	(void)manager, (void)error;
	*(int *)found += wcscmp(name, L"failoverd-scm") == 0;
	return CODE_OK;
}

START_TEST(a_dependant_on_the_last_page_of_the_list_is_found)
{
	static const wchar_t needs[] = L"first\0";
	struct error error;
	int found = 0;
	ck_assert_int_eq(RegSetKeyValueW(HKEY_LOCAL_MACHINE,
	                                 L"SYSTEM\\CurrentControlSet\\Services\\failoverd-scm",
	                                 L"DependOnService", REG_MULTI_SZ, needs, sizeof needs),
	                 NO_ERROR);
	replace("advapi32.dll", "EnumServicesStatusExW", (void (*)(void))list_in_pages);
	ck_assert_msg(dependants_each(windows.manager, L"first", SERVICE_STATE_ALL, note_dependant,
	                              &found, &error) == CODE_OK,
	              "%s", error.text);
	ck_assert_int_eq(found, 1);
}
END_TEST

/* The call may succeed with a list that lacks processes, and says so only by its two counts. */
static BOOL WINAPI list_no_process(HANDLE job, JOBOBJECTINFOCLASS what, void *bytes, DWORD size,
                                   DWORD *used)
{
	(void)job, (void)size, (void)used;
	if (what == JobObjectBasicProcessIdList)
		*(JOBOBJECT_BASIC_PROCESS_ID_LIST *)bytes =
		    (JOBOBJECT_BASIC_PROCESS_ID_LIST){.NumberOfAssignedProcesses = 1};
	else
		((JOBOBJECT_BASIC_ACCOUNTING_INFORMATION *)bytes)->ActiveProcesses = 1;
	return TRUE;
}

START_TEST(a_job_whose_list_is_incomplete_is_not_empty)
{
	replace("kernel32.dll", "QueryInformationJobObject", (void (*)(void))list_no_process);
	ck_assert(!job_is_empty(NULL));
}
END_TEST

/* --- process numbers that are not valid */

static BOOL WINAPI query_status(SC_HANDLE service, SC_STATUS_TYPE level, BYTE *bytes, DWORD size,
                                DWORD *needed)
{
	(void)service, (void)level, (void)size, (void)needed;
	*(SERVICE_STATUS_PROCESS *)(void *)bytes =
	    (SERVICE_STATUS_PROCESS){.dwServiceType = SERVICE_WIN32_OWN_PROCESS,
	                             .dwCurrentState = windows.state,
	                             .dwProcessId = windows.pid};
	return TRUE;
}

/* The guard would release the role while Windows goes on to start the service. */
START_TEST(a_pending_service_without_a_process_number_is_not_down)
{
	static const DWORD states[] = {SERVICE_START_PENDING, SERVICE_STOP_PENDING};
	struct error error;
	replace("advapi32.dll", "QueryServiceStatusEx", (void (*)(void))query_status);
	for (size_t i = 0; i < sizeof states / sizeof *states; i++) {
		windows.state = states[i];
		ck_assert(!service_is_empty(UNIT));
		ck_assert(!service_try_kill(UNIT, (struct service_mark){0}, &error));
		ck_assert(has_processes());
	}
}
END_TEST

/* The guard would kill the process that has this number now. */
START_TEST(the_process_number_of_a_stopped_service_is_ignored)
{
	replace("advapi32.dll", "QueryServiceStatusEx", (void (*)(void))query_status);
	windows.state = SERVICE_STOPPED;
	windows.pid = GetCurrentProcessId();
	ck_assert(!has_processes());
}
END_TEST

/* --- deletion */

static DWORD WINAPI ask_for_notice(SC_HANDLE service, DWORD wanted, SERVICE_NOTIFYW *notice)
{
	(void)service;
	if (windows.refuses)
		return ERROR_SERVICE_MARKED_FOR_DELETE;
	windows.notice = notice;
	windows.wanted = wanted;
	return NO_ERROR;
}

enum news { BY_REFUSAL, BY_NOTICE, BY_FAILED_NOTICE, NEWS_COUNT };

/* The installer of a product deletes its service and creates it again. Windows refuses the second
 * step while any process has the deleted service open. */
START_TEST(a_watched_service_can_be_installed_again)
{
	replace("advapi32.dll", "NotifyServiceStatusChangeW", (void (*)(void))ask_for_notice);
	struct service_manager *manager = open_manager();
	windows.refuses = _i == BY_REFUSAL;
	if (_i != BY_REFUSAL)
		service_wait(manager, NO_TIME);
	delete_service();
	if (_i == BY_NOTICE)
		windows.notice->dwNotificationTriggered =
		    windows.wanted & SERVICE_NOTIFY_DELETE_PENDING;
	if (_i == BY_FAILED_NOTICE)
		windows.notice->dwNotificationStatus = ERROR_SERVICE_MARKED_FOR_DELETE;
	if (_i != BY_REFUSAL)
		windows.notice->pfnNotifyCallback(windows.notice);
	service_wait(manager, NO_TIME);
	const enum service_state between = look(manager).state;
	windows.service = create_service();
	const enum service_state after = look(manager).state;
	service_manager_close(manager);
	ck_assert_ptr_nonnull(windows.service);
	ck_assert_int_eq(between, SERVICE_ABSENT);
	ck_assert_int_eq(after, SERVICE_DOWN);
}
END_TEST

static HANDLE may_answer;
static _Atomic int connections;

static SC_HANDLE WINAPI connect_late(const wchar_t *host, const wchar_t *database, DWORD access)
{
	(void)host, (void)database;
	connections++;
	(void)WaitForSingleObject(may_answer, INFINITE);
	return OpenSCManagerA(NULL, NULL, access);
}

/* On a busy host no answer comes within a round of the guard, which must learn of it all the same.
 * Only one connection is let through, so a later question would never be answered. */
START_TEST(an_answer_that_comes_after_its_round_counts_in_the_next)
{
	enum { ROUNDS_MAX = 600 };
	const struct service_mark mark = {0};
	may_answer = CreateEventA(NULL, FALSE, FALSE, NULL);
	replace("advapi32.dll", "OpenSCManagerW", (void (*)(void))connect_late);
	while (connections == 0)
		ck_assert(!service_try_kill(UNIT, mark, NULL));
	ck_assert(!service_try_kill(UNIT, mark, NULL));
	ck_assert_int_eq(connections, 1);
	ck_assert(SetEvent(may_answer));
	for (int round = 0; !service_try_kill(UNIT, mark, NULL); round++)
		ck_assert_int_lt(round, ROUNDS_MAX);
}
END_TEST

/* --- races */

static struct registration {
	WAITORTIMERCALLBACK callback;
	void *context;
} registered;

static BOOL WINAPI note_wait(HANDLE *wait, HANDLE object, WAITORTIMERCALLBACK callback,
                             void *context, ULONG limit_ms, ULONG flags)
{
	typedef BOOL(WINAPI * function)(HANDLE *, HANDLE, WAITORTIMERCALLBACK, void *, ULONG,
	                                ULONG);
	registered = (struct registration){callback, context};
	return ((function)(uintptr_t)windows.original)(wait, object, callback, context, limit_ms,
	                                               flags);
}

static void count_call(void *calls)
{
	++*(int *)calls;
}

/* A stopped watch is about to be freed, and watch_stop does not wait for the pool thread. */
START_TEST(a_late_callback_does_not_wake_a_stopped_watch)
{
	enum { STOPPED, RUNNING, WATCHES };
	const HANDLE event = CreateEventA(NULL, FALSE, FALSE, NULL);
	struct watch *watches[WATCHES];
	struct registration waits[WATCHES];
	int calls[WATCHES] = {0};
	uv_loop_t loop;
	ck_assert_int_eq(uv_loop_init(&loop), 0);
	replace("kernel32.dll", "RegisterWaitForSingleObject", (void (*)(void))note_wait);
	for (int i = 0; i < WATCHES; i++) {
		ck_assert_int_eq(
		    watch_open(&watches[i], &loop, event, WATCH_EVENT, count_call, &calls[i]), 0);
		waits[i] = registered;
	}
	watch_stop(watches[STOPPED]);
	for (int i = 0; i < WATCHES; i++)
		waits[i].callback(waits[i].context, FALSE);
	while (calls[RUNNING] == 0)
		(void)uv_run(&loop, UV_RUN_ONCE);
	for (int i = 0; i < WATCHES; i++)
		watch_close(watches[i], NULL);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	ck_assert_int_eq(uv_loop_close(&loop), 0);
	CloseHandle(event);
	ck_assert_int_eq(calls[STOPPED], 0);
}
END_TEST

static BOOL WINAPI lose_pipe(const wchar_t *name, DWORD limit_ms)
{
	enum { HANDLES_CLOSED = 676 };
	(void)name, (void)limit_ms;
	SetLastError(HANDLES_CLOSED);
	return FALSE;
}

static void note_status(uv_connect_t *connect, int status)
{
	*(int *)connect->data = status;
}

/* A reload closes the control pipe while a command may be waiting for a free pipe instance. */
START_TEST(a_pipe_that_closes_during_the_wait_counts_as_absent)
{
	static const char name[] = "\\\\.\\pipe\\failoverd-busy";
	const HANDLE server =
	    CreateNamedPipeA(name, PIPE_ACCESS_DUPLEX, PIPE_TYPE_BYTE, 1, 0, 0, 0, NULL);
	const HANDLE other = CreateFileA(name, GENERIC_READ, 0, NULL, OPEN_EXISTING, 0, NULL);
	int status = 0;
	uv_connect_t connect = {.data = &status};
	uv_loop_t loop;
	uv_pipe_t pipe;
	ck_assert(other != INVALID_HANDLE_VALUE);
	ck_assert_int_eq(uv_loop_init(&loop), 0);
	(void)uv_pipe_init(&loop, &pipe, 0);
	replace("kernel32.dll", "WaitNamedPipeW", (void (*)(void))lose_pipe);
	platform_access_connect(&connect, &pipe, "failoverd-busy", note_status);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	uv_close((uv_handle_t *)&pipe, NULL);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	ck_assert_int_eq(uv_loop_close(&loop), 0);
	CloseHandle(other);
	CloseHandle(server);
	ck_assert_int_eq(status, UV_ENOENT);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_dependant_on_the_last_page_of_the_list_is_found,
	    an_answer_that_comes_after_its_round_counts_in_the_next,
	    a_job_whose_list_is_incomplete_is_not_empty,
	    a_pending_service_without_a_process_number_is_not_down,
	    the_process_number_of_a_stopped_service_is_ignored,
	    a_late_callback_does_not_wake_a_stopped_watch,
	    a_pipe_that_closes_during_the_wait_counts_as_absent,
	};
	const struct suite suite = {
	    .name = "contracts of Windows",
	    .setup = install,
	    .teardown = uninstall,
	    .loops = {{a_watched_service_can_be_installed_again, NEWS_COUNT}},
	};
	return suite_run(&suite, tests);
}
