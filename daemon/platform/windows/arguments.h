/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The words of a command and its environment as Windows hands them to a program: each as one text.
 * The program takes the first apart again, as a rule like CommandLineToArgvW.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <wchar.h>

#include "config/config.h"
#include "daemon/platform/windows/text.h"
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

/* `words` as a line, NULL behind the last. False: too long, or no UTF-8. */
bool arguments_join(const char *const *words, wchar_t line[ARGUMENTS_UNITS]);

/* The file that this process runs, also after it was renamed for a new one to take its place. */
bool arguments_own_program(wchar_t program[TEXT_PATH_UNITS]);

/* What this process has, and over that `words`: "NAME=value" each, NULL behind the last; and `more`
 * likewise, "" for nothing. The caller frees it. NULL: out of memory, or a word is no UTF-8. */
wchar_t *arguments_environment(const char *const *words, const wchar_t *more);

/* Whether arguments_of gives a file with this name to cmd.exe or to PowerShell. */
bool arguments_is_script(const char *path);
