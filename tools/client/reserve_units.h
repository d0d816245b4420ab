/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the reservations of units (service_reserve.h) in step with the configuration in use.
 */
#pragma once

#include "daemon/main/options.h"

/* Returns whether the generator serves a daemon with this run directory. It knows only the default
 * places, and needs the key file to tell which member this host is. */
bool reserve_units_applies(const char *run_dir);
/* Returns false if the service manager has outdated reservations. Blocks. */
bool reserve_units_is_current(const char *run_dir);
/* Renews outdated reservations, if this user may. Blocks. */
void reserve_units_update(const char *run_dir);
