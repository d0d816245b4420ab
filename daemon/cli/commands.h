/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The subcommands of the one binary: their table, what each accepts, the exit codes all of them
 * share. Usage and help are printed from these tables. Knows nothing of what a subcommand does.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/cli/base/options.h"

/* Documented in failoverd(8), for all subcommands alike. */
enum exit_code {
	EXIT_DONE = 0,        /* done; status: a quorum is seen and every wanted role is active */
	EXIT_REFUSED = 1,     /* it failed or was refused; the text says why */
	EXIT_USAGE = 2,       /* the command line is wrong */
	EXIT_UNHEALTHY = 3,   /* status: no quorum, or a wanted role is not active */
	EXIT_NOT_RUNNING = 4, /* the daemon of this host does not answer */
	EXIT_CONFIG = 5,      /* the configuration or the key cannot be used */
	EXIT_DEGRADED = 6,    /* status: every role is up, and something needs attention */
};

struct subcommand {
	const char *name;
	const char *operands; /* as usage shows them; "" for none */
	uint64_t accepts;     /* set of enum option_kind, as bits */
	int least, most;      /* operands */
	enum exit_code (*run)(const struct options *options);
	const char *summary; /* one line for the list */
	const char *details; /* paragraphs for `help COMMAND` */
};

/* All of them, in the order of the list. */
const struct subcommand *commands_table(size_t *count);

/* Finds the subcommand of argv, parses the rest and runs it; the result is the exit code. */
int commands_main(int argc, char **argv);

enum exit_code command_run(const struct options *options);
enum exit_code command_keygen(const struct options *options);
enum exit_code command_key(const struct options *options);
enum exit_code command_init(const struct options *options);
enum exit_code command_invite(const struct options *options);
enum exit_code command_join(const struct options *options);
enum exit_code command_check(const struct options *options);
/* `check --all`. */
enum exit_code command_check_all(const struct options *options);
enum exit_code command_config(const struct options *options);
enum exit_code command_quorum(const struct options *options);
enum exit_code command_timeline(const struct options *options);
enum exit_code command_status(const struct options *options);
enum exit_code command_move(const struct options *options);
enum exit_code command_stop(const struct options *options);
enum exit_code command_start(const struct options *options);
enum exit_code command_pause(const struct options *options);
enum exit_code command_drain(const struct options *options);
enum exit_code command_maintenance(const struct options *options);
enum exit_code command_rehearse(const struct options *options);
enum exit_code command_explain(const struct options *options);
enum exit_code command_what_if(const struct options *options);
enum exit_code command_history(const struct options *options);
enum exit_code command_why(const struct options *options);
enum exit_code command_disarm(const struct options *options);
enum exit_code command_arm(const struct options *options);
enum exit_code command_restart(const struct options *options);
enum exit_code command_resume(const struct options *options);
enum exit_code command_am_i(const struct options *options);
enum exit_code command_standby(const struct options *options);
enum exit_code command_clear(const struct options *options);
enum exit_code command_reload(const struct options *options);
enum exit_code command_polkit(const struct options *options);
enum exit_code command_unit(const struct options *options);
enum exit_code command_probe(const struct options *options);
enum exit_code command_dns(const struct options *options);
enum exit_code command_force_quorum(const struct options *options);
enum exit_code command_set_voters(const struct options *options);
enum exit_code command_cleanup(const struct options *options);
/* The same within a daemon, which has the lock and no other worker. The packet gate stays. */
enum exit_code cleanup_for_guard(const struct options *options);
enum exit_code command_import_keepalived(const struct options *options);
enum exit_code command_import_wsfc(const struct options *options);
enum exit_code command_roll(const struct options *options);
enum exit_code command_bundle(const struct options *options);
enum exit_code command_replay(const struct options *options);
enum exit_code command_audit(const struct options *options);
enum exit_code command_complete(const struct options *options);
enum exit_code command_install(const struct options *options);
enum exit_code command_uninstall(const struct options *options);
enum exit_code command_web(const struct options *options);
enum exit_code command_witness_init(const struct options *options);
enum exit_code command_witness_store(const struct options *options);
enum exit_code command_version(const struct options *options);

/* `failoverd start` and `stop` without a role: the daemon itself. */
enum exit_code service_command(const struct options *options, bool is_wanted);
