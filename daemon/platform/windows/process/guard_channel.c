/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The worker's end of the channel to the guard, the host's requests that arrive through it, and the
 * keepers of jobs.
 */
#include "daemon/platform/windows/process/guard_channel.h"

#include <stdint.h>
#include <stdlib.h>

#include "daemon/platform/guard_host.h"
#include "daemon/platform/loop.h"
#include "daemon/platform/windows/loop.h"
#include "daemon/platform/windows/net/kept_ports.h"
#include "daemon/platform/windows/process/child.h"
#include "daemon/platform/windows/process/job.h"
#include "daemon/platform/windows/process/spawn.h"
#include "daemon/platform/windows/process/users.h"
#include "daemon/platform/windows/system.h"

enum { EXIT_NOT_RUN = 127 };

struct guard_channel {
	HANDLE handles[GUARD_HANDLES];
	bool is_answered;    /* the guard is one that answers GUARD_REPLACE */
	struct watch *watch; /* owned; NULL while the guard is not watched */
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

bool guard_channel_is_for(const wchar_t *word)
{
	wchar_t text[GUARD_VARIABLE_UNITS + 1];
	const DWORD length =
	    GetEnvironmentVariableW(GUARD_CHANNEL_NAME, text, GUARD_VARIABLE_UNITS + 1);
	return length > 0 && length <= GUARD_VARIABLE_UNITS && wcsstr(text, word) != NULL;
}

/* Waits for the guard's signal, which comes after the guard has recorded this process. Exits if the
 * guard dies first. */
static void wait_for_go(const HANDLE handles[GUARD_HANDLES])
{
	const HANDLE either[] = {handles[GUARD_GO], handles[GUARD_PROCESS]};
	const DWORD first = WaitForMultipleObjects(2, either, FALSE, INFINITE);
	if (first == WAIT_FAILED)
		(void)fprintf(
		    stderr,
		    "the worker exits: cannot wait for the guard process to let it start: %s\n",
		    text_reason(GetLastError()).text);
	if (first != WAIT_OBJECT_0)
		exit(EXIT_NOT_RUN);
}

struct guard_channel *guard_channel_open(bool *is_managed)
{
	HANDLE handles[GUARD_HANDLES];
	*is_managed = GetEnvironmentVariableW(GUARD_MANAGED_NAME, NULL, 0) > 0;
	if (!guard_channel_handles(handles))
		return NULL;
	wait_for_go(handles);
	/* Hold the guard's jobs too, or the children of an earlier worker would die with the
	 * guard. */
	/* a failure is harmless: adopting a child also opens its job */
	(void)job_inherit(handles[GUARD_PROCESS]);
	struct guard_channel *channel = calloc(1, sizeof *channel);
	for (int i = 0; channel != NULL && i < GUARD_HANDLES; i++) {
		(void)SetHandleInformation(handles[i], HANDLE_FLAG_INHERIT, 0);
		channel->handles[i] = handles[i];
	}
	if (channel != NULL)
		channel->is_answered = guard_channel_is_for(GUARD_FOR_WORKER);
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
	                   : error_set(error, CODE_SYSTEM,
	                               "cannot watch for the exit of the guard process: %s",
	                               uv_strerror(failed));
}

/* Leaves the events open, because host_requests may still be waiting for one. */
void guard_channel_close(struct guard_channel *channel)
{
	if (channel != NULL)
		watch_close(channel->watch, channel);
}

void guard_channel_ready(struct guard_channel *channel)
{
	kept_ports_release_earlier(channel->handles);
	(void)SetEvent(channel->handles[GUARD_READY]);
}

void guard_channel_wake(struct guard_channel *channel)
{
	(void)SetEvent(channel->handles[GUARD_RECHECK]);
}

void guard_channel_replace(struct guard_channel *channel)
{
	(void)SetEvent(channel->handles[GUARD_REPLACE]);
}

bool guard_channel_may_exit(const struct guard_channel *channel)
{
	return !channel->is_answered ||
	       WaitForSingleObject(channel->handles[GUARD_GO], 0) == WAIT_TIMEOUT;
}

bool guard_channel_is_dead(const struct guard_channel *channel)
{
	return child_has_ended(channel->handles[GUARD_PROCESS]);
}

/* Starts a new guard. The channel variable is removed first, or the new process would consider
 * itself a worker. */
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
		return system_failure(error, reason, "cannot start a new guard process");
	CloseHandle(made.hThread);
	CloseHandle(made.hProcess);
	*pid = made.dwProcessId;
	return CODE_OK;
}

/* Returns whether the process has ended. If its ID has been reused, the process seems to be alive;
 * the only consequence is that no other guard is started. */
bool guard_channel_collect(int64_t pid)
{
	HANDLE process = OpenProcess(SYNCHRONIZE, FALSE, (DWORD)pid);
	const bool has_ended = process == NULL ? GetLastError() == ERROR_INVALID_PARAMETER ||
	                                             GetLastError() == ERROR_ACCESS_DENIED
	                                       : child_has_ended(process);
	if (process != NULL)
		CloseHandle(process);
	return has_ended;
}

/* The only request on Windows is to stop, which the guard passes on. The worker has no console to
 * interrupt it, reloads come as commands, and Windows sets no CPU time limit. */

struct host_requests {
	void (*asked)(void *context, enum host_request request);
	void *context; /* borrowed */
	struct watch *watch;
};

static void on_stop(void *context)
{
	const struct host_requests *requests = context;
	requests->asked(requests->context, HOST_STOP);
}

enum code host_requests_open(struct host_requests **requests, uv_loop_t *loop, unsigned wanted,
                             void (*asked)(void *context, enum host_request request), void *context,
                             struct error *error)
{
	HANDLE handles[GUARD_HANDLES];
	int failed = 0;
	struct host_requests *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->asked = asked;
	made->context = context;
	if ((wanted & HOST_STOP) != 0 && guard_channel_handles(handles))
		failed =
		    watch_open(&made->watch, loop, handles[GUARD_STOP], WATCH_EVENT, on_stop, made);
	if (failed == 0) {
		*requests = made;
		return CODE_OK;
	}
	free(made);
	return error_set(error, CODE_SYSTEM, "cannot listen for requests to stop the daemon: %s",
	                 uv_strerror(failed));
}

void host_requests_close(struct host_requests *requests)
{
	if (requests != NULL)
		watch_close(requests->watch, requests);
}

/* Keepers. Their HANDLE numbers are in an environment variable that no other child gets. A keeper
 * receives a named event with each job; while that event exists the job is not given again, however
 * often the service is inspected. */

static const wchar_t VARIABLE[] = L"FAILOVERD_KEEPERS";

bool keepers_open(struct keepers *keepers)
{
	const DWORD access = PROCESS_DUP_HANDLE | PROCESS_QUERY_LIMITED_INFORMATION;
	HANDLE guard[GUARD_HANDLES], self = GetCurrentProcess();
	*keepers = (struct keepers){0};
	if (!guard_channel_handles(guard))
		return true;
	if (!DuplicateHandle(self, self, self, &keepers->processes[0], access, TRUE, 0) ||
	    !DuplicateHandle(self, guard[GUARD_PROCESS], self, &keepers->processes[1], 0, TRUE,
	                     DUPLICATE_SAME_ACCESS)) {
		keepers_close(keepers);
		return false;
	}
	(void)wide_format(keepers->variable, KEEPERS_VARIABLE_UNITS, L"%ls=%I64x %I64x", VARIABLE,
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

/* Reads the keepers' handles that this process has inherited. Returns false if it has none. */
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

DWORD keepers_guard(void)
{
	HANDLE processes[KEEPERS];
	return find(processes) ? GetProcessId(processes[1]) : 0;
}

static bool keep(HANDLE job, const char *name, HANDLE keeper)
{
	char mark[CHILD_GROUP_BYTES + 16];
	HANDLE theirs;
	/* A guard of 0.10.0 has another job of this name, and a mark for it without "kept". */
	(void)snprintf(mark, sizeof mark, "%s.kept.%lx", name, GetProcessId(keeper));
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

bool keeper_is_gone(HANDLE keeper)
{
	const DWORD reason = GetLastError();
	const bool is_gone = reason == ERROR_ACCESS_DENIED || child_has_ended(keeper);
	SetLastError(reason);
	return is_gone;
}

/* Gives the job to every living keeper. If one lacked it, the job's processes would die with the
 * other keeper. */
static bool keep_all(HANDLE job, const char *name, const HANDLE processes[KEEPERS])
{
	bool is_kept = false;
	for (int i = 0; i < KEEPERS; i++) {
		if (keep(job, name, processes[i]))
			is_kept = true;
		else if (!keeper_is_gone(processes[i]))
			return false;
	}
	return is_kept;
}

/* The keepers get the job before the process joins it; otherwise the exit of this helper could kill
 * the job's processes. */
bool keepers_join(const char *name, HANDLE process)
{
	HANDLE processes[KEEPERS];
	BOOL is_in = FALSE;
	HANDLE job = job_shared(name);
	if (job == NULL)
		return false;
	(void)IsProcessInJob(process, job, &is_in);
	const bool is_kept = find(processes) ? keep_all(job, name, processes)
	                                     : is_in || job_give(job, process) != NULL;
	const bool is_done = is_kept && (is_in || AssignProcessToJobObject(job, process));
	const DWORD reason = GetLastError();
	CloseHandle(job);
	SetLastError(reason);
	return is_done;
}
