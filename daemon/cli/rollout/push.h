/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `config push` as a step of other commands.
 */
#pragma once

#include "config/config.h"
#include "daemon/main/options.h"

/* The operands are the command that reaches a member. `invited` already has the file, or is
 * NULL. */
enum exit_code config_push(const struct options *options, const char *invited);

/* For a command that is about to edit the file, `config`, and push it: whether that file is in use
 * here, and every member can be reached and accepts it. Changes nothing; prints the reasons. */
enum exit_code config_prepare(const struct options *options, const char *caller,
                              struct config *config);

#define CONFIG_PUSH_EXAMPLE "failoverd config push -- ssh root@%m"
