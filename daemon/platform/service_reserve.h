/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reserves the services of roles for the daemon, so that the host does not start them on a standby.
 * A service manager that runs generators gets drop-ins from one, at boot too. Elsewhere the daemon
 * changes the settings of each service. All functions block.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/error.h"

/* The configurations that the daemon may be using, each with the values of this host applied. */
struct reserving {
	const struct config *configs[2];
	size_t count;
};

/* Writes the drop-ins into a generator's output directory. */
enum code reservations_write(const struct reserving *reserving, const char *directory,
                             struct error *error);
/* Returns false if the service manager has other drop-ins than reservations_write would write. */
bool reservations_are_current(const struct reserving *reserving);
/* Makes the service manager run its generators again. Stops and restarts nothing. Returns false if
 * this user may not do that, or if this host has no generator. */
bool reservations_renew(void);

enum {
	RESERVED_START = 1 << 0,    /* only the owner of the unit's role can start the unit */
	RESERVED_CHILDREN = 1 << 1, /* a stop of the unit ends all its processes */
};

/* Returns the RESERVED_ flags that hold for the unit while the daemon uses this configuration. */
unsigned reservations_of(const struct config *config, const char *unit);

/* Removes the settings by which the host would start the service, on a system that has no
 * generator, and prints each change. Failures are left to `check`. */
void service_reserve(const char *name);
/* On such a system, makes the host refuse every start of the service but the daemon's next one, or
 * ends that refusal for good. Stops nothing. After a failure, a start is still found as a stray. */
void service_bar(const char *name, bool is_barred);

/* Returns CODE_DENIED, with the remedies, if the service would keep running after the death of the
 * whole daemon, on a system that has no watchdog for that case. `guard` is the daemon's process;
 * 0 stands for the daemon that has started this process, or else for the installed one. */
enum code service_check_outliving(const char *name, int64_t guard, struct error *error);
