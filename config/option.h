/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The options of a fence or OCF agent, packed into one buffer.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/config.h"
#include "proto/base/error.h"

enum { OPTION_NAME_BYTES = 48 };

/* "password_file", as a store has it: the agent gets the line of that file as "password". */
extern const char OPTION_PASSWORD_FILE[];

/* Inserts an option. CODE_EXISTS: duplicate. CODE_TOO_LARGE: too many. */
enum code option_add(struct agent_options *options, const char *name, const char *value,
                     struct error *error);
/* CODE_INVALID: a fence agent cannot be given an option of this name. */
enum code option_check_name(const char *name, struct error *error);
/* CODE_INVALID: the `secret_files` of a fence agent set a reserved name. */
enum code option_check_secrets(const struct command *files, struct error *error);

/* Advances *name and *value to the next option, or to the first if *name is NULL. False after the
 * last. */
bool option_next(const struct agent_options *options, const char **name, const char **value);
/* The value of the option with this name, borrowed from `options`; else `otherwise`. */
const char *option_find(const struct agent_options *options, const char *wanted,
                        const char *otherwise);
