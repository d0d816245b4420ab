/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Until when a majority supports a claim, and its resources work: what lease.c offers to other
 * steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

void lease_update(struct step *step, uint8_t role);
/* Until when a majority supports the claim without the vote of `voter`. */
struct instant lease_without(const struct step *step, uint8_t role, uint8_t voter);
uint32_t lease_votes(const struct step *step, uint8_t role);
/* Whether a majority supports the claim for this page of this incarnation, or later ones. If so,
 * the lease rests on them alone from now on. */
bool lease_rests_on(struct step *step, uint8_t role, uint64_t seq);
/* EVENT_WORKS. It can end the lease earlier than a majority allows, and never later. */
void lease_prove(struct step *step, uint8_t role, uint64_t epoch, struct instant at);
/* The lease has ended: says why. */
void lease_note_over(struct step *step, uint8_t role);
