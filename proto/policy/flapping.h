/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Roles that fail over more often than `failover_limit` allows.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* The owner at that epoch has released the role because it could not run there. */
void flapping_lose(struct role *role, uint64_t epoch);
/* A member owns the role at a later epoch than all before it; to be called before role_set_owner.
 */
void flapping_see_owner(struct step *step, uint8_t role, uint64_t owner);
/* Whether this node has to leave the role without an owner for now. */
bool flapping_holds_back(struct step *step, uint8_t role);
/* How long a node would wait with the role if its owner were lost now. */
struct span flapping_wait(const struct member *m, uint8_t role, struct instant now);
