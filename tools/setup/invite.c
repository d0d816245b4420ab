/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd invite`: adds a member to the configuration of a cluster, which may be running. A new
 * node gets no vote, so that an odd number of voters stays odd; a witness exists only to vote. The
 * guest receives the file through the invitation, the other members through `config push`.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/io/file.h"
#include "daemon/main/host.h"
#include "daemon/platform/installation.h"
#include "daemon/state/versions.h"
#include "tools/config/member.h"
#include "tools/config/push.h"
#include "tools/setup/invitation.h"

struct work {
	const struct options *options;
	const struct setup *setup;
	uint8_t bytes[CONFIG_FILE_BYTES];
	size_t length;
	struct join_guest guest; /* the guest that was added last */
};

static enum code compose(void *context, const struct inviter_guests *guests, struct buffer *text,
                         struct error *error)
{
	struct work *work = context;
	buffer_add(text, "%.*s", (int)work->length, (const char *)work->bytes);
	for (size_t i = 0; i < guests->count; i++) {
		const char *name = guests->items[i].name;
		if (setup_member_of(work->setup, name_id(name)) != NO_MEMBER)
			return error_set(
			    error, CODE_INVALID,
			    "%s is a member already; for a reinstalled host, see REPLACE "
			    "A DEAD MEMBER in failoverd-cookbook(7)",
			    name);
		compose_member(text, &guests->items[i], guests->items[i].is_witness);
		work->guest = guests->items[i];
	}
	if (!text->has_failed &&
	    config_keys_check(work->options, text->text, text->length, error) != CODE_OK)
		return error_wrap(error, "a host needs a new node.key to join again");
	return CODE_OK;
}

static void print_what_remains(const struct join_guest *guest, bool is_pushed)
{
	if (guest->is_witness)
		(void)printf("\n"
		             "Witness %s gets its vote when its daemon runs and every member has "
		             "the new configuration.\n",
		             guest->name);
	else
		(void)printf("\n"
		             "In the configuration file, add %s to the `nodes` of the roles that "
		             "it may own; remove `votes = 0` if it is to vote.\n",
		             guest->name);
	if (!is_pushed || !guest->is_witness)
		(void)printf("Send the file to all members:\n\n    %s\n", config_push_example());
	if (!is_pushed)
		(void)printf("\nThen on %s:\n\n    %s\n", guest->name, PLATFORM_START);
}

static enum exit_code finish(const struct options *options, const struct join_guest *guest)
{
	const bool pushes = options->operand_count > 0;
	if (pushes && config_push(options, guest->name) != EXIT_DONE)
		return command_fail(
		    options,
		    "%s has joined, but the push failed, and members without the new configuration "
		    "do not hear it: fix the cause, then run `failoverd config push`",
		    guest->name);
	print_what_remains(guest, pushes);
	return EXIT_DONE;
}

static enum exit_code invite(const struct options *options, struct host *host,
                             const struct address *connect_to)
{
	static const char command[] = "invite";
	const struct config *config = &host->config;
	const struct config_member *self = &config->members[config->setup.self];
	struct work *work = calloc(1, sizeof *work);
	struct error error;
	enum exit_code result = EXIT_REFUSED;
	struct invitation invitation = {
	    .command = command,
	    .config = options->config,
	    .connect_to = *connect_to,
	    .port = FIRST_PORT,
	    .count = 1,
	    .starts = options->operand_count > 0,
	    .context = work,
	    .compose = compose,
	    .is_private = file_is_private(options->config),
	    .write = config_file_replace,
	};
	if (work == NULL)
		(void)fprintf(stderr, "failoverd: %s: out of memory\n", command);
	else if (file_read(options->config, work->bytes, sizeof work->bytes, &work->length,
	                   &error) != CODE_OK)
		(void)fprintf(stderr, "failoverd: %s: %s\n", command, error.text);
	else {
		work->options = options;
		work->setup = &config->setup;
		invitation_place(&invitation, self);
		result = invitation_run(&invitation);
	}
	if (result == EXIT_DONE)
		result = finish(options, &work->guest);
	free(work);
	return result;
}

static enum exit_code run_invite(const struct options *options)
{
	struct host *host = NULL;
	struct address connect_to = {0};
	struct error error;
	if (invitation_connect_to(options, &connect_to, &error) != CODE_OK)
		return command_misused(options, error.text);
	enum exit_code result = host_open(&host, options);
	if (result == EXIT_DONE && options->operand_count > 0)
		result = config_prepare(options, "invite", &host->config);
	if (result == EXIT_DONE)
		result = invite(options, host, &connect_to);
	host_close(host);
	return result;
}

const struct subcommand command_invite = {
    .name = "invite",
    .operands = "[-- COMMAND WORD...]",
    .most = OPERANDS_MAX,
    .options = {&connect_option, &option_without, HOST_OPTIONS, &option_timeout},
    .run = run_invite,
    .summary = "let another host join this cluster",
    .details = "Prints a command for that host and waits for it. A node gets no vote; a witness "
	       "does. Then pushes the file to the other members with COMMAND, as `config push` "
	       "does: -- ssh root@%m. Without COMMAND, prints what remains to be done.",
};
