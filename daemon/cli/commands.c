/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of subcommands, and the step from argv to one of them. What they do stands in a file
 * for each.
 */
#include "daemon/cli/commands.h"

#include <stdio.h>
#include <string.h>

#include "daemon/base/version.h"
#include "proto/wire/wire.h"

enum {
	TAKES_FILES = 1U << OPTION_CONFIG | 1U << OPTION_KEY,
	TAKES_CLIENT = 1U << OPTION_RUN_DIR | 1U << OPTION_TIMEOUT,
	TAKES_HOST =
	    1U << OPTION_CONFIG | 1U << OPTION_KEY | 1U << OPTION_STATE_DIR | 1U << OPTION_RUN_DIR,
};

/* Beyond the range of an enumeration. */
#define TAKES_PUSH (TAKES_HOST | 1U << OPTION_TIMEOUT | UINT64_C(1) << OPTION_WITHOUT)
#define TAKES_START                                                                                \
	(UINT64_C(1) << OPTION_START | UINT64_C(1) << OPTION_NO_WAIT | 1U << OPTION_TIMEOUT)

static enum exit_code command_help(const struct options *options);

static const struct subcommand table[] = {
    {"run", "",
     TAKES_HOST | 1U << OPTION_LOG_LEVEL | UINT64_C(1) << OPTION_CLUSTERS |
         UINT64_C(1) << OPTION_JOIN,
     0, 0, command_run, "run the daemon in the foreground",
     "Logs to standard error. SIGTERM or SIGINT hands over or releases every role and ends "
     "the\ndaemon; a second signal forces the release."},
    {"keygen", "", 1U << OPTION_OUT, 0, 0, command_keygen, "generate the key pair of this host",
     "Writes the secret key to a new file that only its owner can read and prints the public\nkey, "
     "which belongs in the configuration. Never overwrites an existing file."},
    {"key", "rotate [-- COMMAND WORD...]", TAKES_PUSH, 1, OPERANDS_MAX, command_key,
     "replace the key of this host while the cluster runs",
     "COMMAND reaches a member, as for `config push`: -- ssh root@%m. After an interruption, "
     "repeat it.\nWithout COMMAND, takes one of three steps, and prints what to do before the "
     "next."},
    {"init", "",
     TAKES_FILES | UINT64_C(1) << OPTION_CLUSTER | UINT64_C(1) << OPTION_NAME |
         UINT64_C(1) << OPTION_ADDRESS | UINT64_C(1) << OPTION_MEMBERS |
         UINT64_C(1) << OPTION_PRESET | UINT64_C(1) << OPTION_ROLE |
         UINT64_C(1) << OPTION_VIRTUAL_ADDRESS | UINT64_C(1) << OPTION_INTERFACE | TAKES_START,
     0, 0, command_init, "begin a new cluster on this host, and let the others join",
     "Asks for what its options do not say, makes the key of this host if there is none, prints "
     "a\ncommand for each other host, and waits until all have joined. Then all get the "
     "configuration.\nNever overwrites one. With --start, waits for a quorum (60s), and names "
     "ports that seem closed."},
    {"invite", "[-- COMMAND WORD...]", TAKES_PUSH, 0, OPERANDS_MAX - 1, command_invite,
     "let another host join this cluster",
     "Prints a command for that host and waits for it. A node gets no vote, a witness does. "
     "Then pushes\nthe file to the other members with COMMAND, as `config push` does: -- ssh "
     "root@%m. Without\nCOMMAND, prints what is left to type."},
    {"join", "ADDRESS TOKEN",
     TAKES_FILES | UINT64_C(1) << OPTION_NAME | UINT64_C(1) << OPTION_ADDRESS |
         UINT64_C(1) << OPTION_WITNESS | TAKES_START,
     2, 2, command_join, "make this host a member of a cluster",
     "`failoverd init` or `failoverd invite` on another host prints this command. Makes the key of "
     "this\nhost if there is none, and gets the configuration. With --start, waits for a quorum "
     "as\n`init` does."},
    {"check", "",
     TAKES_HOST | 1U << OPTION_TIMING | 1U << OPTION_ALL | 1U << OPTION_JSON |
         UINT64_C(1) << OPTION_HTML,
     0, 0, command_check, "check the configuration and this host, or all members",
     "Reports every mistake in the configuration, what this host lacks to run it, and "
     "the\nworst-case failover time. Changes nothing. Exit code 5: the configuration or the "
     "key\ncannot be used; 1: this host lacks something; 0: ready, perhaps with warnings.\n"
     "With --all, the daemon asks every member, and compares clocks, configurations and networks."},
    {"config", "ACT [MEMBER|WORD...]",
     TAKES_PUSH | 1U << OPTION_DRY_RUN | UINT64_C(1) << OPTION_FORCE, 1, OPERANDS_MAX,
     command_config, "compare, push or roll back the configuration of the members",
     "diff MEMBER: in which lines that of MEMBER (+) differs from the one here (-), both as the\n"
     "daemons use them. Exit code 0: they mean the same; 1: they differ, or there is no answer.\n"
     "push -- COMMAND WORD...: bring the file of this host to all members, or to none. COMMAND "
     "reaches\na member, as `ssh root@%m`, with %m replaced by its name. All check the file first; "
     "then they\nswitch one after the other. With --dry-run, only check.\n"
     "rollback [-- COMMAND WORD...]: the same with the previous file; without COMMAND, here "
     "alone."},
    {"quorum", "", TAKES_CLIENT | UINT64_C(1) << OPTION_WHAT_IF, 0, 0, command_quorum,
     "show the votes, and which failures the cluster would survive now",
     "Exit code 0: any one member may fail; 6: not so, but there is a quorum; 3: there is none."},
    {"status", "[ROLE|MEMBER]",
     TAKES_CLIENT | 1U << OPTION_JSON | 1U << OPTION_WATCH | UINT64_C(1) << OPTION_OF_CLUSTER, 0, 1,
     command_status, "show problems, members and roles; or the details of one of them",
     "As this member sees it. Exit code 0: quorum, and every wanted role is up; 6: degraded, "
     "all is\nup but something needs attention; 3: not healthy; 4: the daemon is not running."},
    {"history", "[ROLE]", 1U << OPTION_STATE_DIR | 1U << OPTION_SINCE | 1U << OPTION_JSON, 0, 1,
     command_history, "show what happened on this member, and who asked for it",
     "Reads the journal of this member, also while no daemon runs. With --json, prints its lines "
     "as\nfailoverd-status(5) describes them."},
    {"timeline", "[ROLE]",
     1U << OPTION_RUN_DIR | 1U << OPTION_SINCE | 1U << OPTION_JSON | 1U << OPTION_ALL, 0, 1,
     command_timeline, "print what happened on all members, as one journal",
     "Commands, failures, lost members and changes of owner, in the order in which they "
     "happened, even\nif clocks differ. With --all, every line of the journals, including votes."},
    {"why", "ROLE", 1U << OPTION_STATE_DIR | 1U << OPTION_RUN_DIR | 1U << OPTION_AT, 1, 1,
     command_why, "explain the last takeover, move, failure or outage of a role",
     "The whole outage, from the journals of all members that answer; from that of this member "
     "alone\nwhile no daemon runs."},
    {"move", "ROLE [NODE]",
     TAKES_CLIENT | 1U << OPTION_WAIT | 1U << OPTION_DRY_RUN | UINT64_C(1) << OPTION_HOME, 1, 2,
     command_move, "move a role to NODE, or to the best other node",
     "Refused before anything stops unless the target can take the role and its followers. With\n"
     "--wait, prints each phase with milliseconds and succeeds only when all of them are up;\n"
     "without, succeeds as soon as the owner has begun. A move leaves no location constraint."},
    {"stop", "[ROLE]", TAKES_CLIENT, 0, 1, command_stop,
     "stop a role on every node until it is started",
     "Succeeds when a majority of the voters has stored the decision; it survives restarts. "
     "Without\nROLE it stops the daemon of this host, on Windows only."},
    {"start", "[ROLE]", TAKES_CLIENT, 0, 1, command_start, "start a role that was stopped",
     "Succeeds when a majority of the voters has stored the decision. Without ROLE it starts "
     "the\ndaemon of this host, on Windows only."},
    {"pause", "NODE", TAKES_CLIENT, 1, 1, command_pause,
     "keep a node from acquiring roles until it is resumed",
     "The node keeps the roles that it owns until they are moved or fail, and continues to "
     "vote.\nThe pause survives restarts."},
    {"drain", "NODE [TARGET]", TAKES_CLIENT | 1U << OPTION_DRY_RUN, 1, 2, command_drain,
     "pause a node and move its roles away",
     "To TARGET, or each role to its best other node, highest priority first. --timeout is for\n"
     "each role. Exit code 1: a role cannot move, and the drain was refused or undone."},
    {"resume", "NODE", TAKES_CLIENT | 1U << OPTION_FAILBACK, 1, 1, command_resume,
     "allow a paused node to acquire roles again",
     "No role moves back because of this, except one with failback; or, with --failback, every "
     "role\nthat lists the node first."},
    {"roll", "-- COMMAND WORD...",
     TAKES_CLIENT | 1U << OPTION_STATE_DIR | 1U << OPTION_DRY_RUN | UINT64_C(1) << OPTION_WITHOUT,
     1, OPERANDS_MAX, command_roll,
     "run a command for each member, one at a time, without its roles",
     "For upgrades and reboots: drains the member, runs the command here with %m replaced by "
     "its\nname, waits until all members are well again (--timeout), and resumes it. Members "
     "without a\nrole come first, this host last. Stops at the first failure. After that, or a "
     "reboot, the same\ncommand line continues."},
    {"clear", "ROLE [NODE]", TAKES_CLIENT, 1, 2, command_clear,
     "clear the failures of a role, so that it is retried at once",
     "On NODE, or on every node where it has failed. Use it once the cause is fixed: without it, "
     "a\nnode waits after each failure, longer each time. It also ends a quarantine, and\n"
     "starts resources again that were given up. Without NODE, a resource may name its role."},
    {"restart", "ROLE|RESOURCE", TAKES_CLIENT | UINT64_C(1) << OPTION_RELOAD, 1, 1, command_restart,
     "restart a role or a resource on the node where it runs",
     "What needs the resource stops before it and starts after it. Succeeds when all is up again;\n"
     "without --timeout, waits for up to an hour."},
    {"maintenance", "ROLE|RESOURCE", TAKES_CLIENT | 1U << OPTION_FOR | 1U << OPTION_NOTE, 1, 1,
     command_maintenance, "ignore failures of a role or a resource for a while, to work on it",
     "To be typed on the owner of the role. What has failed by the end is dealt with then."},
    {"explain", "ROLE", TAKES_CLIENT, 1, 1, command_explain,
     "tell which node would acquire a role next, and why no other",
     "As this member sees it. Changes nothing. For the past, see `failoverd why`."},
    {"what-if", "MEMBER...", TAKES_CLIENT, 1, OPERANDS_MAX, command_what_if,
     "tell where each role would be if these members failed",
     "Changes nothing. Exit code 0: every wanted role would be up; 3: some would be down."},
    {"rehearse", "ROLE", TAKES_CLIENT | 1U << OPTION_HOLD | 1U << OPTION_CONNECT, 1, 1,
     command_rehearse, "move a role to each of its nodes and back, and measure the outages",
     "Refused unless every move is possible. Exit code 1: the role could not run on one of them."},
    {"disarm", "", TAKES_CLIENT | 1U << OPTION_FOR | 1U << OPTION_NOTE | 1U << OPTION_HOLDS, 0, 0,
     command_disarm, "suspend failover in the whole cluster for a while, to work on its network",
     "Roles stay with their owners, or return to them. It ends after 30 minutes, or the time given "
     "with\n--for, or with `failoverd arm`. With --hold, roles also survive that all links fail;\n"
     "a cluster with a passive witness refuses that."},
    {"arm", "", TAKES_CLIENT, 0, 0, command_arm, "end `failoverd disarm`",
     "Roles without an owner are acquired at once."},
    {"am-i", "ROLE", TAKES_CLIENT | 1U << OPTION_WATCH, 1, 1, command_am_i,
     "tell programs whether this host runs a role",
     "Prints yes or no. Exit code 0: the role is up here; 1: it is not. With --watch, prints a "
     "line\nfor each change."},
    {"standby", "[ROLE]", TAKES_CLIENT, 0, 1, command_standby,
     "tell programs whether this host could take over",
     "Exit code 0: it could take over ROLE now, or every role that lists it; 1: it could not, and\n"
     "the last line says why. Changes nothing: `pause` and `drain` take a node out of service."},
    {"reload", "",
     TAKES_HOST | 1U << OPTION_BINARY | 1U << OPTION_DRY_RUN | 1U << OPTION_TIMEOUT |
         UINT64_C(1) << OPTION_FORCE,
     0, 0, command_reload,
     "switch to the installed binary and configuration without stopping services",
     "This program checks the configuration first; then the installed binary replaces the daemon "
     "and\nkeeps its roles, and services keep running. Prints what has changed; with --dry-run, "
     "what would:\nexit code 0: it would be accepted. SIGHUP to the daemon reloads, too."},
    {"force-quorum", "",
     TAKES_CLIENT | 1U << OPTION_DRY_RUN | UINT64_C(1) << OPTION_VOTERS |
         UINT64_C(1) << OPTION_REASON | UINT64_C(1) << OPTION_OTHERS_ARE_OFF,
     0, 0, command_force_quorum, "declare the voters when most of them are lost",
     "Type it on one of them, on one side only. Prints what is guaranteed afterwards and what is "
     "not,\nasks, and waits until the new voters count. Every member logs who did it, when and "
     "why."},
    {"set-voters", "", TAKES_HOST, 0, 0, command_set_voters,
     "make the voters of the file the voter set of this stopped member",
     "Seldom needed: the voters of a cluster that runs follow its file. To replace them all at "
     "once:\nstop every member, copy the new file to each, run this on each, start them. Never do "
     "it while\nany member runs: two members with different sets could each find a majority. Also "
     "allows a\nmember that lost its state to vote again when the members it should recover from "
     "are gone for\ngood; commands that only they had stored are lost then."},
    {"cleanup", "", TAKES_HOST | 1U << OPTION_EXPIRED, 0, 0, command_cleanup,
     "stop everything a dead daemon left running on this host",
     "Refused while a daemon runs. Removes addresses, kills processes, runs the stop commands "
     "of\nscripts, removes the packet gate, and prints what it did. Works without a "
     "usable\nconfiguration. With --expired, at any time: only roles whose lease on this host has "
     "expired;\nthe next daemon adopts the rest. Exit code 1: something is still up, or a daemon "
     "runs."},
    {"polkit", "", 1U << OPTION_CONFIG | 1U << OPTION_KEY, 0, 0, command_polkit,
     "print a polkit rule for services that the daemon starts without root",
     "For resources of type service with a user other than root. Exit code 1: there are none."},
    {"unit", "ACT UNIT", 1U << OPTION_TIMEOUT, 2, 2, command_unit,
     "start, stop, watch or ask for a service, as the daemon does",
     "For type service. ACT is start, await, stop, confirm, clear, reload, status, find, standby\n"
     "or watch; none asks the cluster. With watch, --timeout is how long the unit may be down\n"
     "during a restart by others. Exit code 0: done, and it is up; 1: not done; 3: it is\n"
     "down; 4: systemd does not tell; 5: its stop command failed, and it may still run."},
    {"probe", "KIND WORD...", 0, 1, OPERANDS_MAX, command_probe,
     "run one probe, as the daemon does for a resource",
     "Takes the words that the key 'probe' has in the configuration, except for exec, whose\n"
     "command can be run by itself. Prints the result. Exit code 0: it succeeded; 1: it failed."},
    {"dns", "ACT NAME TARGET",
     1U << OPTION_SERVER | 1U << OPTION_TTL | 1U << OPTION_TSIG_KEY | 1U << OPTION_KEYTAB, 3, 3,
     command_dns, "set a name in the DNS, or ask for it, as the daemon does",
     "For resources of type dns. ACT is start, which makes NAME lead to TARGET; watch, which does "
     "so\nif it leads elsewhere; status, which only asks; or stop, which does nothing. --server is "
     "required.\nExit code 0: NAME leads to TARGET; 1: it does not, or the server does not tell."},
    {"web", "", 1U << OPTION_LISTEN | 1U << OPTION_RUN_DIR, 0, 0, command_web,
     "serve a dashboard, metrics and health checks over HTTP",
     "Runs until it is ended. Its clients can read the status and change nothing. "
     "See\nfailoverd-web(8)."},
    {"witness-init", "NAME|DIRECTORY",
     TAKES_FILES | UINT64_C(1) << OPTION_CLUSTER | UINT64_C(1) << OPTION_STORE_USER, 1, 1,
     command_witness_init, "make a directory, an etcd or a bucket a witness",
     "Gives it an identity if it has none, tests whether it is safe to use, measures its speed, "
     "and\nprints what the configuration needs. NAME is a witness that is configured already, but "
     "for\nits id. Run this on each node."},
    {"witness-store", "PLACE", 0, 1, 1, command_witness_store,
     "read and write what keeps its vote, for the daemon",
     "Answers requests of the daemon on standard input, in a form of its own. PLACE is for "
     "people\nwho look at the processes of the host."},
    {"import-keepalived", "FILE...", 0, 1, MEMBERS_MAX, command_import_keepalived,
     "print a configuration that does what keepalived did",
     "FILE is the keepalived.conf of a host; give those of all hosts, if you have them. What has "
     "no\nequivalent is listed at the end, with what to do instead. Changes nothing."},
    {"import-wsfc", "FILE", 0, 1, 1, command_import_wsfc,
     "print a configuration that does what a Windows cluster did",
     "FILE is what scripts/windows/export-wsfc.ps1 wrote there; - is standard input. What "
     "has no\nequivalent is listed at the end, with what to do instead. Changes nothing."},
    {"bundle", "FILE [-- COMMAND WORD...]", TAKES_CLIENT | TAKES_FILES | 1U << OPTION_STATE_DIR, 1,
     OPERANDS_MAX, command_bundle, "collect what helps others to understand an incident",
     "Makes a tar archive with the status, facts, configurations and journals of all members "
     "that\nanswer, and the recordings of this host. With a command such as `ssh root@%m`, also "
     "the\n"
     "recordings of the others. Without secrets. Works when no daemon runs, too."},
    {"replay", "[RECORDING...]",
     1U << OPTION_STATE_DIR | 1U << OPTION_SINCE | UINT64_C(1) << OPTION_UNTIL |
         UINT64_C(1) << OPTION_ABOUT | UINT64_C(1) << OPTION_STEP | UINT64_C(1) << OPTION_SCENARIO,
     0, OPERANDS_MAX, command_replay, "show again what members decided, from their recordings",
     "Gives what they heard and what happened to them to the rules of this program. Without "
     "an\noperand it takes the recordings of this host. Ends at the first broken promise. Exit "
     "code "
     "1:\nthere was one, or the rules decide otherwise now."},
    {"audit", "[RECORDING...]", 1U << OPTION_STATE_DIR, 0, OPERANDS_MAX, command_audit,
     "check the recordings of all members for broken promises",
     "That no role had two owners, that epochs grew, and that no acknowledged command was lost."
     "\nWith the recordings of some members it finds less. Exit code 1: something was violated."},
    {"complete", "-- WORD...", 1U << OPTION_CONFIG, 1, OPERANDS_MAX, command_complete,
     "print how the last word of a command can go on, for shells",
     "Each line has a word, a tab, and what it is. The scripts for bash, zsh, fish and "
     "PowerShell\nuse it; the package installs them."},
    {"install", "",
     TAKES_HOST | 1U << OPTION_LOG_LEVEL | 1U << OPTION_USER | 1U << OPTION_FIX_START_TYPE, 0, 0,
     command_install, "make the daemon a service of this host, on Windows",
     "It runs with these options when the host starts, and `failoverd start` starts it now. Type "
     "it\nagain to change them. Elsewhere the package does this."},
    {"uninstall", "", 0, 0, 0, command_uninstall, "remove that service",
     "Refused while it runs. Configuration, key and state stay."},
    {"version", "", 0, 0, 0, command_version, "print the version", ""},
    {"help", "[COMMAND]", 0, 0, 1, command_help, "print all commands, or the details of one", ""},
};
enum { COMMANDS = sizeof table / sizeof table[0] };

static void print_usage(FILE *out)
{
	(void)fputs("usage: failoverd COMMAND [OPTIONS]\n\n", out);
	for (size_t i = 0; i < COMMANDS; i++) {
		char left[32];

		(void)snprintf(left, sizeof left, "%s %s", table[i].name, table[i].operands);
		(void)fprintf(out, "  %-21s  %s\n", left, table[i].summary);
	}
	(void)fputs("\nSee `failoverd help COMMAND` and failoverd(8).\n", out);
}

static void print_command(const struct subcommand *command)
{
	(void)printf("usage: failoverd %s %s%s[OPTIONS]\n\n%s\n", command->name, command->operands,
	             command->operands[0] != '\0' ? " " : "", command->summary);
	if (command->details[0] != '\0')
		(void)printf("\n%s\n", command->details);
	if (command->accepts != 0)
		(void)printf("\n");
	options_print(command->accepts);
}

static const struct subcommand *command_find(const char *name)
{
	/* What people type from habit, and scripts from earlier versions. */
	static const char *const aliases[][2] = {{"--help", "help"},
	                                         {"-h", "help"},
	                                         {"--version", "version"},
	                                         {"-V", "version"},
	                                         {"adopt-voters", "set-voters"}};

	for (size_t i = 0; i < sizeof aliases / sizeof aliases[0]; i++) {
		if (strcmp(name, aliases[i][0]) == 0)
			name = aliases[i][1];
	}
	for (size_t i = 0; i < COMMANDS; i++) {
		if (strcmp(table[i].name, name) == 0)
			return &table[i];
	}
	return NULL;
}

static enum exit_code command_help(const struct options *options)
{
	const struct subcommand *command;

	if (options->operand_count == 0) {
		print_usage(stdout);
		return EXIT_DONE;
	}
	command = command_find(options->operands[0]);
	if (command == NULL) {
		(void)fprintf(stderr, "failoverd: unknown command %s\n", options->operands[0]);
		return EXIT_USAGE;
	}
	print_command(command);
	return EXIT_DONE;
}

const struct subcommand *commands_table(size_t *count)
{
	*count = COMMANDS;
	return table;
}

int commands_main(int argc, char **argv)
{
	const struct subcommand *command;
	struct options options;
	struct error error;

	if (argc < 2) {
		print_usage(stderr);
		return EXIT_USAGE;
	}
	command = command_find(argv[1]);
	if (command == NULL) {
		(void)fprintf(stderr, "failoverd: unknown command %s; see `failoverd help`\n",
		              argv[1]);
		return EXIT_USAGE;
	}
	if (options_parse(argc - 2, argv + 2, command->accepts, &options, &error) == CODE_OK) {
		if (options.help) {
			print_command(command);
			return EXIT_DONE;
		}
		if (options.operand_count >= command->least &&
		    options.operand_count <= command->most)
			return (int)command->run(&options);
		(void)error_set(&error, CODE_INVALID, "%s %s",
		                command->operands[0] != '\0' ? "expected" : "it takes no",
		                command->operands[0] != '\0' ? command->operands : "operands");
	}
	(void)fprintf(stderr, "failoverd: %s: %s; see `failoverd help %s`\n", command->name,
	              error.text, command->name);
	return EXIT_USAGE;
}

/*
 * `failoverd version`: the version of this binary and of the datagrams it speaks.
 */

enum exit_code command_version(const struct options *options)
{
	(void)options;
	(void)printf("failoverd %s (protocol %d.%d)\n", failoverd_version, WIRE_MAJOR, WIRE_MINOR);
	return EXIT_DONE;
}
