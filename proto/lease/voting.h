/* SPDX-License-Identifier: Apache-2.0 */
/*
 * This member's votes: what voting.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

void ballot_hear(struct step *step, uint8_t role, uint8_t peer);
void ballot_self(struct step *step, uint8_t role);
/* Whether the newest page of `peer` is fresh, and shows it as the owner at an epoch not seen
 * yet. */
bool ballot_is_new_owner(const struct step *step, uint8_t role, uint8_t peer);
/* In every step. Returns the seekers that wait for this vote if it is free now, as a set. The
 * caller picks one for ballot_grant at once, so that a takeover costs one hop after the old promise
 * ends. */
uint16_t ballot_update(struct step *step, uint8_t role);
void ballot_grant(struct step *step, uint8_t role, uint8_t peer);
/* True: that has freed the vote. The caller decides whether others hear it at once. */
bool ballot_none(struct step *step, uint8_t role, uint64_t claimant, struct stamp said);
/* True if that freed this vote. */
bool ballot_off(struct step *step, uint8_t role, const struct fence_news *news);
