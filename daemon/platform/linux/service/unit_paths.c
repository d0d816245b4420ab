/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The paths that a systemd unit names; see systemd.exec(5) and systemd.mount(5).
 */
#include <errno.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/mount.h"
#include "config/sizes.h"
#include "daemon/platform/disks.h"
#include "daemon/platform/linux/service/systemd_bus.h"
#include "proto/base/count.h"

const bool SERVICES_NAME_PATHS = true;

static const char UNITS_PATH[] = "/org/freedesktop/systemd1/unit";

static const struct setting {
	const char *name;
	enum disk_use use;
	const char *base; /* the directory in which systemd creates it; nullptr for a whole path */
} settings[] = {
    {"StateDirectory", ROLE_STORES, "/var/lib"},   {"LogsDirectory", ROLE_LOGS, "/var/log"},
    {"CacheDirectory", ROLE_LOGS, "/var/cache"},   {"ReadWritePaths", ROLE_LOGS, nullptr},
    {"WorkingDirectory", ROLE_MAY_WRITE, nullptr}, {"RequiresMountsFor", ROLE_MAY_WRITE, nullptr},
};

constexpr unsigned UNDECIDED_MAX = 16;

struct reading {
	const struct sd_bus_api *api;
	sd_bus_message *message;
	disk_path_found *found;
	void *context;
	const char *what, *where, *options; /* of a mount unit; borrowed from the message */
	const char *user;                   /* "" for root; borrowed too */
	/* These are reported last, when the user is known. */
	unsigned undecided_count;
	const char *undecided[UNDECIDED_MAX];
};

/* systemd adds some of these to RequiresMountsFor= by itself. None holds a service's data. */
static bool is_of_system(const char *path)
{
	static const char *const tops[] = {"/run", "/dev", "/proc", "/sys", "/etc", "/usr"};

	for (size_t i = 0; i < COUNT_OF(tops); i++)
		if (strncmp(path, tops[i], strlen(tops[i])) == 0 &&
		    strchr("/", path[strlen(tops[i])]) != nullptr)
			return true;
	return strcmp(path, "/") == 0 || strcmp(path, "/tmp") == 0 || strcmp(path, "/var/tmp") == 0;
}

/* A directory that systemd has yet to create will be on the file system of its base. */
static void report(struct reading *reading, const struct setting *setting, const char *value)
{
	char path[CONFIG_PATH_BYTES];

	value += strspn(value, "-+!");
	if (setting->base == nullptr) {
		if (value[0] != '/' || is_of_system(value))
			return;
		if (setting->use == ROLE_MAY_WRITE && reading->undecided_count < UNDECIDED_MAX)
			reading->undecided[reading->undecided_count++] = value;
		else
			reading->found(reading->context, setting->use, value);
	} else if (snprintf(path, sizeof path, "%s/%s", setting->base, value) < (int)sizeof path) {
		reading->found(reading->context, setting->use,
		               access(path, F_OK) != 0 && errno == ENOENT ? setting->base : path);
	}
}

static int read_list(struct reading *reading, const struct setting *setting)
{
	const struct sd_bus_api *api = reading->api;
	const char *value;
	int result = api->message_enter_container(reading->message, 'v', "as");

	if (result > 0)
		result = api->message_enter_container(reading->message, 'a', "s");
	while (result > 0 && (result = api->message_read(reading->message, "s", &value)) > 0)
		report(reading, setting, value);
	if (result >= 0)
		result = api->message_exit_container(reading->message);
	return result < 0 ? result : api->message_exit_container(reading->message);
}

static int read_value(struct reading *reading, const char *name)
{
	const struct sd_bus_api *api = reading->api;
	const struct setting *setting = nullptr;
	const char *type, *value;

	for (size_t i = 0; i < COUNT_OF(settings); i++)
		if (strcmp(name, settings[i].name) == 0)
			setting = &settings[i];
	if (api->message_peek_type(reading->message, &(char){0}, &type) <= 0)
		return -EBADMSG;
	if (setting != nullptr && strcmp(type, "as") == 0)
		return read_list(reading, setting);
	if (strcmp(type, "s") != 0)
		return api->message_skip(reading->message, "v");
	if (api->message_read(reading->message, "v", "s", &value) <= 0)
		return -EBADMSG;
	if (setting != nullptr)
		report(reading, setting, value);
	else if (strcmp(name, "User") == 0)
		reading->user = value;
	else if (strcmp(name, "What") == 0)
		reading->what = value;
	else if (strcmp(name, "Where") == 0)
		reading->where = value;
	else if (strcmp(name, "Options") == 0)
		reading->options = value;
	return 0;
}

static int read_unit(struct reading *reading)
{
	const struct sd_bus_api *api = reading->api;
	const char *name;
	int result = api->message_enter_container(reading->message, 'a', "{sv}");

	while (result > 0 &&
	       (result = api->message_enter_container(reading->message, 'e', "sv")) > 0) {
		if (api->message_read(reading->message, "s", &name) <= 0)
			return -EBADMSG;
		result = read_value(reading, name);
		if (result >= 0)
			result = api->message_exit_container(reading->message);
		result = result < 0 ? result : 1;
	}
	return result;
}

/* The prober has neither the unit's user nor its view of the files, so it cannot try this. */
static bool may_write(const char *user, const char *path)
{
	struct stat facts;

	if (user[0] == '\0')
		return true;
	const struct passwd *entry = getpwnam(user);

	if (entry == nullptr || stat(path, &facts) != 0)
		return false;
	return entry->pw_uid == 0 || entry->pw_uid == facts.st_uid ||
	       (entry->pw_gid == facts.st_gid && (facts.st_mode & S_IWGRP) != 0);
}

static void report_undecided(const struct reading *reading)
{
	for (unsigned i = 0; i < reading->undecided_count; i++) {
		const char *path = reading->undecided[i];

		reading->found(reading->context,
		               may_write(reading->user, path) ? ROLE_LOGS : ROLE_MAY_WRITE, path);
	}
}

static void report_mount(const struct reading *reading)
{
	char device[CONFIG_PATH_BYTES];

	reading->found(reading->context,
	               mount_is_read_only(reading->options) ? ROLE_READS : ROLE_MOUNTS,
	               reading->where);
	if (mount_device(reading->what, device))
		reading->found(reading->context, ROLE_READS, device);
}

static void ignore(void *, enum disk_use, const char *)
{
}

enum code platform_service_paths(const char *name, disk_path_found *found, void *context,
                                 struct error *error)
{
	const char *suffix = strrchr(name, '.');
	const bool is_mount = suffix != nullptr && strcmp(suffix, ".mount") == 0;
	struct sd_bus_api api;
	/* A mount unit requires the directory above its own, where it writes nothing. */
	struct reading reading = {.api = &api,
	                          .found = is_mount ? ignore : found,
	                          .context = context,
	                          .what = "",
	                          .where = "",
	                          .options = "",
	                          .user = ""};
	sd_bus *bus = nullptr;
	char *path = nullptr;

	TRY(sd_bus_api_load(&api, error));
	int result = systemd_connect(&api, &bus, &(bool){false});

	if (result >= 0)
		result = api.path_encode(UNITS_PATH, name, &path);
	if (result >= 0)
		result = api.call_method(bus, "org.freedesktop.systemd1", path,
		                         "org.freedesktop.DBus.Properties", "GetAll", nullptr,
		                         &reading.message, "s", "");
	if (result >= 0)
		result = read_unit(&reading);
	if (result >= 0)
		report_undecided(&reading);
	reading.found = found;
	if (result >= 0 && is_mount)
		report_mount(&reading);
	(void)api.message_unref(reading.message);
	(void)api.flush_close_unref(bus);
	free(path);
	return result >= 0 ? CODE_OK
	                   : error_set(error, CODE_SYSTEM, "cannot ask systemd about %s: %s", name,
	                               strerror(-result));
}
