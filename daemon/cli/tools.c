/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands that run in programs of their own, which are installed beside this one: web in
 * failoverd-web, the others in failoverd-tools. Their rows are here, so that help, completion and
 * usage errors work without those programs.
 */
#include "daemon/cli/tools.h"

#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/commands.h"
#include "daemon/platform/files.h"
#include "daemon/platform/process.h"

/* The program has the directory and the file extension, if any, of this one. */
static void find_program(const char *name, char path[FILE_PATH_BYTES])
{
	char own[FILE_PATH_BYTES] = "";
	size_t length = sizeof own, directory = 0;

	(void)uv_exepath(own, &length);
	for (size_t i = 0; own[i] != '\0'; i++) {
		if (strchr(PLATFORM_SEPARATORS, own[i]) != NULL)
			directory = i + 1;
	}
	const char *extension = strrchr(own + directory, '.');
	(void)snprintf(path, FILE_PATH_BYTES, "%.*s%s%s", (int)directory, own, name,
	               extension == NULL ? "" : extension);
}

/* Replaces this process by the program, with `first` (may be NULL) and then the same options and
 * operands. Returns only on failure; `remedy` is printed if the program is missing. */
static enum exit_code execute(const struct options *options, const char *program, const char *first,
                              const char *remedy)
{
	const char *argv[2 * OPTIONS_MAX + OPERANDS_MAX + 4] = {program, first};
	size_t count = first != NULL ? 2 : 1;
	char path[FILE_PATH_BYTES];
	struct error error;

	for (size_t i = 0; i < OPTIONS_MAX; i++) {
		if (options->values[i] == NULL)
			continue;
		argv[count++] = options->command->options[i]->name;
		if (options->command->options[i]->value != NULL)
			argv[count++] = options->values[i];
	}
	argv[count++] = "--";
	for (int i = 0; i < options->operand_count; i++)
		argv[count++] = options->operands[i];
	find_program(program, path);
	if (platform_become(path, argv, &error) == CODE_NOT_FOUND)
		return command_fail(options, "%s: %s", error.text, remedy);
	return command_fail(options, "%s", error.text);
}

static enum exit_code run_web(const struct options *options)
{
	return execute(options, "failoverd-web", NULL,
	               "install the package failoverd-web, or build with libmicrohttpd");
}

static enum exit_code run_tool(const struct options *options)
{
	return execute(
	    options, "failoverd-tools", options->command->name,
	    "it comes with failoverd and belongs in the same directory; reinstall failoverd");
}

const struct cli_option web_listen = {.name = "--listen",
                                      .value = "ADDRESS:PORT",
                                      .help = "where to serve",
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
                                     .help = "further host names to answer under",
                                     .check = check_hosts};

const struct subcommand command_web = {
    .name = "web",
    .options = {&web_listen, &web_hosts, &option_run_dir},
    .run = run_web,
    .summary = "serve a dashboard, metrics and health checks over HTTP",
    .details = "Runs until it is stopped. Its clients can read the status but change nothing. See "
	       "failoverd-web(8).",
};

const struct subcommand command_bundle = {
    .name = "bundle",
    .operands = "FILE [-- COMMAND WORD...]",
    .least = 1,
    .most = OPERANDS_MAX,
    .options = {HOST_OPTIONS, &option_timeout},
    .run = run_tool,
    .summary = "collect what helps others to understand an incident",
    .details =
	"Writes a tar archive with the status, facts, configurations and journals of all members "
	"that answer, and the recordings of this host. With a command such as `ssh root@%m`, adds "
	"the recordings of the others. Contains no secrets. Works without a daemon, too.",
};

const struct cli_option driver_client = {
    .name = "--client", .value = "PROGRAM", .help = "writes to a copy, and reads from it"};

const struct subcommand command_check_driver = {
    .name = "check-driver",
    .operands = "DRIVER DIRECTORY NAME=VALUE...",
    .least = 3,
    .most = OPERANDS_MAX,
    .options = {&driver_client, &option_timeout},
    .run = run_tool,
    .summary = "try a driver for replicated data, without a cluster",
    .details = "Makes DIRECTORY, and runs two copies in it as this user. In the parameters, %d is "
	       "the directory of each copy and %a its address. See failoverd-driver(7).",
    .is_hidden = true,
};

const struct cli_option replay_role = {
    .name = "--role", .value = "NAME", .help = "only decisions about this role"};
const struct cli_option replay_since = {
    .name = "--since", .value = "TIME", .help = "only what happened since then: 10m, 03:12"};
const struct cli_option replay_until = {
    .name = "--until", .value = "TIME", .help = "only what happened until then: 10m, 03:12"};
const struct cli_option replay_step = {.name = "--step",
                                       .help = "wait for Enter after each decision"};
const struct cli_option replay_audit = {.name = "--audit",
                                        .help = "only check the promises, and print the verdict"};

const struct subcommand command_replay = {
    .name = "replay",
    .operands = "[RECORDING...]",
    .most = OPERANDS_MAX,
    .options = {&replay_role, &replay_since, &replay_until, &replay_step, &replay_audit,
                &option_state_dir},
    .run = run_tool,
    .summary = "show again what members decided, from their recordings",
    .details = "Feeds the recorded events to the rules of this program; without operands, those of "
	       "this host. Ends at the first broken promise. Exit code 1: there was one, or the "
	       "rules now decide differently.\n--audit, given the recordings of all members, "
	       "checks that no role had two "
	       "owners, that epochs grew, and that no acknowledged command was lost.",
};

const struct subcommand command_import_keepalived = {
    .name = "import keepalived",
    .operands = "FILE...",
    .least = 1,
    .most = MEMBERS_MAX,
    .run = run_tool,
    .summary = "print a configuration that does what keepalived did",
    .details =
	"FILE is the keepalived.conf of a host; give those of all hosts if you have them. What has "
	"no equivalent is listed at the end, with what to do instead. Changes nothing.",
};

const struct subcommand command_import_wsfc = {
    .name = "import wsfc",
    .operands = "FILE",
    .least = 1,
    .most = 1,
    .run = run_tool,
    .summary = "print a configuration that does what a Windows cluster did",
    .details = "FILE is what export-wsfc.ps1 wrote there; - is standard input. What has no "
	       "equivalent is listed at the end, with what to do instead. Changes nothing.",
};
