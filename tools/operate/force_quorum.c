/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd force-quorum`: says what is guaranteed afterwards and what is not, asks, declares the
 * voters, and waits until they count.
 */
#include <stdio.h>

#include "tools/client/await.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/client/prompt.h"

static const struct cli_option voters_option = {
    .name = "--voters", .value = "MEMBER,...", .help = "the members that will be the only voters"};
static const struct cli_option others_are_off_option = {
    .name = "--others-are-off", .help = "confirm that the other members are powered off"};

static const char ACTION[] = "force-quorum";

/* Prints the new voters and what is guaranteed afterwards. --others-are-off (`are_off`) affects the
 * guarantees even where the option is not needed, because it replaces fencing. */
static void print_plan(const cJSON *plan, bool are_off)
{
	const char *risk = json_string(plan, "risk", NULL),
		   *others = json_string(plan, "others", NULL);

	(void)printf("The voters will be: %s\n", json_string(plan, "voters", "?"));
	if (risk != NULL && others != NULL)
		(void)printf("Forcing quorum is not safe by itself: %s.\n", risk);
	if (others == NULL)
		(void)printf("Guaranteed: no role has two owners, as there is no other member.\n");
	else if (risk != NULL || are_off)
		(void)printf("These members must be off now, and start again with `failoverd run "
		             "--join`: %s\n"
		             "Guaranteed: no role has two owners, if that is so.\n"
		             "Not guaranteed: anything, while one of those members runs without "
		             "having been started with --join.\n",
		             others);
	else
		(void)printf(
		    "The other members are not a majority without the new voters.\n"
		    "Guaranteed: no role has two owners, and no operator's command is lost.\n"
		    "Not guaranteed: either of these, if quorum is also forced in another part of "
		    "the cluster.\n");
	if (risk != NULL)
		(void)printf("In any case, earlier operator commands that the new voters do not "
		             "know of are lost.\n");
}

struct opening {
	double forced_before;
	char why_not[ERROR_TEXT_BYTES];
};

static bool is_open(void *context, const struct status *status)
{
	struct opening *opening = context;

	(void)snprintf(opening->why_not, sizeof opening->why_not, "%s", status->generation.text);
	return status->generation.forced > opening->forced_before && status->generation.open;
}

static enum exit_code wait_until_open(const struct options *options, double forced_before)
{
	/* The new voters wait for two promises, which a role's own release makes long. */
	enum { DEFAULT_WAIT_MS = 5 * 60 * 1000 };
	struct opening opening = {.forced_before = forced_before};
	struct await await = {.limit = options->has_timeout ? options->timeout
	                                                    : span_ms(DEFAULT_WAIT_MS),
	                      .context = &opening,
	                      .watch = is_open};
	struct error error;

	if (await_goals(options, &await, &error) == CODE_OK) {
		(void)printf("The new voter set is in effect. The other members get their "
		             "votes back when they return.\n");
		return EXIT_DONE;
	}
	if (!await.is_expired)
		return client_failed(ACTION, &error);
	return command_fail(options, "%s",
	                    text_or(opening.why_not, "the new voter set is not stored on disk yet, "
	                                             "so it is not in effect: see the log"));
}

static struct control_request request_of(const struct options *options, const char *action)
{
	return (struct control_request){.action = action,
	                                .members = option_text(options, &voters_option),
	                                .reason = option_text(options, &option_reason),
	                                .others_are_off =
	                                    option_is_set(options, &others_are_off_option)};
}

static enum exit_code force(const struct options *options, const cJSON *plan)
{
	const struct control_request request = request_of(options, ACTION);
	cJSON *answer = NULL;
	enum exit_code result;

	print_plan(plan, request.others_are_off);
	(void)fflush(stdout);
	if (options->dry_run)
		return EXIT_DONE;
	if (!json_is(plan, "safe") && !request.others_are_off)
		return command_fail(
		    options, "refused: switch the other members off, then add --others-are-off");
	if (!prompt_confirm("Force quorum?"))
		return EXIT_REFUSED;
	result = client_fetch(options, &request, &answer);
	if (result == EXIT_DONE)
		result = client_print(ACTION, answer);
	(void)fflush(stdout);
	if (result == EXIT_DONE)
		result = wait_until_open(options, json_double(answer, "forced_before"));
	cJSON_Delete(answer);
	return result;
}

static enum exit_code run_force_quorum(const struct options *options)
{
	const struct control_request request = request_of(options, "plan-force");
	cJSON *plan = NULL;
	enum exit_code result;

	if (request.members == NULL || request.reason == NULL)
		return command_misused(options, "expected --voters and --reason");
	result = client_fetch(options, &request, &plan);
	if (result == EXIT_DONE)
		result = json_is(plan, "ok") ? force(options, plan) : client_print(ACTION, plan);
	cJSON_Delete(plan);
	return result;
}

const struct subcommand command_force_quorum = {
    .name = "force-quorum",
    .options = {&voters_option, &option_reason, &others_are_off_option, &option_dry_run,
                CLIENT_OPTIONS},
    .run = run_force_quorum,
    .summary = "declare the voters when most of them are lost",
    .details =
	"Run it on one of the new voters, on one side only. Prints what is and is not guaranteed "
	"afterwards, asks for confirmation, and waits until the new voter set is in effect. Every "
	"member logs who did it, when and why. It also founds a new cluster without all of its "
	"members, and restarts one whose members were all restored from backups.",
};
