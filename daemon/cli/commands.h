/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands of failoverd. To add one, define its row in a file of its own, declare it here, and
 * list it in commands.c; help and completion follow from the row.
 */
#pragma once

#include "daemon/cli/base/options.h"

/* Finds the command that argv names and runs it. Returns the exit code. May reorder argv. */
int commands_main(int argc, char **argv);

extern const struct subcommand command_status, command_why, command_history, command_move,
    command_start, command_stop, command_restart, command_clear, command_am_i, command_standby;
extern const struct subcommand command_drain, command_resume, command_maintenance, command_roll,
    command_rehearse;
extern const struct subcommand command_check, command_quorum, command_what_if;
extern const struct subcommand command_init, command_invite, command_join, command_keygen,
    command_key_rotate, command_witness_init, command_import_keepalived, command_import_wsfc,
    command_config_diff, command_config_push, command_config_rollback, command_config_polkit,
    command_reload;
extern const struct subcommand command_config_receive, command_config_switch,
    command_config_discard, command_config_send;
extern const struct subcommand command_force_quorum, command_voters_set, command_cleanup,
    command_bundle, command_replay;
extern const struct subcommand command_run, command_web, command_service_install,
    command_service_uninstall, command_service_start, command_service_stop;
extern const struct subcommand command_certificate, command_unit, command_dns, command_probe,
    command_witness_store;

/* `cleanup` within a daemon, which holds the lock and has no other worker. Keeps the packet
 * gate. */
enum exit_code cleanup_for_guard(const struct options *options);
