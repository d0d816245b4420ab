/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The policy for one role that lists this member.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* In every step, before claim_renew: requests votes if it is this member's turn. */
void election_seek(struct step *step, uint8_t role);
/* After claim_renew: acquires, withdraws, starts or releases. */
void election_update(struct step *step, uint8_t role);
/* After claim_released. */
void election_released(struct step *step, uint8_t role);
/* Hands the role over to `successor`, a member id or 0, for an operator on the member
 * `asked_on`. */
void election_move(struct step *step, uint8_t role, uint64_t successor, uint8_t asked_on,
                   enum move_purpose purpose);
void election_failed(struct step *step, uint8_t role, uint64_t epoch);
