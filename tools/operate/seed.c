/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd seed` and `failoverd move --accept-data-loss`, which both declare one copy to be the
 * data of a role, after saying what that means for each copy.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/platform/platform.h"
#include "tools/client/document.h"
#include "tools/client/prompt.h"
#include "tools/client/turns.h"
#include "tools/operate/copies.h"
#include "tools/operate/procedure.h"

enum { PATIENCE_MS = 3000 };

static const struct cli_option loss_option = {
    .name = "--accept-data-loss",
    .help = "use the data on NODE, although another node may have newer or other data"};

/* Checks that there is a quorum and that the target is reachable, since only the target can answer.
 * Unknown names are left for the daemon to refuse. */
static enum exit_code check_target(const struct options *options, const struct status *status,
                                   const char *node)
{
	const struct status_member *member = status_member_named(&status->members, node);

	if (!status->quorum.seen)
		return command_fail(options, "refused: there is no quorum here, so nothing was "
		                             "changed; see `failoverd status`");
	if (member->kind == STATUS_MEMBER_KIND_NODE && !turns_is_up(member))
		return command_fail(options, "node %s is unreachable; nothing was changed", node);
	return EXIT_DONE;
}

/* --- accepting a loss */

static void print_loss(const struct status_role_replication_copy *copy, const char *node)
{
	const char *name = copy->member;
	const bool is_target = strcmp(name, node) == 0;

	(void)printf("%s is %s", name, copy->text);
	if (copy->position.is_known)
		(void)printf("; last known replication position %.0f", copy->position.value);
	if (is_target && strcmp(copy->reason, "empty") == 0)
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

enum exit_code seed_again(const struct options *options, const struct status *status)
{
	const char *name = options->operands[0], *node = options->operands[1];
	const struct status_role *role = status_role_named(&status->roles, name);
	enum exit_code result = check_target(options, status, node);

	if (result != EXIT_DONE)
		return result;
	if (!view_node(role, node)->is_present)
		return command_fail(options, "%s is not among the nodes of role %s", node, name);
	FOR_EACH (copy, role->replication.copies)
		print_loss(copy, node);
	(void)fflush(stdout);
	if (options->dry_run)
		return EXIT_DONE;
	if (!prompt_confirm("Accept the loss?"))
		return EXIT_REFUSED;
	const struct awaited goal = {
	    .kind = GOAL_UP, .role = name, .node = node, .since = platform_now()};

	result = copies_command(options, options->force ? "reseed-blank" : "reseed", name, node);
	return result == EXIT_DONE && option_is_set(options, &option_wait)
	           ? procedure_await(options, goal)
	           : result;
}

/* --- the first copy */

static void print_fate(const struct status_role_replication_copy *copy, const char *node)
{
	const char *name = copy->member;
	const bool is_empty = strcmp(copy->reason, "empty") == 0;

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
static bool may_be_seeded(const struct status_role *role, const char *except)
{
	FOR_EACH (copy, role->replication.copies) {
		if (strcmp(copy->member, except) != 0 &&
		    copy->state != STATUS_ROLE_REPLICATION_COPY_STATE_UNSEEDED)
			return true;
	}
	return false;
}

static bool has_all_reports(void *name, const struct status *status)
{
	const struct status_role *role = status_role_named(&status->roles, name);

	FOR_EACH (copy, role->replication.copies)
		if (!role->replication.seeded && (strcmp(copy->reason, "unreachable") == 0 ||
		                                  strcmp(copy->reason, "no-status") == 0))
			return false;
	return true;
}

/* Waits a moment until all nodes have reported their copies: a script runs `seed` right after it
 * has started or reloaded the daemons. */
static void await_reports(const struct options *options, const char *role)
{
	char name[NAME_BYTES];
	struct await await = {
	    .limit = span_ms(PATIENCE_MS), .context = name, .watch = has_all_reports};

	(void)snprintf(name, sizeof name, "%s", role);
	(void)await_goals(options, &await, &(struct error){});
}

/* Prints what happens to each copy. The daemon lets only a seed that accepts a loss replace user
 * data; that seed needs confirmation if only other nodes have data, which suggests a wrong node. */
static bool confirm_seed(const struct status_role *role, const char *node, bool accepts_loss)
{
	bool is_any = false;

	FOR_EACH (copy, role->replication.copies) {
		print_fate(copy, node);
		is_any |= strcmp(copy->reason, "empty") != 0;
	}
	return !accepts_loss || !is_any || strcmp(copy_on(role, node)->reason, "empty") != 0 ||
	       prompt_confirm("Begin without data?");
}

/* Reports that the role is already seeded. A setup script may repeat the command after a disaster,
 * when the role needs more than a seed, so any outage is printed too. */
static void print_seeded(const struct status_role *role, const char *name)
{
	const char *outage = role->replication.outage;

	(void)printf("role %s is already seeded with its initial data; nothing was changed\n",
	             name);
	if (text_is_set(outage))
		(void)printf("%s %s\nas a last resort, `failoverd move %s NODE --accept-data-loss` "
		             "continues from the copy on NODE\n",
		             name, outage, name);
}

static enum exit_code run_seed(const struct options *options)
{
	const char *name = options->operands[0], *node = options->operands[1];
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;

	await_reports(options, name);
	enum exit_code result = client_status(options, &status);
	const struct status_role *role = status_role_named(&status->roles, name);
	const bool is_seeded = role->replication.seeded;
	const bool accepts_loss = option_is_set(options, &loss_option);

	if (is_seeded)
		print_seeded(role, name);
	else if (result == EXIT_DONE)
		result = check_target(options, status, node);
	/* Describe the seed and ask for confirmation, unless the daemon is going to refuse the seed
	 * anyway. */
	if (result == EXIT_DONE && !is_seeded && view_node(role, node)->is_present &&
	    (accepts_loss || !may_be_seeded(role, node)) && !confirm_seed(role, node, accepts_loss))
		result = EXIT_REFUSED;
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
