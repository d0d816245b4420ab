/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The dependencies of systemd.unit(5) in a table. RequiresMountsFor= and Sockets= need no row:
 * systemd turns them into Requires= and Wants=. It knows a reverse dependency only while the other
 * unit is loaded, which every enabled or active unit is.
 */
#include "daemon/platform/linux/unit_links.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static const char SYSTEMD[] = "org.freedesktop.systemd1";
static const char PROPERTIES[] = "org.freedesktop.DBus.Properties";
static const char UNITS_PATH[] = "/org/freedesktop/systemd1/unit";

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

/* What these pull in is enabled, and is reported as such from its own side. Most units depend on
 * nothing else, so that their start costs no further question. */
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
	return suffix != NULL && strcmp(suffix, ".slice") == 0;
}

struct reading {
	const struct sd_bus_api *api;
	sd_bus_message *message;
	const struct service_link_sink *sink;
	bool has_starter, is_boot, is_active, is_oneshot;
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
	if (strcmp(name, "Id") != 0 && strcmp(name, "Type") != 0 &&
	    strcmp(name, "ActiveState") != 0)
		return api->message_skip(reading->message, "v");
	const int result = api->message_read(reading->message, "v", "s", &text);
	/* None of the three can have a value of another. */
	reading->is_boot |= is_part_of_boot(text);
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
	    .ends_by_itself = reading.stops_unneeded || (reading.is_oneshot && !reading.remains),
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

int unit_links_list(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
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
