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
	char identity[64];             /* the device's name, for messages */
	bool is_running;               /* it is counting: armed, or closed without being stopped */
	bool caused_boot;              /* it reset the host; false if the driver does not know */
	struct span shortest, longest; /* time-outs it accepts; 0: unknown */
};

/* Inspects the device without opening it, which would arm it. CODE_NOT_FOUND: no such file.
 * CODE_INVALID: not a watchdog. CODE_UNSUPPORTED: once armed it cannot be stopped, or that is
 * unknown; it must not be used where it is armed only at times. */
enum code platform_watchdog_look(const char *path, struct watchdog_facts *facts,
                                 struct error *error);

struct watchdog_device {
	bool is_open;
	intptr_t handle; /* the system's own */
	char path[CONFIG_PATH_BYTES];
};

/* Touches nothing. */
void platform_watchdog_init(struct watchdog_device *device, const char *path);

/*
 * Opens the device if it is not open, sets its time-out, reads it back, and feeds it. `armed` is
 * what the device reports: at most `timeout`, or the call fails. After a failure it is as before:
 * not open and stopped where it was not open (or the error says that it keeps counting).
 * CODE_EXISTS: another process has it open. CODE_DENIED, CODE_NOT_FOUND, CODE_INVALID: it takes no
 * such time-out. CODE_UNSUPPORTED: it would stop by itself when this process is killed.
 */
enum code platform_watchdog_arm(struct watchdog_device *device, struct span timeout,
                                struct span *armed, struct error *error);
/* The device must be open. */
enum code platform_watchdog_pet(struct watchdog_device *device, struct error *error);
/* Stops it and closes it. CODE_SYSTEM: it counts on, and will reset the host unless it is armed
 * again and fed. */
enum code platform_watchdog_disarm(struct watchdog_device *device, struct error *error);
/* Closes it without stopping it: it keeps counting unless a later worker takes it over. */
void platform_watchdog_abandon(struct watchdog_device *device);

/* The last resort, when something that must end does not. Nothing here waits for what may be the
 * cause, or depends on other threads. */

/*
 * Writes `text` into the file `path` (made if missing, its old content replaced, no link followed)
 * and syncs it. A process of its own does that, for a disk may hang: after `limit` it is not waited
 * for any more. CODE_TIMEOUT: not known to be written. CODE_DENIED, CODE_SYSTEM.
 */
enum code platform_write_before_reboot(const char *path, const char *text, struct span limit,
                                       struct error *error);

enum { PLATFORM_REBOOT_MS = 1000 };

/*
 * Reboots this host now; returns only when that is not possible: CODE_DENIED, CODE_SYSTEM. Nothing
 * is stopped and no file system is synced before: to sync waits for the disks, and one that hangs
 * may be why this was called. In a container it is the container that ends. Where the orderly call
 * itself hangs, because a driver does, the host is reset without it after
 * PLATFORM_REBOOT_MS.
 */
enum code platform_reboot_now(struct error *error);
