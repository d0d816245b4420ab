/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Starts, adopts, watches and kills children: a HANDLE signals the end, and a job holds all
 * descendants.
 */
#include "daemon/platform/windows/child.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <assert.h>
#include <sodium.h>

#include "daemon/platform/blocking.h"
#include "daemon/platform/child.h"
#include "daemon/platform/windows/guard_channel.h"
#include "daemon/platform/windows/job.h"
#include "daemon/platform/windows/logon.h"
#include "daemon/platform/windows/spawn.h"
#include "daemon/platform/windows/system.h"

enum { END_PAUSE_MS = 2, TIED_END_MS = 200 };

struct child *child_new(const struct child_events *events)
{
	struct child *made = calloc(1, sizeof *made);
	if (made != NULL)
		made->events = *events;
	return made;
}

uint64_t child_time_of(HANDLE process)
{
	FILETIME created, exited, kernel, user;
	if (!GetProcessTimes(process, &created, &exited, &kernel, &user))
		return 0;
	return (uint64_t)created.dwHighDateTime << 32 | created.dwLowDateTime;
}

static bool has_ended(HANDLE process)
{
	return process == NULL || WaitForSingleObject(process, 0) == WAIT_OBJECT_0;
}

/* How it ended. */

/* A program that crashes ends with the number of its exception (Microsoft, "NTSTATUS Values"). */
static const struct {
	DWORD status;
	const char *cause, *meaning;
	bool is_of_loader;
} ends[] = {
    {JOB_KILLED, "TerminateProcess", "Killed", false},
    {0xC000013A, "Ctrl+C", "Interrupted", false},
    {0xC0000005, NULL, "access violation", false},
    {0xC00000FD, NULL, "stack overflow", false},
    {0xC0000135, NULL, "a DLL is missing", true},
    {0xC0000139, NULL, "a DLL has the wrong version", true},
    {0xC0000142, NULL, "a DLL failed to initialize", true},
    {0xC0000374, NULL, "damaged heap", false},
    {0xC0000409, NULL, "damaged stack, or abort", false},
};

static void describe_exception(DWORD status, struct child_end *end)
{
	(void)snprintf(end->cause, sizeof end->cause, "exception 0x%lX", status);
	(void)snprintf(end->meaning, sizeof end->meaning, "crash");
	for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
		if (ends[i].status != status)
			continue;
		if (ends[i].cause != NULL)
			(void)snprintf(end->cause, sizeof end->cause, "%s", ends[i].cause);
		(void)snprintf(end->meaning, sizeof end->meaning, "%s", ends[i].meaning);
		end->failed_to_load = ends[i].is_of_loader;
	}
}

struct child_end child_end_of(HANDLE process)
{
	struct child_end end = {.known = false};
	DWORD status;
	if (process == NULL || !GetExitCodeProcess(process, &status))
		return end;
	end.known = true;
	end.was_killed = status == JOB_KILLED;
	/* Programs that return -1 have not crashed. */
	end.exited = !end.was_killed && status >> 24 != 0xC0;
	end.status = (int)status;
	if (!end.exited)
		describe_exception(status, &end);
	return end;
}

/* Keeping its job: see job.h. */

/* What is in the job keeps its output from now on, and the job itself where no guard does. */
static void pass_on(const struct child *child)
{
	int64_t pids[JOB_PROCESSES_MAX];
	const unsigned count = child->job == NULL ? 0 : job_list(child->job, pids);
	for (unsigned i = 0; i < count; i++) {
		HANDLE process = OpenProcess(PROCESS_DUP_HANDLE | PROCESS_QUERY_LIMITED_INFORMATION,
		                             FALSE, (DWORD)pids[i]);
		if (process == NULL)
			continue;
		if (child->kept == NULL && !child->is_tied)
			(void)job_give(child->job, process);
		output_give(child->output, process);
		CloseHandle(process);
	}
}

static void leave_with_guard(struct child *child)
{
	HANDLE handles[GUARD_HANDLES];
	if (child->job == NULL || child->is_tied || !guard_channel_handles(handles))
		return;
	child->guard = handles[GUARD_PROCESS];
	child->kept = job_give(child->job, child->guard);
}

/* The guard would have it until its own end. It may have ended: then nothing happens. */
static void take_from_guard(const struct child *child)
{
	if (child->kept != NULL && job_is_empty(child->job))
		(void)DuplicateHandle(child->guard, child->kept, NULL, NULL, 0, FALSE,
		                      DUPLICATE_CLOSE_SOURCE);
}

static void on_turn(void *context)
{
	struct child *child = context;
	if (child->may_go && !child->has_begun) {
		child->has_begun = true;
		child->events.began(child->events.context, NULL);
	}
	if (child->is_closing || child->has_ended || !has_ended(child->process))
		return;
	child->has_ended = true;
	pass_on(child);
	if (child->output != NULL)
		output_read(child->output);
	if (!child->is_closing)
		child->events.ended(child->events.context, child_end_of(child->process));
}

static void on_output(void *context, const char *bytes, size_t length)
{
	const struct child *child = context;
	child->events.output(child->events.context, bytes, length);
}

/* Where its output goes. */
static struct output_events child_output_events(struct child *child)
{
	return (struct output_events){.context = child, .said = on_output};
}

enum code child_watch(struct child *child, uv_loop_t *loop, struct error *error)
{
	const int failed =
	    watch_open(&child->end, loop, child->process, WATCH_STATE, on_turn, child);
	if (failed != 0)
		return error_set(error, CODE_SYSTEM, "cannot watch a child: %s",
		                 uv_strerror(failed));
	if (child->process == NULL)
		watch_again(child->end);
	return CODE_OK;
}

/* What is done with it. */

const struct child_id *platform_child_id(const struct child *child)
{
	return &child->id;
}

/* It runs before others keep its job: if the daemon dies in between, the system kills it. */
void platform_child_go(struct child *child)
{
	if (child->thread == NULL)
		return;
	child->may_go = ResumeThread(child->thread) != (DWORD)-1;
	CloseHandle(child->thread);
	child->thread = NULL;
	leave_with_guard(child);
	pass_on(child);
	watch_again(child->end);
}

/* The pipe takes what it has room for, and does not wait. */
bool platform_child_write(struct child *child, const void *bytes, size_t length)
{
	DWORD written;
	return WriteFile(child->input, bytes, (DWORD)length, &written, NULL) && written == length;
}

bool platform_child_has(const struct child *child, int64_t pid)
{
	return child->job != NULL && job_has(child->job, pid);
}

/* One configuration serves all members, whatever their system: these are the names of what Windows
 * has one way for. */
bool platform_child_knows(const char *way)
{
	return way[0] == '\0' || strcmp(way, "TERM") == 0 || strcmp(way, "INT") == 0;
}

/* A job ends with its last process and handle. */
void platform_child_sweep(struct span age)
{
	(void)age;
}

static BOOL WINAPI stay(DWORD event)
{
	return event == CTRL_C_EVENT;
}

/* Joining or leaving a console drops the handlers of a process, but not this setting. */
static void ignore_interrupts(BOOL is_ignored)
{
	(void)SetConsoleCtrlHandler(NULL, is_ignored);
}

/* A process that ignores Ctrl+C passes that on to its children, so clear the setting, which the
 * daemon may itself have inherited. */
/* To be called before a child is made, or it might ignore platform_child_terminate. */
static void child_allow_interrupts(void)
{
	ignore_interrupts(FALSE);
}

static void interrupt(const int64_t *pids, unsigned count)
{
	(void)FreeConsole(); /* the place of one, which some systems count */
	for (unsigned i = 0; i < count; i++) {
		if (!AttachConsole((DWORD)pids[i]))
			continue;
		ignore_interrupts(TRUE);
		(void)GenerateConsoleCtrlEvent(CTRL_C_EVENT, 0);
		(void)FreeConsole();
		return;
	}
}

/*
 * Every child has its own windowless console, which its descendants normally share. Any process in
 * a console can interrupt all others, as Ctrl+C does, so this process joins it briefly; it has none
 * itself under a guard. The event also reaches this process, perhaps after the next child was
 * started: by then only the handler keeps it alive.
 */
void platform_child_terminate(struct child *child, const char *way)
{
	int64_t pids[JOB_PROCESSES_MAX];
	const unsigned count = child->job == NULL ? 0 : job_list(child->job, pids);
	(void)way;
	if (GetConsoleCP() != 0)
		return;
	ignore_interrupts(TRUE);
	(void)SetConsoleCtrlHandler(stay, FALSE);
	interrupt(pids, count);
	(void)SetConsoleCtrlHandler(stay, TRUE);
}

bool platform_child_signal(struct child *child, const char *signal)
{
	(void)child;
	(void)signal;
	return false;
}

bool platform_child_is_gone(struct child *child)
{
	return has_ended(child->process) && (child->job == NULL || job_is_empty(child->job));
}

bool platform_child_kill(struct child *child)
{
	if (child->job != NULL)
		job_kill(child->job);
	return platform_child_is_gone(child);
}

void platform_child_close(struct child *child)
{
	if (child == NULL)
		return;
	child->is_closing = true;
	output_close(child->output);
	take_from_guard(child);
	/* A killed process has its program open until it has ended, and an installer may replace
	 * that file as soon as the service has stopped. */
	if (child->is_tied && !has_ended(child->process)) {
		job_kill(child->job);
		blocking_begin();
		(void)WaitForSingleObject(child->process, TIED_END_MS);
		blocking_end();
	}
	HANDLE handles[] = {child->job, child->process, child->thread, child->input};
	/* Waits no longer for the process before that is closed. */
	watch_close(child->end, child);
	for (size_t i = 0; i < sizeof handles / sizeof *handles; i++)
		if (handles[i] != NULL)
			CloseHandle(handles[i]);
}

/* Of an earlier daemon. */

/* NULL: it has ended, and another process may have its number. */
static HANDLE open_process(const struct child_id *id, bool *is_denied)
{
	HANDLE process = OpenProcess(PROCESS_QUERY_INFORMATION | PROCESS_TERMINATE | SYNCHRONIZE,
	                             FALSE, (DWORD)id->pid);
	*is_denied = process == NULL && GetLastError() != ERROR_INVALID_PARAMETER;
	if (process == NULL || child_time_of(process) == id->started)
		return process;
	CloseHandle(process);
	return NULL;
}

enum code platform_child_adopt(struct child **child, uv_loop_t *loop,
                               const struct child_before *before, const struct child_events *events,
                               struct error *error)
{
	bool is_denied = false, is_locked = false;
	struct child *made = child_new(events);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const struct output_events heard = child_output_events(made);
	made->id = *before->id;
	made->may_go = made->has_begun = true;
	made->process = open_process(before->id, &is_denied);
	made->job = job_open(before->id->group, &is_locked);
	if (before->output_path != NULL)
		made->output = output_find(loop, before->output_path, &heard);
	enum code code = child_watch(made, loop, error);
	if (code == CODE_OK && (is_denied || is_locked))
		code = system_failure(error, ERROR_ACCESS_DENIED, "cannot watch process %lld",
		                      (long long)before->id->pid);
	if (code == CODE_OK) {
		leave_with_guard(made);
		*child = made;
	} else {
		platform_child_close(made);
	}
	return code;
}

bool child_strike(const struct child_id *id, bool *is_denied)
{
	bool is_locked;
	HANDLE process = open_process(id, is_denied);
	HANDLE job = job_open(id->group, &is_locked);
	const bool is_gone = has_ended(process) && (job == NULL || job_is_empty(job));
	*is_denied = *is_denied || is_locked;
	if (job != NULL) {
		job_kill(job);
		CloseHandle(job);
	}
	if (process != NULL) {
		(void)TerminateProcess(process, JOB_KILLED);
		CloseHandle(process);
	}
	return is_gone && !*is_denied;
}

/* The mark is not needed: what is in the job is the child's. */
enum code platform_child_end(const struct child_id *id, const char *mark, struct span limit,
                             bool *was_there, struct error *error)
{
	const struct instant until = instant_plus(platform_now(), limit);
	bool is_denied = false;
	(void)mark;
	*was_there = false;
	while (!child_strike(id, &is_denied)) {
		*was_there = true;
		if (is_denied)
			return error_set(error, CODE_DENIED,
			                 "process %lld, which an earlier daemon started, cannot be "
			                 "killed by this user: stop it by hand",
			                 (long long)id->pid);
		if (instant_reached(platform_now(), until))
			return error_set(error, CODE_TIMEOUT,
			                 "process %lld, which an earlier daemon started, or one of "
			                 "its children cannot be killed",
			                 (long long)id->pid);
		Sleep(END_PAUSE_MS);
	}
	return CODE_OK;
}

/* Only administrators and the daemon can write to the run directory that it makes. */
bool platform_child_is_genuine(const struct child_id *id, const char *mark, const char *user,
                               const char *run_dir)
{
	(void)id, (void)mark, (void)user, (void)run_dir;
	return true;
}

/* A child is created suspended, in its own job from the start, and inherits only its three standard
 * handles. */

const char CHILD_PATH[] = ""; /* that of its user */
const bool CHILD_IS_SLOW = true;

/* What only the start needs. */
struct start {
	struct arguments arguments;
	wchar_t directory[TEXT_PATH_UNITS];
	struct child_environment variables;
	wchar_t *environment;
	HANDLE input, output; /* of the child */
	struct keepers keepers;
	struct logon logon;
};

static bool is_own(const struct child_options *options)
{
	return strcmp(options->command->words, COMMAND_SELF) == 0;
}

static enum code fail(const struct child_options *options, struct error *error)
{
	return system_failure(error, GetLastError(), "cannot run %s", options->command->words);
}

/* Keeps the writing end, which no child gets. */
static HANDLE open_listener(struct child *child, SECURITY_ATTRIBUTES *inherited)
{
	HANDLE input;
	DWORD mode = PIPE_NOWAIT;
	if (!CreatePipe(&input, &child->input, inherited, 2 * CHILD_QUEUE_BYTES))
		return INVALID_HANDLE_VALUE;
	(void)SetHandleInformation(child->input, HANDLE_FLAG_INHERIT, 0);
	if (SetNamedPipeHandleState(child->input, &mode, NULL, NULL))
		return input;
	CloseHandle(input);
	return INVALID_HANDLE_VALUE;
}

/* It all fits into the pipe, so writing cannot block. */
static HANDLE open_input(struct child *child, const struct child_options *options)
{
	SECURITY_ATTRIBUTES inherited = {.nLength = sizeof inherited, .bInheritHandle = TRUE};
	HANDLE input, writer;
	DWORD written;
	if (options->listens)
		return open_listener(child, &inherited);
	if (options->input == NULL)
		return CreateFileW(L"NUL", GENERIC_READ, FILE_SHARE_READ | FILE_SHARE_WRITE,
		                   &inherited, OPEN_EXISTING, 0, NULL);
	if (!CreatePipe(&input, &writer, &inherited, 2 * CHILD_INPUT_BYTES))
		return INVALID_HANDLE_VALUE;
	const bool is_written =
	    WriteFile(writer, options->input, (DWORD)options->input_length, &written, NULL) &&
	    written == options->input_length;
	CloseHandle(writer);
	if (is_written)
		return input;
	CloseHandle(input);
	return INVALID_HANDLE_VALUE;
}

/* Where services of Windows begin, too. */
static bool find_directory(const char *path, wchar_t directory[TEXT_PATH_UNITS])
{
	return path[0] == '\0' ? GetSystemDirectoryW(directory, TEXT_PATH_UNITS) > 0
	                       : text_to_wide(path, directory, TEXT_PATH_UNITS);
}

static enum code prepare(struct start *start, struct child *child, uv_loop_t *loop,
                         const struct child_options *options, struct error *error)
{
	const struct output_events heard = child_output_events(child);
	enum code code = arguments_of(options->command, &start->arguments, error);
	blocking_begin();
	if (code == CODE_OK)
		code = child_environment_make(&start->variables, options->environment,
		                              options->secret_files, error);
	if (code == CODE_OK)
		code = logon_obtain(options->user, &start->logon, error);
	blocking_end();
	if (code != CODE_OK)
		return code;
	/* These handles give all power over worker and guard. */
	if (is_own(options) && start->logon.token == NULL)
		(void)keepers_open(&start->keepers);
	start->environment = arguments_environment(start->logon.environment, start->variables.words,
	                                           start->keepers.variable);
	if (start->environment == NULL)
		return error_set(error, CODE_INVALID, "cannot run %s: its environment is not UTF-8",
		                 options->command->words);
	if (!find_directory(options->directory, start->directory))
		return error_set(error, CODE_INVALID, "%s: not UTF-8, or too long",
		                 options->directory);
	start->input = open_input(child, options);
	if (start->input == INVALID_HANDLE_VALUE)
		return fail(options, error);
	code =
	    output_make(&child->output, loop, options->output_path, &start->output, &heard, error);
	if (code != CODE_OK)
		return code;
	child->job = job_make(options->name, &options->limits, child->id.group);
	return child->job == NULL ? fail(options, error) : CODE_OK;
}

/* Ordinary, whatever rank the daemon has. */
static enum code create(struct start *start, struct child *child,
                        const struct child_options *options, struct error *error)
{
	/* A console is one more process to start, and our own helpers never get Ctrl+C. */
	const DWORD console = is_own(options) ? DETACHED_PROCESS : CREATE_NO_WINDOW;
	struct launch launch = {
	    .program = start->arguments.program,
	    .line = start->arguments.line,
	    .environment = start->environment,
	    .directory = start->directory,
	    .flags = CREATE_SUSPENDED | console | NORMAL_PRIORITY_CLASS,
	    .standard = {start->input, start->output, start->output},
	    .job = child->job,
	    .token = start->logon.token,
	};
	PROCESS_INFORMATION made;
	for (int i = 0; i < KEEPERS && start->keepers.processes[i] != NULL; i++)
		launch.more[launch.more_count++] = start->keepers.processes[i];
	child_allow_interrupts();
	if (!launch_process(&launch, &made))
		return fail(options, error);
	child->process = made.hProcess;
	child->thread = made.hThread;
	child->id.pid = made.dwProcessId;
	child->id.started = child_time_of(made.hProcess);
	return CODE_OK;
}

static void clean_up(struct start *start)
{
	for (wchar_t *at = start->environment, *next; at != NULL && *at != L'\0'; at = next) {
		next = at + wcslen(at) + 1;
		sodium_memzero(at, wcslen(at) * sizeof *at);
	}
	sodium_memzero(&start->variables, sizeof start->variables);
	free(start->environment);
	keepers_close(&start->keepers);
	if (start->input != INVALID_HANDLE_VALUE)
		CloseHandle(start->input);
	if (start->output != INVALID_HANDLE_VALUE)
		CloseHandle(start->output);
	free(start);
}

enum code platform_child_start(struct child **child, uv_loop_t *loop,
                               const struct child_options *options,
                               const struct child_events *events, struct error *error)
{
	assert(options->command->word_count > 0);
	assert(options->input_length <= CHILD_INPUT_BYTES);
	assert(options->input == NULL || !options->listens);
	struct child *made = child_new(events);
	struct start *start = calloc(1, sizeof *start);
	if (made == NULL || start == NULL) {
		free(made);
		free(start);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	made->is_tied = options->keeps_rights;
	start->input = start->output = INVALID_HANDLE_VALUE;
	enum code code = prepare(start, made, loop, options, error);
	if (code == CODE_OK)
		code = create(start, made, options, error);
	if (code == CODE_OK)
		code = child_watch(made, loop, error);
	clean_up(start);
	if (code == CODE_OK)
		*child = made;
	else
		platform_child_close(made); /* held, so it dies with its job */
	return code;
}

/* Windows counts processes, not threads. */
enum code platform_child_can_limit(const struct child_limits *limits, int64_t by,
                                   struct error *error)
{
	(void)by;
	(void)limits;
	(void)error;
	return CODE_OK;
}

/* Windows has no readiness protocol. */

enum code readiness_open(struct readiness_socket **readiness, uv_loop_t *loop, const char *path,
                         readiness_heard heard, void *context, struct error *error)
{
	(void)readiness;
	(void)loop;
	(void)path;
	(void)heard;
	(void)context;
	return error_set(error, CODE_UNSUPPORTED,
	                 "Windows programs cannot report readiness: use `probe` instead "
	                 "of `ready = notify`");
}

const char *readiness_variable(const struct readiness_socket *readiness)
{
	(void)readiness; /* none was ever opened */
	return "";
}

void readiness_stop(struct readiness_socket *readiness)
{
	(void)readiness;
}

void readiness_close(struct readiness_socket *readiness)
{
	(void)readiness;
}

/* No descendant can leave the job of its child, so these three functions have nothing to do. */

void platform_descendants_track(void)
{
}

void platform_descendants_collect(bool (*is_watched)(void *context, int64_t pid), void *context)
{
	(void)is_watched;
	(void)context;
}

bool platform_descendants_kill(void)
{
	return true;
}
