/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which members may use the votes of a passive witness. These functions change nothing.
 */
#pragma once

#include <stdint.h>

#include "proto/state/member_state.h"

/* Returns whether the votes that were read last are unused, or for this member's generation. */
bool claimants_include_self(const struct member *m);
/* Returns whether those votes are for later generations of this member's force only. */
bool claimants_are_later(const struct member *m);
/* Returns the value of witness_votes.voters for a write of this member; never 0. */
uint64_t claimants_wanted(const struct member *m);
/* Returns whether this member may use those votes, and would write another value into them. */
bool claimants_are_outdated(const struct member *m);
