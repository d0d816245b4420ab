/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Command lines: parsing and quoting, the commands that failoverd builds for itself, and
 * interpreters.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"

/* Replaces the command with "failoverd internal HELPER ACTION". */
void command_begin_self(struct command *command, const char *helper, const char *action);
/* Appends a word. The caller ensures that it fits. */
void command_add(struct command *command, const char *word);
/* The word at this index, which must exist; 0 is the program. Borrowed from the command. */
const char *command_word(const struct command *command, unsigned number);

/* Parses words separated by blanks; '...' and "..." quote, and a backslash quotes the next
 * character. The first word must be an absolute path. */
enum code value_command(const char *text, struct command *command, struct error *error);

/* The same, with a warning: if doubt->code is not CODE_OK, doubt->text names a likely mistake. */
enum code value_command_doubted(const char *text, struct command *command, struct error *doubt,
                                struct error *error);

/* The same quoting, for a possibly empty list of words that is not a command. */
enum code value_words(const char *text, struct command *words, struct error *doubt,
                      struct error *error);

/* The same for NAME=value words. Names must be unique and not begin with FAILOVERD_. */
enum code value_environment(const char *text, struct command *list, struct error *doubt,
                            struct error *error);

#define DRIVER_SECRET_VARIABLE "FAILOVERD_SECRET"

/* The same for NAME=/path words, at most CONFIG_SECRETS_MAX. These may set that variable. */
enum code value_secret_files(const char *text, struct command *list, struct error *error);
/* What follows the first '=' of a word, or "" if it has none. Borrowed from the word. */
const char *assignment_value(const char *word);

struct text;

/* Appends the words, quoted where value_command needs it. False if the command is not set. */
bool command_format(const struct command *command, struct text *out);

/* Programs that run what their arguments name: shells, interpreters, `env`, `nice`. A host may run
 * one of them many times for unrelated purposes. */

enum interpreter {
	INTERPRETER_NONE,
	INTERPRETER_READS,  /* a file, as `python3 /opt/app.py` does */
	INTERPRETER_STARTS, /* a program, as `nice /opt/app` does */
};

/* Judges by the program's name, ignoring a trailing version. */
enum interpreter interpreter_of(const char *program);
/* What the command runs: an absolute path or, for `env`, a name to look up. NULL if unknown. */
const char *interpreter_operand(const struct command *command);
