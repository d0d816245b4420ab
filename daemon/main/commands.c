/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Defines the commands `run`, `cleanup` and `version`, and passes a command line on to another
 * program.
 */
#include "daemon/main/commands.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/base/version.h"
#include "daemon/platform/process.h"
#include "proto/wire/wire.h"

const struct cli_option clusters_option = {
    .name = "--clusters",
    .value = "DIR",
    .help = "act as witness for each cluster with a file in DIR"};
const struct cli_option join_option = {
    .name = "--join", .help = "treat the stored state as lost, as after a restore"};

const struct subcommand command_run = {
    .name = "run",
    .options = {HOST_OPTIONS, &option_log_level, &clusters_option, &join_option},
    .program = PROGRAM_DAEMON,
    .summary = "run the daemon in the foreground",
    .details = "Logs to standard error. SIGTERM or SIGINT hands over or releases every role and "
	       "stops the daemon; a second signal forces the release.",
};

const struct cli_option expired_option = {
    .name = "--expired",
    .help = "only roles whose lease has expired; the next daemon adopts the rest"};

const struct subcommand command_cleanup = {
    .name = "cleanup",
    .options = {&expired_option, HOST_OPTIONS},
    .program = PROGRAM_DAEMON,
    .summary = "stop everything that a dead daemon left running on this host",
    .details = "Removes addresses, kills processes, runs the stop commands of scripts, removes the "
	       "packet gate, and prints what it did. Works without a usable configuration. Refused "
	       "while a daemon runs, except with --expired.\nExit code 1: something is still up, "
	       "or a daemon runs.",
};

static enum exit_code print_version(const struct options *options)
{
	(void)options;
	(void)printf("failoverd %s (protocol %d.%d)\n", failoverd_version, WIRE_MAJOR, WIRE_MINOR);
	return EXIT_DONE;
}

const struct subcommand command_version = {
    .name = "version", .run = print_version, .summary = "print the version", .is_hidden = true};

char **command_begin(int *argc, char **argv)
{
	struct error error;

	if (platform_open_standard(&error) != CODE_OK) {
		(void)fprintf(stderr, "failoverd: %s\n", error.text);
		exit(EXIT_REFUSED);
	}
	return platform_words(argc, argv);
}

enum exit_code command_pass_on(const char *program, char **argv)
{
	const char *remedy =
	    strcmp(program, PROGRAM_WEB) == 0
		? ": install the package failoverd-web, or build with libmicrohttpd"
		: ": it comes with failoverd and belongs in the same directory; reinstall "
		  "failoverd";
	struct error error;
	const bool is_missing = platform_become(program, argv, &error) == CODE_NOT_FOUND;

	(void)fprintf(stderr, "failoverd: %s%s\n", error.text, is_missing ? remedy : "");
	return EXIT_REFUSED;
}
