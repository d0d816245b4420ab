/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The command `web` and its options, for the program failoverd-web.
 */
#pragma once

#include "daemon/main/options.h"

extern const struct subcommand command_web;
extern const struct cli_option web_listen, web_hosts, web_console, web_open, web_idle;
