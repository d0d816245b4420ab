/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Takes back renewals that an owner has never heard of.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* As an owner: whether its pages say `expired` of the role. */
bool retract_is_offered(const struct member *m, uint8_t role, struct instant now);

/* As a voter: `bid` was granted or renewed; `before` is the vote as it was. */
void retract_note_vote(struct role *role, const struct voter *before, const struct bid *bid);
/* The clock of this member is corrected by so much, in either direction. */
void retract_note_correction(struct member *m, struct instant now, struct span by);
/* The newest report of `peer` on the role has arrived, on a page that echoes what this member sent
 * at `echoed`; INSTANT_PAST: it echoes nothing. */
void retract_hear(struct step *step, uint8_t role, uint8_t peer, struct instant echoed);
/* `page` says that its sender has no claim to the role. */
void retract_hear_none(struct step *step, uint8_t role, const struct heartbeat *page);
/* In every step, for each role. */
void retract_update(struct step *step, uint8_t role);
