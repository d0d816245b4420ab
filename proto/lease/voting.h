/* SPDX-License-Identifier: Apache-2.0 */
/*
 * This member's votes, role by role.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

void voting_hear(struct step *step, uint8_t role, uint8_t peer);
void voting_self(struct step *step, uint8_t role);
/* Returns whether the newest page of `peer` is fresh, and shows it as the owner at an epoch not
 * seen yet. */
bool voting_is_new_owner(const struct step *step, uint8_t role, uint8_t peer);
/* Returns the set of seekers that wait for this vote, if the vote is free now. Call it in every
 * step, and pick one seeker for voting_grant at once, so that a takeover costs one hop after the
 * old promise ends. */
uint16_t voting_update(struct step *step, uint8_t role);
void voting_grant(struct step *step, uint8_t role, uint8_t peer);
/* Handles a page on which `claimant` has no claim. Returns true if that has freed the vote; the
 * caller decides whether other members are informed at once. */
bool voting_none(struct step *step, uint8_t role, uint64_t claimant, struct stamp sent);
/* Applies a power-off report to this member's vote. Returns true if the report freed the vote. */
bool voting_off(struct step *step, uint8_t role, const struct fence_news *news);
