/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The watchdog device, /dev/watchdog. Opening arms it; closing it after writing the letter V stops
 * it. Its properties are read from sysfs beforehand, and every setting is read back rather than
 * trusted. watchdog_pace.h turns settings into real times.
 */
#include "daemon/platform/linux/watchdog.h"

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

#include "daemon/platform/watchdog_pace.h"

enum {
	DIRECTORY_BYTES = 64,
	NAME_LONGEST = 32,
	TEXT_BYTES = 64,
	/* /dev/watchdog is an alias of the first watchdog, with its own device number. */
	MISC_MAJOR = 10,
	MISC_WATCHDOG = 130,
	TRIAL_LONGEST_S = 600,
	IPMI_LONGEST_S = 6553, /* 16 bits, in tenths of a second */
};

/* ipmi_watchdog is older than the kernel's watchdog core. It has only /dev/watchdog, and shows
 * nothing in sysfs but the parameters of its module. */
static const char IPMI[] = "IPMI", IPMI_DIRECTORY[] = "/sys/module/ipmi_watchdog/parameters";

/* What sysfs and the record say of a device. */
struct description {
	struct watchdog_facts facts;
	struct watchdog_pace pace;
	char machine[sizeof((struct watchdog_record *)NULL)->machine];
};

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
	if (length < 0 && number == MISC_MAJOR && minor == MISC_WATCHDOG) {
		snprintf(directory, DIRECTORY_BYTES, "%s", IPMI_DIRECTORY);
		return access(directory, F_OK) == 0
		           ? CODE_OK
		           : error_set(
				 error, CODE_NOT_FOUND,
				 "%s: no supported watchdog driver is loaded (or sysfs is not "
				 "mounted)",
				 path);
	}
	if (length < 0 || strstr(target, "/watchdog") == NULL)
		return error_set(error, CODE_INVALID, "%s is not a watchdog device", path);
	return CODE_OK;
}

/* Reads the first line of a file in sysfs. Returns false if this kernel or this device has no such
 * file. */
static bool read_line(const char *directory, const char *name, char *text, size_t size)
{
	char path[DIRECTORY_BYTES + NAME_LONGEST];
	snprintf(path, sizeof path, "%s/%s", directory, name);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	ssize_t length = read(fd, text, size - 1);
	close(fd);
	if (length < 0)
		return false;
	text[length] = '\0';
	text[strcspn(text, "\n")] = '\0';
	return true;
}

/* Returns 0 if the number is unknown. */
static int read_number(const char *directory, const char *name)
{
	char text[TEXT_BYTES];
	const unsigned long number =
	    read_line(directory, name, text, sizeof text) ? strtoul(text, NULL, 10) : 0;
	return number < INT32_MAX ? (int)number : 0;
}

static struct watchdog_record read_record(void)
{
	struct watchdog_record record;
	const int fd = open(WATCHDOG_RECORD_PATH, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	const bool is_read = fd >= 0 && read(fd, &record, sizeof record) == (ssize_t)sizeof record;
	if (fd >= 0)
		close(fd);
	return is_read ? record : (struct watchdog_record){0};
}

static enum code check_way_out(const char *path, const char *directory, struct error *error)
{
	char way_out[TEXT_BYTES];
	if (!read_line(directory, "nowayout", way_out, sizeof way_out))
		return error_set(error, CODE_UNSUPPORTED,
		                 "%s: this kernel does not report whether the watchdog can be "
		                 "stopped (it needs CONFIG_WATCHDOG_SYSFS)",
		                 path);
	if (strcmp(way_out, "0") != 0 && strcmp(way_out, "N") != 0)
		return error_set(error, CODE_UNSUPPORTED,
		                 "%s: once armed this watchdog cannot be stopped; load its driver "
		                 "with nowayout=0",
		                 path);
	return CODE_OK;
}

static enum code check_ipmi_action(const char *path, struct error *error)
{
	char action[TEXT_BYTES];
	if (read_line(IPMI_DIRECTORY, "action", action, sizeof action) &&
	    strcmp(action, "none") != 0)
		return CODE_OK;
	return error_set(error, CODE_UNSUPPORTED,
	                 "%s: this watchdog does not reset the host; load ipmi_watchdog with "
	                 "action=reset",
	                 path);
}

static void explain_trust(struct description *found, const struct watchdog_record *record)
{
	struct watchdog_facts *facts = &found->facts;
	facts->trust = found->pace.trust;
	if (facts->trust == WATCHDOG_MEASURED)
		snprintf(facts->basis, sizeof facts->basis,
		         "measured: set to %ds, it reset this host after %.1fs",
		         (int)record->setting_s, record->reset_ms / 1000.0);
	else
		snprintf(facts->basis, sizeof facts->basis,
		         "not measured: %s driver, counted as %d x its setting",
		         facts->trust == WATCHDOG_KNOWN ? "known" : "unknown", found->pace.stages);
}

static enum code describe(const char *path, const struct watchdog_record *record,
                          struct description *found, struct error *error)
{
	char directory[DIRECTORY_BYTES], state[TEXT_BYTES];
	struct watchdog_facts *facts = &found->facts;
	enum code code = find_directory(path, directory, error);
	if (code == CODE_OK)
		code = check_way_out(path, directory, error);
	const bool is_ipmi = code == CODE_OK && strcmp(directory, IPMI_DIRECTORY) == 0;
	if (is_ipmi)
		code = check_ipmi_action(path, error);
	if (code != CODE_OK)
		return code;
	memset(found, 0, sizeof *found);
	if (!read_line(directory, "identity", facts->identity, sizeof facts->identity))
		snprintf(facts->identity, sizeof facts->identity, "%s", is_ipmi ? IPMI : "unnamed");
	(void)read_line("/sys/class/dmi/id", "modalias", found->machine, sizeof found->machine);
	facts->is_running =
	    read_line(directory, "state", state, sizeof state) && strcmp(state, "inactive") != 0;
	facts->caused_boot = (read_number(directory, "bootstatus") & WDIOF_CARDRESET) != 0;
	found->pace = watchdog_pace_of(facts->identity, found->machine, record);
	/* A management controller refuses a timeout below its warning time, which the driver does
	 * not notice. */
	const int least = is_ipmi ? read_number(directory, "pretimeout") + 1
	                          : read_number(directory, "min_timeout");
	const int most = is_ipmi ? IPMI_LONGEST_S : read_number(directory, "max_timeout");
	if (least > found->pace.least_s)
		found->pace.least_s = least;
	facts->shortest = watchdog_pace_time(found->pace, found->pace.least_s);
	if (most > 0)
		facts->longest = watchdog_pace_time(found->pace, most);
	explain_trust(found, record);
	return CODE_OK;
}

static enum code refuse_alarm(const char *path, const struct description *found,
                              struct error *error)
{
	return error_set(
	    error, CODE_UNSUPPORTED, "%s: this watchdog (%s) %s", path, found->facts.identity,
	    found->pace.trust == WATCHDOG_MEASURED
		? "did not reset the host in its test; mend that, and repeat `failoverd "
		  "check --fire-watchdog`"
		: "only raises an alarm; name another one in watchdog_device");
}

static enum code describe_usable(const char *path, const struct watchdog_record *record,
                                 struct description *found, struct error *error)
{
	const enum code code = describe(path, record, found, error);
	return code == CODE_OK && found->pace.stages == 0 ? refuse_alarm(path, found, error) : code;
}

enum code platform_watchdog_query(const char *path, struct watchdog_facts *facts,
                                  struct error *error)
{
	const struct watchdog_record record = read_record();
	struct description found;
	const enum code code = describe_usable(path, &record, &found, error);
	if (code == CODE_OK)
		*facts = found.facts;
	return code;
}

void platform_watchdog_init(struct watchdog_device *device, const char *path)
{
	memset(device, 0, sizeof *device);
	snprintf(device->path, sizeof device->path, "%s", path);
	device->record = read_record();
}

void platform_watchdog_abandon(struct watchdog_device *device)
{
	if (device->is_open)
		close((int)device->handle);
	device->is_open = false;
}

/* Checks that the device resets the host, and supports magic close. Without that, any close stops
 * the device, even the close of a killed process. ipmi_watchdog has it, but announces nothing. */
static enum code check_abilities(const struct watchdog_device *device,
                                 const struct description *found, struct error *error)
{
	struct watchdog_info info = {0};
	if (ioctl((int)device->handle, WDIOC_GETSUPPORT, &info) != 0)
		return fail(error, device->path, "cannot query what the watchdog supports");
	const bool is_ipmi = strcmp(found->facts.identity, IPMI) == 0;
	if (is_ipmi && memcmp(info.identity, IPMI, sizeof IPMI) != 0)
		return error_set(error, CODE_UNSUPPORTED,
		                 "%s: the driver of this watchdog (%.31s) is not supported",
		                 device->path, (const char *)info.identity);
	if ((info.options & WDIOF_ALARMONLY) != 0)
		return refuse_alarm(device->path, found, error);
	if ((info.options & WDIOF_MAGICCLOSE) == 0 && !is_ipmi)
		return error_set(error, CODE_UNSUPPORTED,
		                 "%s: this watchdog (%.31s) stops when the process that feeds it "
		                 "is killed, so it offers no protection",
		                 device->path, (const char *)info.identity);
	return CODE_OK;
}

/* Gives the driver a setting, and returns in *got the one that it has afterwards, which is at most
 * `most`. */
static enum code set(const struct watchdog_device *device, const struct description *found,
                     int wanted, int most, int *got, struct error *error)
{
	*got = wanted;
	/* A device with a fixed timeout refuses the request; what counts is the value read back. */
	const int refused = ioctl((int)device->handle, WDIOC_SETTIMEOUT, got) != 0 ? errno : 0;
	/* ipmi_watchdog would read back a value that the controller has never received. */
	if (refused != 0 && strcmp(found->facts.identity, IPMI) == 0)
		return error_set(error, CODE_SYSTEM,
		                 "%s: cannot reach the management controller: %s", device->path,
		                 strerror(refused));
	if (ioctl((int)device->handle, WDIOC_GETTIMEOUT, got) != 0)
		return fail(error, device->path,
		            "cannot read back the watchdog's timeout after setting it");
	if (*got < 1 || *got > most)
		return error_set(
		    error, CODE_INVALID,
		    "%s: cannot set the watchdog's timeout to %ds: the device reports %ds%s%s",
		    device->path, wanted, *got, refused == 0 ? "" : ": ",
		    refused == 0 ? "" : strerror(refused));
	return CODE_OK;
}

static enum code set_timeout(const struct watchdog_device *device, const struct description *found,
                             struct span timeout, struct span *armed, struct error *error)
{
	const struct watchdog_facts *facts = &found->facts;
	const int wanted = watchdog_pace_setting(found->pace, timeout);
	int got = 0;
	if (wanted == 0)
		return error_set(
		    error, CODE_INVALID,
		    "%s (%s) needs at least %.1fs to reset this host, and only %.1fs are "
		    "allowed (%s): see failoverd-watchdog(7)",
		    device->path, facts->identity, (double)facts->shortest.ns / 1e9,
		    (double)timeout.ns / 1e9, facts->basis);
	const enum code code = set(device, found, wanted, wanted, &got, error);
	if (code == CODE_OK)
		*armed = watchdog_pace_time(found->pace, got);
	return code;
}

enum code platform_watchdog_pet(struct watchdog_device *device, struct error *error)
{
	if (ioctl((int)device->handle, WDIOC_KEEPALIVE, 0) != 0)
		return fail(error, device->path, "cannot feed the device");
	return CODE_OK;
}

enum code platform_watchdog_disarm(struct watchdog_device *device, struct error *error)
{
	struct description found;
	ssize_t written = write((int)device->handle, "V", 1);
	if (written != 1)
		return fail(error, device->path, "cannot stop the device");
	platform_watchdog_abandon(device);
	enum code code = describe(device->path, &device->record, &found, error);
	if (code == CODE_OK && found.facts.is_running)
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
	(void)error_wrap(error, "%s; before that", why.text);
	platform_watchdog_abandon(device);
}

static enum code open_device(struct watchdog_device *device, const struct description *found,
                             struct error *error)
{
	device->handle = open(device->path, O_WRONLY | O_CLOEXEC);
	device->is_open = device->handle >= 0;
	return device->is_open ? check_abilities(device, found, error)
	                       : fail(error, device->path, "cannot open the device");
}

/* A device that is too slow is still opened, which stops it if an earlier worker left it
 * counting. */
enum code platform_watchdog_arm(struct watchdog_device *device, struct span timeout,
                                struct span *armed, struct error *error)
{
	const bool was_open = device->is_open;
	struct description found;
	struct span time = {0};
	enum code code = describe_usable(device->path, &device->record, &found, error);
	if (code == CODE_OK && !was_open)
		code = open_device(device, &found, error);
	if (code == CODE_OK)
		code = set_timeout(device, &found, timeout, &time, error);
	if (code == CODE_OK)
		code = platform_watchdog_pet(device, error);
	if (code != CODE_OK && !was_open && device->is_open)
		undo_open(device, error);
	if (code == CODE_OK)
		*armed = time;
	return code;
}

enum code watchdog_arm_for_trial(struct watchdog_device *device, struct watchdog_record *record,
                                 struct error *error)
{
	struct description found;
	int got = 0;
	enum code code = describe_usable(device->path, &(struct watchdog_record){0}, &found, error);
	if (code != CODE_OK)
		return code;
	const int wanted =
	    found.pace.least_s > WATCHDOG_TRIAL_S ? found.pace.least_s : WATCHDOG_TRIAL_S;
	code = open_device(device, &found, error);
	if (code == CODE_OK)
		code = set(device, &found, wanted, TRIAL_LONGEST_S, &got, error);
	if (code == CODE_OK && got < wanted)
		code = error_set(error, CODE_INVALID,
		                 "%s: the test needs a timeout of %ds, and the device reports %ds",
		                 device->path, wanted, got);
	if (code == CODE_OK)
		code = platform_watchdog_pet(device, error);
	if (code != CODE_OK && device->is_open)
		undo_open(device, error);
	*record = (struct watchdog_record){.setting_s = got};
	memcpy(record->identity, found.facts.identity, sizeof record->identity);
	memcpy(record->machine, found.machine, sizeof record->machine);
	return code;
}
