/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands that failoverd runs itself. For every other command it executes failoverd-tools,
 * which lists these rows too, for help and completion.
 */
#pragma once

#include "daemon/main/options.h"

/* These two commands have no `run` function, so that failoverd-tools does not link in the
 * daemon. */
extern const struct subcommand command_run, command_cleanup;
extern const struct cli_option clusters_option, join_option, expired_option;
enum exit_code run_daemon(const struct options *options);
enum exit_code run_cleanup(const struct options *options);

/* Runs `cleanup` inside a daemon that holds the lock and has no other worker. Keeps the packet
 * gate. */
enum exit_code cleanup_for_guard(const struct options *options);

/* Both programs contain these commands: the daemon and `check` start them as COMMAND_SELF. */
extern const struct subcommand command_version, command_certificate, command_unit, command_dns,
    command_spn, command_probe, command_health_port, command_witness_store, command_disks;

/* Must be a program's first call. Opens any standard stream that is closed, or exits. Returns the
 * command line in UTF-8. */
char **command_begin(int *argc, char **argv);

/* Passes this process's command line `argv` on to another program of this installation. Returns
 * only on failure, after printing a message. */
enum exit_code command_pass_on(const char *program, char **argv);
