/* SPDX-License-Identifier: Apache-2.0 */
/*
 * failoverd-tools: the rarely used commands, which failoverd executes here to keep their code out
 * of the daemon.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/cli/commands.h"
#include "daemon/platform/process.h"
#include "daemon/tools/tools.h"

int main(int argc, char **argv)
{
	static const struct {
		const struct subcommand *row;
		enum exit_code (*run)(const struct options *options);
	} tools[] = {
	    {&command_bundle, tool_bundle},
	    {&command_check_driver, tool_check_driver},
	    {&command_replay, tool_replay},
	    {&command_import_keepalived, tool_import_keepalived},
	    {&command_import_wsfc, tool_import_wsfc},
	};
	struct error error;

	if (platform_open_standard(&error) != CODE_OK) {
		(void)fprintf(stderr, "failoverd: %s\n", error.text);
		return EXIT_REFUSED;
	}
	argv = platform_words(&argc, argv);
	/* The whole name of the command is one argument. */
	for (size_t i = 0; argc > 1 && i < sizeof tools / sizeof *tools; i++) {
		struct subcommand command = *tools[i].row;

		command.run = tools[i].run;
		if (strcmp(argv[1], command.name) == 0)
			return (int)subcommand_run(&command, argc - 2, argv + 2);
	}
	(void)fputs("failoverd-tools: this is a helper of failoverd; see `failoverd help`\n",
	            stderr);
	return EXIT_USAGE;
}
