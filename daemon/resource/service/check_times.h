/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether the configuration and the daemon's own unit give a unit the time that it asks for.
 */
#pragma once

#include "daemon/resource/check/check.h"

/* Asks the service manager, and blocks meanwhile. Says nothing if there is no answer. */
void service_check_times(struct check *check, const struct config_resource *config);
/* Whether the daemon's own unit allows for the stops of all resources of the role, one after the
 * other. */
void service_check_role_times(struct check *check, uint8_t role);
