/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the ExecStop= commands that systemd has skipped, or that are due after a boot. systemd has
 * no request for that, so they become the ExecStart= of a transient unit with the same identity and
 * environment.
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemon/platform/linux/service/systemd_bus.h"

/* The properties that decide what a command may do, and what it finds. */
static bool is_copied(const char *name)
{
	static const char *const names[] = {"AmbientCapabilities", "CapabilityBoundingSet",
	                                    "DynamicUser",         "Environment",
	                                    "EnvironmentFiles",    "Group",
	                                    "LoadCredential",      "NetworkNamespacePath",
	                                    "NoNewPrivileges",     "PassEnvironment",
	                                    "ProtectHome",         "ProtectSystem",
	                                    "ReadWritePaths",      "RootDirectory",
	                                    "RootImage",           "StateDirectory",
	                                    "SupplementaryGroups", "PrivateNetwork",
	                                    "UnsetEnvironment",    "User"};
	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		if (strcmp(names[i], name) == 0)
			return true;
	return false;
}

struct copying {
	const struct sd_bus_api *api;
	sd_bus_message *from, *to;
	bool is_sweep, has_commands;
	int result; /* the first failure, after which nothing more is done */
};

static void note(struct copying *copying, int result)
{
	if (copying->result >= 0)
		copying->result = result;
}

static void copy_value(struct copying *copying, const char *name)
{
	const struct sd_bus_api *api = copying->api;
	note(copying, api->message_open_container(copying->to, 'r', "sv"));
	note(copying, api->message_append(copying->to, "s", name));
	note(copying, api->message_copy(copying->to, copying->from, false));
	note(copying, api->message_close_container(copying->to));
}

/* systemd reports an optional directory with the prefix "!", but expects "-". */
static void copy_directory(struct copying *copying, const char *name)
{
	char directory[PATH_MAX];
	const char *text = "";
	note(copying, copying->api->message_read(copying->from, "v", "s", &text));
	(void)snprintf(directory, sizeof directory, "%s", text);
	if (directory[0] == '!')
		directory[0] = '-';
	if (directory[0] != '\0')
		note(copying,
		     copying->api->message_append(copying->to, "(sv)", name, "s", directory));
}

/* Copies the program, the arguments and the flags of a command, without its last run. */
static void copy_command(struct copying *copying)
{
	const struct sd_bus_api *api = copying->api;
	sd_bus_message *to = copying->to;
	note(copying, api->message_open_container(to, 'r', "sv"));
	note(copying, api->message_append(to, "s", "ExecStartEx"));
	note(copying, api->message_open_container(to, 'v', "a(sasas)"));
	note(copying, api->message_open_container(to, 'a', "(sasas)"));
	note(copying, api->message_open_container(to, 'r', "sasas"));
	for (int field = 0; field < 3; field++)
		note(copying, api->message_copy(to, copying->from, false));
	note(copying, api->message_skip(copying->from, "ttttuii"));
	for (int level = 0; level < 4; level++)
		note(copying, api->message_close_container(to));
	copying->has_commands = true;
}

/* Each command is a property of its own, because an empty list would clear the earlier ones. */
static void copy_commands(struct copying *copying)
{
	const struct sd_bus_api *api = copying->api;
	sd_bus_message *from = copying->from;
	note(copying, api->message_enter_container(from, 'v', "a(sasasttttuii)"));
	note(copying, api->message_enter_container(from, 'a', "(sasasttttuii)"));
	while (copying->result >= 0 &&
	       (copying->result = api->message_enter_container(from, 'r', "sasasttttuii")) > 0) {
		copy_command(copying);
		note(copying, api->message_exit_container(from));
	}
	for (int level = 0; level < 2; level++)
		note(copying, api->message_exit_container(from));
}

static void copy_properties(struct copying *copying)
{
	const struct sd_bus_api *api = copying->api;
	note(copying, api->message_rewind(copying->from, true));
	note(copying, api->message_enter_container(copying->from, 'a', "{sv}"));
	while (copying->result >= 0 &&
	       (copying->result = api->message_enter_container(copying->from, 'e', "sv")) > 0) {
		const char *name = "";
		note(copying, api->message_read(copying->from, "s", &name));
		if (strcmp(name, "ExecStopEx") == 0 ||
		    (copying->is_sweep && strcmp(name, "ExecStopPostEx") == 0))
			copy_commands(copying);
		else if (strcmp(name, "WorkingDirectory") == 0)
			copy_directory(copying, name);
		else if (strcmp(name, "TimeoutStopUSec") == 0)
			copy_value(copying, "TimeoutStartUSec");
		else if (is_copied(name) || (copying->is_sweep && strcmp(name, "After") == 0))
			copy_value(copying, name);
		else
			note(copying, api->message_skip(copying->from, "v"));
		note(copying, api->message_exit_container(copying->from));
	}
}

int unit_stop_request(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
                      sd_bus_message *properties, bool is_sweep, sd_bus_error *refusal,
                      sd_bus_message **reply)
{
	struct copying copying = {.api = api, .from = properties, .is_sweep = is_sweep};
	char name[64], description[SERVICE_ID_BYTES + 32];
	(void)snprintf(name, sizeof name, "failoverd-stop-%ld.service", (long)getpid());
	(void)snprintf(description, sizeof description, "Stop commands of %s", unit);
	const int result = api->message_new_method_call(
	    bus, &copying.to, "org.freedesktop.systemd1", "/org/freedesktop/systemd1",
	    "org.freedesktop.systemd1.Manager", "StartTransientUnit");
	if (result < 0)
		return result;
	note(&copying, api->message_append(copying.to, "ss", name, "fail"));
	note(&copying, api->message_open_container(copying.to, 'a', "(sv)"));
	/* With the default dependencies, the unit could not start during a shutdown. */
	note(&copying, api->message_append(copying.to, "(sv)(sv)(sv)(sv)", "Description", "s",
	                                   description, "Type", "s", "oneshot", "CollectMode", "s",
	                                   "inactive-or-failed", "DefaultDependencies", "b", 0));
	/* The commands may outlast this process, and must not undo a start that follows. */
	note(&copying, api->message_append(copying.to, "(sv)", "Before", "as", 1, unit));
	copy_properties(&copying);
	note(&copying, copying.has_commands ? 0 : -ENODATA);
	note(&copying, api->message_close_container(copying.to));
	note(&copying, api->message_append(copying.to, "a(sa(sv))", 0));
	if (copying.result >= 0)
		copying.result = api->call(bus, copying.to, 0, refusal, reply);
	(void)api->message_unref(copying.to);
	return copying.result;
}
