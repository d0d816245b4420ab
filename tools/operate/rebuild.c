/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd rebuild` replaces the copy on one node with a new copy of the primary's data.
 */
#include <stdio.h>
#include <string.h>

#include "tools/client/document.h"
#include "tools/client/prompt.h"
#include "tools/operate/copies.h"

static int count_other_current_copies(const struct status_role *role, const char *node)
{
	int count = 0;

	FOR_EACH (copy, role->replication.copies) {
		count += strcmp(copy->member, node) != 0 && copy_is_well(copy);
	}
	return count;
}

/* Asks for confirmation before a working replica is discarded. Only that has a cost; the daemon
 * refuses all other mistakes. */
static enum exit_code confirm(const struct options *options, const struct status_role *role,
                              const char *node)
{
	const struct status_role_replication_copy *copy = copy_on(role, node);
	const struct status_role_replication *replication = &role->replication;
	const char *name = role->name;
	const int others = count_other_current_copies(role, node);

	if (!copy_is_well(copy) || copy->state == STATUS_ROLE_REPLICATION_COPY_STATE_PRIMARY ||
	    others == 0)
		return EXIT_DONE;
	if (others < replication->min_copies && !replication->async && !options->force)
		return command_fail(
		    options,
		    "writes to role %s would wait for the whole rebuild, since too few copies of "
		    "its data would remain: lower min_copies first, or add --force",
		    name);
	if (others == 1)
		(void)printf(
		    "warning: no other node can take role %s over until the rebuild has ended\n",
		    name);
	(void)fflush(stdout);
	return options->force || prompt_confirm("This replica is up to date. Replace it anyway?")
	           ? EXIT_DONE
	           : EXIT_REFUSED;
}

static enum exit_code run_rebuild(const struct options *options)
{
	const char *name = options->operands[0], *node = options->operands[1];
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	enum exit_code result = client_status(options, &status);

	if (result == EXIT_DONE)
		result = confirm(options, status_role_named(&status->roles, name), node);
	if (result == EXIT_DONE)
		result = copies_command(options, "rebuild", name, node);
	return result == EXIT_DONE ? copies_await(options, name, node) : result;
}

const struct subcommand command_rebuild = {
    .name = "rebuild",
    .operands = "ROLE NODE",
    .least = 2,
    .most = 2,
    .options = {&option_force, CLIENT_OPTIONS},
    .run = run_rebuild,
    .summary = "replace a replica with a new copy of the primary's data",
    .details = "Use it for a copy that is damaged or does not start. The copy first leaves the "
	       "in-sync set, and any writes that the primary lacks are kept aside. Succeeds when "
	       "the new copy has caught up. The rebuild continues if the command is interrupted.",
};
