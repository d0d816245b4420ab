/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Job objects with unique names, and the limits of child.h.
 */
#include "daemon/platform/windows/process/job.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <stdint.h>
#include <winternl.h>
#include <ntsecapi.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/windows/process/users.h"
#include "daemon/platform/windows/system.h"

/* Job names are global to all sessions, so that a daemon started by hand finds the service's
 * children. */
static const char PREFIX[] = "Global\\failoverd.";

static bool set_limits(HANDLE job, const struct child_limits *limits)
{
	JOBOBJECT_EXTENDED_LIMIT_INFORMATION all = {0};
	/* DIE_ON_UNHANDLED_EXCEPTION is set because no user is there to close a crash dialog. */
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

/*
 * Any user can create an object in Global under a name that is known in advance, and so keep a job
 * from having that name. Such jobs are therefore in the root of the object namespace, where only
 * administrators can create anything, and which only the native calls reach. A private namespace
 * would not do, since it cannot be opened once its creator has exited.
 */

NTSYSAPI NTSTATUS NTAPI NtCreateJobObject(HANDLE *job, ACCESS_MASK access, OBJECT_ATTRIBUTES *name);
NTSYSAPI NTSTATUS NTAPI NtOpenJobObject(HANDLE *job, ACCESS_MASK access, OBJECT_ATTRIBUTES *name);

/* Works like CreateJobObjectW, or like OpenJobObjectW unless `creates` is set. */
static HANDLE open_in_root(wchar_t *name, DWORD access, bool creates)
{
	static const NTSTATUS NAME_EXISTS = 0x40000000;
	wchar_t *path = wcschr(name, L'\\');
	const USHORT bytes = (USHORT)(wcslen(path) * sizeof *path);
	UNICODE_STRING counted = {.Length = bytes, .MaximumLength = bytes, .Buffer = path};
	OBJECT_ATTRIBUTES attributes = {.Length = sizeof attributes,
	                                .ObjectName = &counted,
	                                .Attributes = creates ? OBJ_OPENIF : 0};
	HANDLE job = NULL;
	const NTSTATUS status = creates ? NtCreateJobObject(&job, access, &attributes)
	                                : NtOpenJobObject(&job, access, &attributes);
	SetLastError(status == NAME_EXISTS ? ERROR_ALREADY_EXISTS : LsaNtStatusToWinError(status));
	return status >= 0 ? job : NULL;
}

/* Returns whether open_in_root has failed with `expected` because this daemon is no administrator,
 * and has to use Global. Preserves GetLastError. */
static bool needs_global(DWORD expected)
{
	const DWORD reason = GetLastError();
	const bool is_so = reason == expected && !account_is_administrator();
	SetLastError(reason);
	return is_so;
}

HANDLE job_shared(const char *name)
{
	const struct child_limits none = {0};
	wchar_t wide[CHILD_GROUP_BYTES];
	if (!text_to_wide(name, wide, CHILD_GROUP_BYTES))
		return NULL;
	HANDLE job = open_in_root(wide, JOB_OBJECT_ALL_ACCESS, true);
	if (job == NULL && needs_global(ERROR_ACCESS_DENIED))
		job = CreateJobObjectW(NULL, wide);
	if (job == NULL)
		return NULL;
	/* Accept an existing job only from a trusted owner, since a job's owner can limit and kill
	 * its processes. */
	if (GetLastError() == ERROR_ALREADY_EXISTS ? account_has_made(job) : set_limits(job, &none))
		return job;
	CloseHandle(job);
	return NULL;
}

enum { RIGHTS_TO_KILL = JOB_OBJECT_QUERY | JOB_OBJECT_TERMINATE };

HANDLE job_open_shared(const char *name, bool *is_denied)
{
	wchar_t wide[CHILD_GROUP_BYTES];
	*is_denied = false;
	if (!text_to_wide(name, wide, CHILD_GROUP_BYTES))
		return NULL;
	HANDLE job = open_in_root(wide, RIGHTS_TO_KILL, false);
	if (job == NULL && needs_global(ERROR_FILE_NOT_FOUND))
		return job_open(name, is_denied);
	*is_denied = job == NULL && GetLastError() != ERROR_FILE_NOT_FOUND;
	return job;
}

/* The name is checked, because it may come from a run record that another user wrote. */
HANDLE job_open(const char *name, bool *is_denied)
{
	wchar_t wide[CHILD_GROUP_BYTES];
	*is_denied = false;
	if (strncmp(name, PREFIX, sizeof PREFIX - 1) != 0 ||
	    !text_to_wide(name, wide, CHILD_GROUP_BYTES))
		return NULL;
	HANDLE job = OpenJobObjectW(RIGHTS_TO_KILL, FALSE, wide);
	*is_denied = job == NULL && GetLastError() != ERROR_FILE_NOT_FOUND;
	return job;
}

/* Returns whether the process is conhost.exe. Windows starts one for each console, and it exits
 * shortly after the console's last user. */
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
	(void)wide_format(console + length, 16, L"\\conhost.exe");
	return is_known && _wcsicmp(program, console) == 0;
}

/* Lists the job's processes. Returns false if the job may have more than were listed. */
static bool read_list(HANDLE job, int64_t pids[JOB_PROCESSES_MAX], unsigned *count)
{
	union {
		JOBOBJECT_BASIC_PROCESS_ID_LIST list;
		char room[sizeof(JOBOBJECT_BASIC_PROCESS_ID_LIST) +
		          JOB_PROCESSES_MAX * sizeof(ULONG_PTR)];
	} answer = {0};
	/* If there are more processes than fit, the call fails but still returns the first ones. */
	const bool is_whole = QueryInformationJobObject(job, JobObjectBasicProcessIdList, &answer,
	                                                sizeof answer, NULL);
	const unsigned listed = answer.list.NumberOfProcessIdsInList;
	*count = listed < JOB_PROCESSES_MAX ? listed : JOB_PROCESSES_MAX;
	const char *first = answer.room + offsetof(JOBOBJECT_BASIC_PROCESS_ID_LIST, ProcessIdList);
	for (unsigned i = 0; i < *count; i++) {
		ULONG_PTR pid;
		memcpy(&pid, first + i * sizeof pid, sizeof pid);
		pids[i] = (int64_t)pid;
	}
	return is_whole && *count >= listed && *count >= answer.list.NumberOfAssignedProcesses;
}

bool job_is_empty(HANDLE job)
{
	int64_t pids[JOB_PROCESSES_MAX];
	JOBOBJECT_BASIC_ACCOUNTING_INFORMATION facts;
	unsigned count;
	if (QueryInformationJobObject(job, JobObjectBasicAccountingInformation, &facts,
	                              sizeof facts, NULL) &&
	    facts.ActiveProcesses == 0)
		return true;
	bool is_empty = read_list(job, pids, &count);
	const DWORD failed = is_empty || count > 0 ? NO_ERROR : GetLastError();
	for (unsigned i = 0; i < count && is_empty; i++)
		is_empty = is_console(pids[i]);
	SetLastError(failed);
	return is_empty;
}

/* Opens a process of the job. Returns NULL unless the process is known to be in the job. */
static HANDLE open_member(HANDLE job, int64_t pid, DWORD access)
{
	BOOL is_in = FALSE;
	HANDLE process = OpenProcess(PROCESS_QUERY_INFORMATION | access, FALSE, (DWORD)pid);
	if (process == NULL || (IsProcessInJob(process, job, &is_in) && is_in))
		return process;
	CloseHandle(process);
	return NULL;
}

bool job_has(HANDLE job, int64_t pid)
{
	HANDLE process = open_member(job, pid, 0);
	if (process != NULL)
		CloseHandle(process);
	return process != NULL;
}

/* If terminating the job fails, its processes are killed one by one. Callers repeat this until the
 * job is empty. */
DWORD job_kill(HANDLE job)
{
	int64_t pids[JOB_PROCESSES_MAX];
	if (TerminateJobObject(job, JOB_KILLED))
		return NO_ERROR;
	const DWORD failed = GetLastError();
	const unsigned count = job_list(job, pids);
	for (unsigned i = 0; i < count; i++) {
		HANDLE process = open_member(job, pids[i], PROCESS_TERMINATE);
		if (process == NULL)
			continue;
		(void)TerminateProcess(process, JOB_KILLED);
		CloseHandle(process);
	}
	return failed;
}

unsigned job_list(HANDLE job, int64_t pids[JOB_PROCESSES_MAX])
{
	unsigned count;
	(void)read_list(job, pids, &count);
	return count;
}

/* The handle allows only queries, so all that the process can do with it is keep the job open. */
HANDLE job_give(HANDLE job, HANDLE process)
{
	HANDLE theirs;
	return DuplicateHandle(GetCurrentProcess(), job, process, &theirs, JOB_OBJECT_QUERY, FALSE,
	                       0)
	           ? theirs
	           : NULL;
}

/* A new guard also takes over the tokens of the worker: see kept_logons.h. */
static bool is_token(HANDLE handle)
{
	TOKEN_TYPE type;
	DWORD length = 0;
	return GetTokenInformation(handle, TokenType, &type, sizeof type, &length);
}

/* Tries every possible HANDLE value. Values are multiples of four, and Windows uses the smallest
 * free one, so the search stops after more consecutive free values than the daemon ever has. */
bool job_inherit(HANDLE process)
{
	enum { STEP = 4, FREE_MAX = 512 };
	JOBOBJECT_BASIC_ACCOUNTING_INFORMATION facts;
	unsigned free_ones = 0;
	for (uintptr_t number = STEP; free_ones < FREE_MAX; number += STEP) {
		HANDLE ours;
		const bool exists = DuplicateHandle(process, (HANDLE)number, GetCurrentProcess(),
		                                    &ours, 0, FALSE, DUPLICATE_SAME_ACCESS);
		free_ones = exists ? 0 : free_ones + 1;
		/* This query succeeds only for a job. */
		if (exists && QueryInformationJobObject(ours, JobObjectBasicAccountingInformation,
		                                        &facts, sizeof facts, NULL))
			continue;
		const DWORD reason = GetLastError();
		if (exists && !is_token(ours))
			CloseHandle(ours);
		/* Failures for free values and other kinds of object are expected; only a lack of
		 * resources is an error. */
		if (system_is_shortage(reason)) {
			SetLastError(reason);
			return false;
		}
	}
	return true;
}
