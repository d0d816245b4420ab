/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd key show`: prints the public key of this host, for tools that write the configuration.
 */
#include <stdio.h>

#include "config/print.h"
#include "daemon/main/host.h"

static enum exit_code run_key_show(const struct options *options)
{
	struct host *host = NULL;
	char text[KEY_TEXT_BYTES];
	enum exit_code result = host_open_key(&host, options);

	if (result == EXIT_DONE) {
		key_format(&host->public, text);
		if (printf("%s\n", text) < 0 || fflush(stdout) != 0)
			result = command_fail(
			    options,
			    "the public key could not be printed: cannot write to standard output");
	}
	host_close(host);
	return result;
}

const struct subcommand command_key_show = {
    .name = "key show",
    .options = {&option_key},
    .run = run_key_show,
    .summary = "print the public key of this host",
    .details = "Needs neither a configuration nor a daemon, but the right to read the secret key.",
};
