/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The numbers of the HANDLEs stand in a variable that no other child gets. With the job a keeper
 * gets a named event: where that is, the job is not given again, however often somebody looks at
 * the service.
 */
#include "daemon/platform/windows/keepers.h"

#include <stdint.h>
#include <stdio.h>

#include "daemon/platform/windows/accounts.h"
#include "daemon/platform/windows/guard_channel.h"
#include "daemon/platform/windows/job.h"
#include "daemon/platform/windows/text.h"

static const wchar_t VARIABLE[] = L"FAILOVERD_KEEPERS";

bool keepers_open(struct keepers *keepers)
{
	const DWORD access = PROCESS_DUP_HANDLE | PROCESS_QUERY_LIMITED_INFORMATION;
	HANDLE guard[GUARD_HANDLES], self = GetCurrentProcess();
	*keepers = (struct keepers){0};
	if (!guard_channel_handles(guard))
		return false;
	if (!DuplicateHandle(self, self, self, &keepers->processes[0], access, TRUE, 0) ||
	    !DuplicateHandle(self, guard[GUARD_PROCESS], self, &keepers->processes[1], 0, TRUE,
	                     DUPLICATE_SAME_ACCESS)) {
		keepers_close(keepers);
		return false;
	}
	(void)text_format(keepers->variable, KEEPERS_VARIABLE_UNITS, L"%ls=%I64x %I64x", VARIABLE,
	                  (unsigned long long)(uintptr_t)keepers->processes[0],
	                  (unsigned long long)(uintptr_t)keepers->processes[1]);
	return true;
}

void keepers_close(struct keepers *keepers)
{
	for (int i = 0; i < KEEPERS; i++)
		if (keepers->processes[i] != NULL)
			CloseHandle(keepers->processes[i]);
	*keepers = (struct keepers){0};
}

/* Of this process, which was given them. */
static bool find(HANDLE processes[KEEPERS])
{
	wchar_t text[KEEPERS_VARIABLE_UNITS], *at = text, *rest;
	const DWORD length = GetEnvironmentVariableW(VARIABLE, text, KEEPERS_VARIABLE_UNITS);
	if (length == 0 || length >= KEEPERS_VARIABLE_UNITS)
		return false;
	for (int i = 0; i < KEEPERS; i++, at = rest) {
		processes[i] = (HANDLE)(uintptr_t)wcstoull(at, &rest, 16);
		if (rest == at || GetProcessId(processes[i]) == 0)
			return false;
	}
	return true;
}

static bool keep(HANDLE job, const char *name, HANDLE keeper)
{
	char mark[CHILD_GROUP_BYTES + 16];
	HANDLE theirs;
	(void)snprintf(mark, sizeof mark, "%s.%lx", name, GetProcessId(keeper));
	HANDLE event = CreateEventA(NULL, TRUE, FALSE, mark);
	const bool has_it =
	    event != NULL && GetLastError() == ERROR_ALREADY_EXISTS && account_has_made(event);
	const bool is_kept = has_it || job_give(job, keeper) != NULL;
	if (is_kept && !has_it && event != NULL)
		(void)DuplicateHandle(GetCurrentProcess(), event, keeper, &theirs, SYNCHRONIZE,
		                      FALSE, 0);
	if (event != NULL)
		CloseHandle(event);
	return is_kept;
}

/* False: nobody took it. */
static bool keep_all(HANDLE job, const char *name)
{
	HANDLE processes[KEEPERS];
	bool is_kept = false;
	if (!find(processes))
		return false;
	for (int i = 0; i < KEEPERS; i++)
		is_kept = keep(job, name, processes[i]) || is_kept;
	return is_kept;
}

/* It is kept before it is joined: else the end of this process could kill what is in it. */
bool keepers_join(const char *name, HANDLE process)
{
	BOOL is_in = FALSE;
	HANDLE job = job_shared(name);
	if (job == NULL)
		return false;
	(void)IsProcessInJob(process, job, &is_in);
	const bool is_kept = keep_all(job, name);
	if (!is_in && (is_kept || job_give(job, process) != NULL))
		is_in = AssignProcessToJobObject(job, process);
	CloseHandle(job);
	return is_in;
}
