/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When the members may rebuild the record of a passive witness. These functions change nothing.
 * `witness` is an index in setup.members, and `role` an index in member.roles.
 */
#pragma once

#include <stdint.h>

#include "proto/state/member_state.h"

/* Returns whether this member has stored everything about the role that the witness may have
 * lost. */
bool rebuild_knows_role(const struct member *m, uint8_t witness, uint8_t role, struct instant now);
/* Returns whether the witness's record was reset, and is still to be declared complete. */
bool rebuild_is_pending(const struct member *m);
/* Returns whether this member may declare the record complete now. If so, *roles is set to the
 * roles, a bit for each, that need a free entry in the same write. */
bool rebuild_can_complete(const struct member *m, uint8_t witness, struct instant now,
                          uint64_t *roles);
