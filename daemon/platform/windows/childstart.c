/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How a child is made: suspended, in a job of its own from its first moment, with its three
 * standard handles and no other of this process.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/platform/windows/arguments.h"
#include "daemon/platform/windows/childobject.h"
#include "daemon/platform/windows/job.h"
#include "daemon/platform/windows/keepers.h"
#include "daemon/platform/windows/launch.h"
#include "daemon/platform/windows/system.h"
#include "daemon/platform/windows/text.h"

const char CHILD_PATH[] = ""; /* that of its user */
const bool CHILD_IS_SLOW = true;

/* What only the start needs. */
struct start {
	struct arguments arguments;
	wchar_t directory[TEXT_PATH_UNITS];
	wchar_t *environment;
	HANDLE input, output; /* of the child */
	struct keepers keepers;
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
	if (!CreatePipe(&input, &child->input, inherited, 2 * CHILD_SAY_BYTES))
		return INVALID_HANDLE_VALUE;
	(void)SetHandleInformation(child->input, HANDLE_FLAG_INHERIT, 0);
	if (SetNamedPipeHandleState(child->input, &mode, NULL, NULL))
		return input;
	CloseHandle(input);
	return INVALID_HANDLE_VALUE;
}

/* All of it fits into the pipe before anybody reads: writing cannot block. */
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
	if (code != CODE_OK)
		return code;
	if (is_own(options))
		(void)keepers_open(&start->keepers);
	start->environment = arguments_environment(options->environment, start->keepers.variable);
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
	/* A console is one more process to start, and nobody sends Ctrl+C to our own acts. */
	const DWORD console = is_own(options) ? DETACHED_PROCESS : CREATE_NO_WINDOW;
	struct launch launch = {
	    .program = start->arguments.program,
	    .line = start->arguments.line,
	    .environment = start->environment,
	    .directory = start->directory,
	    .flags = CREATE_SUSPENDED | console | NORMAL_PRIORITY_CLASS,
	    .standard = {start->input, start->output, start->output},
	    .job = child->job,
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
	free(start->environment);
	keepers_close(&start->keepers);
	if (start->input != INVALID_HANDLE_VALUE)
		CloseHandle(start->input);
	if (start->output != INVALID_HANDLE_VALUE)
		CloseHandle(start->output);
	free(start);
}

/* Another user's programs would need a password, or a right that few services have. */
static enum code check_user(const struct child_options *options, struct error *error)
{
	if (options->user == NULL)
		return CODE_OK;
	return error_set(
	    error, CODE_UNSUPPORTED,
	    "cannot run %s as user %s: on Windows programs run as the user of the daemon; "
	    "leave `user` out, or make it a service and set type = service",
	    options->command->words, options->user->name);
}

enum code platform_child_start(struct child **child, uv_loop_t *loop,
                               const struct child_options *options,
                               const struct child_events *events, struct error *error)
{
	assert(options->command->word_count > 0);
	assert(options->input_length <= CHILD_INPUT_BYTES);
	assert(options->input == NULL || !options->listens);
	enum code code = check_user(options, error);
	if (code != CODE_OK)
		return code;
	struct child *made = child_new(events);
	struct start *start = calloc(1, sizeof *start);
	if (made == NULL || start == NULL) {
		free(made);
		free(start);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	start->input = start->output = INVALID_HANDLE_VALUE;
	code = prepare(start, made, loop, options, error);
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
