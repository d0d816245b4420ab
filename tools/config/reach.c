/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Chooses how to reach each member: as a child process, by the operator's command or in a session.
 */
#include "tools/config/reach.h"

#include <stdio.h>
#include <string.h>

#include "tools/client/client.h"
#include "tools/config/session.h"

const struct cli_option option_by_hand = {
    .name = "--by-hand", .help = "print the commands for the other members; do not try WinRM"};

bool reach_is_possible(const struct transport *transport)
{
	if (transport->count == 0 || transport_names_member(transport))
		return true;
	(void)fputs("failoverd: config: no word of the command has %m, which stands for the "
	            "name of each member; expected for instance: -- ssh root@%m\n",
	            stderr);
	return false;
}

enum exit_code reach_open(struct reach *reach, const struct options *options,
                          const struct config *config)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	enum exit_code result = client_status(options, &status);

	reach->options = options;
	(void)snprintf(reach->self, sizeof reach->self, "%s", status->self);
	if (result == EXIT_DONE && reach->transport.count == 0 &&
	    !push_session_open(&reach->session, options, config, status,
	                       option_is_set(options, &option_by_hand)))
		result = EXIT_REFUSED;
	return result;
}

int reach_run(struct reach *reach, const char *member, const char *const *words,
              const struct transport_pipes *pipes, struct span limit)
{
	if (strcmp(member, reach->self) == 0)
		return transport_run_self(reach->options, reach->options->config, words + 1, pipes,
		                          limit);
	return reach->session != NULL
	           ? push_session_run(reach->session, member, words + 1, pipes, limit)
	           : transport_run(&reach->transport, member, words, pipes, limit);
}

void reach_close(struct reach *reach, enum exit_code result)
{
	push_session_close(reach->session, result);
	reach->session = NULL;
}
