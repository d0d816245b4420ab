/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds and kills the processes of a service, for the guard. The manager is asked too, as it may
 * have restarted the service. A thread does the asking, so that the guard waits only briefly.
 */
#include "daemon/platform/windows/service/service_group.h"

#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <tlhelp32.h>

#include "daemon/platform/listeners.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/service_manager.h"
#include "daemon/platform/windows/process/child.h"
#include "daemon/platform/windows/process/guard_channel.h"
#include "daemon/platform/windows/process/job.h"
#include "daemon/platform/windows/service/iis.h"
#include "daemon/platform/windows/service/scm.h"
#include "daemon/platform/windows/system.h"

enum {
	ANSWER_MS = 50, /* the manager usually answers within a millisecond */
	/* A late answer expires after this long without a kill attempt, since the service may have
	 * been started again. */
	ORDER_LAPSES_MS = 1000,
	FAMILY_MAX = 64,
	/* The access rights needed to put a process into a job, and to kill it. */
	ACCESS = PROCESS_TERMINATE | PROCESS_QUERY_INFORMATION | PROCESS_SET_QUOTA |
	         PROCESS_DUP_HANDLE | SYNCHRONIZE,
};

static void job_name_of(const char *unit, char name[CHILD_GROUP_BYTES])
{
	(void)snprintf(name, CHILD_GROUP_BYTES, "Global\\failoverd.service.%.200s",
	               service_title(unit).text);
}

/* Putting processes into the job. */

struct family {
	DWORD pids[FAMILY_MAX];
	uint64_t started[FAMILY_MAX];
	size_t count;
};

/* Returns the start time of the family's process with this ID, or 0 if there is none. */
static uint64_t start_of(const struct family *family, DWORD pid)
{
	for (size_t i = 0; i < family->count; i++)
		if (family->pids[i] == pid)
			return family->started[i];
	return 0;
}

/* Adds the process to the family, and to the job unless that is NULL, if its parent is in the
 * family. Returns a Windows error code if a possible child stays outside. */
static DWORD take_child(struct family *family, const PROCESSENTRY32W *entry, const char *job)
{
	const uint64_t parent_started = start_of(family, entry->th32ParentProcessID);
	if (parent_started == 0)
		return NO_ERROR;
	HANDLE process = OpenProcess(job != NULL ? ACCESS : PROCESS_QUERY_LIMITED_INFORMATION,
	                             FALSE, entry->th32ProcessID);
	if (process == NULL)
		return GetLastError() == ERROR_INVALID_PARAMETER ? NO_ERROR : GetLastError();
	const uint64_t started = child_time_of(process);
	/* Process IDs are reused, so a true child must be younger than its parent. */
	const bool belongs = started >= parent_started;
	const DWORD failed = started == 0 || (belongs && job != NULL && !keepers_join(job, process))
	                         ? GetLastError()
	                     : belongs && family->count == FAMILY_MAX ? ERROR_MORE_DATA
	                                                              : NO_ERROR;
	if (belongs && failed == NO_ERROR) {
		family->pids[family->count] = entry->th32ProcessID;
		family->started[family->count++] = started;
	}
	CloseHandle(process);
	return failed;
}

bool service_group_keep(const char *unit, HANDLE process)
{
	char job[CHILD_GROUP_BYTES];
	job_name_of(unit, job);
	return keepers_join(job, process);
}

/* One pass over the process list is made, since the list usually has parents before their
 * children. */
static bool take_family(struct family *family, HANDLE process, const char *job)
{
	PROCESSENTRY32W entry = {.dwSize = sizeof entry};
	*family = (struct family){.pids = {GetProcessId(process)}, .count = 1};
	if ((family->started[0] = child_time_of(process)) == 0)
		return false;
	HANDLE all = CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0);
	if (all == INVALID_HANDLE_VALUE)
		return false;
	DWORD failed = NO_ERROR;
	for (BOOL has = Process32FirstW(all, &entry); has; has = Process32NextW(all, &entry)) {
		const DWORD reason = take_child(family, &entry, job);
		failed = reason != NO_ERROR ? reason : failed;
	}
	if (GetLastError() != ERROR_NO_MORE_FILES)
		failed = GetLastError();
	CloseHandle(all);
	SetLastError(failed);
	return failed == NO_ERROR;
}

bool service_group_take(const char *unit, HANDLE process)
{
	char job[CHILD_GROUP_BYTES];
	struct family family;
	job_name_of(unit, job);
	return keepers_join(job, process) && take_family(&family, process, job);
}

/* A service that is not the daemon's has no job, so its processes are found by their parents. */
void listeners_find_service(struct listeners *listeners, const char *unit)
{
	wchar_t name[SCM_NAME_UNITS];
	SERVICE_STATUS_PROCESS status;
	struct family family = {};
	SC_HANDLE manager = !iis_is_unit(unit) && scm_name_of(unit, name)
	                        ? OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT)
	                        : NULL;
	SC_HANDLE service =
	    manager != NULL ? OpenServiceW(manager, name, SERVICE_QUERY_STATUS) : NULL;
	HANDLE process =
	    service != NULL && scm_query(service, &status)
		? scm_process(service, name, &status, PROCESS_QUERY_LIMITED_INFORMATION)
		: NULL;
	if (process != NULL) {
		(void)take_family(&family, process, NULL);
		CloseHandle(process);
	}
	if (service != NULL)
		CloseServiceHandle(service);
	if (manager != NULL)
		CloseServiceHandle(manager);
	for (size_t i = 0; i < listeners->count; i++)
		listeners->items[i].is_of_service =
		    start_of(&family, (DWORD)listeners->items[i].holder) != 0;
}

/* Asking the manager. */

enum heard { HEARD_NOTHING, HEARD_RUNS, HEARD_EMPTY };

struct question {
	char unit[CHILD_GROUP_BYTES];
	bool is_order; /* the service is to be killed, not just queried */
	_Atomic int answer;
	_Atomic DWORD failed; /* why there is no answer, or why the order was not carried out */
	_Atomic int owners;   /* a reference count; the last owner frees the question */
	_Atomic bool is_answered;

	/* The fields below are used only by the asking thread. */
	HANDLE thread;
	struct instant awaited_at;
	struct question *next;
};

/* The kill orders whose answers were late. Kills are repeated, and the next attempt continues to
 * wait for the earlier answer. If each attempt asked again, a busy host would never be seen to have
 * stopped the service, and a hung manager would cost a thread each time. */
static thread_local struct question *late_orders;

static void let_go(struct question *question)
{
	if (atomic_fetch_sub(&question->owners, 1) == 1)
		free(question);
}

static DWORD kill_main_process(SC_HANDLE service, const wchar_t *name,
                               const SERVICE_STATUS_PROCESS *status)
{
	HANDLE process = scm_process(service, name, status, PROCESS_TERMINATE);
	if (process == NULL)
		return GetLastError();
	const DWORD failed = TerminateProcess(process, JOB_KILLED) ? NO_ERROR : GetLastError();
	CloseHandle(process);
	return failed;
}

/* Interprets the last error of a call that has failed. */
static enum heard absent_or_unknown(struct question *question)
{
	const DWORD failed = GetLastError();
	if (scm_is_absent(failed))
		return HEARD_EMPTY;
	question->failed = failed;
	return HEARD_NOTHING;
}

static enum heard answer_about(struct question *question, SC_HANDLE service, const wchar_t *name)
{
	SERVICE_STATUS_PROCESS status = {0};
	if (!scm_query(service, &status)) {
		question->failed = GetLastError();
		return HEARD_NOTHING;
	}
	if (!scm_may_run(&status))
		return HEARD_EMPTY;
	/* The service counts as running even if its process cannot be killed, because it is
	 * protected or shared. */
	if (question->is_order)
		question->failed = kill_main_process(service, name, &status);
	return HEARD_RUNS;
}

/* Runs in the question's thread, since even finding the service's name may read the registry from
 * disk. */
static enum heard answer_of(struct question *question)
{
	wchar_t name[SCM_NAME_UNITS];
	if (!scm_name_of(question->unit, name))
		return absent_or_unknown(question);
	SC_HANDLE manager = OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT);
	if (manager == NULL) {
		question->failed = GetLastError();
		return HEARD_NOTHING;
	}
	SC_HANDLE service = OpenServiceW(manager, name, SERVICE_QUERY_STATUS);
	const enum heard heard =
	    service != NULL ? answer_about(question, service, name) : absent_or_unknown(question);
	if (service != NULL)
		CloseServiceHandle(service);
	CloseServiceHandle(manager);
	return heard;
}

static DWORD WINAPI answer(void *context)
{
	struct question *question = context;
	atomic_store(&question->answer, (int)answer_of(question));
	question->is_answered = true;
	let_go(question);
	return 0;
}

/* Starts a thread that asks the manager. Returns NULL on failure; see GetLastError. */
static struct question *begin_question(const char *unit, bool is_order)
{
	struct question *question = calloc(1, sizeof *question);
	if (question == NULL) {
		SetLastError(ERROR_NOT_ENOUGH_MEMORY);
		return NULL;
	}
	(void)snprintf(question->unit, sizeof question->unit, "%s", unit);
	question->is_order = is_order;
	atomic_store(&question->owners, 2);
	question->thread = CreateThread(NULL, 0, answer, question, 0, NULL);
	if (question->thread != NULL)
		return question;
	const DWORD reason = GetLastError();
	free(question);
	SetLastError(reason);
	return NULL;
}

static void end_question(struct question *question)
{
	CloseHandle(question->thread);
	let_go(question);
}

/* Removes this service's late order from the list, and returns it. Returns NULL if there is none,
 * or if it has expired. */
static struct question *take_late_order(const char *unit)
{
	struct question **link = &late_orders;
	while (*link != NULL && strcmp((*link)->unit, unit) != 0)
		link = &(*link)->next;
	struct question *order = *link;
	if (order == NULL)
		return NULL;
	*link = order->next;
	if (instant_before(platform_now(),
	                   instant_plus(order->awaited_at, span_ms(ORDER_LAPSES_MS))))
		return order;
	end_question(order);
	return NULL;
}

/* Asks the manager about the service. Returns HEARD_NOTHING if no answer arrives in time. *failed
 * is a Windows error code, or NO_ERROR. */
static enum heard ask(const char *unit, bool is_order, DWORD *failed)
{
	struct question *question = is_order ? take_late_order(unit) : NULL;
	if (question == NULL)
		question = begin_question(unit, is_order);
	*failed = question == NULL ? GetLastError() : NO_ERROR;
	if (question == NULL)
		return HEARD_NOTHING;
	if (WaitForSingleObject(question->thread, ANSWER_MS) == WAIT_FAILED)
		Sleep(ANSWER_MS);
	if (is_order && !question->is_answered) {
		question->awaited_at = platform_now();
		question->next = late_orders;
		late_orders = question;
		return HEARD_NOTHING;
	}
	const enum heard told = (enum heard)atomic_load(&question->answer);
	*failed = question->failed;
	end_question(question);
	return told;
}

/* The platform interface. */

static bool has_empty_job(const char *unit, bool is_order, DWORD *failed)
{
	char name[CHILD_GROUP_BYTES];
	bool is_denied;
	job_name_of(unit, name);
	HANDLE job = job_open_shared(name, &is_denied);
	*failed = job == NULL && is_denied ? GetLastError() : NO_ERROR;
	if (job == NULL)
		return !is_denied;
	const bool is_empty = job_is_empty(job);
	*failed = is_empty ? NO_ERROR : GetLastError();
	const DWORD refusal = !is_empty && is_order ? job_kill(job) : NO_ERROR;
	if (refusal != NO_ERROR)
		*failed = refusal;
	CloseHandle(job);
	return is_empty;
}

bool service_group_is_empty(const char *unit)
{
	DWORD failed;
	const bool is_empty = has_empty_job(unit, false, &failed);
	SetLastError(failed);
	return is_empty;
}

/* Kills the job first, since that needs no answer from the manager. Windows services have no stop
 * commands to kill. */
bool service_try_kill(const char *name, struct service_mark mark, struct error *error)
{
	DWORD of_job, of_manager;
	(void)mark;
	const bool is_empty = has_empty_job(name, true, &of_job);
	const enum heard heard = ask(name, true, &of_manager);
	/* The job's error takes precedence: a process that the job has just killed cannot be killed
	 * again. */
	const DWORD failed = is_empty ? of_manager : of_job;
	if (failed != NO_ERROR)
		(void)system_failure(error, failed, "cannot kill the service %s",
		                     service_title(name).text);
	return heard == HEARD_EMPTY && is_empty;
}

bool service_is_empty(const char *name)
{
	DWORD failed;
	return has_empty_job(name, false, &failed) && ask(name, false, &failed) == HEARD_EMPTY;
}

bool service_can_be_killed(const char *name)
{
	wchar_t wide[SCM_NAME_UNITS];
	return !iis_is_unit(name) &&
	       !(scm_name_of(name, wide) && (scm_is_shared(wide) || scm_is_protected(wide)));
}
