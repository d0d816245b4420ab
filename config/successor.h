/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether an edited configuration can still deal with a resource that may run without its role.
 */
#pragma once

#include "config/config.h"

/* Returns true if a role of `after` has a resource, under any name, with the same unit or status
 * command. */
bool successor_can_find(const struct config *after, const struct config_resource *resource);
/* Returns true if a role of `after` has the resource's stop command, or one that replaces it. */
bool successor_can_stop(const struct config *after, const struct config_resource *resource);
