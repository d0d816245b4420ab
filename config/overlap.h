/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds out whether a resource can still run when another node starts it. After a lease has
 * expired, the other nodes wait only for `release`. That is enough for a resource that killing
 * stops, but not for one that only its stop command stops, such as a mount, a container or a guest.
 */
#pragma once

#include "config/config.h"
#include "config/rules.h"

enum { OVERLAP_TEXT_BYTES = 256 };

/*
 * Returns true, with a sentence that names the remedies, if only its stop command stops the
 * resource, and the configuration neither rules out nor accepts the overlap. For a service, only
 * the host knows whether the stop command is needed: `unit_stop` is the unit's stop timeout if so,
 * and otherwise 0.
 */
bool overlap_find(const struct config *config, const struct config_resource *resource,
                  struct span unit_stop, char text[OVERLAP_TEXT_BYTES]);

/* Rules that refuse a stop which is known to leave the resource running. */
extern const struct rule overlap_rules[];
