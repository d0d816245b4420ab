/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The whole check once more as the unit runs the daemon: what the unit may not see or do is
 * missing, whatever root may.
 */
#include <string.h>

#include "daemon/cli/check.h"
#include "daemon/platform/files.h"
#include "daemon/platform/sandbox.h"

enum { ARGUMENTS_MAX = 10 };

bool check_in_unit(struct check *check, enum exit_code *result)
{
	const struct options *options = check->options;
	const char *words[ARGUMENTS_MAX] = {"check",         "--config",         options->config,
	                                    "--state-dir",   options->state_dir, "--run-dir",
	                                    options->run_dir};
	struct sandbox_call call = {.words = words,
	                            .state = options->state_dir,
	                            .run = options->run_dir,
	                            .file = options->config,
	                            .stands_in = check->guard != 0};
	int code = -1;
	if (check->is_periodic || sandbox_is_here())
		return false;
	/* The files of the unit have to describe the daemon that runs. */
	if (check->guard != 0 && (!sandbox_has(check->guard) || sandbox_is_outdated()))
		return false;
	/* The unit hands over its own. */
	if (options->key != options->handed_key &&
	    strcmp(options->key, platform_places()->key) != 0) {
		words[7] = "--key";
		words[8] = options->key;
	}
	/* Its own configuration it has to read by itself; another one is only tried. */
	if (strcmp(options->config, platform_places()->config) == 0)
		call.file = NULL;
	const enum code done = sandbox_run(&call, &code, &check->unit);
	if (done == CODE_OK)
		*result = code >= 0 ? (enum exit_code)code : EXIT_REFUSED;
	return done == CODE_OK;
}

void check_restart(struct check *check)
{
	const char *const words[] = {"version", NULL};
	const struct sandbox_call call = {.words = words,
	                                  .state = check->options->state_dir,
	                                  .run = check->options->run_dir,
	                                  .is_quiet = true};
	struct error error;
	int code = -1;
	if (sandbox_run(&call, &code, &error) == CODE_SYSTEM) {
		(void)error_wrap(&error, "do not restart the daemon");
		check_lack(check, "unit", &error);
		return;
	}
	check_warn(check, "unit",
	           "changed since the daemon was started, which keeps the old sandbox and "
	           "capabilities: systemctl restart failoverd, which hands its roles over");
}
