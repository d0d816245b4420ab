/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Command lines: parsing and quoting, the commands that failoverd builds for itself, and
 * interpreters.
 */
#pragma once

#include "config/config.h"

/* Replaces the command with "failoverd internal HELPER ACTION". */
void command_begin_self(struct command *command, const char *helper, const char *action);
/* Appends a word. The caller ensures that it fits. */
void command_add(struct command *command, const char *word);
/* Returns the word at index `number`, which must exist; word 0 is the program. The result is
 * borrowed from the command. */
const char *command_word(const struct command *command, unsigned number);

/* Returns whether one of the command's words is `wanted`. */
bool command_has_word(const struct command *command, const char *wanted);

/* Parses words separated by blanks; '...' and "..." quote, and a backslash quotes the next
 * character. The first word must be an absolute path. */
enum code value_command(const char *text, struct command *command, struct error *error);

/* Parses a command as value_command does, and may add a warning: if doubt->code is not CODE_OK,
 * doubt->text names a likely mistake. */
enum code value_command_doubted(const char *text, struct command *command, struct error *doubt,
                                struct error *error);

/* Parses a possibly empty list of words that is not a command, with the quoting of
 * value_command. */
enum code value_words(const char *text, struct command *words, struct error *doubt,
                      struct error *error);

/* Parses a list of NAME=value words, with the quoting of value_command. Names must be unique and
 * must not begin with FAILOVERD_. */
enum code value_environment(const char *text, struct command *list, struct error *doubt,
                            struct error *error);

#define DRIVER_SECRET_VARIABLE "FAILOVERD_SECRET"

/* Parses at most CONFIG_SECRETS_MAX words of the form NAME=/path, as value_environment does. Unlike
 * an environment, the list may set DRIVER_SECRET_VARIABLE. */
enum code value_secret_files(const char *text, struct command *list, struct error *error);
/* Returns what follows the first '=' of a word, or "" if the word has none. The result is borrowed
 * from the word. */
const char *assignment_value(const char *word);

struct text;

/* Appends a word, quoted if value_command needs quotes. */
void command_format_word(const char *word, struct text *out);
/* Appends the words of the command to `out`, quoted where value_command needs quotes. Returns false
 * if the command is not set. */
bool command_format(const struct command *command, struct text *out);

/* Programs that run what their arguments name: shells, interpreters, `env`, `nice`. A host may run
 * one of them many times for unrelated purposes. */

enum interpreter {
	INTERPRETER_NONE,
	INTERPRETER_READS,  /* the program interprets a file, as in `python3 /opt/app.py` */
	INTERPRETER_STARTS, /* the program starts another program, as in `nice /opt/app` */
};

/* Returns what kind of interpreter the program is, judging by its name without a trailing version
 * number. */
enum interpreter interpreter_of(const char *program);
/* Returns the file or program that an interpreter command runs: an absolute path or, for `env`, a
 * name to look up. Returns NULL if that is unknown. */
const char *interpreter_operand(const struct command *command);
