/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Takes back renewals that an owner has never heard of.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Returns whether this member, as an owner, says `expired` for the role on its pages. */
bool retract_is_offered(const struct member *m, uint8_t role, struct instant now);

/* Records that this voter has granted or renewed `bid`; `before` is the previous vote. */
void retract_note_vote(struct role *role, const struct voter *before, const struct bid *bid);
/* Records that this member's clock is corrected by `by`, in either direction. */
void retract_note_correction(struct member *m, struct instant now, struct span by);
/* Processes the newest report of `peer` on the role. The report's page echoes what this member sent
 * at `echoed`, which is INSTANT_PAST if the page echoes nothing. */
void retract_hear(struct step *step, uint8_t role, uint8_t peer, struct instant echoed);
/* Processes a page that says that its sender has no claim to the role. */
void retract_hear_none(struct step *step, uint8_t role, const struct heartbeat *page);
/* Makes a heartbeat due when a shortened promise ends. Call it in every step, for each role. */
void retract_update(struct step *step, uint8_t role);
