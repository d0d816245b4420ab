/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd restart`. The daemon replies when the owner has a result.
 */
#include "daemon/cli/base/client.h"
#include "daemon/cli/commands.h"

static const struct cli_option reload_option = {.name = "--reload",
                                                .help = "only have the resource reread its files"};

/* The time-outs of the resources end a restart, and so does the loss of the owner. */
static const struct cli_option timeout_option = {.name = "--timeout",
                                                 .value = "TIME",
                                                 .help = "give up after this time",
                                                 .fallback = "1h",
                                                 .check = option_check_limit};

static enum exit_code run_restart(const struct options *options)
{
	struct options own = *options;

	own.timeout = option_span(options, &timeout_option);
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
    .options = {&reload_option, &option_run_dir, &timeout_option},
    .run = run_restart,
    .summary = "restart a role or a resource on the node where it runs",
    .details = "Dependent resources stop before it and start after it. Succeeds when all are up "
	       "again.",
};
