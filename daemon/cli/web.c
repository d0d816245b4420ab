/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd web`: becomes failoverd-web, which is installed beside this program.
 */
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/commands.h"
#include "daemon/platform/files.h"
#include "daemon/platform/process.h"

static const struct cli_option listen_option = {.name = "--listen",
                                                .value = "ADDRESS:PORT",
                                                .help = "where to serve",
                                                .fallback = "127.0.0.1:7361"};

static const char NAME[] = "failoverd-web";

/* It has the ending that this program has, if any. */
static void find_program(char path[FILE_PATH_BYTES])
{
	char own[FILE_PATH_BYTES] = "";
	size_t length = sizeof own, directory = 0;
	const char *ending;

	(void)uv_exepath(own, &length);
	for (size_t i = 0; own[i] != '\0'; i++) {
		if (strchr(PLATFORM_SEPARATORS, own[i]) != NULL)
			directory = i + 1;
	}
	ending = strrchr(own + directory, '.');
	(void)snprintf(path, FILE_PATH_BYTES, "%.*s%s%s", (int)directory, own, NAME,
	               ending == NULL ? "" : ending);
}

static enum exit_code run_web(const struct options *options)
{
	const char *const argv[] = {
	    NAME, "--run-dir", options->run_dir, "--listen", option_text(options, &listen_option),
	    NULL};
	char path[FILE_PATH_BYTES];
	struct error error;
	bool is_missing;

	find_program(path);
	is_missing = platform_become(path, argv, &error) == CODE_NOT_FOUND;
	(void)fprintf(
	    stderr, "failoverd: web: %s%s\n", error.text,
	    is_missing ? ": install the package failoverd-web, or build with libmicrohttpd" : "");
	return EXIT_REFUSED;
}

const struct subcommand command_web = {
    .name = "web",
    .options = {&listen_option, &option_run_dir},
    .run = run_web,
    .summary = "serve a dashboard, metrics and health checks over HTTP",
    .details = "Runs until it is stopped. Its clients can read the status but change nothing. See "
	       "failoverd-web(8).",
};
