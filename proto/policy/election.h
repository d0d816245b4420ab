/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The election policy for one role that lists this member as a node.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Requests votes if it is this member's turn. Call it in every step, before claim_renew. */
void election_seek(struct step *step, uint8_t role);
/* Acquires the role, withdraws, starts the role or releases it, as due. Call it after
 * claim_renew. */
void election_update(struct step *step, uint8_t role);
/* Records a finished release, and sets the pause before the next candidacy. Call it after
 * claim_released. */
void election_released(struct step *step, uint8_t role);
/* Hands the role over to `successor`, a member id or 0, for an operator on the member
 * `asked_on`. */
void election_move(struct step *step, uint8_t role, uint64_t successor, uint8_t asked_on,
                   enum move_purpose purpose);
void election_failed(struct step *step, uint8_t role, uint64_t epoch);
