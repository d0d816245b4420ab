/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands of failoverd. To add one, define its row in a file of its own, and list it in
 * commands.c; help and completion follow from the row.
 */
#pragma once

#include "daemon/main/options.h"

/* Finds the command that argv names and runs it. Returns the exit code. May reorder argv. */
int commands_main(int argc, char **argv);

/* Those that other commands, or other programs, use. */
extern const struct subcommand command_drain, command_resume, command_reload,
    command_import_keepalived, command_import_wsfc, command_bundle, command_replay, command_web,
    command_check_driver;

/* `cleanup` within a daemon, which holds the lock and has no other worker. Keeps the packet
 * gate. */
enum exit_code cleanup_for_guard(const struct options *options);
