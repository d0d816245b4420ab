/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd seed` and `failoverd move --accept-data-loss`, which both declare one copy to be the
 * data of a role, after saying what that means for each copy.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/io/wait.h"
#include "tools/client/document.h"
#include "tools/client/prompt.h"
#include "tools/client/turns.h"
#include "tools/operate/copies.h"
#include "tools/operate/procedure.h"

enum { POLL_EVERY_MS = 100, PATIENCE_MS = 3000 };

static const struct cli_option loss_option = {
    .name = "--accept-data-loss",
    .help = "use the data on NODE, although another node may have newer or other data"};

/* Checks that there is a quorum and that the target is reachable, since only the target can answer.
 * Unknown names are left for the daemon to refuse. */
static enum exit_code check_target(const struct options *options, const cJSON *status,
                                   const char *node)
{
	const cJSON *member = json_named(json_get(status, "members"), node);

	if (!json_is(json_get(status, "quorum"), "seen"))
		return command_fail(options, "refused: there is no quorum here, so nothing was "
		                             "changed; see `failoverd status`");
	if (json_equals(member, "kind", "node") && !turns_is_up(member))
		return command_fail(options, "node %s is unreachable; nothing was changed", node);
	return EXIT_DONE;
}

/* --- accepting a loss */

static void print_loss(const cJSON *copy, const char *node)
{
	const char *name = json_string(copy, "member", "?");
	const bool is_target = strcmp(name, node) == 0;

	(void)printf("%s is %s", name, json_string(copy, "text", "?"));
	if (cJSON_IsNumber(json_get(copy, "position")))
		(void)printf("; last known replication position %.0f",
		             json_double(copy, "position"));
	if (is_target && json_equals(copy, "reason", "empty"))
		(void)printf("\n"
		             "  ALL DATA IS LOST: that node has no data, so the role begins again "
		             "with none\n");
	else if (is_target)
		(void)printf(
		    "\n"
		    "  the role continues from that node's data: writes that it lacks are lost\n");
	else
		(void)printf(
		    "\n"
		    "  that node gets a copy of the data on %s; its own data is kept aside\n",
		    node);
}

enum exit_code seed_again(const struct options *options, const cJSON *status)
{
	const char *name = options->operands[0], *node = options->operands[1];
	const cJSON *role = json_named(json_get(status, "roles"), name), *copy;
	enum exit_code result = check_target(options, status, node);

	if (result != EXIT_DONE)
		return result;
	if (view_node(role, node) == NULL)
		return command_fail(options, "%s is not among the nodes of role %s", node, name);
	cJSON_ArrayForEach(copy, copies_of(role)) print_loss(copy, node);
	(void)fflush(stdout);
	if (options->dry_run)
		return EXIT_DONE;
	if (!prompt_confirm("Accept the loss?"))
		return EXIT_REFUSED;
	result = copies_command(options, options->force ? "reseed-blank" : "reseed", name, node);
	return result == EXIT_DONE && option_is_set(options, &option_wait)
	           ? procedure_await(options, name, NULL, node)
	           : result;
}

/* --- the first copy */

static void print_fate(const cJSON *copy, const char *node)
{
	const char *name = json_string(copy, "member", "?");
	const bool is_empty = json_equals(copy, "reason", "empty");

	if (strcmp(name, node) == 0)
		(void)printf("%s: %s\n", name,
		             is_empty ? "has no data: the role begins with an empty data set"
		                      : "that node's data becomes the initial data of the role");
	else
		(void)printf("%s: gets a copy of the data from %s%s\n", name, node,
		             is_empty ? "" : "; any data that the node already has is kept aside");
	(void)fflush(stdout);
}

/* Whether the copy on a node other than `except` has, or may have, data from an earlier seed. */
static bool may_be_seeded(const cJSON *role, const char *except)
{
	const cJSON *copy;

	cJSON_ArrayForEach(copy, copies_of(role))
	{
		if (!json_equals(copy, "member", except) && !json_equals(copy, "state", "unseeded"))
			return true;
	}
	return false;
}

static bool lacks_a_report(const cJSON *role)
{
	return !json_is(json_get(role, "replication"), "seeded") &&
	       (json_find(copies_of(role), "reason", "unreachable") != NULL ||
	        json_find(copies_of(role), "reason", "no-status") != NULL);
}

/* Fetches the status, waiting a moment until all nodes have reported their copies: a script runs
 * `seed` right after it has started or reloaded the daemons. The caller frees *status. */
static enum exit_code await_reports(const struct options *options, const char *role, cJSON **status)
{
	const struct instant end = wait_deadline(span_ms(PATIENCE_MS));
	enum exit_code result;

	while ((result = client_status(options, status)) == EXIT_DONE &&
	       lacks_a_report(json_named(json_get(*status, "roles"), role)) &&
	       wait_again(end, POLL_EVERY_MS))
		cJSON_Delete(*status);
	return result;
}

/* Prints what happens to each copy. The daemon lets only a seed that accepts a loss replace user
 * data; that seed needs confirmation if only other nodes have data, which suggests a wrong node. */
static bool confirm_seed(const cJSON *role, const char *node, bool accepts_loss)
{
	const cJSON *copy;
	bool is_any = false;

	cJSON_ArrayForEach(copy, copies_of(role))
	{
		print_fate(copy, node);
		is_any |= !json_equals(copy, "reason", "empty");
	}
	return !accepts_loss || !is_any || !json_equals(copy_on(role, node), "reason", "empty") ||
	       prompt_confirm("Begin without data?");
}

/* Reports that the role is already seeded. A setup script may repeat the command after a disaster,
 * when the role needs more than a seed, so any outage is printed too. */
static void print_seeded(const cJSON *role, const char *name)
{
	const char *outage = json_string(json_get(role, "replication"), "outage", NULL);

	(void)printf("role %s is already seeded with its initial data; nothing was changed\n",
	             name);
	if (outage != NULL)
		(void)printf("%s %s\nas a last resort, `failoverd move %s NODE --accept-data-loss` "
		             "continues from the copy on NODE\n",
		             name, outage, name);
}

static enum exit_code run_seed(const struct options *options)
{
	const char *name = options->operands[0], *node = options->operands[1];
	cJSON *status = NULL;
	enum exit_code result = await_reports(options, name, &status);
	const cJSON *role = json_named(json_get(status, "roles"), name);
	const bool is_seeded = json_is(json_get(role, "replication"), "seeded");
	const bool accepts_loss = option_is_set(options, &loss_option);

	if (is_seeded)
		print_seeded(role, name);
	else if (result == EXIT_DONE)
		result = check_target(options, status, node);
	/* Describe the seed and ask for confirmation, unless the daemon is going to refuse the seed
	 * anyway. */
	if (result == EXIT_DONE && !is_seeded && view_node(role, node) != NULL &&
	    (accepts_loss || !may_be_seeded(role, node)) && !confirm_seed(role, node, accepts_loss))
		result = EXIT_REFUSED;
	cJSON_Delete(status);
	if (result == EXIT_DONE && !is_seeded)
		result = copies_command(options, accepts_loss ? "reseed" : "seed", name, node);
	if (result == EXIT_DONE && option_is_set(options, &option_wait))
		result = copies_await(options, name, NULL);
	return result;
}

const struct subcommand command_seed = {
    .name = "seed",
    .operands = "ROLE NODE",
    .least = 2,
    .most = 2,
    .options = {&option_wait, &loss_option, CLIENT_OPTIONS},
    .run = run_seed,
    .summary = "name the node that has the first copy of replicated data",
    .details = "Keeps the data on NODE, or initializes it if there is none. The other nodes get a "
	       "copy of it, and keep aside what they had. Does nothing if the role is seeded "
	       "already. Refused while another node is unreachable, or may have user data. "
	       "With --wait, succeeds when the role is up and its copies are in sync. "
	       "Without --timeout, the driver may take ten minutes, and a copy any time.",
};
