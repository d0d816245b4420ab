/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources with `everywhere = yes` run on every node of their roles. On each node they form one
 * more role, which needs no lease and which the member never hears of: the implicit role. It shares
 * each of them with the roles that list it; see daemon/resource/engine/shared.h.
 */
#pragma once

#include "config/config.h"

enum { EVERYWHERE_MAX = 32 }; /* in one file */
enum { EVERYWHERE_EPOCH = 1 };

/* Whether that is the name of the implicit role. No [role] can have it. */
bool everywhere_is_role(const char *name);
/* Whether a role of this node lists such a resource. */
bool everywhere_is_used(const struct config *config);
/* Whether it has the implicit role, or room for it. If not, nothing is adopted for that role. */
bool everywhere_has_room(const struct setup *setup);
/* Appends the implicit role, with the resources of those `roles` (bits) that list this node. False:
 * there is no room for another role. */
bool everywhere_add_role(struct config *config, uint64_t roles);
