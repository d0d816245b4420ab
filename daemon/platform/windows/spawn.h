/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Creating processes. Windows passes the command line and the environment as one string each, and
 * the program splits the former, usually like CommandLineToArgvW.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <wchar.h>
#include <windows.h>

#include "config/config.h"
#include "daemon/platform/windows/system.h"
#include "proto/base/error.h"

/* Room for every character escaped, quotes around each word, and cmd.exe before it. */
enum { ARGUMENTS_UNITS = 2 * CONFIG_LINE_BYTES + 3 * CONFIG_WORDS_MAX + TEXT_PATH_UNITS + 32 };

struct arguments {
	wchar_t program[TEXT_PATH_UNITS]; /* the file that runs */
	wchar_t line[ARGUMENTS_UNITS];
};

/*
 * A program gets the words exactly as they are. A batch file is run by cmd.exe, which would take
 * some characters for its own: CODE_INVALID names the word. COMMAND_SELF is the program of this
 * process, whatever its file is called now.
 */
enum code arguments_of(const struct command *command, struct arguments *arguments,
                       struct error *error);

/* Joins the NULL-terminated `words` into a line. False: too long, or not UTF-8. */
bool arguments_join(const char *const *words, wchar_t line[ARGUMENTS_UNITS]);

/* The file that this process runs, even after it was renamed for an upgrade. */
bool arguments_own_program(wchar_t program[TEXT_PATH_UNITS]);
/* The path of a program in the same directory, such as PROGRAM_DAEMON. False: it is too long. */
bool arguments_installed_program(const char *name, wchar_t program[TEXT_PATH_UNITS]);

/* `base` (NULL: our environment), overridden by `words` ("NAME=value", NULL-terminated) and by
 * `more` (likewise, "": nothing). The caller frees it. NULL: out of memory, or a word is not
 * UTF-8. */
wchar_t *arguments_environment(const wchar_t *base, const char *const *words, const wchar_t *more);

/* Whether arguments_of gives a file with this name to cmd.exe or to PowerShell. */
bool arguments_is_script(const char *path);

/* Creating a process that inherits only what it is given. */

enum { LAUNCH_MORE = 8 };

struct launch {
	const wchar_t *program;     /* the file that runs */
	wchar_t *line;              /* from arguments_of; the system writes to it */
	const wchar_t *environment; /* NULL: that of this process */
	const wchar_t *directory;   /* NULL: likewise */
	DWORD flags;                /* of CreateProcessW */
	/* Standard input, output and error, and others that it knows by their numbers; each may
	 * be inherited, and none of the three is NULL. */
	HANDLE standard[3], more[LAUNCH_MORE];
	unsigned more_count;
	/* It begins in this job, so that a process that dies now cannot leave it outside; NULL: in
	 * none. */
	HANDLE job;
	HANDLE token; /* of its user; NULL: that of this process */
};

/* Sets `standard` to copies of what this process has, for launch_end to close. */
bool launch_pass_on(struct launch *launch);
void launch_end(struct launch *launch);

/* The caller closes both handles of `made`. False: see GetLastError. */
bool launch_process(const struct launch *launch, PROCESS_INFORMATION *made);

/* The variables by which a worker finds its guard. No other child gets them. */

/* The numbers of what the worker inherits. */
static const wchar_t GUARD_CHANNEL_NAME[] = L"FAILOVERD_GUARD";
/* Set: a service manager starts guards. */
static const wchar_t GUARD_MANAGED_NAME[] = L"FAILOVERD_MANAGED";
