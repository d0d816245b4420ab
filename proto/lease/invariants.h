/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks the invariants that hold between two steps, and for the memory that one process leaves to
 * the next. The checks name the first broken invariant, and repair nothing.
 */
#pragma once

#include "proto/lease/voter.h"
#include "proto/state/member_state.h"
#include "proto/state/snapshot_state.h"

/* Returns the name of the first invariant that the vote breaks at `now`, or NULL if all hold. */
const char *voter_check(const struct voter *voter, struct instant now);

/* Returns the name of the first invariant that the member breaks after a step, or NULL. */
const char *member_check(const struct member *m);

/* Checks kept memory before it is given to member_init at `now`. Returns the name of the first
 * broken invariant, or NULL if all hold. */
const char *kept_check(const struct kept *kept, struct instant now);
