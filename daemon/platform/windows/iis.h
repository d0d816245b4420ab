/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sites and application pools of IIS as units of service_manager.h. All but iis_is_unit block, and
 * need an administrator.
 */
#pragma once

#include <stdbool.h>
#include <windows.h>

#include "daemon/platform/service_manager.h"

/* By its name; the other functions accept only these. */
bool iis_is_unit(const char *unit);
/* Sets the state, its text and the stop time-out. */
enum code iis_look(SC_HANDLE manager, const char *unit, struct service_view *view,
                   struct error *error);
/* Starts or stops it; that may still be under way afterwards. */
enum code iis_order(SC_HANDLE manager, const char *unit, bool is_start, struct error *error);
/* Whether IIS starts it by itself. True if that is unknown. */
enum code iis_is_automatic(const char *unit, bool *is_automatic, struct error *error);
/* As services_fix; `changed` may be NULL. */
enum code iis_set_manual(const char *unit, void (*changed)(const char *unit, const char *how),
                         struct error *error);
