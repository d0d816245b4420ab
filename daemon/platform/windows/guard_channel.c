/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The worker's end of the connection to the guard, and how another guard is started.
 */
#include "daemon/platform/windows/guard_channel.h"

#include <stdint.h>
#include <stdlib.h>

#include "daemon/platform/guard_host.h"
#include "daemon/platform/windows/arguments.h"
#include "daemon/platform/windows/job.h"
#include "daemon/platform/windows/launch.h"
#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/watch.h"

enum { EXIT_NOT_RUN = 127 };

struct guard_channel {
	HANDLE handles[GUARD_HANDLES];
	struct watch *watch; /* owned; NULL: none */
	void (*gone)(void *context);
	void *context; /* borrowed */
};

bool guard_channel_handles(HANDLE handles[GUARD_HANDLES])
{
	wchar_t text[GUARD_VARIABLE_UNITS + 1], *at = text, *rest;
	const DWORD length =
	    GetEnvironmentVariableW(GUARD_CHANNEL_NAME, text, GUARD_VARIABLE_UNITS + 1);
	if (length == 0 || length > GUARD_VARIABLE_UNITS)
		return false;
	for (int i = 0; i < GUARD_HANDLES; i++, at = rest) {
		DWORD flags;
		handles[i] = (HANDLE)(uintptr_t)wcstoull(at, &rest, 16);
		if (rest == at || !GetHandleInformation(handles[i], &flags))
			return false;
	}
	return true;
}

/* The guard has written down who this is before it says so, or it has died. */
static void wait_for_go(const HANDLE handles[GUARD_HANDLES])
{
	const HANDLE either[] = {handles[GUARD_GO], handles[GUARD_PROCESS]};
	if (WaitForMultipleObjects(2, either, FALSE, INFINITE) != WAIT_OBJECT_0)
		ExitProcess(EXIT_NOT_RUN);
}

struct guard_channel *guard_channel_open(bool *is_managed)
{
	HANDLE handles[GUARD_HANDLES];
	*is_managed = GetEnvironmentVariableW(GUARD_MANAGED_NAME, NULL, 0) > 0;
	if (!guard_channel_handles(handles))
		return NULL;
	wait_for_go(handles);
	/* Else what an earlier worker has started would end with the guard. */
	job_inherit(handles[GUARD_PROCESS]);
	struct guard_channel *channel = calloc(1, sizeof *channel);
	for (int i = 0; channel != NULL && i < GUARD_HANDLES; i++) {
		(void)SetHandleInformation(handles[i], HANDLE_FLAG_INHERIT, 0);
		channel->handles[i] = handles[i];
	}
	return channel;
}

static void on_gone(void *context)
{
	const struct guard_channel *channel = context;
	channel->gone(channel->context);
}

enum code guard_channel_watch(struct guard_channel *channel, uv_loop_t *loop,
                              void (*gone)(void *context), void *context, struct error *error)
{
	channel->gone = gone;
	channel->context = context;
	const int failed = watch_open(&channel->watch, loop, channel->handles[GUARD_PROCESS],
	                              WATCH_STATE, on_gone, channel);
	return failed == 0 ? CODE_OK
	                   : error_set(error, CODE_SYSTEM, "cannot watch the guard: %s",
	                               uv_strerror(failed));
}

/* The events stay open: host_requests.c may still wait for one. */
void guard_channel_close(struct guard_channel *channel)
{
	if (channel != NULL)
		watch_close(channel->watch, channel);
}

void guard_channel_ready(struct guard_channel *channel)
{
	(void)SetEvent(channel->handles[GUARD_READY]);
}

void guard_channel_wake(struct guard_channel *channel)
{
	(void)SetEvent(channel->handles[GUARD_LOOK]);
}

void guard_channel_replace(struct guard_channel *channel)
{
	(void)SetEvent(channel->handles[GUARD_REPLACE]);
}

bool guard_channel_is_dead(const struct guard_channel *channel)
{
	return WaitForSingleObject(channel->handles[GUARD_PROCESS], 0) != WAIT_TIMEOUT;
}

/* It must not take itself for a worker. */
enum code guard_channel_start_installed(char *const argv[], int64_t *pid, struct error *error)
{
	struct launch launch = {.flags = DETACHED_PROCESS};
	PROCESS_INFORMATION made;
	struct arguments *guard = calloc(1, sizeof *guard);
	if (guard == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	(void)SetEnvironmentVariableW(GUARD_CHANNEL_NAME, NULL);
	launch.program = guard->program;
	launch.line = guard->line;
	const bool is_made =
	    GetModuleFileNameW(NULL, guard->program, TEXT_PATH_UNITS) < TEXT_PATH_UNITS &&
	    arguments_join((const char *const *)argv, guard->line) && launch_pass_on(&launch) &&
	    launch_process(&launch, &made);
	const DWORD reason = GetLastError();
	free(guard);
	launch_end(&launch);
	if (!is_made)
		return system_failure(error, reason, "guard: no new process");
	CloseHandle(made.hThread);
	CloseHandle(made.hProcess);
	*pid = made.dwProcessId;
	return CODE_OK;
}

/* Another process may have its number by now; then it seems to live, and nothing worse happens than
 * that no other guard is started. */
bool guard_channel_collect(int64_t pid)
{
	HANDLE process = OpenProcess(SYNCHRONIZE, FALSE, (DWORD)pid);
	const bool has_ended = process == NULL || WaitForSingleObject(process, 0) == WAIT_OBJECT_0;
	if (process != NULL)
		CloseHandle(process);
	return has_ended;
}
