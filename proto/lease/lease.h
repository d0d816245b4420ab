/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Until when a majority supports a claim, and its resources are proven to work.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* The four ways in which claim.lease_end changes. It grows only by votes, or in hold.c. */

/* Renews the lease from the votes that were heard. False: it has expired, which is final. */
bool lease_update(struct step *step, uint8_t role);
/* It ends at `end` at the latest. Always safe. */
void lease_shorten(struct claim *claim, struct instant end);
/* Before the first step: what the previous process on this boot had. */
void lease_restore(struct claim *claim, struct instant end);
/* Only for hold.c. */
void lease_extend_alone(struct claim *claim, struct instant end);

/* Whether the lease also depends on EVENT_WORKS. */
bool lease_needs_proofs(const struct claim *claim);
/* Until when a majority supports the claim without the vote of `voter`. */
struct instant lease_without(const struct step *step, uint8_t role, uint8_t voter);
uint32_t lease_votes(const struct step *step, uint8_t role);
/* Whether a majority supports the claim for this page of this incarnation, or later ones. If so,
 * the lease rests on them alone from now on. */
bool lease_rests_on(struct step *step, uint8_t role, uint64_t seq);
/* EVENT_WORKS. It can end the lease earlier than a majority allows, and never later. */
void lease_prove(struct step *step, uint8_t role, uint64_t epoch, struct instant at);
/* The lease has ended: says why. */
void lease_log_over(struct step *step, uint8_t role);
