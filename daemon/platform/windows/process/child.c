/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Starts, adopts, watches and kills children: a HANDLE signals the end, and a job holds all
 * descendants.
 */
#include "daemon/platform/windows/process/child.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <assert.h>
#include <sodium.h>

#include "daemon/platform/blocking.h"
#include "daemon/platform/child.h"
#include "daemon/platform/windows/process/guard_channel.h"
#include "daemon/platform/windows/process/job.h"
#include "daemon/platform/windows/process/logon.h"
#include "daemon/platform/windows/process/spawn.h"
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

bool child_has_ended(HANDLE process)
{
	DWORD status = process == NULL ? WAIT_OBJECT_0 : WaitForSingleObject(process, 0);
	if (status != WAIT_FAILED)
		return status == WAIT_OBJECT_0;
	return GetExitCodeProcess(process, &status) && status != STILL_ACTIVE;
}

/* The process ID may belong to a protected process by now, which grants only the rights that the
 * first OpenProcess asks for. While that first handle is open, the ID cannot be reused. */
HANDLE child_find(int64_t pid, uint64_t started, DWORD access)
{
	const DWORD least = PROCESS_QUERY_LIMITED_INFORMATION | SYNCHRONIZE;
	HANDLE any = OpenProcess(least, FALSE, (DWORD)pid);
	if (any == NULL && GetLastError() == ERROR_INVALID_PARAMETER)
		SetLastError(NO_ERROR);
	if (any == NULL)
		return NULL;
	const uint64_t found = child_time_of(any);
	const bool is_other = found != 0 && found != started;
	HANDLE process =
	    found == 0 || is_other ? NULL : OpenProcess(least | access, FALSE, (DWORD)pid);
	const DWORD reason = GetLastError();
	const bool is_gone = is_other || (process == NULL && child_has_ended(any));
	CloseHandle(any);
	SetLastError(is_gone ? NO_ERROR : reason);
	return process;
}

/* How a child ended. */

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
    {0xC0000135, NULL, "a required DLL is missing", true},
    {0xC0000139, NULL, "a DLL has the wrong version", true},
    {0xC0000142, NULL, "a DLL failed to initialize", true},
    {0xC0000374, NULL, "damaged heap", false},
    {0xC0000409, NULL, "stack corruption, or abort()", false},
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
	if (process == NULL)
		return end;
	if (!GetExitCodeProcess(process, &status)) {
		(void)snprintf(end.meaning, sizeof end.meaning, "%.*s", CHILD_CAUSE_BYTES - 1,
		               text_reason(GetLastError()).text);
		return end;
	}
	end.known = true;
	end.was_killed = status == JOB_KILLED;
	/* Programs that return -1 have not crashed. */
	end.exited = !end.was_killed && status >> 24 != 0xC0;
	end.status = (int)status;
	if (!end.exited)
		describe_exception(status, &end);
	return end;
}

/* Keeping a child's job open: see job.h. */

/* Gives each process in the job a handle of the output pipe, and also of the job itself if no guard
 * holds the job. */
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

/* Gives the guard a handle of the child's job. Returns false if a guard runs but did not get the
 * handle; see GetLastError. */
static bool leave_with_guard(struct child *child)
{
	HANDLE handles[GUARD_HANDLES];
	if (child->job == NULL || child->is_tied || !guard_channel_handles(handles))
		return true;
	child->guard = handles[GUARD_PROCESS];
	child->kept = job_give(child->job, child->guard);
	return child->kept != NULL || keeper_is_gone(child->guard);
}

/* Closes the guard's handle of an empty job, which would otherwise stay open until the guard exits.
 * Does nothing if the guard has exited. */
static void take_from_guard(const struct child *child)
{
	if (child->kept != NULL && job_is_empty(child->job))
		(void)DuplicateHandle(child->guard, child->kept, NULL, NULL, 0, FALSE,
		                      DUPLICATE_CLOSE_SOURCE);
}

/* Reports that the child has started. A failure to give the guard the job is passed as output,
 * because the report of the child's exit quotes the last line of output. */
static void report_beginning(struct child *child)
{
	struct error problem;
	if (child->unkept != NO_ERROR) {
		(void)system_failure(&problem, child->unkept,
		                     "cannot pass the program's job object to the guard process");
		child->events.output(child->events.context, problem.text, strlen(problem.text));
		child->events.output(child->events.context, "\n", 1);
	}
	if (child->unresumed != NO_ERROR)
		(void)system_failure(&problem, child->unresumed,
		                     "cannot resume the new process, which was created suspended");
	child->has_begun = true;
	child->events.began(child->events.context,
	                    child->unresumed != NO_ERROR ? problem.text : NULL);
}

static void on_turn(void *context)
{
	struct child *child = context;
	if (child->may_go && !child->has_begun)
		report_beginning(child);
	if (child->is_closing || child->has_ended || !child_has_ended(child->process))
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

/* A child's output. */
static struct output_events child_output_events(struct child *child)
{
	return (struct output_events){.context = child, .said = on_output};
}

enum code child_watch(struct child *child, uv_loop_t *loop, struct error *error)
{
	const int failed =
	    watch_open(&child->end, loop, child->process, WATCH_STATE, on_turn, child);
	if (failed != 0)
		return error_set(error, CODE_SYSTEM,
		                 "cannot watch for the exit of a child process: %s",
		                 uv_strerror(failed));
	if (child->process == NULL)
		watch_again(child->end);
	return CODE_OK;
}

/* Operations on a child. */

const struct child_id *platform_child_id(const struct child *child)
{
	return &child->id;
}

/* The child is resumed before other processes get its job, so the system kills the child if the
 * daemon dies in between. */
void platform_child_go(struct child *child)
{
	if (child->thread == NULL)
		return;
	child->may_go = true;
	if (ResumeThread(child->thread) == (DWORD)-1)
		child->unresumed = GetLastError();
	else if (!leave_with_guard(child))
		child->unkept = GetLastError();
	CloseHandle(child->thread);
	child->thread = NULL;
	/* A child that kept its job itself would outlive guard and worker. */
	if (child->unresumed != NO_ERROR || child->unkept != NO_ERROR)
		(void)job_kill(child->job);
	else
		pass_on(child);
	watch_again(child->end);
}

/* Never blocks: the pipe accepts only as much as it has room for. */
bool platform_child_write(struct child *child, const void *bytes, size_t length)
{
	DWORD written;
	return WriteFile(child->input, bytes, (DWORD)length, &written, NULL) && written == length;
}

bool platform_child_has(const struct child *child, int64_t pid)
{
	return child->job != NULL && job_has(child->job, pid);
}

bool platform_process_is_stopped(int64_t pid)
{
	(void)pid;
	return false;
}

/* One configuration serves members on all systems, so the signal names TERM and INT are accepted.
 * Windows has a single way to ask a child to stop, which stands for both. */
bool platform_child_knows(const char *way)
{
	return way[0] == '\0' || strcmp(way, "TERM") == 0 || strcmp(way, "INT") == 0;
}

/* There is nothing to clean up: a job disappears with its last process and handle. */
void platform_child_sweep(struct span age)
{
	(void)age;
}

static BOOL WINAPI stay(DWORD event)
{
	return event == CTRL_C_EVENT;
}

/* Sets whether this process ignores Ctrl+C. Attaching to or leaving a console drops the handlers of
 * a process, but not this setting. */
static void ignore_interrupts(BOOL is_ignored)
{
	(void)SetConsoleCtrlHandler(NULL, is_ignored);
}

/* A process that ignores Ctrl+C passes that on to its children, so clear the setting, which the
 * daemon may itself have inherited. */
/* Call this before creating a child, or the child might ignore platform_child_terminate. */
static void child_allow_interrupts(void)
{
	ignore_interrupts(FALSE);
}

static void interrupt(const int64_t *pids, unsigned count)
{
	(void)FreeConsole(); /* some systems count even an unused console slot as attached */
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
 * Sends Ctrl+C to the child. Every child has its own windowless console, which its descendants
 * normally share. Any process in a console can interrupt all others, so this process attaches to
 * the console briefly; under a guard it has no console of its own. The event also reaches this
 * process, perhaps after the next child was started: by then only the handler keeps this process
 * alive.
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
	return child_has_ended(child->process) && (child->job == NULL || job_is_empty(child->job));
}

bool platform_child_kill(struct child *child)
{
	if (child->job != NULL)
		(void)job_kill(child->job);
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
	if (child->is_tied && !child_has_ended(child->process)) {
		(void)job_kill(child->job);
		blocking_begin("a killed process to exit");
		(void)WaitForSingleObject(child->process, TIED_END_MS);
		blocking_end();
	}
	HANDLE handles[] = {child->job, child->process, child->thread, child->input};
	/* Stop waiting for the process before its handle is closed. */
	watch_close(child->end, child);
	for (size_t i = 0; i < sizeof handles / sizeof *handles; i++)
		if (handles[i] != NULL)
			CloseHandle(handles[i]);
}

/* Children of an earlier daemon. */

/* Opens the child's process and job; each handle is NULL if the object is gone. Returns a Windows
 * error if that cannot be determined. If no job is left, the child has ended, whichever process has
 * its ID now. */
static DWORD open_child(const struct child_id *id, HANDLE *process, HANDLE *job)
{
	bool is_denied;
	*process = child_find(id->pid, id->started, PROCESS_TERMINATE);
	const DWORD failed = *process == NULL ? GetLastError() : NO_ERROR;
	*job = job_open(id->group, &is_denied);
	if (is_denied)
		return GetLastError();
	if (failed == NO_ERROR || id->group[0] == '\0')
		return failed;
	return *job == NULL || job_is_empty(*job) ? NO_ERROR : failed;
}

enum code platform_child_adopt(struct child **child, uv_loop_t *loop,
                               const struct child_before *before, const struct child_events *events,
                               struct error *error)
{
	struct child *made = child_new(events);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const struct output_events heard = child_output_events(made);
	made->id = *before->id;
	made->may_go = made->has_begun = true;
	const DWORD failed = open_child(before->id, &made->process, &made->job);
	if (before->output_path != NULL)
		made->output = output_find(loop, before->output_path, &heard);
	enum code code = child_watch(made, loop, error);
	if (code == CODE_OK && failed != NO_ERROR)
		code = system_failure(error, failed,
		                      "cannot watch process %lld, which an earlier daemon started",
		                      (long long)before->id->pid);
	if (code == CODE_OK) {
		/* the earlier worker has already given the guard the job */
		(void)leave_with_guard(made);
		*child = made;
	} else {
		platform_child_close(made);
	}
	return code;
}

bool child_try_kill(const struct child_id *id, DWORD *failed)
{
	HANDLE process, job;
	*failed = open_child(id, &process, &job);
	const bool is_gone = child_has_ended(process) && (job == NULL || job_is_empty(job));
	if (job != NULL) {
		const DWORD refusal = job_kill(job);
		if (!is_gone && *failed == NO_ERROR)
			*failed = refusal;
		CloseHandle(job);
	}
	if (process != NULL) {
		(void)TerminateProcess(process, JOB_KILLED);
		CloseHandle(process);
	}
	return is_gone && *failed == NO_ERROR;
}

/* `mark` is not needed: every process in the job belongs to the child. */
enum code platform_child_end(const struct child_id *id, const char *mark, struct span limit,
                             bool *was_there, struct error *error)
{
	const struct instant until = instant_plus(platform_now(), limit);
	DWORD failed;
	(void)mark;
	*was_there = false;
	while (!child_try_kill(id, &failed)) {
		*was_there = true;
		if (instant_reached(platform_now(), until) && failed == ERROR_ACCESS_DENIED)
			return error_set(error, CODE_DENIED,
			                 "process %lld, which an earlier daemon started, cannot be "
			                 "killed by this user: stop it by hand",
			                 (long long)id->pid);
		if (instant_reached(platform_now(), until) && failed != NO_ERROR)
			return system_failure(
			    error, failed,
			    "cannot kill process %lld, which an earlier daemon started",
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

/* Always true: only administrators and the daemon can write to the run directory that the daemon
 * creates. */
bool platform_child_is_genuine(const struct child_id *id, const char *mark, const char *user,
                               const char *run_dir)
{
	(void)id, (void)mark, (void)user, (void)run_dir;
	return true;
}

/* A child is created suspended, in its own job from the start, and inherits only its three standard
 * handles. */

const char CHILD_PATH[] = ""; /* empty: a child gets the PATH of its user */
const bool CHILD_IS_SLOW = true;

/* The data that is needed only while a child is being started. */
struct start {
	struct arguments arguments;
	wchar_t directory[TEXT_PATH_UNITS];
	struct child_environment variables;
	wchar_t *environment;
	HANDLE input, output; /* the child's standard input and output */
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

/* Creates the input pipe of a child that keeps reading, and returns the read end. The write end
 * stays in `child` and is not inherited. */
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

/* Returns the child's standard input. All of `options->input` fits into the pipe, so writing cannot
 * block. */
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

/* Finds the child's working directory. The default is the system directory, as for Windows
 * services. */
static bool find_directory(const char *path, wchar_t directory[TEXT_PATH_UNITS])
{
	return path[0] == '\0' ? GetSystemDirectoryW(directory, TEXT_PATH_UNITS) > 0
	                       : text_to_wide(path, directory, TEXT_PATH_UNITS);
}

static enum code check_exposure(const struct child_options *options, struct error *error)
{
	const struct command_place place = {.user = options->user, .directory = options->directory};
	if (options->bounds.is_exempt)
		return CODE_OK;
	const enum code code = platform_check_exposure(&place, options->command, error);
	return code == CODE_OK && options->bounds.stop != NULL
	           ? platform_check_exposure(&place, options->bounds.stop, error)
	           : code;
}

static enum code prepare(struct start *start, struct child *child, uv_loop_t *loop,
                         const struct child_options *options, struct error *error)
{
	const struct output_events heard = child_output_events(child);
	enum code code = arguments_of(options->command, &start->arguments, error);
	blocking_begin("a secret file to be read or a user to be logged on");
	if (code == CODE_OK)
		code = check_exposure(options, error);
	if (code == CODE_OK)
		code = child_environment_make(&start->variables, options->environment,
		                              options->secret_files, error);
	if (code == CODE_OK)
		code = logon_obtain(options->user, &start->logon, error);
	blocking_end();
	if (code != CODE_OK)
		return code;
	/* These handles give full control over worker and guard, so only our own helpers get
	 * them. */
	if (is_own(options) && start->logon.token == NULL && !keepers_open(&start->keepers))
		return fail(options, error);
	start->environment = arguments_environment(start->logon.environment, start->variables.words,
	                                           start->keepers.variable);
	if (start->environment == NULL && GetLastError() != ERROR_NO_UNICODE_TRANSLATION)
		return fail(options, error);
	if (start->environment == NULL)
		return error_set(error, CODE_INVALID, "cannot run %s: its environment is not UTF-8",
		                 options->command->words);
	if (!find_directory(options->directory, start->directory))
		return error_set(error, CODE_INVALID,
		                 "working directory %s: the path is not UTF-8, or is too long",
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

/* Creates the process with normal priority, whatever the daemon's priority is. */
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
	/* Without its start time, the next worker would take the child for ended. */
	return child->id.started == 0 ? fail(options, error) : CODE_OK;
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
		/* the child is still suspended, and dies with its job */
		platform_child_close(made);
	return code;
}

/* Limits always work: Windows counts processes, not threads. */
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
	(void)readiness; /* no readiness socket is ever opened on Windows */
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

/* No descendant can leave its child's job, so the three functions below have nothing to do. */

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
