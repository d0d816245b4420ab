/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The options of a fence or OCF agent, packed into one buffer.
 */
#pragma once

#include <stddef.h>

#include "config/config.h"
#include "proto/base/error.h"

enum { OPTION_NAME_BYTES = 48 };

/* The option name "password_file", as in a witness store. The agent gets the line of that file as
 * its option "password". */
extern const char OPTION_PASSWORD_FILE[];

/* Inserts an option. Returns CODE_EXISTS for a duplicate, and CODE_TOO_LARGE if the option does not
 * fit. */
enum code option_add(struct agent_options *options, const char *name, const char *value,
                     struct error *error);
/* Returns CODE_INVALID if a fence agent cannot be given an option of this name. */
enum code option_check_name(const char *name, struct error *error);
/* Returns CODE_INVALID if the `secret_files` of a fence agent set a reserved option name. */
enum code option_check_secrets(const struct command *files, struct error *error);

/* Advances *name and *value to the next option, or to the first if *name is NULL. Returns false
 * after the last option. */
bool option_next(const struct agent_options *options, const char **name, const char **value);
/* Returns the value of the option `wanted`, borrowed from `options`, or `otherwise` if the option
 * is not set. */
const char *option_find(const struct agent_options *options, const char *wanted,
                        const char *otherwise);
