/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd check`: the configuration, this host, and the time a failover takes at worst. A table
 * of questions; each prints what it finds. Changes nothing.
 */
#include "daemon/check/checks.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <uv.h>

#include "config/print.h"
#include "daemon/check/service.h"
#include "daemon/cli/base/document.h"
#include "daemon/cli/base/host.h"
#include "daemon/cli/commands.h"
#include "daemon/io/file.h"
#include "daemon/observe/self_check.h"
#include "daemon/platform/child.h"
#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "daemon/platform/run_as.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/resource.h"
#include "daemon/state/store.h"

static const struct cli_option all_option = {.name = "--all", .help = "all members"};
static const struct cli_option html_option = {.name = "--html",
                                              .help = "with --all: print a page for a browser"};
static const struct cli_option timing_option = {
    .name = "--timing",
    .value = "TIME",
    .help = "measure for this long (60s) how short a lease can be; 0: use what is known",
    .implied = "60s",
    .check = option_check_day};

/* Bits of access(2), which libuv takes everywhere. */
enum { MAY_EXECUTE = 1, MAY_WRITE = 2 };

static const struct setup_member *self_of(const struct check *check)
{
	return &check->config->setup.members[check->config->setup.self];
}

static bool owns_role(const struct check *check, uint8_t role)
{
	const struct setup *setup = &check->config->setup;

	for (uint8_t i = 0; i < setup->roles[role].node_count; i++) {
		if (setup->roles[role].nodes[i] == setup->self)
			return true;
	}
	return false;
}

void check_each_resource(struct check *check,
                         void (*look)(struct check *check, const struct config_resource *resource,
                                      void *context),
                         void *context)
{
	const struct config *config = check->config;

	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		if (!owns_role(check, r))
			continue;
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++)
			look(check, &config->resources[config->roles[r].resources[i]], context);
	}
}

/* --- the questions */

/* The daemon that runs now, if any; `error` says it. */
static void find_guard(struct check *check, struct error *error)
{
	char path[FILE_PATH_BYTES];

	if (file_path(path, check->run_dir, "lock", error) == CODE_OK &&
	    platform_check_lock(path, error) == CODE_EXISTS)
		check->guard = platform_lock_holder(path);
}

static void check_daemon(struct check *check)
{
	struct error error = {0};
	find_guard(check, &error);
	check_fine("daemon", check->guard != 0 ? error.text : "not running");
	if (check->guard != 0 && sandbox_is_outdated())
		check_restart(check);
}

/* 0 when files can be made in it, else an error of libuv. */
static int look_at_directory(const char *path)
{
	uv_fs_t request = {0};
	int failed = uv_fs_stat(NULL, &request, path, NULL);
	const bool is_directory = failed == 0 && S_ISDIR(request.statbuf.st_mode);

	uv_fs_req_cleanup(&request);
	if (failed != 0)
		return failed;
	if (!is_directory)
		return UV_ENOTDIR;
	failed = uv_fs_access(NULL, &request, path, MAY_WRITE | MAY_EXECUTE, NULL);
	uv_fs_req_cleanup(&request);
	return failed;
}

/* StateDirectory= and RuntimeDirectory= of the unit. */
static bool is_of_unit(const char *path)
{
	const struct platform_places *places = platform_places();
	return strcmp(path, places->state_dir) == 0 || strcmp(path, places->run_dir) == 0;
}

static void check_directory(struct check *check, const char *option, const char *path)
{
	const char *slash = strrchr(path, '/');
	struct error error;
	int failed = look_at_directory(path);

	if (failed == UV_ENOENT && check->is_in_unit && is_of_unit(path)) {
		check_fine(option, "created when the unit starts");
		return;
	}
	if (failed == UV_ENOENT && strlen(path) < FILE_PATH_BYTES) {
		char parent[FILE_PATH_BYTES];

		(void)snprintf(parent, sizeof parent, "%.*s",
		               slash == NULL || slash == path ? 1 : (int)(slash - path),
		               slash == NULL ? "." : path);
		failed = look_at_directory(parent);
		path = failed == 0 ? "created at the first start" : path;
	}
	if (failed == 0) {
		check_fine(option, path);
		return;
	}
	(void)error_set(&error, CODE_DENIED, "%s is not writable: %s", path, uv_strerror(failed));
	check_lack(check, option, &error);
}

static void check_directories(struct check *check)
{
	check_directory(check, "--state-dir", check->options->state_dir);
	check_directory(check, "--run-dir", check->run_dir);
}

static void check_state(struct check *check)
{
	const struct setup *setup = &check->config->setup;
	const struct state_owner owner = {setup->cluster_id, setup->members[setup->self].id};
	struct durable durable = {0};
	enum store_origin origin = STORE_NONE;
	struct error text, error;
	struct voters file = setup_voters(setup);

	if (store_load(check->options->state_dir, &owner, &durable, &origin, &text, &error) !=
	    CODE_OK) {
		check_lack(check, "state", &error);
		return;
	}
	if (origin == STORE_NONE)
		check_fine("state", "none yet: this member starts without state");
	else if (origin != STORE_FOUND)
		check_warn(check, "state", text.text);
	else
		check_fine("state", "readable");
	if (origin == STORE_FOUND && voters_digest(&file) != voters_digest(&durable.voters))
		check_fine("voters", "not those of the configuration yet: see `failoverd quorum`");
}

/* A loopback address is heard by nobody else, unless all members are on this host: for a test. */
static void check_reach(struct check *check, const struct address *own, uint8_t path)
{
	const struct config *config = check->config;
	char text[ADDRESS_TEXT_BYTES];
	struct error error;

	for (uint8_t i = 0; i < config->setup.member_count && address_is_loopback(own); i++) {
		const struct config_member *other = &config->members[i];

		if (path >= other->address_count || address_is_loopback(&other->addresses[path]))
			continue;
		address_format(own, text);
		(void)error_set(&error, CODE_INVALID,
		                "%s is a loopback address: %s cannot reach it from another host",
		                text, config->setup.members[i].name);
		check_lack(check, "address", &error);
		return;
	}
}

static void check_port(struct check *check)
{
	const struct config_member *self = &check->config->members[check->config->setup.self];
	struct error error;
	char text[ADDRESS_TEXT_BYTES];

	for (uint8_t i = 0; i < self->address_count; i++) {
		enum code code = platform_check_port(&self->addresses[i], self->port, &error);

		address_format(&self->addresses[i], text);
		if (code == CODE_OK || (code == CODE_EXISTS && check->guard != 0))
			check_fine("address", text);
		else
			check_lack(check, "address", &error);
		check_reach(check, &self->addresses[i], i);
	}
}

/* The layers that reach further than the daemon itself: what is required must be there. */
static void check_layers(struct check *check)
{
	const struct {
		const char *name;
		enum config_use use;
		enum code (*look)(const struct config *, bool, struct error *);
	} layers[] = {
	    {"gate", check->config->gate, probe_gate},
	    {"lifetime", USE_AUTO, probe_lifetime},
	    {"watchdog", check->config->watchdog, probe_watchdog},
	};

	for (size_t i = 0; i < sizeof layers / sizeof layers[0]; i++) {
		struct error text;

		if (layers[i].look(check->config, check->guard != 0, &text) == CODE_OK)
			check_fine(layers[i].name, text.text);
		else if (layers[i].use == USE_REQUIRED)
			check_lack(check, layers[i].name, &text);
		else
			check_warn(check, layers[i].name, text.text);
	}
}

static bool fencing_fails(const struct check *check, uint8_t member)
{
	cJSON *status = check->guard != 0 ? check_ask_status(check) : NULL;
	const cJSON *node =
	    json_named(json_get(status, "members"), check->config->setup.members[member].name);
	const bool fails = json_is(json_get(node, "fencing"), "failing");

	cJSON_Delete(status);
	return fails;
}

/* An agent that fails is no lack, which would stop the reload that mends it. Its row is not
 * "fence NAME", as the status repeats those and reports this by itself. */
static void tell_fence(void *context, const char *name, uint8_t member, enum code code,
                       const struct error *text)
{
	char row[FENCE_NAME_BYTES + 16];

	(void)snprintf(row, sizeof row, "fencing%s", strchr(name, ' '));
	if (code != CODE_OK)
		check_lack(context, name, text);
	else if (fencing_fails(context, member))
		check_warn(context, row,
		           "its fence agent failed its last test or run; the log has the reason");
	else
		check_fine(name, text->text);
}

static void check_fences(struct check *check)
{
	probe_fences(check->config, tell_fence, check);
	check_unfencing(check);
}

static void check_groups(struct check *check)
{
	struct error error;

	if (platform_check_groups(&error) != CODE_OK)
		check_warn(check, "processes", error.text);
}

static void check_resource(struct check *check, const struct config_resource *resource,
                           void *context)
{
	(void)context;
	resource_kind(resource->type)->check(check, resource);
	check_probes(check, resource);
}

static void check_resources(struct check *check)
{
	check_each_resource(check, check_resource, NULL);
	for (uint8_t r = 0; r < check->config->setup.role_count; r++)
		if (owns_role(check, r))
			service_check_role_times(check, r);
}

/* The scripts that come with the package need curl, which it only suggests. */
static void check_curl(struct check *check, const char *program)
{
	char path[CONFIG_PATH_BYTES];
	struct error error;

	if (strstr(program, "/share/failoverd/notify-") == NULL ||
	    platform_find_program(NULL, "curl", path))
		return;
	(void)error_set(&error, CODE_NOT_FOUND, "%s needs curl, which is not installed", program);
	check_warn(check, "notify", error.text);
}

/* The commands of `notify`. */
static void check_notify(struct check *check)
{
	const struct config *config = check->config;
	struct config_resource as = {.type = RESOURCE_PROCESS, .name = "notify"};

	(void)snprintf(as.user, sizeof as.user, "%s", config->notify_user);
	for (uint8_t r = 0; r <= config->setup.role_count; r++) {
		const struct command *command =
		    r == config->setup.role_count ? &config->notify : &config->roles[r].notify;

		as.start = *command;
		if (command->word_count == 0)
			continue;
		check_program(check, &as, "notify");
		check_curl(check, command->words);
	}
}

/* A time daemon may slew the clock by which leases are measured. */
static void check_clock(struct check *check)
{
	struct error error;

	if (platform_check_clock(&error) == CODE_OK)
		check_fine("clock", "no time daemon is known to change its rate too much");
	else
		check_warn(check, "clock", error.text);
}

/* Root may do what the daemon may not, so what follows is asked as the daemon would. */
static void become_daemon(struct check *check)
{
	struct error text;

	if (check->unit.code == CODE_SYSTEM)
		check_lack(check, "unit", &check->unit);
	if (sandbox_is_here() && check->guard == 0)
		check_fine("user",
		           "everything is checked as the user and in the sandbox of the unit");
	const enum code code = platform_become_daemon(check->guard > 0 ? check->guard : 0, &text);
	const bool is_outside = check->guard == 0 && check->unit.code == CODE_UNSUPPORTED;
	if (text.text[0] != '\0' && (code != CODE_OK || is_outside))
		check_warn(check, "user", text.text);
	else if (text.text[0] != '\0')
		check_fine("user", text.text);
	check->stands_in = text.code == CODE_OK && text.text[0] != '\0';
	check->is_in_unit = check->stands_in || sandbox_is_here() || sandbox_has(check->guard);
}

/* Root has read them so far. The daemon that runs has to read them again at its next start. */
static void check_own_files(struct check *check)
{
	const struct platform_places *places = platform_places();
	const char *const files[][2] = {{check->options->config, places->config},
	                                {check->options->key, places->key}};

	for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
		struct error error;

		if (!check->stands_in || !sandbox_is_here() ||
		    strcmp(files[i][0], files[i][1]) != 0 ||
		    platform_may_use(NULL, files[i][0], USE_READ, &error) != CODE_DENIED)
			continue;
		(void)error_wrap(&error, "the daemon would not start again: %s", files[i][0]);
		check_lack(check, "files", &error);
	}
}

/* Of a daemon that runs, its own mounts tell what layers it has; where none does, root knows more
 * than the daemon's user could see from outside of the unit. */
static void check_early(struct check *check)
{
	check_daemon(check);
	check_clock(check);
	check_rights(check);
	if (check->guard == 0)
		check_layers(check);
	become_daemon(check);
	check_own_files(check);
	if (check->guard != 0)
		check_layers(check);
	/* The unit is given a control group of its own. */
	if (!check->stands_in)
		check_groups(check);
}

static void print_sum(const struct check *check)
{
	(void)printf("\n%u missing, %u warning%s\n", check->lacks, check->warnings,
	             check->warnings == 1 ? "" : "s");
}

static enum exit_code run_check(const struct options *options)
{
	static void (*const questions[])(struct check *) = {
	    check_early,   check_operators, check_directories, check_state,     check_port,
	    check_paths,   check_witness,   check_short_lease, check_resources, check_notify,
	    check_matches, check_strays,    check_fences,
	};
	struct host *host = NULL;
	struct check check = {.options = options,
	                      .run_dir = options->run_dir,
	                      .is_down = check_is_down,
	                      .is_up = check_is_up,
	                      .is_file_in_use = check_is_file_in_use,
	                      .is_periodic = getenv(SELF_CHECK_READS_ONLY) != NULL};
	struct error error = {0};
	enum exit_code result = EXIT_DONE;

	if (option_is_set(options, &timing_option))
		return check_timing(options, option_span(options, &timing_option));
	if (option_is_set(options, &all_option))
		return check_all_members(options, option_is_set(options, &html_option));
	if (options->json || option_is_set(options, &html_option)) {
		(void)fprintf(stderr, "failoverd: check: %s needs --all\n",
		              options->json ? "--json" : "--html");
		return EXIT_USAGE;
	}
	find_guard(&check, &error);
	if (check_in_unit(&check, &result))
		return result;
	result = host_open(&host, options);
	if (result == EXIT_DONE) {
		check.config = &host->config;
		(void)printf(
		    "%s is %s of cluster %s (%u member%s, %u role%s)\n\n", options->config,
		    self_of(&check)->name, host->config.cluster, host->config.setup.member_count,
		    host->config.setup.member_count == 1 ? "" : "s", host->config.setup.role_count,
		    host->config.setup.role_count == 1 ? "" : "s");
		for (size_t i = 0; i < sizeof questions / sizeof questions[0]; i++)
			questions[i](&check);
		check_print_bound(&check.config->setup);
		check.warnings += host->findings.warnings;
		print_sum(&check);
		check_update_daemon(&check);
		if (check.lacks > 0)
			result = EXIT_REFUSED;
	} else {
		(void)fputs("failoverd: check: this configuration or key cannot be used\n", stderr);
	}
	host_close(host);
	return result;
}

const struct subcommand command_check = {
    .name = "check",
    .options = {&all_option, &option_json, &html_option, &timing_option, HOST_OPTIONS},
    .run = run_check,
    .summary = "check the configuration and this host, or all members",
    .details =
	"Reports every mistake in the configuration, what this host lacks to run it, and the "
	"worst-case failover time. Changes nothing. With --all, the daemon asks every member, and "
	"compares clocks, configurations and networks.\nExit code 0: ready, perhaps with warnings; "
	"1: this host lacks something; 5: the configuration or the key cannot be used.",
};
