/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resetting this host: by a watchdog device that is not fed in time, or by an immediate reboot.
 * daemon/enforce/ decides when. Nothing here allocates or logs; a device may block for some
 * milliseconds.
 *
 * Every time here is a real time from the last feeding to the reset, at the latest. It is not the
 * number that the driver is given or reports, because some devices count that number twice. A
 * device may fire earlier, but not before a third of the time has passed.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

/* Why a device is believed to fire in time. */
enum watchdog_trust {
	WATCHDOG_ASSUMED,  /* an unknown driver is taken for one with two stages */
	WATCHDOG_KNOWN,    /* the driver's behaviour is known */
	WATCHDOG_MEASURED, /* platform_watchdog_fire has seen it reset this host */
};

/* What platform_watchdog_fire has found; all zero if it has not run. Stored as it is, in the byte
 * order of this host. */
struct watchdog_record {
	char identity[64];
	char machine[256]; /* names the board and the version of its firmware, if they are known */
	int32_t setting_s; /* the number that the driver was given */
	int32_t reset_ms;  /* when the host was reset; negative if it was not */
};

struct watchdog_facts {
	char identity[64]; /* the device's name, for messages */
	bool is_running;   /* the device is counting: armed, or closed without being stopped */
	bool caused_boot;  /* the device reset the host; false if the driver does not know */
	struct span shortest, longest; /* the range of timeouts that it accepts; 0 if unknown */
	enum watchdog_trust trust;
	char basis[128]; /* `trust` in words, for messages */
};

/* Inspects the device without opening it, which would arm it. Returns CODE_NOT_FOUND if there is no
 * such file, and CODE_INVALID if it is not a watchdog. Returns CODE_UNSUPPORTED if the device
 * cannot be stopped once armed, or that is unknown; such a device must not be used where it is
 * armed only at times. Also returns CODE_UNSUPPORTED if the device does not reset the host. Reads
 * the host's watchdog_record from the disk. */
enum code platform_watchdog_query(const char *path, struct watchdog_facts *facts,
                                  struct error *error);

struct watchdog_device {
	bool is_open;
	intptr_t handle; /* the system's handle of the open device */
	char path[CONFIG_PATH_BYTES];
	struct watchdog_record record;
};

/* Initializes *device without touching the watchdog itself. Reads the host's watchdog_record, so
 * that no later call on the device waits for a disk. */
void platform_watchdog_init(struct watchdog_device *device, const char *path);

/*
 * Opens the device if it is not open, sets its timeout, reads the timeout back, and feeds the
 * device. *armed is the time to the reset: at most `timeout`, or the call fails. After a failure,
 * a device that was not open is closed and stopped again, or the error says that it keeps counting.
 * Returns CODE_EXISTS if another process has the device open, CODE_INVALID if it does not accept
 * the timeout, and CODE_UNSUPPORTED if it would stop by itself when this process is killed; may
 * also return CODE_DENIED or CODE_NOT_FOUND.
 */
enum code platform_watchdog_arm(struct watchdog_device *device, struct span timeout,
                                struct span *armed, struct error *error);
/* Feeds the watchdog device, which must be open. */
enum code platform_watchdog_pet(struct watchdog_device *device, struct error *error);
/* Stops and closes the device. CODE_SYSTEM means that it keeps counting, and will reset the host
 * unless it is armed again and fed. */
enum code platform_watchdog_disarm(struct watchdog_device *device, struct error *error);
/* Closes the device without stopping it: it keeps counting unless a later worker takes it over. */
void platform_watchdog_abandon(struct watchdog_device *device);

/*
 * Lets the device reset this host, and keeps writing the time that has passed into the host's
 * watchdog_record. Syncs all disks first, and ignores requests to terminate. Returns only if the
 * test fails, with the device stopped; CODE_TIMEOUT means that the device has not fired, which is
 * recorded too.
 */
enum code platform_watchdog_fire(const char *path, struct error *error);

/* Rebooting is the last resort when something that must stop does not. The reboot functions neither
 * wait for what may be the cause, nor depend on other threads. */

/*
 * Writes `text` into the file `path` (created if missing, its old content replaced, no link
 * followed) and syncs it. A separate process does that, because a disk may hang, and the call stops
 * waiting after `limit`. CODE_TIMEOUT means that the text may not have been written; may also fail
 * with CODE_DENIED or CODE_SYSTEM.
 */
enum code platform_write_before_reboot(const char *path, const char *text, struct span limit,
                                       struct error *error);

enum { PLATFORM_REBOOT_MS = 1000 };

/*
 * Reboots this host now; returns CODE_DENIED or CODE_SYSTEM only if that is not possible. Nothing
 * is stopped and no file system is synced first: syncing waits for the disks, and a hung disk may
 * be the reason for the reboot. In a container, only the container ends. If the orderly reboot
 * itself hangs in a driver, the host is reset without it after PLATFORM_REBOOT_MS.
 */
enum code platform_reboot_now(struct error *error);
