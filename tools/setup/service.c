/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd service`: installs, starts, stops and removes the daemon as a service of the host,
 * where no package does that.
 */
#include <stdio.h>

#include "daemon/enforce/ledger.h"
#include "daemon/main/host.h"
#include "daemon/platform/fallback.h"
#include "daemon/platform/installation.h"
#include "daemon/platform/service_check.h"
#include "daemon/resource/stop_time.h"
#include "tools/check/report.h"

static const struct cli_option user_option = {
    .name = "--user", .value = "NAME", .help = "account that runs the service"};

static enum exit_code finish(enum code code, const struct error *error,
                             const struct options *options, const char *done)
{
	if (code != CODE_OK)
		return command_fail(options, "%s", error->text);
	(void)puts(done);
	return EXIT_DONE;
}

static void print_change(const char *service, const char *how)
{
	(void)printf("%s: %s\n", service, how);
}

struct fixing {
	const struct options *options;
	enum exit_code result;
};

/* Keeps the host from starting one service. A missing service is no error: it may belong to other
 * nodes. */
static void fix_service(void *context, const struct service *service)
{
	struct fixing *fixing = context;
	struct error error;

	if (service->doubt.code != CODE_OK)
		fixing->result = command_fail(fixing->options, "%s", service->doubt.text);
	else if (service->real_name[0] != '\0')
		fixing->result =
		    command_fail(fixing->options, "%s is a display name; the service name is %s",
		                 service->name, service->real_name);
	else if (service->is_absent)
		print_change(service->name, "this service is not on this host, so it is skipped");
	else if (services_fix(service->name, print_change, &error) == CODE_OK)
		(void)printf("from now on, only the daemon starts %s\n", service->name);
	else
		fixing->result = command_fail(fixing->options, "%s", error.text);
}

static void fix_resource(struct check *check, const struct config_resource *resource, void *context)
{
	(void)check;
	if (!resource->everywhere)
		services_of(&resource->start, fix_service, context);
}

static enum exit_code run_service_fix(const struct options *options)
{
	struct host *host = NULL;
	struct fixing fixing = {options, host_open(&host, options)};
	struct error error;

	if (fixing.result == EXIT_DONE) {
		const enum code code =
		    platform_set_shutdown_limit(stop_time_of_daemon(&host->config), &error);

		if (code == CODE_OK || code == CODE_NOT_FOUND)
			check_each_resource(&(struct check){.config = &host->config}, fix_resource,
			                    &fixing);
		else
			fixing.result = command_fail(options, "%s", error.text);
	}
	host_close(host);
	return fixing.result;
}

static enum exit_code run_service_install(const struct options *options)
{
	const char *const words[] = {"failoverd",   "run",
	                             "--config",    options->config,
	                             "--key",       options->key,
	                             "--state-dir", options->state_dir,
	                             "--run-dir",   options->run_dir,
	                             "--log-level", option_text(options, &option_log_level),
	                             NULL};
	struct installation installation = {.words = words,
	                                    .places = {.config = options->config,
	                                               .key = options->key,
	                                               .state_dir = options->state_dir,
	                                               .run_dir = options->run_dir},
	                                    .user = option_text(options, &user_option)};
	struct error error;
	const enum code code = platform_install(&installation, &error);

	if (code == CODE_OK && installation.lacking[0] != '\0')
		(void)fprintf(stderr,
		              "failoverd: service install: the service is installed without these "
		              "settings, which are not available on this host: %s\n",
		              installation.lacking);
	return finish(code, &error, options,
	              "the service is installed and starts with this host; to start it now, run "
	              "`failoverd service start`");
}

static enum exit_code run_directory(const struct options *options)
{
	struct error error;

	return finish(platform_install_directory(options->operands[0], &error), &error, options,
	              "the directory is protected: only administrators can change it");
}

/* Removes the address filter that a killed daemon has left. The filter stays if it may still be
 * silencing an address. */
static void remove_filter(const char *run_dir)
{
	struct shared_memory *memory = NULL;
	struct error error;

	(void)shared_memory_find(&memory, run_dir, &error);
	if (memory != NULL && ledger_is_used(memory))
		(void)fprintf(stderr, "failoverd: resources or the address filter are left on this "
		                      "host: run `failoverd cleanup`\n");
	else if (fallback_remove(NULL, run_dir, &error) != CODE_OK && error.code != CODE_NOT_FOUND)
		(void)fprintf(stderr,
		              "failoverd: the address filter is left on this host: %s; "
		              "run `failoverd cleanup`\n",
		              error.text);
	shared_memory_close(memory);
}

static enum exit_code run_service_uninstall(const struct options *options)
{
	struct error error;
	const enum code code = platform_uninstall(&error);

	if (code == CODE_OK)
		remove_filter(options->run_dir);
	return finish(code, &error, options,
	              "the service is removed; configuration, key and state are kept");
}

static enum exit_code run_service_start(const struct options *options)
{
	struct error error;

	return finish(platform_start_service(options->timeout, &error), &error, options,
	              "the daemon of this host is running");
}

static enum exit_code run_service_stop(const struct options *options)
{
	struct error error;

	return finish(platform_stop_service(options->timeout, &error), &error, options,
	              "the daemon of this host is stopped");
}

const struct subcommand command_service_install = {
    .name = "service install",
    .options = {&user_option, HOST_OPTIONS, &option_log_level},
    .run = run_service_install,
    .summary = "make the daemon a service of this host, on Windows",
    .details =
	"The service runs with these options when the host starts; `failoverd service start` "
	"starts it now. Run this again to change them. On other systems the package does this.",
};

const struct subcommand command_service_fix = {
    .name = "service fix",
    .options = {HOST_OPTIONS},
    .run = run_service_fix,
    .summary = "keep Windows from starting the services of roles",
    .details = "Sets the start type of the roles' Windows services to Manual, and removes their "
	       "recovery actions and triggers. Services that depend on them no longer start by "
	       "themselves either. Prints each change, and stops nothing. A running daemon "
	       "disables the services on a standby again.",
};

const struct subcommand command_service_uninstall = {
    .name = "service uninstall",
    .run = run_service_uninstall,
    .summary = "remove the daemon's Windows service",
    .details = "Refused while the service runs. Configuration, key and state are kept.",
};

const struct subcommand command_service_start = {
    .name = "service start",
    .options = {&option_timeout},
    .run = run_service_start,
    .summary = "start the daemon's Windows service",
};

const struct subcommand command_service_stop = {
    .name = "service stop",
    .options = {&option_timeout},
    .run = run_service_stop,
    .summary = "stop the daemon's Windows service",
};

const struct subcommand command_directory = {
    .name = "internal directory",
    .operands = "DIRECTORY",
    .least = 1,
    .most = 1,
    .run = run_directory,
    .summary = "make or check the directory for the programs",
    .details = "The Windows installer runs this check on the program directory. Exit code 1: other "
	       "users could change the directory.",
};
