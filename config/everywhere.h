/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources with `everywhere = yes` run on every node of their roles. They need no lease.
 * Their commands and run records have a reserved name and epoch in place of those of a role.
 */
#pragma once

#include "config/config.h"

enum { EVERYWHERE_MAX = 32 }; /* the most resources with everywhere = yes in one file */
enum { EVERYWHERE_EPOCH = 1 };
#define EVERYWHERE_ROLE "everywhere"

/* Returns true if the name is EVERYWHERE_ROLE, which no [role] section can have. */
bool everywhere_is_role(const char *name);
/* Returns true if a role of this node lists a resource with everywhere = yes. */
bool everywhere_is_used(const struct config *config);
