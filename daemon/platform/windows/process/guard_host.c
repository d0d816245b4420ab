/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The guard on Windows. All its events and HANDLEs are created at startup, so that it lacks none in
 * an emergency.
 */
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <windows.h>

#include "daemon/platform/guard_host.h"
#include "daemon/platform/host_log.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/windows/host_log.h"
#include "daemon/platform/windows/net/kept_ports.h"
#include "daemon/platform/windows/process/child.h"
#include "daemon/platform/windows/process/guard_channel.h"
#include "daemon/platform/windows/process/job.h"
#include "daemon/platform/windows/process/spawn.h"
#include "daemon/platform/windows/service/service_main.h"
#include "daemon/platform/windows/system.h"

/* Has `event` set on each suspend and resume; the event is borrowed until power_close. Returns NULL
 * if the system does not support this. */
HANDLE power_open(HANDLE event);

/* Suspend and resume. Windows calls back on a thread of its own. powrprof.dll is loaded at run
 * time: see imports.c. */

enum { BY_CALLBACK = 2 }; /* DEVICE_NOTIFY_CALLBACK */

static ULONG CALLBACK on_power(void *event, ULONG what, void *setting)
{
	(void)what, (void)setting;
	(void)SetEvent(event);
	return ERROR_SUCCESS;
}

HANDLE power_open(HANDLE event)
{
	struct {
		ULONG(CALLBACK *tell)(void *context, ULONG what, void *setting);
		void *context;
	} recipient = {on_power, event}; /* DEVICE_NOTIFY_SUBSCRIBE_PARAMETERS */
	typedef DWORD(WINAPI * function)(DWORD how, void *recipient, HANDLE *news);
	const function subscribe =
	    (function)system_function("powrprof.dll", "PowerRegisterSuspendResumeNotification");
	HANDLE news = NULL;
	return subscribe != NULL && subscribe(BY_CALLBACK, &recipient, &news) == ERROR_SUCCESS
	           ? news
	           : NULL;
}

/* accepts NULL */
static void power_close(HANDLE news)
{
	typedef DWORD(WINAPI * function)(HANDLE news);
	if (news == NULL)
		return;
	const function unsubscribe =
	    (function)system_function("powrprof.dll", "PowerUnregisterSuspendResumeNotification");
	if (unsubscribe != NULL)
		(void)unsubscribe(news);
}

enum {
	/* The pause after an unexpected failure, so that the guard does not spin at high
	 * priority. */
	FAILED_PAUSE_MS = 5,
	TICK_NS = 100, /* the unit of waitable timers */
	NS_PER_MS = 1000000,
	/* the longest time between two calls of the guard's duty while a worker is being created */
	DUTY_MS = 20,
};

struct guard_host {
	HANDLE shared[GUARD_HANDLES]; /* the handles that the worker inherits */
	HANDLE timer;
	HANDLE power;  /* NULL if suspend is not reported */
	HANDLE asked;  /* set when a console or the service manager asks the guard to stop */
	HANDLE worker; /* NULL if there is no worker */
	HANDLE deputy; /* NULL if there is no deputy */
	bool is_ready;
	bool is_renewed; /* workers are started from the currently installed program file */
	struct arguments *arguments; /* a buffer for the worker's command line */
	struct manager *manager;     /* NULL if the guard was not started as a service */
	struct terminal *terminal;
};

/* Requests from a console. */

/* The `asked` event is global because Windows calls the console handler without a context. */
static HANDLE the_asked;

/* Handles console events. When the console is closed, Windows terminates the process as soon as
 * this handler returns, or after 5 s. */
static BOOL WINAPI on_console(DWORD event)
{
	/* Only services get the logoff event, and it concerns another session. */
	if (event == CTRL_LOGOFF_EVENT)
		return TRUE;
	(void)SetEvent(the_asked);
	if (event != CTRL_C_EVENT && event != CTRL_BREAK_EVENT)
		Sleep(INFINITE);
	return TRUE;
}

/* Opening. */

/* Returns false on failure; see GetLastError. Stops at the first failure, since a later call could
 * change that error. */
static bool open_handles(struct guard_host *host)
{
	SECURITY_ATTRIBUTES inherited = {.nLength = sizeof inherited, .bInheritHandle = TRUE};
	HANDLE self = GetCurrentProcess();
	if (!DuplicateHandle(self, self, self, &host->shared[GUARD_PROCESS],
	                     SYNCHRONIZE | PROCESS_DUP_HANDLE | PROCESS_QUERY_LIMITED_INFORMATION,
	                     TRUE, 0))
		return false;
	for (int i = 0; i < GUARD_EVENTS; i++)
		if ((host->shared[i] = CreateEventW(&inherited, i == GUARD_GO, FALSE, NULL)) ==
		    NULL)
			return false;
	return (host->shared[GUARD_PORTS] = kept_ports_create()) != NULL &&
	       (host->timer = CreateWaitableTimerW(NULL, FALSE, NULL)) != NULL &&
	       (the_asked = host->asked = CreateEventW(NULL, FALSE, FALSE, NULL)) != NULL &&
	       (host->arguments = calloc(1, sizeof *host->arguments)) != NULL &&
	       SetConsoleCtrlHandler(on_console, TRUE);
}

enum code guard_host_open(struct guard_host **host, char *lacking, size_t size, struct error *error)
{
	struct guard_host *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	if (!open_handles(made)) {
		const DWORD reason = GetLastError();
		guard_host_close(made);
		return system_failure(
		    error, reason,
		    "cannot create the Windows events and handles that the guard process needs");
	}
	/* Wake the guard on resume: leases expire during sleep, and the time of day that its timer
	 * uses may be wrong afterwards. libuv wakes the worker in the same way. */
	made->power = power_open(made->shared[GUARD_RECHECK]);
	made->terminal = terminal_open();
	if (manager_open(&made->manager, made->asked, error) != CODE_OK) {
		guard_host_close(made);
		return CODE_SYSTEM;
	}
	event_log_begin();
	harden(lacking, size);
	*host = made;
	return CODE_OK;
}

static void dismiss_deputy(struct guard_host *host)
{
	if (host->deputy == NULL)
		return;
	(void)TerminateProcess(host->deputy, JOB_KILLED);
	CloseHandle(host->deputy);
	host->deputy = NULL;
}

/* Leaves `asked` open, because the console handler may still be called. */
void guard_host_close(struct guard_host *host)
{
	if (host == NULL)
		return;
	dismiss_deputy(host);
	/* free the ports before the service counts as stopped */
	kept_ports_release_earlier(host->shared);
	host_log_finish();
	manager_close(host->manager);
	terminal_close(host->terminal);
	power_close(host->power);
	for (int i = 0; i < GUARD_HANDLES; i++)
		if (host->shared[i] != NULL)
			CloseHandle(host->shared[i]);
	if (host->timer != NULL)
		CloseHandle(host->timer);
	if (host->worker != NULL)
		CloseHandle(host->worker);
	free(host->arguments);
	free(host);
}

/* The worker. */

/* Puts the handle numbers into the environment, which the worker inherits, as do its children that
 * get no environment of their own. Without the variable the new process would consider itself a
 * guard. Returns false on failure; see GetLastError. */
static bool name_handles(const struct guard_host *host, const wchar_t *purpose)
{
	wchar_t text[GUARD_VARIABLE_UNITS + 1];
	int length = 0;
	for (int i = 0; i < GUARD_HANDLES; i++)
		length += wide_format(text + length, (size_t)(GUARD_VARIABLE_UNITS + 1 - length),
		                      L"%I64x ", (unsigned long long)(uintptr_t)host->shared[i]);
	(void)wide_format(text + length, (size_t)(GUARD_VARIABLE_UNITS + 1 - length), L"%ls",
	                  purpose);
	if (host->manager == NULL) /* usually fails, as the variable is seldom set */
		(void)SetEnvironmentVariableW(GUARD_MANAGED_NAME, NULL);
	return SetEnvironmentVariableW(GUARD_CHANNEL_NAME, text) &&
	       (host->manager == NULL || SetEnvironmentVariableW(GUARD_MANAGED_NAME, L"1"));
}

struct creation {
	struct guard_host *host;
	char *const *argv;
	const wchar_t *purpose; /* GUARD_FOR_WORKER or GUARD_FOR_DEPUTY */
	bool is_installed;      /* the process runs the installed program, not the guard's own */
	PROCESS_INFORMATION made;
	DWORD failed;
	/* shows that the thread is done, even if waiting for the thread fails */
	atomic_bool is_over;
};

static bool find_program(bool is_installed, wchar_t program[TEXT_PATH_UNITS])
{
	if (!is_installed)
		return arguments_own_program(program);
	const DWORD length = GetModuleFileNameW(NULL, program, TEXT_PATH_UNITS);
	return length > 0 && length < TEXT_PATH_UNITS;
}

/* Creates the worker without a console, so that events of the guard's console do not reach it, and
 * it can attach to the consoles of its children (child.c). */
static bool spawn(struct creation *creation)
{
	struct guard_host *host = creation->host;
	struct launch launch = {.program = host->arguments->program,
	                        .line = host->arguments->line,
	                        .flags = DETACHED_PROCESS | NORMAL_PRIORITY_CLASS,
	                        .more_count = GUARD_HANDLES};
	memcpy(launch.more, host->shared, sizeof host->shared);
	const bool is_made =
	    name_handles(host, creation->purpose) && launch_pass_on(&launch) &&
	    find_program(creation->is_installed, host->arguments->program) &&
	    arguments_join((const char *const *)creation->argv, host->arguments->line) &&
	    launch_process(&launch, &creation->made);
	const DWORD reason = GetLastError();
	launch_end(&launch);
	SetLastError(reason);
	return is_made;
}

static DWORD WINAPI create(void *context)
{
	struct creation *creation = context;
	if (!spawn(creation)) {
		const DWORD reason = GetLastError();
		creation->failed = reason != ERROR_SUCCESS ? reason : ERROR_INVALID_PARAMETER;
	}
	creation->is_over = true;
	return 0;
}

static DWORD run_duty(const struct guard_duty *duty)
{
	const struct instant next = duty->run(duty->context), now = platform_now();
	const struct instant until = instant_earlier(next, instant_plus(now, span_ms(DUTY_MS)));
	return instant_reached(now, until) ? 0
	                                   : (DWORD)(instant_since(until, now).ns / NS_PER_MS) + 1;
}

/* CreateProcess reads the program and waits for every virus scanner, so a thread calls it. */
static enum code create_process(struct creation *creation, const char *name,
                                const struct guard_duty *duty, struct error *error)
{
	HANDLE thread = CreateThread(NULL, 0, create, creation, 0, NULL);
	if (thread == NULL)
		return system_failure(error, GetLastError(),
		                      "guard: cannot create the thread that starts the %s process",
		                      name);
	while (!creation->is_over)
		if (WaitForSingleObject(thread, run_duty(duty)) == WAIT_FAILED)
			Sleep(FAILED_PAUSE_MS);
	CloseHandle(thread);
	if (creation->failed != ERROR_SUCCESS)
		return system_failure(error, creation->failed,
		                      "guard: cannot create the %s process", name);
	CloseHandle(creation->made.hThread);
	return CODE_OK;
}

enum code guard_host_spawn(struct guard_host *host, char *const argv[],
                           const struct guard_duty *duty, struct worker_id *worker,
                           struct error *error)
{
	struct creation creation = {.host = host,
	                            .argv = argv,
	                            .purpose = GUARD_FOR_WORKER,
	                            .is_installed = host->is_renewed};
	for (int i = 0; i < GUARD_EVENTS; i++)
		(void)ResetEvent(host->shared[i]);
	host->is_ready = false;
	const enum code code = create_process(&creation, "worker", duty, error);
	if (code != CODE_OK)
		return code;
	const PROCESS_INFORMATION made = creation.made;
	*worker = (struct worker_id){made.dwProcessId, child_time_of(made.hProcess)};
	if (worker->started != 0) {
		host->worker = made.hProcess;
		return CODE_OK;
	}
	/* Without its start time, the next guard would not recognize this worker, and would start
	 * another beside it. */
	const DWORD reason = GetLastError();
	(void)TerminateProcess(made.hProcess, JOB_KILLED);
	CloseHandle(made.hProcess);
	return system_failure(
	    error, reason,
	    "guard: killed the new worker process, because its start time cannot be read");
}

void guard_host_go(struct guard_host *host)
{
	(void)SetEvent(host->shared[GUARD_GO]);
}

void guard_host_let_go(struct guard_host *host)
{
	(void)ResetEvent(host->shared[GUARD_GO]);
}

/* The deputy. */

bool guard_host_has_deputy(const struct guard_host *host)
{
	return host->deputy != NULL && !child_has_ended(host->deputy);
}

enum code guard_host_appoint(struct guard_host *host, char *const argv[],
                             const struct guard_duty *duty, struct error *error)
{
	struct creation creation = {.host = host, .argv = argv, .purpose = GUARD_FOR_DEPUTY};
	dismiss_deputy(host);
	const enum code code = create_process(&creation, "deputy", duty, error);
	if (code == CODE_OK)
		host->deputy = creation.made.hProcess;
	return code;
}

/* Waiting. */

/* Sets the timer, and returns a timeout for the wait. The timeout is relative, and stops while the
 * host sleeps. The timer is due at a time of day, which advances during sleep but may be changed.
 * If either fires early, the guard merely checks again. */
static DWORD set_timer(struct guard_host *host, struct instant until)
{
	FILETIME time;
	LARGE_INTEGER at;
	if (until.ns >= INSTANT_NEVER.ns) {
		(void)CancelWaitableTimer(host->timer);
		return INFINITE;
	}
	const int64_t left = instant_since(until, platform_now()).ns, ns = left > 0 ? left : 0;
	const int64_t ms = (ns + NS_PER_MS - 1) / NS_PER_MS;
	GetSystemTimePreciseAsFileTime(&time);
	at.QuadPart = ((int64_t)time.dwHighDateTime << 32 | time.dwLowDateTime) + ns / TICK_NS + 1;
	(void)SetWaitableTimer(host->timer, &at, 0, NULL, NULL, FALSE);
	return ms < INFINITE ? (DWORD)ms : INFINITE - 1;
}

static bool is_set(HANDLE event)
{
	return WaitForSingleObject(event, 0) == WAIT_OBJECT_0;
}

static void collect(struct guard_host *host, struct worker_end *end)
{
	const struct child_end known = child_end_of(host->worker);
	*end = (struct worker_end){.exited = known.exited, .status = known.status};
	(void)snprintf(end->cause, sizeof end->cause, "%s", known.cause);
	CloseHandle(host->worker);
	host->worker = NULL;
	/* If a new program exits before it is ready, go back to the guard's own program. */
	host->is_renewed = host->is_renewed && host->is_ready;
}

unsigned guard_host_wait(struct guard_host *host, struct instant until, struct worker_end *end)
{
	const struct {
		HANDLE object;
		unsigned wake;
	} events[] = {
	    {host->asked, WAKE_ASKED_TO_END},
	    {host->shared[GUARD_READY], host->is_ready ? 0 : WAKE_WORKER_READY},
	    {host->shared[GUARD_REPLACE], WAKE_WORKER_REPLACE},
	    {host->shared[GUARD_RECHECK], 0}, /* waking up is enough */
	};
	enum { EVENTS = sizeof events / sizeof *events };
	HANDLE waited[EVENTS + 2];
	DWORD count = 0;
	for (; count < EVENTS; count++)
		waited[count] = events[count].object;
	if (host->worker != NULL)
		waited[count++] = host->worker;
	waited[count] = host->timer;
	const DWORD first =
	    WaitForMultipleObjects(count + 1, waited, FALSE, set_timer(host, until));
	if (first == WAIT_FAILED) /* each object is then polled separately, below */
		Sleep(FAILED_PAUSE_MS);
	/* Windows returns the first object that is set, and the timer is last, so no other object
	 * is set. */
	if (first == WAIT_TIMEOUT || first == WAIT_OBJECT_0 + count)
		return WAKE_TIME;
	unsigned wake = instant_reached(platform_now(), until) ? WAKE_TIME : 0;
	/* Check for the worker's exit before its events, so that its last signals are reported
	 * together with the exit. */
	const bool has_ended = host->worker != NULL && child_has_ended(host->worker);
	for (DWORD i = 0; i < EVENTS; i++)
		if (first == WAIT_OBJECT_0 + i || is_set(waited[i]))
			wake |= events[i].wake;
	host->is_ready = host->is_ready || (wake & WAKE_WORKER_READY) != 0;
	if (has_ended)
		collect(host, end);
	return has_ended ? wake | WAKE_WORKER_ENDED : wake;
}

void guard_host_ask_worker(struct guard_host *host)
{
	(void)SetEvent(host->shared[GUARD_STOP]);
}

void guard_host_kill_worker(struct guard_host *host)
{
	if (host->worker != NULL)
		(void)TerminateProcess(host->worker, JOB_KILLED);
}

/* Returns false if the worker is known to have ended. Otherwise sets *process, or leaves it NULL if
 * the process cannot be opened. */
static bool open_worker(const struct worker_id *worker, DWORD access, HANDLE *process)
{
	*process = worker->pid == 0 ? NULL : child_find(worker->pid, worker->started, access);
	if (*process == NULL)
		return worker->pid != 0 && GetLastError() != NO_ERROR;
	if (!child_has_ended(*process))
		return true;
	CloseHandle(*process);
	*process = NULL;
	return false;
}

const char GUARD_HOST_AFTERMATH[] = "Windows has terminated that daemon's processes and services, "
				    "except for IIS and services that share a process";

bool guard_host_worker_lives(const struct worker_id *worker)
{
	HANDLE process;
	const bool may_live = open_worker(worker, 0, &process);
	if (process != NULL)
		CloseHandle(process);
	return may_live;
}

bool guard_host_end_orphan(const struct worker_id *worker, struct error *error)
{
	HANDLE process;
	if (!open_worker(worker, PROCESS_TERMINATE | PROCESS_DUP_HANDLE, &process))
		return true;
	/* The old worker's children keep running only if this guard holds their jobs. The next
	 * worker adopts them. */
	if (process == NULL || !job_inherit(process) || !TerminateProcess(process, JOB_KILLED))
		(void)system_failure(
		    error, GetLastError(),
		    "cannot take over from the worker process of an earlier daemon");
	if (process != NULL)
		CloseHandle(process);
	return false;
}

/* A Windows process cannot replace its program, so only the next worker is started from the
 * installed file. */
enum code guard_host_renew(struct guard_host *host, char *const argv[], struct error *error)
{
	(void)argv;
	(void)error;
	host->is_renewed = true;
	return CODE_OK;
}

bool guard_host_has_inherited_sockets(void)
{
	return false;
}

void guard_host_notify_manager(struct guard_host *host, enum manager_word word)
{
	manager_notify(host->manager, word);
}

struct span guard_host_manager_interval(const struct guard_host *host)
{
	return manager_interval(host->manager);
}

/* If a job no longer exists, none of its processes is running: see job.h. */
bool guard_host_try_kill(const struct child_id *id, struct error *error)
{
	DWORD failed;
	const bool is_gone = child_try_kill(id, &failed);
	if (failed != NO_ERROR)
		(void)system_failure(error, failed, "cannot kill process %lld", (long long)id->pid);
	return is_gone;
}
