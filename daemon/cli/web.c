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

enum exit_code command_web(const struct options *options)
{
	const char *const argv[] = {NAME,       "--run-dir",     options->run_dir,
	                            "--listen", options->listen, NULL};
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
