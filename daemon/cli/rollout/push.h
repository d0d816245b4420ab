/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The acts of `failoverd config` in their files; which one is meant is decided in push.c.
 */
#pragma once

#include "config/config.h"
#include "daemon/cli/commands.h"

/* On the host where the operator is. */
enum exit_code config_push(const struct options *options); /* push -- COMMAND WORD... */

/* For a command that is about to edit the file, `config`, and push it: whether that file is in use
 * here, and every member can be reached and accepts it. Changes nothing; prints the reasons. */
enum exit_code config_prepare(const struct options *options, const char *verb,
                              struct config *config);

#define CONFIG_PUSH_EXAMPLE "failoverd config push -- ssh root@%m"
