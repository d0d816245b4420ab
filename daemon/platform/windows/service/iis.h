/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Presents IIS sites and application pools as units of service_manager.h. All functions but
 * iis_is_unit block, and need administrator rights.
 */
#pragma once

#include <windows.h>

#include "daemon/platform/service_manager.h"

/* Returns whether the name denotes an IIS unit. The other functions accept only such names. */
bool iis_is_unit(const char *unit);
/* Queries the unit, and fills in the state, the state's text and the stop timeout of `view`. */
enum code iis_query(SC_HANDLE manager, const char *unit, struct service_view *view,
                    struct error *error);
/* Starts or stops the unit. The change may still be in progress on return. */
enum code iis_order(SC_HANDLE manager, const char *unit, bool is_start, struct error *error);
/* Finds out whether IIS starts the unit automatically. *is_automatic is true if that is unknown. */
enum code iis_is_automatic(const char *unit, bool *is_automatic, struct error *error);
/* Turns off the unit's automatic start, as services_fix does. `changed` may be NULL. */
enum code iis_set_manual(const char *unit, void (*changed)(const char *unit, const char *how),
                         struct error *error);
