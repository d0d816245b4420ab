/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd restart`. The daemon replies when the owner has a result.
 */
#include "daemon/cli/base/client.h"
#include "daemon/cli/commands.h"

static const struct cli_option reload_option = {.name = "--reload",
                                                .help = "only have the resource reread its files"};

/* The time-outs of the resources end a restart, and so does the loss of the owner. */
enum { RESTART_WAIT_MS = 3600 * 1000 };

static enum exit_code run_restart(const struct options *options)
{
	struct options own = *options;

	if (!options->has_timeout)
		own.timeout = span_ms(RESTART_WAIT_MS);
	const struct control_request request = {.action = "restart",
	                                        .role = options->operands[0],
	                                        .limit = own.timeout,
	                                        .reloads = option_is_set(options, &reload_option)};
	return client_request(&own, &request);
}

const struct subcommand command_restart = {
    .name = "restart",
    .operands = "ROLE|RESOURCE",
    .least = 1,
    .most = 1,
    .options = {&reload_option, CLIENT_OPTIONS},
    .run = run_restart,
    .summary = "restart a role or a resource on the node where it runs",
    .details = "Dependent resources stop before it and start after it. Succeeds when all are up "
	       "again. Without --timeout, waits for up to an hour.",
};
