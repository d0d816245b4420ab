/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Follows a service on a host where it should not run, in a process of its own as the acts of
 * acts.h; and reads the lines that this prints. Gives no orders, and so needs no rights.
 */
#pragma once

#include "daemon/resource/service/acts.h"

enum service_sight {
	SIGHT_UNKNOWN, /* the manager does not answer */
	SIGHT_DOWN,
	SIGHT_DOUBTFUL, /* its stop command failed, so its work may continue */
	SIGHT_STOPPING,
	SIGHT_STARTING,
	SIGHT_UP, /* or its manager is about to restart it, or has left processes of it behind */
};

/* Prints "WORD: TEXT" for each change, and at least every ten seconds. Returns only when standard
 * output is closed. */
enum service_result service_standby(const char *name);
/* Any other line is SIGHT_UNKNOWN. */
enum service_sight service_sight_read(const char *line);
