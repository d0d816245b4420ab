/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether a resource can still run when another node starts it. After a lease has expired, the
 * other nodes wait only for `release`. That is enough for what killing ends, but not for what only
 * a stop command ends, such as a mount, a container or a guest.
 */
#pragma once

#include "config/config.h"

enum { OVERLAP_TEXT_BYTES = 256 };

/*
 * Returns true, with a sentence that names the remedies, if only its stop command ends the
 * resource, and the configuration neither rules out nor accepts the overlap. Only the host knows
 * the former of a service: `unit_stop` is the stop time-out of a unit that needs its stop command,
 * and otherwise 0.
 */
bool overlap_find(const struct config *config, const struct config_resource *resource,
                  struct span unit_stop, char text[OVERLAP_TEXT_BYTES]);
