/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Colocation, anti-affinity, ordering and capacity on one node.
 */
#pragma once

#include <stdint.h>

#include "proto/base/constraint.h"
#include "proto/policy/scheduler.h"
#include "proto/state/step.h"

/* Fixes the order in which a new member decides about its roles; see scheduler_order. */
void placement_begin(struct member *m);
/* Returns the set of roles that come before `role` in the scheduler's order. */
uint64_t placement_earlier(const struct member *m, uint8_t role);

/* Returns the constraint that keeps `role`, an index in the setup, from `member`, as far as that
 * member's claims show. This member acts on the result only for itself; for other members the
 * result only explains what they report. */
struct constraint placement_forbids(const struct member *m, uint8_t role, uint8_t member);
/* Returns a constraint that names a role which `role` starts after and which is up nowhere, or
 * CONSTRAINT_NONE. */
struct constraint placement_starts_after(const struct member *m, uint8_t role);
/* Returns what a role that this member owns has to wait for before its resources start. Logs a wait
 * that may be long, and a wait that times out. */
struct constraint placement_waits_for(struct step *step, uint8_t role);
/* Returns true if a follower of `role` is up on this node, and so has to stop before `role`
 * does. */
bool placement_is_needed(const struct member *m, uint8_t role);
/* Returns true if `member` has any claim to `role`, according to its last report. */
bool placement_is_claimed(const struct member *m, uint8_t role, uint8_t member);
/* Adds to *to how firmly `role` holds its place on `member`, which claims the role. */
void placement_add_stickiness(const struct member *m, uint8_t role, uint8_t member,
                              struct stickiness *to);
/* Returns true if `role` has failed on `member` so often that no other role is stopped to make room
 * for it there. */
bool placement_is_broken(const struct member *m, uint8_t role, uint8_t member);
