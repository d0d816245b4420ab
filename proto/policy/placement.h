/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Colocation, anti-affinity, ordering and capacity on one node.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/constraint.h"
#include "proto/policy/scheduler.h"
#include "proto/state/step.h"

/* Fixes the order in which a new member decides about its roles; see scheduler_order. */
void placement_begin(struct member *m);
/* Those before `role` in it, as a set. */
uint64_t placement_earlier(const struct member *m, uint8_t role);

/* What keeps `role` of setup from `member`, as far as that member's claims show. This member
 * decides by it about itself alone; of others it only explains what they say. */
struct constraint placement_forbids(const struct member *m, uint8_t role, uint8_t member);
/* A role that is up nowhere, and after which `role` starts. */
struct constraint placement_starts_after(const struct member *m, uint8_t role);
/* What a role that this member owns waits for before its resources start. Logs a wait that may be
 * long, and one that times out. */
struct constraint placement_waits_for(struct step *step, uint8_t role);
/* Whether a role is up here that is only where `role` is: it is stopped before. */
bool placement_is_needed(const struct member *m, uint8_t role);
/* Whether `member` has any claim to `role`, as it last said. */
bool placement_is_claimed(const struct member *m, uint8_t role, uint8_t member);
/* Adds how firmly `role` holds `member`, which claims it. */
void placement_add_stickiness(const struct member *m, uint8_t role, uint8_t member,
                              struct stickiness *to);
/* Whether `role` has failed on `member` so often that no other role is stopped for it there. */
bool placement_is_broken(const struct member *m, uint8_t role, uint8_t member);
