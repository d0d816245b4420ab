/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides where a role with `with_replica` may run, and where it prefers to run. `role` is any role
 * of the setup; its source is the role that `with_replica` names.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* The penalty of the node with the primary. That node ranks below a replica, but not below a
 * replica on which a ranking probe fails. */
enum { PENALTY_OF_PRIMARY = 1 };

/* Returns the role that the with_replica key of `role` names, or ROLES_MAX if there is none. */
uint8_t read_only_source(const struct setup *setup, uint8_t role);
/* Judges whether the local copy of the role's with_replica source is current. Call it in every
 * step, before the role's election. */
void read_only_update(struct step *step, uint8_t role);
/* Returns true if the local copy of the role's with_replica source keeps the role from this
 * node. */
bool read_only_is_barred(const struct member *m, uint8_t role);
/* Returns PENALTY_OF_PRIMARY if `node` owns the role's with_replica source, and otherwise 0. */
uint16_t read_only_penalty(const struct member *m, uint8_t role, uint8_t node);
/* Returns how long a replica must be current before it gets the role from the primary, and how long
 * it may be disconnected before it loses the role. Returns 0 for a role without with_replica. */
struct span read_only_delay(const struct setup *setup, uint8_t role);
