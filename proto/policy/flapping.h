/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Roles that fail over more often than `failover_limit` allows.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Records that the owner at `epoch` released the role because the role could not run there. */
void flapping_lose(struct role *role, uint64_t epoch);
/* Counts a failover when `owner` owns the role at a later epoch than all earlier owners. Call it
 * before role_set_owner. */
void flapping_see_owner(struct step *step, uint8_t role, uint64_t owner);
/* Returns true if failover_limit makes this node leave the role without an owner for now. */
bool flapping_holds_back(struct step *step, uint8_t role);
/* Returns how long failover_limit would delay a takeover if the role's owner were lost now. */
struct span flapping_wait(const struct member *m, uint8_t role, struct instant now);
