/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What starts and stops a unit apart from the daemon. Implemented in service_undo.c and
 * service_check.c.
 */
#pragma once

#include "daemon/platform/service_check.h"

/* Writes what an administrator has to do so that `wanted_by` no longer starts `unit`. That depends
 * on where the unit comes from: `systemctl disable` succeeds without any effect on most units that
 * are generated, or that are not enabled. `wanted_by` is empty for a socket or a timer. Blocks for
 * at most six times SERVICES_WAIT_S. */
void unit_start_remedy(const char *unit, const char *wanted_by, char out[SERVICE_REMEDY_BYTES]);

/* As services_named, for the units that the command stops. */
void units_stopped_by(const struct command *command, void (*found)(void *context, const char *name),
                      void *context);
