/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads libsystemd, reads the dependencies of a unit, and orders the unit against the daemon at
 * shutdown.
 *
 * RequiresMountsFor= and Sockets= need no row in the table of dependencies: systemd turns them into
 * Requires= and Wants=. systemd knows a reverse dependency only while the other unit is loaded,
 * which every enabled or active unit is.
 */
#include "daemon/platform/linux/service/systemd_bus.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/platform/library.h"

/* The version number in the library's file name changes whenever one of its functions does. */

enum code sd_bus_api_load(struct sd_bus_api *api, struct error *error)
{
	static const char *const files[] = {"libsystemd.so.0"};
	const struct library_function functions[] = {
	    {"sd_bus_new", &api->new},
	    {"sd_bus_set_address", &api->set_address},
	    {"sd_bus_start", &api->start},
	    {"sd_bus_open_system", &api->open_system},
	    {"sd_bus_set_method_call_timeout", &api->set_method_call_timeout},
	    {"sd_bus_unref", &api->unref},
	    {"sd_bus_flush_close_unref", &api->flush_close_unref},
	    {"sd_bus_process", &api->process},
	    {"sd_bus_wait", &api->wait},
	    {"sd_bus_call_method", &api->call_method},
	    {"sd_bus_match_signal", &api->match_signal},
	    {"sd_bus_message_read", &api->message_read},
	    {"sd_bus_message_rewind", &api->message_rewind},
	    {"sd_bus_message_skip", &api->message_skip},
	    {"sd_bus_message_peek_type", &api->message_peek_type},
	    {"sd_bus_message_enter_container", &api->message_enter_container},
	    {"sd_bus_message_exit_container", &api->message_exit_container},
	    {"sd_bus_message_unref", &api->message_unref},
	    {"sd_bus_path_encode", &api->path_encode},
	    {"sd_bus_message_new_method_call", &api->message_new_method_call},
	    {"sd_bus_message_append", &api->message_append},
	    {"sd_bus_message_copy", &api->message_copy},
	    {"sd_bus_message_open_container", &api->message_open_container},
	    {"sd_bus_message_close_container", &api->message_close_container},
	    {"sd_bus_call", &api->call},
	    {"sd_bus_error_has_name", &api->error_has_name},
	    {"sd_bus_error_free", &api->error_free},
	};

	if (library_load(files, sizeof files / sizeof files[0], functions,
	                 sizeof functions / sizeof functions[0]))
		return CODE_OK;
	return error_set(error, CODE_UNSUPPORTED,
	                 "libsystemd, which starts and stops services, is missing on this host: "
	                 "install libsystemd0 (Debian) or systemd-libs (Fedora)");
}

static const char SYSTEMD[] = "org.freedesktop.systemd1";
static const char PROPERTIES[] = "org.freedesktop.DBus.Properties";
static const char UNITS_PATH[] = "/org/freedesktop/systemd1/unit";

static int connect_directly(const struct sd_bus_api *api, sd_bus **bus)
{
	int result = api->new(bus);
	if (result >= 0)
		result = api->set_address(*bus, "unix:path=/run/systemd/private");
	if (result >= 0)
		result = api->start(*bus);
	if (result < 0)
		*bus = api->unref(*bus);
	return result;
}

int systemd_connect(const struct sd_bus_api *api, sd_bus **bus, bool *is_direct)
{
	*is_direct = geteuid() == 0 && connect_directly(api, bus) >= 0;
	return *is_direct ? 0 : api->open_system(bus);
}

static const struct property {
	const char *name;
	unsigned effects;
} properties[] = {
    {"Requires", LINK_STARTS | LINK_STOPS_WITH},
    {"BindsTo", LINK_STARTS | LINK_STOPS_WITH},
    {"Wants", LINK_STARTS},
    {"Upholds", LINK_STARTS},
    {"OnFailure", LINK_STARTS},
    {"OnSuccess", LINK_STARTS},
    {"Triggers", LINK_STARTS | LINK_TRIGGERS},
    {"Requisite", LINK_STOPS_WITH},
    {"PartOf", LINK_STOPS_WITH},
    {"StopPropagatedFrom", LINK_STOPS_WITH},
    {"Conflicts", LINK_CONFLICTS},
    {"RequiredBy", LINK_STARTED_BY},
    {"BoundBy", LINK_STARTED_BY},
    {"WantedBy", LINK_STARTED_BY},
    {"UpheldBy", LINK_STARTED_BY},
    {"OnFailureOf", LINK_STARTED_BY},
    {"OnSuccessOf", LINK_STARTED_BY},
    {"TriggeredBy", LINK_STARTED_BY},
};

/* Returns whether the unit is a standard stage of the boot. What these units pull in is enabled,
 * and is reported as such from its own side. Most units depend on nothing else, so their start
 * needs no further query. */
static bool is_part_of_boot(const char *unit)
{
	static const char *const names[] = {
	    "-.mount",        "basic.target",     "dbus.socket",       "graphical.target",
	    "network.target", "sysinit.target",   "multi-user.target", "network-online.target",
	    "sockets.target", "remote-fs.target", "local-fs.target",   "shutdown.target"};
	const char *suffix = strrchr(unit, '.');
	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		if (strcmp(names[i], unit) == 0)
			return true;
	/* A mount needs its device and the check of its file system, which start nothing. */
	return strstr(unit, "systemd-fsck@") == unit ||
	       (suffix != NULL &&
	        (strcmp(suffix, ".slice") == 0 || strcmp(suffix, ".device") == 0));
}

struct reading {
	const struct sd_bus_api *api;
	sd_bus_message *message;
	const struct service_link_sink *sink;
	bool has_starter, is_boot, is_active, is_oneshot, is_loaded, is_mount, is_target;
	int remains, stops_unneeded;
};

static int read_names(struct reading *reading, const struct property *property)
{
	const struct sd_bus_api *api = reading->api;
	const char *name;
	int result = api->message_enter_container(reading->message, 'v', "as");
	if (result > 0)
		result = api->message_enter_container(reading->message, 'a', "s");
	while (result > 0 && (result = api->message_read(reading->message, "s", &name)) > 0) {
		reading->has_starter |= property->effects == LINK_STARTED_BY;
		if (property->effects == 0 || property->effects == LINK_STARTED_BY ||
		    !is_part_of_boot(name))
			reading->sink->found(reading->sink->context, name, property->effects,
			                     property->name);
	}
	if (result >= 0)
		result = api->message_exit_container(reading->message);
	return result < 0 ? result : api->message_exit_container(reading->message);
}

static int read_value(struct reading *reading, const char *name)
{
	const struct sd_bus_api *api = reading->api;
	const char *text = "";
	for (size_t i = 0; i < sizeof properties / sizeof *properties; i++)
		if (strcmp(properties[i].name, name) == 0)
			return read_names(reading, &properties[i]);
	if (strcmp(name, "RemainAfterExit") == 0)
		return api->message_read(reading->message, "v", "b", &reading->remains);
	if (strcmp(name, "StopWhenUnneeded") == 0)
		return api->message_read(reading->message, "v", "b", &reading->stops_unneeded);
	/* Only mount units have this property. */
	reading->is_mount |= strcmp(name, "LazyUnmount") == 0;
	if (strcmp(name, "Id") != 0 && strcmp(name, "LoadState") != 0 &&
	    strcmp(name, "Type") != 0 && strcmp(name, "ActiveState") != 0)
		return api->message_skip(reading->message, "v");
	const int result = api->message_read(reading->message, "v", "s", &text);
	/* The four properties share no values, so there is no need to check which one this is. */
	reading->is_boot |= is_part_of_boot(text);
	reading->is_target |=
	    strrchr(text, '.') != NULL && strcmp(strrchr(text, '.'), ".target") == 0;
	reading->is_loaded |= strcmp(text, "loaded") == 0;
	reading->is_oneshot |= strcmp(text, "oneshot") == 0;
	reading->is_active |= strcmp(text, "active") == 0;
	return result;
}

int unit_links_read(const struct sd_bus_api *api, sd_bus_message *message,
                    const struct service_link_sink *sink, struct service_traits *traits)
{
	struct reading reading = {.api = api, .message = message, .sink = sink};
	const char *name;
	int result = api->message_rewind(message, true);
	if (result >= 0)
		result = api->message_enter_container(message, 'a', "{sv}");
	while (result > 0 && (result = api->message_enter_container(message, 'e', "sv")) > 0) {
		if (api->message_read(message, "s", &name) <= 0)
			return -EBADMSG;
		result = read_value(&reading, name);
		if (result >= 0)
			result = api->message_exit_container(message);
		result = result < 0 ? result : 1;
	}
	*traits = (struct service_traits){
	    .is_automatic = reading.is_boot || (reading.is_active && !reading.has_starter),
	    .is_mount = reading.is_mount && reading.is_loaded,
	    .ends_by_itself = reading.stops_unneeded || (reading.is_oneshot && !reading.remains),
	    .runs_nothing = reading.is_target || !reading.is_loaded,
	};
	return result;
}

int unit_links_ask(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
                   const struct service_link_sink *sink, struct service_traits *traits)
{
	sd_bus_message *reply = NULL;
	char *path = NULL;
	int result = api->path_encode(UNITS_PATH, unit, &path);
	if (result >= 0)
		result = api->call_method(bus, SYSTEMD, path, PROPERTIES, "GetAll", NULL, &reply,
		                          "s", "");
	if (result >= 0)
		result = unit_links_read(api, reply, sink, traits);
	(void)api->message_unref(reply);
	free(path);
	return result;
}

/* Calls the sink for each name in one property of a unit, such as "Before". Blocks. */
static int unit_links_list(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
                           const char *property, const struct service_link_sink *sink)
{
	struct reading reading = {.api = api, .sink = sink};
	char *path = NULL;
	int result = api->path_encode(UNITS_PATH, unit, &path);
	if (result >= 0)
		result =
		    api->call_method(bus, SYSTEMD, path, PROPERTIES, "Get", NULL, &reading.message,
		                     "ss", "org.freedesktop.systemd1.Unit", property);
	if (result >= 0)
		result = read_names(&reading, &(struct property){.name = property});
	(void)api->message_unref(reading.message);
	free(path);
	return result;
}

/*
 * An active instance of failoverd-order@.target is ordered between a unit and failoverd.service. At
 * a shutdown all three get stop jobs, so the unit's job waits for the daemon to exit. At any other
 * time the target has no job and orders nothing: the daemon can be stopped, restarted and reloaded
 * while the unit has a job. Starting an instance needs no daemon-reload and runs no program.
 *
 * The daemon's own request to stop the unit is merged into that waiting job. Repeating the request
 * in the mode ignore-dependencies lets the job run.
 */

static const char MANAGER_PATH[] = "/org/freedesktop/systemd1";
static const char MANAGER[] = "org.freedesktop.systemd1.Manager";
static const char OWN_UNIT[] = "failoverd.service";
static const char AT_ONCE[] = "ignore-dependencies";

enum { LATER_MAX = 64 };

/* The units that are ordered after failoverd.service. */
struct later {
	char names[LATER_MAX][SERVICE_ID_BYTES];
	unsigned count;
	bool has_unit; /* the unit being checked is among them */
};

static bool is_later(const struct later *later, const char *unit)
{
	for (unsigned i = 0; i < later->count; i++)
		if (strcmp(later->names[i], unit) == 0)
			return true;
	return false;
}

static void add_later(void *context, const char *unit, unsigned effects, const char *word)
{
	struct later *later = context;
	(void)effects, (void)word;
	if (later->count < LATER_MAX && strcmp(unit, "shutdown.target") != 0 &&
	    !is_later(later, unit))
		(void)snprintf(later->names[later->count++], SERVICE_ID_BYTES, "%s", unit);
}

static void note_earlier(void *context, const char *unit, unsigned effects, const char *word)
{
	struct later *later = context;
	(void)effects, (void)word;
	later->has_unit |= is_later(later, unit);
}

/* Returns -ELOOP if the unit is ordered after the daemon: systemd breaks an ordering cycle by
 * dropping one of its jobs, which may be the daemon's stop. The unit's After= is checked too,
 * because an inactive unit may not be loaded, and so be missing from the Before= of other units. */
static int refuse_cycle(const struct sd_bus_api *api, sd_bus *bus, const char *unit)
{
	struct later later = {.count = 0};
	const struct service_link_sink sink = {.found = add_later, .context = &later};
	int result = 0;
	add_later(&later, OWN_UNIT, 0, NULL);
	for (unsigned i = 0; i < later.count && result >= 0; i++)
		result = unit_links_list(api, bus, later.names[i], "Before", &sink);
	if (result >= 0)
		result = unit_links_list(api, bus, unit, "After",
		                         &(struct service_link_sink){note_earlier, &later});
	return later.has_unit || later.count == LATER_MAX ? -ELOOP : result;
}

int unit_shutdown_order(const struct sd_bus_api *api, sd_bus *bus, const char *unit, bool is_trial,
                        sd_bus_error *refusal)
{
	char target[SERVICE_ID_BYTES];
	if (snprintf(target, sizeof target, SERVICE_ORDER_FORMAT, unit) >= (int)sizeof target)
		return -ENAMETOOLONG;
	const int result = refuse_cycle(api, bus, unit);
	if (result < 0)
		return result;
	if (is_trial)
		return api->call_method(bus, SYSTEMD, MANAGER_PATH, MANAGER, "RefUnit", refusal,
		                        NULL, "s", target);
	return api->call_method(bus, SYSTEMD, MANAGER_PATH, MANAGER, "StartUnit", refusal, NULL,
	                        "ss", target, AT_ONCE);
}

/* Returns whether a stop job waits only for the daemon. While another job is running the answer is
 * no, so that a unit that is ordered later can finish stopping first. */
static int is_blocked(const struct sd_bus_api *api, sd_bus_message *jobs, const char *target)
{
	const char *unit, *type, *state, *job_path, *unit_path;
	uint32_t number;
	bool waits_for_daemon = false;
	int result = api->message_enter_container(jobs, 'a', "(usssoo)");
	while (result > 0 && (result = api->message_read(jobs, "(usssoo)", &number, &unit, &type,
	                                                 &state, &job_path, &unit_path)) > 0) {
		if (strcmp(unit, target) == 0 || strcmp(unit, OWN_UNIT) == 0)
			waits_for_daemon = true;
		else if (strcmp(state, "running") == 0)
			return 0;
	}
	return result < 0 ? result : waits_for_daemon;
}

int unit_shutdown_unblock(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
                          const char *job)
{
	char target[SERVICE_ID_BYTES + sizeof SERVICE_ORDER_FORMAT];
	sd_bus_message *jobs = NULL;
	(void)snprintf(target, sizeof target, SERVICE_ORDER_FORMAT, unit);
	int result = api->call_method(bus, SYSTEMD, job, "org.freedesktop.systemd1.Job",
	                              "GetBefore", NULL, &jobs, NULL);
	if (result >= 0)
		result = is_blocked(api, jobs, target);
	(void)api->message_unref(jobs);
	if (result <= 0)
		return result;
	result = api->call_method(bus, SYSTEMD, MANAGER_PATH, MANAGER, "StopUnit", NULL, NULL, "ss",
	                          unit, AT_ONCE);
	return result < 0 ? result : 1;
}
