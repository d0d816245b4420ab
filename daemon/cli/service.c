/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd install`, `uninstall`, and `start` and `stop` of the daemon itself: where no package
 * makes it a service of the host.
 */
#include <stdio.h>

#include "daemon/cli/base/host.h"
#include "daemon/cli/commands.h"
#include "daemon/platform/installation.h"
#include "daemon/platform/service_check.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/resource.h"

static enum exit_code finish(enum code code, const struct error *error, const char *verb,
                             const char *done)
{
	if (code != CODE_OK) {
		(void)fprintf(stderr, "failoverd: %s: %s\n", verb, error->text);
		return EXIT_REFUSED;
	}
	(void)printf("%s\n", done);
	return EXIT_DONE;
}

/* Otherwise Windows starts them on every node. Services of other nodes may be missing here. */
static enum exit_code fix_start_types(const struct options *options)
{
	struct host *host = NULL;
	enum exit_code result = host_open(&host, options);

	for (uint8_t i = 0; result == EXIT_DONE && i < host->config.resource_count; i++) {
		const struct config_resource *resource = &host->config.resources[i];
		struct error error;

		if (resource_kind(resource->type)->basis != BASIS_UNIT)
			continue;
		const enum code code = services_set_manual(resource->unit, &error);
		if (code == CODE_OK)
			(void)printf("only its role starts %s\n", resource->name);
		else if (code != CODE_NOT_FOUND)
			result = finish(code, &error, "install", "");
	}
	host_close(host);
	return result;
}

enum exit_code command_install(const struct options *options)
{
	const char *const words[] = {"failoverd",   "run",
	                             "--config",    options->config,
	                             "--key",       options->key,
	                             "--state-dir", options->state_dir,
	                             "--run-dir",   options->run_dir,
	                             "--log-level", options->log_word,
	                             NULL};
	struct installation installation = {.words = words, .user = options->user};
	struct error error;
	const enum code code = platform_install(&installation, &error);

	if (code == CODE_OK && installation.lacking[0] != '\0')
		(void)fprintf(stderr, "failoverd: install: this host does without: %s\n",
		              installation.lacking);
	const enum exit_code result =
	    finish(code, &error, "install",
	           "installed; it starts with this host, and now with `failoverd start`");

	return result == EXIT_DONE && options->fix_start_type ? fix_start_types(options) : result;
}

enum exit_code command_uninstall(const struct options *options)
{
	struct error error;
	const enum code code = platform_uninstall(&error);

	(void)options;
	return finish(code, &error, "uninstall", "removed; configuration, key and state are kept");
}

enum exit_code service_command(const struct options *options, bool is_wanted)
{
	struct error error;
	const enum code code = is_wanted ? platform_start_service(options->timeout, &error)
	                                 : platform_stop_service(options->timeout, &error);

	return finish(code, &error, is_wanted ? "start" : "stop",
	              is_wanted ? "the daemon of this host runs"
	                        : "the daemon of this host is stopped");
}
