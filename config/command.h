/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Commands of resources that are acts of this very program: their words, one after the other. Knows
 * no type of resource.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"

/* "failoverd VERB ACT", whatever was there. */
void act_begin(struct command *command, const char *verb, const char *act);
/* The caller knows that there is room. */
void act_add(struct command *command, const char *word);

/* Words separated by blanks; '...' and "..." quote, a backslash quotes the next character. No
 * variables, no globbing: nothing here is a shell. The first word must be an absolute path. */
enum code value_command(const char *text, struct command *command, struct error *error);

/* The same. CODE_OK with doubt->code other than CODE_OK: it is probably not meant like this, and
 * doubt->text says why. */
enum code value_command_doubted(const char *text, struct command *command, struct error *doubt,
                                struct error *error);

/* The same quoting, for words that nobody runs: no other sign means anything. There may be none. */
enum code value_words(const char *text, struct command *words, struct error *doubt,
                      struct error *error);

/* The same words, each of the form NAME=value: no name twice, none that begins with FAILOVERD_. */
enum code value_environment(const char *text, struct command *list, struct error *doubt,
                            struct error *error);

struct text;

/* Words in quotes where value_command needs them; false: the command is not set. */
bool command_format(const struct command *command, struct text *out);

/* --- interpreter:
 * Programs that run what their arguments name: shells, interpreters, `env`, `nice`. There may be
 * many of one on a host, for as many purposes.
 */

enum interpreter {
	INTERPRETER_NONE,
	INTERPRETER_READS,  /* a file, as `python3 /opt/app.py` does */
	INTERPRETER_STARTS, /* a program, as `nice /opt/app` does */
};

/* By the name of the program alone, with or without a version at its end. */
enum interpreter interpreter_of(const char *program);
/* What the command names to be run, as an absolute path or, of `env` alone, as a name to be looked
 * up. NULL: nothing that can be told from outside. */
const char *interpreter_operand(const struct command *command);
