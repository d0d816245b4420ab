/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources with `everywhere = yes` run on every node of their roles. They need no lease.
 * Their commands and run records have a reserved name and epoch in place of those of a role.
 */
#pragma once

#include "config/config.h"

enum { EVERYWHERE_MAX = 32 }; /* in one file */
enum { EVERYWHERE_EPOCH = 1 };
#define EVERYWHERE_ROLE "everywhere"

/* Whether the name is EVERYWHERE_ROLE. No [role] can have it. */
bool everywhere_is_role(const char *name);
/* Whether a role of this node lists such a resource. */
bool everywhere_is_used(const struct config *config);
