/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd invite`: adds a member to the configuration of a cluster that may run. A node has no
 * vote, which would make an even number of an odd one; a witness is there for nothing else.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/cli/config_file.h"
#include "daemon/cli/host.h"
#include "daemon/cli/invitation.h"
#include "daemon/file.h"
#include "daemon/join/compose.h"
#include "daemon/platform/installation.h"

struct work {
	uint8_t bytes[CONFIG_FILE_BYTES];
	size_t length;
	struct join_guest guest; /* the last that was written down */
};

static enum code compose(void *context, const struct inviter_guests *guests, struct buffer *text,
                         struct error *error)
{
	struct work *work = context;
	(void)error;
	buffer_add(text, "%.*s", (int)work->length, (const char *)work->bytes);
	for (size_t i = 0; i < guests->count; i++) {
		compose_member(text, &guests->items[i], guests->items[i].is_witness);
		work->guest = guests->items[i];
	}
	return CODE_OK;
}

static void print_what_remains(const struct config *config, const struct join_guest *guest,
                               const char *path)
{
	struct address address = {.family = guest->addresses[0].family};
	memcpy(address.bytes, guest->addresses[0].bytes, sizeof address.bytes);
	if (guest->is_witness)
		(void)printf("\n%s gets its vote when every member has that file. Copy it to the "
		             "others:\n\n",
		             guest->name);
	else
		(void)printf("\nIn that file, add %s to the `nodes` of the roles that it may own; "
		             "remove `votes = 0` if it is to vote. Then copy it to the others:\n\n",
		             guest->name);
	config_file_print_copies(path, config);
	config_file_print_copy(path, &address, guest->name);
	(void)printf("\nOn each member that runs, one after the other:\n\n"
	             "    failoverd reload\n\nThen on %s:\n\n    %s\n",
	             guest->name, PLATFORM_START);
}

static enum exit_code invite(const struct options *options, struct host *host)
{
	static const char command[] = "invite";
	const struct config *config = &host->config;
	struct work *work = calloc(1, sizeof *work);
	struct error error;
	enum exit_code result = EXIT_REFUSED;
	const struct invitation invitation = {
	    .command = command,
	    .config = options->config,
	    .address = config->members[config->setup.self].addresses[0],
	    .port = FIRST_PORT,
	    .count = 1,
	    .context = work,
	    .compose = compose,
	    .write = config_file_replace,
	};
	if (work == NULL)
		(void)fprintf(stderr, "failoverd: %s: no memory\n", command);
	else if (file_read(options->config, work->bytes, sizeof work->bytes, &work->length,
	                   &error) != CODE_OK)
		(void)fprintf(stderr, "failoverd: %s: %s\n", command, error.text);
	else
		result = invitation_run(&invitation);
	if (result == EXIT_DONE)
		print_what_remains(config, &work->guest, options->config);
	free(work);
	return result;
}

enum exit_code command_invite(const struct options *options)
{
	struct host *host = NULL;
	enum exit_code result = host_open(&host, options);
	if (result == EXIT_DONE)
		result = invite(options, host);
	host_close(host);
	return result;
}
