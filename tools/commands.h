/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands of failoverd. To add one, define its row in a file of its own, and list it in
 * commands.c; help and completion follow from the row.
 */
#pragma once

#include "daemon/main/options.h"

/* Finds the command that argv names and runs it. Returns the exit code. May reorder argv. */
int commands_main(int argc, char **argv);

/* The commands that other commands use. */
extern const struct subcommand command_drain, command_resume, command_reload;
