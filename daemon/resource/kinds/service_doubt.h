/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether killing ends a service, and whether its work may continue after its manager has stopped
 * it. For actions, which learn from their environment what the daemon remembers.
 */
#pragma once

#include "daemon/platform/service_manager.h"

/* Returns the stop timeout of a service that only its stop command can end, or 0 if killing is
 * enough. The daemon may remember a stop command that the manager has forgotten. */
struct span doubt_stop_limit(const struct service_view *view);
/* Returns whether the service's work may continue although the manager considers it down. A unit
 * reset ends that doubt only if no daemon waits for the stop command. */
bool doubt_may_run(const struct service_view *view);
/* Returns whether the service needs a stop command that is not known to have been tried. */
bool doubt_owes_stop(const struct service_view *view);
/* Returns whether the service may still run, and no stop by the daemon can change that. */
bool doubt_is_final(const struct service_view *view);
const char *doubt_reason(const struct service_view *view);
