/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The watchdog device, /dev/watchdog. Opening arms it; closing it after writing the letter V stops
 * it. Its properties are read from sysfs beforehand, and every setting is read back rather than
 * trusted.
 */
#include "daemon/platform/watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

enum {
	DIRECTORY_BYTES = 64,
	NAME_LONGEST = 32,
	TEXT_BYTES = 64,
	/* /dev/watchdog is an alias of the first watchdog, with its own device number. */
	MISC_MAJOR = 10,
	MISC_WATCHDOG = 130,
};

static const int64_t NS_PER_SECOND = 1000000000;

static enum code fail(struct error *error, const char *path, const char *what)
{
	int reason = errno;
	enum code code = reason == ENOENT || reason == ENODEV || reason == ENXIO ? CODE_NOT_FOUND
	                 : reason == EBUSY                                       ? CODE_EXISTS
	                 : reason == EACCES || reason == EPERM                   ? CODE_DENIED
	                                                                         : CODE_SYSTEM;
	const char *hint = "";
	if (code == CODE_NOT_FOUND)
		hint = "; load the watchdog's driver, or softdog if there is none";
	if (code == CODE_EXISTS)
		hint = "; another program has it open, such as systemd (RuntimeWatchdogSec=) or "
		       "watchdogd";
	return error_set(error, code, "%s: %s: %s%s", path, what, strerror(reason), hint);
}

/* Finds the watchdog device's directory in sysfs. */
static enum code find_directory(const char *path, char directory[DIRECTORY_BYTES],
                                struct error *error)
{
	struct stat facts;
	if (stat(path, &facts) != 0)
		return fail(error, path, "cannot access the device");
	unsigned number = major(facts.st_rdev), minor = minor(facts.st_rdev);
	if (!S_ISCHR(facts.st_mode))
		return error_set(error, CODE_INVALID,
		                 "%s cannot be the watchdog: it is not a character device", path);
	if (number == MISC_MAJOR && minor == MISC_WATCHDOG)
		snprintf(directory, DIRECTORY_BYTES, "/sys/class/watchdog/watchdog0");
	else
		snprintf(directory, DIRECTORY_BYTES, "/sys/dev/char/%u:%u", number, minor);
	char subsystem[DIRECTORY_BYTES + NAME_LONGEST], target[CONFIG_PATH_BYTES];
	snprintf(subsystem, sizeof subsystem, "%s/subsystem", directory);
	ssize_t length = readlink(subsystem, target, sizeof target - 1);
	target[length < 0 ? 0 : length] = '\0';
	if (length < 0 && number == MISC_MAJOR && minor == MISC_WATCHDOG)
		return error_set(error, CODE_NOT_FOUND,
		                 "%s: no watchdog driver is loaded (or sysfs is not mounted)",
		                 path);
	if (length < 0 || strstr(target, "/watchdog") == NULL)
		return error_set(error, CODE_INVALID, "%s is not a watchdog device", path);
	return CODE_OK;
}

/* Reads a sysfs attribute of the watchdog. Returns false if this kernel or this device has no such
 * attribute. */
static bool read_attribute(const char *directory, const char *name, char text[TEXT_BYTES])
{
	char path[DIRECTORY_BYTES + NAME_LONGEST];
	snprintf(path, sizeof path, "%s/%s", directory, name);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	ssize_t length = read(fd, text, TEXT_BYTES - 1);
	close(fd);
	if (length < 0)
		return false;
	text[length] = '\0';
	text[strcspn(text, "\n")] = '\0';
	return true;
}

static struct span read_seconds(const char *directory, const char *name)
{
	char text[TEXT_BYTES];
	unsigned long seconds = 0;
	if (read_attribute(directory, name, text))
		seconds = strtoul(text, NULL, 10);
	return (struct span){(int64_t)(seconds > UINT32_MAX ? 0 : seconds) * NS_PER_SECOND};
}

enum code platform_watchdog_query(const char *path, struct watchdog_facts *facts,
                                  struct error *error)
{
	char directory[DIRECTORY_BYTES], way_out[TEXT_BYTES], state[TEXT_BYTES], boot[TEXT_BYTES];
	enum code code = find_directory(path, directory, error);
	if (code != CODE_OK)
		return code;
	if (!read_attribute(directory, "nowayout", way_out) ||
	    !read_attribute(directory, "state", state))
		return error_set(error, CODE_UNSUPPORTED,
		                 "%s: this kernel does not report whether the watchdog can be "
		                 "stopped (it needs CONFIG_WATCHDOG_SYSFS)",
		                 path);
	if (strcmp(way_out, "0") != 0)
		return error_set(error, CODE_UNSUPPORTED,
		                 "%s: once armed this watchdog cannot be stopped; load its driver "
		                 "with nowayout=0",
		                 path);
	memset(facts, 0, sizeof *facts);
	if (!read_attribute(directory, "identity", facts->identity))
		snprintf(facts->identity, sizeof facts->identity, "unnamed");
	facts->is_running = strcmp(state, "inactive") != 0;
	facts->caused_boot = read_attribute(directory, "bootstatus", boot) &&
	                     (strtoul(boot, NULL, 10) & WDIOF_CARDRESET) != 0;
	facts->shortest = read_seconds(directory, "min_timeout");
	facts->longest = read_seconds(directory, "max_timeout");
	return CODE_OK;
}

void platform_watchdog_init(struct watchdog_device *device, const char *path)
{
	memset(device, 0, sizeof *device);
	snprintf(device->path, sizeof device->path, "%s", path);
}

void platform_watchdog_abandon(struct watchdog_device *device)
{
	if (device->is_open)
		close((int)device->handle);
	device->is_open = false;
}

/* Checks that the device supports magic close. Without that, any close stops the device, even the
 * close of a killed process. */
static enum code check_abilities(const struct watchdog_device *device, struct error *error)
{
	struct watchdog_info info = {0};
	if (ioctl((int)device->handle, WDIOC_GETSUPPORT, &info) != 0)
		return fail(error, device->path, "cannot query what the watchdog supports");
	if ((info.options & WDIOF_MAGICCLOSE) == 0)
		return error_set(error, CODE_UNSUPPORTED,
		                 "%s: this watchdog (%.31s) stops when the process that feeds it "
		                 "is killed, so it offers no protection",
		                 device->path, (const char *)info.identity);
	return CODE_OK;
}

static enum code set_timeout(const struct watchdog_device *device, struct span timeout,
                             struct span *armed, struct error *error)
{
	int wanted = (int)(timeout.ns / NS_PER_SECOND), got = wanted;
	/* A device with a fixed timeout refuses the request; what counts is the value read back. */
	int refused = ioctl((int)device->handle, WDIOC_SETTIMEOUT, &got) != 0 ? errno : 0;
	if (ioctl((int)device->handle, WDIOC_GETTIMEOUT, &got) != 0)
		return fail(error, device->path,
		            "cannot read back the watchdog's timeout after setting it");
	if (got < 1 || got > wanted)
		return error_set(
		    error, CODE_INVALID,
		    "%s: cannot set the watchdog's timeout to %ds: the device reports %ds%s%s",
		    device->path, wanted, got, refused == 0 ? "" : ": ",
		    refused == 0 ? "" : strerror(refused));
	*armed = (struct span){got * NS_PER_SECOND};
	return CODE_OK;
}

enum code platform_watchdog_pet(struct watchdog_device *device, struct error *error)
{
	if (ioctl((int)device->handle, WDIOC_KEEPALIVE, 0) != 0)
		return fail(error, device->path, "cannot feed the device");
	return CODE_OK;
}

enum code platform_watchdog_disarm(struct watchdog_device *device, struct error *error)
{
	struct watchdog_facts facts;
	ssize_t written = write((int)device->handle, "V", 1);
	if (written != 1)
		return fail(error, device->path, "cannot stop the device");
	platform_watchdog_abandon(device);
	enum code code = platform_watchdog_query(device->path, &facts, error);
	if (code == CODE_OK && facts.is_running)
		code = error_set(error, CODE_SYSTEM,
		                 "%s: the watchdog does not stop, and will reset this host",
		                 device->path);
	return code;
}

/* Stops and closes a device whose arming failed before anything depended on it, as far as
 * possible. */
static void undo_open(struct watchdog_device *device, struct error *error)
{
	struct error why;
	if (platform_watchdog_disarm(device, &why) == CODE_OK)
		return;
	error_wrap(error, "%s; before that", why.text);
	platform_watchdog_abandon(device);
}

enum code platform_watchdog_arm(struct watchdog_device *device, struct span timeout,
                                struct span *armed, struct error *error)
{
	bool was_open = device->is_open;
	struct watchdog_facts facts;
	struct span set = {0};
	enum code code = CODE_OK;
	if (!was_open) {
		code = platform_watchdog_query(device->path, &facts, error);
		if (code != CODE_OK)
			return code;
		device->handle = open(device->path, O_WRONLY | O_CLOEXEC);
		device->is_open = device->handle >= 0;
		if (!device->is_open)
			return fail(error, device->path, "cannot open the device");
		code = check_abilities(device, error);
	}
	if (code == CODE_OK)
		code = set_timeout(device, timeout, &set, error);
	if (code == CODE_OK)
		code = platform_watchdog_pet(device, error);
	if (code != CODE_OK && !was_open)
		undo_open(device, error);
	if (code == CODE_OK)
		*armed = set;
	return code;
}
