/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Creating processes. Windows passes the command line and the environment as one string each, and
 * the program splits the former, usually like CommandLineToArgvW.
 */
#pragma once

#include <stddef.h>
#include <wchar.h>
#include <windows.h>

#include "config/config.h"
#include "daemon/platform/windows/system.h"
#include "proto/base/error.h"

/* Room for a command line with every character escaped, every word quoted, and cmd.exe in front. */
enum { ARGUMENTS_UNITS = 2 * CONFIG_LINE_BYTES + 3 * CONFIG_WORDS_MAX + TEXT_PATH_UNITS + 32 };

struct arguments {
	wchar_t program[TEXT_PATH_UNITS]; /* the file that runs */
	wchar_t line[ARGUMENTS_UNITS];
};

/*
 * Builds the program path and command line, so that the program gets the words unchanged. A batch
 * file is run by cmd.exe, which would interpret some characters: the result is then CODE_INVALID,
 * with a message that names the word. COMMAND_SELF is this process's program, whatever its file is
 * called now.
 */
enum code arguments_of(const struct command *command, struct arguments *arguments,
                       struct error *error);

/* Joins the NULL-terminated `words` into a command line. Returns false if they are too long, or not
 * UTF-8. */
bool arguments_join(const char *const *words, wchar_t line[ARGUMENTS_UNITS]);

/* Gets the path of the file that this process runs, even after it was renamed for an upgrade. */
bool arguments_own_program(wchar_t program[TEXT_PATH_UNITS]);
/* Builds the path of a program, such as PROGRAM_DAEMON, in this program's directory. Returns false
 * if the path is too long. */
bool arguments_installed_program(const char *name, wchar_t program[TEXT_PATH_UNITS]);

/* Builds an environment block, which the caller frees. It is `base` (NULL means this process's
 * environment), overridden by the NULL-terminated "NAME=value" `words`, and by `more`, which is one
 * such word or "". Returns NULL if out of memory, or if a word is not UTF-8. */
wchar_t *arguments_environment(const wchar_t *base, const char *const *words, const wchar_t *more);

/* Whether arguments_of gives a file with this name to cmd.exe or to PowerShell. */
bool arguments_is_script(const char *path);

/* Creating a process that inherits only what it is given. */

enum { LAUNCH_MORE = 8 };

struct launch {
	const wchar_t *program;     /* the file that runs */
	wchar_t *line;              /* the command line from arguments_of; the system modifies it */
	const wchar_t *environment; /* NULL means this process's environment */
	const wchar_t *directory;   /* NULL means this process's working directory */
	DWORD flags;                /* creation flags for CreateProcessW */
	/* The handles to inherit: standard input, output and error, none of which is NULL, and
	 * further handles that are passed to the child. All must be inheritable. */
	HANDLE standard[3], more[LAUNCH_MORE];
	unsigned more_count;
	/* The job in which the process is created, or NULL. The process is never outside the job,
	 * even if its creator dies at that moment. */
	HANDLE job;
	HANDLE token; /* the token of the user to run as; NULL means this process's user */
};

/* Sets `standard` to copies of this process's standard handles, which launch_end closes. */
bool launch_pass_on(struct launch *launch);
void launch_end(struct launch *launch);

/* Creates the process. The caller closes both handles in `made`. Returns false on failure; see
 * GetLastError. */
bool launch_process(const struct launch *launch, PROCESS_INFORMATION *made);

/* The variables by which a worker finds its guard. No other child gets them. */

/* This variable lists the values of the handles that the worker inherits. */
static const wchar_t GUARD_CHANNEL_NAME[] = L"FAILOVERD_GUARD";
/* This variable is set if a service manager starts the guards. */
static const wchar_t GUARD_MANAGED_NAME[] = L"FAILOVERD_MANAGED";
