/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Makes systemd leave a unit to the daemon when the host shuts down. All functions block, and
 * return a negative errno on failure. Private to the Linux platform.
 */
#pragma once

#include <stdbool.h>

#include "daemon/platform/linux/sd_bus.h"

/* -ELOOP: the unit is ordered after failoverd.service, so it cannot outlast it. `is_trial`: changes
 * nothing, but needs the same permission. */
int unit_shutdown_order(const struct sd_bus_api *api, sd_bus *bus, const char *unit, bool is_trial,
                        sd_bus_error *refusal);
/* Lets the stop job at this object path run if it waits for the daemon to exit: returns 1. */
int unit_shutdown_unblock(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
                          const char *job);
