/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd start` and `failoverd stop`.
 */
#include <stdio.h>

#include "tools/client/client.h"
#include "tools/operate/procedure.h"
#include "tools/operate/submit.h"

static enum exit_code set_wanted(const struct options *options, const char *action)
{
	const struct control_request request = {
	    .action = action, .role = options->operands[0], .limit = options->timeout};

	return option_is_set(options, &option_wait) ? submit_and_watch(options, &request)
	                                            : submit_request(options, &request);
}

static enum exit_code run_start(const struct options *options)
{
	return set_wanted(options, "start");
}

enum { STATUS_MS = 1000 };

static void print_followers(const struct options *options, const char *leader)
{
	const struct control_request request = {.action = "status"};
	cJSON *document = nullptr;
	struct error error;

	/* Fetch the status, and ignore a failure: the `stop` request that follows reports it. */
	(void)client_query(options->run_dir, span_ms(STATUS_MS), &request, &document, &error);
	[[gnu::cleanup(cleanup_status)]] struct status *status = status_take(document);

	FOR_EACH (role, status->roles)
		if (text_is_set(role->owner) && procedure_follows(status, role, leader))
			(void)printf("%s: stops too, because it must run with role %s\n",
			             role->name, role->with);
	(void)fflush(stdout);
}

static enum exit_code run_stop(const struct options *options)
{
	if (!options->dry_run)
		print_followers(options, options->operands[0]);
	return set_wanted(options, "stop");
}

const struct subcommand command_start = {
    .name = "start",
    .operands = "ROLE",
    .least = 1,
    .most = 1,
    .options = {&option_wait, &option_dry_run, CLIENT_OPTIONS},
    .run = run_start,
    .summary = "start a role that was stopped",
    .details = "Succeeds when a majority of the voters has stored the decision; with --wait, "
	       "when the role is up.",
};

const struct subcommand command_stop = {
    .name = "stop",
    .operands = "ROLE",
    .least = 1,
    .most = 1,
    .options = {&option_wait, &option_dry_run, CLIENT_OPTIONS},
    .run = run_stop,
    .summary = "stop a role on every node until it is started",
    .details =
	"Succeeds when a majority of the voters has stored the decision, which survives restarts; "
	"with --wait, when the role is down.",
};
