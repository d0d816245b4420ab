/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Job objects with unique names, and the limits of child.h.
 */
#include "daemon/platform/windows/job.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <stdint.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/users.h"

/* Seen from all sessions: a daemon that is started by hand finds what the service has started. */
static const char PREFIX[] = "Global\\failoverd.";

static bool set_limits(HANDLE job, const struct child_limits *limits)
{
	JOBOBJECT_EXTENDED_LIMIT_INFORMATION all = {0};
	/* The second: no user is there to close a crash dialog. */
	DWORD flags =
	    JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE | JOB_OBJECT_LIMIT_DIE_ON_UNHANDLED_EXCEPTION;
	if (limits->memory > 0)
		flags |= JOB_OBJECT_LIMIT_JOB_MEMORY;
	if (limits->tasks > 0)
		flags |= JOB_OBJECT_LIMIT_ACTIVE_PROCESS;
	all.BasicLimitInformation.LimitFlags = flags;
	all.BasicLimitInformation.ActiveProcessLimit = limits->tasks;
	all.JobMemoryLimit = (SIZE_T)limits->memory;
	return SetInformationJobObject(job, JobObjectExtendedLimitInformation, &all, sizeof all);
}

HANDLE job_make(const char *whose, const struct child_limits *limits, char name[CHILD_GROUP_BYTES])
{
	wchar_t wide[CHILD_GROUP_BYTES];
	(void)snprintf(name, CHILD_GROUP_BYTES, "%s%.64s.%lu.%" PRIx64, PREFIX, whose,
	               GetCurrentProcessId(), (uint64_t)platform_now().ns);
	(void)text_to_wide(name, wide, CHILD_GROUP_BYTES);
	HANDLE job = CreateJobObjectW(NULL, wide);
	if (job != NULL && GetLastError() != ERROR_ALREADY_EXISTS && set_limits(job, limits))
		return job;
	const DWORD reason = GetLastError();
	if (job != NULL)
		CloseHandle(job);
	name[0] = '\0';
	SetLastError(reason);
	return NULL;
}

HANDLE job_shared(const char *name)
{
	const struct child_limits none = {0};
	wchar_t wide[CHILD_GROUP_BYTES];
	HANDLE job =
	    text_to_wide(name, wide, CHILD_GROUP_BYTES) ? CreateJobObjectW(NULL, wide) : NULL;
	if (job == NULL)
		return NULL;
	/* The owner of a job can limit and kill what is in it. */
	if (GetLastError() == ERROR_ALREADY_EXISTS ? account_has_made(job) : set_limits(job, &none))
		return job;
	CloseHandle(job);
	return NULL;
}

/* The name may come from a record that another user wrote. */
HANDLE job_open(const char *name, bool *is_denied)
{
	wchar_t wide[CHILD_GROUP_BYTES];
	*is_denied = false;
	if (strncmp(name, PREFIX, sizeof PREFIX - 1) != 0 ||
	    !text_to_wide(name, wide, CHILD_GROUP_BYTES))
		return NULL;
	HANDLE job = OpenJobObjectW(JOB_OBJECT_QUERY | JOB_OBJECT_TERMINATE, FALSE, wide);
	*is_denied = job == NULL && GetLastError() != ERROR_FILE_NOT_FOUND;
	return job;
}

/* Windows makes one of these for each console, and ends it a moment after the last who uses it. */
static bool is_console(int64_t pid)
{
	wchar_t program[TEXT_PATH_UNITS], console[TEXT_PATH_UNITS + 16];
	DWORD size = TEXT_PATH_UNITS;
	HANDLE process = OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, FALSE, (DWORD)pid);
	if (process == NULL)
		return false;
	const bool is_known = QueryFullProcessImageNameW(process, 0, program, &size);
	CloseHandle(process);
	const UINT length = GetSystemDirectoryW(console, TEXT_PATH_UNITS);
	(void)text_format(console + length, 16, L"\\conhost.exe");
	return is_known && _wcsicmp(program, console) == 0;
}

bool job_is_empty(HANDLE job)
{
	int64_t pids[JOB_PROCESSES_MAX];
	JOBOBJECT_BASIC_ACCOUNTING_INFORMATION facts = {0};
	if (!QueryInformationJobObject(job, JobObjectBasicAccountingInformation, &facts,
	                               sizeof facts, NULL) ||
	    facts.ActiveProcesses > JOB_PROCESSES_MAX)
		return false;
	const unsigned count = facts.ActiveProcesses == 0 ? 0 : job_list(job, pids);
	for (unsigned i = 0; i < count; i++)
		if (!is_console(pids[i]))
			return false;
	return true;
}

bool job_has(HANDLE job, int64_t pid)
{
	BOOL is_in = FALSE;
	HANDLE process = OpenProcess(PROCESS_QUERY_INFORMATION, FALSE, (DWORD)pid);
	if (process == NULL)
		return false;
	(void)IsProcessInJob(process, job, &is_in);
	CloseHandle(process);
	return is_in;
}

void job_kill(HANDLE job)
{
	(void)TerminateJobObject(job, JOB_KILLED);
}

unsigned job_list(HANDLE job, int64_t pids[JOB_PROCESSES_MAX])
{
	union {
		JOBOBJECT_BASIC_PROCESS_ID_LIST list;
		char room[sizeof(JOBOBJECT_BASIC_PROCESS_ID_LIST) +
		          JOB_PROCESSES_MAX * sizeof(ULONG_PTR)];
	} answer = {0};
	/* With more than fit it fails, and yet the first are there. */
	(void)QueryInformationJobObject(job, JobObjectBasicProcessIdList, &answer, sizeof answer,
	                                NULL);
	unsigned count = answer.list.NumberOfProcessIdsInList;
	if (count > JOB_PROCESSES_MAX)
		count = JOB_PROCESSES_MAX;
	const char *first = answer.room + offsetof(JOBOBJECT_BASIC_PROCESS_ID_LIST, ProcessIdList);
	for (unsigned i = 0; i < count; i++) {
		ULONG_PTR pid;
		memcpy(&pid, first + i * sizeof pid, sizeof pid);
		pids[i] = (int64_t)pid;
	}
	return count;
}

/* It can do nothing with that HANDLE but keep it. */
HANDLE job_give(HANDLE job, HANDLE process)
{
	HANDLE theirs;
	return DuplicateHandle(GetCurrentProcess(), job, process, &theirs, JOB_OBJECT_QUERY, FALSE,
	                       0)
	           ? theirs
	           : NULL;
}

/* The numbers of HANDLEs are multiples of four, and Windows uses the smallest that is free: behind
 * as many free ones as the daemon ever has, there are no more. */
void job_inherit(HANDLE process)
{
	enum { STEP = 4, FREE_MAX = 512 };
	JOBOBJECT_BASIC_ACCOUNTING_INFORMATION facts;
	HANDLE ours;
	unsigned free_ones = 0;
	for (uintptr_t number = STEP; free_ones < FREE_MAX; number += STEP) {
		free_ones++;
		if (!DuplicateHandle(process, (HANDLE)number, GetCurrentProcess(), &ours, 0, FALSE,
		                     DUPLICATE_SAME_ACCESS))
			continue;
		free_ones = 0;
		/* Only jobs can be asked that. */
		if (!QueryInformationJobObject(ours, JobObjectBasicAccountingInformation, &facts,
		                               sizeof facts, NULL))
			CloseHandle(ours);
	}
}
