/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The heartbeat interval, and whether the voters answer in time.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

struct span pace_of(const struct member *m, struct instant now);
/* Returns the time from the last heartbeat to the next: pace_of, or a little less in order to keep
 * step with the other members. */
struct span pace_in_step(const struct member *m, struct instant now);
/* Whether a lease of this member can be renewed in time, as far as is known. */
bool pace_holds_lease(const struct member *m, struct instant now);
/* Returns true if the round trip to `peer` is short enough for its vote to renew a lease in
 * time. */
bool pace_is_near(const struct member *m, uint8_t peer);
/* Returns the time that distant voters add to the bound on a takeover by this member: two round
 * trips, if those do not fit into the heartbeat that the bound allows for them. */
struct span pace_distance(const struct member *m, struct instant now);
void pace_update(struct step *step);
/* Called when the lease of this member's claim has expired. Sets a back-off if the lease was
 * short-lived. */
void pace_lease_lost(struct step *step, uint8_t role);
/* Returns true if a change may be sent before the next heartbeat is due. Otherwise the step wakes
 * up when the change may be sent. */
bool pace_may_hurry(struct step *step);
