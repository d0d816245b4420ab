/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether the configuration and the daemon's own unit give a unit the time that it asks for.
 */
#pragma once

#include "daemon/check/report.h"

/* Whether the daemon's own unit allows for the stops of all resources of the role, one after the
 * other. */
void service_check_role_times(struct check *check, uint8_t role);

/* --- check:
 * What a resource of type `service` needs of its unit, for `failoverd check`.
 */

void service_check(struct check *check, const struct config_resource *config);
