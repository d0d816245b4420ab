/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which processes of a unit belong to its ExecStop= and ExecStopPost=. Reads only what every user
 * may read, so it works while systemd hangs. Allocates nothing. Private to the Linux platform.
 */
#pragma once

#include <stdbool.h>

#include "daemon/platform/service_mark.h"

/* Whether the mark is of the present run of the unit. A unit that has ended, or was started again
 * since, has no stop commands to spare. */
bool stop_commands_are_possible(const char *unit, struct service_mark mark);
/* If so: whether this process of the unit is one of them, or was started by one. */
bool stop_commands_include(struct service_mark mark, long pid);
