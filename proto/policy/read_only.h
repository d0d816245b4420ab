/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Where a role with `with_replica` may run, and where it prefers to. `role` is any role of the
 * setup; its source is the role that the key names.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* The primary ranks below a replica, but not below one on which a ranking probe fails. */
enum { PENALTY_OF_PRIMARY = 1 };

/* Returns the source of `role`, or ROLES_MAX if it has none. */
uint8_t read_only_source(const struct setup *setup, uint8_t role);
/* Judges the local copy of the source. Call it in every step, before the role's election. */
void read_only_update(struct step *step, uint8_t role);
/* Whether the local copy of the source keeps the role from this node. */
bool read_only_is_barred(const struct member *m, uint8_t role);
/* Returns PENALTY_OF_PRIMARY if `node` owns the source, and otherwise 0. */
uint16_t read_only_penalty(const struct member *m, uint8_t role, uint8_t node);
/* How long a replica must be current before it gets the role from the primary, and how long it may
 * be disconnected before it loses the role. It is 0 without a source. */
struct span read_only_delay(const struct setup *setup, uint8_t role);
