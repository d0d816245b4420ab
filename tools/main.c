/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The program failoverd-tools, which failoverd executes with its own command line.
 */
#include "daemon/main/commands.h"
#include "tools/commands.h"

int main(int argc, char **argv)
{
	argv = command_begin(&argc, argv);
	return commands_main(argc, argv);
}
