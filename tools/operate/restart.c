/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd restart`. The daemon replies when the owner has a result.
 */
#include "tools/client/client.h"
#include "tools/operate/restart_copies.h"
#include "tools/operate/submit.h"

static const struct cli_option reload_option = {
    .name = "--reload", .help = "only make the resource reload its configuration"};

static const struct cli_option all_copies_option = {
    .name = "--all-copies", .help = "restart all copies of replicated data, one at a time"};
static const struct cli_option copy_option = {
    .name = "--copy", .value = "NODE", .help = "act only on NODE's copy of the replicated data"};

/* --timeout of `restart`. The default is long, because the resources' own timeouts, or the loss of
 * the owner, end a restart anyway. */
static const struct cli_option timeout_option = {.name = "--timeout",
                                                 .value = "TIME",
                                                 .help = "give up after this time",
                                                 .fallback = "1h",
                                                 .check = option_check_limit};

static bool names_copies(const struct options *options)
{
	return option_is_set(options, &all_copies_option) || option_is_set(options, &copy_option);
}

/* Carries out the restart. `role` is NULL unless the command acts on the role's data copies. */
static enum exit_code restart(const struct options *options, const struct status_role *role)
{
	const char *node = option_text(options, &copy_option);
	const struct control_request request = {.action = "restart",
	                                        .role = options->operands[0],
	                                        .limit = options->timeout,
	                                        .reloads = option_is_set(options, &reload_option)};

	if (role == NULL && names_copies(options))
		return command_fail(options, "%s is not a role or resource with replicated data",
		                    request.role);
	if (role == NULL)
		return request.reloads ? client_request(options, &request)
		                       : submit_and_watch(options, &request);
	if (request.reloads)
		return reload_copies(options, role, node);
	return node != NULL ? restart_copy(options, role, node) : restart_all_copies(options, role);
}

static enum exit_code run_restart(const struct options *options)
{
	struct options own = *options;
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;

	own.timeout = option_span(options, &timeout_option);
	own.has_timeout = option_is_set(options, &timeout_option);
	if (option_is_set(options, &all_copies_option) && option_is_set(options, &copy_option))
		return command_misused(options, "use either --copy or --all-copies, not both");
	if (options->dry_run && (names_copies(options) || option_is_set(options, &reload_option)))
		return command_misused(
		    options, "--dry-run cannot be combined with --reload, --copy or --all-copies");
	if (!names_copies(options) && !option_is_set(options, &reload_option))
		return restart(&own, nullptr);
	const enum exit_code result = client_status(&own, &status);

	return result == EXIT_DONE
	           ? restart(&own, restart_find_replicated(status, options->operands[0],
	                                                   names_copies(options)))
	           : result;
}

const struct subcommand command_restart = {
    .name = "restart",
    .operands = "ROLE|RESOURCE",
    .least = 1,
    .most = 1,
    .options = {&reload_option, &all_copies_option, &copy_option, &option_dry_run, &option_run_dir,
                &timeout_option},
    .run = run_restart,
    .summary = "restart a role or a resource on the node where it runs",
    .details =
	"Resources that depend on the restarted resource stop before it and start after it. "
	"Succeeds when all are up again. For a replicated resource, --reload acts on all copies.",
};
