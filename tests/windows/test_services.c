/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contract of service_manager.h with a real service of Windows, which this test installs and
 * removes: `actor`, which stands beside this program.
 */
#include "daemon/platform/service_manager.h"

#include <check.h>
#include <stdio.h>
#include <string.h>
#include <windows.h>

#include "config/command.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/service_check.h"
#include "daemon/platform/service_reserve.h"
#include "daemon/platform/windows/process/job.h"
#include "daemon/platform/windows/service/scm.h"
#include "daemon/platform/windows/service/service_group.h"
#include "daemon/platform/windows/system.h"
#include "tests/suite.h"

#include <sddl.h>

enum { PATIENCE_MS = 20000 };
/* Their sum is below the 500 ms after which service_wait would return without any event. */
enum { KILL_AFTER_MS = 200, DEATH_MS = 250 };

/* The second needs the first, the third never gets ready. */
static const wchar_t *const titles[] = {L"failoverd$test", L"failoverd test 2",
                                        L"failoverd-stuck.service"};
enum { SERVICES = sizeof titles / sizeof *titles };
static const char UNIT[] = "failoverd$test";
static const char DEPENDANT[] = "failoverd test 2";

static const char STUCK[] = "failoverd-stuck.service";

static SC_HANDLE scm;

static void line_of_actor(char line[MAX_PATH + 32])
{
	char path[MAX_PATH];
	ck_assert_uint_gt(GetModuleFileNameA(NULL, path, sizeof path), 0);
	*strrchr(path, '\\') = '\0';
	(void)snprintf(line, MAX_PATH + 32, "\"%s\\actor.exe\" service", path);
}

/* Also what a test has left that failed. */
static void remove_all(void)
{
	for (int i = SERVICES - 1; i >= 0; i--) {
		SC_HANDLE service = OpenServiceW(scm, titles[i], SERVICE_ALL_ACCESS);
		SERVICE_STATUS status;
		if (service == NULL)
			continue;
		(void)ControlService(service, SERVICE_CONTROL_STOP, &status);
		(void)DeleteService(service);
		CloseServiceHandle(service);
	}
}

static void install(void)
{
	char line[MAX_PATH + 32];
	wchar_t wide[MAX_PATH + 32];
	line_of_actor(line);
	ck_assert_int_gt(MultiByteToWideChar(CP_UTF8, 0, line, -1, wide, MAX_PATH + 32), 0);
	scm = OpenSCManagerW(NULL, NULL, SC_MANAGER_ALL_ACCESS);
	ck_assert_ptr_nonnull(scm);
	remove_all();
	for (int i = 0; i < SERVICES; i++) {
		const wchar_t *needs = i == 1 ? L"failoverd$test\0" : NULL;
		if (i == 2)
			(void)wcscat_s(wide, MAX_PATH + 32, L" stuck");
		SC_HANDLE made = CreateServiceW(
		    scm, titles[i], NULL, SERVICE_ALL_ACCESS, SERVICE_WIN32_OWN_PROCESS,
		    i == 1 ? SERVICE_AUTO_START : SERVICE_DEMAND_START, SERVICE_ERROR_NORMAL, wide,
		    NULL, NULL, needs, NULL, NULL);
		ck_assert_msg(made != NULL, "error %lu", GetLastError());
		CloseServiceHandle(made);
	}
}

static void uninstall(void)
{
	remove_all();
	CloseServiceHandle(scm);
}

static struct service_manager *open_manager(const char *unit)
{
	struct service_manager *manager = NULL;
	struct error error;
	ck_assert_msg(service_manager_open(&manager, unit, &error) == CODE_OK, "%s", error.text);
	return manager;
}

static struct service_view look(struct service_manager *manager)
{
	struct service_view view;
	struct error error;
	ck_assert_msg(service_query(manager, &view, &error) == CODE_OK, "%s", error.text);
	return view;
}

static void order(struct service_manager *manager, enum service_order what)
{
	struct error error;
	ck_assert_msg(service_order(manager, what, &error) == CODE_OK, "%s", error.text);
}

static void until(struct service_manager *manager, enum service_state state)
{
	const struct instant end = instant_plus(platform_now(), span_ms(PATIENCE_MS));
	while (look(manager).state != state) {
		ck_assert_msg(instant_before(platform_now(), end), "it is %s", look(manager).text);
		service_wait(manager, span_ms(10));
	}
}

/* The manager may be too busy to answer in time; then nothing is taken for gone. */
static void until_empty(const char *unit)
{
	const struct instant end = instant_plus(platform_now(), span_ms(PATIENCE_MS));
	while (!service_is_empty(unit))
		ck_assert(instant_before(platform_now(), end));
}

START_TEST(a_service_is_started_and_stopped)
{
	struct service_manager *manager = open_manager(UNIT);
	struct service_view view = look(manager);
	ck_assert_int_eq(view.state, SERVICE_DOWN);
	ck_assert_str_eq(view.name, UNIT);
	ck_assert(!view.has_processes);
	until_empty(UNIT);
	order(manager, ORDER_START);
	until(manager, SERVICE_UP);
	view = look(manager);
	ck_assert(view.has_processes && !view.is_ordered && !service_is_empty(UNIT));
	order(manager, ORDER_STOP);
	until(manager, SERVICE_DOWN);
	ck_assert(look(manager).is_ordered);
	service_manager_close(manager);
}
END_TEST

START_TEST(what_needs_a_service_is_stopped_before_it)
{
	struct service_manager *manager = open_manager(UNIT), *dependant = open_manager(DEPENDANT);
	order(manager, ORDER_START);
	order(dependant, ORDER_START);
	until(dependant, SERVICE_UP);
	order(manager, ORDER_STOP);
	ck_assert_int_eq(look(dependant).state, SERVICE_DOWN);
	ck_assert_int_eq(look(manager).state, SERVICE_DOWN);
	service_manager_close(dependant);
	service_manager_close(manager);
}
END_TEST

/* One more word for the actor of the first service. */
static void behave(const char *manner)
{
	const DWORD same = SERVICE_NO_CHANGE;
	char line[MAX_PATH + 32];
	SC_HANDLE service = OpenServiceW(scm, titles[0], SERVICE_ALL_ACCESS);
	line_of_actor(line);
	ck_assert_int_eq(strcat_s(line, sizeof line, manner), 0);
	ck_assert(ChangeServiceConfigA(service, same, same, same, line, NULL, NULL, NULL, NULL,
	                               NULL, NULL));
	CloseServiceHandle(service);
}

START_TEST(a_stop_is_waited_for_although_the_service_says_that_it_runs)
{
	behave(" slow");
	struct service_manager *manager = open_manager(UNIT);
	order(manager, ORDER_START);
	order(manager, ORDER_STOP);
	ck_assert_int_eq(look(manager).state, SERVICE_DOWN);
	service_manager_close(manager);
}
END_TEST

START_TEST(a_service_that_stops_with_an_error_has_failed)
{
	HANDLE fail = CreateEventW(NULL, TRUE, FALSE, L"Global\\failoverd-test-fails");
	SC_HANDLE service = OpenServiceW(scm, titles[0], SERVICE_STOP);
	SERVICE_STATUS status;
	behave(" fails");
	struct service_manager *manager = open_manager(UNIT);
	order(manager, ORDER_START);
	ck_assert(ControlService(service, SERVICE_CONTROL_STOP, &status));
	until(manager, SERVICE_STOPPING);
	ck_assert(look(manager).is_ordered);
	ck_assert(SetEvent(fail));
	until(manager, SERVICE_FAILED);
	ck_assert(!look(manager).is_ordered);
	service_manager_close(manager);
	CloseServiceHandle(service);
	CloseHandle(fail);
}
END_TEST

START_TEST(a_service_that_cannot_be_killed_is_not_taken_for_gone)
{
	behave(" protected");
	struct service_manager *manager = open_manager(UNIT);
	order(manager, ORDER_START);
	ck_assert_int_eq(look(manager).state, SERVICE_UP);
	ck_assert(!service_is_empty(UNIT));
	order(manager, ORDER_STOP);
	until_empty(UNIT);
	service_manager_close(manager);
}
END_TEST

/* Waits until the job of an earlier test is gone, and gives its name to a job of the guests. Only
 * an administrator can do that. */
static HANDLE block_job(void)
{
	static const char name[] = "Global\\failoverd.service.failoverd$test";
	const struct instant end = instant_plus(platform_now(), span_ms(PATIENCE_MS));
	PSECURITY_DESCRIPTOR of_guests = NULL;
	bool is_denied;
	for (HANDLE old; (old = job_open_shared(name, &is_denied)) != NULL; CloseHandle(old))
		ck_assert(instant_before(platform_now(), end));
	HANDLE job = job_shared(name);
	ck_assert(ConvertStringSecurityDescriptorToSecurityDescriptorA("O:BG", SDDL_REVISION_1,
	                                                               &of_guests, NULL));
	(void)privilege_take(SE_RESTORE_NAME);
	ck_assert(SetKernelObjectSecurity(job, OWNER_SECURITY_INFORMATION, of_guests));
	LocalFree(of_guests);
	return job;
}

START_TEST(a_service_that_could_not_be_put_into_its_job_is_put_there_later)
{
	HANDLE block = block_job();
	struct service_manager *manager = open_manager(UNIT);
	order(manager, ORDER_START);
	until(manager, SERVICE_UP);
	ck_assert(service_group_is_empty(UNIT));
	CloseHandle(block);
	const struct instant end = instant_plus(platform_now(), span_ms(PATIENCE_MS));
	while (service_group_is_empty(UNIT)) {
		ck_assert(instant_before(platform_now(), end));
		service_wait(manager, span_ms(PATIENCE_MS));
		(void)look(manager);
	}
	order(manager, ORDER_STOP);
	until_empty(UNIT);
	service_manager_close(manager);
}
END_TEST

/* Any user may create objects in Global. */
START_TEST(a_name_in_global_keeps_no_service_out_of_its_job)
{
	HANDLE event = CreateEventA(NULL, TRUE, FALSE, "Global\\failoverd.service.failoverd$test");
	struct service_manager *manager = open_manager(UNIT);
	ck_assert_ptr_nonnull(event);
	until_empty(UNIT);
	order(manager, ORDER_START);
	ck_assert_int_eq(look(manager).warning[0], '\0');
	ck_assert(!service_group_is_empty(UNIT));
	order(manager, ORDER_STOP);
	until_empty(UNIT);
	service_manager_close(manager);
	CloseHandle(event);
}
END_TEST

/* By this process, as the guard does it, while another one waits. */
static DWORD WINAPI strike_soon(void *context)
{
	struct instant *struck = context;
	Sleep(KILL_AFTER_MS);
	*struck = platform_now();
	while (!service_try_kill(UNIT, (struct service_mark){0}, NULL))
		Sleep(1);
	return 0;
}

/* Returns how long the death of the service went unnoticed. */
static struct span kill_and_notice(void)
{
	struct instant struck;
	struct service_manager *manager = open_manager(UNIT);
	order(manager, ORDER_START);
	until(manager, SERVICE_UP);
	HANDLE thread = CreateThread(NULL, 0, strike_soon, &struck, 0, NULL);
	while (look(manager).state == SERVICE_UP)
		service_wait(manager, span_ms(PATIENCE_MS));
	const struct span noticed = instant_since(platform_now(), struck);
	const struct service_view view = look(manager);
	ck_assert_int_eq(view.state, SERVICE_FAILED);
	ck_assert(!view.is_ordered);
	ck_assert_uint_eq(WaitForSingleObject(thread, PATIENCE_MS), WAIT_OBJECT_0);
	CloseHandle(thread);
	until_empty(UNIT);
	service_manager_close(manager);
	return noticed;
}

START_TEST(the_death_of_a_service_is_a_failure)
{
	(void)kill_and_notice();
}
END_TEST

START_TEST(the_death_of_a_service_is_noticed_at_once)
{
	ck_assert_int_lt(kill_and_notice().ns, span_ms(DEATH_MS).ns);
}
END_TEST

static DWORD WINAPI start_stuck(void *context)
{
	struct service_manager *manager = context;
	return (DWORD)service_order(manager, ORDER_START, NULL);
}

/* Fault 67: who waits for it has a limit, and then its process is killed. */
START_TEST(a_service_that_stays_pending_is_killed)
{
	struct service_manager *starts = open_manager(STUCK), *manager = open_manager(STUCK);
	HANDLE thread = CreateThread(NULL, 0, start_stuck, starts, 0, NULL);
	/* Nobody else has looked yet: who starts it puts it into its job. */
	const struct instant end = instant_plus(platform_now(), span_ms(PATIENCE_MS));
	for (; service_group_is_empty(STUCK); Sleep(1))
		ck_assert(instant_before(platform_now(), end));
	until(manager, SERVICE_STARTING);
	ck_assert_uint_eq(WaitForSingleObject(thread, DEATH_MS), WAIT_TIMEOUT);
	while (!service_try_kill(STUCK, (struct service_mark){0}, NULL))
		Sleep(1);
	ck_assert_uint_eq(WaitForSingleObject(thread, PATIENCE_MS), WAIT_OBJECT_0);
	/* Some systems do not say that it failed. */
	const struct service_view view = look(manager);
	ck_assert(view.state == SERVICE_FAILED || view.state == SERVICE_DOWN);
	ck_assert(!view.has_processes);
	CloseHandle(thread);
	service_manager_close(manager);
	service_manager_close(starts);
}
END_TEST

/* Windows would hold the request, and carry it out after the requester was killed. */
START_TEST(a_start_is_not_requested_while_a_dependency_is_starting)
{
	behave(" stuck");
	struct service_manager *starts = open_manager(DEPENDANT), *need = open_manager(UNIT);
	struct service_manager *manager = open_manager(DEPENDANT);
	HANDLE thread = CreateThread(NULL, 0, start_stuck, starts, 0, NULL);
	until(need, SERVICE_STARTING);
	ck_assert_uint_eq(WaitForSingleObject(thread, DEATH_MS), WAIT_TIMEOUT);
	ck_assert_int_eq(look(manager).state, SERVICE_DOWN);
	while (!service_try_kill(UNIT, (struct service_mark){0}, NULL))
		Sleep(1);
	ck_assert_uint_eq(WaitForSingleObject(thread, PATIENCE_MS), WAIT_OBJECT_0);
	order(manager, ORDER_STOP);
	CloseHandle(thread);
	service_manager_close(manager);
	service_manager_close(need);
	service_manager_close(starts);
}
END_TEST

START_TEST(only_the_bar_of_the_daemon_is_lifted_by_a_start)
{
	SC_HANDLE service = OpenServiceW(scm, titles[0], SERVICE_ALL_ACCESS);
	struct service_manager *manager = open_manager(UNIT), *dependant = open_manager(DEPENDANT);
	ck_assert(scm_set_start_type(service, SERVICE_DISABLED));
	service_bar(UNIT, true);
	ck_assert_int_eq(service_order(manager, ORDER_START, NULL), CODE_DENIED);
	ck_assert(scm_set_start_type(service, SERVICE_DEMAND_START));
	service_bar(UNIT, true);
	ck_assert(!StartServiceW(service, 0, NULL) && GetLastError() == ERROR_SERVICE_DISABLED);
	order(dependant, ORDER_START);
	ck_assert_int_eq(look(manager).state, SERVICE_UP);
	order(manager, ORDER_STOP);
	until_empty(UNIT);
	service_bar(UNIT, false);
	ck_assert(!scm_was_barred(titles[0]));
	service_manager_close(dependant);
	service_manager_close(manager);
	CloseServiceHandle(service);
}
END_TEST

START_TEST(a_service_that_is_not_there_is_absent)
{
	struct service_manager *manager = open_manager("no-such.service");
	ck_assert_int_eq(look(manager).state, SERVICE_ABSENT);
	service_manager_close(manager);
	until_empty("no-such.service");
}
END_TEST

static void count_service(void *context, const struct service *service)
{
	unsigned *count = context;
	if (strcmp(service->name, STUCK) == 0)
		return;
	const bool is_first = strcmp(service->name, UNIT) == 0;
	ck_assert(is_first || strcmp(service->name, DEPENDANT) == 0);
	ck_assert_str_eq(service->wanted_by,
	                 is_first ? "Windows (start type of its dependant failoverd test 2)"
	                          : "Windows (start type)");
	ck_assert_str_eq(service->remedy, "failoverd service fix");
	(*count)++;
}

START_TEST(what_windows_starts_by_itself_is_found)
{
	unsigned count = 0;
	char line[MAX_PATH + 32];
	struct command command = {.word_count = 1};
	line_of_actor(line);
	*strrchr(line, '"') = '\0';
	(void)snprintf(command.words, sizeof command.words, "%s", line + 1);
	services_of(&command, count_service, &count);
	ck_assert_uint_eq(count, 2);
}
END_TEST

/* Wine stores neither recovery actions nor triggers. These stand in for its functions, with one
 * setting for all services, and remove it only on the documented request. */
static DWORD recovery_count, trigger_count;

static BOOL WINAPI query_setting(SC_HANDLE service, DWORD level, BYTE *out, DWORD size,
                                 DWORD *needed)
{
	static SC_ACTION actions[] = {{SC_ACTION_NONE, 0}, {SC_ACTION_RESTART, 0}};
	const SERVICE_FAILURE_ACTIONSW recovery = {.cActions = recovery_count,
	                                           .lpsaActions = actions};
	(void)service, (void)size, (void)needed;
	if (level == SERVICE_CONFIG_FAILURE_ACTIONS)
		memcpy(out, &recovery, sizeof recovery);
	else
		memcpy(out, &trigger_count, sizeof trigger_count);
	return TRUE;
}

static BOOL WINAPI change_setting(SC_HANDLE service, DWORD level, void *value)
{
	const SERVICE_FAILURE_ACTIONSW *recovery = value;
	(void)service;
	if (level == SERVICE_CONFIG_FAILURE_ACTIONS && recovery->lpsaActions != NULL)
		recovery_count = recovery->cActions;
	if (level == SERVICE_CONFIG_TRIGGER_INFO)
		memcpy(&trigger_count, value, sizeof trigger_count);
	return TRUE;
}

__attribute__((used)) const system_any __imp_QueryServiceConfig2W = (system_any)query_setting;
__attribute__((used)) const system_any __imp_ChangeServiceConfig2W = (system_any)change_setting;

static void note_starter(void *context, const struct service *service)
{
	memcpy(context, service->wanted_by, SERVICE_NAME_BYTES);
}

static void expect_starters(const char *unit, const char *expected)
{
	char found[SERVICE_NAME_BYTES] = "not looked at";
	struct command command;
	command_begin_self(&command, "unit", "start");
	command_add(&command, unit);
	services_of(&command, note_starter, found);
	ck_assert_str_eq(found, expected);
}

static unsigned changes;

static void count_change(const char *service, const char *how)
{
	(void)service, (void)how;
	changes++;
}

START_TEST(a_service_can_be_left_to_its_role)
{
	struct error error;
	recovery_count = 2;
	trigger_count = 1;
	expect_starters(DEPENDANT, "Windows (recovery actions, triggers, start type)");
	for (int i = 0; i < 2; i++) {
		ck_assert_msg(services_fix(UNIT, count_change, &error) == CODE_OK, "%s",
		              error.text);
		ck_assert_uint_eq(changes, 3);
	}
	expect_starters(UNIT, "");
	expect_starters(DEPENDANT, "");
	ck_assert_int_eq(services_fix("no-such.service", count_change, &error), CODE_NOT_FOUND);
}
END_TEST

START_TEST(names_are_those_of_windows)
{
	ck_assert(strcmp(service_title("other.service").text, "other") == 0);
	ck_assert(strcmp(service_title(STUCK).text, STUCK) == 0);
}
END_TEST

START_TEST(a_shared_process_is_never_killed)
{
	SC_HANDLE service = OpenServiceW(scm, titles[0], SERVICE_ALL_ACCESS);
	SERVICE_STATUS_PROCESS status;
	behave(" shared");
	ck_assert(service_can_be_killed(UNIT));
	ck_assert(ChangeServiceConfigW(service, SERVICE_WIN32_SHARE_PROCESS, SERVICE_NO_CHANGE,
	                               SERVICE_NO_CHANGE, NULL, NULL, NULL, NULL, NULL, NULL,
	                               NULL));
	ck_assert(!service_can_be_killed(UNIT));
	struct service_manager *manager = open_manager(UNIT);
	order(manager, ORDER_START);
	ck_assert(scm_query(service, &status));
	HANDLE process = OpenProcess(SYNCHRONIZE | PROCESS_TERMINATE, FALSE, status.dwProcessId);
	ck_assert(!service_try_kill(UNIT, (struct service_mark){0}, NULL));
	ck_assert_int_eq(look(manager).state, SERVICE_UP);
	order(manager, ORDER_STOP);
	until_empty(UNIT);
	ck_assert(!look(manager).has_processes);
	ck_assert_uint_eq(WaitForSingleObject(process, 0), WAIT_TIMEOUT);
	ck_assert(TerminateProcess(process, 0));
	CloseHandle(process);
	service_manager_close(manager);
	CloseServiceHandle(service);
}
END_TEST

START_TEST(a_service_that_only_reports_a_shared_process_is_killed)
{
	behave(" shared");
	struct service_manager *manager = open_manager(UNIT);
	order(manager, ORDER_START);
	ck_assert(!service_group_is_empty(UNIT));
	order(manager, ORDER_STOP);
	(void)service_try_kill(UNIT, (struct service_mark){0}, NULL);
	until_empty(UNIT);
	service_manager_close(manager);
}
END_TEST

static void count_busy(void *context)
{
	++*(int *)context;
}

/* As if SERVICE_BUSY_MS had passed. */
static bool is_busy(struct service_progress *progress, DWORD checkpoint, DWORD hint_ms)
{
	const SERVICE_STATUS_PROCESS status = {.dwCurrentState = SERVICE_START_PENDING,
	                                       .dwCheckPoint = checkpoint,
	                                       .dwWaitHint = hint_ms};
	int calls = 0;
	progress->busy = count_busy;
	progress->context = &calls;
	progress->next = INSTANT_PAST;
	service_progress_update(progress, &status);
	return calls > 0;
}

START_TEST(a_pending_service_has_its_wait_hint_for_each_checkpoint)
{
	struct service_progress progress = {0};
	ck_assert(is_busy(&progress, 1, 20));
	while (instant_before(platform_now(), progress.until))
		Sleep(1);
	ck_assert(!is_busy(&progress, 1, 20));
	ck_assert(is_busy(&progress, 2, 20));
	ck_assert(is_busy(&progress, 2, 600000));
	Sleep(40);
	ck_assert(is_busy(&progress, 2, 600000));
}
END_TEST

/* With the argument "timing", runs only the test that depends on the speed of the machine. */
int main(int argc, char **argv)
{
	const bool is_timing = argc == 2 && strcmp(argv[1], "timing") == 0;
	const TTest *const timing[SUITE_TESTS_MAX] = {the_death_of_a_service_is_noticed_at_once};
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_service_is_started_and_stopped,
	    what_needs_a_service_is_stopped_before_it,
	    a_stop_is_waited_for_although_the_service_says_that_it_runs,
	    a_service_that_cannot_be_killed_is_not_taken_for_gone,
	    a_service_that_could_not_be_put_into_its_job_is_put_there_later,
	    a_service_that_stops_with_an_error_has_failed,
	    a_name_in_global_keeps_no_service_out_of_its_job,
	    a_service_that_is_not_there_is_absent,
	    what_windows_starts_by_itself_is_found,
	    a_service_can_be_left_to_its_role,
	    names_are_those_of_windows,
	    a_shared_process_is_never_killed,
	    a_service_that_only_reports_a_shared_process_is_killed,
	    only_the_bar_of_the_daemon_is_lifted_by_a_start,
	    a_service_that_stays_pending_is_killed,
	    a_start_is_not_requested_while_a_dependency_is_starting,
	    a_pending_service_has_its_wait_hint_for_each_checkpoint,
	    the_death_of_a_service_is_a_failure,
	};
	const struct suite suite = {
	    .name = "services of Windows",
	    .setup = install,
	    .teardown = uninstall,
	};
	return suite_run(&suite, is_timing ? timing : tests);
}
