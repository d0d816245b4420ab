/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd restart`: asks this host's daemon, which answers when the owner has a result.
 */
#include "daemon/cli/base/client.h"

/* The time-outs of the resources end a restart, and so does the loss of the owner. */
enum { RESTART_WAIT_MS = 3600 * 1000 };

enum exit_code command_restart(const struct options *options)
{
	struct options own = *options;
	cJSON *answer = NULL;

	if (!options->has_timeout)
		own.timeout = span_ms(RESTART_WAIT_MS);
	const struct client_question question = {.verb = "restart",
	                                         .role = options->operands[0],
	                                         .limit = own.timeout,
	                                         .reloads = options->reload};
	enum exit_code result = client_fetch(&own, &question, &answer);

	if (result == EXIT_DONE)
		result = client_print("restart", answer);
	cJSON_Delete(answer);
	return result;
}
