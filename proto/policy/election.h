/* SPDX-License-Identifier: Apache-2.0 */
/*
 * This member's claims: what election.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

void election_update(struct step *step, uint8_t role);
void election_release(struct step *step, uint8_t role, enum release_reason reason,
                      uint64_t successor);
/* The same for an operator, who typed it on the member `asked_on`. */
void election_move(struct step *step, uint8_t role, uint64_t successor, uint8_t asked_on);
void election_released(struct step *step, uint8_t role, uint64_t epoch);
void election_started(struct step *step, uint8_t role, uint64_t epoch);
void election_failed(struct step *step, uint8_t role, uint64_t epoch);
/* Withdraws an attempt to get the role; with `ends_lease` an owner has lost it, too. */
void election_give_way(struct step *step, uint8_t role, bool ends_lease);
