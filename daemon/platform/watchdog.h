/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide, part six: a watchdog device, which resets the host unless
 * it is fed in time. Knows nothing of when that is right (daemon/enforce/watchdog_rules.h).
 * Nothing here allocates, logs or blocks, except that a device may take some milliseconds.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct watchdog_facts {
	char identity[64]; /* the name of the device, for people */
	bool is_running;   /* it counts: somebody armed it, or let it go without stopping it */
	bool caused_boot;  /* it reset the host; false if its driver cannot tell */
	struct span shortest, longest; /* time-outs it takes; 0: it does not tell */
};

/*
 * Looks at the device without opening it, because to open is to arm. CODE_NOT_FOUND: no such file.
 * CODE_INVALID: not a watchdog. CODE_UNSUPPORTED: once armed it cannot be stopped, or
 * the system does not tell; it must not be used where it is to be armed only at times.
 */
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
 * what the device says: at most `timeout`, or the call fails. After a failure it is as before: not
 * open and stopped where it was not open (or the sentence says that it counts on). CODE_EXISTS:
 * somebody else has it open. CODE_DENIED, CODE_NOT_FOUND, CODE_INVALID: it takes no such time-out.
 * CODE_UNSUPPORTED: it would stop by itself when this process is killed.
 */
enum code platform_watchdog_arm(struct watchdog_device *device, struct span timeout,
                                struct span *armed, struct error *error);
/* The device must be open. */
enum code platform_watchdog_pet(struct watchdog_device *device, struct error *error);
/* Stops it and closes it. CODE_SYSTEM: it counts on, and will reset the host unless it is armed
 * again and fed. */
enum code platform_watchdog_disarm(struct watchdog_device *device, struct error *error);
/* Lets it go as it is: it counts on, for a later incarnation of the daemon to take over or for
 * nobody. */
void platform_watchdog_abandon(struct watchdog_device *device);

/* --- reboot:
 * What an operating system must provide, part seven: the end of this host. For the moment when
 * something does not go away although it must: nothing here waits for what may be the very cause.
 * Nothing allocates, logs or rests on other threads.
 */

/*
 * Writes `text` into the file `path` (made if missing, its old content replaced, no link followed)
 * and syncs it. A process of its own does that, for a disk may hang: after `limit` it is not waited
 * for any more. CODE_TIMEOUT: not known to be written. CODE_DENIED, CODE_SYSTEM.
 */
enum code platform_last_words(const char *path, const char *text, struct span limit,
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
