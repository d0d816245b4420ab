/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The heartbeat interval, and whether the voters answer in time.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

struct span pace_of(const struct member *m, struct instant now);
/* From the last heartbeat to the next: that, or a little less to keep step with the others. */
struct span pace_in_step(const struct member *m, struct instant now);
/* Whether a lease of this member can be renewed in time, as far as is known. */
bool pace_holds_lease(const struct member *m, struct instant now);
/* The same of the vote of one peer. */
bool pace_is_near(const struct member *m, uint8_t peer);
/* What distant voters add to the bound on a takeover by this member: two round trips, if these do
 * not fit into the heartbeat that the bound allows for them. */
struct span pace_distance(const struct member *m, struct instant now);
void pace_update(struct step *step);
/* The lease of this member's claim is over. */
void pace_lease_lost(struct step *step, uint8_t role);
/* Whether what changed may be said before the next heartbeat is due; else the step wakes when. */
bool pace_may_hurry(struct step *step);
