/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The command table entry for `failoverd web`, which runs in the program failoverd-web.
 */
#include "tools/web/command.h"

#include <string.h>

#include "daemon/platform/process.h"

const struct cli_option web_listen = {.name = "--listen",
                                      .value = "ADDRESS:PORT",
                                      .help = "address and port to listen on",
                                      .fallback = "127.0.0.1:7361"};

static enum code check_hosts(const char *value, struct error *error)
{
	static const char signs[] =
	    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._";

	for (const char *name = value;; name++) {
		const size_t length = strcspn(name, ",");

		if (length == 0 || strspn(name, signs) != length || name[length - 1] == '.')
			return error_set(error, CODE_INVALID,
			                 "expected host names without ports, such as "
			                 "alpha,alpha.example.org");
		name += length;
		if (*name == '\0')
			return CODE_OK;
	}
}

const struct cli_option web_hosts = {.name = "--hosts",
                                     .value = "NAME,...",
                                     .help = "additional host names to accept in requests",
                                     .check = check_hosts};

const struct cli_option web_console = {.name = "--console",
                                       .help = "let one browser give commands, with your rights"};
const struct cli_option web_open = {.name = "--open", .help = "open the console in the browser"};
const struct cli_option web_idle = {.name = "--idle",
                                    .value = "TIME",
                                    .help = "exit the console after it has been idle for this long",
                                    .fallback = "15m",
                                    .check = option_check_limit};

const struct subcommand command_web = {
    .name = "web",
    .options = {&web_listen, &web_hosts, &web_console, &web_open, &web_idle, HOST_OPTIONS},
    .program = PROGRAM_WEB,
    .summary = "serve a dashboard, metrics and health checks over HTTP",
    .details = "Runs until it is stopped. Its clients can read the status but change nothing. See "
	       "failoverd-web(8).\nWith --console it serves only the page, on a free port of "
	       "loopback, and prints an address that works once. See failoverd-console(7).",
};
