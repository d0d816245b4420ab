/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The deputy's view of the guard on Windows. The deputy holds no job, so the system still kills
 * the roles' processes as soon as the guard and the worker are both dead.
 */
#include "daemon/platform/guard_watch.h"

#include <windows.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/windows/process/guard_channel.h"
#include "daemon/platform/windows/process/job.h"
#include "daemon/platform/windows/process/spawn.h"

enum { NS_PER_MS = 1000000, WAIT_MAX_MS = 1000, FAILED_PAUSE_MS = 5 };

bool guard_watch_open(struct guard_watch *watch)
{
	HANDLE handles[GUARD_HANDLES];
	if (!guard_channel_is_for(GUARD_FOR_DEPUTY) || !guard_channel_handles(handles))
		return false;
	for (int i = 0; i < GUARD_HANDLES; i++)
		if (i != GUARD_PROCESS)
			CloseHandle(handles[i]);
	watch->pid = GetProcessId(handles[GUARD_PROCESS]);
	watch->is_managed = GetEnvironmentVariableW(GUARD_MANAGED_NAME, NULL, 0) > 0;
	watch->end = (intptr_t)handles[GUARD_PROCESS];
	return true;
}

bool guard_watch_wait(struct guard_watch *watch, struct instant until)
{
	const struct instant now = platform_now();
	const struct instant end = instant_earlier(until, instant_plus(now, span_ms(WAIT_MAX_MS)));
	const DWORD ms =
	    instant_reached(now, end) ? 0 : (DWORD)(instant_since(end, now).ns / NS_PER_MS) + 1;
	const DWORD result = WaitForSingleObject((HANDLE)watch->end, ms);
	if (result == WAIT_FAILED)
		Sleep(FAILED_PAUSE_MS);
	return result != WAIT_OBJECT_0;
}

/* The inherited handle may not terminate the guard, but it keeps the process id from being
 * reused. */
void guard_watch_kill(struct guard_watch *watch)
{
	HANDLE guard = OpenProcess(PROCESS_TERMINATE, FALSE, (DWORD)watch->pid);
	if (guard == NULL)
		return;
	(void)TerminateProcess(guard, JOB_KILLED);
	CloseHandle(guard);
}

/* Without the variable, this process considers itself a guard. */
void guard_watch_succeed(struct guard_watch *watch, char *const argv[])
{
	(void)argv;
	CloseHandle((HANDLE)watch->end);
	(void)SetEnvironmentVariableW(GUARD_CHANNEL_NAME, NULL);
}
