/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resetting this host: by a watchdog device that is not fed in time, or by an immediate reboot.
 * daemon/enforce/ decides when. Nothing here allocates or logs; a device may block for some
 * milliseconds.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct watchdog_facts {
	char identity[64]; /* the device's name, for messages */
	bool is_running;   /* the device is counting: armed, or closed without being stopped */
	bool caused_boot;  /* the device reset the host; false if the driver does not know */
	struct span shortest, longest; /* the range of timeouts that it accepts; 0 if unknown */
};

/* Inspects the device without opening it, which would arm it. Returns CODE_NOT_FOUND if there is no
 * such file, and CODE_INVALID if it is not a watchdog. Returns CODE_UNSUPPORTED if the device
 * cannot be stopped once armed, or that is unknown; such a device must not be used where it is
 * armed only at times. */
enum code platform_watchdog_query(const char *path, struct watchdog_facts *facts,
                                  struct error *error);

struct watchdog_device {
	bool is_open;
	intptr_t handle; /* the system's handle of the open device */
	char path[CONFIG_PATH_BYTES];
};

/* Initializes *device without touching the watchdog itself. */
void platform_watchdog_init(struct watchdog_device *device, const char *path);

/*
 * Opens the device if it is not open, sets its timeout, reads the timeout back, and feeds the
 * device. *armed is what the device reports: at most `timeout`, or the call fails. After a failure,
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
