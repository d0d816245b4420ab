/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The program failoverd: runs the daemon and the commands that resources depend on, and leaves
 * every other command line to failoverd-tools.
 */
#include <string.h>

#include "daemon/main/commands.h"
#include "daemon/platform/process.h"

/* Returns how many arguments spell the command's name, or 0 if they name another command. */
static int count_name_words(const struct subcommand *command, char *const *arguments)
{
	const char *name = command->name;

	for (int i = 0; arguments[i] != NULL; i++) {
		const size_t length = strcspn(name, " ");

		if (strlen(arguments[i]) != length || strncmp(arguments[i], name, length) != 0)
			break;
		if (name[length] == '\0')
			return i + 1;
		name += length + 1;
	}
	return 0;
}

int main(int argc, char **argv)
{
	struct subcommand run = command_run, cleanup = command_cleanup;
	const struct subcommand *const own[] = {&run,
	                                        &cleanup,
	                                        &command_version,
	                                        &command_certificate,
	                                        &command_unit,
	                                        &command_dns,
	                                        &command_spn,
	                                        &command_probe,
	                                        &command_health_port,
	                                        &command_witness_store,
	                                        &command_disks};

	run.run = run_daemon;
	cleanup.run = run_cleanup;
	argv = command_begin(&argc, argv);
	for (size_t i = 0; argc > 1 && i < sizeof own / sizeof *own; i++) {
		const int words = count_name_words(own[i], argv + 1);

		if (words > 0)
			return (int)subcommand_run(own[i], argc - 1 - words, argv + 1 + words);
	}
	return (int)command_pass_on(PROGRAM_TOOLS, argv);
}
